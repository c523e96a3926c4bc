package io.nyala.storage.statistics;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Estimates quantiles of numbers with a KLL sketch (Karnin, Lang, Liberty, "Optimal quantile
 * approximation in streams", 2016). The serialized form is the same as for the KLL float sketch of
 * Apache DataSketches. Hive 4 stores the histogram of a column in that form.
 *
 * <p>The sketch keeps a sample of the values, called items, in several levels. An item of level i
 * stands for 2^i values. When a level is full, every second item is promoted to the next level and
 * the remaining items are dropped.
 *
 * <p>The parameter k is the capacity of the top level. With Hive's default k of 200, an estimated
 * rank is off by at most 1.3 % of the number of values, with a probability of 99 %. Not
 * thread-safe.
 */
public final class QuantileSketch {
  /** Hive's default for k, the capacity of the top level. A larger k is more accurate. */
  public static final int DEFAULT_K = 200;

  private static final int MIN_TOP_LEVEL_CAPACITY = 8;
  private static final int MAX_TOP_LEVEL_CAPACITY = 65_535;
  private static final int MIN_LEVEL_CAPACITY = 8;
  private static final int MAX_LEVELS = 60;

  // Values for the header of the serialized form, which DataSketches calls the preamble.
  private static final int KLL_FAMILY_ID = 15;
  private static final int SHORT_PREAMBLE_INTS = 2;
  private static final int LONG_PREAMBLE_INTS = 5;
  private static final int EMPTY_FLAG = 1;
  private static final int SINGLE_ITEM_FLAG = 4;

  private final int k;
  private float[][] levels = {new float[MIN_LEVEL_CAPACITY]};
  private int[] levelSizes = new int[1];
  private int retainedItems;

  /**
   * Sum of the capacities of all levels. A level is compacted when the sketch holds this many
   * items.
   */
  private int totalCapacity;

  private long valueCount;
  private float minimum = Float.POSITIVE_INFINITY;
  private float maximum = Float.NEGATIVE_INFINITY;

  /**
   * State of the pseudo-random generator that decides which half of a level is promoted. The seed
   * is fixed, so that equal input gives equal sketches.
   */
  private long randomState = 0x9e3779b97f4a7c15L;

  /**
   * Creates an empty sketch.
   *
   * @param k capacity of the top level, from 8 to 65,535
   */
  public QuantileSketch(int k) {
    if (k < MIN_TOP_LEVEL_CAPACITY || k > MAX_TOP_LEVEL_CAPACITY) {
      throw new IllegalArgumentException(
          "the quantile sketch parameter k must be between "
              + MIN_TOP_LEVEL_CAPACITY
              + " and "
              + MAX_TOP_LEVEL_CAPACITY
              + ", but is "
              + k);
    }
    this.k = k;
    this.totalCapacity = totalCapacityFor(1);
  }

  /** Returns the number of values added. */
  public long valueCount() {
    return valueCount;
  }

  /** Adds a value. NaN is ignored. */
  public void add(float value) {
    if (Float.isNaN(value)) {
      return;
    }
    minimum = Math.min(minimum, value);
    maximum = Math.max(maximum, value);
    valueCount++;
    append(0, value);
    if (retainedItems >= totalCapacity) {
      compactLowestFullLevel();
    }
  }

  private void append(int level, float value) {
    if (levelSizes[level] == levels[level].length) {
      levels[level] = Arrays.copyOf(levels[level], 2 * levelSizes[level]);
    }
    levels[level][levelSizes[level]++] = value;
    retainedItems++;
  }

  private int totalCapacityFor(int levelCount) {
    int sum = 0;
    for (int level = 0; level < levelCount; level++) {
      sum += levelCapacity(level, levelCount);
    }
    return sum;
  }

  /**
   * Returns the capacity of a level. The top level holds k items. Each lower level holds two thirds
   * as many as the level above it, rounded half up, but at least {@link #MIN_LEVEL_CAPACITY}.
   */
  private int levelCapacity(int level, int levelCount) {
    double exact = k * Math.pow(2.0 / 3, levelCount - level - 1);
    return Math.max(MIN_LEVEL_CAPACITY, (int) Math.floor(exact + 0.5));
  }

  /** Compacts the lowest full level by promoting every second item. */
  private void compactLowestFullLevel() {
    int level = 0;
    while (levelSizes[level] < levelCapacity(level, levelSizes.length)) {
      level++;
    }
    if (level == levelSizes.length - 1) {
      addLevel();
    }
    float[] items = levels[level];
    int size = levelSizes[level];
    Arrays.sort(items, 0, size);
    int keptItems = size & 1; // With an odd number of items, the smallest stays on this level.
    // One step of a 64-bit linear congruential generator.
    randomState = randomState * 6_364_136_223_846_793_005L + 1_442_695_040_888_963_407L;
    int first = keptItems + (int) (randomState >>> 63);
    levelSizes[level] = keptItems;
    retainedItems -= size - keptItems;
    for (int i = first; i < size; i += 2) {
      append(level + 1, items[i]);
    }
  }

  private void addLevel() {
    levels = Arrays.copyOf(levels, levels.length + 1);
    levels[levels.length - 1] = new float[MIN_LEVEL_CAPACITY];
    levelSizes = Arrays.copyOf(levelSizes, levels.length);
    totalCapacity = totalCapacityFor(levels.length);
  }

  /**
   * Returns a new sketch that covers the values of both sketches. Returns null if the two sketches
   * have different values of k.
   */
  public @Nullable QuantileSketch merge(QuantileSketch other) {
    if (k != other.k) {
      return null;
    }
    QuantileSketch merged = new QuantileSketch(k);
    merged.addAll(this);
    merged.addAll(other);
    while (merged.retainedItems >= merged.totalCapacity) {
      merged.compactLowestFullLevel();
    }
    return merged;
  }

  private void addAll(QuantileSketch other) {
    while (levels.length < other.levels.length) {
      addLevel();
    }
    for (int level = 0; level < other.levels.length; level++) {
      for (int i = 0; i < other.levelSizes[level]; i++) {
        append(level, other.levels[level][i]);
      }
    }
    valueCount += other.valueCount;
    minimum = Math.min(minimum, other.minimum);
    maximum = Math.max(maximum, other.maximum);
  }

  /**
   * Returns the boundaries of {@code bucketCount} equal-frequency buckets: the minimum, {@code
   * bucketCount} - 1 quantiles, and the maximum. Returns an empty array if the sketch is empty.
   */
  public double[] bucketBoundaries(int bucketCount) {
    if (valueCount == 0) {
      return new double[0];
    }
    long[] items = sortedItemsWithLevels();
    double[] quantiles = new double[bucketCount + 1];
    quantiles[0] = minimum;
    quantiles[bucketCount] = maximum;
    long cumulativeWeight = 0;
    int next = 1;
    for (long item : items) {
      cumulativeWeight += 1L << (item & 0x3f);
      while (next < bucketCount && cumulativeWeight >= (double) next * valueCount / bucketCount) {
        quantiles[next++] = valueOfPackedItem(item);
      }
    }
    return quantiles;
  }

  /**
   * Returns all items in ascending order, each packed into a long. The lowest 6 bits hold the
   * item's level. The higher bits hold the float value, transformed so that it sorts correctly as
   * an integer.
   */
  private long[] sortedItemsWithLevels() {
    long[] items = new long[retainedItems];
    int at = 0;
    for (int level = 0; level < levels.length; level++) {
      for (int i = 0; i < levelSizes[level]; i++) {
        int bits = Float.floatToIntBits(levels[level][i]);
        items[at++] = (long) (bits ^ ((bits >> 31) & Integer.MAX_VALUE)) << 6 | level;
      }
    }
    Arrays.sort(items);
    return items;
  }

  private static double valueOfPackedItem(long item) {
    int bits = (int) (item >> 6);
    return Float.intBitsToFloat(bits ^ ((bits >> 31) & Integer.MAX_VALUE));
  }

  /**
   * Serializes the sketch in the compact, little-endian form that DataSketches uses for its KLL
   * float sketch.
   */
  public byte[] encode() {
    int bytes =
        valueCount == 0 ? 8 : valueCount == 1 ? 12 : 28 + 4 * levels.length + 4 * retainedItems;
    ByteBuffer out = ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
    out.put((byte) (valueCount <= 1 ? SHORT_PREAMBLE_INTS : LONG_PREAMBLE_INTS));
    out.put((byte) (valueCount == 1 ? 2 : 1));
    out.put((byte) KLL_FAMILY_ID);
    out.put((byte) (valueCount == 0 ? EMPTY_FLAG : valueCount == 1 ? SINGLE_ITEM_FLAG : 0));
    out.putShort((short) k).put((byte) MIN_LEVEL_CAPACITY).put((byte) 0);
    if (valueCount == 1) {
      out.putFloat(minimum);
    } else if (valueCount > 1) {
      out.putLong(valueCount).putShort((short) k).put((byte) levels.length).put((byte) 0);
      int start = totalCapacity - retainedItems;
      for (int size : levelSizes) {
        out.putInt(start);
        start += size;
      }
      out.putFloat(minimum).putFloat(maximum);
      for (int level = 0; level < levels.length; level++) {
        // DataSketches merges the levels without sorting them.
        float[] items = Arrays.copyOf(levels[level], levelSizes[level]);
        Arrays.sort(items);
        for (float item : items) {
          out.putFloat(item);
        }
      }
    }
    return out.array();
  }

  /** Decodes a sketch. Returns null if the bytes are not a valid sketch. */
  public static @Nullable QuantileSketch decode(byte @Nullable [] bytes) {
    if (bytes == null || bytes.length < 8 || bytes[2] != KLL_FAMILY_ID) {
      return null;
    }
    ByteBuffer in = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    int flags = in.get(3);
    int k = in.getShort(4) & 0xffff;
    if (k < MIN_TOP_LEVEL_CAPACITY || in.get(6) != MIN_LEVEL_CAPACITY) {
      return null;
    }
    QuantileSketch sketch = new QuantileSketch(k);
    try {
      in.position(8);
      if ((flags & SINGLE_ITEM_FLAG) != 0) {
        sketch.add(in.getFloat());
      } else if ((flags & EMPTY_FLAG) == 0 && !sketch.tryReadLevels(in)) {
        return null;
      }
      return sketch;
    } catch (BufferUnderflowException e) {
      return null;
    }
  }

  private boolean tryReadLevels(ByteBuffer in) {
    valueCount = in.getLong();
    in.getShort();
    int levelCount = in.get();
    in.get();
    if (levelCount < 1 || levelCount > MAX_LEVELS) {
      return false;
    }
    while (levels.length < levelCount) {
      addLevel();
    }
    int[] starts = new int[levelCount + 1];
    for (int level = 0; level < levelCount; level++) {
      starts[level] = in.getInt();
    }
    starts[levelCount] = totalCapacity;
    minimum = in.getFloat();
    maximum = in.getFloat();
    long weight = 0;
    for (int level = 0; level < levelCount; level++) {
      int size = starts[level + 1] - starts[level];
      if (size < 0 || size > in.remaining() / Float.BYTES) {
        return false;
      }
      for (int i = 0; i < size; i++) {
        append(level, in.getFloat());
      }
      weight += (long) size << level;
    }
    return weight == valueCount;
  }

  /** Returns the heap size of the sketch, in bytes. */
  long retainedBytes() {
    long bytes = 96;
    for (float[] level : levels) {
      bytes += 24 + 4L * level.length;
    }
    return bytes;
  }
}
