package io.nyala.security.ranger.policy;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyResource;
import org.apache.ranger.plugin.util.ServicePolicies.SecurityZoneInfo;

/**
 * The objects of one service that a security zone contains. Finds the restrictions of the zone that
 * objects lose when they leave it.
 *
 * @param resources lists of names by level, such as {@code database}; empty for a missing zone
 * @param hasTagPolicies whether the zone's own tag policies apply
 */
public record ZoneExtent(
    List<? extends Map<String, List<String>>> resources, boolean hasTagPolicies) {
  public static final ZoneExtent NONE = new ZoneExtent(List.of(), false);

  /** Describes each restriction of a zone that some objects lose between two sets of policies. */
  public static List<String> describeLosses(PolicySet before, PolicySet after) {
    return before.allPolicies().stream()
        .filter(policy -> !ZoneRestrictions.zoneOf(policy).isEmpty())
        .filter(policy -> of(before, policy).lifts(policy, of(after, policy)))
        .map(policy ->
            "takes objects out of the zone %s, where the policy \"%s\" masks, filters or denies them"
                .formatted(policy.getZoneName(), policy.getName()))
        .collect(Collectors.toList());
  }

  static ZoneExtent of(PolicySet set, RangerPolicy policy) {
    Map<String, SecurityZoneInfo> zones = set.policies().getSecurityZones();
    SecurityZoneInfo zone = zones == null ? null : zones.get(policy.getZoneName());
    return zone == null
        ? NONE
        : new ZoneExtent(
            zone.getResources(), Boolean.TRUE.equals(zone.getContainsAssociatedTagService()));
  }

  /**
   * Returns whether a restriction of this zone may stop applying to an object if the zone changes.
   * Patterns count as overlapping in case of doubt.
   */
  public boolean lifts(RangerPolicy policy, ZoneExtent changed) {
    if (!ZoneRestrictions.restricts(policy) || Boolean.FALSE.equals(policy.getIsEnabled())) {
      return false;
    }
    if (policy.getResources().containsKey("tag")) {
      return hasTagPolicies
          && objects().stream().anyMatch(each -> !changed.hasTagPolicies || !changed.has(each));
    }
    return objects().stream()
        .filter(object -> !changed.has(object))
        .anyMatch(object ->
            PolicyJson.allResourcesOf(policy).stream()
                .anyMatch(levels -> mayOverlap(levels, object)));
  }

  /** Returns the objects that a changed zone lacks. */
  ZoneExtent without(ZoneExtent changed) {
    return new ZoneExtent(
        objects().stream()
            .filter(object -> !changed.has(object))
            .map(object ->
                object.entrySet().stream()
                    .collect(
                        Collectors.toMap(Map.Entry::getKey, level -> List.of(level.getValue()))))
            .toList(),
        hasTagPolicies);
  }

  /** Returns whether the zone may contain an object, or a part of it. */
  boolean touches(Map<String, String> object) {
    return resources.stream()
        .anyMatch(resource ->
            resource.keySet().stream().anyMatch(object::containsKey)
                && resource.entrySet().stream()
                    .filter(level ->
                        object.containsKey(level.getKey()) && !level.getKey().equals("url"))
                    .allMatch(level ->
                        level.getValue().stream()
                            .anyMatch(pattern ->
                                pattern.contains("{")
                                    || TagMatch.matchesName(pattern, object.get(level.getKey())))));
  }

  /** Returns each combination of the zone's names. */
  private List<Map<String, String>> objects() {
    List<Map<String, String>> all = new ArrayList<>();
    for (Map<String, List<String>> resource : resources) {
      List<Map<String, String>> combinations = List.of(Map.of());
      for (Map.Entry<String, List<String>> level : resource.entrySet()) {
        List<Map<String, String>> extended = new ArrayList<>();
        for (String name : level.getValue()) {
          for (Map<String, String> combination : combinations) {
            Map<String, String> copy = new HashMap<>(combination);
            copy.put(level.getKey(), name);
            extended.add(copy);
          }
        }
        combinations = extended;
      }
      all.addAll(combinations);
    }
    return all;
  }

  boolean has(Map<String, String> object) {
    return resources.stream()
        .anyMatch(resource ->
            resource.entrySet().stream()
                .allMatch(level -> contains(level.getKey(), level.getValue(), object)));
  }

  private static boolean contains(String level, List<String> patterns, Map<String, String> object) {
    String name = object.get(level);
    if (name == null) {
      return (level.equals("table") || level.equals("column"))
          && object.containsKey("database")
          && !object.containsKey("udf")
          && patterns.contains("*");
    }
    return patterns.stream()
        .anyMatch(pattern ->
            pattern.equalsIgnoreCase(name)
                || (TagMatch.matchesName(pattern, name)
                    && !(pattern.contains("?") && name.contains("*"))));
  }

  private static boolean mayOverlap(
      Map<String, RangerPolicyResource> levels, Map<String, String> object) {
    List<String> shared = levels.keySet().stream().filter(object::containsKey).toList();
    return !shared.isEmpty()
        && shared.stream()
            .allMatch(
                level -> level.equals("url") || mayMatch(levels.get(level), object.get(level)));
  }

  private static boolean mayMatch(RangerPolicyResource patterns, String name) {
    return Boolean.TRUE.equals(patterns.getIsExcludes())
        || patterns.getValues().stream()
            .anyMatch(pattern ->
                pattern.contains("{")
                    || (TagMatch.hasWildcard(pattern) && TagMatch.hasWildcard(name))
                    || TagMatch.matchesName(pattern, name)
                    || TagMatch.matchesName(name, pattern));
  }
}
