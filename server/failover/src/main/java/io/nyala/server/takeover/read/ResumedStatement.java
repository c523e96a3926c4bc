package io.nyala.server.takeover.read;

import io.nyala.server.operation.Operation;
import io.nyala.server.operation.ResultSpool;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.ExecutionListener;
import io.nyala.server.statement.ResultConsumer;
import io.nyala.server.statement.ResultSchema;
import io.nyala.server.statement.ResumeProperties;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.vector.VectorBatch;
import java.util.List;
import java.util.Optional;

/**
 * Continues a query or metadata call that a lost coordinator began. This coordinator has compiled
 * the statement again, which has also checked the privileges again. The statement produces the rows
 * after the client's position (the rows already received). If possible, these rows are read from
 * the file that the lost coordinator wrote. Otherwise the query runs a second time.
 *
 * @param tableChangeNumberAtStart the sequence number of the session's latest table change at the
 *     time when the query first began
 * @param onStoredRowsUsed is called if no second run is needed, because the remaining rows are
 *     stored or no rows remain
 */
record ResumedStatement(
    CompiledStatement statement,
    Operation operation,
    FetchPosition position,
    long tableChangeNumberAtStart,
    ResultStore store,
    ExecutionListener listener,
    Runnable onStoredRowsUsed)
    implements CompiledStatement {

  @Override
  public Optional<ResultSchema> schema() {
    return statement.schema();
  }

  @Override
  public Optional<ResumeProperties> resumeProperties() {
    return statement.resumeProperties();
  }

  @Override
  public Runnable privilegeCheck() {
    return statement.privilegeCheck();
  }

  @Override
  public long run(ResultConsumer consumer, CancellationToken cancellation) {
    ResultSpool spool = operation.resultSpool().orElse(null);
    if (spool == null) {
      return statement.run(consumer, cancellation);
    }
    Optional<List<VectorBatch>> storedRows;
    try {
      ContinuableRead.requireSameColumns(position, Digests.of(spool.schema()));
      storedRows =
          position.isEnd() ? Optional.of(List.of()) : loadHashesAndStoredRows(spool, cancellation);
      if (storedRows.isEmpty()) {
        requireTablesUnchangedBySession();
      }
      spool.startAt(position.rows(), storedRows.isEmpty());
    } catch (RuntimeException e) {
      releaseSnapshots();
      throw e;
    }
    listener.log(
        "This coordinator has taken the query over after "
            + position.rows().rows()
            + " rows, and "
            + (storedRows.isPresent() ? "continues with the stored result" : "runs it again"));
    if (storedRows.isEmpty()) {
      return statement.run(consumer, cancellation);
    }
    releaseSnapshots();
    onStoredRowsUsed.run();
    storedRows.get().forEach(consumer::accept);
    return -1;
  }

  /**
   * Refuses a second run if the session has changed one of the query's tables since the query
   * began. Otherwise, a client that inserts into the table that it is reading would get its own new
   * rows.
   */
  private void requireTablesUnchangedBySession() {
    List<TableName> tables =
        statement.resumeProperties().map(properties -> properties.tables().get()).orElse(List.of());
    if (operation.session().mayHaveChangedTablesAfter(tableChangeNumberAtStart, tables)) {
      // The message names no table, because a view may hide which tables it reads.
      throw new NyalaException(
          ErrorCode.TAKEOVER_FAILED,
          "The query cannot be taken over from its lost coordinator. The same session has since"
              + " changed a table that the query reads, and a second run would see that change."
              + " Discard the fetched rows and run the query again.");
    }
  }

  /**
   * Loads the stored row hashes into the result spool, which buffers the rows for the client.
   * Returns the rows that the client has not received yet, or empty if the file cannot supply them.
   */
  private Optional<List<VectorBatch>> loadHashesAndStoredRows(
      ResultSpool spool, CancellationToken cancellation) {
    Optional<ResumeProperties> properties = statement.resumeProperties();
    if (position.fileId() == 0 || properties.isEmpty()) {
      return Optional.empty();
    }
    return StoredResult.read(
            store.file(operation.id(), position.fileId()), spool.hashLog(), cancellation)
        .rowsAfter(
            position.rows(),
            Digests.of(properties.get().accessDescription().get()),
            operation.rowHashSeed());
  }

  /**
   * Releases the table snapshots that a query holds from its compilation to the end of its run.
   * Only a run releases them, so this method runs the query with a token that is already cancelled.
   * That run reads nothing.
   */
  private void releaseSnapshots() {
    if (statement.resumeProperties().isEmpty()) {
      return;
    }
    CancellationToken cancelled = new CancellationToken();
    cancelled.cancel(new NyalaException(ErrorCode.CANCELED, "The query need not run again"));
    try {
      statement.run(ResultConsumer.DISCARDING, cancelled);
    } catch (NyalaException expected) {
      // Expected: the cancelled run fails at once, and releases the snapshots.
    }
  }
}
