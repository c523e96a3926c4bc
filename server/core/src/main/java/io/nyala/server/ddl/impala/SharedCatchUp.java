package io.nyala.server.ddl.impala;

import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.CancellationToken;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Limits how often INVALIDATE METADATA makes the caches check their entries. Statements that arrive
 * within one interval wait for its end and share one check. A script that repeats the statement
 * therefore slows down only itself. Thread-safe.
 */
final class SharedCatchUp {
  static final Duration DEFAULT_INTERVAL = Duration.ofSeconds(2);

  private final Runnable catchUp;
  private final long intervalNanos;

  /** The start of the latest check. Guarded by this. */
  private long lastNanos;

  /**
   * @param catchUp makes the caches check their entries; must not block
   */
  SharedCatchUp(Runnable catchUp, Duration interval) {
    this.catchUp = catchUp;
    this.intervalNanos = interval.toNanos();
    this.lastNanos = System.nanoTime() - intervalNanos;
  }

  /** Returns after a check that began after this call. */
  void await(CancellationToken cancellation) {
    long requestNanos = System.nanoTime();
    boolean unused =
        cancellation.runInterruptibly(
            () -> {
              awaitCheckAfter(requestNanos);
              return true;
            });
  }

  private synchronized void awaitCheckAfter(long requestNanos) {
    try {
      while (lastNanos - requestNanos < 0) {
        long now = System.nanoTime();
        if (now - lastNanos >= intervalNanos) {
          lastNanos = now;
          catchUp.run();
        } else {
          TimeUnit.NANOSECONDS.timedWait(this, lastNanos + intervalNanos - now);
        }
      }
    } catch (InterruptedException e) {
      throw NyalaException.interrupted("Interrupted during INVALIDATE METADATA", e);
    }
  }
}
