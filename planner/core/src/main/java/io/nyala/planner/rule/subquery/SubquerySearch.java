package io.nyala.planner.rule.subquery;

import io.nyala.planner.logical.ReadOnlyShuttle;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Correlate;
import org.apache.calcite.rex.RexCorrelVariable;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexSubQuery;

/**
 * Determines whether a logical plan contains subqueries or references to rows of an outer query.
 */
public final class SubquerySearch {
  private final RelNode root;
  private boolean hasSubquery;
  private boolean hasCorrelateNode;
  private boolean hasCorrelationVariable;

  private SubquerySearch(RelNode root) {
    this.root = root;
  }

  public static SubquerySearch in(RelNode rel) {
    SubquerySearch search = new SubquerySearch(rel);
    search.visit(rel, search.new ExpressionVisitor());
    return search;
  }

  public boolean hasSubquery() {
    return hasSubquery;
  }

  /** Returns whether the tree contains a Correlate or refers to a row outside the tree. */
  public boolean hasCorrelation() {
    // The search skips the plans of subqueries, which may contain correlation variables.
    boolean canHaveVariables = hasCorrelationVariable || hasSubquery;
    return hasCorrelateNode || (canHaveVariables && !RelOptUtil.getVariablesUsed(root).isEmpty());
  }

  boolean hasCorrelateNode() {
    return hasCorrelateNode;
  }

  boolean hasSubqueryOrCorrelation() {
    return hasSubquery || hasCorrelation();
  }

  private void visit(RelNode rel, ExpressionVisitor visitor) {
    hasCorrelateNode |= rel instanceof Correlate;
    rel.accept(visitor);
    for (RelNode input : rel.getInputs()) {
      visit(input, visitor);
    }
  }

  private final class ExpressionVisitor extends ReadOnlyShuttle {
    @Override
    public RexNode visitSubQuery(RexSubQuery subQuery) {
      hasSubquery = true;
      return subQuery;
    }

    @Override
    public RexNode visitCorrelVariable(RexCorrelVariable variable) {
      hasCorrelationVariable = true;
      return variable;
    }
  }
}
