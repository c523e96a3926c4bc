package io.nyala.storage.format;

import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.ConstantVector;
import io.nyala.spi.vector.DictionaryVector;
import io.nyala.spi.vector.DoubleVector;
import io.nyala.spi.vector.IntegerView;
import io.nyala.spi.vector.LazyVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.Selection;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import org.jspecify.annotations.Nullable;

/**
 * Removes deleted rows from a batch. If only a few rows are deleted, which is the usual case, the
 * long runs of rows between them are copied into new arrays. A flat column (an array with one value
 * per row) thus stays flat, and operators process flat columns fastest. Lazily decoded columns are
 * not decoded here.
 */
public final class DeletedRowRemover {
  /**
   * Rows are copied only if the runs of remaining rows have at least this average length. With
   * shorter runs, the result refers to the remaining rows by their positions instead.
   */
  private static final int MIN_RUN_ROWS = 16;

  private final int[] removedPositions;
  private final int removedCount;
  private final int originalSize;
  private final int remainingCount;
  private int @Nullable [] remainingPositions;

  private DeletedRowRemover(int[] removedPositions, int removedCount, int originalSize) {
    this.removedPositions = removedPositions;
    this.removedCount = removedCount;
    this.originalSize = originalSize;
    this.remainingCount = originalSize - removedCount;
  }

  /**
   * Returns the batch without some of its rows; null if no row remains. The caller must be the only
   * user of {@code batch}.
   *
   * @param removedPositions the positions of the rows to remove, distinct and in ascending order.
   *     Only the first {@code removedCount} elements are used. The caller must not change the array
   *     afterwards
   */
  public static @Nullable VectorBatch removeRows(
      VectorBatch batch, int[] removedPositions, int removedCount) {
    if (removedCount == 0) {
      return batch;
    }
    DeletedRowRemover rows = new DeletedRowRemover(removedPositions, removedCount, batch.size());
    if (removedCount > batch.size() / MIN_RUN_ROWS) {
      return BatchFilter.selectRows(batch, rows.remainingPositions(), rows.remainingCount);
    }
    Vector[] columns = new Vector[batch.columnCount()];
    for (int i = 0; i < columns.length; i++) {
      columns[i] = rows.withoutRemovedRows(batch.column(i));
    }
    return new VectorBatch(rows.remainingCount, columns);
  }

  /** Returns the positions of the remaining rows in the original batch. */
  private int[] remainingPositions() {
    int[] positions = remainingPositions;
    if (positions == null) {
      int[] all = new int[originalSize];
      Selection.selectAll(all, originalSize);
      positions = copyRuns(all, new int[remainingCount]);
      remainingPositions = positions;
    }
    return positions;
  }

  /**
   * Returns the position in the original batch at which a run of remaining rows ends (exclusive).
   * Runs are numbered from 0.
   */
  private int runEnd(int run) {
    return run < removedCount ? removedPositions[run] : originalSize;
  }

  private Vector withoutRemovedRows(Vector column) {
    if (column instanceof LazyVector lazy) {
      IntegerView integers = lazy.undecodedIntegers();
      return new LazyVector(
          remainingCount,
          lazy.kind(),
          () -> withoutRemovedRows(lazy.load()),
          (rows, count) -> decodeOnly(lazy, rows, count),
          integers == null ? null : integers.select(remainingPositions()));
    }
    if (column instanceof LongVector longs) {
      return new LongVector(
          remainingCount,
          copyNulls(longs.nulls()),
          copyRuns(longs.values(), new long[remainingCount]));
    }
    if (column instanceof DoubleVector doubles) {
      return new DoubleVector(
          remainingCount,
          copyNulls(doubles.nulls()),
          copyRuns(doubles.values(), new double[remainingCount]));
    }
    if (column instanceof BytesVector strings) {
      return new BytesVector(
          remainingCount,
          copyNulls(strings.nulls()),
          strings.data(),
          copyRuns(strings.starts(), new int[remainingCount]),
          copyRuns(strings.lengths(), new int[remainingCount]));
    }
    if (column instanceof DictionaryVector entries) {
      return new DictionaryVector(
          remainingCount, entries.dictionary(), copyRuns(entries.ids(), new int[remainingCount]));
    }
    return column instanceof ConstantVector constant
        ? new ConstantVector(remainingCount, constant.value())
        : Selection.rows(column, remainingPositions());
  }

  /**
   * Decodes only the given rows of a lazy column. {@code rows} holds ascending positions among the
   * remaining rows, not positions in the original batch.
   */
  private Vector decodeOnly(LazyVector column, int[] rows, int count) {
    int[] originalRows = new int[count];
    int run = 0;
    for (int i = 0; i < count; i++) {
      while (run < removedCount && removedPositions[run] <= rows[i] + run) {
        run++;
      }
      originalRows[i] = rows[i] + run;
    }
    Vector decoded = column.loadSelectedRows(originalRows, count);
    return decoded == null ? Selection.rows(column, originalRows) : decoded;
  }

  private boolean @Nullable [] copyNulls(boolean @Nullable [] nulls) {
    return nulls == null ? null : copyRuns(nulls, new boolean[remainingCount]);
  }

  /**
   * Copies the elements of the remaining rows from the array {@code source} to the array {@code
   * target}, and returns {@code target}.
   */
  private <T> T copyRuns(T source, T target) {
    int start = 0;
    for (int run = 0; run <= removedCount; run++) {
      int end = runEnd(run);
      System.arraycopy(source, start, target, start - run, end - start);
      start = end + 1;
    }
    return target;
  }
}
