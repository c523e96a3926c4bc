package io.nyala.security.ranger.policy;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.Sha256;
import java.math.BigInteger;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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
 * this option; for a Ranger Admin see {@link #moveToDescription}. A policy without it belongs to
 * the administrators of the platform or of a zone.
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

  /**
   * The digest of a policy's rules, the author, the editor, the author of the inherited rules, and
   * one bit for each sorted rule that tells whether it is inherited. If there is room, a short
   * digest of each sorted rule follows.
   */
  private static final Pattern MARK =
      Pattern.compile(
          " ?\\[nyala rules=(\\p{XDigit}{64})(?: author=(?<author>\\S*))?(?: editor=(?<editor>\\S*))?(?: inherited=(?<former>\\S*) (?<bits>\\p{XDigit}+))?(?: each=(?<each>\\p{XDigit}*))? ]");

  /**
   * Ends the GUID of a policy that needs its mark. Edits in Ranger keep the GUID, but an import
   * into the policy admin replaces it, because of the colon.
   */
  private static final String GUID_SUFFIX = ":delegated";

  private static final int RULE_DIGEST_LENGTH = 8;

  private static final int MAX_DESCRIPTION_LENGTH = 1024;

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
    return optionOf(policy, OPTION)
        .or(
            () ->
                markOf(policy)
                    .flatMap(mark -> userIn(mark, "author"))
                    .filter(author -> !hasUnconfirmedRules(policy)));
  }

  /**
   * Replaces the options by a mark in the description, because a Ranger Admin omits options from
   * its downloads. Call it after {@link #setAuthor} or {@link #keepAuthor}. Unconfirmed rules stay
   * so, unless they become a delegated author's.
   *
   * @param keepsAuthor whether the writer does not vouch for added rules
   */
  public static void moveToDescription(
      RangerPolicy policy, Optional<RangerPolicy> old, boolean keepsAuthor) {
    Set<Rule> confirmed = rulesOf(policy);
    if (old.isPresent() && optionOf(policy, OPTION).isEmpty()) {
      Set<Rule> unconfirmed = unconfirmedRulesOf(old.get());
      confirmed.removeAll(unconfirmed);
      if (keepsAuthor && !unconfirmed.isEmpty()) {
        confirmed.retainAll(rulesOf(old.get()));
      }
    }
    List<String> keys = sortedKeysOf(confirmed);
    setGuidSuffix(policy, false);
    boolean needsMark =
        authorOfDelegatedRules(policy).isPresent() || !confirmed.equals(rulesOf(policy));
    StringBuilder fields = new StringBuilder();
    optionOf(policy, OPTION).ifPresent(user -> fields.append(" author=" + escape(user)));
    optionOf(policy, EDITOR_OPTION).ifPresent(user -> fields.append(" editor=" + escape(user)));
    Optional<InheritedRules> inherited = inheritedRulesOf(policy);
    if (inherited.isPresent()) {
      BigInteger bits = BigInteger.ZERO;
      for (Rule rule : inherited.get().rules()) {
        if (confirmed.contains(rule)) {
          bits = bits.setBit(Collections.binarySearch(keys, keyOf(rule)));
        }
      }
      fields.append(" inherited=" + escape(inherited.get().author()) + " " + bits.toString(16));
    }
    if (fields.isEmpty() && !needsMark) {
      return;
    }
    setAuthor(policy, Optional.empty());
    setGuidSuffix(policy, needsMark);
    String start =
        Objects.toString(policy.getDescription(), "") + " [nyala rules=" + digestOf(keys) + fields;
    String end =
        keys.stream()
            .map(DelegatedAuthors::shortDigestOf)
            .collect(Collectors.joining("", " each=", " ]"));
    boolean hasRoom = start.length() + end.length() <= MAX_DESCRIPTION_LENGTH;
    policy.setDescription(start + (needsMark && hasRoom ? end : " ]"));
    if (policy.getDescription().length() > MAX_DESCRIPTION_LENGTH) {
      throw new NyalaException(
          ErrorCode.DDL_FAILED,
          "The description of policy "
              + policy.getId()
              + " has no room for the author. Shorten it in Ranger");
    }
  }

  private static Optional<Matcher> markOf(RangerPolicy policy) {
    return Optional.ofNullable(policy.getDescription()).map(MARK::matcher).filter(Matcher::find);
  }

  private static boolean hasGuidSuffix(RangerPolicy policy) {
    return String.valueOf(policy.getGuid()).endsWith(GUID_SUFFIX);
  }

  private static void setGuidSuffix(RangerPolicy policy, boolean isWanted) {
    if (isWanted != hasGuidSuffix(policy)) {
      String guid = Objects.toString(policy.getGuid(), UUID.randomUUID().toString());
      policy.setGuid(isWanted ? guid + GUID_SUFFIX : guid.replace(GUID_SUFFIX, ""));
    }
  }

  /** Keeps delegated rules that were copied to another policy from counting as the platform's. */
  public static void requireConfirmationIfMarked(RangerPolicy source, RangerPolicy target) {
    setGuidSuffix(target, hasGuidSuffix(source) || hasGuidSuffix(target));
  }

  /**
   * Returns whether a policy with delegated rules got a rule in Ranger, or has lost its mark. Such
   * a rule is safe neither as the platform's nor as a delegated one.
   */
  public static boolean hasUnconfirmedRules(RangerPolicy policy) {
    return !unconfirmedRulesOf(policy).isEmpty();
  }

  static Set<Rule> unconfirmedRulesOf(RangerPolicy policy) {
    Optional<Matcher> mark = markOf(policy);
    if (!hasGuidSuffix(policy) && mark.flatMap(DelegatedAuthors::authorIn).isEmpty()) {
      return Set.of();
    }
    Set<Rule> rules = rulesOf(policy);
    mark.ifPresent(found -> rules.removeAll(positionsIn(found, policy).keySet()));
    return rules;
  }

  /** Returns the rules that a mark knows, each with its position among the mark's sorted rules. */
  private static Map<Rule, Integer> positionsIn(Matcher mark, RangerPolicy policy) {
    List<String> keys = sortedKeysOf(rulesOf(policy));
    boolean isUnchanged = mark.group(1).equals(digestOf(keys));
    String digests = Objects.toString(mark.group("each"), "");
    Map<Rule, Integer> positions = new HashMap<>();
    for (Rule rule : rulesOf(policy)) {
      if (isUnchanged) {
        positions.put(rule, Collections.binarySearch(keys, keyOf(rule)));
        continue;
      }
      String digest = shortDigestOf(keyOf(rule));
      int offset = digests.indexOf(digest);
      if (offset % RULE_DIGEST_LENGTH == 0 && offset == digests.lastIndexOf(digest)) {
        positions.put(rule, offset / RULE_DIGEST_LENGTH);
      }
    }
    return positions;
  }

  private static Optional<String> authorIn(Matcher mark) {
    return userIn(mark, "author").or(() -> userIn(mark, "former"));
  }

  private static String escape(String user) {
    return user.replace("%", "%25").replace(" ", "%20");
  }

  private static Optional<String> userIn(Matcher mark, String field) {
    return Optional.ofNullable(mark.group(field))
        .map(user -> user.replace("%20", " ").replace("%25", "%"));
  }

  private static Optional<InheritedRules> inheritedRulesIn(Matcher mark, RangerPolicy policy) {
    return authorIn(mark)
        .map(
            author -> {
              Map<Rule, Integer> positions = positionsIn(mark, policy);
              if (mark.group("author") == null) {
                BigInteger bits = new BigInteger(mark.group("bits"), 16);
                positions.values().removeIf(position -> !bits.testBit(position));
              }
              return new InheritedRules(author, positions.keySet());
            });
  }

  /** A Ranger Admin may answer with its own spelling of a member's name. */
  private static String keyOf(Rule rule) {
    return rule.kind() + "\n" + rule.name().strip().toLowerCase(Locale.ROOT) + "\n" + rule.text();
  }

  private static List<String> sortedKeysOf(Set<Rule> rules) {
    return rules.stream().map(DelegatedAuthors::keyOf).distinct().sorted().toList();
  }

  private static String digestOf(List<String> keys) {
    return Sha256.hex(PolicyJson.write(keys));
  }

  private static String shortDigestOf(String key) {
    return Sha256.hex(key).substring(0, RULE_DIGEST_LENGTH);
  }

  /** Returns the user whose rights the subqueries of a policy have. */
  public static Optional<String> editorOf(RangerPolicy policy) {
    return authorOf(policy)
        .or(() -> optionOf(policy, EDITOR_OPTION))
        .or(
            () ->
                markOf(policy)
                    .filter(mark -> mark.group(1).equals(digestOf(sortedKeysOf(rulesOf(policy)))))
                    .flatMap(mark -> userIn(mark, "editor")))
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
          .map(json -> PolicyJson.read(json, InheritedRules.class))
          .or(() -> markOf(policy).flatMap(mark -> inheritedRulesIn(mark, policy)))
          .or(
              () ->
                  Optional.of(new InheritedRules("", Set.of()))
                      .filter(none -> hasGuidSuffix(policy)));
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
    inheritRules(old, updated);
  }

  /**
   * Like {@link #keepAuthor}, for an administrator's update that may add the former members of
   * roles to the items of these roles. See {@link KeptRules}.
   */
  public static void keepAuthorForFormerMembers(RangerPolicy old, RangerPolicy updated) {
    setOnly(updated, authorOf(old).isPresent() ? OPTION : EDITOR_OPTION, editorOf(old));
    if (authorOf(old).isEmpty() && !delegatedRulesOf(old).isEmpty()) {
      inherit(old, updated, new KeptRules(old, updated).separate());
    }
  }

  /** Returns a text that is equal for policies of the platform with the same delegated rules. */
  public static String describeInheritedRules(RangerPolicy policy) {
    return PolicyJson.write(
        sortedKeysOf(authorOf(policy).isEmpty() ? delegatedRulesOf(policy) : Set.of()));
  }

  /** Returns whether a "user", "group" or "role" has a delegated rule in a policy. */
  public static boolean hasDelegatedRule(RangerPolicy policy, String kind, String name) {
    return delegatedRulesOf(policy).stream()
        .anyMatch(rule -> rule.kind().equals(kind) && rule.name().equals(name));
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
    options.remove(EDITOR_OPTION);
    options.remove(INHERITED_OPTION);
    if (Objects.requireNonNullElse(policy.getPolicyType(), 0) != RangerPolicy.POLICY_TYPE_ACCESS) {
      user.ifPresent(name -> options.put(key, name));
    }
    if (policy.getDescription() != null) {
      // Removing a mark can join the text around it to another one.
      policy.setDescription(
          MARK.matcher(policy.getDescription())
              .replaceAll("")
              .replace("[nyala rules=", "(nyala rules="));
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
    itemsOf(policy).forEach(item -> rules.addAll(rulesOf(item)));
    return rules;
  }

  static Set<Rule> rulesOf(RangerPolicyItem item) {
    Set<Rule> rules = new LinkedHashSet<>();
    item.getUsers().forEach(name -> rules.add(Rule.of(item, "user", name)));
    item.getGroups().forEach(name -> rules.add(Rule.of(item, "group", name)));
    item.getRoles().forEach(name -> rules.add(Rule.of(item, "role", name)));
    return rules;
  }

  static List<RangerPolicyItem> itemsOf(RangerPolicy policy) {
    return Stream.<RangerPolicyItem>concat(
            policy.getRowFilterPolicyItems().stream(), policy.getDataMaskPolicyItems().stream())
        .filter(Objects::nonNull)
        .toList();
  }
}
