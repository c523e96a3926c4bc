package io.nyala.storage.remote;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.AccessDecision;
import io.nyala.spi.source.BatchSink;
import io.nyala.spi.source.BatchSinkFactory;
import io.nyala.spi.source.RemoteWork;
import io.nyala.spi.source.SourceContext;
import io.nyala.spi.source.WriteSpec;
import java.util.concurrent.Executor;

/**
 * Opens the sinks of remote tables, such as Kafka and JDBC tables, and passes all other writes to
 * the factory for files.
 */
public final class RemoteSinkFactory implements BatchSinkFactory {
  private final BatchSinkFactory fileSinkFactory;
  private final RemoteTables remoteTables;
  private final Executor executor;

  /** Creates a factory. The executor must be a bounded thread pool for blocking calls. */
  public RemoteSinkFactory(
      BatchSinkFactory fileSinkFactory, RemoteTables remoteTables, Executor executor) {
    this.fileSinkFactory = fileSinkFactory;
    this.remoteTables = remoteTables;
    this.executor = executor;
  }

  @Override
  public BatchSinkFactory actingAs(AccessDecision decision) {
    return new RemoteSinkFactory(fileSinkFactory.actingAs(decision), remoteTables, executor);
  }

  @Override
  public BatchSink open(WriteSpec write, String taskAttempt, SourceContext context) {
    if (!(write.details() instanceof RemoteWork)) {
      return fileSinkFactory.open(write, taskAttempt, context);
    }
    RemoteWork work = (RemoteWork) write.details();
    // The access decision is the coordinator's signed authorization. The engine has verified the
    // signature, so this method only checks that a decision exists and allows this write.
    String location = WriteSpec.remoteLocation(work.table().name());
    if (write.decision().filter(decision -> decision.allowsWritingTo(location)).isEmpty()) {
      throw new NyalaException(
          ErrorCode.INVALID_DECISION,
          "Cannot write to table "
              + write.table()
              + ": the coordinator has not signed an authorization for it. Run the query again");
    }
    RemoteHandler handler = remoteTables.handlerFor(work.table());
    return new RemoteSink(
        () -> handler.openWriter(work, taskAttempt, context), write.table(), executor);
  }
}
