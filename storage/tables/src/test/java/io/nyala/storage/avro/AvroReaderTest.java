package io.nyala.storage.avro;

import static io.nyala.storage.format.testing.StorageFixture.columns;
import static io.nyala.storage.format.testing.StorageFixture.config;
import static io.nyala.storage.format.testing.StorageFixture.read;
import static io.nyala.storage.format.testing.StorageFixture.scan;
import static io.nyala.storage.format.testing.StorageFixture.split;
import static io.nyala.storage.format.testing.StorageFixture.whole;
import static java.util.Arrays.asList;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.semantics.value.BytesBuilder;
import io.nyala.semantics.vector.Literals;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.source.ScanColumn;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.ArrayType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.type.DataType.MapType;
import io.nyala.spi.type.DataType.StructType;
import io.nyala.spi.type.DataType.VarcharType;
import io.nyala.spi.type.TimestampValue;
import io.nyala.storage.avro.schema.AvroTableSchema;
import io.nyala.storage.format.FileFormat;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URISyntaxException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.SchemaBuilder;
import org.apache.avro.file.CodecFactory;
import org.apache.avro.file.DataFileConstants;
import org.apache.avro.file.DataFileWriter;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.generic.GenericRecordBuilder;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AvroReaderTest {
  private static final StorageFormat AVRO = FileFormat.AVRO.toStorageFormat(Map.of());

  @TempDir Path directory;

  private static List<List<Object>> readAll(Path file, List<Column> columns) {
    return read(config(), scan(columns, Map.of()), whole(file, AVRO), 100);
  }

  @Test
  void whatHiveWritesIsReadAsHiveReadsIt() throws URISyntaxException {
    Path file = Path.of(AvroReaderTest.class.getResource("/avro/hive-4.0.1.avro").toURI());
    List<Column> columns =
        columns(
            "a", DataType.INT,
            "B", DataType.STRING,
            "c", new DecimalType(10, 2),
            "t", DataType.TIMESTAMP,
            "g", DataType.DATE,
            "v", new VarcharType(3),
            "y", DataType.INT,
            "absent", DataType.STRING);
    assertThat(readAll(file, columns))
        .containsExactly(
            asList(
                1L,
                "x",
                new BigDecimal("1.50"),
                new TimestampValue(981_173_106, 789_000_000),
                11_356L,
                "ab",
                3L,
                null),
            asList(null, null, null, null, null, null, null, null));
    assertThatThrownBy(() -> readAll(file, columns("b", DataType.INT)))
        .hasMessageContaining("Column b is int in the table but [\"null\",\"string\"]");
  }

  private static final Schema SCHEMA =
      new Schema.Parser()
          .parse(
              """
              {"type": "record", "name": "r", "fields": [
                {"name": "id", "type": "long"},
                {"name": "skipped", "type": {"type": "array", "items": "string"}},
                {"name": "l", "type": ["null", {"type": "array", "items": ["int", "null"]}]},
                {"name": "m", "type": {"type": "map", "values": "double"}},
                {"name": "s", "type": {"type": "record", "name": "p", "fields": [
                  {"name": "f", "type": "float"}, {"name": "z", "type": "bytes"}]}},
                {"name": "us", "type": {"type": "long", "logicalType": "timestamp-micros"}},
                {"name": "e", "type": {"type": "enum", "name": "c", "symbols": ["RED", "BLUE"]}}]}
              """);

  private static void write(Path file, String codec, int rows) throws IOException {
    try (DataFileWriter<GenericRecord> writer =
        new DataFileWriter<>(new GenericDatumWriter<>(SCHEMA))) {
      writer.setCodec(CodecFactory.fromString(codec));
      writer.setSyncInterval(1_000);
      writer.create(SCHEMA, file.toFile());
      for (int i = 0; i < rows; i++) {
        GenericRecord row = new GenericData.Record(SCHEMA);
        row.put("id", (long) i);
        row.put("skipped", List.of("a", "b"));
        row.put("l", i % 3 == 0 ? null : asList(i, null));
        row.put("m", Map.of("k", i / 2.0));
        GenericRecord part = new GenericData.Record(SCHEMA.getField("s").schema());
        part.put("f", 1.5f);
        part.put("z", ByteBuffer.wrap(new byte[] {1, 2}));
        row.put("s", part);
        row.put("us", -1L);
        row.put("e", new GenericData.EnumSymbol(SCHEMA.getField("e").schema(), "BLUE"));
        writer.append(row);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"null", "deflate", "zstandard", "bzip2", "snappy"})
  void nestedValuesInSplits(String codec) throws IOException {
    Path file = directory.resolve("rows.avro");
    write(file, codec, 1_000);
    List<Column> columns =
        columns(
            "id",
            DataType.INT,
            "l",
            new ArrayType(DataType.BIGINT),
            "m",
            new MapType(DataType.STRING, DataType.DOUBLE),
            "s",
            new StructType(List.of(new StructType.Field("F", DataType.DOUBLE))),
            "us",
            DataType.TIMESTAMP,
            "e",
            DataType.STRING);
    long length = Files.size(file);
    List<List<Object>> together = new ArrayList<>();
    for (long start = 0; start < length; start += 5_000) {
      together.addAll(
          read(
              config(),
              scan(columns, Map.of()),
              split(file, AVRO, start, Math.min(5_000, length - start)),
              70));
    }
    assertThat(together).hasSize(1_000);
    assertThat(together.get(999).toString())
        .isEqualTo(
            "[999, null, {k=499.5}, [1.5], " + new TimestampValue(-1, 999_999_000) + ", BLUE]");
    assertThat(together.get(7).toString()).startsWith("[7, [7, null], {k=3.5}");
  }

  @Test
  void ofWideRowsABatchHasFew() throws IOException {
    Path file = directory.resolve("wide.avro");
    Schema schema =
        new Schema.Parser()
            .parse(
                """
                {"type": "record", "name": "r", "fields": [{"name": "s", "type": "string"}]}
                """);
    String text = "x".repeat(BytesBuilder.MAX_BYTES / 20);
    try (DataFileWriter<GenericRecord> writer =
        new DataFileWriter<>(new GenericDatumWriter<>(schema))) {
      writer.setCodec(CodecFactory.zstandardCodec(1));
      writer.create(schema, file.toFile());
      for (int i = 0; i < 30; i++) {
        GenericRecord row = new GenericData.Record(schema);
        row.put("s", text);
        writer.append(row);
      }
    }
    assertThat(readAll(file, columns("s", DataType.STRING)))
        .hasSize(30)
        .allMatch(row -> row.get(0).equals(text));
  }

  /** Its library is not there; Spark and Flink write it on request. */
  @Test
  void xzIsRefusedByName() throws IOException {
    Path file = directory.resolve("xz.avro");
    write(file, "snappy", 1);
    String text = Files.readString(file, StandardCharsets.ISO_8859_1);
    // a text is preceded by twice its length
    Files.writeString(file, text.replace("\fsnappy", "\u0004xz"), StandardCharsets.ISO_8859_1);
    assertThatThrownBy(() -> readAll(file, columns("id", DataType.BIGINT)))
        .isInstanceOfSatisfying(
            NyalaException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_SUPPORTED))
        .hasMessageContaining("is compressed with xz");
  }

  @Test
  void fieldsThatTheFileLacksHaveTheDefaultsOfTheTablesSchema() throws IOException {
    Path file = directory.resolve("rows.avro");
    write(file, "null", 2);
    String schema =
        """
        {"type": "record", "name": "r", "fields": [
          {"name": "id", "type": "long", "default": 7},
          {"name": "n", "type": "int", "default": 42},
          {"name": "t", "type": ["string", "null"], "default": "x"},
          {"name": "none", "type": "string"},
          {"name": "more", "type": {"type": "array", "items": "int"}, "default": [1, 2]},
          {"name": "s", "type": ["null", {"type": "record", "name": "p", "fields": [
            {"name": "f", "type": "float"}, {"name": "d", "type": "double", "default": 0.5}]}]}]}
        """;
    List<Column> columns =
        columns(
            "id",
            DataType.BIGINT,
            "N",
            DataType.INT,
            "t",
            DataType.STRING,
            "none",
            DataType.STRING,
            "more",
            new ArrayType(DataType.INT),
            "s",
            new StructType(
                List.of(
                    new StructType.Field("f", DataType.FLOAT),
                    new StructType.Field("d", DataType.DOUBLE))));
    StorageFormat format = FileFormat.AVRO.toStorageFormat(Map.of("avro.schema.literal", schema));
    assertThat(read(config(), scan(columns, Map.of()), whole(file, format), 100).toString())
        .isEqualTo("[[0, 42, x, null, [1, 2], [1.5, 0.5]], [1, 42, x, null, [1, 2], [1.5, 0.5]]]");
  }

  @Test
  void aDefaultOfNullFitsEveryField() throws IOException {
    Path file = directory.resolve("rows.avro");
    write(file, "null", 1);
    String schema =
        """
        {"type": "record", "name": "r", "fields": [
          {"name": "misfit", "type": {"type": "array", "items": "int"}, "default": null}]}
        """;
    StorageFormat format = FileFormat.AVRO.toStorageFormat(Map.of("avro.schema.literal", schema));
    List<Column> columns = AvroTableSchema.columns(schema);
    assertThat(read(config(), scan(columns, Map.of()), whole(file, format), 100).toString())
        .isEqualTo("[[null]]");
  }

  @Test
  void branchesOfAUnionAreTheMembersOfUniontype() throws IOException {
    Schema schema =
        new Schema.Parser()
            .parse(
                """
                {"type": "record", "name": "r", "fields": [
                  {"name": "u", "type": ["int", "null", "string"]}]}
                """);
    Path file = directory.resolve("unions.avro");
    try (DataFileWriter<GenericRecord> writer =
        new DataFileWriter<>(new GenericDatumWriter<>(schema))) {
      writer.create(schema, file.toFile());
      for (Object value : asList(7, null, "x")) {
        GenericRecord row = new GenericData.Record(schema);
        row.put("u", value);
        writer.append(row);
      }
    }
    DataType union = new DataType.UnionType(List.of(DataType.BIGINT, DataType.STRING));
    assertThat(readAll(file, columns("u", union)))
        .containsExactly(
            List.of(asList(0L, 7L, null)), asList((Object) null), List.of(asList(1L, null, "x")));
    DataType other = new DataType.UnionType(List.of(DataType.STRING, DataType.BIGINT));
    assertThatThrownBy(() -> readAll(file, columns("u", other)))
        .hasMessageContaining("Column u is uniontype<string,bigint> in the table");
  }

  /** Writes a file with the field {@code v} of a type, given as JSON, and a row for each value. */
  private Path fileOf(String type, String... values) throws IOException {
    Schema schema = new Schema.Parser().parse(recordOf(type));
    Path file = Files.createTempFile(directory, "values", ".avro");
    try (DataFileWriter<Object> writer = new DataFileWriter<>(new GenericDatumWriter<>(schema))) {
      writer.create(schema, file.toFile());
      for (String value : values) {
        writer.append(
            new GenericDatumReader<>(schema)
                .read(
                    null, DecoderFactory.get().jsonDecoder(schema, json("{'v': " + value + "}"))));
      }
    }
    return file;
  }

  private static String recordOf(String type) {
    return json("{'type': 'record', 'name': 'r', 'fields': [{'name': 'v', 'type': " + type + "}]}");
  }

  private static String json(String singleQuoted) {
    return singleQuoted.replace('\'', '"');
  }

  private static String readAs(Path file, String type) {
    String schema = recordOf(type);
    StorageFormat format = FileFormat.AVRO.toStorageFormat(Map.of("avro.schema.literal", schema));
    return read(config(), scan(AvroTableSchema.columns(schema), Map.of()), whole(file, format), 100)
        .toString();
  }

  @Test
  void onlyTheBranchesThatValuesUseMustBeConvertible() throws IOException {
    String union = "['null', 'int', 'string']";
    assertThat(readAs(fileOf(union, "null", "{'int': 1}"), "['null', 'int']"))
        .isEqualTo("[[null], [1]]");
    assertThat(readAs(fileOf("['null', 'int']", "null"), "{'type': 'array', 'items': 'int'}"))
        .isEqualTo("[[null]]");
    String list = "{'type': 'array', 'items': %s}";
    assertThat(readAs(fileOf(list.formatted(union), "[{'int': 2}]"), list.formatted("'int'")))
        .isEqualTo("[[[2]]]");
    Path mixed = fileOf(list.formatted(union), "[{'int': 2}, {'string': 'x'}]");
    assertThatThrownBy(() -> readAs(mixed, list.formatted("'int'")))
        .hasMessageContaining("Column v is array<int> in the table but ");
  }

  @Test
  void eachRecordOfAUnionIsReadByItsOwnFields() throws IOException {
    String record = "{'type': 'record', 'name': '%s', 'fields': [%s, %s]}";
    String a = "{'name': 'a', 'type': 'int'}";
    String b = "{'name': 'b', 'type': 'string'}";
    Path file =
        fileOf(
            "[" + record.formatted("p", a, b) + ", " + record.formatted("q", b, a) + "]",
            "{'p': {'a': 1, 'b': 'x'}}",
            "{'q': {'b': 'y', 'a': 2}}");
    assertThat(readAs(file, record.formatted("p", a, b))).isEqualTo("[[[1, x]], [[2, y]]]");
  }

  @Test
  void aRenamedFieldIsFoundByItsAlias() throws IOException {
    String record = "{'type': 'record', 'name': 'p', 'fields': [%s]}";
    String old = "{'name': 'a', 'type': 'int'}";
    String renamed = "{'name': 'b', 'type': 'long', 'aliases': ['z', 'a']}";
    Path file = fileOf(record.formatted(old), "{'a': 1}");
    assertThat(readAs(file, record.formatted(renamed))).isEqualTo("[[[1]]]");
    assertThat(readAs(file, record.formatted(old + "," + renamed))).isEqualTo("[[[1, null]]]");
    assertThatThrownBy(() -> readAs(file, record.formatted(renamed.replace("long", "boolean"))))
        .hasMessageContaining("conversion is not supported");
    String schema =
        recordOf("'long', 'aliases': ['v']").replace("\"name\": \"v\"", "\"name\": \"w\"");
    StorageFormat format = FileFormat.AVRO.toStorageFormat(Map.of("avro.schema.literal", schema));
    assertThat(
            read(
                config(),
                scan(AvroTableSchema.columns(schema), Map.of()),
                whole(fileOf("'int'", "7"), format),
                100))
        .hasToString("[[7]]");
  }

  @Test
  void aSymbolThatTheTablesEnumLacksBecomesItsDefault() throws IOException {
    String written = "{'type': 'enum', 'name': 'e', 'symbols': ['A', 'C']}";
    String wanted = "{'type': 'enum', 'name': 'e', 'symbols': ['U', 'A'], 'default': 'U'}";
    Path file = fileOf(written, "'A'", "'C'");
    assertThat(readAs(file, wanted)).isEqualTo("[[A], [U]]");
    assertThat(readAs(file, "['null', " + wanted + "]")).isEqualTo("[[A], [U]]");
    assertThat(readAs(file, wanted.replace("'e'", "'f', 'aliases': ['e']")))
        .isEqualTo("[[A], [U]]");
    assertThat(readAs(file, wanted.replace(", 'default': 'U'", ""))).isEqualTo("[[A], [C]]");
    String list = "{'type': 'array', 'items': %s}";
    assertThat(readAs(fileOf(list.formatted(written), "['C', 'A']"), list.formatted(wanted)))
        .isEqualTo("[[[U, A]]]");
    String union = "['null', 'int', %s]";
    assertThat(readAs(fileOf(union.formatted(written), "{'e': 'C'}"), union.formatted(wanted)))
        .isEqualTo("[[[1, null, U]]]");
  }

  /** Some writers leave a block without rows when they are flushed twice. */
  @Test
  void rowsBehindAnEmptyBlockAreRead() throws IOException {
    Schema schema = SchemaBuilder.record("r").fields().requiredLong("id").endRecord();
    Path file = directory.resolve("flushed.avro");
    List<Long> blocks = new ArrayList<>();
    try (DataFileWriter<GenericRecord> writer =
        new DataFileWriter<>(new GenericDatumWriter<>(schema))) {
      writer.create(schema, file.toFile());
      for (long id = 0; id < 3; id++) {
        blocks.add(writer.sync());
        writer.append(new GenericRecordBuilder(schema).set("id", id).build());
      }
    }
    byte[] bytes = Files.readAllBytes(file);
    int first = (int) (long) blocks.get(0);
    ByteArrayOutputStream longer = new ByteArrayOutputStream();
    for (int i = 0; i < blocks.size(); i++) {
      int start = i == 0 ? 0 : (int) (long) blocks.get(i);
      int end = i == blocks.size() - 1 ? bytes.length : (int) (long) blocks.get(i + 1);
      longer.write(bytes, start, end - start);
      longer.write(new byte[2]); // no rows, no bytes
      longer.write(bytes, first - DataFileConstants.SYNC_SIZE, DataFileConstants.SYNC_SIZE);
    }
    Files.write(file, longer.toByteArray());
    assertThat(readAll(file, columns("id", DataType.BIGINT)))
        .containsExactly(List.of(0L), List.of(1L), List.of(2L));
  }

  @Test
  void damageIsAnError() throws IOException {
    Path file = directory.resolve("rows.avro");
    Files.writeString(file, "no avro at all");
    assertCorrupt(file);
    write(file, "null", 100);
    byte[] bytes = Files.readAllBytes(file);
    Files.write(file, java.util.Arrays.copyOf(bytes, bytes.length - 30));
    assertCorrupt(file);
  }

  private static void assertCorrupt(Path file) {
    assertThatThrownBy(() -> readAll(file, columns("id", DataType.BIGINT)))
        .isInstanceOfSatisfying(
            NyalaException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.CORRUPT_FILE));
  }

  @Test
  void decimalsKeepTheirSignAndBecomeNullBeyondThePrecision() throws IOException {
    Schema bytes = LogicalTypes.decimal(30, 2).addToSchema(Schema.create(Schema.Type.BYTES));
    for (DecimalType type : List.of(new DecimalType(4, 2), new DecimalType(19, 2))) {
      RowDecoder decoder = new RowDecoder(List.of(new ScanColumn("c", type, false, 0)), null);
      decoder.setSchema(
          SchemaBuilder.record("r").fields().name("c").type(bytes).noDefault().endRecord());
      for (long unscaled : new long[] {0, -1, 128, -129, 9999, -9999, 10_000, Long.MIN_VALUE}) {
        ByteArrayOutputStream row = new ByteArrayOutputStream();
        EncoderFactory.get()
            .directBinaryEncoder(row, null)
            .writeBytes(BigInteger.valueOf(unscaled).toByteArray());
        decoder.beginBatch();
        decoder.read(null, DecoderFactory.get().binaryDecoder(row.toByteArray(), null));
        BigDecimal value = BigDecimal.valueOf(unscaled, 2);
        assertThat(Literals.readValue(decoder.buildColumnVectors()[0], 0, type))
            .isEqualTo(value.precision() > type.precision() ? null : value);
      }
    }
  }

  @Test
  void microsecondsOfFlinkThatMayBeMillisecondsAreRefused() throws IOException {
    String flink = "org.apache.flink.avro.generated.record";
    long millis = 1_767_603_600_000L;
    List<Column> times = columns("t", DataType.TIMESTAMP);
    assertThatThrownBy(() -> readAll(writeMicros(flink, millis), times))
        .hasMessageContaining("Declare the column as BIGINT");
    assertThat(readAll(writeMicros(flink, millis), columns("t", DataType.BIGINT)))
        .containsExactly(List.of(millis));
    assertThat(readAll(writeMicros(flink, millis * 1_000), times))
        .containsExactly(List.of(new TimestampValue(millis / 1_000, 0)));
    assertThat(readAll(writeMicros("other", millis), times))
        .containsExactly(List.of(new TimestampValue(1_767_603, 600_000_000)));
  }

  private Path writeMicros(String recordName, long value) throws IOException {
    Schema time = LogicalTypes.timestampMicros().addToSchema(Schema.create(Schema.Type.LONG));
    Schema schema =
        Schema.createRecord(recordName, null, null, false, List.of(new Schema.Field("t", time)));
    Path file = directory.resolve(recordName + value + ".avro");
    try (DataFileWriter<GenericRecord> writer =
        new DataFileWriter<>(new GenericDatumWriter<>(schema))) {
      writer.create(schema, file.toFile());
      GenericRecord row = new GenericData.Record(schema);
      row.put("t", value);
      writer.append(row);
    }
    return file;
  }
}
