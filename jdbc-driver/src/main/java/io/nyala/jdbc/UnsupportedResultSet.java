package io.nyala.jdbc;

import java.io.InputStream;
import java.io.Reader;
import java.math.BigDecimal;
import java.net.URL;
import java.sql.Array;
import java.sql.Blob;
import java.sql.Clob;
import java.sql.Date;
import java.sql.NClob;
import java.sql.Ref;
import java.sql.ResultSet;
import java.sql.RowId;
import java.sql.SQLException;
import java.sql.SQLXML;
import java.sql.Time;
import java.sql.Timestamp;
import java.util.Map;

/**
 * Implements the ResultSet methods that a read-only, forward-only result set does not support. Each
 * method throws an exception.
 */
abstract class UnsupportedResultSet implements ResultSet {
  @Override
  @Deprecated
  public InputStream getUnicodeStream(int columnIndex) throws SQLException {
    throw NotSupported.methodError("getUnicodeStream");
  }

  @Override
  @Deprecated
  public InputStream getUnicodeStream(String columnLabel) throws SQLException {
    throw NotSupported.methodError("getUnicodeStream");
  }

  @Override
  public String getCursorName() throws SQLException {
    throw NotSupported.methodError("getCursorName");
  }

  @Override
  public void beforeFirst() throws SQLException {
    throw NotSupported.methodError("beforeFirst");
  }

  @Override
  public void afterLast() throws SQLException {
    throw NotSupported.methodError("afterLast");
  }

  @Override
  public boolean first() throws SQLException {
    throw NotSupported.methodError("first");
  }

  @Override
  public boolean last() throws SQLException {
    throw NotSupported.methodError("last");
  }

  @Override
  public boolean absolute(int row) throws SQLException {
    throw NotSupported.methodError("absolute");
  }

  @Override
  public boolean relative(int rows) throws SQLException {
    throw NotSupported.methodError("relative");
  }

  @Override
  public boolean previous() throws SQLException {
    throw NotSupported.methodError("previous");
  }

  @Override
  public boolean rowUpdated() throws SQLException {
    throw NotSupported.methodError("rowUpdated");
  }

  @Override
  public boolean rowInserted() throws SQLException {
    throw NotSupported.methodError("rowInserted");
  }

  @Override
  public boolean rowDeleted() throws SQLException {
    throw NotSupported.methodError("rowDeleted");
  }

  @Override
  public void updateNull(int columnIndex) throws SQLException {
    throw NotSupported.methodError("updateNull");
  }

  @Override
  public void updateBoolean(int columnIndex, boolean value) throws SQLException {
    throw NotSupported.methodError("updateBoolean");
  }

  @Override
  public void updateByte(int columnIndex, byte value) throws SQLException {
    throw NotSupported.methodError("updateByte");
  }

  @Override
  public void updateShort(int columnIndex, short value) throws SQLException {
    throw NotSupported.methodError("updateShort");
  }

  @Override
  public void updateInt(int columnIndex, int value) throws SQLException {
    throw NotSupported.methodError("updateInt");
  }

  @Override
  public void updateLong(int columnIndex, long value) throws SQLException {
    throw NotSupported.methodError("updateLong");
  }

  @Override
  public void updateFloat(int columnIndex, float value) throws SQLException {
    throw NotSupported.methodError("updateFloat");
  }

  @Override
  public void updateDouble(int columnIndex, double value) throws SQLException {
    throw NotSupported.methodError("updateDouble");
  }

  @Override
  public void updateBigDecimal(int columnIndex, BigDecimal value) throws SQLException {
    throw NotSupported.methodError("updateBigDecimal");
  }

  @Override
  public void updateString(int columnIndex, String value) throws SQLException {
    throw NotSupported.methodError("updateString");
  }

  @Override
  public void updateBytes(int columnIndex, byte[] value) throws SQLException {
    throw NotSupported.methodError("updateBytes");
  }

  @Override
  public void updateDate(int columnIndex, Date value) throws SQLException {
    throw NotSupported.methodError("updateDate");
  }

  @Override
  public void updateTime(int columnIndex, Time value) throws SQLException {
    throw NotSupported.methodError("updateTime");
  }

  @Override
  public void updateTimestamp(int columnIndex, Timestamp value) throws SQLException {
    throw NotSupported.methodError("updateTimestamp");
  }

  @Override
  public void updateAsciiStream(int columnIndex, InputStream value, int length)
      throws SQLException {
    throw NotSupported.methodError("updateAsciiStream");
  }

  @Override
  public void updateBinaryStream(int columnIndex, InputStream value, int length)
      throws SQLException {
    throw NotSupported.methodError("updateBinaryStream");
  }

  @Override
  public void updateCharacterStream(int columnIndex, Reader value, int length) throws SQLException {
    throw NotSupported.methodError("updateCharacterStream");
  }

  @Override
  public void updateObject(int columnIndex, Object value, int scaleOrLength) throws SQLException {
    throw NotSupported.methodError("updateObject");
  }

  @Override
  public void updateObject(int columnIndex, Object value) throws SQLException {
    throw NotSupported.methodError("updateObject");
  }

  @Override
  public void updateNull(String columnLabel) throws SQLException {
    throw NotSupported.methodError("updateNull");
  }

  @Override
  public void updateBoolean(String columnLabel, boolean value) throws SQLException {
    throw NotSupported.methodError("updateBoolean");
  }

  @Override
  public void updateByte(String columnLabel, byte value) throws SQLException {
    throw NotSupported.methodError("updateByte");
  }

  @Override
  public void updateShort(String columnLabel, short value) throws SQLException {
    throw NotSupported.methodError("updateShort");
  }

  @Override
  public void updateInt(String columnLabel, int value) throws SQLException {
    throw NotSupported.methodError("updateInt");
  }

  @Override
  public void updateLong(String columnLabel, long value) throws SQLException {
    throw NotSupported.methodError("updateLong");
  }

  @Override
  public void updateFloat(String columnLabel, float value) throws SQLException {
    throw NotSupported.methodError("updateFloat");
  }

  @Override
  public void updateDouble(String columnLabel, double value) throws SQLException {
    throw NotSupported.methodError("updateDouble");
  }

  @Override
  public void updateBigDecimal(String columnLabel, BigDecimal value) throws SQLException {
    throw NotSupported.methodError("updateBigDecimal");
  }

  @Override
  public void updateString(String columnLabel, String value) throws SQLException {
    throw NotSupported.methodError("updateString");
  }

  @Override
  public void updateBytes(String columnLabel, byte[] value) throws SQLException {
    throw NotSupported.methodError("updateBytes");
  }

  @Override
  public void updateDate(String columnLabel, Date value) throws SQLException {
    throw NotSupported.methodError("updateDate");
  }

  @Override
  public void updateTime(String columnLabel, Time value) throws SQLException {
    throw NotSupported.methodError("updateTime");
  }

  @Override
  public void updateTimestamp(String columnLabel, Timestamp value) throws SQLException {
    throw NotSupported.methodError("updateTimestamp");
  }

  @Override
  public void updateAsciiStream(String columnLabel, InputStream value, int length)
      throws SQLException {
    throw NotSupported.methodError("updateAsciiStream");
  }

  @Override
  public void updateBinaryStream(String columnLabel, InputStream value, int length)
      throws SQLException {
    throw NotSupported.methodError("updateBinaryStream");
  }

  @Override
  public void updateCharacterStream(String columnLabel, Reader value, int length)
      throws SQLException {
    throw NotSupported.methodError("updateCharacterStream");
  }

  @Override
  public void updateObject(String columnLabel, Object value, int scaleOrLength)
      throws SQLException {
    throw NotSupported.methodError("updateObject");
  }

  @Override
  public void updateObject(String columnLabel, Object value) throws SQLException {
    throw NotSupported.methodError("updateObject");
  }

  @Override
  public void insertRow() throws SQLException {
    throw NotSupported.methodError("insertRow");
  }

  @Override
  public void updateRow() throws SQLException {
    throw NotSupported.methodError("updateRow");
  }

  @Override
  public void deleteRow() throws SQLException {
    throw NotSupported.methodError("deleteRow");
  }

  @Override
  public void refreshRow() throws SQLException {
    throw NotSupported.methodError("refreshRow");
  }

  @Override
  public void cancelRowUpdates() throws SQLException {
    throw NotSupported.methodError("cancelRowUpdates");
  }

  @Override
  public void moveToInsertRow() throws SQLException {
    throw NotSupported.methodError("moveToInsertRow");
  }

  @Override
  public void moveToCurrentRow() throws SQLException {
    throw NotSupported.methodError("moveToCurrentRow");
  }

  @Override
  public Object getObject(int columnIndex, Map<String, Class<?>> typeMap) throws SQLException {
    throw NotSupported.methodError("getObject(int, Map)");
  }

  @Override
  public Ref getRef(int columnIndex) throws SQLException {
    throw NotSupported.methodError("getRef");
  }

  @Override
  public Blob getBlob(int columnIndex) throws SQLException {
    throw NotSupported.methodError("getBlob");
  }

  @Override
  public Clob getClob(int columnIndex) throws SQLException {
    throw NotSupported.methodError("getClob");
  }

  @Override
  public Array getArray(int columnIndex) throws SQLException {
    throw NotSupported.methodError("getArray");
  }

  @Override
  public Object getObject(String columnLabel, Map<String, Class<?>> typeMap) throws SQLException {
    throw NotSupported.methodError("getObject(String, Map)");
  }

  @Override
  public Ref getRef(String columnLabel) throws SQLException {
    throw NotSupported.methodError("getRef");
  }

  @Override
  public Blob getBlob(String columnLabel) throws SQLException {
    throw NotSupported.methodError("getBlob");
  }

  @Override
  public Clob getClob(String columnLabel) throws SQLException {
    throw NotSupported.methodError("getClob");
  }

  @Override
  public Array getArray(String columnLabel) throws SQLException {
    throw NotSupported.methodError("getArray");
  }

  @Override
  public URL getURL(int columnIndex) throws SQLException {
    throw NotSupported.methodError("getURL");
  }

  @Override
  public URL getURL(String columnLabel) throws SQLException {
    throw NotSupported.methodError("getURL");
  }

  @Override
  public void updateRef(int columnIndex, Ref value) throws SQLException {
    throw NotSupported.methodError("updateRef");
  }

  @Override
  public void updateRef(String columnLabel, Ref value) throws SQLException {
    throw NotSupported.methodError("updateRef");
  }

  @Override
  public void updateBlob(int columnIndex, Blob value) throws SQLException {
    throw NotSupported.methodError("updateBlob");
  }

  @Override
  public void updateBlob(String columnLabel, Blob value) throws SQLException {
    throw NotSupported.methodError("updateBlob");
  }

  @Override
  public void updateClob(int columnIndex, Clob value) throws SQLException {
    throw NotSupported.methodError("updateClob");
  }

  @Override
  public void updateClob(String columnLabel, Clob value) throws SQLException {
    throw NotSupported.methodError("updateClob");
  }

  @Override
  public void updateArray(int columnIndex, Array value) throws SQLException {
    throw NotSupported.methodError("updateArray");
  }

  @Override
  public void updateArray(String columnLabel, Array value) throws SQLException {
    throw NotSupported.methodError("updateArray");
  }

  @Override
  public RowId getRowId(int columnIndex) throws SQLException {
    throw NotSupported.methodError("getRowId");
  }

  @Override
  public RowId getRowId(String columnLabel) throws SQLException {
    throw NotSupported.methodError("getRowId");
  }

  @Override
  public void updateRowId(int columnIndex, RowId value) throws SQLException {
    throw NotSupported.methodError("updateRowId");
  }

  @Override
  public void updateRowId(String columnLabel, RowId value) throws SQLException {
    throw NotSupported.methodError("updateRowId");
  }

  @Override
  public void updateNString(int columnIndex, String value) throws SQLException {
    throw NotSupported.methodError("updateNString");
  }

  @Override
  public void updateNString(String columnLabel, String value) throws SQLException {
    throw NotSupported.methodError("updateNString");
  }

  @Override
  public void updateNClob(int columnIndex, NClob value) throws SQLException {
    throw NotSupported.methodError("updateNClob");
  }

  @Override
  public void updateNClob(String columnLabel, NClob value) throws SQLException {
    throw NotSupported.methodError("updateNClob");
  }

  @Override
  public NClob getNClob(int columnIndex) throws SQLException {
    throw NotSupported.methodError("getNClob");
  }

  @Override
  public NClob getNClob(String columnLabel) throws SQLException {
    throw NotSupported.methodError("getNClob");
  }

  @Override
  public SQLXML getSQLXML(int columnIndex) throws SQLException {
    throw NotSupported.methodError("getSQLXML");
  }

  @Override
  public SQLXML getSQLXML(String columnLabel) throws SQLException {
    throw NotSupported.methodError("getSQLXML");
  }

  @Override
  public void updateSQLXML(int columnIndex, SQLXML value) throws SQLException {
    throw NotSupported.methodError("updateSQLXML");
  }

  @Override
  public void updateSQLXML(String columnLabel, SQLXML value) throws SQLException {
    throw NotSupported.methodError("updateSQLXML");
  }

  @Override
  public Reader getNCharacterStream(int columnIndex) throws SQLException {
    throw NotSupported.methodError("getNCharacterStream");
  }

  @Override
  public Reader getNCharacterStream(String columnLabel) throws SQLException {
    throw NotSupported.methodError("getNCharacterStream");
  }

  @Override
  public void updateNCharacterStream(int columnIndex, Reader value, long length)
      throws SQLException {
    throw NotSupported.methodError("updateNCharacterStream");
  }

  @Override
  public void updateNCharacterStream(String columnLabel, Reader value, long length)
      throws SQLException {
    throw NotSupported.methodError("updateNCharacterStream");
  }

  @Override
  public void updateAsciiStream(int columnIndex, InputStream value, long length)
      throws SQLException {
    throw NotSupported.methodError("updateAsciiStream");
  }

  @Override
  public void updateBinaryStream(int columnIndex, InputStream value, long length)
      throws SQLException {
    throw NotSupported.methodError("updateBinaryStream");
  }

  @Override
  public void updateCharacterStream(int columnIndex, Reader value, long length)
      throws SQLException {
    throw NotSupported.methodError("updateCharacterStream");
  }

  @Override
  public void updateAsciiStream(String columnLabel, InputStream value, long length)
      throws SQLException {
    throw NotSupported.methodError("updateAsciiStream");
  }

  @Override
  public void updateBinaryStream(String columnLabel, InputStream value, long length)
      throws SQLException {
    throw NotSupported.methodError("updateBinaryStream");
  }

  @Override
  public void updateCharacterStream(String columnLabel, Reader value, long length)
      throws SQLException {
    throw NotSupported.methodError("updateCharacterStream");
  }

  @Override
  public void updateBlob(int columnIndex, InputStream value, long length) throws SQLException {
    throw NotSupported.methodError("updateBlob");
  }

  @Override
  public void updateBlob(String columnLabel, InputStream value, long length) throws SQLException {
    throw NotSupported.methodError("updateBlob");
  }

  @Override
  public void updateClob(int columnIndex, Reader value, long length) throws SQLException {
    throw NotSupported.methodError("updateClob");
  }

  @Override
  public void updateClob(String columnLabel, Reader value, long length) throws SQLException {
    throw NotSupported.methodError("updateClob");
  }

  @Override
  public void updateNClob(int columnIndex, Reader value, long length) throws SQLException {
    throw NotSupported.methodError("updateNClob");
  }

  @Override
  public void updateNClob(String columnLabel, Reader value, long length) throws SQLException {
    throw NotSupported.methodError("updateNClob");
  }

  @Override
  public void updateNCharacterStream(int columnIndex, Reader value) throws SQLException {
    throw NotSupported.methodError("updateNCharacterStream");
  }

  @Override
  public void updateNCharacterStream(String columnLabel, Reader value) throws SQLException {
    throw NotSupported.methodError("updateNCharacterStream");
  }

  @Override
  public void updateAsciiStream(int columnIndex, InputStream value) throws SQLException {
    throw NotSupported.methodError("updateAsciiStream");
  }

  @Override
  public void updateBinaryStream(int columnIndex, InputStream value) throws SQLException {
    throw NotSupported.methodError("updateBinaryStream");
  }

  @Override
  public void updateCharacterStream(int columnIndex, Reader value) throws SQLException {
    throw NotSupported.methodError("updateCharacterStream");
  }

  @Override
  public void updateAsciiStream(String columnLabel, InputStream value) throws SQLException {
    throw NotSupported.methodError("updateAsciiStream");
  }

  @Override
  public void updateBinaryStream(String columnLabel, InputStream value) throws SQLException {
    throw NotSupported.methodError("updateBinaryStream");
  }

  @Override
  public void updateCharacterStream(String columnLabel, Reader value) throws SQLException {
    throw NotSupported.methodError("updateCharacterStream");
  }

  @Override
  public void updateBlob(int columnIndex, InputStream value) throws SQLException {
    throw NotSupported.methodError("updateBlob");
  }

  @Override
  public void updateBlob(String columnLabel, InputStream value) throws SQLException {
    throw NotSupported.methodError("updateBlob");
  }

  @Override
  public void updateClob(int columnIndex, Reader value) throws SQLException {
    throw NotSupported.methodError("updateClob");
  }

  @Override
  public void updateClob(String columnLabel, Reader value) throws SQLException {
    throw NotSupported.methodError("updateClob");
  }

  @Override
  public void updateNClob(int columnIndex, Reader value) throws SQLException {
    throw NotSupported.methodError("updateNClob");
  }

  @Override
  public void updateNClob(String columnLabel, Reader value) throws SQLException {
    throw NotSupported.methodError("updateNClob");
  }
}
