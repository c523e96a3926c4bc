package io.nyala.server.takeover.read;

import io.nyala.server.metadata.MetadataService;
import io.nyala.server.operation.Operation;
import io.nyala.server.operation.OperationService;
import io.nyala.server.operation.SessionWithSettings;
import io.nyala.server.query.SqlCompiler;
import io.nyala.server.session.Session;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.ResultConsumer;
import io.nyala.server.statement.ResultSchema;
import io.nyala.server.statement.SessionWrapper;
import io.nyala.server.statement.StatementSession;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.CancellationToken;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;

/**
 * Compiles and runs a read (a query or a metadata call) that a lost coordinator began. The second
 * run uses the database and the settings of the first run. It continues at the client's position,
 * that is, after the rows that the client has already received.
 */
record ReadRestart(
    OperationService operations,
    SqlCompiler compiler,
    MetadataService metadata,
    ResultStore store,
    Clock clock) {

  /**
   * A view of the session whose current database is the one that was current when the read began.
   */
  private record SessionInDatabase(StatementSession session, String currentDatabase)
      implements SessionWrapper {}

  private record MetadataStatement(MetadataService.MetadataResult result)
      implements CompiledStatement {
    @Override
    public Optional<ResultSchema> schema() {
      return Optional.of(result.schema());
    }

    @Override
    public long run(ResultConsumer consumer, CancellationToken cancellation) {
      consumer.accept(result.rows());
      return -1;
    }
  }

  /** Starts the operation. Does not wait. */
  void begin(
      Operation operation,
      ReadRequest request,
      long startedAtMillis,
      FetchPosition position,
      ContinuableRead read) {
    Session session = operation.session();
    // The second run needs a new id, because executors may still hold tasks under the original id.
    String runId = operation.queryId() + "-resumed-" + UUID.randomUUID().toString().substring(0, 8);
    operations.startAdopted(
        operation,
        () ->
            new SessionWithSettings(
                new SessionInDatabase(session, request.database()),
                request.frozenSettings(),
                Optional.empty()),
        secondRunTimeout(request, startedAtMillis, position),
        (statementSession, queryId, text, listener) -> {
          CompiledStatement statement;
          if (request.metadataCall().isPresent()) {
            statement = new MetadataStatement(request.metadataCall().get().run(metadata, session));
          } else {
            requireUnchangedDefinitions(request, statementSession, text);
            statement = compiler.compile(statementSession, runId, text, listener);
          }
          return new ResumedStatement(
              statement,
              operation,
              position,
              request.latestTableChange(),
              store,
              listener,
              () -> read.inheritFile(position.fileId()));
        });
  }

  /**
   * Returns the timeout of the second run; zero for none. If the client has received no row, the
   * original deadline applies. Otherwise the first run may have finished in time, so the second run
   * gets the full timeout.
   */
  private Duration secondRunTimeout(
      ReadRequest request, long startedAtMillis, FetchPosition position) {
    long timeout = request.timeoutSeconds();
    if (timeout == 0 || position.rows().rows() > 0) {
      return Duration.ofSeconds(timeout);
    }
    long elapsedSeconds = Math.max(0, clock.millis() - startedAtMillis) / 1_000;
    return Duration.ofSeconds(Math.max(1, timeout - elapsedSeconds));
  }

  private static void requireUnchangedDefinitions(
      ReadRequest request, StatementSession session, String text) {
    if (!ReadRequest.isReadOnly(text, session.definitions())
        || ReadRequest.definitionsDigest(session, text) != request.definitionsDigest()) {
      throw new NyalaException(
          ErrorCode.TAKEOVER_FAILED,
          "The query cannot be taken over from its lost coordinator, because the session has since"
              + " changed a temporary table, function or macro that the query names. Run the query"
              + " again.");
    }
  }
}
