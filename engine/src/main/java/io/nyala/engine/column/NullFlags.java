package io.nyala.engine.column;

import io.nyala.spi.vector.VectorSizes;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Records which rows of a column are NULL. No memory is allocated until the first NULL is recorded.
 * Not thread-safe.
 */
final class NullFlags {
  private boolean @Nullable [] @Nullable [] pages;
  private long heapBytes;

  boolean hasNulls() {
    return pages != null;
  }

  boolean isNullAt(int row) {
    boolean[] @Nullable [] currentPages = pages;
    if (currentPages == null) {
      return false;
    }
    int page = row >>> LongPages.PAGE_SHIFT;
    return page < currentPages.length
        && currentPages[page] != null
        && currentPages[page][row & LongPages.OFFSET_MASK];
  }

  void markNull(int row) {
    int page = row >>> LongPages.PAGE_SHIFT;
    boolean[] @Nullable [] currentPages = pages;
    if (currentPages == null) {
      currentPages = new boolean[page + 1][];
    } else if (page >= currentPages.length) {
      currentPages = Arrays.copyOf(currentPages, Math.max(page + 1, currentPages.length * 2));
    }
    boolean[] flags = currentPages[page];
    if (flags == null) {
      flags = new boolean[LongPages.PAGE_LENGTH];
      currentPages[page] = flags;
      heapBytes += VectorSizes.of(flags);
    }
    flags[row & LongPages.OFFSET_MASK] = true;
    pages = currentPages;
  }

  void clearNull(int row) {
    int page = row >>> LongPages.PAGE_SHIFT;
    boolean[] @Nullable [] currentPages = pages;
    if (currentPages != null && page < currentPages.length && currentPages[page] != null) {
      currentPages[page][row & LongPages.OFFSET_MASK] = false;
    }
  }

  /**
   * Returns the NULL flags of the given rows, or {@code null} if none of the rows is NULL. A row
   * number of -1 counts as NULL.
   *
   * @param mayHaveMissingRows whether {@code rows} may contain the row number -1
   */
  boolean @Nullable [] gather(int[] rows, int count, boolean mayHaveMissingRows) {
    if (pages == null && !mayHaveMissingRows) {
      return null;
    }
    boolean[] flags = new boolean[count];
    boolean found = false;
    for (int i = 0; i < count; i++) {
      int row = rows[i];
      boolean isNull = row < 0 || isNullAt(row);
      flags[i] = isNull;
      found |= isNull;
    }
    return found ? flags : null;
  }

  long heapBytes() {
    return heapBytes;
  }

  /**
   * Returns an upper bound for the additional bytes of heap that {@link #markNull} takes for row
   * numbers below {@code rows}.
   */
  long growthBytes(int rows) {
    long pageCount = pages == null ? 0 : pages.length;
    long needed = ((long) rows + LongPages.PAGE_LENGTH - 1) >>> LongPages.PAGE_SHIFT;
    return Math.max(1, needed - pageCount + 1) * (LongPages.PAGE_LENGTH + 16L);
  }
}
