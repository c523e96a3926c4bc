package io.nyala.security.ranger.policy;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyItem;

/**
 * Records which delegated administrator wrote a row filter or mask policy. Only the policy admin
 * sets this option. A policy without it belongs to the administrators of the platform or of a zone.
 */
public final class DelegatedAuthors {
  private static final String OPTION = "nyala.author";

  /**
   * Names the editor of a policy without an author, after a change that must not replace that user.
   */
  private static final String EDITOR_OPTION = "nyala.editor";

  private DelegatedAuthors() {}

  public static Optional<String> authorOf(RangerPolicy policy) {
    return optionOf(policy, OPTION);
  }

  /** Returns the user whose rights the subqueries of a policy have. */
  public static Optional<String> editorOf(RangerPolicy policy) {
    return authorOf(policy)
        .or(() -> optionOf(policy, EDITOR_OPTION))
        .or(() -> Optional.ofNullable(policy.getUpdatedBy()));
  }

  private static Optional<String> optionOf(RangerPolicy policy, String key) {
    return Optional.ofNullable(policy.getOptions())
        .map(options -> options.get(key))
        .map(String::valueOf);
  }

  /** Sets or removes the author. Access policies have none. */
  public static void setAuthor(RangerPolicy policy, Optional<String> author) {
    setOnly(policy, OPTION, author);
  }

  /**
   * Gives a new version of a policy the author and the editor of the old version. Its subqueries
   * then do not gain the rights of the user who saves it.
   */
  public static void keepAuthor(RangerPolicy old, RangerPolicy updated) {
    setOnly(updated, authorOf(old).isPresent() ? OPTION : EDITOR_OPTION, editorOf(old));
  }

  private static void setOnly(RangerPolicy policy, String key, Optional<String> user) {
    Map<String, Object> options =
        new HashMap<>(Objects.requireNonNullElse(policy.getOptions(), Map.of()));
    options.remove(OPTION);
    options.remove(EDITOR_OPTION);
    if (Objects.requireNonNullElse(policy.getPolicyType(), 0) != RangerPolicy.POLICY_TYPE_ACCESS) {
      user.ifPresent(name -> options.put(key, name));
    }
    policy.setOptions(options);
  }

  /** Returns whether an update only takes users, groups or roles out of a row filter or mask. */
  public static boolean onlyRemovesMembers(RangerPolicy old, RangerPolicy updated) {
    Set<List<Object>> before = membersWithRules(old);
    Set<List<Object>> after = membersWithRules(updated);
    PolicyJson.fillAbsentLists(old);
    PolicyJson.fillAbsentLists(updated);
    return PolicyJson.allResourcesOf(old).equals(PolicyJson.allResourcesOf(updated))
        && Objects.equals(old.getPolicyPriority(), updated.getPolicyPriority())
        && after.size() < before.size()
        && before.containsAll(after);
  }

  private static Set<List<Object>> membersWithRules(RangerPolicy policy) {
    Set<List<Object>> members = new HashSet<>();
    policy.getRowFilterPolicyItems().stream()
        .filter(Objects::nonNull)
        .forEach(item -> addMembers(item, PolicyJson.write(item.getRowFilterInfo()), members));
    policy.getDataMaskPolicyItems().stream()
        .filter(Objects::nonNull)
        .forEach(item -> addMembers(item, PolicyJson.write(item.getDataMaskInfo()), members));
    return members;
  }

  private static void addMembers(RangerPolicyItem item, String rule, Set<List<Object>> members) {
    item.getUsers().forEach(name -> members.add(List.of(rule, "user " + name)));
    item.getGroups().forEach(name -> members.add(List.of(rule, "group " + name)));
    item.getRoles().forEach(name -> members.add(List.of(rule, "role " + name)));
  }
}
