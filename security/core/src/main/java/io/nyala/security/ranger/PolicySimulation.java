package io.nyala.security.ranger;

import io.nyala.security.audit.AuditLog;
import io.nyala.security.ranger.policy.PolicyJson;
import io.nyala.security.ranger.policy.PolicySet;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.security.AccessContext;
import io.nyala.spi.security.AccessRequest;
import io.nyala.spi.security.PolicySubqueryRules;
import io.nyala.spi.security.SecurableObject;
import io.nyala.spi.security.SecurableObject.ColumnObject;
import io.nyala.spi.security.SecurableObject.TableObject;
import io.nyala.spi.security.TablePolicy;
import io.nyala.spi.security.UserIdentity;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyResource;
import org.apache.ranger.plugin.model.RangerRole;
import org.apache.ranger.plugin.model.RangerServiceResource;
import org.apache.ranger.plugin.policyengine.RangerPolicyEngine;
import org.apache.ranger.plugin.policyengine.RangerResourceACLs;
import org.apache.ranger.plugin.policyengine.RangerResourceACLs.AccessResult;
import org.apache.ranger.plugin.policyevaluator.RangerPolicyEvaluator;
import org.apache.ranger.plugin.util.ServiceTags;
import org.jspecify.annotations.Nullable;

/**
 * Answers questions such as "may this user read that table?" under draft policies, which are not in
 * force yet, or under an earlier version of the policies. The decisions equal those that
 * coordinators would make with these policies. The caller closes the instance after the last
 * question.
 */
public final class PolicySimulation implements AutoCloseable {
  private static final String DENIED = "denied";
  private static final String ASSUMED_CLIENT_ADDRESS = "127.0.0.1";

  private final PolicyEngine engine;
  private final Instant accessTime;

  private PolicySimulation(PolicyEngine engine, Instant accessTime) {
    this.engine = engine;
    this.accessTime = accessTime;
  }

  /**
   * Creates an instance for one set of policies.
   *
   * @param policySet the policies; they are modified, so the caller must not use them afterwards
   * @param accessTime the assumed time of the access, for policies that are valid only in certain
   *     periods
   * @throws IllegalArgumentException if the policies cannot be enforced; with such policies,
   *     coordinators would deny all access
   */
  public static PolicySimulation of(PolicySet policySet, Instant accessTime) {
    // Ranger's engine can decide only for a user, not for a role. An artificial user is therefore
    // added to each role.
    // A question about the role is evaluated for that user.
    Set<RangerRole> roles = new HashSet<>();
    Set<RangerRole> existingRoles = policySet.roles().getRangerRoles();
    for (RangerRole role : existingRoles == null ? Set.<RangerRole>of() : existingRoles) {
      List<RangerRole.RoleMember> users = new ArrayList<>(role.getUsers());
      users.add(new RangerRole.RoleMember(artificialMemberOf(role.getName()), false));
      role.setUsers(users);
      roles.add(role);
    }
    policySet.roles().setRangerRoles(roles);
    try {
      return new PolicySimulation(
          PolicyEngine.build(policySet, InstantSource.fixed(accessTime)), accessTime);
    } catch (PolicyRejectedException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /** Returns the name of an artificial user who has only this role and no groups. */
  private static String artificialMemberOf(String role) {
    return "_" + UUID.nameUUIDFromBytes(role.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * The answer to a question about an access or a statement.
   *
   * @param policyId id of the policy that made the decision; -1 if there is none
   * @param rowFilter condition for the rows that the user sees; null for all rows
   * @param mask expression that replaces the column; null if the column is not masked
   * @param statement the statement's text with row filters and masks inserted; null if the question
   *     is not about a statement
   * @param decisions all access decisions that were made while the statement was compiled; null if
   *     the question is not about a statement
   */
  public record Answer(
      boolean allowed,
      long policyId,
      String reason,
      @Nullable String rowFilter,
      @Nullable String mask,
      @Nullable String statement,
      @Nullable List<StatementEvaluationRequest.Decision> decisions) {
    /**
     * Creates the answer for a statement. The answer's policy id identifies the first policy that
     * denied an access; it is -1 if nothing was denied.
     */
    public static Answer of(StatementEvaluationRequest.Answer answer) {
      long denyingPolicyId =
          answer.decisions().stream()
              .filter(decision -> !decision.allowed())
              .mapToLong(StatementEvaluationRequest.Decision::policyId)
              .findFirst()
              .orElse(-1);
      return new Answer(
          answer.allowed(),
          denyingPolicyId,
          answer.allowed() ? "policies allow" : answer.reason(),
          null,
          null,
          answer.statement(),
          answer.decisions());
    }

    /** Returns whether the user would notice no difference between two answers. */
    public boolean isEquivalentTo(Answer other) {
      return allowed == other.allowed
          && Objects.equals(rowFilter, other.rowFilter)
          && Objects.equals(mask, other.mask)
          && Objects.equals(statement, other.statement)
          && filterAndMaskDecisions().equals(other.filterAndMaskDecisions());
    }

    /**
     * Returns the decisions that apply a row filter or mask. Unlike the rewritten text of the
     * statement, these decisions also show the filters and masks of tables inside views.
     */
    private Set<StatementEvaluationRequest.Decision> filterAndMaskDecisions() {
      return decisions == null
          ? Set.of()
          : decisions.stream()
              .filter(StatementEvaluationRequest.Decision::appliesFilterOrMask)
              .collect(Collectors.toSet());
    }
  }

  /**
   * Returns an access control that enforces the policies of this instance. The access control signs
   * its decisions with a dummy key, so executors would reject these decisions.
   *
   * @param audit receives the audit records that a real access would produce
   * @param subqueryRules determines which tables row filters and masks may read
   */
  RangerAccessControl accessControl(AuditLog audit, PolicySubqueryRules subqueryRules) {
    return accessControl(engine, accessTime, audit, subqueryRules);
  }

  static RangerAccessControl accessControl(
      PolicyEngine engine, Instant accessTime, AuditLog audit, PolicySubqueryRules subqueryRules) {
    return new RangerAccessControl(
        () -> Optional.of(engine),
        new DecisionSigner(new DecisionSigningKey(new byte[32]), InstantSource.fixed(accessTime)),
        audit,
        InstantSource.fixed(accessTime),
        subqueryRules);
  }

  /**
   * Returns whether a user may perform an action on an object, and which row filter and mask would
   * apply. Writes no audit record.
   */
  public Answer simulateAccess(UserIdentity identity, AccessAction action, SecurableObject object) {
    RangerAccessControl control = accessControl(entry -> {}, PolicySubqueryRules.NONE);
    Verdict verdict = control.decide(identity, new AccessRequest(action, object));
    String column = object instanceof ColumnObject columnObject ? columnObject.column() : "";
    Optional<TablePolicy> policy =
        verdict.allowed()
            ? tablePolicy(
                control,
                new AccessContext(identity, "", ""),
                object,
                column.isEmpty() ? List.of() : List.of(column))
            : Optional.empty();
    return new Answer(
        verdict.allowed(),
        verdict.policyId(),
        verdict.reason(),
        policy.flatMap(TablePolicy::rowFilter).orElse(null),
        policy.map(each -> each.masks().get(column)).orElse(null),
        null,
        null);
  }

  /**
   * Returns the row filter and masks for a table or column; empty for other objects. If the filter
   * or a mask cannot be evaluated, returns a filter that hides all rows.
   */
  private static Optional<TablePolicy> tablePolicy(
      RangerAccessControl control,
      AccessContext context,
      SecurableObject object,
      List<String> columns) {
    try {
      if (object instanceof ColumnObject column) {
        return Optional.of(
            control.tablePolicy(context, column.database(), column.table(), columns));
      }
      return object instanceof TableObject table
          ? Optional.of(control.tablePolicy(context, table.database(), table.table(), columns))
          : Optional.empty();
    } catch (NyalaException e) {
      return Optional.of(new TablePolicy(Optional.of("false"), Map.of(), -1));
    }
  }

  /**
   * A user, group or role to which policies grant or deny access.
   *
   * @param effect {@code allowed}, {@code denied}, or {@code conditional}. The value {@code
   *     conditional} means that the result also depends on something other than the grantee, such
   *     as a policy condition.
   * @param policyId the policy that decides, -1 if Ranger's engine does not report it
   * @param rowFilter condition for the visible rows of a table; null for all rows
   * @param masks expressions that replace columns of a table, by column name
   */
  public record GranteeAccess(
      Grantee grantee,
      String effect,
      long policyId,
      @Nullable String rowFilter,
      Map<String, String> masks) {}

  /**
   * Returns all users, groups and roles to which policies grant or deny an action on an object. For
   * a table, masks are reported only for the columns that a policy or tag lists by name. To find a
   * mask that matches a column through a wildcard, pass that column as the object.
   *
   * @param groups returns the groups of a user
   */
  public List<GranteeAccess> listGranteeAccess(
      AccessAction action, SecurableObject object, Function<String, Set<String>> groups) {
    RangerResourceACLs acls = engine.resourceAcls(object, action.rangerName(), accessTime);
    List<GranteeAccess> granteeAccesses = new ArrayList<>();
    addGranteeAccess(granteeAccesses, Grantee.Kind.USER, action, acls.getUserACLs());
    addGranteeAccess(granteeAccesses, Grantee.Kind.GROUP, action, acls.getGroupACLs());
    addGranteeAccess(granteeAccesses, Grantee.Kind.ROLE, action, acls.getRoleACLs());
    if (action != AccessAction.SELECT) {
      return granteeAccesses;
    }
    RangerAccessControl control = accessControl(entry -> {}, PolicySubqueryRules.NONE);
    List<String> columns = columnsToCheckForMasks(object);
    return granteeAccesses.stream()
        .map(
            granteeAccess ->
                granteeAccess.effect().equals(DENIED)
                    ? granteeAccess
                    : withFilterAndMasks(
                        granteeAccess,
                        tablePolicy(
                            control,
                            createContext(granteeAccess.grantee(), groups),
                            object,
                            columns)))
        .toList();
  }

  private static AccessContext createContext(
      Grantee grantee, Function<String, Set<String>> groups) {
    AccessContext context = new AccessContext(createIdentity(grantee, groups), "", "");
    return grantee.name().equals(RangerPolicyEngine.RESOURCE_OWNER)
        ? context.asTableOwner()
        : context;
  }

  private static GranteeAccess withFilterAndMasks(
      GranteeAccess granteeAccess, Optional<TablePolicy> policy) {
    return new GranteeAccess(
        granteeAccess.grantee(),
        granteeAccess.effect(),
        granteeAccess.policyId(),
        policy.flatMap(TablePolicy::rowFilter).orElse(null),
        policy.map(TablePolicy::masks).orElse(Map.of()));
  }

  /**
   * Returns an identity that represents a grantee. For a group or role, the identity is that of an
   * artificial user who has only that group or role.
   */
  private static UserIdentity createIdentity(
      Grantee grantee, Function<String, Set<String>> groups) {
    String name = grantee.name();
    return switch (grantee.kind()) {
      case USER ->
          name.startsWith("{") // Matches Ranger's placeholders {OWNER} and {USER}.
              ? createIdentity(artificialMemberOf(""), Set.of())
              : createIdentity(name, groups.apply(name));
      case GROUP -> createIdentity(artificialMemberOf(""), Set.of(name));
      case ROLE -> createIdentity(artificialMemberOf(name), Set.of());
    };
  }

  private static UserIdentity createIdentity(String user, Set<String> groups) {
    return new UserIdentity(user, user, groups, ASSUMED_CLIENT_ADDRESS);
  }

  /**
   * Returns the columns whose masks are reported for an object. For a column, this is the column
   * itself. For a table, these are the columns that a mask policy or a tag lists by name.
   */
  private List<String> columnsToCheckForMasks(SecurableObject object) {
    if (object instanceof ColumnObject column) {
      return List.of(column.column());
    } else if (!(object instanceof TableObject)) {
      return List.of();
    }
    PolicySet policies = engine.policySet();
    Stream<Map<String, RangerPolicyResource>> maskedResources =
        policies.allPolicies().stream()
            .filter(policy -> policy.getPolicyType() == RangerPolicy.POLICY_TYPE_DATAMASK)
            .map(RangerPolicy::getResources);
    ServiceTags tags = policies.tags();
    Stream<Map<String, RangerPolicyResource>> taggedResources =
        tags == null || tags.getServiceResources() == null
            ? Stream.of()
            : tags.getServiceResources().stream().map(RangerServiceResource::getResourceElements);
    return Stream.concat(maskedResources, taggedResources)
        .filter(resource -> resource.containsKey("column"))
        .filter(resource -> listsTable(resource, object))
        .flatMap(resource -> resource.get("column").getValues().stream())
        .map(PolicySimulation::lowerCaseOrEmptyIfWildcard)
        .filter(name -> !name.isEmpty())
        .distinct()
        .toList();
  }

  private static boolean listsTable(
      Map<String, RangerPolicyResource> resource, SecurableObject table) {
    return PolicyEngine.toRangerResource(table).entrySet().stream()
        .allMatch(
            name ->
                resource.containsKey(name.getKey())
                    && resource.get(name.getKey()).getValues().stream()
                        .anyMatch(String.valueOf(name.getValue())::equalsIgnoreCase));
  }

  private static void addGranteeAccess(
      List<GranteeAccess> granteeAccesses,
      Grantee.Kind kind,
      AccessAction action,
      Map<String, Map<String, AccessResult>> acls) {
    acls.forEach(
        (name, accesses) -> {
          AccessResult result = accesses.get(action.rangerName());
          if (result != null && result.getResult() != RangerPolicyEvaluator.ACCESS_UNDETERMINED) {
            granteeAccesses.add(
                new GranteeAccess(
                    new Grantee(kind, name),
                    effectOf(result),
                    result.getPolicy() == null ? -1 : result.getPolicy().getId(),
                    null,
                    Map.of()));
          }
        });
  }

  private static String effectOf(AccessResult result) {
    if (result.getResult() == RangerPolicyEvaluator.ACCESS_ALLOWED) {
      return "allowed";
    }
    return result.getResult() == RangerPolicyEvaluator.ACCESS_DENIED ? DENIED : "conditional";
  }

  /**
   * Returns the ids of the policies that cover both the object and the user. A policy covers the
   * user if it lists the user, lists one of the user's groups or roles, or applies to everybody. A
   * tag-based policy is included whenever it covers the user; the object's tags are not checked.
   */
  public List<Long> findApplicablePolicyIds(
      String user, Set<String> groups, SecurableObject object) {
    UserIdentity identity = new UserIdentity(user, user, groups, "");
    Set<String> roles = engine.rolesOf(identity);
    PolicySet policies = engine.policySet();
    return policies.allPolicies().stream()
        .filter(
            policy ->
                !policy.getService().equals(policies.policies().getServiceName())
                    || GrantListing.appliesToObjectOrContents(policies.policies(), policy, object))
        .filter(
            policy ->
                PolicyJson.allItemsOf(policy)
                    .anyMatch(
                        item ->
                            item.getUsers().contains(user)
                                || item.getGroups().contains(RangerPolicyEngine.GROUP_PUBLIC)
                                || item.getGroups().stream().anyMatch(groups::contains)
                                || item.getRoles().stream().anyMatch(roles::contains)))
        .map(RangerPolicy::getId)
        .toList();
  }

  /**
   * Converts a resource in Ranger's form, a map of names, to a {@link SecurableObject}.
   *
   * @param names the names, keyed by resource kind: database, table, column, url, udf, global,
   *     hiveservice
   * @throws IllegalArgumentException if the names do not describe an object
   */
  public static SecurableObject toSecurableObject(Map<String, String> names) {
    String database = lowerCaseOrEmptyIfWildcard(names.get("database"));
    String table = lowerCaseOrEmptyIfWildcard(names.get("table"));
    String column = lowerCaseOrEmptyIfWildcard(names.get("column"));
    if (names.containsKey("url")) {
      return new SecurableObject.UrlObject(names.get("url"));
    } else if (names.containsKey("global")) {
      return new SecurableObject.GlobalObject();
    } else if (names.containsKey("hiveservice")) {
      return new SecurableObject.ServiceObject();
    } else if (database.isEmpty()) {
      throw new IllegalArgumentException(
          "The resource must have one of the keys database, url, global or hiveservice");
    } else if (names.containsKey("udf")) {
      return new SecurableObject.FunctionObject(
          database, lowerCaseOrEmptyIfWildcard(names.get("udf")));
    } else if (table.isEmpty()) {
      return new SecurableObject.DatabaseObject(database);
    }
    return column.isEmpty()
        ? new TableObject(database, table)
        : new ColumnObject(database, table, column);
  }

  private static String lowerCaseOrEmptyIfWildcard(@Nullable String name) {
    return name == null || name.equals("*") ? "" : name.toLowerCase(Locale.ROOT);
  }

  @Override
  public void close() {
    engine.close();
  }
}
