package io.nyala.semantics.compile;

import io.nyala.semantics.EvaluationContext;
import io.nyala.semantics.interpret.Interpreter;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.vector.Selection;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;

/**
 * Evaluates an expression with the interpreter. This class is used for expressions that cannot be
 * compiled, or that are not compiled yet. Tests also compare the interpreter's results with those
 * of compiled code.
 */
final class InterpretedEvaluator implements ExpressionEvaluator {
  private final Interpreter interpreter;

  InterpretedEvaluator(Expression expression, EvaluationContext context) {
    this.interpreter = new Interpreter(expression, context);
  }

  @Override
  public Vector project(VectorBatch batch, int[] rows, int count) {
    return interpreter.evaluate(Selection.selectRowsLazily(batch, rows, count));
  }
}
