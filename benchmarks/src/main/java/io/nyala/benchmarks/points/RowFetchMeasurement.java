package io.nyala.benchmarks.points;

import io.nyala.benchmarks.sidebyside.Connector;
import io.nyala.benchmarks.sidebyside.PeerEngine;
import io.nyala.benchmarks.sidebyside.ProcessCpu;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Measures the CPU time per row that an engine and its JDBC driver need to deliver a large result.
 * The result is fetched repeatedly, and every value is read with {@code getObject}. The driver runs
 * in this process.
 */
final class RowFetchMeasurement {
  private RowFetchMeasurement() {}

  /** The header of the Markdown table. */
  static final String TABLE_HEADER =
      "| | rows | rows per CPU second | driver CPU µs per row | engine CPU µs per row |\n"
          + "|---|---:|---:|---:|---:|\n";

  /**
   * Measures one engine.
   *
   * @param table the table to read completely
   * @param warmUpFetches number of times that the table is read before the measurement
   * @param seconds minimum duration of the measurement
   * @return one row of the Markdown table
   */
  static String measure(
      PeerEngine engine, Connector connector, String table, int warmUpFetches, int seconds)
      throws SQLException, IOException {
    List<Long> ownProcess = List.of(ProcessHandle.current().pid());
    try (Connection connection = connector.connect()) {
      for (int i = 0; i < warmUpFetches; i++) {
        fetch(connection, table);
      }
      long driverStartNanos = ProcessCpu.nanos(ownProcess);
      long engineStartNanos = ProcessCpu.nanos(engine.processIds());
      long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
      long rows;
      long fetchedRows = 0;
      do {
        rows = fetch(connection, table);
        fetchedRows += rows;
      } while (System.nanoTime() < end);
      double driverNanosPerRow =
          (double) (ProcessCpu.nanos(ownProcess) - driverStartNanos) / fetchedRows;
      double engineNanosPerRow =
          (double) (ProcessCpu.nanos(engine.processIds()) - engineStartNanos) / fetchedRows;
      return String.format(
          Locale.ROOT,
          "| %s | %d | %.0f | %.2f | %.2f |%n",
          engine.name(),
          rows,
          1e9 / (driverNanosPerRow + engineNanosPerRow),
          driverNanosPerRow / 1e3,
          engineNanosPerRow / 1e3);
    }
  }

  private static long fetch(Connection connection, String table) throws SQLException {
    long rows = 0;
    int nonNullValues = 0;
    try (Statement statement = connection.createStatement();
        ResultSet result = statement.executeQuery("SELECT * FROM " + table)) {
      int columns = result.getMetaData().getColumnCount();
      while (result.next()) {
        rows++;
        for (int i = 1; i <= columns; i++) {
          nonNullValues += result.getObject(i) == null ? 0 : 1;
        }
      }
    }
    if (rows > 0 && nonNullValues == 0) {
      throw new SQLException(
          "Cannot measure fetching: table " + table + " returned only NULL values");
    }
    return rows;
  }
}
