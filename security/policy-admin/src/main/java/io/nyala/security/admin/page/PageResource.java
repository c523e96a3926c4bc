package io.nyala.security.admin.page;

import io.nyala.security.admin.rights.CallerAuthorization;
import io.nyala.security.admin.rights.SpnegoFilter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;

/**
 * Serves the web page for policy administrators. Anybody may load the page's static files. The page
 * shows only what the REST interface returns to the logged-in user.
 */
@Path("/")
public final class PageResource {
  /**
   * Tells the browser to accept scripts and styles from this server's files only. A script that an
   * attacker hides in the text of an access policy therefore cannot run.
   */
  private static final String CONTENT_SECURITY_POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src data:;"
          + " base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
          + " require-trusted-types-for 'script'";

  private static final Map<String, String> MEDIA_TYPES =
      Map.of("html", "text/html", "css", "text/css", "js", "text/javascript");

  private final CallerAuthorization authorization;

  public PageResource(CallerAuthorization authorization) {
    this.authorization = authorization;
  }

  @GET
  public Response serveIndexPage() throws IOException {
    return serveFile("index.html");
  }

  @GET
  @Path("page/{name:[a-z]+\\.(?:css|js)}")
  public Response serveScriptOrStyleSheet(@PathParam("name") String name) throws IOException {
    return serveFile(name);
  }

  private static Response serveFile(String name) throws IOException {
    try (InputStream in = PageResource.class.getResourceAsStream(name)) {
      if (in == null) {
        return Response.status(Response.Status.NOT_FOUND).build();
      }
      String type = MEDIA_TYPES.get(name.substring(name.indexOf('.') + 1));
      return Response.ok(in.readAllBytes(), type + ";charset=utf-8")
          .header("Content-Security-Policy", CONTENT_SECURITY_POLICY)
          .build();
    }
  }

  /**
   * The authenticated user.
   *
   * @param webInterface the address of the web interface from which the user came; may be empty
   */
  record CurrentUser(
      String user, boolean isAdministrator, boolean canLogOut, String webInterface) {}

  @GET
  @Path("nyala/v1/me")
  @Produces(MediaType.APPLICATION_JSON)
  public CurrentUser currentUser(@Context HttpServletRequest request) {
    SpnegoFilter.Login login = SpnegoFilter.loginOf(request);
    return new CurrentUser(
        CallerAuthorization.authenticatedUser(request),
        authorization.isAdministrator(request),
        login.credential() == SpnegoFilter.Credential.PAGE_COOKIE,
        login.owner().webInterface());
  }
}
