package io.nyala.security.ranger.policy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ranger.plugin.model.RangerPolicy;

/**
 * Combines two changes of a policy, member by member. If both have changed the items of one member,
 * that member keeps the restrictions of both, and only the grants on which they agree.
 */
public final class PolicyMerge {
  private static final List<String> MEMBER_KINDS = List.of("users", "groups", "roles");
  private static final Set<String> GRANTS = Set.of("policyItems", "denyExceptions");
  private static final Set<String> RESTRICTIONS =
      Set.of("denyPolicyItems", "allowExceptions", "dataMaskPolicyItems", "rowFilterPolicyItems");

  private PolicyMerge() {}

  /** Returns a copy of {@code target} with the change from {@code before} to {@code after}. */
  public static RangerPolicy apply(RangerPolicy target, RangerPolicy before, RangerPolicy after) {
    ObjectNode merged = treeOf(target);
    ObjectNode old = treeOf(before);
    ObjectNode changed = treeOf(after);
    Set<String> fields = new HashSet<>();
    old.fieldNames().forEachRemaining(fields::add);
    changed.fieldNames().forEachRemaining(fields::add);
    fields.removeIf(field -> old.path(field).equals(changed.path(field)));
    for (String field : fields) {
      if ((GRANTS.contains(field) || RESTRICTIONS.contains(field))
          && !merged.path(field).equals(old.path(field))) {
        List<JsonNode> items = split(merged, field);
        applyToItems(items, split(old, field), split(changed, field), GRANTS.contains(field));
        merged.putArray(field).addAll(items);
      } else {
        merged.set(field, changed.get(field));
      }
    }
    return PolicyJson.mapper().convertValue(merged, RangerPolicy.class);
  }

  private static void applyToItems(
      List<JsonNode> items, List<JsonNode> before, List<JsonNode> after, boolean areGrants) {
    Set<List<JsonNode>> contested = changedMembers(before, items);
    Set<List<JsonNode>> changed = changedMembers(before, after);
    items.removeIf(
        item ->
            changed.contains(memberOf(item))
                && !after.contains(item)
                && (areGrants || before.contains(item)));
    // The first matching mask or row filter applies, so a new item keeps its predecessors.
    int position = 0;
    for (JsonNode item : after) {
      if (items.contains(item)) {
        position = Math.max(position, items.indexOf(item) + 1);
      } else if (!before.contains(item) && !(areGrants && contested.contains(memberOf(item)))) {
        items.add(position++, item);
      }
    }
  }

  /** Returns a copy of a policy without the grants that exceed those of {@code limit}. */
  public static RangerPolicy limitGrants(RangerPolicy policy, RangerPolicy limit) {
    ObjectNode limited = treeOf(policy);
    for (String field : GRANTS) {
      List<JsonNode> items = split(limited, field);
      if (items.retainAll(new HashSet<>(split(treeOf(limit), field)))) {
        limited.putArray(field).addAll(items);
      }
    }
    return PolicyJson.mapper().convertValue(limited, RangerPolicy.class);
  }

  /** Returns whether two policies differ at most in how their items are grouped. */
  public static boolean areEquivalent(RangerPolicy one, RangerPolicy other) {
    List<ObjectNode> trees = List.of(treeOf(one), treeOf(other));
    for (ObjectNode tree : trees) {
      Stream.concat(GRANTS.stream(), RESTRICTIONS.stream())
          .forEach(field -> tree.set(field, tree.arrayNode().addAll(split(tree, field))));
    }
    return trees.get(0).equals(trees.get(1));
  }

  private static Set<List<JsonNode>> changedMembers(List<JsonNode> before, List<JsonNode> after) {
    Set<JsonNode> common = new HashSet<>(before);
    common.retainAll(new HashSet<>(after));
    return Stream.concat(before.stream(), after.stream())
        .filter(item -> !common.contains(item))
        .map(PolicyMerge::memberOf)
        .collect(Collectors.toSet());
  }

  private static List<JsonNode> memberOf(JsonNode item) {
    return MEMBER_KINDS.stream().map(item::path).toList();
  }

  /** Returns one item for each member and access. */
  private static List<JsonNode> split(JsonNode policy, String field) {
    List<JsonNode> parts = new ArrayList<>();
    for (JsonNode item : policy.path(field)) {
      ObjectNode rule = item.<ObjectNode>deepCopy().remove(MEMBER_KINDS);
      for (String kind : MEMBER_KINDS) {
        for (JsonNode name : item.path(kind)) {
          ObjectNode part = rule.deepCopy().set(kind, rule.arrayNode().add(name));
          for (JsonNode access : item.path("accesses")) {
            parts.add(part.deepCopy().set("accesses", rule.arrayNode().add(access)));
          }
          if (item.path("accesses").isEmpty()) {
            parts.add(part);
          }
        }
      }
    }
    return parts;
  }

  private static ObjectNode treeOf(RangerPolicy policy) {
    return PolicyJson.mapper().valueToTree(policy);
  }
}
