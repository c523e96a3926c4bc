package io.nyala.planner.logical;

import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.sql.SqlOperatorBinding;
import org.apache.calcite.sql.fun.SqlSingleValueAggFunction;

/**
 * The check of a scalar subquery: returns the value of its only row, NULL if there is no row, and
 * fails if there are several. It extends Calcite's SINGLE_VALUE, so that Calcite's decorrelation
 * recognizes it.
 */
public final class SingleValue extends SqlSingleValueAggFunction {
  private final String origin;

  /**
   * @param origin the view or policy whose text contains the subquery, as for {@link NyalaFunction}
   */
  public SingleValue(String origin) {
    super(null);
    this.origin = origin;
  }

  String origin() {
    return origin;
  }

  /** Returns a nullable type, because there may be no row. */
  @Override
  public RelDataType inferReturnType(SqlOperatorBinding call) {
    return call.getTypeFactory().createTypeWithNullability(call.getOperandType(0), true);
  }
}
