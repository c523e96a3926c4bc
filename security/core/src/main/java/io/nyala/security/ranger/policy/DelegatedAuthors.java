package io.nyala.security.ranger.policy;

import io.nyala.spi.security.Sha256;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.model.RangerPolicy.RangerDataMaskPolicyItem;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyItem;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyItemDataMaskInfo;
import org.apache.ranger.plugin.model.RangerPolicy.RangerRowFilterPolicyItem;
import org.jspecify.annotations.Nullable;

/**
 * Records which delegated administrator wrote a row filter or mask policy. The policy admin sets
 * this option, or for a Ranger Admin the coordinator. A policy without it belongs to the
 * administrators of the platform or of a zone.
 */
public final class DelegatedAuthors {
  private static final String OPTION = "nyala.author";

  /**
   * Names the editor of a policy without an author, after a change that must not replace that user.
   */
  private static final String EDITOR_OPTION = "nyala.editor";

  /**
   * Holds the {@link InheritedRules} of a policy that an administrator of policies has taken over.
   */
  private static final String INHERITED_OPTION = "nyala.inherited";

  /** Holds the digest of the rules to which the author applies; see {@link #bindAuthorToRules}. */
  private static final String DIGEST_OPTION = "nyala.author.rules";

  /** The row filter, mask or exemption of one user, group or role. */
  record Rule(String kind, String name, String text) {
    static Rule of(RangerPolicyItem item, String kind, String name) {
      String text = "";
      if (item instanceof RangerRowFilterPolicyItem filter && filter.getRowFilterInfo() != null) {
        text = textOf(filter.getRowFilterInfo().getFilterExpr());
      } else if (item instanceof RangerDataMaskPolicyItem mask && mask.getDataMaskInfo() != null) {
        RangerPolicyItemDataMaskInfo info = mask.getDataMaskInfo();
        text =
            String.join(
                "\n",
                textOf(info.getDataMaskType()),
                textOf(info.getValueExpr()),
                textOf(info.getConditionExpr()));
      }
      return new Rule(kind, name, text);
    }

    private static String textOf(@Nullable String text) {
      return Objects.toString(PolicyMacros.restoreMacros(text), "").strip();
    }
  }

  /** The rules that a delegated author wrote before the takeover. They gain no rights by it. */
  record InheritedRules(String author, Set<Rule> rules) {
    InheritedRules {
      Objects.requireNonNull(author);
      Objects.requireNonNull(rules);
    }
  }

  private DelegatedAuthors() {}

  public static Optional<String> authorOf(RangerPolicy policy) {
    return boundOptionOf(policy, OPTION);
  }

  private static Optional<String> boundOptionOf(RangerPolicy policy, String key) {
    return optionOf(policy, key)
        .filter(
            user ->
                optionOf(policy, DIGEST_OPTION)
                    .map(digest -> digest.equals(digestOf(policy)))
                    .orElse(true));
  }

  /**
   * Lets the author count only while the rules stay as they are. A Ranger Admin keeps the options
   * when somebody edits a policy there, and an administrator's new rule must not count as
   * delegated.
   */
  public static void bindAuthorToRules(RangerPolicy policy) {
    if (optionOf(policy, OPTION).isPresent() || optionOf(policy, EDITOR_OPTION).isPresent()) {
      Map<String, Object> options = new HashMap<>(policy.getOptions());
      options.put(DIGEST_OPTION, digestOf(policy));
      policy.setOptions(options);
    }
  }

  private static String digestOf(RangerPolicy policy) {
    return Sha256.hex(
        PolicyJson.write(
            rulesOf(policy).stream()
                .map(rule -> rule.kind() + "\n" + rule.name() + "\n" + rule.text())
                .sorted()
                .toList()));
  }

  /** Returns the user whose rights the subqueries of a policy have. */
  public static Optional<String> editorOf(RangerPolicy policy) {
    return authorOf(policy)
        .or(() -> boundOptionOf(policy, EDITOR_OPTION))
        .or(() -> Optional.ofNullable(policy.getUpdatedBy()));
  }

  /** Returns the author of the policy's delegated rules; empty if it has none. */
  public static Optional<String> authorOfDelegatedRules(RangerPolicy policy) {
    return authorOf(policy).or(() -> inheritedRulesOf(policy).map(InheritedRules::author));
  }

  static Set<Rule> delegatedRulesOf(RangerPolicy policy) {
    if (authorOfDelegatedRules(policy).isEmpty()) {
      return Set.of();
    }
    Set<Rule> rules = rulesOf(policy);
    if (authorOf(policy).isEmpty()) {
      rules.retainAll(inheritedRulesOf(policy).orElseThrow().rules());
    }
    return rules;
  }

  /**
   * An import can bring an unreadable option. All rules then count as those of an unknown author.
   */
  private static Optional<InheritedRules> inheritedRulesOf(RangerPolicy policy) {
    try {
      return optionOf(policy, INHERITED_OPTION)
          .map(json -> PolicyJson.read(json, InheritedRules.class));
    } catch (IllegalStateException unreadable) {
      return Optional.of(new InheritedRules("", rulesOf(policy)));
    }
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
    // A rule stays delegated if the members of a removed role take the role's place.
    Set<Rule> delegated = new HashSet<>(delegatedRulesOf(old));
    Set<String> texts = delegated.stream().map(Rule::text).collect(Collectors.toSet());
    Set<Rule> added = rulesOf(updated);
    added.removeAll(rulesOf(old));
    added.stream().filter(rule -> texts.contains(rule.text())).forEach(delegated::add);
    inherit(old, updated, delegated);
  }

  /** Keeps the delegated rules of the old version marked. Call it after {@link #setAuthor}. */
  public static void inheritRules(RangerPolicy old, RangerPolicy updated) {
    inherit(old, updated, delegatedRulesOf(old));
  }

  private static void inherit(RangerPolicy old, RangerPolicy updated, Set<Rule> delegated) {
    Set<Rule> remaining = rulesOf(updated);
    remaining.retainAll(delegated);
    if (authorOf(updated).isEmpty() && !remaining.isEmpty()) {
      Map<String, Object> options = new HashMap<>(updated.getOptions());
      options.put(
          INHERITED_OPTION,
          PolicyJson.write(
              new InheritedRules(authorOfDelegatedRules(old).orElseThrow(), remaining)));
      updated.setOptions(options);
    }
  }

  private static void setOnly(RangerPolicy policy, String key, Optional<String> user) {
    Map<String, Object> options =
        new HashMap<>(Objects.requireNonNullElse(policy.getOptions(), Map.of()));
    options.remove(OPTION);
    options.remove(DIGEST_OPTION);
    options.remove(EDITOR_OPTION);
    options.remove(INHERITED_OPTION);
    if (Objects.requireNonNullElse(policy.getPolicyType(), 0) != RangerPolicy.POLICY_TYPE_ACCESS) {
      user.ifPresent(name -> options.put(key, name));
    }
    policy.setOptions(options);
  }

  /** Returns whether an update only takes users, groups or roles out of a row filter or mask. */
  public static boolean onlyRemovesMembers(RangerPolicy old, RangerPolicy updated) {
    Set<Rule> before = rulesOf(old);
    Set<Rule> after = rulesOf(updated);
    PolicyJson.fillAbsentLists(old);
    PolicyJson.fillAbsentLists(updated);
    return PolicyJson.allResourcesOf(old).equals(PolicyJson.allResourcesOf(updated))
        && Objects.equals(old.getPolicyPriority(), updated.getPolicyPriority())
        && after.size() < before.size()
        && before.containsAll(after);
  }

  private static Set<Rule> rulesOf(RangerPolicy policy) {
    Set<Rule> rules = new LinkedHashSet<>();
    Stream.<RangerPolicyItem>concat(
            policy.getRowFilterPolicyItems().stream(), policy.getDataMaskPolicyItems().stream())
        .filter(Objects::nonNull)
        .forEach(
            item -> {
              item.getUsers().forEach(name -> rules.add(Rule.of(item, "user", name)));
              item.getGroups().forEach(name -> rules.add(Rule.of(item, "group", name)));
              item.getRoles().forEach(name -> rules.add(Rule.of(item, "role", name)));
            });
    return rules;
  }
}
