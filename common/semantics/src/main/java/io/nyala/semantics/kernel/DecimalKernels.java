package io.nyala.semantics.kernel;

import io.nyala.semantics.function.Kernel;
import io.nyala.semantics.type.DecimalTypes;
import io.nyala.semantics.value.DecimalDigits;
import io.nyala.semantics.value.Int128;
import io.nyala.semantics.value.NullFlag;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.DecimalType;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;

/**
 * Implements decimal arithmetic on unscaled values: 1.23 with scale 2 is passed as 123. The
 * parameters {@code precision} and {@code scale} describe the result type. Results are rounded half
 * away from zero to the result's scale. A result is NULL if the value needs more than {@code
 * precision} digits.
 *
 * <p>Values of up to 18 digits are computed with {@code long}, and larger values with {@link
 * Int128}. If an intermediate value needs more than 128 bits, BigDecimal is used. Only the
 * computation with BigDecimal allocates memory.
 */
public final class DecimalKernels {

  private DecimalKernels() {}

  /**
   * Finds the method of this class that implements {@code operation} for the given types. The
   * operation is add, subtract, multiply, divide, remainder or positiveRemainder.
   */
  public static Kernel findArithmeticKernel(
      String operation, List<DataType> parameters, DecimalType result) {
    DecimalType a = DecimalTypes.of(parameters.get(0));
    DecimalType b = DecimalTypes.of(parameters.get(1));
    return Kernel.find(
        DecimalKernels.class,
        operation,
        parameters,
        result,
        a.scale(),
        b.scale(),
        result.precision(),
        result.scale());
  }

  /** Multiplies an unscaled value by 10^{@code digits}. The caller ensures that the result fits. */
  static long scaleUp(long value, int digits) {
    return digits == 0 ? value : value * DecimalDigits.powerOfTen(digits);
  }

  /**
   * Adds two decimals. This overload is chosen only if the result type has at most 18 digits. The
   * sum cannot overflow, because the result type has one more digit before the decimal point than
   * the larger operand type.
   */
  public static long add(long a, long b, int aScale, int bScale, int precision, int scale) {
    return scaleUp(a, scale - aScale) + scaleUp(b, scale - bScale);
  }

  public static void add(
      Int128 a,
      Int128 b,
      int aScale,
      int bScale,
      int precision,
      int scale,
      DecimalScratch scratch,
      Int128 result,
      NullFlag nullFlag) {
    int commonScale = Math.max(aScale, bScale);
    result.set(a);
    scratch.second.set(b);
    if (result.scaleUp(commonScale - aScale)
        && scratch.second.scaleUp(commonScale - bScale)
        && result.add(scratch.second)) {
      roundToScale(result, commonScale, precision, scale, nullFlag);
    } else {
      roundToScale(
          toBigDecimal(a, aScale).add(toBigDecimal(b, bScale)), precision, scale, result, nullFlag);
    }
  }

  public static long subtract(long a, long b, int aScale, int bScale, int precision, int scale) {
    return scaleUp(a, scale - aScale) - scaleUp(b, scale - bScale);
  }

  public static void subtract(
      Int128 a,
      Int128 b,
      int aScale,
      int bScale,
      int precision,
      int scale,
      DecimalScratch scratch,
      Int128 result,
      NullFlag nullFlag) {
    scratch.first.set(b);
    scratch.first.negate();
    add(a, scratch.first, aScale, bScale, precision, scale, scratch, result, nullFlag);
  }

  public static long multiply(long a, long b, int aScale, int bScale, int precision, int scale) {
    return a * b;
  }

  public static void multiply(
      Int128 a,
      Int128 b,
      int aScale,
      int bScale,
      int precision,
      int scale,
      Int128 result,
      NullFlag nullFlag) {
    result.set(a);
    if (result.multiply(b)) {
      roundToScale(result, aScale + bScale, precision, scale, nullFlag);
    } else {
      roundToScale(
          toBigDecimal(a, aScale).multiply(toBigDecimal(b, bScale)),
          precision,
          scale,
          result,
          nullFlag);
    }
  }

  /** Multiplies two decimals of at most 18 digits. The product always fits into 128 bits. */
  public static void multiply(
      long a,
      long b,
      int aScale,
      int bScale,
      int precision,
      int scale,
      Int128 result,
      NullFlag nullFlag) {
    result.setProduct(a, b);
    roundToScale(result, aScale + bScale, precision, scale, nullFlag);
  }

  public static void divide(
      Int128 a,
      Int128 b,
      int aScale,
      int bScale,
      int precision,
      int scale,
      Int128 result,
      NullFlag nullFlag) {
    if (b.isZero()) {
      nullFlag.isNull = true;
      return;
    }
    int extraDigits = scale - aScale + bScale;
    result.set(a);
    if (extraDigits >= 0
        && extraDigits <= DataType.MAX_DECIMAL_PRECISION
        && result.scaleUp(extraDigits)) {
      result.divideRounded(b.high, b.low);
      setNullIfTooLarge(result, precision, nullFlag);
    } else {
      roundToScale(
          toBigDecimal(a, aScale).divide(toBigDecimal(b, bScale), scale, RoundingMode.HALF_UP),
          precision,
          scale,
          result,
          nullFlag);
    }
  }

  public static void remainder(
      Int128 a,
      Int128 b,
      int aScale,
      int bScale,
      int precision,
      int scale,
      DecimalScratch scratch,
      Int128 result,
      NullFlag nullFlag) {
    if (b.isZero()) {
      nullFlag.isNull = true;
      return;
    }
    int commonScale = Math.max(aScale, bScale);
    result.set(a);
    scratch.second.set(b);
    if (result.scaleUp(commonScale - aScale) && scratch.second.scaleUp(commonScale - bScale)) {
      result.remainder(scratch.second, scratch.first);
      roundToScale(result, commonScale, precision, scale, nullFlag);
    } else {
      roundToScale(
          toBigDecimal(a, aScale).remainder(toBigDecimal(b, bScale)),
          precision,
          scale,
          result,
          nullFlag);
    }
  }

  /** Computes the SQL function pmod as {@code (a % b + b) % b}. The result is NULL if b is 0. */
  public static void positiveRemainder(
      Int128 a,
      Int128 b,
      int aScale,
      int bScale,
      int precision,
      int scale,
      DecimalScratch scratch,
      Int128 result,
      NullFlag nullFlag) {
    if (b.isZero()) {
      nullFlag.isNull = true;
      return;
    }
    int commonScale = Math.max(aScale, bScale);
    result.set(a);
    scratch.second.set(b);
    if (result.scaleUp(commonScale - aScale) && scratch.second.scaleUp(commonScale - bScale)) {
      result.remainder(scratch.second, scratch.first);
      if (result.add(scratch.second)) {
        result.remainder(scratch.second, scratch.first);
        roundToScale(result, commonScale, precision, scale, nullFlag);
        return;
      }
    }
    BigDecimal divisor = toBigDecimal(b, bScale);
    roundToScale(
        toBigDecimal(a, aScale).remainder(divisor).add(divisor).remainder(divisor),
        precision,
        scale,
        result,
        nullFlag);
  }

  public static long negate(long a) {
    return -a;
  }

  public static void negate(Int128 a, Int128 result) {
    result.set(a);
    result.negate();
  }

  private static BigDecimal toBigDecimal(Int128 value, int scale) {
    return new BigDecimal(value.toBigInteger(), scale);
  }

  /**
   * Rounds a value in place from the scale {@code fromScale} to {@code scale}. The result is NULL
   * if the rounded value has more than {@code precision} digits.
   */
  static void roundToScale(
      Int128 value, int fromScale, int precision, int scale, NullFlag nullFlag) {
    if (fromScale > scale) {
      value.scaleDown(fromScale - scale);
    } else if (!value.scaleUp(scale - fromScale)) {
      nullFlag.isNull = true;
      return;
    }
    setNullIfTooLarge(value, precision, nullFlag);
  }

  private static void roundToScale(
      BigDecimal value, int precision, int scale, Int128 result, NullFlag nullFlag) {
    BigDecimal rounded = value.setScale(scale, RoundingMode.HALF_UP);
    if (rounded.precision() > precision) {
      nullFlag.isNull = true;
    } else {
      result.set(rounded.unscaledValue());
    }
  }

  private static void setNullIfTooLarge(Int128 value, int precision, NullFlag nullFlag) {
    if (!value.fitsPrecision(precision)) {
      nullFlag.isNull = true;
    }
  }
}
