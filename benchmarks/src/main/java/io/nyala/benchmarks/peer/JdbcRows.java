package io.nyala.benchmarks.peer;

import java.io.IOException;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/** Runs a statement over JDBC and passes all result rows to a sink. */
public final class JdbcRows {
  private JdbcRows() {}

  /** Executes the SQL text. Passes no rows if the statement has no result set. */
  public static void run(Statement statement, String sql, RowSink rows)
      throws SQLException, IOException {
    if (!statement.execute(sql)) {
      return;
    }
    try (ResultSet result = statement.getResultSet()) {
      @Nullable Object[] row = new @Nullable Object[result.getMetaData().getColumnCount()];
      while (result.next()) {
        for (int i = 0; i < row.length; i++) {
          row[i] = result.getObject(i + 1);
        }
        rows.accept(row);
      }
    }
  }
}
