package io.nyala.storage.column;

import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.VectorSizes;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A page of integers that are stored as differences from the page's minimum, in one, two, four or
 * eight bytes each.
 */
final class PackedNumbers implements PackedPage {
  private final long minimum;
  private final CompactLongArray differences;
  private final boolean @Nullable [] nulls;

  private PackedNumbers(long minimum, CompactLongArray differences, boolean @Nullable [] nulls) {
    this.minimum = minimum;
    this.differences = differences;
    this.nulls = nulls;
  }

  static PackedNumbers of(LongVector numbers) {
    long[] values = numbers.values();
    int size = numbers.size();
    long min = Long.MAX_VALUE;
    long max = Long.MIN_VALUE;
    for (int i = 0; i < size; i++) {
      min = Math.min(min, values[i]);
      max = Math.max(max, values[i]);
    }
    long range = size == 0 ? 0 : max - min;
    return new PackedNumbers(min, CompactLongArray.of(values, size, min, range), numbers.nulls());
  }

  @Override
  public LongVector read(int from, int count) {
    long[] values = new long[count];
    differences.read(from, count, minimum, values);
    boolean[] rangeNulls = nulls == null ? null : Arrays.copyOfRange(nulls, from, from + count);
    return new LongVector(count, rangeNulls, values);
  }

  @Override
  public LongVector read(int from, int[] rows, int selectedCount) {
    long[] values = new long[selectedCount];
    differences.read(from, rows, selectedCount, minimum, values);
    return new LongVector(selectedCount, selectNulls(nulls, from, rows, selectedCount), values);
  }

  static boolean @Nullable [] selectNulls(
      boolean @Nullable [] nulls, int from, int[] rows, int selectedCount) {
    if (nulls == null) {
      return null;
    }
    boolean[] selected = new boolean[selectedCount];
    for (int i = 0; i < selectedCount; i++) {
      selected[i] = nulls[from + rows[i]];
    }
    return selected;
  }

  @Override
  public long bytes() {
    return 40 + differences.heapBytes() + VectorSizes.of(nulls);
  }
}
