package io.nyala.engine.operator.join;

import io.nyala.engine.column.ColumnStore;
import io.nyala.engine.column.DecodedColumn;
import io.nyala.engine.column.RowStore;
import io.nyala.engine.operator.join.RangeKeys.Limit;
import io.nyala.engine.operator.sort.LongKeySort;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.type.PhysicalKind;
import io.nyala.spi.vector.VectorBatch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Finds the build rows for a join condition that consists of comparisons such as {@code <} and
 * {@code >=}. The build rows are sorted by one compared column, called the sort column. The
 * candidates of a probe row are a contiguous range of the sorted rows, found by binary search.
 *
 * <p>A comparison with a second column can exclude rows within this range. For example, for {@code
 * probe.x BETWEEN build.low AND build.high}, the rows are sorted by {@code low}. Rows whose {@code
 * high} is less than {@code x} are then excluded. To skip such rows quickly, the index keeps the
 * maximum of the second column for each block of 16, 256, … consecutive rows.
 *
 * <p>The index compares sort prefixes instead of full values. A sort prefix is a 64-bit number that
 * preserves the order of the values, such as the first bytes of a string. Different values can have
 * the same prefix, so some candidates may not match. Immutable.
 */
final class RangeIndex {
  private static final int LOG2_ELEMENTS_PER_BLOCK = 4;
  private static final int ROWS_PER_CANCELLATION_CHECK = 4096;
  private static final int NO_CANDIDATE = -1;

  private final RangeKeys keys;

  /**
   * Whether the prefixes of the sort column are exact, which means that equal prefixes imply equal
   * values. Only with exact prefixes may a strict comparison ({@code <} or {@code >}) skip the
   * build rows that have the same prefix as the probe value.
   */
  private final boolean hasExactSortColumnPrefixes;

  private final boolean hasExactSecondColumnPrefixes;

  /** The prefixes of the sort column, in ascending order. */
  private final long[] sortedPrefixes;

  /** The build row numbers, ordered by the sort column. */
  private final int[] rows;

  /**
   * The block maxima of the second compared column, as one array per level. Level 0 contains that
   * column's sort prefix for each row, in sorted row order. Each higher level contains one maximum
   * for each block of 16 elements of the level below. Empty if there is no second column.
   */
  private final long[][] blockMaxima;

  private RangeIndex(
      RangeKeys keys,
      boolean hasExactSortColumnPrefixes,
      boolean hasExactSecondColumnPrefixes,
      long[] sortedPrefixes,
      int[] rows,
      long[][] blockMaxima) {
    this.keys = keys;
    this.hasExactSortColumnPrefixes = hasExactSortColumnPrefixes;
    this.hasExactSecondColumnPrefixes = hasExactSecondColumnPrefixes;
    this.sortedPrefixes = sortedPrefixes;
    this.rows = rows;
    this.blockMaxima = blockMaxima;
  }

  /** Returns an upper bound for the heap bytes that {@link #of} allocates. */
  static long bytes(int rows) {
    return 40L * rows;
  }

  static RangeIndex of(
      RowStore store, JoinProperties properties, RangeKeys keys, CancellationToken cancellation) {
    ColumnStore first = store.column(keys.limitsOfSortColumn().get(0).buildColumn());
    ColumnStore second =
        keys.limitsOfSecondColumn().isEmpty()
            ? null
            : store.column(keys.limitsOfSecondColumn().get(0).buildColumn());
    int[] rows = new int[store.size()];
    int size = 0;
    for (int row = 0; row < rows.length; row++) {
      rows[size] = row;
      size += first.isNull(row) || (second != null && second.isNull(row)) ? 0 : 1;
    }
    rows = size == rows.length ? rows : Arrays.copyOf(rows, size);
    long[] numbers = computePrefixes(first, rows, cancellation);
    new LongKeySort(numbers, rows, cancellation).sort();
    long[][] maxima = {};
    if (second != null) {
      long[] values = computePrefixes(second, rows, cancellation);
      boolean isLowerLimit = keys.limitsOfSecondColumn().get(0).isLowerLimit();
      for (int i = 0; i < size && !isLowerLimit; i++) {
        // Inverting the bits reverses the order. This turns an upper limit into a lower limit,
        // which the block maxima can check.
        values[i] = ~values[i];
      }
      maxima = computeMaxima(values);
    }
    return new RangeIndex(
        keys,
        hasExactPrefixes(properties, keys.limitsOfSortColumn()),
        hasExactPrefixes(properties, keys.limitsOfSecondColumn()),
        numbers,
        rows,
        maxima);
  }

  private static boolean hasExactPrefixes(JoinProperties properties, List<Limit> limits) {
    return !limits.isEmpty()
        && properties.buildTypes().get(limits.get(0).buildColumn()).physical() == PhysicalKind.LONG;
  }

  private static long[] computePrefixes(
      ColumnStore column, int[] rows, CancellationToken cancellation) {
    long[] byRow = new long[column.size()];
    long[] step = new long[Math.min(column.size(), ROWS_PER_CANCELLATION_CHECK)];
    for (int from = 0; from < byRow.length; from += ROWS_PER_CANCELLATION_CHECK) {
      cancellation.check();
      int count = Math.min(ROWS_PER_CANCELLATION_CHECK, byRow.length - from);
      column.computeSortPrefixes(from, count, step);
      System.arraycopy(step, 0, byRow, from, count);
    }
    long[] numbers = new long[rows.length];
    for (int i = 0; i < rows.length; i++) {
      numbers[i] = byRow[rows[i]];
    }
    return numbers;
  }

  private static long[][] computeMaxima(long[] values) {
    List<long[]> levels = new ArrayList<>(List.of(values));
    long[] below = values;
    while (below.length > 1 << LOG2_ELEMENTS_PER_BLOCK) {
      long[] level = new long[((below.length - 1) >> LOG2_ELEMENTS_PER_BLOCK) + 1];
      Arrays.fill(level, Long.MIN_VALUE);
      for (int i = 0; i < below.length; i++) {
        level[i >> LOG2_ELEMENTS_PER_BLOCK] =
            Math.max(level[i >> LOG2_ELEMENTS_PER_BLOCK], below[i]);
      }
      levels.add(level);
      below = level;
    }
    return levels.toArray(long[][]::new);
  }

  /**
   * The candidate build rows of a batch of probe rows. A candidate is identified by its index in
   * the sorted order; {@link RangeIndex#rowAt} converts that index to a row number.
   */
  final class CandidateRanges {
    private final int[] startIndexes;
    private final int[] endIndexes;

    /**
     * For each probe row, the lower limit (inclusive) for a candidate's prefix in the second
     * column.
     */
    private final long[] secondColumnMinimums;

    private CandidateRanges(VectorBatch batch) {
      int count = batch.size();
      startIndexes = new int[count];
      endIndexes = new int[count];
      secondColumnMinimums = new long[count];
      Arrays.fill(endIndexes, sortedPrefixes.length);
      Arrays.fill(secondColumnMinimums, Long.MIN_VALUE);
      long[] probePrefixes = new long[count];
      for (Limit limit : keys.limitsOfSortColumn()) {
        DecodedColumn column = DecodedColumn.of(batch.column(limit.probeColumn()));
        ColumnStore.computeSortPrefixes(column, count, probePrefixes);
        boolean strict = limit.isStrict() && hasExactSortColumnPrefixes;
        for (int i = 0; i < count; i++) {
          if (column.isNull(i)) {
            endIndexes[i] = 0;
          } else if (limit.isLowerLimit()) {
            startIndexes[i] = Math.max(startIndexes[i], binarySearch(probePrefixes[i], strict));
          } else {
            endIndexes[i] = Math.min(endIndexes[i], binarySearch(probePrefixes[i], !strict));
          }
        }
      }
      for (Limit limit : keys.limitsOfSecondColumn()) {
        DecodedColumn column = DecodedColumn.of(batch.column(limit.probeColumn()));
        ColumnStore.computeSortPrefixes(column, count, probePrefixes);
        boolean strict = limit.isStrict() && hasExactSecondColumnPrefixes;
        for (int i = 0; i < count; i++) {
          long value = limit.isLowerLimit() ? probePrefixes[i] : ~probePrefixes[i];
          if (column.isNull(i) || (strict && value == Long.MAX_VALUE)) {
            endIndexes[i] = 0;
          } else {
            secondColumnMinimums[i] = Math.max(secondColumnMinimums[i], strict ? value + 1 : value);
          }
        }
      }
    }

    /** Returns the index of the first candidate for a probe row, or -1 if there is none. */
    int firstCandidateIndex(int position) {
      return findCandidateFrom(position, startIndexes[position]);
    }

    /**
     * Returns the index of the next candidate for the probe row, or -1 after the last candidate.
     */
    int nextCandidateIndex(int position, int index) {
      return findCandidateFrom(position, index + 1);
    }

    private int findCandidateFrom(int position, int first) {
      int last = endIndexes[position];
      if (blockMaxima.length == 0) {
        return first < last ? first : NO_CANDIDATE;
      }
      long value = secondColumnMinimums[position];
      int index = first;
      while (index < last) {
        // Find the largest block (of 1, 16, 256, … rows) that starts at this index and contains no
        // candidate, and skip it.
        int level = 0;
        while (level < blockMaxima.length
            && (index & ((1 << LOG2_ELEMENTS_PER_BLOCK * level) - 1)) == 0
            && blockMaxima[level][index >> LOG2_ELEMENTS_PER_BLOCK * level] < value) {
          level++;
        }
        if (level == 0) {
          return index;
        }
        index += 1 << LOG2_ELEMENTS_PER_BLOCK * (level - 1);
      }
      return NO_CANDIDATE;
    }
  }

  /**
   * Returns the first index whose prefix is at least {@code probePrefix} or, if {@code above} is
   * true, strictly larger.
   */
  private int binarySearch(long probePrefix, boolean above) {
    int low = 0;
    int high = sortedPrefixes.length;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (sortedPrefixes[middle] < probePrefix
          || (above && sortedPrefixes[middle] == probePrefix)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  CandidateRanges findCandidates(VectorBatch probe) {
    return new CandidateRanges(probe);
  }

  /** Converts a position in the sorted order to the index of that build row in the row store. */
  int rowAt(int index) {
    return rows[index];
  }
}
