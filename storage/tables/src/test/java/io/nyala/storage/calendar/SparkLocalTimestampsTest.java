package io.nyala.storage.calendar;

import static io.nyala.storage.format.testing.StorageFixture.columns;
import static io.nyala.storage.format.testing.StorageFixture.config;
import static io.nyala.storage.format.testing.StorageFixture.read;
import static io.nyala.storage.format.testing.StorageFixture.scan;
import static io.nyala.storage.format.testing.StorageFixture.whole;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TimestampValue;
import io.nyala.storage.format.FileFormat;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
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

/**
 * In their legacy mode, Spark 3.5 and 4.0 write TIMESTAMP in the Julian calendar, but TIMESTAMP_NTZ
 * of the same file in the Gregorian calendar. The files here have Spark's types and metadata.
 */
class SparkLocalTimestampsTest {
  private static final Map<String, String> LEGACY_MODE =
      Map.of(
          "org.apache.spark.version", "4.0.1",
          "org.apache.spark.legacyDateTime", "",
          "org.apache.spark.timeZone", "UTC");
  private static final List<Column> COLUMNS =
      columns("instant", DataType.TIMESTAMP, "local", DataType.TIMESTAMP);

  /** Noon of 1 March 1000 in the Gregorian calendar. */
  private static final long GREGORIAN_MICROS =
      Instant.parse("1000-03-01T12:00:00Z").toEpochMilli() * 1_000;

  /** Noon of 1 March 1000 in the Julian calendar, which is six days later. */
  private static final long JULIAN_MICROS =
      Instant.parse("1000-03-07T12:00:00Z").toEpochMilli() * 1_000;

  @TempDir Path directory;

  private static void assertBothAreFirstOfMarch(Path file, StorageFormat format) {
    TimestampValue expected = new TimestampValue(GREGORIAN_MICROS / 1_000_000, 0);
    assertThat(read(config(), scan(COLUMNS, Map.of()), whole(file, format), 10))
        .containsExactly(List.of(expected, expected));
  }

  @Test
  void onlyInstantsOfParquetFilesAreConverted() throws IOException {
    MessageType schema =
        MessageTypeParser.parseMessageType(
            """
            message spark_schema {
              optional int64 instant (TIMESTAMP(MICROS, true));
              optional int64 local (TIMESTAMP(MICROS, false));
            }""");
    Path file = directory.resolve("legacy.parquet");
    try (ParquetWriter<Group> writer =
        ExampleParquetWriter.builder(new LocalOutputFile(file))
            .withType(schema)
            .withExtraMetaData(LEGACY_MODE)
            .build()) {
      writer.write(
          new SimpleGroup(schema)
              .append("instant", JULIAN_MICROS)
              .append("local", GREGORIAN_MICROS));
    }
    assertBothAreFirstOfMarch(file, FileFormat.PARQUET.toStorageFormat(Map.of()));
  }

  @Test
  void onlyInstantsOfAvroFilesAreConverted() throws IOException {
    Schema schema =
        new Schema.Parser()
            .parse(
                """
                {"type": "record", "name": "topLevelRecord", "fields": [
                  {"name": "instant", "type": {"type": "long", "logicalType": "timestamp-micros"}},
                  {"name": "local",
                   "type": {"type": "long", "logicalType": "local-timestamp-micros"}}]}""");
    GenericRecord row = new GenericData.Record(schema);
    row.put("instant", JULIAN_MICROS);
    row.put("local", GREGORIAN_MICROS);
    Path file = directory.resolve("legacy.avro");
    try (DataFileWriter<GenericRecord> writer =
        new DataFileWriter<>(new GenericDatumWriter<GenericRecord>(schema))) {
      LEGACY_MODE.forEach(writer::setMeta);
      writer.create(schema, file.toFile()).append(row);
    }
    assertBothAreFirstOfMarch(file, FileFormat.AVRO.toStorageFormat(Map.of()));
  }
}
