package io.nyala.semantics.compile;

import io.nyala.semantics.EvaluationContext;
import io.nyala.semantics.function.ColumnCall;
import io.nyala.semantics.function.ColumnKernel;
import io.nyala.semantics.vector.VectorView;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.vector.LazyVector;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import java.util.ArrayList;
import java.util.List;

/**
 * Evaluates a call of a function that processes whole columns (a {@link ColumnKernel}). The
 * evaluator computes a column for each argument and passes these columns to the function.
 */
final class ColumnKernelEvaluator implements ExpressionEvaluator {
  private final Expression.Call call;
  private final ColumnKernel kernel;
  private final List<ExpressionEvaluator> argumentEvaluators;
  private final EvaluationContext context;

  ColumnKernelEvaluator(
      Expression.Call call,
      ColumnKernel kernel,
      List<ExpressionEvaluator> argumentEvaluators,
      EvaluationContext context) {
    this.call = call;
    this.kernel = kernel;
    this.argumentEvaluators = List.copyOf(argumentEvaluators);
    this.context = context;
  }

  @Override
  public Vector project(VectorBatch batch, int[] rows, int count) {
    List<Vector> values = new ArrayList<>();
    for (ExpressionEvaluator argument : argumentEvaluators) {
      Vector value = argument.project(batch, rows, count);
      values.add(value instanceof LazyVector lazy ? lazy.load() : value);
    }
    List<io.nyala.spi.type.DataType> types =
        call.arguments().stream().map(Expression::type).toList();
    return kernel.evaluate(new ColumnCall(types, call.type(), values, count, context));
  }

  @Override
  public int filter(VectorBatch batch, int[] rows, int count, int[] selectedRows) {
    return selectTrueRows(project(batch, rows, count), rows, count, selectedRows);
  }

  /**
   * Writes the positions of the rows whose result is true to {@code selectedRows}, and returns the
   * number of these rows. Position i of the BOOLEAN vector {@code result} holds the result for
   * {@code rows[i]}.
   */
  static int selectTrueRows(Vector result, int[] rows, int count, int[] selectedRows) {
    VectorView view = VectorView.of(result);
    int found = 0;
    for (int i = 0; i < count; i++) {
      if (!view.isNull(i) && view.getLong(i) != 0) {
        selectedRows[found++] = rows[i];
      }
    }
    return found;
  }
}
