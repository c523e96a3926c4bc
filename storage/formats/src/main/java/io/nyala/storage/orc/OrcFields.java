package io.nyala.storage.orc;

import io.nyala.spi.type.DataType;
import io.nyala.storage.format.FileField;
import io.nyala.storage.format.FileField.Shape;
import java.util.ArrayList;
import java.util.List;
import org.apache.orc.TypeDescription;

/**
 * Lists the fields of an ORC schema, each with its Iceberg field id. Iceberg stores these ids as
 * attributes of the ORC types.
 */
final class OrcFields {
  /** The attribute with the field id, as defined in appendix A of Iceberg's specification. */
  private static final String FIELD_ID_ATTRIBUTE = "iceberg.id";

  private OrcFields() {}

  static List<FileField> of(TypeDescription schema) {
    return toFileField("", schema, 0).children();
  }

  private static FileField toFileField(String name, TypeDescription type, int depth) {
    Shape shape =
        switch (type.getCategory()) {
          case STRUCT -> Shape.STRUCT;
          case LIST -> Shape.LIST;
          case MAP -> Shape.MAP;
          // FLOAT is reported separately so that the caller can convert it to DOUBLE itself.
          // The ORC library would convert the values through a decimal string, which is not exact.
          case FLOAT -> Shape.FLOAT;
          default -> Shape.VALUE;
        };
    List<FileField> children = new ArrayList<>();
    if (type.getChildren() != null && depth < FileField.MAX_DEPTH) {
      for (TypeDescription child : type.getChildren()) {
        String childName = shape == Shape.STRUCT ? type.getFieldNames().get(children.size()) : "";
        children.add(toFileField(childName, child, depth + 1));
      }
    }
    String id = type.getAttributeValue(FIELD_ID_ATTRIBUTE);
    return new FileField(
        name,
        id == null ? FileField.NO_FIELD_ID : Integer.parseInt(id),
        shape,
        children,
        valueType(type));
  }

  private static DataType valueType(TypeDescription type) {
    return switch (type.getCategory()) {
      case BOOLEAN -> DataType.BOOLEAN;
      case BYTE, SHORT, INT -> DataType.INT;
      case LONG -> DataType.BIGINT;
      case FLOAT -> DataType.FLOAT;
      case DOUBLE -> DataType.DOUBLE;
      case STRING, VARCHAR -> DataType.STRING;
      case BINARY -> DataType.BINARY;
      case DATE -> DataType.DATE;
      case TIMESTAMP -> DataType.TIMESTAMP;
      case TIMESTAMP_INSTANT -> DataType.TIMESTAMPLOCALTZ;
      case DECIMAL -> FileField.decimalType(type.getPrecision(), type.getScale());
      default -> FileField.OTHER_TYPE;
    };
  }
}
