package io.nyala.storage.column;

import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorSizes;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A page of integers that are stored as differences from the page's minimum, in one, two, four or
 * eight bytes each.
 */
final class PackedNumbers implements PackedPage {
  private final long minimum;
  private final SmallNumbers differences;
  private final boolean @Nullable [] nulls;

  private PackedNumbers(long minimum, SmallNumbers differences, boolean @Nullable [] nulls) {
    this.minimum = minimum;
    this.differences = differences;
    this.nulls = nulls;
  }

  static PackedNumbers of(LongVector numbers) {
    long[] values = numbers.values();
    int size = numbers.size();
    long least = Long.MAX_VALUE;
    long most = Long.MIN_VALUE;
    for (int i = 0; i < size; i++) {
      least = Math.min(least, values[i]);
      most = Math.max(most, values[i]);
    }
    long range = size == 0 ? 0 : most - least;
    return new PackedNumbers(least, SmallNumbers.of(values, size, least, range), numbers.nulls());
  }

  @Override
  public Vector read(int from, int count) {
    long[] values = new long[count];
    differences.read(from, count, minimum, values);
    boolean[] ownNulls = nulls == null ? null : Arrays.copyOfRange(nulls, from, from + count);
    return new LongVector(count, ownNulls, values);
  }

  @Override
  public Vector read(int from, int[] rows, int wanted) {
    long[] values = new long[wanted];
    differences.read(from, rows, wanted, minimum, values);
    return new LongVector(wanted, selectNulls(nulls, from, rows, wanted), values);
  }

  static boolean @Nullable [] selectNulls(
      boolean @Nullable [] nulls, int from, int[] rows, int wanted) {
    if (nulls == null) {
      return null;
    }
    boolean[] selected = new boolean[wanted];
    for (int i = 0; i < wanted; i++) {
      selected[i] = nulls[from + rows[i]];
    }
    return selected;
  }

  @Override
  public long bytes() {
    return 40 + differences.bytes() + VectorSizes.of(nulls);
  }
}
