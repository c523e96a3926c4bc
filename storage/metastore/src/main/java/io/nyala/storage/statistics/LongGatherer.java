package io.nyala.storage.statistics;

import io.nyala.spi.vector.FlatVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.TimestampVector;
import java.util.function.LongFunction;
import org.apache.datasketches.kll.KllFloatsSketch;

/** Gathers statistics of integers, of dates in days, and of timestamps in whole seconds. */
final class LongGatherer extends ColumnGatherer {
  private final long histogramMultiplier;
  private final LongFunction<Object> toBound;
  private long minimum = Long.MAX_VALUE;
  private long maximum = Long.MIN_VALUE;

  /**
   * Creates a gatherer.
   *
   * @param histogramMultiplier the factor by which a value is multiplied for the histogram; 86,400
   *     for dates, which the histogram stores in seconds
   * @param toBound converts the smallest and the largest value for {@link ColumnSummary}
   */
  LongGatherer(
      int histogramSketchAccuracy, long histogramMultiplier, LongFunction<Object> toBound) {
    super(histogramSketchAccuracy);
    this.toBound = toBound;
    this.histogramMultiplier = histogramMultiplier;
  }

  /** Adds the values at the first {@code count} positions to the statistics. */
  @Override
  void gather(FlatVector vector, int[] positions, int count) {
    long[] values =
        vector instanceof TimestampVector times ? times.seconds() : ((LongVector) vector).values();
    long smallest = Long.MAX_VALUE;
    long largest = Long.MIN_VALUE;
    for (int i = 0; i < count; i++) {
      long value = values[positions[i]];
      smallest = Math.min(smallest, value);
      largest = Math.max(largest, value);
    }
    for (long value : withFewerRepeats(values, positions, count, smallest, largest)) {
      addDistinctLong(value);
    }
    minimum = Math.min(minimum, smallest);
    maximum = Math.max(maximum, largest);
    KllFloatsSketch quantiles = histogram;
    if (quantiles != null) {
      for (int i = 0; i < count; i++) {
        quantiles.update((float) (values[positions[i]] * histogramMultiplier));
      }
    }
  }

  @Override
  ColumnSummary summary(long rows) {
    return nonNullCount() == 0
        ? summary(rows, null, null)
        : summary(rows, toBound.apply(minimum), toBound.apply(maximum));
  }
}
