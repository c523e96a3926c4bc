package io.nyala.storage.orc;

import static io.nyala.storage.format.testing.StorageFixture.columns;
import static io.nyala.storage.format.testing.StorageFixture.config;
import static io.nyala.storage.format.testing.StorageFixture.hadoop;
import static io.nyala.storage.format.testing.StorageFixture.numbered;
import static io.nyala.storage.format.testing.StorageFixture.read;
import static io.nyala.storage.format.testing.StorageFixture.scan;
import static io.nyala.storage.format.testing.StorageFixture.split;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.ColumnReference;
import io.nyala.spi.expression.Expression.Form;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.expression.Expression.Special;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.source.WriteSpec;
import io.nyala.spi.type.DataType;
import io.nyala.storage.config.StorageConfig;
import io.nyala.storage.format.ColumnView;
import io.nyala.storage.format.FileFormat;
import io.nyala.storage.format.testing.Rows;
import io.nyala.storage.source.HdfsBatchSourceFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.hadoop.fs.FileSystem;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Scans of which our decoders know some columns only, as a table changed the types of others, give
 * what orc-core gives of all.
 */
class MixedColumnsTest {
  private static final StorageFormat ORC = FileFormat.ORC.toStorageFormat(Map.of());
  private static final StorageConfig OWN = config("nyala.storage.orc.decoders", "true");
  private static final StorageConfig LIBRARY = config("nyala.storage.orc.decoders", "false");
  private static final int ROWS = 20_000;

  private static final DataType PAIR =
      new DataType.StructType(
          List.of(
              new DataType.StructType.Field("n", DataType.BIGINT),
              new DataType.StructType.Field("t", DataType.STRING)));

  private static final List<Column> COLUMNS =
      columns(
          "id", DataType.BIGINT,
          "list", new DataType.ArrayType(DataType.BIGINT),
          "name", DataType.STRING,
          "pair", PAIR,
          "nr", DataType.INT);

  /** The same file in a table two of whose columns were changed. */
  private static final List<Column> CHANGED =
      columns(
          "id", DataType.BIGINT,
          "list", new DataType.ArrayType(DataType.STRING),
          "name", DataType.STRING,
          "pair", PAIR,
          "nr", DataType.STRING);

  @TempDir Path directory;
  private Path file;

  private static List<Object> row(int row) {
    List<Object> list = new ArrayList<>();
    for (long i = 0; i < row % 4; i++) {
      list.add(row * i);
    }
    List<Object> values = new ArrayList<>();
    values.add((long) row);
    values.add(row % 11 == 0 ? null : list);
    values.add(row % 7 == 0 ? null : "name" + row);
    values.add(List.of((long) -row, "t" + row % 100));
    values.add((long) row % 1000);
    return values;
  }

  @BeforeEach
  void write() throws IOException {
    String home = directory.toUri().toString();
    WriteSpec write =
        WriteSpec.ofUnpartitioned(
            new TableName("db", "t"),
            home,
            home,
            ORC,
            COLUMNS,
            Map.of("orc.row.index.stride", "1000", "orc.stripe.size", "100000"));
    file = directory.resolve("f.orc");
    OrcFileWriter writer =
        OrcFileWriter.create(
            FileSystem.getLocal(hadoop()).getRaw(),
            hadoop(),
            config(),
            write,
            new org.apache.hadoop.fs.Path(file.toUri()));
    List<DataType> types = COLUMNS.stream().map(Column::type).toList();
    for (int from = 0; from < ROWS; from += 1_000) {
      List<List<Object>> rows =
          IntStream.range(from, from + 1_000).mapToObj(MixedColumnsTest::row).toList();
      writer.write(
          Rows.batch(types, rows).columns().stream().map(ColumnView::of).toArray(ColumnView[]::new),
          IntStream.range(0, 1_000).toArray(),
          1_000);
    }
    writer.finish();
  }

  private static Expression idIn(long... ids) {
    List<Expression> arguments = new ArrayList<>();
    arguments.add(new ColumnReference(0, DataType.BIGINT));
    for (long id : ids) {
      arguments.add(new Literal(DataType.BIGINT, id));
    }
    return new Special(Form.IN, DataType.BOOLEAN, arguments);
  }

  @ParameterizedTest
  @ValueSource(ints = {7, 700, 4096})
  @Tag("ci")
  void givesWhatTheLibraryGives(int batchSize) {
    long length = file.toFile().length();
    for (List<Column> columns : List.of(COLUMNS, CHANGED)) {
      for (ScanSpec scan :
          List.of(
              scan(columns, Map.of()),
              scan(columns, Map.of(), idIn(10, 5_500, 7_001, 19_999)),
              scan(columns, Map.of(), idIn(12_345)))) {
        long rows = 0;
        for (long start = 0; start < length; start += length / 3 + 1) {
          var part = split(file, ORC, start, Math.min(length / 3 + 1, length - start));
          List<List<Object>> found = read(OWN, scan, part, batchSize);
          assertThat(found).isEqualTo(read(LIBRARY, scan, part, batchSize));
          rows += found.size();
        }
        assertThat(rows).isEqualTo(scan.pushedConditions().isEmpty() ? ROWS : rows).isPositive();
      }
    }
  }

  @Test
  void keptColumnsStandBesideThem() {
    HdfsBatchSourceFactory factory = new HdfsBatchSourceFactory(hadoop(), OWN, Runnable::run);
    var whole = numbered(split(file, ORC, 0, file.toFile().length()));
    for (List<Column> columns : List.of(COLUMNS, CHANGED)) {
      List<List<Object>> expected = read(LIBRARY, scan(columns, Map.of()), whole, 4096);
      for (int pass = 0; pass < 4; pass++) {
        assertThat(read(factory, scan(columns, Map.of()), whole, 4096, 1)).isEqualTo(expected);
      }
    }
  }
}
