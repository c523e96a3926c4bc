package io.nyala.storage.format;

import io.nyala.spi.vector.Selection;
import io.nyala.spi.vector.VectorBatch;
import org.jspecify.annotations.Nullable;

/**
 * Removes rows that a file contains but a query must not see, such as deleted rows. The filter must
 * run on the thread that consumes the batches, because it reads lazy columns. A lazy column is
 * decoded on first access, and only the consuming thread may decode it.
 */
@FunctionalInterface
public interface BatchFilter {
  /**
   * Returns the visible rows; null if there are none.
   *
   * @param batch the columns of the scan's output, followed by the columns that the reader has
   *     added for this filter
   * @param outputColumnCount number of columns of the scan's output
   */
  @Nullable VectorBatch apply(VectorBatch batch, int outputColumnCount);

  /**
   * Returns the selected rows of a batch; null if {@code count} is 0.
   *
   * @param rows the positions of the rows to keep, in ascending order; only the first {@code count}
   *     elements are used
   */
  static @Nullable VectorBatch selectRows(VectorBatch batch, int[] rows, int count) {
    if (count == batch.size()) {
      return batch;
    }
    if (count == 0) {
      return null;
    }
    // If fewer than a quarter of the rows remain, it is worth decoding only those rows of the lazy
    // columns.
    return count < batch.size() / 4
        ? Selection.selectRowsWithPartialDecoding(batch, rows, count)
        : Selection.selectRowsForFurtherFiltering(batch, rows, count);
  }
}
