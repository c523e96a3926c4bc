package io.nyala.storage.statistics;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.source.GatheredStatistics;
import io.nyala.spi.source.StatisticsSpec;
import io.nyala.storage.format.ColumnView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/**
 * Gathers column statistics for each partition that one task writes. Once the gathered data exceeds
 * the memory limit, partitions that appear later get no statistics from this task. The gap is
 * detected when the results of all tasks are merged, because the merged statistics then cover fewer
 * rows than were written. Not thread-safe.
 */
public final class PerPartitionStatisticsGatherer {
  private final List<Column> columns;
  private final StatisticsSpec spec;
  private final long maxBytes;
  private final List<AllColumnsGatherer> gatherersByPartition = new ArrayList<>();
  private long heapBytes;
  private int[] scratchPositions = {};

  /**
   * Creates the gatherers.
   *
   * @param columns the columns of a batch, in order
   * @param maxBytes memory limit; once the gatherers use more heap than this, new partitions get no
   *     statistics
   */
  public PerPartitionStatisticsGatherer(List<Column> columns, StatisticsSpec spec, long maxBytes) {
    this.columns = spec.gathersColumnStatistics() ? columns : List.of();
    this.spec = spec;
    this.maxBytes = maxBytes;
  }

  /**
   * Adds rows of a partition. The first {@code count} elements of {@code rows} are the indexes of
   * these rows in the batch.
   */
  public void add(int partitionNumber, ColumnView[] batch, int[] rows, int count) {
    if (partitionNumber >= gatherersByPartition.size() && heapBytes > maxBytes) {
      return;
    }
    while (partitionNumber >= gatherersByPartition.size()) {
      AllColumnsGatherer created = new AllColumnsGatherer(columns, spec);
      gatherersByPartition.add(created);
      heapBytes += created.retainedBytes();
    }
    AllColumnsGatherer gatherer = gatherersByPartition.get(partitionNumber);
    heapBytes -= gatherer.retainedBytes();
    if (scratchPositions.length < count) {
      scratchPositions = new int[count];
    }
    gatherer.add(batch, rows, count, scratchPositions);
    heapBytes += gatherer.retainedBytes();
  }

  /** Returns the heap size of the gatherers, in bytes. */
  public long retainedBytes() {
    return heapBytes;
  }

  /**
   * Returns the statistics of each partition for which rows were added, in ascending order of
   * partition number.
   *
   * @param names maps a partition number, as passed to {@link #add}, to the partition's name
   * @param values maps a partition number to the values of the partition columns
   */
  public List<GatheredStatistics> results(
      IntFunction<String> names, IntFunction<List<String>> values) {
    List<GatheredStatistics> results = new ArrayList<>();
    for (int i = 0; i < gatherersByPartition.size(); i++) {
      AllColumnsGatherer rows = gatherersByPartition.get(i);
      if (rows.rowCount() > 0) {
        results.add(
            new GatheredStatistics(
                names.apply(i),
                values.apply(i),
                rows.rowCount(),
                HiveColumnStatistics.encode(rows.summaries()),
                rows.thetaSketches()));
      }
    }
    return results;
  }
}
