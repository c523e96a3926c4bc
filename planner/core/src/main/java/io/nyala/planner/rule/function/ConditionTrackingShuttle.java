package io.nyala.planner.rule.function;

import io.nyala.planner.logical.NyalaFunction;
import io.nyala.spi.session.CancellationToken;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexOver;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlOperator;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.type.SqlTypeUtil;
import org.jspecify.annotations.Nullable;

/**
 * Visits an expression and tracks the conditions under which each subexpression is evaluated. In
 * {@code CASE WHEN a THEN f(b) END}, the condition of {@code f(b)} is {@code a}.
 */
abstract class ConditionTrackingShuttle extends RexShuttle {
  private final RexBuilder builder;
  private Conditions conditions = Conditions.NONE;

  /**
   * A list of conditions that shares its earlier elements with other lists.
   *
   * @param defersOperands whether the operands under these conditions are left unvisited
   */
  private record Conditions(
      @Nullable Conditions earlier, @Nullable RexNode last, boolean defersOperands) {
    static final Conditions NONE = new Conditions(null, null, false);
  }

  ConditionTrackingShuttle(RexBuilder builder) {
    this.builder = builder;
  }

  /** Returns the conditions of the currently visited expression, the outermost first. */
  final List<RexNode> conditions() {
    List<RexNode> all = new ArrayList<>();
    for (Conditions each = conditions; each != null && each.last() != null; each = each.earlier()) {
      all.add(each.last());
    }
    Collections.reverse(all);
    return all;
  }

  @Override
  public RexNode visitCall(RexCall call) {
    return switch (call.getKind()) {
      case CASE -> visitCase(call);
      case AND -> visitShortCircuit(call, SqlStdOperatorTable.IS_NOT_FALSE);
      case OR -> visitShortCircuit(call, SqlStdOperatorTable.IS_NOT_TRUE);
      case COALESCE -> visitShortCircuit(call, SqlStdOperatorTable.IS_NULL);
      default ->
          isCoalesce(call)
              ? visitShortCircuit(call, SqlStdOperatorTable.IS_NULL)
              : super.visitCall(call);
    };
  }

  /** Returns whether a call evaluates an operand only if the earlier ones have not decided. */
  static boolean isConditional(RexCall call) {
    return call.isA(Set.of(SqlKind.CASE, SqlKind.AND, SqlKind.OR, SqlKind.COALESCE))
        || isCoalesce(call);
  }

  /**
   * Returns whether a CASE compares one column with 0, 1, 2 and so on. No two of these conditions
   * hold at once, so a branch depends only on its own.
   */
  static boolean choosesByNumber(RexCall call) {
    List<RexNode> operands = call.getOperands();
    return call.isA(SqlKind.CASE)
        && operands.getFirst() instanceof RexCall first
        && IntStream.range(0, operands.size() / 2)
            .allMatch(i ->
                operands.get(2 * i) instanceof RexCall when
                    && when.isA(SqlKind.EQUALS)
                    && when.getOperands().getFirst() instanceof RexInputRef column
                    && column.equals(first.getOperands().getFirst())
                    && SqlTypeUtil.isIntType(column.getType())
                    && when.getOperands().getLast() instanceof RexLiteral number
                    && number.getValue() instanceof BigDecimal value
                    && value.compareTo(BigDecimal.valueOf(i)) == 0);
  }

  private static boolean isCoalesce(RexCall call) {
    return call.getOperator() instanceof NyalaFunction function
        && (function.function().name().equals("coalesce")
            || function.function().name().equals("nvl"));
  }

  /**
   * Visits a window function and ignores the enclosing conditions. The function reads its arguments
   * from all rows, even from rows that do not need its result.
   */
  @Override
  public RexNode visitOver(RexOver over) {
    return visitUnderConditions(Conditions.NONE, () -> super.visitOver(over));
  }

  /**
   * Visits the operands of AND, OR or COALESCE. Each operand is needed only if the preceding ones
   * have not decided the result.
   *
   * @param undecidedTest a test that is true for an operand that leaves the result open, such as IS
   *     NOT FALSE for AND
   */
  private RexNode visitShortCircuit(RexCall call, SqlOperator undecidedTest) {
    List<RexNode> operands = new ArrayList<>();
    Conditions active = conditions;
    for (RexNode operand : call.getOperands()) {
      operands.add(visitOperand(active, operand));
      active = append(active, () -> builder.makeCall(undecidedTest, operand));
    }
    return call.clone(call.getType(), operands);
  }

  private RexNode visitCase(RexCall call) {
    List<RexNode> operands = new ArrayList<>();
    Conditions active = conditions;
    int last = call.getOperands().size() - 1;
    boolean isExclusive = choosesByNumber(call);
    for (int i = 0; i < last; i += 2) {
      RexNode when = call.getOperands().get(i);
      operands.add(visitOperand(active, when));
      Conditions earlier = isExclusive ? conditions : active;
      operands.add(visitOperand(append(earlier, () -> when), call.getOperands().get(i + 1)));
      active = append(active, () -> builder.makeCall(SqlStdOperatorTable.IS_NOT_TRUE, when));
    }
    operands.add(visitOperand(active, call.getOperands().get(last)));
    return call.clone(call.getType(), operands);
  }

  private RexNode visitOperand(Conditions active, RexNode operand) {
    CancellationToken.checkThreadInterrupt();
    return active.defersOperands()
        ? operand
        : visitUnderConditions(active, () -> operand.accept(this));
  }

  private RexNode visitUnderConditions(Conditions active, Supplier<RexNode> visit) {
    Conditions enclosing = conditions;
    conditions = active;
    RexNode result = visit.get();
    conditions = enclosing;
    return result;
  }

  /** Returns whether the operands that depend on a tracked condition are left unvisited. */
  boolean defersOperands(RexNode condition) {
    return false;
  }

  /**
   * Returns whether a condition is included in {@link #conditions}. The conditions are evaluated
   * twice: before a call, and again in the original expression. A condition that is
   * non-deterministic or contains a window function cannot safely be evaluated twice, so it is left
   * out by default. The function is then called for more rows than necessary.
   */
  boolean isTracked(RexNode condition) {
    return RexUtil.isDeterministic(condition) && !RexOver.containsOver(condition);
  }

  private Conditions append(Conditions earlier, Supplier<RexNode> next) {
    if (earlier.defersOperands()) {
      return earlier;
    }
    RexNode condition = next.get();
    return isTracked(condition)
        ? new Conditions(earlier, condition, defersOperands(condition))
        : earlier;
  }
}
