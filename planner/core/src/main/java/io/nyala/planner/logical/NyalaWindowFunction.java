package io.nyala.planner.logical;

import io.nyala.spi.type.DataType;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexOver;
import org.apache.calcite.sql.SqlAggFunction;
import org.apache.calcite.sql.SqlFunctionCategory;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.type.OperandTypes;
import org.apache.calcite.util.Optionality;

/** A function that requires an OVER clause, such as RANK, LAG, LEAD, FIRST_VALUE and LAST_VALUE. */
public final class NyalaWindowFunction extends SqlAggFunction {
  private final DataType returnType;

  /**
   * @param name the name of the function in lower case
   */
  public NyalaWindowFunction(String name, DataType returnType) {
    super(
        name.toUpperCase(Locale.ROOT),
        null,
        SqlKind.OTHER_FUNCTION,
        call -> RelTypes.nullable(call.getTypeFactory(), returnType),
        null,
        OperandTypes.VARIADIC,
        SqlFunctionCategory.USER_DEFINED_FUNCTION,
        false,
        true,
        Optionality.FORBIDDEN);
    this.returnType = returnType;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof NyalaWindowFunction that
        && getName().equals(that.getName())
        && returnType.equals(that.returnType);
  }

  @Override
  public int hashCode() {
    return Objects.hash(getName(), returnType);
  }

  /** Replaces each outermost window call of an expression by the function's result for the call. */
  public static RexNode replaceCalls(RexNode expression, Function<RexOver, RexNode> replacement) {
    return expression.accept(RexWalk.replacing(RexOver.class, replacement));
  }
}
