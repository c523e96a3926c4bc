package io.nyala.storage.rcfile;

import io.nyala.storage.sequence.DamagedRecordException;
import io.nyala.storage.sequence.WritableCursor;
import java.util.Arrays;

/**
 * Decodes the byte lengths of a column's values (cells) in one row group of an RC file. The lengths
 * are run-length encoded. A non-negative number is a length. A negative number repeats the previous
 * length: -2 repeats it once, -3 twice, and so on. Not thread-safe.
 */
final class CellLengths {
  private final WritableCursor in = new WritableCursor();
  private boolean isColumnAbsent = true;
  private int currentLength;
  private long repeatsLeft;

  /**
   * Begins a row group. The encoded lengths are in the row group's header, between the offsets
   * {@code start} and {@code end}. If Hive's TRUNCATE COLUMNS has emptied the column, there are no
   * lengths, and the column counts as absent.
   *
   * @throws DamagedRecordException if the lengths do not match the row count or the byte count
   */
  void beginRowGroup(byte[] rowGroupHeader, int start, int end, int rows, int bytes) {
    isColumnAbsent = start == end;
    in.reset(rowGroupHeader, start, end);
    long rowsFound = 0;
    long bytesFound = 0;
    long lastLength = -1;
    while (in.remaining() > 0 && rowsFound <= rows && bytesFound <= bytes) {
      long number = in.readVLong();
      long repeatCount = number < 0 ? ~number : 1;
      lastLength = number < 0 ? lastLength : number;
      if (lastLength < 0 || lastLength > bytes || repeatCount == 0 || repeatCount > rows) {
        throw mismatchError();
      }
      rowsFound += repeatCount;
      bytesFound += repeatCount * lastLength;
    }
    if (bytesFound != bytes || rowsFound != rows && !isColumnAbsent) {
      throw mismatchError();
    }
    in.reset(rowGroupHeader, start, end);
    repeatsLeft = 0;
  }

  private static DamagedRecordException mismatchError() {
    return new DamagedRecordException(
        "the value lengths of a column do not match the number of rows or the column's size in bytes");
  }

  /**
   * Fills {@code lengths} with the lengths of the next values, and {@code starts} with their
   * offsets from the first of these values. Every length is -1 if the column is absent. Returns the
   * sum of the lengths.
   */
  int readLengths(int[] starts, int[] lengths) {
    if (isColumnAbsent) {
      Arrays.fill(lengths, -1);
      return 0;
    }
    int sum = 0;
    for (int i = 0; i < lengths.length; i++) {
      if (repeatsLeft == 0) {
        long number = in.readVLong();
        repeatsLeft = number < 0 ? ~number : 1;
        currentLength = number < 0 ? currentLength : (int) number;
      }
      repeatsLeft--;
      starts[i] = sum;
      lengths[i] = currentLength;
      sum += currentLength;
    }
    return sum;
  }
}
