package io.nyala.storage.avro;

import io.nyala.storage.format.FileField;
import io.nyala.storage.format.FileField.Shape;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import org.apache.avro.Schema;

/**
 * Lists the fields of an Avro schema with the ids that Iceberg records as properties, see appendix
 * A of its specification. Iceberg stores a map whose keys are not strings as a list of records.
 */
final class AvroFields {
  /** The fields of each record. A schema may use a record several times, and within itself. */
  private final IdentityHashMap<Schema, List<FileField>> records = new IdentityHashMap<>();

  private AvroFields() {}

  static List<FileField> of(Schema schema) {
    return new AvroFields().field("", FileField.NO_ID, schema).children();
  }

  private FileField field(String name, int id, Schema schema) {
    Schema type = withoutNull(schema);
    return switch (type.getType()) {
      case RECORD -> new FileField(name, id, Shape.STRUCT, fields(type));
      case ARRAY -> new FileField(name, id, Shape.LIST, List.of(part(type.getElementType())));
      case MAP ->
          new FileField(
              name,
              id,
              Shape.MAP,
              List.of(part(Schema.create(Schema.Type.STRING)), part(type.getValueType())));
      default -> new FileField(name, id, Shape.VALUE, List.of());
    };
  }

  /**
   * Returns the field for an array element, a map key or a map value. These are matched by
   * position, so their ids do not matter.
   */
  private FileField part(Schema schema) {
    return field("", FileField.NO_ID, schema);
  }

  private List<FileField> fields(Schema record) {
    List<FileField> cachedFields = records.putIfAbsent(record, List.of());
    if (cachedFields != null) {
      return cachedFields;
    }
    List<FileField> fields = new ArrayList<>();
    for (Schema.Field field : record.getFields()) {
      int id = field.getObjectProp("field-id") instanceof Number n ? n.intValue() : FileField.NO_ID;
      fields.add(field(field.name(), id, field.schema()));
    }
    records.put(record, List.copyOf(fields));
    return fields;
  }

  private static Schema withoutNull(Schema schema) {
    if (schema.getType() != Schema.Type.UNION) {
      return schema;
    }
    List<Schema> branches =
        schema.getTypes().stream().filter(branch -> branch.getType() != Schema.Type.NULL).toList();
    return branches.size() == 1 ? branches.get(0) : schema;
  }
}
