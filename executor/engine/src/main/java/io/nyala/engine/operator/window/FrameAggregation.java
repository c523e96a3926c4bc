package io.nyala.engine.operator.window;

import io.nyala.engine.column.DecodedColumn;
import io.nyala.engine.operator.aggregate.Accumulator;
import io.nyala.spi.plan.WindowCall;
import io.nyala.spi.vector.DictionaryVector;
import io.nyala.spi.vector.FlatVector;
import io.nyala.spi.vector.Vector;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Computes aggregates over window frames with a tree of partial results (Leis et al., "Efficient
 * Processing of Window Functions in Analytical SQL Queries", 2015). A tree node on level k holds
 * the partial result of {@code FANOUT^k} consecutive rows. So the result for a frame of n rows is
 * merged from O(log n) partial results. A position is the index of a row in sorted order. One tree
 * covers all partitions, which is correct because a frame never crosses a partition boundary. Rows
 * and partial results are merged in batches, not one by one.
 */
final class FrameAggregation {
  private static final int FANOUT = 16;

  private final SortedRows rows;
  private final WindowCall call;

  /** Creates accumulators, adds and merges values into them, and reserves their memory. */
  private final PartialResultBuilder partialResultBuilder;

  private final @Nullable BitSet includedRows;
  private final long callerHeldBytes;

  /**
   * Creates an aggregation over the given rows.
   *
   * @param includedRows positions whose rows are aggregated; null for all
   * @param callerHeldBytes bytes that the caller holds, which are added to every memory reservation
   */
  FrameAggregation(
      SortedRows rows,
      WindowCall call,
      PartialResultBuilder partialResultBuilder,
      @Nullable BitSet includedRows,
      long callerHeldBytes) {
    this.rows = rows;
    this.call = call;
    this.partialResultBuilder = partialResultBuilder;
    this.includedRows = includedRows;
    this.callerHeldBytes = callerHeldBytes;
  }

  /** Computes one result per partition. */
  WindowResult aggregateWholePartitions() {
    int size = rows.size();
    int[] partitions = new int[size];
    for (int i = 1; i < size; i++) {
      partitions[i] = partitions[i - 1] + (rows.partitionStart()[i] == i ? 1 : 0);
    }
    Accumulator result = partialResultBuilder.newAccumulator();
    int[] groups = new int[Math.min(size, PartialResultBuilder.ROWS_PER_BATCH)];
    for (int from = 0; from < size; from += PartialResultBuilder.ROWS_PER_BATCH) {
      int count = Math.min(PartialResultBuilder.ROWS_PER_BATCH, size - from);
      System.arraycopy(partitions, from, groups, 0, count);
      addRows(result, groups, from, count, partitions[from + count - 1] + 1, callerHeldBytes);
    }
    return new PerPartitionResult(result, partitions);
  }

  /**
   * The results of whole partitions. A result can be as large as its partition, for example a list
   * of all values. The most recently returned result is therefore cached. Consecutive batches from
   * the same partition share the cached result.
   */
  private static final class PerPartitionResult implements WindowResult {
    private final Accumulator results;
    private final int[] partitionIndexByPosition;
    private int cachedPartition = -1;
    private @Nullable FlatVector cachedResult;

    /**
     * Creates the result.
     *
     * @param partitionIndexByPosition for each position, the index of its partition
     */
    PerPartitionResult(Accumulator results, int[] partitionIndexByPosition) {
      this.results = results;
      this.partitionIndexByPosition = partitionIndexByPosition;
    }

    @Override
    public Vector values(int from, int count) {
      int first = partitionIndexByPosition[from];
      int last = partitionIndexByPosition[from + count - 1];
      FlatVector values = first == last && first == cachedPartition ? cachedResult : null;
      if (values == null) {
        values = (FlatVector) results.finalResults(first, last - first + 1);
      }
      cachedPartition = first == last ? first : -1;
      cachedResult = first == last ? values : null;
      int[] ids = new int[count];
      for (int i = 0; i < count; i++) {
        ids[i] = partitionIndexByPosition[from + i] - first;
      }
      return new DictionaryVector(count, values, ids);
    }

    @Override
    public long bytes() {
      FlatVector kept = cachedResult;
      return results.heapBytes()
          + (long) Integer.BYTES * partitionIndexByPosition.length
          + (kept == null ? 0 : kept.retainedBytes());
    }
  }

  private DecodedColumn[] decodeArguments(int from, int count) {
    return rows.decodeColumns(call.arguments(), from, count);
  }

  /**
   * Aggregates row {@code from + i} into the accumulator's group {@code groups[i]}, except rows
   * that are not in {@link #includedRows}.
   */
  private void addRows(
      Accumulator target, int[] groups, int from, int count, int groupCount, long heldBytes) {
    DecodedColumn[] arguments = decodeArguments(from, count);
    int kept = count;
    if (includedRows != null) {
      int[] positions = new int[count];
      kept = 0;
      for (int i = 0; i < count; i++) {
        if (includedRows.get(from + i)) {
          positions[kept] = i;
          groups[kept++] = groups[i];
        }
      }
      arguments = DecodedColumn.select(arguments, positions, kept);
    }
    partialResultBuilder.add(target, groups, kept, groupCount, arguments, heldBytes);
  }

  /**
   * Partial results of rows that belong to window frames but are not in memory. A long partition is
   * processed one part at a time. Its earlier rows have been dropped from memory, and its later
   * rows may be on disk.
   *
   * @param droppedRowsState partial result of the dropped rows, or null if no frame includes them.
   *     A frame includes the dropped rows only if it begins at the start of the partition, so
   *     either all frames include these rows or none does.
   * @param spilledRowsState partial result of the rows on disk, or null if no frame includes them
   * @param firstPositionWithSpilledRows the first position whose frame includes the rows on disk.
   *     The frames of all later positions include these rows too.
   */
  @SuppressWarnings(
      "ArrayRecordComponent") // Safe: equals, which compares arrays by identity, is never called on
  // this record.
  record PartialResultsOutsideMemory(
      DecodedColumn @Nullable [] droppedRowsState,
      DecodedColumn @Nullable [] spilledRowsState,
      int firstPositionWithSpilledRows) {
    static final PartialResultsOutsideMemory NONE = new PartialResultsOutsideMemory(null, null, 0);
  }

  /** Computes one result per position. */
  WindowResult aggregateFrames(FrameBounds frame) {
    return aggregateFrames(frame, 0, rows.size(), PartialResultsOutsideMemory.NONE);
  }

  /** Computes the results of the positions {@code from} (inclusive) to {@code to} (exclusive). */
  WindowResult aggregateFrames(
      FrameBounds frame, int from, int to, PartialResultsOutsideMemory outsideMemory) {
    List<DecodedColumn[]> levels = buildTreeLevels();
    long heldBytes = callerHeldBytes + levels.stream().mapToLong(PartialResultBuilder::bytes).sum();
    Accumulator result = partialResultBuilder.newAccumulator();
    int size = rows.size();
    DecodedColumn[] all = decodeArguments(0, size);
    heldBytes += PartialResultBuilder.bytes(all);
    partialResultBuilder.reserveTotalBytes(heldBytes + result.growthBytes(all, size, 0));
    result.ensureGroupCount(size);
    mergeIntoPositions(result, from, to, outsideMemory.droppedRowsState(), heldBytes);
    PendingMerges pendingMerges = new PendingMerges();
    for (int i = from; i < to; i++) {
      int start = frame.start()[i];
      int end = frame.end()[i];
      int level = 0;
      while (start < end) {
        boolean isTopLevel = level == levels.size();
        int stopLeft = isTopLevel ? end : Math.min(end, roundUpToFanout(start));
        int stopRight = isTopLevel ? end : Math.max(stopLeft, end - end % FANOUT);
        pendingMerges.add(level, i, start, stopLeft);
        pendingMerges.add(level, i, stopRight, end);
        start = stopLeft / FANOUT + (stopLeft % FANOUT == 0 ? 0 : 1);
        end = stopRight / FANOUT;
        level = isTopLevel ? level : level + 1;
        if (isTopLevel || stopLeft == stopRight) {
          break;
        }
      }
      if (pendingMerges.isFull() || i == to - 1) {
        pendingMerges.flush(result, all, levels, heldBytes, size);
      }
    }
    mergeIntoPositions(
        result,
        Math.max(from, outsideMemory.firstPositionWithSpilledRows()),
        to,
        outsideMemory.spilledRowsState(),
        heldBytes);
    return new WindowResult() {
      @Override
      public Vector values(int from, int count) {
        return result.finalResults(from, count);
      }

      @Override
      public long bytes() {
        return result.heapBytes();
      }
    };
  }

  /**
   * Merges the partial result {@code state}, unless it is null, into the result of each position
   * from {@code from} (inclusive) to {@code to} (exclusive).
   */
  private void mergeIntoPositions(
      Accumulator result, int from, int to, DecodedColumn @Nullable [] state, long heldBytes) {
    if (state == null) {
      return;
    }
    for (int next = from; next < to; next += PartialResultBuilder.ROWS_PER_BATCH) {
      int first = next;
      int count = Math.min(PartialResultBuilder.ROWS_PER_BATCH, to - next);
      int[] groups = new int[count];
      Arrays.setAll(groups, i -> first + i);
      partialResultBuilder.merge(
          result, groups, count, rows.size(), state, new int[count], heldBytes);
    }
  }

  private static int roundUpToFanout(int position) {
    return (position + FANOUT - 1) / FANOUT * FANOUT;
  }

  /**
   * Builds the tree of partial results. The rows themselves are level 0, so the returned list
   * starts with level 1.
   */
  private List<DecodedColumn[]> buildTreeLevels() {
    List<DecodedColumn[]> levels = new ArrayList<>();
    int below = rows.size();
    long heldBytes = callerHeldBytes;
    while (below > FANOUT) {
      int nodes = (below + FANOUT - 1) / FANOUT;
      Accumulator level = partialResultBuilder.newAccumulator();
      int[] groups = new int[Math.min(below, PartialResultBuilder.ROWS_PER_BATCH)];
      for (int from = 0; from < below; from += PartialResultBuilder.ROWS_PER_BATCH) {
        int count = Math.min(PartialResultBuilder.ROWS_PER_BATCH, below - from);
        for (int i = 0; i < count; i++) {
          groups[i] = (from + i) / FANOUT;
        }
        int groupCount = (from + count - 1) / FANOUT + 1;
        int firstOfChunk = from;
        if (levels.isEmpty()) {
          addRows(level, groups, from, count, groupCount, heldBytes);
        } else {
          int[] positions = new int[count];
          Arrays.setAll(positions, i -> firstOfChunk + i);
          DecodedColumn[] states = levels.get(levels.size() - 1);
          partialResultBuilder.merge(
              level, groups, count, groupCount, states, positions, heldBytes);
        }
      }
      DecodedColumn[] columns = PartialResultBuilder.exportPartialResults(level, nodes);
      heldBytes += PartialResultBuilder.bytes(columns);
      levels.add(columns);
      below = nodes;
    }
    return levels;
  }

  /**
   * A buffer of merges that are executed together. Each entry consists of a tree node and a
   * position; the node must be merged into the result of that position. On level 0, a node is a
   * single row.
   */
  private final class PendingMerges {
    private final List<IntList> targetPositionsByLevel = new ArrayList<>();
    private final List<IntList> nodesByLevel = new ArrayList<>();
    private int entryCount;

    void add(int level, int result, int from, int end) {
      while (targetPositionsByLevel.size() <= level) {
        targetPositionsByLevel.add(new IntList());
        nodesByLevel.add(new IntList());
      }
      for (int node = from; node < end; node++) {
        if (level == 0 && includedRows != null && !includedRows.get(node)) {
          continue;
        }
        targetPositionsByLevel.get(level).add(result);
        nodesByLevel.get(level).add(node);
        entryCount++;
      }
    }

    boolean isFull() {
      return entryCount >= PartialResultBuilder.ROWS_PER_BATCH;
    }

    void flush(
        Accumulator result,
        DecodedColumn[] arguments,
        List<DecodedColumn[]> levels,
        long heldBytes,
        int groups) {
      for (int level = 0; level < targetPositionsByLevel.size(); level++) {
        int count = targetPositionsByLevel.get(level).size;
        if (count == 0) {
          continue;
        }
        int[] targets = targetPositionsByLevel.get(level).elements;
        int[] sources = nodesByLevel.get(level).elements;
        if (level == 0) {
          DecodedColumn[] selected = DecodedColumn.select(arguments, sources, count);
          partialResultBuilder.add(result, targets, count, groups, selected, heldBytes);
        } else {
          partialResultBuilder.merge(
              result, targets, count, groups, levels.get(level - 1), sources, heldBytes);
        }
        targetPositionsByLevel.get(level).size = 0;
        nodesByLevel.get(level).size = 0;
      }
      entryCount = 0;
    }
  }

  /** A growing array of ints. */
  private static final class IntList {
    private int[] elements = new int[64];
    private int size;

    void add(int element) {
      if (size == elements.length) {
        elements = Arrays.copyOf(elements, size * 2);
      }
      elements[size++] = element;
    }
  }
}
