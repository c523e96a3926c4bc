package io.nyala.server.ddl.task;

import io.nyala.server.statement.ResultConsumer;
import io.nyala.server.statement.ResultSchema;
import io.nyala.server.statement.ResultSchema.ResultColumn;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.DoubleVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Collects the rows of text that SHOW and DESCRIBE return. Callers pass every cell as a string,
 * even for BOOLEAN, BIGINT and DOUBLE columns.
 */
public final class TextRows {
  private static final int ROWS_PER_BATCH = VectorBatch.DEFAULT_SIZE;

  private final int columnCount;
  private final List<ResultColumn> resultColumns;
  private final List<@Nullable String[]> rows = new ArrayList<>();

  TextRows(ResultSchema schema) {
    this.columnCount = schema.columns().size();
    this.resultColumns = schema.columns();
  }

  /**
   * Creates a schema of STRING columns. Each column gets the fixed column comment "from
   * deserializer", as in Hive.
   */
  public static ResultSchema stringSchema(String... labels) {
    List<ResultColumn> columns = new ArrayList<>();
    for (String label : labels) {
      columns.add(new ResultColumn(label, DataType.STRING, "from deserializer"));
    }
    return new ResultSchema(columns);
  }

  public void add(@Nullable String... row) {
    if (row.length != columnCount) {
      throw new IllegalArgumentException(
          "A result row has "
              + row.length
              + " cells, but the schema has "
              + columnCount
              + " columns");
    }
    rows.add(row);
  }

  public int size() {
    return rows.size();
  }

  void sendTo(ResultConsumer consumer) {
    for (int from = 0; from < rows.size(); from += ROWS_PER_BATCH) {
      List<@Nullable String[]> batchRows =
          rows.subList(from, Math.min(rows.size(), from + ROWS_PER_BATCH));
      Vector[] vectors = new Vector[columnCount];
      for (int column = 0; column < columnCount; column++) {
        vectors[column] =
            switch (resultColumns.get(column).type().kind()) {
              case BOOLEAN, BIGINT -> toNumberVector(batchRows, column);
              case DOUBLE -> toDoubleVector(batchRows, column);
              default -> toStringVector(batchRows, column);
            };
      }
      consumer.accept(new VectorBatch(batchRows.size(), vectors));
    }
  }

  private static Vector toNumberVector(List<@Nullable String[]> batchRows, int column) {
    long[] values = new long[batchRows.size()];
    boolean[] nulls = new boolean[values.length];
    boolean anyNull = false;
    for (int i = 0; i < values.length; i++) {
      String cell = batchRows.get(i)[column];
      if (cell == null) {
        nulls[i] = true;
        anyNull = true;
      } else {
        values[i] = cell.equals("true") ? 1 : cell.equals("false") ? 0 : Long.parseLong(cell);
      }
    }
    return new LongVector(values.length, anyNull ? nulls : null, values);
  }

  private static Vector toDoubleVector(List<@Nullable String[]> batchRows, int column) {
    return new DoubleVector(
        batchRows.size(),
        null,
        batchRows.stream()
            .mapToDouble(row -> Double.parseDouble(Objects.requireNonNull(row[column])))
            .toArray());
  }

  private static Vector toStringVector(List<@Nullable String[]> batchRows, int column) {
    int size = batchRows.size();
    boolean[] nulls = new boolean[size];
    boolean anyNull = false;
    int[] starts = new int[size];
    int[] lengths = new int[size];
    ByteArrayOutputStream data = new ByteArrayOutputStream();
    for (int i = 0; i < size; i++) {
      String cell = batchRows.get(i)[column];
      if (cell == null) {
        nulls[i] = true;
        anyNull = true;
      } else {
        byte[] bytes = cell.getBytes(StandardCharsets.UTF_8);
        starts[i] = data.size();
        lengths[i] = bytes.length;
        data.writeBytes(bytes);
      }
    }
    return new BytesVector(size, anyNull ? nulls : null, data.toByteArray(), starts, lengths);
  }
}
