package io.nyala.security.admin;

import io.nyala.security.admin.rights.CallerAuthorization;
import io.nyala.security.admin.rights.PolicyGrants;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.ranger.plugin.util.GrantRevokeRequest;

/**
 * REST interface for GRANT and REVOKE of privileges. Query engines send these requests on behalf of
 * their users.
 */
@Path("/service")
@Produces(MediaType.APPLICATION_JSON)
@Consumes(MediaType.APPLICATION_JSON)
public final class GrantResource {
  static final Map<String, Object> SUCCESS_BODY =
      Map.of("httpStatusCode", 200, "statusCode", 0, "msgDesc", "");

  private final PolicyGrants grants;
  private final CallerAuthorization authorization;

  GrantResource(PolicyGrants grants, CallerAuthorization authorization) {
    this.grants = grants;
    this.authorization = authorization;
  }

  @POST
  @Path("/plugins/{secure:(secure/)?}services/grant/{service}")
  public Map<String, Object> grant(
      @PathParam("service") String service,
      GrantRevokeRequest request,
      @Context HttpServletRequest http) {
    grants.grant(service, request, authorizeAndGetGrantor(service, request, "grant", http));
    return SUCCESS_BODY;
  }

  @POST
  @Path("/plugins/{secure:(secure/)?}services/revoke/{service}")
  public Map<String, Object> revoke(
      @PathParam("service") String service,
      GrantRevokeRequest request,
      @Context HttpServletRequest http) {
    grants.revoke(service, request, authorizeAndGetGrantor(service, request, "revoke", http));
    return SUCCESS_BODY;
  }

  /** Tells a coordinator as which user its requests with {@code doAs} run. */
  @GET
  @Path("/users/profile")
  public Map<String, String> profile(@Context HttpServletRequest http) {
    return Map.of("loginId", CallerAuthorization.authenticatedUser(http));
  }

  private String authorizeAndGetGrantor(
      String service, GrantRevokeRequest request, String action, HttpServletRequest http) {
    PolicyGrants.requireComplete(request);
    CallerAuthorization.noteChangedDatabases(
        http,
        Stream.of(Objects.toString(request.getResource().get("database"), "*").split(",", -1)));
    return authorization.requireGrantor(
        http,
        request.getGrantor(),
        action,
        request.getResource().toString(),
        grantor -> grants.mayGrant(service, request, grantor));
  }
}
