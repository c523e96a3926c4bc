package io.nyala.server.web.sql;

import io.nyala.semantics.cast.NestedValueFormatter;
import io.nyala.semantics.cast.NumberText;
import io.nyala.semantics.value.ByteRange;
import io.nyala.semantics.value.BytesBuilder;
import io.nyala.semantics.value.Int128;
import io.nyala.semantics.vector.VectorView;
import io.nyala.server.statement.ResultSchema;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.VectorBatch;
import java.nio.ByteBuffer;
import java.util.Base64;

/**
 * Writes the values of one column of a batch as UTF-8 text, with all digits. Nested values have
 * Hive's notation, and binary values are in Base64. Not thread-safe.
 */
final class ColumnText {
  private final DataType type;
  private final VectorView values;
  private final NestedValueFormatter formatter;
  private final ByteRange bytes = new ByteRange();
  private final Int128 decimal = new Int128();

  private ColumnText(DataType type, VectorView values, ResultSchema schema) {
    this.type = type;
    this.values = values;
    this.formatter = new NestedValueFormatter(schema.zone(), schema.encodesNestedBinary());
  }

  static ColumnText[] of(ResultSchema schema, VectorBatch batch) {
    ColumnText[] columns = new ColumnText[schema.columns().size()];
    for (int i = 0; i < columns.length; i++) {
      DataType type = schema.columns().get(i).type();
      columns[i] = new ColumnText(type, VectorView.of(batch.column(i)), schema);
    }
    return columns;
  }

  boolean isNull(int row) {
    return values.isNull(row);
  }

  /** Replaces the content of {@code out} with a value that is not NULL. */
  void write(int row, BytesBuilder out) {
    out.reset();
    switch (type.kind()) {
      case STRING, VARCHAR, CHAR -> {
        values.read(row, bytes);
        out.append(bytes);
      }
      case BINARY -> {
        values.read(row, bytes);
        ByteBuffer encoded =
            Base64.getEncoder().encode(ByteBuffer.wrap(bytes.data, bytes.start, bytes.length));
        out.append(encoded.array(), 0, encoded.limit());
      }
      case DECIMAL -> {
        values.read(row, decimal);
        int scale = ((DataType.DecimalType) type).scale();
        NumberText.appendDecimal(decimal.high, decimal.low, scale, out);
      }
      case DATE, TIMESTAMP, TIMESTAMPLOCALTZ -> {
        formatter.append(type, values, row, out);
        // Remove the quotes that these values have within a nested value.
        System.arraycopy(out.array(), 1, out.array(), 0, out.size() - 2);
        out.truncate(out.size() - 2);
      }
      default -> formatter.append(type, values, row, out);
    }
  }
}
