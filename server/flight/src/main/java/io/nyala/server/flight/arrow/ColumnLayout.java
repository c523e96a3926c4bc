package io.nyala.server.flight.arrow;

import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.CharType;
import io.nyala.spi.type.DataType.MapType;
import io.nyala.spi.type.TypeKind;
import java.util.ArrayList;
import java.util.List;

/**
 * Describes the Arrow buffers of a result column, or of a child column within a nested column.
 *
 * @param id the index of this layout in a depth-first list of all layouts of the result
 * @param label the label of the result column, for errors
 * @param width the bytes of a value or of an offset; 0 for BOOLEAN, VOID and structs
 */
record ColumnLayout(int id, String label, DataType type, int width, List<ColumnLayout> children) {

  /** Creates the layout of a column, and appends it and its descendants to {@code all}. */
  static ColumnLayout create(String label, DataType type, List<ColumnLayout> all) {
    List<ColumnLayout> children = new ArrayList<>();
    ColumnLayout layout = new ColumnLayout(all.size(), label, type, widthOf(type), children);
    all.add(layout);
    List<DataType> childTypes =
        type instanceof MapType map
            ? List.of(ArrowSchemas.keyType(map), map.value())
            : type.children();
    childTypes.forEach(child -> children.add(create(label, child, all)));
    return layout;
  }

  private static int widthOf(DataType type) {
    return switch (type.kind()) {
      case VOID, UNSUPPORTED, BOOLEAN, STRUCT, UNION -> 0;
      case TINYINT -> 1;
      case SMALLINT -> 2;
      case INT, FLOAT, DATE, STRING, VARCHAR, CHAR, BINARY, INTERVAL_YEAR_MONTH, ARRAY, MAP -> 4;
      case BIGINT, DOUBLE, TIMESTAMP, TIMESTAMPLOCALTZ, INTERVAL_DAY_TIME -> 8;
      case DECIMAL -> 16;
    };
  }

  TypeKind kind() {
    return type.kind();
  }

  boolean hasNoBuffers() {
    return kind() == TypeKind.VOID || kind() == TypeKind.UNSUPPORTED;
  }

  boolean isStruct() {
    return kind() == TypeKind.STRUCT || kind() == TypeKind.UNION;
  }

  boolean isRange() {
    return kind() == TypeKind.ARRAY || kind() == TypeKind.MAP;
  }

  boolean hasBytes() {
    return kind() == TypeKind.BINARY
        || kind() == TypeKind.INTERVAL_YEAR_MONTH
        || type.isCharacter();
  }

  /** Returns the number of characters to which values are padded; 0 for types other than CHAR. */
  int paddedLength() {
    return type instanceof CharType chars ? chars.length() : 0;
  }

  /** Returns the size of the buffer of values or offsets. */
  long valueBytes(long count) {
    if (kind() == TypeKind.BOOLEAN) {
      return bitmapBytes(count);
    }
    return (hasBytes() || isRange() ? count + 1 : count) * width;
  }

  static long bitmapBytes(long count) {
    return (count + Byte.SIZE - 1) / Byte.SIZE;
  }
}
