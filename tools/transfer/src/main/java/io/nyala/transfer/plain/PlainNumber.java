package io.nyala.transfer.plain;

import io.nyala.semantics.value.DecimalDigits;
import io.nyala.spi.type.DataType;
import io.nyala.transfer.value.DecimalMark;

/**
 * Parses numbers of up to 18 significant digits, such as {@code -12}, {@code 1,234.50} and {@code
 * 1.5e-07}. Holds the last result, which is {@code digits} times ten to the power of {@code
 * -scale}.
 */
final class PlainNumber {
  private static final int MAX_LENGTH = 30;
  private static final long MAX_DIGITS_BEFORE_LAST = 99_999_999_999_999_999L;

  /** Numbers with more groups may be IP addresses. */
  private static final int MAX_GROUP_SEPARATORS = 2;

  /** The powers of ten that a double holds exactly. */
  private static final double[] POWERS_OF_TEN = {
    1e0, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15, 1e16,
    1e17, 1e18, 1e19, 1e20, 1e21, 1e22
  };

  /** Slightly less than a half, so that errors of rounding cannot decide a tie. */
  private static final double SAFE_HALF = 0.499;

  boolean isNegative;
  long digits;
  int scale;

  /** The number of digits before the decimal mark, with leading zeros. */
  int integerLength;

  /** The value of the digits before the decimal mark. Valid only if digits follow the mark. */
  long integerPart;

  int groupSeparators;
  boolean hasExponent;

  private int at;

  /** Returns whether the cell has a number in one of the usual forms. */
  boolean parse(PlainCell cell, DecimalMark mark) {
    byte[] data = cell.data;
    int end = cell.end;
    if (cell.start == end || cell.length() > MAX_LENGTH) {
      return false;
    }
    isNegative = data[cell.start] == '-';
    at = cell.start + (isNegative ? 1 : 0);
    digits = 0;
    scale = 0;
    groupSeparators = 0;
    hasExponent = false;
    integerLength = readDigits(data, end);
    return integerLength > 0 && (at == end || parseRest(data, end, mark == DecimalMark.POINT));
  }

  private boolean parseRest(byte[] data, int end, boolean hasPoint) {
    while (at < end && data[at] == (hasPoint ? ',' : '.')) {
      boolean isValidStart =
          groupSeparators > 0 || (integerLength <= 3 && data[at - integerLength] != '0');
      at++;
      if (!isValidStart || ++groupSeparators > MAX_GROUP_SEPARATORS || readDigits(data, end) != 3) {
        return false;
      }
      integerLength += 3;
    }
    if (at < end && data[at] == (hasPoint ? '.' : ',')) {
      at++;
      integerPart = digits;
      scale = readDigits(data, end);
      return scale > 0 && (at == end || parseExponent(data, end));
    }
    return at == end;
  }

  /** Appends digits and returns their count. Stops early if the number becomes too long. */
  private int readDigits(byte[] data, int end) {
    int first = at;
    int next = first;
    long value = digits;
    while (next < end
        && data[next] >= '0'
        && data[next] <= '9'
        && value <= MAX_DIGITS_BEFORE_LAST) {
      value = 10 * value + (data[next++] - '0');
    }
    digits = value;
    at = next;
    return next - first;
  }

  private boolean parseExponent(byte[] data, int end) {
    if ((data[at] | 0x20) != 'e' || ++at == end || groupSeparators > 0 || digits == 0) {
      return false;
    }
    int sign = data[at] == '-' ? -1 : 1;
    at += data[at] == '-' || data[at] == '+' ? 1 : 0;
    long mantissa = digits;
    digits = 0;
    int length = readDigits(data, end);
    if (at < end || length < 1 || length > 2) {
      return false;
    }
    scale -= sign * (int) digits;
    for (digits = mantissa; digits % 10 == 0; digits /= 10) {
      scale--;
    }
    hasExponent = true;
    return true;
  }

  /** Returns the value times ten to the power of {@link #scale}. */
  long unscaledValue() {
    return isNegative ? -digits : digits;
  }

  /** Returns the value of the digits after the decimal mark of a number without an exponent. */
  long fraction() {
    return integerPart == 0 ? digits : digits - integerPart * DecimalDigits.powerOfTen(scale);
  }

  /** Returns the number of digits without leading zeros; 0 for zero. */
  int precision() {
    int estimate = (Long.SIZE - Long.numberOfLeadingZeros(digits)) * 1233 >>> 12; // log10(2)
    return estimate < DataType.MAX_LONG_DECIMAL_PRECISION
            && digits >= DecimalDigits.powerOfTen(estimate)
        ? estimate + 1
        : estimate;
  }

  /** Returns the nearest double; NaN if finding it needs more precise arithmetic. */
  double toDouble() {
    if (scale < 0 || scale >= POWERS_OF_TEN.length) {
      return Double.NaN;
    }
    double power = POWERS_OF_TEN[scale];
    double value = (double) digits / power;
    if (digits > 1L << 53) {
      // The digits were rounded before the division. Correct the result, and check it.
      value -= errorOf(value) / power;
      if (Math.abs(errorOf(value)) > SAFE_HALF * Math.ulp(Math.nextDown(value)) * power) {
        return Double.NaN;
      }
    }
    return isNegative ? -value : value;
  }

  /** Returns true only if the nearest double, rounded to the number's digits, is the number. */
  boolean surelyFitsDouble() {
    double value = Math.abs(toDouble());
    return !Double.isNaN(value) && Math.abs(errorOf(value)) < SAFE_HALF;
  }

  /** Returns by how many units of the last digit a double exceeds the number's absolute value. */
  private double errorOf(double value) {
    double product = value * POWERS_OF_TEN[scale];
    long whole = (long) product;
    return (double) (whole - digits)
        + (product - (double) whole)
        + Math.fma(value, POWERS_OF_TEN[scale], -product);
  }
}
