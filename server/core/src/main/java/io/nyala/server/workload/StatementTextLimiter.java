package io.nyala.server.workload;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Limits the total length of the long SQL texts that have not been compiled yet. Short texts are
 * not counted, because the limit on the number of statements already bounds the memory that short
 * texts take. Thread-safe.
 */
final class StatementTextLimiter {
  private static final int MAX_SHORT_LENGTH = 16_384;

  private final long limitCharacters;

  @GuardedBy("this")
  private long usedCharacters;

  StatementTextLimiter(long limitCharacters) {
    this.limitCharacters = limitCharacters;
  }

  /**
   * Reserves room for a text of {@code length} characters, and returns an idempotent action that
   * releases the room. A single text that is longer than the whole limit is accepted if nothing
   * else is reserved.
   *
   * @throws NyalaException QUEUE_FULL if there is no room
   */
  Runnable reserve(int length) {
    if (length <= MAX_SHORT_LENGTH) {
      return () -> {};
    }
    adjustUsedCharacters(length);
    AtomicBoolean isReleased = new AtomicBoolean();
    return () -> {
      if (isReleased.compareAndSet(false, true)) {
        adjustUsedCharacters(-length);
      }
    };
  }

  private synchronized void adjustUsedCharacters(int length) {
    if (length > 0 && usedCharacters > 0 && usedCharacters + length > limitCharacters) {
      throw new NyalaException(
          ErrorCode.QUEUE_FULL,
          ("The statement queue is full: long statements with a total of %d characters are waiting to be compiled, and there is no room for %d more characters. The statement was not"
                  + " started. Try again later, or shorten the statement.")
              .formatted(usedCharacters, length));
    }
    usedCharacters += length;
  }
}
