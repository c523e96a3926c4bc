package io.nyala.security.admin.rights;

import io.nyala.security.admin.store.PolicyAdminException;
import io.nyala.security.admin.store.PolicyStore;
import io.nyala.security.kerberos.GroupProvider;
import io.nyala.security.ranger.policy.PolicyJson;
import jakarta.servlet.http.HttpServletRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyResource;
import org.jspecify.annotations.Nullable;

/**
 * Reads and changes policies for REST requests, after checking the caller's permissions.
 *
 * <p>Administrators may read and change all policies. A delegated administrator is a user who may
 * grant privileges on a resource. Such a user may read and change the policies of that resource. A
 * delegated administrator may not write the following:
 *
 * <ul>
 *   <li>policies with name patterns such as {@code sales_*} (but a single {@code *}, meaning all
 *       tables of a database or all columns of a table, is allowed),
 *   <li>policies with Ranger's override priority or its flag "deny all other accesses",
 *   <li>row filters and masks for resources where another user has already written a row filter or
 *       mask,
 *   <li>changes to a policy that contains a denial, if another user has ever edited that policy.
 * </ul>
 *
 * <p>Without these limits, delegated administrators could override the denials, row filters and
 * masks of administrators.
 *
 * <p>A row filter or custom mask is a SQL expression. The expression can read every column of the
 * protected table. A delegated administrator who writes such an expression must therefore have the
 * right to grant on the whole table. The expression may read another table only if the policy's
 * last editor may read that table; coordinators enforce this rule. For policies of security zones
 * see {@link ZonePermissions}.
 */
public final class AuthorizedPolicies {
  /**
   * A delegated administrator may edit a policy only if the policy has at most this many resources.
   * Each combination of database, table and column names counts as one resource. The limit is high
   * enough for any policy that a person writes by hand.
   */
  private static final int MAX_RESOURCES_PER_DELEGATED_POLICY = 1_000;

  private final PolicyStore store;
  private final CallerAuthorization authorization;
  private final GroupProvider groupProvider;

  public AuthorizedPolicies(
      PolicyStore store, CallerAuthorization authorization, GroupProvider groupProvider) {
    this.store = store;
    this.authorization = authorization;
    this.groupProvider = groupProvider;
  }

  /**
   * Returns the policies that the caller may read. Throws unless the caller is one of these: an
   * administrator of the whole server, a delegated administrator, or a security zone's
   * administrator or auditor.
   */
  public List<RangerPolicy> filterReadable(
      HttpServletRequest request, Supplier<List<RangerPolicy>> policies) {
    if (authorization.isAdministrator(request)) {
      authorization.requireReadPermission(request);
      return policies.get();
    }
    UserPolicyPermissions permissions = new UserPolicyPermissions(request);
    authorization.requireReadPermission(
        request,
        user ->
            store.services().listAll().stream()
                .anyMatch(each -> permissions.hasAnyPermission(each.getName())));
    return policies.get().stream().filter(permissions::mayRead).toList();
  }

  /**
   * Returns the policy if the caller may read it, and throws otherwise. A caller who is not an
   * administrator gets the same error for a forbidden policy as for a missing policy.
   */
  public RangerPolicy getIfReadable(HttpServletRequest request, Supplier<RangerPolicy> policy) {
    RangerPolicy found = requirePermission(request, policy, UserPolicyPermissions::mayRead);
    authorization.requireReadPermission(request, user -> true);
    return found;
  }

  /**
   * Returns the policy if the caller is an administrator or passes {@code isPermitted}. Throws
   * otherwise.
   */
  private RangerPolicy requirePermission(
      HttpServletRequest request,
      Supplier<RangerPolicy> policy,
      BiPredicate<UserPolicyPermissions, RangerPolicy> isPermitted) {
    if (authorization.isAdministrator(request)) {
      return policy.get();
    }
    try {
      RangerPolicy found = policy.get();
      if (isPermitted.test(new UserPolicyPermissions(request), found)) {
        return found;
      }
    } catch (PolicyAdminException e) {
      // The caller must not learn that the policy does not exist. requireReadPermission() below
      // throws the same error as for a policy that exists but is forbidden.
    }
    authorization.requireReadPermission(request);
    throw new AssertionError(
        "requireReadPermission() did not refuse a caller who is not an administrator");
  }

  public RangerPolicy create(HttpServletRequest request, RangerPolicy policy) {
    store.zones().deriveZone(policy);
    return store.policies().create(policy, requirePermission(request, "policy-create", policy));
  }

  /**
   * Replaces a policy. Without the field {@code zoneName}, the policy stays in its zone.
   *
   * @param current returns the existing policy, which the caller must be allowed to replace
   */
  public RangerPolicy update(
      HttpServletRequest request, RangerPolicy policy, Supplier<RangerPolicy> current) {
    if (policy.getZoneName() == null) {
      policy.setZoneName(zoneOf(current));
    }
    String user = requirePermission(request, "policy-update", policy);
    RangerPolicy old = requirePermission(request, current, UserPolicyPermissions::mayReplace);
    return store.policies().update(policy, old.getId(), user);
  }

  /** Returns null for a missing policy, because the caller's permission is not checked yet. */
  private static @Nullable String zoneOf(Supplier<RangerPolicy> policy) {
    try {
      return policy.get().getZoneName();
    } catch (PolicyAdminException e) {
      return null;
    }
  }

  public void delete(
      HttpServletRequest request, String auditResource, Supplier<RangerPolicy> current) {
    delete(request, auditResource, current, null);
  }

  /**
   * @param version the version that the caller has read; null to delete any version
   */
  public void delete(
      HttpServletRequest request,
      String auditResource,
      Supplier<RangerPolicy> current,
      @Nullable Long version) {
    if (authorization.isAdministrator(request)) {
      String user = authorization.requireAdministrator(request, "policy-delete", auditResource);
      delete(current.get(), version, user);
      return;
    }
    RangerPolicy old = requirePermission(request, current, UserPolicyPermissions::mayReplace);
    String user =
        authorization.requireEditPermission(
            request,
            "policy-delete",
            auditResource,
            name -> new UserPolicyPermissions(request).mayReplace(old));
    delete(old, version, user);
  }

  private void delete(RangerPolicy policy, @Nullable Long version, String user) {
    store
        .policies()
        .deleteVersion(policy.getId(), version == null ? policy.getVersion() : version, user);
  }

  /**
   * Checks that the caller may write a policy and returns the caller's name. The audit record is
   * written before the change is made.
   */
  public String requirePermission(HttpServletRequest request, String action, RangerPolicy policy) {
    return authorization.requireEditPermission(
        request,
        action,
        "policy/" + policy.getService() + "/" + policy.getName(),
        user -> new UserPolicyPermissions(request).mayWrite(policy));
  }

  /**
   * Decides which policies a non-administrator may read or change. An instance serves one user and
   * one request.
   */
  private final class UserPolicyPermissions {
    private final String user;
    private final Set<String> userGroups;
    private final ZonePermissions zonePermissions;
    private final Map<String, DelegatedAdministration> delegationsByZone = new HashMap<>();

    UserPolicyPermissions(HttpServletRequest request) {
      this.user = CallerAuthorization.authenticatedUser(request);
      this.userGroups = ImpersonationFilter.groupsOfCaller(request, groupProvider);
      Set<String> roles =
          DelegatedAdministration.rolesOf(user, userGroups, store.roles().listAll());
      this.zonePermissions = new ZonePermissions(store.zones().listAll(), user, userGroups, roles);
    }

    boolean hasAnyPermission(String service) {
      return zonePermissions.administersOrAuditsAnyZone(service)
          || DelegatedAdministration.of(store, service, policy -> true)
              .mayGrantAnything(user, userGroups);
    }

    boolean mayRead(RangerPolicy policy) {
      return zonePermissions.mayRead(policy) || mayEditByDelegation(policy);
    }

    /** Returns whether the user may overwrite or delete this existing policy. */
    boolean mayReplace(RangerPolicy policy) {
      return zonePermissions.mayReplace(policy)
          || (mayEditByDelegation(policy)
              && (!hasDenyRules(policy) || store.isOnlyAuthor(user, "policy", policy.getId())));
    }

    /** Returns whether the user may store a policy with this content. */
    boolean mayWrite(RangerPolicy policy) {
      return zonePermissions.mayWrite(policy) || mayEditByDelegation(policy);
    }

    private static boolean hasDenyRules(RangerPolicy policy) {
      return !policy.getDenyPolicyItems().isEmpty() || !policy.getAllowExceptions().isEmpty();
    }

    /** Returns whether the user may edit the policy as a delegated administrator. */
    private boolean mayEditByDelegation(RangerPolicy policy) {
      boolean isOrdinaryPolicy =
          policy.getService() != null
              && (policy.getPolicyPriority() == null
                  || policy.getPolicyPriority() == RangerPolicy.POLICY_PRIORITY_NORMAL)
              && !Boolean.TRUE.equals(policy.getIsDenyAllElse())
              && policy.getResources() != null
              && !policy.getResources().isEmpty()
              && (policy.getAdditionalResources() == null
                  || policy.getAdditionalResources().isEmpty());
      if (!isOrdinaryPolicy) {
        return false;
      }
      Set<String> accesses = accessTypesOf(policy);
      List<Map<String, String>> resources = expandResources(policy.getResources());
      if (accesses.isEmpty() || resources.isEmpty()) {
        return false;
      }
      DelegatedAdministration delegation = delegationForZoneOf(policy);
      boolean maskCanReadWholeTable = ZonePermissions.hasMaskExpression(policy);
      return resources.stream()
          .allMatch(
              each ->
                  isSingleDatabaseTableOrColumn(each)
                      && delegation.mayGrant(
                          maskCanReadWholeTable ? withoutColumn(each) : each,
                          accesses,
                          user,
                          userGroups)
                      && !delegation.hasFilterOrMaskByOtherUser(each, policyTypeOf(policy), user));
    }

    private static int policyTypeOf(RangerPolicy policy) {
      return policy.getPolicyType() == null
          ? RangerPolicy.POLICY_TYPE_ACCESS
          : policy.getPolicyType();
    }

    /**
     * Returns the {@link DelegatedAdministration} for the policy's security zone. Only policies of
     * the same zone can make a user a delegated administrator within that zone.
     */
    private DelegatedAdministration delegationForZoneOf(RangerPolicy policy) {
      String zone = Objects.toString(policy.getZoneName(), "");
      return delegationsByZone.computeIfAbsent(
          policy.getService() + "/" + zone,
          key ->
              DelegatedAdministration.of(
                  store,
                  policy.getService(),
                  each -> zone.equals(Objects.toString(each.getZoneName(), ""))));
    }
  }

  /**
   * Returns whether a resource names one whole database, one whole table or one column. The
   * database must not be {@code *}. If the table is {@code *}, the column must be {@code *} too.
   */
  private static boolean isSingleDatabaseTableOrColumn(Map<String, String> names) {
    boolean parentIsWildcard = false;
    for (String kind : List.of("database", "table", "column")) {
      String name = names.getOrDefault(kind, "*");
      if (parentIsWildcard && !name.equals("*")) {
        return false;
      }
      parentIsWildcard = name.equals("*");
    }
    return !names.getOrDefault("database", "*").equals("*");
  }

  private static Map<String, String> withoutColumn(Map<String, String> column) {
    Map<String, String> table = new HashMap<>(column);
    table.remove("column");
    return table;
  }

  private static Set<String> accessTypesOf(RangerPolicy policy) {
    return PolicyJson.allItemsOf(policy)
        .flatMap(item -> item.getAccesses().stream())
        .map(access -> String.valueOf(access.getType()))
        .collect(Collectors.toSet());
  }

  /**
   * Expands a policy's lists of names (such as databases, tables and columns) to all their
   * combinations. Returns an empty list if a list is negated (Ranger's flag {@code isExcludes}) or
   * if the policy has too many combinations.
   */
  private static List<Map<String, String>> expandResources(
      Map<String, RangerPolicyResource> policyResources) {
    List<Map<String, String>> combinations = List.of(Map.of());
    for (Map.Entry<String, RangerPolicyResource> level : policyResources.entrySet()) {
      RangerPolicyResource resource = level.getValue();
      if (resource == null || Boolean.TRUE.equals(resource.getIsExcludes())) {
        return List.of();
      }
      List<Map<String, String>> extendedCombinations = new ArrayList<>();
      for (String name : resource.getValues()) {
        if (name == null) {
          return List.of();
        }
        for (Map<String, String> each : combinations) {
          Map<String, String> combination = new HashMap<>(each);
          combination.put(level.getKey(), name);
          extendedCombinations.add(combination);
        }
      }
      if (extendedCombinations.size() > MAX_RESOURCES_PER_DELEGATED_POLICY) {
        return List.of();
      }
      combinations = extendedCombinations;
    }
    return combinations;
  }
}
