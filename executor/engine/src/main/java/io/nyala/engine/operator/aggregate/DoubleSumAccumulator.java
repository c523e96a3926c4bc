package io.nyala.engine.operator.aggregate;

import io.nyala.engine.column.DecodedColumn;
import io.nyala.engine.column.LongPages;
import io.nyala.spi.vector.DoubleVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.Vector;

/**
 * Computes SUM and AVG over doubles. AVG over integers also uses this class, which then adds the
 * integers as doubles.
 */
final class DoubleSumAccumulator implements Accumulator {
  private final boolean computesAverage;

  /** The sum of each group, stored as the raw bits of a double. */
  private final LongPages sumBits = new LongPages();

  private final LongPages counts = new LongPages();

  DoubleSumAccumulator(boolean computesAverage) {
    this.computesAverage = computesAverage;
  }

  @Override
  public void ensureGroupCount(int groups) {
    sumBits.ensureCapacity(groups);
    counts.ensureCapacity(groups);
  }

  @Override
  public void add(int[] groups, int count, DecodedColumn[] arguments) {
    DecodedColumn column = arguments[0];
    boolean[] nulls = column.nulls();
    int[] ids = column.ids();
    if (column.base() instanceof DoubleVector vector) {
      double[] values = vector.values();
      for (int i = 0; i < count; i++) {
        int p = ids == null ? i : ids[i];
        if (nulls == null || !nulls[p]) {
          addToGroup(groups[i], values[p], 1);
        }
      }
    } else {
      long[] values = ((LongVector) column.base()).values();
      for (int i = 0; i < count; i++) {
        int p = ids == null ? i : ids[i];
        // The processor cannot predict a branch on scattered NULLs.
        long rows = nulls != null && nulls[p] ? 0 : 1;
        addToGroup(groups[i], (double) (values[p] & -rows), rows);
      }
    }
  }

  @Override
  public void addToFirstGroup(int[] zeros, int count, DecodedColumn[] arguments) {
    DecodedColumn column = arguments[0];
    if (!(column.base() instanceof DoubleVector vector)) {
      add(zeros, count, arguments);
      return;
    }
    double sum = Double.longBitsToDouble(sumBits.get(0));
    int rows = 0;
    for (int i = 0; i < count; i++) {
      if (!column.isNull(i)) {
        sum += vector.values()[column.basePosition(i)];
        rows++;
      }
    }
    sumBits.set(0, Double.doubleToRawLongBits(sum));
    counts.add(0, rows);
  }

  private void addToGroup(int group, double value, long rows) {
    sumBits.set(
        group, Double.doubleToRawLongBits(Double.longBitsToDouble(sumBits.get(group)) + value));
    counts.add(group, rows);
  }

  @Override
  public void merge(int[] groups, int count, DecodedColumn[] state) {
    double[] sums = ((DoubleVector) state[0].base()).values();
    for (int i = 0; i < count; i++) {
      if (!state[0].isNull(i)) {
        long rows =
            computesAverage ? ((LongVector) state[1].base()).values()[state[1].basePosition(i)] : 1;
        addToGroup(groups[i], sums[state[0].basePosition(i)], rows);
      }
    }
  }

  @Override
  public Vector[] partialResults(int from, int count) {
    Vector sums = sumsAsVector(from, count);
    if (!computesAverage) {
      return new Vector[] {sums};
    }
    long[] rows = new long[count];
    counts.copyTo(from, rows, count);
    return new Vector[] {sums, new LongVector(count, null, rows)};
  }

  @Override
  public Vector[] convertEachRowToPartialResult(Vector[] arguments, int count) {
    DecodedColumn column = DecodedColumn.of(arguments[0]);
    if (!computesAverage && column.base() instanceof DoubleVector) {
      return arguments;
    }
    boolean[] nulls = column.nulls() == null ? null : new boolean[count];
    double[] values = new double[count];
    long[] rows = new long[count];
    for (int i = 0; i < count; i++) {
      if (nulls != null && column.isNull(i)) {
        nulls[i] = true;
        continue;
      }
      int p = column.basePosition(i);
      values[i] =
          column.base() instanceof DoubleVector doubles
              ? doubles.values()[p]
              : (double) ((LongVector) column.base()).values()[p];
      rows[i] = 1;
    }
    Vector sums = new DoubleVector(count, nulls, values);
    return computesAverage
        ? new Vector[] {sums, new LongVector(count, null, rows)}
        : new Vector[] {sums};
  }

  @Override
  public Vector finalResults(int from, int count) {
    DoubleVector sums = sumsAsVector(from, count);
    if (computesAverage) {
      for (int i = 0; i < count; i++) {
        sums.values()[i] /= counts.get(from + i);
      }
    }
    return sums;
  }

  private DoubleVector sumsAsVector(int from, int count) {
    double[] values = new double[count];
    for (int i = 0; i < count; i++) {
      values[i] = Double.longBitsToDouble(sumBits.get(from + i));
    }
    return new DoubleVector(count, EmptyGroups.nullFlagsOfEmptyGroups(counts, from, count), values);
  }

  /** Returns the additional heap bytes that the next batch of {@code count} rows may need. */
  @Override
  public long growthBytes(DecodedColumn[] arguments, int groups, int count) {
    return 2 * sumBits.growthBytes(groups + count);
  }

  /** Returns the heap bytes that this accumulator holds for all groups. */
  @Override
  public long heapBytes() {
    return sumBits.heapBytes() + counts.heapBytes();
  }
}
