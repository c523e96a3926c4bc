package io.nyala.storage.parquet;

import static io.nyala.storage.format.testing.StorageFixture.columns;
import static io.nyala.storage.format.testing.StorageFixture.config;
import static io.nyala.storage.format.testing.StorageFixture.context;
import static io.nyala.storage.format.testing.StorageFixture.drain;
import static io.nyala.storage.format.testing.StorageFixture.hadoop;
import static io.nyala.storage.format.testing.StorageFixture.read;
import static io.nyala.storage.format.testing.StorageFixture.scan;
import static io.nyala.storage.format.testing.StorageFixture.whole;
import static io.nyala.storage.parquet.ParquetFixture.COLUMNS;
import static io.nyala.storage.parquet.ParquetFixture.PARQUET;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.semantics.EvaluationContext;
import io.nyala.semantics.interpret.Interpreter;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.Call;
import io.nyala.spi.expression.Expression.ColumnReference;
import io.nyala.spi.expression.Expression.Form;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.expression.Expression.Special;
import io.nyala.spi.source.BatchSource;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.source.SourceStatistics;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import io.nyala.storage.format.ColumnView;
import io.nyala.storage.format.testing.Rows;
import io.nyala.storage.hdfs.testing.TestMemory;
import io.nyala.storage.source.HdfsBatchSourceFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Conditions spare pages and row groups, never a row that meets them; damage is never a row. */
class ParquetSkippingTest {
  private static final String[] COMPARISONS = {"=", "<", "<=", ">", ">="};

  @TempDir Path directory;

  private static ColumnReference column(int index) {
    return new ColumnReference(index, COLUMNS.get(index).type());
  }

  /** A condition over one column with values that it has. */
  private static Expression condition(List<List<Object>> rows, Random random) {
    int index = random.nextInt(COLUMNS.size());
    ColumnReference column = column(index);
    int kind = random.nextInt(10);
    if (kind == 0) {
      return new Special(Form.IS_NULL, DataType.BOOLEAN, List.of(column));
    }
    if (kind == 1) {
      return new Special(Form.IS_NOT_NULL, DataType.BOOLEAN, List.of(column));
    }
    List<Expression> literals = new ArrayList<>();
    while (literals.size() < 3) {
      Object value = rows.get(random.nextInt(rows.size())).get(index);
      if (value != null) {
        literals.add(new Literal(column.type(), value));
      }
    }
    if (kind == 2) {
      literals.add(0, column);
      Expression in = new Special(Form.IN, DataType.BOOLEAN, literals);
      return random.nextBoolean() ? in : new Special(Form.NOT, DataType.BOOLEAN, List.of(in));
    }
    String comparison = COMPARISONS[random.nextInt(COMPARISONS.length)];
    return new Call(comparison, DataType.BOOLEAN, List.of(column, literals.get(0)));
  }

  /** Returns the first values of the rows that meet a condition. */
  static Set<Object> matching(List<Column> columns, List<List<Object>> rows, Expression condition) {
    List<DataType> types = columns.stream().map(Column::type).toList();
    Vector result =
        Interpreter.evaluate(
            condition,
            Rows.batch(types, rows),
            new EvaluationContext(Instant.EPOCH, ZoneOffset.UTC, "ann", 0));
    ColumnView flags = ColumnView.of(result);
    Set<Object> ids = new HashSet<>();
    for (int row = 0; row < rows.size(); row++) {
      int position = flags.position(row);
      if (!flags.isNull(row)
          && ((io.nyala.spi.vector.LongVector) flags.values()).values()[position] != 0) {
        ids.add(rows.get(row).get(0));
      }
    }
    return ids;
  }

  private long assertNothingIsLost(Path file, List<List<Object>> rows, Random random) {
    long spared = 0;
    for (int i = 0; i < 60; i++) {
      Expression one = condition(rows, random);
      Expression other = condition(rows, random);
      Expression condition =
          switch (random.nextInt(3)) {
            case 0 -> new Special(Form.AND, DataType.BOOLEAN, List.of(one, other));
            case 1 -> new Special(Form.OR, DataType.BOOLEAN, List.of(one, other));
            default -> one;
          };
      List<List<Object>> found =
          read(config(), scan(COLUMNS, Map.of(), condition), whole(file, PARQUET), 1_000);
      Set<Object> missing = matching(COLUMNS, rows, condition);
      found.forEach(row -> missing.remove(row.get(0)));
      assertThat(missing).as(condition.toString()).isEmpty();
      spared += rows.size() - found.size();
    }
    return spared;
  }

  @Test
  @Tag("ci")
  void noRowThatMeetsAConditionIsSkipped() throws IOException, SQLException {
    Random random = new Random(77);
    List<List<Object>> rows = ParquetFixture.rows(3_000, random);
    Path ours = directory.resolve("ours.parquet");
    ParquetFixture.write(
        ours, COLUMNS, rows, Map.of("parquet.block.size", "150000", "parquet.page.size", "3000"));
    assertThat(assertNothingIsLost(ours, rows, random)).isGreaterThan(2_000);
    Path theirs = directory.resolve("duckdb.parquet");
    try (DuckDbRows duckDb = new DuckDbRows()) {
      duckDb.execute(
          "COPY (SELECT * REPLACE (ts::TIMESTAMP AS ts) FROM '%s') TO '%s' (FORMAT parquet, ROW_GROUP_SIZE 1024)"
              .formatted(ours, theirs));
    }
    assertThat(assertNothingIsLost(theirs, rows, random)).isGreaterThan(2_000);
  }

  @Test
  void pagesAndRowGroupsAreSpared() throws IOException {
    List<List<Object>> rows = ParquetFixture.rows(20_000, new Random(2));
    Path file = directory.resolve("ours.parquet");
    ParquetFixture.write(
        file, COLUMNS, rows, Map.of("parquet.block.size", "800000", "parquet.page.size", "20000"));
    Expression one =
        new Call("=", DataType.BOOLEAN, List.of(column(0), new Literal(DataType.BIGINT, 13_000L)));
    ScanSpec scan = scan(COLUMNS, Map.of(), one);
    TestMemory memory = new TestMemory(Long.MAX_VALUE);
    try (BatchSource source =
        new HdfsBatchSourceFactory(hadoop(), config(), Runnable::run)
            .open(scan, whole(file, PARQUET), context(4096, memory))) {
      long found = drain(source).stream().mapToLong(VectorBatch::size).sum();
      SourceStatistics statistics = source.statistics();
      assertThat(found).isBetween(1L, 3_000L);
      assertThat(statistics.rowGroups()).isGreaterThan(1);
      assertThat(statistics.rowGroupsSkipped()).isEqualTo(statistics.rowGroups() - 1);
      assertThat(statistics.physicalBytes()).isLessThan(Files.size(file) / 2);
    }
    assertThat(memory.reservedBytes()).isZero();
    assertThat(memory.peak()).isPositive();
  }

  @Test
  void dictionariesAndBloomFiltersExcludeValuesWithinTheRange() throws IOException {
    List<Column> columns = COLUMNS.subList(0, 1);
    Expression odd =
        new Call("=", DataType.BOOLEAN, List.of(column(0), new Literal(DataType.BIGINT, 7L)));
    for (int distinct : new int[] {10, 5000}) {
      Path file = directory.resolve(distinct + ".parquet");
      ParquetFixture.write(
          file,
          columns,
          LongStream.range(0, 5000).mapToObj(i -> List.<Object>of(i % distinct * 2)).toList(),
          Map.of("parquet.bloom.filter.enabled", String.valueOf(distinct > 10)));
      try (BatchSource source =
          new HdfsBatchSourceFactory(hadoop(), config(), Runnable::run)
              .open(
                  scan(columns, Map.of(), odd),
                  whole(file, PARQUET),
                  context(4096, new TestMemory(1 << 30)))) {
        assertThat(drain(source)).isEmpty();
        assertThat(source.statistics().rowGroupsSkipped()).isEqualTo(1);
      }
    }
  }

  @Test
  void largeRowGroupsAreReadInSections() throws IOException {
    List<Column> columns = columns("n", DataType.BIGINT, "r", DataType.DOUBLE);
    Random random = new Random(5);
    List<List<Object>> rows = new ArrayList<>();
    for (long row = 0; row < 60_000; row++) {
      rows.add(List.of(row, random.nextDouble()));
    }
    Path file = directory.resolve("large.parquet");
    ParquetFixture.write(file, columns, rows, Map.of("parquet.page.size", "20000"));
    ColumnReference number = new ColumnReference(0, DataType.BIGINT);
    Expression condition =
        new Call("<", DataType.BOOLEAN, List.of(number, new Literal(DataType.BIGINT, 50_000L)));
    for (ScanSpec scan : List.of(scan(columns, Map.of()), scan(columns, Map.of(), condition))) {
      TestMemory plenty = new TestMemory(Long.MAX_VALUE);
      TestMemory little = new TestMemory(Long.MAX_VALUE, 1);
      assertThat(read(config(), scan, whole(file, PARQUET), 1000, 1, little))
          .isEqualTo(read(config(), scan, whole(file, PARQUET), 1000, 1, plenty));
      assertThat(little.peak()).isLessThan(plenty.peak() * 3 / 4);
    }
  }

  @Test
  void wideRowsComeInBatchesOfFew() throws IOException {
    List<Column> columns = columns("t", DataType.STRING);
    Random random = new Random(6);
    List<List<Object>> rows = new ArrayList<>();
    for (int row = 0; row < 300; row++) {
      rows.add(List.of(Long.toString(random.nextLong(), 36).repeat(1000)));
    }
    Path file = directory.resolve("wide.parquet");
    ParquetFixture.write(file, columns, rows, Map.of());
    try (BatchSource source =
        new HdfsBatchSourceFactory(hadoop(), config(), Runnable::run)
            .open(
                scan(columns, Map.of()),
                whole(file, PARQUET),
                context(4096, new TestMemory(Long.MAX_VALUE, 64 << 20)))) {
      List<VectorBatch> batches = drain(source);
      assertThat(batches.stream().mapToInt(VectorBatch::size).sum()).isEqualTo(300);
      assertThat(batches).allMatch(batch -> batch.retainedBytes() < 2 << 20);
    }
  }

  /** A byte changed anywhere ends with our own error, and within pages never with other rows. */
  @Test
  void damageIsAnErrorNeverAnotherRow() throws IOException {
    List<List<Object>> rows = ParquetFixture.rows(300, new Random(4));
    List<List<Object>> expected = ParquetFixture.asRead(COLUMNS, rows);
    Random random = new Random(9);
    for (String codec : List.of("UNCOMPRESSED", "ZSTD")) {
      Path file = directory.resolve(codec + ".parquet");
      ParquetFixture.write(file, COLUMNS, rows, Map.of("parquet.compression", codec));
      byte[] whole = Files.readAllBytes(file);
      int errors = 0;
      for (int i = 0; i < 150; i++) {
        byte[] damaged = whole.clone();
        int at = random.nextInt(damaged.length);
        damaged[at] ^= (byte) (1 << random.nextInt(8));
        Files.write(file, damaged);
        try {
          List<List<Object>> found =
              read(config(), scan(COLUMNS, Map.of()), whole(file, PARQUET), 4096);
          if (at < damaged.length / 2) {
            assertThat(found).as("byte " + at + " of " + codec).isEqualTo(expected);
          }
        } catch (NyalaException e) {
          assertThat(e.code()).isNotEqualTo(ErrorCode.INTERNAL_ERROR);
          errors++;
        }
      }
      assertThat(errors).isGreaterThan(75);
    }
  }

  @Test
  void aFileCutOffIsAnError() throws IOException {
    Path file = directory.resolve("cut.parquet");
    ParquetFixture.write(file, COLUMNS, ParquetFixture.rows(500, new Random(1)), Map.of());
    byte[] whole = Files.readAllBytes(file);
    Files.write(file, java.util.Arrays.copyOf(whole, whole.length - 9));
    assertThatThrownBy(() -> read(config(), scan(COLUMNS, Map.of()), whole(file, PARQUET), 4096))
        .isInstanceOfSatisfying(
            NyalaException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.CORRUPT_FILE));
  }
}
