package io.nyala.storage.parquet;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TimestampValue;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** What DuckDB makes of a file, in the form of {@code Rows}. */
final class DuckDbRows implements AutoCloseable {
  private static final long NANOS_PER_SECOND = 1_000_000_000L;

  private final Connection connection;

  DuckDbRows() throws SQLException {
    connection = DriverManager.getConnection("jdbc:duckdb:");
    execute("SET TimeZone = 'UTC'");
    execute("SET threads = 1");
  }

  void execute(String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  /** Rows of a table, a query in brackets or a file in quotes. */
  List<List<Object>> read(List<Column> columns, String from) throws SQLException {
    List<String> expressions = columns.stream().map(DuckDbRows::expression).toList();
    List<List<Object>> rows = new ArrayList<>();
    try (Statement statement = connection.createStatement();
        ResultSet result =
            statement.executeQuery("SELECT " + String.join(", ", expressions) + " FROM " + from)) {
      while (result.next()) {
        List<Object> row = new ArrayList<>();
        for (int i = 0; i < columns.size(); i++) {
          row.add(value(columns.get(i).type(), result, i + 1));
        }
        rows.add(row);
      }
    }
    return rows;
  }

  private static String expression(Column column) {
    return switch (column.type().kind()) {
      case DATE -> "datediff('day', DATE '1970-01-01', " + column.name() + ")::BIGINT";
      case TIMESTAMP -> "epoch_ns(" + column.name() + "::TIMESTAMP_NS)";
      case BINARY -> "lower(hex(" + column.name() + "))";
      case TINYINT, SMALLINT, INT, BIGINT -> column.name() + "::BIGINT";
      case FLOAT, DOUBLE -> column.name() + "::DOUBLE";
      default -> column.name();
    };
  }

  private static Object value(DataType type, ResultSet result, int column) throws SQLException {
    Object value =
        switch (type.kind()) {
          case BOOLEAN -> result.getBoolean(column);
          case TINYINT, SMALLINT, INT, BIGINT, DATE -> result.getLong(column);
          case FLOAT, DOUBLE -> result.getDouble(column);
          case DECIMAL -> result.getBigDecimal(column);
          case TIMESTAMP -> {
            long nanos = result.getLong(column);
            long second = Math.floorDiv(nanos, NANOS_PER_SECOND);
            yield new TimestampValue(second, (int) (nanos - second * NANOS_PER_SECOND));
          }
          default -> result.getString(column);
        };
    return result.wasNull() ? null : value;
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}
