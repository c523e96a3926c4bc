package io.nyala.storage.iceberg;

import static org.apache.iceberg.types.Types.NestedField.optional;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TableVersion;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.Call;
import io.nyala.spi.expression.Expression.ColumnReference;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.type.DataType;
import io.nyala.storage.config.StorageConfig;
import io.nyala.storage.format.testing.StorageFixture;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DataFiles;
import org.apache.iceberg.FileFormat;
import org.apache.iceberg.FileMetadata;
import org.apache.iceberg.MetadataColumns;
import org.apache.iceberg.Metrics;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.hadoop.HadoopTables;
import org.apache.iceberg.mapping.MappingUtil;
import org.apache.iceberg.mapping.NameMappingParser;
import org.apache.iceberg.types.Conversions;
import org.apache.iceberg.types.Types;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Reads tables that Iceberg's library has changed, in each format and with many row groups. */
final class IcebergEvolutionTest {
  private static final Types.IntegerType INT = Types.IntegerType.get();
  private static final Types.StringType STRING = Types.StringType.get();
  private static final Schema TWO = new Schema(optional(1, "a", INT), optional(2, "b", INT));
  private static final int ROWS = 7_000;

  @TempDir private Path directory;
  private final IcebergLab lab = new IcebergLab(StorageFixture.hadoop());
  private int files;

  private Table create(Schema schema, PartitionSpec spec) {
    return new HadoopTables(StorageFixture.hadoop())
        .create(schema, spec, Map.of("format-version", "3"), "file:" + directory.resolve("t"));
  }

  private Table create(Schema schema) {
    return create(schema, PartitionSpec.unpartitioned());
  }

  private static List<List<Object>> rows(int count, IntFunction<List<Object>> row) {
    return IntStream.range(0, count).mapToObj(row).toList();
  }

  private Path write(
      String below, FileFormat format, Schema schema, List<List<Object>> rows, boolean ids)
      throws IOException {
    Path file =
        Files.createDirectories(directory.resolve(below))
            .resolve(format.addExtension("f" + files++));
    new FilesWithIds(ids).write(file, format, schema, rows);
    return file;
  }

  private static DataFiles.Builder data(Table table, Path file, int rows) {
    return DataFiles.builder(table.spec())
        .withPath("file:" + file)
        .withFileSizeInBytes(file.toFile().length())
        .withRecordCount(rows);
  }

  private DataFile append(Table table, FileFormat format, List<List<Object>> rows)
      throws IOException {
    DataFile file =
        data(table, write("t", format, table.schema(), rows, true), rows.size()).build();
    table.newAppend().appendFile(file).commit();
    return file;
  }

  private static FileMetadata.Builder deletes(Table table, Path file, int rows) {
    return FileMetadata.deleteFileBuilder(table.spec())
        .withPath("file:" + file)
        .withFileSizeInBytes(file.toFile().length())
        .withRecordCount(rows);
  }

  private static TableSnapshot registered(Table table, Map<String, String> parameters) {
    String metadata = ((BaseTable) table).operations().current().metadataFileLocation();
    return IcebergLab.table(table.location(), metadata, parameters);
  }

  private IcebergSnapshot current(Table table) {
    return lab.open(registered(table, Map.of()), TableVersion.CURRENT);
  }

  private List<List<Object>> read(Table table, String... columns) {
    return lab.rows(current(table), IcebergLab.scan(current(table), List.of(), columns));
  }

  /** Returns a comparison of the scan's first column. */
  private static List<Expression> where(String operator, DataType type, Object value) {
    return List.of(
        new Call(
            operator,
            DataType.BOOLEAN,
            List.of(new ColumnReference(0, type), new Literal(type, value))));
  }

  @ParameterizedTest
  @EnumSource(names = {"ORC", "PARQUET", "AVRO"})
  void conditionsAndCachedColumnsFollowExchangedNames(FileFormat format) throws IOException {
    Table table = create(TWO);
    Path file = write("t", format, TWO, rows(ROWS, i -> List.of(i, -i)), true);
    Map<Integer, ByteBuffer> lowest = Map.of(1, bound(0), 2, bound(-ROWS));
    Map<Integer, ByteBuffer> highest = Map.of(1, bound(ROWS), 2, bound(0));
    Metrics metrics = new Metrics((long) ROWS, null, null, null, null, lowest, highest);
    table.newAppend().appendFile(data(table, file, ROWS).withMetrics(metrics).build()).commit();
    long first = table.currentSnapshot().snapshotId();
    for (int i = 0; i < 3; i++) { // a column is cached when it is read again
      assertThat(read(table, "a")).contains(List.of(5L));
    }
    table.updateSchema().renameColumn("a", "c").commit();
    table.updateSchema().renameColumn("b", "a").commit();
    table.updateSchema().renameColumn("c", "b").moveFirst("a").commit();
    table.manageSnapshots().createBranch("branch", first).commit();

    assertThat(read(table, "a")).isEqualTo(rows(ROWS, i -> List.of((long) -i)));
    TableSnapshot registered = registered(table, Map.of());
    for (TableVersion version :
        List.of(
            TableVersion.CURRENT,
            new TableVersion.Reference("branch"),
            new TableVersion.SnapshotId(first))) {
      IcebergSnapshot snapshot = lab.open(registered, version);
      boolean old = version instanceof TableVersion.SnapshotId;
      long wanted = old ? 6_500 : -6_500;
      assertThat(snapshot.hasCurrentColumnNames()).isEqualTo(!old);
      assertThat(
              lab.rows(snapshot, IcebergLab.scan(snapshot, where("=", DataType.INT, wanted), "a")))
          .contains(List.of(wanted))
          .hasSizeLessThanOrEqualTo(format == FileFormat.AVRO ? ROWS : 1_000);
      assertThat(
              lab.files(
                  snapshot, IcebergLab.scan(snapshot, where("=", DataType.INT, -wanted), "a")))
          .isEmpty();
    }
  }

  private static ByteBuffer bound(int value) {
    return Conversions.toByteBuffer(INT, value);
  }

  @ParameterizedTest
  @EnumSource(names = {"ORC", "PARQUET", "AVRO"})
  void positionsCountFromTheBeginningOfTheFile(FileFormat format) throws IOException {
    Table table =
        new HadoopTables(StorageFixture.hadoop()).create(TWO, "file:" + directory.resolve("t"));
    DataFile data = append(table, format, rows(ROWS, i -> List.of(i, 0)));
    append(table, format, List.of(List.of(ROWS, 0)));
    Schema schema = new Schema(MetadataColumns.DELETE_FILE_PATH, MetadataColumns.DELETE_FILE_POS);
    for (int step : new int[] {3, 7}) {
      int count = (ROWS + step - 1) / step;
      Path file =
          write(
              "t",
              format,
              schema,
              rows(count, i -> List.of(data.location(), (long) i * step)),
              true);
      table
          .newRowDelta()
          .addDeletes(deletes(table, file, count).ofPositionDeletes().build())
          .commit();
    }
    List<List<Object>> left =
        IntStream.rangeClosed(0, ROWS)
            .filter(i -> i == ROWS || (i % 3 != 0 && i % 7 != 0))
            .mapToObj(i -> List.<Object>of((long) i))
            .toList();
    assertThat(read(table, "a")).isEqualTo(left);
    IcebergSnapshot snapshot = current(table);
    List<List<Object>> late =
        lab.rows(snapshot, IcebergLab.scan(snapshot, where(">", DataType.INT, 5_300L), "a"));
    assertThat(late)
        .hasSizeGreaterThan(900)
        .isEqualTo(left.subList(left.size() - late.size(), left.size()));
  }

  @ParameterizedTest
  @EnumSource(names = {"ORC", "PARQUET", "AVRO"})
  void rowsStayDeletedByAColumnThatIsWidenedOrDropped(FileFormat format) throws IOException {
    Schema schema =
        new Schema(optional(1, "a", INT), optional(2, "k", INT), optional(3, "s", STRING));
    IntFunction<String> text = i -> i % 4 == 0 ? null : "a longer text " + i;
    Table table = create(schema);
    append(table, format, rows(ROWS, i -> Arrays.asList(i, i, text.apply(i))));
    Path file =
        write(
            "t",
            format,
            schema.select("k", "s"),
            rows(ROWS / 2, i -> Arrays.asList(2 * i, text.apply(2 * i))),
            true);
    table
        .newRowDelta()
        .addDeletes(deletes(table, file, ROWS / 2).ofEqualityDeletes(3, 2).build())
        .commit();
    table.updateSchema().updateColumn("k", Types.LongType.get()).deleteColumn("s").commit();

    assertThat(read(table, "a")).isEqualTo(rows(ROWS / 2, i -> List.of(2L * i + 1)));
    assertThat(read(table)).isEqualTo(rows(ROWS / 2, i -> List.of(2L * i + 1, 2L * i + 1)));
  }

  @ParameterizedTest
  @EnumSource(names = {"ORC", "PARQUET", "AVRO"})
  void nestedFieldsAreFoundByIdAndGetTheirDefaults(FileFormat format) throws IOException {
    Types.StructType point = Types.StructType.of(optional(11, "x", INT), optional(12, "y", STRING));
    Table table =
        create(
            new Schema(
                optional(1, "l", Types.ListType.ofOptional(10, point)),
                optional(
                    2,
                    "m",
                    Types.MapType.ofOptional(
                        20, 21, INT, Types.StructType.of(optional(22, "v", INT)))),
                optional(3, "n", Types.MapType.ofOptional(30, 31, STRING, Types.FloatType.get())),
                optional(4, "d", Types.DateType.get())));
    int year1000 = -354_285;
    append(
        table,
        format,
        List.of(
            List.of(List.of(List.of(1, "one")), Map.of(2, List.of(3)), Map.of("k", 0.1f), year1000),
            Arrays.asList(null, null, null, null)));
    TableVersion first = new TableVersion.SnapshotId(table.currentSnapshot().snapshotId());
    assertThat(read(table, "d")).contains(List.of((long) year1000));
    table.updateSchema().deleteColumn("l.element.y").renameColumn("l.element.x", "z").commit();
    table
        .updateSchema()
        .addColumn("l", "x", INT)
        .addColumn("l", "y", STRING, Expressions.lit("new"))
        .addColumn("m", "w", INT, Expressions.lit(9))
        .updateColumn("n.value", Types.DoubleType.get())
        .commit();

    assertThat(lab.open(registered(table, Map.of()), first).hasCurrentColumnNames()).isFalse();
    assertThat(read(table))
        .containsExactly(
            List.of(
                List.of(Arrays.asList(1L, null, "new")),
                Map.of(2L, List.of(3L, 9L)),
                Map.of("k", (double) 0.1f),
                (long) year1000),
            Arrays.asList(null, null, null, null));
  }

  @ParameterizedTest
  @EnumSource(names = {"ORC", "PARQUET"})
  void importedFilesNeedANameMappingAndGetPartitionValues(FileFormat format) throws IOException {
    Schema schema =
        new Schema(optional(1, "p", STRING), optional(2, "b", INT), optional(3, "a", INT));
    Table table = create(schema, PartitionSpec.builderFor(schema).identity("p").build());
    Path file = write("t", format, TWO, List.of(List.of(1, 2)), false);
    table.newAppend().appendFile(data(table, file, 1).withPartitionPath("p=x").build()).commit();
    assertThatThrownBy(() -> read(table)).hasMessageContaining("has no field ids");

    String mapping = NameMappingParser.toJson(MappingUtil.create(table.schema()));
    table.updateProperties().set("schema.name-mapping.default", mapping).commit();
    table.updateSchema().renameColumn("a", "renamed").commit();
    IcebergSnapshot snapshot = current(table);
    assertThat(lab.rows(snapshot, IcebergLab.scan(snapshot, where("=", DataType.STRING, "x"))))
        .containsExactly(List.of("x", 2L, 1L));
  }

  @Test
  void typesThatSqlLacksKeepTheirNames() {
    Table table =
        create(
            new Schema(
                optional(1, "U", Types.UnknownType.get()),
                optional(2, "t", Types.ListType.ofOptional(5, Types.VariantType.get())),
                optional(3, "v", Types.VariantType.get())));
    assertThat(current(table).columns())
        .allMatch(column -> column.type() instanceof DataType.UnsupportedType)
        .map(column -> column.name() + " " + column.type().hiveName())
        .containsExactly("u unknown", "t array<variant>", "v variant");
  }

  @Test
  void dataFilesOfOtherDirectoriesAreRefusedUnlessTheSiteAllowsThem() throws IOException {
    Table table = create(TWO);
    Path file = write("t2", FileFormat.ORC, TWO, List.of(List.of(1, 2)), true);
    String other = "file:" + file.getParent();
    table.updateProperties().set("write.data.path", other).commit(); // the metadata is not trusted
    table.newAppend().appendFile(data(table, file, 1).build()).commit();
    assertThatThrownBy(() -> read(table))
        .hasMessageContaining("outside of the table's directories");

    IcebergSnapshot claimed =
        lab.open(registered(table, Map.of("write.data.path", other)), TableVersion.CURRENT);
    assertThatThrownBy(() -> lab.rows(claimed, IcebergLab.scan(claimed, List.of())))
        .hasMessageContaining("outside of the table's directories")
        .hasMessageNotContaining(other);
    IcebergLab site =
        new IcebergLab(
            StorageFixture.hadoop(), StorageConfig.ICEBERG_DIRECTORIES_KEY_NAME, "/x, " + other);
    IcebergSnapshot shared = site.open(registered(table, Map.of()), TableVersion.CURRENT);
    assertThat(site.rows(shared, IcebergLab.scan(shared, List.of()))).hasSize(1);
    assertThatThrownBy(() -> read(table))
        .hasMessageContaining("outside of the table's directories");
  }

  @Test
  void deleteFilesBehindTwoDotsAreRefused() throws IOException {
    Table table = create(TWO);
    append(table, FileFormat.ORC, List.of(List.of(1, 2)));
    Path file = write("t/../other", FileFormat.ORC, TWO, List.of(List.of(1, 2)), true);
    table.newRowDelta().addDeletes(deletes(table, file, 1).ofEqualityDeletes(1).build()).commit();
    assertThatThrownBy(() -> read(table))
        .hasMessageContaining("outside of the table's directories");
  }

  @Test
  void metadataAndManifestsOfOtherDirectoriesAreRefused() throws IOException {
    Table table = create(TWO);
    append(table, FileFormat.ORC, List.of(List.of(1, 2)));
    String metadata =
        registered(table, Map.of()).parameters().get(IcebergTables.METADATA_LOCATION_PARAMETER);
    Path own = Files.createDirectories(directory.resolve("own"));
    assertThatThrownBy(
            () ->
                lab.open(IcebergLab.table("file:" + own, metadata, Map.of()), TableVersion.CURRENT))
        .hasMessageContaining("outside of the table's directories");

    Path copy =
        Files.copy(Path.of(metadata.substring("file:".length())), own.resolve("v.metadata.json"));
    IcebergSnapshot copied =
        lab.open(IcebergLab.table("file:" + own, "file:" + copy, Map.of()), TableVersion.CURRENT);
    assertThatThrownBy(() -> lab.files(copied, IcebergLab.scan(copied, List.of())))
        .hasMessageContaining("outside of the table's directories");
  }

  @Test
  void missingAndChangedFilesAreErrors() throws IOException {
    Table table = create(TWO);
    table.updateProperties().set("write.metadata.compression-codec", "gzip").commit();
    List<Path> written = new ArrayList<>();
    var append = table.newAppend();
    for (int i = 0; i < 40; i++) { // so many that their directory is listed
      written.add(write("t", FileFormat.AVRO, TWO, List.of(List.of(i, i)), true));
      append.appendFile(data(table, written.get(i), 1).build());
    }
    append.commit();
    byte[] content = Files.readAllBytes(written.get(7));
    Files.delete(written.get(7));
    assertThatThrownBy(() -> read(table)).hasMessageContaining("does not exist");
    Files.write(written.get(7), Arrays.copyOf(content, 10));
    assertThatThrownBy(() -> read(table)).hasMessageContaining("has another length");
    Files.write(written.get(7), content);
    assertThat(read(table)).hasSize(40);
  }
}
