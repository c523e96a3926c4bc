package io.nyala.storage.metastore.edit;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.metastore.cache.MetastoreCatalog;
import io.nyala.storage.metastore.statistics.AccurateStatistics;
import io.nyala.storage.metastore.statistics.StatisticsDelta;
import io.nyala.storage.metastore.statistics.StatisticsStore;
import io.nyala.storage.metastore.store.AlterOptions;
import io.nyala.storage.metastore.store.AlterOptions.TransactionalWrite;
import io.nyala.storage.partition.PartitionNames;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the statistics of transactional tables so that Hive treats them as estimates. To that end,
 * this class removes Hive's accuracy mark, the table or partition parameter COLUMN_STATS_ACCURATE.
 *
 * <p>The mark is removed because Hive answers {@code count(*)}, {@code min} and {@code max} from
 * statistics that have the mark, without reading the table. Hive would not notice if a concurrent
 * or an aborted write had made these statistics wrong. Thread-safe; blocks on the metastore.
 */
public final class AcidStatisticsWriter {
  private static final Logger LOG = LoggerFactory.getLogger(AcidStatisticsWriter.class);

  private final MetastoreCatalog catalog;
  private final StatisticsWriter statisticsWriter;

  public AcidStatisticsWriter(MetastoreCatalog catalog, StatisticsWriter statisticsWriter) {
    this.catalog = catalog;
    this.statisticsWriter = statisticsWriter;
  }

  /**
   * The numbers of rows, files and bytes that a statement has written to one partition, or to an
   * unpartitioned table.
   *
   * @param replacesStoredValues whether the counts replace the stored ones instead of being added
   *     to them
   * @param rows the number of inserted rows minus the number of deleted rows; empty if the rows
   *     were not counted
   */
  public record SizeChange(
      boolean replacesStoredValues, Optional<Long> rows, long files, long bytes) {}

  /**
   * Stores statistics and removes the accuracy mark. A failure to store column statistics is only
   * logged.
   *
   * @param partitions the size change of each partition, by partition name; the name is empty for
   *     an unpartitioned table
   */
  public void store(
      TableSnapshot table,
      Map<String, SizeChange> partitions,
      List<StatisticsDelta> columnStatistics,
      Optional<TransactionalWrite> writeIdentity) {
    try {
      if (!columnStatistics.isEmpty()) {
        // The mark is removed twice. The metastore accepts column statistics only if the mark is
        // absent, and storing them makes the metastore set the mark again for those columns.
        removeAccuracyMarkAndUpdateCounts(table, partitions, Optional.empty(), false);
        try {
          statisticsWriter.updateColumnStatistics(table, columnStatistics);
        } catch (NyalaException e) {
          LOG.warn("Cannot update the column statistics of {}: {}", table.name(), e.getMessage());
        }
      }
      removeAccuracyMarkAndUpdateCounts(table, partitions, writeIdentity, true);
    } finally {
      catalog.invalidate(table.name());
    }
  }

  /**
   * Removes the accuracy mark.
   *
   * @param storeCounts whether to also store row counts, file counts and sizes
   */
  private void removeAccuracyMarkAndUpdateCounts(
      TableSnapshot table,
      Map<String, SizeChange> partitions,
      Optional<TransactionalWrite> writeIdentity,
      boolean storeCounts) {
    EntryEditor entries = new EntryEditor(catalog);
    // A retry must not add the counts to the partitions of an earlier batch again.
    Set<String> remaining = new LinkedHashSet<>(partitions.keySet());
    List<String> keys = table.partitionColumns().stream().map(Column::name).toList();
    BiPredicate<String, Map<String, String>> edit =
        (name, parameters) -> {
          boolean wasMarked = parameters.remove(AccurateStatistics.PARAMETER_NAME) != null;
          SizeChange change = partitions.get(name);
          return (storeCounts && change != null && updateCounts(parameters, change))
              || wasMarked
              || writeIdentity.isPresent();
        };
    StatisticsWriter.runWithRetries(
        table.name(),
        () -> {
          if (table.isPartitioned()) {
            entries.alterPartitions(
                table.name(),
                remaining,
                writeIdentity,
                (name, partition) -> edit.test(name, partition.getParameters()),
                stored ->
                    stored.forEach(each ->
                        remaining.remove(PartitionNames.buildName(keys, each.getValues()))));
          } else {
            var unused =
                entries.alterTable(
                    table.name(),
                    new AlterOptions(AlterOptions.REPEATABLE, Set.of(), writeIdentity),
                    stored -> edit.test("", stored.getParameters()));
          }
        });
  }

  /** Returns whether a count has changed. */
  private static boolean updateCounts(Map<String, String> parameters, SizeChange change) {
    Map<String, String> before = new HashMap<>(parameters);
    boolean replace =
        change.replacesStoredValues()
            || "0".equals(parameters.get(StatisticsStore.FILE_COUNT_PARAMETER));
    change
        .rows()
        .ifPresent(
            rows -> replaceOrAdd(parameters, StatisticsStore.ROW_COUNT_PARAMETER, rows, replace));
    replaceOrAdd(parameters, StatisticsStore.FILE_COUNT_PARAMETER, change.files(), replace);
    replaceOrAdd(parameters, StatisticsStore.TOTAL_SIZE_PARAMETER, change.bytes(), replace);
    return !parameters.equals(before);
  }

  /**
   * Stores a count or size, or adds it to the stored value. If {@code replace} is false and the
   * stored value is unknown, the value stays unknown.
   */
  private static void replaceOrAdd(
      Map<String, String> parameters, String key, long amount, boolean replace) {
    String stored = replace ? "0" : parameters.getOrDefault(key, "");
    if (stored.matches("\\d{1,18}")) {
      parameters.put(key, Long.toString(Math.max(0, Long.parseLong(stored) + amount)));
    }
  }
}
