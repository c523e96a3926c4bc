package io.nyala.storage.iceberg;

import static org.apache.iceberg.types.Types.NestedField.optional;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.catalog.TableVersion;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.Call;
import io.nyala.spi.expression.Expression.ColumnReference;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.type.DataType;
import io.nyala.storage.format.testing.StorageFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.time.LocalTime;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.DataFiles;
import org.apache.iceberg.FileFormat;
import org.apache.iceberg.FileMetadata;
import org.apache.iceberg.Metrics;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.hadoop.HadoopTables;
import org.apache.iceberg.types.Conversions;
import org.apache.iceberg.types.Types;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Reads {@code uuid} and {@code time}, which Hive shows as the texts of UUID and LocalTime. */
final class UuidAndTimeTest {
  private static final Types.UUIDType UUID_TYPE = Types.UUIDType.get();
  private static final Types.TimeType TIME = Types.TimeType.get();
  private static final Schema FLAT =
      new Schema(optional(1, "u", UUID_TYPE), optional(2, "t", TIME));
  private static final UUID LOW = new UUID(0x1L << 60, 1);
  private static final UUID MIDDLE = new UUID(0x2L << 60, -2);
  private static final UUID HIGH = new UUID(0xfL << 60, 3);

  @TempDir private Path directory;
  private final IcebergLab lab = new IcebergLab(StorageFixture.hadoop());
  private int fileCount;

  private Table create(Schema schema) {
    return new HadoopTables(StorageFixture.hadoop())
        .create(schema, PartitionSpec.unpartitioned(), "file:" + directory);
  }

  private Path write(FileFormat format, Schema schema, List<List<Object>> rows) throws IOException {
    Path file = directory.resolve(format.addExtension("f" + fileCount++));
    new FilesWithIds(true).write(file, format, schema, rows);
    return file;
  }

  private static void append(Table table, Path file, Metrics metrics) {
    table
        .newAppend()
        .appendFile(
            DataFiles.builder(table.spec())
                .withPath("file:" + file)
                .withFileSizeInBytes(file.toFile().length())
                .withMetrics(metrics)
                .build())
        .commit();
  }

  /**
   * Returns bounds of the first column in the order of the bytes, as Parquet's writers have them.
   */
  private static Metrics bounds(long rows, UUID lower, UUID upper) {
    return new Metrics(
        rows,
        null,
        Map.of(1, rows),
        Map.of(1, 0L),
        null,
        Map.of(1, Conversions.toByteBuffer(UUID_TYPE, lower)),
        Map.of(1, Conversions.toByteBuffer(UUID_TYPE, upper)));
  }

  private List<List<Object>> read(Table table, List<Expression> conditions, String... columns) {
    String metadata = ((BaseTable) table).operations().current().metadataFileLocation();
    IcebergSnapshot snapshot =
        lab.open(IcebergLab.table(table.location(), metadata, Map.of()), TableVersion.CURRENT);
    return lab.rows(snapshot, IcebergLab.scan(snapshot, conditions, columns));
  }

  private static List<Expression> where(String operator, Object value) {
    return List.of(
        new Call(
            operator,
            DataType.BOOLEAN,
            List.of(
                new ColumnReference(0, DataType.STRING),
                new Literal(DataType.STRING, value.toString()))));
  }

  private static List<Object> randomRow(Random random) {
    if (random.nextInt(9) == 0) {
      return Arrays.asList(null, null, null, null, null);
    }
    long unit =
        List.of(1L, 1_000L, 1_000_000L, 60_000_000L, 43_200_000_000L).get(random.nextInt(5));
    LocalTime time = LocalTime.ofNanoOfDay(random.nextLong(86_400_000_000L / unit) * unit * 1_000);
    UUID id = new UUID(random.nextLong(), random.nextLong());
    return List.of(id, time, List.of(id, time), List.of(time), Map.of(id, time));
  }

  @ParameterizedTest
  @EnumSource(names = {"ORC", "PARQUET", "AVRO"})
  void valuesAreTextsAtEveryDepth(FileFormat format) throws IOException {
    Table table =
        create(
            new Schema(
                optional(1, "u", UUID_TYPE),
                optional(2, "t", TIME),
                optional(
                    3,
                    "s",
                    Types.StructType.of(optional(6, "u", UUID_TYPE), optional(7, "t", TIME))),
                optional(4, "l", Types.ListType.ofOptional(8, TIME)),
                optional(5, "m", Types.MapType.ofOptional(9, 10, UUID_TYPE, TIME))));
    Random random = new Random(1);
    List<List<Object>> rows = IntStream.range(0, 2_500).mapToObj(i -> randomRow(random)).toList();
    append(table, write(format, table.schema(), rows), new Metrics(2_500L, null, null, null, null));
    for (int i = 0; i < 3; i++) { // a column is cached when it is read again
      assertThat(read(table, List.of()))
          .map(Object::toString)
          .isEqualTo(rows.stream().map(Object::toString).toList());
    }
    List<Object> last =
        rows.stream().filter(row -> row.get(0) != null).reduce((a, b) -> b).orElseThrow();
    for (String operator : List.of("=", "<=", ">=")) {
      assertThat(read(table, where(operator, last.get(0)), "u"))
          .contains(List.of(last.get(0).toString()));
      assertThat(read(table, where(operator, last.get(1)), "t"))
          .contains(List.of(last.get(1).toString()));
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"ORC", "PARQUET", "AVRO"})
  void boundsLoseNeitherRowsNorEqualityDeletes(FileFormat format) throws IOException {
    Table table = create(FLAT);
    List<List<Object>> rows =
        List.of(
            List.of(LOW, LocalTime.NOON),
            List.of(MIDDLE, LocalTime.NOON),
            List.of(HIGH, LocalTime.MIDNIGHT));
    append(table, write(format, FLAT, rows), bounds(3, LOW, HIGH));
    assertThat(read(table, where("=", MIDDLE), "u")).contains(List.of(MIDDLE.toString()));
    delete(
        table,
        write(format, FLAT.select("u"), List.of(List.of(MIDDLE))),
        1,
        bounds(1, MIDDLE, MIDDLE));
    assertThat(read(table, List.of(), "t")).containsExactly(List.of("12:00"), List.of("00:00"));
    delete(
        table,
        write(format, FLAT.select("t"), List.of(List.of(LocalTime.NOON))),
        2,
        new Metrics(1L, null, null, null, null));
    assertThat(read(table, List.of(), "u")).containsExactly(List.of(HIGH.toString()));
  }

  private static void delete(Table table, Path file, int field, Metrics metrics) {
    table
        .newRowDelta()
        .addDeletes(
            FileMetadata.deleteFileBuilder(table.spec())
                .ofEqualityDeletes(field)
                .withPath("file:" + file)
                .withFileSizeInBytes(file.toFile().length())
                .withMetrics(metrics)
                .build())
        .commit();
  }

  @Test
  void otherStoredValuesAreRefused() throws IOException {
    Table table = create(FLAT);
    Schema stored =
        new Schema(
            optional(1, "u", Types.StringType.get()), optional(2, "t", Types.IntegerType.get()));
    append(
        table,
        write(FileFormat.PARQUET, stored, List.of(List.of("x", 5))),
        new Metrics(1L, null, null, null, null));
    assertThatThrownBy(() -> read(table, List.of(), "u")).hasMessageContaining("16 bytes");
    assertThatThrownBy(() -> read(table, List.of(), "t")).hasMessageContaining("microseconds");
  }
}
