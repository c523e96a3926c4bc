package io.nyala.jdbc;

import java.sql.SQLException;
import java.sql.Statement;

/**
 * Implements the Statement methods that this driver does not support. Each method throws an
 * exception.
 */
abstract class UnsupportedStatement implements Statement {
  @Override
  public void setCursorName(String name) throws SQLException {
    throw NotSupported.methodError("setCursorName");
  }

  @Override
  public int executeUpdate(String sql, int[] columnIndexes) throws SQLException {
    throw NotSupported.methodError("executeUpdate(String, int[])");
  }

  @Override
  public int executeUpdate(String sql, String[] columnNames) throws SQLException {
    throw NotSupported.methodError("executeUpdate(String, String[])");
  }

  @Override
  public boolean execute(String sql, int[] columnIndexes) throws SQLException {
    throw NotSupported.methodError("execute(String, int[])");
  }

  @Override
  public boolean execute(String sql, String[] columnNames) throws SQLException {
    throw NotSupported.methodError("execute(String, String[])");
  }
}
