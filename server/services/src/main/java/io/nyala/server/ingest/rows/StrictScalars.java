package io.nyala.server.ingest.rows;

import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.DecimalType;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Validates a scalar value that a client has posted as text. Converts the text to the form that
 * Hive's JSON format expects, without changing the value. A value that would need rounding is
 * refused, except for FLOAT and DOUBLE.
 *
 * @param zone the time zone in which the values of TIMESTAMP columns are stored
 */
record StrictScalars(ZoneId zone, Optional<Integer> epochDigits) {
  private static final int MAX_NUMBER_LENGTH = 1_000;
  private static final int MAX_YEAR = 9999;
  private static final Pattern NUMBER =
      Pattern.compile("[+-]?+(?:\\d++(?:\\.\\d*+)?+|\\.\\d++)(?:[eE][+-]?+\\d{1,3}+)?+");
  private static final Pattern NOT_FINITE = Pattern.compile("NaN|-?Infinity");
  private static final Pattern TIMESTAMP =
      Pattern.compile(
          "(\\d{4}-\\d\\d-\\d\\d)(?:[T ](\\d\\d:\\d\\d(?::\\d\\d(?:\\.\\d{1,9})?)?)"
              + " ?(Z|[+-]\\d\\d(?::?\\d\\d)?)?)?");
  private static final DateTimeFormatter HIVE_TIMESTAMP =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSSSSSSSS", Locale.ROOT);

  /**
   * Validates a value and returns the text to store for it.
   *
   * @throws BatchRefusal if the text is not a valid value of the type
   */
  String convert(String text, DataType type) {
    try {
      return switch (type.kind()) {
        case STRING -> checkString(text, Integer.MAX_VALUE, type);
        case VARCHAR -> checkString(text, ((DataType.VarcharType) type).length(), type);
        case CHAR -> checkString(text, ((DataType.CharType) type).length(), type);
        case BOOLEAN -> toBoolean(text, type);
        case TINYINT, SMALLINT, INT, BIGINT -> toInteger(text, type);
        case FLOAT, DOUBLE -> toFloatingPoint(text, type);
        case DECIMAL -> toDecimal(text, (DecimalType) type);
        case BINARY -> Base64.getEncoder().encodeToString(Base64.getDecoder().decode(text));
        case DATE -> toDate(text, type);
        case TIMESTAMP -> HIVE_TIMESTAMP.format(parseTime(text, type, false));
        case TIMESTAMPLOCALTZ -> HIVE_TIMESTAMP.format(parseTime(text, type, true)) + " UTC";
        default -> throw unsupportedTypeError(type);
      };
    } catch (IllegalArgumentException | ArithmeticException | DateTimeException e) {
      throw invalidValueError(text, type);
    }
  }

  static BatchRefusal unsupportedTypeError(DataType type) {
    return BatchRefusal.invalid(
        "values of the type " + type.hiveName() + " cannot be posted here. Use INSERT");
  }

  private static BatchRefusal invalidValueError(String text, DataType type) {
    String expected =
        switch (type.kind()) {
          case BOOLEAN -> "true, false, 1 or 0";
          case TINYINT, SMALLINT, INT, BIGINT -> "a whole number in the type's range";
          case FLOAT, DOUBLE -> "a number in the type's range";
          case DECIMAL -> "a number with no more digits than the type allows";
          case BINARY -> "Base64";
          case DATE -> "a date such as 2026-01-31";
          case TIMESTAMP, TIMESTAMPLOCALTZ ->
              "a time such as 2026-01-31T12:00:00Z, or a number if the parameter epoch is set";
          default -> "valid Unicode within the type's length";
        };
    return BatchRefusal.invalid(
        BatchRefusal.quote(text) + " does not fit " + type.hiveName() + ". Send " + expected);
  }

  private static String checkString(String text, int maxLength, DataType type) {
    int length = 0;
    for (int i = 0; i < text.length(); length++) {
      int codePoint = text.codePointAt(i);
      if (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE) {
        throw invalidValueError(text, type);
      }
      i += Character.charCount(codePoint);
    }
    if (length > maxLength) {
      throw invalidValueError(text, type);
    }
    return text;
  }

  private static String toBoolean(String text, DataType type) {
    if (text.equalsIgnoreCase("true") || text.equals("1")) {
      return "true";
    }
    if (text.equalsIgnoreCase("false") || text.equals("0")) {
      return "false";
    }
    throw invalidValueError(text, type);
  }

  private static String toInteger(String text, DataType type) {
    long value =
        consistsOfAtMost18Digits(text)
            ? Long.parseLong(text)
            : parseNumber(text, type).longValueExact();
    boolean fits =
        switch (type.kind()) {
          case TINYINT -> value == (byte) value;
          case SMALLINT -> value == (short) value;
          case INT -> value == (int) value;
          default -> true;
        };
    if (!fits) {
      throw invalidValueError(text, type);
    }
    return Long.toString(value);
  }

  private static boolean consistsOfAtMost18Digits(String text) {
    boolean areDigits = !text.isEmpty() && text.length() <= DataType.MAX_LONG_DECIMAL_PRECISION;
    for (int i = 0; areDigits && i < text.length(); i++) {
      areDigits = text.charAt(i) >= '0' && text.charAt(i) <= '9';
    }
    return areDigits;
  }

  /**
   * Returns whether the text is a number. Its length and exponent are limited, because huge numbers
   * make BigDecimal slow.
   */
  private static boolean isNumber(String text) {
    return text.length() <= MAX_NUMBER_LENGTH && NUMBER.matcher(text).matches();
  }

  private static BigDecimal parseNumber(String text, DataType type) {
    if (!isNumber(text)) {
      throw invalidValueError(text, type);
    }
    return new BigDecimal(text);
  }

  private static String toFloatingPoint(String text, DataType type) {
    if (isNumber(text)) {
      double value =
          type.equals(DataType.FLOAT) ? Float.parseFloat(text) : Double.parseDouble(text);
      if (Double.isFinite(value)) {
        return Double.toString(value);
      }
    } else if (NOT_FINITE.matcher(text).matches()) {
      return text;
    }
    throw invalidValueError(text, type);
  }

  private static String toDecimal(String text, DecimalType type) {
    BigDecimal value = parseNumber(text, type).setScale(type.scale(), RoundingMode.UNNECESSARY);
    if (value.precision() > type.precision()) {
      throw invalidValueError(text, type);
    }
    return value.toPlainString();
  }

  private static String toDate(String text, DataType type) {
    int year = LocalDate.parse(text).getYear();
    if (year < 1 || year > MAX_YEAR) {
      throw invalidValueError(text, type);
    }
    return text;
  }

  /**
   * Parses a timestamp or an epoch number. Returns the time in UTC if {@code inUtc} is true, and
   * otherwise in the zone of TIMESTAMP columns.
   */
  private LocalDateTime parseTime(String text, DataType type, boolean inUtc) {
    ZoneId targetZone = inUtc ? ZoneOffset.UTC : zone;
    Matcher parts = TIMESTAMP.matcher(text);
    LocalDateTime time;
    if (parts.matches()) {
      time =
          LocalDate.parse(parts.group(1))
              .atTime(parts.group(2) == null ? LocalTime.MIN : LocalTime.parse(parts.group(2)));
      if (inUtc || parts.group(3) != null) {
        ZonedDateTime given =
            time.atZone(parts.group(3) == null ? zone : ZoneOffset.of(parts.group(3)));
        time = given.withZoneSameInstant(targetZone).toLocalDateTime();
      }
    } else {
      BigDecimal seconds =
          parseNumber(text, type)
              .movePointLeft(epochDigits.orElseThrow(() -> invalidValueError(text, type)));
      BigDecimal whole = seconds.setScale(0, RoundingMode.FLOOR);
      int nanos = seconds.subtract(whole).movePointRight(9).intValue();
      time =
          LocalDateTime.ofInstant(Instant.ofEpochSecond(whole.longValueExact(), nanos), targetZone);
    }
    if (time.getYear() < 1 || time.getYear() > MAX_YEAR) {
      throw invalidValueError(text, type);
    }
    return time;
  }
}
