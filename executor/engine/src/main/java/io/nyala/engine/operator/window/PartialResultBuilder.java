package io.nyala.engine.operator.window;

import io.nyala.engine.column.DecodedColumn;
import io.nyala.engine.operator.aggregate.Accumulator;
import io.nyala.engine.operator.aggregate.Accumulators;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.plan.AggregateCall;
import io.nyala.spi.plan.WindowCall;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.vector.Vector;
import java.util.OptionalInt;
import java.util.function.LongConsumer;

/**
 * Creates and fills the partial results (intermediate states) of one aggregate function, a batch at
 * a time. An accumulator holds one partial result per group number. Memory is reserved before it is
 * allocated.
 */
final class PartialResultBuilder {
  /**
   * The number of rows or partial results that callers should pass to one call of {@link #add} or
   * {@link #merge}.
   */
  static final int ROWS_PER_BATCH = 8192;

  private final WindowCall call;
  private final CancellationToken cancellation;
  private final LongConsumer memoryReserver;

  /**
   * Creates a builder for one call of a window function.
   *
   * @param memoryReserver reserves memory; it is called with the total number of bytes that the
   *     function is about to hold
   */
  PartialResultBuilder(
      WindowCall call, CancellationToken cancellation, LongConsumer memoryReserver) {
    this.call = call;
    this.cancellation = cancellation;
    this.memoryReserver = memoryReserver;
  }

  Accumulator newAccumulator() {
    return Accumulators.create(
        new AggregateCall(
            call.function(),
            call.arguments(),
            call.argumentTypes(),
            false,
            OptionalInt.empty(),
            call.type(),
            ""));
  }

  void reserveTotalBytes(long bytes) {
    memoryReserver.accept(bytes);
  }

  /**
   * Aggregates row {@code i} of the arguments into the group {@code groups[i]} of {@code target}.
   *
   * @param otherBytes bytes to keep reserved in addition to the size of the target
   */
  void add(
      Accumulator target,
      int[] groups,
      int count,
      int groupCount,
      DecodedColumn[] arguments,
      long otherBytes) {
    cancellation.check();
    memoryReserver.accept(
        otherBytes + target.heapBytes() + target.growthBytes(arguments, groupCount, count));
    target.ensureGroupCount(groupCount);
    try {
      target.add(groups, count, arguments);
    } catch (NyalaException e) {
      throw e.withOrigin(call.origin());
    }
    memoryReserver.accept(otherBytes + target.heapBytes());
  }

  /**
   * Merges the partial result at index {@code positions[i]} of {@code states} into the group {@code
   * groups[i]} of {@code target}. The other parameters are the same as for {@link #add}.
   */
  void merge(
      Accumulator target,
      int[] groups,
      int count,
      int groupCount,
      DecodedColumn[] states,
      int[] positions,
      long otherBytes) {
    DecodedColumn[] selected = DecodedColumn.select(states, positions, count);
    cancellation.check();
    memoryReserver.accept(
        otherBytes + target.heapBytes() + target.growthBytes(selected, groupCount, count));
    target.ensureGroupCount(groupCount);
    target.merge(groups, count, selected);
  }

  /**
   * Returns the partial results of groups 0 to {@code count - 1}, as columns that another
   * accumulator can merge.
   */
  static DecodedColumn[] exportPartialResults(Accumulator accumulator, int count) {
    Vector[] state = accumulator.partialResults(0, count);
    DecodedColumn[] columns = new DecodedColumn[state.length];
    for (int i = 0; i < state.length; i++) {
      columns[i] = DecodedColumn.of(state[i]);
    }
    return columns;
  }

  static long bytes(DecodedColumn[] columns) {
    long bytes = 0;
    for (DecodedColumn column : columns) {
      bytes += column.base().retainedBytes();
    }
    return bytes;
  }
}
