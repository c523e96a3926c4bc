package io.nyala.server.web.sql;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.nyala.server.operation.Operation;
import io.nyala.server.operation.OperationState;
import io.nyala.server.operation.StatementRequest;
import io.nyala.server.session.Session;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One statement of a tab. A result that fits into the operation's buffer is kept for a download. A
 * query with a larger result is closed after the preview, so that it holds no slot of its pool
 * while the user reads. Thread-safe.
 */
final class BrowserStatement implements BrowserWork {
  private static final Duration RESULT_LIFETIME = Duration.ofMinutes(30);

  /**
   * @param isKept whether a download can read the result without running the statement again
   */
  record StatementAnswer(WorkStatus status, Optional<ResultPreview> result, boolean isKept) {}

  private final SqlServices services;
  private final Operation operation;
  private final boolean mayHaveSideEffects;

  private volatile Instant lastAskedAt;
  private volatile boolean wasAbandoned;

  /** Whether the operation was closed, or was passed to a download. */
  private volatile boolean isReleased;

  /** The answer of a query that was closed after its preview, in case the tab asks again. */
  @GuardedBy("this")
  private @Nullable StatementAnswer finalAnswer;

  BrowserStatement(SqlServices services, Session session, StatementRequest request) {
    this.services = services;
    this.mayHaveSideEffects = request.mayHaveSideEffects(session);
    this.lastAskedAt = services.clock().instant();
    this.operation = services.operations().start(session, request);
  }

  boolean mayHaveSideEffects() {
    return mayHaveSideEffects;
  }

  /** Waits briefly, so that a short statement needs only one request. */
  void awaitRowsOrEnd(Duration timeout) {
    operation.whenRowsOrEnd(timeout).join();
  }

  @Override
  public synchronized StatementAnswer status() {
    lastAskedAt = services.clock().instant();
    if (finalAnswer != null) {
      return repeat(finalAnswer);
    }
    OperationState state = operation.state();
    Optional<NyalaException> failure =
        operation
            .failure()
            .map(
                error ->
                    wasAbandoned && error.code() == ErrorCode.CANCELED
                        ? BrowserWork.abandonedError()
                        : error);
    // Only a read may be stopped early. Any other statement runs to its end.
    boolean stopsEarly =
        state == OperationState.ROWS_READY
            && !mayHaveSideEffects
            && operation.whenFetchable(0).isDone();
    boolean isFinished = state.isTerminal() || stopsEarly;
    Optional<ResultPreview> result = Optional.empty();
    if (isFinished && failure.isEmpty() && operation.schema().isPresent()) {
      try {
        result = Optional.of(preview(state));
      } catch (NyalaException e) {
        failure = Optional.of(e);
      }
    }
    WorkStatus status = WorkStatus.of(operation, isFinished, failure, lastAskedAt.toEpochMilli());
    if (stopsEarly) {
      close();
      finalAnswer = new StatementAnswer(status, result, false);
      return finalAnswer;
    }
    return new StatementAnswer(status, result, result.isPresent() && !isReleased);
  }

  private StatementAnswer repeat(StatementAnswer answer) {
    try {
      services.recheckPrivileges(operation);
      return answer;
    } catch (NyalaException e) {
      WorkStatus status =
          WorkStatus.of(operation, true, Optional.of(e), lastAskedAt.toEpochMilli());
      return new StatementAnswer(status, Optional.empty(), false);
    }
  }

  private ResultPreview preview(OperationState state) {
    if (isReleased || state == OperationState.CLOSED) {
      throw new NyalaException(
          ErrorCode.INVALID_HANDLE, "The statement has finished, but its rows have expired.");
    }
    return ResultPreview.fetch(operation, services);
  }

  /** Passes the operation to the caller, who must close it; empty unless all rows are kept. */
  synchronized Optional<Operation> takeResult() {
    if (isReleased || operation.state() != OperationState.FINISHED || !operation.hasResultSet()) {
      return Optional.empty();
    }
    isReleased = true;
    return Optional.of(operation);
  }

  @Override
  public boolean isRunning() {
    return !operation.state().isTerminal();
  }

  @Override
  public void cancel() {
    services.operations().cancel(operation);
  }

  @Override
  public synchronized void close() {
    finalAnswer = null;
    if (!isReleased) {
      isReleased = true;
      services.operations().closePermanently(operation);
    }
  }

  @Override
  public void closeIfAbandoned(Instant now) {
    if (isRunning() && now.isAfter(lastAskedAt.plus(MAX_SILENCE))) {
      wasAbandoned = true;
      // A write that has begun to commit ignores this, and keeps its true outcome.
      cancel();
    }
    // Of a released result, only the preview remains. A tab asks for that soon or never.
    Duration lifetime = isReleased ? MAX_SILENCE : RESULT_LIFETIME;
    if (!isRunning() && (wasAbandoned || now.isAfter(lastAskedAt.plus(lifetime)))) {
      close();
    }
  }
}
