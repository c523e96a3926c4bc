package io.nyala.jdbc;

import java.sql.SQLException;
import java.util.List;

/**
 * Gives access to the messages that the server writes while it compiles and runs a statement. The
 * messages report which data was read or pruned, how many reads were local (the data was stored on
 * the reading host), and how long each step took. Get the QueryLog from a statement before you
 * execute the statement:
 *
 * <pre>
 * QueryLog log = statement.unwrap(QueryLog.class);
 * try (ResultSet rows = statement.executeQuery("select …")) {
 *   while (rows.next()) { … }
 * }
 * log.getQueryLog().forEach(System.out::println);
 * </pre>
 *
 * <p>The log of a query is complete once the query's last row has been fetched. Unread lines stay
 * available until the statement executes again. Any thread may read the log while another thread
 * executes the statement. The methods have the same names as in Hive's driver.
 */
public interface QueryLog {
  /**
   * Returns the lines that were added since the last call. Does not wait for further lines.
   *
   * @throws SQLException if the connection is lost
   */
  List<String> getQueryLog() throws SQLException;

  /**
   * Returns whether more lines may follow, because the statement is running or because some lines
   * have not been read.
   */
  boolean hasMoreLogs();

  /**
   * Returns the id of the latest query, which identifies the query in the server's log and in the
   * server's list of queries. Returns null before the first query.
   */
  String getQueryId();
}
