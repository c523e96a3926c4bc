package io.nyala.storage.sink;

import io.nyala.spi.memory.MemoryContext;
import io.nyala.spi.source.BatchSink;
import io.nyala.spi.source.SinkReport;
import io.nyala.spi.source.SourceContext;
import io.nyala.spi.source.WriteSpec;
import io.nyala.spi.vector.VectorBatch;
import io.nyala.storage.format.ColumnView;
import io.nyala.storage.statistics.PerPartitionStatisticsGatherer;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Gathers statistics of the rows that it receives and writes nothing. Never blocks. */
final class StatisticsSink implements BatchSink {
  private final MemoryContext memory;
  private final DynamicPartitions partitions;
  private final PerPartitionStatisticsGatherer statisticsGatherers;

  /** Number of data columns, which come first in a batch. */
  private final int dataColumnCount;

  /** Number of dynamic partition columns, which follow the data columns. */
  private final int partitionColumnCount;

  StatisticsSink(WriteSpec write, SourceContext context) {
    this.memory = context.memory().createChild("statistics");
    this.partitions =
        new DynamicPartitions(
            write.staticPartition(), write.dynamicPartitionColumns(), write.maxPartitionsPerTask());
    this.statisticsGatherers =
        new PerPartitionStatisticsGatherer(write.columns(), write.statistics(), Long.MAX_VALUE);
    this.dataColumnCount = write.columns().size();
    this.partitionColumnCount = write.dynamicPartitionColumns().size();
  }

  @Override
  public CompletableFuture<Void> append(VectorBatch batch) {
    ColumnView[] columns = ColumnView.of(batch, 0, dataColumnCount);
    int[] partitionOf = new int[batch.size()];
    partitions.assignPartitionNumbers(
        ColumnView.of(batch, dataColumnCount, dataColumnCount + partitionColumnCount),
        batch.size(),
        partitionOf);
    RowsForFile.groupByFile(partitionOf, new int[batch.size()], 1, batch.size())
        .forEach(
            (partition, rows) ->
                statisticsGatherers.add(
                    partition.intValue(), columns, rows.rowNumbers(), rows.count()));
    memory.setReservedBytes(statisticsGatherers.retainedBytes());
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletableFuture<SinkReport> finish() {
    SinkReport report =
        new SinkReport(
            List.of(), statisticsGatherers.results(partitions::name, partitions::values));
    memory.close();
    return CompletableFuture.completedFuture(report);
  }

  @Override
  public void abort() {
    memory.close();
  }
}
