package io.nyala.planner.rule.function;

import io.nyala.planner.logical.NyalaFunction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexOver;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.SqlOperator;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.jspecify.annotations.Nullable;

/**
 * Collects the innermost calls of user-defined functions: those that do not depend on the result of
 * another such call. Each call is collected with the conditions under which its result is needed.
 * For example, {@code CASE WHEN a THEN f(b) END} needs f only for rows in which a is true. For the
 * other rows, f must not be called, because it might fail.
 */
final class InnermostUserCalls extends RexShuttle {
  private final RexBuilder builder;
  private final List<InnermostCall> calls = new ArrayList<>();
  private final Map<InnermostCall, Integer> indexByCall = new HashMap<>();

  /**
   * For each occurrence of a call, in visiting order, the call's index in {@link #calls}. Equal
   * calls can share an index.
   */
  private final List<Integer> callIndexByOccurrence = new ArrayList<>();

  /** The conditions under which the currently visited expression is evaluated. */
  private List<RexNode> conditions = List.of();

  /**
   * Maps the index of a collected call to its replacement. Null while calls are being collected.
   */
  private @Nullable IntFunction<RexNode> replacementByCallIndex;

  /**
   * While calls are being replaced, the position of the next entry to use in {@link
   * #callIndexByOccurrence}.
   */
  private int nextOccurrence;

  /** A call of a user-defined function, with the conditions under which its result is needed. */
  record InnermostCall(RexCall call, List<RexNode> conditions) {}

  InnermostUserCalls(RexBuilder builder) {
    this.builder = builder;
  }

  void collect(RexNode expression) {
    expression.accept(this);
  }

  List<InnermostCall> calls() {
    return calls;
  }

  /**
   * Returns the expressions with each collected call replaced. The given function maps a call's
   * index in {@link #calls()} to its replacement.
   *
   * @param expressions the expressions from which the calls were collected, in the same order
   */
  List<RexNode> replaceCalls(List<RexNode> expressions, IntFunction<RexNode> newReplacement) {
    replacementByCallIndex = newReplacement;
    nextOccurrence = 0;
    return expressions.stream().map(expression -> expression.accept(this)).toList();
  }

  @Override
  public RexNode visitCall(RexCall call) {
    if (UserFunctionColumns.isNonAggregateUserFunction(call)) {
      boolean dependsOnOtherUserCall =
          call.getOperands().stream().anyMatch(UserFunctionExtraction::callsUserFunction)
              || conditions.stream().anyMatch(UserFunctionExtraction::callsUserFunction);
      return dependsOnOtherUserCall ? super.visitCall(call) : collectOrReplace(call);
    }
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
    return visitUnderConditions(List.of(), () -> super.visitOver(over));
  }

  private RexNode collectOrReplace(RexCall call) {
    IntFunction<RexNode> replace = replacementByCallIndex;
    if (replace != null) {
      return replace.apply(callIndexByOccurrence.get(nextOccurrence++));
    }
    InnermostCall found = new InnermostCall(call, conditions);
    Integer index = RexUtil.isDeterministic(call) ? indexByCall.get(found) : null;
    if (index == null) {
      index = calls.size();
      calls.add(found);
      indexByCall.put(found, index);
    }
    callIndexByOccurrence.add(index);
    return call;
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
    List<RexNode> enclosingConditions = conditions;
    List<RexNode> activeConditions = enclosingConditions;
    for (RexNode operand : call.getOperands()) {
      operands.add(visitUnderConditions(activeConditions, () -> operand.accept(this)));
      activeConditions =
          appendConditionIfRepeatable(activeConditions, builder.makeCall(undecidedTest, operand));
    }
    return call.clone(call.getType(), operands);
  }

  private RexNode visitCase(RexCall call) {
    List<RexNode> operands = new ArrayList<>();
    List<RexNode> activeConditions = conditions;
    int last = call.getOperands().size() - 1;
    for (int i = 0; i < last; i += 2) {
      RexNode when = call.getOperands().get(i);
      RexNode then = call.getOperands().get(i + 1);
      operands.add(visitUnderConditions(activeConditions, () -> when.accept(this)));
      operands.add(
          visitUnderConditions(
              appendConditionIfRepeatable(activeConditions, when), () -> then.accept(this)));
      activeConditions =
          appendConditionIfRepeatable(
              activeConditions, builder.makeCall(SqlStdOperatorTable.IS_NOT_TRUE, when));
    }
    operands.add(
        visitUnderConditions(activeConditions, () -> call.getOperands().get(last).accept(this)));
    return call.clone(call.getType(), operands);
  }

  private RexNode visitUnderConditions(
      List<RexNode> newConditions, java.util.function.Supplier<RexNode> visit) {
    List<RexNode> enclosingConditions = conditions;
    conditions = newConditions;
    RexNode result = visit.get();
    conditions = enclosingConditions;
    return result;
  }

  /**
   * Extends the list of conditions under which a call is needed. These conditions are evaluated
   * twice: before the call, and again in the original expression. A condition that is
   * non-deterministic or contains a window function cannot safely be evaluated twice, so it is left
   * out. The user-defined function is then called for more rows than necessary.
   */
  private static List<RexNode> appendConditionIfRepeatable(
      List<RexNode> existingConditions, RexNode condition) {
    if (!RexUtil.isDeterministic(condition) || RexOver.containsOver(condition)) {
      return existingConditions;
    }
    List<RexNode> extended = new ArrayList<>(existingConditions);
    extended.add(condition);
    return extended;
  }
}
