package io.nyala.planner.rule.subquery;

import io.nyala.planner.logical.RelTypes;
import io.nyala.planner.rule.BottomUpRewriter;
import io.nyala.spi.type.DataType;
import java.util.List;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;

/**
 * Restores IS NOT DISTINCT FROM where Calcite has spelled it out.
 *
 * <pre>
 *   (a IS NULL AND b IS NULL) OR (a = b) IS TRUE  →  a IS NOT DISTINCT FROM b
 * </pre>
 *
 * Calcite's decorrelation joins a subquery to the outer rows with the long form (see {@code
 * RelOptUtil.isDistinctFrom}). Only the short form is a key of a hash join; with the long form, the
 * join compares all pairs of rows.
 */
final class NullSafeEqualities extends RexShuttle {
  private final RexBuilder builder;

  private NullSafeEqualities(RexBuilder builder) {
    this.builder = builder;
  }

  static RelNode apply(RelNode rel) {
    RexShuttle shuttle = new NullSafeEqualities(rel.getCluster().getRexBuilder());
    return BottomUpRewriter.rewrite(rel, node -> node.accept(shuttle));
  }

  @Override
  public RexNode visitCall(RexCall call) {
    List<RexNode> alternatives = operandsOf(call, SqlKind.OR);
    if (alternatives.size() == 2 && alternatives.get(1).isA(SqlKind.IS_TRUE)) {
      List<RexNode> compared =
          operandsOf(operandsOf(alternatives.get(1), SqlKind.IS_TRUE).get(0), SqlKind.EQUALS);
      List<List<RexNode>> testedForNull =
          operandsOf(alternatives.get(0), SqlKind.AND).stream()
              .map(test -> operandsOf(test, SqlKind.IS_NULL))
              .toList();
      if (areComparableColumns(compared)
          && testedForNull.equals(compared.stream().map(List::of).toList())) {
        return builder.makeCall(call.getType(), SqlStdOperatorTable.IS_NOT_DISTINCT_FROM, compared);
      }
    }
    return super.visitCall(call);
  }

  /** Returns the operands of a call of the given kind; an empty list for any other expression. */
  private static List<RexNode> operandsOf(RexNode expression, SqlKind kind) {
    return expression instanceof RexCall call && call.isA(kind) ? call.getOperands() : List.of();
  }

  /** Returns whether the values are two columns of one type that is not nested. */
  private static boolean areComparableColumns(List<RexNode> values) {
    if (values.size() != 2 || !values.stream().allMatch(RexInputRef.class::isInstance)) {
      return false;
    }
    DataType type = RelTypes.toDataType(values.get(0).getType());
    return type.children().isEmpty() && type.equals(RelTypes.toDataType(values.get(1).getType()));
  }
}
