package io.nyala.storage.split;

import io.nyala.spi.security.AccessDecision;
import io.nyala.spi.source.BatchSource;
import io.nyala.spi.source.BatchSourceFactory;
import io.nyala.spi.source.RemoteWork;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.source.SourceContext;
import io.nyala.spi.source.Split;
import io.nyala.storage.remote.RemoteHandler;
import io.nyala.storage.remote.RemoteTables;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Opens the splits of remote tables, such as Kafka and JDBC tables, and passes all other splits to
 * the factory for files.
 */
public final class RemoteSourceFactory implements BatchSourceFactory {
  private final BatchSourceFactory fileSourceFactory;
  private final RemoteTables remoteTables;
  private final Executor executor;

  /** Creates a factory. The executor must be a bounded thread pool for blocking calls. */
  public RemoteSourceFactory(
      BatchSourceFactory fileSourceFactory, RemoteTables remoteTables, Executor executor) {
    this.fileSourceFactory = fileSourceFactory;
    this.remoteTables = remoteTables;
    this.executor = executor;
  }

  @Override
  public BatchSourceFactory actingAs(AccessDecision decision) {
    return new RemoteSourceFactory(fileSourceFactory.actingAs(decision), remoteTables, executor);
  }

  @Override
  public BatchSource open(ScanSpec scan, Split split, SourceContext context) {
    if (!(split.details() instanceof RemoteWork)) {
      return fileSourceFactory.open(scan, split, context);
    }
    RemoteWork part = (RemoteWork) split.details();
    RemoteHandler handler = remoteTables.handlerFor(part.table());
    ReadAheadSource.ReaderOpener opener = () -> handler.openReader(part, scan, context);
    return new ReadAheadSource(opener, scan, split, context, executor, new AtomicLong()).start();
  }
}
