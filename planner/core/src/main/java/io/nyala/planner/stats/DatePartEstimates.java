package io.nyala.planner.stats;

import io.nyala.planner.logical.NyalaFunction;
import io.nyala.planner.logical.RelTypes;
import io.nyala.spi.type.DataType;
import java.util.List;
import java.util.Map;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.SqlKind;

/**
 * Estimates the maximum number of distinct values of a part of a date. For example, {@code
 * month(t)} has at most 12 values, and about 4 if the values of {@code t} lie within 90 days.
 */
final class DatePartEstimates {
  private static final double UNLIMITED = Double.POSITIVE_INFINITY;

  /**
   * @param maxValues the number of values that the part can have
   * @param daysPerValue the average time until the part changes
   */
  private record DatePart(double maxValues, double daysPerValue) {}

  private static final DatePart WHOLE_DATE = new DatePart(UNLIMITED, 1);

  private static final Map<String, DatePart> PART_BY_FUNCTION =
      Map.of(
          "year", new DatePart(UNLIMITED, 365.25),
          "quarter", new DatePart(4, 365.25 / 4),
          "month", new DatePart(12, 365.25 / 12),
          "weekofyear", new DatePart(53, 7),
          "day", new DatePart(31, 1),
          "dayofweek", new DatePart(7, 1),
          "to_date", WHOLE_DATE,
          "hour", new DatePart(24, 1.0 / 24),
          "minute", new DatePart(60, 1.0 / 1_440),
          "second", new DatePart(60, 1.0 / 86_400));

  private DatePartEstimates() {}

  /**
   * Returns the estimated maximum of distinct values; infinity if the expression has no known
   * limit.
   */
  static double maxDistinctValues(RexNode expression, List<ColumnEstimate> input) {
    if (!(expression instanceof RexCall call) || call.getOperands().size() != 1) {
      return UNLIMITED;
    }
    DatePart part =
        call.getOperator() instanceof NyalaFunction function
            ? PART_BY_FUNCTION.get(function.function().name())
            : call.getKind() == SqlKind.CAST && hasType(call, DataType.DATE) ? WHOLE_DATE : null;
    RexNode argument = call.getOperands().get(0);
    if (part == null) {
      return UNLIMITED;
    }
    Integer column = Selectivity.columnIgnoringCasts(argument);
    boolean isDateOrTimestamp =
        hasType(argument, DataType.DATE) || hasType(argument, DataType.TIMESTAMP);
    if (column == null || !isDateOrTimestamp || !input.get(column).hasRange()) {
      return part.maxValues();
    }
    double days = input.get(column).maxValue() - input.get(column).minValue();
    return Math.min(part.maxValues(), Math.ceil(days / part.daysPerValue()) + 1);
  }

  private static boolean hasType(RexNode value, DataType type) {
    return RelTypes.toDataType(value.getType()).equals(type);
  }
}
