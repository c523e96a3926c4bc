package io.nyala.security.admin.store;

import io.nyala.security.ranger.policy.ConditionExpression;
import io.nyala.security.ranger.policy.PolicyJson;
import io.nyala.security.ranger.policy.PolicyMacros;
import io.nyala.security.ranger.policy.PolicySet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.ranger.plugin.errors.ValidationErrorCode;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.model.RangerPolicy.RangerDataMaskPolicyItem;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyItem;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyItemAccess;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyItemCondition;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyResource;
import org.apache.ranger.plugin.model.RangerPolicy.RangerRowFilterPolicyItem;
import org.apache.ranger.plugin.model.RangerServiceDef;
import org.apache.ranger.plugin.model.RangerServiceDef.RangerAccessTypeDef;
import org.apache.ranger.plugin.model.RangerServiceDef.RangerDataMaskTypeDef;
import org.apache.ranger.plugin.model.RangerServiceDef.RangerResourceDef;
import org.apache.ranger.plugin.model.validation.RangerServiceDefHelper;
import org.apache.ranger.plugin.util.ServiceDefUtil;

/**
 * Finds mistakes in policies that Ranger's own validator does not detect: unknown names, wildcards
 * in places that do not support them, and conditions that cannot be evaluated. The policy engine
 * would accept such a policy without an error, but would not enforce everything that the policy's
 * author intended.
 */
final class PolicyValidation {
  private static final String UNSUPPORTED_MACRO_MESSAGE =
      "the expression contains an unsupported ${{...}} macro. The supported macros are"
          + " '${{USER._name}}',"
          + " '${{USER.attribute}}', ${{GET_USER_ATTR_Q('attribute')}},"
          + " ${{GET_UG_NAMES_Q()}}, ${{GET_UR_NAMES_Q()}} and"
          + " ${{GET_UG_ATTR_Q('attribute')}}";

  private final RangerServiceDef serviceDef;
  private final RangerServiceDefHelper serviceDefHelper;
  private final Set<String> knownRoles;
  private final List<String> errors = new ArrayList<>();
  private final Set<Object> toleratedParts = new HashSet<>();

  /**
   * Creates the validation for one policy.
   *
   * @param definition the service definition, which lists the resources and access types that the
   *     policy may use
   * @param knownRoles names of all existing roles
   */
  PolicyValidation(RangerServiceDef definition, Collection<String> knownRoles) {
    // A service definition describes its resources three times: for access policies, for masks and
    // for row filters. The descriptions for masks and row filters omit some properties. Like
    // Ranger's engine, normalize() copies these from the description for access policies.
    this.serviceDef = ServiceDefUtil.normalize(PolicyJson.copy(definition, RangerServiceDef.class));
    this.serviceDefHelper = new RangerServiceDefHelper(serviceDef, false);
    this.knownRoles = Set.copyOf(knownRoles);
  }

  /**
   * Replaces missing lists by empty ones and checks the basic structure of a policy, so that
   * Ranger's validator can read the policy.
   *
   * @throws PolicyAdminException with HTTP status 400 if the policy contains nulls, or if its type,
   *     name or resources are invalid
   */
  static void checkBasicStructure(RangerPolicy policy) {
    PolicyJson.fillAbsentLists(policy);
    Integer type = policy.getPolicyType();
    if (type == null || type < 0 || type > RangerPolicy.POLICY_TYPE_ROWFILTER) {
      throw PolicyAdminException.invalidRequest(
          "policyType: must be 0 (access), 1 (mask) or 2 (row filter)");
    }
    if (policy.getName() != null && policy.getName().length() > 255) {
      throw PolicyAdminException.invalidRequest("name: must have 1 to 255 characters");
    }
    if (policy.getResources() == null
        || policy.getResources().isEmpty()
        || policy.getResources().containsValue(null)) {
      throw PolicyAdminException.invalidRequest(
          ValidationErrorCode.POLICY_VALIDATION_ERR_MISSING_RESOURCE_LIST.getMessage());
    }
    if (PolicyJson.allResourcesOf(policy).stream()
        .anyMatch(resources -> resources == null || hasNullResource(resources))) {
      throw PolicyAdminException.invalidRequest(
          "The policy contains a null resource or resource value. Remove the null");
    }
    if (PolicyJson.allItemsOf(policy).anyMatch(PolicyValidation::hasNull)
        || hasNull(policy.getConditions())) {
      throw PolicyAdminException.invalidRequest(
          "The policy contains a null item, user, group, role, access or condition. Remove the"
              + " null from its list");
    }
  }

  /**
   * Accepts the patterns, scripts and macros that an imported or stored policy has. A Ranger Admin
   * allows them, and coordinators apply the patterns and fail closed for the others.
   */
  void toleratePartsOf(RangerPolicy policy) {
    PolicyJson.fillAbsentLists(policy);
    PolicyJson.allResourcesOf(policy).forEach(levels -> toleratedParts.addAll(levels.entrySet()));
    PolicyJson.allConditionsOf(policy).forEach(toleratedParts::add);
    PolicySet.expressionsOf(policy).filter(java.util.Objects::nonNull).forEach(toleratedParts::add);
  }

  /**
   * Validates a policy.
   *
   * @throws PolicyAdminException with HTTP status 400; the message lists every problem found
   */
  void validate(RangerPolicy policy) {
    int type = policy.getPolicyType();
    checkResources(type, policy.getResources());
    policy
        .getAdditionalResources()
        .forEach(additionalResources -> checkResources(type, additionalResources));
    checkItems(policy, type);
    checkConditions("conditions", policy.getConditions());
    if (!errors.isEmpty()) {
      throw PolicyAdminException.invalidRequest(errors);
    }
  }

  private void checkResources(int type, Map<String, RangerPolicyResource> resources) {
    if (resources.isEmpty()) {
      errors.add("resources: at least one resource is required");
      return;
    }
    boolean requiresAllLevels = type != RangerPolicy.POLICY_TYPE_ACCESS;
    Set<String> resourceLevels = new HashSet<>(resources.keySet());
    if (!serviceDefHelper.isValidHierarchy(type, resourceLevels, requiresAllLevels)
        || !startsAtHierarchyRoot(type, resourceLevels)) {
      errors.add(
          "resources: the resource levels "
              + resourceLevels
              + " cannot be combined in a policy with policyType "
              + type);
      return;
    }
    resources.forEach((name, resource) -> checkResource(type, name, resource));
  }

  /**
   * Returns whether the given resource levels start at the top of a resource hierarchy and skip no
   * level. An example of a hierarchy is database, table, column. A policy that names a column but
   * no table is refused, because in Ranger's engine that policy would match either no resource or
   * every resource.
   */
  private boolean startsAtHierarchyRoot(int type, Set<String> resourceLevels) {
    return serviceDefHelper.getResourceHierarchies(type).stream()
        .map(
            hierarchy ->
                hierarchy.stream().limit(resourceLevels.size()).map(RangerResourceDef::getName))
        .anyMatch(prefix -> prefix.collect(Collectors.toSet()).equals(resourceLevels));
  }

  private void checkResource(int type, String name, RangerPolicyResource resource) {
    RangerResourceDef definition = serviceDefHelper.getResourceDef(name, type);
    if (resource.getValues().isEmpty()
        || resource.getValues().stream().anyMatch(PolicyValidation::isBlank)) {
      errors.add(
          "resources." + name + ": at least one value is required, and no value may be empty");
    }
    if (!toleratedParts.contains(Map.entry(name, resource))
        && resource.getValues().stream().anyMatch(value -> value.contains("${{"))) {
      errors.add("resources." + name + ": ${{...}} macros are not supported in resource names");
    }
    if (Boolean.TRUE.equals(resource.getIsRecursive())
        && !Boolean.TRUE.equals(definition.getRecursiveSupported())) {
      errors.add("resources." + name + ".isRecursive: not supported for this resource");
    }
    if (Boolean.TRUE.equals(resource.getIsExcludes())
        && !Boolean.TRUE.equals(definition.getExcludesSupported())) {
      errors.add("resources." + name + ".isExcludes: not supported for this resource");
    }
    boolean takesNamesLiterally = "false".equals(definition.getMatcherOptions().get("wildCard"));
    if (takesNamesLiterally
        && !toleratedParts.contains(Map.entry(name, resource))
        && resource.getValues().stream().anyMatch(v -> v.contains("*") || v.contains("?"))) {
      errors.add(
          "resources." + name + ": the wildcards * and ? are not supported for this resource");
    }
  }

  private void checkItems(RangerPolicy policy, int type) {
    Set<String> accesses = accessTypes(type);
    if (type == RangerPolicy.POLICY_TYPE_ACCESS) {
      checkItems("policyItems", policy.getPolicyItems(), accesses);
      checkItems("denyPolicyItems", policy.getDenyPolicyItems(), accesses);
      checkItems("allowExceptions", policy.getAllowExceptions(), accesses);
      checkItems("denyExceptions", policy.getDenyExceptions(), accesses);
      requireEmpty("dataMaskPolicyItems", policy.getDataMaskPolicyItems());
      requireEmpty("rowFilterPolicyItems", policy.getRowFilterPolicyItems());
      return;
    }
    requireEmpty("policyItems", policy.getPolicyItems());
    requireEmpty("denyPolicyItems", policy.getDenyPolicyItems());
    requireEmpty("allowExceptions", policy.getAllowExceptions());
    requireEmpty("denyExceptions", policy.getDenyExceptions());
    if (type == RangerPolicy.POLICY_TYPE_DATAMASK) {
      requireEmpty("rowFilterPolicyItems", policy.getRowFilterPolicyItems());
      checkItems("dataMaskPolicyItems", policy.getDataMaskPolicyItems(), accesses);
      policy.getDataMaskPolicyItems().forEach(this::checkMask);
    } else {
      requireEmpty("dataMaskPolicyItems", policy.getDataMaskPolicyItems());
      checkItems("rowFilterPolicyItems", policy.getRowFilterPolicyItems(), accesses);
      policy.getRowFilterPolicyItems().forEach(this::checkRowFilter);
    }
  }

  private Set<String> accessTypes(int type) {
    List<RangerAccessTypeDef> definitions =
        switch (type) {
          case RangerPolicy.POLICY_TYPE_DATAMASK ->
              serviceDef.getDataMaskDef() == null
                  ? List.of()
                  : serviceDef.getDataMaskDef().getAccessTypes();
          case RangerPolicy.POLICY_TYPE_ROWFILTER ->
              serviceDef.getRowFilterDef() == null
                  ? List.of()
                  : serviceDef.getRowFilterDef().getAccessTypes();
          default -> serviceDef.getAccessTypes();
        };
    return definitions.stream().map(RangerAccessTypeDef::getName).collect(Collectors.toSet());
  }

  private void requireEmpty(String fieldPath, List<?> items) {
    if (!items.isEmpty()) {
      errors.add(
          fieldPath
              + ": not allowed in a policy of this type. Remove these items or change policyType");
    }
  }

  private void checkItems(
      String fieldPath, List<? extends RangerPolicyItem> items, Set<String> accessTypes) {
    for (int i = 0; i < items.size(); i++) {
      checkItem(fieldPath + "[" + i + "]", items.get(i), accessTypes);
    }
  }

  /** Returns whether the item is null, or one of its lists contains null. */
  private static boolean hasNull(@org.jspecify.annotations.Nullable RangerPolicyItem item) {
    return item == null
        || hasNull(item.getUsers())
        || hasNull(item.getGroups())
        || hasNull(item.getRoles())
        || hasNull(item.getAccesses())
        || hasNull(item.getConditions());
  }

  /** Returns whether one of the resources, or one of their values, is null. */
  static boolean hasNullResource(Map<String, RangerPolicyResource> resources) {
    return resources.values().stream()
        .anyMatch(resource -> resource == null || hasNull(resource.getValues()));
  }

  private static boolean hasNull(List<?> list) {
    return list.stream().anyMatch(java.util.Objects::isNull);
  }

  private void checkItem(String fieldPath, RangerPolicyItem item, Set<String> accessTypes) {
    List<String> principals = new ArrayList<>(item.getUsers());
    principals.addAll(item.getGroups());
    principals.addAll(item.getRoles());
    if (principals.isEmpty() || principals.stream().anyMatch(PolicyValidation::isBlank)) {
      errors.add(
          fieldPath + ": at least one user, group or role is required, and no name may be empty");
    }
    for (String role : item.getRoles()) {
      if (!knownRoles.contains(role)) {
        errors.add(fieldPath + ".roles: the role " + role + " does not exist");
      }
    }
    if (item.getAccesses().isEmpty() && !Boolean.TRUE.equals(item.getDelegateAdmin())) {
      errors.add(fieldPath + ".accesses: at least one access type is required");
    }
    for (RangerPolicyItemAccess access : item.getAccesses()) {
      if (access.getType() == null || !accessTypes.contains(access.getType())) {
        errors.add(
            fieldPath
                + ".accesses: the access type "
                + access.getType()
                + " is not one of "
                + accessTypes);
      }
    }
    checkConditions(fieldPath + ".conditions", item.getConditions());
  }

  private void checkConditions(String fieldPath, List<RangerPolicyItemCondition> conditions) {
    for (RangerPolicyItemCondition condition : conditions) {
      String type = condition.getType();
      if (ServiceDefUtil.IMPLICIT_CONDITION_EXPRESSION_NAME.equals(type)
          && !toleratedParts.contains(condition)
          && ConditionExpression.parse(condition).isEmpty()) {
        errors.add(
            fieldPath
                + ": the condition "
                + type
                + " is not supported, because it needs a script engine and Nyala has none."
                + " Use one expression of tests such as IS_IN_GROUP('g'), with &&, || and !");
      } else if (ServiceDefUtil.getConditionDef(serviceDef, type) == null) {
        errors.add(fieldPath + ": the condition " + type + " does not exist");
      } else if (condition.getValues().isEmpty()
          || condition.getValues().stream().anyMatch(PolicyValidation::isBlank)) {
        errors.add(
            fieldPath
                + ": the condition "
                + type
                + " needs at least one value, and no value may be empty");
      }
    }
  }

  private void checkMask(RangerDataMaskPolicyItem item) {
    String type = item.getDataMaskInfo() == null ? null : item.getDataMaskInfo().getDataMaskType();
    Set<String> maskTypes =
        serviceDef.getDataMaskDef().getMaskTypes().stream()
            .map(RangerDataMaskTypeDef::getName)
            .collect(Collectors.toSet());
    if (type == null || !maskTypes.contains(type)) {
      errors.add("dataMaskPolicyItems: the mask type " + type + " is not one of " + maskTypes);
    } else if (type.endsWith(RangerPolicy.MASK_TYPE_CUSTOM)
        && isBlank(item.getDataMaskInfo().getValueExpr())) {
      errors.add(
          "dataMaskPolicyItems: the mask type CUSTOM needs a mask expression in the field"
              + " valueExpr");
    } else if (hasRefusedMacro(item.getDataMaskInfo().getValueExpr())) {
      errors.add("dataMaskPolicyItems: " + UNSUPPORTED_MACRO_MESSAGE);
    }
  }

  private void checkRowFilter(RangerRowFilterPolicyItem item) {
    String filter =
        item.getRowFilterInfo() == null ? null : item.getRowFilterInfo().getFilterExpr();
    if (filter == null) {
      errors.add(
          "rowFilterPolicyItems: a filterExpr is required."
              + " To show all rows, set it to an empty string");
    } else if (hasRefusedMacro(filter)) {
      errors.add("rowFilterPolicyItems: " + UNSUPPORTED_MACRO_MESSAGE);
    }
  }

  private boolean hasRefusedMacro(@org.jspecify.annotations.Nullable String sql) {
    return !PolicyMacros.hasOnlySupportedMacros(sql) && !toleratedParts.contains(sql);
  }

  private static boolean isBlank(@org.jspecify.annotations.Nullable String text) {
    return text == null || text.isBlank();
  }
}
