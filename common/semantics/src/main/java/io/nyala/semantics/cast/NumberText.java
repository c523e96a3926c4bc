package io.nyala.semantics.cast;

import io.nyala.semantics.value.ByteRange;
import io.nyala.semantics.value.BytesBuilder;
import io.nyala.semantics.value.DecimalDigits;
import io.nyala.semantics.value.Int128;
import io.nyala.semantics.value.NullFlag;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Parses numbers from text, and formats decimals as text. White space around a number is ignored.
 */
public final class NumberText {
  /**
   * Maximum length of a text that is parsed as a decimal. A longer text is converted to NULL. The
   * limit is far above the 38 digits that a decimal can hold.
   */
  private static final int MAX_DECIMAL_TEXT_LENGTH = 1_000;

  // The bytes that Hive ignores around a number of each type, with one bit for each byte.
  private static final long DECIMAL_SPACES = 1L << ' ' | 1 << '\t' | 1 << 0x0B | 1 << '\f';
  private static final long INTEGER_SPACES = DECIMAL_SPACES | 1 << '\n' | 1 << '\r' | 0xFL << 0x1C;
  static final long DOUBLE_SPACES = -1;

  private static final byte[] NAN = {'N', 'a', 'N'};
  private static final byte[] INFINITY = "Infinity".getBytes(StandardCharsets.US_ASCII);

  private NumberText() {}

  static boolean startsWithIgnoringCase(ByteRange text, String lowerCaseWord) {
    for (int i = 0; i < lowerCaseWord.length(); i++) {
      byte b = text.at(i);
      if (b != lowerCaseWord.charAt(i) && b != Character.toUpperCase(lowerCaseWord.charAt(i))) {
        return false;
      }
    }
    return true;
  }

  private static boolean isSpace(byte b, long spaces) {
    return b >= 0 && b <= ' ' && (spaces >>> b & 1) != 0;
  }

  static int trimmedStart(ByteRange text, long spaces) {
    int i = text.start;
    int end = text.start + text.length;
    while (i < end && isSpace(text.data[i], spaces)) {
      i++;
    }
    return i;
  }

  static int trimmedEnd(ByteRange text, int start, long spaces) {
    int end = text.start + text.length;
    while (end > start && isSpace(text.data[end - 1], spaces)) {
      end--;
    }
    return end;
  }

  /**
   * Parses an integer. Digits after a decimal point are allowed, but ignored. The result is NULL if
   * the text is not a number or exceeds BIGINT.
   */
  static long parseLong(ByteRange text, NullFlag nullFlag) {
    if (text.length > 0 && text.length <= NumberScanner.LONG_DIGITS) {
      byte[] data = text.data;
      long value = 0;
      int invalid = 0;
      for (int i = text.start, end = i + text.length; i < end; i++) {
        int digit = data[i] - '0';
        invalid |= digit | 9 - digit;
        value = value * 10 + digit;
      }
      if (invalid >= 0) {
        return value;
      }
    }
    return parseAnyLong(text, nullFlag);
  }

  private static long parseAnyLong(ByteRange text, NullFlag nullFlag) {
    byte[] data = text.data;
    int i = trimmedStart(text, INTEGER_SPACES);
    int end = trimmedEnd(text, i, INTEGER_SPACES);
    boolean negative = i < end && data[i] == '-';
    if (i < end && (negative || data[i] == '+')) {
      i++;
    }
    int digitsStart = i;
    // Accumulate the value as a negative number, because Long.MIN_VALUE has no positive
    // counterpart.
    long value = 0;
    for (; i < end && data[i] >= '0' && data[i] <= '9'; i++) {
      int digit = data[i] - '0';
      if (value < Long.MIN_VALUE / 10 || value * 10 < Long.MIN_VALUE + digit) {
        nullFlag.isNull = true;
        return 0;
      }
      value = value * 10 - digit;
    }
    boolean hasDigit = i > digitsStart;
    if (i < end && data[i] == '.') {
      for (i++; i < end && data[i] >= '0' && data[i] <= '9'; i++) {
        hasDigit = true;
      }
    }
    if (!hasDigit || i < end || !negative && value == Long.MIN_VALUE) {
      nullFlag.isNull = true;
      return 0;
    }
    return negative ? value : -value;
  }

  /** Parses a double as Java does. Common numbers and invalid texts allocate no memory. */
  static double parseDouble(ByteRange text, NumberScanner number, NullFlag nullFlag) {
    if (number.scan(text, DOUBLE_SPACES)) {
      if (number.trailingDigits == 0
          && Math.abs(number.scale) <= NearestDouble.MAX_SCALE
          && number.exponentDigits <= 3) {
        double magnitude = NearestDouble.of(number.leading, number.scale);
        return number.isNegative ? -magnitude : magnitude;
      }
    } else if (!mayBeSpecialDouble(text.data, number)) {
      nullFlag.isNull = true;
      return 0;
    }
    try {
      return Double.parseDouble(trimmedText(text, number));
    } catch (NumberFormatException e) {
      nullFlag.isNull = true;
      return 0;
    }
  }

  /** Java also accepts NaN, Infinity, hexadecimal numbers, and the suffixes d and f. */
  private static boolean mayBeSpecialDouble(byte[] data, NumberScanner number) {
    int stop = number.stop;
    int end = number.end;
    if (!number.hasDigits) {
      return Arrays.equals(data, stop, end, NAN, 0, NAN.length)
          || Arrays.equals(data, stop, end, INFINITY, 0, INFINITY.length);
    }
    int letter = data[stop] | 0x20;
    return letter == 'x' && data[stop - 1] == '0'
        || stop == end - 1 && (letter == 'd' || letter == 'f');
  }

  private static String trimmedText(ByteRange text, NumberScanner number) {
    return new String(text.data, number.start, number.end - number.start, StandardCharsets.UTF_8);
  }

  /** Works like the other {@code parseDecimal}, for a precision of at most 18. */
  static long parseDecimal(
      ByteRange text, int precision, int scale, NumberScanner number, NullFlag nullFlag) {
    boolean isNumber = number.scan(text, DECIMAL_SPACES);
    if (isNumber
        && number.trailingDigits == 0
        && number.exponentDigits == 0
        && number.scale <= NumberScanner.LONG_DIGITS
        && text.length <= MAX_DECIMAL_TEXT_LENGTH) {
      long value = number.isNegative ? -number.leading : number.leading;
      return CastKernels.rescale(value, number.scale, precision, scale, nullFlag);
    }
    convertToDecimal(text, isNumber, precision, scale, number, number.wideValue, nullFlag);
    return number.wideValue.low;
  }

  /** Parses a decimal, with or without exponent, and rounds it to {@code scale} decimal places. */
  static void parseDecimal(
      ByteRange text,
      int precision,
      int scale,
      NumberScanner number,
      Int128 result,
      NullFlag nullFlag) {
    convertToDecimal(
        text, number.scan(text, DECIMAL_SPACES), precision, scale, number, result, nullFlag);
  }

  private static void convertToDecimal(
      ByteRange text,
      boolean isNumber,
      int precision,
      int scale,
      NumberScanner number,
      Int128 result,
      NullFlag nullFlag) {
    // Hive does not accept an exponent of more than two digits, as in 1e100.
    if (!isNumber
        || number.end - number.start > MAX_DECIMAL_TEXT_LENGTH
        || number.exponentDigits > 2) {
      nullFlag.isNull = true;
    } else if (number.trailingDigits <= NumberScanner.LONG_DIGITS) {
      result.setProduct(number.leading, DecimalDigits.powerOfTen(number.trailingDigits));
      result.add(0, number.trailing);
      if (number.isNegative) {
        result.negate();
      }
      CastKernels.rescale(result, number.scale, precision, scale, result, nullFlag);
    } else {
      CastKernels.roundToDecimal(
          new BigDecimal(trimmedText(text, number)), precision, scale, result, nullFlag);
    }
  }

  /**
   * Appends a decimal with exactly {@code scale} digits after the point. {@code value} is the
   * unscaled value, and {@code scale} must not be negative.
   */
  public static void appendDecimal(long value, int scale, BytesBuilder result) {
    if (scale == 0) {
      result.appendLong(value);
    } else if (value == Long.MIN_VALUE) {
      result.append(BigDecimal.valueOf(value, scale).toPlainString());
    } else {
      if (value < 0) {
        result.append((byte) '-');
      }
      long magnitude = Math.abs(value);
      long unit = scale > NumberScanner.LONG_DIGITS ? 0 : DecimalDigits.powerOfTen(scale);
      // Division by a constant is a multiplication, and most decimals are amounts of money.
      long whole = scale == 2 ? magnitude / 100 : unit == 0 ? 0 : magnitude / unit;
      int digits = DecimalDigits.count(whole);
      byte[] target = result.reserve(digits + 1 + scale + DecimalDigits.SLACK);
      int at = result.size();
      DecimalDigits.write(whole, digits, target, at);
      target[at + digits] = '.';
      DecimalDigits.write(magnitude - whole * unit, scale, target, at + digits + 1);
      result.advance(digits + 1 + scale);
    }
  }

  /**
   * Appends a decimal whose 128-bit unscaled value consists of the halves {@code high} and {@code
   * low}.
   */
  public static void appendDecimal(long high, long low, int scale, BytesBuilder result) {
    if (high == low >> 63) {
      appendDecimal(low, scale, result);
      return;
    }
    // Split off the decimal places, or their last 18 digits.
    int places =
        scale == 0 ? NumberScanner.LONG_DIGITS : Math.min(scale, NumberScanner.LONG_DIGITS);
    long unit = DecimalDigits.powerOfTen(places);
    Int128 leading = new Int128();
    leading.set(high, low);
    leading.divideTruncated(0, unit);
    if (!leading.fitsLong()) {
      result.append(new BigDecimal(Int128.toBigInteger(high, low), scale).toPlainString());
      return;
    }
    appendDecimal(leading.low, Math.max(0, scale - places), result);
    if (scale == places) {
      result.append((byte) '.');
    }
    result.appendDigits(Math.abs(low - leading.low * unit), places);
  }
}
