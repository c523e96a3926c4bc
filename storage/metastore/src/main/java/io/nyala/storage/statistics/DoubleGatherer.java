package io.nyala.storage.statistics;

import io.nyala.spi.vector.DoubleVector;
import io.nyala.spi.vector.FlatVector;
import org.apache.datasketches.kll.KllFloatsSketch;

/** Gathers statistics of floating-point numbers. */
final class DoubleGatherer extends ColumnGatherer {
  private double minimum = Double.POSITIVE_INFINITY;
  private double maximum = Double.NEGATIVE_INFINITY;

  DoubleGatherer(int histogramSketchAccuracy) {
    super(histogramSketchAccuracy);
  }

  /** Adds the values at the first {@code count} positions to the statistics. */
  @Override
  void gather(FlatVector vector, int[] positions, int count) {
    double[] values = ((DoubleVector) vector).values();
    KllFloatsSketch quantiles = histogram;
    for (int i = 0; i < count; i++) {
      double value = values[positions[i]];
      addDistinctDouble(value);
      if (value < minimum) {
        minimum = value;
      }
      if (value > maximum) {
        maximum = value;
      }
      if (quantiles != null) {
        quantiles.update((float) value);
      }
    }
  }

  /**
   * Returns the summary. Omits the minimum and maximum if either is infinite, because the
   * relational databases behind the metastore cannot store infinity.
   */
  @Override
  ColumnSummary summary(long rows) {
    boolean bounded = !Double.isInfinite(minimum) && !Double.isInfinite(maximum);
    return bounded ? summary(rows, minimum, maximum) : summary(rows, null, null);
  }
}
