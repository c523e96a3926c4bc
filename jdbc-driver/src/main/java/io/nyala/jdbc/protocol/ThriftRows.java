package io.nyala.jdbc.protocol;

import java.sql.SQLException;
import java.util.List;
import org.apache.hive.service.rpc.thrift.TColumnDesc;
import org.apache.hive.service.rpc.thrift.TPrimitiveTypeEntry;
import org.apache.hive.service.rpc.thrift.TRowSet;
import org.apache.hive.service.rpc.thrift.TTypeId;
import org.apache.hive.service.rpc.thrift.TTypeQualifierValue;

/**
 * Converts Thrift's column descriptions and column values to {@link ColumnInfo} and {@link
 * FetchedPage}.
 */
final class ThriftRows {
  private ThriftRows() {}

  static ColumnInfo toColumnInfo(TColumnDesc description) {
    TPrimitiveTypeEntry entry = null;
    if (description.getTypeDesc() != null
        && !description.getTypeDesc().getTypes().isEmpty()
        && description.getTypeDesc().getTypes().get(0).isSetPrimitiveEntry()) {
      entry = description.getTypeDesc().getTypes().get(0).getPrimitiveEntry();
    }
    JdbcType type = entry == null ? JdbcType.STRING : toJdbcType(entry.getType());
    int precision = type == JdbcType.DECIMAL ? typeParameterOrZero(entry, "precision") : 0;
    int length = typeParameterOrZero(entry, "characterMaximumLength");
    return new ColumnInfo(
        description.getColumnName(),
        type,
        Math.max(precision, length),
        typeParameterOrZero(entry, "scale"));
  }

  private static int typeParameterOrZero(TPrimitiveTypeEntry entry, String name) {
    if (entry == null || entry.getTypeQualifiers() == null) {
      return 0;
    }
    TTypeQualifierValue value = entry.getTypeQualifiers().getQualifiers().get(name);
    return value != null && value.isSetI32Value() ? value.getI32Value() : 0;
  }

  @SuppressWarnings("StatementSwitchToExpressionSwitch") // the driver supports Java 11
  private static JdbcType toJdbcType(TTypeId id) {
    switch (id) {
      case BOOLEAN_TYPE:
        return JdbcType.BOOLEAN;
      case TINYINT_TYPE:
        return JdbcType.TINYINT;
      case SMALLINT_TYPE:
        return JdbcType.SMALLINT;
      case INT_TYPE:
        return JdbcType.INT;
      case BIGINT_TYPE:
        return JdbcType.BIGINT;
      case FLOAT_TYPE:
        return JdbcType.FLOAT;
      case DOUBLE_TYPE:
        return JdbcType.DOUBLE;
      case DECIMAL_TYPE:
        return JdbcType.DECIMAL;
      case VARCHAR_TYPE:
        return JdbcType.VARCHAR;
      case CHAR_TYPE:
        return JdbcType.CHAR;
      case DATE_TYPE:
        return JdbcType.DATE;
      case TIMESTAMP_TYPE:
        return JdbcType.TIMESTAMP;
      case TIMESTAMPLOCALTZ_TYPE:
        return JdbcType.TIMESTAMPLOCALTZ;
      case BINARY_TYPE:
        return JdbcType.BINARY;
      case NULL_TYPE:
        return JdbcType.NULL;
      case ARRAY_TYPE:
        return JdbcType.ARRAY;
      case MAP_TYPE:
        return JdbcType.MAP;
      case STRUCT_TYPE:
        return JdbcType.STRUCT;
      case UNION_TYPE:
        return JdbcType.UNION;
      case INTERVAL_YEAR_MONTH_TYPE:
        return JdbcType.INTERVAL_YEAR_MONTH;
      case INTERVAL_DAY_TIME_TYPE:
        return JdbcType.INTERVAL_DAY_TIME;
      default:
        return JdbcType.STRING;
    }
  }

  static FetchedPage toPage(FetchResultsReply reply, List<ColumnInfo> columns) throws SQLException {
    List<ColumnData> data = reply.columns();
    if (data.isEmpty()) {
      return new FetchedPage(0, List.of());
    }
    if (data.size() != columns.size()) {
      throw new SQLException(
          "The server sent a malformed result: it has "
              + data.size()
              + " columns instead of "
              + columns.size(),
          "08S01");
    }
    if (reply.rowCount() < 0) {
      throw new SQLException(
          "The server sent a malformed result: its columns have different numbers of rows",
          "08S01");
    }
    return new FetchedPage(reply.rowCount(), data);
  }

  /**
   * Returns the values of the first column, which must be a string column; empty if the row set has
   * no columns.
   */
  static List<String> firstColumnStrings(TRowSet rows) {
    if (rows == null || rows.getColumns() == null || rows.getColumns().isEmpty()) {
      return List.of();
    }
    return List.copyOf(rows.getColumns().get(0).getStringVal().getValues());
  }
}
