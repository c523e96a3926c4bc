package io.nyala.security.admin;

import io.nyala.security.admin.rights.AuthorizedPolicies;
import io.nyala.security.admin.rights.ImpersonationFilter;
import io.nyala.security.admin.store.PolicyAdminException;
import io.nyala.security.admin.store.PolicyStore;
import io.nyala.security.admin.store.PolicyWarnings;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.util.SearchFilter;
import org.jspecify.annotations.Nullable;

/** REST interface that lists, creates, updates and deletes Ranger policies. */
@Path("/service/public/v2/api/policy")
@Produces(MediaType.APPLICATION_JSON)
@Consumes(MediaType.APPLICATION_JSON)
public final class PolicyResource {
  private final PolicyStore store;

  /** Reads and changes policies after checking the caller's permissions. */
  private final AuthorizedPolicies authorizedPolicies;

  private final PolicyWarnings warnings;

  PolicyResource(
      PolicyStore store, AuthorizedPolicies authorizedPolicies, PolicyWarnings warnings) {
    this.warnings = warnings;
    this.store = store;
    this.authorizedPolicies = authorizedPolicies;
  }

  /** Returns the policies that match the query parameters and that the caller may read. */
  @GET
  @ReadsParameters(
      query = {"serviceName", SearchParameters.POLICY_PARAMETERS, SearchParameters.PAGE_PARAMETERS})
  public List<RangerPolicy> list(@Context HttpServletRequest request) {
    SearchParameters search = SearchParameters.of(request);
    return search.selectPage(
        authorizedPolicies.filterReadable(request, () -> store.policies().search(search.filter())));
  }

  /** Returns why policies that the caller may read have no effect, by policy id. */
  @GET
  @Path("/warnings")
  public Map<Long, List<String>> listWarnings(@Context HttpServletRequest request) {
    return warnings.find(
        authorizedPolicies.filterReadable(
            request, () -> store.policies().search(new SearchFilter())),
        false);
  }

  @POST
  public RangerPolicy create(RangerPolicy policy, @Context HttpServletRequest request) {
    return withWarnings(request, authorizedPolicies.create(request, policy));
  }

  /** Creates a policy, or replaces the policy with the same service, security zone and name. */
  @POST
  @Path("/apply")
  public RangerPolicy createOrReplace(RangerPolicy policy, @Context HttpServletRequest request) {
    store.zones().deriveZone(policy);
    authorizedPolicies.requirePermission(request, "policy-apply", policy);
    Optional<RangerPolicy> old =
        policy.getService() == null || policy.getName() == null
            ? Optional.empty()
            : store
                .policies()
                .findByName(policy.getService(), policy.getZoneName(), policy.getName());
    return withWarnings(
        request,
        old.isPresent()
            ? authorizedPolicies.update(request, policy, old::get)
            : authorizedPolicies.create(request, policy));
  }

  @GET
  @Path("/{id:\\d+}")
  public RangerPolicy get(@PathParam("id") long id, @Context HttpServletRequest request) {
    return authorizedPolicies.getIfReadable(request, () -> store.policies().getById(id));
  }

  @PUT
  @Path("/{id:\\d+}")
  public RangerPolicy update(
      @PathParam("id") long id, RangerPolicy policy, @Context HttpServletRequest request) {
    return withWarnings(
        request,
        authorizedPolicies.update(
            request,
            policy,
            () -> {
              ServiceResource.requireSameId(policy.getId(), id);
              return store.policies().getById(id);
            }));
  }

  @DELETE
  @Path("/{id:\\d+}")
  public void delete(
      @PathParam("id") long id,
      @QueryParam("version") @Nullable Long version,
      @Context HttpServletRequest request) {
    authorizedPolicies.delete(request, "policy/" + id, () -> store.policies().getById(id), version);
  }

  @DELETE
  public void delete(
      @QueryParam("servicename") @Nullable String service,
      @QueryParam("serviceName") @Nullable String camelCaseService,
      @QueryParam("policyname") @Nullable String name,
      @QueryParam("zoneName") @Nullable String zone,
      @Context HttpServletRequest request) {
    // Ranger's Java client spells the parameter either "servicename" or "serviceName".
    String serviceName = service == null ? camelCaseService : service;
    authorizedPolicies.delete(
        request,
        "policy/" + serviceName + "/" + name,
        () -> {
          if (serviceName == null || name == null) {
            throw PolicyAdminException.invalidRequest(
                "The parameters servicename and policyname are required");
          }
          return store.policies().getByName(serviceName, zone, name);
        });
  }

  @GET
  @Path("/guid/{guid}")
  public RangerPolicy byGuid(@PathParam("guid") String guid, @Context HttpServletRequest request) {
    return authorizedPolicies.getIfReadable(request, () -> store.policies().getByGuid(guid));
  }

  @PUT
  @Path("/guid/{guid}")
  public RangerPolicy updateByGuid(
      @PathParam("guid") String guid, RangerPolicy policy, @Context HttpServletRequest request) {
    return withWarnings(
        request,
        authorizedPolicies.update(request, policy, () -> store.policies().getByGuid(guid)));
  }

  @DELETE
  @Path("/guid/{guid}")
  public void deleteByGuid(@PathParam("guid") String guid, @Context HttpServletRequest request) {
    authorizedPolicies.delete(request, "policy/" + guid, () -> store.policies().getByGuid(guid));
  }

  /** Skips the check for a coordinator, which would wait for its own next poll. */
  private RangerPolicy withWarnings(HttpServletRequest request, RangerPolicy saved) {
    return ImpersonationFilter.isImpersonated(request) ? saved : warnings.addTo(saved);
  }
}
