package io.nyala.security.admin.store;

import io.nyala.security.ranger.policy.PolicyJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyItem;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyItemAccess;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyItemRowFilterInfo;
import org.apache.ranger.plugin.model.RangerPolicy.RangerRowFilterPolicyItem;
import org.apache.ranger.plugin.model.RangerPolicyResourceSignature;

/** Adapts the policies of a Ranger Admin's export to this store, and keeps their effect on Hive. */
final class ImportedPolicies {
  private ImportedPolicies() {}

  /**
   * Changes a policy in place.
   *
   * @param components the service types of this store; a tag policy loses the accesses of others
   */
  static void adapt(RangerPolicy policy, Set<String> components) {
    policy.setId(null);
    policy.setPolicyType(
        Objects.requireNonNullElse(policy.getPolicyType(), RangerPolicy.POLICY_TYPE_ACCESS));
    PolicyValidation.checkBasicStructure(policy);
    // Ranger exports an exemption without its empty filter.
    for (RangerRowFilterPolicyItem item : policy.getRowFilterPolicyItems()) {
      if (item.getRowFilterInfo() != null && item.getRowFilterInfo().getFilterExpr() == null) {
        item.setRowFilterInfo(new RangerPolicyItemRowFilterInfo(""));
      }
    }
    if (policy.getResources().containsKey("tag")) {
      policy.setPolicyItems(restrictTo(components, policy.getPolicyItems()));
      policy.setDenyPolicyItems(restrictTo(components, policy.getDenyPolicyItems()));
      policy.setAllowExceptions(restrictTo(components, policy.getAllowExceptions()));
      policy.setDenyExceptions(restrictTo(components, policy.getDenyExceptions()));
      policy.setDataMaskPolicyItems(restrictTo(components, policy.getDataMaskPolicyItems()));
      if (PolicyJson.allItemsOf(policy).findAny().isEmpty()) {
        policy.setIsAuditEnabled(true); // Ranger's validator requires items or the audit.
      }
    }
  }

  private static <T extends RangerPolicyItem> List<T> restrictTo(
      Set<String> components, List<T> items) {
    List<T> kept = new ArrayList<>();
    for (T item : items) {
      List<RangerPolicyItemAccess> accesses = new ArrayList<>(item.getAccesses());
      boolean hadOthers = accesses.removeIf(access -> isOfOtherComponent(access, components));
      item.setAccesses(accesses);
      if (!hadOthers || !accesses.isEmpty()) {
        kept.add(item);
      }
    }
    return kept;
  }

  private static boolean isOfOtherComponent(RangerPolicyItemAccess access, Set<String> components) {
    String[] parts = String.valueOf(access.getType()).split(":", 2);
    return parts.length == 2 && components.stream().noneMatch(parts[0]::equalsIgnoreCase);
  }

  static boolean isInitial(RangerPolicy policy) {
    return policy.getName().endsWith(Policies.INITIAL_NAME_SUFFIX);
  }

  /** Returns whether a stored policy of another name has the same type and resources. */
  static boolean collides(RangerPolicy imported, RangerPolicy stored) {
    return stored.getService().equals(imported.getService())
        && !stored.getName().equals(imported.getName())
        && new RangerPolicyResourceSignature(imported)
            .getSignature()
            .equals(stored.getResourceSignature());
  }

  /** Changes a policy's signature by a second wildcard, which matches no further name. */
  static void respellResources(RangerPolicy policy) {
    new TreeMap<>(policy.getResources())
        .values().stream()
            .filter(names -> names.getValues().contains("*"))
            .findFirst()
            .ifPresent(names -> names.setValues(new ArrayList<>(List.of("*", "**"))));
  }

  static String describe(RangerPolicy policy) {
    String zone = Objects.toString(policy.getZoneName(), "");
    return "The policy '%s' of %s%s"
        .formatted(
            policy.getName(), policy.getService(), zone.isEmpty() ? "" : " in the zone " + zone);
  }
}
