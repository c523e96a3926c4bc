package io.nyala.storage.statistics;

import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.type.TimestampValue;
import io.nyala.spi.vector.FlatVector;
import org.apache.datasketches.kll.KllFloatsSketch;
import org.apache.hive.common.util.Murmur3;
import org.jspecify.annotations.Nullable;

/**
 * Gathers the statistics of one column, batch by batch. Each kind of column type has a subclass,
 * which loops over the non-NULL values. Distinct values are counted with a HyperLogLog sketch that
 * uses Hive's hash function. Not thread-safe.
 */
abstract class ColumnGatherer {
  /** Base-2 logarithm of the number of slots in {@link #recentValues}. */
  private static final int RECENT_VALUES_INDEX_BITS = 6;

  /** Estimated heap size of a gatherer without its sketches. */
  private static final long FIXED_HEAP_BYTES = 160 + (8L << RECENT_VALUES_INDEX_BITS);

  final DistinctSketch distinctSketch = new DistinctSketch();
  final @Nullable KllFloatsSketch histogram;

  /**
   * A small cache of the values that were recently added to {@link #distinctSketch}. The hash of a
   * value determines the only slot in which the value can be stored. Most columns repeat values,
   * and a value that is found here need not be added to the sketch again.
   */
  private final long[] recentValues = new long[1 << RECENT_VALUES_INDEX_BITS];

  private boolean hasSeenZero;
  private long nonNullCount;

  /**
   * Creates a gatherer.
   *
   * @param histogramSketchAccuracy the parameter k of the {@link KllFloatsSketch} (a larger k is
   *     more accurate and takes more memory), or 0 for no histogram
   */
  ColumnGatherer(int histogramSketchAccuracy) {
    this.histogram =
        histogramSketchAccuracy == 0
            ? null
            : KllFloatsSketch.newHeapInstance(histogramSketchAccuracy);
  }

  /** Creates the gatherer for a type. Returns null if Hive keeps no statistics for the type. */
  static @Nullable ColumnGatherer of(DataType type, int histogramSketchAccuracy) {
    return switch (type.kind()) {
      case BOOLEAN -> new BooleanGatherer();
      case TINYINT, SMALLINT, INT, BIGINT ->
          new LongGatherer(histogramSketchAccuracy, 1, Long::valueOf);
      case DATE -> new LongGatherer(histogramSketchAccuracy, 86_400, Long::valueOf);
      case FLOAT, DOUBLE -> new DoubleGatherer(histogramSketchAccuracy);
      case DECIMAL -> new DecimalGatherer(histogramSketchAccuracy, ((DecimalType) type).scale());
      case TIMESTAMP, TIMESTAMPLOCALTZ ->
          new LongGatherer(histogramSketchAccuracy, 1, seconds -> new TimestampValue(seconds, 0));
      case CHAR, VARCHAR, STRING -> new BytesGatherer(true);
      case BINARY -> new BytesGatherer(false);
      case VOID, INTERVAL_YEAR_MONTH, INTERVAL_DAY_TIME, ARRAY, MAP, STRUCT, UNION, UNSUPPORTED ->
          null;
    };
  }

  /**
   * Adds the non-NULL values at the first {@code count} positions: counts them, and passes them to
   * {@link #gather}.
   */
  final void add(FlatVector values, int[] positions, int count) {
    nonNullCount += count;
    gather(values, positions, count);
  }

  /**
   * Updates the type-specific statistics with the given values.
   *
   * @param positions the first {@code count} elements are indexes into {@code values}, one for each
   *     row that is not NULL; an index may occur several times
   */
  abstract void gather(FlatVector values, int[] positions, int count);

  /**
   * Returns the statistics gathered so far.
   *
   * @param rows number of all rows, including those with NULL
   */
  abstract ColumnSummary summary(long rows);

  /**
   * Returns a summary with the row, NULL and distinct counts, both sketches, and the given minimum
   * and maximum.
   */
  final ColumnSummary summary(long rows, @Nullable Object low, @Nullable Object high) {
    return new ColumnSummary(
        rows,
        rows - nonNullCount,
        distinctSketch.estimate(),
        distinctSketch,
        histogram,
        low,
        high,
        0,
        0,
        0);
  }

  final long nonNullCount() {
    return nonNullCount;
  }

  /**
   * Returns the values at the given positions, in any order. Leaves out repeats if the values lie
   * close together, so that fewer values must be hashed.
   */
  static long[] withFewerRepeats(
      long[] values, int[] positions, int count, long smallest, long largest) {
    long range = largest - smallest;
    if (range < 0 || range >= 8L * count) {
      long[] all = new long[count];
      for (int i = 0; i < count; i++) {
        all[i] = values[positions[i]];
      }
      return all;
    }
    long[] bitmap = new long[(int) (range / Long.SIZE) + 1];
    for (int i = 0; i < count; i++) {
      long offset = values[positions[i]] - smallest;
      bitmap[(int) (offset >>> 6)] |= 1L << offset;
    }
    int remaining = 0;
    for (long word : bitmap) {
      remaining += Long.bitCount(word);
    }
    long[] distinct = new long[remaining];
    for (int i = 0; i < bitmap.length; i++) {
      for (long word = bitmap[i]; word != 0; word &= word - 1) {
        distinct[--remaining] = smallest + (long) i * Long.SIZE + Long.numberOfTrailingZeros(word);
      }
    }
    return distinct;
  }

  final void addDistinctLong(long value) {
    // A dense sketch has seen far more values than the cache holds.
    if (distinctSketch.isDense() || addToRecentValuesIfAbsent(value)) {
      distinctSketch.addHash(Murmur3.hash64(value));
    }
  }

  final void addDistinctDouble(double value) {
    addDistinctLong(Double.doubleToLongBits(value));
  }

  /**
   * Adds a value to {@link #recentValues} and returns true if the cache did not contain the value
   * yet. Empty slots contain 0, so the flag {@code hasSeenZero} distinguishes the value 0 from an
   * empty slot.
   */
  final boolean addToRecentValuesIfAbsent(long value) {
    int slot = (int) ((value * 0x9e3779b97f4a7c15L) >>> (Long.SIZE - RECENT_VALUES_INDEX_BITS));
    if (recentValues[slot] == value && (value != 0 || hasSeenZero)) {
      return false;
    }
    recentValues[slot] = value;
    hasSeenZero |= value == 0;
    return true;
  }

  long retainedBytes() {
    return FIXED_HEAP_BYTES
        + distinctSketch.retainedBytes()
        + (histogram == null
            ? 0
            : (long) Float.BYTES * (histogram.getK() + histogram.getNumRetained()));
  }
}
