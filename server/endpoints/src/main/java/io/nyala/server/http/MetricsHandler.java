package io.nyala.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nyala.security.KeyFile;
import io.nyala.security.audit.LoginAudit;
import io.nyala.server.metrics.ServerMetrics;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.error.NyalaException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code /metrics} to administrators and to clients that send the metrics token, a bearer
 * token from a configured file. Prometheus needs the token, because it cannot log in with Kerberos.
 * The token is valid for no other path.
 */
final class MetricsHandler extends Handler.Abstract {
  private static final String BEARER = "Bearer ";

  private final StatusHandler statusHandler;
  private final LoginAudit loginAudit;

  /**
   * The metrics token, as the bytes of its lower-case hexadecimal text; empty if no token file is
   * configured.
   */
  private final Optional<byte[]> metricsToken;

  private volatile @Nullable ServerMetrics servedMetrics;

  /**
   * @param statusHandler authenticates users with Kerberos, and knows the administrators
   * @throws NyalaException INVALID_CONFIGURATION if the file of the token cannot be used
   */
  MetricsHandler(
      SiteConfiguration configuration, StatusHandler statusHandler, LoginAudit loginAudit) {
    this.statusHandler = statusHandler;
    this.loginAudit = loginAudit;
    this.metricsToken =
        Optional.of(configuration.get(HttpKeys.METRICS_TOKEN_FILE))
            .filter(file -> !file.isEmpty())
            .map(file -> KeyFile.read(HttpKeys.METRICS_TOKEN_FILE, Path.of(file)))
            .map(key -> HexFormat.of().formatHex(key).getBytes(UTF_8));
  }

  /** Sets the metrics to serve. Until this method is called, the handler answers no request. */
  void serve(ServerMetrics metrics) {
    servedMetrics = metrics;
  }

  @Override
  public boolean handle(Request request, Response response, Callback callback) {
    ServerMetrics metrics = servedMetrics;
    if (metrics == null || !"/metrics".equals(Request.getPathInContext(request))) {
      return false;
    }
    response.getHeaders().put(HttpHeader.CACHE_CONTROL, "no-store");
    response.getHeaders().put("X-Content-Type-Options", "nosniff");
    int status = authorize(request, response);
    if (status == HttpStatus.UNAUTHORIZED_401) {
      refuse(
          response,
          callback,
          status,
          "Authentication required. Log in with Kerberos, or send the bearer token from "
              + HttpKeys.METRICS_TOKEN_FILE.name());
    } else if (status == HttpStatus.FORBIDDEN_403) {
      String readers = HttpKeys.ADMINISTRATORS.name();
      refuse(response, callback, status, "Only the users in " + readers + " may read the metrics");
    } else if (!request.getMethod().equals("GET")) {
      refuse(response, callback, HttpStatus.METHOD_NOT_ALLOWED_405, "Only GET is supported");
    } else {
      ServerMetrics.ScrapeResponse scrape =
          metrics.scrape(request.getHeaders().get(HttpHeader.ACCEPT));
      response.getHeaders().put(HttpHeader.CONTENT_TYPE, scrape.contentType());
      response.write(true, ByteBuffer.wrap(scrape.body()), callback);
    }
    return true;
  }

  /**
   * Checks whether the client may read the metrics, and returns the HTTP status: 200, 401 or 403.
   */
  private int authorize(Request request, Response response) {
    String header = request.getHeaders().get(HttpHeader.AUTHORIZATION);
    if (header == null || !header.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
      return statusHandler
          .authenticateUser(request, response)
          .map(
              user ->
                  statusHandler.isAdministrator(user)
                      ? HttpStatus.OK_200
                      : HttpStatus.FORBIDDEN_403)
          .orElse(HttpStatus.UNAUTHORIZED_401);
    }
    byte[] sent =
        header.substring(BEARER.length()).strip().toLowerCase(Locale.ROOT).getBytes(UTF_8);
    if (metricsToken.isPresent() && MessageDigest.isEqual(metricsToken.get(), sent)) {
      return HttpStatus.OK_200;
    }
    loginAudit.recordRefusedLogin(
        Request.getRemoteAddr(request), "the token for /metrics is wrong");
    response.getHeaders().add(HttpHeader.WWW_AUTHENTICATE, "Bearer");
    return HttpStatus.UNAUTHORIZED_401;
  }

  private static void refuse(Response response, Callback callback, int status, String message) {
    response.setStatus(status);
    response.getHeaders().put(HttpHeader.CONTENT_TYPE, "text/plain;charset=utf-8");
    Content.Sink.write(response, true, message + ".\n", callback);
  }
}
