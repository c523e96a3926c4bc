package io.nyala.storage.commit;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.commit.log.CommitLog;
import io.nyala.storage.commit.log.CommitRecord;
import io.nyala.storage.commit.log.CommitState;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings a write to a definite outcome after a step of its commit has failed. Runs on the
 * statement's thread, which still holds the write's locks.
 */
final class FailedCommit {
  private static final Logger LOG = LoggerFactory.getLogger(FailedCommit.class);

  /** Concurrent writers can make the metastore refuse a call once, so a commit is tried again. */
  private static final int COMPLETION_ATTEMPTS = 2;

  private static final int UNDO_ATTEMPTS = 2;

  private final CommitLog commitLog;
  private final CommitSteps steps;
  private final WriteRecovery recovery;
  private final CommitRecord record;
  private final Set<TableName> exclusiveLocks;
  private NyalaException failure;

  FailedCommit(
      WriteTransactionService writes,
      CommitRecord record,
      Set<TableName> exclusiveLocks,
      NyalaException failure) {
    this.exclusiveLocks = exclusiveLocks;
    this.commitLog = writes.commitLog();
    this.steps = writes.steps();
    this.recovery = writes.recovery();
    this.record = record;
    this.failure = failure;
  }

  /**
   * Returns if the write has its whole effect.
   *
   * @throws NyalaException with the code of the failure if the write was undone; OUTCOME_UNKNOWN if
   *     recovery must end it
   */
  void completeOrUndo(Consumer<String> log) {
    for (int attempt = 0; attempt < COMPLETION_ATTEMPTS && isWorthRepeating(attempt); attempt++) {
      try {
        Optional<CommitState> state = commitLog.stateOfDecision(record);
        if (state.isEmpty() || state.get().isUndone() || state.get() == CommitState.RESTORING) {
          break;
        }
        if (state.get() != CommitState.FINISHED) {
          steps.rollForward(record, state.get(), log);
        }
        return;
      } catch (NyalaException e) {
        failure = e;
      }
    }
    if (ServiceFailures.isFailedCall(failure) && isApplied()) {
      steps.announce(record);
      log.accept(
          "The write is complete. Its statistics, its events or the removal of hidden files will follow later");
      LOG.warn("Cannot clean up after query {} yet: {}", record.queryId(), failure.getMessage());
      return;
    }
    throw ServiceFailures.isRefusal(failure) ? undo() : unknownOutcomeError();
  }

  /** In an outage, each attempt takes as long as the client's own retries, so there is only one. */
  private boolean isWorthRepeating(int attempt) {
    return ServiceFailures.isFailedCall(failure)
        && !ServiceFailures.isCertainToLast(failure)
        && failure.code() != ErrorCode.ACCESS_DENIED
        && (attempt == 0 || ServiceFailures.isRefusal(failure));
  }

  private boolean isApplied() {
    try {
      return commitLog.stateOfDecision(record).filter(CommitState::isApplied).isPresent();
    } catch (NyalaException e) {
      return false;
    }
  }

  /** Undoes the write, and returns the error for the client. */
  private NyalaException undo() {
    boolean isWithdrawn = false;
    boolean areFilesBack = false;
    for (int attempt = 0; attempt < UNDO_ATTEMPTS; attempt++) {
      try {
        isWithdrawn = isWithdrawn || recovery.withdraw(record);
        if (isWithdrawn) {
          recovery.restoreRows(record, exclusiveLocks);
          areFilesBack = true;
        }
        break;
      } catch (NyalaException e) {
        LOG.warn("Cannot undo query {} yet: {}", record.queryId(), e.getMessage());
      }
    }
    if (!isWithdrawn) {
      return unknownOutcomeError();
    }
    return new NyalaException(
        areFilesBack ? failure.code() : ErrorCode.OUTCOME_UNKNOWN,
        "No rows were written to "
            + record.tableNames()
            + ", because a step of the commit failed: "
            + failure.getMessage()
            + (areFilesBack
                ? ""
                : ". Other engines may read files of this write until recovery has rolled it back"),
        failure);
  }

  private NyalaException unknownOutcomeError() {
    // The message of an aborted statement would tell the client to run it again.
    String cause =
        failure.code() == ErrorCode.TRANSACTION_ABORTED
            ? "its coordinator sent no heartbeat"
            : failure.getMessage();
    return new NyalaException(
        ErrorCode.OUTCOME_UNKNOWN,
        "It is not known whether the write to "
            + record.tableNames()
            + " took effect, because its commit was interrupted: "
            + cause
            + ". Recovery will complete or undo the write. Check the table before you run the"
            + " statement again",
        failure);
  }
}
