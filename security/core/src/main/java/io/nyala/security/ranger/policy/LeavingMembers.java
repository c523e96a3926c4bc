package io.nyala.security.ranger.policy;

import io.nyala.security.ranger.policy.DelegatedAuthors.Rule;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyItem;
import org.apache.ranger.plugin.model.RangerRole;
import org.apache.ranger.plugin.model.RangerRole.RoleMember;

/**
 * The users, groups and roles that lose roles by a change. They may keep access through other
 * grants, so they must keep the denials, row filters and masks of these roles.
 */
public final class LeavingMembers {
  private record MemberKind(
      Function<RangerRole, List<RoleMember>> ofRole,
      Function<RangerPolicyItem, List<String>> ofItem,
      BiConsumer<RangerPolicyItem, List<String>> setter) {}

  private record Leaver(
      MemberKind kind, String name, Set<String> rolesBefore, Set<String> rolesAfter) {
    boolean escapes(RangerPolicyItem item) {
      return !Collections.disjoint(rolesBefore, item.getRoles())
          && Collections.disjoint(rolesAfter, item.getRoles());
    }
  }

  private static final List<MemberKind> KINDS =
      List.of(
          new MemberKind(
              RangerRole::getUsers, RangerPolicyItem::getUsers, RangerPolicyItem::setUsers),
          new MemberKind(
              RangerRole::getGroups, RangerPolicyItem::getGroups, RangerPolicyItem::setGroups),
          new MemberKind(
              RangerRole::getRoles, RangerPolicyItem::getRoles, RangerPolicyItem::setRoles));

  private final List<Leaver> leavers = new ArrayList<>();

  /**
   * @param all all roles before the change
   * @param changed the new versions of some of these roles
   */
  public LeavingMembers(List<RangerRole> all, List<RangerRole> changed) {
    Map<String, RangerRole> after = new HashMap<>();
    Stream.concat(all.stream(), changed.stream()).forEach(role -> after.put(role.getName(), role));
    for (RangerRole role : all) {
      for (MemberKind kind : KINDS) {
        Set<String> names = namesOf(kind.ofRole().apply(role));
        names.removeAll(namesOf(kind.ofRole().apply(after.getOrDefault(role.getName(), role))));
        for (String name : names) {
          leavers.add(
              new Leaver(
                  kind, name, rolesOf(kind, name, all), rolesOf(kind, name, after.values())));
        }
      }
    }
  }

  private static Set<String> namesOf(List<RoleMember> members) {
    return members.stream().map(RoleMember::getName).collect(Collectors.toCollection(TreeSet::new));
  }

  private static Set<String> rolesOf(MemberKind kind, String name, Collection<RangerRole> all) {
    return withAncestors(
        all.stream()
            .filter(
                role ->
                    kind.ofRole().apply(role).stream()
                        .anyMatch(member -> name.equals(member.getName())))
            .map(RangerRole::getName)
            .toList(),
        all);
  }

  /** Returns some roles, and all roles of which these are direct or indirect members. */
  public static Set<String> withAncestors(List<String> roles, Collection<RangerRole> all) {
    Set<String> found = new HashSet<>(roles);
    boolean hasGrown = true;
    while (hasGrown) {
      hasGrown =
          found.addAll(
              all.stream()
                  .filter(role -> !Collections.disjoint(found, namesOf(role.getRoles())))
                  .map(RangerRole::getName)
                  .toList());
    }
    return found;
  }

  public boolean isEmpty() {
    return leavers.isEmpty();
  }

  /** Returns whether a member loses a role on which a restricting condition depends. */
  public boolean mayEscapeConditionOf(RangerPolicy policy) {
    Set<String> lost =
        leavers.stream()
            .flatMap(
                each ->
                    each.rolesBefore().stream().filter(role -> !each.rolesAfter().contains(role)))
            .collect(Collectors.toSet());
    return PolicyConditions.restrictsRoles(policy, lost);
  }

  /** Adds the members by name to the items that they would escape. Returns the added names. */
  public Set<String> keepRestrictedBy(RangerPolicy policy) {
    requireOneOwner(policy, item -> leavers.stream().anyMatch(leaver -> leaver.escapes(item)));
    Set<String> added = new TreeSet<>();
    for (RangerPolicyItem item : restrictingItemsOf(policy)) {
      for (Leaver leaver : leavers) {
        List<String> named = new ArrayList<>(leaver.kind().ofItem().apply(item));
        if (leaver.escapes(item) && !named.contains(leaver.name())) {
          named.add(leaver.name());
          leaver.kind().setter().accept(item, named);
          added.add(leaver.name());
        }
      }
    }
    return added;
  }

  /**
   * Refuses to keep members in an item that has both delegated rules and the platform's, because a
   * name there cannot have a rule of each.
   */
  public static void requireOneOwner(RangerPolicy policy, Predicate<RangerPolicyItem> isLeft) {
    Set<Rule> delegated = DelegatedAuthors.delegatedRulesOf(policy);
    if (delegated.isEmpty()) {
      return;
    }
    for (RangerPolicyItem item : restrictingItemsOf(policy)) {
      Set<Rule> rules = DelegatedAuthors.rulesOf(item);
      if (isLeft.test(item)
          && !delegated.containsAll(rules)
          && !Collections.disjoint(rules, delegated)) {
        throw KeptRules.unknownOwnerError(policy);
      }
    }
  }

  /** Returns the denials, exceptions from grants, masks and row filters, without exemptions. */
  public static List<RangerPolicyItem> restrictingItemsOf(RangerPolicy policy) {
    List<RangerPolicyItem> restricting = new ArrayList<>(policy.getDenyPolicyItems());
    restricting.addAll(policy.getAllowExceptions());
    policy.getDataMaskPolicyItems().stream()
        .filter(
            item ->
                !String.valueOf(item.getDataMaskInfo().getDataMaskType())
                    .endsWith(RangerPolicy.MASK_TYPE_NONE))
        .forEach(restricting::add);
    policy.getRowFilterPolicyItems().stream()
        // A Ranger Admin leaves out the empty filter of an exemption.
        .filter(
            item ->
                item.getRowFilterInfo() != null
                    && !Objects.toString(item.getRowFilterInfo().getFilterExpr(), "").isBlank())
        .forEach(restricting::add);
    return restricting;
  }
}
