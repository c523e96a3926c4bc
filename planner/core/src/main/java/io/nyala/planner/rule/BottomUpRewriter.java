package io.nyala.planner.rule;

import io.nyala.planner.logical.RexWalk;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexSubQuery;

/** Rewrites a tree from its leaves upwards, including the trees of its subqueries. */
public final class BottomUpRewriter {
  private BottomUpRewriter() {}

  /**
   * Applies a function to every node of the tree.
   *
   * @param rewrite the function to apply. It is called for each node after the node's inputs and
   *     subqueries have been rewritten. The function must return its argument if there is nothing
   *     to change.
   * @return the rewritten tree, or {@code rel} itself if nothing changed
   */
  public static RelNode rewrite(RelNode rel, UnaryOperator<RelNode> rewrite) {
    RelNode current = RelNodes.rewriteInputs(rel, input -> rewrite(input, rewrite));
    Function<RexSubQuery, RexNode> rewritePlan =
        subQuery -> {
          RelNode inner = rewrite(subQuery.rel, rewrite);
          return inner == subQuery.rel ? subQuery : subQuery.clone(inner);
        };
    return rewrite.apply(current.accept(RexWalk.replacing(RexSubQuery.class, rewritePlan)));
  }
}
