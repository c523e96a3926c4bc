package io.nyala.planner.analyzer.dialect;

import static io.nyala.spi.type.DataType.BIGINT;
import static io.nyala.spi.type.DataType.INT;
import static io.nyala.spi.type.DataType.SMALLINT;
import static io.nyala.spi.type.DataType.TINYINT;

import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.DecimalType;
import java.math.BigDecimal;
import java.util.Optional;
import java.util.regex.Pattern;

/** Types number literals as Impala does. */
public final class ImpalaLiterals {
  private static final Pattern PLAIN_NUMBER =
      Pattern.compile("[0-9]{0,76}(\\.[0-9]{0,76})?([eE][-+]?[0-9]{1,2})?");

  private ImpalaLiterals() {}

  /**
   * Returns a whole number in the smallest type that holds it, and any other number as a decimal
   * with all written digits. Returns empty if the text has a suffix or needs a DOUBLE.
   */
  public static Optional<Literal> parse(String text, boolean isNegative) {
    if (!PLAIN_NUMBER.matcher(text).matches()) {
      return Optional.empty();
    }
    BigDecimal written = new BigDecimal(isNegative ? "-" + text : text);
    BigDecimal value = written.setScale(Math.max(0, written.scale()));
    int bits = value.unscaledValue().bitLength();
    if (bits < Long.SIZE && text.chars().allMatch(Character::isDigit)) {
      DataType type =
          bits < Byte.SIZE
              ? TINYINT
              : bits < Short.SIZE ? SMALLINT : bits < Integer.SIZE ? INT : BIGINT;
      return Optional.of(new Literal(type, value.longValue()));
    }
    int precision = Math.max(value.precision(), value.scale());
    return precision > DataType.MAX_DECIMAL_PRECISION
        ? Optional.empty()
        : Optional.of(new Literal(new DecimalType(precision, value.scale()), value));
  }
}
