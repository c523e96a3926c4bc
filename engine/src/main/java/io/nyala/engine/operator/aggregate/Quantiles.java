package io.nyala.engine.operator.aggregate;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Computes quantiles from the values of one group and their frequencies. The array of values has a
 * sorted part, followed by an unsorted tail of recently added values.
 *
 * <p>There are two modes. In exact mode, every distinct value is kept. In approximate mode, at most
 * {@code maxBins} values (bins) are kept, and the values that are closest to each other are merged
 * into one bin to stay within that limit (Ben-Haim and Tom-Tov, "A Streaming Parallel Decision Tree
 * Algorithm", 2010). The result is exact as long as the number of distinct values does not exceed
 * the number of bins.
 */
final class Quantiles {
  /** The value of {@code maxBins} that selects exact mode. */
  static final int EXACT = 0;

  private static final int HEADER_BYTES = 3 * Integer.BYTES;
  private static final int ENTRY_BYTES = Double.BYTES + Long.BYTES;
  private static final int INITIAL_CAPACITY = 8;

  private final double[] requestedFractions;
  private final int maxBins;
  private double[] values = new double[INITIAL_CAPACITY];

  /**
   * For each element of {@link #values}, the number of input values that the element represents.
   */
  private long[] counts = new long[INITIAL_CAPACITY];

  private int size;

  /** Length of the sorted part of {@link #values}. The unsorted tail starts at this index. */
  private int sortedCount;

  /**
   * Creates an object without values.
   *
   * @param requestedFractions the requested quantiles, from 0 to 1
   * @param maxBins largest number of values to keep, or {@link #EXACT}
   */
  Quantiles(double[] requestedFractions, int maxBins) {
    this.requestedFractions = requestedFractions;
    this.maxBins = maxBins;
  }

  /** Deserializes an object from the output of {@link #write}. */
  static Quantiles read(byte[] data, int start, int length) {
    ByteBuffer buffer = ByteBuffer.wrap(data, start, length);
    double[] fractions = new double[buffer.getInt()];
    for (int i = 0; i < fractions.length; i++) {
      fractions[i] = buffer.getDouble();
    }
    Quantiles result = new Quantiles(fractions, buffer.getInt());
    int size = buffer.getInt();
    for (int i = 0; i < size; i++) {
      result.add(buffer.getDouble(), buffer.getLong());
    }
    return result;
  }

  double[] requestedFractions() {
    return requestedFractions;
  }

  void add(double value, long count) {
    if (size == values.length) {
      compact();
      if (size > values.length / 2) {
        int capacity = Math.addExact(size, size);
        values = Arrays.copyOf(values, capacity);
        counts = Arrays.copyOf(counts, capacity);
      }
    }
    values[size] = value;
    counts[size++] = count;
  }

  void merge(Quantiles other) {
    for (int i = 0; i < other.size; i++) {
      add(other.values[i], other.counts[i]);
    }
  }

  /**
   * Sorts the values, combines equal ones, and then combines the nearest ones until at most {@code
   * maxBins} values remain.
   */
  private void compact() {
    if (sortedCount < size) {
      sortTail();
      mergeTail();
    }
    if (maxBins != EXACT && size > maxBins) {
      mergeNearestValues();
    }
    sortedCount = size;
  }

  private void sortTail() {
    boolean equalCounts = true;
    for (int i = sortedCount; i < size; i++) {
      equalCounts &= counts[i] == counts[sortedCount];
    }
    if (equalCounts) {
      Arrays.sort(values, sortedCount, size);
      return;
    }
    int tail = size - sortedCount;
    Integer[] order = new Integer[tail];
    Arrays.setAll(order, i -> sortedCount + i);
    Arrays.sort(order, (a, b) -> Double.compare(values[a], values[b]));
    double[] tailValues = new double[tail];
    long[] tailCounts = new long[tail];
    for (int i = 0; i < tail; i++) {
      tailValues[i] = values[order[i]];
      tailCounts[i] = counts[order[i]];
    }
    System.arraycopy(tailValues, 0, values, sortedCount, tail);
    System.arraycopy(tailCounts, 0, counts, sortedCount, tail);
  }

  /**
   * Merges the tail into the sorted part, and combines equal values. The tail must have been sorted
   * by {@link #sortTail}.
   */
  private void mergeTail() {
    double[] mergedValues = new double[values.length];
    long[] mergedCounts = new long[values.length];
    int outputSize = 0;
    int left = 0;
    int right = sortedCount;
    while (left < sortedCount || right < size) {
      boolean takeLeft =
          right == size || left < sortedCount && Double.compare(values[left], values[right]) <= 0;
      int from = takeLeft ? left++ : right++;
      if (outputSize > 0 && isSameValue(mergedValues[outputSize - 1], values[from])) {
        mergedCounts[outputSize - 1] += counts[from];
      } else {
        mergedValues[outputSize] = values[from];
        mergedCounts[outputSize++] = counts[from];
      }
    }
    values = mergedValues;
    counts = mergedCounts;
    size = outputSize;
  }

  /**
   * Combines neighboring values until at most {@code maxBins} remain, starting with the closest
   * pairs. In one pass a value is combined with at most one neighbor, so that a dense region does
   * not collapse into a single bin.
   */
  private void mergeNearestValues() {
    while (size > maxBins) {
      int mergesLeft = size - maxBins;
      double[] sortedGaps = new double[size - 1];
      for (int i = 0; i < sortedGaps.length; i++) {
        sortedGaps[i] = values[i + 1] - values[i];
      }
      Arrays.sort(sortedGaps);
      double maxGapToMerge = sortedGaps[mergesLeft - 1];
      int outputSize = 0;
      for (int i = 0; i < size; outputSize++) {
        // A gap can be NaN. Double.compare orders NaN as the sort did, so each pass merges a pair.
        boolean mergesPair =
            mergesLeft > 0
                && i + 1 < size
                && Double.compare(values[i + 1] - values[i], maxGapToMerge) <= 0;
        long weight = counts[i];
        double value = values[i];
        if (mergesPair) {
          weight += counts[i + 1];
          value = (values[i] * counts[i] + values[i + 1] * counts[i + 1]) / weight;
          mergesLeft--;
        }
        values[outputSize] = value;
        counts[outputSize] = weight;
        i += mergesPair ? 2 : 1;
      }
      size = outputSize;
    }
  }

  private static boolean isSameValue(double one, double other) {
    return one == other || (Double.isNaN(one) && Double.isNaN(other));
  }

  private long totalCount() {
    long total = 0;
    for (int i = 0; i < size; i++) {
      total += counts[i];
    }
    return total;
  }

  /**
   * Returns the value at position fraction · (n − 1) among all n values in sorted order. If that
   * position is not a whole number, interpolates linearly between the two neighboring values.
   */
  double interpolatedQuantile(double fraction) {
    compact();
    double position = fraction * (totalCount() - 1);
    double lower = Math.floor(position);
    double higher = Math.ceil(position);
    double lowerValue = valueAtSortedPosition((long) lower);
    if (lower == higher) {
      return lowerValue;
    }
    double higherValue = valueAtSortedPosition((long) higher);
    return lowerValue == higherValue
        ? lowerValue
        : (higher - position) * lowerValue + (position - lower) * higherValue;
  }

  /** Returns the value at position ceil(fraction · (n − 1)) among all n values in sorted order. */
  double discreteQuantile(double fraction) {
    compact();
    return valueAtSortedPosition((long) Math.ceil(fraction * (totalCount() - 1)));
  }

  private double valueAtSortedPosition(long position) {
    long cumulativeCount = 0;
    int i = 0;
    while (i < size - 1 && cumulativeCount + counts[i] <= position) {
      cumulativeCount += counts[i++];
    }
    return values[i];
  }

  /**
   * Returns the quantile as Hive computes it from a histogram. Finds the first bin at which the
   * cumulative count reaches the given fraction of the total count, and interpolates between that
   * bin and the previous bin.
   */
  double histogramQuantile(double fraction) {
    compact();
    double targetCount = fraction * totalCount();
    long cumulativeCount = 0;
    for (int i = 0; i < size; i++) {
      if (cumulativeCount + counts[i] >= targetCount) {
        return i == 0
            ? values[0]
            : values[i - 1]
                + (targetCount - cumulativeCount) * (values[i] - values[i - 1]) / counts[i];
      }
      cumulativeCount += counts[i];
    }
    return values[size - 1];
  }

  int serializedBytes() {
    compact();
    return Math.addExact(
        HEADER_BYTES + Double.BYTES * requestedFractions.length,
        Math.multiplyExact(size, ENTRY_BYTES));
  }

  /**
   * Serializes this object into {@code target}, starting at index {@code start}. The output has
   * {@link #serializedBytes()} bytes.
   */
  void write(byte[] target, int start) {
    compact();
    ByteBuffer buffer = ByteBuffer.wrap(target, start, target.length - start);
    buffer.putInt(requestedFractions.length);
    for (double fraction : requestedFractions) {
      buffer.putDouble(fraction);
    }
    buffer.putInt(maxBins).putInt(size);
    for (int i = 0; i < size; i++) {
      buffer.putDouble(values[i]).putLong(counts[i]);
    }
  }

  /** Returns the heap bytes that this object takes. */
  long heapBytes() {
    return 64L + (long) ENTRY_BYTES * values.length;
  }
}
