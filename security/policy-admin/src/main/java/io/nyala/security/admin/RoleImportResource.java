package io.nyala.security.admin;

import com.fasterxml.jackson.core.type.TypeReference;
import io.nyala.security.admin.rights.CallerAuthorization;
import io.nyala.security.admin.store.PolicyAdminException;
import io.nyala.security.admin.store.PolicyStore;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.util.List;
import java.util.Map;
import org.apache.ranger.plugin.model.RangerRole;
import org.jspecify.annotations.Nullable;

/** Imports the file of roles that a Ranger Admin exports. */
@Path("/service/roles/roles/importRolesFromFile")
@Produces(MediaType.APPLICATION_JSON)
public final class RoleImportResource {
  record RoleFile(@Nullable List<RangerRole> roles) {}

  private final PolicyStore store;
  private final CallerAuthorization authorization;

  RoleImportResource(PolicyStore store, CallerAuthorization authorization) {
    this.store = store;
    this.authorization = authorization;
  }

  @POST
  @Consumes(MediaType.MULTIPART_FORM_DATA)
  @ReadsParameters(form = "file")
  public Map<String, Object> importForm(
      @QueryParam("updateIfExists") boolean replacesExisting, @Context HttpServletRequest request) {
    String user = authorization.requireAdministrator(request, "role-import", "roles");
    RoleFile file =
        ExchangeResource.readFormPart(request, "file", new TypeReference<RoleFile>() {});
    if (file == null || file.roles() == null || file.roles().contains(null)) {
      throw PolicyAdminException.invalidRequest(
          "file: the form has no list of roles. Upload the exported roles in a part named 'file'");
    }
    return Map.of("roles", store.roles().importAll(file.roles(), replacesExisting, user));
  }
}
