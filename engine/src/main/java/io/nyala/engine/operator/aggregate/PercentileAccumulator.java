package io.nyala.engine.operator.aggregate;

import io.nyala.engine.column.DecodedColumn;
import io.nyala.semantics.vector.FlatVectorBuilder;
import io.nyala.semantics.vector.VectorView;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.plan.AggregateCall;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.DoubleVector;
import io.nyala.spi.vector.FlatVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.Vector;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Computes PERCENTILE over integers, and PERCENTILE_CONT, PERCENTILE_DISC and PERCENTILE_APPROX
 * over doubles. The second argument is the requested percentile as a fraction, such as 0.5 for the
 * median. PERCENTILE_APPROX takes the number of histogram bins as an optional third argument. The
 * partial result is a serialized {@link Quantiles} object; it is NULL for a group without values.
 */
final class PercentileAccumulator implements Accumulator {
  /** How the result is computed from the values. */
  enum QuantileMethod {
    /** Interpolates between the two neighboring values: PERCENTILE and PERCENTILE_CONT. */
    INTERPOLATED,
    /** Returns one of the input values: PERCENTILE_DISC. */
    DISCRETE,
    /** Estimates the result from a histogram: PERCENTILE_APPROX. */
    APPROXIMATE
  }

  /** Default number of bins of PERCENTILE_APPROX, as in Hive. */
  private static final int DEFAULT_BINS = 10_000;

  private static final int MAX_BINS = 1_000_000;

  private final QuantileMethod method;
  private final String functionName;

  /**
   * Whether the second argument is an array of fractions, in which case the result is also an
   * array.
   */
  private final boolean hasArrayOfFractions;

  private @Nullable Quantiles[] quantilesByGroup = new Quantiles[1];
  private long totalQuantilesBytes;
  private long largestGroupBytes;

  PercentileAccumulator(QuantileMethod method, AggregateCall call) {
    this.method = method;
    this.functionName = call.function();
    this.hasArrayOfFractions = call.type().isNested();
  }

  @Override
  public void ensureGroupCount(int count) {
    if (count > quantilesByGroup.length) {
      quantilesByGroup =
          Arrays.copyOf(quantilesByGroup, Math.max(count, quantilesByGroup.length * 2));
    }
  }

  @Override
  public void add(int[] rowGroups, int count, DecodedColumn[] arguments) {
    DecodedColumn column = arguments[0];
    DecodedColumn fractions = arguments[1];
    for (int i = 0; i < count; i++) {
      if (!column.isNull(i) && !fractions.isNull(i)) {
        int group = rowGroups[i];
        Quantiles quantiles = quantilesByGroup[group];
        if (quantiles == null) {
          double[] requestedFractions = readFractions(fractions.base(), fractions.basePosition(i));
          quantiles = new Quantiles(requestedFractions, readBinCount(arguments, i));
          quantilesByGroup[group] = quantiles;
          totalQuantilesBytes += quantiles.heapBytes();
        }
        long before = quantiles.heapBytes();
        quantiles.add(readAsDouble(column, column.basePosition(i)), 1);
        recordGrowth(quantiles, before);
      }
    }
  }

  /**
   * Reads the requested percentiles (one fraction or an array of fractions) at the given position.
   * Throws an error if a fraction is NULL or out of range.
   */
  private double[] readFractions(FlatVector base, int position) {
    if (!hasArrayOfFractions) {
      return new double[] {requireValidFraction(((DoubleVector) base).values()[position])};
    }
    VectorView view = VectorView.of(base);
    double[] requestedFractions = new double[view.length(position)];
    for (int i = 0; i < requestedFractions.length; i++) {
      int element = view.start(position) + i;
      requestedFractions[i] =
          requireValidFraction(
              view.child(0).isNull(element) ? Double.NaN : view.child(0).getDouble(element));
    }
    return requestedFractions;
  }

  private static double readAsDouble(DecodedColumn column, int position) {
    return column.base() instanceof LongVector longs
        ? (double) longs.values()[position]
        : ((DoubleVector) column.base()).values()[position];
  }

  private double requireValidFraction(double fraction) {
    boolean excludesBounds = method == QuantileMethod.APPROXIMATE;
    boolean isValid =
        excludesBounds ? fraction > 0 && fraction < 1 : fraction >= 0 && fraction <= 1;
    if (!isValid) {
      throw new NyalaException(
          ErrorCode.SEMANTIC_ERROR,
          functionName
              + " requires a percentile "
              + (excludesBounds ? "strictly between 0 and 1" : "from 0 to 1")
              + ", but the given value is "
              + fraction);
    }
    return fraction;
  }

  private int readBinCount(DecodedColumn[] arguments, int row) {
    if (method != QuantileMethod.APPROXIMATE) {
      return Quantiles.EXACT;
    }
    if (arguments.length < 3 || arguments[2].isNull(row)) {
      return DEFAULT_BINS;
    }
    long bins = ((LongVector) arguments[2].base()).values()[arguments[2].basePosition(row)];
    if (bins < 2 || bins > MAX_BINS) {
      throw new NyalaException(
          ErrorCode.SEMANTIC_ERROR,
          functionName
              + " requires the number of histogram bins (the third argument) to be from 2 to "
              + MAX_BINS
              + ", but the given value is "
              + bins);
    }
    return (int) bins;
  }

  private void recordGrowth(Quantiles quantiles, long before) {
    long after = quantiles.heapBytes();
    totalQuantilesBytes += after - before;
    largestGroupBytes = Math.max(largestGroupBytes, after);
  }

  @Override
  public void merge(int[] rowGroups, int count, DecodedColumn[] state) {
    BytesVector vector = (BytesVector) state[0].base();
    for (int i = 0; i < count; i++) {
      if (!state[0].isNull(i)) {
        int p = state[0].basePosition(i);
        Quantiles other = Quantiles.read(vector.data(), vector.starts()[p], vector.lengths()[p]);
        Quantiles existing = quantilesByGroup[rowGroups[i]];
        if (existing == null) {
          quantilesByGroup[rowGroups[i]] = other;
          recordGrowth(other, 0);
        } else {
          long before = existing.heapBytes();
          existing.merge(other);
          recordGrowth(existing, before);
        }
      }
    }
  }

  @Override
  public Vector[] partialResults(int from, int count) {
    int[] starts = new int[count];
    int[] lengths = new int[count];
    boolean[] nulls = new boolean[count];
    int total = 0;
    for (int i = 0; i < count; i++) {
      Quantiles quantiles = quantilesByGroup[from + i];
      nulls[i] = quantiles == null;
      starts[i] = total;
      lengths[i] = quantiles == null ? 0 : quantiles.serializedBytes();
      total = Math.addExact(total, lengths[i]);
    }
    byte[] data = new byte[total];
    for (int i = 0; i < count; i++) {
      Quantiles quantiles = quantilesByGroup[from + i];
      if (quantiles != null) {
        quantiles.write(data, starts[i]);
      }
    }
    return new Vector[] {new BytesVector(count, nulls, data, starts, lengths)};
  }

  @Override
  public Vector finalResults(int from, int count) {
    FlatVectorBuilder result =
        new FlatVectorBuilder(
            hasArrayOfFractions ? new DataType.ArrayType(DataType.DOUBLE) : DataType.DOUBLE, count);
    for (int i = 0; i < count; i++) {
      Quantiles quantiles = quantilesByGroup[from + i];
      if (quantiles == null) {
        result.setNull(i);
      } else if (hasArrayOfFractions) {
        result.begin(i);
        for (double fraction : quantiles.requestedFractions()) {
          result.child(0).setDouble(result.child(0).add(), quantileAt(quantiles, fraction));
        }
        result.end(i);
      } else {
        result.setDouble(i, quantileAt(quantiles, quantiles.requestedFractions()[0]));
      }
    }
    return result.build();
  }

  private double quantileAt(Quantiles quantiles, double fraction) {
    return switch (method) {
      case INTERPOLATED -> quantiles.interpolatedQuantile(fraction);
      case DISCRETE -> quantiles.discreteQuantile(fraction);
      case APPROXIMATE -> quantiles.histogramQuantile(fraction);
    };
  }

  /**
   * Returns an upper bound for the additional heap bytes. The bound assumes that the largest group
   * doubles its capacity. The old and the new arrays of that group then exist at the same time, and
   * sorting needs additional temporary arrays.
   */
  @Override
  public long growthBytes(DecodedColumn[] arguments, int groupCount, int count) {
    long serialized = 0;
    if (arguments[0].base() instanceof BytesVector states) {
      for (int i = 0; i < count; i++) {
        serialized += arguments[0].isNull(i) ? 0 : states.lengths()[arguments[0].basePosition(i)];
      }
    }
    return 3 * largestGroupBytes + 4 * serialized + 256L * count + 8L * (groupCount + count);
  }

  /** Returns the heap bytes that this accumulator holds for all groups. */
  @Override
  public long heapBytes() {
    return totalQuantilesBytes + 8L * quantilesByGroup.length;
  }
}
