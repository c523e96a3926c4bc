package io.nyala.security.admin.rights;

import io.nyala.security.admin.store.PolicyAdminException;
import io.nyala.security.admin.store.PolicyStore;
import io.nyala.security.ranger.policy.PolicyJson;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyItem;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyItemAccess;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyResource;
import org.apache.ranger.plugin.model.RangerPolicyResourceSignature;
import org.apache.ranger.plugin.util.GrantRevokeRequest;
import org.jspecify.annotations.Nullable;

/**
 * Implements GRANT and REVOKE of privileges by editing Ranger policies. The grants on a resource,
 * such as a table, are kept in one policy that covers exactly that resource. The first GRANT
 * creates that policy. GRANT and REVOKE do not change other policies, such as wildcard policies
 * that also cover the resource.
 *
 * <p>Thread-safe. Changes run one at a time, because a REVOKE that deletes an emptied policy would
 * otherwise also delete a concurrent GRANT.
 */
public final class PolicyGrants {
  private static final int MAX_WRITE_ATTEMPTS = 5;

  /**
   * Maximum length of a generated policy name. The limit leaves room for a numeric suffix that
   * makes the name unique.
   */
  private static final int MAX_NAME_LENGTH = 240;

  /**
   * Ranger's resource levels. Parents come before their children: database before table, for
   * example.
   */
  private static final List<String> RESOURCE_LEVELS =
      List.of("database", "table", "column", "udf", "url", "global", "hiveservice");

  /** Words that replace the names of some resource levels in generated policy names. */
  private static final Map<String, String> LEVEL_DISPLAY_NAMES =
      Map.of("udf", "function", "url", "place");

  private final PolicyStore store;

  public PolicyGrants(PolicyStore store) {
    this.store = store;
  }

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

  /**
   * Checks that a request is complete.
   *
   * @throws PolicyAdminException 400 if the request has no resource, no grantee or no access type
   */
  public static void requireComplete(@Nullable GrantRevokeRequest request) {
    if (request == null
        || request.getResource() == null
        || request.getResource().isEmpty()
        || request.getAccessTypes() == null
        || request.getAccessTypes().isEmpty()
        || PRINCIPAL_KINDS.stream()
            .allMatch(kind -> requestedPrincipals(kind, request).isEmpty())) {
      throw PolicyAdminException.invalidRequest(
          "The request needs a resource, at least one access type, and at least one grantee"
              + " (user, group or role)");
    }
  }

  private static Set<String> requestedPrincipals(PrincipalKind kind, GrantRevokeRequest request) {
    Set<String> names = kind.requestGetter().apply(request);
    return names == null ? Set.of() : names;
  }

  /**
   * Returns whether a user who is not an administrator may grant or revoke the privileges in the
   * request.
   */
  public boolean mayGrant(String service, GrantRevokeRequest request, String grantor) {
    Set<String> groups = request.getGrantorGroups() == null ? Set.of() : request.getGrantorGroups();
    String zone = findZone(service, request);
    Set<String> roles = DelegatedAdministration.rolesOf(grantor, groups, store.roles().listAll());
    if (!zone.isEmpty()
        && new ZonePermissions(store.zones().listAll(), grantor, groups, roles)
            .mayWrite(newPolicy(service, request))) {
      return true;
    }
    return DelegatedAdministration.of(
            store, service, policy -> zone.equals(Objects.toString(policy.getZoneName(), "")))
        .mayGrant(request.getResource(), request.getAccessTypes(), grantor, groups);
  }

  /**
   * Returns the name of the security zone that contains the resource; empty if there is none. Only
   * the policies of that zone apply to the resource.
   */
  private String findZone(String service, GrantRevokeRequest request) {
    Map<String, Object> resource = new HashMap<>(request.getResource());
    resource.values().removeIf("*"::equals);
    return store.zones().ofService(service).findContainingZone(resource).orElse("");
  }

  public synchronized void grant(String service, GrantRevokeRequest request, String grantor) {
    changePolicyWithRetries(
        service,
        request,
        grantor,
        policy -> {
          for (PrincipalKind kind : PRINCIPAL_KINDS) {
            requestedPrincipals(kind, request).forEach(name -> grant(policy, kind, name, request));
          }
        });
  }

  public synchronized void revoke(String service, GrantRevokeRequest request, String grantor) {
    if (findPolicyOfResource(service, request).isEmpty()) {
      return;
    }
    changePolicyWithRetries(
        service,
        request,
        grantor,
        policy -> {
          for (PrincipalKind kind : PRINCIPAL_KINDS) {
            requestedPrincipals(kind, request)
                .forEach(name -> revoke(policy, kind, name, request.getAccessTypes()));
          }
        });
  }

  private interface PolicyChange {
    void apply(RangerPolicy policy);
  }

  /**
   * Reads, changes and writes the policy of the request's resource. Repeats these steps if another
   * user changed the policy in the meantime.
   */
  private void changePolicyWithRetries(
      String service, GrantRevokeRequest request, String grantor, PolicyChange change) {
    for (int attempt = 1; ; attempt++) {
      Optional<RangerPolicy> existing = findPolicyOfResource(service, request);
      RangerPolicy policy = existing.orElseGet(() -> withUniqueName(newPolicy(service, request)));
      // Ranger's getters may return immutable lists.
      policy.setPolicyItems(new ArrayList<>(policy.getPolicyItems()));
      change.apply(policy);
      List<RangerPolicyItem> remainingItems = new ArrayList<>(policy.getPolicyItems());
      remainingItems.removeIf(
          item ->
              PRINCIPAL_KINDS.stream().allMatch(kind -> kind.itemGetter().apply(item).isEmpty()));
      policy.setPolicyItems(remainingItems);
      try {
        if (existing.isEmpty()) {
          store.policies().create(policy, grantor);
        } else if (hasNoEffect(policy)) {
          store.policies().delete(policy.getId(), grantor);
        } else {
          store.policies().update(policy, policy.getId(), grantor);
        }
        return;
      } catch (PolicyAdminException e) {
        boolean wasChangedConcurrently =
            e.status() == 409
                || (existing.isEmpty()
                    && (findPolicyOfResource(service, request).isPresent() || isNameTaken(policy)));
        if (!wasChangedConcurrently || attempt == MAX_WRITE_ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  /** Returns whether the policy neither allows nor denies anything. */
  private static boolean hasNoEffect(RangerPolicy policy) {
    return !Boolean.TRUE.equals(policy.getIsDenyAllElse())
        && policy.getPolicyItems().isEmpty()
        && policy.getDenyPolicyItems().isEmpty()
        && policy.getAllowExceptions().isEmpty()
        && policy.getDenyExceptions().isEmpty();
  }

  private Optional<RangerPolicy> findPolicyOfResource(String service, GrantRevokeRequest request) {
    RangerPolicy template = newPolicy(service, request);
    String signature = new RangerPolicyResourceSignature(template).getSignature();
    return store.policies().listOfService(service).stream()
        .filter(policy -> signature.equals(policy.getResourceSignature()))
        .findFirst();
  }

  private RangerPolicy newPolicy(String service, GrantRevokeRequest request) {
    Map<String, RangerPolicyResource> resources = new HashMap<>();
    boolean recursive = Boolean.TRUE.equals(request.getIsRecursive());
    request
        .getResource()
        .forEach((name, value) -> resources.put(name, toPolicyResource(name, value, recursive)));
    RangerPolicy policy = new RangerPolicy();
    policy.setService(service);
    policy.setPolicyType(RangerPolicy.POLICY_TYPE_ACCESS);
    policy.setName(policyName(request.getResource()));
    policy.setDescription("created by GRANT");
    policy.setResources(resources);
    policy.setZoneName(findZone(service, request));
    PolicyJson.fillAbsentLists(policy);
    return policy;
  }

  /**
   * Builds the name of the policy for a resource, such as {@code grants on table sales.orders}.
   * Wildcards at the end of the resource are omitted: {@code sales.orders.*} is written as {@code
   * sales.orders}.
   */
  private static String policyName(Map<String, String> resource) {
    List<String> kinds =
        new ArrayList<>(RESOURCE_LEVELS.stream().filter(resource::containsKey).toList());
    while (kinds.size() > 1 && "*".equals(resource.get(kinds.get(kinds.size() - 1)))) {
      kinds.remove(kinds.size() - 1);
    }
    String path = String.join(".", kinds.stream().map(resource::get).toList());
    String kind = kinds.isEmpty() ? "" : kinds.get(kinds.size() - 1);
    String name = "grants on " + LEVEL_DISPLAY_NAMES.getOrDefault(kind, kind) + " " + path;
    return name.substring(0, Math.min(name.length(), MAX_NAME_LENGTH));
  }

  /** Appends a number to the policy's name if another policy already has that name. */
  private RangerPolicy withUniqueName(RangerPolicy policy) {
    String name = policy.getName();
    for (int i = 2; isNameTaken(policy); i++) {
      policy.setName(name + " (" + i + ")");
    }
    return policy;
  }

  private boolean isNameTaken(RangerPolicy policy) {
    return store
        .policies()
        .findByName(policy.getService(), policy.getZoneName(), policy.getName())
        .isPresent();
  }

  private static RangerPolicyResource toPolicyResource(
      String name, String value, boolean recursive) {
    return new RangerPolicyResource(value, false, recursive && name.equals("url"));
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

  private static Set<String> accessTypesOf(List<RangerPolicyItemAccess> accesses) {
    Set<String> types = new HashSet<>();
    accesses.forEach(access -> types.add(access.getType()));
    return types;
  }
}
