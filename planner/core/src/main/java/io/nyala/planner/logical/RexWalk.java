package io.nyala.planner.logical;

import io.nyala.spi.session.CancellationToken;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexOver;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexSubQuery;
import org.jspecify.annotations.Nullable;

/**
 * Finds or replaces calls and field references in expressions, from the top down. It does not enter
 * the plans of subqueries.
 */
public final class RexWalk extends RexShuttle {
  private final Function<RexNode, @Nullable RexNode> visitor;

  private RexWalk(Function<RexNode, @Nullable RexNode> visitor) {
    this.visitor = visitor;
  }

  /**
   * Returns a shuttle that replaces nodes of a class. Where the function returns null, the node
   * stays and its operands are visited.
   */
  public static <T> RexShuttle replacing(Class<T> kind, Function<T, @Nullable RexNode> function) {
    return new RexWalk(node -> kind.isInstance(node) ? function.apply(kind.cast(node)) : null);
  }

  /** Returns the nodes of a class that are not inside another such node. */
  public static <T> List<T> outermost(Class<T> kind, RexNode expression) {
    List<T> found = new ArrayList<>();
    expression.accept(collecting(kind, found));
    return found;
  }

  /** Returns the outermost subqueries in the expressions of one relational node. */
  public static List<RexSubQuery> subqueriesOf(RelNode rel) {
    List<RexSubQuery> found = new ArrayList<>();
    rel.accept(collecting(RexSubQuery.class, found));
    return found;
  }

  /**
   * Returns the calls in the expressions of one relational node, at any depth. Window calls and
   * subqueries are calls too.
   */
  public static List<RexCall> callsOf(RelNode rel) {
    List<RexCall> found = new ArrayList<>();
    rel.accept(
        replacing(
            RexCall.class,
            call -> {
              found.add(call);
              return null;
            }));
    return found;
  }

  private static <T> RexShuttle collecting(Class<T> kind, List<T> found) {
    return new RexWalk(node -> kind.isInstance(node) && found.add(kind.cast(node)) ? node : null);
  }

  @Override
  public RexNode visitCall(RexCall node) {
    CancellationToken.checkThreadInterrupt();
    RexNode result = visitor.apply(node);
    return result == null ? super.visitCall(node) : result;
  }

  @Override
  public RexNode visitOver(RexOver node) {
    RexNode result = visitor.apply(node);
    return result == null ? super.visitOver(node) : result;
  }

  @Override
  public RexNode visitSubQuery(RexSubQuery node) {
    RexNode result = visitor.apply(node);
    return result == null ? super.visitSubQuery(node) : result;
  }

  @Override
  public RexNode visitInputRef(RexInputRef node) {
    RexNode result = visitor.apply(node);
    return result == null ? super.visitInputRef(node) : result;
  }
}
