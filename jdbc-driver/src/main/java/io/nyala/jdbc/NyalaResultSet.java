package io.nyala.jdbc;

import io.nyala.jdbc.protocol.ColumnData;
import io.nyala.jdbc.protocol.ColumnInfo;
import io.nyala.jdbc.protocol.FetchedPage;
import io.nyala.jdbc.protocol.JdbcType;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.Reader;
import java.io.StringReader;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.sql.Array;
import java.sql.Date;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.sql.Time;
import java.sql.Timestamp;
import java.util.Calendar;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** A forward-only, read-only result set that fetches its rows page by page. Not thread-safe. */
@SuppressWarnings("PatternMatchingInstanceof") // the driver supports Java 11
final class NyalaResultSet extends LabelledResultSet {
  private final NyalaStatement statement;
  private final RowSource source;
  private final List<ColumnInfo> columns;
  private final Map<String, Integer> indexByLabel;
  private final long maxRows;
  private final SqlDateCache dateCache = new SqlDateCache();
  private int fetchSize;
  private FetchedPage page = new FetchedPage(0, List.of());
  private int rowInPage = -1;

  /** The number of the current row in the whole result, from 1; 0 before the first row. */
  private long rowNumber;

  private boolean isExhausted;
  private boolean wasNull;
  private boolean closed;

  /**
   * @param statement the statement that produced this result; null for the results of
   *     DatabaseMetaData
   * @param maxRows maximum number of rows to return; 0 for no limit
   */
  NyalaResultSet(NyalaStatement statement, RowSource source, int fetchSize, long maxRows) {
    this.statement = statement;
    this.source = source;
    this.columns = source.columns();
    this.fetchSize = fetchSize;
    this.maxRows = maxRows;
    this.indexByLabel = new HashMap<>();
    for (int i = 0; i < columns.size(); i++) {
      indexByLabel.putIfAbsent(columns.get(i).label().toLowerCase(Locale.ROOT), i + 1);
    }
    // A column labelled "table.name" can also be read as "name", unless another column is labelled
    // "name".
    for (int i = 0; i < columns.size(); i++) {
      String label = columns.get(i).label().toLowerCase(Locale.ROOT);
      indexByLabel.putIfAbsent(label.substring(label.lastIndexOf('.') + 1), i + 1);
    }
  }

  @Override
  public boolean next() throws SQLException {
    requireOpen();
    if (isExhausted) {
      return false;
    }
    if (maxRows > 0 && rowNumber >= maxRows) {
      isExhausted = true;
      return false;
    }
    rowInPage++;
    if (rowInPage >= page.rowCount()) {
      page = source.nextPage(nextPageSize());
      rowInPage = 0;
      if (page.rowCount() == 0) {
        isExhausted = true;
        return false;
      }
    }
    rowNumber++;
    return true;
  }

  private int nextPageSize() {
    return maxRows > 0 ? (int) Math.min(fetchSize, maxRows - rowNumber) : fetchSize;
  }

  @Override
  public void close() throws SQLException {
    if (closed) {
      return;
    }
    closed = true;
    page = new FetchedPage(0, List.of());
    source.close();
    if (statement != null) {
      statement.onResultSetClosed(this);
    }
  }

  @Override
  public boolean isClosed() {
    return closed;
  }

  private void requireOpen() throws SQLException {
    if (closed) {
      throw new SQLException("The result set is closed", "24000");
    }
  }

  /**
   * Returns the values of a column for the whole current page, or null if the value in the current
   * row is NULL. Also sets {@code wasNull}. The caller finds the value of the current row at the
   * index {@code rowInPage}.
   */
  private ColumnData columnDataOrNull(int index) throws SQLException {
    requireOpen();
    if (index < 1 || index > columns.size()) {
      throw new SQLException(
          "There is no column " + index + "; the result has " + columns.size() + " column(s)",
          "07009");
    }
    if (isExhausted || rowInPage < 0) {
      throw new SQLException("The cursor is not on a row; call next() first", "24000");
    }
    ColumnData data = page.column(index - 1);
    wasNull = data.isNull(rowInPage);
    return wasNull ? null : data;
  }

  private JdbcType columnType(int index) {
    return columns.get(index - 1).type();
  }

  @Override
  public int findColumn(String label) throws SQLException {
    requireOpen();
    Integer index = label == null ? null : indexByLabel.get(label.toLowerCase(Locale.ROOT));
    if (index == null) {
      throw new SQLException("The result has no column '" + label + "'", "42703");
    }
    return index;
  }

  @Override
  public boolean wasNull() {
    return wasNull;
  }

  @Override
  public String getString(int index) throws SQLException {
    ColumnData data = columnDataOrNull(index);
    return data == null ? null : Conversions.toText(data, rowInPage, columnType(index));
  }

  @Override
  public String getNString(int index) throws SQLException {
    return getString(index);
  }

  @Override
  public boolean getBoolean(int index) throws SQLException {
    ColumnData data = columnDataOrNull(index);
    return data != null && Conversions.toBoolean(data, rowInPage);
  }

  @Override
  public byte getByte(int index) throws SQLException {
    return (byte) getIntegerInRange(index, Byte.MIN_VALUE, Byte.MAX_VALUE);
  }

  @Override
  public short getShort(int index) throws SQLException {
    return (short) getIntegerInRange(index, Short.MIN_VALUE, Short.MAX_VALUE);
  }

  @Override
  public int getInt(int index) throws SQLException {
    return (int) getIntegerInRange(index, Integer.MIN_VALUE, Integer.MAX_VALUE);
  }

  @Override
  public long getLong(int index) throws SQLException {
    return getIntegerInRange(index, Long.MIN_VALUE, Long.MAX_VALUE);
  }

  private long getIntegerInRange(int index, long min, long max) throws SQLException {
    ColumnData data = columnDataOrNull(index);
    return data == null ? 0 : Conversions.toLong(data, rowInPage, min, max);
  }

  @Override
  public float getFloat(int index) throws SQLException {
    return (float) getDouble(index);
  }

  @Override
  public double getDouble(int index) throws SQLException {
    ColumnData data = columnDataOrNull(index);
    return data == null ? 0 : Conversions.toDouble(data, rowInPage);
  }

  @Override
  public BigDecimal getBigDecimal(int index) throws SQLException {
    ColumnData data = columnDataOrNull(index);
    return data == null ? null : Conversions.toDecimal(data, rowInPage);
  }

  @Override
  @Deprecated
  public BigDecimal getBigDecimal(int index, int scale) throws SQLException {
    BigDecimal value = getBigDecimal(index);
    return value == null ? null : value.setScale(scale, RoundingMode.HALF_UP);
  }

  @Override
  public byte[] getBytes(int index) throws SQLException {
    ColumnData data = columnDataOrNull(index);
    return data == null ? null : Conversions.toBytes(data, rowInPage);
  }

  @Override
  public Date getDate(int index) throws SQLException {
    return getDate(index, null);
  }

  @Override
  public Date getDate(int index, Calendar calendar) throws SQLException {
    ColumnData data = columnDataOrNull(index);
    if (calendar == null && data instanceof ColumnData.Dates) {
      return dateCache.toDate((ColumnData.Dates) data, rowInPage);
    }
    return data == null ? null : Conversions.toDate(data, rowInPage, calendar);
  }

  @Override
  public Time getTime(int index) throws SQLException {
    ColumnData data = columnDataOrNull(index);
    return data == null ? null : Conversions.toTime(data, rowInPage);
  }

  @Override
  public Time getTime(int index, Calendar calendar) throws SQLException {
    Timestamp value = getTimestamp(index, calendar);
    return value == null ? null : new Time(value.getTime());
  }

  @Override
  public Timestamp getTimestamp(int index) throws SQLException {
    return getTimestamp(index, null);
  }

  @Override
  public Timestamp getTimestamp(int index, Calendar calendar) throws SQLException {
    ColumnData data = columnDataOrNull(index);
    return data == null ? null : Conversions.toTimestamp(data, rowInPage, calendar);
  }

  @Override
  public InputStream getAsciiStream(int index) throws SQLException {
    String text = getString(index);
    return text == null ? null : new ByteArrayInputStream(text.getBytes(StandardCharsets.US_ASCII));
  }

  @Override
  public InputStream getBinaryStream(int index) throws SQLException {
    byte[] bytes = getBytes(index);
    return bytes == null ? null : new ByteArrayInputStream(bytes);
  }

  @Override
  public Reader getCharacterStream(int index) throws SQLException {
    String text = getString(index);
    return text == null ? null : new StringReader(text);
  }

  @Override
  public Object getObject(int index) throws SQLException {
    ColumnData data = columnDataOrNull(index);
    if (data instanceof ColumnData.Dates) {
      return dateCache.toDate((ColumnData.Dates) data, rowInPage);
    }
    return data == null ? null : Conversions.toObject(data, rowInPage, columnType(index));
  }

  @Override
  public <T> T getObject(int index, Class<T> targetClass) throws SQLException {
    ColumnData data = columnDataOrNull(index);
    return data == null
        ? null
        : targetClass.cast(
            Conversions.toInstanceOf(data, rowInPage, columnType(index), targetClass));
  }

  @Override
  public Array getArray(int index) throws SQLException {
    return getObject(index, Array.class);
  }

  @Override
  public ResultSetMetaData getMetaData() throws SQLException {
    requireOpen();
    return new NyalaResultSetMetaData(columns);
  }

  @Override
  public Statement getStatement() {
    return statement;
  }

  @Override
  public int getRow() {
    return isExhausted || rowNumber > Integer.MAX_VALUE ? 0 : (int) rowNumber;
  }

  @Override
  public boolean isBeforeFirst() {
    return rowNumber == 0 && !isExhausted;
  }

  @Override
  public boolean isFirst() {
    return rowNumber == 1 && !isExhausted;
  }

  @Override
  public boolean isAfterLast() {
    return isExhausted && rowNumber > 0;
  }

  @Override
  public boolean isLast() throws SQLException {
    throw NotSupported.methodError("isLast");
  }

  @Override
  public int getType() {
    return ResultSet.TYPE_FORWARD_ONLY;
  }

  @Override
  public int getConcurrency() {
    return ResultSet.CONCUR_READ_ONLY;
  }

  @Override
  public int getHoldability() {
    return ResultSet.HOLD_CURSORS_OVER_COMMIT;
  }

  @Override
  public int getFetchDirection() {
    return ResultSet.FETCH_FORWARD;
  }

  @Override
  public void setFetchDirection(int direction) throws SQLException {
    if (direction != ResultSet.FETCH_FORWARD) {
      throw NotSupported.featureError("A fetch direction other than FETCH_FORWARD");
    }
  }

  @Override
  public int getFetchSize() {
    return fetchSize;
  }

  @Override
  public void setFetchSize(int rows) throws SQLException {
    if (rows < 0) {
      throw new SQLException("The fetch size must not be negative", "HY024");
    }
    if (rows > 0) {
      fetchSize = rows;
    }
  }

  @Override
  public SQLWarning getWarnings() {
    return null;
  }

  @Override
  public void clearWarnings() {}

  @Override
  public <T> T unwrap(Class<T> targetClass) throws SQLException {
    return Unwrapping.unwrap(this, targetClass);
  }

  @Override
  public boolean isWrapperFor(Class<?> targetClass) {
    return targetClass.isInstance(this);
  }
}
