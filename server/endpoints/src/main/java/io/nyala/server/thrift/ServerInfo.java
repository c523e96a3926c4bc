package io.nyala.server.thrift;

import io.nyala.server.metadata.LanguageFacts;
import io.nyala.server.session.Session;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.process.NyalaVersion;
import org.apache.hive.service.rpc.thrift.TGetInfoType;
import org.apache.hive.service.rpc.thrift.TGetInfoValue;
import org.jspecify.annotations.Nullable;

/**
 * Answers the GetInfo call of HiveServer2's Thrift protocol, for every info type. Nyala reports
 * Hive's product name, because drivers and BI tools choose their SQL dialect by the product name.
 * The values have the meaning of ODBC's SQLGetInfo; 0 stands for "no limit or unknown".
 */
final class ServerInfo {
  /** The version of Hive that Nyala is compatible with, followed by Nyala's own version. */
  static final String VERSION = "4.0.1-nyala-" + NyalaVersion.CURRENT;

  private ServerInfo() {}

  /**
   * Returns the answer for an info type.
   *
   * @throws NyalaException NOT_SUPPORTED for a type that the Thrift protocol does not define
   */
  static TGetInfoValue value(@Nullable TGetInfoType type, Session session) {
    if (type == null) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED, "GetInfo does not support the requested info type.");
    }
    return switch (type) {
      case CLI_SERVER_NAME -> stringValue("Hive");
      case CLI_DBMS_NAME -> stringValue("Apache Hive");
      case CLI_DBMS_VER -> stringValue(VERSION);
      case CLI_ODBC_KEYWORDS -> stringValue(LanguageFacts.KEYWORDS);
      case CLI_USER_NAME -> stringValue(session.identity().user());
      case CLI_DATA_SOURCE_NAME, CLI_COLLATION_SEQ -> stringValue("");
      case CLI_SEARCH_PATTERN_ESCAPE -> stringValue("\\");
      case CLI_IDENTIFIER_QUOTE_CHAR -> stringValue("`");
      case CLI_SPECIAL_CHARACTERS -> stringValue("_");
      case CLI_XOPEN_CLI_YEAR -> stringValue("1995");
      case CLI_ACCESSIBLE_TABLES, CLI_DESCRIBE_PARAMETER, CLI_INTEGRITY -> stringValue("N");
      case CLI_ACCESSIBLE_PROCEDURES,
          CLI_DATA_SOURCE_READ_ONLY,
          CLI_ORDER_BY_COLUMNS_IN_SELECT,
          CLI_CATALOG_NAME ->
          stringValue("N");
      case CLI_MAX_COLUMN_NAME_LEN,
          CLI_MAX_SCHEMA_NAME_LEN,
          CLI_MAX_TABLE_NAME_LEN,
          CLI_MAX_IDENTIFIER_LEN ->
          lengthValue(LanguageFacts.MAX_IDENTIFIER_LENGTH);
      case CLI_MAX_STATEMENT_LEN -> lengthValue(LanguageFacts.MAX_STATEMENT_LENGTH);
      case CLI_MAX_CURSOR_NAME_LEN,
          CLI_MAX_CATALOG_NAME_LEN,
          CLI_MAX_USER_NAME_LEN,
          CLI_MAX_ROW_SIZE,
          CLI_MAX_INDEX_SIZE ->
          lengthValue(0);
      case CLI_MAX_DRIVER_CONNECTIONS,
          CLI_MAX_CONCURRENT_ACTIVITIES,
          CLI_MAX_COLUMNS_IN_GROUP_BY,
          CLI_MAX_COLUMNS_IN_INDEX,
          CLI_MAX_COLUMNS_IN_ORDER_BY,
          CLI_MAX_COLUMNS_IN_SELECT,
          CLI_MAX_COLUMNS_IN_TABLE,
          CLI_MAX_TABLES_IN_SELECT,
          CLI_TXN_CAPABLE,
          CLI_CURSOR_COMMIT_BEHAVIOR ->
          smallIntValue(0);
      case CLI_IDENTIFIER_CASE -> smallIntValue(2); // SQL_IC_LOWER
      case CLI_NULL_COLLATION -> smallIntValue(0); // SQL_NC_HIGH
      case CLI_FETCH_DIRECTION -> bitmaskValue(1); // SQL_FD_FETCH_NEXT
      case CLI_SCROLL_CONCURRENCY -> bitmaskValue(1); // SQL_SCCO_READ_ONLY
      // All ODBC outer join flags: left, right, full, nested, any table order, inner table in
      // an inner join, and all comparison operators.
      case CLI_OJ_CAPABILITIES -> bitmaskValue(0x7F);
      case CLI_DEFAULT_TXN_ISOLATION, CLI_TXN_ISOLATION_OPTION, CLI_GETDATA_EXTENSIONS ->
          bitmaskValue(0);
      case CLI_ALTER_TABLE, CLI_CURSOR_SENSITIVITY -> bitmaskValue(0);
    };
  }

  private static TGetInfoValue stringValue(String value) {
    return TGetInfoValue.stringValue(value);
  }

  private static TGetInfoValue lengthValue(long value) {
    return TGetInfoValue.lenValue(value);
  }

  private static TGetInfoValue smallIntValue(int value) {
    return TGetInfoValue.smallIntValue((short) value);
  }

  private static TGetInfoValue bitmaskValue(int value) {
    return TGetInfoValue.integerBitmask(value);
  }
}
