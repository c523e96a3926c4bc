package io.nyala.engine.operator.aggregate;

import io.nyala.engine.column.DecodedColumn;
import io.nyala.engine.column.LongPages;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.Vector;

/**
 * Counts the distinct values of the lowest six bits of integers. The state of a group is one word
 * of a bitmap. The planner groups by the other bits to compute COUNT(DISTINCT).
 */
final class LowBitsAccumulator implements Accumulator {
  private final LongPages words = new LongPages();

  @Override
  public void ensureGroupCount(int groups) {
    words.ensureCapacity(groups);
  }

  @Override
  public void add(int[] groups, int count, DecodedColumn[] arguments) {
    DecodedColumn column = arguments[0];
    long[] values = ((LongVector) column.base()).values();
    for (int i = 0; i < count; i++) {
      if (!column.isNull(i)) {
        words.page(groups[i])[LongPages.offset(groups[i])] |= 1L << values[column.basePosition(i)];
      }
    }
  }

  @Override
  public void merge(int[] groups, int count, DecodedColumn[] state) {
    long[] values = ((LongVector) state[0].base()).values();
    for (int i = 0; i < count; i++) {
      words.page(groups[i])[LongPages.offset(groups[i])] |= values[state[0].basePosition(i)];
    }
  }

  @Override
  public Vector[] convertEachRowToPartialResult(Vector[] arguments, int count) {
    DecodedColumn column = DecodedColumn.of(arguments[0]);
    long[] values = ((LongVector) column.base()).values();
    long[] result = new long[count];
    for (int i = 0; i < count; i++) {
      result[i] = column.isNull(i) ? 0 : 1L << values[column.basePosition(i)];
    }
    return new Vector[] {new LongVector(count, null, result)};
  }

  @Override
  public Vector[] partialResults(int from, int count) {
    long[] result = new long[count];
    words.copyTo(from, result, count);
    return new Vector[] {new LongVector(count, null, result)};
  }

  @Override
  public Vector finalResults(int from, int count) {
    long[] result = new long[count];
    for (int i = 0; i < count; i++) {
      result[i] = Long.bitCount(words.get(from + i));
    }
    return new LongVector(count, null, result);
  }

  @Override
  public long growthBytes(DecodedColumn[] arguments, int groups, int count) {
    return words.growthBytes(groups + count);
  }

  @Override
  public long heapBytes() {
    return words.heapBytes();
  }
}
