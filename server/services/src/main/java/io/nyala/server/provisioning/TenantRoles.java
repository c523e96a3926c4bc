package io.nyala.server.provisioning;

import static java.util.function.Predicate.not;

import io.nyala.security.ranger.RoleMembership;
import io.nyala.security.ranger.client.PublicApiClient;
import io.nyala.security.ranger.policy.LeavingMembers;
import io.nyala.security.ranger.policy.PolicyJson;
import io.nyala.server.workload.pool.JsonFields;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.tenant.TenantRole;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.model.RangerRole;
import org.apache.ranger.plugin.model.RangerRole.RoleMember;

/**
 * Plans the changes of a tenant's three roles.
 *
 * @param all the roles that exist
 */
record TenantRoles(String tenant, PublicApiClient client, List<RangerRole> all) {
  Set<String> names() {
    return Arrays.stream(TenantRole.values())
        .map(role -> role.nameIn(tenant))
        .collect(Collectors.toSet());
  }

  /** Marks the roles, so that a tenant can be applied again after a loss of ZooKeeper's data. */
  private String description() {
    return "Role of the tenant " + tenant;
  }

  private Optional<RangerRole> find(String name) {
    return all.stream().filter(role -> role.getName().equals(name)).findFirst();
  }

  /** Refuses a new tenant that would inherit the members and rights of somebody else's role. */
  void requireNoForeignRole() {
    Set<String> names = names();
    for (RangerRole role : all) {
      if (names.contains(role.getName().toLowerCase(Locale.ROOT))
          && !description().equals(role.getDescription())) {
        throw DeclarationReader.invalid(
            "name is \"%s\", but the role %s exists and belongs to no tenant; drop that role, or choose another name"
                .formatted(tenant, role.getName()));
      }
    }
  }

  /** Returns the roles with exactly their declared members, without the right to grant them. */
  private List<RangerRole> declaredRoles(TenantDeclaration declaration) {
    List<RangerRole> declared = new ArrayList<>();
    List<String> strongerRole = List.of();
    for (TenantRole role : TenantRole.values()) {
      String name = role.nameIn(tenant);
      Optional<RangerRole> existing = find(name);
      RangerRole wanted =
          existing.map(old -> PolicyJson.copy(old, RangerRole.class)).orElseGet(RangerRole::new);
      wanted.setName(name);
      wanted.setDescription(description());
      wanted.setUsers(toMembers(declaration.membersOf(role).users()));
      wanted.setGroups(toMembers(declaration.membersOf(role).groups()));
      wanted.setRoles(toMembers(strongerRole));
      strongerRole = List.of(name);
      declared.add(wanted);
    }
    return declared;
  }

  /**
   * Keeps the members who leave a role under its restrictions. Plan it before other changes of
   * policies and roles.
   *
   * @param ofService are changed in place, so that later steps of the plan keep the added names
   */
  void planKeptRestrictions(
      TenantDeclaration declaration, List<RangerPolicy> ofService, ChangePlan plan) {
    LeavingMembers leaving = new LeavingMembers(all, declaredRoles(declaration));
    if (leaving.isEmpty()) {
      return;
    }
    List<RangerPolicy> policies = new ArrayList<>(ofService);
    client.listPoliciesOfAllServices().stream()
        .filter(policy -> !client.service().equals(policy.getService()))
        .forEach(policies::add);
    for (RangerPolicy policy : policies) {
      if (leaving.mayEscapeConditionOf(policy)) {
        throw conditionError(policy);
      }
      String names = String.join(", ", leaving.keepRestrictedBy(policy));
      if (!names.isEmpty()) {
        String label = PolicyInspection.label(policy);
        plan.add(
            "add " + JsonFields.shorten(names) + " to the restrictions of " + label,
            () -> {
              client.updatePolicyKeepingEditor(policy);
              client.awaitInForce();
            });
        plan.warn(label + " keeps restricting the former members " + JsonFields.shorten(names));
      }
    }
  }

  void planMembers(TenantDeclaration declaration, ChangePlan plan) {
    for (RangerRole wanted : declaredRoles(declaration)) {
      String name = wanted.getName();
      Optional<RangerRole> existing = find(name);
      Set<String> before = existing.map(TenantRoles::describeMembers).orElse(Set.of());
      Set<String> after = describeMembers(wanted);
      if (existing.isEmpty()) {
        plan.add(
            "create role " + name + (after.isEmpty() ? "" : " with " + String.join(", ", after)),
            () -> client.createRole(wanted));
      } else if (!before.equals(after)) {
        plan.add(
            "change role "
                + name
                + ": "
                + Stream.concat(
                        before.stream()
                            .filter(not(after::contains))
                            .map(member -> "remove " + member),
                        after.stream().filter(not(before::contains)).map(member -> "add " + member))
                    .collect(Collectors.joining(", ")),
            () -> client.updateRole(withoutFormerGrantors(existing.get(), wanted)));
      }
    }
  }

  /** Forgets who granted a role to the members that leave. */
  private static RangerRole withoutFormerGrantors(RangerRole old, RangerRole changed) {
    Set<String> obsolete = new HashSet<>(RoleMembership.grantorOptionsOf(old));
    obsolete.removeAll(RoleMembership.grantorOptionsOf(changed));
    Map<String, Object> options = new HashMap<>(changed.getOptions());
    options.keySet().removeAll(obsolete);
    changed.setOptions(options);
    return changed;
  }

  private static List<RoleMember> toMembers(List<String> names) {
    return names.stream().map(name -> new RoleMember(name, false)).toList();
  }

  private static Set<String> describeMembers(RangerRole role) {
    Set<String> members = new TreeSet<>();
    Map.of("user ", role.getUsers(), "group ", role.getGroups(), "role ", role.getRoles())
        .forEach(
            (kind, list) ->
                list.forEach(
                    member ->
                        members.add(
                            kind
                                + member.getName()
                                + (member.getIsAdmin() ? " with admin option" : ""))));
    return members;
  }

  /** Withdraws the roles from other roles, and deletes them. No policy may name them by then. */
  void planDeletion(ChangePlan plan) {
    Set<String> names = names();
    for (RangerRole role : all) {
      List<RoleMember> kept =
          role.getRoles().stream().filter(member -> !names.contains(member.getName())).toList();
      if (!names.contains(role.getName()) && kept.size() < role.getRoles().size()) {
        RangerRole changed = PolicyJson.copy(role, RangerRole.class);
        changed.setRoles(kept);
        plan.add(
            "revoke role " + role.getName() + " from the tenant's roles",
            () -> client.removeMemberRoles(withoutFormerGrantors(role, changed), names));
      }
    }
    List<RangerRole> remaining =
        new ArrayList<>(all.stream().filter(role -> names.contains(role.getName())).toList());
    while (!remaining.isEmpty()) {
      // A role cannot be deleted while it is a member of another role.
      RangerRole next =
          remaining.stream()
              .filter(
                  role ->
                      remaining.stream()
                          .noneMatch(other -> hasMember(other, Set.of(role.getName()))))
              .findFirst()
              .orElse(remaining.get(0));
      remaining.removeIf(role -> role.getName().equals(next.getName()));
      plan.add("delete role " + next.getName(), () -> client.deleteRole(next));
    }
  }

  private static boolean hasMember(RangerRole role, Set<String> roles) {
    return role.getRoles().stream().anyMatch(member -> roles.contains(member.getName()));
  }

  /**
   * Returns each of the tenant's roles, with the names of all roles that its members have by it.
   */
  List<Map.Entry<RangerRole, Set<String>>> withImpliedRoles() {
    List<Map.Entry<RangerRole, Set<String>>> found = new ArrayList<>();
    for (TenantRole each : TenantRole.values()) {
      Set<String> implied = LeavingMembers.withAncestors(List.of(each.nameIn(tenant)), all);
      find(each.nameIn(tenant)).ifPresent(role -> found.add(Map.entry(role, implied)));
    }
    return found;
  }

  /** A former member cannot be added to a condition by name. */
  static NyalaException conditionError(RangerPolicy policy) {
    return new NyalaException(
        ErrorCode.NOT_SUPPORTED,
        "Members cannot leave their role, because "
            + PolicyInspection.label(policy)
            + " tests it in a condition. Name the role in the policy's items instead, and repeat the command.");
  }
}
