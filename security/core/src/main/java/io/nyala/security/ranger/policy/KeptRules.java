package io.nyala.security.ranger.policy;

import io.nyala.security.ranger.policy.DelegatedAuthors.Rule;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyItem;

/**
 * Decides whose rules the former members of a role get, when an update adds them to the role's
 * items. Each added rule belongs to whoever wrote the role's rule. The text does not tell that,
 * because the platform and a delegated administrator can write the same one.
 */
final class KeptRules {
  private final RangerPolicy updated;
  private final Set<Rule> delegatedBefore;
  private final List<Set<Rule>> before;
  private final List<Set<Rule>> after;
  private final Set<Rule> ofRemovedRoles;
  private final boolean hasUnconfirmedRules;

  KeptRules(RangerPolicy old, RangerPolicy updated) {
    this.updated = updated;
    this.delegatedBefore = DelegatedAuthors.delegatedRulesOf(old);
    this.before = DelegatedAuthors.itemsOf(old).stream().map(DelegatedAuthors::rulesOf).toList();
    this.after = DelegatedAuthors.itemsOf(updated).stream().map(DelegatedAuthors::rulesOf).toList();
    this.hasUnconfirmedRules = DelegatedAuthors.hasUnconfirmedRules(old);
    this.ofRemovedRoles = rolesIn(before);
    ofRemovedRoles.removeAll(rolesIn(after));
  }

  private static Set<Rule> rolesIn(List<Set<Rule>> items) {
    return items.stream()
        .flatMap(Set::stream)
        .filter(rule -> rule.kind().equals("role"))
        .collect(Collectors.toCollection(HashSet::new));
  }

  /**
   * Returns the delegated rules of the updated policy. A member who has a rule from both sides
   * loses the delegated copy, whose item could otherwise outrank other rules of the platform.
   */
  Set<Rule> separate() {
    List<Set<Integer>> fromStart = align(before, after);
    List<Set<Integer>> fromEnd = align(reversed(before), reversed(after));
    Set<Rule> ofPlatform = new HashSet<>();
    List<Set<Rule>> delegatedByItem = new ArrayList<>();
    for (int i = 0; i < after.size(); i++) {
      Set<Integer> reversedPositions = fromEnd.get(after.size() - 1 - i);
      List<Set<Rule>> origins =
          fromStart.get(i).stream()
              .filter(position -> reversedPositions.contains(before.size() - 1 - position))
              .map(before::get)
              .toList();
      if (origins.isEmpty() || hasUnconfirmedRules) {
        return delegatedByText();
      }
      Set<Rule> item = after.get(i);
      Set<Rule> delegated = new HashSet<>();
      item.forEach(rule -> (isDelegated(rule, origins) ? delegated : ofPlatform).add(rule));
      delegatedByItem.add(delegated);
    }
    List<RangerPolicyItem> items = DelegatedAuthors.itemsOf(updated);
    Set<Rule> result = new HashSet<>();
    for (int i = 0; i < items.size(); i++) {
      Set<Rule> copies = new HashSet<>(delegatedByItem.get(i));
      copies.retainAll(ofPlatform);
      DelegatedRules.remove(items.get(i), copies);
      result.addAll(delegatedByItem.get(i));
    }
    DelegatedRules.removeItemsWithoutMembers(updated);
    result.removeAll(ofPlatform);
    return result;
  }

  private boolean isDelegated(Rule rule, List<Set<Rule>> origins) {
    if (origins.stream().allMatch(origin -> origin.contains(rule))) {
      return delegatedBefore.contains(rule);
    }
    Set<Rule> roles = rolesIn(origins);
    if (roles.isEmpty() || delegatedBefore.containsAll(roles)) {
      return origins.stream().anyMatch(origin -> !Collections.disjoint(origin, delegatedBefore));
    }
    if (Collections.disjoint(roles, delegatedBefore)) {
      return false;
    }
    throw unknownOwnerError(updated);
  }

  static NyalaException unknownOwnerError(RangerPolicy policy) {
    return new NyalaException(
        ErrorCode.NOT_SUPPORTED,
        "Members cannot leave their role, because policy "
            + policy.getId()
            + " has the same rule from the platform and from a delegated administrator."
            + " Drop the delegated rule, create it again, and repeat the command.");
  }

  /**
   * Returns for each new item the positions of the old items that it can continue, judging by the
   * items before it. Only an item of removed roles can vanish.
   */
  private List<Set<Integer>> align(List<Set<Rule>> oldItems, List<Set<Rule>> newItems) {
    List<Set<Integer>> positions = new ArrayList<>();
    Set<Integer> previous = Set.of(-1);
    for (Set<Rule> item : newItems) {
      Set<Integer> found = new HashSet<>();
      for (int last : previous) {
        for (int i = last + 1; i < oldItems.size(); i++) {
          if (continues(oldItems.get(i), item)) {
            found.add(i);
          }
          if (!ofRemovedRoles.containsAll(oldItems.get(i))) {
            break;
          }
        }
      }
      positions.add(found);
      previous = found;
    }
    return positions;
  }

  private boolean continues(Set<Rule> oldItem, Set<Rule> newItem) {
    return textsOf(oldItem).equals(textsOf(newItem))
        && oldItem.stream()
            .allMatch(rule -> newItem.contains(rule) || ofRemovedRoles.contains(rule));
  }

  /** For other updates, a new rule counts as delegated if a delegated rule has its text. */
  private Set<Rule> delegatedByText() {
    Set<String> texts = textsOf(delegatedBefore);
    Set<Rule> delegated = new HashSet<>();
    after.forEach(delegated::addAll);
    before.forEach(delegated::removeAll);
    delegated.removeIf(rule -> !texts.contains(rule.text()));
    delegated.addAll(delegatedBefore);
    return delegated;
  }

  private static Set<String> textsOf(Set<Rule> rules) {
    return rules.stream().map(Rule::text).collect(Collectors.toSet());
  }

  private static List<Set<Rule>> reversed(List<Set<Rule>> items) {
    List<Set<Rule>> copy = new ArrayList<>(items);
    Collections.reverse(copy);
    return copy;
  }
}
