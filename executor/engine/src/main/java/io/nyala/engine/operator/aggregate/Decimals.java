package io.nyala.engine.operator.aggregate;

import io.nyala.semantics.value.DecimalDigits;
import io.nyala.semantics.value.Int128;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;

/**
 * Provides the 128-bit integer arithmetic for SUM and AVG over decimals. Each number is passed as
 * two longs: {@code high} holds the upper 64 bits, and {@code low} the lower 64 bits.
 */
final class Decimals {
  private Decimals() {}

  /**
   * Multiplies the 128-bit number by 10^shift, divides the product by {@code divisor}, and rounds
   * half away from zero. Writes the upper 64 bits of the quotient into {@code result[0]} and the
   * lower 64 bits into {@code result[1]}.
   *
   * @return false if the result has more than {@code precision} digits
   */
  static boolean divide(
      long high, long low, int shift, long divisor, int precision, long[] result) {
    // Fast path: the value fits into a long even after it is multiplied by up to 10^4.
    boolean isSmall =
        high == low >> 63 && low > Long.MIN_VALUE / 20_000 && low < Long.MAX_VALUE / 20_000;
    if (isSmall && shift >= 0 && shift <= 4) {
      long scaled = low * DecimalDigits.powerOfTen(shift);
      long quotient = scaled / divisor;
      long remainder = Math.abs(scaled % divisor);
      if (remainder >= divisor - remainder) {
        quotient += low < 0 ? -1 : 1;
      }
      result[0] = quotient >> 63;
      result[1] = quotient;
    } else {
      BigInteger value = Int128.toBigInteger(high, low);
      BigInteger quotient =
          new BigDecimal(value)
              .scaleByPowerOfTen(shift)
              .divide(BigDecimal.valueOf(divisor), 0, RoundingMode.HALF_UP)
              .toBigInteger();
      if (quotient.bitLength() > 127) {
        return false;
      }
      result[0] = quotient.shiftRight(64).longValue();
      result[1] = quotient.longValue();
    }
    return Int128.fitsPrecision(result[0], result[1], precision);
  }
}
