package io.nyala.server.workload.pool;

import io.nyala.engine.config.Pools;
import io.nyala.spi.workload.Claimant;
import io.nyala.spi.workload.PoolShare;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The resource pools that a coordinator currently applies. They come from three sources, in this
 * order of precedence:
 *
 * <ol>
 *   <li>the {@link PoolDefinitions}, which can be replaced at any time
 *   <li>the key {@code nyala.engine.pools}, whose pools are named after users or groups
 *   <li>a personal pool without limits for each other user
 * </ol>
 *
 * <p>Thread-safe.
 */
public final class ActivePools {
  private final Pools sitePools;
  private volatile PoolDefinitions definitions = PoolDefinitions.EMPTY;

  /**
   * @param sitePools the pools and administrators from the site file, which is the server's
   *     configuration file
   */
  public ActivePools(Pools sitePools) {
    this.sitePools = sitePools;
  }

  /**
   * Replaces the definitions. The new definitions apply to the statements that arrive from now on.
   */
  public void replaceDefinitions(PoolDefinitions replacement) {
    definitions = replacement;
  }

  public PoolDefinitions definitions() {
    return definitions;
  }

  /**
   * Selects the pool of a statement. If the site file and the definitions have a pool of the same
   * name, the pool of the definitions replaces the pool of the site file.
   */
  public ResourcePool select(PoolRequest request, StatementKind kind) {
    PoolDefinitions current = definitions;
    return current
        .select(request, kind)
        .orElseGet(() -> fallbackPool(current, request.user(), request.groups()));
  }

  private ResourcePool fallbackPool(PoolDefinitions current, String user, Set<String> groups) {
    PoolShare share = sitePools.poolOfUser(user, groups);
    return current.find(share.name()).orElseGet(() -> ResourcePool.withoutLimits(share));
  }

  /** Returns whether the kind of a statement can affect which pool is selected. */
  public boolean selectsByStatementKind() {
    return definitions.selectsByStatementKind();
  }

  /** Returns all pools except the personal pools of single users. */
  public List<ResourcePool> namedPools() {
    PoolDefinitions current = definitions;
    List<ResourcePool> pools = new ArrayList<>(current.pools());
    sitePools
        .weights()
        .forEach(
            (name, weight) -> {
              if (current.find(name).isEmpty()) {
                pools.add(ResourcePool.withoutLimits(PoolShare.withoutLimits(name, weight)));
              }
            });
    return pools;
  }

  /** Returns whether a pool exists and is not a personal pool. */
  public boolean isNamedPool(String name) {
    return sitePools.weights().containsKey(name) || definitions.find(name).isPresent();
  }

  /**
   * Returns whether a user's statements can run in a pool. That is the case if a rule or the site
   * file assigns the user, or one of the user's groups, to the pool.
   */
  public boolean isMember(String pool, String user, Set<String> groups) {
    return sitePools.poolOfUser(user, groups).name().equals(pool)
        || definitions.rules().stream()
            .anyMatch(rule -> rule.pool().equals(pool) && rule.appliesToUser(user, groups));
  }

  /** Returns the pool, user and session under which work in a pool is scheduled. */
  public Claimant claimantIn(ResourcePool pool, String user, String sessionId) {
    return new Claimant(pool.name(), pool.share().weight(), user, sessionId, isAdministrator(user));
  }

  public boolean isAdministrator(String user) {
    return sitePools.administrators().contains(user);
  }
}
