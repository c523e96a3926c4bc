package io.nyala.planner.analyzer.expression;

import io.nyala.planner.analyzer.scope.SemanticErrors;
import io.nyala.planner.parser.Location;
import io.nyala.planner.parser.SqlExpression;
import io.nyala.planner.parser.SqlExpression.IntervalUnit;
import io.nyala.semantics.text.InstantText;
import io.nyala.semantics.type.DecimalTypes;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TimestampValue;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses the text of literals, and determines their types and values by Hive's rules. */
final class LiteralParser {
  private static final Pattern DATE_PATTERN = Pattern.compile("(\\d{4})-(\\d{1,2})-(\\d{1,2})");
  private static final Pattern TIMESTAMP_PATTERN =
      Pattern.compile(
          "(\\d{4}-\\d{1,2}-\\d{1,2})(?:[ T](\\d{1,2}):(\\d{1,2}):(\\d{1,2})(?:\\.(\\d{1,9}))?)?");
  private static final Pattern YEAR_TO_MONTH_PATTERN =
      Pattern.compile("([+-])?(\\d{1,9})-(\\d{1,2})");
  private static final Pattern DAY_TO_SECOND_PATTERN =
      Pattern.compile("([+-])?(\\d{1,9}) (\\d{1,2}):(\\d{1,2}):(\\d{1,2})(?:\\.(\\d{1,9}))?");
  private static final Pattern SECONDS_PATTERN =
      Pattern.compile("([+-])?(\\d{1,12})(?:\\.(\\d{1,9}))?");

  /**
   * The exponent of a DECIMAL literal may have at most this many characters: an E, a sign and two
   * digits, as in {@code 1E+10BD}. Hive's decimal parser has the same limit.
   */
  private static final int MAX_EXPONENT_LENGTH = 4;

  private LiteralParser() {}

  /**
   * Parses a numeric literal. The literal's text has no sign; {@code negative} says whether a minus
   * sign precedes it. Whole numbers are INT, BIGINT or DECIMAL, depending on their size. Numbers
   * with a decimal point are DECIMAL. Numbers with an exponent are DOUBLE. A type suffix overrides
   * these rules, as in {@code 1L} (BIGINT) or {@code 1BD} (DECIMAL).
   */
  static Literal parseNumber(SqlExpression.NumberLiteral literal, boolean negative) {
    String text = literal.text().toUpperCase(Locale.ROOT);
    try {
      if (text.endsWith("BD")) {
        String number = text.substring(0, text.length() - 2);
        BigDecimal value = parseAndRoundToMaxPrecision(number);
        if (value == null) {
          throw new ArithmeticException("the number is too large for DECIMAL");
        }
        return decimalLiteral(value, negative);
      }
      char last = text.charAt(text.length() - 1);
      String digits = text.substring(0, text.length() - 1);
      return switch (last) {
        case 'L' -> integerLiteral(DataType.BIGINT, digits, negative);
        case 'S' -> integerLiteral(DataType.SMALLINT, digits, negative);
        case 'Y' -> integerLiteral(DataType.TINYINT, digits, negative);
        case 'D', 'F' -> doubleLiteral(digits, negative);
        default -> parseNumberWithoutTypeSuffix(text, negative);
      };
    } catch (ArithmeticException | NumberFormatException e) {
      throw SemanticErrors.at(
          ErrorCode.SEMANTIC_ERROR,
          literal.location(),
          "The number '" + literal.text() + "' is outside the range of its type");
    }
  }

  private static Literal parseNumberWithoutTypeSuffix(String text, boolean negative) {
    if (text.indexOf('E') >= 0) {
      return doubleLiteral(text, negative);
    }
    BigDecimal value = parseAndRoundToMaxPrecision(text);
    if (value == null) {
      return doubleLiteral(text, negative);
    }
    if (text.indexOf('.') < 0) {
      BigInteger integerPart = value.toBigIntegerExact();
      if (integerPart.bitLength() < 32) {
        return new Literal(
            DataType.INT, negative ? -integerPart.longValue() : integerPart.longValue());
      }
      if (integerPart.bitLength() < 64) {
        return new Literal(
            DataType.BIGINT, negative ? -integerPart.longValue() : integerPart.longValue());
      }
    }
    return decimalLiteral(value, negative);
  }

  /**
   * Parses a number. A DECIMAL holds at most 38 digits. If the number has more digits, its fraction
   * digits are rounded off until the number fits.
   *
   * @return null if the number has too many digits before the decimal point
   */
  private static @Nullable BigDecimal parseAndRoundToMaxPrecision(String text) {
    int exponent = text.indexOf('E');
    if (exponent >= 0 && text.length() - exponent > MAX_EXPONENT_LENGTH) {
      return null;
    }
    BigDecimal value = new BigDecimal(exponent >= 0 ? text : withoutInsignificantDigits(text));
    int digits = Math.max(0, value.precision() - value.scale());
    if (value.signum() != 0 && digits > DataType.MAX_DECIMAL_PRECISION) {
      return null;
    }
    int scale = Math.min(value.scale(), DataType.MAX_DECIMAL_PRECISION - digits);
    BigDecimal rounded = value.setScale(scale, RoundingMode.HALF_UP);
    return rounded.precision() - rounded.scale() > DataType.MAX_DECIMAL_PRECISION ? null : rounded;
  }

  /**
   * Removes the leading zeros of a number, and the fraction digits that cannot affect rounding.
   * Shortening the text is necessary because BigDecimal's parsing time grows with the square of the
   * text's length.
   */
  private static String withoutInsignificantDigits(String text) {
    int point = text.indexOf('.');
    int end = point < 0 ? text.length() : point;
    int from = 0;
    while (from < end - 1 && text.charAt(from) == '0') {
      from++;
    }
    int integerPart = end - from;
    if (integerPart > DataType.MAX_DECIMAL_PRECISION) {
      // The number has too many digits. Return a shorter number that still has too many digits, so
      // that the caller rejects it.
      return "1" + "0".repeat(DataType.MAX_DECIMAL_PRECISION);
    }
    return text.substring(from, Math.min(text.length(), end + 2 + DataType.MAX_DECIMAL_PRECISION));
  }

  private static Literal integerLiteral(DataType type, String digits, boolean negative) {
    long value = new BigInteger(digits).longValueExact();
    long limit = type.kind().maxInteger();
    if (value > limit) {
      throw new ArithmeticException("the number is too large for " + type.hiveName());
    }
    return new Literal(type, negative ? -value : value);
  }

  private static Literal decimalLiteral(BigDecimal value, boolean negative) {
    DataType.DecimalType type = DecimalTypes.ofLiteral(value);
    BigDecimal scaled = value.setScale(type.scale(), RoundingMode.HALF_UP);
    return new Literal(type, negative ? scaled.negate() : scaled);
  }

  private static Literal doubleLiteral(String text, boolean negative) {
    double value = Double.parseDouble(text);
    if (Double.isInfinite(value)) {
      throw new ArithmeticException("the number is too large for DOUBLE");
    }
    return new Literal(DataType.DOUBLE, negative ? -value : value);
  }

  /**
   * Parses a date literal in the format {@code yyyy-M-d}. The value is the number of days since
   * 1970-01-01.
   */
  static Literal parseDate(SqlExpression.DateLiteral literal) {
    Matcher matcher = DATE_PATTERN.matcher(literal.text().strip());
    if (matcher.matches()) {
      try {
        LocalDate date =
            LocalDate.of(
                Integer.parseInt(matcher.group(1)),
                Integer.parseInt(matcher.group(2)),
                Integer.parseInt(matcher.group(3)));
        return new Literal(DataType.DATE, date.toEpochDay());
      } catch (DateTimeException e) {
        throw invalidLiteralError(literal.location(), "date", literal.text(), e);
      }
    }
    throw invalidLiteralError(literal.location(), "date", literal.text(), null);
  }

  static Literal parseTimestamp(SqlExpression.TimestampLiteral literal) {
    Matcher matcher = TIMESTAMP_PATTERN.matcher(literal.text().strip());
    if (!matcher.matches()) {
      throw invalidLiteralError(literal.location(), "timestamp", literal.text(), null);
    }
    try {
      Matcher date = DATE_PATTERN.matcher(matcher.group(1));
      if (!date.matches()) {
        throw invalidLiteralError(literal.location(), "timestamp", literal.text(), null);
      }
      LocalDateTime time =
          LocalDateTime.of(
              Integer.parseInt(date.group(1)),
              Integer.parseInt(date.group(2)),
              Integer.parseInt(date.group(3)),
              regexGroupAsInt(matcher, 2),
              regexGroupAsInt(matcher, 3),
              regexGroupAsInt(matcher, 4));
      return new Literal(
          DataType.TIMESTAMP,
          new TimestampValue(
              time.toEpochSecond(ZoneOffset.UTC), fractionToNanos(matcher.group(5))));
    } catch (DateTimeException e) {
      throw invalidLiteralError(literal.location(), "timestamp", literal.text(), e);
    }
  }

  /** Parses a TIMESTAMPLOCALTZ literal. As in Hive, the string must include a time zone. */
  static Literal parseTimestampLocalTz(SqlExpression.TimestampLocalTzLiteral literal) {
    return new Literal(
        DataType.TIMESTAMPLOCALTZ,
        InstantText.parse(literal.text(), null)
            .orElseThrow(
                () ->
                    SemanticErrors.at(
                        ErrorCode.SEMANTIC_ERROR,
                        literal.location(),
                        "Unable to convert time literal '"
                            + literal.text()
                            + "' to time value; write it with its zone, as in"
                            + " '2020-01-31 12:00:00 UTC'")));
  }

  private static int regexGroupAsInt(Matcher matcher, int group) {
    return matcher.group(group) == null ? 0 : Integer.parseInt(matcher.group(group));
  }

  private static int fractionToNanos(@Nullable String fraction) {
    return fraction == null ? 0 : Integer.parseInt((fraction + "00000000").substring(0, 9));
  }

  /**
   * Parses {@code INTERVAL 'text' unit}. For YEAR, MONTH and YEAR TO MONTH, the value is a number
   * of months. For the other units, the value consists of seconds and nanoseconds.
   */
  static Literal parseInterval(Location location, String text, IntervalUnit unit) {
    String value = text.strip();
    return switch (unit) {
      case YEAR -> parseMonthInterval(location, value, 12);
      case MONTH -> parseMonthInterval(location, value, 1);
      case YEAR_TO_MONTH -> {
        Matcher matcher = YEAR_TO_MONTH_PATTERN.matcher(value);
        if (!matcher.matches() || regexGroupAsInt(matcher, 3) > 11) {
          throw invalidLiteralError(location, "interval year to month", text, null);
        }
        long months = regexGroupAsInt(matcher, 2) * 12L + regexGroupAsInt(matcher, 3);
        yield new Literal(
            DataType.INTERVAL_YEAR_MONTH, "-".equals(matcher.group(1)) ? -months : months);
      }
      case WEEK -> parseDayTimeInterval(location, value, 7 * 86_400);
      case DAY -> parseDayTimeInterval(location, value, 86_400);
      case HOUR -> parseDayTimeInterval(location, value, 3_600);
      case MINUTE -> parseDayTimeInterval(location, value, 60);
      case SECOND -> parseDayTimeInterval(location, value, 1);
      case MILLISECOND -> parseSubsecondInterval(location, value, 1_000);
      case MICROSECOND -> parseSubsecondInterval(location, value, 1_000_000);
      case NANOSECOND -> parseSubsecondInterval(location, value, 1_000_000_000);
      case DAY_TO_SECOND -> {
        Matcher matcher = DAY_TO_SECOND_PATTERN.matcher(value);
        if (!matcher.matches()
            || regexGroupAsInt(matcher, 3) > 23
            || regexGroupAsInt(matcher, 4) > 59
            || regexGroupAsInt(matcher, 5) > 59) {
          throw invalidLiteralError(location, "interval day to second", text, null);
        }
        long seconds =
            regexGroupAsInt(matcher, 2) * 86_400L
                + regexGroupAsInt(matcher, 3) * 3_600L
                + regexGroupAsInt(matcher, 4) * 60L
                + regexGroupAsInt(matcher, 5);
        yield dayTimeInterval(
            seconds, fractionToNanos(matcher.group(6)), "-".equals(matcher.group(1)));
      }
    };
  }

  private static Literal parseMonthInterval(Location location, String text, int factor) {
    try {
      return new Literal(
          DataType.INTERVAL_YEAR_MONTH, (long) Math.multiplyExact(Integer.parseInt(text), factor));
    } catch (ArithmeticException | NumberFormatException e) {
      throw invalidLiteralError(location, "interval", text, e);
    }
  }

  private static Literal parseDayTimeInterval(Location location, String text, int factor) {
    Matcher matcher = SECONDS_PATTERN.matcher(text);
    if (!matcher.matches() || (factor > 1 && matcher.group(3) != null)) {
      throw invalidLiteralError(location, "interval", text, null);
    }
    long seconds = Long.parseLong(matcher.group(2)) * factor;
    return dayTimeInterval(
        seconds, fractionToNanos(matcher.group(3)), "-".equals(matcher.group(1)));
  }

  private static Literal parseSubsecondInterval(Location location, String text, int perSecond) {
    try {
      long count = Long.parseLong(text);
      int nanos = Math.floorMod(count, perSecond) * (1_000_000_000 / perSecond);
      return dayTimeInterval(Math.floorDiv(count, perSecond), nanos, false);
    } catch (NumberFormatException e) {
      throw invalidLiteralError(location, "interval", text, e);
    }
  }

  private static Literal dayTimeInterval(long seconds, int nanos, boolean negative) {
    TimestampValue value =
        !negative
            ? new TimestampValue(seconds, nanos)
            : nanos == 0
                ? new TimestampValue(-seconds, 0)
                : new TimestampValue(-seconds - 1, 1_000_000_000 - nanos);
    return new Literal(DataType.INTERVAL_DAY_TIME, value);
  }

  private static NyalaException invalidLiteralError(
      Location location, String kind, String text, @Nullable Exception cause) {
    NyalaException error =
        SemanticErrors.at(
            ErrorCode.SEMANTIC_ERROR,
            location,
            "Unable to convert "
                + kind
                + " literal '"
                + text
                + "' to a value. Check the literal's format and that each of its numbers is in"
                + " range");
    if (cause != null) {
      error.initCause(cause);
    }
    return error;
  }
}
