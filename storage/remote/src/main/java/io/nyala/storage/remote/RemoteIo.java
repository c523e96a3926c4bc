package io.nyala.storage.remote;

import io.nyala.spi.source.BatchSink;
import io.nyala.spi.source.BatchSource;
import io.nyala.spi.source.RemoteWork;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.source.SourceContext;
import io.nyala.spi.source.Split;
import io.nyala.spi.source.WriteSpec;
import io.nyala.storage.hdfs.IoPools;
import io.nyala.storage.sink.HdfsBatchSinkFactory;
import io.nyala.storage.source.HdfsBatchSourceFactory;
import io.nyala.storage.source.ReadAheadSource;
import io.nyala.storage.table.TableIo;
import java.util.concurrent.Executor;

/** Reads and writes remote tables, such as Kafka and JDBC tables, through their handlers. */
public final class RemoteIo implements TableIo {
  /**
   * The made-up host name under which all remote servers use the I/O pools. The pools limit the
   * threads for each host. With one shared name, slow remote servers cannot take the threads that
   * file reads need.
   */
  private static final String IO_POOL_HOST_NAME = "remote servers";

  private final RemoteTables tables;
  private final Executor executor;

  public RemoteIo(RemoteTables tables, IoPools pools) {
    this.tables = tables;
    this.executor = pools.executorForHost(IO_POOL_HOST_NAME);
  }

  @Override
  public BatchSource openSource(
      ScanSpec scan, Split split, SourceContext context, HdfsBatchSourceFactory files) {
    RemoteWork part = (RemoteWork) split.details();
    RemoteHandler handler = tables.handlerFor(part);
    return ReadAheadSource.ofServer(
        () -> handler.openReader(part, scan, context), scan, split, context, executor);
  }

  @Override
  public BatchSink openSink(
      WriteSpec write, String taskAttempt, SourceContext context, HdfsBatchSinkFactory files) {
    RemoteWork work = (RemoteWork) write.details();
    RemoteHandler handler = tables.handlerFor(work);
    return new RemoteSink(
        () -> handler.openWriter(work, taskAttempt, context), write.table(), executor);
  }

  @Override
  public void close() {
    tables.close();
  }
}
