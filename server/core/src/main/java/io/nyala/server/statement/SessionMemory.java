package io.nyala.server.statement;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the total memory for the strings that sessions keep: settings, macros and prepared
 * statements. Each session also has its own limits, but those do not suffice, because there may be
 * thousands of sessions. Thread-safe.
 */
public final class SessionMemory {
  private final long limitCharacters;
  private final AtomicLong usedCharacters = new AtomicLong();

  /**
   * Creates the shared limit, with no characters reserved.
   *
   * @param limitCharacters maximum number of characters of all sessions together
   */
  public SessionMemory(long limitCharacters) {
    this.limitCharacters = limitCharacters;
  }

  /** Creates a limit of one character for every 16 bytes of this process's maximum heap. */
  public static SessionMemory sizedFromHeap() {
    return new SessionMemory(Runtime.getRuntime().maxMemory() / 16);
  }

  /** Creates the empty reservation of one session. */
  public Reservation newReservation() {
    return new Reservation();
  }

  /** The share of the limit that one session uses. It is released when the session closes. */
  public final class Reservation {
    @GuardedBy("this")
    private long reservedCharacters;

    @GuardedBy("this")
    private boolean closed;

    /**
     * Reserves or releases characters.
     *
     * @param characters number of characters to reserve; a negative number releases characters
     * @throws NyalaException QUEUE_FULL if all sessions together would exceed the limit
     */
    public synchronized void adjustBy(long characters) {
      if (closed) {
        return; // close() has already released the whole reservation
      }
      if (usedCharacters.addAndGet(characters) > limitCharacters && characters > 0) {
        usedCharacters.addAndGet(-characters);
        throw new NyalaException(
            ErrorCode.QUEUE_FULL,
            "Cannot store the setting, macro or prepared statement: the server's sessions together"
                + " would exceed the limit of "
                + limitCharacters
                + " characters; close sessions or try again later");
      }
      reservedCharacters += characters;
    }

    public synchronized void close() {
      usedCharacters.addAndGet(-reservedCharacters);
      reservedCharacters = 0;
      closed = true;
    }
  }
}
