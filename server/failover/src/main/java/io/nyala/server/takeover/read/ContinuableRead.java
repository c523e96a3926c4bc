package io.nyala.server.takeover.read;

import io.nyala.server.operation.Operation;
import io.nyala.server.operation.OperationAttachment;
import io.nyala.server.operation.ResultPage;
import io.nyala.server.operation.ResultSpool;
import io.nyala.server.result.RowPosition;
import io.nyala.server.statement.ResultSchema;
import io.nyala.server.statement.ResumeProperties;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Serves the pages of an open read (a query or a metadata call) so that another coordinator can
 * take the read over, that is, continue it after this coordinator is lost. Each page begins at the
 * client's position, which consists of the number of rows that the client has received and the
 * checksums of these rows. Before the client gets a page, a hash of each of its rows is stored in a
 * file that all coordinators can read.
 *
 * <p>A read that was taken over starts to run only when a call needs its state, columns or rows.
 * Cancelling it, closing it or fetching its log does not start it. Thread-safe.
 */
public final class ContinuableRead implements OperationAttachment {
  private final Operation operation;
  private final ResultStore sharedResultStore;
  private final SecureRandom randomness;

  /** Runs when the read is closed here because its session has moved to another coordinator. */
  private final Runnable onSessionMoved;

  /** Starts a read that was taken over. Null after the start, and for a read that began here. */
  private final AtomicReference<@Nullable Consumer<FetchPosition>> deferredStart =
      new AtomicReference<>();

  /** Lets only one fetch run at a time. A fetch holds this lock while it waits for rows. */
  private final Object fetchLock = new Object();

  /** Whether the read was taken over and the client has not yet sent a valid position. */
  private volatile boolean needsPosition;

  /**
   * Whether files of this read may exist that {@link #writer} did not write, such as a stored
   * request or a file of the former coordinator.
   */
  private volatile boolean mayHaveOtherFiles;

  /** The id of another coordinator's file that holds all remaining rows; 0 if there is none. */
  private volatile long inheritedFileId;

  private volatile long schemaDigest;
  private boolean hasPassedRowsToWriter; // guarded by fetchLock

  // Guarded by this.
  private @Nullable ResultFileWriter writer;
  private boolean closed;

  /** A page, and the position of a client that has received it. */
  public record PositionedPage(ResultPage page, FetchPosition end) {}

  /**
   * The parameters of a fetch. {@code fromStart} asks for the first row again. {@code callNumber}
   * is the Thrift sequence number by which a retry is recognized; 0 if unknown.
   */
  public record PageRequest(boolean fromStart, long maxRows, long maxBytes, int callNumber) {}

  ContinuableRead(
      Operation operation,
      ResultStore sharedResultStore,
      SecureRandom randomness,
      Runnable onSessionMoved) {
    this.onSessionMoved = onSessionMoved;
    this.operation = operation;
    this.sharedResultStore = sharedResultStore;
    this.randomness = randomness;
    operation.session().recordContinuableQueryOpened();
  }

  /**
   * Marks the read as taken over, and defers its execution. {@code start} runs when the client
   * first asks for the read's state, columns or rows.
   */
  void deferStart(Consumer<FetchPosition> start) {
    needsPosition = true;
    mayHaveOtherFiles = true;
    deferredStart.set(start);
  }

  /**
   * Records that the read's request is stored in a shared file, which the final close must delete.
   */
  void markRequestStored() {
    mayHaveOtherFiles = true;
  }

  /**
   * Records that a file of the former coordinator holds all remaining rows, so no new file is
   * needed.
   */
  void inheritFile(long fileId) {
    inheritedFileId = fileId;
  }

  /** Starts a read that was taken over, unless the read has already started. Does not wait. */
  public void start(Optional<FetchPosition> position) {
    Consumer<FetchPosition> start = deferredStart.getAndSet(null);
    if (start != null) {
      start.accept(position.orElse(FetchPosition.START));
    }
  }

  /**
   * Prepares a fetch of rows.
   *
   * @return true if the caller must wait until the operation has rows or has ended
   * @throws NyalaException TAKEOVER_FAILED if the read was taken over and the position is missing
   */
  public boolean prepareFetch(Optional<FetchPosition> position, boolean fromStart) {
    if (!needsPosition || operation.failure().isPresent()) {
      return false;
    }
    if (position.isEmpty()) {
      throw new NyalaException(
          ErrorCode.TAKEOVER_FAILED,
          "The result cannot be continued. Its coordinator was lost, and the client has not said"
              + " which rows it has received. Continuing a result requires Nyala's JDBC driver,"
              + " or Hive's JDBC driver"
              + " over HTTP with a balancer that passes the cookie "
              + PositionCookie.NAME
              + ". Discard the fetched rows and run the query again.");
    }
    if (isFetchAfterLastRow(position, fromStart)) {
      return false;
    }
    start(position);
    return !operation.state().isFetchable() && !operation.state().isTerminal();
  }

  /**
   * Returns whether the client already has the last row of a read that was taken over. Such a fetch
   * gets an empty page, and does not start the read.
   */
  private boolean isFetchAfterLastRow(Optional<FetchPosition> position, boolean fromStart) {
    return deferredStart.get() != null
        && !fromStart
        && position.filter(FetchPosition::isEnd).isPresent()
        && operation.failure().isEmpty();
  }

  /** Returns the position of a client that has just received the schema of the result. */
  public FetchPosition positionAfterSchemaSent(FetchPosition before, ResultSchema schema) {
    requireSameColumns(before, digestOf(schema));
    return new FetchPosition(before.rows(), digestOf(schema), before.fileId(), before.isEnd());
  }

  private long digestOf(ResultSchema schema) {
    if (schemaDigest == 0) {
      schemaDigest = Digests.of(schema);
    }
    return schemaDigest;
  }

  static void requireSameColumns(FetchPosition position, long schemaDigest) {
    if (position.schemaDigest() != 0 && position.schemaDigest() != schemaDigest) {
      throw new NyalaException(
          ErrorCode.TAKEOVER_FAILED,
          "The query cannot be taken over from its lost coordinator, because the columns of its"
              + " result have changed since it began. Run the query again.");
    }
  }

  /**
   * Returns the next page. Call {@link #prepareFetch} first.
   *
   * @param position the position of the client; without one, the page follows the previous page
   */
  public PositionedPage fetch(Optional<FetchPosition> position, PageRequest request) {
    if (isFetchAfterLastRow(position, request.fromStart())) {
      FetchPosition end = position.orElseThrow();
      ResultSchema noColumns = new ResultSchema(List.of());
      return new PositionedPage(new ResultPage(noColumns, end.rows().rows(), List.of()), end);
    }
    synchronized (fetchLock) {
      Optional<ResultSpool> known = operation.resultSpool();
      known.ifPresent(ResultSpool::enablePositionTracking);
      if (position.isPresent() && known.isPresent() && operation.state().isFetchable()) {
        seekToClientPosition(position.get(), known.get());
      }
      ResultPage page =
          operation.fetch(
              request.fromStart(),
              request.maxRows(),
              request.maxBytes(),
              position.isPresent() ? 0 : request.callNumber());
      ResultSpool spool = operation.resultSpool().orElseThrow();
      RowPosition end = spool.pageEnd().orElseThrow();
      boolean isEnd = spool.isEndOfResult(end.rows());
      long fileId = isEnd ? 0 : storeForTakeover(spool, end);
      return new PositionedPage(
          page, new FetchPosition(end, digestOf(spool.schema()), fileId, isEnd));
    }
  }

  private void seekToClientPosition(FetchPosition position, ResultSpool spool) {
    requireSameColumns(position, digestOf(spool.schema()));
    Optional<RowPosition> rows = Optional.of(position.rows());
    if (!rows.equals(spool.pageEnd()) && !rows.equals(spool.pageStart())) {
      throw new NyalaException(
          ErrorCode.TAKEOVER_FAILED,
          "The result cannot be continued. The client says that it has received "
              + position.rows().rows()
              + " rows, but they are not the rows that this coordinator has sent. Discard the"
              + " fetched rows and run the query again.");
    }
    operation.seek(position.rows().rows());
    needsPosition = false;
  }

  /**
   * Stores the row hashes up to {@code end} in the shared file, and also the rows of a small
   * finished result. Returns the id of the file, or 0 if there is no file.
   */
  private long storeForTakeover(ResultSpool spool, RowPosition end) {
    Optional<ResumeProperties> properties = operation.resumeProperties();
    if (inheritedFileId != 0
        || properties.isEmpty()
        || !(sharedResultStore.hasSeenOtherCoordinator() || mayHaveOtherFiles)) {
      return inheritedFileId;
    }
    ResultFileWriter file;
    boolean isFirstPage;
    synchronized (this) {
      if (closed) {
        return 0;
      }
      isFirstPage = writer == null;
      if (writer == null) {
        writer =
            new ResultFileWriter(
                sharedResultStore, operation.id(), randomness.nextLong() | 1, spool.hashLog());
      }
      file = writer;
    }
    if (!hasPassedRowsToWriter && spool.isComplete()) {
      hasPassedRowsToWriter = true;
      RowPosition start = spool.pageStart().orElseThrow();
      long access = Digests.of(properties.get().accessDescription().get());
      file.markResultComplete(
          spool
              // Store rows only if the result was complete at its first page. Otherwise only its
              // last rows remain, and the client is about to fetch them.
              .rowsFrom(start.rows(), isFirstPage ? sharedResultStore.maxRowBytes() : 0)
              .map(batches -> new ResultFileWriter.Rows(start, access, batches))
              .orElse(null));
    }
    file.awaitStored(end.rows());
    return file.fileId();
  }

  @Override
  public synchronized void close(boolean isFinal) {
    if (!closed) {
      operation.session().recordContinuableQueryClosed();
    }
    closed = true;
    if (!isFinal) {
      onSessionMoved.run();
    }
    if (writer != null) {
      writer.close(isFinal);
    } else if (isFinal && mayHaveOtherFiles) {
      sharedResultStore.deleteOperationFiles(operation.id());
    }
  }
}
