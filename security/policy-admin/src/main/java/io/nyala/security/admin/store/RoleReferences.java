package io.nyala.security.admin.store;

import io.nyala.security.ranger.policy.PolicyConditions;
import io.nyala.security.ranger.policy.PolicyJson;
import org.apache.ranger.plugin.model.RangerPolicy;

/** Finds the uses of a role in policies. */
final class RoleReferences {
  private RoleReferences() {}

  static boolean policyMentionsRole(RangerPolicy policy, String role) {
    return PolicyJson.allItemsOf(policy).anyMatch(item -> item.getRoles().contains(role))
        || PolicyConditions.namesRole(policy, role);
  }
}
