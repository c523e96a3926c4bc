package io.nyala.planner.analyzer.dialect;

import static io.nyala.spi.type.DataType.BIGINT;

import io.nyala.semantics.type.DecimalTypes;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.type.TypeKind;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;

/** Builds the casts that Impala answers differently than Hive. */
final class ImpalaCasts {
  /** The type of a Unix time with nanoseconds. */
  static final DecimalType SECONDS = new DecimalType(21, 9);

  private ImpalaCasts() {}

  static boolean isNumberOrBoolean(DataType type) {
    return type.isNumeric() || type.kind() == TypeKind.BOOLEAN;
  }

  static RexNode textToInteger(Invocation cast) {
    return narrowOrNull(cast, cast.call("impala_bigint", cast.at(0)), cast.type(1));
  }

  /** Converts a BIGINT to an integer type, with NULL instead of wrapping around. */
  static RexNode narrowOrNull(Invocation call, RexNode value, DataType type) {
    return type.equals(BIGINT) ? value : call.cast(call.cast(value, DecimalTypes.of(BIGINT)), type);
  }

  static RexNode numberToInteger(Invocation cast) {
    RexNode whole =
        cast.isFloating(0)
            ? cast.cast(cast.call("impala_truncate", cast.at(0)), DecimalTypes.of(BIGINT))
            : cast.call("round", cast.at(0));
    RexNode integer = cast.cast(whole, cast.type(1));
    return wholeDigits(Invocation.typeOf(whole)) < wholeDigits(cast.type(1))
        ? integer
        : required(cast, integer, cast.at(0));
  }

  /** Returns whether some value of the source type does not fit the target decimal. */
  static boolean canOverflow(Invocation cast) {
    if (cast.isText(0) || cast.isFloating(0)) {
      return true;
    }
    if (!cast.type(0).isNumeric()) {
      return false;
    }
    int roundingCarry =
        DecimalTypes.of(cast.type(0)).scale() > DecimalTypes.of(cast.type(1)).scale() ? 1 : 0;
    return wholeDigits(cast.type(0)) + roundingCarry > wholeDigits(cast.type(1));
  }

  private static int wholeDigits(DataType type) {
    return DecimalTypes.of(type).precision() - DecimalTypes.of(type).scale();
  }

  static RexNode checkedDecimal(Invocation call, RexNode value, DataType type) {
    // Hive's cast accepts no line break around the digits.
    RexNode number =
        Invocation.typeOf(value).isCharacter() ? call.call("trim", value, " \t\n\r") : value;
    return required(call, call.cast(number, type), value);
  }

  /** Makes a conversion fail if its result is NULL although its input is not. */
  static RexNode required(Invocation call, RexNode result, RexNode input) {
    return result instanceof RexLiteral
        ? result
        : call.call("impala_converted", result, call.call("isnotnull", input));
  }

  static RexNode numberToTimestamp(Invocation cast) {
    boolean isWhole = cast.type(0).isInteger() || cast.kind(0) == TypeKind.BOOLEAN;
    return ImpalaDates.fromUtcIfLocal(
        cast, cast.call("impala_timestamp", cast.cast(0, isWhole ? BIGINT : SECONDS)));
  }

  static RexNode timestampToNumber(Invocation cast) {
    RexNode utc = ImpalaDates.toUtcIfLocal(cast, cast.at(0));
    boolean isWhole = cast.type(1).isInteger() || cast.kind(1) == TypeKind.BOOLEAN;
    return cast.cast(
        isWhole ? cast.call("date_part", "epoch", utc) : cast.call("utc_to_unix_seconds", utc),
        cast.type(1));
  }
}
