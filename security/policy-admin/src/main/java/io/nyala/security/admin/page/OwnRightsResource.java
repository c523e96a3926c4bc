package io.nyala.security.admin.page;

import io.nyala.security.admin.rights.AuthorizedPolicies;
import io.nyala.security.admin.store.PolicyAdminException;
import io.nyala.security.admin.store.PolicyStore;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;

/**
 * Tells the page what its user may change, so that it offers nothing else. A missing object gets
 * the same answer as a forbidden one.
 */
@Path("/nyala/v1/rights")
@Produces(MediaType.APPLICATION_JSON)
public final class OwnRightsResource {
  record Rights(boolean mayChange) {}

  private final PolicyStore store;
  private final AuthorizedPolicies authorizedPolicies;

  public OwnRightsResource(PolicyStore store, AuthorizedPolicies authorizedPolicies) {
    this.store = store;
    this.authorizedPolicies = authorizedPolicies;
  }

  @GET
  @Path("/policies/{id:\\d+}")
  public Rights onPolicy(@PathParam("id") long id, @Context HttpServletRequest request) {
    try {
      return new Rights(
          authorizedPolicies.changeableBy(request).test(store.policies().getById(id)));
    } catch (PolicyAdminException e) {
      if (e.status() != 404) {
        throw e;
      }
      return new Rights(false);
    }
  }

  @GET
  @Path("/roles")
  public Rights onMembersOfRole(
      @QueryParam("name") @DefaultValue("") String name, @Context HttpServletRequest request) {
    return new Rights(authorizedPolicies.grantableRoles(request).test(name));
  }
}
