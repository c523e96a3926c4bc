package io.nyala.semantics.compile;

import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;

/** Evaluates one expression for selected rows. Not thread-safe. */
interface ExpressionEvaluator {
  /**
   * Returns the expression's value for each selected row. The first {@code count} elements of
   * {@code rows} are the positions of these rows in the batch.
   */
  Vector project(VectorBatch batch, int[] rows, int count);

  /**
   * Finds the rows for which the expression is true.
   *
   * @param selectedRows receives the positions of these rows, in input order; may be the same array
   *     as {@code rows}
   * @return the number of rows found
   */
  default int filter(VectorBatch batch, int[] rows, int count, int[] selectedRows) {
    return ColumnKernelEvaluator.selectTrueRows(
        project(batch, rows, count), rows, count, selectedRows);
  }
}
