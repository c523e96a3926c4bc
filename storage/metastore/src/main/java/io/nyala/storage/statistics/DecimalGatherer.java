package io.nyala.storage.statistics;

import io.nyala.semantics.value.Int128;
import io.nyala.spi.vector.Decimal128Vector;
import io.nyala.spi.vector.FlatVector;
import io.nyala.spi.vector.LongVector;
import java.math.BigDecimal;
import java.math.BigInteger;
import org.apache.datasketches.kll.KllFloatsSketch;
import org.jspecify.annotations.Nullable;

/**
 * Gathers statistics of 64-bit and 128-bit decimals. The decimals are compared as unscaled
 * integers.
 *
 * <p>To count distinct decimals, Hive converts each decimal to the nearest double, and so does this
 * class. The fast conversion divides the unscaled value by a power of ten. The result is correct
 * only if a double represents both operands exactly. The unscaled value must therefore be at most
 * 2^53 (15 digits always fit), and the scale must be at most 22. Other values are converted with
 * BigDecimal, which is slower.
 */
final class DecimalGatherer extends ColumnGatherer {
  private static final long MAX_EXACT_DOUBLE_INTEGER = 1L << 53;

  /** 10^22 is the largest power of ten that a double represents exactly. */
  private static final int MAX_EXACT_SCALE = 22;

  private final int scale;
  private final double tenToTheScale;

  // The smallest and the largest unscaled value, each as the high and low half of 128 bits.
  private long minHighBits = Long.MAX_VALUE;
  private long minLowBits = -1;
  private long maxHighBits = Long.MIN_VALUE;
  private long maxLowBits;

  DecimalGatherer(int histogramSketchAccuracy, int scale) {
    super(histogramSketchAccuracy);
    this.scale = scale;
    this.tenToTheScale = Math.pow(10, scale);
  }

  @Override
  void gather(FlatVector vector, int[] positions, int count) {
    if (vector instanceof LongVector longs) {
      gatherLongs(longs.values(), positions, count);
      return;
    }
    Decimal128Vector wide = (Decimal128Vector) vector;
    for (int i = 0; i < count; i++) {
      int position = positions[i];
      updateMinAndMax(wide.high()[position], wide.low()[position]);
      double value = nearestDouble(wide.high()[position], wide.low()[position]);
      addDistinctDouble(value);
      if (histogram != null) {
        histogram.update((float) value);
      }
    }
  }

  private void gatherLongs(long[] values, int[] positions, int count) {
    long smallest = Long.MAX_VALUE;
    long largest = Long.MIN_VALUE;
    for (int i = 0; i < count; i++) {
      long value = values[positions[i]];
      smallest = Math.min(smallest, value);
      largest = Math.max(largest, value);
    }
    for (long value : withFewerRepeats(values, positions, count, smallest, largest)) {
      addDistinctDouble(nearestDouble(value >> 63, value));
    }
    KllFloatsSketch quantiles = histogram;
    for (int i = 0; quantiles != null && i < count; i++) {
      long value = values[positions[i]];
      quantiles.update((float) nearestDouble(value >> 63, value));
    }
    if (count > 0) {
      updateMinAndMax(smallest >> 63, smallest);
      updateMinAndMax(largest >> 63, largest);
    }
  }

  private void updateMinAndMax(long high, long low) {
    if (Int128.compare(high, low, minHighBits, minLowBits) < 0) {
      minHighBits = high;
      minLowBits = low;
    }
    if (Int128.compare(high, low, maxHighBits, maxLowBits) > 0) {
      maxHighBits = high;
      maxLowBits = low;
    }
  }

  private double nearestDouble(long high, long low) {
    boolean exact =
        high == low >> 63
            && low <= MAX_EXACT_DOUBLE_INTEGER
            && low >= -MAX_EXACT_DOUBLE_INTEGER
            && scale <= MAX_EXACT_SCALE;
    return exact ? low / tenToTheScale : toBigDecimal(high, low).doubleValue();
  }

  private BigDecimal toBigDecimal(long high, long low) {
    BigInteger unscaled =
        high == low >> 63 ? BigInteger.valueOf(low) : Int128.toBigInteger(high, low);
    return new BigDecimal(unscaled, scale);
  }

  @Override
  ColumnSummary summary(long rows) {
    @Nullable BigDecimal low = nonNullCount() == 0 ? null : toBigDecimal(minHighBits, minLowBits);
    @Nullable BigDecimal high = nonNullCount() == 0 ? null : toBigDecimal(maxHighBits, maxLowBits);
    return summary(rows, low, high);
  }
}
