package io.nyala.planner.analyzer.dialect;

import static io.nyala.spi.type.DataType.BIGINT;
import static io.nyala.spi.type.DataType.INT;
import static io.nyala.spi.type.DataType.STRING;

import io.nyala.semantics.type.DecimalTypes;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.type.TypeKind;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;

/** Builds Impala's aggregate functions from Hive's. They work over groups and over windows. */
final class ImpalaAggregates {
  private static final String DEFAULT_SEPARATOR = ", ";

  private ImpalaAggregates() {}

  static RexNode groupConcat(Invocation call) {
    RexNode value = call.cast(0, STRING);
    RexNode separator =
        call.call(
            "coalesce",
            call.count() == 2 ? call.cast(1, STRING) : DEFAULT_SEPARATOR,
            DEFAULT_SEPARATOR);
    if (RexUtil.isConstant(separator)) {
      RexNode values = call.call(call.isDistinct() ? "collect_set" : "collect_list", value);
      return call.call(
          "if",
          call.call(">", call.call("size", values), 0),
          call.call("array_join", values, separator),
          call.nullOf(STRING));
    }
    if (call.isDistinct()) {
      throw call.factory().error("The separator of group_concat(DISTINCT …) must be a constant");
    }
    // Each value follows the separator of its own row. The first separator is cut off.
    RexNode joined =
        call.call(
            "array_join", call.call("collect_list", call.call("concat", separator, value)), "");
    RexNode lengths =
        call.call(
            "collect_list",
            call.call(
                "if",
                call.call("isnull", value),
                call.nullOf(INT),
                call.call("length", separator)));
    return call.call("substr", joined, call.call("+", call.call("index", lengths, 0), 1));
  }

  /** Returns the upper of the middle values. Only numbers have a summary of bounded size. */
  static RexNode median(Invocation call) {
    if (call.type(0).isNumeric()) {
      return call.cast(call.call("approx_value_at", call.at(0), 0.5), call.type(0));
    }
    if (call.kind(0) == TypeKind.DATE || call.kind(0) == TypeKind.TIMESTAMP) {
      RexNode seconds =
          call.call("approx_value_at", call.call("utc_to_unix_seconds", call.at(0)), 0.5);
      return call.cast(
          call.call("impala_timestamp", call.cast(seconds, ImpalaCasts.SECONDS)), call.type(0));
    }
    RexNode values = call.as(call.isDistinct() ? "collect_set" : "collect_list");
    return call.call(
        "index", call.call("sort_array", values), call.call("div", call.call("size", values), 2));
  }

  static RexNode averageOfDecimals(Invocation call) {
    DecimalType input = DecimalTypes.of(call.type(0));
    int scale = Math.max(6, input.scale());
    int precision =
        Math.min(DataType.MAX_DECIMAL_PRECISION, input.precision() - input.scale() + scale);
    RexNode count = call.cast(call.as("count"), DecimalTypes.of(BIGINT));
    return call.cast(
        call.call("impala_decimal_average", call.as("sum"), count),
        new DecimalType(precision, scale));
  }
}
