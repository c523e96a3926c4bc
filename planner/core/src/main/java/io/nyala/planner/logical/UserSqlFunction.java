package io.nyala.planner.logical;

import static java.util.Objects.requireNonNull;

import io.nyala.spi.function.UserFunction;
import io.nyala.spi.function.UserFunctionKind;
import io.nyala.spi.type.DataType;
import java.util.Objects;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexVisitorImpl;
import org.apache.calcite.sql.SqlFunction;
import org.apache.calcite.sql.SqlFunctionCategory;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.type.OperandTypes;
import org.apache.calcite.util.Util;

/**
 * Represents any user-defined function (UDF) as a Calcite operator. The class is named after
 * Calcite's {@link SqlFunction}; the name does not mean that the function is written in SQL.
 *
 * <p>The planner cannot evaluate a UDF and does not know what the UDF does with its arguments. A
 * call is therefore never constant-folded. A call is also never pushed below a row filter, where
 * the UDF would see hidden rows. Only a {@link UserFunctionCalls} node evaluates calls.
 *
 * <p>A user-defined aggregate {@code f(x)} runs in two steps, because the aggregation operator runs
 * only built-in functions. First, the call {@code f(x)} reads all rows of a group and outputs each
 * row with an additional column. This column holds the aggregate's result in one row of the group
 * and NULL in the other rows. Second, a built-in MAX over that column picks the result; see {@link
 * io.nyala.planner.rule.function.UserAggregateExtraction}.
 *
 * <p>Each nondeterministic call in the SQL text must have an instance of its own. The optimizer
 * recognizes the copies of a call by that instance.
 */
public final class UserSqlFunction extends SqlFunction {
  private final UserFunction function;
  private final DataType returnType;
  private final UserFunctionKind functionKind;
  private final boolean deterministic;

  /** The view, row filter or column mask that contains the call; empty for the user's own SQL. */
  private final String origin;

  /**
   * @param origin the view, row filter or column mask whose SQL contains the call; empty for the
   *     user's own SQL. If the call fails, the origin decides whether the user may see the error
   *     message
   */
  public UserSqlFunction(
      UserFunction function,
      UserFunctionKind kind,
      DataType returnType,
      boolean deterministic,
      String origin) {
    super(
        function.name(),
        SqlKind.OTHER_FUNCTION,
        call -> RelTypes.nullable(call.getTypeFactory(), returnType),
        null,
        OperandTypes.VARIADIC,
        SqlFunctionCategory.USER_DEFINED_FUNCTION);
    this.function = requireNonNull(function);
    this.functionKind = requireNonNull(kind);
    this.returnType = requireNonNull(returnType);
    this.deterministic = deterministic;
    this.origin = requireNonNull(origin);
  }

  /**
   * Returns whether an expression is a call of a user-defined aggregate function. Returns false for
   * a call of the kind {@link UserFunctionKind#EMPTY_AGGREGATE}, which only computes the function's
   * result for an empty input.
   */
  public static boolean isUserAggregateCall(RexNode expression) {
    return expression instanceof RexCall call
        && call.getOperator() instanceof UserSqlFunction function
        && function.functionKind().isAggregate()
        && function.functionKind() != UserFunctionKind.EMPTY_AGGREGATE;
  }

  /** Returns whether an expression contains a call of a user-defined function. */
  public static boolean isCalledIn(RexNode expression) {
    try {
      expression.accept(
          new RexVisitorImpl<Void>(true) {
            @Override
            public Void visitCall(RexCall call) {
              if (call.getOperator() instanceof UserSqlFunction) {
                throw Util.FoundOne.NULL;
              }
              return super.visitCall(call);
            }
          });
      return false;
    } catch (Util.FoundOne found) {
      return true;
    }
  }

  public UserFunction function() {
    return function;
  }

  public UserFunctionKind functionKind() {
    return functionKind;
  }

  public DataType returnType() {
    return returnType;
  }

  /**
   * Returns the view, row filter or column mask whose SQL contains the call; empty for the user's
   * own SQL.
   */
  public String origin() {
    return origin;
  }

  @Override
  public boolean isDeterministic() {
    return deterministic;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof UserSqlFunction that
        && function.equals(that.function)
        && functionKind == that.functionKind
        && returnType.equals(that.returnType)
        && deterministic == that.deterministic;
  }

  @Override
  public int hashCode() {
    return Objects.hash(function, returnType);
  }
}
