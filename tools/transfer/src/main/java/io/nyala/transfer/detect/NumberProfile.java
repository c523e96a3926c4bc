package io.nyala.transfer.detect;

import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.transfer.value.Cell;
import io.nyala.transfer.value.WrittenNumber;
import java.math.BigDecimal;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Collects statistics about the values of a column when they are parsed as numbers with one decimal
 * mark (point or comma).
 */
final class NumberProfile {
  /**
   * A column with more fractional digits than this is assumed to hold floating-point numbers, and
   * becomes DOUBLE if that type keeps all digits.
   */
  private static final int MAX_PREFERRED_DECIMAL_SCALE = 10;

  private static final BigDecimal MAX_LONG = BigDecimal.valueOf(Long.MAX_VALUE);
  private static final BigDecimal MIN_LONG = BigDecimal.valueOf(Long.MIN_VALUE);

  private final Map<WrittenNumber.Form, ExampleValue> firstValueByForm =
      new EnumMap<>(WrittenNumber.Form.class);
  private long count;
  private @Nullable ExampleValue firstInvalidValue;
  private @Nullable ExampleValue firstValueWithOtherCurrency;
  private String currency = "";
  private int maxScale;
  private int minScale = Integer.MAX_VALUE;
  private @Nullable ExampleValue longestValue;
  private int maxIntegerDigits;
  private boolean fitsLong = true;
  private boolean fitsDouble = true;
  private boolean hasNanOrInfinity;
  private boolean hasCellThatFileDeclaresAsNumber;

  /**
   * Adds a value that occurs so many times.
   *
   * @param number null if the cell holds no finite number
   */
  void add(long line, Cell cell, @Nullable WrittenNumber number, long times) {
    if (number == null) {
      if (firstInvalidValue == null
          && WrittenNumber.parseNanOrInfinity(cell.strippedText()) == null) {
        firstInvalidValue = new ExampleValue(line, cell.text());
      }
      hasNanOrInfinity = true;
      return;
    }
    count += times;
    hasCellThatFileDeclaresAsNumber |= cell.kind() == Cell.Kind.NUMBER;
    firstValueByForm.put(
        number.form(), ExampleValue.keepFirst(firstValueByForm.get(number.form()), line, cell));
    if (currency.isEmpty()) {
      currency = number.currency();
    } else if (!number.currency().isEmpty() && !number.currency().equals(currency)) {
      firstValueWithOtherCurrency = ExampleValue.keepFirst(firstValueWithOtherCurrency, line, cell);
    }
    BigDecimal value = number.value();
    int digits = value.precision() - value.scale();
    maxScale = Math.max(maxScale, value.scale());
    minScale = Math.min(minScale, value.scale());
    if (longestValue == null || digits > maxIntegerDigits) {
      longestValue = new ExampleValue(line, cell.strippedText());
    }
    maxIntegerDigits = Math.max(maxIntegerDigits, digits);
    fitsLong &=
        digits <= DataType.MAX_LONG_DECIMAL_PRECISION
            || (value.compareTo(MIN_LONG) >= 0 && value.compareTo(MAX_LONG) <= 0);
    fitsDouble = fitsDouble && WrittenNumber.fitsDouble(value);
  }

  /** Returns the number of values that are finite numbers. */
  long count() {
    return count;
  }

  /** Returns the first value that is not a number; null if all values are numbers. */
  @Nullable ExampleValue firstInvalidValue() {
    return firstInvalidValue;
  }

  String currency() {
    return currency;
  }

  boolean fitsDouble() {
    return fitsDouble;
  }

  /** Returns the first value with the most digits before the decimal mark. */
  @Nullable ExampleValue longestValue() {
    return longestValue;
  }

  /** Returns whether a DECIMAL would add zeros to values that the file has as text. */
  boolean hasUnevenDecimals() {
    return minScale < maxScale && !hasCellThatFileDeclaresAsNumber;
  }

  /**
   * Returns why a column of numbers should stay text; null if there is no reason.
   *
   * @param acceptsLongIntegers whether integers of 16 or more digits count as quantities
   */
  @Nullable String reasonToKeepAsText(boolean acceptsLongIntegers) {
    if (firstValueByForm.containsKey(WrittenNumber.Form.CODE)) {
      return "a numeric type would drop the leading characters of "
          + firstValueByForm.get(WrittenNumber.Form.CODE);
    }
    if (firstValueByForm.containsKey(WrittenNumber.Form.LONG_DIGITS)
        && !acceptsLongIntegers
        && !hasCellThatFileDeclaresAsNumber
        && maxScale == 0) {
      return firstValueByForm.get(WrittenNumber.Form.LONG_DIGITS)
          + " has so many digits that it may be an identifier";
    }
    if (firstValueByForm.containsKey(WrittenNumber.Form.DOUBTFUL) && maxScale == 0) {
      return firstValueByForm.get(WrittenNumber.Form.DOUBTFUL) + " may be a code";
    }
    if (firstValueWithOtherCurrency != null) {
      return firstValueWithOtherCurrency + " has a currency other than " + currency;
    }
    return type() == null ? "no numeric type keeps all digits of its values" : null;
  }

  /** Returns a type that holds each value exactly; null if there is none. */
  @Nullable DataType type() {
    int precision = maxIntegerDigits + maxScale;
    if (hasNanOrInfinity || precision > DataType.MAX_DECIMAL_PRECISION) {
      return fitsDouble ? DataType.DOUBLE : null;
    }
    if (maxScale == 0 && fitsLong) {
      return DataType.BIGINT;
    }
    if (maxScale > MAX_PREFERRED_DECIMAL_SCALE && fitsDouble) {
      return DataType.DOUBLE;
    }
    // The precision leaves room for larger values in files that are appended later.
    return new DecimalType(
        precision <= DataType.MAX_LONG_DECIMAL_PRECISION
            ? DataType.MAX_LONG_DECIMAL_PRECISION
            : DataType.MAX_DECIMAL_PRECISION,
        maxScale);
  }
}
