package io.nyala.server.takeover.change;

import io.nyala.server.operation.Operation;
import io.nyala.server.operation.OperationState;
import io.nyala.server.session.Session;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Tracks a statement that may have side effects, from its arrival at this coordinator until its
 * ZooKeeper record is deleted. A thread that starts an operation for the statement must hold this
 * object's monitor. Thread-safe.
 */
final class TrackedChange {
  private final Session session;
  private final long arrivalNumber;
  private final AtomicInteger workingThreads = new AtomicInteger();
  private volatile @Nullable ChangeRun latestAttempt;
  private volatile @Nullable Operation operation;
  private volatile boolean keepsRecord;
  private volatile boolean isUnnumbered;

  /**
   * Begins to track a statement.
   *
   * @param arrivalNumber a number that is higher for a statement that arrived later
   */
  TrackedChange(Session session, long arrivalNumber) {
    this.session = session;
    this.arrivalNumber = arrivalNumber;
  }

  Session session() {
    return session;
  }

  long arrivalOrder() {
    return arrivalNumber;
  }

  /**
   * Returns this coordinator's latest attempt to run the statement; empty if no attempt has begun.
   */
  Optional<ChangeRun> latestRun() {
    return Optional.ofNullable(latestAttempt);
  }

  void setLatestRun(ChangeRun attempt) {
    latestAttempt = attempt;
  }

  void setOperation(Operation started) {
    operation = started;
  }

  /** Returns the operation unless it is closed. */
  Optional<Operation> openOperation() {
    Operation current = operation;
    return current == null || current.state() == OperationState.CLOSED
        ? Optional.empty()
        : Optional.of(current);
  }

  /** Returns whether the client may lack the reply to the statement's request. */
  boolean isUnacknowledged() {
    return operation == null
        ? isBusy()
        : openOperation().filter(open -> !open.isHandleUsed()).isPresent();
  }

  /** Drops the reference to a closed operation, which may hold much memory. */
  synchronized void releaseClosedOperation() {
    if (openOperation().isEmpty()) {
      operation = null;
    }
  }

  /** Records that a thread begins to work on the statement; {@link #unmarkBusy} must follow. */
  void markBusy() {
    workingThreads.incrementAndGet();
  }

  void unmarkBusy() {
    workingThreads.decrementAndGet();
  }

  /**
   * Returns whether a thread is working on the statement. That is possible even after the
   * statement's operation was closed.
   */
  boolean isBusy() {
    return workingThreads.get() > 0;
  }

  void keepRecordUntilSessionEnds() {
    keepsRecord = true;
  }

  /** Records that the statement's request has no retry key. */
  void markUnnumbered() {
    isUnnumbered = true;
  }

  boolean isUnnumbered() {
    return isUnnumbered;
  }

  boolean keepsRecord() {
    return keepsRecord;
  }
}
