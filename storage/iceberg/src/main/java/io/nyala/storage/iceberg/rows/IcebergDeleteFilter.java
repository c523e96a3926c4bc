package io.nyala.storage.iceberg.rows;

import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import io.nyala.storage.format.BatchFilter;
import io.nyala.storage.format.ColumnView;
import io.nyala.storage.format.DeletedRowRemover;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies Iceberg's position and equality deletes to the rows of one data file. An input batch
 * contains the scan's columns, then the key columns of each {@link EqualityDeleteGroup}, and then
 * the row positions if there are position deletes. Only one thread at a time may use a filter.
 */
final class IcebergDeleteFilter implements BatchFilter {
  /**
   * A group of equality delete files that have the same key columns. {@code columnCount} is the
   * number of these columns.
   */
  record EqualityDeleteGroup(int columnCount, List<DeletedKeys> keysPerDeleteFile) {}

  private final List<long[]> deletedPositions;
  private final List<EqualityDeleteGroup> keyGroups;
  private final EncodedKey reusableKey = new EncodedKey();

  /**
   * Creates the filter for one data file.
   *
   * @param deletedPositions the deleted row positions, as one sorted array per delete file
   */
  IcebergDeleteFilter(List<long[]> deletedPositions, List<EqualityDeleteGroup> keyGroups) {
    this.deletedPositions = deletedPositions;
    this.keyGroups = keyGroups;
  }

  /**
   * Removes the deleted rows from a batch, and keeps only the first {@code outputColumnCount}
   * columns.
   */
  @Override
  public @Nullable VectorBatch apply(VectorBatch batch, int outputColumnCount) {
    int size = batch.size();
    boolean[] deleted = new boolean[size];
    if (!deletedPositions.isEmpty()) {
      // The rows of a batch are consecutive in the file, so the first position suffices.
      long firstRowPosition = ((LongVector) batch.column(batch.columnCount() - 1)).values()[0];
      deletedPositions.forEach(rows -> markDeleted(rows, firstRowPosition, deleted));
    }
    int next = outputColumnCount;
    for (EqualityDeleteGroup group : keyGroups) {
      markDeleted(group, ColumnView.of(batch, next, next + group.columnCount()), deleted);
      next += group.columnCount();
    }
    int[] removed = new int[size];
    int count = 0;
    for (int row = 0; row < size; row++) {
      if (deleted[row]) {
        removed[count++] = row;
      }
    }
    Vector[] output = new Vector[outputColumnCount];
    Arrays.setAll(output, batch::column);
    return DeletedRowRemover.removeRows(new VectorBatch(size, output), removed, count);
  }

  private static void markDeleted(long[] rows, long firstRowPosition, boolean[] deleted) {
    int found = Arrays.binarySearch(rows, firstRowPosition);
    for (int i = found < 0 ? -found - 1 : found;
        i < rows.length && rows[i] < firstRowPosition + deleted.length;
        i++) {
      deleted[(int) (rows[i] - firstRowPosition)] = true;
    }
  }

  private void markDeleted(EqualityDeleteGroup group, ColumnView[] keys, boolean[] deleted) {
    DeletedKeys[] files = group.keysPerDeleteFile().toArray(new DeletedKeys[0]);
    for (int row = 0; row < deleted.length; row++) {
      reusableKey.encodeRow(keys, row);
      for (int i = 0; i < files.length && !deleted[row]; i++) {
        deleted[row] = files[i].contains(reusableKey);
      }
    }
  }
}
