package io.nyala.spi.plan;

import io.nyala.spi.type.DataType;
import java.util.List;
import java.util.OptionalInt;

/**
 * A call of an aggregate function.
 *
 * @param function the function's name in the registry of built-in functions, in lower case; {@code
 *     count} without arguments is COUNT(*)
 * @param arguments positions of input columns. In the PARTIAL and SINGLE steps of {@link
 *     PlanNode.AggregateStep}, these are the arguments of the call. In the FINAL step, these are
 *     the columns of the function's intermediate state, in the order that the function registry
 *     defines.
 * @param argumentTypes types of the arguments of the original SQL call. Every step has these same
 *     types, because they select the function's overload
 * @param distinct whether rows with equal arguments count only once; allowed in SINGLE steps only
 * @param filterColumn position of a BOOLEAN input column, if the call has a filter. The function
 *     ignores rows where this column is false or NULL
 * @param type result type of the original call
 * @param origin the view or policy whose SQL contains the call; empty for the user's statement. See
 *     {@link io.nyala.spi.expression.Expression.Call#origin}
 */
public record AggregateCall(
    String function,
    List<Integer> arguments,
    List<DataType> argumentTypes,
    boolean distinct,
    OptionalInt filterColumn,
    DataType type,
    String origin) {
  public AggregateCall {
    arguments = List.copyOf(arguments);
    argumentTypes = List.copyOf(argumentTypes);
  }
}
