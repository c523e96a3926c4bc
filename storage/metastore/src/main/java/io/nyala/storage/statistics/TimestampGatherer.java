package io.nyala.storage.statistics;

import io.nyala.spi.type.TimestampValue;
import io.nyala.spi.vector.FlatVector;
import io.nyala.spi.vector.TimestampVector;

/** Gathers statistics of timestamps. Hive's statistics store whole seconds only. */
final class TimestampGatherer extends ColumnGatherer {
  private long minimum = Long.MAX_VALUE;
  private long maximum = Long.MIN_VALUE;

  TimestampGatherer(int histogramSketchAccuracy) {
    super(histogramSketchAccuracy);
  }

  /** Adds the values at the first {@code count} positions to the statistics. */
  @Override
  void gather(FlatVector vector, int[] positions, int count) {
    long[] seconds = ((TimestampVector) vector).seconds();
    QuantileSketch quantiles = histogram;
    for (int i = 0; i < count; i++) {
      long value = seconds[positions[i]];
      minimum = Math.min(minimum, value);
      maximum = Math.max(maximum, value);
      addDistinctLong(value);
      if (quantiles != null) {
        quantiles.add((float) value);
      }
    }
  }

  @Override
  ColumnSummary summary(long rows) {
    return nonNullCount() == 0
        ? summary(rows, null, null)
        : summary(rows, new TimestampValue(minimum, 0), new TimestampValue(maximum, 0));
  }
}
