package io.nyala.server.http;

import static java.util.stream.Collectors.joining;

import io.nyala.security.authentication.DelegationTokens;
import io.nyala.security.authentication.HttpScheme;
import io.nyala.security.authentication.HttpScheme.RefusedException;
import io.nyala.security.authentication.RefusalHint;
import io.nyala.security.authentication.SessionCookieSigner;
import io.nyala.security.identity.AuthenticatedName;
import io.nyala.security.identity.AuthenticatedName.Authority;
import io.nyala.spi.error.NyalaException;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.eclipse.jetty.http.HttpCookie;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates HTTP requests. Accepts the {@code Authorization} header or a delegation token. If
 * the request has neither, accepts the cookie from an earlier login.
 *
 * <p>A browser sends its cookies even if a page of another site triggered the request. An attacker
 * can use this for cross-site request forgery (CSRF). A cookie is therefore accepted only if the
 * request is a GET, has Thrift's media type, or has an anti-CSRF header. A page of another site
 * cannot set that media type or header without the server's permission. Thread-safe.
 */
public final class RequestAuthentication {
  /** The header in which Hive's clients send a delegation token. */
  public static final String DELEGATION_TOKEN_HEADER = "X-Hive-Delegation-Token";

  private static final String COOKIE_NAME = "hive.server2.auth";

  private static final Logger LOG = LoggerFactory.getLogger(RequestAuthentication.class);
  private static final int MAX_CREDENTIALS_LENGTH = 64 * 1024;

  /**
   * Media type of Thrift messages. A request with this type cannot be a forged cross-site request.
   * Under the Fetch standard of browsers, only text/plain and the media types of HTML forms may be
   * sent to another site without that site's permission. For other types, the browser first asks
   * the server for permission (a CORS preflight), which this server never gives.
   */
  private static final String THRIFT_MEDIA_TYPE = "application/x-thrift";

  private static final List<String> CSRF_HEADERS = List.of("X-XSRF-HEADER", "X-CSRF-TOKEN");

  private final List<HttpScheme> schemes;
  private final Optional<DelegationTokens> tokens;
  private final Optional<SessionCookieSigner> cookieSigner;
  private final String cookiePath;
  private final BiConsumer<String, String> onRefusedLogin;

  /**
   * Creates an authenticator for one HTTP service.
   *
   * @param tokens verifies delegation tokens; empty if delegation tokens are not accepted
   * @param cookieSigner issues and verifies login cookies; empty if cookies are not used
   * @param cookiePath URL path of the service; clients send the cookie only with requests below
   *     this path
   * @param onRefusedLogin receives the client's address and the reason of each refused login
   */
  public RequestAuthentication(
      List<HttpScheme> schemes,
      Optional<DelegationTokens> tokens,
      Optional<SessionCookieSigner> cookieSigner,
      String cookiePath,
      BiConsumer<String, String> onRefusedLogin) {
    this.onRefusedLogin = onRefusedLogin;
    this.schemes = List.copyOf(schemes);
    this.tokens = tokens;
    this.cookieSigner = cookieSigner;
    this.cookiePath = cookiePath;
  }

  /**
   * Authenticates a request, and returns the client's name together with the authentication method.
   * If the request has no valid credentials, returns empty and lists the accepted schemes in the
   * WWW-Authenticate headers of the response.
   */
  public Optional<AuthenticatedName> authenticate(
      Request request, Response response, String clientAddress) {
    String token = request.getHeaders().get(DELEGATION_TOKEN_HEADER);
    String authorizationHeader = request.getHeaders().get(HttpHeader.AUTHORIZATION);
    if (token == null && authorizationHeader == null) {
      Optional<AuthenticatedName> nameFromCookie = authenticateByCookie(request, clientAddress);
      if (nameFromCookie.isPresent()) {
        return nameFromCookie;
      }
    }
    if (token != null && tokens.isPresent()) {
      return authenticateByToken(token, tokens.get(), response, clientAddress);
    }
    if (authorizationHeader != null && authorizationHeader.length() <= MAX_CREDENTIALS_LENGTH) {
      for (HttpScheme scheme : schemes) {
        int length = scheme.name().length();
        if (authorizationHeader.regionMatches(true, 0, scheme.name() + " ", 0, length + 1)) {
          return authenticateByHeader(
              scheme, authorizationHeader.substring(length + 1), request, response, clientAddress);
        }
      }
    }
    schemes.forEach(scheme -> addChallenge(response, scheme.challenge()));
    return Optional.empty();
  }

  private static void addChallenge(Response response, String value) {
    response.getHeaders().add(HttpHeader.WWW_AUTHENTICATE, value);
  }

  /** Returns a sentence that lists the ways to log in, for use in error responses. */
  public String loginAdvice() {
    return schemes.stream()
        .map(HttpScheme::loginMethodDescription)
        .collect(joining("; or ", "Log in ", "."));
  }

  /** Returns whether the body of a request is a message of HiveServer2's protocol. */
  public static boolean hasThriftMediaType(Request request) {
    String type = request.getHeaders().get(HttpHeader.CONTENT_TYPE);
    return type != null && type.split(";", 2)[0].strip().equalsIgnoreCase(THRIFT_MEDIA_TYPE);
  }

  private Optional<AuthenticatedName> authenticateByCookie(Request request, String clientAddress) {
    boolean mayBeCrossSite =
        !request.getMethod().equals("GET")
            && !hasThriftMediaType(request)
            && CSRF_HEADERS.stream().noneMatch(name -> request.getHeaders().contains(name));
    if (cookieSigner.isEmpty() || mayBeCrossSite) {
      return Optional.empty();
    }
    return Request.getCookies(request).stream()
        .filter(cookie -> cookie.getName().equals(COOKIE_NAME))
        .flatMap(cookie -> cookieSigner.get().verify(cookie.getValue(), clientAddress).stream())
        .findFirst();
  }

  private Optional<AuthenticatedName> authenticateByToken(
      String token, DelegationTokens tokenVerifier, Response response, String clientAddress) {
    try {
      return Optional.of(
          new AuthenticatedName(Authority.DELEGATION_TOKEN, tokenVerifier.ownerOf(token)));
    } catch (NyalaException e) {
      LOG.info("a delegation token from {} was refused: {}", clientAddress, e.getMessage());
      onRefusedLogin.accept(clientAddress, String.valueOf(e.getMessage()));
      schemes.forEach(acceptedScheme -> addChallenge(response, acceptedScheme.challenge()));
      return Optional.empty();
    }
  }

  private Optional<AuthenticatedName> authenticateByHeader(
      HttpScheme scheme,
      String credentials,
      Request request,
      Response response,
      String clientAddress) {
    try {
      HttpScheme.AcceptedLogin accepted = scheme.authenticate(credentials);
      accepted.reply().ifPresent(reply -> addChallenge(response, scheme.name() + " " + reply));
      cookieSigner.ifPresent(
          signer ->
              Response.addCookie(
                  response,
                  HttpCookie.build(
                          COOKIE_NAME,
                          signer.issue(
                              accepted.authenticatedName(), clientAddress, accepted.expiresAt()))
                      .httpOnly(true)
                      .secure(request.isSecure())
                      .sameSite(HttpCookie.SameSite.STRICT)
                      .path(cookiePath)
                      .build()));
      LOG.info(
          "{} logged in from {} with scheme {}",
          accepted.authenticatedName().name(),
          clientAddress,
          scheme.name());
      return Optional.of(accepted.authenticatedName());
    } catch (RefusedException e) {
      LOG.info(
          "a login with scheme {} from {} was refused: {}",
          scheme.name(),
          clientAddress,
          e.getMessage());
      onRefusedLogin.accept(clientAddress, String.valueOf(e.getMessage()));
      schemes.forEach(acceptedScheme -> addChallenge(response, acceptedScheme.challenge()));
      e.hint().ifPresent(hint -> request.setAttribute(RefusalHint.REQUEST_ATTRIBUTE, hint));
      return Optional.empty();
    }
  }
}
