package io.nyala.storage;

import static io.nyala.storage.format.testing.StorageFixture.columns;
import static io.nyala.storage.format.testing.StorageFixture.config;
import static io.nyala.storage.format.testing.StorageFixture.context;
import static io.nyala.storage.format.testing.StorageFixture.drain;
import static io.nyala.storage.format.testing.StorageFixture.hadoop;
import static io.nyala.storage.format.testing.StorageFixture.scan;
import static io.nyala.storage.format.testing.StorageFixture.whole;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.Call;
import io.nyala.spi.expression.Expression.ColumnReference;
import io.nyala.spi.expression.Expression.Form;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.expression.Expression.Special;
import io.nyala.spi.source.BatchSource;
import io.nyala.spi.source.SourceStatistics;
import io.nyala.spi.source.WriteSpec;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.VectorBatch;
import io.nyala.storage.format.ColumnView;
import io.nyala.storage.format.FileWriter;
import io.nyala.storage.format.testing.Rows;
import io.nyala.storage.hdfs.testing.TestMemory;
import io.nyala.storage.metastore.model.StorageFormats;
import io.nyala.storage.orc.OrcFileWriter;
import io.nyala.storage.parquet.ParquetTableWriter;
import io.nyala.storage.source.HdfsBatchSourceFactory;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.parquet.format.ColumnMetaData;
import org.apache.parquet.format.FileMetaData;
import org.apache.parquet.format.RowGroup;
import org.apache.parquet.format.Util;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Table properties ask for Bloom filters, and these spare row groups whose smallest and largest
 * values tell nothing.
 */
class BloomFilterTest {
  private static final List<Column> COLUMNS =
      columns("id", DataType.BIGINT, "name", DataType.STRING);
  private static final int ROWS = 20_000;
  private static final int ODD = 555_555;
  private static final Map<String, String> PARQUET_FILTERS =
      Map.of(
          "parquet.enable.dictionary", "false",
          "parquet.block.size", "50000",
          "parquet.bloom.filter.enabled#id", "true",
          "parquet.bloom.filter.enabled#name", "true",
          "parquet.bloom.filter.expected.ndv#id", "20000",
          "parquet.bloom.filter.expected.ndv#name", "20000");

  @TempDir Path directory;

  /** Even numbers in no order, also as text. */
  private static List<List<Object>> rows() {
    Random random = new Random(3);
    List<List<Object>> rows = new ArrayList<>();
    for (int row = 0; row < ROWS; row++) {
      long id = 2L * random.nextInt(500_000);
      rows.add(List.of(id, "n" + id));
    }
    return rows;
  }

  private Path write(StorageFormat format, Map<String, String> properties) throws IOException {
    String home = directory.toUri().toString();
    WriteSpec write =
        WriteSpec.ofUnpartitioned(
            new TableName("db", "t"), home, home, format, COLUMNS, properties);
    Path file = directory.resolve(format.kind() + "-" + properties.size());
    var path = new org.apache.hadoop.fs.Path(file.toUri());
    FileSystem files = FileSystem.getLocal(hadoop()).getRaw();
    FileWriter writer =
        format.kind() == StorageFormat.Kind.ORC
            ? OrcFileWriter.create(files, hadoop(), config(), write, path)
            : ParquetTableWriter.create(files, config(), write, path);
    List<DataType> types = COLUMNS.stream().map(Column::type).toList();
    List<List<Object>> rows = rows();
    for (int from = 0; from < ROWS; from += 1_000) {
      VectorBatch batch = Rows.batch(types, rows.subList(from, from + 1_000));
      writer.write(
          batch.columns().stream().map(ColumnView::of).toArray(ColumnView[]::new),
          IntStream.range(0, batch.size()).toArray(),
          batch.size());
    }
    writer.finish();
    return file;
  }

  private static SourceStatistics read(Path file, StorageFormat format, Expression condition) {
    try (BatchSource source =
        new HdfsBatchSourceFactory(hadoop(), config(), Runnable::run)
            .open(
                scan(COLUMNS, Map.of(), condition),
                whole(file, format),
                context(1000, new TestMemory(1 << 30)))) {
      drain(source);
      return source.statistics();
    }
  }

  private static Expression is(int column, Object value) {
    DataType type = COLUMNS.get(column).type();
    return new Call(
        "=",
        DataType.BOOLEAN,
        List.of(new ColumnReference(column, type), new Literal(type, value)));
  }

  private static Expression isOneOf(Object... values) {
    List<Expression> arguments = new ArrayList<>();
    arguments.add(new ColumnReference(0, DataType.BIGINT));
    for (Object value : values) {
      arguments.add(new Literal(DataType.BIGINT, value));
    }
    return new Special(Form.IN, DataType.BOOLEAN, arguments);
  }

  private void assertSpares(
      StorageFormat format, Map<String, String> plain, Map<String, String> filtered)
      throws IOException {
    Path without = write(format, plain);
    Path with = write(format, filtered);
    List<Expression> conditions =
        List.of(is(0, (long) ODD), is(1, "n" + ODD), isOneOf((long) ODD, ODD + 2L));
    for (Expression absent : conditions) {
      SourceStatistics all = read(without, format, absent);
      assertThat(all.rowGroups()).isGreaterThan(4);
      assertThat(all.rowGroupsSkipped()).isZero();
      SourceStatistics few = read(with, format, absent);
      assertThat(few.rowGroupsSkipped()).isGreaterThan(few.rowGroups() / 2);
    }
    for (List<Object> row : rows().subList(0, 50)) {
      assertThat(read(with, format, is(0, row.get(0))).rows()).isPositive();
      assertThat(read(with, format, is(1, row.get(1))).rows()).isPositive();
    }
  }

  @Test
  @Tag("ci")
  void ofOrc() throws IOException {
    assertSpares(
        StorageFormats.orc(Map.of()),
        Map.of("orc.row.index.stride", "1000"),
        Map.of("orc.row.index.stride", "1000", "orc.bloom.filter.columns", "id,name"));
  }

  /** Without dictionaries, which would tell the same. */
  @Test
  @Tag("ci")
  void ofParquet() throws IOException {
    assertSpares(
        StorageFormats.parquet(Map.of()),
        Map.of("parquet.enable.dictionary", "false", "parquet.block.size", "50000"),
        PARQUET_FILTERS);
  }

  @Test
  void anInvalidNumberOfDistinctValuesIsNamedAsSuch() {
    Map<String, String> properties = Map.of("parquet.bloom.filter.expected.ndv#id", "many");
    assertThatThrownBy(() -> write(StorageFormats.parquet(Map.of()), properties))
        .hasMessageContaining("'many', but must be a positive number of distinct values");
  }

  /** The footer can hold the length of the filter's bits alone, or that of header and bits. */
  @Test
  void parquetFiltersWhoseNotedLengthLacksTheHeaderLoseNoRow() throws IOException {
    StorageFormat format = StorageFormats.parquet(Map.of());
    Map<String, String> shortFilter =
        Map.of(
            "parquet.enable.dictionary", "false",
            "parquet.bloom.filter.enabled#id", "true",
            "parquet.bloom.filter.expected.ndv#id", "1");
    Path file = write(format, shortFilter);
    byte[] bytes = Files.readAllBytes(file);
    ByteBuffer buffer = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    int footer = bytes.length - 8 - buffer.getInt(bytes.length - 8);
    FileMetaData metadata =
        Util.readFileMetaData(new ByteArrayInputStream(bytes, footer, bytes.length - 8 - footer));
    for (RowGroup group : metadata.getRow_groups()) {
      ColumnMetaData column = group.getColumns().get(0).getMeta_data();
      int offset = (int) column.getBloom_filter_offset();
      int length = column.getBloom_filter_length();
      column.setBloom_filter_length(
          Util.readBloomFilterHeader(new ByteArrayInputStream(bytes, offset, length))
              .getNumBytes());
    }
    ByteArrayOutputStream edited = new ByteArrayOutputStream();
    edited.write(bytes, 0, footer);
    Util.writeFileMetaData(metadata, edited);
    int length = edited.size() - footer;
    edited.write(ByteBuffer.allocate(4).order(ByteOrder.LITTLE_ENDIAN).putInt(length).array());
    edited.write(bytes, bytes.length - 4, 4);
    Files.write(file, edited.toByteArray());
    for (List<Object> row : rows().subList(0, 20)) {
      assertThat(read(file, format, is(0, row.get(0))).rows()).isPositive();
    }
  }
}
