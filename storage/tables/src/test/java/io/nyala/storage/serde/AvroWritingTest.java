package io.nyala.storage.serde;

import static io.nyala.storage.serde.SerdeFiles.RESOURCES;
import static io.nyala.storage.serde.SerdeFiles.batches;
import static io.nyala.storage.serde.SerdeFiles.columns;
import static io.nyala.storage.serde.SerdeFiles.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.catalog.Column;
import io.nyala.storage.avro.schema.AvroTableSchema;
import io.nyala.storage.format.FileFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.avro.file.DataFileReader;
import org.apache.avro.generic.GenericDatumReader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Avro files that Nyala writes, as the Avro library reads them. */
class AvroWritingTest {
  private static final String SCHEMA =
      """
      {"type": "record", "name": "Order", "fields": [
        {"name": "Id", "type": "long"},
        {"name": "state", "type": {"type": "enum", "name": "State", "symbols": ["NEW", "PAID"]}},
        {"name": "hash", "type": [{"type": "fixed", "name": "Hash", "size": 2}, "null"]},
        {"name": "region", "type": ["null", "string"]},
        {"name": "extra", "type": {"type": "map", "values": ["int", "null", "string"]}}]}
      """;

  @TempDir Path directory;

  private Path avro(List<Column> columns, Map<String, String> properties, Path lines)
      throws IOException {
    return write(
        directory.resolve("rows.avro"),
        FileFormat.AVRO.toStorageFormat(properties),
        columns,
        batches(lines, FileFormat.TEXTFILE.toStorageFormat(Map.of()), columns));
  }

  /** Writes a line with the schema, whose field region is a partition column. */
  private Path withSchema(String line) throws IOException {
    List<Column> columns = new ArrayList<>(AvroTableSchema.columns(SCHEMA));
    columns.remove(3);
    Path lines = Files.writeString(directory.resolve("lines"), line.replace(';', '\1'));
    return avro(columns, Map.of(AvroTableSchema.SCHEMA_LITERAL_KEY, SCHEMA), lines);
  }

  private static List<Object> records(Path file) throws IOException {
    List<Object> records = new ArrayList<>();
    try (var reader = new DataFileReader<>(file.toFile(), new GenericDatumReader<Object>())) {
      reader.forEach(records::add);
    }
    return records;
  }

  private static Map<String, Object> metadata(Path file) throws IOException {
    Map<String, Object> metadata = new TreeMap<>();
    try (var reader = new DataFileReader<>(file.toFile(), new GenericDatumReader<Object>())) {
      reader.getMetaKeys().forEach(key -> metadata.put(key, reader.getMetaString(key)));
      metadata.put("avro.schema", reader.getSchema());
    }
    return metadata;
  }

  @Test
  void schemaMetadataAndValuesAreThoseOfHive() throws IOException {
    List<String> all = Files.readAllLines(RESOURCES.resolve("columns.txt"));
    Path own =
        avro(
            columns(all.subList(0, 19).toArray(new String[0])),
            Map.of("avro.output.codec", "deflate"),
            RESOURCES.resolve("rows.txt"));
    Path hive = RESOURCES.resolve("hive/avro.deflate");
    assertThat(metadata(own)).isEqualTo(metadata(hive));
    assertThat(records(own)).hasToString(records(hive).toString());
  }

  @Test
  void theTablesSchemaDecidesTheEncoding() throws IOException {
    assertThat(records(withSchema("7;PAID;QUI=;k\0031\4x")))
        .hasToString(
            "[{\"Id\": 7, \"state\": \"PAID\", \"hash\": [65, 66], \"region\": null,"
                + " \"extra\": {\"k\": \"x\"}}]");
  }

  @ParameterizedTest
  @CsvSource({
    "\\N;NEW;\\N;, db.t.id is NULL",
    "1;LOST;\\N;, db.t.state is not a symbol of the Avro enum State",
    "1;NEW;QUJD;, db.t.hash is not exactly 2 bytes long",
    "1;NEW;\\N;\\N, db.t.extra is NULL"
  })
  void valuesThatTheSchemaForbidsAreRefused(String line, String message) {
    assertThatThrownBy(() -> withSchema(line)).hasMessageContaining(message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "a map<int,int>; k; v; column a: the keys of a map must have the type STRING",
        "a uniontype<int,date>; k; v; column a: Duplicate in union",
        "a-b int; k; v; the name 'a-b' must have only ASCII letters",
        "a int; avro.schema.url; /schema; Set avro.schema.literal",
        "a int; avro.output.codec; xz; avro.output.codec='xz'",
        "a int; avro.schema.name; 1; avro.schema.name is invalid"
      })
  void tablesThatCannotBeWrittenAreRefusedBeforeAFileExists(
      String column, String key, String value, String message) throws IOException {
    Path lines = Files.writeString(directory.resolve("lines"), "1");
    assertThatThrownBy(() -> avro(columns(column), Map.of(key, value), lines))
        .hasMessageContaining(message);
    assertThat(directory.resolve("rows.avro")).doesNotExist();
  }

  @Test
  void aDefaultOfTheWrongTypeIsAccepted() throws IOException {
    String schema =
        """
        {"type": "record", "name": "R", "fields": [{"name": "a", "type": "int", "default": null}]}
        """;
    Path lines = Files.writeString(directory.resolve("lines"), "1");
    Path file = avro(columns("a int"), Map.of(AvroTableSchema.SCHEMA_LITERAL_KEY, schema), lines);
    assertThat(records(file)).hasToString("[{\"a\": 1}]");
  }
}
