package io.nyala.server.provisioning;

import io.nyala.engine.cluster.ClusterMembership;
import io.nyala.server.workload.pool.ActivePools;
import io.nyala.server.workload.pool.PoolDocumentReader;
import io.nyala.server.workload.pool.PoolRule;
import io.nyala.server.workload.pool.ResourcePool;
import io.nyala.spi.workload.ExecutorLabels;
import io.nyala.spi.workload.PoolShare;
import java.util.Collections;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Compares a tenant's pool with the site's pools and executors.
 *
 * @param compactionPool the name of the pool in which compactions run
 */
public record TenantPoolChecks(
    ActivePools pools, String compactionPool, ClusterMembership executors) {
  /** Refuses a new tenant that would get the queries and costs of an existing pool. */
  void requireFreeName(String name) {
    if (pools.isSitePool(name) || name.equalsIgnoreCase(compactionPool)) {
      throw DeclarationReader.invalid(
          "name is \""
              + name
              + "\", but the site has a pool of that name; rename or remove the pool, or choose another name");
    }
  }

  void warnOfMissingExecutors(TenantDeclaration declaration, ChangePlan plan) {
    PoolShare share =
        PoolDocumentReader.readTenantPool(declaration.name(), declaration.poolJson()).share();
    if (!share.executorLabels().contains(ExecutorLabels.DEFAULT)
        && executors.executorsOf(share).isEmpty()) {
      plan.warn(
          "no executor has the label "
              + String.join(" or ", share.executorLabels())
              + ", so the tenant's queries cannot run");
    }
  }

  /**
   * Warns if the site assigns a new member to a pool.
   *
   * @param user empty if the member is a group
   */
  void warnOfLeftPool(String member, String user, Set<String> groups, ChangePlan plan) {
    Stream.concat(
            pools.definitions().rules().stream()
                .filter(rule -> !rule.onRequest())
                .filter(
                    rule ->
                        (rule.users().isEmpty()
                                && rule.groups().isEmpty()
                                && rule.roles().isEmpty())
                            || rule.users().contains(user)
                            || !Collections.disjoint(rule.groups(), groups))
                .map(PoolRule::pool),
            pools.namedPools().stream()
                .map(ResourcePool::name)
                .filter(name -> pools.definitions().find(name).isEmpty() && pools.isSitePool(name))
                .filter(name -> name.equals(user) || groups.contains(name)))
        .findFirst()
        .ifPresent(
            pool -> plan.warn(member + " leaves the pool " + pool + " for the tenant's pool"));
  }
}
