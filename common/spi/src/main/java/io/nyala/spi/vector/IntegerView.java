package io.nyala.spi.vector;

import org.jspecify.annotations.Nullable;

/**
 * Lets filters test the integers of a column in the form in which they are stored. A cached column
 * is thus decoded only for the rows that pass all filters. The integers of a timestamp column are
 * its seconds. NULL passes no test.
 *
 * @param differences the values minus {@code base}
 * @param min a lower bound of the values
 * @param max an upper bound of the values
 * @param nulls one flag for each element of {@code differences}; null if no value is NULL
 * @param from the index in {@code differences} of position 0
 * @param ids the position of each row; null if row {@code r} has position {@code r}
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record IntegerView(
    CompactLongArray differences,
    long base,
    long min,
    long max,
    boolean @Nullable [] nulls,
    int from,
    int @Nullable [] ids)
    implements UndecodedValues {
  /** A bitmap filter tests the first rows of a batch, this many, to estimate its selectivity. */
  private static final int SAMPLE_ROWS = 64;

  /** The positions of the rows of a constant. Nothing writes to this array. */
  private static final int[] CONSTANT_IDS = new int[VectorBatch.DEFAULT_SIZE];

  /**
   * Returns a view of a column of the kind LONG or TIMESTAMP. Loads a lazy column unless it has a
   * {@linkplain LazyVector#undecodedIntegers view of its own}.
   */
  public static IntegerView of(Vector column) {
    if (column instanceof LazyVector lazy) {
      IntegerView undecoded = lazy.undecodedIntegers();
      return undecoded == null ? of(lazy.load()) : undecoded;
    }
    if (column instanceof DictionaryVector dictionary) {
      return of(dictionary.dictionary(), dictionary.ids());
    }
    if (column instanceof ConstantVector constant) {
      int size = constant.size();
      return of(constant.value(), size <= CONSTANT_IDS.length ? CONSTANT_IDS : new int[size]);
    }
    return of((FlatVector) column, null);
  }

  private static IntegerView of(FlatVector vector, int @Nullable [] ids) {
    long[] values =
        vector instanceof TimestampVector times ? times.seconds() : ((LongVector) vector).values();
    boolean hasOneValue = vector.size() == 1;
    return new IntegerView(
        new CompactLongArray.InLongs(values),
        0,
        hasOneValue ? values[0] : Long.MIN_VALUE,
        hasOneValue ? values[0] : Long.MAX_VALUE,
        vector.nulls(),
        0,
        ids);
  }

  /** Returns a view whose row {@code i} is the row {@code rows[i]}. It may keep the array. */
  public IntegerView select(int[] rows) {
    int[] positions = rows;
    if (ids != null) {
      positions = new int[rows.length];
      for (int i = 0; i < rows.length; i++) {
        positions[i] = ids[rows[i]];
      }
    }
    return new IntegerView(differences, base, min, max, nulls, from, positions);
  }

  /**
   * Keeps the rows whose value is at least {@code low} and at most {@code high}.
   *
   * @param rows the rows to check; the kept rows are moved to the front, in the same order
   * @return the number of kept rows
   */
  public int retainBetween(long low, long high, int[] rows, int count) {
    if (low > high || high < min || low > max) {
      return 0;
    }
    return retainNonNull(
        rows,
        low <= min && max <= high
            ? count
            : differences.retainInRange(from, ids, base - low, high - low, rows, count));
  }

  /**
   * Like {@link #retainBetween}, but a value {@code v} also needs the bit {@code v - low} of the
   * bitmap. The bitmap must reach the bit of {@code high}, and later bits must be 0.
   */
  public int retainInBitmap(long low, long high, long[] bitmap, int[] rows, int count) {
    if (low > high || high < min || low > max) {
      return 0;
    }
    // The values of a sorted column are close together, and often fall into a gap of the bitmap.
    int word = (int) ((Math.max(min, low) - low) >>> 6);
    int lastWord = (int) ((Math.min(max, high) - low) >>> 6);
    if (lastWord - word < count / 8) {
      while (word <= lastWord && bitmap[word] == 0) {
        word++;
      }
    }
    if (word > lastWord) {
      return 0;
    }
    long shift = base - low;
    boolean testsAllRows =
        ids == null && count > 2 * SAMPLE_ROWS && Selection.isEveryRow(rows, count);
    return retainNonNull(
        rows,
        testsAllRows && matchesRarely(shift, bitmap)
            ? differences.findInBitmap(from, shift, bitmap, rows, count)
            : differences.retainInBitmap(from, ids, shift, bitmap, rows, count));
  }

  private boolean matchesRarely(long shift, long[] bitmap) {
    return differences.findInBitmap(from, shift, bitmap, new int[SAMPLE_ROWS], SAMPLE_ROWS)
        <= SAMPLE_ROWS / 8;
  }

  private int retainNonNull(int[] rows, int count) {
    if (nulls == null) {
      return count;
    }
    int kept = 0;
    for (int i = 0; i < count; i++) {
      int row = rows[i];
      rows[kept] = row;
      kept += nulls[from + (ids == null ? row : ids[row])] ? 0 : 1;
    }
    return kept;
  }
}
