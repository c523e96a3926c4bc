package io.nyala.jdbc;

import io.nyala.jdbc.protocol.ColumnData;
import io.nyala.jdbc.protocol.JdbcType;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.sql.Date;
import java.sql.SQLException;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Calendar;
import java.util.List;
import java.util.Map;

/**
 * Converts a column value to the Java type that a ResultSet getter returns. The caller must check
 * that the value is not NULL. The methods throw an SQLException with SQLSTATE 22003 if the value
 * does not fit the type, and with SQLSTATE 22018 if a string has the wrong format.
 */
@SuppressWarnings({
  "PatternMatchingInstanceof",
  "StatementSwitchToExpressionSwitch"
}) // the driver supports Java 11, which lacks these language features
final class Conversions {
  private Conversions() {}

  static long toLong(ColumnData data, int row, long min, long max) throws SQLException {
    if (data instanceof ColumnData.Longs) {
      return requireInRange(((ColumnData.Longs) data).value(row), min, max);
    }
    if (data instanceof ColumnData.Booleans) {
      return ((ColumnData.Booleans) data).value(row) ? 1 : 0;
    }
    BigDecimal decimal = toDecimal(data, row).setScale(0, RoundingMode.DOWN);
    if (decimal.compareTo(BigDecimal.valueOf(min)) < 0
        || decimal.compareTo(BigDecimal.valueOf(max)) > 0) {
      throw outOfRangeError(decimal.toPlainString());
    }
    return decimal.longValueExact();
  }

  private static long requireInRange(long value, long min, long max) throws SQLException {
    if (value < min || value > max) {
      throw outOfRangeError(Long.toString(value));
    }
    return value;
  }

  static double toDouble(ColumnData data, int row) throws SQLException {
    if (data instanceof ColumnData.Decimals) {
      return ((ColumnData.Decimals) data).doubleValue(row);
    }
    if (data instanceof ColumnData.Doubles) {
      return ((ColumnData.Doubles) data).value(row);
    }
    if (data instanceof ColumnData.Longs) {
      return ((ColumnData.Longs) data).value(row);
    }
    if (data instanceof ColumnData.Booleans) {
      return ((ColumnData.Booleans) data).value(row) ? 1 : 0;
    }
    String text = data.text(row).trim();
    try {
      return Double.parseDouble(text);
    } catch (NumberFormatException e) {
      throw invalidValueError("number", text);
    }
  }

  static BigDecimal toDecimal(ColumnData data, int row) throws SQLException {
    if (data instanceof ColumnData.Decimals) {
      return ((ColumnData.Decimals) data).value(row);
    }
    if (data instanceof ColumnData.Longs) {
      return BigDecimal.valueOf(((ColumnData.Longs) data).value(row));
    }
    if (data instanceof ColumnData.Booleans) {
      return ((ColumnData.Booleans) data).value(row) ? BigDecimal.ONE : BigDecimal.ZERO;
    }
    BigDecimal parsedDecimal =
        data instanceof ColumnData.Texts
            ? ((ColumnData.Texts) data).parseDecimalUpTo18Digits(row)
            : null;
    if (parsedDecimal != null) {
      return parsedDecimal;
    }
    String text = data.text(row).trim();
    try {
      return new BigDecimal(text);
    } catch (NumberFormatException e) {
      throw invalidValueError("number", text);
    }
  }

  static boolean toBoolean(ColumnData data, int row) throws SQLException {
    if (data instanceof ColumnData.Booleans) {
      return ((ColumnData.Booleans) data).value(row);
    }
    if (data instanceof ColumnData.Longs) {
      return ((ColumnData.Longs) data).value(row) != 0;
    }
    String text = data.text(row).trim();
    if (text.equalsIgnoreCase("true") || text.equals("1")) {
      return true;
    }
    if (text.equalsIgnoreCase("false") || text.equals("0")) {
      return false;
    }
    throw invalidValueError("boolean", text);
  }

  static byte[] toBytes(ColumnData data, int row) {
    if (data instanceof ColumnData.Texts) {
      return ((ColumnData.Texts) data).copyBytes(row);
    }
    return data.text(row).getBytes(java.nio.charset.StandardCharsets.UTF_8);
  }

  static String toText(ColumnData data, int row, JdbcType type) {
    if (type == JdbcType.FLOAT && data instanceof ColumnData.Doubles) {
      return Float.toString((float) ((ColumnData.Doubles) data).value(row));
    }
    return data.text(row);
  }

  static LocalDate toLocalDate(ColumnData data, int row) throws SQLException {
    if (data instanceof ColumnData.Dates && ((ColumnData.Dates) data).hasFourDigitYear(row)) {
      return LocalDate.ofEpochDay(((ColumnData.Dates) data).epochDay(row));
    }
    try {
      LocalDate date =
          data instanceof ColumnData.Texts ? ((ColumnData.Texts) data).parseDate(row) : null;
      if (date != null) {
        return date;
      }
      String text = data.text(row).trim();
      return LocalDate.parse(text.length() > 10 ? text.substring(0, 10) : text);
    } catch (DateTimeException e) {
      throw invalidValueError("date", data.text(row).trim());
    }
  }

  /**
   * Quickly parses a value that has exactly the format in which the server sends a TIMESTAMP.
   * Returns null for any other format, which the caller then parses with the general parser.
   */
  private static LocalDateTime parseServerTimestamp(ColumnData data, int row) throws SQLException {
    try {
      return data instanceof ColumnData.Texts ? ((ColumnData.Texts) data).parseDateTime(row) : null;
    } catch (DateTimeException e) {
      throw invalidValueError("timestamp", data.text(row).trim());
    }
  }

  static LocalDateTime toLocalDateTime(ColumnData data, int row) throws SQLException {
    LocalDateTime time = parseServerTimestamp(data, row);
    if (time != null) {
      return time;
    }
    String text = data.text(row).trim();
    try {
      if (text.length() <= 10) {
        return LocalDate.parse(text).atStartOfDay();
      }
      int spaceBeforeZone = indexOfSpaceBeforeZone(text);
      return LocalDateTime.parse(
          (spaceBeforeZone < 0 ? text : text.substring(0, spaceBeforeZone)).replace(' ', 'T'));
    } catch (DateTimeException e) {
      throw invalidValueError("timestamp", text);
    }
  }

  /**
   * Returns the position of the space that precedes the zone name in the text of a TIMESTAMP WITH
   * LOCAL TIME ZONE. Returns -1 if the text has no zone.
   */
  private static int indexOfSpaceBeforeZone(String text) {
    return text.indexOf(' ', text.indexOf(' ') + 1);
  }

  static ZonedDateTime toZonedDateTime(ColumnData data, int row) throws SQLException {
    String text = data.text(row).trim();
    int spaceBeforeZone = indexOfSpaceBeforeZone(text);
    try {
      if (spaceBeforeZone > 10) {
        return toLocalDateTime(data, row).atZone(ZoneId.of(text.substring(spaceBeforeZone + 1)));
      }
    } catch (DateTimeException e) {
      throw new SQLException("The timestamp '" + text + "' has an unknown time zone", "22018", e);
    }
    throw invalidValueError("timestamp with time zone", text);
  }

  static Date toDate(ColumnData data, int row, Calendar calendar) throws SQLException {
    LocalDate date = toLocalDate(data, row);
    return calendar == null
        ? Date.valueOf(date)
        : new Date(date.atStartOfDay(calendar.getTimeZone().toZoneId()).toInstant().toEpochMilli());
  }

  /**
   * Converts a value to a Timestamp. A value without a time zone is interpreted in the zone of
   * {@code calendar}, or in the JVM's default zone if {@code calendar} is null.
   */
  static Timestamp toTimestamp(ColumnData data, int row, Calendar calendar) throws SQLException {
    LocalDateTime time = parseServerTimestamp(data, row);
    if (time == null && indexOfSpaceBeforeZone(data.text(row).trim()) > 10) {
      return Timestamp.from(toZonedDateTime(data, row).toInstant());
    }
    time = time == null ? toLocalDateTime(data, row) : time;
    return calendar == null
        ? Timestamp.valueOf(time)
        : Timestamp.from(time.atZone(calendar.getTimeZone().toZoneId()).toInstant());
  }

  static Time toTime(ColumnData data, int row) throws SQLException {
    LocalTime time = toLocalDateTime(data, row).toLocalTime();
    return Time.valueOf(time);
  }

  /**
   * Converts a value to the Java class that {@code ResultSet.getObject} returns for its SQL type.
   */
  static Object toObject(ColumnData data, int row, JdbcType type) throws SQLException {
    switch (type) {
      case BOOLEAN:
        return toBoolean(data, row);
      case TINYINT:
      case SMALLINT:
      case INT:
        return (int) toLong(data, row, Integer.MIN_VALUE, Integer.MAX_VALUE);
      case BIGINT:
        return toLong(data, row, Long.MIN_VALUE, Long.MAX_VALUE);
      case FLOAT:
        return (float) toDouble(data, row);
      case DOUBLE:
        return toDouble(data, row);
      case DECIMAL:
        return toDecimal(data, row);
      case DATE:
        return toDate(data, row, null);
      case TIMESTAMP:
      case TIMESTAMPLOCALTZ:
        return toTimestamp(data, row, null);
      case BINARY:
        return toBytes(data, row);
      default:
        return data.text(row);
    }
  }

  static Object toInstanceOf(ColumnData data, int row, JdbcType type, Class<?> targetClass)
      throws SQLException {
    if (targetClass == String.class) {
      return toText(data, row, type);
    } else if (targetClass == Integer.class) {
      return (int) toLong(data, row, Integer.MIN_VALUE, Integer.MAX_VALUE);
    } else if (targetClass == Long.class) {
      return toLong(data, row, Long.MIN_VALUE, Long.MAX_VALUE);
    } else if (targetClass == Short.class) {
      return (short) toLong(data, row, Short.MIN_VALUE, Short.MAX_VALUE);
    } else if (targetClass == Byte.class) {
      return (byte) toLong(data, row, Byte.MIN_VALUE, Byte.MAX_VALUE);
    } else if (targetClass == Double.class) {
      return toDouble(data, row);
    } else if (targetClass == Float.class) {
      return (float) toDouble(data, row);
    } else if (targetClass == Boolean.class) {
      return toBoolean(data, row);
    } else if (targetClass == BigDecimal.class) {
      return toDecimal(data, row);
    } else if (targetClass == java.math.BigInteger.class) {
      return toDecimal(data, row).toBigInteger();
    } else if (targetClass == byte[].class) {
      return toBytes(data, row);
    }
    return isClassForComplexType(targetClass)
        ? toComplexValue(data.text(row), type, targetClass)
        : toTemporalClassOrObject(data, row, type, targetClass);
  }

  private static boolean isClassForComplexType(Class<?> targetClass) {
    return targetClass == java.sql.Array.class
        || targetClass == java.sql.Struct.class
        || targetClass == List.class
        || targetClass == Map.class;
  }

  /**
   * Converts the text of a complex value: an ARRAY to Array or List, a STRUCT to Struct or Map, a
   * MAP to Map.
   */
  private static Object toComplexValue(String text, JdbcType type, Class<?> targetClass)
      throws SQLException {
    if (type == JdbcType.ARRAY
        && (targetClass == java.sql.Array.class || targetClass == List.class)) {
      List<?> elements = (List<?>) NestedValueParser.parse(text);
      return targetClass == List.class ? elements : new NyalaArray(elements, text);
    }
    if (type == JdbcType.STRUCT && targetClass == java.sql.Struct.class) {
      return new NyalaStruct((Map<?, ?>) NestedValueParser.parse(text), text);
    }
    if ((type == JdbcType.STRUCT || type == JdbcType.MAP) && targetClass == Map.class) {
      return NestedValueParser.parse(text);
    }
    throw NotSupported.featureError(
        "Conversion of " + type.typeName() + " to " + targetClass.getName());
  }

  private static Object toTemporalClassOrObject(
      ColumnData data, int row, JdbcType type, Class<?> targetClass) throws SQLException {
    if (targetClass == Date.class) {
      return toDate(data, row, null);
    } else if (targetClass == Timestamp.class) {
      return toTimestamp(data, row, null);
    } else if (targetClass == Time.class) {
      return toTime(data, row);
    } else if (targetClass == LocalDate.class) {
      return toLocalDate(data, row);
    } else if (targetClass == LocalDateTime.class) {
      return toLocalDateTime(data, row);
    } else if (targetClass == LocalTime.class) {
      return toLocalDateTime(data, row).toLocalTime();
    } else if (targetClass == ZonedDateTime.class) {
      return toZonedDateTime(data, row);
    } else if (targetClass == OffsetDateTime.class) {
      return toZonedDateTime(data, row).toOffsetDateTime();
    } else if (targetClass == Instant.class) {
      return toZonedDateTime(data, row).toInstant();
    } else if (targetClass == Object.class) {
      return toObject(data, row, type);
    }
    throw NotSupported.featureError(
        "Conversion of " + type.typeName() + " to " + targetClass.getName());
  }

  private static SQLException outOfRangeError(String value) {
    return new SQLException(
        "The value "
            + value
            + " is outside the range of the requested Java type."
            + " Read it as a wider type or with getString()",
        "22003");
  }

  private static SQLException invalidValueError(String typeName, String text) {
    return new SQLException("'" + text + "' is not a valid " + typeName, "22018");
  }
}
