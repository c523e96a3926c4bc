package io.nyala.storage.jdbc.dialect;

import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.CharType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.type.DataType.VarcharType;
import java.math.BigDecimal;
import java.util.Set;

/**
 * A column as the database describes it.
 *
 * @param name the exact name, without quotes
 * @param typeName the database's name of the type, in lower case
 * @param size the width in bits for a signed integer, the precision for a decimal, or the maximum
 *     length in characters for a string; 0 if there is no known limit
 * @param scale the digits after the point of a decimal whose {@code size} is known, or of the
 *     seconds of a time; a time can also have one of the negative constants
 */
public record DatabaseColumn(String name, String typeName, Kind kind, int size, int scale) {
  /** The Hive type for remote decimals that declare no precision and scale. */
  private static final DecimalType DEFAULT_DECIMAL_TYPE = new DecimalType(38, 18);

  /** The scale of a time that has no time of day. */
  private static final int DAYS = -1;

  /** The scale of a time that has no seconds. */
  static final int MINUTES = -2;

  /** The scale of a time in steps of 1/300 second, which are shown as whole milliseconds. */
  static final int TICKS = -3;

  /** The families of types, each of which is read in its own way. */
  public enum Kind {
    BOOLEAN,
    INTEGER,
    DECIMAL,
    FLOAT,
    DOUBLE,
    TEXT,
    /** CHAR(n), which the database fills with blanks. */
    PADDED_TEXT,
    BINARY,
    DATE,
    TIMESTAMP,
    /** A timestamp with a time zone. */
    INSTANT,
    /** A type that Hive lacks, such as UUID, JSON or TIME. Its values are read as text. */
    OTHER,
    /** Serialized Java objects, which are never read. */
    UNREADABLE
  }

  /** Returns the Hive type that fits the column best. */
  public DataType hiveType() {
    return switch (kind) {
      case BOOLEAN -> DataType.BOOLEAN;
      case INTEGER ->
          switch (size) {
            case 8 -> DataType.TINYINT;
            case 16 -> DataType.SMALLINT;
            case 32 -> DataType.INT;
            default -> DataType.BIGINT;
          };
      case DECIMAL -> decimalType();
      case FLOAT -> DataType.FLOAT;
      case DOUBLE -> DataType.DOUBLE;
      case TEXT -> size >= 1 && size <= 65_535 ? new VarcharType(size) : DataType.STRING;
      case PADDED_TEXT -> size >= 1 && size <= 255 ? new CharType(size) : DataType.STRING;
      case BINARY -> DataType.BINARY;
      case DATE -> DataType.DATE;
      case TIMESTAMP -> DataType.TIMESTAMP;
      case INSTANT -> DataType.TIMESTAMPLOCALTZ;
      case OTHER -> DataType.STRING;
      case UNREADABLE -> new DataType.UnsupportedType(typeName);
    };
  }

  private DataType decimalType() {
    if (size == 0) {
      return DEFAULT_DECIMAL_TYPE;
    }
    return size > DataType.MAX_DECIMAL_PRECISION ? DataType.STRING : new DecimalType(size, scale);
  }

  /**
   * Returns whether reading the column as the declared type leaves each value as it is. This holds
   * even for a narrower integer type, and for a decimal without a precision that is read as an
   * integer, because a value that does not fit makes the query fail instead of being changed.
   */
  public boolean keepsValuesWhenReadAs(DataType declared) {
    return switch (kind) {
      case INTEGER -> declared.isInteger() || declared instanceof DecimalType;
      case DECIMAL ->
          declared instanceof DecimalType decimal
              ? size > 0 && decimal.scale() >= scale
              : declared.isInteger() && scale == 0;
      case TEXT ->
          declared.equals(DataType.STRING)
              || (declared instanceof VarcharType varchar && size > 0 && varchar.length() >= size);
      case PADDED_TEXT ->
          declared instanceof CharType padded && size > 0 && padded.length() >= size;
      case BOOLEAN, FLOAT, DOUBLE, DATE, TIMESTAMP, INSTANT -> declared.equals(hiveType());
      case BINARY, OTHER, UNREADABLE -> false;
    };
  }

  /**
   * Returns whether the column is a decimal that may have more fraction digits than the declared
   * one.
   */
  public boolean isRoundedWhenReadAs(DataType declared) {
    return kind == Kind.DECIMAL
        && declared instanceof DecimalType
        && !keepsValuesWhenReadAs(declared);
  }

  /**
   * Returns the digits after the point to which the database rounds a written number or time, or
   * {@link Integer#MAX_VALUE} if the column has no fixed scale.
   */
  public int keptScale() {
    if (kind == Kind.DATE) {
      return DAYS;
    }
    return kind == Kind.INTEGER || (kind == Kind.DECIMAL && size > 0) || hasTimeOfDay()
        ? scale
        : Integer.MAX_VALUE;
  }

  boolean hasTimeOfDay() {
    return kind == Kind.TIMESTAMP
        || kind == Kind.INSTANT
        || (kind == Kind.OTHER && typeName.matches("time(tz| with.*)?"));
  }

  /** Returns whether a column of times with this {@link #keptScale} keeps a time of day. */
  public static boolean keepsTime(int scale, BigDecimal secondOfDay) {
    int places = secondOfDay.stripTrailingZeros().scale();
    return switch (scale) {
      case DAYS -> secondOfDay.signum() == 0;
      case MINUTES -> places <= 0 && secondOfDay.intValue() % 60 == 0;
      case TICKS ->
          places <= 3 && Set.of(0, 3, 7).contains(secondOfDay.movePointRight(3).intValue() % 10);
      default -> places <= scale;
    };
  }

  /** Returns a copy of this column with another kind and size, and with scale 0. */
  DatabaseColumn withKindAndSize(Kind otherKind, int otherSize) {
    return new DatabaseColumn(name, typeName, otherKind, otherSize, 0);
  }
}
