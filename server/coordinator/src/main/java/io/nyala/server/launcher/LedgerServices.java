package io.nyala.server.launcher;

import io.nyala.server.access.MonitoringAccess;
import io.nyala.server.cost.CoordinatorCosts;
import io.nyala.server.ledger.CostLedger;
import io.nyala.server.ledger.CostTable;
import io.nyala.server.ledger.LedgerConfig;
import io.nyala.server.store.HdfsSharedFiles;
import io.nyala.server.system.ActivityTables;
import io.nyala.server.web.WebRoutes;
import io.nyala.server.web.route.CostRoutes;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.cost.NameNodeBudgets;
import io.nyala.spi.tenant.StorageUsage;
import io.nyala.storage.CoordinatorStorage;
import io.nyala.storage.cost.StorageCounters;
import java.time.InstantSource;

/**
 * Connects the cost ledger with a coordinator's storage, executors and system tables. The ledger
 * records the resources used per user, resource pool and day. This object is opened before the
 * first statement starts, and closed after the last statement has ended.
 */
final class LedgerServices implements AutoCloseable {
  private final CoordinatorCosts costs;
  private final CostLedger ledger;

  LedgerServices(
      SiteConfiguration configuration,
      CoordinatorStorage storage,
      MonitoringAccess access,
      ExecutionServices execution,
      ClusterServices cluster) {
    LedgerConfig config = LedgerConfig.from(configuration);
    storage
        .files()
        .locations()
        .reserve(storage.hdfs().serverDirectory(config.directory()).toString());
    this.costs =
        new CoordinatorCosts(
            new StorageCounters(),
            cluster::coordinatorCount,
            access.tenants(),
            InstantSource.system(),
            NameNodeBudgets.Timer.SYSTEM);
    this.ledger =
        new CostLedger(
            config,
            costs,
            new HdfsSharedFiles(storage.hdfs(), config.directory()),
            execution.coordinator()::takeCostReports);
    if (new ActivityTables(storage.catalog().metastore()).isNameFree(CostTable.NAME)) {
      CostTable.addTo(storage.systemTables(), ledger, access.accessControl());
    }
    ledger.start();
  }

  CoordinatorCosts costs() {
    return costs;
  }

  void showStorageUsage(StorageUsage usage) {
    ledger.showStorageUsage(usage);
  }

  void addRoutesTo(WebRoutes routes, MonitoringAccess access) {
    new CostRoutes(ledger, access).addTo(routes);
  }

  @Override
  public void close() {
    ledger.close();
  }
}
