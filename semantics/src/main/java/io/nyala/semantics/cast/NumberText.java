package io.nyala.semantics.cast;

import io.nyala.semantics.value.ByteRange;
import io.nyala.semantics.value.BytesBuilder;
import io.nyala.semantics.value.Int128;
import io.nyala.semantics.value.NullFlag;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;

/**
 * Parses numbers from text, and formats decimals as text. White space around a number is ignored.
 */
public final class NumberText {
  /**
   * Maximum length of a text that is parsed as a decimal. A longer text is converted to NULL. The
   * limit is far above the 38 digits that a decimal can hold.
   */
  private static final int MAX_DECIMAL_TEXT_LENGTH = 1_000;

  private static final double[] POWERS_OF_TEN = {
    1e0, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15, 1e16,
    1e17, 1e18, 1e19, 1e20, 1e21, 1e22
  };

  /** A double represents every integer up to this magnitude exactly. */
  private static final long MAX_EXACT_DOUBLE_INTEGER = 1L << 53;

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

  private static boolean isSpace(byte b) {
    return b >= 0 && b <= ' ';
  }

  private static int trimmedStart(ByteRange text) {
    int i = text.start;
    int end = text.start + text.length;
    while (i < end && isSpace(text.data[i])) {
      i++;
    }
    return i;
  }

  private static int trimmedEnd(ByteRange text, int start) {
    int end = text.start + text.length;
    while (end > start && isSpace(text.data[end - 1])) {
      end--;
    }
    return end;
  }

  /**
   * Parses an integer. Digits after a decimal point are allowed, but ignored. The result is NULL if
   * the text is not a number or exceeds BIGINT.
   */
  static long parseLong(ByteRange text, NullFlag nullFlag) {
    byte[] data = text.data;
    int i = trimmedStart(text);
    int end = trimmedEnd(text, i);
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

  /**
   * Parses a double as Java does. Allocates no memory if the number has at most 15 digits and no
   * exponent.
   */
  static double parseDouble(ByteRange text, NullFlag nullFlag) {
    byte[] data = text.data;
    int start = trimmedStart(text);
    int end = trimmedEnd(text, start);
    int i = start;
    boolean negative = i < end && data[i] == '-';
    if (i < end && (negative || data[i] == '+')) {
      i++;
    }
    long value = 0;
    int digits = 0;
    int fractionDigits = -1;
    for (; i < end; i++) {
      byte b = data[i];
      if (b >= '0' && b <= '9') {
        value = value * 10 + b - '0';
        digits++;
        fractionDigits += fractionDigits >= 0 ? 1 : 0;
        if (digits > 15) {
          break;
        }
      } else if (b == '.' && fractionDigits < 0) {
        fractionDigits = 0;
      } else {
        break;
      }
    }
    if (i == end && digits > 0) {
      double magnitude = value / POWERS_OF_TEN[Math.max(fractionDigits, 0)];
      return negative ? -magnitude : magnitude;
    }
    try {
      return Double.parseDouble(new String(data, start, end - start, StandardCharsets.UTF_8));
    } catch (NumberFormatException e) {
      nullFlag.isNull = true;
      return 0;
    }
  }

  /** Parses a decimal, with or without exponent, and rounds it to {@code scale} decimal places. */
  static void parseDecimal(
      ByteRange text, int precision, int scale, Int128 result, NullFlag nullFlag) {
    byte[] data = text.data;
    int start = trimmedStart(text);
    int end = trimmedEnd(text, start);
    int i = start;
    boolean negative = i < end && data[i] == '-';
    if (i < end && (negative || data[i] == '+')) {
      i++;
    }
    long value = 0;
    int digits = 0;
    int fractionDigits = -1;
    for (; i < end && digits <= 18; i++) {
      byte b = data[i];
      if (b >= '0' && b <= '9') {
        value = value * 10 + b - '0';
        digits++;
        fractionDigits += fractionDigits >= 0 ? 1 : 0;
      } else if (b == '.' && fractionDigits < 0) {
        fractionDigits = 0;
      } else {
        break;
      }
    }
    if (i == end && digits > 0 && digits <= 18) {
      result.set(negative ? -value : value);
      CastKernels.rescale(result, Math.max(fractionDigits, 0), precision, scale, result, nullFlag);
      return;
    }
    if (end - start > MAX_DECIMAL_TEXT_LENGTH || hasLongExponent(data, i, end)) {
      nullFlag.isNull = true;
      return;
    }
    try {
      String number = new String(data, start, end - start, StandardCharsets.UTF_8);
      CastKernels.roundToDecimal(new BigDecimal(number), precision, scale, result, nullFlag);
    } catch (NumberFormatException e) {
      nullFlag.isNull = true;
    }
  }

  /**
   * Returns whether the exponent has more than two digits, as in 1e100. Hive does not accept such a
   * text as a decimal.
   */
  private static boolean hasLongExponent(byte[] data, int from, int end) {
    for (int i = from; i < end; i++) {
      if ((data[i] | 0x20) == 'e') { // Matches e and E.
        int exponentStart =
            i + 1 < end && (data[i + 1] == '-' || data[i + 1] == '+') ? i + 2 : i + 1;
        return end - exponentStart > 2;
      }
    }
    return false;
  }

  /** Returns the double nearest to value / 10^scale. */
  static double toDouble(long value, int scale) {
    if (value <= MAX_EXACT_DOUBLE_INTEGER
        && value >= -MAX_EXACT_DOUBLE_INTEGER
        && scale < POWERS_OF_TEN.length) {
      return value / POWERS_OF_TEN[scale];
    }
    return BigDecimal.valueOf(value, scale).doubleValue();
  }

  /**
   * Appends a decimal with exactly {@code scale} digits after the point. {@code value} is the
   * unscaled value, and {@code scale} must not be negative.
   */
  public static void appendDecimal(long value, int scale, BytesBuilder result) {
    if (scale == 0) {
      result.appendLong(value);
      return;
    }
    if (value < 0) {
      result.append((byte) '-');
    }
    // Digits are computed from the negative value, because Long.MIN_VALUE has no positive
    // counterpart.
    long rest = value < 0 ? value : -value;
    int count = 1;
    for (long r = rest / 10; r != 0; r /= 10) {
      count++;
    }
    count = Math.max(count, scale + 1);
    byte[] target = result.reserve(count + 1);
    int at = result.size() + count;
    for (int i = 0; i < count; i++) {
      if (i == scale) {
        target[at--] = '.';
      }
      target[at--] = (byte) ('0' - rest % 10);
      rest /= 10;
    }
    result.advance(count + 1);
  }

  /**
   * Appends a decimal whose 128-bit unscaled value consists of the halves {@code high} and {@code
   * low}.
   */
  public static void appendDecimal(long high, long low, int scale, BytesBuilder result) {
    if (high == low >> 63) {
      appendDecimal(low, scale, result);
    } else {
      result.append(new BigDecimal(Int128.toBigInteger(high, low), scale).toPlainString());
    }
  }
}
