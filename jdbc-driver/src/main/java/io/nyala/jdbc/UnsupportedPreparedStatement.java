package io.nyala.jdbc;

import java.io.InputStream;
import java.io.Reader;
import java.net.URL;
import java.sql.Array;
import java.sql.Blob;
import java.sql.Clob;
import java.sql.NClob;
import java.sql.PreparedStatement;
import java.sql.Ref;
import java.sql.RowId;
import java.sql.SQLException;
import java.sql.SQLXML;
import java.sql.Time;
import java.util.Calendar;

/**
 * Implements the PreparedStatement methods that this driver does not support. Each method throws an
 * exception.
 */
abstract class UnsupportedPreparedStatement extends NyalaStatement implements PreparedStatement {
  UnsupportedPreparedStatement(NyalaConnection connection) throws SQLException {
    super(connection);
  }

  @Override
  public void setAsciiStream(int parameterIndex, InputStream value, int length)
      throws SQLException {
    throw NotSupported.methodError("setAsciiStream");
  }

  @Override
  @Deprecated
  public void setUnicodeStream(int parameterIndex, InputStream value, int length)
      throws SQLException {
    throw NotSupported.methodError("setUnicodeStream");
  }

  @Override
  public void setBinaryStream(int parameterIndex, InputStream value, int length)
      throws SQLException {
    throw NotSupported.methodError("setBinaryStream");
  }

  @Override
  public void setCharacterStream(int parameterIndex, Reader value, int length) throws SQLException {
    throw NotSupported.methodError("setCharacterStream");
  }

  @Override
  public void setRef(int parameterIndex, Ref value) throws SQLException {
    throw NotSupported.methodError("setRef");
  }

  @Override
  public void setBlob(int parameterIndex, Blob value) throws SQLException {
    throw NotSupported.methodError("setBlob");
  }

  @Override
  public void setClob(int parameterIndex, Clob value) throws SQLException {
    throw NotSupported.methodError("setClob");
  }

  @Override
  public void setArray(int parameterIndex, Array value) throws SQLException {
    throw NotSupported.methodError("setArray");
  }

  @Override
  public void setTime(int parameterIndex, Time value, Calendar calendar) throws SQLException {
    throw NotSupported.methodError("setTime");
  }

  @Override
  public void setURL(int parameterIndex, URL value) throws SQLException {
    throw NotSupported.methodError("setURL");
  }

  @Override
  public void setRowId(int parameterIndex, RowId value) throws SQLException {
    throw NotSupported.methodError("setRowId");
  }

  @Override
  public void setNCharacterStream(int parameterIndex, Reader value, long length)
      throws SQLException {
    throw NotSupported.methodError("setNCharacterStream");
  }

  @Override
  public void setNClob(int parameterIndex, NClob value) throws SQLException {
    throw NotSupported.methodError("setNClob");
  }

  @Override
  public void setClob(int parameterIndex, Reader value, long length) throws SQLException {
    throw NotSupported.methodError("setClob");
  }

  @Override
  public void setBlob(int parameterIndex, InputStream value, long length) throws SQLException {
    throw NotSupported.methodError("setBlob");
  }

  @Override
  public void setNClob(int parameterIndex, Reader value, long length) throws SQLException {
    throw NotSupported.methodError("setNClob");
  }

  @Override
  public void setSQLXML(int parameterIndex, SQLXML value) throws SQLException {
    throw NotSupported.methodError("setSQLXML");
  }

  @Override
  public void setAsciiStream(int parameterIndex, InputStream value, long length)
      throws SQLException {
    throw NotSupported.methodError("setAsciiStream");
  }

  @Override
  public void setBinaryStream(int parameterIndex, InputStream value, long length)
      throws SQLException {
    throw NotSupported.methodError("setBinaryStream");
  }

  @Override
  public void setCharacterStream(int parameterIndex, Reader value, long length)
      throws SQLException {
    throw NotSupported.methodError("setCharacterStream");
  }

  @Override
  public void setAsciiStream(int parameterIndex, InputStream value) throws SQLException {
    throw NotSupported.methodError("setAsciiStream");
  }

  @Override
  public void setBinaryStream(int parameterIndex, InputStream value) throws SQLException {
    throw NotSupported.methodError("setBinaryStream");
  }

  @Override
  public void setCharacterStream(int parameterIndex, Reader value) throws SQLException {
    throw NotSupported.methodError("setCharacterStream");
  }

  @Override
  public void setNCharacterStream(int parameterIndex, Reader value) throws SQLException {
    throw NotSupported.methodError("setNCharacterStream");
  }

  @Override
  public void setClob(int parameterIndex, Reader value) throws SQLException {
    throw NotSupported.methodError("setClob");
  }

  @Override
  public void setBlob(int parameterIndex, InputStream value) throws SQLException {
    throw NotSupported.methodError("setBlob");
  }

  @Override
  public void setNClob(int parameterIndex, Reader value) throws SQLException {
    throw NotSupported.methodError("setNClob");
  }
}
