package io.nyala.storage.jdbc.sql;

import static io.nyala.storage.jdbc.sql.Untranslatable.requireTranslatable;
import static java.util.Objects.requireNonNull;

import io.nyala.semantics.text.CivilCalendar;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.type.TimestampValue;
import io.nyala.storage.jdbc.dialect.DatabaseDialect;
import java.math.BigDecimal;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.Temporal;
import java.util.List;
import java.util.stream.Collectors;

/** Converts constants to bind parameters of JDBC statements. */
public final class BoundValues {
  /**
   * January 1 of the year 1, in days since 1970. Hive and all supported databases can represent
   * every date from this day to the end of the year 9999.
   */
  private static final long FIRST_PORTABLE_EPOCH_DAY = LocalDate.of(1, 1, 1).toEpochDay();

  private static final long LAST_PORTABLE_EPOCH_DAY = LocalDate.of(9999, 12, 31).toEpochDay();

  private BoundValues() {}

  /**
   * Returns a bound parameter for a constant. Throws {@link Untranslatable} if one of the supported
   * databases might receive a changed value, for example a rounded timestamp.
   */
  static BoundSql toBindParameter(DatabaseDialect dialect, Literal literal) throws Untranslatable {
    Object value = literal.value();
    requireTranslatable(
        value != null
            && switch (literal.type().kind()) {
              case BOOLEAN, TINYINT, SMALLINT, INT, BIGINT, FLOAT, DOUBLE, DECIMAL -> true;
              case STRING, VARCHAR, CHAR ->
                  ((String) value).codePoints().allMatch(c -> isSafeToSend(c));
              case DATE -> isInPortableDateRange((Long) value);
              // Databases would round a timestamp with nanoseconds to microseconds.
              case TIMESTAMP, TIMESTAMPLOCALTZ ->
                  value instanceof TimestampValue time
                      && time.nanos() % 1000 == 0
                      && isInPortableDateRange(
                          Math.floorDiv(time.seconds(), CivilCalendar.SECONDS_PER_DAY));
              default -> false;
            });
    return new BoundSql(dialect.placeholder(literal.type()), List.of(literal));
  }

  /**
   * Returns whether a character may be sent. PostgreSQL's texts cannot contain NUL, and U+FFFD may
   * be the replacement for bytes that are not valid UTF-8.
   */
  private static boolean isSafeToSend(int codePoint) {
    return codePoint != 0
        && codePoint != 0xFFFD
        && Character.getType(codePoint) != Character.SURROGATE;
  }

  /**
   * Returns whether the day is in the years 1 to 9999, which Hive and all supported databases can
   * represent.
   */
  public static boolean isInPortableDateRange(long epochDay) {
    return epochDay >= FIRST_PORTABLE_EPOCH_DAY && epochDay <= LAST_PORTABLE_EPOCH_DAY;
  }

  /** Sets all parameters of a statement. */
  public static void bind(
      DatabaseDialect dialect, PreparedStatement statement, List<Literal> values)
      throws SQLException {
    int index = 0;
    for (Literal literal : values) {
      index++;
      Object value = requireNonNull(literal.value());
      switch (literal.type().kind()) {
        case BOOLEAN -> statement.setBoolean(index, (Boolean) value);
        case TINYINT, SMALLINT, INT, BIGINT -> statement.setLong(index, (Long) value);
        case FLOAT, DOUBLE -> statement.setDouble(index, (Double) value);
        case DECIMAL -> statement.setBigDecimal(index, (BigDecimal) value);
        case STRING, VARCHAR, CHAR -> statement.setString(index, (String) value);
        default -> dialect.bindDateTime(statement, index, toTemporal(literal));
      }
    }
  }

  private static Temporal toTemporal(Literal literal) {
    if (literal.value() instanceof TimestampValue value) {
      LocalDateTime time =
          LocalDateTime.ofEpochSecond(value.seconds(), value.nanos(), ZoneOffset.UTC);
      return switch (literal.type().kind()) {
        case TIMESTAMPLOCALTZ -> time.atOffset(ZoneOffset.UTC);
        default -> time;
      };
    }
    return LocalDate.ofEpochDay((Long) requireNonNull(literal.value()));
  }

  /** Returns a statement and its values as one line for EXPLAIN. */
  public static String describe(BoundSql sql) {
    String values =
        sql.parameters().stream().map(BoundValues::describe).collect(Collectors.joining(", "));
    return (values.isEmpty() ? sql.text() : sql.text() + "  with [" + values + "]")
        .replaceAll("\\p{Cntrl}", " ");
  }

  private static String describe(Literal literal) {
    return switch (literal.type().kind()) {
      case STRING, VARCHAR, CHAR -> "'" + literal.value() + "'";
      case DATE, TIMESTAMP, TIMESTAMPLOCALTZ -> toTemporal(literal).toString();
      default -> String.valueOf(literal.value());
    };
  }
}
