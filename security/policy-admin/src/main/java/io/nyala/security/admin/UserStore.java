package io.nyala.security.admin;

import io.nyala.security.admin.store.PolicyAdminException;
import io.nyala.security.admin.store.PolicyStore;
import io.nyala.security.kerberos.GroupProvider;
import io.nyala.security.ranger.policy.PolicyJson;
import io.nyala.security.ranger.policy.PolicySet;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Date;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.model.RangerPolicy.RangerPolicyItem;
import org.apache.ranger.plugin.util.RangerUserStore;

/**
 * Lists the users that appear in the policies and roles of a Ranger service, together with each
 * user's groups. Ranger calls this list the user store. Thread-safe.
 *
 * <p>Plugins, the processes that enforce policies, download the list again when its version number
 * changes. The groups come from an external directory service, which does not notify this server of
 * changes. The version number is therefore a hash of the list instead of a counter.
 */
final class UserStore {
  /**
   * How long the user list of a service is cached. Looking up the groups of all users in a
   * directory service can be slow, and every plugin polls for the list.
   */
  private static final Duration CACHE_LIFETIME = Duration.ofSeconds(30);

  private final PolicyStore store;
  private final GroupProvider groupProvider;
  private final InstantSource clock;
  private final Map<String, RangerUserStore> cacheByService = new ConcurrentHashMap<>();

  UserStore(PolicyStore store, GroupProvider groupProvider, InstantSource clock) {
    this.store = store;
    this.groupProvider = groupProvider;
    this.clock = clock;
  }

  /**
   * Returns the users of a service.
   *
   * @throws PolicyAdminException 404 if there is no such service
   */
  RangerUserStore forService(String service) {
    Instant now = clock.instant();
    RangerUserStore userStore = cacheByService.get(service);
    if (userStore == null
        || userStore.getUserStoreUpdateTime().toInstant().plus(CACHE_LIFETIME).isBefore(now)) {
      userStore = lookUpUsers(service, now);
      cacheByService.put(service, userStore);
    }
    return userStore;
  }

  private RangerUserStore lookUpUsers(String service, Instant now) {
    PolicySet policies = store.history().currentPolicies(service);
    Set<String> users = new TreeSet<>();
    for (RangerPolicy policy : policies.allPolicies()) {
      PolicyJson.allItemsOf(policy).map(RangerPolicyItem::getUsers).forEach(users::addAll);
    }
    policies
        .roles()
        .getRangerRoles()
        .forEach(role -> role.getUsers().forEach(member -> users.add(member.getName())));
    // {USER} and {OWNER} are placeholders and not names of users.
    users.removeIf(name -> name.startsWith("{"));
    Map<String, Set<String>> groupsByUser = new TreeMap<>();
    users.forEach(user -> groupsByUser.put(user, new TreeSet<>(groupProvider.groupsOf(user))));
    RangerUserStore found = new RangerUserStore();
    found.setUserGroupMapping(groupsByUser);
    found.setUserAttrMapping(new HashMap<>());
    found.setGroupAttrMapping(new HashMap<>());
    byte[] content = PolicyJson.write(groupsByUser).getBytes(StandardCharsets.UTF_8);
    // The version is a non-negative hash of the content.
    found.setUserStoreVersion(
        UUID.nameUUIDFromBytes(content).getMostSignificantBits() & Long.MAX_VALUE);
    found.setUserStoreUpdateTime(Date.from(now));
    return found;
  }
}
