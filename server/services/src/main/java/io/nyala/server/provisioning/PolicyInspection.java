package io.nyala.server.provisioning;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.function.Predicate.not;

import io.nyala.security.ranger.policy.PolicyJson;
import io.nyala.server.workload.pool.JsonFields;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.commons.io.FilenameUtils;
import org.apache.commons.io.IOCase;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyItem;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyResource;
import org.apache.ranger.plugin.model.RangerPolicyResourceSignature;

/** Answers questions about the resources and items of Ranger's policies. */
final class PolicyInspection {
  static final String DATABASE = "database";
  static final String URL = "url";

  private PolicyInspection() {}

  /** Returns the names or patterns that a policy has on one level of its main resource. */
  static List<String> values(RangerPolicy policy, String level) {
    RangerPolicyResource resource = policy.getResources().get(level);
    return resource == null || Boolean.TRUE.equals(resource.getIsExcludes())
        ? List.of()
        : resource.getValues();
  }

  /** Returns whether a policy names one of the databases, not only by a pattern. */
  static boolean namesAny(RangerPolicy policy, Collection<String> databases) {
    return PolicyJson.allResourcesOf(policy).stream()
        .map(levels -> levels.get(DATABASE))
        .filter(resource -> resource != null && !Boolean.TRUE.equals(resource.getIsExcludes()))
        .flatMap(resource -> resource.getValues().stream())
        .anyMatch(name -> databases.contains(name.toLowerCase(Locale.ROOT)));
  }

  /** Returns whether a policy applies to nothing outside the databases. */
  static boolean isConfinedTo(RangerPolicy policy, Collection<String> databases) {
    return PolicyJson.allResourcesOf(policy).stream()
            .map(levels -> levels.get(DATABASE))
            .allMatch(
                resource ->
                    resource != null
                        && !Boolean.TRUE.equals(resource.getIsExcludes())
                        && resource.getValues().stream()
                            .allMatch(name -> databases.contains(name.toLowerCase(Locale.ROOT))))
        && namesAny(policy, databases);
  }

  /** Returns whether a policy is enabled and can apply to something in a database. */
  static boolean covers(RangerPolicy policy, String database) {
    return !Boolean.FALSE.equals(policy.getIsEnabled())
        && PolicyJson.allResourcesOf(policy).stream()
            .map(levels -> levels.get(DATABASE))
            .anyMatch(
                resource ->
                    resource != null
                        && matches(resource.getValues(), database)
                            != Boolean.TRUE.equals(resource.getIsExcludes()));
  }

  static boolean matches(List<String> patterns, String name) {
    return patterns.stream()
        .anyMatch(pattern -> FilenameUtils.wildcardMatch(name, pattern, IOCase.INSENSITIVE));
  }

  static boolean hasRestrictions(RangerPolicy policy) {
    return Boolean.TRUE.equals(policy.getIsDenyAllElse())
        || !policy.getDenyPolicyItems().isEmpty()
        || !policy.getDataMaskPolicyItems().isEmpty()
        || !policy.getRowFilterPolicyItems().isEmpty();
  }

  /** Returns the grantees of an item, such as "user alice", in a fixed order. */
  static List<String> grantees(RangerPolicyItem item) {
    return Stream.of(
            item.getUsers().stream().map(name -> "user " + name),
            item.getGroups().stream().map(name -> "group " + name),
            item.getRoles().stream().map(name -> "role " + name))
        .flatMap(Stream::sorted)
        .toList();
  }

  /** Returns the access types of an item, and "grant option" if it has that. */
  static Set<String> rights(RangerPolicyItem item) {
    Set<String> rights = new TreeSet<>();
    item.getAccesses().stream()
        .filter(access -> !Boolean.FALSE.equals(access.getIsAllowed()))
        .forEach(access -> rights.add(access.getType()));
    if (Boolean.TRUE.equals(item.getDelegateAdmin())) {
      rights.add("grant option");
    }
    return rights;
  }

  /** Identifies a grant. The result is stored, so it must stay the same in all versions. */
  static long digest(RangerPolicy policy, RangerPolicyItem item) {
    Map<String, Set<String>> resources = new TreeMap<>();
    policy
        .getResources()
        .keySet()
        .forEach(level -> resources.put(level, new TreeSet<>(values(policy, level))));
    String text = policy.getId() + " " + resources + grantees(item) + rights(item);
    return UUID.nameUUIDFromBytes(text.getBytes(UTF_8)).getLeastSignificantBits();
  }

  /** Removes roles from items, and returns the items that still have a grantee. */
  static <T extends RangerPolicyItem> List<T> withoutRoles(List<T> items, Set<String> roles) {
    items.forEach(
        item -> item.setRoles(item.getRoles().stream().filter(not(roles::contains)).toList()));
    return items.stream().filter(item -> !grantees(item).isEmpty()).toList();
  }

  static String signature(RangerPolicy policy) {
    return new RangerPolicyResourceSignature(policy).getSignature();
  }

  static RangerPolicy copy(RangerPolicy policy) {
    RangerPolicy copy = PolicyJson.copy(policy, RangerPolicy.class);
    PolicyJson.fillAbsentLists(copy);
    return copy;
  }

  /** Names a policy in a message. */
  static String label(RangerPolicy policy) {
    return "policy " + policy.getId() + " (" + JsonFields.shorten(policy.getName()) + ")";
  }
}
