package io.nyala.server.operation;

import io.nyala.planner.parser.reader.StatementOutline;
import io.nyala.server.session.Session;
import io.nyala.spi.error.NyalaException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Decides when the compilation of a statement may begin, and when the client gets the operation
 * handle, which identifies the statement in later calls. If the compilation is slow, the handle may
 * be returned before the compilation ends. This matters because Hive's drivers need the handle to
 * cancel a statement. HiveServer2 also returns the handle early if {@code
 * hive.server2.async.exec.async.compile} is set. Thread-safe.
 */
final class BackgroundCompilations {
  /**
   * How long an asynchronous request waits for its compilation before the handle is returned
   * anyway.
   */
  private final Duration maxHandleDelay;

  /**
   * For each session, the compilation that was still running when its operation handle was returned
   * to the client.
   */
  private final Map<Session, CompletableFuture<?>> runningCompilations = new ConcurrentHashMap<>();

  BackgroundCompilations(OperationLimits limits) {
    this.maxHandleDelay = limits.handleDelay();
  }

  /**
   * Completes {@link Operation#whenAllowedToCompile} when the session's previous statement has been
   * compiled. If the operation did not wait for that compilation, a later SET or USE could change
   * the meaning of the previous statement, and one session could occupy many threads.
   *
   * <p>KILL QUERY does not wait, because the user may want to kill the statement that is still
   * being compiled. A cancellation ends the wait.
   */
  void allowCompilationAfterPrevious(Operation operation) {
    CompletableFuture<?> previousCompilation = runningCompilations.get(operation.session());
    if (previousCompilation == null || StatementOutline.isKillQuery(operation.statement())) {
      operation.whenAllowedToCompile().complete(null);
      return;
    }
    var unused =
        CompletableFuture.anyOf(previousCompilation, operation.stateMachine().whenRowsOrEnd())
            .thenRun(() -> operation.whenAllowedToCompile().complete(null));
  }

  /**
   * Returns a future that completes when the operation handle can be returned to the client. The
   * handle contains a flag for whether the statement has a result set, and PyHive relies on that
   * flag. If the flag can be derived from the statement's keywords, the handle may be returned
   * before the compilation ends.
   *
   * @param executor runs the search for keywords in the statement's text, because that search can
   *     be slow for a long statement
   */
  CompletableFuture<?> whenHandleIsReady(
      Operation operation, StatementRequest request, Executor executor) {
    CompletableFuture<Optional<NyalaException>> compilation = operation.compilation();
    if (!request.async() || compilation.isDone()) {
      return compilation;
    }
    return operation
        .whenAllowedToCompile()
        .thenCompose(turn -> eventOrTimeout(compilation, maxHandleDelay))
        .thenCompose(
            waited ->
                compilation.isDone()
                    ? compilation
                    : CompletableFuture.supplyAsync(
                            () -> prepareEarlyHandle(operation, request), executor)
                        .thenCompose(
                            isReady ->
                                isReady
                                    ? CompletableFuture.completedFuture(Optional.empty())
                                    : compilation));
  }

  /**
   * Predicts whether the statement has a result set, so that the handle can be returned during the
   * compilation. Returns false if no prediction is possible or the compilation has already ended.
   */
  private boolean prepareEarlyHandle(Operation operation, StatementRequest request) {
    CompletableFuture<?> compilation = operation.compilation();
    Optional<Boolean> returnsRows = predictReturnsRows(operation.session(), request);
    if (returnsRows.isEmpty() || compilation.isDone()) {
      return false;
    }
    operation.setResultSetExpected(returnsRows.get());
    // KILL QUERY passes a running compilation, for which later statements must still wait.
    CompletableFuture<?> all =
        runningCompilations.merge(operation.session(), compilation, CompletableFuture::allOf);
    var unused = all.thenRun(() -> runningCompilations.remove(operation.session(), all));
    return true;
  }

  /**
   * Returns a future that completes when {@code event} completes, or when the timeout expires.
   * After completion, neither {@code event} nor the timer keeps a reference to the returned future.
   * Calling this method many times for the same event therefore does not leak memory.
   */
  static CompletableFuture<Object> eventOrTimeout(CompletableFuture<?> event, Duration timeout) {
    if (event.isDone()) {
      return CompletableFuture.completedFuture(true);
    }
    CompletableFuture<Boolean> timer =
        new CompletableFuture<Boolean>()
            .completeOnTimeout(false, timeout.toNanos(), TimeUnit.NANOSECONDS);
    return CompletableFuture.anyOf(event, timer).thenApply(first -> timer.complete(true));
  }

  private static Optional<Boolean> predictReturnsRows(Session session, StatementRequest request) {
    try {
      String text =
          VariableSubstitution.apply(
              request.text(), session.settings().withOverrides(request.sessionSettings()));
      return StatementOutline.returnsRows(
          StatementOutline.executedStatementName(text)
              .map(name -> session.definitions().requirePrepared(name).withNulls())
              .orElse(text));
    } catch (NyalaException e) {
      // Ignore the error here; the compilation will run into it and report it.
      return Optional.empty();
    }
  }

  /**
   * Waits at most {@code nanos} nanoseconds for a compilation, and returns whether it has ended.
   */
  static boolean awaitCompilation(CompletableFuture<?> compilation, long nanos) {
    try {
      compilation.get(nanos, TimeUnit.NANOSECONDS);
      return true;
    } catch (TimeoutException e) {
      return false;
    } catch (InterruptedException e) {
      throw NyalaException.interrupted("The server is stopping", e);
    } catch (ExecutionException e) {
      throw new IllegalStateException(
          "A compilation's future completed exceptionally. It must complete normally and hold any"
              + " compilation error as its value",
          e);
    }
  }
}
