package io.nyala.storage.jdbc;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.nyala.semantics.value.ByteRange;
import io.nyala.semantics.value.Int128;
import io.nyala.semantics.value.TimestampHolder;
import io.nyala.semantics.vector.VectorView;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.source.RemoteWork;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TypeKind;
import io.nyala.spi.vector.VectorBatch;
import io.nyala.storage.jdbc.dialect.DatabaseColumn;
import io.nyala.storage.jdbc.dialect.DatabaseColumn.Kind;
import io.nyala.storage.jdbc.dialect.DatabaseDialect;
import io.nyala.storage.jdbc.dialect.StagingLayout;
import io.nyala.storage.jdbc.sql.BoundSql;
import io.nyala.storage.remote.RemoteWriter;
import java.math.BigDecimal;
import java.math.MathContext;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Types;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes the rows of one task to the staging table of a {@link StagedInsert}. Each batch is
 * committed, so that a stalled writer holds no lock that would keep the table from being dropped.
 */
final class StagingWriter implements RemoteWriter {
  private static final Pattern STAGING_COLUMN_IN_MESSAGE =
      Pattern.compile("(?<=(?:column |\\.)['\"`])[cC]([0-9]{1,5})(?=['\"`])");

  /** The digits that a DOUBLE always keeps. Further ones come from its binary form. */
  private static final MathContext DOUBLE_DIGITS = new MathContext(15);

  private static final Pattern TIME_OF_DAY =
      Pattern.compile("(\\d{1,3}):(\\d\\d)(?::(\\d\\d(?:\\.\\d{1,30})?))?");

  /** More than the 1,000 digits of PostgreSQL's widest decimal. Parsing takes quadratic time. */
  private static final int MAX_NUMBER_LENGTH = 4_096;

  /** Describes the target table, the staging table and the kinds of their columns. */
  private final RemoteWork work;

  private final List<Column> columns;
  private final List<Kind> columnKinds;
  private final int[] keptScales;
  private final long writerNumber;
  private final DatabaseSession session;
  private final DatabaseDialect dialect;
  private final CancellationToken cancellation;
  private final CancellationToken.Registration cancellationRegistration;
  private final ByteRange reusedBytes = new ByteRange();
  private final Int128 reusedDecimal = new Int128();
  private final TimestampHolder reusedTimestamp = new TimestampHolder();
  private @Nullable PreparedStatement insertStatement;

  /**
   * Creates the writer for one task attempt.
   *
   * @param writerNumber a number that is stored with each row of this writer; unique among all
   *     writers and task attempts
   */
  StagingWriter(
      RemoteWork work, DatabaseLogin login, long writerNumber, CancellationToken cancellation) {
    this.work = work;
    this.columns = work.table().columns();
    this.columnKinds =
        Stream.of(requireNonNull(work.details().get(StagedInsert.COLUMN_KINDS_KEY)).split(","))
            .map(Kind::valueOf)
            .toList();
    // A coordinator of an earlier release sends no scales.
    this.keptScales =
        Stream.ofNullable(work.details().get(StagedInsert.COLUMN_SCALES_KEY))
            .flatMap(scales -> Stream.of(scales.split(",")))
            .mapToInt(Integer::parseInt)
            .toArray();
    this.writerNumber = writerNumber;
    this.session = new DatabaseSession(login, DatabaseSession.Purpose.WRITE);
    this.dialect = session.dialect();
    this.cancellation = cancellation;
    this.cancellationRegistration = cancellation.onCancel(session::abort);
  }

  @Override
  public void write(VectorBatch batch) {
    try {
      session.run("write to table " + work.table().name(), connection -> write(connection, batch));
    } catch (NyalaException e) {
      cancellation.check();
      throw new NyalaException(e.code(), withDeclaredNames(String.valueOf(e.getMessage())), e);
    }
  }

  /** Replaces the names of staging columns in a message of the database. */
  private String withDeclaredNames(String message) {
    return STAGING_COLUMN_IN_MESSAGE
        .matcher(message)
        .replaceAll(match -> {
          int position = Integer.parseInt(match.group(1));
          return Matcher.quoteReplacement(
              position < columns.size() ? columns.get(position).name() : match.group());
        });
  }

  private int write(Connection connection, VectorBatch batch) throws SQLException {
    PreparedStatement statement = insertStatement == null ? prepareInsert() : insertStatement;
    insertStatement = statement;
    VectorView[] views = batch.columns().stream().map(VectorView::of).toArray(VectorView[]::new);
    for (int row = 0; row < batch.size(); row++) {
      for (int column = 0; column < columns.size(); column++) {
        bind(statement, column + 1, columns.get(column).type(), views[column], row);
      }
      statement.setLong(columns.size() + 1, writerNumber);
      statement.addBatch();
    }
    statement.executeBatch();
    connection.commit();
    return batch.size();
  }

  private PreparedStatement prepareInsert() throws SQLException {
    return session.prepare(
        BoundSql.ofText(
            "INSERT INTO "
                + requireNonNull(work.details().get(StagedInsert.STAGING_TABLE_KEY))
                + " ("
                + StagedInsert.stagingColumns(columns.size())
                + ", "
                + StagingLayout.WRITER_ID_COLUMN
                + ") VALUES ("
                + "?, ".repeat(columns.size())
                + "?)"));
  }

  private void bind(PreparedStatement statement, int index, DataType type, VectorView view, int row)
      throws SQLException {
    if (view.isNull(row)) {
      dialect.bindInsertedNull(statement, index, jdbcTypeOf(type));
      return;
    }
    switch (type.kind()) {
      case BOOLEAN -> {
        // PostgreSQL does not convert a boolean to a number.
        if (isNumber(index - 1)) {
          statement.setInt(index, view.getLong(row) == 0 ? 0 : 1);
        } else {
          statement.setBoolean(index, view.getLong(row) != 0);
        }
      }
      case FLOAT, DOUBLE -> {
        double value = view.getDouble(row);
        if (Double.isFinite(value)) {
          requireNotRounded(
              index - 1,
              () ->
                  type.kind() == TypeKind.FLOAT
                      ? new BigDecimal(Float.toString((float) value))
                      : new BigDecimal(value, DOUBLE_DIGITS));
        }
        statement.setDouble(index, value);
      }
      case DECIMAL -> {
        view.read(row, reusedDecimal);
        int scale = ((DataType.DecimalType) type).scale();
        BigDecimal value = new BigDecimal(reusedDecimal.toBigInteger(), scale);
        requireNotRounded(index - 1, () -> value);
        statement.setBigDecimal(index, value);
      }
      case STRING, VARCHAR, CHAR -> {
        view.read(row, reusedBytes);
        String value = reusedBytes.toString();
        requireNotRounded(index - 1, () -> parseNumber(value));
        requireTimeKept(index - 1, () -> parseSecondOfDay(value));
        dialect.bindInsertedText(statement, index, value);
      }
      case BINARY -> {
        view.read(row, reusedBytes);
        statement.setBytes(index, reusedBytes.toByteArray());
      }
      case DATE -> dialect.bindDateTime(statement, index, LocalDate.ofEpochDay(view.getLong(row)));
      case TIMESTAMP, TIMESTAMPLOCALTZ -> {
        view.read(row, reusedTimestamp);
        LocalDateTime value =
            LocalDateTime.ofEpochSecond(
                reusedTimestamp.seconds, reusedTimestamp.nanos, ZoneOffset.UTC);
        requireTimeKept(index - 1, () -> BigDecimal.valueOf(value.toLocalTime().toNanoOfDay(), 9));
        dialect.bindDateTime(
            statement,
            index,
            type.kind() == TypeKind.TIMESTAMP ? value : value.atOffset(ZoneOffset.UTC));
      }
      default -> statement.setLong(index, view.getLong(row));
    }
  }

  /** Refuses a number of which the database would drop decimal places without an error. */
  private void requireNotRounded(int column, Supplier<BigDecimal> value) {
    int scale = isNumber(column) ? keptScale(column) : Integer.MAX_VALUE;
    if (scale != Integer.MAX_VALUE && value.get().stripTrailingZeros().scale() > scale) {
      throw new NyalaException(
          ErrorCode.VALUE_NOT_REPRESENTABLE,
          ("Cannot write to table %s: a value of column %s has more than the %s decimal places that"
                  + " the database keeps. Use round(value, %3$s), or widen the database's column")
              .formatted(work.table().name(), columns.get(column).name(), scale));
    }
  }

  /** Refuses a time that the database would round or cut without an error. */
  private void requireTimeKept(int column, Supplier<BigDecimal> secondOfDay) {
    int scale = isNumber(column) ? Integer.MAX_VALUE : keptScale(column);
    if (scale != Integer.MAX_VALUE && !DatabaseColumn.keepsTime(scale, secondOfDay.get())) {
      throw new NyalaException(
          ErrorCode.VALUE_NOT_REPRESENTABLE,
          "Cannot write to table %s: a time in column %s is finer than the database keeps. Cut it, as with date_trunc('second', value), or widen the database's column"
              .formatted(work.table().name(), columns.get(column).name()));
    }
  }

  private boolean isNumber(int column) {
    return columnKinds.get(column) == Kind.INTEGER || columnKinds.get(column) == Kind.DECIMAL;
  }

  private int keptScale(int column) {
    return column < keptScales.length ? keptScales[column] : Integer.MAX_VALUE;
  }

  /** Returns zero for a text without a time of day. */
  private static BigDecimal parseSecondOfDay(String text) {
    Matcher time = TIME_OF_DAY.matcher(text);
    if (!time.find()) {
      return BigDecimal.ZERO;
    }
    int minutes = 60 * Integer.parseInt(time.group(1)) + Integer.parseInt(time.group(2));
    return new BigDecimal(requireNonNullElse(time.group(3), "0")).add(new BigDecimal(60 * minutes));
  }

  /** Returns zero for other texts, such as NaN, which the database accepts or refuses itself. */
  private static BigDecimal parseNumber(String text) {
    if (text.length() > MAX_NUMBER_LENGTH) {
      return BigDecimal.ZERO;
    }
    try {
      return new BigDecimal(text.strip());
    } catch (NumberFormatException e) {
      return BigDecimal.ZERO;
    }
  }

  private static int jdbcTypeOf(DataType type) {
    return switch (type.kind()) {
      case BOOLEAN -> Types.BIT;
      case FLOAT, DOUBLE -> Types.DOUBLE;
      case DECIMAL -> Types.DECIMAL;
      case STRING, VARCHAR, CHAR -> Types.VARCHAR;
      case BINARY -> Types.VARBINARY;
      case DATE -> Types.DATE;
      case TIMESTAMP, TIMESTAMPLOCALTZ -> Types.TIMESTAMP;
      default -> Types.BIGINT;
    };
  }

  @Override
  public Map<String, String> finish() {
    return Map.of(StagingLayout.WRITER_ID_COLUMN, Long.toString(writerNumber));
  }

  @Override
  public void close() {
    cancellationRegistration.close();
    session.close();
  }
}
