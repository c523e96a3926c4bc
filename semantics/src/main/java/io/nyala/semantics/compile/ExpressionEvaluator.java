package io.nyala.semantics.compile;

import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;

/** Evaluates one expression for selected rows. Not thread-safe. */
interface ExpressionEvaluator {
  /** Returns one value per row of {@code rows[0…count)}. */
  Vector project(VectorBatch batch, int[] rows, int count);

  /**
   * Finds the rows for which the expression is true.
   *
   * @param selectedRows receives these rows in order; may be the same array as {@code rows}
   * @return the number of rows found
   */
  int filter(VectorBatch batch, int[] rows, int count, int[] selectedRows);
}
