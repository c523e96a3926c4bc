package io.nyala.storage.parquet;

import io.nyala.semantics.value.Int128;
import io.nyala.spi.vector.Decimal128Vector;
import io.nyala.spi.vector.FlatVector;
import io.nyala.spi.vector.LongVector;

/**
 * Converts a file's decimals to the integer type of a table column. A value with a fraction becomes
 * NULL, as in Hive.
 */
final class DecimalToIntegerConversion {
  private DecimalToIntegerConversion() {}

  /**
   * Converts a vector of decimals.
   *
   * @param max the largest value of the integer type. Values outside the range of that type become
   *     NULL
   */
  static FlatVector convert(FlatVector decimals, int scale, long max) {
    int size = decimals.size();
    boolean[] nulls = ParquetConversions.copyNulls(decimals.nulls(), size);
    long[] values =
        decimals instanceof Decimal128Vector wide
            ? convert128Bit(wide, scale, nulls)
            : convert64Bit((LongVector) decimals, scale, nulls);
    for (int i = 0; i < size; i++) {
      nulls[i] |= values[i] > max || values[i] < -max - 1;
    }
    return new LongVector(size, nulls, values);
  }

  private static long[] convert64Bit(LongVector decimals, int scale, boolean[] nulls) {
    Int128 power = new Int128();
    // Fits into power.low, because a 64-bit decimal has at most 18 digits.
    power.setPowerOfTen(scale);
    long[] values = decimals.values();
    for (int i = 0; i < decimals.size(); i++) {
      nulls[i] |= values[i] % power.low != 0;
      values[i] /= power.low;
    }
    return values;
  }

  private static long[] convert128Bit(Decimal128Vector decimals, int scale, boolean[] nulls) {
    Int128 power = new Int128();
    power.setPowerOfTen(scale);
    Int128 value = new Int128();
    Int128 quotient = new Int128();
    Int128 quotientTimesPower = new Int128();
    long[] values = new long[decimals.size()];
    for (int i = 0; i < values.length; i++) {
      value.set(decimals.high()[i], decimals.low()[i]);
      quotient.set(value);
      quotient.divideTruncated(power.high, power.low);
      values[i] = quotient.low;
      nulls[i] |= !quotient.fitsLong();
      if (!nulls[i]) {
        quotientTimesPower.set(quotient);
        quotientTimesPower.multiply(power);
        nulls[i] = Int128.compare(quotientTimesPower, value) != 0;
      }
    }
    return values;
  }
}
