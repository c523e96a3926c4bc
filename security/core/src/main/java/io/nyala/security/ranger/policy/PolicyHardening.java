package io.nyala.security.ranger.policy;

import io.nyala.security.ranger.policy.ConditionExpression.Input;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.ranger.plugin.conditionevaluator.RangerScriptConditionEvaluator;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.model.RangerPolicy.RangerDataMaskPolicyItem;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyItem;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyItemCondition;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyItemDataMaskInfo;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyItemRowFilterInfo;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyResource;
import org.apache.ranger.plugin.model.RangerPolicy.RangerRowFilterPolicyItem;
import org.apache.ranger.plugin.model.RangerServiceDef;
import org.apache.ranger.plugin.model.RangerServiceDef.RangerPolicyConditionDef;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a Ranger policy stricter if this process cannot evaluate some part of the policy. A policy
 * consists of items; each item names users and says what they may or may not do, optionally under
 * conditions.
 *
 * <p>Ranger's engine ignores a condition if the condition's definition is missing or the evaluator
 * class cannot be loaded. Without a script engine, Ranger treats a script condition as true. Both
 * behaviours could grant access that the policy does not intend. This class therefore treats a
 * condition that cannot be evaluated as false where it would grant access, and as true where it
 * would restrict access:
 *
 * <ul>
 *   <li>an item with such a condition is removed if it allows access or is an exception from a deny
 *       rule;
 *   <li>the condition always holds in an item that denies access or is an exception from an allow
 *       rule;
 *   <li>the condition always holds in a row filter or mask too. The filter then hides all rows, and
 *       the mask returns NULL.
 * </ul>
 *
 * <p>The conditions stay in these items, because Ranger orders policies by their number of
 * conditions, and the first row filter or mask that matches decides.
 *
 * <p>Ranger's engine also throws an exception if the name of a resource contains a macro, written
 * as <code>${{…}}</code>. The exception would deny all access to every user to whom that policy
 * applies. In a name, <code>{OWNER}</code> has no value either, unless the user is the owner. This
 * class therefore rewrites such a policy. The rewritten policy grants nothing, and its restrictions
 * become denials on every name to which the macro could expand. For macros in the expressions of
 * row filters and masks see {@link PolicyMacros}.
 */
public final class PolicyHardening {
  private static final Logger log = LoggerFactory.getLogger(PolicyHardening.class);

  /**
   * Ranger's evaluator for IP address conditions. This evaluator needs neither a script engine nor
   * external data, and it reports no match for a value that it cannot parse.
   */
  static final String IP_EVALUATOR_CLASS =
      "org.apache.ranger.plugin.conditionevaluator.RangerIpMatcher";

  /**
   * The priority of the denials that replace row filters and masks. It is above Ranger's
   * priorities, because no grant lifts a row filter or mask.
   */
  public static final int REPLACED_RESTRICTION_PRIORITY = RangerPolicy.POLICY_PRIORITY_OVERRIDE + 1;

  private static final String ANY_NAME = "*";

  private static final String ANY_ADDRESS = "*";
  private static final String OWNER_PLACEHOLDER = "{OWNER}";

  private final Set<String> addressConditionTypes = new HashSet<>();
  private final Set<String> scriptConditionTypes = new HashSet<>();
  private final Set<Input> missingInputs;

  /**
   * Replaces the evaluators of conditions in the service definition, in place.
   *
   * @param missingInputs a condition that reads one of these inputs cannot be evaluated
   */
  public PolicyHardening(RangerServiceDef serviceDef, Set<Input> missingInputs) {
    this.missingInputs = Set.copyOf(missingInputs);
    for (RangerPolicyConditionDef definition : serviceDef.getPolicyConditions()) {
      if (IP_EVALUATOR_CLASS.equals(definition.getEvaluator())) {
        addressConditionTypes.add(definition.getName());
      } else if (isScript(definition)) {
        scriptConditionTypes.add(definition.getName());
        definition.setEvaluator(ExpressionCondition.class.getName());
      } else {
        definition.setEvaluator(AlwaysTrueCondition.class.getName());
      }
    }
  }

  private static boolean isScript(RangerPolicyConditionDef definition) {
    return ConditionExpression.EXPIRY_TYPE.equals(definition.getName())
        ? ConditionExpression.EXPIRY_SCRIPT.equals(
            definition.getEvaluatorOptions().get("scriptTemplate"))
        : RangerScriptConditionEvaluator.class.getName().equals(definition.getEvaluator())
            || ExpressionCondition.class.getName().equals(definition.getEvaluator());
  }

  /**
   * Rewrites a policy in place.
   *
   * @return whether the policy contains something that cannot be evaluated
   */
  public boolean harden(RangerPolicy policy) {
    PolicyJson.fillAbsentLists(policy);
    DelegatedRules.completeExemptions(policy);
    List<String> causes = new ArrayList<>();
    if (hasUnevaluableName(policy)) {
      causes.add("a macro ${{...}} or {OWNER} in a resource name");
      denyPossibleMatches(policy);
    }
    if (!hideMacrosAndCheckSupport(policy)) {
      causes.add("an unsupported macro ${{...}} in a row filter or mask");
    }
    if (hardenConditions(policy)) {
      causes.add("an unsupported condition");
    }
    if (!causes.isEmpty()) {
      log.warn(
          "Policy {} ({}) cannot be evaluated because of {}. The policy's grants are ignored, and"
              + " its restrictions always apply",
          policy.getId(),
          policy.getName(),
          String.join(" and ", causes));
    }
    return !causes.isEmpty();
  }

  /** Rewrites the items whose conditions cannot be evaluated. Returns whether there are any. */
  public boolean hardenConditions(RangerPolicy policy) {
    PolicyJson.fillAbsentLists(policy);
    boolean hasUnsupportedPolicyCondition = !isEvaluable(policy.getConditions());
    Predicate<RangerPolicyItem> isUnevaluable =
        item -> hasUnsupportedPolicyCondition || !isEvaluable(item.getConditions());
    boolean isRewritten =
        hasUnsupportedPolicyCondition || PolicyJson.allItemsOf(policy).anyMatch(isUnevaluable);
    policy.setPolicyItems(withoutUnevaluableItems(policy.getPolicyItems(), isUnevaluable));
    policy.setDenyExceptions(withoutUnevaluableItems(policy.getDenyExceptions(), isUnevaluable));
    policy.getRowFilterPolicyItems().stream()
        .filter(isUnevaluable)
        .forEach(item -> item.setRowFilterInfo(new RangerPolicyItemRowFilterInfo("false")));
    policy.getDataMaskPolicyItems().stream()
        .filter(isUnevaluable)
        .forEach(
            item ->
                item.setDataMaskInfo(
                    new RangerPolicyItemDataMaskInfo(RangerPolicy.MASK_TYPE_NULL, null, null)));
    PolicyJson.allConditionsOf(policy)
        .filter(condition -> !isEvaluable(condition))
        .forEach(condition -> condition.setValues(new ArrayList<>(List.of(ANY_ADDRESS))));
    return isRewritten;
  }

  /**
   * Rewrites the macros in a policy's row filters and masks so that Ranger's engine does not
   * recognize them. Ranger's engine would otherwise try to evaluate the macros with a script
   * engine.
   *
   * @return whether all row filters and masks can be evaluated without a script engine
   */
  private static boolean hideMacrosAndCheckSupport(RangerPolicy policy) {
    boolean allSupported = true;
    for (RangerRowFilterPolicyItem item : policy.getRowFilterPolicyItems()) {
      RangerPolicyItemRowFilterInfo filter = item.getRowFilterInfo();
      if (filter != null) {
        allSupported &= PolicyMacros.hasOnlySupportedMacros(filter.getFilterExpr());
        filter.setFilterExpr(PolicyMacros.hideMacrosFromRanger(filter.getFilterExpr()));
      }
    }
    for (RangerDataMaskPolicyItem item : policy.getDataMaskPolicyItems()) {
      RangerPolicyItemDataMaskInfo mask = item.getDataMaskInfo();
      if (mask != null) {
        allSupported &= PolicyMacros.hasOnlySupportedMacros(mask.getValueExpr());
        mask.setValueExpr(PolicyMacros.hideMacrosFromRanger(mask.getValueExpr()));
      }
    }
    return allSupported;
  }

  /**
   * Returns whether a resource name has a macro that cannot be evaluated. A plain grant may have
   * <code>{OWNER}</code> in a name, because the name then matches for owners only.
   */
  public static boolean hasUnevaluableName(RangerPolicy policy) {
    boolean restricts =
        Boolean.TRUE.equals(policy.getIsDenyAllElse())
            || !policy.getDenyPolicyItems().isEmpty()
            || hasFilterOrMask(policy);
    return PolicyJson.allResourcesOf(policy).stream()
        .flatMap(resources -> resources.values().stream())
        .anyMatch(
            names ->
                names.getValues().stream()
                    .anyMatch(
                        restricts || Boolean.TRUE.equals(names.getIsExcludes())
                            ? PolicyHardening::isVariable
                            : PolicyMacros::containsMacro));
  }

  /** Returns a policy with its names as coordinators enforce them. Does not change the argument. */
  static RangerPolicy withEvaluableNames(RangerPolicy policy) {
    PolicyJson.fillAbsentLists(policy);
    if (!hasUnevaluableName(policy)) {
      return policy;
    }
    RangerPolicy copy = PolicyJson.copy(policy, RangerPolicy.class);
    PolicyJson.fillAbsentLists(copy);
    denyPossibleMatches(copy);
    return copy;
  }

  private static boolean isVariable(String name) {
    return PolicyMacros.containsMacro(name) || name.contains(OWNER_PLACEHOLDER);
  }

  static boolean hasFilterOrMask(RangerPolicy policy) {
    return !policy.getRowFilterPolicyItems().isEmpty()
        || !policy.getDataMaskPolicyItems().isEmpty();
  }

  /**
   * Rewrites a policy with macros in its resource names so that the policy grants nothing. The
   * policy's denials, row filters and masks become denials on every name to which the macros could
   * expand.
   */
  private static void denyPossibleMatches(RangerPolicy policy) {
    boolean isRowFilter = !policy.getRowFilterPolicyItems().isEmpty();
    if (hasFilterOrMask(policy)) {
      policy.setPolicyPriority(REPLACED_RESTRICTION_PRIORITY);
    }
    List<RangerPolicyItem> denyItems = new ArrayList<>(policy.getDenyPolicyItems());
    Stream.of(policy.getRowFilterPolicyItems(), policy.getDataMaskPolicyItems())
        .flatMap(List::stream)
        .map(RangerPolicyItem::new)
        .forEach(denyItems::add);
    denyItems.forEach(item -> item.setConditions(new ArrayList<>()));
    policy.setPolicyType(RangerPolicy.POLICY_TYPE_ACCESS);
    policy.setDenyPolicyItems(denyItems);
    policy.setPolicyItems(new ArrayList<>());
    policy.setDenyExceptions(new ArrayList<>());
    policy.setRowFilterPolicyItems(new ArrayList<>());
    policy.setDataMaskPolicyItems(new ArrayList<>());
    policy.setResources(widenMacrosToPatterns(policy.getResources()));
    policy.setAdditionalResources(
        new ArrayList<>(
            policy.getAdditionalResources().stream()
                .map(PolicyHardening::widenMacrosToPatterns)
                .toList()));
    if (isRowFilter) {
      PolicyJson.allResourcesOf(policy).stream()
          .filter(resources -> resources.containsKey("table"))
          .forEach(resources -> resources.put("column", new RangerPolicyResource(ANY_NAME)));
    }
  }

  /**
   * Replaces names that contain macros by patterns that match every name to which the macros can
   * expand.
   */
  public static Map<String, RangerPolicyResource> widenMacrosToPatterns(
      Map<String, RangerPolicyResource> resources) {
    Map<String, RangerPolicyResource> widened = new HashMap<>(resources);
    widened.replaceAll(
        (kind, names) -> {
          boolean isExcludes = Boolean.TRUE.equals(names.getIsExcludes());
          if (isExcludes && names.getValues().stream().anyMatch(PolicyHardening::isVariable)) {
            return new RangerPolicyResource(ANY_NAME, false, names.getIsRecursive());
          }
          List<String> values =
              names.getValues().stream()
                  .map(name -> PolicyMacros.toWildcardPattern(name).replace(OWNER_PLACEHOLDER, "*"))
                  .toList();
          return new RangerPolicyResource(
              new ArrayList<>(values), isExcludes, names.getIsRecursive());
        });
    return widened;
  }

  /** Returns whether a policy grants something to the owners of its resources. */
  public static boolean grantsToOwner(RangerPolicy policy) {
    return Stream.of(policy.getPolicyItems(), policy.getDenyExceptions())
        .flatMap(List::stream)
        .anyMatch(item -> item.getUsers().contains(OWNER_PLACEHOLDER));
  }

  /** Returns whether a denial, an exception from a grant, a row filter or a mask names owners. */
  public static boolean restrictsOwner(RangerPolicy policy) {
    return PolicyJson.restrictionItemsOf(policy)
        .anyMatch(item -> item.getUsers().contains(OWNER_PLACEHOLDER));
  }

  private boolean isEvaluable(List<RangerPolicyItemCondition> conditions) {
    return conditions.stream().allMatch(this::isEvaluable);
  }

  private boolean isEvaluable(RangerPolicyItemCondition condition) {
    return scriptConditionTypes.contains(condition.getType())
        ? ConditionExpression.parse(condition)
            .filter(expression -> missingInputs.stream().noneMatch(expression::reads))
            .isPresent()
        : isAddressCondition(condition);
  }

  private boolean isAddressCondition(RangerPolicyItemCondition condition) {
    // A condition without values counts as not evaluable, because Ranger's matchers would treat it
    // as true for every user.
    return addressConditionTypes.contains(condition.getType())
        && !condition.getValues().isEmpty()
        && condition.getValues().stream().noneMatch(String::isBlank);
  }

  /** Returns whether a policy has a condition on the client's address. */
  public boolean needsClientAddress(RangerPolicy policy) {
    return PolicyJson.allConditionsOf(policy)
        .anyMatch(each -> isAddressCondition(each) && !each.getValues().contains(ANY_ADDRESS));
  }

  private static List<RangerPolicyItem> withoutUnevaluableItems(
      List<RangerPolicyItem> items, Predicate<RangerPolicyItem> isUnevaluable) {
    List<RangerPolicyItem> remaining = new ArrayList<>(items);
    remaining.removeIf(isUnevaluable);
    return remaining;
  }
}
