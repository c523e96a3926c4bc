package io.nyala.jdbc;

import io.nyala.jdbc.protocol.ServerSession;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * Fetches the log of an operation (one execution of a statement) from the server. The server drops
 * the log when the operation is closed. Before the operation is closed, {@link #endOperation}
 * therefore fetches the remaining lines and keeps them for the application. Thread-safe.
 */
final class StatementLog implements QueryLog {
  private static final int LINES_PER_FETCH = 1000;

  private final ServerSession session;
  private final List<String> unreadLines = new ArrayList<>(); // guarded by this
  private ServerSession.Operation operation; // guarded by this; null if none is open
  private String queryId; // guarded by this

  StatementLog(ServerSession session) {
    this.session = session;
  }

  /** Starts the log of a new operation. Unread lines of the previous operation are dropped. */
  synchronized void beginOperation(ServerSession.Operation newOperation) throws SQLException {
    unreadLines.clear();
    operation = newOperation;
    queryId = session.queryId(newOperation);
  }

  /**
   * Fetches and keeps the remaining lines of the operation's log. Must be called before the
   * operation is closed.
   */
  synchronized void endOperation() {
    try {
      fetchAvailableLines();
    } catch (SQLException e) {
      unreadLines.add("WARN  : the rest of the log cannot be fetched: " + e.getMessage());
    } finally {
      operation = null;
    }
  }

  private void fetchAvailableLines() throws SQLException {
    if (operation != null) {
      List<String> lines = session.fetchLog(operation, LINES_PER_FETCH);
      while (!lines.isEmpty()) {
        unreadLines.addAll(lines);
        lines = session.fetchLog(operation, LINES_PER_FETCH);
      }
    }
  }

  @Override
  public synchronized List<String> getQueryLog() throws SQLException {
    fetchAvailableLines();
    List<String> lines = List.copyOf(unreadLines);
    unreadLines.clear();
    return lines;
  }

  @Override
  public synchronized boolean hasMoreLogs() {
    return operation != null || !unreadLines.isEmpty();
  }

  @Override
  public synchronized String getQueryId() {
    return queryId;
  }
}
