package io.nyala.security.ranger.policy;

import io.nyala.security.ranger.policy.ConditionExpression.Input;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyItem;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyItemCondition;
import org.apache.ranger.plugin.policyengine.RangerAccessRequestImpl;
import org.apache.ranger.plugin.policyengine.RangerPolicyEngine;
import org.apache.ranger.plugin.util.ServiceTags;

/** Tells what the {@linkplain ConditionExpression plain conditions} of policies depend on. */
public final class PolicyConditions {
  private PolicyConditions() {}

  public static boolean reads(RangerPolicy policy, Input input) {
    return ConditionExpression.allOf(policy).anyMatch(each -> each.reads(input));
  }

  public static boolean namesRole(RangerPolicy policy, String role) {
    return ConditionExpression.allOf(policy).anyMatch(each -> each.namesRole(role));
  }

  /** Returns whether a condition could show more to a user who leaves one of the roles. */
  public static boolean restrictsRoles(RangerPolicy policy, Set<String> roles) {
    boolean onlyGrants =
        PolicyJson.allItemsOf(policy).count() == policy.getPolicyItems().size()
            && !Boolean.TRUE.equals(policy.getIsDenyAllElse());
    return ConditionExpression.allOf(policy)
        .filter(each -> !onlyGrants || each.hasNegation())
        .anyMatch(each -> roles.stream().anyMatch(each::readsRole));
  }

  /** Returns false if a user's name, groups and roles alone make one of the conditions false. */
  public static boolean mayHoldFor(
      List<RangerPolicyItemCondition> conditions,
      String user,
      Set<String> groups,
      Set<String> roles) {
    return ConditionExpression.parseAll(conditions.stream())
        .filter(each -> !each.reads(Input.USER_ATTRIBUTES) && !each.reads(Input.TAG_ATTRIBUTES))
        .allMatch(
            each ->
                each.holdsFor(
                    new ConditionInputs(
                        new RangerAccessRequestImpl(null, null, user, groups, roles))));
  }

  /**
   * Returns whether a tag policy denies SELECT to all users if the tag's attributes are unknown.
   */
  public static boolean deniesAllWithoutAttributes(RangerPolicy policy) {
    return policy.getDenyExceptions().isEmpty()
        && policy.getDenyPolicyItems().stream()
            .filter(item -> item.getGroups().contains(RangerPolicyEngine.GROUP_PUBLIC))
            .filter(PolicyConditions::coversSelect)
            .flatMap(item -> Stream.of(item.getConditions(), policy.getConditions()))
            .flatMap(conditions -> ConditionExpression.parseAll(conditions.stream()))
            .anyMatch(each -> each.reads(Input.TAG_ATTRIBUTES));
  }

  private static boolean coversSelect(RangerPolicyItem item) {
    return item.getAccesses().stream()
        .anyMatch(access -> access.getType().matches("(hive:)?(select|all)"));
  }

  /** Returns the moments at which a condition on a tag's date changes its result. */
  static Stream<Instant> expiryTimes(PolicySet policies) {
    ServiceTags tags = policies.tags();
    if (tags == null || tags.getTags() == null) {
      return Stream.of();
    }
    return policies.allPolicies().stream()
        .flatMap(ConditionExpression::allOf)
        .flatMap(ConditionExpression::dateAttributes)
        .distinct()
        .flatMap(name -> tags.getTags().values().stream().map(tag -> tag.getAttributes().get(name)))
        .filter(Objects::nonNull)
        .distinct()
        .flatMap(text -> ConditionInputs.parseDate(text).stream());
  }
}
