package io.nyala.server.operation;

import io.nyala.semantics.vector.VectorView;
import io.nyala.server.statement.ResultSchema;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.StructType;
import io.nyala.spi.type.PhysicalKind;
import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.ConstantVector;
import io.nyala.spi.vector.DictionaryVector;
import io.nyala.spi.vector.LazyVector;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import java.util.ArrayList;
import java.util.List;

/**
 * Estimates the size in bytes of result rows in the Thrift reply to a fetch request. Dictionary and
 * constant vectors store a repeated value only once, but the reply contains the value once for each
 * row. The estimate therefore also counts the value once for each row.
 */
final class EncodedSizeEstimator {
  /**
   * Upper bound for the size of a scalar value that is sent as text, such as a decimal or a
   * timestamp.
   */
  private static final int MAX_SCALAR_TEXT_BYTES = 44;

  private final long fixedBytesPerRow;
  private final List<Vector> variableWidthColumns = new ArrayList<>();
  private final List<NestedColumn> nestedColumns = new ArrayList<>();

  private record NestedColumn(DataType type, VectorView view) {}

  EncodedSizeEstimator(ResultSchema schema, VectorBatch batch) {
    long bytes = 0;
    for (int i = 0; i < batch.columnCount(); i++) {
      DataType type = schema.columns().get(i).type();
      Vector vector = batch.column(i);
      if (vector.kind() == PhysicalKind.BYTES) {
        bytes += 4;
        if (type instanceof DataType.CharType charType) {
          bytes += charType.length();
        }
        variableWidthColumns.add(vector instanceof LazyVector lazy ? lazy.load() : vector);
      } else if (type.isNested()) {
        bytes += 4;
        nestedColumns.add(new NestedColumn(type, VectorView.of(vector)));
      } else {
        bytes +=
            switch (type.kind()) {
              case BOOLEAN, TINYINT -> 1;
              case SMALLINT -> 2;
              case INT -> 4;
              case BIGINT, FLOAT, DOUBLE -> 8;
              default -> MAX_SCALAR_TEXT_BYTES;
            };
      }
    }
    this.fixedBytesPerRow = bytes;
  }

  long estimateRowBytes(int row) {
    long bytes = fixedBytesPerRow;
    for (int i = 0; i < variableWidthColumns.size(); i++) {
      bytes += encodedBytes(variableWidthColumns.get(i), row);
    }
    for (int i = 0; i < nestedColumns.size(); i++) {
      NestedColumn column = nestedColumns.get(i);
      bytes += encodedBytes(column.type, column.view, row);
    }
    return bytes;
  }

  /**
   * Estimates the size of a nested value, or of one of its elements or fields, when it is printed
   * as JSON. The estimate uses the actual length of strings, and an upper bound for other scalar
   * values.
   */
  private static long encodedBytes(DataType type, VectorView view, int position) {
    if (view.isNull(position)) {
      return MAX_SCALAR_TEXT_BYTES;
    }
    if (view.flat() instanceof BytesVector bytes) {
      return bytes.lengths()[view.index(position)] + 4L;
    }
    List<DataType> childTypes = type.children();
    long bytes = childTypes.isEmpty() ? MAX_SCALAR_TEXT_BYTES : 2;
    if (type.physical() == PhysicalKind.STRUCT) {
      for (int i = 0; i < childTypes.size(); i++) {
        bytes += type instanceof StructType struct ? struct.fields().get(i).name().length() + 4 : 0;
        bytes += encodedBytes(childTypes.get(i), view.child(i), view.index(position));
      }
      return bytes;
    }
    for (int i = 0; i < childTypes.size(); i++) {
      int end = view.start(position) + view.length(position);
      for (int k = view.start(position); k < end; k++) {
        bytes += 1 + encodedBytes(childTypes.get(i), view.child(i), k);
      }
    }
    return bytes;
  }

  private static int encodedBytes(Vector vector, int row) {
    if (vector instanceof BytesVector flat) {
      return flat.isNull(row) ? 0 : flat.lengths()[row];
    }
    if (vector instanceof DictionaryVector dictionary) {
      return encodedBytes(dictionary.dictionary(), dictionary.ids()[row]);
    }
    return encodedBytes(((ConstantVector) vector).value(), 0);
  }
}
