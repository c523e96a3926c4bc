package io.nyala.server.provisioning;

import static java.util.Objects.requireNonNull;

import io.nyala.security.ranger.policy.LeavingMembers;
import io.nyala.security.ranger.policy.PolicyConditions;
import io.nyala.security.ranger.policy.PolicyJson;
import io.nyala.server.workload.pool.JsonFields;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyItem;
import org.apache.ranger.plugin.model.RangerRole;
import org.apache.ranger.plugin.model.RangerRole.RoleMember;

/**
 * Plans the withdrawal of rights from a tenant that gives up databases and URLs, or is removed.
 *
 * <p>No step may show hidden data to a user who keeps access by another policy. Denials, masks and
 * row filters therefore stay as long as their data does. If they apply to a role that will be
 * deleted, they get the role's members instead.
 *
 * @param databases the databases that the tenant gives up
 * @param ownDatabases these databases, and those that the tenant keeps
 * @param urls the URLs that the tenant gives up
 * @param earlierGrants the digests of the grants from before the tenant, which stay
 */
record PolicyCleanup(
    TenantRoles roles,
    List<String> databases,
    List<String> ownDatabases,
    List<String> urls,
    Set<Long> earlierGrants,
    ChangePlan plan) {

  /** Revokes the grants on the databases and URLs. The tenant's roles keep their other rights. */
  void planRelease(List<RangerPolicy> policies) {
    for (RangerPolicy policy : policies) {
      if (PolicyInspection.namesAny(policy, databases) || isOnReleasedUrl(policy)) {
        RangerPolicy changed = PolicyInspection.copy(policy);
        revokeOnDatabases(changed, policies);
        if (PolicyInspection.isConfinedTo(policy, databases) || isOnReleasedUrl(policy)) {
          changed.setPolicyItems(
              PolicyInspection.withoutRoles(changed.getPolicyItems(), roles.names()));
        }
        planChange(policy, changed);
        warnOfRemains(changed);
      }
    }
  }

  private boolean isOnReleasedUrl(RangerPolicy policy) {
    List<String> names = PolicyInspection.values(policy, PolicyInspection.URL);
    return !names.isEmpty() && urls.containsAll(names);
  }

  /**
   * Revokes the grants on the databases, and takes the tenant's roles out of all policies.
   *
   * @param policies the policies of all services, because roles are global
   * @param dropsData whether {@link #planDeletionOfRestrictions} follows
   */
  void planRemoval(List<RangerPolicy> policies, boolean dropsData) {
    Set<String> own = roles.names();
    List<Map.Entry<RangerRole, Set<String>>> implied = roles.withImpliedRoles();
    for (RangerPolicy policy : policies) {
      boolean isOnDatabases = isOfService(policy) && PolicyInspection.namesAny(policy, databases);
      if (!isOnDatabases
          && PolicyJson.allItemsOf(policy)
              .noneMatch(
                  item ->
                      implied.stream()
                          .anyMatch(
                              role -> !Collections.disjoint(item.getRoles(), role.getValue())))) {
        requireNoConditionOnRoles(policy, implied);
        continue;
      }
      RangerPolicy changed = PolicyInspection.copy(policy);
      if (isOnDatabases) {
        revokeOnDatabases(changed, policies);
      }
      changed.setPolicyItems(PolicyInspection.withoutRoles(changed.getPolicyItems(), own));
      if (dropsData && isOnDatabases && PolicyInspection.isConfinedTo(policy, databases)) {
        planChange(policy, changed);
        continue;
      }
      boolean namesMembers = restrictMembers(changed, implied);
      changed.setAllowExceptions(PolicyInspection.withoutRoles(changed.getAllowExceptions(), own));
      changed.setDenyPolicyItems(PolicyInspection.withoutRoles(changed.getDenyPolicyItems(), own));
      changed.setDenyExceptions(PolicyInspection.withoutRoles(changed.getDenyExceptions(), own));
      changed.setDataMaskPolicyItems(
          PolicyInspection.withoutRoles(changed.getDataMaskPolicyItems(), own));
      changed.setRowFilterPolicyItems(
          PolicyInspection.withoutRoles(changed.getRowFilterPolicyItems(), own));
      requireNoConditionOnRoles(changed, implied);
      planChange(policy, changed);
      if (namesMembers && !isEmpty(changed)) {
        plan.warn(
            PolicyInspection.label(policy)
                + " keeps restricting the tenant's former members, whom it names instead of their role");
      } else if (isOnDatabases) {
        warnOfRemains(changed);
      }
    }
  }

  /** Even a condition that only grants would keep the policy admin from deleting its role. */
  private static void requireNoConditionOnRoles(
      RangerPolicy policy, List<Map.Entry<RangerRole, Set<String>>> implied) {
    if (!isEmpty(policy)
        && implied.stream()
            .anyMatch(
                role ->
                    PolicyConditions.namesRole(policy, role.getKey().getName())
                        || PolicyConditions.restrictsRoles(policy, role.getValue()))) {
      throw TenantRoles.conditionError(policy);
    }
  }

  /** Deletes what is left of the policies on the databases. Plan it after the databases' drop. */
  void planDeletionOfRestrictions(List<RangerPolicy> policies) {
    for (RangerPolicy policy : policies) {
      if (isOfService(policy)
          && PolicyInspection.isConfinedTo(policy, databases)
          && PolicyInspection.hasRestrictions(policy)) {
        RangerPolicy anyVersion = PolicyInspection.copy(policy);
        anyVersion.setVersion(null);
        plan.add(
            "delete " + PolicyInspection.label(policy),
            () -> roles.client().deletePolicy(anyVersion));
      }
    }
  }

  private boolean isOfService(RangerPolicy policy) {
    return roles.client().service().equals(policy.getService());
  }

  private void revokeOnDatabases(RangerPolicy policy, List<RangerPolicy> all) {
    List<RangerPolicyItem> earlier =
        policy.getPolicyItems().stream()
            .filter(item -> earlierGrants.contains(PolicyInspection.digest(policy, item)))
            .toList();
    if (PolicyInspection.isConfinedTo(policy, databases)) {
      policy.setPolicyItems(earlier);
    } else if (earlier.size() < policy.getPolicyItems().size()
        && PolicyInspection.namesAny(policy, databases)
        && !tryNarrow(policy, all)
        && PolicyInspection.isConfinedTo(policy, ownDatabases)) {
      policy.setPolicyItems(earlier);
      plan.warn(
          PolicyInspection.label(policy)
              + " cannot be split, and also loses its grants on the tenant's other databases; grant them again");
    }
  }

  /** Takes the databases out of a policy, so that its grants on other databases can stay. */
  private boolean tryNarrow(RangerPolicy policy, List<RangerPolicy> all) {
    if (PolicyInspection.hasRestrictions(policy) || !policy.getAdditionalResources().isEmpty()) {
      return false;
    }
    RangerPolicy narrowed = PolicyInspection.copy(policy);
    requireNonNull(narrowed.getResources().get(PolicyInspection.DATABASE))
        .setValues(
            PolicyInspection.values(policy, PolicyInspection.DATABASE).stream()
                .filter(name -> !databases.contains(name.toLowerCase(Locale.ROOT)))
                .toList());
    String signature = PolicyInspection.signature(narrowed);
    boolean isFree =
        all.stream()
            .filter(this::isOfService)
            .map(PolicyInspection::signature)
            .noneMatch(signature::equals);
    if (isFree) {
      policy.setResources(narrowed.getResources());
    }
    return isFree;
  }

  /** Adds the members of the tenant's roles to the items that restrict them by a role. */
  private static boolean restrictMembers(
      RangerPolicy policy, List<Map.Entry<RangerRole, Set<String>>> implied) {
    LeavingMembers.requireOneOwner(
        policy,
        item ->
            implied.stream()
                .anyMatch(role -> !Collections.disjoint(item.getRoles(), role.getValue())));
    boolean hasAdded = false;
    for (RangerPolicyItem item : LeavingMembers.restrictingItemsOf(policy)) {
      List<RangerRole> affected =
          implied.stream()
              .filter(role -> !Collections.disjoint(item.getRoles(), role.getValue()))
              .map(Map.Entry::getKey)
              .toList();
      for (RangerRole role : affected) {
        item.setUsers(withMembers(item.getUsers(), role.getUsers()));
        item.setGroups(withMembers(item.getGroups(), role.getGroups()));
        item.setRoles(withMembers(item.getRoles(), role.getRoles()));
        hasAdded = true;
      }
    }
    return hasAdded;
  }

  private static List<String> withMembers(List<String> names, List<RoleMember> members) {
    return Stream.concat(names.stream(), members.stream().map(RoleMember::getName))
        .distinct()
        .toList();
  }

  private static boolean isEmpty(RangerPolicy policy) {
    return policy.getPolicyItems().isEmpty() && !PolicyInspection.hasRestrictions(policy);
  }

  private void planChange(RangerPolicy policy, RangerPolicy changed) {
    if (isEmpty(changed)) {
      plan.add(
          "delete " + PolicyInspection.label(policy), () -> roles.client().deletePolicy(policy));
    } else if (!contentOf(changed).equals(contentOf(policy))) {
      plan.add(
          "take the tenant's grants and roles out of " + PolicyInspection.label(policy),
          () -> roles.client().updatePolicyKeepingEditor(changed));
    }
  }

  private static List<Object> contentOf(RangerPolicy policy) {
    return List.of(
        policy.getResources(),
        PolicyJson.allItemsOf(policy).map(PolicyInspection::grantees).toList());
  }

  private void warnOfRemains(RangerPolicy policy) {
    for (String database : databases) {
      if (PolicyInspection.covers(policy, database)) {
        warnOfGrantees(plan, policy, database, grantee -> true);
        if (PolicyInspection.hasRestrictions(policy)) {
          plan.warn(
              PolicyInspection.label(policy)
                  + " stays, because it restricts access to database "
                  + database);
        }
      }
    }
  }

  static void warnOfGrantees(
      ChangePlan plan, RangerPolicy policy, String database, Predicate<String> isSelected) {
    String grantees =
        policy.getPolicyItems().stream()
            .flatMap(item -> PolicyInspection.grantees(item).stream())
            .filter(isSelected)
            .distinct()
            .collect(Collectors.joining(", "));
    if (!grantees.isEmpty()) {
      plan.warn(
          "%s still gives %s access in database %s"
              .formatted(PolicyInspection.label(policy), JsonFields.shorten(grantees), database));
    }
  }
}
