package io.nyala.storage.orc;

import static io.nyala.storage.format.testing.StorageFixture.columns;
import static io.nyala.storage.format.testing.StorageFixture.config;
import static io.nyala.storage.format.testing.StorageFixture.context;
import static io.nyala.storage.format.testing.StorageFixture.drain;
import static io.nyala.storage.format.testing.StorageFixture.hadoop;
import static io.nyala.storage.format.testing.StorageFixture.numbered;
import static io.nyala.storage.format.testing.StorageFixture.read;
import static io.nyala.storage.format.testing.StorageFixture.scan;
import static io.nyala.storage.format.testing.StorageFixture.split;
import static io.nyala.storage.format.testing.StorageFixture.whole;
import static java.util.Arrays.asList;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.StorageFormat;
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
import io.nyala.spi.source.Split;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.VectorBatch;
import io.nyala.storage.format.FileFormat;
import io.nyala.storage.hdfs.testing.TestMemory;
import io.nyala.storage.source.HdfsBatchSourceFactory;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TimeZone;
import org.apache.hadoop.hive.common.type.HiveDecimal;
import org.apache.hadoop.hive.ql.exec.vector.BytesColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.DecimalColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.LongColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.VectorizedRowBatch;
import org.apache.orc.OrcFile;
import org.apache.orc.TypeDescription;
import org.apache.orc.Writer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("ci")
class LibraryOrcReaderTest {
  private static final StorageFormat ORC = FileFormat.ORC.toStorageFormat(Map.of());
  private static final DataType.DecimalType MONEY = new DataType.DecimalType(12, 2);
  private static final List<Column> COLUMNS =
      columns("id", DataType.BIGINT, "name", DataType.STRING, "day", DataType.DATE, "price", MONEY);

  @TempDir Path directory;

  /**
   * 50,000 rows in row groups of 1,000 and small stripes; id ascends, day is id / 100, price is id
   * / 10.
   */
  private Path file(String... names) throws IOException {
    Path path = directory.resolve("f.orc");
    TypeDescription schema =
        TypeDescription.createStruct()
            .addField(names[0], TypeDescription.createLong())
            .addField(names[1], TypeDescription.createString())
            .addField(names[2], TypeDescription.createDate())
            .addField(names[3], TypeDescription.createDecimal().withPrecision(12).withScale(2));
    OrcFile.WriterOptions options =
        OrcFile.writerOptions(hadoop())
            .setSchema(schema)
            .rowIndexStride(1000)
            .stripeSize(100_000)
            .overwrite(true);
    try (Writer writer =
        OrcFile.createWriter(new org.apache.hadoop.fs.Path(path.toUri()), options)) {
      VectorizedRowBatch batch = schema.createRowBatch(1000);
      for (int row = 0; row < 50_000; row++) {
        int at = batch.size++;
        ((LongColumnVector) batch.cols[0]).vector[at] = row;
        ((BytesColumnVector) batch.cols[1])
            .setVal(at, ("name" + row % 7).getBytes(StandardCharsets.UTF_8));
        ((LongColumnVector) batch.cols[2]).vector[at] = row / 100;
        ((DecimalColumnVector) batch.cols[3])
            .set(at, HiveDecimal.create(BigDecimal.valueOf(row * 10L, 2)));
        if (batch.size == batch.getMaxSize()) {
          writer.addRowBatch(batch);
          batch.reset();
        }
      }
    }
    return path;
  }

  private Path file() throws IOException {
    return file("id", "name", "day", "price");
  }

  private static Expression reference(int index) {
    return new ColumnReference(index, COLUMNS.get(index).type());
  }

  private static Expression compare(int column, String operator, Object value) {
    return new Call(
        operator,
        DataType.BOOLEAN,
        List.of(reference(column), new Literal(COLUMNS.get(column).type(), value)));
  }

  private static SourceStatistics statistics(Path file, Expression... pushed) {
    return statistics(
        new HdfsBatchSourceFactory(hadoop(), config(), Runnable::run), whole(file, ORC), pushed);
  }

  private static SourceStatistics statistics(
      HdfsBatchSourceFactory factory, Split split, Expression... pushed) {
    ScanSpec scan = scan(COLUMNS, Map.of(), pushed);
    try (BatchSource source = factory.open(scan, split, context(1024, new TestMemory(1 << 30)))) {
      long rows = drain(source).stream().mapToLong(VectorBatch::size).sum();
      SourceStatistics statistics = source.statistics();
      assertThat(statistics.rows()).isEqualTo(rows);
      return statistics;
    }
  }

  @Test
  void columnsThatAreReadAgainAndAgainAreNotReadAnyMore() throws IOException {
    HdfsBatchSourceFactory factory = new HdfsBatchSourceFactory(hadoop(), config(), Runnable::run);
    Split split = numbered(whole(file(), ORC));
    assertThat(statistics(factory, split).physicalBytes()).isPositive();
    assertThat(statistics(factory, split).physicalBytes()).isPositive();
    assertThat(statistics(factory, split))
        .matches(last -> last.physicalBytes() == 0 && last.cachedBytes() > 0);
    // nor are the row indexes of what is there
    assertThat(statistics(factory, split, compare(0, "=", 1500L)))
        .matches(last -> last.physicalBytes() == 0 && last.rowGroupsSkipped() > 0);
  }

  @Test
  void ofStripesWithoutWantedRowsNothingIsRead() throws IOException {
    Path file = file();
    long all = statistics(file).physicalBytes();
    assertThat(statistics(file, compare(0, "<", 0L)))
        .matches(none -> none.physicalBytes() == 0 && none.rowGroupsSkipped() == 50);
    assertThat(statistics(file, compare(0, "<", 1000L)).physicalBytes()).isBetween(1L, all / 4);
    assertThat(statistics(file, compare(0, ">=", 49_000L)).rows()).isEqualTo(1000);
    assertThat(statistics(file, compare(0, ">=", 0L)).physicalBytes()).isEqualTo(all);
  }

  @Test
  void everyRowIsReadOnceOverAllSplits() throws IOException {
    Path file = file();
    List<Object> ids = new ArrayList<>();
    long length = Files.size(file);
    for (long start = 0; start < length; start += length / 5 + 1) {
      long size = Math.min(length / 5 + 1, length - start);
      read(config(), scan(COLUMNS, Map.of()), split(file, ORC, start, size), 777)
          .forEach(row -> ids.add(row.get(0)));
    }
    assertThat(ids).hasSize(50_000).doesNotHaveDuplicates();
    assertThat(read(config(), scan(COLUMNS, Map.of()), whole(file, ORC), 4096).get(49_999))
        .isEqualTo(asList(49_999L, "name5", 499L, new BigDecimal("4999.90")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTC", "America/Los_Angeles", "Asia/Tokyo"})
  void statisticsSpareRowGroups(String zone) throws IOException {
    TimeZone before = TimeZone.getDefault();
    TimeZone.setDefault(TimeZone.getTimeZone(zone));
    try {
      Path file = file();
      assertThat(statistics(file))
          .matches(s -> s.rowGroups() == 50 && s.rowGroupsSkipped() == 0 && s.rows() == 50_000);
      assertThat(statistics(file, compare(0, "=", 1500L)).rows()).isEqualTo(1000);
      assertThat(statistics(file, compare(0, "=", 1500L)).rowGroupsSkipped()).isEqualTo(49);
      assertThat(statistics(file, compare(0, "<", 1000L)).rows()).isEqualTo(1000);
      assertThat(statistics(file, compare(0, ">=", 49_000L)).rows()).isEqualTo(1000);
      assertThat(statistics(file, compare(2, "=", 10L)).rows()).isEqualTo(1000);
      assertThat(statistics(file, compare(2, "=", 9L)).rows()).isEqualTo(1000);
      assertThat(statistics(file, compare(2, ">", 489L)).rows()).isEqualTo(1000);
      assertThat(statistics(file, compare(3, "<=", new BigDecimal("99.90"))).rows())
          .isEqualTo(1000);
      assertThat(statistics(file, compare(1, "=", "zzz")).rows()).isZero();
      assertThat(statistics(file, compare(1, "=", "name3")).rows()).isEqualTo(50_000);
      Expression in =
          new Special(
              Form.IN,
              DataType.BOOLEAN,
              List.of(
                  reference(0),
                  new Literal(DataType.BIGINT, 5L),
                  new Literal(DataType.BIGINT, 49_999L)));
      assertThat(statistics(file, in).rows()).isEqualTo(2000);
      assertThat(
              statistics(file, new Special(Form.IS_NULL, DataType.BOOLEAN, List.of(reference(1))))
                  .rows())
          .isZero();
      Expression unknown =
          new Call(
              "like", DataType.BOOLEAN, List.of(reference(1), new Literal(DataType.STRING, "x%")));
      Expression or = new Special(Form.OR, DataType.BOOLEAN, List.of(compare(0, "=", 1L), unknown));
      assertThat(statistics(file, or).rows()).isEqualTo(50_000);
      Expression and =
          new Special(Form.AND, DataType.BOOLEAN, List.of(compare(0, "=", 1L), unknown));
      assertThat(statistics(file, and).rows()).isEqualTo(1000);
    } finally {
      TimeZone.setDefault(before);
    }
  }

  @Test
  void columnsAreFoundByNameAndMissingOnesAreNull() throws IOException {
    Path file = file("ID", "name", "day", "price");
    List<Column> other = columns("price", MONEY, "added", DataType.STRING, "id", DataType.BIGINT);
    Map<String, String> byName = Map.of("orc.force.positional.evolution", "false");
    assertThat(read(config(), scan(other, byName), whole(file, ORC), 4096).get(7))
        .isEqualTo(asList(new BigDecimal("0.70"), null, 7L));
  }

  @Test
  void renamedColumnsKeepTheirValuesAndAddedOnesAreNull() throws IOException {
    Path file = file("id", "name", "day", "price");
    List<Column> renamed =
        columns(
            "price",
            DataType.BIGINT,
            "id",
            DataType.STRING,
            "since",
            DataType.DATE,
            "cost",
            MONEY,
            "added",
            DataType.STRING);
    assertThat(read(config(), scan(renamed, Map.of()), whole(file, ORC), 4096).get(12))
        .isEqualTo(asList(12L, "name5", 0L, new BigDecimal("1.20"), null));
  }

  @Test
  void numbersReadAsTextOutliveTheirBatch() throws IOException {
    Path file = file();
    List<Column> text = columns("id", DataType.STRING, "name", DataType.STRING);
    List<List<Object>> rows = read(config(), scan(text, Map.of()), whole(file, ORC), 7);
    assertThat(rows).hasSize(50_000);
    for (int i = 0; i < rows.size(); i++) {
      assertThat(rows.get(i)).isEqualTo(asList(Integer.toString(i), "name" + i % 7));
    }
  }

  @Test
  void columnsWithoutNamesAreFoundByPosition() throws IOException {
    Path file = file("_col0", "_col1", "_col2", "_col3");
    assertThat(read(config(), scan(COLUMNS, Map.of()), whole(file, ORC), 4096).get(12))
        .isEqualTo(asList(12L, "name5", 0L, new BigDecimal("1.20")));
  }

  @Test
  void typesMayWiden() throws IOException {
    Path file = file();
    List<Column> wider =
        columns(
            "id",
            DataType.DOUBLE,
            "name",
            new DataType.VarcharType(4),
            "day",
            DataType.DATE,
            "price",
            new DataType.DecimalType(30, 4));
    assertThat(read(config(), scan(wider, Map.of()), whole(file, ORC), 4096).get(3))
        .isEqualTo(asList(3.0, "name", 0L, new BigDecimal("0.3000")));
  }

  /** The file's statistics know the texts as they were written. */
  @Test
  void textsThatAreCutToTheirColumnAreFound() throws IOException {
    DataType varchar = new DataType.VarcharType(4);
    List<Column> cut = columns("id", DataType.BIGINT, "name", varchar);
    Split file = whole(file(), ORC);
    Map<String, Integer> read = Map.of("name", 50_000, "nam", 0);
    for (Map.Entry<String, Integer> rows : read.entrySet()) {
      Expression wanted =
          new Call(
              "=",
              DataType.BOOLEAN,
              List.of(new ColumnReference(1, varchar), new Literal(varchar, rows.getKey())));
      assertThat(read(config(), scan(cut, Map.of(), wanted), file, 4096)).hasSize(rows.getValue());
    }
  }

  @Test
  void aReplacedOrRemovedFileIsStaleAndGarbageIsNamed() throws IOException {
    Path file = file();
    var split = whole(file, ORC);
    Files.writeString(file, "no ORC at all");
    assertCode(ErrorCode.STALE_SNAPSHOT, () -> read(config(), scan(COLUMNS, Map.of()), split, 10));
    assertThatThrownBy(() -> read(config(), scan(COLUMNS, Map.of()), whole(file, ORC), 10))
        .hasMessageContaining("f.orc");
    Files.delete(file);
    assertCode(ErrorCode.STALE_SNAPSHOT, () -> read(config(), scan(COLUMNS, Map.of()), split, 10));
  }

  @Test
  void memoryThatIsRefusedIsAnError() throws IOException {
    Path file = file();
    try (BatchSource source =
        new HdfsBatchSourceFactory(hadoop(), config(), Runnable::run)
            .open(scan(COLUMNS, Map.of()), whole(file, ORC), context(1024, new TestMemory(1000)))) {
      assertCode(ErrorCode.MEMORY_LIMIT, source::poll);
    }
  }

  private static void assertCode(
      ErrorCode code, org.assertj.core.api.ThrowableAssert.ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(NyalaException.class, e -> assertThat(e.code()).isEqualTo(code));
  }
}
