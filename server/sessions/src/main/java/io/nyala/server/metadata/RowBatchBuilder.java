package io.nyala.server.metadata;

import io.nyala.server.statement.ResultSchema;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.PhysicalKind;
import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds a small result row by row, such as the result of a metadata call. Takes strings for
 * character types, and any {@link Number} or {@link Boolean} for integer types and BOOLEAN. Not
 * thread-safe.
 */
public final class RowBatchBuilder {
  private final ResultSchema schema;
  private final List<@Nullable Object[]> rows = new ArrayList<>();

  public RowBatchBuilder(ResultSchema schema) {
    this.schema = schema;
  }

  /**
   * Adds a row.
   *
   * @param values one value for each column; null for NULL
   */
  public void addRow(@Nullable Object... values) {
    if (values.length != schema.columns().size()) {
      throw new IllegalArgumentException(
          "A row has "
              + values.length
              + " values, but the result has "
              + schema.columns().size()
              + " columns");
    }
    rows.add(values);
  }

  /** Returns the rows that were added so far. */
  public VectorBatch build() {
    Vector[] columns = new Vector[schema.columns().size()];
    for (int i = 0; i < columns.length; i++) {
      DataType type = schema.columns().get(i).type();
      columns[i] = type.physical() == PhysicalKind.BYTES ? toBytesVector(i) : toLongVector(i);
    }
    return new VectorBatch(rows.size(), columns);
  }

  private Vector toLongVector(int column) {
    long[] values = new long[rows.size()];
    boolean[] nulls = new boolean[rows.size()];
    for (int row = 0; row < values.length; row++) {
      Object value = rows.get(row)[column];
      nulls[row] = value == null;
      if (value instanceof Boolean flag) {
        values[row] = flag ? 1 : 0;
      } else if (value != null) {
        values[row] = ((Number) value).longValue();
      }
    }
    return new LongVector(values.length, nulls, values);
  }

  private Vector toBytesVector(int column) {
    int count = rows.size();
    byte[][] encoded = new byte[count][];
    int totalBytes = 0;
    for (int row = 0; row < count; row++) {
      Object value = rows.get(row)[column];
      encoded[row] =
          value == null ? new byte[0] : value.toString().getBytes(StandardCharsets.UTF_8);
      totalBytes = Math.addExact(totalBytes, encoded[row].length);
    }
    byte[] data = new byte[totalBytes];
    int[] starts = new int[count];
    int[] lengths = new int[count];
    boolean[] nulls = new boolean[count];
    int offset = 0;
    for (int row = 0; row < count; row++) {
      starts[row] = offset;
      lengths[row] = encoded[row].length;
      nulls[row] = rows.get(row)[column] == null;
      System.arraycopy(encoded[row], 0, data, offset, lengths[row]);
      offset += lengths[row];
    }
    return new BytesVector(count, nulls, data, starts, lengths);
  }
}
