package io.nyala.jdbc;

import java.math.BigDecimal;
import java.sql.Date;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;

/** Converts Java values to HiveQL literals. Escapes the values, so that no value can inject SQL. */
@SuppressWarnings({
  "PatternMatchingInstanceof",
  "StatementSwitchToExpressionSwitch"
}) // the driver supports Java 11, which lacks these language features
final class SqlLiteral {
  private static final DateTimeFormatter TIMESTAMP_FORMAT =
      new DateTimeFormatterBuilder()
          .appendPattern("uuuu-MM-dd HH:mm:ss")
          .appendFraction(ChronoField.NANO_OF_SECOND, 0, 9, true)
          .toFormatter();

  private SqlLiteral() {}

  /**
   * Returns a string that identifies the SQL type of a literal. The literal must have been created
   * by this class. The returned string, called a tag, is only meant to be compared with other tags:
   * literals with equal tags have the same type. Returns null for the literal {@code null}, which
   * fits every type. The tag of a decimal depends only on its scale, not on its precision.
   */
  static String typeTagOf(String literal) {
    if (literal.equals("null")) {
      return null;
    }
    char first = literal.charAt(0);
    if (first == '\'' || first == '-' || first == '(' || Character.isDigit(first)) {
      return first == '\'' ? "string" : "integer";
    }
    if (literal.startsWith("cast(")) {
      return literal.substring(literal.lastIndexOf(literal.endsWith("))") ? "," : " as "));
    }
    int quote = literal.indexOf('\'');
    return quote < 0 ? "boolean" : literal.substring(0, quote);
  }

  static String of(String value) {
    StringBuilder literal = new StringBuilder(value.length() + 8).append('\'');
    for (int i = 0; i < value.length(); i++) {
      char c = value.charAt(i);
      switch (c) {
        case '\'':
        case '\\':
          literal.append('\\').append(c);
          break;
        case '\0':
          // Use a Unicode escape, because "\0" followed by digits would be read as an octal escape.
          literal.append("\\u0000");
          break;
        case '$':
          // Escape the dollar sign, because the server substitutes ${variables} even inside
          // literals.
          literal.append("\\u0024");
          break;
        case '\n':
          literal.append("\\n");
          break;
        case '\r':
          literal.append("\\r");
          break;
        case '\u001a':
          literal.append("\\Z");
          break;
        default:
          literal.append(c);
      }
    }
    return literal.append('\'').toString();
  }

  static String of(long value) {
    return value == Long.MIN_VALUE ? "(-9223372036854775807 - 1)" : Long.toString(value);
  }

  static String of(double value) {
    return "cast('" + value + "' as double)";
  }

  static String of(float value) {
    return "cast('" + value + "' as float)";
  }

  static String of(boolean value) {
    return value ? "true" : "false";
  }

  static String of(BigDecimal value) throws SQLException {
    BigDecimal decimal = value.scale() < 0 ? value.setScale(0) : value;
    int scale = decimal.scale();
    int precision = Math.max(decimal.precision(), scale);
    if (precision > 38) {
      throw new SQLException(
          "The parameter value does not fit a DECIMAL, because it has more than 38 digits",
          "22003");
    }
    return "cast('" + decimal.toPlainString() + "' as decimal(" + precision + "," + scale + "))";
  }

  static String of(LocalDate value) throws SQLException {
    if (value.getYear() < 1 || value.getYear() > 9999) {
      throw new SQLException(
          "The date or timestamp parameter is out of range: its year must be between 1 and 9999",
          "22008");
    }
    return "date '" + value + "'";
  }

  static String of(LocalDateTime value) throws SQLException {
    of(value.toLocalDate()); // throws if the year is out of range
    return "timestamp '" + TIMESTAMP_FORMAT.format(value) + "'";
  }

  static String of(Instant value) throws SQLException {
    LocalDateTime time = LocalDateTime.ofInstant(value, ZoneOffset.UTC);
    of(time.toLocalDate()); // throws if the year is out of range
    return "timestamplocaltz '" + TIMESTAMP_FORMAT.format(time) + " UTC'";
  }

  static String of(byte[] value) {
    StringBuilder hex = new StringBuilder("unhex('");
    for (byte b : value) {
      hex.append(Character.forDigit((b >> 4) & 15, 16)).append(Character.forDigit(b & 15, 16));
    }
    return hex.append("')").toString();
  }

  /**
   * Converts a Java object to a literal. Supports strings, booleans, numbers, byte arrays,
   * java.sql.Date, java.sql.Timestamp and the corresponding classes of java.time.
   */
  static String ofObject(Object value) throws SQLException {
    if (value == null) {
      return "null";
    } else if (value instanceof String || value instanceof Character) {
      return of(value.toString());
    } else if (value instanceof Boolean) {
      return of((boolean) value);
    } else if (value instanceof Byte
        || value instanceof Short
        || value instanceof Integer
        || value instanceof Long) {
      return of(((Number) value).longValue());
    } else if (value instanceof Double) {
      return of((double) value);
    } else if (value instanceof Float) {
      return of((float) value);
    } else if (value instanceof BigDecimal) {
      return of((BigDecimal) value);
    } else if (value instanceof java.math.BigInteger) {
      return of(new BigDecimal((java.math.BigInteger) value));
    } else if (value instanceof byte[]) {
      return of((byte[]) value);
    }
    return ofDateTime(value);
  }

  private static String ofDateTime(Object value) throws SQLException {
    if (value instanceof Date) {
      return of(((Date) value).toLocalDate());
    } else if (value instanceof Timestamp) {
      return of(((Timestamp) value).toLocalDateTime());
    } else if (value instanceof LocalDate) {
      return of((LocalDate) value);
    } else if (value instanceof LocalDateTime) {
      return of((LocalDateTime) value);
    } else if (value instanceof Instant) {
      return of((Instant) value);
    } else if (value instanceof OffsetDateTime) {
      return of(((OffsetDateTime) value).toInstant());
    } else if (value instanceof ZonedDateTime) {
      return of(((ZonedDateTime) value).toInstant());
    }
    throw NotSupported.featureError("A parameter of " + value.getClass());
  }
}
