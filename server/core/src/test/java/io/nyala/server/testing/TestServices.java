package io.nyala.server.testing;

import io.nyala.security.audit.AuditLog;
import io.nyala.server.access.MonitoringAccess;
import io.nyala.server.cost.CoordinatorCosts;
import io.nyala.spi.cost.IoCounters;
import io.nyala.spi.cost.NameNodeBudgets;
import io.nyala.spi.security.AccessControl;
import io.nyala.spi.session.SqlDialect;
import io.nyala.spi.tenant.Tenant;
import io.nyala.spi.tenant.Tenants;
import io.nyala.storage.config.FileSystemConfig;
import io.nyala.storage.hdfs.Locations;
import java.net.URI;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;

/** Creates parts of a coordinator with the simplest settings. */
public final class TestServices {
  private TestServices() {}

  /** Returns a tenant without limits, servers and paths. */
  public static Tenant tenant(String name, String... databases) {
    return new Tenant(
        name,
        List.of(databases),
        OptionalLong.empty(),
        OptionalLong.empty(),
        Optional.empty(),
        List.of(),
        List.of(),
        Instant.EPOCH,
        SqlDialect.HIVE);
  }

  /** Returns costs that count no file system I/O, for a cluster with a single coordinator. */
  public static CoordinatorCosts costs(InstantSource clock) {
    Tenants none = new Tenants(user -> Set.of());
    return new CoordinatorCosts(
        IoCounters.NONE, () -> 1, none, clock, NameNodeBudgets.Timer.SYSTEM);
  }

  /** Returns the rules of a cluster without tenants. */
  public static MonitoringAccess monitoringAccess(
      AccessControl policies, Set<String> listedAdministrators, AuditLog audit) {
    return new MonitoringAccess(policies, listedAdministrators, audit, new Tenants(policies));
  }

  /** Returns the locations of a cluster with a single file system and no reserved directory. */
  public static Locations locations(String defaultFileSystem) {
    Configuration site = new Configuration(false);
    FileSystem.setDefaultUri(site, URI.create(defaultFileSystem));
    return new Locations(site, FileSystemConfig.DEFAULT, List.of());
  }
}
