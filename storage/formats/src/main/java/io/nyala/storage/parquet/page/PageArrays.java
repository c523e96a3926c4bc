package io.nyala.storage.parquet.page;

import io.nyala.spi.memory.IdleArrays;
import java.util.Arrays;

/**
 * Reuses the arrays of pages within one scan. Some writers store a whole column chunk in one page
 * of many megabytes. A new array of that size must be filled with zeros, and causes collections
 * that copy the other pages in use. Thread-safe.
 *
 * <p>Only the thread that decodes a page releases its array. Idle arrays are weakly referenced, and
 * need no memory reservation.
 */
public final class PageArrays {
  private static final int MIN_REUSED_BYTES = 8 << 10;
  private static final int MAX_REUSED_BYTES = 1 << 30;

  private final IdleArrays idle;

  public PageArrays(IdleArrays idle) {
    this.idle = idle;
  }

  /** Returns the size of the array for a page. The size is rounded up by at most an eighth. */
  public static int sizeFor(int pageBytes) {
    int size = Math.addExact(pageBytes, PageCursor.PADDING_BYTES);
    int step = Integer.highestOneBit(size) / 8;
    return isReused(size) ? (size + step - 1) & -step : size;
  }

  private static boolean isReused(int size) {
    return size >= MIN_REUSED_BYTES && size <= MAX_REUSED_BYTES;
  }

  /**
   * Returns an array for a page. The caller must overwrite the first {@code pageBytes} bytes. All
   * other bytes are zero, so a decoder that passes the end of the page finds no earlier page.
   */
  public byte[] take(int pageBytes) {
    int size = sizeFor(pageBytes);
    byte[] array = isReused(size) ? idle.poll(size) : null;
    if (array == null) {
      return new byte[size];
    }
    Arrays.fill(array, pageBytes, size, (byte) 0);
    return array;
  }

  /**
   * Offers an array for reuse. Nobody may read or release the array afterwards. Only the thread
   * that decodes a page can know that, so closing a reader releases nothing.
   */
  void release(byte[] array) {
    if (isReused(array.length)) {
      idle.add(array);
    }
  }
}
