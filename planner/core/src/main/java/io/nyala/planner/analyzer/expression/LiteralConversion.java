package io.nyala.planner.analyzer.expression;

import io.nyala.semantics.type.DecimalTypes;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.DecimalType;
import java.math.BigDecimal;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Converts a literal to another type at planning time, provided that the value stays the same. The
 * result is a literal and not a CAST, so that an IN list, for example, is still recognized as a
 * list of constants. If this class cannot convert a literal, the caller builds a CAST.
 */
final class LiteralConversion {
  /** Matches the strings that may be converted to an integer type. */
  private static final Pattern INTEGER = Pattern.compile("-?[0-9]{1,19}");

  private LiteralConversion() {}

  static Optional<Literal> convert(Literal literal, DataType type) {
    if (literal.type().equals(type)) {
      return Optional.of(literal);
    }
    Object value = literal.value();
    if (value == null) {
      return Optional.of(new Literal(type, null));
    }
    if (value instanceof Long number && literal.type().isInteger()) {
      return convertExactly(BigDecimal.valueOf(number), type);
    }
    if (value instanceof BigDecimal number) {
      return convertExactly(number, type);
    }
    if (value instanceof String text && type.isInteger()) {
      return INTEGER.matcher(text).matches()
          ? convertExactly(new BigDecimal(text), type)
          : Optional.empty();
    }
    if (value instanceof String && type.kind() == io.nyala.spi.type.TypeKind.STRING) {
      return Optional.of(new Literal(type, value));
    }
    return Optional.empty();
  }

  /**
   * Returns the number as a literal of the given type, or empty if the type cannot hold the number
   * exactly. For DOUBLE, however, every number is accepted, and is rounded if necessary.
   */
  static Optional<Literal> convertExactly(BigDecimal value, DataType type) {
    return switch (type.kind()) {
      case TINYINT, SMALLINT, INT, BIGINT -> toInteger(value, type);
      case DECIMAL -> toDecimal(value, (DecimalType) type);
      case DOUBLE -> Optional.of(new Literal(type, value.doubleValue()));
      default -> Optional.empty();
    };
  }

  private static Optional<Literal> toInteger(BigDecimal value, DataType type) {
    long limit = type.kind().maxInteger();
    boolean fits =
        value.compareTo(BigDecimal.valueOf(limit)) <= 0
            && value.compareTo(BigDecimal.valueOf(-limit - 1)) >= 0
            && value.stripTrailingZeros().scale() <= 0;
    return fits ? Optional.of(new Literal(type, value.longValueExact())) : Optional.empty();
  }

  private static Optional<Literal> toDecimal(BigDecimal value, DecimalType type) {
    BigDecimal stripped = value.stripTrailingZeros();
    boolean fits =
        stripped.scale() <= type.scale()
            && (long) stripped.precision() - stripped.scale() <= type.precision() - type.scale();
    return fits ? Optional.of(new Literal(type, value.setScale(type.scale()))) : Optional.empty();
  }

  /**
   * Returns the number as a decimal with the smallest sufficient precision and scale; empty if it
   * has too many digits.
   */
  static Optional<Literal> toSmallestDecimalLiteral(BigDecimal value) {
    BigDecimal stripped = value.stripTrailingZeros();
    long scale = Math.max(0, stripped.scale());
    long digits = Math.max(0, (long) stripped.precision() - stripped.scale());
    if (scale + digits > DataType.MAX_DECIMAL_PRECISION) {
      return Optional.empty();
    }
    DecimalType type = DecimalTypes.ofLiteral(value);
    return Optional.of(new Literal(type, value.setScale(type.scale())));
  }
}
