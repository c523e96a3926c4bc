package io.nyala.semantics.cast;

import io.nyala.semantics.value.ByteRange;
import io.nyala.semantics.value.Int128;

/**
 * Splits a number such as {@code -12.5e3} into its sign, digits and scale. A cast reuses one
 * scanner for all rows. Not thread-safe.
 */
public final class NumberScanner {
  /** The number of digits that always fit into a long. */
  static final int LONG_DIGITS = 18;

  private static final long SMALLEST_FULL_LONG = 100_000_000_000_000_000L;
  private static final int MAX_EXPONENT = 100_000;

  /** The bounds of the text without the white space around it. */
  int start;

  int end;

  /** The position of the first byte that is not a part of the number; {@link #end} for none. */
  int stop;

  boolean isNegative;
  boolean hasDigits;

  /** The first 18 significant digits. */
  long leading;

  /** The digits after the leading ones; valid if there are at most 18 of them. */
  long trailing;

  int trailingDigits;

  /** The number of decimal places of all digits, minus the exponent. */
  int scale;

  int exponentDigits;

  /** Scratch space for a number that exceeds a long before it is rounded. */
  final Int128 wideValue = new Int128();

  /**
   * Scans a text, and returns whether the whole text is a number.
   *
   * @param spaces has a bit for each byte that is ignored around the number
   */
  boolean scan(ByteRange text, long spaces) {
    byte[] data = text.data;
    start = NumberText.trimmedStart(text, spaces);
    end = NumberText.trimmedEnd(text, start, spaces);
    int at = start;
    isNegative = at < end && data[at] == '-';
    if (at < end && (isNegative || data[at] == '+')) {
      at++;
    }
    int first = at;
    int point = -1;
    long digits = 0;
    trailing = 0;
    trailingDigits = 0;
    for (int limit = end; at < limit; at++) {
      int digit = data[at] - '0';
      if (digit < 0 || digit > 9) {
        if (digit != '.' - '0' || point >= 0) {
          break;
        }
        point = at;
      } else if (digits < SMALLEST_FULL_LONG) {
        digits = digits * 10 + digit;
      } else {
        trailing = trailing * 10 + digit;
        trailingDigits++;
      }
    }
    leading = digits;
    hasDigits = at - first > (point < 0 ? 0 : 1);
    scale = point < 0 ? 0 : at - point - 1;
    exponentDigits = 0;
    stop = at < end && (data[at] | 0x20) == 'e' ? scanExponent(data, at) : at;
    return hasDigits && stop == end;
  }

  /** Returns the position after an exponent, or {@code letter} if the exponent has no digits. */
  private int scanExponent(byte[] data, int letter) {
    int at = letter + 1;
    boolean isBelowZero = at < end && data[at] == '-';
    if (at < end && (isBelowZero || data[at] == '+')) {
      at++;
    }
    int exponent = 0;
    for (; at < end && data[at] >= '0' && data[at] <= '9'; at++) {
      exponent = Math.min(MAX_EXPONENT, exponent * 10 + data[at] - '0');
      exponentDigits++;
    }
    scale += isBelowZero ? exponent : -exponent;
    return exponentDigits == 0 ? letter : at;
  }
}
