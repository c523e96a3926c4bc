package io.nyala.storage.parquet.page;

/**
 * Holds the decoders for the two Parquet encodings of byte strings whose lengths are delta-encoded:
 * DELTA_LENGTH_BYTE_ARRAY and DELTA_BYTE_ARRAY.
 */
final class DeltaStringDecoders {
  /**
   * Upper limit for the number of values in a page. No known writer reaches it. Arrays for all
   * values are allocated before the values are read, so a page that declares more values is
   * rejected.
   */
  private static final int MAX_VALUES_PER_PAGE = 1 << 24;

  private DeltaStringDecoders() {}

  private static int[] readLengths(PageCursor in) {
    DeltaIntegerDecoder values = new DeltaIntegerDecoder(in, true);
    if (values.valueCount() > MAX_VALUES_PER_PAGE) {
      throw new CorruptPageException(
          "a page has an invalid number of strings: " + values.valueCount());
    }
    int[] lengths = new int[values.valueCount()];
    long[] piece = new long[Math.min(lengths.length, 1024)];
    for (int from = 0; from < lengths.length; from += piece.length) {
      int stepCount = Math.min(piece.length, lengths.length - from);
      values.readLongs(piece, stepCount);
      for (int i = 0; i < stepCount; i++) {
        if (piece[i] < 0) {
          throw new CorruptPageException("a string has the invalid length " + piece[i]);
        }
        lengths[from + i] = (int) piece[i];
      }
    }
    return lengths;
  }

  /** Decodes DELTA_LENGTH_BYTE_ARRAY: all lengths, then all bytes. */
  static final class DeltaLengthDecoder extends PageValueDecoder {
    private final PageCursor in;
    private final int[] lengths;
    private int nextValueIndex;

    DeltaLengthDecoder(PageCursor in) {
      this.in = in;
      this.lengths = readLengths(in);
    }

    /**
     * Returns the total length of the next {@code count} values, after checking that their bytes
     * exist.
     */
    private int totalLength(int count) {
      if (count > lengths.length - nextValueIndex) {
        throw new CorruptPageException("the page ends too early");
      }
      long total = 0;
      for (int i = 0; i < count; i++) {
        total += lengths[nextValueIndex + i];
      }
      in.requireAvailable(total);
      return (int) total;
    }

    @Override
    void readBytes(ByteValues target, int count) {
      int total = totalLength(count);
      target.ensureCapacityFor(total);
      System.arraycopy(in.data, in.position, target.data, target.usedBytes, total);
      for (int i = 0; i < count; i++) {
        int length = lengths[nextValueIndex++];
        target.add(target.usedBytes, length);
        target.usedBytes += length;
      }
      in.position += total;
    }

    @Override
    void skip(int count) {
      in.position += totalLength(count);
      nextValueIndex += count;
    }
  }

  /**
   * Decodes DELTA_BYTE_ARRAY: each value is stored as a prefix length and a suffix. The prefix is
   * shared with the previous value. Before version 1.8, Parquet's Java library also shared prefixes
   * across pages (PARQUET-246). In such files, the first value of a page may take its prefix from
   * the last value of the previous page.
   */
  static final class SharedPrefixDecoder extends PageValueDecoder {
    private final int[] prefixLengths;
    private final DeltaLengthDecoder suffixes;
    private int nextValueIndex;
    private byte[] previousValue = new byte[0];
    private int previousLength;

    SharedPrefixDecoder(PageCursor in) {
      this.prefixLengths = readLengths(in);
      this.suffixes = new DeltaLengthDecoder(in);
    }

    /** Returns whether the first value shares a prefix with the last value of the previous page. */
    boolean continuesPreviousPage() {
      return nextValueIndex == 0 && prefixLengths.length > 0 && prefixLengths[0] > 0;
    }

    /**
     * Continues after the previous page, so that this page's first value can take its prefix from
     * the last value of that page.
     *
     * @param previousPage the decoder of the previous page; this method advances it to its end
     */
    void continueFrom(SharedPrefixDecoder previousPage) {
      previousPage.skip(previousPage.prefixLengths.length - previousPage.nextValueIndex);
      previousValue = previousPage.previousValue;
      previousLength = previousPage.previousLength;
    }

    @Override
    void readBytes(ByteValues target, int count) {
      if (count > prefixLengths.length - nextValueIndex) {
        throw new CorruptPageException("the page ends too early");
      }
      ByteValues suffixValues = new ByteValues(count);
      suffixes.readBytes(suffixValues, count);
      for (int i = 0; i < count; i++) {
        int prefixLength = prefixLengths[nextValueIndex++];
        if (prefixLength > previousLength) {
          throw new CorruptPageException(
              "a DELTA_BYTE_ARRAY value has a prefix of "
                  + prefixLength
                  + " bytes, but the previous value has only "
                  + previousLength
                  + " bytes");
        }
        int rest = suffixValues.lengths[i];
        target.ensureCapacityFor((long) prefixLength + rest);
        System.arraycopy(previousValue, 0, target.data, target.usedBytes, prefixLength);
        System.arraycopy(
            suffixValues.data,
            suffixValues.starts[i],
            target.data,
            target.usedBytes + prefixLength,
            rest);
        storePreviousValue(prefixLength, suffixValues, i);
        target.add(target.usedBytes, prefixLength + rest);
        target.usedBytes += prefixLength + rest;
      }
    }

    private void storePreviousValue(int prefixLength, ByteValues suffixValues, int i) {
      int rest = suffixValues.lengths[i];
      if (previousValue.length < prefixLength + rest) {
        previousValue =
            java.util.Arrays.copyOf(
                previousValue, Math.max(prefixLength + rest, 2 * previousValue.length));
      }
      System.arraycopy(
          suffixValues.data, suffixValues.starts[i], previousValue, prefixLength, rest);
      previousLength = prefixLength + rest;
    }

    @Override
    void skip(int count) {
      for (int rest = count; rest > 0; rest -= 1024) {
        int stepCount = Math.min(rest, 1024);
        readBytes(new ByteValues(stepCount), stepCount);
      }
    }
  }
}
