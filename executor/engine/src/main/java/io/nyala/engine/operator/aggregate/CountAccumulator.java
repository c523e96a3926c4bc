package io.nyala.engine.operator.aggregate;

import io.nyala.engine.column.DecodedColumn;
import io.nyala.engine.column.LongPages;
import io.nyala.spi.vector.ConstantVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.Vector;
import java.util.Arrays;

/** Computes COUNT: the number of rows in which no argument is NULL. */
final class CountAccumulator implements Accumulator {
  private final LongPages counts = new LongPages();

  @Override
  public void ensureGroupCount(int groups) {
    counts.ensureCapacity(groups);
  }

  @Override
  public void add(int[] groups, int count, DecodedColumn[] arguments) {
    boolean hasNulls = false;
    for (DecodedColumn argument : arguments) {
      hasNulls |= argument.nulls() != null;
    }
    if (hasNulls) {
      addNonNull(groups, count, arguments);
      return;
    }
    long[] page = counts.onlyPage();
    if (page != null) {
      for (int i = 0; i < count; i++) {
        page[groups[i]]++;
      }
      return;
    }
    for (int i = 0; i < count; i++) {
      counts.add(groups[i], 1);
    }
  }

  @Override
  public void addToFirstGroup(int[] zeros, int count, DecodedColumn[] arguments) {
    if (arguments.length == 0 || (arguments.length == 1 && arguments[0].nulls() == null)) {
      counts.add(0, count);
    } else {
      addNonNull(zeros, count, arguments);
    }
  }

  private void addNonNull(int[] groups, int count, DecodedColumn[] arguments) {
    if (arguments.length == 1) {
      for (int i = 0; i < count; i++) {
        counts.add(groups[i], arguments[0].isNull(i) ? 0 : 1);
      }
      return;
    }
    for (int i = 0; i < count; i++) {
      boolean hasNoNullArgument = true;
      for (DecodedColumn argument : arguments) {
        hasNoNullArgument &= !argument.isNull(i);
      }
      if (hasNoNullArgument) {
        counts.add(groups[i], 1);
      }
    }
  }

  @Override
  public void merge(int[] groups, int count, DecodedColumn[] state) {
    long[] values = ((LongVector) state[0].base()).values();
    for (int i = 0; i < count; i++) {
      counts.add(groups[i], values[state[0].basePosition(i)]);
    }
  }

  @Override
  public Vector[] convertEachRowToPartialResult(Vector[] arguments, int count) {
    long[] rows = new long[count];
    Arrays.fill(rows, 1);
    boolean hasNulls = false;
    for (Vector argument : arguments) {
      DecodedColumn column = DecodedColumn.of(argument);
      for (int i = 0; column.nulls() != null && i < count; i++) {
        rows[i] = column.isNull(i) ? 0 : rows[i];
        hasNulls = true;
      }
    }
    return new Vector[] {
      hasNulls
          ? new LongVector(count, null, rows)
          : new ConstantVector(count, new LongVector(1, null, new long[] {1}))
    };
  }

  @Override
  public Vector finalResults(int from, int count) {
    long[] values = new long[count];
    counts.copyTo(from, values, count);
    return new LongVector(count, null, values);
  }

  /** Returns the additional heap bytes that the next batch of {@code count} rows may need. */
  @Override
  public long growthBytes(DecodedColumn[] arguments, int groups, int count) {
    return counts.growthBytes(groups + count);
  }

  /** Returns the heap bytes that this accumulator holds for all groups. */
  @Override
  public long heapBytes() {
    return counts.heapBytes();
  }
}
