package io.nyala.planner.analyzer.expression;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.util.IdentityHashMap;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexNode;

/**
 * Rejects expressions whose translation to a Calcite tree is far larger than their SQL text. {@code
 * CASE x WHEN}, BETWEEN and NULLIF repeat an operand: {@code x BETWEEN a AND b} becomes {@code x >=
 * a AND x <= b}. If these constructs are nested in each other, the size of the tree and the
 * planning time grow exponentially. Not thread-safe.
 */
final class ExpressionSizeLimit {
  /** An expression with at most this many nodes is always accepted. */
  private static final long ALWAYS_ACCEPTED_NODES = 1_000_000;

  /**
   * The maximum ratio of Calcite nodes to syntax tree nodes. Applies only to expressions with more
   * than {@link #ALWAYS_ACCEPTED_NODES} nodes.
   */
  private static final long MAX_GROWTH_FACTOR = 100;

  /**
   * The node count is cached only for expressions with at least this many nodes. Smaller
   * expressions are counted again each time.
   */
  private static final long MIN_NODES_TO_CACHE_SIZE = 16;

  private final IdentityHashMap<RexNode, Long> cachedNodeCounts = new IdentityHashMap<>();
  private long syntaxNodeCount;

  /**
   * Checks the size of a translated expression, and returns the expression unchanged. Call this
   * method once for each node of the syntax tree.
   *
   * @throws NyalaException STATEMENT_TOO_LARGE if the expression exceeds the limit
   */
  RexNode checkSize(RexNode expression) {
    syntaxNodeCount++;
    if (countNodes(expression)
        > Math.max(ALWAYS_ACCEPTED_NODES, MAX_GROWTH_FACTOR * syntaxNodeCount)) {
      throw new NyalaException(
          ErrorCode.STATEMENT_TOO_LARGE,
          "An expression is too large: it expands to more than "
              + ALWAYS_ACCEPTED_NODES
              + " parts, because CASE, BETWEEN and NULLIF repeat their operands for each"
              + " comparison. If these constructs are nested, compute the inner ones as columns"
              + " of a"
              + " subquery");
    }
    return expression;
  }

  private long countNodes(RexNode expression) {
    if (!(expression instanceof RexCall call)) {
      return 1;
    }
    Long cachedSize = cachedNodeCounts.get(call);
    if (cachedSize != null) {
      return cachedSize;
    }
    long size = 1;
    for (RexNode operand : call.getOperands()) {
      size += countNodes(operand);
    }
    if (size >= MIN_NODES_TO_CACHE_SIZE) {
      cachedNodeCounts.put(call, size);
    }
    return size;
  }
}
