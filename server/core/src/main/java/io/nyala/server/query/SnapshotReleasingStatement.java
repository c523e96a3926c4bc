package io.nyala.server.query;

import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.ResultConsumer;
import io.nyala.server.statement.ResultSchema;
import io.nyala.server.statement.ResumeProperties;
import io.nyala.spi.session.CancellationToken;
import java.util.Optional;

/**
 * Wraps a statement and releases the statement's catalog snapshots after the run. While a snapshot
 * is open, the metastore does not delete the files of transactional tables that the snapshot sees.
 *
 * @param releaseSnapshots releases all snapshots that were opened for the statement
 */
record SnapshotReleasingStatement(CompiledStatement statement, Runnable releaseSnapshots)
    implements CompiledStatement {
  @Override
  public Optional<ResultSchema> schema() {
    return statement.schema();
  }

  @Override
  public long run(ResultConsumer consumer, CancellationToken cancellation) {
    try {
      return statement.run(consumer, cancellation);
    } finally {
      releaseSnapshots.run();
    }
  }

  @Override
  public boolean mayRunAgain() {
    return statement.mayRunAgain();
  }

  @Override
  public Optional<ResumeProperties> resumeProperties() {
    return statement.resumeProperties();
  }

  @Override
  public Runnable privilegeCheck() {
    return statement.privilegeCheck();
  }
}
