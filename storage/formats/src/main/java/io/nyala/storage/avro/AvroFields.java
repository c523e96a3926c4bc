package io.nyala.storage.avro;

import io.nyala.spi.type.DataType;
import io.nyala.storage.format.FileField;
import io.nyala.storage.format.FileField.Shape;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;

/**
 * Lists the fields of an Avro schema together with their Iceberg field ids. Iceberg stores the ids
 * as field properties (appendix A of its specification). Iceberg stores a map with non-string keys
 * as a list of records, so such a map is reported as a list.
 */
final class AvroFields {
  /**
   * Caches the fields of each record schema. The cache avoids repeated work if a record type is
   * used several times, and prevents endless recursion if a record type contains itself.
   */
  private final IdentityHashMap<Schema, List<FileField>> fieldsByRecord = new IdentityHashMap<>();

  private AvroFields() {}

  static List<FileField> of(Schema schema) {
    return new AvroFields().toFileField("", FileField.NO_FIELD_ID, schema).children();
  }

  private FileField toFileField(String name, int id, Schema schema) {
    Schema type = unwrapNullableUnion(schema);
    return switch (type.getType()) {
      case RECORD -> new FileField(name, id, Shape.STRUCT, recordFields(type));
      case ARRAY ->
          new FileField(name, id, Shape.LIST, List.of(unnamedField(type.getElementType())));
      case MAP ->
          new FileField(
              name,
              id,
              Shape.MAP,
              List.of(
                  unnamedField(Schema.create(Schema.Type.STRING)),
                  unnamedField(type.getValueType())));
      default -> new FileField(name, id, Shape.VALUE, List.of(), valueType(type));
    };
  }

  private static DataType valueType(Schema type) {
    if (type.getLogicalType() instanceof LogicalTypes.Decimal decimal) {
      return FileField.decimalType(decimal.getPrecision(), decimal.getScale());
    }
    String logical = type.getLogicalType() == null ? "" : type.getLogicalType().getName();
    return switch (type.getType()) {
      case BOOLEAN -> DataType.BOOLEAN;
      case INT -> logical.equals("date") ? DataType.DATE : DataType.INT;
      case LONG ->
          switch (logical) {
            case "" -> DataType.BIGINT;
            case "time-micros" -> FileField.TIME_MICROS;
            case "timestamp-millis", "timestamp-micros" -> DataType.TIMESTAMP;
            default -> FileField.OTHER_TYPE;
          };
      case FLOAT -> DataType.FLOAT;
      case DOUBLE -> DataType.DOUBLE;
      case STRING, ENUM -> DataType.STRING;
      case BYTES, FIXED -> DataType.BINARY;
      default -> FileField.OTHER_TYPE;
    };
  }

  /**
   * Returns the field for an array element, a map key or a map value. Such fields are matched by
   * position, so they need no field id.
   */
  private FileField unnamedField(Schema schema) {
    return toFileField("", FileField.NO_FIELD_ID, schema);
  }

  private List<FileField> recordFields(Schema record) {
    List<FileField> cachedFields = fieldsByRecord.putIfAbsent(record, List.of());
    if (cachedFields != null) {
      return cachedFields;
    }
    List<FileField> fields = new ArrayList<>();
    for (Schema.Field field : record.getFields()) {
      int id =
          field.getObjectProp("field-id") instanceof Number n
              ? n.intValue()
              : FileField.NO_FIELD_ID;
      fields.add(toFileField(field.name(), id, field.schema()));
    }
    fieldsByRecord.put(record, List.copyOf(fields));
    return fields;
  }

  /**
   * Returns the non-NULL branch of a union that has exactly one such branch. Returns any other
   * schema unchanged.
   */
  static Schema unwrapNullableUnion(Schema schema) {
    if (schema.getType() != Schema.Type.UNION) {
      return schema;
    }
    List<Schema> branches =
        schema.getTypes().stream().filter(branch -> branch.getType() != Schema.Type.NULL).toList();
    return branches.size() == 1 ? branches.get(0) : schema;
  }
}
