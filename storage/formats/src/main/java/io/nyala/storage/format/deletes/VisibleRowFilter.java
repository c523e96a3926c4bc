package io.nyala.storage.format.deletes;

import io.nyala.spi.vector.ConstantVector;
import io.nyala.spi.vector.DictionaryVector;
import io.nyala.spi.vector.LazyVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.StructVector;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import io.nyala.storage.format.BatchFilter;
import io.nyala.storage.format.DeletedRowRemover;
import java.util.Arrays;
import java.util.List;
import org.apache.hadoop.hive.common.ValidWriteIdList;
import org.jspecify.annotations.Nullable;

/**
 * Filters the rows of one file of a transactional table. Removes deleted rows and the rows of
 * writes that are invisible to the reader. Also computes the virtual column ROW__ID, which holds a
 * row's key: write id, bucket and row number. Only one thread at a time may use a filter.
 */
public final class VisibleRowFilter implements BatchFilter {
  private static final long[] NO_ROWS = {};

  private final RowKeyLayout keyLayout;
  private final DeletedRows deletes;
  private final @Nullable ValidWriteIdList visibleWrites;
  private final int rowIdPosition;

  /**
   * The deleted row numbers of the current group. A group is the set of rows with the same write id
   * and bucket.
   */
  private long[] deletedRowsOfCurrentGroup = NO_ROWS;

  /**
   * The position in {@link #deletedRowsOfCurrentGroup} where the search for the next row begins.
   */
  private int searchPosition;

  /**
   * Creates a filter for one file.
   *
   * @param visibleWrites the writes that the reader sees; null if all writes in the file are
   *     visible
   * @param rowIdPosition position of ROW__ID in the scan's output; -1 if the scan does not return
   *     ROW__ID
   */
  public VisibleRowFilter(
      RowKeyLayout keyLayout,
      DeletedRows deletes,
      @Nullable ValidWriteIdList visibleWrites,
      int rowIdPosition) {
    this.keyLayout = keyLayout;
    this.deletes = deletes;
    this.visibleWrites = visibleWrites;
    this.rowIdPosition = rowIdPosition;
    if (keyLayout.hasConstantWriteIdAndBucket()) {
      deletedRowsOfCurrentGroup = deletedRowsOfGroup(keyLayout.writeId(), keyLayout.bucket());
    }
  }

  private long[] deletedRowsOfGroup(long writeId, int bucket) {
    long[] rows = deletes.deletedRowNumbers(writeId, bucket);
    searchPosition = 0;
    return rows == null ? NO_ROWS : rows;
  }

  @Override
  public @Nullable VectorBatch apply(VectorBatch batch, int outputColumnCount) {
    Vector[] columns = new Vector[outputColumnCount];
    for (int i = 0; i < outputColumnCount; i++) {
      columns[i] =
          i == rowIdPosition ? buildRowIdVector(batch, outputColumnCount) : batch.column(i);
    }
    int size = batch.size();
    VectorBatch output = new VectorBatch(size, columns);
    if (visibleWrites == null && trySelectGroupForWholeBatch(batch, outputColumnCount)) {
      if (deletedRowsOfCurrentGroup.length == 0) {
        return output;
      }
      long[] numbers = longValues(batch, outputColumnCount + keyLayout.rowNumberColumn());
      if (isNonNegativeAndAscending(numbers, size)) {
        return removeDeletedRows(output, numbers);
      }
    }
    int[] kept = new int[size];
    for (int i = 0; i < size; i++) {
      kept[i] = i;
    }
    int count = size;
    if (visibleWrites != null) {
      count =
          retainRowsOfVisibleWrites(
              visibleWrites,
              longValues(batch, outputColumnCount + keyLayout.lastWriteIdColumn()),
              kept,
              count);
    }
    if (!deletes.isEmpty()) {
      count = retainUndeletedRows(batch, outputColumnCount, kept, count);
    }
    return BatchFilter.selectRows(output, kept, count);
  }

  /**
   * If all rows of the batch have the same write id and bucket, loads the deleted row numbers of
   * that group into {@link #deletedRowsOfCurrentGroup} and returns true. Also returns true if no
   * rows are deleted, because the group is then irrelevant.
   */
  private boolean trySelectGroupForWholeBatch(VectorBatch batch, int outputColumnCount) {
    if (keyLayout.hasConstantWriteIdAndBucket() || deletes.isEmpty()) {
      return true;
    }
    long writeId =
        valueSharedByAllRows(
            batch, outputColumnCount, keyLayout.writeIdColumn(), keyLayout.writeId());
    long bucket =
        valueSharedByAllRows(
            batch, outputColumnCount, keyLayout.bucketColumn(), keyLayout.bucket());
    if (writeId < 0 || bucket < 0) {
      return false;
    }
    deletedRowsOfCurrentGroup = deletedRowsOfGroup(writeId, (int) bucket);
    return true;
  }

  /** Returns the write id or bucket that all rows of the batch share; -1 if the rows differ. */
  private static long valueSharedByAllRows(
      VectorBatch batch, int outputColumnCount, int column, long constantOfFile) {
    if (column < 0) {
      return constantOfFile;
    }
    long[] values = longValues(batch, outputColumnCount + column);
    int last = batch.size() - 1;
    return last >= 0 && Arrays.equals(values, 0, last, values, 1, last + 1) ? values[0] : -1;
  }

  /** Returns whether the numbers are not negative and each is greater than the one before it. */
  private static boolean isNonNegativeAndAscending(long[] numbers, int size) {
    long signs = 0;
    for (int i = 1; i < size; i++) {
      signs |= numbers[i] | (numbers[i] - numbers[i - 1] - 1);
    }
    return size > 0 && (signs | numbers[0]) >= 0;
  }

  /**
   * Removes the deleted rows of the current group. This method loops over the deleted row numbers,
   * and finds each in the batch. That is faster than testing every row of the batch.
   *
   * @param numbers the row numbers of the batch, in ascending order
   */
  private @Nullable VectorBatch removeDeletedRows(VectorBatch batch, long[] numbers) {
    int size = batch.size();
    int from = countBelow(deletedRowsOfCurrentGroup, keyLayout.rowNumberOffset() + numbers[0]);
    int to =
        countBelow(deletedRowsOfCurrentGroup, keyLayout.rowNumberOffset() + numbers[size - 1] + 1);
    boolean hasGaps = numbers[size - 1] - numbers[0] >= size;
    int[] removed = new int[Math.min(size, to - from)];
    int count = 0;
    for (int i = from; i < to; i++) {
      long number = deletedRowsOfCurrentGroup[i] - keyLayout.rowNumberOffset();
      int row =
          hasGaps ? Arrays.binarySearch(numbers, 0, size, number) : (int) (number - numbers[0]);
      if (row >= 0) {
        removed[count++] = row;
      }
    }
    return DeletedRowRemover.removeRows(batch, removed, count);
  }

  /** Returns how many of the distinct, ascending numbers are less than a limit. */
  private static int countBelow(long[] numbers, long limit) {
    int found = Arrays.binarySearch(numbers, limit);
    return found < 0 ? -found - 1 : found;
  }

  /**
   * Removes the rows of invisible writes from {@code rows}. Returns the number of remaining rows.
   */
  private static int retainRowsOfVisibleWrites(
      ValidWriteIdList writes, long[] writeIds, int[] rows, int count) {
    int kept = 0;
    long last = -1;
    boolean isVisible = false;
    for (int i = 0; i < count; i++) {
      int row = rows[i];
      if (writeIds[row] != last) {
        last = writeIds[row];
        isVisible = writes.isWriteIdValid(last);
      }
      if (isVisible) {
        rows[kept++] = row;
      }
    }
    return kept;
  }

  /** Removes the deleted rows from {@code rows}. Returns the number of remaining rows. */
  private int retainUndeletedRows(VectorBatch batch, int outputColumnCount, int[] rows, int count) {
    if (keyLayout.hasConstantWriteIdAndBucket() && deletedRowsOfCurrentGroup.length == 0) {
      return count;
    }
    long[] numbers = longValues(batch, outputColumnCount + keyLayout.rowNumberColumn());
    long[] writeIds =
        keyLayout.writeIdColumn() < 0
            ? null
            : longValues(batch, outputColumnCount + keyLayout.writeIdColumn());
    long[] buckets =
        keyLayout.bucketColumn() < 0
            ? null
            : longValues(batch, outputColumnCount + keyLayout.bucketColumn());
    long lastWriteId = -1;
    long lastBucket = -1;
    int kept = 0;
    for (int i = 0; i < count; i++) {
      int row = rows[i];
      if (writeIds != null || buckets != null) {
        long writeId = writeIds == null ? keyLayout.writeId() : writeIds[row];
        long bucket = buckets == null ? keyLayout.bucket() : buckets[row];
        if (writeId != lastWriteId || bucket != lastBucket) {
          lastWriteId = writeId;
          lastBucket = bucket;
          deletedRowsOfCurrentGroup = deletedRowsOfGroup(writeId, (int) bucket);
        }
      }
      if (deletedRowsOfCurrentGroup.length == 0
          || !isDeleted(keyLayout.rowNumberOffset() + numbers[row])) {
        rows[kept++] = row;
      }
    }
    return kept;
  }

  /**
   * Returns whether a row of the current group is deleted. Rows usually come in ascending order, so
   * the search begins where the previous search ended.
   */
  private boolean isDeleted(long row) {
    if (searchPosition > 0 && deletedRowsOfCurrentGroup[searchPosition - 1] >= row) {
      searchPosition = 0;
    }
    if (searchPosition < deletedRowsOfCurrentGroup.length
        && deletedRowsOfCurrentGroup[searchPosition] < row) {
      int found =
          Arrays.binarySearch(
              deletedRowsOfCurrentGroup, searchPosition, deletedRowsOfCurrentGroup.length, row);
      searchPosition = found < 0 ? -found - 1 : found;
    }
    return searchPosition < deletedRowsOfCurrentGroup.length
        && deletedRowsOfCurrentGroup[searchPosition] == row;
  }

  private Vector buildRowIdVector(VectorBatch batch, int outputColumnCount) {
    int size = batch.size();
    long[] numbers = longValues(batch, outputColumnCount + keyLayout.rowNumberColumn());
    if (keyLayout.rowNumberOffset() != 0) {
      numbers = numbers.clone();
      for (int i = 0; i < size; i++) {
        numbers[i] += keyLayout.rowNumberOffset();
      }
    }
    return new StructVector(
        size,
        null,
        List.of(
            keyPartVector(batch, outputColumnCount, keyLayout.writeIdColumn(), keyLayout.writeId()),
            keyPartVector(batch, outputColumnCount, keyLayout.bucketColumn(), keyLayout.bucket()),
            new LongVector(size, null, numbers)));
  }

  private static Vector keyPartVector(
      VectorBatch batch, int outputColumnCount, int column, long constant) {
    long[] values;
    if (column < 0) {
      values = new long[batch.size()];
      Arrays.fill(values, constant);
    } else {
      values = longValues(batch, outputColumnCount + column);
    }
    return new LongVector(batch.size(), null, values);
  }

  /** Returns the values of a column that has no NULLs. */
  private static long[] longValues(VectorBatch batch, int column) {
    Vector vector = batch.column(column);
    if (vector instanceof LazyVector lazy) {
      vector = lazy.load();
    }
    if (vector instanceof LongVector longs) {
      return longs.values();
    }
    long[] values = new long[batch.size()];
    if (vector instanceof DictionaryVector dictionary) {
      long[] distinct = ((LongVector) dictionary.dictionary()).values();
      for (int i = 0; i < values.length; i++) {
        values[i] = distinct[dictionary.ids()[i]];
      }
    } else {
      Arrays.fill(values, ((LongVector) ((ConstantVector) vector).value()).values()[0]);
    }
    return values;
  }
}
