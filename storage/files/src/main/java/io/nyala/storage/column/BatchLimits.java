package io.nyala.storage.column;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;

/** Limits the total length of the strings in one column of a batch that a file reader returns. */
public final class BatchLimits {
  /**
   * Largest total length of the strings in bytes. The strings of a batch share one Java array, so
   * the limit is the largest array size minus 1 MiB of room for padding.
   */
  public static final int MAX_STRING_BYTES = Integer.MAX_VALUE - (1 << 20);

  private BatchLimits() {}

  /**
   * Checks the total length of the strings of a batch.
   *
   * <p>The error code is deliberately not BATCH_TOO_LARGE. Operators react to that code by loading
   * the column again, but a file decoder cannot repeat a read that failed halfway.
   *
   * <p>The message names neither the size nor the file, because the message is also shown to users
   * who are not permitted to see all rows.
   *
   * @throws NyalaException MEMORY_LIMIT if the strings exceed {@link #MAX_STRING_BYTES}
   */
  public static void checkStringBytes(long totalBytes) {
    if (totalBytes > MAX_STRING_BYTES) {
      throw new NyalaException(
          ErrorCode.MEMORY_LIMIT,
          "Cannot read a batch of rows, because the strings in one of its columns total more than"
              + " 2 GiB. Set nyala.query.batch.size to a smaller value");
    }
  }
}
