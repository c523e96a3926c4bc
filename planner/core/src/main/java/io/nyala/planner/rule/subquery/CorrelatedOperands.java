package io.nyala.planner.rule.subquery;

import io.nyala.planner.rule.BottomUpRewriter;
import io.nyala.planner.rule.RelNodes;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexSubQuery;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.util.ImmutableIntList;

/**
 * Moves an operand of a subquery predicate into a projection if the operand refers to an outer
 * query. For example, a subquery may contain {@code outer.x IN (SELECT …)}, where {@code outer.x}
 * is a column of the outer query. The rewrite computes {@code outer.x} as a new column, and IN then
 * reads that column.
 *
 * <p>Calcite's general decorrelation needs this rewrite, because Calcite looks for correlation
 * variables only in the inputs of a Correlate node (a correlated join), not in the node's
 * condition.
 *
 * <pre>
 *   Filter(outer.x IN (…), R)
 *     → Project(R.*, Filter(c IN (…), Project(R.*, c = outer.x, R)))
 * </pre>
 */
final class CorrelatedOperands {
  private CorrelatedOperands() {}

  static RelNode apply(RelNode rel) {
    return BottomUpRewriter.rewrite(rel, CorrelatedOperands::rewriteNode);
  }

  private static RelNode rewriteNode(RelNode current) {
    if (current instanceof Filter filter) {
      OperandColumns columns = new OperandColumns(filter.getInput());
      RexNode condition = filter.getCondition().accept(columns);
      if (columns.isEmpty()) {
        return filter;
      }
      RelNode filtered =
          RelNodes.filter(
              columns.inputWithOperands(), List.of(condition), filter.getVariablesSet());
      return RelNodes.projectFields(filtered, columns.originalFields());
    }
    if (current instanceof Project project) {
      OperandColumns columns = new OperandColumns(project.getInput());
      List<RexNode> expressions = columns.apply(project.getProjects());
      return columns.isEmpty()
          ? project
          : RelNodes.project(
              columns.inputWithOperands(),
              expressions,
              project.getRowType().getFieldNames(),
              project.getVariablesSet());
    }
    return current;
  }

  /**
   * Collects the correlated operands of subqueries and replaces them by references to the new
   * columns.
   */
  private static final class OperandColumns extends RexShuttle {
    private final RelNode input;
    private final List<RexNode> operands = new ArrayList<>();

    OperandColumns(RelNode input) {
      this.input = input;
    }

    @Override
    public RexNode visitSubQuery(RexSubQuery subQuery) {
      List<RexNode> replaced = new ArrayList<>();
      for (RexNode operand : subQuery.getOperands()) {
        replaced.add(RexUtil.containsCorrelation(operand) ? columnForOperand(operand) : operand);
      }
      return replaced.equals(subQuery.getOperands())
          ? subQuery
          : subQuery.clone(subQuery.getType(), replaced);
    }

    private RexNode columnForOperand(RexNode operand) {
      int index = operands.indexOf(operand);
      if (index < 0) {
        index = operands.size();
        operands.add(operand);
      }
      return new RexInputRef(input.getRowType().getFieldCount() + index, operand.getType());
    }

    boolean isEmpty() {
      return operands.isEmpty();
    }

    List<Integer> originalFields() {
      return ImmutableIntList.identity(input.getRowType().getFieldCount());
    }

    RelNode inputWithOperands() {
      List<RexNode> expressions = new ArrayList<>(RelNodes.fieldReferences(input));
      expressions.addAll(operands);
      List<String> names = new ArrayList<>(input.getRowType().getFieldNames());
      for (int i = 0; i < operands.size(); i++) {
        names.add("$outer" + i);
      }
      return RelNodes.project(input, expressions, names);
    }
  }
}
