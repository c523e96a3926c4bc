package io.nyala.storage.jdbc;

import io.nyala.semantics.value.Int128;
import io.nyala.semantics.value.TimestampHolder;
import io.nyala.semantics.vector.FlatVectorBuilder;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.type.TypeKind;
import io.nyala.storage.jdbc.dialect.DatabaseColumn;
import io.nyala.storage.jdbc.dialect.DatabaseColumn.Kind;
import io.nyala.storage.jdbc.sql.BoundValues;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Copies the values of result sets into vectors. A value that the declared type cannot hold causes
 * an error. Reading such a value as NULL is not an option, because results would then depend on
 * whether a filter or an aggregate is pushed down to the database.
 */
final class ValueReaders {
  /** Copies one value. */
  interface ValueReader {
    /**
     * Copies one column of the current row into the builder. Returns false if the value is NULL;
     * the caller must then mark the position as NULL.
     *
     * @throws ArithmeticException if the type cannot hold the value
     * @throws DateTimeException if a date is outside the years 1 to 9999
     */
    boolean read(ResultSet row, int column, FlatVectorBuilder target, int position)
        throws SQLException;
  }

  /** PostgreSQL gives a converted double 15 significant digits, and a quotient at least 16. */
  private static final int DIGITS_OF_QUOTIENT = 15;

  /** The significant digits that a rounded quotient must keep. */
  private static final int KEPT_DIGITS_OF_QUOTIENT = 6;

  private ValueReaders() {}

  static boolean isTime(Kind kind) {
    return kind == Kind.DATE || kind == Kind.TIMESTAMP || kind == Kind.INSTANT;
  }

  /** Returns whether {@link #withoutChanges} finds each value that the type would change. */
  static boolean noticesChanges(DatabaseColumn real, DataType type) {
    return type.isCharacter()
        || type.kind() == real.hiveType().kind()
        || switch (real.kind()) {
          case INTEGER, DECIMAL -> type.isInteger() || type instanceof DecimalType;
          case FLOAT -> type.kind() == TypeKind.DOUBLE;
          case DATE -> type.kind() == TypeKind.TIMESTAMP;
          default -> false;
        };
  }

  /**
   * Returns a reader that throws {@link ArithmeticException} for a value that an inferred type
   * would round or cut.
   */
  static ValueReader withoutChanges(ValueReader reader, DatabaseColumn real, DataType type) {
    if (real.keepsValuesWhenReadAs(type)) {
      return reader;
    }
    return switch (type) {
      case DecimalType decimal ->
          (row, column, target, position) -> {
            boolean isPresent = reader.read(row, column, target, position);
            if (isPresent && losesDigits(row.getBigDecimal(column), decimal, real.size() == 0)) {
              throw new ArithmeticException();
            }
            return isPresent;
          };
      case DataType.VarcharType varchar -> withoutCuts(reader, real, varchar.length(), false);
      case DataType.CharType padded -> withoutCuts(reader, real, padded.length(), true);
      default -> reader;
    };
  }

  /**
   * A column without a fixed scale can hold quotients such as 1/3, which the database has rounded
   * at an arbitrary place. Rounding them again is no loss while their leading digits remain.
   */
  private static boolean losesDigits(BigDecimal value, DecimalType type, boolean hasFreeScale) {
    if (value.scale() <= type.scale() || value.stripTrailingZeros().scale() <= type.scale()) {
      return false;
    }
    long keptDigits = (long) value.precision() - value.scale() + type.scale();
    return !hasFreeScale
        || value.precision() < DIGITS_OF_QUOTIENT
        || keptDigits < KEPT_DIGITS_OF_QUOTIENT;
  }

  private static ValueReader withoutCuts(
      ValueReader reader, DatabaseColumn real, int length, boolean isPadded) {
    // Some drivers read a long text only once.
    boolean isReadAsText = typeToRead(real, DataType.STRING).equals(DataType.STRING);
    return (row, column, target, position) -> {
      String text = row.getString(column);
      if (text == null) {
        return false;
      }
      int end = text.length();
      while (isPadded && end > 0 && text.charAt(end - 1) == ' ') {
        end--;
      }
      if (end > length && text.codePointCount(0, end) > length) {
        throw new ArithmeticException();
      }
      return isReadAsText
          ? setBytes(target, position, text.getBytes(StandardCharsets.UTF_8))
          : reader.read(row, column, target, position);
    };
  }

  /** Returns a reader that fails for MySQL's 0000-00-00, which drivers return as NULL. */
  static ValueReader withoutZeroDates(ValueReader reader) {
    return (row, column, target, position) -> {
      boolean isPresent = reader.read(row, column, target, position);
      if (!isPresent && row.getString(column) != null) {
        throw new DateTimeException("a zero date");
      }
      return isPresent;
    };
  }

  /**
   * Returns the Hive type in which a column of the remote database is read. The caller then casts
   * the value to the declared type, by Hive's rules.
   */
  static DataType typeToRead(DatabaseColumn real, DataType declared) {
    boolean isText =
        real.kind() == Kind.TEXT || real.kind() == Kind.PADDED_TEXT || real.kind() == Kind.OTHER;
    if (declared.isCharacter()) {
      // Booleans and floating-point numbers are not read as text, because drivers format them
      // differently from Hive, for example as "t" instead of "true".
      return switch (real.kind()) {
        case BOOLEAN, FLOAT, DOUBLE -> real.hiveType();
        default -> DataType.STRING;
      };
    }
    return isText && !declared.isNested() ? DataType.STRING : declared;
  }

  /** Returns whether the remote column can be read as the type that the table declares. */
  static boolean isReadable(DatabaseColumn real, DataType declared) {
    return of(real, typeToRead(real, declared)).isPresent();
  }

  /** Returns a reader for one thread; empty if the column cannot be read as the type. */
  static Optional<ValueReader> of(DatabaseColumn real, DataType type) {
    Kind kind = real.kind();
    boolean isExactNumber = kind == Kind.INTEGER || kind == Kind.DECIMAL;
    boolean isNumber = isExactNumber || kind == Kind.FLOAT || kind == Kind.DOUBLE;
    boolean isTime = isTime(kind);
    ValueReader reader =
        switch (type.kind()) {
          case BOOLEAN -> kind == Kind.BOOLEAN || isExactNumber ? booleanReader(kind) : null;
          case TINYINT, SMALLINT, INT, BIGINT -> isExactNumber ? integerReader(kind, type) : null;
          case FLOAT, DOUBLE -> isNumber ? floatingPointReader(kind, type) : null;
          case DECIMAL -> isNumber ? decimalReader((DecimalType) type) : null;
          case STRING -> kind == Kind.BINARY || kind == Kind.UNREADABLE ? null : textReader();
          case BINARY -> kind == Kind.BINARY ? binaryReader() : null;
          case DATE -> isTime ? dateReader(kind) : null;
          case TIMESTAMP, TIMESTAMPLOCALTZ -> isTime ? timestampReader(kind) : null;
          default -> null;
        };
    return Optional.ofNullable(reader);
  }

  private static ValueReader booleanReader(Kind kind) {
    return (row, column, target, position) -> {
      boolean value = kind == Kind.BOOLEAN ? row.getBoolean(column) : row.getDouble(column) != 0;
      target.setLong(position, value ? 1 : 0);
      return !row.wasNull();
    };
  }

  private static ValueReader integerReader(Kind kind, DataType type) {
    int unusedBits =
        switch (type.kind()) {
          case TINYINT -> 56;
          case SMALLINT -> 48;
          case INT -> 32;
          default -> 0;
        };
    return (row, column, target, position) -> {
      long value;
      if (kind == Kind.INTEGER) {
        value = row.getLong(column);
      } else {
        BigDecimal decimal = row.getBigDecimal(column);
        value = decimal == null ? 0 : decimal.longValueExact();
      }
      if ((value << unusedBits) >> unusedBits != value) {
        throw new ArithmeticException();
      }
      target.setLong(position, value);
      return !row.wasNull();
    };
  }

  private static ValueReader floatingPointReader(Kind kind, DataType type) {
    boolean isSingle = type.kind() == TypeKind.FLOAT;
    return (row, column, target, position) -> {
      double value = kind == Kind.FLOAT ? row.getFloat(column) : row.getDouble(column);
      target.setDouble(position, isSingle ? (float) value : value);
      return !row.wasNull();
    };
  }

  /** Returns a reader that rounds values to the scale of the type, as Hive does. */
  private static ValueReader decimalReader(DecimalType type) {
    Int128 unscaled = new Int128();
    return (row, column, target, position) -> {
      BigDecimal value = row.getBigDecimal(column);
      if (value == null) {
        return false;
      }
      // The range is checked before rounding too, because rounding a value such as 1E+999999999
      // would allocate all its digits.
      int integerDigits = type.precision() - type.scale();
      if (value.signum() != 0 && (long) value.precision() - value.scale() > integerDigits) {
        throw new ArithmeticException();
      }
      boolean roundsToZero = (long) value.scale() - value.precision() > type.scale();
      BigDecimal rounded =
          (roundsToZero ? BigDecimal.ZERO : value).setScale(type.scale(), RoundingMode.HALF_UP);
      if (rounded.precision() > type.precision()) {
        throw new ArithmeticException();
      }
      unscaled.set(rounded.unscaledValue());
      target.set(position, unscaled);
      return true;
    };
  }

  private static ValueReader textReader() {
    return (row, column, target, position) -> {
      String value = row.getString(column);
      return setBytes(
          target, position, value == null ? null : value.getBytes(StandardCharsets.UTF_8));
    };
  }

  private static ValueReader binaryReader() {
    return (row, column, target, position) -> setBytes(target, position, row.getBytes(column));
  }

  private static boolean setBytes(FlatVectorBuilder target, int position, byte @Nullable [] value) {
    if (value != null) {
      target.setBytes(position, value, 0, value.length);
    }
    return value != null;
  }

  private static ValueReader dateReader(Kind kind) {
    return (row, column, target, position) -> {
      LocalDateTime value = readDateTime(row, column, kind);
      if (value != null) {
        target.setLong(position, value.toLocalDate().toEpochDay());
      }
      return value != null;
    };
  }

  private static ValueReader timestampReader(Kind kind) {
    TimestampHolder holder = new TimestampHolder();
    return (row, column, target, position) -> {
      LocalDateTime value = readDateTime(row, column, kind);
      if (value != null) {
        holder.set(value.toEpochSecond(ZoneOffset.UTC), value.get(ChronoField.NANO_OF_SECOND));
        target.set(position, holder);
      }
      return value != null;
    };
  }

  /**
   * Reads a date or timestamp column as a LocalDateTime. A timestamp with a time zone is converted
   * to UTC. The classes of {@code java.sql} are avoided, because they apply the time zone of this
   * process and the Julian calendar.
   */
  static @Nullable LocalDateTime readDateTime(ResultSet row, int column, Kind kind)
      throws SQLException {
    LocalDateTime value;
    if (kind == Kind.DATE) {
      LocalDate date = row.getObject(column, LocalDate.class);
      value = date == null ? null : date.atStartOfDay();
    } else if (kind == Kind.INSTANT) {
      OffsetDateTime instant = row.getObject(column, OffsetDateTime.class);
      value =
          instant == null ? null : instant.withOffsetSameInstant(ZoneOffset.UTC).toLocalDateTime();
    } else {
      value = row.getObject(column, LocalDateTime.class);
    }
    if (value != null && !BoundValues.isInPortableDateRange(value.toLocalDate().toEpochDay())) {
      throw new DateTimeException("outside of the years 1 to 9999");
    }
    return value;
  }
}
