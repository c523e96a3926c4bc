package io.nyala.storage.avro;

import static java.util.Objects.requireNonNull;

import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.StructType;
import io.nyala.storage.avro.schema.AvroTableSchema;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.JsonProperties;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.BinaryEncoder;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.jspecify.annotations.Nullable;

/**
 * Provides the default values that the table's Avro schema ({@code avro.schema.literal}) declares.
 * A field default is used if a file lacks the field. An enum default is used if a file contains a
 * symbol that is missing from the enum in the table's schema. Also resolves the aliases of fields.
 * Immutable.
 */
final class AvroSchemaDefaults {
  /** The records of the table's schema, keyed by the corresponding SQL struct type. */
  private final IdentityHashMap<StructType, Schema> recordsByStructType = new IdentityHashMap<>();

  /** The schema's enums, by their full names and aliases. */
  private final Map<String, Schema> enumsByName = new HashMap<>();

  /**
   * A value in Avro's binary encoding.
   *
   * @param schema schema of the value
   */
  @SuppressWarnings("ArrayRecordComponent") // equals() is never called on this record
  record EncodedValue(Schema schema, byte[] encoded) {
    org.apache.avro.io.Decoder decoder() {
      return DecoderFactory.get().binaryDecoder(encoded, null);
    }
  }

  /**
   * Reads the default values from a schema.
   *
   * @param rowType a struct type with one field for each column that is read
   * @param literal the table's Avro schema as JSON; null if the table has none
   */
  AvroSchemaDefaults(StructType rowType, @Nullable String literal) {
    if (literal != null && !literal.equals("none")) {
      collectRecordsAndEnums(rowType, AvroTableSchema.parse(literal));
    }
  }

  private void collectRecordsAndEnums(DataType type, Schema schema) {
    List<DataType> parts = type.children();
    switch (schema.getType()) {
      case UNION -> {
        List<Schema> branches =
            schema.getTypes().stream().filter(branch -> !branch.isNullable()).toList();
        boolean hasMembers = type instanceof DataType.UnionType && parts.size() > branches.size();
        for (int i = 0; i < branches.size(); i++) {
          // Child 0 of a UNIONTYPE is the tag that selects the member, so members start at index 1.
          collectRecordsAndEnums(hasMembers ? parts.get(i + 1) : type, branches.get(i));
        }
      }
      case ENUM -> {
        enumsByName.put(schema.getFullName(), schema);
        schema.getAliases().forEach(alias -> enumsByName.putIfAbsent(alias, schema));
      }
      case ARRAY -> {
        if (type instanceof DataType.ArrayType) {
          collectRecordsAndEnums(parts.get(0), schema.getElementType());
        }
      }
      case MAP -> {
        if (type instanceof DataType.MapType) {
          collectRecordsAndEnums(parts.get(1), schema.getValueType());
        }
      }
      case RECORD -> {
        if (type instanceof StructType struct
            && recordsByStructType.putIfAbsent(struct, schema) == null) {
          for (StructType.Field field : struct.fields()) {
            Schema.Field found = AvroTypes.findField(schema, field.name());
            if (found != null) {
              collectRecordsAndEnums(field.type(), found.schema());
            }
          }
        }
      }
      default -> {}
    }
  }

  /**
   * Returns the field of a file's record that holds a field of a struct: the one of the same name,
   * or else that of an alias. As in Hive, aliases apply only if the records' names match.
   */
  Schema.@Nullable Field findFileField(Schema fileRecord, StructType type, String name) {
    Schema.Field found = AvroTypes.findField(fileRecord, name);
    Schema record = recordsByStructType.get(type);
    if (found != null
        || record == null
        || !(record.getFullName().equals(fileRecord.getFullName())
            || record.getAliases().contains(fileRecord.getFullName()))) {
      return found;
    }
    Schema.Field wanted = AvroTypes.findField(record, name);
    for (String alias : wanted == null ? Set.<String>of() : wanted.aliases()) {
      Schema.Field old = fileRecord.getField(alias);
      // No column may show the values of another, whose policies could differ.
      if (old != null
          && AvroTypes.findField(record, alias) == null
          && record.getFields().stream()
              .noneMatch(
                  other ->
                      other.pos() > requireNonNull(wanted).pos()
                          && other.aliases().contains(alias))) {
        return old;
      }
    }
    return null;
  }

  /**
   * Returns the UTF-8 string for each symbol of an enum in the file. If the table's enum lacks a
   * symbol and declares a default, the default replaces that symbol. See "Schema Resolution" in
   * Avro's specification.
   */
  byte[][] resolveEnumSymbols(Schema fileEnum) {
    Schema tableEnum = enumsByName.getOrDefault(fileEnum.getFullName(), fileEnum);
    String fallback = tableEnum.getEnumDefault();
    return fileEnum.getEnumSymbols().stream()
        .map(symbol -> fallback == null || tableEnum.hasEnumSymbol(symbol) ? symbol : fallback)
        .map(symbol -> symbol.getBytes(StandardCharsets.UTF_8))
        .toArray(byte[][]::new);
  }

  /**
   * Returns the default value of a field. Returns null if there is no default, if the default is
   * NULL, or if it cannot be converted to the field's SQL type.
   */
  @Nullable EncodedValue defaultValueOf(StructType record, StructType.Field tableField) {
    Schema schema = recordsByStructType.get(record);
    Schema.Field field = schema == null ? null : AvroTypes.findField(schema, tableField.name());
    if (field == null
        || !field.hasDefaultValue()
        || field.defaultVal() == JsonProperties.NULL_VALUE
        || !AvroTypes.isConvertible(field.schema(), tableField.type(), this)) {
      return null;
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    BinaryEncoder out = EncoderFactory.get().binaryEncoder(bytes, null);
    try {
      new GenericDatumWriter<>(field.schema()).write(GenericData.get().getDefaultValue(field), out);
      out.flush();
    } catch (IOException e) {
      throw new AvroRuntimeException(
          "the default value of the Avro field " + field.name() + " cannot be encoded", e);
    }
    return new EncodedValue(field.schema(), bytes.toByteArray());
  }
}
