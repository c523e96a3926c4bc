package io.nyala.security.admin;

import io.nyala.security.admin.rights.AuthorizedPolicies;
import io.nyala.security.admin.rights.CallerAuthorization;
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
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.model.RangerService;
import org.apache.ranger.plugin.model.RangerServiceTags;
import org.apache.ranger.plugin.store.ServicePredicateUtil;
import org.apache.ranger.plugin.util.ServiceTags;
import org.jspecify.annotations.Nullable;

/**
 * Provides the REST interface for services, which are named sets of policies in Ranger. The
 * interface also gives access to the policies and the tags of one service.
 */
@Path("/service/public/v2/api/service")
@Produces(MediaType.APPLICATION_JSON)
@Consumes(MediaType.APPLICATION_JSON)
public final class ServiceResource {
  private final PolicyStore store;
  private final CallerAuthorization authorization;

  /** Reads and changes policies after checking the caller's permissions. */
  private final AuthorizedPolicies authorizedPolicies;

  private final PolicyWarnings warnings;

  ServiceResource(
      PolicyStore store,
      CallerAuthorization authorization,
      AuthorizedPolicies authorizedPolicies,
      PolicyWarnings warnings) {
    this.warnings = warnings;
    this.store = store;
    this.authorization = authorization;
    this.authorizedPolicies = authorizedPolicies;
  }

  @GET
  @ReadsParameters(
      query = {"serviceName,serviceType,tagServiceName", SearchParameters.PAGE_PARAMETERS})
  public List<RangerService> list(@Context HttpServletRequest request) {
    List<RangerService> found = authorizedPolicies.scopeOf(request).visibleServices();
    SearchParameters search = SearchParameters.of(request);
    new ServicePredicateUtil(null).applyFilter(found, search.filter());
    return search.selectPage(found);
  }

  @POST
  public RangerService create(RangerService service, @Context HttpServletRequest request) {
    String user =
        authorization.requireAdministrator(
            request, "service-create", String.valueOf(service.getName()));
    return store.services().create(service, user);
  }

  @GET
  @Path("/{id:\\d+}")
  public RangerService get(@PathParam("id") long id, @Context HttpServletRequest request) {
    authorization.requireReadPermission(request);
    return store.services().getById(id);
  }

  @GET
  @Path("/name/{name}")
  public RangerService get(@PathParam("name") String name, @Context HttpServletRequest request) {
    authorization.requireReadPermission(request);
    return store.services().getByName(name);
  }

  @PUT
  @Path("/{id:\\d+}")
  public RangerService update(
      @PathParam("id") long id, RangerService service, @Context HttpServletRequest request) {
    String user = authorization.requireAdministrator(request, "service-update", "service/" + id);
    requireSameId(service.getId(), id);
    return store.services().update(service, id, user);
  }

  @PUT
  @Path("/name/{name}")
  public RangerService update(
      @PathParam("name") String name, RangerService service, @Context HttpServletRequest request) {
    String user = authorization.requireAdministrator(request, "service-update", "service/" + name);
    return store.services().update(service, store.services().getByName(name).getId(), user);
  }

  @DELETE
  @Path("/{id:\\d+}")
  public void delete(@PathParam("id") long id, @Context HttpServletRequest request) {
    String user = authorization.requireAdministrator(request, "service-delete", "service/" + id);
    store.services().delete(id, user);
  }

  @DELETE
  @Path("/name/{name}")
  public void delete(@PathParam("name") String name, @Context HttpServletRequest request) {
    String user = authorization.requireAdministrator(request, "service-delete", "service/" + name);
    store.services().delete(store.services().getByName(name).getId(), user);
  }

  @GET
  @Path("/{service}/policy")
  @ReadsParameters(query = {SearchParameters.POLICY_PARAMETERS, SearchParameters.PAGE_PARAMETERS})
  public List<RangerPolicy> policies(
      @PathParam("service") String service, @Context HttpServletRequest request) {
    SearchParameters search = SearchParameters.of(request);
    search.filter().setParam(org.apache.ranger.plugin.util.SearchFilter.SERVICE_NAME, service);
    return search.selectPage(
        authorizedPolicies.filterReadable(
            request,
            () -> {
              store.services().getByName(service);
              return store.policies().search(search.filter());
            }));
  }

  @GET
  @Path("/{service}/policy/{name}")
  public RangerPolicy policy(
      @PathParam("service") String service,
      @PathParam("name") String name,
      @QueryParam("zoneName") @Nullable String zone,
      @Context HttpServletRequest request) {
    return authorizedPolicies.getIfReadable(
        request, () -> store.policies().getByName(service, zone, name));
  }

  @PUT
  @Path("/{service}/policy/{name}")
  public RangerPolicy updatePolicy(
      @PathParam("service") String service,
      @PathParam("name") String name,
      @QueryParam("zoneName") @Nullable String zone,
      RangerPolicy policy,
      @Context HttpServletRequest request) {
    return warnings.addTo(
        authorizedPolicies.update(
            request, policy, () -> store.policies().getByName(service, zone, name)));
  }

  @GET
  @Path("/{service}/tags")
  public RangerServiceTags tags(
      @PathParam("service") String service, @Context HttpServletRequest request) {
    authorization.requireReadPermission(request);
    return store.tags().listOfService(service);
  }

  @PUT
  @Path("/{service}/tags")
  public void changeTags(
      @PathParam("service") String service, ServiceTags tags, @Context HttpServletRequest request) {
    String user = authorization.requireAdministrator(request, "tags-change", service);
    if (Boolean.TRUE.equals(tags.getIsDelta())) {
      throw PolicyAdminException.invalidRequest(
          "isDelta: a delta cannot be imported. Download the tags with lastKnownVersion=-1");
    }
    // The format of a download includes all fields of the public interface's format.
    store.tags().applyChanges(service, RangerServiceTags.toRangerServiceTags(tags), user);
  }

  static void requireSameId(@Nullable Long idInBody, long idInPath) {
    if (idInBody != null && idInBody != idInPath) {
      throw PolicyAdminException.invalidRequest(
          "The ids differ: the request body has the id "
              + idInBody
              + ", but the URL has the id "
              + idInPath);
    }
  }
}
