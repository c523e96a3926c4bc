package io.nyala.storage.format.testing;

import io.nyala.semantics.vector.Literals;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.type.TimestampValue;
import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.Decimal128Vector;
import io.nyala.spi.vector.DoubleVector;
import io.nyala.spi.vector.FlatVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.TimestampVector;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import io.nyala.storage.format.ColumnView;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/** Rows as lists of Java values, the classes being those of {@link Literal}; BINARY as hex text. */
public final class Rows {
  private Rows() {}

  public static List<List<Object>> of(List<DataType> types, VectorBatch batch) {
    List<List<Object>> rows = new ArrayList<>();
    ColumnView[] views = new ColumnView[types.size()];
    for (int row = 0; row < batch.size(); row++) {
      List<Object> values = new ArrayList<>();
      for (int column = 0; column < types.size(); column++) {
        DataType type = types.get(column);
        if (type.isNested()) {
          values.add(Literals.readValue(batch.column(column), row, type));
          continue;
        }
        if (row == 0) {
          views[column] = ColumnView.of(batch.column(column));
        }
        values.add(value(type, views[column], row));
      }
      rows.add(values);
    }
    return rows;
  }

  private static Object value(DataType type, ColumnView column, int row) {
    int position = column.position(row);
    FlatVector values = column.values();
    if (values.isNull(position)) {
      return null;
    }
    if (values instanceof LongVector longs) {
      long value = longs.values()[position];
      return switch (type.kind()) {
        case BOOLEAN -> value != 0;
        case DECIMAL -> BigDecimal.valueOf(value, ((DecimalType) type).scale());
        default -> value;
      };
    }
    if (values instanceof DoubleVector doubles) {
      return doubles.values()[position];
    }
    if (values instanceof TimestampVector times) {
      return new TimestampValue(times.seconds()[position], times.nanos()[position]);
    }
    if (values instanceof Decimal128Vector wide) {
      byte[] bytes =
          ByteBuffer.allocate(16)
              .putLong(wide.high()[position])
              .putLong(wide.low()[position])
              .array();
      return new BigDecimal(new BigInteger(bytes), ((DecimalType) type).scale());
    }
    BytesVector bytes = (BytesVector) values;
    int start = bytes.starts()[position];
    byte[] copy = Arrays.copyOfRange(bytes.data(), start, start + bytes.lengths()[position]);
    return type.isCharacter()
        ? new String(copy, StandardCharsets.UTF_8)
        : HexFormat.of().formatHex(copy);
  }

  /** A batch of flat vectors of the values. */
  public static VectorBatch batch(List<DataType> types, List<List<Object>> rows) {
    Vector[] columns = new Vector[types.size()];
    for (int column = 0; column < columns.length; column++) {
      int index = column;
      columns[column] =
          Literals.toVector(
              types.get(column),
              rows.stream().map(row -> new Literal(types.get(index), row.get(index))).toList());
    }
    return new VectorBatch(rows.size(), columns);
  }
}
