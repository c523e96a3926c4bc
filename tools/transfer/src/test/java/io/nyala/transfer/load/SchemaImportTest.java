package io.nyala.transfer.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.cli.client.CommandException;
import io.nyala.spi.catalog.Column;
import io.nyala.transfer.ImportResult;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.apache.avro.Schema;
import org.apache.avro.file.DataFileWriter;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.generic.GenericRecord;
import org.apache.parquet.example.data.Group;
import org.apache.parquet.example.data.simple.SimpleGroup;
import org.apache.parquet.hadoop.ParquetWriter;
import org.apache.parquet.hadoop.example.ExampleParquetWriter;
import org.apache.parquet.io.LocalOutputFile;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.MessageTypeParser;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files with a schema that other programs wrote. */
class SchemaImportTest {
  private static final Schema SCHEMA =
      new Schema.Parser()
          .parse(
              """
              {"type": "record", "name": "order", "fields": [
                {"name": "OrderId", "type": ["null", "long"]},
                {"name": "at", "type": {"type": "long", "logicalType": "timestamp-micros"}},
                {"name": "price", "type": {"type": "fixed", "name": "p", "size": 2, "logicalType": "decimal", "precision": 4, "scale": 2}},
                {"name": "state", "type": {"type": "enum", "name": "s", "symbols": ["OPEN"]}}]}
              """);

  @TempDir Path directory;

  private Path avroFile() throws IOException {
    GenericRecord row = new GenericData.Record(SCHEMA);
    row.put("OrderId", 300L);
    row.put("at", 1_706_659_200_000_001L);
    row.put("price", new GenericData.Fixed(SCHEMA.getField("price").schema(), new byte[] {1, 0}));
    row.put("state", new GenericData.EnumSymbol(SCHEMA.getField("state").schema(), "OPEN"));
    Path file = directory.resolve("orders.gz");
    try (DataFileWriter<GenericRecord> writer = new DataFileWriter<>(new GenericDatumWriter<>())) {
      writer.create(SCHEMA, new GZIPOutputStream(Files.newOutputStream(file))).append(row);
    }
    return file;
  }

  @Test
  void keepsTheLogicalTypesOfAvro() throws IOException {
    ImportResult result = ImportResult.of(avroFile());
    assertThat(result.columns())
        .containsExactly("orderid bigint", "at timestamp", "price decimal(4,2)", "state string");
    assertThat(result.rows()).containsExactly("300|2024-01-31 00:00:00.000001|2.56|OPEN");
  }

  @Test
  void refusesAValueThatTheTableCannotHold() {
    List<Column> table =
        ImportResult.table("orderid tinyint", "at timestamp", "price double", "state string");
    assertThatThrownBy(() -> ImportResult.of(List.of(avroFile()), table, null))
        .hasMessageContaining("'300' in row 1 is out of range");
  }

  @Test
  void refusesAnUnsignedNumberThatWouldBecomeNull() throws IOException {
    assertThat(ImportResult.of(unsignedParquetFile(Long.MAX_VALUE)).rows())
        .containsExactly("9223372036854775807");
    assertThatThrownBy(() -> ImportResult.of(unsignedParquetFile(-1)))
        .hasMessageContaining("'hash' may have values beyond BIGINT");
  }

  private Path unsignedParquetFile(long bits) throws IOException {
    Path file = directory.resolve(bits + ".parquet");
    MessageType schema =
        MessageTypeParser.parseMessageType("message row { required int64 hash (UINT_64); }");
    try (ParquetWriter<Group> writer =
        ExampleParquetWriter.builder(new LocalOutputFile(file)).withType(schema).build()) {
      writer.write(new SimpleGroup(schema).append("hash", bits));
    }
    return file;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a.parquet:PAR1",
        "a.orc:ORC",
        "a.avro:Obj\1",
        "a.xlsx:PK\3\4",
        "a.xls:\320\317\021\340"
      })
  void aDamagedFileIsNamedInTheError(String nameAndSignature) throws IOException {
    String[] parts = nameAndSignature.split(":");
    Path file =
        Files.writeString(
            directory.resolve(parts[0]), parts[1] + "\0\0\0cut off", StandardCharsets.ISO_8859_1);
    assertThatThrownBy(() -> ImportResult.of(file))
        .isInstanceOf(CommandException.class)
        .hasMessageContaining(parts[0] + ": The file cannot be read");
  }

  @Test
  void readsAParquetFieldWithCapitals() throws IOException {
    Path file = directory.resolve("a.parquet");
    MessageType schema = MessageTypeParser.parseMessageType("message row { required int64 Id; }");
    try (ParquetWriter<Group> writer =
        ExampleParquetWriter.builder(new LocalOutputFile(file)).withType(schema).build()) {
      writer.write(new SimpleGroup(schema).append("Id", 1L));
    }
    assertThat(ImportResult.of(file).rows()).containsExactly("1");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--lines=1-2",
        "--columns=1-2",
        "--header-rows=2",
        "--keep-line=1",
        "--row-names",
        "--fill-merged-cells"
      })
  void refusesOptionsForLinesAndColumns(String option) throws IOException {
    for (Path file :
        List.of(avroFile(), Files.writeString(directory.resolve("a.json"), "[{\"a\":1}]"))) {
      assertThatThrownBy(() -> ImportResult.of(file, option))
          .hasMessageContaining(option.split("=")[0] + " does not apply");
    }
  }

  @Test
  void namesOptionsWithoutEffect() throws IOException {
    String[] options = {"--skip-line=1", "--header-line=2", "--extra-rows=skip"};
    ImportResult avro = ImportResult.of(avroFile(), options);
    assertThat(avro.rows()).hasSize(1);
    assertThat(avro.output())
        .contains(
            ": all as rows",
            "--skip-line does not apply",
            "--header-line does not apply",
            "--extra-rows does not apply");
    ImportResult json =
        ImportResult.of(
            Files.writeString(directory.resolve("a.jsonl"), "{\"a\":1}\n{\"a\":2}\n"), options);
    assertThat(json.rows()).containsExactly("2");
    assertThat(json.output())
        .contains("--header-line does not apply")
        .doesNotContain("--skip-line");
  }
}
