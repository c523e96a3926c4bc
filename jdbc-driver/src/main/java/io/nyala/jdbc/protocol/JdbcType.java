package io.nyala.jdbc.protocol;

import java.math.BigDecimal;
import java.sql.Date;
import java.sql.Timestamp;
import java.sql.Types;

/** The server's SQL types, each with its JDBC type and Java class. */
public enum JdbcType {
  BOOLEAN("boolean", Types.BOOLEAN, Boolean.class, 1, 0),
  TINYINT("tinyint", Types.TINYINT, Integer.class, 3, 0),
  SMALLINT("smallint", Types.SMALLINT, Integer.class, 5, 0),
  INT("int", Types.INTEGER, Integer.class, 10, 0),
  BIGINT("bigint", Types.BIGINT, Long.class, 19, 0),
  FLOAT("float", Types.REAL, Float.class, 7, 7),
  DOUBLE("double", Types.DOUBLE, Double.class, 15, 15),
  DECIMAL("decimal", Types.DECIMAL, BigDecimal.class, 38, 18),
  STRING("string", Types.VARCHAR, String.class, Integer.MAX_VALUE, 0),
  VARCHAR("varchar", Types.VARCHAR, String.class, 65535, 0),
  CHAR("char", Types.CHAR, String.class, 255, 0),
  DATE("date", Types.DATE, Date.class, 10, 0),
  TIMESTAMP("timestamp", Types.TIMESTAMP, Timestamp.class, 29, 9),
  TIMESTAMPLOCALTZ(
      "timestamp with local time zone",
      Types.TIMESTAMP_WITH_TIMEZONE,
      Timestamp.class,
      Integer.MAX_VALUE,
      9),
  BINARY("binary", Types.BINARY, byte[].class, Integer.MAX_VALUE, 0),
  NULL("void", Types.NULL, Object.class, 0, 0),
  INTERVAL_YEAR_MONTH("interval_year_month", Types.VARCHAR, String.class, 64, 0),
  INTERVAL_DAY_TIME("interval_day_time", Types.VARCHAR, String.class, 64, 0),
  ARRAY("array", Types.VARCHAR, String.class, Integer.MAX_VALUE, 0),
  MAP("map", Types.VARCHAR, String.class, Integer.MAX_VALUE, 0),
  STRUCT("struct", Types.VARCHAR, String.class, Integer.MAX_VALUE, 0),
  UNION("uniontype", Types.VARCHAR, String.class, Integer.MAX_VALUE, 0);

  private final String typeName;
  private final int sqlType;
  private final Class<?> javaClass;
  private final int defaultPrecision;
  private final int defaultScale;

  JdbcType(
      String typeName, int sqlType, Class<?> javaClass, int defaultPrecision, int defaultScale) {
    this.typeName = typeName;
    this.sqlType = sqlType;
    this.javaClass = javaClass;
    this.defaultPrecision = defaultPrecision;
    this.defaultScale = defaultScale;
  }

  public String typeName() {
    return typeName;
  }

  /** Returns the JDBC type code, which is a constant of {@link Types}. */
  public int sqlType() {
    return sqlType;
  }

  /**
   * Returns the Java class of the values that {@code ResultSet.getObject} returns for this type.
   */
  public Class<?> javaClass() {
    return javaClass;
  }

  int defaultPrecision() {
    return defaultPrecision;
  }

  int defaultScale() {
    return defaultScale;
  }

  public boolean isNumeric() {
    return Number.class.isAssignableFrom(javaClass);
  }

  public boolean isText() {
    return javaClass == String.class;
  }
}
