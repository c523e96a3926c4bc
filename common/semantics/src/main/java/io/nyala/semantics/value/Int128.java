package io.nyala.semantics.value;

import java.math.BigInteger;

/**
 * A mutable 128-bit two's complement integer. It holds the unscaled value of a decimal with up to
 * 38 digits. Operations that can overflow return true if the result fits into 128 bits, and false
 * on overflow. After an overflow, the value is undefined. Only the conversions to and from
 * BigInteger allocate memory.
 */
public final class Int128 {
  private static final int MAX_DECIMAL_EXPONENT = 38;

  /** Maximum number of digits of a long. */
  private static final int MAX_LONG_DIGITS = 19;

  private static final long[] POWERS_OF_TEN_HIGH_BITS = new long[MAX_DECIMAL_EXPONENT + 1];
  private static final long[] POWERS_OF_TEN_LOW_BITS = new long[MAX_DECIMAL_EXPONENT + 1];

  static {
    BigInteger power = BigInteger.ONE;
    for (int i = 0; i <= MAX_DECIMAL_EXPONENT; i++) {
      POWERS_OF_TEN_HIGH_BITS[i] = power.shiftRight(64).longValue();
      POWERS_OF_TEN_LOW_BITS[i] = power.longValue();
      power = power.multiply(BigInteger.TEN);
    }
  }

  /** The upper 64 bits, including the sign bit. */
  public long high;

  /** The lower 64 bits, read as an unsigned number. */
  public long low;

  public void set(long newHigh, long newLow) {
    high = newHigh;
    low = newLow;
  }

  public void set(Int128 other) {
    high = other.high;
    low = other.low;
  }

  /** Sets the value to a long, sign-extended. */
  public void set(long value) {
    high = value >> 63;
    low = value;
  }

  public void set(BigInteger value) {
    high = value.shiftRight(64).longValue();
    low = value.longValue();
  }

  /** Sets the value to 10 to the power of {@code exponent}, which must be between 0 and 38. */
  public void setPowerOfTen(int exponent) {
    high = POWERS_OF_TEN_HIGH_BITS[exponent];
    low = POWERS_OF_TEN_LOW_BITS[exponent];
  }

  public boolean isNegative() {
    return high < 0;
  }

  public boolean isZero() {
    return (high | low) == 0;
  }

  /** Returns whether the value fits a {@code long}. */
  public boolean fitsLong() {
    return high == low >> 63;
  }

  public int signum() {
    return high < 0 ? -1 : (high | low) == 0 ? 0 : 1;
  }

  public static int compare(long aHigh, long aLow, long bHigh, long bLow) {
    int byHigh = Long.compare(aHigh, bHigh);
    return byHigh != 0 ? byHigh : Long.compareUnsigned(aLow, bLow);
  }

  public static int compare(Int128 a, Int128 b) {
    return compare(a.high, a.low, b.high, b.low);
  }

  /** Returns whether the value has at most {@code precision} decimal digits. */
  public boolean fitsPrecision(int precision) {
    return fitsPrecision(high, low, precision);
  }

  public static boolean fitsPrecision(long high, long low, int precision) {
    if (precision >= MAX_LONG_DIGITS && high == low >> 63) {
      return true;
    }
    long h = high;
    long l = low;
    if (h < 0) {
      l = -l;
      h = ~h + (l == 0 ? 1 : 0);
      if (h < 0) {
        return false;
      }
    }
    return h < POWERS_OF_TEN_HIGH_BITS[precision]
        || h == POWERS_OF_TEN_HIGH_BITS[precision]
            && Long.compareUnsigned(l, POWERS_OF_TEN_LOW_BITS[precision]) < 0;
  }

  public void negate() {
    low = -low;
    high = ~high + (low == 0 ? 1 : 0);
  }

  /** Adds a value. Returns whether the sum fits. */
  public boolean add(long otherHigh, long otherLow) {
    long oldHigh = high;
    long sumLow = low + otherLow;
    long carry = Long.compareUnsigned(sumLow, low) < 0 ? 1 : 0;
    low = sumLow;
    high = oldHigh + otherHigh + carry;
    // The sum has overflowed if its sign differs from the signs of both operands.
    return ((oldHigh ^ high) & (otherHigh ^ high)) >= 0;
  }

  public boolean add(Int128 other) {
    return add(other.high, other.low);
  }

  /** Subtracts a value. Returns whether the difference fits. */
  public boolean subtract(Int128 other) {
    long oldHigh = high;
    long borrow = Long.compareUnsigned(low, other.low) < 0 ? 1 : 0;
    long otherHigh = other.high;
    low -= other.low;
    high = oldHigh - otherHigh - borrow;
    // Overflow: the operands have different signs, and the sign of the result differs from that of
    // the first operand.
    return ((oldHigh ^ otherHigh) & (oldHigh ^ high)) >= 0;
  }

  /** Sets the value to the product of two longs, which always fits. */
  public void setProduct(long a, long b) {
    high = Math.multiplyHigh(a, b);
    low = a * b;
  }

  /** Multiplies by a value. Returns whether the product fits. */
  public boolean multiply(long otherHigh, long otherLow) {
    if (fitsLong() && otherHigh == otherLow >> 63) {
      setProduct(low, otherLow);
      return true;
    }
    boolean negative = (high ^ otherHigh) < 0;
    if (high < 0) {
      negate();
    }
    long h = otherHigh;
    long l = otherLow;
    if (h < 0) {
      l = -l;
      h = ~h + (l == 0 ? 1 : 0);
    }
    if (high < 0 || h < 0 || high != 0 && h != 0) {
      return false;
    }
    // At least one factor fits into 64 bits. Below, c is that factor, and a and b are the high and
    // low 64 bits of the other factor.
    long a = high != 0 ? high : h;
    long b = high != 0 ? low : l;
    long c = high != 0 ? l : low;
    long crossHigh = unsignedMultiplyHigh(a, c);
    long cross = a * c;
    long carry = unsignedMultiplyHigh(b, c);
    low = b * c;
    high = cross + carry;
    if (crossHigh != 0 || cross < 0 || carry < 0 || high < 0) {
      return false;
    }
    if (negative) {
      negate();
    }
    return true;
  }

  public boolean multiply(Int128 other) {
    return multiply(other.high, other.low);
  }

  /**
   * Multiplies by 10^exponent; the exponent must not be negative. Returns whether the product fits.
   */
  public boolean scaleUp(int exponent) {
    if (exponent > MAX_DECIMAL_EXPONENT) {
      return high == 0 && low == 0;
    }
    return exponent == 0
        || multiply(POWERS_OF_TEN_HIGH_BITS[exponent], POWERS_OF_TEN_LOW_BITS[exponent]);
  }

  /**
   * Divides by 10^exponent, rounding half away from zero. For an exponent above 38 the result is 0.
   */
  public void scaleDown(int exponent) {
    if (exponent > MAX_DECIMAL_EXPONENT) {
      set(0);
    } else if (exponent > 0) {
      divideRounded(POWERS_OF_TEN_HIGH_BITS[exponent], POWERS_OF_TEN_LOW_BITS[exponent]);
    }
  }

  /** Divides by a value other than zero, rounding half away from zero. */
  public void divideRounded(long divisorHigh, long divisorLow) {
    divide(divisorHigh, divisorLow, true);
  }

  /** Divides by a value other than zero, rounding towards zero. */
  public void divideTruncated(long divisorHigh, long divisorLow) {
    divide(divisorHigh, divisorLow, false);
  }

  private void divide(long divisorHigh, long divisorLow, boolean round) {
    if (fitsLong() && divisorHigh == divisorLow >> 63 && low != Long.MIN_VALUE) {
      long quotient = low / divisorLow;
      if (round) {
        long rest = Math.abs(low - quotient * divisorLow);
        // Round away from zero if the remainder is at least half the divisor. The test is written
        // as a difference so that it cannot overflow.
        if (divisorLow != Long.MIN_VALUE && rest >= Math.abs(divisorLow) - rest) {
          quotient += (low ^ divisorLow) < 0 ? -1 : 1;
        } else if (divisorLow == Long.MIN_VALUE && rest >= 1L << 62) {
          quotient = low < 0 ? 1 : -1;
        }
      }
      set(quotient);
      return;
    }
    boolean negative = (high ^ divisorHigh) < 0;
    if (high < 0) {
      negate();
    }
    long dh = divisorHigh;
    long dl = divisorLow;
    if (dh < 0) {
      dl = -dl;
      dh = ~dh + (dl == 0 ? 1 : 0);
    }
    long restHigh;
    long restLow;
    if (dh == 0) {
      long quotientHigh = Long.divideUnsigned(high, dl);
      long rest = Long.remainderUnsigned(high, dl);
      long quotientLow = divide128By64(rest, low, dl);
      restLow = low - quotientLow * dl;
      restHigh = 0;
      high = quotientHigh;
      low = quotientLow;
    } else {
      // The divisor has more than 64 bits, so the quotient fits into 64 bits. Compute it by binary
      // long division.
      int shift = Long.numberOfLeadingZeros(dh) - Long.numberOfLeadingZeros(high);
      long rh = high;
      long rl = low;
      long quotient = 0;
      for (int i = shift; i >= 0; i--) {
        long sh = i == 0 ? dh : dh << i | dl >>> 64 - i;
        long sl = dl << i;
        quotient <<= 1;
        if (Long.compareUnsigned(rh, sh) > 0 || rh == sh && Long.compareUnsigned(rl, sl) >= 0) {
          long borrow = Long.compareUnsigned(rl, sl) < 0 ? 1 : 0;
          rl -= sl;
          rh = rh - sh - borrow;
          quotient |= 1;
        }
      }
      restHigh = rh;
      restLow = rl;
      high = 0;
      low = quotient;
    }
    if (round) {
      // Round up if remainder ≥ divisor − remainder, that is, if the remainder is at least half the
      // divisor.
      long differenceLow = dl - restLow;
      long differenceHigh = dh - restHigh - (Long.compareUnsigned(dl, restLow) < 0 ? 1 : 0);
      if (Long.compareUnsigned(restHigh, differenceHigh) > 0
          || restHigh == differenceHigh && Long.compareUnsigned(restLow, differenceLow) >= 0) {
        low++;
        if (low == 0) {
          high++;
        }
      }
    }
    if (negative) {
      negate();
    }
  }

  /**
   * Replaces this value with its remainder after division by {@code divisor}. The remainder has the
   * same sign as the original value. The divisor must not be zero. {@code quotient} is scratch
   * space and is overwritten.
   */
  public void remainder(Int128 divisor, Int128 quotient) {
    quotient.set(this);
    quotient.divideTruncated(divisor.high, divisor.low);
    // The remainder is value - quotient * divisor. The magnitude of the product is at most that of
    // the value, so the multiplication cannot overflow.
    quotient.multiply(divisor);
    subtract(quotient);
  }

  public static long unsignedMultiplyHigh(long a, long b) {
    return Math.multiplyHigh(a, b) + (a >> 63 & b) + (b >> 63 & a);
  }

  /**
   * Divides the unsigned 128-bit number with the halves {@code high} and {@code low} by an unsigned
   * divisor. {@code high} must be less than the divisor, so that the quotient fits into 64 bits.
   * The algorithm is {@code divlu} from the book Hacker's Delight.
   */
  private static long divide128By64(long high, long low, long divisor) {
    if (high == 0) {
      return Long.divideUnsigned(low, divisor);
    }
    int shift = Long.numberOfLeadingZeros(divisor);
    long d = divisor << shift;
    long d1 = d >>> 32;
    long d0 = d & 0xFFFFFFFFL;
    long u32 = shift == 0 ? high : high << shift | low >>> 64 - shift;
    long u10 = low << shift;
    long u1 = u10 >>> 32;
    long u0 = u10 & 0xFFFFFFFFL;
    long q1 = Long.divideUnsigned(u32, d1);
    long rest = u32 - q1 * d1;
    while (q1 >>> 32 != 0 || Long.compareUnsigned(q1 * d0, rest << 32 | u1) > 0) {
      q1--;
      rest += d1;
      if (rest >>> 32 != 0) {
        break;
      }
    }
    long u21 = (u32 << 32 | u1) - q1 * d;
    long q0 = Long.divideUnsigned(u21, d1);
    rest = u21 - q0 * d1;
    while (q0 >>> 32 != 0 || Long.compareUnsigned(q0 * d0, rest << 32 | u0) > 0) {
      q0--;
      rest += d1;
      if (rest >>> 32 != 0) {
        break;
      }
    }
    return (q1 << 32) + q0;
  }

  public BigInteger toBigInteger() {
    return toBigInteger(high, low);
  }

  public static BigInteger toBigInteger(long high, long low) {
    BigInteger lowPart = BigInteger.valueOf(low);
    if (low < 0) {
      lowPart = lowPart.add(BigInteger.ONE.shiftLeft(64));
    }
    return BigInteger.valueOf(high).shiftLeft(64).add(lowPart);
  }

  @Override
  public String toString() {
    return toBigInteger().toString();
  }
}
