package io.nyala.planner.rule.function;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.type.SqlTypeName;
import org.jspecify.annotations.Nullable;

/**
 * Replaces each CASE, AND, OR or COALESCE with many calls of user-defined functions by a column
 * with its state. The state of a CASE is the number of the chosen branch, and that of the others is
 * the result so far. A call then depends on that column, and not on all conditions before it.
 */
final class LongChains extends ConditionTrackingShuttle {
  private static final int MIN_OPERANDS_WITH_CALLS = 4;

  private final RexBuilder builder;
  private final int firstField;
  private final List<Chain> chains = new ArrayList<>();

  /** The states become the columns from {@code firstField} on. */
  LongChains(RexBuilder builder, int firstField) {
    super(builder);
    this.builder = builder;
    this.firstField = firstField;
  }

  boolean hasNextStep() {
    return chains.stream().anyMatch(chain -> chain.next < chain.tests.size());
  }

  /** Returns the new value of each state, after the conditions up to the next one with a call. */
  List<RexNode> nextStep() {
    return chains.stream().map(Chain::advance).toList();
  }

  @Override
  boolean defersOperands(RexNode condition) {
    return UserFunctionExtraction.callsUserFunction(condition);
  }

  @Override
  public RexNode visitCall(RexCall call) {
    boolean isCase = call.getKind() == SqlKind.CASE;
    List<RexNode> operands = call.getOperands();
    if (!isConditional(call)
        || choosesByNumber(call)
        || operands.size() < MIN_OPERANDS_WITH_CALLS
        || operands.stream().filter(UserFunctionExtraction::callsUserFunction).count()
            < MIN_OPERANDS_WITH_CALLS) {
      return super.visitCall(call);
    }
    List<RexNode> tests =
        isCase
            ? IntStream.range(0, operands.size() / 2).mapToObj(i -> operands.get(2 * i)).toList()
            : operands;
    if (!tests.stream().allMatch(this::isTracked)) {
      return super.visitCall(call);
    }
    RelDataType type =
        isCase ? builder.getTypeFactory().createSqlType(SqlTypeName.INTEGER) : call.getType();
    RexInputRef state =
        new RexInputRef(
            firstField + chains.size(),
            builder.getTypeFactory().createTypeWithNullability(type, true));
    chains.add(
        new Chain(call, tests, RexUtil.composeConjunction(builder, conditions(), true), state));
    if (!isCase) {
      return type.isNullable() ? state : builder.makeAbstractCast(type, state, false);
    }
    List<RexNode> branches = new ArrayList<>(operands);
    for (int i = 0; i < tests.size(); i++) {
      branches.set(2 * i, builder.makeCall(SqlStdOperatorTable.EQUALS, state, number(i)));
    }
    return call.clone(call.getType(), branches);
  }

  private RexNode number(int branch) {
    return builder.makeExactLiteral(BigDecimal.valueOf(branch));
  }

  private final class Chain {
    private final RexCall call;
    private final List<RexNode> tests;
    private final @Nullable RexNode guard;
    private final RexInputRef state;
    private int next;

    /** The guard is true for the rows that need the result, or null if all do. */
    Chain(RexCall call, List<RexNode> tests, @Nullable RexNode guard, RexInputRef state) {
      this.call = call;
      this.tests = tests;
      this.guard = guard;
      this.state = state;
    }

    RexNode advance() {
      if (next == tests.size()) {
        return state;
      }
      boolean isCase = call.getKind() == SqlKind.CASE;
      List<RexNode> operands = new ArrayList<>();
      if (next > 0) {
        if (isCase) {
          operands.add(builder.makeCall(SqlStdOperatorTable.IS_NOT_NULL, state));
        }
        operands.add(state);
      }
      do {
        operands.add(tests.get(next));
        if (isCase) {
          operands.add(number(next));
        }
      } while (!UserFunctionExtraction.callsUserFunction(tests.get(next++)) && next < tests.size());
      RelDataType type = state.getType();
      RexNode none = builder.makeNullLiteral(type);
      if (isCase) {
        operands.add(none);
      }
      RexNode value = operands.size() == 1 ? operands.getFirst() : call.clone(type, operands);
      if (!value.getType().isNullable()) {
        value = builder.makeAbstractCast(type, value, false);
      }
      return guard == null
          ? value
          : builder.makeCall(type, SqlStdOperatorTable.CASE, List.of(guard, value, none));
    }
  }
}
