package io.nyala.planner.rule.function;

import io.nyala.planner.logical.NyalaFunction;
import io.nyala.planner.rule.ExpressionTraits;
import io.nyala.planner.rule.RelNodes;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.CorrelationId;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.SqlOperator;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;

/**
 * Appends the results of nondeterministic calls as columns to a node. All copies of a written call
 * get one column. If a call is an argument of another call, the calls are computed in several
 * rounds.
 */
final class NondeterministicColumns {
  private final RexBuilder builder;
  private final Set<CorrelationId> variables;

  /** The original node with all columns that have been appended so far. */
  private RelNode rel;

  /**
   * @param variables the correlation variables through which subqueries read the rows of {@code
   *     rel}
   */
  NondeterministicColumns(RelNode rel, Set<CorrelationId> variables) {
    this.builder = rel.getCluster().getRexBuilder();
    this.variables = variables;
    this.rel = rel;
  }

  RelNode rel() {
    return rel;
  }

  /**
   * Appends a column to {@link #rel} for each selected call, and returns the expressions with these
   * calls replaced by references to the columns.
   */
  List<RexNode> appendCallResults(List<RexNode> expressions, Predicate<RexCall> isSelected) {
    Round round = new Round(isSelected);
    List<RexNode> replaced = expressions.stream().map(each -> each.accept(round)).toList();
    if (round.calls.isEmpty()) {
      return expressions;
    }
    rel =
        appendFields(
            rel,
            round.calls.stream()
                .map(call -> guard(call, round.conditionsByOperator.get(call.getOperator())))
                .toList(),
            variables);
    return appendCallResults(replaced, isSelected);
  }

  /** Returns a projection of all fields of the input, followed by the computed fields. */
  static RelNode appendFields(RelNode input, List<RexNode> computed, Set<CorrelationId> variables) {
    List<RexNode> fields = new ArrayList<>(RelNodes.fieldReferences(input));
    List<String> names = new ArrayList<>(input.getRowType().getFieldNames());
    for (RexNode each : computed) {
      names.add("$f" + names.size());
      fields.add(each);
    }
    boolean hasSubquery = RexUtil.SubQueryFinder.find(computed) != null;
    return RelNodes.project(input, fields, names, hasSubquery ? variables : Set.of());
  }

  /**
   * Restricts a call to the rows that need its result. For other rows, the call could fail or
   * advance the sequence of a seed. A built-in function without arguments does neither.
   */
  private RexNode guard(RexCall call, List<RexNode> conditions) {
    List<RexNode> repeatable = conditions.stream().takeWhile(ExpressionTraits::isMovable).toList();
    if (repeatable.isEmpty()
        || (call.getOperator() instanceof NyalaFunction && call.getOperands().isEmpty())) {
      return call;
    }
    return builder.makeCall(
        call.getType(),
        SqlStdOperatorTable.CASE,
        List.of(
            RexUtil.composeConjunction(builder, repeatable),
            call,
            builder.makeNullLiteral(call.getType())));
  }

  private static List<RexNode> commonPrefix(List<RexNode> first, List<RexNode> second) {
    int length = 0;
    while (length < Math.min(first.size(), second.size())
        && first.get(length).equals(second.get(length))) {
      length++;
    }
    return first.subList(0, length);
  }

  /** Replaces the selected calls that have no selected call in their arguments. */
  private final class Round extends ConditionTrackingShuttle {
    private final Predicate<RexCall> isSelected;
    private final List<RexCall> calls = new ArrayList<>();
    private final IdentityHashMap<SqlOperator, RexNode> columnByOperator = new IdentityHashMap<>();

    /** The conditions that all copies of a call have in common. */
    private final IdentityHashMap<SqlOperator, List<RexNode>> conditionsByOperator =
        new IdentityHashMap<>();

    Round(Predicate<RexCall> isSelected) {
      super(builder);
      this.isSelected = isSelected;
    }

    @Override
    public RexNode visitCall(RexCall call) {
      if (!isSelected.test(call)
          || new NondeterministicCalls(builder, call.getOperands())
              .findFirst(isSelected)
              .isPresent()) {
        return super.visitCall(call);
      }
      conditionsByOperator.merge(
          call.getOperator(), conditions(), NondeterministicColumns::commonPrefix);
      RexNode column = columnByOperator.get(call.getOperator());
      if (column == null) {
        column = new RexInputRef(rel.getRowType().getFieldCount() + calls.size(), call.getType());
        columnByOperator.put(call.getOperator(), column);
        calls.add(call);
      }
      return column;
    }
  }
}
