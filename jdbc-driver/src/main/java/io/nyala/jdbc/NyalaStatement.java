package io.nyala.jdbc;

import io.nyala.jdbc.protocol.FetchedPage;
import io.nyala.jdbc.protocol.ServerErrors;
import io.nyala.jdbc.protocol.ServerSession;
import io.nyala.jdbc.protocol.StartedStatement;
import io.nyala.jdbc.protocol.StatementWarnings;
import io.nyala.jdbc.upload.AllowedFiles;
import io.nyala.jdbc.upload.FileUpload;
import io.nyala.jdbc.upload.LoadDataText;
import java.io.InputStream;
import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A JDBC Statement, which runs one SQL statement at a time. On the server, each execution of a SQL
 * statement is called an operation. Any thread may call {@link #cancel}.
 */
class NyalaStatement extends UnsupportedStatement {
  private static final long INITIAL_POLL_MILLIS = 1;
  private static final long MAX_POLL_MILLIS = 100;

  /**
   * The extra time that the driver waits after the query timeout has expired. Normally the server
   * enforces the timeout. If the server has not reported the timeout after this extra time, the
   * driver cancels the statement itself.
   */
  private static final long TIMEOUT_GRACE_MILLIS = 5_000;

  /**
   * How long the driver waits for the outcome after it has cancelled a statement because of a
   * timeout or an interrupt. A statement that runs longer is committing, and may still take effect.
   */
  private static final long OUTCOME_WAIT_MILLIS = 1_000;

  private final NyalaConnection connection;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition cancelSignal = lock.newCondition();

  /** The operation that is running or whose rows are being read. {@link #cancel} cancels it. */
  private volatile ServerSession.Operation currentOperation;

  /**
   * Identifies the running call of {@link #execute(String)}; null if there is none. Until the
   * server has returned a handle for the operation, {@link #cancel} uses this id to say which
   * execution to cancel.
   */
  private volatile Object executionId;

  private final List<BatchPart> batch = new ArrayList<>();
  private volatile boolean cancelRequested;
  private volatile boolean closed;

  /** Null until the application asks for the {@link QueryLog} through {@link #unwrap}. */
  private volatile StatementLog queryLog;

  private final LoadOptions loadOptions = new LoadOptions();
  private final StatementWarnings warnings = new StatementWarnings();

  /** Whether a batch is running. The warnings of all its statements are kept. */
  private boolean isInBatch;

  private NyalaResultSet currentResultSet;
  private long updateCount = -1;
  private int queryTimeoutSeconds;
  private int fetchSize;
  private long maxRows;
  private boolean closeOnCompletion;

  NyalaStatement(NyalaConnection connection) throws SQLException {
    this.connection = connection;
    this.queryTimeoutSeconds = connection.url().getNonNegativeInt(DriverProperty.QUERY_TIMEOUT);
    this.fetchSize = connection.url().getNonNegativeInt(DriverProperty.FETCH_SIZE);
  }

  final void requireOpen() throws SQLException {
    if (closed) {
      throw new SQLException("The statement is closed", "HY010");
    }
    connection.requireOpen();
  }

  @Override
  public boolean execute(String sql) throws SQLException {
    requireOpen();
    closeCurrentResultSet();
    if (!isInBatch) {
      warnings.reset();
    }
    updateCount = -1;
    cancelRequested = false;
    Object newExecutionId = new Object();
    executionId = newExecutionId;
    ServerSession session = connection.session();
    ServerSession.Operation operation = null;
    boolean skipClosingOperation = false;
    try {
      FileUpload upload = prepareFileUpload(sql, session);
      StartedStatement started =
          upload != null
              ? session.executeWithFiles(sql, queryTimeoutSeconds, newExecutionId)
              : session.execute(
                  sql, queryTimeoutSeconds, queryLog == null ? firstPageSize() : 0, newExecutionId);
      operation = started.operation();
      warnings.follow(operation);
      currentOperation = started.isFetchedAndClosed() ? null : operation;
      if (queryLog != null) {
        queryLog.beginOperation(operation);
      }
      skipClosingOperation = started.isFetchedAndClosed();
      if (upload != null) {
        sendFiles(session, operation, upload);
      }
      ServerSession.Status status =
          started.status() == null ? awaitCompletion(session, operation) : started.status();
      if (status.hasResultSet()) {
        RowSource rows = RowSource.of(session, started, this::detachOperation);
        currentResultSet = new NyalaResultSet(this, rows, fetchSize, maxRows);
        skipClosingOperation = true;
        return true;
      }
      updateCount = Math.max(0, status.updateCount());
      return false;
    } finally {
      executionId = null;
      if (operation != null && !skipClosingOperation) {
        detachOperation();
        closeQuietly(session, operation);
      }
    }
  }

  /**
   * Returns the files that the driver uploads for a LOAD DATA LOCAL. Returns null for other
   * statements. Also returns null if the server does not accept uploads, such as HiveServer2, where
   * LOCAL means the server's own disk.
   */
  private FileUpload prepareFileUpload(String sql, ServerSession session) throws SQLException {
    InputStream content = loadOptions.content;
    loadOptions.content = null;
    Optional<String> path = LoadDataText.localPath(sql);
    if (path.isPresent() && session.acceptsFileUploads()) {
      return content != null
          ? FileUpload.ofContent(path.get(), content)
          : FileUpload.ofPath(
              path.get(), new AllowedFiles(connection.url().get(DriverProperty.LOCAL_DIRECTORIES)));
    }
    if (content == null) {
      return null;
    }
    throw path.isPresent()
        ? NotSupported.featureError("Sending files to this server")
        : new SQLException(
            "LocalLoad.setContent was called, but the statement is not a LOAD DATA LOCAL INPATH",
            "HY010");
  }

  private void sendFiles(
      ServerSession session, ServerSession.Operation operation, FileUpload upload)
      throws SQLException {
    if (cancelRequested) {
      session.cancel(operation);
    }
    LocalLoad.ProgressListener listener = loadOptions.listener;
    session.sendFiles(
        operation,
        upload,
        sentBytes -> {
          if (listener != null) {
            listener.onProgress(sentBytes, upload.totalBytes());
          }
        });
  }

  /**
   * The content and the progress listener that the application has set for LOAD DATA LOCAL. Both
   * fields may be null.
   */
  private static final class LoadOptions implements LocalLoad {
    private InputStream content;
    private ProgressListener listener;

    @Override
    public void setContent(InputStream content) {
      this.content = content;
    }

    @Override
    public void setProgressListener(ProgressListener listener) {
      this.listener = listener;
    }
  }

  private int firstPageSize() {
    return maxRows > 0 ? (int) Math.min(fetchSize, maxRows) : fetchSize;
  }

  /**
   * Sets {@code currentOperation} to null and fetches the remaining log lines of that operation.
   * Must be called before the operation is closed.
   */
  private void detachOperation() {
    currentOperation = null;
    if (queryLog != null) {
      queryLog.endOperation();
    }
  }

  private ServerSession.Status awaitCompletion(
      ServerSession session, ServerSession.Operation operation) throws SQLException {
    long limitMillis =
        queryTimeoutSeconds > 0
            ? queryTimeoutSeconds * 1000L + TIMEOUT_GRACE_MILLIS
            : Long.MAX_VALUE;
    ServerSession.Status status = poll(session, operation, limitMillis);
    if (status.state() == ServerSession.State.RUNNING) {
      status = stop(session, operation);
    }
    if (status.state() != ServerSession.State.FINISHED) {
      throw status.failure();
    }
    return status;
  }

  /**
   * Asks for the status until the operation has ended, the time has passed or the thread is
   * interrupted. Returns the last status.
   */
  private ServerSession.Status poll(
      ServerSession session, ServerSession.Operation operation, long limitMillis)
      throws SQLException {
    long startNanos = System.nanoTime();
    long waitMillis = INITIAL_POLL_MILLIS;
    boolean cancelSent = false;
    while (true) {
      if (cancelRequested && !cancelSent) {
        cancelSent = true;
        requestCancel(session, operation);
      }
      ServerSession.Status status = session.status(operation);
      if (status.state() != ServerSession.State.RUNNING
          || TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos) > limitMillis
          || !sleep(waitMillis, cancelSent)) {
        return status;
      }
      waitMillis = Math.min(MAX_POLL_MILLIS, waitMillis * 2);
    }
  }

  /** Ignores a refused cancel, because only the status says what has become of the statement. */
  private void requestCancel(ServerSession session, ServerSession.Operation operation)
      throws SQLException {
    try {
      session.cancel(operation);
    } catch (SQLException e) {
      if (!connection.isOpen()) {
        throw e;
      }
    }
  }

  /**
   * Cancels an operation after a timeout or an interrupt, and reports its outcome. Returns the
   * status if the operation has ended by itself. The thread stays interrupted.
   */
  private ServerSession.Status stop(ServerSession session, ServerSession.Operation operation)
      throws SQLException {
    boolean isInterrupted = Thread.interrupted();
    cancelRequested = true;
    ServerSession.Status status;
    try {
      status = poll(session, operation, OUTCOME_WAIT_MILLIS);
    } finally {
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
    String reason =
        isInterrupted
            ? "The thread was interrupted"
            : "The query timeout of " + queryTimeoutSeconds + " s has expired";
    if (status.state() == ServerSession.State.RUNNING) {
      throw ServerErrors.outcomeUnknown(
          reason
              + ", but the server could not stop the statement, which may still take effect. Check"
              + " whether it took effect before you repeat it");
    }
    if (status.state() == ServerSession.State.CANCELLED) {
      String message = reason + ", so the statement was cancelled";
      throw isInterrupted
          ? new SQLException(message, "HY008", status.failure())
          : new SQLTimeoutException(message, "HYT00", status.failure());
    }
    return status;
  }

  /** Sleeps, unless a cancel must be sent. Returns false if the thread is interrupted. */
  private boolean sleep(long millis, boolean cancelSent) {
    lock.lock();
    try {
      long nanos = TimeUnit.MILLISECONDS.toNanos(millis);
      while ((cancelSent || !cancelRequested) && nanos > 0) {
        nanos = cancelSignal.awaitNanos(nanos);
      }
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    } finally {
      lock.unlock();
    }
  }

  private static void closeQuietly(ServerSession session, ServerSession.Operation operation) {
    try {
      session.close(operation);
    } catch (SQLException ignored) {
      // The exception is ignored, so that a failure to close does not hide the statement's own
      // result or error.
    }
  }

  /**
   * Cancels the current statement. This also works while the server is compiling the statement, and
   * while the result rows are being read. Has no effect if nothing is running.
   */
  @Override
  public void cancel() throws SQLException {
    Object pendingExecutionId;
    lock.lock();
    try {
      pendingExecutionId = executionId;
      if (pendingExecutionId != null) {
        cancelRequested = true;
        cancelSignal.signalAll();
      }
    } finally {
      lock.unlock();
    }
    ServerSession.Operation operation = currentOperation;
    if (operation != null) {
      cancel(operation);
    } else if (pendingExecutionId != null) {
      connection.session().cancelPendingExecution(pendingExecutionId);
    }
  }

  private void cancel(ServerSession.Operation operation) throws SQLException {
    try {
      connection.session().cancel(operation);
    } catch (SQLException e) {
      // If the operation has ended in the meantime, the error does not matter.
      if (currentOperation == operation) {
        throw e;
      }
    }
  }

  @Override
  public ResultSet executeQuery(String sql) throws SQLException {
    if (!execute(sql)) {
      throw new SQLException(
          "The statement has no result set. Call execute() instead of executeQuery()", "07005");
    }
    return currentResultSet;
  }

  @Override
  public int executeUpdate(String sql) throws SQLException {
    if (execute(sql)) {
      closeCurrentResultSet();
      throw new SQLException(
          "The statement has a result set. Call executeQuery() instead of executeUpdate()",
          "07005");
    }
    return getUpdateCount();
  }

  @Override
  public long executeLargeUpdate(String sql) throws SQLException {
    executeUpdate(sql);
    return getLargeUpdateCount();
  }

  @Override
  public boolean execute(String sql, int generatedKeys) throws SQLException {
    requireNoGeneratedKeys(generatedKeys);
    return execute(sql);
  }

  @Override
  public int executeUpdate(String sql, int generatedKeys) throws SQLException {
    requireNoGeneratedKeys(generatedKeys);
    return executeUpdate(sql);
  }

  @Override
  public long executeLargeUpdate(String sql, int generatedKeys) throws SQLException {
    requireNoGeneratedKeys(generatedKeys);
    return executeLargeUpdate(sql);
  }

  private static void requireNoGeneratedKeys(int generatedKeys) throws SQLException {
    if (generatedKeys != Statement.NO_GENERATED_KEYS) {
      throw NotSupported.featureError("Returning generated keys");
    }
  }

  @Override
  public void addBatch(String sql) throws SQLException {
    requireOpen();
    batch.add(new BatchPart(sql, List.of(batch.size())));
  }

  @Override
  public void clearBatch() throws SQLException {
    requireOpen();
    batch.clear();
  }

  @Override
  public final int[] executeBatch() throws SQLException {
    return Arrays.stream(executeLargeBatch())
        .mapToInt(count -> (int) Math.min(Integer.MAX_VALUE, count))
        .toArray();
  }

  @Override
  public long[] executeLargeBatch() throws SQLException {
    List<BatchPart> parts = List.copyOf(batch);
    clearBatch();
    return executeBatch(parts, parts.size());
  }

  /**
   * Runs the statements of a batch one after the other, and stops at the first statement that
   * fails. A command is one call of {@code addBatch}. One statement may cover several commands,
   * because the rows of INSERT commands are combined.
   *
   * @return the update count of each command
   * @throws BatchUpdateException if a statement fails. The exception holds the update counts of all
   *     commands; the count is EXECUTE_FAILED for commands that are not known to have taken effect
   */
  final long[] executeBatch(List<BatchPart> parts, int totalCommandCount) throws SQLException {
    closeCurrentResultSet();
    warnings.reset();
    isInBatch = true;
    try {
      return executeParts(parts, totalCommandCount);
    } finally {
      isInBatch = false;
    }
  }

  private long[] executeParts(List<BatchPart> parts, int totalCommandCount) throws SQLException {
    long[] counts = new long[totalCommandCount];
    Arrays.fill(counts, EXECUTE_FAILED);
    for (BatchPart part : parts) {
      try {
        executeUpdate(part.sql());
      } catch (SQLException e) {
        throw new BatchUpdateException(
            e.getMessage(), e.getSQLState(), e.getErrorCode(), counts, e);
      }
      long rows = getLargeUpdateCount();
      int commandCount = part.commandIndexes().size();
      for (int command : part.commandIndexes()) {
        counts[command] = commandCount == 1 ? rows : rows == commandCount ? 1 : SUCCESS_NO_INFO;
      }
    }
    return counts;
  }

  /** Returns an empty result, because the server never generates keys. */
  @Override
  public ResultSet getGeneratedKeys() throws SQLException {
    requireOpen();
    return new NyalaResultSet(
        this, RowSource.of(List.of(), new FetchedPage(0, List.of())), fetchSize, 0);
  }

  @Override
  public ResultSet getResultSet() throws SQLException {
    requireOpen();
    return currentResultSet;
  }

  @Override
  public int getUpdateCount() throws SQLException {
    return (int) Math.min(Integer.MAX_VALUE, getLargeUpdateCount());
  }

  @Override
  public long getLargeUpdateCount() throws SQLException {
    requireOpen();
    return currentResultSet == null ? updateCount : -1;
  }

  @Override
  public boolean getMoreResults() throws SQLException {
    return getMoreResults(CLOSE_CURRENT_RESULT);
  }

  @Override
  public boolean getMoreResults(int current) throws SQLException {
    requireOpen();
    if (current == CLOSE_CURRENT_RESULT || current == CLOSE_ALL_RESULTS) {
      closeCurrentResultSet();
    } else {
      throw NotSupported.featureError("Keeping the current result open");
    }
    updateCount = -1;
    return false;
  }

  private void closeCurrentResultSet() throws SQLException {
    NyalaResultSet openResult = currentResultSet;
    currentResultSet = null;
    if (openResult != null) {
      openResult.close();
    }
  }

  /**
   * Closes this statement if {@code closeOnCompletion} is set. The result set calls this method
   * after closing itself.
   */
  void onResultSetClosed(NyalaResultSet resultSet) throws SQLException {
    if (resultSet == currentResultSet && closeOnCompletion) {
      close();
    }
  }

  @Override
  public void close() throws SQLException {
    if (closed) {
      return;
    }
    closed = true;
    connection.unregister(this);
    if (executionId != null) {
      cancel();
    }
    if (connection.isOpen()) {
      closeCurrentResultSet();
    }
  }

  @Override
  public boolean isClosed() {
    return closed || !connection.isOpen();
  }

  @Override
  public int getQueryTimeout() throws SQLException {
    requireOpen();
    return queryTimeoutSeconds;
  }

  @Override
  public void setQueryTimeout(int seconds) throws SQLException {
    queryTimeoutSeconds = requireNonNegative("query timeout", seconds);
  }

  @Override
  public int getFetchSize() throws SQLException {
    requireOpen();
    return fetchSize;
  }

  /** Sets the number of rows per fetch. The value 0 selects the connection's default fetch size. */
  @Override
  public void setFetchSize(int rows) throws SQLException {
    int size = requireNonNegative("fetch size", rows);
    fetchSize = size == 0 ? connection.url().getNonNegativeInt(DriverProperty.FETCH_SIZE) : size;
  }

  @Override
  public int getMaxRows() throws SQLException {
    return (int) Math.min(Integer.MAX_VALUE, getLargeMaxRows());
  }

  @Override
  public long getLargeMaxRows() throws SQLException {
    requireOpen();
    return maxRows;
  }

  @Override
  public void setMaxRows(int rows) throws SQLException {
    setLargeMaxRows(rows);
  }

  @Override
  public void setLargeMaxRows(long rows) throws SQLException {
    maxRows = requireNonNegative("maximum number of rows", rows);
  }

  private <N extends Number> N requireNonNegative(String propertyName, N value)
      throws SQLException {
    requireOpen();
    if (value.longValue() < 0) {
      throw new SQLException("The " + propertyName + " must not be negative", "HY024");
    }
    return value;
  }

  @Override
  public int getMaxFieldSize() throws SQLException {
    requireOpen();
    return 0;
  }

  @Override
  public void setMaxFieldSize(int size) throws SQLException {
    requireOpen();
    if (size != 0) {
      throw NotSupported.methodError("setMaxFieldSize");
    }
  }

  /** Has no effect, because the driver never processes JDBC escapes. */
  @Override
  public void setEscapeProcessing(boolean enable) throws SQLException {
    requireOpen();
  }

  /** Returns the warnings of the latest execution, including those that came with its rows. */
  @Override
  public SQLWarning getWarnings() throws SQLException {
    requireOpen();
    return warnings.chain();
  }

  @Override
  public void clearWarnings() throws SQLException {
    requireOpen();
    warnings.clear();
  }

  @Override
  public int getFetchDirection() throws SQLException {
    requireOpen();
    return ResultSet.FETCH_FORWARD;
  }

  @Override
  public void setFetchDirection(int direction) throws SQLException {
    requireOpen();
    if (direction != ResultSet.FETCH_FORWARD) {
      throw NotSupported.featureError("A fetch direction other than FETCH_FORWARD");
    }
  }

  @Override
  public int getResultSetConcurrency() throws SQLException {
    requireOpen();
    return ResultSet.CONCUR_READ_ONLY;
  }

  @Override
  public int getResultSetType() throws SQLException {
    requireOpen();
    return ResultSet.TYPE_FORWARD_ONLY;
  }

  @Override
  public int getResultSetHoldability() throws SQLException {
    requireOpen();
    return ResultSet.HOLD_CURSORS_OVER_COMMIT;
  }

  @Override
  public Connection getConnection() throws SQLException {
    requireOpen();
    return connection;
  }

  @Override
  public void setPoolable(boolean poolable) throws SQLException {
    requireOpen();
  }

  @Override
  public boolean isPoolable() throws SQLException {
    requireOpen();
    return false;
  }

  @Override
  public void closeOnCompletion() throws SQLException {
    requireOpen();
    closeOnCompletion = true;
  }

  @Override
  public boolean isCloseOnCompletion() throws SQLException {
    requireOpen();
    return closeOnCompletion;
  }

  /**
   * Returns the {@link QueryLog} or the {@link LocalLoad} if {@code targetClass} is one of these
   * interfaces, and otherwise this statement. After the first request for the QueryLog, this
   * statement keeps the log lines of each execution until the next execution starts.
   */
  @Override
  public <T> T unwrap(Class<T> targetClass) throws SQLException {
    if (targetClass == QueryLog.class) {
      requireOpen();
      if (queryLog == null) {
        queryLog = new StatementLog(connection.session());
      }
      return targetClass.cast(queryLog);
    }
    if (targetClass == LocalLoad.class) {
      requireOpen();
      return targetClass.cast(loadOptions);
    }
    return Unwrapping.unwrap(this, targetClass);
  }

  @Override
  public boolean isWrapperFor(Class<?> targetClass) {
    return targetClass == QueryLog.class
        || targetClass == LocalLoad.class
        || targetClass.isInstance(this);
  }
}
