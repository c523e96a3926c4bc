package io.nyala.benchmarks.fetch;

import io.nyala.benchmarks.figures.FigureRow;
import io.nyala.benchmarks.figures.FigureTable;
import io.nyala.benchmarks.machine.ProcessCpu;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Measures the CPU time per row that an engine and its JDBC driver need to deliver a large result.
 * The result is fetched repeatedly, and every value is read with {@code getObject}. The driver runs
 * in this process.
 */
final class RowFetchMeasurement {
  /** The cost of fetching a result with {@code rows} rows. */
  record Result(long rows, double driverNanosPerRow, double engineNanosPerRow) {
    double rowsPerCpuSecond() {
      return 1e9 / (driverNanosPerRow + engineNanosPerRow);
    }

    FigureRow toRow(String client) {
      return FigureRow.of(
          FigureTable.FETCHING,
          client,
          rows,
          rowsPerCpuSecond() / 1e6,
          driverNanosPerRow / 1e3,
          engineNanosPerRow / 1e3);
    }
  }

  /** The clock is read once for this many rows. */
  private static final int ROWS_PER_TIME_CHECK = 4096;

  private final long durationNanos;
  private final int timeoutSeconds;

  /**
   * Creates a measurement.
   *
   * @param duration duration of the warm-up, and minimum duration of the measurement
   * @param timeoutSeconds maximum duration of one fetch
   */
  RowFetchMeasurement(Duration duration, int timeoutSeconds) {
    this.durationNanos = duration.toNanos();
    this.timeoutSeconds = timeoutSeconds;
  }

  /**
   * Measures one engine and driver. The warm-up may end within a result; the measurement reads only
   * whole results, and fails unless each has {@code expectedRows} rows.
   */
  Result measure(List<Long> engineProcesses, Connector connector, String sql, long expectedRows)
      throws SQLException, IOException {
    List<Long> ownProcess = List.of(ProcessHandle.current().pid());
    try (Connection connection = connector.connect()) {
      long warmUpEnd = System.nanoTime() + durationNanos;
      while (System.nanoTime() < warmUpEnd) {
        fetch(connection, sql, warmUpEnd);
      }
      long driverStartNanos = ProcessCpu.nanos(ownProcess);
      long engineStartNanos = ProcessCpu.nanos(engineProcesses);
      long end = System.nanoTime() + durationNanos;
      long fetchedRows = 0;
      do {
        long rows =
            fetch(connection, sql, System.nanoTime() + TimeUnit.SECONDS.toNanos(timeoutSeconds));
        if (rows != expectedRows) {
          throw new SQLException(
              "%s returned %s rows within %s s, but %s were expected"
                  .formatted(sql, rows, timeoutSeconds, expectedRows));
        }
        fetchedRows += rows;
      } while (System.nanoTime() < end);
      return new Result(
          expectedRows,
          (double) (ProcessCpu.nanos(ownProcess) - driverStartNanos) / fetchedRows,
          (double) (ProcessCpu.nanos(engineProcesses) - engineStartNanos) / fetchedRows);
    }
  }

  /** Reads rows until the result ends or the deadline passes, and returns their number. */
  private long fetch(Connection connection, String sql, long deadlineNanos) throws SQLException {
    long rows = 0;
    long nonNullValues = 0;
    try (Statement statement = connection.createStatement()) {
      statement.setQueryTimeout(timeoutSeconds);
      try (ResultSet result = statement.executeQuery(sql)) {
        int columns = result.getMetaData().getColumnCount();
        while (result.next()) {
          rows++;
          for (int i = 1; i <= columns; i++) {
            nonNullValues += result.getObject(i) == null ? 0 : 1;
          }
          if (rows % ROWS_PER_TIME_CHECK == 0 && System.nanoTime() >= deadlineNanos) {
            break;
          }
        }
      }
    }
    if (rows > 0 && nonNullValues == 0) {
      throw new SQLException("Cannot measure fetching: " + sql + " returned only NULL values");
    }
    return rows;
  }
}
