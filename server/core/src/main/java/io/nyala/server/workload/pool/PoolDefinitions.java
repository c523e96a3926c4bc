package io.nyala.server.workload.pool;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The resource pools that an administrator has defined, and the rules that assign statements to
 * these pools. Immutable.
 */
public record PoolDefinitions(List<ResourcePool> pools, List<PoolRule> rules) {
  public static final PoolDefinitions EMPTY = new PoolDefinitions(List.of(), List.of());

  public PoolDefinitions {
    pools = List.copyOf(pools);
    rules = List.copyOf(rules);
  }

  public Optional<ResourcePool> find(String name) {
    for (ResourcePool pool : pools) {
      if (pool.name().equals(name)) {
        return Optional.of(pool);
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the pool of the first matching rule, among the rules with or without {@link
   * PoolRule#onRequest}. The rules with it permit a session to request a pool.
   *
   * <p>A rule without {@code onRequest} never permits such a request. If it did, every user could
   * leave a restricted pool by asking for the pool of a later, more general rule.
   *
   * @return empty if no rule matches
   */
  Optional<ResourcePool> firstMatch(
      PoolRequest request, Set<String> roles, StatementKind kind, boolean onRequest) {
    for (PoolRule rule : rules) {
      if (rule.onRequest() == onRequest && rule.matches(request, roles, kind)) {
        return find(rule.pool());
      }
    }
    return Optional.empty();
  }

  boolean selectsByStatementKind() {
    return rules.stream().anyMatch(rule -> !rule.statements().isEmpty());
  }

  boolean selectsByRole() {
    return rules.stream().anyMatch(rule -> !rule.roles().isEmpty());
  }
}
