package io.nyala.planner.analyzer.table;

import io.nyala.planner.analyzer.scope.SemanticErrors;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.util.List;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Aggregate;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.logical.LogicalValues;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexSubQuery;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.SqlKind;

/**
 * Refuses a row filter whose subquery compares a column of the protected table with itself. In
 * {@code region IN (SELECT region FROM allowed)}, this happens once {@code allowed.region} is
 * renamed, and every row would pass.
 */
final class CapturedNames extends RexShuttle {
  @Override
  public RexNode visitSubQuery(RexSubQuery subquery) {
    if (subquery.getKind() != SqlKind.EXISTS) {
      for (RelNode rel = subquery.rel;
          rel instanceof Project || rel instanceof Aggregate;
          rel = rel.getInput(0)) {
        if (rel instanceof Project project
            && hasFromClause(project.getInput())
            && project.getProjects().stream().anyMatch(CapturedNames::readsOnlyOuterRow)) {
          throw refusal();
        }
      }
    }
    visitTree(subquery.rel);
    return super.visitSubQuery(subquery);
  }

  @Override
  public RexNode visitCall(RexCall call) {
    List<RexNode> sides = call.getOperands();
    if (call.isA(SqlKind.BINARY_COMPARISON)
        && sides.get(0).equals(sides.get(1))
        && readsOnlyOuterRow(call)) {
      throw refusal();
    }
    return super.visitCall(call);
  }

  private void visitTree(RelNode rel) {
    rel.accept(this);
    rel.getInputs().forEach(this::visitTree);
  }

  /** A SELECT without FROM reads one fixed row. A view of constants has a projection above it. */
  private static boolean hasFromClause(RelNode input) {
    return input instanceof Filter
        ? hasFromClause(input.getInput(0))
        : !input.deepEquals(LogicalValues.createOneRow(input.getCluster()));
  }

  private static boolean readsOnlyOuterRow(RexNode value) {
    return RexUtil.containsCorrelation(value) && RelOptUtil.InputFinder.bits(value).isEmpty();
  }

  private static NyalaException refusal() {
    return SemanticErrors.withoutLocation(
        ErrorCode.SEMANTIC_ERROR,
        "A subquery of a row filter uses a column of the protected table in place of its own. Check whether a column was renamed, and qualify the names");
  }
}
