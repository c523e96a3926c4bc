package io.nyala.engine.spill;

import java.util.concurrent.CompletableFuture;

/** Tracks a spill write that an operator waits for. Not thread-safe. */
public final class PendingWrite {
  private static final CompletableFuture<Void> ENDED = CompletableFuture.completedFuture(null);

  private CompletableFuture<Void> write = ENDED;
  private CompletableFuture<Void> settled = ENDED;
  private boolean active;

  /**
   * Begins to wait for a write. The operator does nothing else until {@link #pollEnded} returns
   * true.
   */
  public CompletableFuture<Void> begin(CompletableFuture<Void> started) {
    write = started;
    settled = SpillReader.whenSettled(started);
    active = true;
    return settled;
  }

  /** Returns whether a write has begun and {@link #pollEnded} has not yet returned true for it. */
  public boolean isActive() {
    return active;
  }

  /** Returns a future that is complete when the write has ended. */
  public CompletableFuture<Void> whenEnded() {
    return settled;
  }

  /**
   * Returns true once after the end of each write.
   *
   * @throws io.nyala.spi.error.NyalaException the failure of the write
   */
  public boolean pollEnded() {
    if (!active || !write.isDone()) {
      return false;
    }
    active = false;
    SpillReader.resultOf(write);
    return true;
  }
}
