package io.nyala.planner.rule.function;

import io.nyala.planner.logical.IndexedList;
import io.nyala.planner.logical.UserFunctionCalls;
import io.nyala.planner.logical.UserFunctionCalls.Call;
import io.nyala.planner.logical.UserSqlFunction;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.logical.LogicalProject;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.jspecify.annotations.Nullable;

/**
 * Appends the results of user-defined functions as columns to a node. If a call needs the result of
 * another call, the calls are computed in several rounds.
 */
final class UserFunctionColumns {
  /** Each round adds a step to the plan, which may not have more. */
  private static final int MAX_ROUNDS = 250;

  private final RexBuilder builder;
  private final RepeatedConditions repeatedConditions;

  /** The original node with all columns that have been appended so far. */
  private RelNode rel;

  private int rounds;

  /** The projection of the states of {@link LongChains}, which the next projection absorbs. */
  private @Nullable Project unfinishedStates;

  UserFunctionColumns(RelNode rel, RepeatedConditions repeatedConditions) {
    this.repeatedConditions = repeatedConditions;
    this.rel = rel;
    this.builder = rel.getCluster().getRexBuilder();
  }

  RelNode rel() {
    return rel;
  }

  /**
   * Appends a column to {@link #rel} for each call of a user-defined function, and returns the
   * expressions with the calls replaced by references to these columns.
   */
  List<RexNode> appendCallResults(List<RexNode> expressions) {
    List<RexNode> current = expressions;
    while (current.stream().anyMatch(UserFunctionExtraction::callsUserFunction)) {
      if (rounds >= MAX_ROUNDS) {
        throw new NyalaException(
            ErrorCode.STATEMENT_TOO_LARGE,
            "More than "
                + MAX_ROUNDS
                + " calls of user-defined, geometry or sketch functions wait for each other, as"
                + " arguments or in the branches of CASE, AND or OR. Call the functions in the"
                + " SELECT list of a subquery");
      }
      int fieldCount = rel.getRowType().getFieldCount();
      LongChains chains = new LongChains(builder, fieldCount);
      List<RexNode> withStates = chains.apply(current);
      if (chains.hasNextStep()) {
        appendStates(chains, fieldCount);
        current = withStates;
      } else {
        rounds++;
        current = appendResultsOfInnermostCalls(current);
      }
    }
    return current;
  }

  /** Advances all chains together. Each step drops the columns that it has needed. */
  private void appendStates(LongChains chains, int fieldCount) {
    while (chains.hasNextStep()) {
      List<RexNode> states = appendCallResults(chains.nextStep());
      rel = project(fieldCount, states);
      unfinishedStates = chains.hasNextStep() ? (Project) rel : null;
    }
  }

  private List<RexNode> appendResultsOfInnermostCalls(List<RexNode> expressions) {
    InnermostUserCalls innermostCalls = new InnermostUserCalls(builder, repeatedConditions);
    expressions.forEach(innermostCalls::collect);
    IndexedList<RexNode> computed = new IndexedList<>();
    List<Call> calls = new ArrayList<>();
    for (InnermostUserCalls.InnermostCall each : innermostCalls.calls()) {
      @Nullable RexNode condition = RexUtil.composeConjunction(builder, each.conditions(), true);
      List<RexNode> arguments = new ArrayList<>();
      for (RexNode operand : each.call().getOperands()) {
        arguments.add(
            operand instanceof RexLiteral
                ? operand
                : fieldForArgument(
                    condition == null ? operand : guardByCondition(condition, operand), computed));
      }
      calls.add(
          new Call(
              (UserSqlFunction) each.call().getOperator(),
              arguments,
              condition == null
                  ? OptionalInt.empty()
                  : OptionalInt.of(fieldForArgument(condition, computed).getIndex())));
    }
    if (computed.size() > 0) {
      rel = project(rel.getRowType().getFieldCount(), computed.values());
    }
    int first = rel.getRowType().getFieldCount();
    rel = UserFunctionCalls.create(rel, calls);
    return innermostCalls.replaceCalls(
        expressions, call -> builder.makeInputRef(rel, first + call));
  }

  /**
   * Wraps an argument in a CASE, so that it is evaluated only for the rows that need the call.
   * Evaluating the argument could fail for the other rows.
   */
  private RexNode guardByCondition(RexNode condition, RexNode operand) {
    if (operand instanceof RexInputRef) {
      return operand;
    }
    RelDataType type = builder.getTypeFactory().createTypeWithNullability(operand.getType(), true);
    return builder.makeCall(
        type, SqlStdOperatorTable.CASE, List.of(condition, operand, builder.makeNullLiteral(type)));
  }

  /**
   * Returns the field that holds an argument's value. An argument that has to be computed gets a
   * new field.
   */
  private RexInputRef fieldForArgument(RexNode argument, IndexedList<RexNode> computed) {
    if (argument instanceof RexInputRef reference) {
      return reference;
    }
    int position = RexUtil.isDeterministic(argument) ? computed.indexOf(argument) : -1;
    if (position < 0) {
      position = computed.size();
      computed.append(argument);
    }
    return new RexInputRef(rel.getRowType().getFieldCount() + position, argument.getType());
  }

  /** Returns the first fields of {@link #rel}, followed by new ones. */
  private RelNode project(int keptCount, List<RexNode> computed) {
    List<RexNode> fields = new ArrayList<>();
    List<String> names = new ArrayList<>(rel.getRowType().getFieldNames().subList(0, keptCount));
    for (int i = 0; i < names.size(); i++) {
      fields.add(builder.makeInputRef(rel, i));
    }
    for (RexNode each : computed) {
      names.add("$f" + names.size());
      fields.add(each);
    }
    Project states = unfinishedStates;
    if (states == null || !states.equals(rel)) {
      return LogicalProject.create(rel, List.of(), fields, names, Set.of());
    }
    return LogicalProject.create(
        states.getInput(), List.of(), RelOptUtil.pushPastProject(fields, states), names, Set.of());
  }

  /**
   * Returns whether the call invokes a user-defined function without aggregating rows. The call
   * that computes the result of a user-defined aggregate function for an empty input aggregates no
   * rows, so it also counts.
   */
  static boolean isNonAggregateUserFunction(RexCall call) {
    return call.getOperator() instanceof UserSqlFunction
        && !UserSqlFunction.isUserAggregateCall(call);
  }
}
