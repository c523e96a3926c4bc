package io.nyala.planner.logical;

import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.sql.SqlOperatorBinding;
import org.apache.calcite.sql.fun.SqlSingleValueAggFunction;

/**
 * The aggregate function that checks the row count of a scalar subquery. It returns the value of
 * the only row, or NULL if there is no row. It fails if there are several rows. The class extends
 * Calcite's SINGLE_VALUE, so that Calcite's decorrelation recognizes the function.
 */
public final class SingleValueAggregate extends SqlSingleValueAggFunction {
  /**
   * The view, row filter or column mask that contains the subquery; empty for the user's own SQL.
   */
  private final String enclosingViewOrPolicy;

  /**
   * @param enclosingViewOrPolicy the view, row filter or column mask whose SQL contains the
   *     subquery; empty for the user's own SQL. If the subquery fails, this value decides whether
   *     the user may see the error message
   */
  public SingleValueAggregate(String enclosingViewOrPolicy) {
    super(null);
    this.enclosingViewOrPolicy = enclosingViewOrPolicy;
  }

  String origin() {
    return enclosingViewOrPolicy;
  }

  /** Returns a nullable type, because the result is NULL if the subquery returns no row. */
  @Override
  public RelDataType inferReturnType(SqlOperatorBinding call) {
    return call.getTypeFactory().createTypeWithNullability(call.getOperandType(0), true);
  }
}
