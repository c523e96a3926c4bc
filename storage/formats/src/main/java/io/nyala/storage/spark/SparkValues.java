package io.nyala.storage.spark;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.expression.ByteString;
import io.nyala.spi.type.DataType;
import io.nyala.storage.format.TextTruncation;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.DateTimeException;
import java.time.ZoneOffset;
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
      case STRING -> text;
      case CHAR, VARCHAR -> {
        byte[] bytes = text.getBytes(UTF_8);
        int length = TextTruncation.truncatedLength(type.type(), bytes, 0, bytes.length);
        yield new String(bytes, 0, length, UTF_8);
      }
      case BINARY -> new ByteString(text.getBytes(UTF_8));
      case DATE -> times.date(text);
      case TIMESTAMP -> times.timestamp(text, type.isInstant());
      default -> throw new IllegalArgumentException("not a primitive type");
    };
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
