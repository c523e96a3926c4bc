package io.nyala.jdbc;

import java.math.BigDecimal;
import java.sql.Date;
import java.sql.ParameterMetaData;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.SQLType;
import java.sql.Time;
import java.sql.Timestamp;
import java.sql.Types;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Calendar;
import java.util.List;

/**
 * A PreparedStatement that replaces each {@code ?} with a SQL literal on the client, so that the
 * server receives a complete statement.
 */
@SuppressWarnings({
  "PatternMatchingInstanceof",
  "StatementSwitchToExpressionSwitch"
}) // the driver supports Java 11, which lacks these language features
final class NyalaPreparedStatement extends UnsupportedPreparedStatement {
  private final ParameterizedSql sql;

  /** The value of each parameter as a SQL literal; null if the parameter is not set. */
  private final String[] parameterLiterals;

  private final String originalSql;

  /** The parameter literals of each call of {@link #addBatch()}. */
  private final List<String[]> batchRows = new ArrayList<>();

  NyalaPreparedStatement(NyalaConnection connection, String sql) throws SQLException {
    super(connection);
    this.originalSql = sql;
    this.sql = ParameterizedSql.parse(sql);
    this.parameterLiterals = new String[this.sql.parameterCount()];
  }

  @Override
  public boolean execute() throws SQLException {
    return super.execute(sql.withLiterals(parameterLiterals));
  }

  @Override
  public ResultSet executeQuery() throws SQLException {
    return super.executeQuery(sql.withLiterals(parameterLiterals));
  }

  @Override
  public int executeUpdate() throws SQLException {
    return super.executeUpdate(sql.withLiterals(parameterLiterals));
  }

  @Override
  public long executeLargeUpdate() throws SQLException {
    return super.executeLargeUpdate(sql.withLiterals(parameterLiterals));
  }

  @Override
  public void addBatch() throws SQLException {
    requireOpen();
    // The result of this call is not needed. The call throws an SQLException if a parameter is not
    // set.
    sql.withLiterals(parameterLiterals);
    batchRows.add(parameterLiterals.clone());
  }

  @Override
  public void addBatch(String otherSql) throws SQLException {
    throw new SQLException(
        "addBatch(sql) is not allowed on a prepared statement. Call addBatch() without"
            + " arguments",
        "HY010");
  }

  @Override
  public void clearBatch() throws SQLException {
    requireOpen();
    batchRows.clear();
  }

  /**
   * Executes the batch. The rows of an INSERT … VALUES are combined into multi-row statements, see
   * {@link InsertBatchCombiner}.
   */
  @Override
  public long[] executeLargeBatch() throws SQLException {
    List<String[]> batch = List.copyOf(batchRows);
    clearBatch();
    return executeBatch(InsertBatchCombiner.toBatchParts(originalSql, batch), batch.size());
  }

  private void setLiteral(int index, String literal) throws SQLException {
    requireOpen();
    if (index < 1 || index > parameterLiterals.length) {
      throw new SQLException(
          "There is no parameter "
              + index
              + "; the statement has "
              + parameterLiterals.length
              + " parameter(s)",
          "07009");
    }
    parameterLiterals[index - 1] = literal;
  }

  @Override
  public void clearParameters() {
    Arrays.fill(parameterLiterals, null);
  }

  @Override
  public void setNull(int index, int sqlType) throws SQLException {
    setLiteral(index, "null");
  }

  @Override
  public void setNull(int index, int sqlType, String typeName) throws SQLException {
    setLiteral(index, "null");
  }

  @Override
  public void setBoolean(int index, boolean value) throws SQLException {
    setLiteral(index, SqlLiteral.of(value));
  }

  @Override
  public void setByte(int index, byte value) throws SQLException {
    setLiteral(index, SqlLiteral.of((long) value));
  }

  @Override
  public void setShort(int index, short value) throws SQLException {
    setLiteral(index, SqlLiteral.of((long) value));
  }

  @Override
  public void setInt(int index, int value) throws SQLException {
    setLiteral(index, SqlLiteral.of((long) value));
  }

  @Override
  public void setLong(int index, long value) throws SQLException {
    setLiteral(index, SqlLiteral.of(value));
  }

  @Override
  public void setFloat(int index, float value) throws SQLException {
    setLiteral(index, SqlLiteral.of(value));
  }

  @Override
  public void setDouble(int index, double value) throws SQLException {
    setLiteral(index, SqlLiteral.of(value));
  }

  @Override
  public void setBigDecimal(int index, BigDecimal value) throws SQLException {
    setLiteral(index, SqlLiteral.ofObject(value));
  }

  @Override
  public void setString(int index, String value) throws SQLException {
    setLiteral(index, SqlLiteral.ofObject(value));
  }

  @Override
  public void setNString(int index, String value) throws SQLException {
    setString(index, value);
  }

  @Override
  public void setBytes(int index, byte[] value) throws SQLException {
    setLiteral(index, SqlLiteral.ofObject(value));
  }

  @Override
  public void setDate(int index, Date value) throws SQLException {
    setLiteral(index, SqlLiteral.ofObject(value));
  }

  @Override
  public void setDate(int index, Date value, Calendar calendar) throws SQLException {
    if (value == null || calendar == null) {
      setDate(index, value);
    } else {
      setLiteral(
          index,
          SqlLiteral.of(
              new Timestamp(value.getTime())
                  .toInstant()
                  .atZone(calendar.getTimeZone().toZoneId())
                  .toLocalDate()));
    }
  }

  @Override
  public void setTimestamp(int index, Timestamp value) throws SQLException {
    setLiteral(index, SqlLiteral.ofObject(value));
  }

  @Override
  public void setTimestamp(int index, Timestamp value, Calendar calendar) throws SQLException {
    if (value == null || calendar == null) {
      setTimestamp(index, value);
    } else {
      setLiteral(
          index,
          SqlLiteral.of(
              value.toInstant().atZone(calendar.getTimeZone().toZoneId()).toLocalDateTime()));
    }
  }

  @Override
  public void setTime(int index, Time value) throws SQLException {
    throw NotSupported.featureError("A parameter of type TIME (Hive has no TIME type)");
  }

  @Override
  public void setObject(int index, Object value) throws SQLException {
    setLiteral(index, SqlLiteral.ofObject(value));
  }

  @Override
  public void setObject(int index, Object value, int sqlType) throws SQLException {
    setObject(index, value, sqlType, 0);
  }

  @Override
  public void setObject(int index, Object value, SQLType sqlType) throws SQLException {
    setObject(index, value, sqlType.getVendorTypeNumber());
  }

  /**
   * Sets a parameter. If the value is a String, it is converted to {@code sqlType}. For any other
   * value, {@code sqlType} is ignored.
   */
  @Override
  public void setObject(int index, Object value, int sqlType, int scale) throws SQLException {
    if (!(value instanceof String)) {
      setObject(index, value);
      return;
    }
    String text = (String) value;
    try {
      switch (sqlType) {
        case Types.TINYINT:
        case Types.SMALLINT:
        case Types.INTEGER:
        case Types.BIGINT:
          setLong(index, Long.parseLong(text.trim()));
          break;
        case Types.DECIMAL:
        case Types.NUMERIC:
          setBigDecimal(index, new BigDecimal(text.trim()));
          break;
        case Types.REAL:
        case Types.FLOAT:
        case Types.DOUBLE:
          setDouble(index, Double.parseDouble(text.trim()));
          break;
        case Types.DATE:
          setDate(index, Date.valueOf(text.trim()));
          break;
        case Types.TIMESTAMP:
          setTimestamp(index, Timestamp.valueOf(text.trim()));
          break;
        case Types.BOOLEAN:
        case Types.BIT:
          setBoolean(index, parseBoolean(text.trim()));
          break;
        default:
          setString(index, text);
      }
    } catch (IllegalArgumentException e) {
      throw new SQLException(
          "The value of parameter "
              + index
              + " cannot be converted to the SQL type passed to setObject",
          "22018",
          e);
    }
  }

  private static boolean parseBoolean(String text) {
    if (text.equalsIgnoreCase("true") || text.equals("1")) {
      return true;
    }
    if (text.equalsIgnoreCase("false") || text.equals("0")) {
      return false;
    }
    throw new IllegalArgumentException("A boolean must be true, false, 1 or 0");
  }

  /** Returns null, because the columns are not known before the statement has run. */
  @Override
  public ResultSetMetaData getMetaData() {
    return null;
  }

  @Override
  public ParameterMetaData getParameterMetaData() throws SQLException {
    throw NotSupported.methodError("getParameterMetaData");
  }
}
