package io.nyala.benchmarks.peer;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;

/**
 * Runs queries over JDBC in a separate process. Used for an embedded engine such as DuckDB, and for
 * a driver that must not be on the benchmark's class path. The only command-line argument is the
 * JDBC URL.
 */
public final class JdbcProcess {
  private JdbcProcess() {}

  public static void main(String[] arguments) throws Exception {
    try (Connection connection = DriverManager.getConnection(arguments[0])) {
      QueryLoop.serve(
          (sql, rows) -> {
            // A driver may close a statement that fails, so each query gets a new one.
            try (Statement statement = connection.createStatement()) {
              JdbcRows.run(statement, sql, rows);
            }
          });
    }
  }
}
