package io.nyala.storage.text;

import io.nyala.semantics.kernel.DecimalKernels;
import java.nio.charset.StandardCharsets;
import org.apache.hadoop.hive.serde2.io.HiveDecimalWritable;

/**
 * Parses numbers from bytes by the rules of LazySimpleSerDe. For invalid input, a method sets the
 * row's NULL flag or returns false; it never throws.
 */
final class TextNumbers {
  private static final double[] DOUBLE_POWERS_OF_TEN = {
    1e0, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15, 1e16,
    1e17, 1e18, 1e19, 1e20, 1e21, 1e22
  };

  /** A double represents any integer with at most this many digits exactly. */
  private static final int MAX_EXACT_DOUBLE_DIGITS = 15;

  /** Any integer with at most this many digits fits in a long. */
  private static final int MAX_LONG_DIGITS = 18;

  private TextNumbers() {}

  /**
   * Parses an integer with an optional sign. Fractional digits are accepted and dropped. Sets
   * {@code nulls[row]} if the input is not a number or the number is not between {@code min} and
   * {@code max}.
   */
  static long parseLong(
      byte[] data, int start, int length, long min, long max, boolean[] nulls, int row) {
    int i = start;
    int end = start + length;
    boolean negative = false;
    if (i < end && (data[i] == '-' || data[i] == '+')) {
      negative = data[i] == '-';
      i++;
    }
    if (!mayBeNumber(data, start, length) || i == end) {
      nulls[row] = true;
      return 0;
    }
    // Accumulated as a negative number, because Long.MIN_VALUE has no positive counterpart.
    long value = 0;
    while (i < end) {
      int digit = data[i++] - '0';
      if (digit < 0 || digit > 9) {
        if (data[i - 1] == '.' && hasOnlyDigits(data, i, end)) {
          break;
        }
        nulls[row] = true;
        return 0;
      }
      if (value < Long.MIN_VALUE / 10 || 10 * value < Long.MIN_VALUE + digit) {
        nulls[row] = true;
        return 0;
      }
      value = 10 * value - digit;
    }
    if (!negative && value == Long.MIN_VALUE) {
      nulls[row] = true;
      return 0;
    }
    long result = negative ? value : -value;
    nulls[row] = result < min || result > max;
    return result;
  }

  private static boolean hasOnlyDigits(byte[] data, int from, int end) {
    for (int i = from; i < end; i++) {
      if (data[i] < '0' || data[i] > '9') {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns false for input that cannot be a number. Hive makes the same cheap check before
   * parsing. The check rejects {@code \N}, empty input, one or two blanks, and the word NULL.
   */
  private static boolean mayBeNumber(byte[] data, int start, int length) {
    return switch (length) {
      case 0 -> false;
      case 1 -> isDigit(data[start]);
      case 2 -> isDigit(data[start]) || isDigit(data[start + 1]);
      case 4 -> data[start] != 'N' && data[start] != 'n';
      default -> true;
    };
  }

  private static boolean isDigit(byte b) {
    return b >= '0' && b <= '9';
  }

  /**
   * Parses a DOUBLE, or a FLOAT if {@code isFloat} is true. A fast path handles DOUBLE values with
   * at most 15 digits and no exponent. All other input is passed to Java's parser.
   */
  static double parseDouble(
      byte[] data, int start, int length, boolean isFloat, boolean[] nulls, int row) {
    if (!mayBeNumber(data, start, length)) {
      nulls[row] = true;
      return 0;
    }
    int i = start;
    int end = start + length;
    boolean negative = data[i] == '-';
    if (negative || data[i] == '+') {
      i++;
    }
    long digits = 0;
    int count = 0;
    int scale = 0;
    boolean fraction = false;
    boolean isPlainNotation = i < end;
    while (i < end) {
      byte b = data[i++];
      if (isDigit(b)) {
        digits = 10 * digits + (b - '0');
        count++;
        scale += fraction ? 1 : 0;
        if (count > MAX_EXACT_DOUBLE_DIGITS) {
          isPlainNotation = false;
          break;
        }
      } else if (b == '.' && !fraction) {
        fraction = true;
      } else {
        isPlainNotation = false;
        break;
      }
    }
    if (isPlainNotation && count > 0 && !isFloat) {
      double value = digits / DOUBLE_POWERS_OF_TEN[scale];
      return negative ? -value : value;
    }
    return parseWithJdk(data, start, length, isFloat, nulls, row);
  }

  private static double parseWithJdk(
      byte[] data, int start, int length, boolean isFloat, boolean[] nulls, int row) {
    String text = new String(data, start, length, StandardCharsets.UTF_8);
    try {
      return isFloat ? Float.parseFloat(text) : Double.parseDouble(text);
    } catch (NumberFormatException e) {
      nulls[row] = true;
      return 0;
    }
  }

  /**
   * Parses a DECIMAL of up to 18 digits. Returns the unscaled value, rounded half up to {@code
   * scale}.
   */
  static long parseDecimal64(
      byte[] data,
      int start,
      int length,
      int precision,
      int scale,
      HiveDecimalWritable scratch,
      boolean[] nulls,
      int row) {
    int i = start;
    int end = start + length;
    boolean negative = length > 0 && data[i] == '-';
    if (negative || (length > 0 && data[i] == '+')) {
      i++;
    }
    long digits = 0;
    int count = 0;
    int fractionDigits = 0;
    boolean fraction = false;
    boolean isPlainNotation = i < end;
    while (i < end) {
      byte b = data[i++];
      if (isDigit(b)) {
        digits = 10 * digits + (b - '0');
        fractionDigits += fraction ? 1 : 0;
        if (++count > MAX_LONG_DIGITS) {
          isPlainNotation = false;
          break;
        }
      } else if (b == '.' && !fraction) {
        fraction = true;
      } else {
        isPlainNotation = false;
        break;
      }
    }
    if (isPlainNotation
        && count > 0
        && fractionDigits <= scale
        && count + scale - fractionDigits <= MAX_LONG_DIGITS) {
      long value = digits * DecimalKernels.powerOfTen(scale - fractionDigits);
      nulls[row] = value >= DecimalKernels.powerOfTen(precision);
      return negative ? -value : value;
    }
    if (!parseDecimal(data, start, length, precision, scale, scratch)) {
      nulls[row] = true;
      return 0;
    }
    return scratch.serialize64(scale);
  }

  /**
   * Parses a decimal into {@code target} and rounds it. Returns false if the input is not a decimal
   * or has too many integer digits.
   */
  static boolean parseDecimal(
      byte[] data, int start, int length, int precision, int scale, HiveDecimalWritable target) {
    target.setFromBytes(data, start, length, true); // blanks around the number are ignored
    return target.isSet() && target.mutateEnforcePrecisionScale(precision, scale);
  }
}
