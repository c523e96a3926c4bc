package io.nyala.engine.operator.sort;

import io.nyala.engine.column.DecodedColumn;
import io.nyala.engine.column.RowStore;
import io.nyala.engine.operator.OperatorContext;
import io.nyala.engine.operator.SpillingOperator;
import io.nyala.engine.spill.SpillArea;
import io.nyala.engine.spill.SpillBatches;
import io.nyala.engine.spill.SpillFile;
import io.nyala.spi.plan.SortKey;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.VectorBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Sorts its whole input. It sorts in memory if the rows fit. Otherwise it writes sorted runs to
 * disk and merges them at the end. Equal rows keep their order.
 */
public final class SortOperator extends SpillingOperator {
  /** Largest number of runs that are merged at once. Fewer are merged if memory is short. */
  private static final int MAX_FAN_IN = 64;

  private final OperatorContext context;
  private final List<DataType> types;
  private final RowOrder order;
  private final int[] allColumnIndexes;
  private final List<SpillFile> runs = new ArrayList<>();

  private @Nullable RowStore rows;

  /** The row numbers in sorted order. Set when the input ends, unless rows were spilled. */
  private int @Nullable [] sortedRows;

  private int emittedRowCount;
  private @Nullable StreamMerger merger;
  private @Nullable IntermediateMerge intermediateMerge;

  public SortOperator(OperatorContext context, List<DataType> types, List<SortKey> keys) {
    super(context.memory());
    this.context = context;
    this.types = types;
    this.order = new RowOrder(keys);
    this.allColumnIndexes = IntStream.range(0, types.size()).toArray();
    this.rows = new RowStore(types);
  }

  @Override
  protected boolean isCollecting() {
    return rows != null;
  }

  @Override
  protected boolean tryAdd(VectorBatch batch) {
    RowStore store = rows;
    if (store == null) {
      return true;
    }
    DecodedColumn[] columns = DecodedColumn.of(batch, allColumnIndexes);
    int size = store.size() + batch.size();
    // Also reserve the memory for sorting now, so that the rows can still be sorted and spilled
    // when memory is short.
    if (!reserveUnlessSpillNeeded(
        store.heapBytes()
            + store.growthBytes(columns, batch.size())
            + RowOrder.bytesNeededToSort(size))) {
      return false;
    }
    store.append(columns, null, batch.size());
    context.memory().setReservedBytes(store.heapBytes() + RowOrder.bytesNeededToSort(size));
    return true;
  }

  /** Returns the bytes that spilling the collected rows could free. */
  @Override
  public long revocableBytes() {
    RowStore store = rows;
    boolean canSpill =
        context.spillArea() != null
            && merger == null
            && intermediateMerge == null
            && sortedRows == null
            && !isWritingToDisk();
    return canSpill && store != null && store.size() > 0
        ? store.heapBytes() + RowOrder.bytesNeededToSort(store.size())
        : 0;
  }

  /** Starts to free memory by writing the collected rows to disk as one sorted run. */
  @Override
  public CompletableFuture<Void> startRevokingMemory() {
    RowStore store = rows;
    SpillArea spill = context.spillArea();
    if (store == null || spill == null) {
      return NOT_BLOCKED;
    }
    int[] sortedOrder = order.sort(store, context.cancellation());
    SpillFile run = spill.createFile(context.statistics(), context.cancellation());
    runs.add(run);
    return registerSpillWrite(
        run.write(SpillBatches.of(store, sortedOrder, 0, sortedOrder.length)));
  }

  @Override
  protected void onWriteFinished() {
    if (intermediateMerge == null) {
      rows = new RowStore(types);
      context.memory().setReservedBytes(0);
    }
  }

  /** Handles the end of the input: sorts the rows in memory, or merges the spilled runs. */
  @Override
  protected void onInputEnded() {
    RowStore store = rows;
    if (store == null || intermediateMerge != null) {
      return;
    }
    if (runs.isEmpty()) {
      sortedRows = order.sort(store, context.cancellation());
    } else if (store.size() > 0) {
      var unused = startRevokingMemory(); // onInputEnded() is called again after the write
    } else {
      mergeRuns();
    }
  }

  /**
   * Starts a merge. If all runs can be merged at once, this is the final merge. Otherwise the
   * oldest runs are merged into one longer run.
   */
  private void mergeRuns() {
    long largest = runs.stream().mapToLong(SpillFile::largestBatchBytes).max().orElse(1);
    // Each run needs memory for five batches: two that are read ahead from disk, two in the merger,
    // and one for a temporary copy in the merger. The merge uses at most a quarter of the memory
    // limit.
    long maxRunsInMemory = context.memory().effectiveLimit() / 4 / Math.max(1, 5 * largest);
    int fanIn = (int) Math.max(2, Math.min(MAX_FAN_IN, maxRunsInMemory));
    List<SpillFile> runsToMerge = runs.subList(0, Math.min(fanIn, runs.size()));
    long readAhead = runsToMerge.stream().mapToLong(SpillFile::largestBatchBytes).sum();
    context.memory().setReservedBytes(2 * readAhead);
    List<SortedStream> streams =
        runsToMerge.stream().map(run -> SortedStream.of(run.reader())).toList();
    StreamMerger runMerger = new StreamMerger(context, streams, types, order, readAhead);
    SpillArea spill = context.spillArea();
    if (runsToMerge.size() == runs.size() || spill == null) {
      merger = runMerger;
    } else {
      intermediateMerge =
          new IntermediateMerge(
              runMerger,
              spill.createFile(context.statistics(), context.cancellation()),
              runsToMerge.size());
    }
  }

  /**
   * A merge of several runs into one longer run. The oldest runs are merged, and the new run
   * replaces them at the front of {@link #runs}. The runs thus stay in input order. A merge takes
   * equal rows from the earlier run first, so the sort remains stable.
   */
  private record IntermediateMerge(StreamMerger source, SpillFile target, int inputRunCount) {}

  /**
   * Writes the next batch of an intermediate merge to its target file. When that merge is complete,
   * starts the next merge.
   */
  private void continueIntermediateMerge(IntermediateMerge run) {
    VectorBatch batch = run.source().nextOutputBatch();
    if (batch != null) {
      var unused = registerSpillWrite(run.target().write(SpillBatches.of(batch)));
    } else if (run.source().isFinished()) {
      intermediateMerge = null;
      run.source().close();
      List<SpillFile> mergedRuns = runs.subList(0, run.inputRunCount());
      mergedRuns.forEach(SpillFile::close);
      mergedRuns.clear();
      runs.add(0, run.target());
      mergeRuns();
    }
  }

  @Override
  public CompletableFuture<Void> blocked() {
    if (isWritingToDisk()) {
      return super.blocked();
    }
    IntermediateMerge activeMerge = intermediateMerge;
    StreamMerger activeMerger = activeMerge == null ? merger : activeMerge.source();
    return activeMerger == null ? NOT_BLOCKED : activeMerger.blocked();
  }

  @Override
  protected @Nullable VectorBatch nextOutputBatch() {
    IntermediateMerge activeMerge = intermediateMerge;
    if (activeMerge != null) {
      continueIntermediateMerge(activeMerge);
      return null;
    }
    StreamMerger activeMerger = merger;
    if (activeMerger != null) {
      return activeMerger.nextOutputBatch();
    }
    RowStore store = rows;
    int[] sortedOrder = sortedRows;
    if (store == null || sortedOrder == null || emittedRowCount == sortedOrder.length) {
      return null;
    }
    int[] part = context.chooseOutputRows(store, sortedOrder, emittedRowCount, sortedOrder.length);
    emittedRowCount += part.length;
    long heldBytes = store.heapBytes() + 4L * sortedOrder.length;
    context.memory().setReservedBytes(heldBytes + store.gatherResultBytes(part, part.length));
    VectorBatch batch = store.gather(part, part.length);
    // Releases the reservation for the batch, which the caller accounts for.
    context.memory().setReservedBytes(heldBytes);
    return batch;
  }

  @Override
  public boolean isFinished() {
    int[] sortedOrder = sortedRows;
    StreamMerger activeMerger = merger;
    return rows == null
        || (sortedOrder != null && emittedRowCount == sortedOrder.length)
        || (activeMerger != null && activeMerger.isFinished());
  }

  @Override
  protected void releaseResources() {
    rows = null;
    sortedRows = null;
    StreamMerger activeMerger = merger;
    merger = null;
    if (activeMerger != null) {
      activeMerger.close();
    }
    IntermediateMerge activeMerge = intermediateMerge;
    intermediateMerge = null;
    if (activeMerge != null) {
      activeMerge.source().close();
      activeMerge.target().close();
    }
    runs.forEach(SpillFile::close);
    runs.clear();
  }
}
