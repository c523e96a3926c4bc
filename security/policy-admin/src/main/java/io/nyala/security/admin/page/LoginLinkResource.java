package io.nyala.security.admin.page;

import io.nyala.security.admin.rights.CallerAuthorization;
import io.nyala.security.admin.rights.PageLogins;
import io.nyala.security.admin.rights.PageLogins.Owner;
import io.nyala.security.admin.rights.SpnegoFilter;
import io.nyala.security.admin.store.PolicyAdminException;
import io.nyala.security.authentication.LoginCodes;
import io.nyala.security.identity.SafeNames;
import io.nyala.security.ranger.client.PolicyPageLinks;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.time.Duration;
import java.util.regex.Pattern;

/**
 * Issues the login links of the policy page. Users get a link for themselves with a Kerberos
 * ticket. Only coordinators get a link for another user: they vouch for the users who are logged in
 * to their web interface.
 */
@Path("/")
@Produces(MediaType.APPLICATION_JSON)
public final class LoginLinkResource {
  /** The page links to this address, so it must not be a script. */
  private static final Pattern ORIGIN = Pattern.compile("https?://[\\w.:\\[\\]-]{1,270}");

  private static final int MAX_PRINCIPAL_LENGTH = 512;
  private static final Duration UNLIMITED = Duration.ofMillis(Long.MAX_VALUE);

  /** The answer has the same fields as that of a coordinator, so one command reads both. */
  record LoginLink(String user, String path, long expiresInSeconds) {}

  private final PageLogins logins;
  private final CallerAuthorization authorization;

  public LoginLinkResource(PageLogins logins, CallerAuthorization authorization) {
    this.logins = logins;
    this.authorization = authorization;
  }

  /** Needs a Kerberos ticket. If a cookie were enough, a stolen one could be renewed forever. */
  @POST
  @Path("api/v1/login-links")
  public LoginLink createOwnLink(@Context HttpServletRequest request) {
    SpnegoFilter.Login login = SpnegoFilter.loginOf(request);
    if (login.credential() != SpnegoFilter.Credential.KERBEROS) {
      throw PolicyAdminException.forbidden(
          "A login link needs a Kerberos ticket. Run kinit, and try again");
    }
    return createLink(login.owner(), UNLIMITED, request);
  }

  @POST
  @Path("nyala/v1/logins")
  @Consumes(MediaType.APPLICATION_JSON)
  public LoginLink createLinkForUser(
      PolicyPageLinks.WebLogin login, @Context HttpServletRequest request) {
    authorization.requireCoordinator(request, "login-link");
    if (login.user() == null
        || !SafeNames.isSafeUser(login.user())
        || login.principal() == null
        || login.principal().length() > MAX_PRINCIPAL_LENGTH
        || login.remainingMillis() <= 0) {
      throw PolicyAdminException.invalidRequest(
          "The request needs a valid user, a principal, and a positive remainingMillis");
    }
    String origin = String.valueOf(login.webInterface());
    return createLink(
        new Owner(
            login.user(),
            login.principal(),
            SpnegoFilter.loginOf(request).owner().user(),
            ORIGIN.matcher(origin).matches() ? origin : ""),
        Duration.ofMillis(login.remainingMillis()),
        request);
  }

  /** Ends the logins of a user who has logged out of a coordinator's web interface. */
  @DELETE
  @Path("nyala/v1/logins/{user}")
  public void endLogins(@PathParam("user") String user, @Context HttpServletRequest request) {
    authorization.requireCoordinator(request, "logout");
    logins.endLoginsOf(user);
  }

  private LoginLink createLink(Owner owner, Duration maxLifetime, HttpServletRequest request) {
    return new LoginLink(
        owner.user(),
        logins.createLink(owner, maxLifetime, request),
        LoginCodes.LIFETIME.toSeconds());
  }
}
