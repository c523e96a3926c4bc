package io.nyala.planner.logical;

import io.nyala.semantics.function.ResolvedFunction;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import org.apache.calcite.rel.core.AggregateCall;
import org.apache.calcite.sql.SqlAggFunction;
import org.apache.calcite.sql.SqlFunctionCategory;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.type.OperandTypes;
import org.apache.calcite.util.Optionality;

/**
 * An aggregate function of the function registry, resolved to one overload. COUNT, SUM, MIN and MAX
 * are represented by Calcite's own operators instead of this class, because Calcite's rules and its
 * decorrelation recognize only Calcite's operators. {@link HiveTypeSystem} ensures that these four
 * operators have the result types that the registry declares.
 */
public final class NyalaAggregate extends SqlAggFunction {
  private static final Set<String> FUNCTIONS_NON_NULL_ON_EMPTY_INPUT =
      Set.of(
          "regr_count",
          "approx_distinct",
          "approx_count_distinct",
          "ndv",
          "collect_list",
          "collect_set");

  private final ResolvedFunction function;

  /** The view, row filter or column mask that contains the call; empty for the user's own SQL. */
  private final String origin;

  /**
   * @param origin the view, row filter or column mask whose SQL contains the call; empty for the
   *     user's own SQL. If the call fails, the origin decides whether the user may see the error
   *     message
   */
  private NyalaAggregate(ResolvedFunction function, String origin) {
    super(
        function.name().toUpperCase(Locale.ROOT),
        null,
        SqlKind.OTHER_FUNCTION,
        call -> RelTypes.nullable(call.getTypeFactory(), function.returnType()),
        null,
        OperandTypes.VARIADIC,
        SqlFunctionCategory.USER_DEFINED_FUNCTION,
        false,
        false,
        Optionality.FORBIDDEN);
    this.function = function;
    this.origin = origin;
  }

  /**
   * Returns the operator for an aggregate function. COUNT, SUM, MIN and MAX get Calcite's own
   * operators, which Calcite's rules recognize. All other functions get a new {@code
   * NyalaAggregate}.
   *
   * @param origin the view, row filter or column mask whose SQL contains the call; empty for the
   *     user's own SQL. If the call fails, the origin decides whether the user may see the error
   *     message
   */
  public static SqlAggFunction operatorFor(ResolvedFunction function, String origin) {
    return switch (function.name()) {
      case "count" -> SqlStdOperatorTable.COUNT;
      case "sum" -> SqlStdOperatorTable.SUM;
      case "min" -> SqlStdOperatorTable.MIN;
      case "max" -> SqlStdOperatorTable.MAX;
      default -> new NyalaAggregate(function, origin);
    };
  }

  /**
   * Returns the view, row filter or column mask whose SQL contains the call. This origin is needed
   * only to redact error messages. The result is empty for the user's own SQL. It is also empty for
   * COUNT, SUM, MIN and MAX, which never fail.
   */
  public static String originOf(SqlAggFunction operator) {
    if (operator instanceof SingleValueAggregate value) {
      return value.origin();
    }
    return operator instanceof NyalaAggregate aggregate ? aggregate.origin : "";
  }

  /**
   * Returns whether a call returns a non-NULL value for an empty input, and must be evaluated to
   * get that value. False for COUNT, whose result for an empty input is known to be the constant 0.
   */
  public static boolean isNonNullOnEmptyInput(AggregateCall call) {
    return FUNCTIONS_NON_NULL_ON_EMPTY_INPUT.contains(
        call.getAggregation().getName().toLowerCase(Locale.ROOT));
  }

  public ResolvedFunction function() {
    return function;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof NyalaAggregate that
        && function.name().equals(that.function.name())
        && function.signature().equals(that.function.signature());
  }

  @Override
  public int hashCode() {
    return Objects.hash(function.name(), function.signature());
  }
}
