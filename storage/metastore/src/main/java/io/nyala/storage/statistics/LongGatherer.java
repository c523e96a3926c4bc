package io.nyala.storage.statistics;

import io.nyala.spi.vector.FlatVector;
import io.nyala.spi.vector.LongVector;

/** Gathers statistics of integers, and of dates as days since 1970. */
final class LongGatherer extends ColumnGatherer {
  private final long histogramMultiplier;
  private long minimum = Long.MAX_VALUE;
  private long maximum = Long.MIN_VALUE;

  /**
   * Creates a gatherer.
   *
   * @param histogramMultiplier the factor by which a value is multiplied for the histogram; 86,400
   *     for dates, which the histogram stores in seconds
   */
  LongGatherer(int histogramSketchAccuracy, long histogramMultiplier) {
    super(histogramSketchAccuracy);
    this.histogramMultiplier = histogramMultiplier;
  }

  /** Adds the values at the first {@code count} positions to the statistics. */
  @Override
  void gather(FlatVector vector, int[] positions, int count) {
    long[] values = ((LongVector) vector).values();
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
    QuantileSketch quantiles = histogram;
    if (quantiles != null) {
      for (int i = 0; i < count; i++) {
        quantiles.add((float) (values[positions[i]] * histogramMultiplier));
      }
    }
  }

  @Override
  ColumnSummary summary(long rows) {
    return nonNullCount() == 0 ? summary(rows, null, null) : summary(rows, minimum, maximum);
  }
}
