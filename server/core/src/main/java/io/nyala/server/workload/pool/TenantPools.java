package io.nyala.server.workload.pool;

import io.nyala.spi.error.NyalaException;
import io.nyala.spi.tenant.Tenant;
import io.nyala.spi.tenant.TenantRole;
import io.nyala.spi.workload.PoolShare;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The pools of the tenants. Each has its tenant's name, and admits only members. Immutable. */
final class TenantPools {
  private static final Logger LOG = LoggerFactory.getLogger(TenantPools.class);

  private final Map<String, ResourcePool> byName = new LinkedHashMap<>();
  private final Map<String, String> namesByDatabase = new HashMap<>();

  TenantPools(List<Tenant> tenants) {
    for (Tenant tenant : tenants) {
      byName.put(tenant.name(), poolOf(tenant));
      tenant.databases().forEach(database -> namesByDatabase.put(database, tenant.name()));
    }
  }

  private static ResourcePool poolOf(Tenant tenant) {
    try {
      return PoolDocumentReader.readTenantPool(tenant.name(), tenant.poolJson().orElse("{}"));
    } catch (NyalaException e) {
      // A newer coordinator may have stored a field that this version does not know.
      LOG.error("The pool of tenant {} has no limits here. {}", tenant.name(), e.getMessage());
      return ResourcePool.withoutLimits(PoolShare.withoutLimits(tenant.name(), 1));
    }
  }

  List<ResourcePool> all() {
    return List.copyOf(byName.values());
  }

  boolean isEmpty() {
    return byName.isEmpty();
  }

  /** Returns whether a tenant has this name, ignoring case as requests for a pool do. */
  boolean contains(String name) {
    return byName.containsKey(name.toLowerCase(Locale.ROOT));
  }

  /** Returns the pool with this name if the roles include one of the pool's tenant. */
  Optional<ResourcePool> ofMember(String name, Set<String> roles) {
    return Optional.ofNullable(byName.get(name.toLowerCase(Locale.ROOT)))
        .filter(pool -> roles.contains(TenantRole.READERS.nameIn(pool.name())));
  }

  /** Returns the pool of the tenant that owns the database, if the user is a member. */
  Optional<ResourcePool> ofDatabase(String database, Set<String> roles) {
    return ofMember(namesByDatabase.getOrDefault(database, ""), roles);
  }

  /**
   * Returns the pool of the tenant that owns the database, if the user is a member. Otherwise
   * returns the pool of the first tenant in which the user has the highest role.
   */
  Optional<ResourcePool> select(String database, Set<String> roles) {
    Optional<ResourcePool> ofDatabase = ofDatabase(database, roles);
    if (ofDatabase.isPresent() || roles.isEmpty()) {
      return ofDatabase;
    }
    for (TenantRole role : TenantRole.values()) {
      for (ResourcePool pool : byName.values()) {
        if (roles.contains(role.nameIn(pool.name()))) {
          return Optional.of(pool);
        }
      }
    }
    return Optional.empty();
  }
}
