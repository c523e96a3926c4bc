package io.nyala.semantics.compile;

import io.nyala.semantics.vector.Literals;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.vector.LazyVector;
import io.nyala.spi.vector.Selection;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates a column reference or a literal. If the values of the referenced column are not loaded
 * yet (see {@link LazyVector}), evaluating the reference loads them.
 */
record ColumnOrLiteralEvaluator(Expression expression) implements ExpressionEvaluator {
  @Override
  public Vector project(VectorBatch batch, int[] rows, int count) {
    return project(batch, count == batch.size() ? null : Arrays.copyOf(rows, count));
  }

  /**
   * Returns one value for each position in {@code rows}, or for all rows if it is null. The result
   * may keep a reference to the array {@code rows}, so the caller must not change that array
   * afterwards.
   */
  Vector project(VectorBatch batch, int @Nullable [] rows) {
    if (expression instanceof Expression.Literal literal) {
      return Literals.toVector(literal, rows == null ? batch.size() : rows.length);
    }
    Vector column = batch.column(((Expression.ColumnReference) expression).index());
    if (column instanceof LazyVector lazy) {
      column = lazy.load();
    }
    return rows == null ? column : Selection.selectRowsLazily(column, rows);
  }
}
