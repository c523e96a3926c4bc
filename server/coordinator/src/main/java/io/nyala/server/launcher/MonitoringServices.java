package io.nyala.server.launcher;

import io.nyala.server.lineage.LineageEvents;
import io.nyala.server.metrics.ServerMetrics;
import io.nyala.server.watch.StatementObservers;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.process.NyalaVersion;
import io.nyala.storage.CoordinatorStorage;
import io.nyala.storage.cost.CountingRpcEngine;
import io.nyala.storage.metastore.client.MetastoreAddress;

/**
 * Holds a coordinator's metrics and its lineage events, which report what each statement reads and
 * writes. Both are opened before the first statement starts, and closed after the last statement
 * has ended.
 */
final class MonitoringServices implements AutoCloseable {
  private final LineageEvents lineage;
  private final ServerMetrics metrics;

  MonitoringServices(
      SiteConfiguration configuration,
      CoordinatorStorage storage,
      ExecutionServices execution,
      PoolServices pools) {
    this.lineage =
        new LineageEvents(
            configuration,
            MetastoreAddress.from(storage.hdfs().configuration()).servers().get(0),
            NyalaVersion.CURRENT);
    this.metrics =
        new ServerMetrics(
            pools.pools(),
            pools.queues()::localWaitingCounts,
            new ServerMetrics.Sources(
                execution.resultMemory().memory()::reservedBytes,
                storage.catalog().metastore()::totalCallCount,
                CountingRpcEngine::processCallCount,
                execution.coordinator(),
                lineage.queues()));
  }

  /** Registers metrics and lineage as observers of all statements, and returns the metrics. */
  ServerMetrics registerObservers(StatementObservers statements) {
    statements.add(metrics::watch);
    statements.add(lineage::watch);
    return metrics;
  }

  @Override
  public void close() {
    lineage.close();
  }
}
