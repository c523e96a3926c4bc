package io.nyala.engine.expression;

import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;

/** Evaluates one expression over all rows of a batch. Not thread-safe. */
@FunctionalInterface
public interface ColumnEvaluator {
  /**
   * Returns a vector with one value per row of the batch. The vector has any encoding except lazy.
   */
  Vector evaluate(VectorBatch batch);
}
