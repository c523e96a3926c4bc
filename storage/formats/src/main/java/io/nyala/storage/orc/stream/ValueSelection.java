package io.nyala.storage.orc.stream;

import org.jspecify.annotations.Nullable;

/**
 * The values that a selective read needs from a stream. A stream has no values for NULL rows.
 *
 * @param valueCount the number of values that the read consumes
 * @param indexes the values to decode, in ascending order; the array may be longer
 * @param selectedValueCount the number of values to decode
 * @param rowCount the number of selected rows, including those with NULL
 * @param nulls one flag per selected row; null if no selected row is NULL
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record ValueSelection(
    int valueCount,
    int[] indexes,
    int selectedValueCount,
    int rowCount,
    boolean @Nullable [] nulls) {

  /** Selects among {@code count} rows without NULLs. */
  static ValueSelection of(int count, int[] rows, int rowCount) {
    return new ValueSelection(count, rows, rowCount, rowCount, null);
  }

  /**
   * Selects among rows that may be NULL.
   *
   * @param present a result of {@link BitDecoder#readWords}, with a 1 for each row with a value
   */
  static ValueSelection of(long[] present, int[] rows, int rowCount) {
    int[] valuesBeforeWord = new int[present.length];
    int valueCount = 0;
    for (int word = 0; word < present.length; word++) {
      valuesBeforeWord[word] = valueCount;
      valueCount += Long.bitCount(present[word]);
    }
    int[] indexes = new int[rowCount];
    boolean[] nulls = new boolean[rowCount];
    int selected = 0;
    for (int i = 0; i < rowCount; i++) {
      int row = rows[i];
      long bitsUpToRow = present[row >>> 6] >>> (63 - (row & 63));
      int oneIfPresent = (int) bitsUpToRow & 1;
      indexes[selected] = valuesBeforeWord[row >>> 6] + Long.bitCount(bitsUpToRow) - 1;
      nulls[i] = oneIfPresent == 0;
      selected += oneIfPresent;
    }
    return new ValueSelection(
        valueCount, indexes, selected, rowCount, selected == rowCount ? null : nulls);
  }
}
