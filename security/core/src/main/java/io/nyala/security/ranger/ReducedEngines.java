package io.nyala.security.ranger;

import io.nyala.security.ranger.policy.PolicySet;
import io.nyala.security.ranger.policy.TagMatch;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.security.SecurableObject.TableObject;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.apache.ranger.plugin.util.ServicePolicies;
import org.jspecify.annotations.Nullable;

/**
 * Builds engines that decide about one table without some of its policies. Ranger's engine reports
 * only the first policy that allows a request, and cannot skip a policy. Thread-safe.
 */
final class ReducedEngines {
  private record Key(long fingerprint, TableName table, List<Long> omittedIds) {}

  private static final int MAX_ENGINES = 32;

  private final Map<Key, PolicyEngine> engines = new ConcurrentHashMap<>();

  PolicyEngine get(
      PolicySet policies, TableName table, List<Long> omittedIds, InstantSource clock) {
    Key key = new Key(policies.fingerprint(), table, omittedIds);
    PolicyEngine engine = engines.get(key);
    if (engine == null) {
      // The cache holds no lock meanwhile, so that statements on other tables do not wait.
      PolicySet copy = policies.copy();
      ServicePolicies service = copy.policies();
      reduce(service.getPolicies(), key);
      if (service.getSecurityZones() != null) {
        service.getSecurityZones().values().forEach(zone -> reduce(zone.getPolicies(), key));
      }
      engine = PolicyEngine.build(copy, clock);
      if (engines.size() >= MAX_ENGINES) {
        engines.clear();
      }
      engines.put(key, engine);
    }
    return engine;
  }

  /** Also removes the policies that list only other tables, which keeps the engine small. */
  private static void reduce(@Nullable List<RangerPolicy> policies, Key key) {
    if (policies != null) {
      TableObject table = new TableObject(key.table().database(), key.table().table());
      policies.removeIf(policy ->
          key.omittedIds().contains(policy.getId())
              || (listsPlainTables(policy)
                  && !new GroupRestrictions(List.of(policy), null).covers(table)));
    }
  }

  private static boolean listsPlainTables(RangerPolicy policy) {
    var tables = policy.getResources().get("table");
    return tables != null
        && !Boolean.TRUE.equals(tables.getIsExcludes())
        && tables.getValues().stream()
            .noneMatch(name -> TagMatch.hasWildcard(name) || name.contains("{"));
  }
}
