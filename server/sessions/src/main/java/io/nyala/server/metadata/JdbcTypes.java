package io.nyala.server.metadata;

import io.nyala.spi.type.DataType;
import java.sql.Types;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Describes SQL types for JDBC, with the same {@link Types} codes, precisions and sizes that
 * HiveServer2 reports.
 */
public final class JdbcTypes {
  /**
   * One row of {@code DatabaseMetaData.getTypeInfo}.
   *
   * @param code the JDBC type code, a constant of {@link Types}
   * @param searchable whether WHERE can compare values of the type: {@link #SEARCHABLE} or {@link
   *     #NOT_SEARCHABLE}
   */
  record TypeInfoRow(
      String name,
      int code,
      @Nullable Integer precision,
      boolean caseSensitive,
      int searchable,
      boolean unsigned,
      @Nullable Integer radix) {}

  private static final int NOT_SEARCHABLE = 0;
  private static final int SEARCHABLE = 3;

  static final List<TypeInfoRow> TYPES =
      List.of(
          nonNumericType("VOID", Types.NULL, SEARCHABLE),
          nonNumericType("BOOLEAN", Types.BOOLEAN, SEARCHABLE),
          numericType("TINYINT", Types.TINYINT, 3),
          numericType("SMALLINT", Types.SMALLINT, 5),
          numericType("INT", Types.INTEGER, 10),
          numericType("BIGINT", Types.BIGINT, 19),
          numericType("FLOAT", Types.FLOAT, 7),
          numericType("DOUBLE", Types.DOUBLE, 15),
          new TypeInfoRow("STRING", Types.VARCHAR, null, true, SEARCHABLE, true, null),
          nonNumericType("CHAR", Types.CHAR, SEARCHABLE),
          nonNumericType("VARCHAR", Types.VARCHAR, SEARCHABLE),
          nonNumericType("DATE", Types.DATE, SEARCHABLE),
          nonNumericType("TIMESTAMP", Types.TIMESTAMP, SEARCHABLE),
          nonNumericType("TIMESTAMP WITH LOCAL TIME ZONE", Types.OTHER, SEARCHABLE),
          nonNumericType("INTERVAL_YEAR_MONTH", Types.OTHER, SEARCHABLE),
          nonNumericType("INTERVAL_DAY_TIME", Types.OTHER, SEARCHABLE),
          nonNumericType("BINARY", Types.BINARY, SEARCHABLE),
          numericType("DECIMAL", Types.DECIMAL, 38),
          nonNumericType("ARRAY", Types.ARRAY, NOT_SEARCHABLE),
          nonNumericType("MAP", Types.JAVA_OBJECT, NOT_SEARCHABLE),
          nonNumericType("STRUCT", Types.STRUCT, NOT_SEARCHABLE),
          nonNumericType("UNIONTYPE", Types.OTHER, NOT_SEARCHABLE),
          nonNumericType("USER_DEFINED", Types.OTHER, NOT_SEARCHABLE));

  private JdbcTypes() {}

  private static TypeInfoRow numericType(String name, int code, int precision) {
    return new TypeInfoRow(name, code, precision, false, SEARCHABLE, false, 10);
  }

  private static TypeInfoRow nonNumericType(String name, int code, int searchable) {
    return new TypeInfoRow(name, code, null, false, searchable, true, null);
  }

  static int sqlTypeCode(DataType type) {
    return switch (type.kind()) {
      case VOID -> Types.NULL;
      case BOOLEAN -> Types.BOOLEAN;
      case TINYINT -> Types.TINYINT;
      case SMALLINT -> Types.SMALLINT;
      case INT -> Types.INTEGER;
      case BIGINT -> Types.BIGINT;
      case FLOAT -> Types.FLOAT;
      case DOUBLE -> Types.DOUBLE;
      case DECIMAL -> Types.DECIMAL;
      case STRING, VARCHAR -> Types.VARCHAR;
      case CHAR -> Types.CHAR;
      case BINARY -> Types.BINARY;
      case DATE -> Types.DATE;
      case TIMESTAMP -> Types.TIMESTAMP;
      case TIMESTAMPLOCALTZ, INTERVAL_YEAR_MONTH, INTERVAL_DAY_TIME -> Types.OTHER;
      case ARRAY -> Types.ARRAY;
      case MAP -> Types.JAVA_OBJECT;
      case STRUCT -> Types.STRUCT;
      case UNION, UNSUPPORTED -> Types.OTHER;
    };
  }

  /**
   * Returns the name of a type as JDBC's {@code getColumns} reports it. A simple type is in upper
   * case without parameters, such as {@code DECIMAL}. A complex type includes its element types,
   * such as {@code array<int>}.
   */
  public static String jdbcTypeName(DataType type) {
    return switch (type.kind()) {
      case DECIMAL, VARCHAR, CHAR -> type.kind().name();
      case ARRAY, MAP, STRUCT, UNION, UNSUPPORTED -> type.hiveName();
      default -> type.hiveName().toUpperCase(Locale.ROOT);
    };
  }

  /**
   * Returns the COLUMN_SIZE of a type for JDBC's {@code getColumns}; null if the type has no size.
   */
  public static @Nullable Integer columnSize(DataType type) {
    return switch (type.kind()) {
      case TINYINT -> 3;
      case SMALLINT -> 5;
      case INT -> 10;
      case BIGINT -> 19;
      case FLOAT -> 7;
      case DOUBLE -> 15;
      case DATE -> 10;
      case TIMESTAMP -> 29;
      case TIMESTAMPLOCALTZ -> 31;
      case STRING, BINARY -> Integer.MAX_VALUE;
      case DECIMAL -> ((DataType.DecimalType) type).precision();
      case VARCHAR -> ((DataType.VarcharType) type).length();
      case CHAR -> ((DataType.CharType) type).length();
      case VOID,
          BOOLEAN,
          INTERVAL_YEAR_MONTH,
          INTERVAL_DAY_TIME,
          ARRAY,
          MAP,
          STRUCT,
          UNION,
          UNSUPPORTED ->
          null;
    };
  }

  public static @Nullable Integer decimalDigits(DataType type) {
    return switch (type.kind()) {
      case TINYINT, SMALLINT, INT, BIGINT, BOOLEAN -> 0;
      case FLOAT -> 7;
      case DOUBLE -> 15;
      case TIMESTAMP -> 9;
      case DECIMAL -> ((DataType.DecimalType) type).scale();
      default -> null;
    };
  }

  static @Nullable Integer radix(DataType type) {
    return type.isNumeric() ? 10 : null;
  }
}
