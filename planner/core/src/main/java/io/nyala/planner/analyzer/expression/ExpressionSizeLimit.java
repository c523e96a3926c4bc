package io.nyala.planner.analyzer.expression;

import io.nyala.planner.logical.RepeatedOperands;
import io.nyala.spi.error.NyalaException;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexNode;

/**
 * Rejects expressions whose translation to a Calcite tree is far larger than their SQL text, see
 * {@link RepeatedOperands}. Not thread-safe.
 */
final class ExpressionSizeLimit {
  /** Copies of smaller expressions are not counted. */
  private static final int MIN_NODES_TO_COUNT = 16;

  private final RepeatedOperands repeatedOperands = new RepeatedOperands();
  private final Set<RexNode> visitedCalls = Collections.newSetFromMap(new IdentityHashMap<>());
  private final Set<RexNode> usedOperands = Collections.newSetFromMap(new IdentityHashMap<>());

  /**
   * Checks the size of a translated expression, and returns the expression unchanged. Call this
   * method once for each node of the syntax tree.
   *
   * @throws NyalaException STATEMENT_TOO_LARGE if the expressions exceed the limit
   */
  RexNode checkSize(RexNode expression) {
    repeatedOperands.addOriginalNode();
    countRepeatedOperands(expression);
    return expression;
  }

  private void countRepeatedOperands(RexNode expression) {
    if (expression instanceof RexCall call && visitedCalls.add(call)) {
      for (RexNode operand : call.getOperands()) {
        countRepeatedOperands(operand);
        if (operand.nodeCount() >= MIN_NODES_TO_COUNT && !usedOperands.add(operand)) {
          repeatedOperands.addRepeatedNodes(operand.nodeCount());
        }
      }
    }
  }
}
