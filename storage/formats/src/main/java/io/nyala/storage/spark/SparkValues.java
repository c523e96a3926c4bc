package io.nyala.storage.spark;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.expression.ByteString;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TypeKind;
import io.nyala.storage.format.TextTruncation;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.DateTimeException;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Converts texts to the values of literals, as Spark converts the fields of a CSV file. For a text
 * that is no value of the type, methods throw {@link IllegalArgumentException} or {@link
 * DateTimeException}.
 */
final class SparkValues {
  /** Parsing a decimal takes quadratic time. Jackson has the same limit for JSON. */
  private static final int MAX_DECIMAL_LENGTH = 1_000;

  private static final Pattern CAST = Pattern.compile("(?is)CAST\\((.*) AS [\\w(),<>: ]+\\)");
  private static final Pattern QUOTED = Pattern.compile("(?is)(DATE|TIMESTAMP\\w*)? ?'(.*)'");
  private static final Pattern NUMBER =
      Pattern.compile("(?i)(-?[\\d.]+(?:E-?\\d+)?)(?:BD|[LSYDF])?");

  private SparkValues() {}

  static Object parse(String text, SparkType type, SparkTimes times) {
    return switch (type.type().kind()) {
      case BOOLEAN -> {
        if (!text.equalsIgnoreCase("true") && !text.equalsIgnoreCase("false")) {
          throw new IllegalArgumentException("not a boolean");
        }
        yield Boolean.parseBoolean(text);
      }
      case TINYINT -> (long) Byte.parseByte(text);
      case SMALLINT -> (long) Short.parseShort(text);
      case INT -> (long) Integer.parseInt(text);
      case BIGINT -> Long.parseLong(text);
      case FLOAT -> (double) Float.parseFloat(text);
      case DOUBLE -> Double.parseDouble(text);
      case DECIMAL -> decimal(text, (DataType.DecimalType) type.type());
      case STRING, VARCHAR -> text;
      case CHAR -> withoutPadding(text);
      case BINARY -> new ByteString(text.getBytes(UTF_8));
      case DATE -> times.date(text);
      case TIMESTAMP -> times.timestamp(text, type.isInstant());
      default -> throw new IllegalArgumentException("not a primitive type");
    };
  }

  private static String withoutPadding(String text) {
    int end = text.length();
    while (end > 0 && text.charAt(end - 1) == ' ') {
      end--;
    }
    return text.substring(0, end);
  }

  /** Checks the lengths of all texts in the value of a literal, and returns the value. */
  static @Nullable Object requireUncut(String column, DataType type, @Nullable Object value) {
    if (value instanceof String text && type.kind() != TypeKind.STRING) {
      byte[] bytes = text.getBytes(UTF_8);
      var _ = uncutLength(column, type, bytes, 0, bytes.length);
    } else if (value instanceof List<?> parts) {
      for (int i = 0; i < parts.size(); i++) {
        int child = type.kind() == TypeKind.STRUCT ? i : 0;
        requireUncut(column, type.children().get(child), parts.get(i));
      }
    } else if (value instanceof Map<?, ?> entries) {
      entries.values().forEach(entry -> requireUncut(column, type.children().get(1), entry));
    }
    return value;
  }

  /**
   * Returns the bytes of a text without the padding of a CHAR.
   *
   * @throws NyalaException if the text is longer than its type. Spark shows such a text in full
   */
  static int uncutLength(String column, DataType type, byte[] data, int start, int length) {
    int kept = TextTruncation.truncatedLength(type, data, start, length);
    for (int i = kept; i < length; i++) {
      if (data[start + i] != ' ' || type.kind() != TypeKind.CHAR) {
        throw new NyalaException(
            ErrorCode.NOT_SUPPORTED,
            ScanSpec.LONG_TEXT.formatted("Column " + column, type.hiveName()));
      }
    }
    return kept;
  }

  private static BigDecimal decimal(String text, DataType.DecimalType type) {
    if (text.length() > MAX_DECIMAL_LENGTH) {
      throw new IllegalArgumentException("too many digits");
    }
    BigDecimal value = new BigDecimal(text.replace(",", ""));
    // An extreme exponent must be found before it is applied.
    long integerDigits = (long) value.precision() - value.scale();
    if (value.signum() == 0 || integerDigits < -type.scale()) {
      return BigDecimal.valueOf(0, type.scale());
    }
    if (integerDigits <= type.precision()) {
      BigDecimal rounded = value.setScale(type.scale(), RoundingMode.HALF_UP);
      if (rounded.precision() <= type.precision()) {
        return rounded;
      }
    }
    throw new IllegalArgumentException("too many digits");
  }

  /**
   * Returns the value of a column in rows that were written without it.
   *
   * @throws NyalaException NOT_SUPPORTED unless the default is a literal of a primitive type
   */
  static @Nullable Object existenceDefault(SparkColumn column) {
    try {
      return column.existenceDefault().map(sql -> constant(sql, column.type())).orElse(null);
    } catch (IllegalArgumentException | DateTimeException e) {
      // The message names no column, because the user may not see all of them.
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "the default value of a column is not a number, boolean, string, date or timestamp");
    }
  }

  private static @Nullable Object constant(String sql, SparkType type) {
    Matcher cast = CAST.matcher(sql);
    String literal = cast.matches() ? cast.group(1) : sql;
    if (literal.equalsIgnoreCase("NULL")) {
      return null;
    }
    Matcher quoted = QUOTED.matcher(literal);
    Matcher number = NUMBER.matcher(literal);
    String text = literal;
    if (quoted.matches()) {
      // Spark escapes only these two characters when it prints a constant.
      String others = quoted.group(2).replaceAll("\\\\[\\\\']", "");
      if (others.contains("'") || others.contains("\\")) {
        throw new IllegalArgumentException("not one plain string");
      }
      text = quoted.group(2).replaceAll("\\\\(.)", "$1");
    } else if (number.matches()) {
      text = number.group(1);
    } else if (!literal.matches("(?i)true|false")) {
      throw new IllegalArgumentException("not a literal");
    }
    return parse(text, type, new SparkTimes(new SparkOptions(Map.of()), ZoneOffset.UTC));
  }
}
