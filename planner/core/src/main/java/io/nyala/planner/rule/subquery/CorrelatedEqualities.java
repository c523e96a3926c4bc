package io.nyala.planner.rule.subquery;

import io.nyala.planner.rule.BottomUpRewriter;
import io.nyala.planner.rule.RelNodes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexCorrelVariable;
import org.apache.calcite.rex.RexFieldAccess;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites a filter of a correlated subquery if the filter equates several columns with the same
 * value of the outer query. After the rewrite, only one column is compared with the outer value,
 * and the other columns are compared with that column.
 *
 * <p>The rewrite is needed because Calcite's general decorrelation replaces an outer value by the
 * column that equals it. If two columns equal the same outer value, Calcite would lose one of the
 * two conditions.
 *
 * <pre>
 *   Filter(a = outer.x AND b = outer.x)  →  Filter(a = outer.x AND b = a)
 * </pre>
 *
 * The new equality is null-safe (IS NOT DISTINCT FROM) only if all equalities with this outer value
 * are null-safe.
 */
final class CorrelatedEqualities {
  private CorrelatedEqualities() {}

  static RelNode apply(RelNode rel) {
    return BottomUpRewriter.rewrite(
        rel, node -> node instanceof Filter filter ? rewriteFilter(filter) : node);
  }

  /**
   * An equality between a column of the subquery and a value of the outer query. The operator is IS
   * NOT DISTINCT FROM if {@code nullSafe} is true, and {@code =} otherwise.
   */
  private record Equality(RexNode outerValue, RexInputRef column, boolean nullSafe) {}

  private static RelNode rewriteFilter(Filter filter) {
    List<RexNode> conjuncts = RelOptUtil.conjunctions(filter.getCondition());
    Map<RexNode, Equality> keptByOuterValue = new HashMap<>();
    Map<RexNode, Integer> counts = new HashMap<>();
    for (RexNode conjunct : conjuncts) {
      Equality equality = asCorrelatedEquality(conjunct);
      if (equality != null) {
        counts.merge(equality.outerValue(), 1, Integer::sum);
        keptByOuterValue.merge(
            equality.outerValue(), equality, (a, b) -> a.nullSafe() && !b.nullSafe() ? b : a);
      }
    }
    if (counts.values().stream().allMatch(count -> count == 1)) {
      return filter;
    }
    RexBuilder builder = filter.getCluster().getRexBuilder();
    List<RexNode> rewritten = new ArrayList<>();
    for (RexNode conjunct : conjuncts) {
      Equality equality = asCorrelatedEquality(conjunct);
      Equality keptEquality = equality == null ? null : keptByOuterValue.get(equality.outerValue());
      boolean isUnchanged =
          equality == null || keptEquality == null || equality.equals(keptEquality);
      rewritten.add(
          isUnchanged
              ? conjunct
              : builder.makeCall(
                  keptEquality.nullSafe()
                      ? SqlStdOperatorTable.IS_NOT_DISTINCT_FROM
                      : SqlStdOperatorTable.EQUALS,
                  equality.column(),
                  keptEquality.column()));
    }
    return RelNodes.filter(filter.getInput(), rewritten, filter.getVariablesSet());
  }

  private static @Nullable Equality asCorrelatedEquality(RexNode conjunct) {
    boolean nullSafe = conjunct.getKind() == SqlKind.IS_NOT_DISTINCT_FROM;
    if (!nullSafe && conjunct.getKind() != SqlKind.EQUALS) {
      return null;
    }
    RexNode left = ((RexCall) conjunct).getOperands().get(0);
    RexNode right = ((RexCall) conjunct).getOperands().get(1);
    if (isOuterReference(left) && right instanceof RexInputRef column) {
      return new Equality(left, column, nullSafe);
    }
    return isOuterReference(right) && left instanceof RexInputRef column
        ? new Equality(right, column, nullSafe)
        : null;
  }

  private static boolean isOuterReference(RexNode node) {
    return node instanceof RexFieldAccess access
        && access.getReferenceExpr() instanceof RexCorrelVariable;
  }
}
