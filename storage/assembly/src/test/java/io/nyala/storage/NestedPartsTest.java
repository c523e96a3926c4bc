package io.nyala.storage;

import static io.nyala.storage.format.testing.StorageFixture.columns;
import static io.nyala.storage.format.testing.StorageFixture.config;
import static io.nyala.storage.format.testing.StorageFixture.context;
import static io.nyala.storage.format.testing.StorageFixture.drain;
import static io.nyala.storage.format.testing.StorageFixture.hadoop;
import static io.nyala.storage.format.testing.StorageFixture.whole;
import static java.util.Arrays.asList;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.source.BatchSink;
import io.nyala.spi.source.BatchSource;
import io.nyala.spi.source.NestedColumnSelection;
import io.nyala.spi.source.ScanColumn;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.source.WriteSpec;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.ArrayType;
import io.nyala.spi.type.DataType.MapType;
import io.nyala.spi.type.DataType.StructType;
import io.nyala.spi.type.DataType.StructType.Field;
import io.nyala.storage.format.FileFormat;
import io.nyala.storage.format.testing.Rows;
import io.nyala.storage.hdfs.testing.TestMemory;
import io.nyala.storage.sink.HdfsBatchSinkFactory;
import io.nyala.storage.source.HdfsBatchSourceFactory;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Of nested columns only the parts are read that somebody looks at. */
class NestedPartsTest {
  private static final int ROWS = 5_000;
  private static final DataType PAIR =
      new StructType(List.of(new Field("n", DataType.INT), new Field("text", DataType.STRING)));
  private static final List<Column> COLUMNS =
      columns(
          "s", new StructType(List.of(new Field("p", PAIR), new Field("text", DataType.STRING))),
          "l", new ArrayType(PAIR),
          "m", new MapType(DataType.STRING, DataType.INT));

  private static final List<Object> ROW =
      List.of(
          List.of(List.of(7L, "t"), "t"),
          List.of(List.of(7L, "t"), List.of(8L, "t")),
          Map.of("t", 7L));

  @TempDir Path directory;

  /** Texts grow, and numbers stay what they are. */
  private static Object grown(Object value, Random random) {
    if (value instanceof List<?> parts) {
      return parts.stream().map(part -> grown(part, random)).toList();
    }
    if (value instanceof Map<?, ?> entries) {
      return Map.of(grown("t", random), entries.get("t"));
    }
    return value instanceof String ? new java.util.UUID(random.nextLong(), 0).toString() : value;
  }

  private Path write(StorageFormat format) {
    WriteSpec write =
        WriteSpec.ofUnpartitioned(
            new TableName("db", "t"),
            directory.toUri().toString(),
            directory.resolve("staging").toUri().toString(),
            format,
            COLUMNS,
            Map.of());
    Random random = new Random(5);
    List<List<Object>> rows = new ArrayList<>();
    for (int i = 0; i < ROWS; i++) {
      rows.add(ROW.stream().map(value -> grown(value, random)).toList());
    }
    BatchSink sink =
        new HdfsBatchSinkFactory(hadoop(), config(), Runnable::run)
            .open(write, "0.1", context(4096, new TestMemory(1 << 30)));
    sink.append(Rows.batch(COLUMNS.stream().map(Column::type).toList(), rows)).join();
    return Path.of(URI.create(sink.finish().join().files().get(0).stagingPath()));
  }

  private record Read(Object first, long bytes) {}

  private static Read read(
      Path file, StorageFormat format, int column, NestedColumnSelection parts) {
    Column read = COLUMNS.get(column);
    ScanSpec scan =
        new ScanSpec(
            COLUMNS,
            List.of(
                new ScanColumn(read.name(), read.type(), ScanColumn.Origin.STORED, column, parts)),
            List.of(),
            Map.of(),
            Optional.empty());
    HdfsBatchSourceFactory files = new HdfsBatchSourceFactory(hadoop(), config(), Runnable::run);
    try (BatchSource source =
        files.open(scan, whole(file, format), context(1_000, new TestMemory(1 << 30)))) {
      List<List<Object>> rows = Rows.of(List.of(read.type()), drain(source).get(0));
      assertThat(source.statistics().rows()).isEqualTo(ROWS);
      return new Read(rows.get(0).get(0), source.statistics().physicalBytes());
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"ORC", "PARQUET"})
  void whatNobodyLooksAtIsNullAndNotRead(FileFormat named) {
    StorageFormat format = named.toStorageFormat(Map.of());
    Path file = write(format);
    long texts =
        read(file, format, 0, NestedColumnSelection.ofChild(1, NestedColumnSelection.WHOLE))
            .bytes();
    assertThat(texts).isGreaterThan(ROWS * 8L);
    NestedColumnSelection number = NestedColumnSelection.ofChild(0, NestedColumnSelection.WHOLE);

    Read field = read(file, format, 0, NestedColumnSelection.ofChild(0, number));
    assertThat(field.first()).isEqualTo(asList(asList(7L, null), null));
    Read present = read(file, format, 0, NestedColumnSelection.NULLS_AND_LENGTHS);
    assertThat(present.first()).isEqualTo(asList(null, null));
    Read elements = read(file, format, 1, NestedColumnSelection.ofChild(0, number));
    assertThat(elements.first()).isEqualTo(List.of(asList(7L, null), asList(8L, null)));
    Read lengths = read(file, format, 1, NestedColumnSelection.NULLS_AND_LENGTHS);
    assertThat(lengths.first()).isEqualTo(asList(null, null));
    Read values =
        read(file, format, 2, NestedColumnSelection.ofChild(1, NestedColumnSelection.WHOLE));
    assertThat(values.first()).hasToString("{null=7}");
    assertThat(List.of(field, present, elements, lengths, values))
        .allSatisfy(read -> assertThat(read.bytes()).isLessThan(texts / 5));
  }
}
