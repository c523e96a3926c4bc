package io.nyala.storage.format;

import io.nyala.semantics.value.DecimalDigits;
import io.nyala.semantics.value.Int128;
import org.apache.hadoop.hive.common.type.HiveDecimal;
import org.apache.hadoop.hive.serde2.io.HiveDecimalWritable;

/**
 * Converts decimals between {@link HiveDecimalWritable} and a 128-bit unscaled value that is held
 * in two longs (high and low). The conversions allocate no objects. Not thread-safe.
 */
public final class Decimal128Converter {

  /**
   * Maximum number of decimal digits that one multiplication appends during rescaling. 10^18 is the
   * largest power of ten that fits in a long.
   */
  private static final int MAX_DIGITS_PER_STEP = 18;

  private final long[] scratchLongs = new long[HiveDecimal.SCRATCH_LONGS_LEN];
  private final byte[] bytes = new byte[HiveDecimal.SCRATCH_BUFFER_LEN_BIG_INTEGER_BYTES];

  /**
   * Rescales a decimal to {@code scale}, and stores its unscaled value in {@code high[row]} and
   * {@code low[row]}. The value's own scale must not exceed {@code scale}.
   */
  public void toInt128(HiveDecimalWritable value, int scale, long[] high, long[] low, int row) {
    int length = value.bigIntegerBytes(scratchLongs, bytes);
    long top = bytes[0] < 0 ? -1 : 0;
    long bottom = top;
    for (int i = 0; i < length; i++) {
      top = top << 8 | bottom >>> 56;
      bottom = bottom << 8 | bytes[i] & 0xff;
    }
    int missingDigits = scale - value.scale();
    while (missingDigits > 0) {
      int step = Math.min(missingDigits, MAX_DIGITS_PER_STEP);
      long factor = DecimalDigits.powerOfTen(step);
      top = top * factor + Int128.unsignedMultiplyHigh(bottom, factor);
      bottom *= factor;
      missingDigits -= step;
    }
    high[row] = top;
    low[row] = bottom;
  }

  /**
   * Sets {@code target} to the decimal that has the given scale and the unscaled value in {@code
   * high} and {@code low}.
   */
  public void fromInt128(long high, long low, int scale, HiveDecimalWritable target) {
    for (int i = 0; i < 8; i++) {
      bytes[i] = (byte) (high >> (56 - 8 * i));
      bytes[8 + i] = (byte) (low >> (56 - 8 * i));
    }
    target.setFromBigIntegerBytesAndScale(bytes, 0, 16, scale);
  }
}
