package io.nyala.semantics.kernel.impala;

import io.nyala.semantics.kernel.DecimalKernels;
import io.nyala.semantics.kernel.DecimalScratch;
import io.nyala.semantics.value.Int128;
import io.nyala.semantics.value.NullFlag;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;

/**
 * Impala's arithmetic. Floating-point functions return infinity or NaN where Hive's return NULL.
 * Decimal operators fail where Hive's return NULL.
 */
public final class ImpalaNumberKernels {
  private ImpalaNumberKernels() {}

  public static double divide(double a, double b) {
    return a / b;
  }

  public static double sqrt(double value) {
    return Math.sqrt(value);
  }

  public static double ln(double value) {
    return Math.log(value);
  }

  public static double log10(double value) {
    return Math.log10(value);
  }

  public static double asin(double value) {
    return Math.asin(value);
  }

  public static double acos(double value) {
    return Math.acos(value);
  }

  public static double cot(double value) {
    return Math.tan(Math.PI / 2 - value);
  }

  public static double atan2(double y, double x) {
    return Math.atan2(y, x);
  }

  public static double floor(double value) {
    return Math.floor(value);
  }

  public static double ceil(double value) {
    return Math.ceil(value);
  }

  public static double truncate(double value) {
    return value < 0 ? Math.ceil(value) : Math.floor(value);
  }

  /** Rounds the binary value, whereas Hive rounds its decimal digits. */
  public static double round(double value, long digits) {
    double factor = Math.pow(10, (double) digits);
    return truncate(value * factor + (value < 0 ? -0.5 : 0.5)) / factor;
  }

  public static boolean isInfinite(double value) {
    return Double.isInfinite(value);
  }

  public static boolean isNan(double value) {
    return Double.isNaN(value);
  }

  /** The reused objects of one decimal operator. */
  public static final class CheckedState {
    private final DecimalScratch scratch = new DecimalScratch();
    private final NullFlag failed = new NullFlag();

    private void check(boolean isDivisorZero) {
      if (failed.isNull) {
        failed.isNull = false;
        throw new NyalaException(
            ErrorCode.ARGUMENT_TYPE,
            isDivisorZero
                ? "Cannot divide a decimal by zero in the dialect impala. Write nullifzero(divisor) to get NULL"
                : "A decimal expression overflowed: its result needs more than 38 digits. Cast an operand to DOUBLE or to a smaller scale");
      }
    }
  }

  public static void add(
      Int128 a,
      Int128 b,
      int aScale,
      int bScale,
      int precision,
      int scale,
      CheckedState state,
      Int128 result) {
    DecimalKernels.add(a, b, aScale, bScale, precision, scale, state.scratch, result, state.failed);
    state.check(false);
  }

  public static void subtract(
      Int128 a,
      Int128 b,
      int aScale,
      int bScale,
      int precision,
      int scale,
      CheckedState state,
      Int128 result) {
    DecimalKernels.subtract(
        a, b, aScale, bScale, precision, scale, state.scratch, result, state.failed);
    state.check(false);
  }

  public static void multiply(
      Int128 a,
      Int128 b,
      int aScale,
      int bScale,
      int precision,
      int scale,
      CheckedState state,
      Int128 result) {
    DecimalKernels.multiply(a, b, aScale, bScale, precision, scale, result, state.failed);
    state.check(false);
  }

  public static void divide(
      Int128 a,
      Int128 b,
      int aScale,
      int bScale,
      int precision,
      int scale,
      CheckedState state,
      Int128 result) {
    DecimalKernels.divide(a, b, aScale, bScale, precision, scale, result, state.failed);
    state.check(b.isZero());
  }

  public static void remainder(
      Int128 a,
      Int128 b,
      int aScale,
      int bScale,
      int precision,
      int scale,
      CheckedState state,
      Int128 result) {
    DecimalKernels.remainder(
        a, b, aScale, bScale, precision, scale, state.scratch, result, state.failed);
    state.check(b.isZero());
  }

  /** Returns the bits of a number. The two zeros get one key, and NaN gets one for each side. */
  public static long nanKey(double value, long side) {
    return Double.doubleToLongBits(value + 0.0) + (Double.isNaN(value) ? side : 0);
  }
}
