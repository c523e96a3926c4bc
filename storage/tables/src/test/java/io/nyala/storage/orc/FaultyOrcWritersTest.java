package io.nyala.storage.orc;

import static io.nyala.storage.format.testing.StorageFixture.columns;
import static io.nyala.storage.format.testing.StorageFixture.config;
import static io.nyala.storage.format.testing.StorageFixture.hadoop;
import static io.nyala.storage.format.testing.StorageFixture.read;
import static io.nyala.storage.format.testing.StorageFixture.scan;
import static io.nyala.storage.format.testing.StorageFixture.whole;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.Call;
import io.nyala.spi.expression.Expression.ColumnReference;
import io.nyala.spi.expression.Expression.Form;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.expression.Expression.Special;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TimestampValue;
import io.nyala.storage.config.StorageConfig;
import io.nyala.storage.format.FileFormat;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.hadoop.hive.common.type.HiveDecimal;
import org.apache.hadoop.hive.ql.exec.vector.BytesColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.DateColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.DecimalColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.DoubleColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.LongColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.TimestampColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.VectorizedRowBatch;
import org.apache.orc.CompressionKind;
import org.apache.orc.OrcFile;
import org.apache.orc.OrcFile.WriterOptions;
import org.apache.orc.OrcProto;
import org.apache.orc.OrcProto.ColumnStatistics;
import org.apache.orc.OrcProto.Stream.Kind;
import org.apache.orc.TypeDescription;
import org.apache.orc.Writer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Rows are found in files whose writers left out or got wrong what readers skip rows by. */
class FaultyOrcWritersTest {
  private static final StorageFormat ORC = FileFormat.ORC.toStorageFormat(Map.of());
  private static final DataType.DecimalType MONEY = new DataType.DecimalType(10, 2);
  private static final List<Column> COLUMNS =
      columns(
          "id", DataType.BIGINT,
          "name", DataType.STRING,
          "weight", DataType.DOUBLE,
          "price", MONEY,
          "day", DataType.DATE);
  private static final int ROWS = 3_000;
  private static final int WANTED = 1_500;

  @TempDir Path directory;

  /** What writers do. */
  @SuppressWarnings("ImmutableEnumChecker") // the functions keep nothing
  private enum Fault {
    NONE(file -> {}),
    WITHOUT_INDEX(options -> options.buildIndex(false), file -> {}),
    WITHOUT_ROW_GROUPS(options -> options.rowIndexStride(0), file -> {}),
    EMPTY_STATISTICS(
        file ->
            file.statistics(
                s -> ColumnStatistics.newBuilder().setNumberOfValues(0).setHasNull(false).build())),
    ABSENT_STATISTICS(file -> file.statistics(s -> ColumnStatistics.getDefaultInstance())),
    ABSENT_STRIPE_STATISTICS(file -> file.metadata.clearStripeStats()),
    HIVE_8732(
        file -> {
          file.postScript.setWriterVersion(0);
          file.merged(s -> s.toBuilder().mergeFrom(lowMaxima()).build());
        }),
    ORC_415(file -> file.statistics(s -> s.toBuilder().setHasNull(false).build())),
    ORC_569(
        file ->
            file.rowGroups(
                entry ->
                    entry.getPositionsList().stream().allMatch(position -> position == 0)
                        ? entry.toBuilder().clearPositions().build()
                        : entry)),
    ORC_1024(
        options -> options.bloomFilterColumns("id,name,price"),
        file -> {
          file.footer.setWriter(1).clearSoftwareVersion();
          file.postScript.setWriterVersion(6);
          file.streams(Kind.BLOOM_FILTER_UTF8, FaultyOrcWritersTest::emptied);
        }),
    CUDF(file -> file.statistics(FaultyOrcWritersTest::withoutBounds)),
    TRINO(
        file ->
            file.statistics(
                s -> {
                  ColumnStatistics.Builder one = s.toBuilder();
                  if (one.hasStringStatistics()) {
                    one.getStringStatisticsBuilder().clearMinimum();
                  }
                  return one.build();
                }));

    private final Consumer<WriterOptions> options;
    private final Consumer<EditedOrcFile> edit;

    Fault(Consumer<EditedOrcFile> edit) {
      this(options -> {}, edit);
    }

    Fault(Consumer<WriterOptions> options, Consumer<EditedOrcFile> edit) {
      this.options = options;
      this.edit = edit;
    }
  }

  private static ColumnStatistics lowMaxima() {
    ColumnStatistics.Builder low = ColumnStatistics.newBuilder();
    low.getIntStatisticsBuilder().setMaximum(3);
    return low.buildPartial();
  }

  private static ColumnStatistics withoutBounds(ColumnStatistics statistics) {
    ColumnStatistics.Builder one = statistics.toBuilder();
    if (one.hasIntStatistics()) {
      one.getIntStatisticsBuilder().clearMinimum().clearMaximum();
    } else if (one.hasDoubleStatistics()) {
      one.getDoubleStatisticsBuilder().clearMinimum().clearMaximum();
    } else if (one.hasDecimalStatistics()) {
      one.getDecimalStatisticsBuilder().clearMinimum().clearMaximum();
    } else if (one.hasDateStatistics()) {
      one.getDateStatisticsBuilder().clearMinimum().clearMaximum();
    } else if (one.hasStringStatistics()) {
      one.getStringStatisticsBuilder().clearMinimum().clearMaximum();
    }
    return one.build();
  }

  private static byte[] emptied(byte[] filters) {
    OrcProto.BloomFilterIndex.Builder index =
        EditedOrcFile.parse(OrcProto.BloomFilterIndex.parser(), filters).toBuilder();
    for (OrcProto.BloomFilter.Builder filter : index.getBloomFilterBuilderList()) {
      filter.setUtf8Bitset(
          com.google.protobuf.ByteString.copyFrom(new byte[filter.getUtf8Bitset().size()]));
    }
    return index.build().toByteArray();
  }

  /** Each row group has rows without any value; the second one has the wanted row. */
  private Path file(Fault fault) throws IOException {
    Path path = directory.resolve("f.orc");
    TypeDescription schema =
        TypeDescription.fromString(
            "struct<id:bigint,name:string,weight:double,price:decimal(10,2),day:date>");
    WriterOptions options =
        OrcFile.writerOptions(hadoop())
            .setSchema(schema)
            .rowIndexStride(1_000)
            .compress(CompressionKind.NONE)
            .overwrite(true);
    fault.options.accept(options);
    try (Writer writer =
        OrcFile.createWriter(new org.apache.hadoop.fs.Path(path.toUri()), options)) {
      VectorizedRowBatch batch = schema.createRowBatch(ROWS);
      for (int row = 0; row < ROWS; row++) {
        ((LongColumnVector) batch.cols[0]).vector[row] = row;
        ((BytesColumnVector) batch.cols[1]).setVal(row, utf8("name" + (10_000 + row)));
        ((DoubleColumnVector) batch.cols[2]).vector[row] = row / 4.0;
        ((DecimalColumnVector) batch.cols[3]).set(row, HiveDecimal.create(row));
        ((LongColumnVector) batch.cols[4]).vector[row] = row;
        for (int column = 0; row % 100 == 50 && column < batch.cols.length; column++) {
          batch.cols[column].noNulls = false;
          batch.cols[column].isNull[row] = true;
        }
      }
      batch.size = ROWS;
      writer.addRowBatch(batch);
    }
    EditedOrcFile.edit(path, fault.edit);
    return path;
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static Expression compare(int column, String operator, Object value) {
    DataType type = COLUMNS.get(column).type();
    return new Call(
        operator,
        DataType.BOOLEAN,
        List.of(new ColumnReference(column, type), new Literal(type, value)));
  }

  private static List<Expression> conditions() {
    List<Object> values =
        List.of((long) WANTED, "name11500", WANTED / 4.0, new BigDecimal("1500.00"), (long) WANTED);
    List<Expression> conditions = new ArrayList<>();
    for (int column = 0; column < values.size(); column++) {
      for (String operator : List.of("=", "<=", ">=")) {
        conditions.add(compare(column, operator, values.get(column)));
      }
    }
    return conditions;
  }

  private static List<Object> ids(StorageConfig config, Path file, Expression condition) {
    return read(config, scan(COLUMNS, Map.of(), condition), whole(file, ORC), 1_000).stream()
        .map(row -> row.get(0))
        .toList();
  }

  @ParameterizedTest
  @EnumSource
  @Tag("ci")
  void conditionsFindTheirRows(Fault fault) throws IOException {
    Path file = file(fault);
    for (String own : List.of("true", "false")) {
      StorageConfig config = config("nyala.storage.orc.decoders", own);
      for (Expression condition : conditions()) {
        assertThat(ids(config, file, condition))
            .as("%s, own decoders: %s", condition, own)
            .contains((long) WANTED);
      }
      for (int column = 0; column < COLUMNS.size(); column++) {
        Expression isNull =
            new Special(
                Form.IS_NULL,
                DataType.BOOLEAN,
                List.of(new ColumnReference(column, COLUMNS.get(column).type())));
        assertThat(ids(config, file, isNull)).contains((Object) null);
      }
    }
  }

  @Test
  void rightStatisticsSpareRowGroups() throws IOException {
    assertThat(ids(config(), file(Fault.NONE), compare(0, "=", (long) WANTED))).hasSize(1_000);
    assertThat(ids(config(), file(Fault.HIVE_8732), compare(0, "=", (long) WANTED)))
        .as("row groups of old files are right")
        .hasSize(1_000);
  }

  /** Spark and Hive write the hybrid calendar; Nyala writes the proleptic one. */
  @ParameterizedTest
  @CsvSource({
    "0001-01-01, false",
    "1000-03-01, false",
    "1582-10-04, false",
    "1582-10-15, false",
    "0001-01-01, true",
    "1582-10-10, true"
  })
  void oldDatesAreFoundInFilesWithBloomFilters(LocalDate date, boolean proleptic)
      throws IOException {
    Path path = directory.resolve("dates.orc");
    TypeDescription schema = TypeDescription.fromString("struct<day:date>");
    WriterOptions options =
        OrcFile.writerOptions(hadoop())
            .setSchema(schema)
            .setProlepticGregorian(proleptic)
            .bloomFilterColumns("day");
    try (Writer writer =
        OrcFile.createWriter(new org.apache.hadoop.fs.Path(path.toUri()), options)) {
      VectorizedRowBatch batch = schema.createRowBatch();
      DateColumnVector days = (DateColumnVector) batch.cols[0];
      days.changeCalendar(true, false);
      days.vector[batch.size++] = date.toEpochDay();
      writer.addRowBatch(batch);
    }
    ColumnReference column = new ColumnReference(0, DataType.DATE);
    Literal day = new Literal(DataType.DATE, date.toEpochDay());
    for (String own : List.of("true", "false")) {
      StorageConfig config = config("nyala.storage.orc.decoders", own);
      for (Expression condition :
          List.of(
              new Call("=", DataType.BOOLEAN, List.of(column, day)),
              new Call(">=", DataType.BOOLEAN, List.of(column, day)),
              new Special(Form.IN, DataType.BOOLEAN, List.of(column, day, day)))) {
        ScanSpec scan = scan(columns("day", DataType.DATE), Map.of(), condition);
        assertThat(read(config, scan, whole(path, ORC), 10))
            .as("%s, own decoders: %s", condition, own)
            .containsExactly(List.of(date.toEpochDay()));
      }
    }
  }

  private Path small(String type, Consumer<VectorizedRowBatch> values) throws IOException {
    Path path = directory.resolve("small.orc");
    TypeDescription schema = TypeDescription.fromString("struct<x:" + type + ">");
    WriterOptions options =
        OrcFile.writerOptions(hadoop())
            .setSchema(schema)
            .compress(CompressionKind.NONE)
            .overwrite(true);
    try (Writer writer =
        OrcFile.createWriter(new org.apache.hadoop.fs.Path(path.toUri()), options)) {
      VectorizedRowBatch batch = schema.createRowBatch();
      values.accept(batch);
      writer.addRowBatch(batch);
    }
    return path;
  }

  /** Some writers count the fraction of a time before 1970 backwards from the stored second. */
  @ParameterizedTest
  @CsvSource({"0, -500000000", "0, -1", "-7, -999999999", "-86400, -1000"})
  void negativeNanosecondsCountBack(long second, int nanos) throws IOException {
    Path file =
        small(
            "timestamp",
            batch -> {
              TimestampColumnVector times = (TimestampColumnVector) batch.cols[0];
              times.setIsUTC(true);
              times.time[0] = second * 1_000;
              times.nanos[0] = nanos;
              batch.size = 1;
            });
    ScanSpec scan = scan(columns("x", DataType.TIMESTAMP), Map.of());
    for (String own : List.of("true", "false")) {
      assertThat(read(config("nyala.storage.orc.decoders", own), scan, whole(file, ORC), 10))
          .as("own decoders: %s", own)
          .containsExactly(List.of(new TimestampValue(second - 1, nanos + 1_000_000_000)));
    }
  }

  /** Also where orc-core converts the column. */
  @Test
  void filesWithoutTimeZoneHaveTheConfiguredOne() throws IOException {
    Path file =
        small(
            "timestamp",
            batch -> {
              TimestampColumnVector times = (TimestampColumnVector) batch.cols[0];
              times.setIsUTC(true);
              times.time[0] = 1_404_216_000_000L; // 2014-07-01 12:00:00
              batch.size = 1;
            });
    EditedOrcFile.edit(file, edited -> edited.stripe.setWriterTimezone("Europe/Berlin"));
    List<List<Object>> times = timesOf(file, config());
    EditedOrcFile.edit(file, edited -> edited.stripe.clearWriterTimezone());
    assertThat(timesOf(file, config("nyala.storage.orc.writer.timezone", "Europe/Berlin")))
        .isEqualTo(times);
    assertThat(timesOf(file, config())).isNotEqualTo(times);
  }

  private static List<List<Object>> timesOf(Path file, StorageConfig config) {
    List<List<Object>> both = new ArrayList<>();
    for (DataType type : List.of(DataType.TIMESTAMP, DataType.STRING)) {
      both.addAll(read(config, scan(columns("x", type), Map.of()), whole(file, ORC), 10));
    }
    return both;
  }

  /** The footer's type is what counts; values have scales of their own. */
  @Test
  void decimalsOfALargerScaleAreRounded() throws IOException {
    List<String> values = List.of("1.2349", "-1.2351", "7", "0.005", "-0.0049");
    for (int precision : List.of(10, 30)) {
      Path file =
          small(
              "decimal(" + precision + ",4)",
              batch -> {
                for (String value : values) {
                  ((DecimalColumnVector) batch.cols[0])
                      .set(batch.size++, HiveDecimal.create(value));
                }
              });
      EditedOrcFile.edit(file, edited -> edited.footer.getTypesBuilder(1).setScale(2));
      DataType type = new DataType.DecimalType(precision, 2);
      assertThat(read(config(), scan(columns("x", type), Map.of()), whole(file, ORC), 10))
          .extracting(row -> row.get(0).toString())
          .containsExactly("1.23", "-1.24", "7.00", "0.01", "0.00");
    }
  }
}
