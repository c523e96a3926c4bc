package io.nyala.security.ranger;

import io.nyala.security.ranger.policy.DelegatedAdministration;
import io.nyala.security.ranger.policy.LeavingMembers;
import io.nyala.security.ranger.policy.PolicyJson;
import io.nyala.security.ranger.policy.PolicySet;
import io.nyala.security.ranger.policy.PolicyValidity;
import io.nyala.security.ranger.policy.SystemDatabasePolicies;
import io.nyala.security.ranger.policy.TagMatch;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.security.SecurableObject;
import io.nyala.spi.security.SecurableObject.UrlObject;
import io.nyala.spi.security.UserIdentity;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyItem;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyResource;
import org.apache.ranger.plugin.model.RangerRole;
import org.apache.ranger.plugin.policyengine.RangerPolicyEngine;
import org.apache.ranger.plugin.policyresourcematcher.RangerPolicyResourceMatcher.MatchType;
import org.apache.ranger.plugin.util.ServiceTags;
import org.jspecify.annotations.Nullable;

/**
 * Finds the grants that a REVOKE or a DROP has left. Like SHOW ACCESS, the warnings give only the
 * ids of policies, because the user may not be allowed to read their names, objects and members.
 *
 * @param identities finds the groups of a user
 */
record RemainingGrants(
    PolicyEngine engine, Function<String, UserIdentity> identities, Instant now) {
  private static final int MAX_IDS = 20;

  List<String> after(PrivilegeChange revoke) {
    List<String> warnings = new ArrayList<>();
    for (Grantee grantee : revoke.grantees()) {
      if (grantee.kind() == Grantee.Kind.ROLE
          && TagMatch.orEmpty(engine.policySet().roles().getRangerRoles()).stream()
              .noneMatch(role -> role.getName().equals(grantee.name()))) {
        warnings.add(
            "The role " + grantee.name() + " does not exist. Check the name with SHOW ACCESS");
        continue;
      }
      Predicate<RangerPolicyItem> includesGrantee = itemsOf(grantee, revoke.isOwner());
      revoke
          .accessTypesByObject()
          .forEach((object, types) -> {
            List<String> ids =
                engine.policySet().allPolicies().stream()
                    .filter(policy ->
                        policy.getPolicyItems().stream()
                            .filter(includesGrantee)
                            .anyMatch(item -> grantsAny(item, types)))
                    .filter(policy -> appliesTo(policy, object, grantee))
                    .map(RangerPolicy::getId)
                    .sorted()
                    .map(String::valueOf)
                    .toList();
            if (!ids.isEmpty()) {
              warnings.add(
                  "A revoked privilege on %s, or on a part of it, is still granted to %s by policy %s%s. Revoke that grant too, or ask an administrator of policies"
                      .formatted(
                          object instanceof UrlObject ? "the URI" : object.path(),
                          PrivilegeStore.describe(List.of(grantee)),
                          String.join(", ", ids.subList(0, Math.min(ids.size(), MAX_IDS))),
                          ids.size() > MAX_IDS ? " and more" : ""));
            }
          });
    }
    return warnings;
  }

  /** Implements {@link io.nyala.spi.security.AccessControl#grantsNaming}. */
  List<Long> naming(SecurableObject object, Optional<String> creator) {
    Map<String, String> names = PrivilegeStore.toRangerResource(object);
    List<RangerPolicy> named =
        engine.policySet().resourcePolicies().stream()
            .filter(policy -> lists(policy, names) && isActiveGrant(policy, now))
            .toList();
    if (!named.isEmpty() && creator.isPresent()) {
      Predicate<RangerPolicyItem> includesCreator =
          itemsOf(new Grantee(Grantee.Kind.USER, creator.get()), user -> false);
      if (named.stream()
          .flatMap(policy -> policy.getPolicyItems().stream())
          .anyMatch(includesCreator.and(item -> grantsAny(item, Set.of("create"))))) {
        return List.of();
      }
    }
    return named.stream()
        .filter(policy -> grantsToOthers(policy, creator))
        .map(RangerPolicy::getId)
        .sorted()
        .toList();
  }

  /** Returns the result of {@link #naming} for each table that a policy lists. */
  static Map<TableName, List<Long>> byTable(PolicySet policies, Instant now) {
    Map<TableName, Set<Long>> ids = new HashMap<>();
    for (RangerPolicy policy : policies.resourcePolicies()) {
      if (isActiveGrant(policy, now) && grantsToOthers(policy, Optional.empty())) {
        for (Map<String, RangerPolicyResource> levels : PolicyJson.allResourcesOf(policy)) {
          for (String database : plainNamesIn(levels.get("database"))) {
            plainNamesIn(levels.get("table"))
                .forEach(table ->
                    ids.computeIfAbsent(new TableName(database, table), name -> new TreeSet<>())
                        .add(policy.getId()));
          }
        }
      }
    }
    return ids.entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, table -> List.copyOf(table.getValue())));
  }

  private static List<String> plainNamesIn(@Nullable RangerPolicyResource level) {
    return level == null || Boolean.TRUE.equals(level.getIsExcludes())
        ? List.of()
        : level.getValues().stream()
            .filter(name -> !name.isBlank() && !TagMatch.hasWildcard(name))
            .map(name -> name.toLowerCase(Locale.ROOT))
            .toList();
  }

  private static boolean isActiveGrant(RangerPolicy policy, Instant now) {
    return !policy.getPolicyItems().isEmpty()
        && Boolean.TRUE.equals(policy.getIsEnabled())
        && !PolicyValidity.hasExpired(policy, now);
  }

  private static boolean grantsToOthers(RangerPolicy policy, Optional<String> creator) {
    return policy.getPolicyItems().stream()
        .flatMap(NameCases::membersOf)
        .anyMatch(member ->
            member.kind() != Grantee.Kind.USER
                || !(member.name().equals("{OWNER}")
                    || creator.equals(Optional.of(member.name()))));
  }

  /** A database has {@code *} as the name of its table. */
  private static boolean lists(RangerPolicy policy, Map<String, String> names) {
    boolean isDatabase = names.get("table").equals("*");
    return PolicyJson.allResourcesOf(policy).stream()
        .anyMatch(levels ->
            lists(levels.get("database"), names.get("database"))
                && (isDatabase || lists(levels.get("table"), names.get("table"))));
  }

  private static boolean lists(@Nullable RangerPolicyResource level, String name) {
    return level != null
        && !Boolean.TRUE.equals(level.getIsExcludes())
        && level.getValues().stream().anyMatch(name::equalsIgnoreCase);
  }

  /** Finds a grantee who has none of the revoked privileges by name, but whose twin has one. */
  Optional<NameCases.Twins> findTwins(PrivilegeChange revoke) {
    for (Grantee grantee : revoke.grantees()) {
      Set<Grantee> holders = new HashSet<>();
      for (RangerPolicy policy : engine.policySet().resourcePolicies()) {
        for (RangerPolicyItem item : policy.getPolicyItems()) {
          NameCases.membersOf(item)
              .filter(member -> member.name().equalsIgnoreCase(grantee.name()))
              .filter(member ->
                  revoke.accessTypesByObject().entrySet().stream()
                      .anyMatch(revoked ->
                          grantsAny(item, revoked.getValue())
                              && appliesTo(policy, revoked.getKey(), member)))
              .forEach(holders::add);
        }
      }
      Optional<NameCases.Twins> twins = NameCases.Twins.find(List.of(grantee), holders);
      if (twins.isPresent()) {
        return twins;
      }
    }
    return Optional.empty();
  }

  List<String> afterRevokeOfRoles(Set<String> roles, List<Grantee> grantees) {
    return grantees.stream()
        .flatMap(grantee ->
            rolesOf(grantee, groupsOf(grantee)).stream()
                .filter(roles::contains)
                .map(role ->
                    "The role %s is still granted to %s through a group or another role. See SHOW PRINCIPALS"
                        .formatted(role, PrivilegeStore.describe(List.of(grantee)))))
        .toList();
  }

  private Predicate<RangerPolicyItem> itemsOf(Grantee grantee, Predicate<String> isOwner) {
    Set<String> users = new HashSet<>(Set.of("{USER}"));
    if (grantee.kind() == Grantee.Kind.USER) {
      users.add(grantee.name());
      if (engine.grantsToOwners() && isOwner.test(grantee.name())) {
        users.add("{OWNER}");
      }
    }
    Set<String> groups = groupsOf(grantee);
    Set<String> roles = rolesOf(grantee, groups);
    return item ->
        item.getUsers().stream().anyMatch(users::contains)
            || item.getGroups().stream().anyMatch(groups::contains)
            || item.getRoles().stream().anyMatch(roles::contains);
  }

  private Set<String> groupsOf(Grantee grantee) {
    Set<String> groups = new HashSet<>(Set.of(RangerPolicyEngine.GROUP_PUBLIC));
    if (grantee.kind() != Grantee.Kind.ROLE) {
      groups.addAll(
          grantee.kind() == Grantee.Kind.USER
              ? identities.apply(grantee.name()).groups()
              : Set.of(grantee.name()));
    }
    return groups;
  }

  private Set<String> rolesOf(Grantee grantee, Set<String> groups) {
    List<RangerRole> all =
        List.copyOf(TagMatch.orEmpty(engine.policySet().roles().getRangerRoles()));
    Set<String> roles =
        DelegatedAdministration.rolesOf(
            grantee.kind() == Grantee.Kind.USER ? grantee.name() : "", groups, all);
    if (grantee.kind() == Grantee.Kind.ROLE) {
      roles.addAll(LeavingMembers.withAncestors(List.of(grantee.name()), all));
    }
    return roles;
  }

  private static boolean grantsAny(RangerPolicyItem item, Set<String> types) {
    return item.getAccesses().stream()
        .map(access -> access.getType().replace("hive:", ""))
        .anyMatch(type -> type.equals("all") || types.contains(type) || types.contains("all"));
  }

  private boolean appliesTo(RangerPolicy policy, SecurableObject object, Grantee grantee) {
    if (!Boolean.TRUE.equals(policy.getIsEnabled())
        || PolicyValidity.hasExpired(policy, now)
        || (SystemDatabasePolicies.isSystemObject(object)
            && !SystemDatabasePolicies.listsSystemDatabase(policy))) {
      return false;
    }
    String zone = Objects.toString(policy.getZoneName(), "");
    Map<String, String> names = PrivilegeStore.toRangerResource(object);
    names.values().removeIf("*"::equals);
    if (policy.getResources().containsKey("tag")) {
      ServiceTags tags = engine.policySet().tags();
      return tags != null
          && zone.equals(engine.tagZoneOf(object))
          && TagMatch.appliesToAnyTag(policy, TagMatch.tagsOfRelatedResources(names, tags));
    }
    return zone.equals(engine.zoneOf(object))
        && DelegatedAdministration.matchTypesOf(
                engine.policySet().policies().getServiceDef(),
                policy,
                new HashMap<>(names),
                grantee.name())
            .stream()
            .anyMatch(match -> match != MatchType.ANCESTOR);
  }
}
