package io.nyala.engine.operator.sort;

import io.nyala.engine.column.CopiedRowSize;
import io.nyala.engine.column.DecodedColumn;
import io.nyala.engine.column.RowStore;
import io.nyala.engine.operator.Operator;
import io.nyala.engine.operator.OperatorContext;
import io.nyala.spi.plan.SortKey;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.Selection;
import io.nyala.spi.vector.VectorBatch;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Returns the first N rows in sorted order. The operator collects up to about twice N rows and then
 * drops all but the first N. From then on it only accepts rows that come before the Nth row found
 * so far (the cutoff).
 */
public final class TopNOperator implements Operator {
  /**
   * Largest N for which this operator should be used. The operator cannot spill to disk. For a
   * larger N, use {@link SortOperator}, which can spill.
   */
  public static final long MAX_LIMIT = 100_000;

  private final OperatorContext context;
  private final RowOrder order;
  private final boolean hasSortKeys;
  private final List<DataType> types;
  private final int[] allColumnIndexes;
  private final int limit;
  private @Nullable RowStore rows;

  /**
   * The index in {@link #rows} of the Nth row found so far, or -1 if the operator has not dropped
   * any rows yet.
   */
  private int cutoffRow = -1;

  /** The first sort key of the cutoff row, as an order-preserving long (see {@link RowOrder}). */
  private long cutoffPrefix;

  private int @Nullable [] sortedRows;
  private int emittedRowCount;

  public TopNOperator(
      OperatorContext context, List<DataType> types, List<SortKey> keys, long limit) {
    this.context = context;
    this.order = new RowOrder(keys);
    this.hasSortKeys = !keys.isEmpty();
    this.types = types;
    this.allColumnIndexes = IntStream.range(0, types.size()).toArray();
    this.limit = (int) Math.min(limit, Integer.MAX_VALUE / 4);
    this.rows = new RowStore(types);
  }

  @Override
  public boolean needsInput() {
    return sortedRows == null && rows != null && limit > 0;
  }

  @Override
  public void addInput(VectorBatch batch) {
    int maxRows = CopiedRowSize.maxRowsPerCopy(batch, context.memory());
    for (int from = 0; from < batch.size(); from += maxRows) {
      add(Selection.selectRange(batch, from, Math.min(maxRows, batch.size() - from)));
    }
  }

  private void add(VectorBatch batch) {
    RowStore store = rows;
    if (store == null) {
      return;
    }
    DecodedColumn[] columns = DecodedColumn.of(batch, allColumnIndexes);
    int size = batch.size();
    int[] positions = null;
    if (cutoffRow >= 0) {
      positions = new int[size];
      size = findRowsBeforeCutoff(store, columns, size, positions);
      if (size == 0) {
        return;
      }
    }
    context.memory().setReservedBytes(store.heapBytes() + store.growthBytes(columns, batch.size()));
    store.append(columns, positions, size);
    if (store.size() >= 2L * limit + 4L * context.batchRows()) {
      store = keepFirstRows(store);
      rows = store;
    }
    context.memory().setReservedBytes(store.heapBytes());
  }

  /**
   * Finds the rows that come before the cutoff row. Writes their indexes in the batch to {@code
   * positions}, and returns how many rows were found.
   */
  private int findRowsBeforeCutoff(
      RowStore store, DecodedColumn[] columns, int size, int[] positions) {
    if (!hasSortKeys) {
      return 0;
    }
    long[] prefixes = new long[size];
    order.computePrefixes(columns, size, prefixes);
    int kept = 0;
    for (int i = 0; i < size; i++) {
      if (prefixes[i] < cutoffPrefix
          || (prefixes[i] == cutoffPrefix && order.compare(store, cutoffRow, columns, i) > 0)) {
        positions[kept++] = i;
      }
    }
    return kept;
  }

  private RowStore keepFirstRows(RowStore store) {
    context
        .memory()
        .setReservedBytes(2 * store.heapBytes() + RowOrder.bytesNeededToSort(store.size()));
    int[] all = order.sort(store, context.cancellation());
    RowStore firstRows = new RowStore(types);
    for (int from = 0; from < limit; from += context.batchRows()) {
      int part = Math.min(context.batchRows(), limit - from);
      VectorBatch batch = store.gather(Arrays.copyOfRange(all, from, from + part), part);
      DecodedColumn[] columns = DecodedColumn.of(batch, allColumnIndexes);
      firstRows.append(columns, null, part);
      if (hasSortKeys && from + part == limit) {
        long[] prefixes = new long[part];
        order.computePrefixes(columns, part, prefixes);
        cutoffPrefix = prefixes[part - 1];
      }
    }
    cutoffRow = limit - 1;
    return firstRows;
  }

  @Override
  public void finish() {
    RowStore store = rows;
    if (sortedRows == null && store != null) {
      context
          .memory()
          .setReservedBytes(store.heapBytes() + RowOrder.bytesNeededToSort(store.size()));
      sortedRows = order.sort(store, context.cancellation());
    }
  }

  @Override
  public @Nullable VectorBatch getOutput() {
    RowStore store = rows;
    int[] inOrder = sortedRows;
    if (store == null || inOrder == null) {
      return null;
    }
    int end = Math.min(limit, inOrder.length);
    if (emittedRowCount == end) {
      return null;
    }
    int[] part = context.chooseOutputRows(store, inOrder, emittedRowCount, end);
    emittedRowCount += part.length;
    long heldBytes = store.heapBytes() + 4L * inOrder.length;
    context.memory().setReservedBytes(heldBytes + store.gatherResultBytes(part, part.length));
    VectorBatch batch = store.gather(part, part.length);
    // Releases the reservation for the batch, which the caller accounts for.
    context.memory().setReservedBytes(heldBytes);
    return batch;
  }

  @Override
  public boolean isFinished() {
    int[] inOrder = sortedRows;
    return rows == null
        || limit == 0
        || (inOrder != null && emittedRowCount == Math.min(limit, inOrder.length));
  }

  @Override
  public void close() {
    rows = null;
    sortedRows = null;
  }
}
