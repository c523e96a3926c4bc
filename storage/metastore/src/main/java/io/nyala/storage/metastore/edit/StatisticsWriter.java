package io.nyala.storage.metastore.edit;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.Backoff;
import io.nyala.storage.hdfs.ParallelCalls;
import io.nyala.storage.metastore.cache.MetastoreCatalog;
import io.nyala.storage.metastore.statistics.AccurateStatistics;
import io.nyala.storage.metastore.statistics.StatisticsDelta;
import io.nyala.storage.metastore.statistics.StatisticsStore;
import io.nyala.storage.metastore.store.Batches;
import io.nyala.storage.metastore.store.MetastoreErrors;
import io.nyala.storage.metastore.store.TableStore;
import io.nyala.storage.statistics.ColumnSummary;
import io.nyala.storage.statistics.HiveColumnStatistics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiPredicate;
import org.apache.hadoop.hive.metastore.api.ColumnStatistics;
import org.apache.hadoop.hive.metastore.api.ColumnStatisticsDesc;
import org.apache.hadoop.hive.metastore.api.ColumnStatisticsObj;
import org.apache.hadoop.hive.metastore.api.MetaException;
import org.apache.hadoop.hive.metastore.api.Partition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores statistics in the metastore, after commits and for ANALYZE. Every method can safely be
 * retried. Thread-safe; blocks on the metastore.
 */
public final class StatisticsWriter {
  private static final Logger LOG = LoggerFactory.getLogger(StatisticsWriter.class);

  /**
   * Maximum number of column statistics that one metastore call stores, counted as columns times
   * partitions. The statistics of one column can take 16 KiB.
   */
  private static final int COLUMN_STATISTICS_PER_CALL = 2_000;

  private static final int MAX_ATTEMPTS = 8;

  private final MetastoreCatalog catalog;
  private final CatalogEditor editor;
  private final StatisticsStore statisticsStore;
  private final ParallelCalls parallelCalls;

  /**
   * Creates a writer.
   *
   * @param parallelCalls runs metastore calls for several partitions of one table in parallel
   */
  public StatisticsWriter(
      MetastoreCatalog catalog, CatalogEditor editor, ParallelCalls parallelCalls) {
    this.catalog = catalog;
    this.editor = editor;
    this.statisticsStore = new StatisticsStore(catalog.router());
    this.parallelCalls = parallelCalls;
  }

  /**
   * Basic statistics (row count, file count and size) of one partition. For an unpartitioned table,
   * {@code name} is empty.
   *
   * @param rows the row count; -1 if unknown, or {@link #KEEP_ROW_COUNT}
   * @param files the number of files; -1 to leave the stored number and size of files unchanged
   * @param bytes the total size of the files; not stored if {@code files} is -1
   * @param rowsChanged whether the rows have changed, so that the stored column statistics are not
   *     accurate any more
   */
  public record PartitionStatistics(
      String name, long rows, long files, long bytes, boolean rowsChanged) {
    /**
     * A value of {@code rows} that keeps the stored row count and the parameter {@code
     * COLUMN_STATS_ACCURATE}. Used when files are replaced by files with the same rows. The
     * constant must stay -2, because the value is persisted in the files that record pending
     * commits.
     */
    public static final long KEEP_ROW_COUNT = -2;

    /**
     * Returns the parameters of a new partition with these statistics. The metastore lists the
     * partition's directory, and distrusts the row count, unless it gets all three counts of files.
     */
    public Map<String, String> parametersOfNewPartition() {
      return files < 0 ? Map.of() : withBasicStatistics(Map.of("numFilesErasureCoded", "0"), this);
    }
  }

  /**
   * Stores the basic statistics of a table's partitions. Partitions that do not exist are skipped.
   */
  public void updateBasicStatistics(TableName name, List<PartitionStatistics> statistics) {
    updateBasicStatistics(name, statistics, Set.of());
  }

  /**
   * Like {@link #updateBasicStatistics(TableName, List)}, but alters a new partition only if it
   * lacks its statistics.
   *
   * @param newPartitions the names of the partitions that the caller has just added with their
   *     statistics
   */
  public void updateBasicStatistics(
      TableName name, List<PartitionStatistics> statistics, Set<String> newPartitions) {
    if (statistics.size() == 1 && statistics.get(0).name().isEmpty()) {
      runWithRetries(
          name,
          () ->
              editor.alterTable(
                  name,
                  table ->
                      table.setParameters(
                          withBasicStatistics(table.getParameters(), statistics.get(0)))));
      return;
    }
    Map<String, PartitionStatistics> byName = new LinkedHashMap<>();
    statistics.forEach(entry -> byName.put(entry.name(), entry));
    BiPredicate<String, Partition> edit =
        (partitionName, partition) -> {
          PartitionStatistics entry = byName.get(partitionName);
          Map<String, String> stored = partition.getParameters();
          if (entry != null) {
            partition.setParameters(withBasicStatistics(stored, entry));
          }
          return entry != null
              && !(newPartitions.contains(partitionName)
                  && stored.equals(partition.getParameters()));
        };
    if (!byName.isEmpty() && catalog.loadTable(name) != null) {
      runWithRetries(
          name,
          () ->
              new EntryEditor(catalog)
                  .alterPartitions(name, byName.keySet(), Optional.empty(), edit));
    }
  }

  /**
   * Runs a change of statistics, and retries if the metastore's backing database rejects it.
   *
   * @throws NyalaException METASTORE_ERROR if the replies are lost. Statistics are estimates, so
   *     their loss does not make the outcome of a statement unknown
   */
  static void runWithRetries(TableName name, Runnable change) {
    for (int attempt = 1; ; attempt++) {
      try {
        change.run();
        return;
      } catch (NyalaException e) {
        if (MetastoreErrors.isLostReply(e)) {
          throw new NyalaException(
              ErrorCode.METASTORE_ERROR,
              "The metastore did not answer while the statistics of table "
                  + name
                  + " were stored. Check the metastore",
              e);
        }
        if (attempt == MAX_ATTEMPTS || !(e.getCause() instanceof MetaException)) {
          throw e;
        }
        // If two concurrent changes add the same parameter, the metastore's backing database
        // rejects one of them.
        LOG.info("Cannot store the statistics of table {}; retrying: {}", name, e.getMessage());
        // The pause is random, so that the writers do not collide again.
        var _ = Backoff.tryPause(ThreadLocalRandom.current().nextLong(20L << attempt));
      }
    }
  }

  /** Marks the row counts of partitions as unknown. The stored sizes are kept as estimates. */
  public void clearRowCounts(TableName name, List<String> partitions) {
    updateBasicStatistics(
        name,
        partitions.stream()
            .map(partition -> new PartitionStatistics(partition, -1, -1, -1, true))
            .toList());
  }

  /**
   * Removes the row counts and the column statistics of partitions of a plain table. The table's
   * own column statistics are removed too, because they describe all partitions.
   */
  public void dropStatistics(TableSnapshot table, List<PartitionSnapshot> partitions) {
    TableName name = table.name();
    List<String> withStatistics =
        partitions.stream()
            .filter(partition ->
                partition.parameters().containsKey(StatisticsStore.ROW_COUNT_PARAMETER)
                    || partition.parameters().containsKey(StatisticsStore.ACCURACY_PARAMETER))
            .map(PartitionSnapshot::name)
            .toList();
    // The accuracy mark goes first, so that nobody answers a query from incomplete statistics.
    clearRowCounts(name, withStatistics);
    TableStore store = catalog.router().storeOf(name);
    if (table.isPartitioned()) {
      parallelCalls.forEach(partitions, each -> store.deleteStatistics(name, each.name()));
    }
    store.deleteStatistics(name, "");
  }

  private static Map<String, String> withBasicStatistics(
      Map<String, String> parameters, PartitionStatistics statistics) {
    boolean hasRowCount = statistics.rows() >= 0;
    String rowCountOrSize = Long.toString(hasRowCount ? statistics.rows() : statistics.bytes());
    boolean isUnchanged =
        !statistics.rowsChanged()
            && AccurateStatistics.of(parameters).isRowCountAccurate()
            && rowCountOrSize.equals(
                parameters.get(
                    hasRowCount
                        ? StatisticsStore.ROW_COUNT_PARAMETER
                        : StatisticsStore.TOTAL_SIZE_PARAMETER));
    Map<String, String> result = new HashMap<>(parameters);
    if (statistics.files() >= 0) {
      result.put(StatisticsStore.FILE_COUNT_PARAMETER, Long.toString(statistics.files()));
      result.put(StatisticsStore.TOTAL_SIZE_PARAMETER, Long.toString(statistics.bytes()));
    }
    if (statistics.rows() == PartitionStatistics.KEEP_ROW_COUNT) {
      return result;
    }
    if (hasRowCount && !isUnchanged) {
      result.put(StatisticsStore.ROW_COUNT_PARAMETER, rowCountOrSize);
      result.put(StatisticsStore.ACCURACY_PARAMETER, "{\"BASIC_STATS\":\"true\"}");
    } else if (!isUnchanged) {
      result.remove(StatisticsStore.ROW_COUNT_PARAMETER);
      result.remove(StatisticsStore.ACCURACY_PARAMETER);
    }
    return result;
  }

  /**
   * Updates column statistics after rows were added. If the partition has no other rows, the new
   * statistics replace the stored ones. Otherwise the new statistics are merged with the stored
   * ones. Stored statistics are left unchanged if they were already inaccurate before the write.
   * This method never changes the accuracy mark (the parameter {@code COLUMN_STATS_ACCURATE}).
   */
  public void updateColumnStatistics(TableSnapshot table, List<StatisticsDelta> changes) {
    Map<String, Map<String, ColumnSummary>> before = readStoredStatistics(table, changes);
    Map<String, Column> columns = new HashMap<>();
    table.columns().forEach(column -> columns.put(column.name(), column));
    List<ColumnStatistics> updates = new ArrayList<>();
    for (StatisticsDelta change : changes) {
      Map<String, ColumnSummary> old = before.getOrDefault(change.partition(), Map.of());
      List<ColumnStatisticsObj> objects = new ArrayList<>();
      change
          .addedRowStatistics()
          .forEach((name, added) -> {
            Column column = columns.get(name);
            ColumnSummary stored = old.get(name);
            if (column != null && (change.rowsBefore() == 0 || stored != null)) {
              objects.add(
                  HiveColumnStatistics.toHive(
                      column, stored == null ? added : stored.merge(added)));
            }
          });
      if (!objects.isEmpty()) {
        updates.add(toHiveStatistics(table.name(), change.partition(), objects));
      }
    }
    TableStore store = catalog.router().storeOf(table.name());
    int widest = updates.stream().mapToInt(ColumnStatistics::getStatsObjSize).max().orElse(1);
    for (var batch : Batches.of(updates, Math.max(1, COLUMN_STATISTICS_PER_CALL / widest))) {
      if (batch.size() == 1 || !store.tryStoreStatistics(table.name(), batch)) {
        parallelCalls.forEach(batch, each -> store.storeStatistics(table.name(), each));
      }
    }
    catalog.invalidate(table.name());
  }

  private Map<String, Map<String, ColumnSummary>> readStoredStatistics(
      TableSnapshot table, List<StatisticsDelta> changes) {
    Map<String, Long> rows = new HashMap<>();
    Set<String> columns = new TreeSet<>();
    for (StatisticsDelta change : changes) {
      if (change.rowsBefore() > 0 && !change.previouslyAccurateColumns().isEmpty()) {
        rows.put(change.partition(), change.rowsBefore());
        columns.addAll(change.previouslyAccurateColumns());
      }
    }
    if (rows.isEmpty()) {
      return Map.of();
    }
    Map<String, Map<String, ColumnSummary>> stored =
        statisticsStore.columnStatisticsByPartition(table, rows, List.copyOf(columns));
    changes.forEach(change ->
        stored.computeIfPresent(
            change.partition(),
            (partition, summaries) -> {
              summaries.keySet().retainAll(change.previouslyAccurateColumns());
              return summaries;
            }));
    return stored;
  }

  private static ColumnStatistics toHiveStatistics(
      TableName table, String partition, List<ColumnStatisticsObj> objects) {
    ColumnStatisticsDesc description =
        new ColumnStatisticsDesc(partition.isEmpty(), table.database(), table.table());
    if (!partition.isEmpty()) {
      description.setPartName(partition);
    }
    return new ColumnStatistics(description, objects);
  }
}
