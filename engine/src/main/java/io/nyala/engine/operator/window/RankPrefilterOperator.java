package io.nyala.engine.operator.window;

import io.nyala.engine.column.DecodedColumn;
import io.nyala.engine.hash.GroupTable;
import io.nyala.engine.memory.MemoryPool;
import io.nyala.engine.operator.Operator;
import io.nyala.engine.operator.OperatorContext;
import io.nyala.engine.operator.sort.RowOrder;
import io.nyala.spi.plan.PlanNode.RankPrefilter;
import io.nyala.spi.plan.SortKey;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.Selection;
import io.nyala.spi.vector.VectorBatch;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Drops a row if enough of the rows seen so far in its window partition sort before it (see {@link
 * RankPrefilter}). The operator holds no rows, and never spills. It gives up and passes all further
 * rows on if the partitions need too much memory, if memory is short, or if it drops few rows.
 */
public final class RankPrefilterOperator implements Operator {
  private static final long MAX_BYTES = 8 << 20;

  /** Limits each instance of the operator to 1/32 of the query's memory limit. */
  private static final int MEMORY_LIMIT_DIVISOR = 32;

  /**
   * After each interval of this many input rows, the operator gives up if it has kept more than
   * {@link #MAX_KEPT_FRACTION} of them.
   */
  private static final int CHECK_INTERVAL_ROWS = 1 << 20;

  private static final double MAX_KEPT_FRACTION = 0.9;

  /** The partitions that have been seen. {@code groupTable} is null without PARTITION BY. */
  private record Partitions(
      @Nullable GroupTable groupTable, SmallestSortPrefixes smallestPrefixes) {}

  private final MemoryPool memory;
  private final long maxBytes;
  private final int[] partitionColumns;
  private final int[] orderColumn;
  private final RowOrder order;

  /** Null after the operator has given up. */
  private @Nullable Partitions partitions;

  private int rowsSinceCheck;
  private int keptRowsSinceCheck;
  private @Nullable VectorBatch output;
  private boolean finishing;

  public RankPrefilterOperator(OperatorContext context, RankPrefilter node) {
    this.memory = context.memory();
    this.maxBytes = Math.min(MAX_BYTES, memory.effectiveLimit() / MEMORY_LIMIT_DIVISOR);
    this.partitionColumns = node.partitionKeys().stream().mapToInt(Integer::intValue).toArray();
    SortKey key = node.orderKey();
    this.orderColumn = new int[] {key.column()};
    this.order = new RowOrder(List.of(new SortKey(0, key.ascending(), key.nullsFirst())));
    List<DataType> keyTypes = node.partitionKeys().stream().map(node.outputTypes()::get).toList();
    this.partitions =
        new Partitions(
            keyTypes.isEmpty() ? null : GroupTable.create(keyTypes),
            new SmallestSortPrefixes(node.maxRank(), node.isDense()));
  }

  @Override
  public boolean needsInput() {
    return !finishing && output == null;
  }

  @Override
  public void addInput(VectorBatch batch) {
    Partitions seen = partitions;
    int count = batch.size();
    int[] partitionOfRow = seen == null ? null : tryFindPartitions(seen, batch);
    if (seen == null || partitionOfRow == null) {
      giveUp();
      output = Selection.loadAllColumns(batch);
      return;
    }
    long[] prefixes = new long[count];
    order.computePrefixes(DecodedColumn.of(batch, orderColumn), count, prefixes);
    int[] positions = new int[count];
    int kept = seen.smallestPrefixes().addAndSelect(partitionOfRow, prefixes, count, positions);
    if (kept > 0) {
      output =
          Selection.loadAllColumns(
              kept == count ? batch : Selection.selectRowsLazily(batch, positions, kept));
    }
    giveUpIfUseless(count, kept);
  }

  /** Returns the number of each row's partition, or null if there is no memory for them. */
  private int @Nullable [] tryFindPartitions(Partitions seen, VectorBatch batch) {
    int[] partitionOfRow = new int[batch.size()];
    GroupTable groupTable = seen.groupTable();
    if (groupTable != null) {
      DecodedColumn[] keys = DecodedColumn.of(batch, partitionColumns);
      long prefixBytes = seen.smallestPrefixes().bytesFor(groupTable.size());
      long growthBytes = groupTable.growthBytes(keys, batch.size());
      if (!tryReserve(groupTable.heapBytes() + growthBytes + prefixBytes)) {
        return null;
      }
      groupTable.findOrAddGroups(keys, batch.size(), partitionOfRow);
    }
    int partitionCount = groupTable == null ? 1 : groupTable.size();
    long tableBytes = groupTable == null ? 0 : groupTable.heapBytes();
    if (!tryReserve(tableBytes + seen.smallestPrefixes().bytesFor(partitionCount))) {
      return null;
    }
    seen.smallestPrefixes().ensurePartitions(partitionCount);
    return partitionOfRow;
  }

  private boolean tryReserve(long bytes) {
    return bytes <= maxBytes && !memory.isNearLimit() && memory.trySetReservedBytes(bytes);
  }

  private void giveUpIfUseless(int rows, int keptRows) {
    rowsSinceCheck += rows;
    keptRowsSinceCheck += keptRows;
    if (rowsSinceCheck >= CHECK_INTERVAL_ROWS) {
      if (keptRowsSinceCheck > MAX_KEPT_FRACTION * rowsSinceCheck) {
        giveUp();
      }
      rowsSinceCheck = 0;
      keptRowsSinceCheck = 0;
    }
  }

  private void giveUp() {
    if (partitions != null) {
      partitions = null;
      memory.setReservedBytes(0);
    }
  }

  @Override
  public long revocableBytes() {
    return memory.reservedBytes();
  }

  @Override
  public CompletableFuture<Void> startRevokingMemory() {
    giveUp();
    return NOT_BLOCKED;
  }

  @Override
  public @Nullable VectorBatch getOutput() {
    VectorBatch result = output;
    output = null;
    return result;
  }

  @Override
  public void finish() {
    finishing = true;
    giveUp();
  }

  @Override
  public boolean isFinished() {
    return finishing && output == null;
  }

  @Override
  public void close() {
    finishing = true;
    output = null;
    partitions = null;
  }
}
