package io.nyala.security.ranger;

import com.fasterxml.jackson.databind.JsonNode;
import io.nyala.security.audit.AuditLog;
import io.nyala.security.audit.AuditRecord;
import io.nyala.security.audit.RightsChangeAudit;
import io.nyala.security.ranger.client.PolicyAdminClient;
import io.nyala.security.ranger.client.PolicyWriteJournal;
import io.nyala.security.ranger.client.PolicyWriteJournal.PendingWrite;
import io.nyala.security.ranger.client.PublicApiClient;
import io.nyala.security.ranger.client.RangerRefusals;
import io.nyala.security.ranger.client.StoreClosedException;
import io.nyala.security.ranger.policy.DelegatedAdministration;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.AccessContext;
import io.nyala.spi.security.PolicySubqueryRules;
import io.nyala.spi.security.SecurableObject;
import io.nyala.spi.security.SecurableObject.InDatabase;
import io.nyala.spi.security.UserIdentity;
import io.nyala.spi.session.ChangeStep.Effect;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ranger.plugin.model.RangerRole;
import org.apache.ranger.plugin.util.GrantRevokeRequest;
import org.apache.ranger.plugin.util.GrantRevokeRoleRequest;

/**
 * Reads and changes privileges and roles for SQL statements such as GRANT, REVOKE and SHOW GRANT.
 * This class sends changes to the policy admin (the server that stores policies) on behalf of the
 * user. Requests to list roles and their members also go to the policy admin. The policy admin
 * decides whether the user is authorized; for a Ranger Admin see {@link RangerAdminRules}. Lists of
 * grants, and of the roles that a grantee has, are computed locally from the policies in force on
 * this coordinator. Thread-safe.
 */
public final class PrivilegeStore {
  private static final Set<String> RESERVED_ROLES = Set.of("all", "default", "none");

  private final List<Object> objectLocks = Stream.generate(Object::new).limit(256).toList();
  private volatile PolicyWriteJournal journal = PolicyWriteJournal.NONE;
  private final RightsChangeAudit audit;

  private final PolicyAdminClient adminClient;
  private final PolicyRefresher policies;
  private final AdministeredPolicies inspection;
  private final Duration retryDuration;

  /** Name of the Ranger service, which is the named set of policies that Nyala enforces. */
  private final String serviceName;

  private final PolicySubqueryRules users;

  /**
   * @param retryDuration how long a download before or after a change is repeated
   */
  PrivilegeStore(
      PolicyAdminClient adminClient,
      PolicyRefresher policies,
      Duration retryDuration,
      String serviceName,
      AuditLog audit,
      PolicySubqueryRules subqueryRules) {
    this.inspection = new AdministeredPolicies(this, audit, subqueryRules);
    this.audit = new RightsChangeAudit(audit, InstantSource.system());
    this.retryDuration = retryDuration;
    this.adminClient = adminClient;
    this.policies = policies;
    this.serviceName = serviceName;
    this.users = subqueryRules;
  }

  /** Returns a store on the same policies whose requests do not wait for a server that is down. */
  PrivilegeStore withoutRetries(AuditLog log, PolicySubqueryRules subqueryRules) {
    return new PrivilegeStore(
        adminClient.withRetryDuration(Duration.ZERO),
        policies,
        retryDuration,
        serviceName,
        log,
        subqueryRules);
  }

  /** Returns a client that reads and writes whole policies and roles with the rights of a user. */
  public PublicApiClient actingAs(UserIdentity caller) {
    UserIdentity user = asGrantor(caller);
    return isRangerAdmin()
        ? rangerClient(user, new RangerAdminRules(this, audit, user))
        : new PublicApiClient(adminClient, user, serviceName, this::confirmChange);
  }

  /** Sets the journal that the coordinators share. Call it before the first change. */
  public void useJournal(PolicyWriteJournal shared) {
    journal = shared;
    policies.useJournal(shared);
  }

  /** Denies the objects of these writes. Other objects open once their repair is downloaded. */
  public void denyUntilRepaired(List<PendingWrite> writes) {
    Set<PendingWrite> denied = new HashSet<>(writes);
    Set<PendingWrite> earlier = policies.unrepairedWrites().writes();
    if (!denied.containsAll(earlier) && !policies.refreshWithRetries(retryDuration)) {
      denied.addAll(earlier);
    }
    policies.setUnrepairedWrites(new UnrepairedWrites(denied, List.of()));
  }

  /** Exchanges lost restrictions with the journal. Throws if the journal is unreachable. */
  public void shareLostRestrictions() {
    policies.shareLosses();
  }

  /** Continues an unfinished write as its user. Throws while it cannot be repaired. */
  public void recover(PendingWrite write) {
    if (write.denyExceptions() == null) {
      actingAs(inspection.identityOf(write.user())).recover(write);
    } else {
      grantRequests().recover(write);
    }
  }

  JournaledGrantRequests grantRequests() {
    return new JournaledGrantRequests(this, journal);
  }

  UnrepairedWrites unrepairedWrites() {
    return policies.unrepairedWrites();
  }

  private PublicApiClient plainClient(UserIdentity user) {
    return rangerClient(user, new PublicApiClient.WriteInterceptor() {});
  }

  private PublicApiClient rangerClient(UserIdentity user, PublicApiClient.WriteInterceptor rules) {
    return new PublicApiClient(
        adminClient, user, serviceName, this::confirmChange, rules, Optional.of(journal));
  }

  private boolean isRangerAdmin() {
    return !policies.current().orElseGet(this::downloadPolicyEngine).policySet().recordsEditors();
  }

  /** Returns the server's current policies, for a decision that must not rest on older ones. */
  PolicyEngine downloadPolicyEngine() {
    if (!policies.refreshWithRetries(retryDuration)) {
      throw new NyalaException(
          ErrorCode.POLICY_UNAVAILABLE,
          policies.isStoreClosed()
              ? StoreClosedException.MESSAGE
              : "The policies cannot be downloaded, so privileges and roles cannot be changed. Retry later.");
    }
    return requirePolicyEngine();
  }

  /**
   * Runs a change that reads and writes a policy of an object. A Ranger Admin accepts outdated
   * versions, so there the changes of this coordinator take turns.
   */
  public <T> T changePolicyOf(SecurableObject object, Supplier<T> change) {
    if (!isRangerAdmin()) {
      return change.get();
    }
    synchronized (objectLocks.get(Math.floorMod(object.path().hashCode(), objectLocks.size()))) {
      return change.get();
    }
  }

  public AdministeredPolicies inspection() {
    return inspection;
  }

  /** After a failure, the next poll brings the change into force. */
  private void refresh() {
    var unused = confirmChange();
  }

  private boolean confirmChange() {
    return policies.confirmChange(retryDuration);
  }

  private RoleRequests roleRequests(UserIdentity user) {
    return new RoleRequests(adminClient, user, serviceName, isRangerAdmin());
  }

  private static String queryIdParameter(AccessContext context) {
    return PolicyAdminClient.QUERY_ID_PARAMETER
        + "="
        + PolicyAdminClient.urlEncode(context.queryId());
  }

  private void changeRoles(
      AccessContext context,
      String action,
      Set<String> roles,
      String details,
      Consumer<RoleRequests> change) {
    audit.run(
        context,
        roles.stream()
            .map(role ->
                new AuditRecord.Access(
                    action, "role/" + role, RightsChangeAudit.STATEMENT_TYPE, List.of()))
            .toList(),
        details,
        () ->
            RangerRefusals.repeatAfterConflicts(
                () -> change.accept(roleRequests(context.identity()))));
  }

  static String describe(List<Grantee> grantees) {
    return grantees.stream()
        .map(each -> each.kind().name().toLowerCase(Locale.ROOT) + " " + each.name())
        .collect(Collectors.joining(", "));
  }

  /**
   * Creates a role.
   *
   * @throws NyalaException ACCESS_DENIED if the user may not create roles; DDL_FAILED if the role
   *     exists; POLICY_UNAVAILABLE if the policy admin cannot be reached. The other methods that
   *     call the policy admin can also throw POLICY_UNAVAILABLE.
   */
  public void createRole(AccessContext context, String role) {
    RangerRole created = new RangerRole();
    created.setName(role);
    created.setCreatedByUser(context.identity().user());
    changeRoles(
        context,
        "role-create",
        Set.of(role),
        "",
        requests -> {
          if (RESERVED_ROLES.contains(role.strip().toLowerCase(Locale.ROOT))) {
            throw new NyalaException(
                ErrorCode.DDL_FAILED,
                "The role names ALL, DEFAULT and NONE are reserved. Choose another name");
          }
          requireNoTwin(requests, role);
          String path = requests.path("") + "&" + queryIdParameter(context);
          requests.send(
              "role-create", Set.of(role), server -> server.change("POST", path, created));
        });
    refresh();
  }

  /** The policy admin checks this itself. A Ranger Admin refuses other users anyway. */
  private void requireNoTwin(RoleRequests requests, String role) {
    if (!requests.isRangerAdmin()) {
      return;
    }
    List<String> existing = NameCases.rolesNamed(downloadPolicyEngine(), role);
    if (!existing.isEmpty() && !existing.contains(role) && isAdministrator(requests.user())) {
      throw new NyalaException(
          ErrorCode.DDL_FAILED, NameCases.describeExistingRole(existing.get(0)));
    }
  }

  /** Returns the stored spelling of a role, by the policies in force. */
  public String findRole(String written) {
    return NameCases.storedRole(requirePolicyEngine(), written);
  }

  /** Like {@link #findRole}, for a change. Downloads the roles unless one has exactly the name. */
  public String findCurrentRole(String written) {
    return policies
            .current()
            .filter(engine -> NameCases.rolesNamed(engine, written).contains(written))
            .isPresent()
        ? written
        : NameCases.storedRole(downloadPolicyEngine(), written);
  }

  /** Applies a search to the policies in force, and confirms a hit with the current policies. */
  private Optional<NameCases.Twins> findTwins(
      Function<PolicyEngine, Optional<NameCases.Twins>> search) {
    return policies.current().flatMap(search).flatMap(hit -> search.apply(downloadPolicyEngine()));
  }

  public void dropRole(AccessContext context, String role) {
    changeRoles(
        context,
        "role-delete",
        Set.of(role),
        "",
        requests -> {
          String path = requests.pathOfRole(role) + "&" + queryIdParameter(context);
          requests.send("role-delete", Set.of(role), server -> server.change("DELETE", path, null));
        });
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

  /** Returns the names of all roles. Throws ACCESS_DENIED unless the user is an administrator. */
  public List<String> listRoles(UserIdentity actingUser) {
    return names(roleRequests(actingUser).listNames());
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

  /**
   * Like {@link #isAdministrator}, for a Ranger Admin without a trusted proxy. Only administrators
   * may revoke an access type that does not exist. No policy has the resource, so nothing changes.
   */
  boolean mayRevokeAnything(UserIdentity user) {
    GrantRevokeRequest trial = new GrantRevokeRequest();
    trial.setGrantor(user.user());
    trial.setGrantorGroups(user.groups());
    trial.setUsers(Set.of(user.user()));
    trial.setResource(Map.of("hiveservice", "nyala-trial-" + UUID.randomUUID()));
    trial.setAccessTypes(Set.of("nyala-trial"));
    try {
      adminClient.change(
          "POST",
          "/service/plugins/secure/services/revoke/" + PolicyAdminClient.urlEncode(serviceName),
          trial,
          /* isLast= */ false);
      return true;
    } catch (NyalaException e) {
      if (e.code() != ErrorCode.ACCESS_DENIED) {
        throw e;
      }
      return false;
    }
  }

  /** Returns the members of a role. */
  public List<RoleMembership> listRoleMembers(UserIdentity actingUser, String role) {
    JsonNode found = roleRequests(actingUser).read(role);
    // A Ranger Admin does not store who has granted a role.
    String creator = isRangerAdmin() ? "" : found.path("createdByUser").asText("");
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

  /** Grants or revokes roles, and returns warnings for the user. */
  public List<String> grantOrRevokeRoles(
      AccessContext context,
      boolean revoke,
      Set<String> roles,
      List<Grantee> grantees,
      boolean withGrantOption) {
    UserIdentity actingUser = context.identity();
    GrantRevokeRoleRequest request = new GrantRevokeRoleRequest();
    request.setGrantor(actingUser.user());
    request.setGrantorGroups(new HashSet<>(actingUser.groups()));
    request.setTargetRoles(new HashSet<>(roles));
    request.setUsers(names(grantees, Grantee.Kind.USER));
    request.setGroups(names(grantees, Grantee.Kind.GROUP));
    request.setRoles(names(grantees, Grantee.Kind.ROLE));
    request.setGrantOption(withGrantOption);
    request.setClientIPAddress(actingUser.clientAddress());
    String verb = revoke ? "revoke" : "grant";
    boolean removesMembers = revoke && !withGrantOption;
    String details =
        (revoke ? "from " : "to ")
            + describe(grantees)
            + (withGrantOption ? " (admin option)" : "");
    changeRoles(
        context,
        "role-" + verb,
        roles,
        details,
        requests -> {
          if (revoke) {
            roles.forEach(role -> requireNoTwinMember(requests, role, grantees));
          }
          if (removesMembers && requests.isRangerAdmin()) {
            new RangerAdminRules(this, audit, actingUser).requireMayRemoveMembers(roles);
          }
          String path =
              requests.path("/" + verb + "/" + PolicyAdminClient.urlEncode(serviceName))
                  + "&"
                  + queryIdParameter(context);
          Runnable send =
              () ->
                  requests.send(
                      "role-" + verb, roles, server -> server.change("PUT", path, request));
          try {
            send.run();
          } catch (NyalaException e) {
            if (revoke || !requests.isRangerAdmin() || !RangerRefusals.isUnknownMember(e)) {
              throw e;
            }
            RangerAdminRules.requireRoles(
                downloadPolicyEngine(), Stream.concat(roles.stream(), request.getRoles().stream()));
            if (!requests.createMembers(plainClient(actingUser), request)) {
              throw e;
            }
            send.run();
          }
        });
    return refreshAndWarn(
        remaining -> removesMembers ? remaining.afterRevokeOfRoles(roles, grantees) : List.of());
  }

  private void requireNoTwinMember(RoleRequests requests, String role, List<Grantee> grantees) {
    Optional<NameCases.Twins> twins =
        findTwins(engine ->
            NameCases.Twins.find(
                grantees,
                NameCases.rolesIn(engine)
                    .filter(each -> each.getName().equals(role))
                    .flatMap(NameCases::membersOf)
                    .toList()));
    if (twins.isPresent()) {
      var unused = requests.read(role); // Only a user who may read the members learns of them.
      throw twins.get().toError("the role " + role);
    }
  }

  private RemainingGrants grantsIn(PolicyEngine engine) {
    return new RemainingGrants(engine, inspection::identityOf, audit.clock().instant());
  }

  /** Does not throw, because the change is stored. */
  private List<String> refreshAndWarn(Function<RemainingGrants, List<String>> warnings) {
    if (!confirmChange()) {
      return List.of(
          "The change is stored, but this coordinator cannot download it, and denies all access until it can. Check with SHOW ACCESS later");
    }
    try {
      return warnings.apply(grantsIn(requirePolicyEngine()));
    } catch (NyalaException e) {
      return List.of(
          "The change is stored, but other grants could not be looked up ("
              + e.code()
              + "). Check with SHOW ACCESS");
    }
  }

  private static Set<String> names(List<Grantee> grantees, Grantee.Kind kind) {
    Set<String> names = new HashSet<>();
    grantees.stream().filter(each -> each.kind() == kind).forEach(each -> names.add(each.name()));
    return names;
  }

  /**
   * Grants or revokes privileges. Ranger's interface needs one request for each object.
   *
   * @return warnings for the user
   * @throws NyalaException OUTCOME_UNKNOWN if a request fails after another one has taken effect
   */
  public List<String> grantOrRevokePrivileges(AccessContext context, PrivilegeChange change) {
    List<String> changedObjects = new ArrayList<>();
    String recipients =
        (change.isRevoke() ? " from " : " to ")
            + describe(change.grantees())
            + (change.withGrantOption() ? " with grant option" : "");
    try {
      change
          .accessTypesByObject()
          .forEach((object, types) -> {
            boolean isLast = changedObjects.size() == change.accessTypesByObject().size() - 1;
            audit.run(
                context,
                auditSubjects(change.isRevoke(), object),
                String.join(", ", types) + recipients,
                () -> {
                  if (change.isRevoke() && changedObjects.isEmpty()) {
                    requireNoTwinGrantee(context, change, object, types);
                  }
                  send(context, change, object, types, isLast);
                });
            changedObjects.add(object.path());
          });
    } catch (NyalaException e) {
      if (changedObjects.isEmpty()) {
        throw e;
      }
      refresh();
      throw new NyalaException(
          ErrorCode.OUTCOME_UNKNOWN,
          "The statement took effect for "
              + String.join(", ", changedObjects)
              + " and then failed. Check its other privileges with SHOW GRANT. Cause: "
              + e.getMessage(),
          e);
    }
    return refreshAndWarn(remaining -> change.isRevoke() ? remaining.after(change) : List.of());
  }

  private void requireNoTwinGrantee(
      AccessContext context, PrivilegeChange revoke, SecurableObject object, Set<String> types) {
    Optional<NameCases.Twins> twins = findTwins(engine -> grantsIn(engine).findTwins(revoke));
    if (twins.isEmpty()) {
      return;
    }
    // Only a user who may revoke learns of the twin. This request tests that, and has no effect.
    List<Grantee> written = List.of(twins.get().written());
    send(
        context,
        new PrivilegeChange(true, Map.of(object, types), written, false, revoke.isOwner()),
        object,
        types,
        /* isLast= */ false);
    throw twins.get().toError("the privilege");
  }

  /** Audits a GRANT or REVOKE that was denied before it could run. */
  public void auditDenial(AccessContext context, boolean isRevoke, SecurableObject object) {
    audit.recordOutcome(
        context, auditSubjects(isRevoke, object), false, ErrorCode.ACCESS_DENIED.name());
  }

  private static List<AuditRecord.Access> auditSubjects(boolean isRevoke, SecurableObject object) {
    return List.of(
        new AuditRecord.Access(
            isRevoke ? "revoke" : "grant",
            object.path(),
            RightsChangeAudit.STATEMENT_TYPE,
            List.of(),
            object instanceof InDatabase member ? List.of(member.database()) : List.of()));
  }

  private UserIdentity asGrantor(UserIdentity user) {
    return users.hasUnknownGroups(user) || users.withLostGroups(user).isPresent()
        ? user.withAddedGroups(DelegatedAdministration.UNKNOWN_GROUPS)
        : user;
  }

  private void send(
      AccessContext context,
      PrivilegeChange change,
      SecurableObject object,
      Set<String> types,
      boolean isLast) {
    UserIdentity user = asGrantor(context.identity());
    GrantRevokeRequest request =
        privilegeRequest(user, object, types, change.grantees(), change.withGrantOption());
    String path =
        "/service/plugins/secure/services/"
            + (change.isRevoke() ? "revoke/" : "grant/")
            + PolicyAdminClient.urlEncode(serviceName)
            + "?"
            + queryIdParameter(context);
    Consumer<GrantRevokeRequest> post = body -> adminClient.change("POST", path, body, isLast);
    if (!isRangerAdmin()) {
      post.accept(request);
      return;
    }
    request.setOwnerUser(change.isOwner().test(user.user()) ? user.user() : null);
    RangerAdminGrant grant =
        new RangerAdminGrant(
            new RangerAdminRules(this, audit, user),
            plainClient(user),
            object,
            request,
            change.isRevoke());
    changePolicyOf(
        object,
        () -> {
          RangerRefusals.repeatAfterConflicts(() -> grant.run(post));
          return true;
        });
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
  static Map<String, String> toRangerResource(SecurableObject object) {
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
    return NameCases.rolesIn(requirePolicyEngine())
        .filter(role -> NameCases.membersOf(role).anyMatch(grantee::equals))
        .map(RangerRole::getName)
        .collect(Collectors.toSet());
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
    return policies.current().orElseThrow(policies::unavailableError);
  }
}
