package io.nyala.semantics.builtin;

import static io.nyala.spi.type.DataType.BIGINT;
import static io.nyala.spi.type.DataType.BOOLEAN;
import static io.nyala.spi.type.DataType.DATE;
import static io.nyala.spi.type.DataType.DOUBLE;
import static io.nyala.spi.type.DataType.INT;
import static io.nyala.spi.type.DataType.INTERVAL_DAY_TIME;
import static io.nyala.spi.type.DataType.INTERVAL_YEAR_MONTH;
import static io.nyala.spi.type.DataType.STRING;
import static io.nyala.spi.type.DataType.TIMESTAMP;
import static io.nyala.spi.type.DataType.TIMESTAMPLOCALTZ;

import io.nyala.semantics.cast.InstantKernels;
import io.nyala.semantics.cast.ZonedCasts;
import io.nyala.semantics.function.Arguments;
import io.nyala.semantics.function.CallRewrite;
import io.nyala.semantics.function.FunctionProperties;
import io.nyala.semantics.function.FunctionTable;
import io.nyala.semantics.function.Kernel;
import io.nyala.semantics.function.Signature;
import io.nyala.semantics.function.SignatureRule;
import io.nyala.semantics.kernel.MathKernels;
import io.nyala.semantics.kernel.date.DateArithmeticKernels;
import io.nyala.semantics.kernel.date.DateKernels;
import io.nyala.semantics.kernel.date.SqlDateFormat;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.type.TypeKind;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Declares the date and timestamp functions. These functions also accept string arguments and parse
 * them as dates or timestamps.
 */
final class DateFunctions {
  private DateFunctions() {}

  static void addTo(FunctionTable table) {
    addDatePartFunctions(table);
    addArithmeticFunctions(table);
    addConversionFunctions(table);
    addZonedCasts(table);
  }

  private static void addDatePartFunctions(FunctionTable table) {
    table
        .scalar("year", "year(date) - the year")
        .leakproof()
        .overload(INT, DATE)
        .overload(INT, INTERVAL_YEAR_MONTH)
        .kernelRule(datePartKernelRule("year", "yearOfInterval"));
    table
        .scalar("month", "month(date) - the month, 1 to 12")
        .leakproof()
        .overload(INT, DATE)
        .overload(INT, INTERVAL_YEAR_MONTH)
        .kernelRule(datePartKernelRule("month", "monthOfInterval"));
    table
        .scalar("day", "day(date) - the day of the month")
        .alias("dayofmonth")
        .leakproof()
        .overload(INT, DATE)
        .overload(INT, INTERVAL_DAY_TIME)
        .kernelRule(datePartKernelRule("day", "dayOfInterval"));
    table
        .scalar("quarter", "quarter(date) - the quarter, 1 to 4")
        .leakproof()
        .overload(INT, DATE)
        .kernel(DateKernels.class, "quarter");
    table
        .scalar("weekofyear", "weekofyear(date) - the ISO week")
        .alias("week")
        .leakproof()
        .signatureRule(dateOrStringSignatureRule(INT))
        .rewrite(rewriteFirstArgumentToDate("weekofyear"))
        .kernel(DateKernels.class, "weekOfYear");
    table
        .scalar("dayofweek", "dayofweek(date) - 1 for Sunday to 7 for Saturday")
        .leakproof()
        .signatureRule(dateOrStringSignatureRule(INT))
        .rewrite(rewriteFirstArgumentToDate("dayofweek"))
        .kernel(DateKernels.class, "dayOfWeek");
    table
        .scalar("dayofyear", "dayofyear(date) - the day of the year")
        .leakproof()
        .overload(INT, DATE)
        .kernel(DateKernels.class, "dayOfYear");
    declareTimePart(table, "hour", "hourOfInterval", "hour(timestamp) - the hour, 0 to 23");
    declareTimePart(table, "minute", "minuteOfInterval", "minute(timestamp) - the minute, 0 to 59");
    declareTimePart(table, "second", "secondOfInterval", "second(timestamp) - the second, 0 to 59");
  }

  /**
   * Returns the signature rule for a function whose first argument is a date or a string. A string
   * argument is normally converted to a date by an implicit CAST. This rule avoids the CAST by
   * keeping the parameter type STRING. {@link #convertStringWithToDate} later converts the string
   * with the function to_date, which reads the date at the start of the string and ignores the
   * rest.
   */
  private static SignatureRule dateOrStringSignatureRule(
      DataType result, DataType... otherParameters) {
    List<DataType> parameters = new ArrayList<>(List.of(otherParameters));
    parameters.add(0, DATE);
    SignatureRule dateRule =
        Arguments.ruleForOverloads(List.of(Signature.scalar(parameters, result)));
    return (name, argumentTypes) -> {
      Signature signature = dateRule.resolve(name, argumentTypes);
      return argumentTypes.get(0).isCharacter() ? withStringAsFirstParameter(signature) : signature;
    };
  }

  private static Signature withStringAsFirstParameter(Signature signature) {
    List<DataType> parameters = new ArrayList<>(signature.parameterTypes());
    parameters.set(0, STRING);
    return Signature.scalar(parameters, signature.returnType());
  }

  private static Expression convertStringWithToDate(Expression value) {
    return value.type().isCharacter()
        ? new Expression.Call("to_date", DATE, List.of(value))
        : value;
  }

  /**
   * Returns a rewrite that wraps the call's first argument in to_date if that argument is a string.
   */
  private static CallRewrite rewriteFirstArgumentToDate(String name) {
    return (type, arguments) -> {
      List<Expression> convertedArguments = new ArrayList<>(arguments);
      convertedArguments.set(0, convertStringWithToDate(arguments.get(0)));
      return new Expression.Call(name, type, convertedArguments);
    };
  }

  private static io.nyala.semantics.function.KernelRule datePartKernelRule(
      String dateMethod, String intervalMethod) {
    return (parameters, result) ->
        Kernel.find(
            DateKernels.class,
            parameters.get(0).kind() == TypeKind.DATE ? dateMethod : intervalMethod,
            parameters,
            result);
  }

  private static void declareTimePart(
      FunctionTable table, String name, String intervalMethodName, String summary) {
    table
        .scalar(name, summary)
        .leakproof()
        .overload(INT, TIMESTAMP)
        .overload(INT, STRING)
        .overload(INT, INTERVAL_DAY_TIME)
        .kernelRule(
            (parameters, result) ->
                Kernel.find(
                    DateKernels.class,
                    parameters.get(0).kind() == TypeKind.INTERVAL_DAY_TIME
                        ? intervalMethodName
                        : name,
                    parameters,
                    result));
  }

  private static void addArithmeticFunctions(FunctionTable table) {
    table
        .scalar(
            "internal_interval",
            "internal_interval(unit, count) - the interval unit multiplied by count")
        .note(
            "The unit is an interval, such as INTERVAL '1' DAY. The count may have a"
                + " fraction only if the unit is one second.",
            "The result is NULL if the count is not a number in the range of INT.")
        .overload(INTERVAL_YEAR_MONTH, INTERVAL_YEAR_MONTH, BIGINT)
        .overload(INTERVAL_YEAR_MONTH, INTERVAL_YEAR_MONTH, STRING)
        .overload(INTERVAL_DAY_TIME, INTERVAL_DAY_TIME, BIGINT)
        .overload(INTERVAL_DAY_TIME, INTERVAL_DAY_TIME, STRING)
        .kernel(DateArithmeticKernels.class, "intervalOf");
    table
        .scalar("date_add", "date_add(date, days) - the date plus the number of days")
        .example("date_add('2009-07-30', 1)", "2009-07-31")
        .signatureRule(dateOrStringSignatureRule(DATE, INT))
        .rewrite(rewriteFirstArgumentToDate("date_add"))
        .kernel(DateKernels.class, "dateAdd");
    table
        .scalar("date_sub", "date_sub(date, days) - the date minus the number of days")
        .signatureRule(dateOrStringSignatureRule(DATE, INT))
        .rewrite(rewriteFirstArgumentToDate("date_sub"))
        .kernel(DateKernels.class, "dateSub");
    table
        .scalar("datediff", "datediff(a, b) - the number of days from b to a")
        .overload(INT, DATE, DATE)
        .kernel(DateKernels.class, "dateDiff");
    table
        .scalar(
            "add_months",
            "add_months(date, months[, format]) - the date plus the number of months; if the date"
                + " is the last day of its month, so is the result")
        .properties(FunctionProperties.STABLE)
        .overload(STRING, DATE, INT)
        .overload(STRING, TIMESTAMP, INT, STRING)
        .kernel(DateKernels.class, "addMonths");
    table
        .scalar("last_day", "last_day(date) - the last day of the month")
        .overload(STRING, DATE)
        .kernel(DateKernels.class, "lastDay");
    table
        .scalar(
            "next_day", "next_day(date, weekday) - the first later date that falls on the weekday")
        .example("next_day('2015-01-14', 'TU')", "'2015-01-20'")
        .overload(STRING, DATE, STRING)
        .kernel(DateKernels.class, "nextDay");
    table
        .scalar(
            "trunc",
            "trunc(date, unit) or trunc(number[, digits]) - the first day of the date's"
                + " year, quarter or month, as the unit selects; or the number truncated to the"
                + " given decimal places")
        .signatureRuleWithConstants(DateFunctions::truncSignature)
        .rewrite(rewriteFirstArgumentToDate("trunc"))
        .kernelRule(DateFunctions::truncKernel);
    table
        .scalar(
            "months_between",
            "months_between(a, b[, round]) - the number of months from b to a, rounded to 8"
                + " decimal places unless round is false")
        .overload(DOUBLE, TIMESTAMP, TIMESTAMP)
        .overload(DOUBLE, TIMESTAMP, TIMESTAMP, BOOLEAN)
        .kernel(DateKernels.class, "monthsBetween");
  }

  private static void addZonedCasts(FunctionTable table) {
    table
        .scalar("$$instant", "$$instant(time, zone) - the instant of a local time in a zone")
        .overload(TIMESTAMPLOCALTZ, TIMESTAMP, STRING)
        .overload(TIMESTAMPLOCALTZ, STRING, STRING)
        .kernel(ZonedCasts.class, "toInstant");
    table
        .scalar("$$local_time", "$$local_time(instant, zone) - the local time in a zone")
        .overload(TIMESTAMP, TIMESTAMPLOCALTZ, STRING)
        .kernel(ZonedCasts.class, "toTimestamp");
    table
        .scalar("$$local_text", "$$local_text(instant, zone) - the instant as text in a zone")
        .overload(STRING, TIMESTAMPLOCALTZ, STRING)
        .kernel(ZonedCasts.class, "toText");
    table
        .scalar("$$parse_time", "$$parse_time(text) - the local time that unix_timestamp reads")
        .overload(TIMESTAMP, STRING)
        .kernel(DateKernels.class, "parseLocalTime");
  }

  private static void addConversionFunctions(FunctionTable table) {
    table
        .scalar("to_date", "to_date(timestamp) - the date")
        .signatureRule(dateOrStringSignatureRule(DATE))
        .rewrite((type, arguments) -> convertStringWithToDate(arguments.get(0)))
        .kernel(DateKernels.class, "toDate");
    table
        .scalar(
            "date_format",
            "date_format(timestamp, format) - the timestamp as text, formatted with a pattern")
        .note("The pattern has the syntax of java.time.format.DateTimeFormatter.")
        .example("date_format('2015-04-08', 'y')", "'2015'")
        .properties(FunctionProperties.STABLE)
        .overload(STRING, TIMESTAMP, STRING)
        .overload(STRING, TIMESTAMP, STRING, STRING)
        .kernel(DateKernels.class, "dateFormat");
    table
        .scalar(
            "cast_format",
            "CAST(a AS type FORMAT 'pattern') - a date or timestamp formatted as text, or a"
                + " text parsed as a date or timestamp")
        .note("The pattern has the syntax of SQL:2016, for example YYYY-MM-DD HH24:MI:SS.FF3.")
        .properties(FunctionProperties.STABLE)
        .signatureRuleWithConstants(DateFunctions::castFormatSignature)
        .kernel(SqlDateFormat.class, "castFormat");
    table
        .scalar(
            "from_unixtime",
            "from_unixtime(seconds[, format]) - the Unix time (seconds since 1970 UTC)"
                + " formatted as a timestamp in the session's time zone")
        .properties(FunctionProperties.STABLE)
        .overload(STRING, BIGINT)
        .overload(STRING, BIGINT, STRING)
        .overload(STRING, BIGINT, STRING, STRING)
        .kernel(DateKernels.class, "fromUnixTime");
    table
        .scalar(
            "unix_timestamp",
            "unix_timestamp([timestamp[, format]]) - the Unix time (seconds since 1970 UTC)"
                + " of a timestamp in the session's time zone; without arguments, the Unix time"
                + " when the query started")
        .alias("to_unix_timestamp")
        .properties(FunctionProperties.STABLE)
        .overload(BIGINT)
        .overload(BIGINT, TIMESTAMP)
        .overload(BIGINT, STRING)
        .overload(BIGINT, STRING, STRING)
        .overload(BIGINT, STRING, STRING, STRING)
        .overload(BIGINT, TIMESTAMPLOCALTZ)
        .overload(BIGINT, TIMESTAMP, STRING)
        .overload(BIGINT, TIMESTAMPLOCALTZ, STRING)
        .kernelRule(
            (parameters, result) ->
                Kernel.find(
                    !parameters.isEmpty() && parameters.get(0).equals(TIMESTAMPLOCALTZ)
                        ? InstantKernels.class
                        : DateKernels.class,
                    "unixTimestamp",
                    parameters,
                    result));
    table
        .scalar(
            "from_utc_timestamp",
            "from_utc_timestamp(timestamp, zone) - the timestamp converted from UTC to the"
                + " given time zone")
        .overload(TIMESTAMP, TIMESTAMP, STRING)
        .kernel(DateKernels.class, "fromUtc");
    table
        .scalar(
            "to_utc_timestamp",
            "to_utc_timestamp(timestamp, zone) - the timestamp converted from the given"
                + " time zone to UTC")
        .overload(TIMESTAMP, TIMESTAMP, STRING)
        .kernel(DateKernels.class, "toUtc");
    table
        .scalar("current_date", "current_date() - the date when the query started")
        .properties(FunctionProperties.STABLE)
        .overload(DATE)
        .kernel(DateKernels.class, "currentDate");
    table
        .scalar("current_timestamp", "current_timestamp() - the time when the query started")
        .properties(FunctionProperties.STABLE)
        .overload(TIMESTAMP)
        .kernel(DateKernels.class, "currentTimestamp");
  }

  private static Signature truncSignature(
      String name, List<DataType> argumentTypes, List<? extends @Nullable Object> constants) {
    Arguments.checkArgumentCount(name, argumentTypes, 1, 2);
    boolean isDate = argumentTypes.size() == 2 && argumentTypes.get(1).isCharacter();
    if (isDate) {
      return dateOrStringSignatureRule(STRING, STRING).resolve(name, argumentTypes);
    }
    return MathFunctions.roundingSignatureRule(DateFunctions::truncResultType)
        .resolve(name, argumentTypes, constants);
  }

  /**
   * Returns the result type of trunc for a decimal that is truncated to {@code digits} decimal
   * places.
   */
  private static DecimalType truncResultType(DecimalType type, int digits) {
    int integerDigits = type.precision() - type.scale();
    int scale = Math.max(0, Math.min(digits, DataType.MAX_DECIMAL_PRECISION - integerDigits));
    return new DecimalType(Math.max(1, integerDigits + scale), scale);
  }

  private static Kernel truncKernel(List<DataType> parameters, DataType result) {
    if (parameters.get(0).kind() == TypeKind.DATE) {
      return Kernel.find(DateKernels.class, "trunc", parameters, result);
    }
    if (result.isInteger()) {
      return Kernel.find(MathKernels.class, "truncInteger", parameters, result);
    }
    return MathFunctions.roundingKernelRule("trunc").chooseKernel(parameters, result);
  }

  /**
   * Returns the signature of {@code CAST(value AS type FORMAT pattern)}. The three arguments are
   * the name of the target type, the value and the pattern. The type name and the pattern are
   * constants.
   */
  private static Signature castFormatSignature(
      String name, List<DataType> argumentTypes, List<? extends @Nullable Object> constants) {
    Arguments.checkArgumentCount(name, argumentTypes, 3, 3);
    DataType value = argumentTypes.get(1);
    DataType target =
        switch (String.valueOf(constants.get(0))) {
          case "string" -> STRING;
          case "date" -> DATE;
          case "timestamp" -> TIMESTAMP;
          default -> DataType.VOID;
        };
    boolean toText = target.equals(STRING);
    boolean isConvertible =
        toText
            ? value.equals(DATE) || value.equals(TIMESTAMP)
            : value.isCharacter() && target.kind() != TypeKind.VOID;
    if ((!isConvertible && value.kind() != TypeKind.VOID) || constants.get(2) == null) {
      throw new NyalaException(
          ErrorCode.SEMANTIC_ERROR,
          "Wrong arguments: CAST … FORMAT converts only between a string and a DATE or TIMESTAMP,"
              + " and needs a constant pattern. Cannot convert "
              + value.hiveName()
              + " to "
              + target.hiveName());
    }
    SqlDateFormat.validatePattern(String.valueOf(constants.get(2)), toText);
    DataType valueParameterType = !toText ? STRING : value.equals(DATE) ? DATE : TIMESTAMP;
    return Signature.scalar(List.of(STRING, valueParameterType, STRING), target);
  }
}
