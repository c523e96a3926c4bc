package io.nyala.server.operation;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Holds the state of one operation, its error if it has failed, and its start and end times.
 * Thread-safe.
 */
final class OperationStateMachine {
  private final Clock clock;
  private final long startedAtMillis;
  private final Object lock = new Object();
  private volatile UnaryOperator<NyalaException> failureInterceptor = failure -> failure;
  private final CompletableFuture<Void> rowsOrEnd = new CompletableFuture<>();

  @GuardedBy("lock")
  private OperationState state = OperationState.COMPILING;

  @GuardedBy("lock")
  private long endedAtMillis;

  @GuardedBy("lock")
  private @Nullable NyalaException failure;

  OperationStateMachine(Clock clock) {
    this.clock = clock;
    this.startedAtMillis = clock.millis();
  }

  void setFailureInterceptor(UnaryOperator<NyalaException> function) {
    failureInterceptor = function;
  }

  OperationState state() {
    synchronized (lock) {
      return state;
    }
  }

  long startedAtMillis() {
    return startedAtMillis;
  }

  /** Returns the end time in milliseconds since the epoch, or 0 if the operation has not ended. */
  long endedAtMillis() {
    synchronized (lock) {
      return endedAtMillis;
    }
  }

  Optional<NyalaException> failure() {
    synchronized (lock) {
      return Optional.ofNullable(failure);
    }
  }

  /**
   * Moves to a later state, in the order in which {@link OperationState} declares the states. A
   * request for an earlier state is ignored. After a terminal state, only CLOSED is accepted.
   *
   * @return whether the state has changed
   */
  boolean advanceTo(OperationState next) {
    synchronized (lock) {
      if (state == OperationState.CLOSED
          || (state.isTerminal() && next != OperationState.CLOSED)
          || next.compareTo(state) <= 0) {
        return false;
      }
      enter(next);
    }
    if (next.isTerminal() || next.isFetchable()) {
      rowsOrEnd.complete(null);
    }
    return true;
  }

  /**
   * Ends the operation with an error. The error code decides whether the new state is FAILED,
   * CANCELED or TIMED_OUT. Does nothing if the operation has ended already.
   *
   * @return whether this call ended the operation
   */
  boolean fail(NyalaException error) {
    NyalaException reason = state().isTerminal() ? error : failureInterceptor.apply(error);
    synchronized (lock) {
      if (state.isTerminal()) {
        return false;
      }
      failure = reason;
      enter(
          reason.code() == ErrorCode.CANCELED
              ? OperationState.CANCELED
              : reason.code() == ErrorCode.TIMED_OUT
                  ? OperationState.TIMED_OUT
                  : OperationState.FAILED);
    }
    rowsOrEnd.complete(null);
    return true;
  }

  @GuardedBy("lock")
  private void enter(OperationState next) {
    if (next.isTerminal() && endedAtMillis == 0) {
      endedAtMillis = clock.millis();
    }
    state = next;
    lock.notifyAll();
  }

  /** Waits until rows can be fetched or the operation has ended, for at most {@code timeout}. */
  OperationState awaitRowsOrEnd(Duration timeout) throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    synchronized (lock) {
      while (!state.isTerminal() && !state.isFetchable()) {
        long remainingNanos = deadline - System.nanoTime();
        if (remainingNanos <= 0) {
          break;
        }
        lock.wait(remainingNanos / 1_000_000 + 1);
      }
      return state;
    }
  }

  /** Returns a future that completes when rows can be fetched or the operation has ended. */
  CompletableFuture<Void> whenRowsOrEnd() {
    return rowsOrEnd;
  }
}
