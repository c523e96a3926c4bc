package io.nyala.server.operation;

import io.nyala.server.session.Session;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Runs a statement that the server starts without a connected client, such as a scheduled query.
 * The statement counts against the same limits as a client's statement, appears in the list of
 * queries, and can be stopped with KILL QUERY. Its result rows are read and discarded.
 */
public final class UnattendedStatement {
  private static final long FETCH_ROWS = 100_000;
  private static final long FETCH_BYTES = 8 << 20;

  private UnattendedStatement() {}

  /**
   * The failure of a statement.
   *
   * @param mayHaveTakenEffect whether the statement had begun to commit or to change the catalog.
   *     Running such a statement again could apply it twice
   */
  public record Failure(NyalaException error, boolean mayHaveTakenEffect) {}

  /**
   * Runs a statement to its end. Closing the session cancels the statement.
   *
   * @param onStart called with the query id once the statement has been submitted. Not called if
   *     the submission itself fails, for example with a syntax error
   * @return empty if the statement succeeded
   */
  public static Optional<Failure> run(
      OperationService operations, Session session, String text, Consumer<String> onStart) {
    Operation operation;
    try {
      operation = operations.execute(session, text, true, Duration.ZERO);
    } catch (NyalaException e) {
      return Optional.of(new Failure(e, false));
    }
    try {
      onStart.accept(operation.queryId());
      // If awaitEnd() returns an error, the statement has already failed, so cancel() stops
      // nothing. The lambda calls cancel() only for its result, which is false if the statement had
      // begun to commit or to change the catalog.
      return awaitEnd(operation)
          .map(error -> new Failure(error, !operation.cancellation().cancel(error)));
    } finally {
      operations.close(operation);
    }
  }

  private static Optional<NyalaException> awaitEnd(Operation operation) {
    try {
      OperationState state = operation.state();
      while (!state.isTerminal()) {
        if (state.isFetchable()) {
          ResultPage unused = operation.fetch(false, FETCH_ROWS, FETCH_BYTES);
        }
        state = operation.awaitRowsOrEnd(Duration.ofMinutes(1));
      }
      return state == OperationState.FINISHED
          ? Optional.empty()
          : operation
              .failure()
              .or(() -> Optional.of(new NyalaException(ErrorCode.CANCELED, "Query was cancelled")));
    } catch (NyalaException e) {
      return operation.failure().or(() -> Optional.of(e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.of(new NyalaException(ErrorCode.CANCELED, "Query was interrupted", e));
    }
  }
}
