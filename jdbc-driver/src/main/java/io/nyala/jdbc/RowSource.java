package io.nyala.jdbc;

import io.nyala.jdbc.protocol.ColumnInfo;
import io.nyala.jdbc.protocol.FetchedPage;
import io.nyala.jdbc.protocol.ServerSession;
import io.nyala.jdbc.protocol.StartedStatement;
import java.sql.SQLException;
import java.util.List;

/**
 * Supplies the rows of a result set page by page. A page is the group of rows that one fetch
 * returns. Not thread-safe.
 */
interface RowSource {
  List<ColumnInfo> columns();

  /**
   * Returns the next page.
   *
   * @param maxRows maximum number of rows
   * @return the next rows, or an empty page if the result has no more rows
   */
  FetchedPage nextPage(int maxRows) throws SQLException;

  void close() throws SQLException;

  /**
   * Creates a source for a single page that does not come from the server, such as an empty
   * metadata result.
   */
  static RowSource of(List<ColumnInfo> columns, FetchedPage page) {
    return new RowSource() {
      private boolean delivered;

      @Override
      public List<ColumnInfo> columns() {
        return columns;
      }

      @Override
      public FetchedPage nextPage(int maxRows) {
        FetchedPage result = delivered ? new FetchedPage(0, List.of()) : page;
        delivered = true;
        return result;
      }

      @Override
      public void close() {
        delivered = true;
      }
    };
  }

  /**
   * Creates a source that fetches the result of an operation (a statement or a metadata call) that
   * has finished on the server.
   */
  static RowSource of(ServerSession session, ServerSession.Operation operation)
      throws SQLException {
    return of(session, StartedStatement.of(operation), () -> {});
  }

  /**
   * Creates a source for the result of a statement. The source first returns the rows that arrived
   * with the reply to the execute call, if any, and then fetches the rest.
   *
   * @param beforeClose runs once, immediately before the operation is closed
   */
  static RowSource of(ServerSession session, StartedStatement started, Runnable beforeClose)
      throws SQLException {
    ServerSession.Operation operation = started.operation();
    List<ColumnInfo> columns =
        started.columns() == null ? session.columns(operation) : started.columns();
    return new RowSource() {
      private FetchedPage firstPage = started.firstPage();
      private boolean closed;

      @Override
      public List<ColumnInfo> columns() {
        return columns;
      }

      @Override
      public FetchedPage nextPage(int maxRows) throws SQLException {
        FetchedPage page = firstPage;
        firstPage = null;
        if (page != null) {
          return page;
        }
        return started.isFetchedAndClosed()
            ? new FetchedPage(0, List.of())
            : session.fetchRows(operation, columns, maxRows);
      }

      @Override
      public void close() throws SQLException {
        if (!closed) {
          closed = true;
          beforeClose.run();
          if (!started.isFetchedAndClosed()) {
            session.close(operation);
          }
        }
      }
    };
  }
}
