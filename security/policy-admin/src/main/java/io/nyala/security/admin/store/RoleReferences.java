package io.nyala.security.admin.store;

import io.nyala.security.ranger.policy.PolicyConditions;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyItem;

/** Finds the uses of a role in policies. */
final class RoleReferences {
  private RoleReferences() {}

  static boolean policyMentionsRole(RangerPolicy policy, String role) {
    return Stream.<List<? extends RangerPolicyItem>>of(
                policy.getPolicyItems(),
                policy.getDenyPolicyItems(),
                policy.getAllowExceptions(),
                policy.getDenyExceptions(),
                policy.getDataMaskPolicyItems(),
                policy.getRowFilterPolicyItems())
            .flatMap(List::stream)
            .anyMatch(item -> item.getRoles().contains(role))
        || PolicyConditions.namesRole(policy, role);
  }
}
