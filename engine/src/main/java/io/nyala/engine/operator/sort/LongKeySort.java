package io.nyala.engine.operator.sort;

import io.nyala.spi.session.CancellationToken;
import org.jspecify.annotations.Nullable;

/**
 * A stable sort of an array of {@code long} sort keys. A parallel array of row numbers is reordered
 * together with the keys. Large inputs are sorted by radix sort, starting with the least
 * significant byte; bytes that are equal in all keys are skipped. Small inputs are sorted by merge
 * sort.
 */
public final class LongKeySort {
  /** Minimum input size for radix sort. Merge sort is faster for smaller inputs. */
  private static final int MIN_RADIX_SORT_COUNT = 1024;

  private static final int INITIAL_RUN_LENGTH = 16;
  private static final int BYTE_MASK = 0xff;

  /** Number of keys that are processed between two checks for cancellation. */
  private static final int CANCELLATION_CHECK_INTERVAL = 1 << 16;

  /** Compares two rows whose sort keys are equal. */
  @FunctionalInterface
  interface RowComparison {
    int compare(int leftRow, int rightRow);
  }

  private final long[] sortKeys;
  private final int[] rowNumbers;
  private final long[] scratchKeys;
  private final int[] scratchRows;
  private final CancellationToken cancellation;

  /**
   * Prepares to sort both arrays in place. The sort needs as much additional memory as the two
   * arrays occupy.
   */
  public LongKeySort(long[] sortKeys, int[] rowNumbers, CancellationToken cancellation) {
    this.sortKeys = sortKeys;
    this.rowNumbers = rowNumbers;
    this.scratchKeys = new long[rowNumbers.length];
    this.scratchRows = new int[rowNumbers.length];
    this.cancellation = cancellation;
  }

  /**
   * Returns a scratch array that has the same length as the array of sort keys. The caller may use
   * the scratch array between two sorts; each sort overwrites its contents.
   */
  long[] scratchKeys() {
    return scratchKeys;
  }

  /** Sorts all rows by their keys. */
  public void sort() {
    sort(0, rowNumbers.length);
  }

  /**
   * Sorts the rows between index {@code from} (inclusive) and index {@code end} (exclusive) by
   * their keys.
   */
  void sort(int from, int end) {
    if (end - from < MIN_RADIX_SORT_COUNT) {
      sort(from, end, null);
    } else {
      radixSort(from, end);
    }
  }

  private void radixSort(int from, int end) {
    long varyingBits = 0;
    boolean inOrder = true;
    for (int i = from + 1; i < end; i++) {
      varyingBits |= sortKeys[i] ^ sortKeys[from];
      inOrder &= sortKeys[i - 1] <= sortKeys[i];
    }
    long[] source = sortKeys;
    int[] sourceRows = rowNumbers;
    long[] target = scratchKeys;
    int[] targetRows = scratchRows;
    for (int shift = 0; shift < Long.SIZE && !inOrder; shift += Byte.SIZE) {
      if ((varyingBits >>> shift & BYTE_MASK) == 0) {
        continue;
      }
      distributeByByte(source, sourceRows, target, targetRows, from, end, shift);
      long[] swap = source;
      source = target;
      target = swap;
      int[] swapRows = sourceRows;
      sourceRows = targetRows;
      targetRows = swapRows;
    }
    if (source != sortKeys) {
      System.arraycopy(source, from, sortKeys, from, end - from);
      System.arraycopy(sourceRows, from, rowNumbers, from, end - from);
    }
  }

  private void distributeByByte(
      long[] source,
      int[] sourceRows,
      long[] target,
      int[] targetRows,
      int from,
      int end,
      int shift) {
    // flips the sign bit in the top byte, so that negative numbers come first
    int sign = shift + Byte.SIZE == Long.SIZE ? 1 << Byte.SIZE - 1 : 0;
    int[] bucketStarts = new int[BYTE_MASK + 2];
    for (int i = from; i < end; i++) {
      bucketStarts[((int) (source[i] >>> shift) & BYTE_MASK ^ sign) + 1]++;
    }
    bucketStarts[0] = from;
    for (int i = 1; i < bucketStarts.length; i++) {
      bucketStarts[i] += bucketStarts[i - 1];
    }
    for (int next = from; next < end; next += CANCELLATION_CHECK_INTERVAL) {
      cancellation.check();
      int stop = Math.min(end - next, CANCELLATION_CHECK_INTERVAL) + next;
      for (int i = next; i < stop; i++) {
        int targetIndex = bucketStarts[(int) (source[i] >>> shift) & BYTE_MASK ^ sign]++;
        target[targetIndex] = source[i];
        targetRows[targetIndex] = sourceRows[i];
      }
    }
  }

  /**
   * Sorts the range {@code from} (inclusive) to {@code end} (exclusive) with merge sort. Rows with
   * equal keys are ordered by {@code tieBreaker}, if it is not null. Each sort key is moved
   * together with its row number, so the merge reads both arrays sequentially. Looking keys up by
   * row number would need random access.
   */
  void sort(int from, int end, @Nullable RowComparison tieBreaker) {
    for (int first = from; first < end; first += INITIAL_RUN_LENGTH) {
      if ((first - from & CANCELLATION_CHECK_INTERVAL - 1) == 0) {
        cancellation.check();
      }
      insertionSort(first, Math.min(end, first + INITIAL_RUN_LENGTH), tieBreaker);
    }
    long[] source = sortKeys;
    int[] sourceRows = rowNumbers;
    long[] target = scratchKeys;
    int[] targetRows = scratchRows;
    for (long width = INITIAL_RUN_LENGTH; width < end - from; width *= 2) {
      for (long first = from; first < end; first += 2 * width) {
        int middle = (int) Math.min(end, first + width);
        int last = (int) Math.min(end, first + 2 * width);
        merge(source, sourceRows, target, targetRows, (int) first, middle, last, tieBreaker);
      }
      long[] swap = source;
      source = target;
      target = swap;
      int[] swapRows = sourceRows;
      sourceRows = targetRows;
      targetRows = swapRows;
    }
    if (source != sortKeys) {
      System.arraycopy(source, from, sortKeys, from, end - from);
      System.arraycopy(sourceRows, from, rowNumbers, from, end - from);
    }
  }

  private static boolean areInOrder(
      long left, int leftRow, long right, int rightRow, @Nullable RowComparison tieBreaker) {
    return left != right
        ? left < right
        : tieBreaker == null || tieBreaker.compare(leftRow, rightRow) <= 0;
  }

  private void insertionSort(int from, int end, @Nullable RowComparison tieBreaker) {
    for (int i = from + 1; i < end; i++) {
      long number = sortKeys[i];
      int row = rowNumbers[i];
      int at = i;
      while (at > from
          && !areInOrder(sortKeys[at - 1], rowNumbers[at - 1], number, row, tieBreaker)) {
        sortKeys[at] = sortKeys[at - 1];
        rowNumbers[at] = rowNumbers[at - 1];
        at--;
      }
      sortKeys[at] = number;
      rowNumbers[at] = row;
    }
  }

  private void merge(
      long[] source,
      int[] sourceRows,
      long[] target,
      int[] targetRows,
      int from,
      int middle,
      int end,
      @Nullable RowComparison tieBreaker) {
    int left = from;
    int right = middle;
    for (int at = from; at < end; at++) {
      if ((at & CANCELLATION_CHECK_INTERVAL - 1) == 0) {
        cancellation.check();
      }
      boolean takeLeft =
          left < middle
              && (right >= end
                  || areInOrder(
                      source[left],
                      sourceRows[left],
                      source[right],
                      sourceRows[right],
                      tieBreaker));
      int next = takeLeft ? left++ : right++;
      target[at] = source[next];
      targetRows[at] = sourceRows[next];
    }
  }
}
