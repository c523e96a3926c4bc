package io.nyala.server.session;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Recognizes the late calls of a session. A call is late if the client has abandoned it and has
 * sent a newer call, for example while the call lay in the socket of a paused coordinator.
 *
 * <p>The order is known only for drivers that make one call at a time and give each call a growing
 * number, its ordinal. OpenSession has the ordinal 1. Thread-safe.
 */
public final class CallOrder {
  /** The ordinal of a call without a number, and the latest ordinal if the order is not known. */
  public static final long UNKNOWN = 0;

  /** The ordinal of OpenSession. */
  public static final long FIRST = 1;

  private static final int MAX_GAPS = 16;

  private final AtomicLong latest = new AtomicLong(UNKNOWN);

  /** The latest ranges of ordinals that have not arrived. Guarded by this. */
  private final Deque<Gap> gaps = new ArrayDeque<>(0);

  /** The call numbers that were skipped between two calls that arrived one after the other. */
  private record Gap(long previous, long next) {
    boolean contains(long ordinal) {
      return previous < ordinal && ordinal < next;
    }
  }

  /** Returns the highest ordinal that has arrived, or {@link #UNKNOWN}. */
  public long latest() {
    return latest.get();
  }

  /** Begins to track the order, or adopts the latest ordinal that another coordinator has seen. */
  public void advanceTo(long ordinal) {
    latest.accumulateAndGet(ordinal, Math::max);
  }

  /**
   * Records the arrival of a call. Throws CANCELED if the call is late.
   *
   * @param mayBeUnordered whether the client is only presumed to make one call at a time. A skipped
   *     ordinal of such a client cannot be the copy of an earlier call. If it arrives, it shows
   *     concurrent calls, and ends the tracking instead of being refused
   * @return true if this call has ended the tracking of the order; see {@link #latestAfter}
   */
  public synchronized boolean admit(long ordinal, boolean mayBeUnordered) {
    long before = latest.getAndAccumulate(ordinal, CallOrder::latestAfter);
    if (mayBeUnordered
        && isLate(ordinal, before)
        && gaps.stream().anyMatch(gap -> gap.contains(ordinal))) {
      latest.set(UNKNOWN);
      return true;
    }
    if (mayBeUnordered && before != UNKNOWN && ordinal > before + 1) {
      if (gaps.size() == MAX_GAPS) {
        gaps.removeFirst();
      }
      gaps.addLast(new Gap(before, ordinal));
    }
    requireNotLate(ordinal, before);
    return before != UNKNOWN && latestAfter(before, ordinal) == UNKNOWN;
  }

  /**
   * Returns the latest ordinal after a call has arrived. A second call with the ordinal 1 shows
   * that the program uses several Thrift clients for the session, whose numbers have no order.
   */
  public static long latestAfter(long latest, long ordinal) {
    return latest == UNKNOWN || ordinal == FIRST ? UNKNOWN : Math.max(latest, ordinal);
  }

  public static boolean isLate(long ordinal, long latest) {
    return ordinal > FIRST && ordinal < latest;
  }

  /** Throws CANCELED if a call is late. */
  public static void requireNotLate(long ordinal, long latest) {
    if (isLate(ordinal, latest)) {
      throw new NyalaException(
          ErrorCode.CANCELED,
          "Call number "
              + ordinal
              + " was ignored, because the session has already received call number "
              + latest
              + ". Send all calls of a session through one Thrift client.");
    }
  }
}
