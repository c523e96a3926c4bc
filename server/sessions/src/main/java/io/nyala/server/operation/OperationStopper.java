package io.nyala.server.operation;

import io.nyala.server.statement.SessionSetting;
import io.nyala.server.statement.SessionSettings;
import io.nyala.server.workload.StatementWorkload;
import io.nyala.server.workload.pool.PoolLimit;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.process.DaemonThreads;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Stops operations (statements and metadata calls) that are cancelled or have exceeded their time
 * limit. Thread-safe.
 */
final class OperationStopper implements AutoCloseable {
  /**
   * How long the server waits for a catalog change to end after a cancellation. A statement cannot
   * be stopped in the middle of such a change. After this time the client gets an error, although
   * the change may still complete.
   */
  private static final long UNSTOPPABLE_CHANGE_WAIT_MILLIS = 800;

  private static final long RUN_TIME_CHECK_INTERVAL_MILLIS = 200;

  private final ScheduledExecutorService timer = DaemonThreads.newScheduler("nyala-query-timeout");

  /**
   * Schedules a stop after the requested timeout or the session's query timeout, whichever is
   * shorter. A timeout of 0 means no limit.
   */
  void scheduleTimeout(Operation operation, SessionSettings settings, Duration requestedTimeout) {
    long sessionTimeoutSeconds = settings.intValue(SessionSetting.QUERY_TIMEOUT);
    long requestedSeconds = requestedTimeout.toSeconds();
    long timeoutSeconds =
        requestedSeconds == 0
            ? sessionTimeoutSeconds
            : sessionTimeoutSeconds == 0
                ? requestedSeconds
                : Math.min(requestedSeconds, sessionTimeoutSeconds);
    if (timeoutSeconds <= 0) {
      return;
    }
    ScheduledFuture<?> timeoutTask =
        timer.schedule(
            () ->
                stop(
                    operation,
                    new NyalaException(
                        ErrorCode.TIMED_OUT,
                        "Query timed out after " + timeoutSeconds + " seconds")),
            timeoutSeconds,
            TimeUnit.SECONDS);
    operation.onEnd(() -> timeoutTask.cancel(false));
  }

  /** Stops the operation when it exceeds the run time that its resource pool allows. */
  void enforceRunTimeOfPool(Operation operation) {
    StatementWorkload workload = operation.workload();
    if (!workload.mayHaveLimit(PoolLimit.RUN_TIME)) {
      return;
    }
    AtomicBoolean isStopped = new AtomicBoolean();
    ScheduledFuture<?> periodicCheck =
        timer.scheduleWithFixedDelay(
            () ->
                workload
                    .checkRunTime()
                    .filter(exceeded -> isStopped.compareAndSet(false, true))
                    .ifPresent(exceeded -> stop(operation, exceeded)),
            RUN_TIME_CHECK_INTERVAL_MILLIS,
            RUN_TIME_CHECK_INTERVAL_MILLIS,
            TimeUnit.MILLISECONDS);
    operation.onEnd(() -> periodicCheck.cancel(false));
  }

  /**
   * Stops a running operation. An operation that has ended or has begun to commit is not stopped.
   * If the operation is in the middle of a catalog change that cannot be stopped, the client gets
   * OUTCOME_UNKNOWN after a short delay.
   */
  void stop(Operation operation, NyalaException reason) {
    if (operation.state().isTerminal()) {
      return;
    }
    if (!operation.cancellation().cancel(reason)) {
      if (operation.cancellation().hasStartedExternalChange()) {
        failAfterDelay(operation, reason);
      }
      return;
    }
    NyalaException reported = operation.cancellation().reason().orElse(reason);
    if (operation.stateMachine().fail(reported)) {
      operation.resultSpool().ifPresent(spool -> spool.fail(reported));
    }
  }

  private void failAfterDelay(Operation operation, NyalaException reason) {
    NyalaException outcomeUnknownError =
        new NyalaException(
            ErrorCode.OUTCOME_UNKNOWN,
            reason.getMessage()
                + ", but the statement had begun to change the catalog, and this change may still"
                + " take effect. Check the changed object before you run the statement again",
            reason);
    ScheduledFuture<?> delayedFailure =
        timer.schedule(
            () -> operation.stateMachine().fail(outcomeUnknownError),
            UNSTOPPABLE_CHANGE_WAIT_MILLIS,
            TimeUnit.MILLISECONDS);
    operation.onEnd(() -> delayedFailure.cancel(false));
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
