package io.nyala.engine.operator.exchange;

import io.nyala.engine.column.ColumnHash;
import io.nyala.engine.column.DecodedColumn;
import io.nyala.engine.column.PartitionedPositions;
import io.nyala.engine.exchange.OutputBuffer;
import io.nyala.engine.exchange.RowCoalescer;
import io.nyala.engine.expression.ColumnEvaluator;
import io.nyala.engine.operator.OperatorContext;
import io.nyala.engine.profile.Counter;
import io.nyala.engine.profile.OperatorStatistics;
import io.nyala.engine.skew.FrequentKeyRouter;
import io.nyala.engine.skew.KeyFrequencySampler;
import io.nyala.spi.plan.OutputRouting;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.VectorBatch;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the consumer (the downstream task) of each row and adds the row to the output buffer.
 * Each driver (parallel instance of a pipeline) has its own router.
 */
public final class RowRouter {
  private final OutputRouting routing;
  private final OutputBuffer buffer;
  private final int[] routingColumns;
  private final @Nullable ColumnEvaluator bucketHashEvaluator;
  private final int[] consumerByBucket;
  private final FrequentKeyRouter.@Nullable SamplingRouter frequentKeySampler;
  private final RowCoalescer coalescer;
  private final OperatorStatistics statistics;
  private final KeyFrequencySampler skewStatisticsSampler = new KeyFrequencySampler();

  /** The consumer that receives the next batch under ROUND_ROBIN routing. */
  private int nextConsumer;

  /**
   * Creates the router of one driver.
   *
   * @param limitBytes maximum total bytes of the input batches that the router holds back. The
   *     router holds rows back in order to send larger batches to each consumer.
   * @param bucketHashEvaluator computes Hive's bucket hash of the routing columns; null unless the
   *     routing kind is BUCKET
   * @param consumerByBucket the consumer of each bucket number modulo the array's length; if empty,
   *     buckets are assigned to consumers round-robin
   * @param frequentKeySampler detects skewed keys, so that HASH routing can spread their rows over
   *     several tasks; null if all rows of a key must go to one task
   */
  public RowRouter(
      OperatorContext context,
      OutputRouting routing,
      OutputBuffer buffer,
      long limitBytes,
      @Nullable ColumnEvaluator bucketHashEvaluator,
      int[] consumerByBucket,
      FrequentKeyRouter.@Nullable SamplingRouter frequentKeySampler) {
    this.frequentKeySampler = frequentKeySampler;
    this.consumerByBucket = consumerByBucket;
    this.bucketHashEvaluator = bucketHashEvaluator;
    this.routing = routing;
    this.statistics = context.statistics();
    this.buffer = buffer;
    this.routingColumns = routing.columns().stream().mapToInt(Integer::intValue).toArray();
    this.coalescer =
        new RowCoalescer(
            context.memory(),
            buffer.partitionCount(),
            context.batchRows(),
            limitBytes,
            createSender());
  }

  private RowCoalescer.Sender createSender() {
    return switch (routing.kind()) {
      case GATHER, HASH, BUCKET -> buffer::add;
      case BROADCAST -> (all, batch) -> buffer.addToAll(batch);
      case GRID_ROW, GRID_COLUMN -> new TaskGrid(routing, buffer);
      case ROUND_ROBIN ->
          (any, batch) -> {
            buffer.add(nextConsumer, batch);
            nextConsumer = (nextConsumer + 1) % buffer.partitionCount();
          };
      case SHARED, SCALED ->
          throw new IllegalArgumentException(
              "The routing " + routing.kind() + " has its own output operator");
    };
  }

  /** Routes the rows of a batch. The batch must not have lazy (not yet decoded) columns. */
  void route(VectorBatch batch) {
    int consumers = buffer.partitionCount();
    if (consumers == 1) {
      coalescer.add(batch);
      return;
    }
    switch (routing.kind()) {
      case GATHER, BROADCAST, GRID_ROW, GRID_COLUMN, ROUND_ROBIN, SHARED, SCALED ->
          coalescer.add(batch);
      case HASH -> {
        long[] hashes = new long[batch.size()];
        ColumnHash.hashRows(DecodedColumn.of(batch, routingColumns), batch.size(), hashes);
        statistics.add(
            Counter.FREQUENT_KEY_ROWS, skewStatisticsSampler.sample(hashes, batch.size()));
        coalescer.add(
            batch,
            frequentKeySampler == null
                ? PartitionedPositions.byHash(hashes, batch.size(), consumers)
                : PartitionedPositions.of(
                    frequentKeySampler.chooseConsumers(hashes, batch.size()),
                    batch.size(),
                    consumers));
      }
      case BUCKET -> {
        int[] consumersOfRows = computeBuckets(batch, Objects.requireNonNull(bucketHashEvaluator));
        for (int i = 0; i < consumersOfRows.length; i++) {
          int bucket = consumersOfRows[i];
          consumersOfRows[i] =
              consumerByBucket.length == 0
                  ? bucket % consumers
                  : consumerByBucket[bucket % consumerByBucket.length];
        }
        coalescer.add(batch, PartitionedPositions.of(consumersOfRows, batch.size(), consumers));
      }
    }
  }

  /** Sends all rows that the router has held back while it was forming larger batches. */
  void flush() {
    coalescer.flush();
  }

  /**
   * Computes the bucket numbers as Hive does: the hash with its sign bit cleared, modulo the number
   * of buckets.
   */
  private int[] computeBuckets(VectorBatch batch, ColumnEvaluator hash) {
    DecodedColumn hashes = DecodedColumn.of(hash.evaluate(batch));
    long[] values = ((LongVector) hashes.base()).values();
    int[] buckets = new int[batch.size()];
    for (int i = 0; i < buckets.length; i++) {
      buckets[i] =
          ((int) values[hashes.basePosition(i)] & Integer.MAX_VALUE)
              % routing.bucketOrReaderCount();
    }
    return buckets;
  }
}
