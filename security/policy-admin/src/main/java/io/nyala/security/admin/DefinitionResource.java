package io.nyala.security.admin;

import io.nyala.security.admin.rights.AuthorizedPolicies;
import io.nyala.security.admin.rights.CallerAuthorization;
import io.nyala.security.admin.store.ServiceDefinitions;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.util.ArrayList;
import java.util.List;
import org.apache.ranger.plugin.model.RangerServiceDef;
import org.apache.ranger.plugin.store.ServicePredicateUtil;

/**
 * Provides the REST interface for Ranger's service definitions, which describe the resources and
 * access types of a service type such as Hive.
 */
@Path("/service/public/v2/api/servicedef")
@Produces(MediaType.APPLICATION_JSON)
@Consumes(MediaType.APPLICATION_JSON)
public final class DefinitionResource {
  private final ServiceDefinitions definitions;
  private final CallerAuthorization authorization;
  private final AuthorizedPolicies authorizedPolicies;

  DefinitionResource(
      ServiceDefinitions definitions,
      CallerAuthorization authorization,
      AuthorizedPolicies authorizedPolicies) {
    this.definitions = definitions;
    this.authorization = authorization;
    this.authorizedPolicies = authorizedPolicies;
  }

  @GET
  @ReadsParameters(query = {"serviceType", SearchParameters.PAGE_PARAMETERS})
  public List<RangerServiceDef> list(@Context HttpServletRequest request) {
    var unused = authorizedPolicies.scopeOf(request);
    SearchParameters search = SearchParameters.of(request);
    List<RangerServiceDef> found = new ArrayList<>(definitions.listAll());
    new ServicePredicateUtil(null).applyFilter(found, search.filter());
    return search.selectPage(found);
  }

  @POST
  public RangerServiceDef create(RangerServiceDef definition, @Context HttpServletRequest request) {
    String user =
        authorization.requireAdministrator(request, "servicedef-create", definition.getName());
    return definitions.create(definition, user);
  }

  @GET
  @Path("/{id:\\d+}")
  public RangerServiceDef get(@PathParam("id") long id, @Context HttpServletRequest request) {
    var unused = authorizedPolicies.scopeOf(request);
    return definitions.getById(id);
  }

  @GET
  @Path("/name/{name}")
  public RangerServiceDef get(@PathParam("name") String name, @Context HttpServletRequest request) {
    var unused = authorizedPolicies.scopeOf(request);
    return definitions.getByName(name);
  }

  @PUT
  @Path("/{id:\\d+}")
  public RangerServiceDef update(
      @PathParam("id") long id, RangerServiceDef definition, @Context HttpServletRequest request) {
    String user =
        authorization.requireAdministrator(request, "servicedef-update", "servicedef/" + id);
    ServiceResource.requireSameId(definition.getId(), id);
    return definitions.update(definition, id, user);
  }

  @PUT
  @Path("/name/{name}")
  public RangerServiceDef update(
      @PathParam("name") String name,
      RangerServiceDef definition,
      @Context HttpServletRequest request) {
    String user =
        authorization.requireAdministrator(request, "servicedef-update", "servicedef/" + name);
    return definitions.update(definition, definitions.getByName(name).getId(), user);
  }

  @DELETE
  @Path("/{id:\\d+}")
  public void delete(@PathParam("id") long id, @Context HttpServletRequest request) {
    definitions.delete(
        id, authorization.requireAdministrator(request, "servicedef-delete", "servicedef/" + id));
  }

  @DELETE
  @Path("/name/{name}")
  public void delete(@PathParam("name") String name, @Context HttpServletRequest request) {
    String user =
        authorization.requireAdministrator(request, "servicedef-delete", "servicedef/" + name);
    definitions.delete(definitions.getByName(name).getId(), user);
  }
}
