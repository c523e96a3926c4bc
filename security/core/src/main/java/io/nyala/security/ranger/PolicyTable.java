package io.nyala.security.ranger;

import static io.nyala.spi.catalog.SystemDatabase.column;

import io.nyala.security.ranger.policy.PolicyMacros;
import io.nyala.security.ranger.policy.PolicySet;
import io.nyala.spi.catalog.Column;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.model.RangerPolicy.RangerDataMaskPolicyItem;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyItem;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyItemAccess;
import org.apache.ranger.plugin.model.RangerPolicy.RangerRowFilterPolicyItem;
import org.jspecify.annotations.Nullable;

/**
 * Shows the policies in force as rows of a table, with one row per policy item. An item is one rule
 * of a policy. For a list of users, groups and roles, an item allows access, denies access, masks a
 * column or filters rows.
 */
public final class PolicyTable {
  public static final List<Column> COLUMNS =
      List.of(
          column("id", "bigint", "id of the policy"),
          column("name", "string", "name of the policy"),
          column("service", "string", "service or tag service of the policy"),
          column("zone", "string", "security zone of the policy, if any"),
          column("enabled", "boolean", "whether the policy is enabled"),
          column(
              "overrides",
              "boolean",
              "whether the policy takes precedence over policies of normal priority"),
          column(
              "resources",
              "map<string,array<string>>",
              "names or patterns of the objects that the policy covers, by resource type"),
          column(
              "excluded",
              "array<string>",
              "resource types for which the policy covers all names except the listed names"),
          column(
              "effect",
              "string",
              "kind of the policy item: allow, deny, allow exception, deny exception, mask or"
                  + " filter"),
          column("users", "array<string>", "users to whom the item applies"),
          column("groups", "array<string>", "groups to which the item applies"),
          column("roles", "array<string>", "roles to which the item applies"),
          column("accesses", "array<string>", "privileges that the item allows or denies"),
          column("grantable", "boolean", "whether the grantees may grant the privileges to others"),
          column("expression", "string", "expression of the row filter or mask"),
          column("version", "bigint", "version of the policy"),
          column("updated_by", "string", "user who changed the policy last"),
          column("updated_at", "timestamp", "time of the last change, in UTC"),
          column("description", "string", "description of the policy"));

  private static final DateTimeFormatter TIME_FORMAT =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSS", Locale.ROOT);

  private PolicyTable() {}

  /**
   * Returns the rows. Values are keyed by the names of {@link #COLUMNS} and are strings, numbers,
   * booleans, lists, maps or null.
   */
  static List<Map<String, @Nullable Object>> rows(PolicySet policySet) {
    List<Map<String, @Nullable Object>> rows = new ArrayList<>();
    for (RangerPolicy policy : policySet.allPolicies()) {
      addItemRows(rows, policy, "allow", policy.getPolicyItems());
      addItemRows(rows, policy, "deny", policy.getDenyPolicyItems());
      addItemRows(rows, policy, "allow exception", policy.getAllowExceptions());
      addItemRows(rows, policy, "deny exception", policy.getDenyExceptions());
      addItemRows(rows, policy, "mask", policy.getDataMaskPolicyItems());
      addItemRows(rows, policy, "filter", policy.getRowFilterPolicyItems());
    }
    return rows;
  }

  private static void addItemRows(
      List<Map<String, @Nullable Object>> rows,
      RangerPolicy policy,
      String effect,
      @Nullable Collection<? extends RangerPolicyItem> items) {
    for (RangerPolicyItem item : items == null ? List.<RangerPolicyItem>of() : items) {
      Map<String, @Nullable Object> row = new LinkedHashMap<>(policyFields(policy));
      row.put("effect", effect);
      row.put("users", copyOrEmpty(item.getUsers()));
      row.put("groups", copyOrEmpty(item.getGroups()));
      row.put("roles", copyOrEmpty(item.getRoles()));
      row.put(
          "accesses",
          item.getAccesses() == null
              ? List.of()
              : item.getAccesses().stream().map(RangerPolicyItemAccess::getType).toList());
      row.put("grantable", Boolean.TRUE.equals(item.getDelegateAdmin()));
      row.put("expression", expression(item));
      rows.add(row);
    }
  }

  private static @Nullable String expression(RangerPolicyItem item) {
    if (item instanceof RangerRowFilterPolicyItem filter && filter.getRowFilterInfo() != null) {
      return PolicyMacros.restoreMacros(filter.getRowFilterInfo().getFilterExpr());
    }
    if (item instanceof RangerDataMaskPolicyItem mask && mask.getDataMaskInfo() != null) {
      String customExpression = mask.getDataMaskInfo().getValueExpr();
      return customExpression == null || customExpression.isEmpty()
          ? mask.getDataMaskInfo().getDataMaskType()
          : PolicyMacros.restoreMacros(customExpression);
    }
    return null;
  }

  private static Map<String, @Nullable Object> policyFields(RangerPolicy policy) {
    Map<String, Object> resources = new TreeMap<>();
    List<String> excluded = new ArrayList<>();
    policy
        .getResources()
        .forEach(
            (kind, names) -> {
              resources.put(kind, copyOrEmpty(names.getValues()));
              if (Boolean.TRUE.equals(names.getIsExcludes())) {
                excluded.add(kind);
              }
            });
    Map<String, @Nullable Object> row = new LinkedHashMap<>();
    row.put("id", policy.getId());
    row.put("name", policy.getName());
    row.put("service", policy.getService());
    row.put("zone", policy.getZoneName());
    row.put("enabled", !Boolean.FALSE.equals(policy.getIsEnabled()));
    row.put(
        "overrides",
        policy.getPolicyPriority() != null
            && policy.getPolicyPriority() == RangerPolicy.POLICY_PRIORITY_OVERRIDE);
    row.put("resources", resources);
    row.put("excluded", excluded);
    row.put("version", policy.getVersion());
    row.put("updated_by", policy.getUpdatedBy());
    row.put(
        "updated_at",
        policy.getUpdateTime() == null
            ? null
            : TIME_FORMAT.format(policy.getUpdateTime().toInstant().atOffset(ZoneOffset.UTC)));
    row.put("description", policy.getDescription());
    return row;
  }

  private static List<String> copyOrEmpty(@Nullable Collection<String> names) {
    return names == null ? List.of() : List.copyOf(names);
  }
}
