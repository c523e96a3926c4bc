package io.nyala.planner.analyzer.dialect;

import static io.nyala.spi.type.DataType.BIGINT;
import static io.nyala.spi.type.DataType.DOUBLE;
import static io.nyala.spi.type.DataType.STRING;

import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TimestampValue;
import io.nyala.spi.type.TypeKind;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.calcite.rex.RexNode;
import org.jspecify.annotations.Nullable;

/**
 * Converts between times and numbers as Hive does: an integer counts milliseconds, and any other
 * number seconds. The setting {@value #STRICT} decides about casts:
 *
 * <ul>
 *   <li>not set: they answer as in Hive 3, in UTC, but fail for a number whose unit is doubtful
 *   <li>false: they answer as in Hive 4, and times can also be compared with numbers
 *   <li>true: they are refused
 * </ul>
 */
public final class TimesAsNumbers {
  public static final String STRICT = "hive.strict.timestamp.conversion";

  private TimesAsNumbers() {}

  /** Returns empty if the call does not use a time as a number, or must be refused. */
  public static Optional<RexNode> build(Invocation call) {
    return Optional.ofNullable(
        switch (call.name()) {
          case "from_utc_timestamp", "to_utc_timestamp" ->
              call.count() == 2 && call.is(0, ImpalaCasts::isNumberOrBoolean)
                  ? call.call(call.name(), withUnitCheck(call, toTimestamp(call)), call.at(1))
                  : null;
          case "sum", "avg" ->
              call.count() == 1 && isTimestamp(call, 0)
                  ? call.call(
                      call.name(), call.cast(call.call("utc_to_unix_seconds", inUtc(call)), DOUBLE))
                  : null;
          case "=", "<>", "<", "<=", ">", ">=", "<=>" -> call.count() == 2 ? compare(call) : null;
          case Invocation.CAST -> cast(call);
          case "greatest", "least" -> {
            requireNoTimeBesideNumber(call);
            yield null;
          }
          default -> null;
        });
  }

  private static void requireNoTimeBesideNumber(Invocation call) {
    if (IntStream.range(0, call.count()).anyMatch(i -> call.is(i, ImpalaCasts::isNumberOrBoolean))
        && IntStream.range(0, call.count())
            .anyMatch(
                i -> isTimestamp(call, i) || call.kind(i) == TypeKind.DATE || call.isInterval(i))) {
      throw call.factory()
          .error(
              call.name()
                  + " cannot compare a date, time or interval with a number. Cast the arguments to one type");
    }
  }

  private static boolean isTimestamp(Invocation call, int position) {
    return call.kind(position) == TypeKind.TIMESTAMP
        || call.kind(position) == TypeKind.TIMESTAMPLOCALTZ;
  }

  private static RexNode inUtc(Invocation call) {
    return call.kind(0) == TypeKind.TIMESTAMP ? call.at(0) : InstantArithmetic.inUtc(call, 0);
  }

  private static boolean isLenient(Invocation call) {
    return !call.factory().isOn(STRICT, true);
  }

  private static boolean allowsCasts(Invocation call) {
    // A view remembers an explicit "false" only if it is read against the default "true".
    return isLenient(call) || !call.factory().isOn(STRICT, false);
  }

  private static RexNode toTimestamp(Invocation call) {
    return call.type(0).isInteger() || call.kind(0) == TypeKind.BOOLEAN
        ? call.call("milliseconds_add", call.call("impala_timestamp", 0), call.cast(0, BIGINT))
        : call.call("impala_timestamp", call.cast(0, ImpalaCasts.SECONDS));
  }

  /** Writers often mean seconds where Hive reads milliseconds, and the reverse. */
  private static RexNode withUnitCheck(Invocation cast, RexNode timestamp) {
    if (isLenient(cast) || cast.kind(0) == TypeKind.BOOLEAN) {
      return timestamp;
    }
    boolean isInteger = cast.type(0).isInteger();
    // Some true seconds of the 2030s spell an hour. Hive 4 refuses CAST, but not the functions.
    String check =
        !isInteger && cast.name().equals(Invocation.CAST) ? "$$assert_seconds" : "assert_time_unit";
    RexNode number = cast.cast(0, isInteger ? BIGINT : DOUBLE);
    return cast.call("if", cast.call(check, number), timestamp, cast.nullOf(DataType.TIMESTAMP));
  }

  private static @Nullable RexNode cast(Invocation cast) {
    if (cast.kind(1) == TypeKind.TIMESTAMP
        && cast.is(0, ImpalaCasts::isNumberOrBoolean)
        && allowsCasts(cast)) {
      return cast.type(0).isInteger()
              && cast.factory().isOn("hive.int.timestamp.conversion.in.seconds", false)
          ? cast.call("impala_timestamp", cast.cast(0, BIGINT))
          : withUnitCheck(cast, toTimestamp(cast));
    }
    boolean isTime = isTimestamp(cast, 0) || cast.kind(0) == TypeKind.DATE;
    if (!isTime || !cast.is(1, ImpalaCasts::isNumberOrBoolean) || !allowsCasts(cast)) {
      return null;
    }
    DataType type = cast.type(1);
    if (cast.kind(0) == TypeKind.DATE) {
      return isLenient(cast) ? cast.nullOf(type) : null;
    }
    boolean isHive4 = isLenient(cast);
    if (type.kind() == TypeKind.DECIMAL || (cast.isFloating(1) && !isHive4)) {
      return cast.cast(cast.call("utc_to_unix_seconds", inUtc(cast)), type);
    }
    RexNode seconds =
        isHive4
            ? cast.call("unix_timestamp", cast.at(0))
            : cast.call("date_part", "epoch", inUtc(cast));
    return type.isInteger()
        ? ImpalaCasts.narrowOrNull(cast, seconds, type)
        : cast.cast(seconds, type);
  }

  private static @Nullable RexNode compare(Invocation call) {
    int number = call.type(0).isNumeric() ? 0 : 1;
    int time = 1 - number;
    if (!call.type(number).isNumeric()) {
      return null;
    }
    RexNode[] sides = {call.at(0), call.at(1)};
    if (isTimestamp(call, time) && isLenient(call)) {
      sides[time] = call.cast(call.call("unix_timestamp", sides[time]), DOUBLE);
    } else if (call.kind(time) == TypeKind.DATE && isLenient(call)) {
      sides[0] = call.cast(0, STRING);
      sides[1] = call.cast(1, STRING);
    } else if (call.kind(time) == TypeKind.INTERVAL_DAY_TIME) {
      // Zero is the same in every unit.
      if (call.number(number).filter(value -> value.signum() == 0).isEmpty()) {
        throw call.factory()
            .error(
                "The difference of two dates or timestamps is an interval, and cannot be compared with a number other than 0. Use datediff(a, b), or compare it with an INTERVAL");
      }
      sides[number] = call.factory().literal(new TimestampValue(0, 0), DataType.INTERVAL_DAY_TIME);
    } else {
      return null;
    }
    return call.call(call.name(), sides[0], sides[1]);
  }
}
