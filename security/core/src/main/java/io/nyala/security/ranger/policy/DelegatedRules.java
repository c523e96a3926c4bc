package io.nyala.security.ranger.policy;

import io.nyala.security.ranger.policy.DelegatedAuthors.Rule;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyItem;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyItemRowFilterInfo;
import org.apache.ranger.plugin.model.RangerPolicy.RangerRowFilterPolicyItem;
import org.apache.ranger.plugin.util.ServicePolicies;
import org.apache.ranger.plugin.util.ServicePolicies.SecurityZoneInfo;
import org.jspecify.annotations.Nullable;

/**
 * Separates the row filters and masks of the platform from those of delegated administrators.
 * Ranger applies only the first matching rule, so a delegated rule could hide a rule of the
 * platform.
 */
public final class DelegatedRules {
  private DelegatedRules() {}

  /** Returns the row filters and masks of a service, without the delegated rules. */
  public static ServicePolicies platformRestrictionsOf(ServicePolicies all) {
    ServicePolicies selected = ServicePolicies.copyHeader(all);
    selected.setPolicies(platformRestrictionsOf(all.getPolicies()));
    if (all.getTagPolicies() != null) {
      selected
          .getTagPolicies()
          .setPolicies(platformRestrictionsOf(all.getTagPolicies().getPolicies()));
      if (selected.getTagPolicies().getPolicies().isEmpty()) {
        selected.setTagPolicies(null);
      }
    }
    if (all.getSecurityZones() != null) {
      Map<String, SecurityZoneInfo> zones = new HashMap<>();
      all.getSecurityZones().forEach((name, zone) -> zones.put(name, platformRestrictionsOf(zone)));
      selected.setSecurityZones(zones);
    }
    return selected;
  }

  private static SecurityZoneInfo platformRestrictionsOf(SecurityZoneInfo all) {
    SecurityZoneInfo selected = new SecurityZoneInfo();
    selected.setZoneName(all.getZoneName());
    selected.setResources(all.getResources());
    selected.setPolicies(platformRestrictionsOf(all.getPolicies()));
    selected.setContainsAssociatedTagService(all.getContainsAssociatedTagService());
    return selected;
  }

  private static List<RangerPolicy> platformRestrictionsOf(@Nullable List<RangerPolicy> all) {
    List<RangerPolicy> selected = new ArrayList<>();
    for (RangerPolicy policy : TagMatch.orEmpty(all)) {
      boolean isRestriction =
          !policy.getRowFilterPolicyItems().isEmpty() || !policy.getDataMaskPolicyItems().isEmpty();
      if (isRestriction && DelegatedAuthors.authorOf(policy).isEmpty()) {
        selected.add(withoutDelegatedRules(policy));
      }
    }
    return selected;
  }

  /** Returns the platform's part of a policy. Does not change the argument. */
  public static RangerPolicy withoutDelegatedRules(RangerPolicy policy) {
    Set<Rule> delegated = DelegatedAuthors.delegatedRulesOf(policy);
    if (delegated.isEmpty()) {
      return policy;
    }
    RangerPolicy copy = PolicyJson.copy(policy, RangerPolicy.class);
    PolicyJson.fillAbsentLists(copy);
    DelegatedAuthors.itemsOf(copy).forEach(item -> remove(item, delegated));
    removeItemsWithoutMembers(copy);
    return copy;
  }

  static void remove(RangerPolicyItem item, Set<Rule> rules) {
    item.setUsers(without(item, "user", item.getUsers(), rules));
    item.setGroups(without(item, "group", item.getGroups(), rules));
    item.setRoles(without(item, "role", item.getRoles(), rules));
  }

  static void removeItemsWithoutMembers(RangerPolicy policy) {
    policy.setRowFilterPolicyItems(withMembers(policy.getRowFilterPolicyItems()));
    policy.setDataMaskPolicyItems(withMembers(policy.getDataMaskPolicyItems()));
  }

  private static <T extends RangerPolicyItem> List<T> withMembers(List<T> items) {
    List<T> remaining = new ArrayList<>(items);
    remaining.removeIf(
        item ->
            item == null
                || item.getUsers().size() + item.getGroups().size() + item.getRoles().size() == 0);
    return remaining;
  }

  private static List<String> without(
      RangerPolicyItem item, String kind, List<String> names, Set<Rule> rules) {
    return new ArrayList<>(
        names.stream().filter(name -> !rules.contains(Rule.of(item, kind, name))).toList());
  }

  /**
   * Gives delegated and unconfirmed exemptions the empty row filter that a Ranger Admin omits.
   * Ranger's engine would skip the rest of their policy without reporting it, and with it the
   * platform's rules there.
   */
  static void completeExemptions(RangerPolicy policy) {
    Set<Rule> delegated = new HashSet<>(DelegatedAuthors.delegatedRulesOf(policy));
    delegated.addAll(DelegatedAuthors.unconfirmedRulesOf(policy));
    for (RangerRowFilterPolicyItem item : policy.getRowFilterPolicyItems()) {
      if ((item.getRowFilterInfo() == null || item.getRowFilterInfo().getFilterExpr() == null)
          && Map.of("user", item.getUsers(), "group", item.getGroups(), "role", item.getRoles())
              .entrySet()
              .stream()
              .anyMatch(
                  kind ->
                      kind.getValue().stream()
                          .anyMatch(
                              name -> delegated.contains(Rule.of(item, kind.getKey(), name))))) {
        item.setRowFilterInfo(new RangerPolicyItemRowFilterInfo(""));
      }
    }
  }
}
