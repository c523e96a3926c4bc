package io.nyala.jdbc;

import java.sql.Array;
import java.sql.Blob;
import java.sql.CallableStatement;
import java.sql.Clob;
import java.sql.Connection;
import java.sql.NClob;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLXML;
import java.sql.Savepoint;
import java.sql.Struct;

/**
 * Implements the Connection methods that this driver does not support. Each method throws an
 * exception.
 */
abstract class UnsupportedConnection implements Connection {
  @Override
  public CallableStatement prepareCall(String sql) throws SQLException {
    throw NotSupported.methodError("prepareCall");
  }

  @Override
  public CallableStatement prepareCall(String sql, int type, int concurrency) throws SQLException {
    throw NotSupported.methodError("prepareCall");
  }

  @Override
  public Savepoint setSavepoint() throws SQLException {
    throw NotSupported.methodError("setSavepoint");
  }

  @Override
  public Savepoint setSavepoint(String name) throws SQLException {
    throw NotSupported.methodError("setSavepoint");
  }

  @Override
  public void rollback(Savepoint savepoint) throws SQLException {
    throw NotSupported.methodError("rollback(Savepoint)");
  }

  @Override
  public void releaseSavepoint(Savepoint savepoint) throws SQLException {
    throw NotSupported.methodError("releaseSavepoint");
  }

  @Override
  public CallableStatement prepareCall(String sql, int type, int concurrency, int holdability)
      throws SQLException {
    throw NotSupported.methodError("prepareCall");
  }

  @Override
  public PreparedStatement prepareStatement(String sql, int[] columnIndexes) throws SQLException {
    throw NotSupported.methodError("prepareStatement(String, int[])");
  }

  @Override
  public PreparedStatement prepareStatement(String sql, String[] columnNames) throws SQLException {
    throw NotSupported.methodError("prepareStatement(String, String[])");
  }

  @Override
  public Clob createClob() throws SQLException {
    throw NotSupported.methodError("createClob");
  }

  @Override
  public Blob createBlob() throws SQLException {
    throw NotSupported.methodError("createBlob");
  }

  @Override
  public NClob createNClob() throws SQLException {
    throw NotSupported.methodError("createNClob");
  }

  @Override
  public SQLXML createSQLXML() throws SQLException {
    throw NotSupported.methodError("createSQLXML");
  }

  @Override
  public Array createArrayOf(String typeName, Object[] elements) throws SQLException {
    throw NotSupported.methodError("createArrayOf");
  }

  @Override
  public Struct createStruct(String typeName, Object[] attributes) throws SQLException {
    throw NotSupported.methodError("createStruct");
  }
}
