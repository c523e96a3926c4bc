package io.nyala.server.workload.pool;

import io.nyala.engine.config.Pools;
import io.nyala.spi.tenant.Tenant;
import io.nyala.spi.tenant.Tenants;
import io.nyala.spi.workload.Claimant;
import io.nyala.spi.workload.PoolShare;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;

/**
 * The resource pools that a coordinator currently applies. They come from four sources, in this
 * order of precedence:
 *
 * <ol>
 *   <li>the tenants, each of which has a pool for its members
 *   <li>the {@link PoolDefinitions}, which can be replaced at any time
 *   <li>the key {@code nyala.engine.pools}, whose pools are named after users or groups
 *   <li>a personal pool without limits for each other user
 * </ol>
 *
 * <p>Thread-safe.
 */
public final class ActivePools {
  private final Pools sitePools;
  private volatile State state = State.of(PoolDefinitions.EMPTY, new TenantPools(List.of()));
  private volatile BiFunction<String, Set<String>, Set<String>> roleLookup =
      (user, groups) -> Set.of();

  /**
   * @param site the definitions as an administrator has stored them
   * @param combined the site's rules, and the pools of the site and of the tenants
   */
  private record State(PoolDefinitions site, TenantPools tenants, PoolDefinitions combined) {
    /**
     * Leaves out a site's pool that has the name of a tenant, and its rules. Concurrent changes can
     * store both. The rules would show other users' statements to the tenant's administrators.
     */
    static State of(PoolDefinitions site, TenantPools tenants) {
      List<ResourcePool> pools = new ArrayList<>(site.pools());
      pools.removeIf(pool -> tenants.contains(pool.name()));
      pools.addAll(tenants.all());
      List<PoolRule> rules =
          site.rules().stream().filter(rule -> !tenants.contains(rule.pool())).toList();
      return new State(site, tenants, new PoolDefinitions(pools, rules));
    }
  }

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
  public synchronized void replaceDefinitions(PoolDefinitions replacement) {
    state = State.of(replacement, state.tenants());
  }

  /** Gives each tenant a pool from now on, and reads the roles of users from {@code tenants}. */
  public void follow(Tenants tenants) {
    roleLookup = tenants::grantedRoles;
    tenants.watch(this::replaceTenants);
  }

  private synchronized void replaceTenants(List<Tenant> tenants) {
    state = State.of(state.site(), new TenantPools(tenants));
  }

  /** Returns the definitions in force, including the pools of the tenants. */
  public PoolDefinitions definitions() {
    return state.combined();
  }

  /**
   * Selects the pool of a statement. If the site file and the definitions have a pool of the same
   * name, the pool of the definitions replaces the pool of the site file.
   */
  public ResourcePool select(PoolRequest request, StatementKind kind) {
    State current = state;
    Set<String> roles = rolesOf(current, request.user(), request.groups());
    return current
        .tenants()
        .ofMember(request.requestedPool(), roles)
        .or(() -> current.combined().firstMatch(request, roles, kind, true))
        .or(() -> current.tenants().select(request.database(), roles))
        .or(() -> current.combined().firstMatch(request, roles, kind, false))
        .orElseGet(() -> fallbackPool(current, request.user(), request.groups()));
  }

  /** Returns all granted roles, active or not, so that SET ROLE cannot evade a pool's limits. */
  private Set<String> rolesOf(State current, String user, Set<String> groups) {
    return current.tenants().isEmpty() && !current.combined().selectsByRole()
        ? Set.of()
        : roleLookup.apply(user, groups);
  }

  private ResourcePool fallbackPool(State current, String user, Set<String> groups) {
    PoolShare share = sitePools.poolOfUser(user, groups);
    return current.tenants().contains(share.name())
        ? ResourcePool.withoutLimits(Pools.ONE_PER_USER.poolOfUser(user, groups))
        : current.combined().find(share.name()).orElseGet(() -> ResourcePool.withoutLimits(share));
  }

  /** Returns whether a database belongs to a tenant of which the requesting user is a member. */
  public boolean isDatabaseOfMember(String database, PoolRequest request) {
    State current = state;
    return current
        .tenants()
        .ofDatabase(database, rolesOf(current, request.user(), request.groups()))
        .isPresent();
  }

  /** Returns whether a tenant has this name, ignoring case. */
  public boolean isTenantPool(String name) {
    return state.tenants().contains(name);
  }

  /** Returns whether the site's definitions or site file have a pool of this name, in any case. */
  public boolean isSitePool(String name) {
    return sitePools.weights().keySet().stream().anyMatch(name::equalsIgnoreCase)
        || state.site().pools().stream().map(ResourcePool::name).anyMatch(name::equalsIgnoreCase);
  }

  /**
   * Checks that new definitions leave the pools of the tenants alone.
   *
   * @throws io.nyala.spi.error.NyalaException INVALID_CONFIGURATION
   */
  public void requireNoTenantPool(PoolDefinitions replacement) {
    for (ResourcePool pool : replacement.pools()) {
      if (isTenantPool(pool.name())) {
        throw JsonFields.invalidDefinitionError(
            "the pool %s belongs to the tenant of that name; choose another name, or change the pool with nyala tenant apply"
                .formatted(pool.name()));
      }
    }
  }

  /** Returns whether the kind of a statement can affect which pool is selected. */
  public boolean selectsByStatementKind() {
    return definitions().selectsByStatementKind();
  }

  /** Returns all pools except the personal pools of single users. */
  public List<ResourcePool> namedPools() {
    PoolDefinitions current = definitions();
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
    return sitePools.weights().containsKey(name) || definitions().find(name).isPresent();
  }

  /**
   * Returns whether a user's statements can run in a pool. That is the case if the user is a member
   * of the pool's tenant, or if a rule or the site file assigns the user to the pool.
   */
  public boolean isMember(String pool, String user, Set<String> groups) {
    State current = state;
    Set<String> roles = rolesOf(current, user, groups);
    if (current.tenants().contains(pool)) {
      return current.tenants().ofMember(pool, roles).isPresent();
    }
    return sitePools.poolOfUser(user, groups).name().equals(pool)
        || current.combined().rules().stream()
            .anyMatch(rule -> rule.pool().equals(pool) && rule.appliesToUser(user, groups, roles));
  }

  /** Returns the pool, user and session under which work in a pool is scheduled. */
  public Claimant claimantIn(ResourcePool pool, String user, String sessionId) {
    return new Claimant(pool.name(), pool.share().weight(), user, sessionId, isAdministrator(user));
  }

  public boolean isAdministrator(String user) {
    return sitePools.administrators().contains(user);
  }
}
