package io.nyala.jdbc.protocol;

import io.nyala.jdbc.upload.FileUpload;
import java.sql.SQLException;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * A session with the server. This interface hides the Thrift classes from the rest of the driver.
 * Several threads may share a session. The calls of these threads are sent one after the other. No
 * call waits for a query to end: callers poll {@link #status}.
 */
public interface ServerSession extends AutoCloseable {
  /** Identifies an operation, which is a statement or a metadata call that the server runs. */
  interface Operation {
    /**
     * Returns the warnings that the server has sent for this operation, in the order of their
     * arrival. The list only grows at its end. Does not call the server.
     */
    List<String> warnings();
  }

  /** The states of an operation. */
  enum State {
    RUNNING,
    FINISHED,
    CANCELLED,
    TIMED_OUT,
    FAILED,
    CLOSED
  }

  /**
   * The metadata calls. Each corresponds to a method of {@link java.sql.DatabaseMetaData}. The call
   * receives that method's arguments unchanged, including nulls.
   */
  enum MetadataCall {
    CATALOGS,
    SCHEMAS,
    TABLES,
    COLUMNS,
    FUNCTIONS,
    TABLE_TYPES,
    TYPE_INFO,
    PRIMARY_KEYS,
    CROSS_REFERENCE
  }

  /** The status of an operation, as the server reports it. */
  final class Status {
    private final State state;
    private final boolean hasResultSet;
    private final long updateCount;
    private final SQLException failure;

    Status(State state, boolean hasResultSet, long updateCount, SQLException failure) {
      this.state = state;
      this.hasResultSet = hasResultSet;
      this.updateCount = updateCount;
      this.failure = failure;
    }

    public State state() {
      return state;
    }

    public boolean hasResultSet() {
      return hasResultSet;
    }

    /** Returns the update count; -1 if the server does not report one. */
    public long updateCount() {
      return updateCount;
    }

    /** Returns the error if the state is FAILED, CANCELLED, TIMED_OUT or CLOSED; null otherwise. */
    public SQLException failure() {
      return failure;
    }
  }

  /**
   * Starts a statement. The statement may still be running when this method returns.
   *
   * @param timeoutSeconds the query timeout; 0 for no timeout
   * @param maxFirstPageRows maximum number of result rows to fetch in the same round trip. If these
   *     rows are the whole result, the operation may be closed in that round trip too. With 0, no
   *     rows are fetched and the operation stays open
   * @param executionId a new object that identifies this execution in calls of {@link
   *     #cancelPendingExecution}
   */
  StartedStatement execute(String sql, int timeoutSeconds, int maxFirstPageRows, Object executionId)
      throws SQLException;

  /** Returns whether the server accepts uploads for LOAD DATA LOCAL. */
  boolean acceptsFileUploads();

  /**
   * Starts a LOAD DATA LOCAL, which then waits for {@link #sendFiles}. The parameters are those of
   * {@link #execute}.
   */
  StartedStatement executeWithFiles(String sql, int timeoutSeconds, Object executionId)
      throws SQLException;

  /**
   * Sends the files of a statement that {@link #executeWithFiles} has started.
   *
   * @param progress receives the number of bytes sent so far
   */
  void sendFiles(Operation operation, FileUpload files, LongConsumer progress) throws SQLException;

  /** Runs a metadata call and waits until it has finished. */
  Operation runMetadataCall(MetadataCall call, List<String> arguments, List<String> tableTypes)
      throws SQLException;

  Status status(Operation operation) throws SQLException;

  List<ColumnInfo> columns(Operation operation) throws SQLException;

  /** Returns the next rows. Returns an empty page at the end of the result. */
  FetchedPage fetchRows(Operation operation, List<ColumnInfo> columns, int maxRows)
      throws SQLException;

  /**
   * Returns the next lines of the operation's log. Does not wait for lines, so the result may be
   * empty.
   */
  List<String> fetchLog(Operation operation, int maxLines) throws SQLException;

  /**
   * Returns the id that identifies the query in the server's log and in the server's list of
   * queries.
   */
  String queryId(Operation operation) throws SQLException;

  /** Cancels an operation. Works even while another thread is waiting for the answer to a call. */
  void cancel(Operation operation) throws SQLException;

  /**
   * Cancels a statement while {@link #execute} still waits for the server's reply. Does nothing if
   * the reply has arrived, or if the execute request has not been sent yet.
   */
  void cancelPendingExecution(Object executionId) throws SQLException;

  void close(Operation operation) throws SQLException;

  /**
   * Returns three strings: the server's product name, its version, and its SQL keywords that are
   * not keywords of SQL:2003.
   */
  String[] serverInfo() throws SQLException;

  /** Returns whether the server answers within the given time. */
  boolean isAlive(int timeoutMillis);

  /** Sets how long each call waits for its answer; 0 waits forever. */
  void setTimeout(int millis) throws SQLException;

  @Override
  void close() throws SQLException;

  /** Closes the connection without notifying the server. */
  void abort();
}
