package io.nyala.storage.compaction;

import static io.nyala.storage.compaction.LocalPartition.FULL;
import static io.nyala.storage.compaction.LocalPartition.INSERT_ONLY;
import static io.nyala.storage.compaction.LocalPartition.committed;
import static io.nyala.storage.compaction.LocalPartition.with;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.catalog.BucketSpec;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.source.BatchSink;
import io.nyala.spi.source.WriteSpec;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TypeNameParser;
import io.nyala.storage.compaction.CompactionPlan.Action;
import io.nyala.storage.compaction.EventFixture.Form;
import io.nyala.storage.compaction.EventFixture.RowEvent;
import io.nyala.storage.format.FileFormat;
import io.nyala.storage.format.testing.Rows;
import io.nyala.storage.format.testing.StorageFixture;
import io.nyala.storage.hdfs.testing.TestMemory;
import io.nyala.storage.metastore.model.StorageFormats;
import io.nyala.storage.metastore.model.VisibleWrites;
import io.nyala.storage.orc.RandomValues;
import io.nyala.storage.sink.HdfsBatchSinkFactory;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Timestamp;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TimeZone;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.apache.hadoop.hive.ql.exec.vector.DateColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.LongColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.StructColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.TimestampColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.VectorizedRowBatch;
import org.apache.orc.CompressionKind;
import org.apache.orc.OrcFile;
import org.apache.orc.Reader;
import org.apache.orc.RecordReader;
import org.apache.orc.TypeDescription;
import org.apache.orc.Writer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Compactions keep values of all types and formats, and refuse what they cannot keep. */
final class CompactedValuesTest {
  private static final StorageFormat ORC = StorageFormats.orc(Map.of());
  private static final int BUCKET = RowEvent.bucket(0, 0);
  private static final List<Column> TIMES =
      StorageFixture.columns("day", DataType.DATE, "at", DataType.TIMESTAMP);

  /** 1500-02-29, which only the Julian calendar has, in days since 1970. */
  private static final long JULIAN_LEAP_DAY = -171_596;

  @TempDir Path directory;

  @Test
  @Tag("ci")
  void valuesOfAllTypesStayInTablesWithUpdates() throws IOException {
    for (int seed = 0; seed < 8; seed++) {
      Random random = new Random(seed);
      RandomValues values = new RandomValues(random, seed % 4 * 2);
      List<Column> columns = new ArrayList<>();
      for (int i = 0; i < 10; i++) {
        columns.add(new Column("c" + i, i < 7 ? values.simple() : values.nested(2), ""));
      }
      LocalPartition table = LocalPartition.of(directory.resolve("t" + seed), columns, ORC, FULL);
      load(table, "delta_1_1_0/000000_0", rows(values, columns, 1500));
      load(table, "delta_2_2_0/000000_0", rows(values, columns, 30));
      List<RowEvent> deleted =
          IntStream.range(0, 1500)
              .filter(row -> random.nextInt(4) == 0)
              .mapToObj(row -> new RowEvent(1, BUCKET, row, 3, 0, null))
              .toList();
      EventFixture.write(
          table.directory().resolve("delete_delta_3_3_0/bucket_00000"),
          Form.DELETES,
          true,
          deleted);
      assertKept(table, committed(3), 1530 - deleted.size());
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"ORC", "PARQUET", "TEXTFILE", "SEQUENCEFILE", "RCFILE", "JSONFILE", "CSV"})
  @Tag("ci")
  void rowsStayInInsertOnlyTables(FileFormat format) throws IOException {
    List<Column> columns = new ArrayList<>();
    for (String type :
        List.of("int", "double", "decimal(30,4)", "date", "timestamp", "array<bigint>", "string")) {
      DataType parsed = format == FileFormat.CSV ? DataType.STRING : TypeNameParser.parse(type);
      columns.add(new Column("c" + columns.size(), parsed, ""));
    }
    Map<String, String> properties =
        format == FileFormat.CSV ? Map.of("serialization.null.format", "") : Map.of();
    LocalPartition table =
        LocalPartition.of(directory, columns, format.toStorageFormat(properties), INSERT_ONLY);
    RandomValues values = new RandomValues(new Random(1), 5);
    for (int write = 1; write <= 4; write++) {
      load(table, "delta_" + write + "_" + write + "_0/000000_0", rows(values, columns, 700));
    }
    assertKept(table, VisibleWrites.of("99:" + Long.MAX_VALUE + "::", "db.t:4:9::2"), 2100);
    assertThat(table.names("")).containsExactly("base_0000004_v0000011");
    assertThat(table.names("base_0000004_v0000011")).hasSize(2).contains("_metadata_acid");
  }

  @Test
  void rowsOfInsertOnlyTablesStayInTheirBuckets() throws IOException {
    BucketSpec buckets = new BucketSpec(List.of("id"), List.of(), 4, 2);
    LocalPartition table = text(Map.of(), Optional.of(buckets));
    write("delta_1_1_0/000001_0", "1,a\n");
    write("delta_1_1_0/000003_0", "3,c\n");
    write("delta_2_2_0/000001_0_copy_1", "5,e\n");
    table.compact(committed(2), true, 7);
    List<String> names = table.names("base_0000002_v0000007");
    assertThat(names.get(0)).startsWith("000001_0");
    assertThat(directory.resolve("base_0000002_v0000007/" + names.get(0))).hasContent("1,a\n5,e\n");
    assertThat(names.get(1)).startsWith("000003_0");
  }

  @Test
  void surplusFieldsAndMalformedValuesStayInTextFiles() throws IOException {
    LocalPartition table = text(Map.of(), Optional.empty());
    write("delta_1_1_0/000000_0", "1,a,surplus\nten,b");
    write("delta_2_2_0/000000_0", "007\n");
    assertKept(table, committed(2), 3);
    assertThat(directory.resolve("base_0000002_v0000011/000000_0.compaction.0-0"))
        .hasContent("1,a,surplus\nten,b\n007\n");
  }

  @Test
  void textFilesWithAnotherHeaderOrCodecStayApart() throws IOException {
    LocalPartition table = text(Map.of("skip.header.line.count", "1"), Optional.empty());
    write("delta_1_1_0/a.csv", "id,name\n1,a\n");
    write("delta_2_2_0/b.csv", "id,name,city\n2,b,Rome");
    try (OutputStream out =
        new GZIPOutputStream(Files.newOutputStream(directory.resolve("delta_2_2_0/c.gz")))) {
      out.write("id,name\n3,c\n".getBytes(StandardCharsets.UTF_8));
    }
    assertKept(table, committed(2), 3);
    assertThat(table.names("base_0000002_v0000011")).hasSize(4);
    assertThat(directory.resolve("base_0000002_v0000011/000000_0.compaction.0-1"))
        .hasContent("id,name,city\n2,b,Rome");
  }

  @Test
  void filesThatAreReadByThePartitionsOwnDelimiterKeepIt() throws IOException {
    Map<String, String> parameters = new java.util.HashMap<>(INSERT_ONLY);
    parameters.put("field.delim", "|");
    StorageFormat format =
        StorageFormats.text(Map.of("field.delim", ",", "nyala.own.field.delim", ","));
    LocalPartition table = LocalPartition.of(directory, EventFixture.COLUMNS, format, parameters);
    write("delta_1_1_0/000000_0", "1,a\n");
    write("delta_2_2_0/000000_0.compaction.0", "2|b\n");
    assertKept(table, committed(2), 2);
    assertThat(table.names("base_0000002_v0000011"))
        .contains("000000_0.0-0", "000000_0.compaction.0-1");
  }

  @Test
  void headerLinesAreNeitherRowsNorEatRows() throws IOException {
    LocalPartition table = text(Map.of("skip.header.line.count", "1"), Optional.empty());
    write("delta_1_1_0/one.csv", "id,name\n1,a\n");
    write("delta_2_2_0/two.csv", "id,name\n2,b\n");
    assertKept(table, committed(2), 2);
  }

  @Test
  void rowsThatTheFormatCannotWriteAgainAreRefused() throws IOException {
    List<Column> columns = StorageFixture.columns("day", DataType.DATE, "at", DataType.TIMESTAMP);
    LocalPartition table = LocalPartition.of(directory, columns, ORC, INSERT_ONLY);
    times("delta_1_1_0/000000_0", "America/New_York", true, 0, "1969-12-31 23:59:59.5");
    assertThatThrownBy(() -> table.compact(committed(1), true, 7))
        .hasMessageContaining("1969-12-31 23:59:59");
  }

  @Test
  void oldDatesKeepTheirNumbersAndTheirCalendar() throws IOException {
    LocalPartition table = LocalPartition.of(directory, TIMES, ORC, FULL);
    times("000000_0", "America/New_York", false, JULIAN_LEAP_DAY, "1400-01-01 10:00:00.123456789");
    times("delta_1_1_0/000000_0", "Asia/Kolkata", false, 1, "2026-03-08 02:30:00");
    assertKept(table, committed(1), 2);
    try (Reader file = open("base_0000001_v0000011/bucket_00000");
        RecordReader rows = file.rows()) {
      VectorizedRowBatch batch = file.getSchema().createRowBatch();
      assertThat(rows.nextBatch(batch)).isTrue();
      assertThat(file.writerUsedProlepticGregorian()).isFalse();
      assertThat(((LongColumnVector) ((StructColumnVector) batch.cols[5]).fields[0]).vector)
          .startsWith(JULIAN_LEAP_DAY, 1);
    }
  }

  @Test
  void filesOfBothCalendarsKeepTheirDates() throws IOException {
    LocalPartition table = LocalPartition.of(directory, TIMES, ORC, FULL);
    times("delta_1_1_0/000000_0", "Europe/Berlin", false, -400_000, "1000-01-01 10:00:00");
    times("delta_2_2_0/000000_0", "UTC", true, -400_000, "1000-01-01 10:00:00");
    assertKept(table, committed(2), 2);
  }

  @Test
  void timestampsThatWouldMoveAreRefused() throws IOException {
    LocalPartition table = LocalPartition.of(directory, TIMES, ORC, FULL);
    times("000000_0", "America/New_York", false, 0, "1969-12-31 23:59:59.5");
    assertThatThrownBy(() -> table.compact(committed(1), true, 7))
        .hasMessageContaining("a timestamp would change");
  }

  @Test
  void propertiesOfTheTableApply() throws IOException {
    Map<String, String> properties =
        with(FULL, "orc.compress", "SNAPPY", "orc.bloom.filter.columns", "name");
    LocalPartition table = LocalPartition.of(directory, EventFixture.COLUMNS, ORC, properties);
    events("delta_1_1_0", Form.INSERTS, new RowEvent(1, BUCKET, 0, 1, 1, "a"));
    table.compact(committed(1), true, 7);
    try (Reader file = open("base_0000001_v0000007/bucket_00000");
        RecordReader rows = file.rows()) {
      assertThat(file.getCompressionKind()).isEqualTo(CompressionKind.SNAPPY);
      assertThat(file.getMetadataKeys()).contains("hive.acid.version", "hive.acid.stats");
      assertThat(
              ((org.apache.orc.impl.RecordReaderImpl) rows)
                  .readStripeFooter(file.getStripes().get(0))
                  .getStreamsList())
          .anyMatch(stream -> stream.getColumn() == 8 && stream.getKind().name().contains("BLOOM"));
    }
  }

  @Test
  void unsortedDeletesStayInForce() {
    LocalPartition table = LocalPartition.of(directory, EventFixture.COLUMNS, ORC, FULL);
    RowEvent[] rows = new RowEvent[DeleteFileSorter.EVENTS_PER_RUN + 10];
    for (int i = 0; i < rows.length; i++) {
      rows[i] = new RowEvent(1, BUCKET, i, 1, i, "a");
    }
    RowEvent[] deletes = new RowEvent[rows.length - 3];
    for (int i = 0; i < deletes.length; i++) {
      deletes[i] = rows[rows.length - 2 - i].deletedBy(2);
    }
    events("delta_1_1_0", Form.INSERTS, rows);
    events("delete_delta_2_2_0", Form.DELETES, deletes);
    assertKept(table, committed(2), 3);
  }

  @Test
  void unsortedRowsAreRefused() {
    LocalPartition table = LocalPartition.of(directory, EventFixture.COLUMNS, ORC, FULL);
    events(
        "delta_1_1_0",
        Form.INSERTS,
        new RowEvent(1, BUCKET, 5, 1, 1, "a"),
        new RowEvent(1, BUCKET, 0, 1, 2, "b"));
    assertThatThrownBy(() -> table.compact(committed(1), true, 7))
        .hasMessageContaining("is not sorted");
  }

  @Test
  void deletesOfRowsAfterTheBaseAreNotDropped() {
    LocalPartition table = LocalPartition.of(directory, EventFixture.COLUMNS, ORC, FULL);
    RowEvent row = new RowEvent(3, BUCKET, 0, 3, 1, "a");
    events("delete_delta_1_1_0", Form.DELETES, row.deletedBy(1));
    events("delta_3_3_0", Form.INSERTS, row);
    VisibleWrites secondIsOpen = VisibleWrites.of("9:" + Long.MAX_VALUE + "::", "db.t:3:2:2:");
    assertThatThrownBy(() -> table.compact(secondIsOpen, true, 10))
        .hasMessageContaining("was deleted by a write with a lower id");
  }

  @Test
  void resultsOfOpenCompactionsStopACompaction() {
    LocalPartition table = LocalPartition.of(directory, EventFixture.COLUMNS, ORC, FULL);
    events("delta_1_1_0", Form.INSERTS, new RowEvent(1, BUCKET, 0, 1, 1, "a"));
    table.compact(committed(1), true, 7);
    assertThatThrownBy(() -> table.compact(VisibleWrites.of("8:7:7,8:", "db.t:1:9::"), true, 8))
        .hasMessageContaining("has written the directory base_0000001_v0000007");
  }

  /** Checks the rows after a minor and a major compaction, each followed by the cleaner. */
  private static void assertKept(LocalPartition table, VisibleWrites visible, int rows) {
    List<String> before = table.texts(visible);
    assertThat(before).hasSize(rows);
    table.clean(table.compact(visible, false, 10), visible);
    assertThat(table.texts(visible)).isEqualTo(before);
    CompactionPlan major = table.compact(visible, true, 11);
    assertThat(major.action()).isEqualTo(Action.MAJOR);
    table.clean(major, visible);
    assertThat(table.texts(visible)).isEqualTo(before);
  }

  private LocalPartition text(Map<String, String> properties, Optional<BucketSpec> buckets) {
    Map<String, String> parameters = new java.util.HashMap<>(properties);
    parameters.putAll(INSERT_ONLY);
    StorageFormat format = StorageFormats.text(Map.of("field.delim", ","));
    return LocalPartition.of(directory, EventFixture.COLUMNS, format, parameters, buckets);
  }

  private void write(String name, String content) throws IOException {
    Files.createDirectories(directory.resolve(name).getParent());
    Files.writeString(directory.resolve(name), content);
  }

  private void events(String name, Form form, RowEvent... events) {
    EventFixture.write(directory.resolve(name + "/bucket_00000"), form, false, List.of(events));
  }

  private org.apache.hadoop.fs.Path path(String name) {
    return new org.apache.hadoop.fs.Path("file:" + directory.resolve(name));
  }

  private Reader open(String name) throws IOException {
    return OrcFile.createReader(path(name), OrcFile.readerOptions(LocalPartition.HADOOP));
  }

  /** Writes one row as a program does that runs in a time zone. */
  private void times(String name, String zone, boolean proleptic, long day, String time)
      throws IOException {
    TypeDescription schema = TypeDescription.fromString("struct<day:date,at:timestamp>");
    TimeZone before = TimeZone.getDefault();
    TimeZone.setDefault(TimeZone.getTimeZone(zone));
    try (Writer writer =
        OrcFile.createWriter(
            path(name), EventFixture.options(schema).setProlepticGregorian(proleptic))) {
      VectorizedRowBatch batch = schema.createRowBatch();
      ((DateColumnVector) batch.cols[0]).vector[0] = day;
      ((TimestampColumnVector) batch.cols[1]).set(0, Timestamp.valueOf(time));
      batch.size = 1;
      writer.addRowBatch(batch);
    } finally {
      TimeZone.setDefault(before);
    }
  }

  private static List<List<Object>> rows(RandomValues values, List<Column> columns, int count) {
    List<List<Object>> rows = new ArrayList<>();
    for (int row = 0; row < count; row++) {
      rows.add(columns.stream().map(column -> values.value(column.type())).toList());
    }
    return rows;
  }

  /** Writes a file without row keys in the table's format. */
  private static void load(LocalPartition partition, String name, List<List<Object>> rows)
      throws IOException {
    List<Column> columns = partition.table().columns();
    Path staging = partition.directory().resolve(".staging");
    WriteSpec write =
        WriteSpec.ofUnpartitioned(
            partition.table().name(),
            partition.table().location(),
            "file:" + staging,
            partition.table().storage(),
            columns,
            Map.of());
    BatchSink sink =
        new HdfsBatchSinkFactory(LocalPartition.HADOOP, StorageFixture.config(), Runnable::run)
            .open(write, "0", StorageFixture.context(1024, new TestMemory(Long.MAX_VALUE)));
    sink.append(Rows.batch(columns.stream().map(Column::type).toList(), rows)).join();
    Path target = partition.directory().resolve(name);
    Files.createDirectories(target.getParent());
    Files.move(Path.of(URI.create(sink.finish().join().files().get(0).stagingPath())), target);
    LocalPartition.HDFS.delete(new org.apache.hadoop.fs.Path("file:" + staging));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "decimal(10,2); decimal(14,4)",
        "decimal(10,2); decimal(30,6)",
        "decimal(30,6); decimal(10,2)",
        "decimal(10,4); decimal(6,1)",
        "varchar(10); varchar(3)",
        "varchar(3); varchar(10)",
        "char(10); char(3)",
        "char(3); char(10)"
      })
  void valuesStayAsQueriesReadThemAfterAChangeOfPrecisionOrLength(String before, String after)
      throws IOException {
    List<Column> stored = StorageFixture.columns("c", TypeNameParser.parse(before));
    RandomValues values = new RandomValues(new Random(1), 5);
    LocalPartition original = LocalPartition.of(directory, stored, ORC, FULL);
    load(original, "delta_1_1_0/000000_0", rows(values, stored, 1500));
    load(original, "delta_2_2_0/000000_0", rows(values, stored, 30));
    List<Column> altered = StorageFixture.columns("c", TypeNameParser.parse(after));
    assertKept(LocalPartition.of(directory, altered, ORC, FULL), committed(2), 1530);
  }
}
