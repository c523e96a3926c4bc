package io.nyala.security.admin.store;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** Runs SQL statements with parameters in the database of the store. */
final class StoreQueries {
  /** Converts the current row of a result. */
  interface RowMapper<T> {
    T read(ResultSet row) throws SQLException;
  }

  private StoreQueries() {}

  /** Returns the number of changed rows. */
  static int update(Connection connection, String sql, Object... parameters) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      return bind(statement, parameters).executeUpdate();
    }
  }

  static <T> List<T> list(
      Connection connection, String sql, RowMapper<T> mapper, Object... parameters)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql);
        ResultSet rows = bind(statement, parameters).executeQuery()) {
      List<T> found = new ArrayList<>();
      while (rows.next()) {
        found.add(mapper.read(rows));
      }
      return found;
    }
  }

  /** Returns the number in the first row; 0 for NULL, or if there is no row. */
  static long number(Connection connection, String sql, Object... parameters) throws SQLException {
    return list(connection, sql, row -> row.getLong(1), parameters).stream().findFirst().orElse(0L);
  }

  private static PreparedStatement bind(PreparedStatement statement, Object[] parameters)
      throws SQLException {
    for (int i = 0; i < parameters.length; i++) {
      statement.setObject(i + 1, parameters[i]);
    }
    return statement;
  }
}
