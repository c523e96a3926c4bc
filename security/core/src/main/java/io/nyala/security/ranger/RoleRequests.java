package io.nyala.security.ranger;

import com.fasterxml.jackson.databind.JsonNode;
import io.nyala.security.ranger.client.PolicyAdminClient;
import io.nyala.security.ranger.client.PublicApiClient;
import io.nyala.security.ranger.client.RangerRefusals;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.UserIdentity;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.apache.ranger.plugin.model.RangerRole;
import org.apache.ranger.plugin.model.RangerRole.RoleMember;
import org.apache.ranger.plugin.util.GrantRevokeRoleRequest;

/**
 * Sends one user's requests about roles. Each request names the user in a parameter or field. A
 * Ranger Admin believes that name only from the same user, or from an administrator of the service.
 * So the request goes as the user, and as the coordinator only if it is no trusted proxy.
 */
record RoleRequests(
    PolicyAdminClient client, UserIdentity user, String service, boolean isRangerAdmin) {
  private static final String PATH = "/service/public/v2/api/roles";

  /** Returns a path below the roles, with the user and the service as parameters. */
  String path(String rest) {
    return PATH
        + rest
        + "?execUser="
        + PolicyAdminClient.urlEncode(user.user())
        + "&serviceName="
        + PolicyAdminClient.urlEncode(service);
  }

  String pathOfRole(String role) {
    return path("/name/" + PolicyAdminClient.urlEncode(role));
  }

  JsonNode listNames() {
    return send("role-list", Set.of(), server -> server.call("GET", path("/names"), null));
  }

  JsonNode read(String role) {
    return send("role-read", Set.of(role), server -> server.call("GET", pathOfRole(role), null));
  }

  JsonNode send(String action, Set<String> roles, Function<PolicyAdminClient, JsonNode> request) {
    if (!isRangerAdmin) {
      return request.apply(client);
    }
    try {
      return sendToRanger(request);
    } catch (NyalaException e) {
      if (e.code() == ErrorCode.ACCESS_DENIED || RangerRefusals.says(e, "error code[4007]")) {
        throw deniedError(user, action, roles);
      }
      if (RangerRefusals.says(e, "can not be deleted")) {
        throw new NyalaException(
            ErrorCode.DDL_FAILED,
            "The role "
                + String.join(",", roles)
                + " is still used by a policy, role or zone. Remove it there first",
            e);
      }
      throw e;
    }
  }

  private JsonNode sendToRanger(Function<PolicyAdminClient, JsonNode> request) {
    try {
      return request.apply(client.onBehalfOf(user));
    } catch (NyalaException e) {
      if (e.code() != ErrorCode.NOT_SUPPORTED || !believesCoordinator()) {
        throw e;
      }
      return request.apply(client);
    }
  }

  /** A refusal names the user only if Ranger has accepted the coordinator's claim. */
  private boolean believesCoordinator() {
    try {
      return client.call("GET", path("/names"), null).isArray();
    } catch (NyalaException e) {
      return !RangerRefusals.says(e, "User does not have permission");
    }
  }

  /** Ranger answers alike for a missing role and a missing right. */
  private static NyalaException deniedError(UserIdentity user, String action, Set<String> roles) {
    return new NyalaException(
        ErrorCode.ACCESS_DENIED,
        "User %s doesn't have necessary permission for %s on %s%s"
            .formatted(
                user.user(),
                action,
                roles.isEmpty() ? "roles" : "role/" + String.join(",", roles),
                roles.isEmpty() || action.equals("role-create")
                    ? ""
                    : ", or the role does not exist"));
  }

  /**
   * Creates unknown users and groups as members of a temporary role. Ranger's roles have no
   * versions, so an update of the granted role could undo a simultaneous REVOKE.
   *
   * @return false if the user may not create roles
   */
  boolean createMembers(PublicApiClient api, GrantRevokeRoleRequest grant) {
    RangerRole role = new RangerRole();
    role.setName("nyala_new_members_" + UUID.randomUUID());
    role.setUsers(toMembers(grant.getUsers()));
    role.setGroups(toMembers(grant.getGroups()));
    try {
      api.createRole(role);
    } catch (NyalaException e) {
      if (e.code() != ErrorCode.ACCESS_DENIED) {
        throw e;
      }
      return false;
    }
    sendToRanger(server -> server.change("DELETE", pathOfRole(role.getName()), null));
    return true;
  }

  private static List<RoleMember> toMembers(Set<String> names) {
    return names.stream().map(name -> new RoleMember(name, false)).toList();
  }
}
