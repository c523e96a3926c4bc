package io.nyala.security.admin;

import io.nyala.security.admin.rights.AuthorizedPolicies;
import io.nyala.security.admin.rights.CallerAuthorization;
import io.nyala.security.admin.rights.CallerScope;
import io.nyala.security.admin.store.Services;
import io.nyala.security.admin.store.Zones;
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
import org.apache.ranger.plugin.model.RangerSecurityZone;
import org.apache.ranger.plugin.model.RangerServiceHeaderInfo;
import org.apache.ranger.plugin.store.SecurityZonePredicateUtil;

/**
 * Provides the REST interface for Ranger's security zones. A zone is a set of resources that has
 * its own policies and administrators.
 */
@Path("/service/public/v2/api/zones")
@Produces(MediaType.APPLICATION_JSON)
@Consumes(MediaType.APPLICATION_JSON)
public final class ZoneResource {
  private final Zones zones;
  private final Services services;
  private final CallerAuthorization authorization;
  private final AuthorizedPolicies authorizedPolicies;

  ZoneResource(
      Zones zones,
      Services services,
      CallerAuthorization authorization,
      AuthorizedPolicies authorizedPolicies) {
    this.zones = zones;
    this.services = services;
    this.authorization = authorization;
    this.authorizedPolicies = authorizedPolicies;
  }

  @GET
  @ReadsParameters(query = {"zoneName", SearchParameters.PAGE_PARAMETERS})
  public List<RangerSecurityZone> list(@Context HttpServletRequest request) {
    CallerScope scope = authorizedPolicies.scopeOf(request);
    SearchParameters search = SearchParameters.of(request);
    List<RangerSecurityZone> found = new ArrayList<>(zones.listAll());
    found.removeIf(zone -> !scope.mayReadZone(zone));
    new SecurityZonePredicateUtil().applyFilter(found, search.filter());
    return search.selectPage(found);
  }

  @POST
  public RangerSecurityZone create(RangerSecurityZone zone, @Context HttpServletRequest request) {
    return zones.create(
        zone, authorization.requireAdministrator(request, "zone-create", "zone/" + zone.getName()));
  }

  @GET
  @Path("/{id:\\d+}")
  public RangerSecurityZone get(@PathParam("id") long id, @Context HttpServletRequest request) {
    authorization.requireReadPermission(request);
    return zones.getById(id);
  }

  /** Returns the services that have resources in a zone. */
  @GET
  @Path("/{id:\\d+}/service-headers")
  public List<RangerServiceHeaderInfo> services(
      @PathParam("id") long id, @Context HttpServletRequest request) {
    authorization.requireReadPermission(request);
    RangerSecurityZone zone = zones.getById(id);
    return services.listAll().stream()
        .filter(
            service ->
                zone.getServices().containsKey(service.getName())
                    || zone.getTagServices().contains(service.getName()))
        .map(ListingAndCleanupResource::toHeader)
        .toList();
  }

  @GET
  @Path("/name/{name}")
  public RangerSecurityZone get(
      @PathParam("name") String name, @Context HttpServletRequest request) {
    authorization.requireReadPermission(request);
    return zones.getByName(name);
  }

  @PUT
  @Path("/{id:\\d+}")
  public RangerSecurityZone update(
      @PathParam("id") long id, RangerSecurityZone zone, @Context HttpServletRequest request) {
    String user = authorization.requireAdministrator(request, "zone-update", "zone/" + id);
    ServiceResource.requireSameId(zone.getId(), id);
    return zones.update(zone, id, user);
  }

  @DELETE
  @Path("/{id:\\d+}")
  public void delete(@PathParam("id") long id, @Context HttpServletRequest request) {
    zones.delete(id, authorization.requireAdministrator(request, "zone-delete", "zone/" + id));
  }

  @DELETE
  @Path("/name/{name}")
  public void delete(@PathParam("name") String name, @Context HttpServletRequest request) {
    String user = authorization.requireAdministrator(request, "zone-delete", "zone/" + name);
    zones.delete(zones.getByName(name).getId(), user);
  }
}
