package io.nyala.server.ddl.task;

import io.nyala.semantics.vector.Literals;
import io.nyala.server.statement.ResultConsumer;
import io.nyala.server.statement.ResultSchema;
import io.nyala.server.statement.ResultSchema.ResultColumn;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import java.util.ArrayList;
import java.util.List;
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
        vectors[column] = toVector(batchRows, column);
      }
      consumer.accept(new VectorBatch(batchRows.size(), vectors));
    }
  }

  private Vector toVector(List<@Nullable String[]> batchRows, int column) {
    DataType type = resultColumns.get(column).type();
    return Literals.toVector(
        type,
        batchRows.stream()
            .map(row -> new Literal(type, row[column] == null ? null : parse(row[column], type)))
            .toList());
  }

  private static Object parse(String cell, DataType type) {
    return switch (type.kind()) {
      case BOOLEAN -> cell.equals("true") || cell.equals("1");
      case INT, BIGINT -> Long.valueOf(cell);
      case DOUBLE -> Double.valueOf(cell);
      default -> cell;
    };
  }
}
