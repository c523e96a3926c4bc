package io.nyala.storage.text;

import com.fasterxml.jackson.core.io.NumberInput;
import io.nyala.semantics.json.JsonTokens;
import io.nyala.semantics.value.DecimalDigits;
import io.nyala.semantics.value.Int128;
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

  private static final int MAX_EXACT_FLOAT_DIGITS = 7;

  /** Any integer with at most this many digits fits in a long. */
  private static final int MAX_LONG_DIGITS = 18;

  private static final int MAX_FAST_DOUBLE_LENGTH = 32;

  private TextNumbers() {}

  /** Returns the number that 1 to 18 digits form, or -1 for any other input. */
  static long parseDigits(byte[] data, int start, int length) {
    if (length < 1 || length > MAX_LONG_DIGITS) {
      return -1;
    }
    long value = 0;
    for (int i = start; i < start + length; i++) {
      int digit = data[i] - '0';
      if (digit < 0 || digit > 9) {
        return -1;
      }
      value = 10 * value + digit;
    }
    return value;
  }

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
   * Parses a DOUBLE, or a FLOAT if {@code isFloat} is true. A fast path handles values without an
   * exponent whose digits the type represents exactly.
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
    if (isPlainNotation && count > 0 && (!isFloat || count <= MAX_EXACT_FLOAT_DIGITS)) {
      double divisor = DOUBLE_POWERS_OF_TEN[scale];
      double value = isFloat ? (float) digits / (float) divisor : digits / divisor;
      return negative ? -value : value;
    }
    return parseGeneralDouble(data, start, length, isFloat, nulls, row);
  }

  private static double parseGeneralDouble(
      byte[] data, int start, int length, boolean isFloat, boolean[] nulls, int row) {
    String text = new String(data, start, length, StandardCharsets.UTF_8);
    try {
      // Jackson's parser is several times as fast as Java's, and rounds in the same way.
      boolean isFast =
          length <= MAX_FAST_DOUBLE_LENGTH
              && JsonTokens.literalEnd(data, start, start + length) == start + length;
      return isFloat ? NumberInput.parseFloat(text, isFast) : NumberInput.parseDouble(text, isFast);
    } catch (NumberFormatException e) {
      nulls[row] = true;
      return 0;
    }
  }

  /**
   * Parses a decimal that has at most 18 digits, no exponent, needs no rounding and fits the type.
   * Stores its unscaled value. Returns false for all other input; see {@link #parseDecimal}.
   */
  static boolean parsePlainDecimal(
      byte[] data, int start, int length, int precision, int scale, Int128 target) {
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
    int addedZeros = scale - fractionDigits;
    if (!isPlainNotation || count == 0 || addedZeros < 0 || addedZeros > MAX_LONG_DIGITS) {
      return false;
    }
    int allowedDigits = precision - addedZeros;
    if (allowedDigits < count && digits >= DecimalDigits.powerOfTen(allowedDigits)) {
      return false;
    }
    long value = negative ? -digits : digits;
    long factor = DecimalDigits.powerOfTen(addedZeros);
    target.set(Math.multiplyHigh(value, factor), value * factor);
    return true;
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
