package io.nyala.engine.operator.aggregate;

import io.nyala.engine.column.DecodedColumn;
import io.nyala.engine.column.LongPages;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.Vector;

/** Computes MIN and MAX for the types whose values are stored as one long. */
final class LongMinMaxAccumulator implements Accumulator {
  private final boolean computesMax;
  private final LongPages values = new LongPages();

  /** For each group, 1 if the group has received a non-NULL value, and 0 otherwise. */
  private final LongPages hasValueFlags = new LongPages();

  LongMinMaxAccumulator(boolean computesMax) {
    this.computesMax = computesMax;
  }

  @Override
  public void ensureGroupCount(int groups) {
    values.ensureCapacity(groups);
    hasValueFlags.ensureCapacity(groups);
  }

  @Override
  public void add(int[] groups, int count, DecodedColumn[] arguments) {
    DecodedColumn column = arguments[0];
    long[] source = ((LongVector) column.base()).values();
    boolean[] nulls = column.nulls();
    int[] ids = column.ids();
    for (int i = 0; i < count; i++) {
      int p = ids == null ? i : ids[i];
      if (nulls == null || !nulls[p]) {
        int group = groups[i];
        long value = source[p];
        long currentValue = values.get(group);
        if (hasValueFlags.get(group) == 0
            || (computesMax ? value > currentValue : value < currentValue)) {
          values.set(group, value);
          hasValueFlags.set(group, 1);
        }
      }
    }
  }

  @Override
  public void addToFirstGroup(int[] zeros, int count, DecodedColumn[] arguments) {
    if (hasValueFlags.get(0) == 0) {
      add(zeros, count, arguments);
      return;
    }
    DecodedColumn column = arguments[0];
    long[] source = ((LongVector) column.base()).values();
    // Inverting all bits reverses the order.
    long inversion = computesMax ? 0 : -1;
    long best = values.get(0) ^ inversion;
    for (int i = 0; i < count; i++) {
      long value = source[column.basePosition(i)] ^ inversion;
      if (value > best && !column.isNull(i)) {
        best = value;
      }
    }
    values.set(0, best ^ inversion);
  }

  @Override
  public void merge(int[] groups, int count, DecodedColumn[] state) {
    add(groups, count, state);
  }

  /** Returns the arguments unchanged, because the partial result of a single row is its value. */
  @Override
  public Vector[] convertEachRowToPartialResult(Vector[] arguments, int count) {
    return arguments;
  }

  @Override
  public Vector finalResults(int from, int count) {
    long[] result = new long[count];
    values.copyTo(from, result, count);
    return new LongVector(
        count, EmptyGroups.nullFlagsOfEmptyGroups(hasValueFlags, from, count), result);
  }

  /** Returns the additional heap bytes that the next batch of {@code count} rows may need. */
  @Override
  public long growthBytes(DecodedColumn[] arguments, int groups, int count) {
    return 2 * values.growthBytes(groups + count);
  }

  /** Returns the heap bytes that this accumulator holds for all groups. */
  @Override
  public long heapBytes() {
    return values.heapBytes() + hasValueFlags.heapBytes();
  }
}
