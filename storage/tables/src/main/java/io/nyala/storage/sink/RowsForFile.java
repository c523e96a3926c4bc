package io.nyala.storage.sink;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;

/** The rows of one batch that are written to the same file. */
final class RowsForFile {
  private int[] rowNumbers = new int[16];
  private int count;

  private RowsForFile() {}

  /**
   * Groups the rows of a batch by the file that they are written to. A file is identified by its
   * partition and its slot. The slot distinguishes the files that are open in one partition; for
   * example, each bucket is a slot. The groups are in the order of their first rows.
   *
   * @param partitionOf for each row, the index of its partition
   * @param slotOf for each row, the index of its slot; {@link FileLayout#NO_SLOT} if the row is not
   *     written
   * @param slotCount the number of slots in each partition
   * @return the groups, keyed by {@code partition * slotCount + slot}
   */
  static Map<Long, RowsForFile> groupByFile(
      int[] partitionOf, int[] slotOf, int slotCount, int size) {
    Map<Long, RowsForFile> groups = new LinkedHashMap<>();
    long previous = -1;
    RowsForFile rows = null;
    for (int row = 0; row < size; row++) {
      if (slotOf[row] == FileLayout.NO_SLOT) {
        continue;
      }
      long groupKey = (long) partitionOf[row] * slotCount + slotOf[row];
      if (rows == null || groupKey != previous) {
        rows = groups.computeIfAbsent(groupKey, key -> new RowsForFile());
        previous = groupKey;
      }
      rows.add(row, size);
    }
    return groups;
  }

  private void add(int row, int maxCapacity) {
    if (count == rowNumbers.length) {
      rowNumbers = Arrays.copyOf(rowNumbers, Math.min(maxCapacity, 2 * count));
    }
    rowNumbers[count++] = row;
  }

  /** Returns an array whose first {@link #count} elements are the row numbers. */
  int[] rowNumbers() {
    return rowNumbers;
  }

  int count() {
    return count;
  }
}
