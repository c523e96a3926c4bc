package io.nyala.storage.metastore.statistics;

import io.nyala.storage.statistics.ColumnSummary;
import java.util.Map;
import java.util.Set;

/**
 * Column statistics of rows that were added to a partition.
 *
 * @param partition name of the partition; empty for an unpartitioned table
 * @param rowsBefore number of rows that were in the partition before the write and are still there
 * @param previouslyAccurateColumns names of the columns whose stored statistics were accurate for
 *     the existing rows
 * @param addedRowStatistics statistics of the new rows, by column name
 */
public record StatisticsDelta(
    String partition,
    long rowsBefore,
    Set<String> previouslyAccurateColumns,
    Map<String, ColumnSummary> addedRowStatistics) {
  public StatisticsDelta {
    previouslyAccurateColumns = Set.copyOf(previouslyAccurateColumns);
    addedRowStatistics = Map.copyOf(addedRowStatistics);
  }
}
