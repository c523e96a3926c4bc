package io.nyala.storage.orc.stream;

import io.nyala.spi.vector.Vector;
import io.nyala.storage.orc.stream.OrcColumnDecoder.RowIndexLookup;
import org.jspecify.annotations.Nullable;

/**
 * Decodes a top-level or child column of an ORC stripe by combining its PRESENT stream, which marks
 * the NULLs, with its non-NULL values. For the child of a list or map, positions refer to elements
 * instead of rows. Not thread-safe.
 */
final class NullableColumnDecoder {
  private static final int SKIP_BATCH_SIZE = 4096;

  private final @Nullable BitDecoder presentBits;
  private final ValueDecoder valueDecoder;
  private final @Nullable RowIndexLookup rowIndex;

  /**
   * Creates a decoder.
   *
   * @param presentBits decodes the PRESENT stream; null if the column has no NULLs
   * @param index looks up the stream positions of a row group; may be null if {@link #seek} is
   *     never called
   */
  NullableColumnDecoder(
      @Nullable BitDecoder presentBits, ValueDecoder values, @Nullable RowIndexLookup index) {
    this.presentBits = presentBits;
    this.valueDecoder = values;
    this.rowIndex = index;
  }

  Vector read(int count) {
    return read(count, count, null);
  }

  /**
   * Decodes values into a vector of {@code count} positions.
   *
   * @param nonNullCount number of positions at which the parent column is not NULL. ORC stores
   *     nothing in a child column for the positions at which the parent is NULL
   * @param parentNulls one flag per position, true where the parent column is NULL. The result is
   *     NULL at those positions too. The array itself is null if the parent column has no NULLs
   */
  Vector read(int count, int nonNullCount, boolean @Nullable [] parentNulls) {
    BitDecoder bits = presentBits;
    if (bits == null) {
      return valueDecoder.read(count, nonNullCount, parentNulls);
    }
    long[] present = bits.readWords(nonNullCount);
    int presentCount = BitDecoder.countOnes(present);
    if (presentCount == nonNullCount) {
      return valueDecoder.read(count, presentCount, parentNulls);
    }
    boolean[] nulls = BitDecoder.flagZeros(present, nonNullCount);
    return valueDecoder.read(
        count, presentCount, parentNulls == null ? nulls : mergeNulls(parentNulls, nulls));
  }

  private static boolean[] mergeNulls(boolean[] parentNulls, boolean[] nulls) {
    boolean[] merged = new boolean[parentNulls.length];
    int at = 0;
    for (int i = 0; i < merged.length; i++) {
      merged[i] = parentNulls[i] || nulls[at++];
    }
    return merged;
  }

  /**
   * Returns whether the decoder supports selective reads, which decode only chosen rows and are
   * cheaper than decoding all rows.
   */
  boolean supportsSelectiveRead() {
    return valueDecoder.supportsSelectiveRead(presentBits != null);
  }

  /**
   * Decodes some of the next {@code count} values. Supported only if {@link #supportsSelectiveRead}
   * is true.
   *
   * @param rows the positions to decode, in ascending order. Only the first {@code selectedCount}
   *     array elements are used
   * @return a vector of {@code selectedCount} positions
   */
  Vector read(int count, int[] rows, int selectedCount) {
    BitDecoder bits = presentBits;
    return valueDecoder.read(
        bits == null
            ? ValueSelection.of(count, rows, selectedCount)
            : ValueSelection.of(bits.readWords(count), rows, selectedCount));
  }

  void skip(long count) {
    BitDecoder bits = presentBits;
    long remaining = count;
    while (remaining > 0) {
      int stepCount = (int) Math.min(remaining, SKIP_BATCH_SIZE);
      valueDecoder.skip(bits == null ? stepCount : BitDecoder.countOnes(bits.readWords(stepCount)));
      remaining -= stepCount;
    }
  }

  /** Moves to the first value of a row group. */
  void seek(int group) {
    if (rowIndex == null) {
      throw new CorruptStreamException("a column has no row index");
    }
    RowIndexPositions positions = rowIndex.positions(group);
    if (presentBits != null) {
      presentBits.seek(positions);
    }
    valueDecoder.seek(positions);
    valueDecoder.seekChildren(group);
  }
}
