package io.nyala.storage.iceberg;

import io.nyala.storage.format.testing.StorageFixture;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.avro.file.DataFileWriter;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.hadoop.hive.ql.exec.vector.BytesColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.ColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.DoubleColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.ListColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.LongColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.MapColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.StructColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.VectorizedRowBatch;
import org.apache.iceberg.FileFormat;
import org.apache.iceberg.Schema;
import org.apache.iceberg.avro.AvroSchemaUtil;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.util.UUIDUtil;
import org.apache.orc.OrcFile;
import org.apache.orc.TypeDescription;
import org.apache.orc.Writer;
import org.apache.parquet.example.data.Group;
import org.apache.parquet.example.data.simple.SimpleGroup;
import org.apache.parquet.hadoop.ParquetWriter;
import org.apache.parquet.hadoop.example.ExampleParquetWriter;
import org.apache.parquet.io.LocalOutputFile;
import org.apache.parquet.io.api.Binary;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.MessageTypeParser;

/**
 * Writes files with field ids as appendix A of Iceberg's specification describes them, with many
 * small row groups. All fields but the keys of maps are optional. Lists and maps have one entry.
 */
final class FilesWithIds {
  private static final int GROUP_ROWS = 1_000;

  private final boolean ids;

  /**
   * @param ids false for ORC and Parquet files as Hive writes them
   */
  FilesWithIds(boolean ids) {
    this.ids = ids;
  }

  void write(Path file, FileFormat format, Schema schema, List<List<Object>> rows)
      throws IOException {
    switch (format) {
      case ORC -> orc(file, schema, rows);
      case PARQUET -> parquet(file, schema, rows);
      default -> avro(file, schema, rows);
    }
  }

  private static List<NestedField> parts(Type type) {
    return type.isNestedType() ? type.asNestedType().fields() : List.of();
  }

  /** Returns the fields of a struct, the element of a list, or the key and the value of a map. */
  private static List<?> parts(Object value) {
    if (value instanceof Map<?, ?> map) {
      Map.Entry<?, ?> entry = map.entrySet().iterator().next();
      return List.of(entry.getKey(), entry.getValue());
    }
    return (List<?>) value;
  }

  private void orc(Path file, Schema schema, List<List<Object>> rows) throws IOException {
    TypeDescription type = orcType(schema.asStruct());
    try (Writer writer =
        OrcFile.createWriter(
            new org.apache.hadoop.fs.Path(file.toUri()),
            OrcFile.writerOptions(StorageFixture.hadoop())
                .setSchema(type)
                .rowIndexStride(GROUP_ROWS))) {
      VectorizedRowBatch batch = type.createRowBatch(2 * GROUP_ROWS);
      for (List<Object> row : rows) {
        for (int i = 0; i < row.size(); i++) {
          set(batch.cols[i], batch.size, row.get(i));
        }
        if (++batch.size == 2 * GROUP_ROWS) {
          writer.addRowBatch(batch);
          writer.writeIntermediateFooter(); // ends the stripe
          batch.reset();
        }
      }
      writer.addRowBatch(batch);
    }
  }

  private TypeDescription orcType(Type type) {
    List<TypeDescription> parts = new ArrayList<>();
    for (NestedField field : parts(type)) {
      TypeDescription part = orcType(field.type());
      parts.add(ids ? part.setAttribute("iceberg.id", "" + field.fieldId()) : part);
    }
    return switch (type.typeId()) {
      case LIST -> TypeDescription.createList(parts.get(0));
      case MAP -> TypeDescription.createMap(parts.get(0), parts.get(1));
      case STRUCT -> {
        TypeDescription struct = TypeDescription.createStruct();
        for (int i = 0; i < parts.size(); i++) {
          struct.addField(parts(type).get(i).name(), parts.get(i));
        }
        yield struct;
      }
      case LONG, TIME -> TypeDescription.createLong();
      case UUID -> TypeDescription.createBinary();
      default -> TypeDescription.fromString(type.toString());
    };
  }

  /** Returns the bytes of a UUID, the microseconds of a time, and any other value as it is. */
  private static Object stored(Object value) {
    if (value instanceof UUID id) {
      return UUIDUtil.convert(id);
    }
    return value instanceof LocalTime time ? (Object) (time.toNanoOfDay() / 1_000) : value;
  }

  private static void set(ColumnVector vector, int row, Object value) {
    if (value == null) {
      vector.noNulls = false;
      vector.isNull[row] = true;
    } else if (vector instanceof LongColumnVector longs) {
      longs.vector[row] = ((Number) stored(value)).longValue();
    } else if (vector instanceof DoubleColumnVector doubles) {
      doubles.vector[row] = ((Number) value).doubleValue();
    } else if (vector instanceof BytesColumnVector bytes) {
      byte[] text =
          stored(value) instanceof byte[] id
              ? id
              : value.toString().getBytes(StandardCharsets.UTF_8);
      bytes.setRef(row, text, 0, text.length);
    } else if (vector instanceof StructColumnVector struct) {
      for (int i = 0; i < struct.fields.length; i++) {
        set(struct.fields[i], row, parts(value).get(i));
      }
    } else if (vector instanceof ListColumnVector list) {
      list.offsets[row] = list.childCount;
      list.lengths[row] = 1;
      set(list.child, list.childCount++, parts(value).get(0));
    } else {
      MapColumnVector map = (MapColumnVector) vector;
      map.offsets[row] = map.childCount;
      map.lengths[row] = 1;
      set(map.keys, map.childCount, parts(value).get(0));
      set(map.values, map.childCount++, parts(value).get(1));
    }
  }

  private void parquet(Path file, Schema schema, List<List<Object>> rows) throws IOException {
    MessageType type =
        MessageTypeParser.parseMessageType("message table " + group(schema.asStruct()));
    try (ParquetWriter<Group> writer =
        ExampleParquetWriter.builder(new LocalOutputFile(file))
            .withConf(StorageFixture.hadoop())
            .withType(type)
            .withRowGroupRowCountLimit(2 * GROUP_ROWS)
            .withPageRowCountLimit(GROUP_ROWS / 4)
            .build()) {
      for (List<Object> row : rows) {
        Group group = new SimpleGroup(type);
        fill(group, schema.asStruct(), row);
        writer.write(group);
      }
    }
  }

  private String group(Type type) {
    StringBuilder text = new StringBuilder("{");
    for (NestedField field : parts(type)) {
      String name = field.name();
      String id = ids ? " = " + field.fieldId() : "";
      text.append(field.isRequired() ? " required " : " optional ")
          .append(
              switch (field.type().typeId()) {
                case INTEGER -> "int32 " + name + id + ";";
                case DATE -> "int32 " + name + " (DATE)" + id + ";";
                case LONG -> "int64 " + name + id + ";";
                case TIME -> "int64 " + name + " (TIME(MICROS,false))" + id + ";";
                case UUID -> "fixed_len_byte_array(16) " + name + " (UUID)" + id + ";";
                case FLOAT -> "float " + name + id + ";";
                case STRING -> "binary " + name + " (STRING)" + id + ";";
                case LIST ->
                    "group "
                        + name
                        + " (LIST)"
                        + id
                        + " { repeated group list "
                        + group(field.type())
                        + "}";
                case MAP ->
                    "group "
                        + name
                        + " (MAP)"
                        + id
                        + " { repeated group key_value "
                        + group(field.type())
                        + "}";
                default -> "group " + name + id + " " + group(field.type());
              });
    }
    return text + "}";
  }

  private static void fill(Group group, Type type, List<?> values) {
    for (int i = 0; i < values.size(); i++) {
      Object value = stored(values.get(i));
      Type part = parts(type).get(i).type();
      if (value instanceof Integer number) {
        group.add(i, number.intValue());
      } else if (value instanceof Long number) {
        group.add(i, number.longValue());
      } else if (value instanceof Float number) {
        group.add(i, number.floatValue());
      } else if (value instanceof byte[] bytes) {
        group.add(i, Binary.fromConstantByteArray(bytes));
      } else if (value instanceof String text) {
        group.add(i, text);
      } else if (value != null) {
        fill(
            part.isStructType() ? group.addGroup(i) : group.addGroup(i).addGroup(0),
            part,
            parts(value));
      }
    }
  }

  private static void avro(Path file, Schema schema, List<List<Object>> rows) throws IOException {
    org.apache.avro.Schema type = AvroSchemaUtil.convert(schema, "table");
    try (DataFileWriter<Object> writer = new DataFileWriter<>(new GenericDatumWriter<>(type))) {
      writer.setSyncInterval(GROUP_ROWS).create(type, file.toFile());
      for (List<Object> row : rows) {
        writer.append(datum(type, row));
      }
    }
  }

  private static Object datum(org.apache.avro.Schema type, Object value) {
    if (value == null) {
      return null;
    }
    return switch (type.getType()) {
      case UNION -> datum(type.getTypes().get(1), value);
      case ARRAY ->
          List.of(datum(type.getElementType(), value instanceof Map ? value : parts(value).get(0)));
      case MAP -> Map.of(parts(value).get(0), datum(type.getValueType(), parts(value).get(1)));
      case RECORD -> {
        GenericData.Record record = new GenericData.Record(type);
        type.getFields()
            .forEach(
                field ->
                    record.put(field.pos(), datum(field.schema(), parts(value).get(field.pos()))));
        yield record;
      }
      case FIXED -> new GenericData.Fixed(type, (byte[]) stored(value));
      default -> stored(value);
    };
  }
}
