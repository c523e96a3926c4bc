package io.nyala.storage.jdbc;

import io.nyala.semantics.EvaluationContext;
import io.nyala.semantics.interpret.Interpreter;
import io.nyala.semantics.vector.FlatVectorBuilder;
import io.nyala.spi.catalog.RemoteTable;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.source.ScanColumn;
import io.nyala.spi.source.SourceContext;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import io.nyala.storage.format.FileReader;
import io.nyala.storage.jdbc.ValueReaders.ValueReader;
import io.nyala.storage.jdbc.dialect.DatabaseColumn;
import io.nyala.storage.jdbc.sql.BoundSql;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Runs the SELECT of one split and streams its rows into batches. */
final class ResultSetReader implements FileReader {
  /** The estimated memory overhead of one fetched value in the JDBC driver. */
  private static final int DRIVER_BYTES_PER_VALUE = 24;

  private final RemoteTable table;
  private final BoundSql sql;
  private final Optional<SharedSnapshot> snapshot;
  private final List<ScanColumn> columns;
  private final SourceContext context;
  private final int fetchSize;
  private final DatabaseSession session;
  private final CancellationToken.Registration cancellationRegistration;
  private final List<DataType> typesToRead = new ArrayList<>();
  private final List<ValueReader> valueReaders = new ArrayList<>();
  private final List<Interpreter> castsToDeclaredTypes = new ArrayList<>();
  private @Nullable ResultSet resultSet;
  private boolean isExhausted;
  private long bytesRead;
  private long rowsRead;

  ResultSetReader(
      RemoteTable table,
      DatabaseLogin login,
      Map<String, String> details,
      List<ScanColumn> columns,
      SourceContext context) {
    this.table = table;
    this.sql = BoundSql.decode(details);
    this.snapshot = SharedSnapshot.decode(details);
    this.columns = columns;
    this.context = context;
    this.fetchSize = new JdbcProperties(table).fetchSize();
    this.session = new DatabaseSession(login, DatabaseSession.Purpose.READ);
    this.cancellationRegistration = context.cancellation().onCancel(session::abort);
  }

  @Override
  public @Nullable VectorBatch next() {
    try {
      return isExhausted ? null : session.run("read table " + table.name(), this::read);
    } catch (NyalaException e) {
      context.cancellation().check();
      throw e;
    }
  }

  private ResultSet execute(Connection connection) throws SQLException {
    if (snapshot.isPresent()) {
      snapshot.get().join(connection);
    }
    // The statement is closed together with the connection.
    PreparedStatement statement = session.prepare(sql);
    statement.setFetchSize(fetchSize);
    ResultSet result = statement.executeQuery();
    if (snapshot.isPresent()) {
      snapshot.get().requireSameFiles(connection, table);
    }
    EvaluationContext evaluation =
        EvaluationContext.of(context.constants(), context.cancellation());
    JdbcProperties properties = new JdbcProperties(table);
    for (int i = 0; i < columns.size(); i++) {
      ScanColumn column = columns.get(i);
      DatabaseColumn real = session.dialect().describeColumn(result.getMetaData(), i + 1);
      DataType type = ValueReaders.typeToRead(real, column.type());
      typesToRead.add(type);
      ValueReader reader =
          ValueReaders.of(real, type)
              .orElseThrow(() -> typeMismatchError(table, column.name(), column.type(), real));
      if (properties.hasInferredTypes()) {
        reader = ValueReaders.withoutChanges(reader, real, column.type());
      }
      if (ValueReaders.isTime(real.kind()) && !properties.readsZeroDatesAsNull()) {
        reader = ValueReaders.withoutZeroDates(reader);
      }
      valueReaders.add(reader);
      Expression read = new Expression.ColumnReference(i, type);
      castsToDeclaredTypes.add(
          new Interpreter(
              type.equals(column.type()) ? read : new Expression.Cast(read, column.type()),
              evaluation));
    }
    return result;
  }

  static NyalaException typeMismatchError(
      RemoteTable table, String column, DataType declared, DatabaseColumn real) {
    return new NyalaException(
        ErrorCode.REMOTE_SERVER_ERROR,
        "Column "
            + column
            + " of table "
            + table.name()
            + " has the type "
            + real.typeName()
            + " in the database, which cannot be read as "
            + declared.hiveName()
            + (real.kind() == DatabaseColumn.Kind.UNREADABLE
                ? ". Leave the column out"
                : ". Declare the column as " + real.hiveType().hiveName()));
  }

  private @Nullable VectorBatch read(Connection connection) throws SQLException {
    ResultSet result = resultSet == null ? execute(connection) : resultSet;
    resultSet = result;
    FlatVectorBuilder[] builders = FlatVectorBuilder.createWithSharedSizeLimit(typesToRead, 0);
    long maxBytes = context.memory().targetBatchBytes();
    int size = 0;
    while (size < context.batchSize()
        && (builders.length == 0 || builders[0].addedBytes() < maxBytes)) {
      if (!result.next()) {
        isExhausted = true;
        break;
      }
      readRow(result, builders);
      size++;
    }
    if (size == 0) {
      return null;
    }
    Vector[] vectors = new Vector[builders.length];
    for (int i = 0; i < vectors.length; i++) {
      vectors[i] = builders[i].build();
    }
    VectorBatch read = new VectorBatch(size, vectors);
    rowsRead += size;
    bytesRead += builders.length == 0 ? 0 : builders[0].addedBytes();
    return new VectorBatch(
        size,
        castsToDeclaredTypes.stream().map(cast -> cast.evaluate(read)).toArray(Vector[]::new));
  }

  private void readRow(ResultSet result, FlatVectorBuilder[] builders) throws SQLException {
    for (int i = 0; i < builders.length; i++) {
      int position = builders[i].add();
      try {
        if (!valueReaders.get(i).read(result, i + 1, builders[i], position)) {
          builders[i].setNull(position);
        }
      } catch (ArithmeticException | DateTimeException | NumberFormatException e) {
        throw valueOutOfRangeError(columns.get(i));
      } catch (SQLException e) {
        // SQLSTATE class 22 is "data exception". The driver's message is replaced, because it would
        // reveal the value.
        if (String.valueOf(e.getSQLState()).startsWith("22")) {
          throw valueOutOfRangeError(columns.get(i));
        }
        throw e;
      }
    }
  }

  private NyalaException valueOutOfRangeError(ScanColumn column) {
    return new NyalaException(
        ErrorCode.REMOTE_SERVER_ERROR,
        "Column "
            + column.name()
            + " of table "
            + table.name()
            + " has a value that "
            + column.type().hiveName()
            + " cannot hold, such as a larger number, NaN or infinity. Declare the column with a"
            + " wider type or as string"
            + (new JdbcProperties(table).hasInferredTypes()
                ? ". Its inferred type also refuses further digits, longer texts and 0000-00-00."
                    + " To cast these values, define a table with a list of columns"
                : ""));
  }

  @Override
  public long physicalBytes() {
    return bytesRead;
  }

  /** Estimates the size of the rows that the driver has fetched ahead. */
  @Override
  public long bufferBytes() {
    return isExhausted || rowsRead == 0
        ? 0
        : fetchSize * (bytesRead / rowsRead + (long) DRIVER_BYTES_PER_VALUE * columns.size());
  }

  /**
   * Closes the connection. Aborts it if rows are left, because some drivers would read all
   * remaining rows before they close a connection.
   */
  @Override
  public void close() {
    cancellationRegistration.close();
    if (isExhausted) {
      session.close();
    } else {
      session.abort();
    }
  }
}
