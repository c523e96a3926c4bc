package io.nyala.storage.parquet;

import static io.nyala.storage.format.testing.StorageFixture.columns;
import static io.nyala.storage.format.testing.StorageFixture.config;
import static io.nyala.storage.format.testing.StorageFixture.read;
import static io.nyala.storage.format.testing.StorageFixture.scan;
import static io.nyala.storage.format.testing.StorageFixture.whole;
import static io.nyala.storage.parquet.ParquetFixture.PARQUET;
import static java.util.Arrays.asList;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.ArrayType;
import io.nyala.spi.type.DataType.MapType;
import io.nyala.spi.type.DataType.StructType;
import io.nyala.spi.type.DataType.StructType.Field;
import io.nyala.storage.hdfs.testing.TestMemory;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.parquet.example.data.Group;
import org.apache.parquet.example.data.simple.SimpleGroupFactory;
import org.apache.parquet.hadoop.ParquetWriter;
import org.apache.parquet.hadoop.example.ExampleParquetWriter;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.MessageTypeParser;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lists, maps and structs in each other. */
class ParquetNestedTest {
  private static final DataType POINT =
      new StructType(
          List.of(
              new Field("x", DataType.INT), new Field("names", new ArrayType(DataType.STRING))));

  private static final List<Column> COLUMNS =
      columns(
          "id", DataType.BIGINT,
          "l", new ArrayType(DataType.INT),
          "s", POINT,
          "m", new MapType(DataType.STRING, DataType.DOUBLE),
          "d", new ArrayType(new ArrayType(POINT)),
          "e", new MapType(DataType.INT, new ArrayType(DataType.STRING)));

  @TempDir Path directory;

  private static Object value(DataType type, Random random) {
    if (random.nextInt(6) == 0) {
      return null;
    }
    if (type instanceof ArrayType array) {
      List<Object> elements = new ArrayList<>();
      for (int i = random.nextInt(4); i > 0; i--) {
        elements.add(value(array.element(), random));
      }
      return elements;
    }
    if (type instanceof MapType map) {
      Map<Object, Object> entries = new LinkedHashMap<>();
      for (int i = random.nextInt(4); i > 0; i--) {
        Object key = map.key().equals(DataType.INT) ? (Object) (long) i : "k" + i;
        entries.put(key, value(map.value(), random));
      }
      return entries;
    }
    if (type instanceof StructType struct) {
      List<Object> fields = new ArrayList<>();
      struct.fields().forEach(field -> fields.add(value(field.type(), random)));
      return fields;
    }
    return switch (type.kind()) {
      case STRING -> "text" + random.nextInt(50);
      case DOUBLE -> random.nextInt(100) / 4.0;
      default -> (long) random.nextInt(1000);
    };
  }

  private static List<List<Object>> rows(int count) {
    Random random = new Random(12);
    List<List<Object>> rows = new ArrayList<>();
    for (long id = 0; id < count; id++) {
      List<Object> row = new ArrayList<>();
      row.add(id);
      COLUMNS.subList(1, COLUMNS.size()).forEach(column -> row.add(value(column.type(), random)));
      rows.add(row);
    }
    return rows;
  }

  private static List<List<Object>> readAll(
      Path file, List<Column> columns, int batchSize, Expression... pushed) {
    return read(config(), scan(columns, Map.of(), pushed), whole(file, PARQUET), batchSize);
  }

  @Test
  void nestedValuesStandBesideOthersInSections() throws IOException {
    List<List<Object>> rows = rows(9_000);
    Path file = directory.resolve("large.parquet");
    ParquetFixture.write(file, COLUMNS, rows, Map.of("parquet.page.size", "2000"));
    TestMemory little = new TestMemory(Long.MAX_VALUE, 1);
    assertThat(read(config(), scan(COLUMNS, Map.of()), whole(file, PARQUET), 1_000, 1, little))
        .isEqualTo(ParquetFixture.asRead(COLUMNS, rows));
    TestMemory plenty = new TestMemory(Long.MAX_VALUE);
    read(config(), scan(COLUMNS, Map.of()), whole(file, PARQUET), 1_000, 1, plenty);
    assertThat(little.peak()).as("they count once").isLessThan(plenty.peak() * 5 / 4);
  }

  @Test
  void nestedValuesAreReadAsTheyWereWrittenHereAndByDuckDb() throws IOException, SQLException {
    List<List<Object>> rows = rows(4_000);
    Path ours = directory.resolve("ours.parquet");
    ParquetFixture.write(
        ours, COLUMNS, rows, Map.of("parquet.page.size", "2000", "parquet.block.size", "60000"));
    List<List<Object>> expected = ParquetFixture.asRead(COLUMNS, rows);
    assertThat(readAll(ours, COLUMNS, 1_000)).isEqualTo(expected);
    assertThat(readAll(ours, COLUMNS, 3)).isEqualTo(expected);
    Path theirs = directory.resolve("duckdb.parquet");
    try (DuckDbRows duckDb = new DuckDbRows()) {
      for (String version : List.of("V1", "V2")) {
        duckDb.execute(
            "COPY (SELECT * FROM '%s') TO '%s' (FORMAT parquet, PARQUET_VERSION %s, ROW_GROUP_SIZE 2048)"
                .formatted(ours, theirs, version));
        assertThat(readAll(theirs, COLUMNS, 1_000)).isEqualTo(expected);
      }
    }
    Expression some =
        new Expression.Call(
            ">",
            DataType.BOOLEAN,
            List.of(
                new Expression.ColumnReference(0, DataType.BIGINT),
                new Expression.Literal(DataType.BIGINT, 3_700L)));
    List<List<Object>> found = readAll(ours, COLUMNS, 1_000, some);
    assertThat(found).hasSizeBetween(299, 2_000);
    assertThat(found).isEqualTo(expected.subList(4_000 - found.size(), 4_000));
  }

  @Test
  void aNullKeyOfAMapIsRefused() {
    List<Column> maps = columns("m", new MapType(DataType.STRING, DataType.INT));
    Map<Object, Object> entries = new LinkedHashMap<>();
    entries.put("a", 1L);
    entries.put(null, 2L);
    Path file = directory.resolve("keys.parquet");
    assertThatThrownBy(() -> ParquetFixture.write(file, maps, List.of(List.of(entries)), Map.of()))
        .hasMessageContaining("NULL key");
  }

  @Test
  void fieldsOfStructsAreFoundByName() throws IOException {
    Path file = directory.resolve("ours.parquet");
    List<List<Object>> rows =
        List.of(
            asList(asList(1L, List.of("a"))), asList((Object) null), asList(asList(null, null)));
    ParquetFixture.write(file, columns("s", POINT), rows, Map.of());
    DataType other =
        new StructType(List.of(new Field("new", DataType.DATE), new Field("X", DataType.BIGINT)));
    assertThat(readAll(file, columns("S", other), 10).toString())
        .isEqualTo("[[[null, 1]], [null], [[null, null]]]");
    DataType nothing = new StructType(List.of(new Field("new", new ArrayType(DataType.DATE))));
    assertThat(readAll(file, columns("s", nothing), 10).toString())
        .isEqualTo("[[[null]], [null], [[null]]]");
  }

  /** Lists as other writers wrote them before the format had three levels. */
  @Test
  void listsOfOldWriters() throws IOException {
    MessageType schema =
        MessageTypeParser.parseMessageType(
            """
            message m {
              optional group two (LIST) { repeated int32 array; }
              optional group tuples (LIST) { repeated group tuples_tuple { optional binary n (UTF8); } }
              repeated int32 bare;
              optional group bag (LIST) { repeated group bag { optional int32 array_element; } }
            }""");
    Path file = directory.resolve("old.parquet");
    try (ParquetWriter<Group> writer =
        ExampleParquetWriter.builder(new org.apache.hadoop.fs.Path(file.toUri()))
            .withType(schema)
            .build()) {
      Group group = new SimpleGroupFactory(schema).newGroup();
      group.addGroup("two").append("array", 1).append("array", 2);
      group.addGroup("tuples").addGroup("tuples_tuple").append("n", "x");
      group.append("bare", 5).append("bare", 6);
      Group bag = group.addGroup("bag");
      bag.addGroup("bag").append("array_element", 7);
      bag.addGroup("bag");
      writer.write(group);
      writer.write(new SimpleGroupFactory(schema).newGroup());
    }
    DataType ints = new ArrayType(DataType.INT);
    DataType tuples = new ArrayType(new StructType(List.of(new Field("n", DataType.STRING))));
    assertThat(
            readAll(file, columns("two", ints, "tuples", tuples, "bare", ints, "bag", ints), 10)
                .toString())
        .isEqualTo("[[[1, 2], [[x]], [5, 6], [7, null]], [null, null, [], null]]");
  }
}
