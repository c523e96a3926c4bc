package io.nyala.semantics.compile;

import io.nyala.spi.vector.VectorBatch;

/**
 * Evaluates an optional filter and a list of projections for one operator of one task. It keeps
 * state between batches, such as compiled patterns, random generators and cached results for the
 * entries of dictionary-encoded columns. It is therefore not thread-safe; only the worker that runs
 * the operator calls it. Does not change the batches.
 */
public interface BatchProcessor {
  /**
   * Finds the rows for which the filter is true; all rows if there is no filter.
   *
   * @param selected receives their positions in ascending order; at least as long as the batch
   * @return the number of selected rows
   */
  int filter(VectorBatch batch, int[] selected);

  /**
   * Computes the projections for selected rows of a batch.
   *
   * @param selected positions in ascending order, as {@link #filter} returned them; not kept after
   *     the call
   * @return a batch of {@code count} rows with one column per projection; columns may share arrays
   *     with the input batch
   */
  VectorBatch project(VectorBatch batch, int[] selected, int count);
}
