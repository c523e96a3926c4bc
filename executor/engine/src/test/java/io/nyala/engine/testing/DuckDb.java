package io.nyala.engine.testing;

import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.type.TypeKind;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A DuckDB in memory, asked what the right answer is. Columns are named c0, c1, … */
public final class DuckDb implements AutoCloseable {
  private final Connection connection;

  public DuckDb() throws SQLException {
    connection = DriverManager.getConnection("jdbc:duckdb:");
  }

  public void execute(String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  public void create(String table, List<DataType> types, List<List<@Nullable Object>> rows)
      throws SQLException {
    List<String> columns = new ArrayList<>();
    for (int i = 0; i < types.size(); i++) {
      columns.add("c" + i + " " + name(types.get(i)));
    }
    try (Statement statement = connection.createStatement()) {
      statement.execute("CREATE TABLE " + table + " (" + String.join(", ", columns) + ")");
    }
    String marks = "?,".repeat(types.size());
    try (PreparedStatement insert =
        connection.prepareStatement(
            "INSERT INTO " + table + " VALUES (" + marks.substring(0, marks.length() - 1) + ")")) {
      for (List<@Nullable Object> row : rows) {
        for (int i = 0; i < row.size(); i++) {
          insert.setObject(i + 1, row.get(i));
        }
        insert.addBatch();
      }
      insert.executeBatch();
    }
  }

  private static String name(DataType type) {
    if (type instanceof DecimalType decimal) {
      return "DECIMAL(" + decimal.precision() + "," + decimal.scale() + ")";
    }
    return type.kind() == TypeKind.STRING ? "VARCHAR" : type.kind().name();
  }

  /** The rows in their order, values in the classes of literals. */
  public List<List<@Nullable Object>> query(String sql, List<DataType> types) throws SQLException {
    List<List<@Nullable Object>> rows = new ArrayList<>();
    try (Statement statement = connection.createStatement();
        ResultSet result = statement.executeQuery(sql)) {
      while (result.next()) {
        List<@Nullable Object> row = new ArrayList<>();
        for (int i = 0; i < types.size(); i++) {
          row.add(value(types.get(i), result, i + 1));
        }
        rows.add(row);
      }
    }
    return rows;
  }

  private static @Nullable Object value(DataType type, ResultSet result, int column)
      throws SQLException {
    Object object = result.getObject(column);
    if (object == null) {
      return null;
    }
    if (type instanceof DecimalType decimal) {
      BigDecimal value = object instanceof BigDecimal exact ? exact : result.getBigDecimal(column);
      return value.setScale(decimal.scale());
    }
    return switch (type.kind()) {
      case DOUBLE -> result.getDouble(column);
      case BOOLEAN -> result.getBoolean(column);
      case STRING, CHAR, VARCHAR -> result.getString(column);
      case DATE -> result.getObject(column, LocalDate.class).toEpochDay();
      default -> result.getLong(column);
    };
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}
