package io.nyala.server.takeover.read;

import static io.nyala.server.takeover.read.ResultFile.Appender.newRecord;

import io.nyala.engine.page.PageCodec;
import io.nyala.server.result.RowHashLog;
import io.nyala.server.result.RowPosition;
import io.nyala.server.session.HandleId;
import io.nyala.spi.vector.VectorBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the shared file with which another coordinator can continue a partly fetched result if
 * this coordinator is lost. The file contains:
 *
 * <ul>
 *   <li>Row hashes, one for each row. A second run of the query uses them to recognize the rows
 *       that the client has already received.
 *   <li>The rows themselves, if the query has finished and its result is small. No second run is
 *       needed then.
 * </ul>
 *
 * <p>A background task writes the file. Before a fetch returns a page of rows, it waits until the
 * file has the hashes of these rows. The query and the task run ahead of the client, so normally
 * only the first fetch waits. After a write failure the file stays incomplete, but the client can
 * still fetch the whole result from this coordinator. Thread-safe.
 */
final class ResultFileWriter {
  private static final Logger LOG = LoggerFactory.getLogger(ResultFileWriter.class);

  /** The number of unwritten hashes that starts a write even if no fetch is waiting. */
  private static final long WRITE_AHEAD_ROWS = 32 << 10;

  /**
   * If a result has at most this many bytes, a fetch waits until the result's rows are stored. The
   * rows of a larger result are stored while the client reads.
   */
  private static final long MAX_AWAITED_ROW_BYTES = 1 << 20;

  /**
   * The rows of a result from {@code start} to the end. {@code accessDigest} identifies the
   * privileges, row filters and masks under which the rows were computed.
   */
  record Rows(RowPosition start, long accessDigest, List<VectorBatch> batches) {}

  private final ResultStore store;
  private final HandleId operationId;
  private final long fileId;
  private final RowHashLog hashLog;

  // Only the task that runs on the store's threads uses these fields.
  private ResultFile.@Nullable Appender appender;
  private long reservedBytes;

  // Guarded by this.
  private @Nullable Rows pendingRows;
  private boolean mustWaitForStoredRows;
  private boolean isResultComplete;
  private boolean isTaskActive;
  private boolean hasMoreWork;

  /** Whether the write task has ever been accepted, and may therefore have opened the file. */
  private boolean wasTaskSubmitted;

  /**
   * Whether a wait timed out or the write task was rejected. While this is true, fetches return
   * without waiting. It becomes false again once the file has caught up with the client.
   */
  private boolean shouldSkipWaiting;

  /** Whether nothing more will be written, because the file is complete or writing has stopped. */
  private boolean isWritingFinished;

  private boolean isClosed;
  private boolean shouldDeleteFiles;

  ResultFileWriter(ResultStore store, HandleId operationId, long fileId, RowHashLog hashLog) {
    this.store = store;
    this.operationId = operationId;
    this.fileId = fileId;
    this.hashLog = hashLog;
  }

  long fileId() {
    return fileId;
  }

  /**
   * Records that the query has produced its last row, and schedules the last write.
   *
   * @param rows the rows to store; null if they are too large
   */
  synchronized void markResultComplete(@Nullable Rows rows) {
    isResultComplete = true;
    pendingRows = isWritingFinished || shouldDeleteFiles ? null : rows;
    mustWaitForStoredRows =
        rows != null
            && rows.batches().stream().mapToLong(VectorBatch::retainedBytes).sum()
                <= MAX_AWAITED_ROW_BYTES;
    scheduleWriteTask();
  }

  /**
   * Waits until the file has the hashes of the first {@code rows} rows, and also the rows of a
   * small finished result. Returns without an error after {@link ResultStore#WRITE_WAIT}, or when
   * writing has stopped.
   */
  synchronized void awaitStored(long rows) {
    if (!isStored(rows) || hashLog.size() - hashLog.copiedRows() >= WRITE_AHEAD_ROWS) {
      scheduleWriteTask();
    }
    long deadline = System.nanoTime() + ResultStore.WRITE_WAIT.toNanos();
    try {
      while (!isStored(rows) && !isWritingFinished && !isClosed && !shouldSkipWaiting) {
        TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
        shouldSkipWaiting = deadline - System.nanoTime() <= 0;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    shouldSkipWaiting &= !isStored(rows);
  }

  private boolean isStored(long rows) {
    return !mustWaitForStoredRows && hashLog.copiedRows() >= Math.min(rows, hashLog.size());
  }

  /**
   * Closes the writer without waiting. The background task writes pending data unless the files are
   * to be deleted. The task then closes the file and releases the reserved bytes.
   *
   * @param deleteFiles whether no coordinator needs the files of the operation any more
   */
  synchronized void close(boolean deleteFiles) {
    isClosed = true;
    shouldDeleteFiles |= deleteFiles;
    if (shouldDeleteFiles) {
      // Free the rows now. While HDFS is slow, thousands of write tasks may be queued, and no
      // memory limit accounts for the rows that they hold.
      pendingRows = null;
    }
    notifyAll();
    scheduleWriteTask();
  }

  /** Submits the write task, or makes the active task loop again. The caller holds the lock. */
  private void scheduleWriteTask() {
    hasMoreWork = true;
    if (!isTaskActive && (!isWritingFinished || isClosed)) {
      isTaskActive =
          isClosed && wasTaskSubmitted
              ? store.submitWithoutLimit(this::runWriteTask)
              : store.submit(this::runWriteTask);
      wasTaskSubmitted |= isTaskActive;
      shouldSkipWaiting |= !isTaskActive;
    }
  }

  private void runWriteTask() {
    while (true) {
      Rows rows;
      boolean isLastWrite;
      boolean shouldWrite;
      synchronized (this) {
        isTaskActive = hasMoreWork;
        if (!hasMoreWork) {
          return;
        }
        hasMoreWork = false;
        rows = pendingRows;
        pendingRows = null;
        isLastWrite = isResultComplete || isClosed;
        // Write even after close(false): the session has moved, and its next coordinator needs
        // the rows.
        shouldWrite = !isWritingFinished && !shouldDeleteFiles;
      }
      if (!shouldWrite || !writeHashesAndRows(rows) || isLastWrite) {
        finishWriting();
      }
    }
  }

  /** Writes all hashes that the file lacks, then the rows. Returns false after a failure. */
  private boolean writeHashesAndRows(@Nullable Rows rows) {
    try {
      for (RowHashLog.HashRange range = hashLog.takeHashesToCopy();
          range.hashes().length > 0;
          range = hashLog.takeHashesToCopy()) {
        ByteBuffer record = newRecord(ResultFile.HASHES, (1 + range.hashes().length) * Long.BYTES);
        record.putLong(range.firstRow()).asLongBuffer().put(range.hashes());
        append(record);
        flush();
      }
      if (rows != null) {
        appendRows(rows);
        flush();
        synchronized (this) {
          mustWaitForStoredRows = false;
          notifyAll();
        }
      }
      return true;
    } catch (IOException | RuntimeException e) {
      LOG.warn(
          "Cannot store the result of operation {} in {}, so another coordinator may be unable to"
              + " continue it: {}",
          operationId,
          ResultStore.DIRECTORY.name(),
          e.toString());
      return false;
    }
  }

  private void appendRows(Rows rows) throws IOException {
    append(
        newRecord(ResultFile.ROWS_BEGIN, 4 * Long.BYTES)
            .putLong(rows.start().rows())
            .putLong(rows.start().sequenceChecksum())
            .putLong(rows.start().multisetChecksum())
            .putLong(rows.accessDigest()));
    for (VectorBatch batch : rows.batches()) {
      synchronized (this) {
        if (shouldDeleteFiles) {
          return;
        }
      }
      byte[] page = PageCodec.encode(batch);
      append(newRecord(ResultFile.ROWS, page.length).put(page));
    }
    append(newRecord(ResultFile.ROWS_END, 0));
  }

  private void append(ByteBuffer record) throws IOException {
    if (!store.tryReserveBytes(record.capacity())) {
      throw new IOException(
          "The files of this coordinator's open results have reached their fixed limit of "
              + (ResultStore.MAX_TOTAL_BYTES >> 30)
              + " GiB. Space is freed when clients close their results");
    }
    reservedBytes += record.capacity();
    if (appender == null) {
      appender = createFile();
    }
    appender.append(record);
  }

  private ResultFile.Appender createFile() throws IOException {
    if (!store.tryReserveOpenFile()) {
      throw new IOException(
          "This coordinator already writes the files of "
              + ResultStore.MAX_OPEN_FILES
              + " unfinished results, which is its fixed limit");
    }
    try {
      return store.file(operationId, fileId).create();
    } catch (IOException | RuntimeException e) {
      store.releaseOpenFile();
      throw e;
    }
  }

  private void flush() throws IOException {
    if (appender != null) {
      appender.flush();
    }
    hashLog.markCopied();
    synchronized (this) {
      notifyAll();
    }
  }

  /**
   * Closes the file. If {@code close} has been called, also releases the reserved bytes, and
   * deletes the operation's files if that call asked for it.
   */
  private void finishWriting() {
    boolean shouldReleaseBytes;
    boolean shouldDelete;
    synchronized (this) {
      isWritingFinished = true;
      shouldReleaseBytes = isClosed;
      shouldDelete = shouldDeleteFiles;
      notifyAll();
    }
    try {
      if (appender != null) {
        store.releaseOpenFile();
        appender.close();
      }
    } catch (IOException | RuntimeException e) {
      LOG.debug("Cannot close the stored result of operation {}", operationId, e);
    }
    appender = null;
    if (shouldReleaseBytes) {
      store.releaseBytes(reservedBytes);
      reservedBytes = 0;
    }
    if (shouldDelete) {
      store.deleteOperationFiles(operationId);
    }
  }
}
