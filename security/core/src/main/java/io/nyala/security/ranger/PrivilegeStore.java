package io.nyala.security.ranger;

import com.fasterxml.jackson.databind.JsonNode;
import io.nyala.security.audit.AuditLog;
import io.nyala.security.ranger.client.PolicyAdminClient;
import io.nyala.security.ranger.client.PublicApiClient;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.PolicySubqueryRules;
import io.nyala.spi.security.SecurableObject;
import io.nyala.spi.security.UserIdentity;
import io.nyala.spi.session.ChangeStep.Effect;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.ranger.plugin.model.RangerRole;
import org.apache.ranger.plugin.util.GrantRevokeRequest;
import org.apache.ranger.plugin.util.GrantRevokeRoleRequest;

/**
 * Reads and changes privileges and roles for SQL statements such as GRANT, REVOKE and SHOW GRANT.
 * This class sends changes to the policy admin (the server that stores policies) on behalf of the
 * user. Requests to list roles and their members also go to the policy admin. The policy admin
 * decides whether the user is authorized. Lists of grants, and of the roles that a grantee has, are
 * computed locally from the policies in force on this coordinator. Thread-safe.
 */
public final class PrivilegeStore {
  private static final String ROLES_PATH = "/service/public/v2/api/roles";

  private final PolicyAdminClient adminClient;
  private final ActivePolicies policies;
  private final AdministeredPolicies inspection;
  private final BooleanSupplier refreshPolicies;

  /** Name of the Ranger service, which is the named set of policies that Nyala enforces. */
  private final String serviceName;

  /**
   * @param refreshPolicies downloads the policies, so that a change takes effect immediately
   */
  PrivilegeStore(
      PolicyAdminClient adminClient,
      ActivePolicies policies,
      BooleanSupplier refreshPolicies,
      String serviceName,
      AuditLog audit,
      PolicySubqueryRules subqueryRules) {
    this.inspection = new AdministeredPolicies(this, audit, subqueryRules);
    this.refreshPolicies = refreshPolicies;
    this.adminClient = adminClient;
    this.policies = policies;
    this.serviceName = serviceName;
  }

  /** Returns a client that reads and writes whole policies and roles with the rights of a user. */
  public PublicApiClient actingAs(UserIdentity user) {
    return new PublicApiClient(adminClient, user, serviceName, refreshPolicies);
  }

  public AdministeredPolicies inspection() {
    return inspection;
  }

  /** After a failure, the next poll brings the change into force. */
  private void refresh() {
    var unused = refreshPolicies.getAsBoolean();
  }

  private static String userQueryParameter(UserIdentity actingUser) {
    return "execUser=" + PolicyAdminClient.urlEncode(actingUser.user());
  }

  private String serviceQueryParameter() {
    return "serviceName=" + PolicyAdminClient.urlEncode(serviceName);
  }

  /**
   * Creates a role.
   *
   * @throws NyalaException ACCESS_DENIED if the user may not create roles; DDL_FAILED if the role
   *     exists; POLICY_UNAVAILABLE if the policy admin cannot be reached. The other methods that
   *     call the policy admin can also throw POLICY_UNAVAILABLE.
   */
  public void createRole(UserIdentity actingUser, String role) {
    RangerRole created = new RangerRole();
    created.setName(role);
    created.setCreatedByUser(actingUser.user());
    adminClient.change("POST", ROLES_PATH + "?" + serviceQueryParameter(), created);
    refresh();
  }

  public void dropRole(UserIdentity actingUser, String role) {
    adminClient.change("DELETE", rolePath(actingUser, role), null);
    refresh();
  }

  /**
   * Ends a change that another coordinator has begun, and returns its effect. A change that has not
   * taken effect cannot do so afterwards.
   */
  public Effect endInterruptedChange(String changeId) {
    return switch (adminClient.closeChangeId(changeId)) {
      case APPLIED -> {
        refresh();
        yield Effect.APPLIED;
      }
      case NOT_APPLIED -> Effect.NOT_APPLIED;
      case UNKNOWN -> Effect.UNKNOWN;
    };
  }

  /**
   * Prevents any later effect of a change whose outcome nobody waits for. Does not retry.
   *
   * @throws NyalaException POLICY_UNAVAILABLE if the policy admin does not answer
   */
  public void abandonChange(String changeId) {
    var unused = adminClient.closeChangeId(changeId);
  }

  private String rolePath(UserIdentity actingUser, String role) {
    return ROLES_PATH
        + "/name/"
        + PolicyAdminClient.urlEncode(role)
        + "?"
        + userQueryParameter(actingUser)
        + "&"
        + serviceQueryParameter();
  }

  /** Returns the names of all roles. Throws ACCESS_DENIED unless the user is an administrator. */
  public List<String> listRoles(UserIdentity actingUser) {
    return names(
        adminClient.call(
            "GET",
            ROLES_PATH + "/names?" + userQueryParameter(actingUser) + "&" + serviceQueryParameter(),
            null));
  }

  private static List<String> names(JsonNode list) {
    List<String> names = new ArrayList<>();
    list.forEach(name -> names.add(name.asText()));
    names.sort(null);
    return names;
  }

  /**
   * Returns whether the user has administrator rights on the server that stores policies.
   * Administrators may see all roles and privileges.
   */
  public boolean isAdministrator(UserIdentity actingUser) {
    try {
      listRoles(actingUser);
      return true;
    } catch (NyalaException e) {
      if (e.code() == ErrorCode.ACCESS_DENIED) {
        return false;
      }
      throw e;
    }
  }

  /** Returns the members of a role. */
  public List<RoleMembership> listRoleMembers(UserIdentity actingUser, String role) {
    JsonNode found = adminClient.call("GET", rolePath(actingUser, role), null);
    String creator = found.path("createdByUser").asText("");
    List<RoleMembership> members = new ArrayList<>();
    Map<String, Grantee.Kind> granteeKindsByField =
        Map.of(
            "users", Grantee.Kind.USER, "groups", Grantee.Kind.GROUP, "roles", Grantee.Kind.ROLE);
    for (String list : List.of("users", "groups", "roles")) {
      for (JsonNode member : found.path(list)) {
        Grantee grantee = new Grantee(granteeKindsByField.get(list), member.path("name").asText());
        String option = RoleMembership.grantorOption(grantee.kind(), grantee.name());
        String grantor = found.path("options").path(option).asText(creator);
        members.add(new RoleMembership(role, grantee, member.path("isAdmin").asBoolean(), grantor));
      }
    }
    return members;
  }

  /** Grants or revokes roles. */
  public void grantOrRevokeRoles(
      UserIdentity actingUser,
      boolean revoke,
      Set<String> roles,
      List<Grantee> grantees,
      boolean withGrantOption) {
    GrantRevokeRoleRequest request = new GrantRevokeRoleRequest();
    request.setGrantor(actingUser.user());
    request.setGrantorGroups(new HashSet<>(actingUser.groups()));
    request.setTargetRoles(new HashSet<>(roles));
    request.setUsers(names(grantees, Grantee.Kind.USER));
    request.setGroups(names(grantees, Grantee.Kind.GROUP));
    request.setRoles(names(grantees, Grantee.Kind.ROLE));
    request.setGrantOption(withGrantOption);
    request.setClientIPAddress(actingUser.clientAddress());
    adminClient.change(
        "PUT",
        ROLES_PATH + (revoke ? "/revoke/" : "/grant/") + PolicyAdminClient.urlEncode(serviceName),
        request);
    refresh();
  }

  private static Set<String> names(List<Grantee> grantees, Grantee.Kind kind) {
    Set<String> names = new HashSet<>();
    grantees.stream().filter(each -> each.kind() == kind).forEach(each -> names.add(each.name()));
    return names;
  }

  /**
   * Grants or revokes privileges. Ranger's interface needs one request for each object.
   *
   * @param accessTypesByObject Ranger's access types for each object
   * @param withGrantOption whether the grantees may grant the privileges to others
   * @throws NyalaException OUTCOME_UNKNOWN if a request fails after another one has taken effect
   */
  public void grantOrRevokePrivileges(
      UserIdentity actingUser,
      boolean revoke,
      Map<SecurableObject, Set<String>> accessTypesByObject,
      List<Grantee> grantees,
      boolean withGrantOption) {
    String path =
        "/service/plugins/secure/services/"
            + (revoke ? "revoke/" : "grant/")
            + PolicyAdminClient.urlEncode(serviceName);
    List<String> changedObjects = new ArrayList<>();
    try {
      accessTypesByObject.forEach(
          (object, accessTypes) -> {
            adminClient.change(
                "POST",
                path,
                privilegeRequest(actingUser, object, accessTypes, grantees, withGrantOption),
                /* isLast= */ changedObjects.size() == accessTypesByObject.size() - 1);
            changedObjects.add(object.path());
          });
    } catch (NyalaException e) {
      if (changedObjects.isEmpty()) {
        throw e;
      }
      throw new NyalaException(
          ErrorCode.OUTCOME_UNKNOWN,
          "The statement took effect for "
              + String.join(", ", changedObjects)
              + " and then failed. Check its other privileges with SHOW GRANT. Cause: "
              + e.getMessage(),
          e);
    } finally {
      if (!changedObjects.isEmpty()) {
        refresh();
      }
    }
  }

  private static GrantRevokeRequest privilegeRequest(
      UserIdentity actingUser,
      SecurableObject object,
      Set<String> accessTypes,
      List<Grantee> grantees,
      boolean withGrantOption) {
    GrantRevokeRequest request = new GrantRevokeRequest();
    request.setGrantor(actingUser.user());
    request.setGrantorGroups(new HashSet<>(actingUser.groups()));
    request.setResource(toRangerResource(object));
    request.setAccessTypes(new HashSet<>(accessTypes));
    request.setUsers(names(grantees, Grantee.Kind.USER));
    request.setGroups(names(grantees, Grantee.Kind.GROUP));
    request.setRoles(names(grantees, Grantee.Kind.ROLE));
    request.setDelegateAdmin(withGrantOption);
    request.setEnableAudit(true);
    request.setReplaceExistingPermissions(false);
    request.setIsRecursive(object instanceof SecurableObject.UrlObject);
    request.setClientIPAddress(actingUser.clientAddress());
    request.setClientType("nyala");
    return request;
  }

  /**
   * Converts an object to a resource in the form that Ranger's Hive plugin uses. Each name below
   * the object's level is the wildcard {@code *}. For example, the resource of a database has
   * {@code *} as its table and as its column.
   */
  private static Map<String, String> toRangerResource(SecurableObject object) {
    Map<String, String> names = new HashMap<>();
    if (object instanceof SecurableObject.UrlObject url) {
      names.put("url", url.url());
      return names;
    }
    names.put("table", "*");
    names.put("column", "*");
    if (object instanceof SecurableObject.DatabaseObject database) {
      names.put("database", database.database());
    } else if (object instanceof SecurableObject.TableObject table) {
      names.put("database", table.database());
      names.put("table", table.table());
    } else if (object instanceof SecurableObject.ColumnObject column) {
      names.put("database", column.database());
      names.put("table", column.table());
      names.put("column", column.column());
    } else {
      throw new IllegalArgumentException("Privileges cannot be granted on " + object.path());
    }
    return names;
  }

  /** Returns the roles that the user has, directly or through groups and other roles. */
  public Set<String> rolesOf(UserIdentity user) {
    return requirePolicyEngine().rolesOf(user);
  }

  /**
   * Returns the roles that are granted directly to a grantee. The caller must first check that the
   * requesting user may see these roles.
   */
  public Set<String> directRolesOf(Grantee grantee) {
    Set<String> names = new HashSet<>();
    for (RangerRole role : requirePolicyEngine().policySet().roles().getRangerRoles()) {
      List<RangerRole.RoleMember> members =
          switch (grantee.kind()) {
            case USER -> role.getUsers();
            case GROUP -> role.getGroups();
            case ROLE -> role.getRoles();
          };
      if (members.stream().anyMatch(member -> grantee.name().equals(member.getName()))) {
        names.add(role.getName());
      }
    }
    return names;
  }

  /**
   * Returns the privileges that the policies in force grant.
   *
   * @param object restricts the result to policies that apply to this object or a part of it; empty
   *     for all policies
   */
  public List<Grant> listGrants(Optional<SecurableObject> object) {
    return GrantListing.of(requirePolicyEngine(), object);
  }

  PolicyEngine requirePolicyEngine() {
    return policies
        .current()
        .orElseThrow(
            () ->
                new NyalaException(
                    ErrorCode.POLICY_UNAVAILABLE, "No access policies are loaded. Retry later."));
  }
}
