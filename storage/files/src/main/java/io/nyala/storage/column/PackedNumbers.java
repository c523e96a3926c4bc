package io.nyala.storage.column;

import static java.util.Objects.requireNonNull;

import io.nyala.spi.vector.CompactLongArray;
import io.nyala.spi.vector.FlatVector;
import io.nyala.spi.vector.IntegerView;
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
  private final long maximum;
  private final CompactLongArray differences;
  private final boolean @Nullable [] nulls;

  private PackedNumbers(
      long minimum, long maximum, CompactLongArray differences, boolean @Nullable [] nulls) {
    this.minimum = minimum;
    this.maximum = maximum;
    this.differences = differences;
    this.nulls = nulls;
  }

  static PackedNumbers of(LongVector numbers) {
    boolean[] nulls = nullsIfAny(numbers);
    long[] values = nulls == null ? numbers.values() : replaceNulls(numbers);
    int size = numbers.size();
    long min = Long.MAX_VALUE;
    long max = Long.MIN_VALUE;
    for (int i = 0; i < size; i++) {
      min = Math.min(min, values[i]);
      max = Math.max(max, values[i]);
    }
    long range = size == 0 ? 0 : max - min;
    return new PackedNumbers(min, max, CompactLongArray.of(values, size, min, range), nulls);
  }

  /** Returns the NULL flags of a vector, or null if none of them is set. */
  static boolean @Nullable [] nullsIfAny(FlatVector vector) {
    boolean[] nulls = vector.nulls();
    for (int i = 0; nulls != null && i < vector.size(); i++) {
      if (nulls[i]) {
        return nulls;
      }
    }
    return null;
  }

  /** Returns the values with a real value in place of each NULL, so that NULLs widen no range. */
  private static long[] replaceNulls(LongVector numbers) {
    boolean[] nulls = requireNonNull(numbers.nulls());
    long[] values = Arrays.copyOf(numbers.values(), numbers.size());
    int first = 0;
    while (first < values.length && nulls[first]) {
      first++;
    }
    long replacement = first < values.length ? values[first] : 0;
    for (int i = 0; i < values.length; i++) {
      values[i] = nulls[i] ? replacement : values[i];
    }
    return values;
  }

  @Override
  public IntegerView undecoded(int from) {
    return new IntegerView(differences, minimum, minimum, maximum, nulls, from, null);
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
    return 48 + differences.heapBytes() + VectorSizes.of(nulls);
  }
}
