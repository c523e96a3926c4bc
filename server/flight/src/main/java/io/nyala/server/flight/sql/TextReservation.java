package io.nyala.server.flight.sql;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.nyala.server.flight.SharedLimit;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;

/**
 * Characters that one user holds for prepared statements or their values. No user can take all of
 * the limit, because the JDBC driver runs nothing without preparing it. Thread-safe.
 */
final class TextReservation implements AutoCloseable {
  private final SharedLimit limit;
  private final String user;

  @GuardedBy("this")
  private long characters;

  @GuardedBy("this")
  private boolean isClosed;

  TextReservation(SharedLimit limit, String user) {
    this.limit = limit;
    this.user = user;
  }

  /** Reserves characters, or releases them if the number is negative. */
  synchronized void adjustBy(long growth) {
    if (isClosed) {
      return;
    }
    if (growth <= 0) {
      limit.release(user, -growth);
    } else if (!limit.tryAcquire(user, growth)) {
      throw new NyalaException(
          ErrorCode.QUEUE_FULL,
          "Your prepared statements and their values need too much of the server's memory, and nothing has run. Close statements, or send fewer rows at a time.");
    }
    characters += growth;
  }

  @Override
  public synchronized void close() {
    adjustBy(-characters);
    isClosed = true;
  }
}
