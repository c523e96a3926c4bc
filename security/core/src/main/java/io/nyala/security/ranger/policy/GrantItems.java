package io.nyala.security.ranger.policy;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyItem;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyItemAccess;
import org.apache.ranger.plugin.util.GrantRevokeRequest;
import org.jspecify.annotations.Nullable;

/** Applies GRANT and REVOKE to the allowing items of a policy, in place. Denials stay. */
public final class GrantItems {
  /**
   * Reads and writes the names of one kind of grantee (users, groups or roles) in requests and
   * policy items. Ranger calls a grantee a principal.
   */
  private record PrincipalKind(
      Function<GrantRevokeRequest, @Nullable Set<String>> requestGetter,
      Function<RangerPolicyItem, List<String>> itemGetter,
      BiConsumer<RangerPolicyItem, List<String>> itemSetter) {}

  private static final List<PrincipalKind> PRINCIPAL_KINDS =
      List.of(
          new PrincipalKind(
              GrantRevokeRequest::getUsers, RangerPolicyItem::getUsers, RangerPolicyItem::setUsers),
          new PrincipalKind(
              GrantRevokeRequest::getGroups,
              RangerPolicyItem::getGroups,
              RangerPolicyItem::setGroups),
          new PrincipalKind(
              GrantRevokeRequest::getRoles,
              RangerPolicyItem::getRoles,
              RangerPolicyItem::setRoles));

  private GrantItems() {}

  public static boolean hasGrantees(GrantRevokeRequest request) {
    return PRINCIPAL_KINDS.stream().anyMatch(kind -> !requestedPrincipals(kind, request).isEmpty());
  }

  public static void apply(RangerPolicy policy, GrantRevokeRequest request, boolean isRevoke) {
    // Ranger's getters may return immutable lists.
    policy.setPolicyItems(new ArrayList<>(policy.getPolicyItems()));
    for (PrincipalKind kind : PRINCIPAL_KINDS) {
      for (String name : requestedPrincipals(kind, request)) {
        if (isRevoke) {
          revoke(policy, kind, name, request.getAccessTypes());
        } else {
          grant(policy, kind, name, request);
        }
      }
    }
    List<RangerPolicyItem> remainingItems = new ArrayList<>(policy.getPolicyItems());
    remainingItems.removeIf(
        item -> PRINCIPAL_KINDS.stream().allMatch(kind -> kind.itemGetter().apply(item).isEmpty()));
    policy.setPolicyItems(remainingItems);
  }

  /** Returns whether an item names a grantee of the request. */
  public static boolean namesGrantee(RangerPolicyItem item, GrantRevokeRequest request) {
    return PRINCIPAL_KINDS.stream()
        .anyMatch(
            kind ->
                kind.itemGetter().apply(item).stream()
                    .anyMatch(requestedPrincipals(kind, request)::contains));
  }

  private static Set<String> requestedPrincipals(PrincipalKind kind, GrantRevokeRequest request) {
    Set<String> names = kind.requestGetter().apply(request);
    return names == null ? Set.of() : names;
  }

  /**
   * Adds privileges for one principal. Privileges with the grant option and privileges without it
   * are kept in separate items (rules) of the policy. The two kinds cannot share an item, because
   * Ranger's grant option applies to all privileges of an item.
   */
  private static void grant(
      RangerPolicy policy, PrincipalKind kind, String name, GrantRevokeRequest request) {
    boolean grantOption = Boolean.TRUE.equals(request.getDelegateAdmin());
    List<RangerPolicyItem> items = new ArrayList<>(policy.getPolicyItems());
    RangerPolicyItem granteeItem =
        items.stream()
            .filter(item -> appliesOnlyTo(item, kind, name))
            .filter(item -> grantOption == Boolean.TRUE.equals(item.getDelegateAdmin()))
            .findFirst()
            .orElseGet(() -> newItem(kind, name, Set.of()));
    items.remove(granteeItem);
    Set<String> types = accessTypesOf(granteeItem.getAccesses());
    types.addAll(request.getAccessTypes());
    RangerPolicyItem extendedItem = newItem(kind, name, types);
    extendedItem.setDelegateAdmin(grantOption);
    items.add(extendedItem);
    policy.setPolicyItems(items);
  }

  private static boolean appliesOnlyTo(RangerPolicyItem item, PrincipalKind kind, String name) {
    int principals = 0;
    for (PrincipalKind each : PRINCIPAL_KINDS) {
      principals += each.itemGetter().apply(item).size();
    }
    return principals == 1
        && kind.itemGetter().apply(item).contains(name)
        && item.getConditions().isEmpty();
  }

  private static RangerPolicyItem newItem(PrincipalKind kind, String name, Set<String> types) {
    RangerPolicyItem item = new RangerPolicyItem();
    List<RangerPolicyItemAccess> accesses = new ArrayList<>();
    types.stream().sorted().forEach(type -> accesses.add(new RangerPolicyItemAccess(type, true)));
    item.setUsers(new ArrayList<>());
    item.setGroups(new ArrayList<>());
    item.setRoles(new ArrayList<>());
    item.setConditions(new ArrayList<>());
    item.setAccesses(accesses);
    item.setDelegateAdmin(false);
    kind.itemSetter().accept(item, new ArrayList<>(List.of(name)));
    return item;
  }

  /**
   * Revokes privileges from one principal. An item (rule) of the policy can list several
   * principals, and the other principals must keep their privileges. This method therefore removes
   * the principal from each item. The principal's remaining privileges go into new, separate items.
   */
  private static void revoke(
      RangerPolicy policy, PrincipalKind kind, String name, Set<String> types) {
    List<RangerPolicyItem> remainingItems = new ArrayList<>();
    for (RangerPolicyItem item : policy.getPolicyItems()) {
      List<String> otherPrincipals = new ArrayList<>(kind.itemGetter().apply(item));
      if (!otherPrincipals.remove(name)) {
        continue;
      }
      kind.itemSetter().accept(item, otherPrincipals);
      Set<String> accesses = withoutAccessTypes(item.getAccesses(), types);
      if (!accesses.isEmpty()) {
        RangerPolicyItem granteeItem = newItem(kind, name, accesses);
        granteeItem.setConditions(new ArrayList<>(item.getConditions()));
        granteeItem.setDelegateAdmin(item.getDelegateAdmin());
        remainingItems.add(granteeItem);
      }
    }
    remainingItems.addAll(policy.getPolicyItems());
    policy.setPolicyItems(remainingItems);
  }

  /**
   * Returns the granted access types ({@code accesses}) without the revoked ones ({@code types}).
   * The access type ALL is first expanded to the access types that it implies, so that a single
   * access type can be removed from ALL. ALL does not imply {@code tempudfadmin}.
   */
  private static Set<String> withoutAccessTypes(
      List<RangerPolicyItemAccess> accesses, Set<String> types) {
    Set<String> remainingTypes = accessTypesOf(accesses);
    if (remainingTypes.remove("all") && !types.contains("all")) {
      PolicyJson.hiveServiceDef().getAccessTypes().stream()
          .filter(type -> type.getName().equals("all"))
          .forEach(all -> remainingTypes.addAll(all.getImpliedGrants()));
    }
    if (types.contains("all")) {
      remainingTypes.clear();
    }
    remainingTypes.removeAll(types);
    return remainingTypes;
  }

  public static Set<String> accessTypesOf(List<RangerPolicyItemAccess> accesses) {
    Set<String> types = new HashSet<>();
    accesses.forEach(access -> types.add(access.getType()));
    return types;
  }
}
