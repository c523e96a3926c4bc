package io.nyala.spi.function;

import static java.util.Objects.requireNonNull;

import io.nyala.spi.expression.Expression;
import io.nyala.spi.type.DataType;
import java.util.List;
import java.util.OptionalInt;

/**
 * A call of a user-defined function in a plan.
 *
 * @param arguments column references or literals. Literals are not turned into columns, because
 *     some functions require constant arguments.
 * @param conditionColumn position of a BOOLEAN input column that selects rows. The call is
 *     evaluated only for rows where the column is true; other rows get NULL. If no column is given,
 *     every row is evaluated. For {@link UserFunctionKind#AGGREGATE}, the column marks the last row
 *     of a group instead.
 * @param type the result type that the function's class declares
 * @param origin the view or policy whose SQL contains the call; empty for the user's statement. See
 *     {@link Expression.Call#origin}
 */
public record UserFunctionCall(
    UserFunction function,
    UserFunctionKind kind,
    List<Expression> arguments,
    OptionalInt conditionColumn,
    DataType type,
    String origin) {
  public UserFunctionCall {
    requireNonNull(function);
    requireNonNull(kind);
    requireNonNull(conditionColumn);
    requireNonNull(type);
    arguments = List.copyOf(arguments);
    for (Expression argument : arguments) {
      if (!(argument instanceof Expression.ColumnReference
          || argument instanceof Expression.Literal)) {
        throw new IllegalArgumentException(
            "An argument of a user-defined function must be a column or a literal, but is "
                + argument);
      }
    }
  }
}
