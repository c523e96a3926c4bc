package io.nyala.storage.remote;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.source.BatchSink;
import io.nyala.spi.source.RemoteReport;
import io.nyala.spi.source.SinkReport;
import io.nyala.spi.vector.VectorBatch;
import io.nyala.storage.hdfs.HdfsAccess;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a blocking {@link RemoteWriter} to the non-blocking {@link BatchSink} interface. The
 * writer's calls, called steps here, run one after another on an I/O thread. A task without rows
 * opens no writer.
 */
final class RemoteSink implements BatchSink {
  /** A blocking call, such as opening the writer or writing one batch. */
  interface Step<T> {
    T run() throws IOException;
  }

  private final Step<RemoteWriter> writerOpener;
  private final TableName table;
  private final Executor executor;

  // These three fields are used only by the steps, which never run concurrently.
  private @Nullable RemoteWriter writer;
  private long rowCount;

  /** Whether a step has failed or the sink was aborted. The writer must not finish then. */
  private boolean isIncomplete;

  private CompletableFuture<?> lastStep = CompletableFuture.completedFuture(null);

  RemoteSink(Step<RemoteWriter> writerOpener, TableName table, Executor executor) {
    this.writerOpener = writerOpener;
    this.table = table;
    this.executor = executor;
  }

  @Override
  public CompletableFuture<Void> append(VectorBatch batch) {
    return enqueue(
        () -> {
          if (writer == null) {
            writer = writerOpener.run();
          }
          writer.write(batch);
          rowCount += batch.size();
          return null;
        });
  }

  @Override
  public CompletableFuture<SinkReport> finish() {
    return enqueue(
        () -> {
          if (isIncomplete) {
            throw new NyalaException(
                ErrorCode.CANCELED,
                "Cannot finish writing to table "
                    + table
                    + ": the write has failed or was aborted");
          }
          List<RemoteReport> reports =
              writer == null ? List.of() : List.of(new RemoteReport(rowCount, writer.finish()));
          closeWriter();
          return new SinkReport(List.of(), List.of(), List.of(), reports);
        });
  }

  @Override
  public void abort() {
    var unused =
        enqueue(
            () -> {
              isIncomplete = true;
              closeWriter();
              return null;
            });
  }

  private void closeWriter() {
    RemoteWriter open = writer;
    writer = null;
    if (open != null) {
      open.close();
    }
  }

  private synchronized <T> CompletableFuture<T> enqueue(Step<T> step) {
    CompletableFuture<T> next =
        lastStep.handleAsync(
            (value, failure) -> {
              isIncomplete |= failure != null;
              return run(step);
            },
            executor);
    lastStep = next;
    return next;
  }

  private <T> T run(Step<T> step) {
    try {
      return step.run();
    } catch (IOException e) {
      throw new NyalaException(
          ErrorCode.REMOTE_SERVER_ERROR,
          "Cannot write to table " + table + ": " + HdfsAccess.firstLineOfMessage(e),
          e);
    }
  }
}
