package io.nyala.server.replay;

import io.nyala.spi.catalog.CatalogSnapshot;
import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TableStatistics;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Presents the tables of a replay bundle to the planner. A replay bundle is a file with one query
 * and the definitions and statistics of its tables, for examining the query outside its cluster.
 * Used by one thread at a time.
 */
final class BundleCatalog implements CatalogSnapshot {
  private final Function<TableName, Optional<BundledTable>> tables;
  private final Map<TableName, Optional<TableSnapshot>> snapshots = new HashMap<>();

  BundleCatalog(Function<TableName, Optional<BundledTable>> tables) {
    this.tables = tables;
  }

  /**
   * Always returns true, because a bundle has no list of databases. A wrong database name leads to
   * a "table not found" error instead.
   */
  @Override
  public boolean databaseExists(String database) {
    return true;
  }

  @Override
  public Optional<TableSnapshot> table(TableName name) {
    long snapshotId = snapshots.size() + 1L;
    return snapshots.computeIfAbsent(
        name, key -> tables.apply(key).map(table -> table.toSnapshot(snapshotId)));
  }

  @Override
  public List<PartitionSnapshot> partitions(TableSnapshot table) {
    return List.of(PartitionSnapshot.ofFormat(table.storage()));
  }

  @Override
  public TableStatistics statistics(
      TableSnapshot table, Collection<PartitionSnapshot> partitions, List<String> columns) {
    return tables.apply(table.name()).map(BundledTable::toStatistics).orElseThrow();
  }

  @Override
  public String hdfsUser(TableName table) {
    return "";
  }

  @Override
  public List<String> tableNames(String database) {
    return List.of();
  }
}
