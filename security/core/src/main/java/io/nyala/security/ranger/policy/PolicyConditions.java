package io.nyala.security.ranger.policy;

import io.nyala.security.ranger.policy.ConditionExpression.Input;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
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
    if (!reads(policy, Input.ROLES)) {
      return false;
    }
    List<RangerPolicyItem> restricting = LeavingMembers.restrictingItemsOf(policy);
    List<RangerPolicyItem> permitting = new ArrayList<>(PolicyJson.allItemsOf(policy).toList());
    restricting.forEach(permitting::remove);
    // A filter or mask that begins to apply takes the place of the later ones.
    Stream.of(policy.getRowFilterPolicyItems(), policy.getDataMaskPolicyItems())
        .filter(items -> !items.isEmpty())
        .forEach(items -> permitting.addAll(items.subList(0, items.size() - 1)));
    if (Boolean.TRUE.equals(policy.getIsDenyAllElse())) {
      restricting.add(new RangerPolicyItem());
    }
    return conditionsOf(policy, restricting).anyMatch(each -> each.mayTurn(false, roles))
        || conditionsOf(policy, permitting).anyMatch(each -> each.mayTurn(true, roles));
  }

  private static Stream<ConditionExpression> conditionsOf(
      RangerPolicy policy, List<RangerPolicyItem> items) {
    return ConditionExpression.parseAll(
        items.stream()
            .flatMap(item -> Stream.of(item.getConditions(), policy.getConditions()))
            .flatMap(conditions -> TagMatch.orEmpty(conditions).stream()));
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

  /** Returns whether the attributes of two tags are equal, or the target's only expires earlier. */
  public static boolean isAsStrict(Map<String, String> target, Map<String, String> source) {
    Map<String, String> ofTarget = new HashMap<>(target);
    Map<String, String> ofSource = new HashMap<>(source);
    return !removeExpiry(ofTarget).isAfter(removeExpiry(ofSource)) && ofTarget.equals(ofSource);
  }

  /** Leaves an invalid date in the map. */
  private static Instant removeExpiry(Map<String, String> attributes) {
    Optional<Instant> date =
        Optional.ofNullable(attributes.get("expiry_date")).flatMap(ConditionInputs::parseDate);
    date.ifPresent(valid -> attributes.remove("expiry_date"));
    return date.orElse(Instant.MIN);
  }

  /** Returns whether a denial is an expiry for all users, which no grantee escapes. */
  static boolean expiresForAll(RangerPolicy policy, RangerPolicyItem denial) {
    return policy.getDenyExceptions().isEmpty()
        && policy.getConditions().isEmpty()
        && denial.getGroups().contains(RangerPolicyEngine.GROUP_PUBLIC)
        && denial.getConditions().size() == 1
        && ConditionExpression.EXPIRY_TYPE.equals(denial.getConditions().get(0).getType());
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
        .flatMap(
            name ->
                tags.getTags().values().stream()
                    .filter(tag -> tag.getAttributes() != null)
                    .map(tag -> tag.getAttributes().get(name)))
        .filter(Objects::nonNull)
        .distinct()
        .flatMap(text -> ConditionInputs.parseDate(text).stream());
  }
}
