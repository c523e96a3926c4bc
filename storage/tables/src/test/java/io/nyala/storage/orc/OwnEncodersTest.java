package io.nyala.storage.orc;

import static io.nyala.storage.format.testing.StorageFixture.columns;
import static io.nyala.storage.format.testing.StorageFixture.config;
import static io.nyala.storage.format.testing.StorageFixture.hadoop;
import static io.nyala.storage.format.testing.StorageFixture.read;
import static io.nyala.storage.format.testing.StorageFixture.scan;
import static io.nyala.storage.format.testing.StorageFixture.split;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.ColumnReference;
import io.nyala.spi.expression.Expression.Form;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.expression.Expression.Special;
import io.nyala.spi.source.Split;
import io.nyala.spi.source.WriteSpec;
import io.nyala.spi.type.DataType;
import io.nyala.storage.config.StorageConfig;
import io.nyala.storage.format.ColumnView;
import io.nyala.storage.format.FileFormat;
import io.nyala.storage.format.testing.Rows;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.hive.ql.exec.vector.VectorizedRowBatch;
import org.apache.orc.OrcFile;
import org.apache.orc.OrcProto;
import org.apache.orc.Reader;
import org.apache.orc.RecordReader;
import org.apache.orc.TypeDescription;
import org.apache.orc.Writer;
import org.apache.orc.impl.RecordReaderImpl;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Reads the files of Nyala's ORC encoders with the ORC library, and compares them with files of the
 * library's writer.
 */
class OwnEncodersTest {
  private static final StorageFormat ORC = FileFormat.ORC.toStorageFormat(Map.of());
  private static final StorageConfig OWN = config("nyala.storage.orc.decoders", "true");
  private static final StorageConfig LIBRARY = config("nyala.storage.orc.decoders", "false");
  private static final int ROWS = 23_456;
  private static final int ROWS_PER_GROUP = 1_100;
  private static final List<Column> COLUMNS =
      columns(
          "id",
          DataType.BIGINT,
          "wide",
          DataType.BIGINT,
          "narrow",
          DataType.INT,
          "day",
          DataType.DATE,
          "price",
          new DataType.DecimalType(18, 3),
          "list",
          new DataType.ArrayType(DataType.BIGINT),
          "few",
          DataType.STRING,
          "many",
          DataType.STRING,
          "late",
          DataType.STRING,
          "early",
          DataType.SMALLINT,
          "real",
          DataType.DOUBLE,
          "single",
          DataType.FLOAT,
          "code",
          new DataType.VarcharType(3),
          "attributes",
          new DataType.MapType(DataType.STRING, new DataType.ArrayType(DataType.STRING)),
          "point",
          new DataType.StructType(
              List.of(
                  new DataType.StructType.Field("x", DataType.DOUBLE),
                  new DataType.StructType.Field("name", DataType.STRING))),
          "flags",
          new DataType.ArrayType(DataType.BOOLEAN));

  @TempDir Path directory;

  /** {@code -Dnyala.test.seeds} sets the number of files. */
  static IntStream seeds() {
    return IntStream.range(0, Integer.getInteger("nyala.test.seeds", 3));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("ci")
  void bothReadersFindEveryRowFromEveryRowGroup(int seed) throws IOException {
    Random random = new Random(seed);
    List<List<Object>> rows = randomRows(random);
    String codec = List.of("ZSTD", "ZLIB", "SNAPPY").get(seed % 3);
    Path file =
        write(
            rows,
            Map.of(
                "orc.compress", codec, "orc.compress.size", "4096", "orc.stripe.row.count", "9000"),
            random);
    Split whole = split(file, ORC, 0, file.toFile().length());

    for (StorageConfig reader : List.of(OWN, LIBRARY)) {
      assertThat(read(reader, scan(COLUMNS, Map.of()), whole, 1000)).isEqualTo(rows);
      for (long id = 0; id < ROWS; id += ROWS_PER_GROUP) {
        Expression condition =
            new Special(
                Form.IN,
                DataType.BOOLEAN,
                List.of(new ColumnReference(0, DataType.BIGINT), new Literal(DataType.BIGINT, id)));
        List<List<Object>> group = read(reader, scan(COLUMNS, Map.of(), condition), whole, 1000);
        int first = ((Long) group.get(0).get(0)).intValue();
        assertThat(group)
            .hasSizeLessThanOrEqualTo(ROWS_PER_GROUP)
            .contains(rows.get((int) id))
            .isEqualTo(rows.subList(first, first + group.size()));
      }
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("ci")
  void statisticsAndFootersEqualThoseOfTheLibrary(int seed) throws IOException {
    Random random = new Random(seed);
    Path file =
        write(
            randomRows(random),
            Map.of("orc.bloom.filter.columns", seed % 2 == 0 ? "" : "narrow,few"),
            random);
    try (Reader own = open(file);
        Reader library = open(copyWithLibrary(own))) {
      List<Object> actual = describe(own);
      List<Object> expected = describe(library);
      assertThat(actual).hasSameSizeAs(expected);
      for (int i = 0; i < actual.size(); i++) {
        assertThat(actual.get(i)).as("part %d", i).isEqualTo(expected.get(i));
      }
    }
  }

  @Test
  void stringsThatRepeatInALongCycleGetADictionary() throws IOException {
    Path file = directory.resolve("cycle.orc");
    String home = directory.toUri().toString();
    OrcFileWriter writer =
        OrcFileWriter.create(
            FileSystem.getLocal(hadoop()).getRaw(),
            hadoop(),
            config(),
            WriteSpec.ofUnpartitioned(
                new TableName("db", "t"),
                home,
                home,
                ORC,
                columns("name", DataType.STRING),
                Map.of()),
            new org.apache.hadoop.fs.Path(file.toUri()));
    List<List<Object>> names =
        IntStream.range(0, 5_000).mapToObj(i -> List.<Object>of("name" + i)).toList();
    writer.write(
        new ColumnView[] {ColumnView.of(Rows.batch(List.of(DataType.STRING), names).column(0))},
        IntStream.range(0, 20_000).map(row -> row % names.size()).toArray(),
        20_000);
    writer.finish();
    try (Reader reader = open(file);
        RecordReaderImpl rows = (RecordReaderImpl) reader.rows()) {
      assertThat(
              rows.readStripeFooter(reader.getStripes().get(0)).getColumns(1).getDictionarySize())
          .isEqualTo(names.size());
    }
  }

  @Test
  void aFileWithoutRowsHasTheFooterOfTheLibrary() throws IOException {
    try (Reader own = open(write(List.of(), Map.of(), new Random(1)));
        Reader library = open(copyWithLibrary(own))) {
      assertThat(own.getFileTail().getFooter()).isEqualTo(library.getFileTail().getFooter());
    }
  }

  @Test
  @Tag("ci")
  void aFlushFreesMemoryUnlessTheStripeIsTiny() throws IOException {
    Path file = directory.resolve("flushed.orc");
    List<List<Object>> rows = randomRows(new Random(1));
    OrcFileWriter writer = create(file, Map.of());
    append(writer, rows, false);
    writer.flush();
    long rowCount = ROWS;
    ColumnView[] views = toViews(rows, false);
    while (writer.bufferBytes() < 12 << 20) {
      writer.write(views, IntStream.range(0, ROWS).toArray(), ROWS);
      rowCount += ROWS;
    }
    writer.flush();
    assertThat(writer.bufferBytes()).isLessThan(1 << 20);
    append(writer, rows.subList(0, 100), false);
    writer.finish();
    try (Reader reader = open(file)) {
      assertThat(reader.getStripes())
          .extracting(stripe -> stripe.getNumberOfRows())
          .containsExactly(rowCount, 100L);
    }
  }

  @Test
  void aFileCannotBeFinishedAfterAFailedWrite() throws IOException {
    OrcFileWriter writer = create(directory.resolve("failed.orc"), Map.of());
    assertThatThrownBy(() -> writer.write(new ColumnView[0], new int[1], 1))
        .isInstanceOf(IndexOutOfBoundsException.class);
    assertThatThrownBy(writer::finish).hasMessageContaining("an earlier write failed");
    writer.abandon();
  }

  /**
   * Returns everything in the footers and indexes of a file with one stripe that does not depend on
   * sizes. The library's statistics of lists depend on the sizes of batches.
   */
  private static List<Object> describe(Reader reader) throws IOException {
    OrcProto.Footer.Builder footer =
        reader.getFileTail().getFooter().toBuilder().clearContentLength().clearStripes();
    footer
        .getStatisticsBuilderList()
        .forEach(column -> column.clearBytesOnDisk().clearCollectionStatistics());
    List<Object> parts =
        new ArrayList<>(
            List.of(
                footer.clone().clearStatistics().build(),
                reader.getFileTail().getPostscript().toBuilder()
                    .clearFooterLength()
                    .clearMetadataLength()
                    .build()));
    parts.addAll(footer.getStatisticsList());
    try (RecordReaderImpl rows = (RecordReaderImpl) reader.rows()) {
      rows.readStripeFooter(reader.getStripes().get(0))
          .getColumnsList()
          .forEach(encoding -> parts.add(encoding.toBuilder().clearBloomEncoding().build()));
      for (OrcProto.RowIndex index :
          rows.readRowIndex(0, null, new boolean[footer.getTypesCount()]).getRowGroupIndex()) {
        index
            .getEntryList()
            .forEach(
                entry ->
                    parts.add(
                        List.of(
                            entry.getStatistics().toBuilder().clearCollectionStatistics().build(),
                            entry.getPositionsCount())));
      }
    }
    return parts;
  }

  private Path copyWithLibrary(Reader source) throws IOException {
    Path copy = directory.resolve("library.orc");
    OrcFile.WriterOptions options =
        OrcFile.writerOptions(hadoop())
            .setSchema(source.getSchema())
            .setProlepticGregorian(true)
            .compress(source.getCompressionKind())
            .bufferSize(source.getCompressionSize())
            .rowIndexStride(ROWS_PER_GROUP);
    VectorizedRowBatch batch =
        source.getSchema().createRowBatch(TypeDescription.RowBatchVersion.USE_DECIMAL64, 1000);
    try (RecordReader rows = source.rows();
        Writer writer =
            OrcFile.createWriter(new org.apache.hadoop.fs.Path(copy.toUri()), options)) {
      while (rows.nextBatch(batch)) {
        writer.addRowBatch(batch);
      }
    }
    return copy;
  }

  private static Reader open(Path file) throws IOException {
    return OrcFile.createReader(
        new org.apache.hadoop.fs.Path(file.toUri()),
        OrcFile.readerOptions(hadoop()).convertToProlepticGregorian(true));
  }

  private Path write(List<List<Object>> rows, Map<String, String> properties, Random random)
      throws IOException {
    Path file = directory.resolve("own.orc");
    OrcFileWriter writer = create(file, properties);
    int from = 0;
    while (from < rows.size()) {
      int end = Math.min(rows.size(), from + 1 + random.nextInt(random.nextBoolean() ? 5 : 3000));
      append(writer, rows.subList(from, end), random.nextBoolean());
      from = end;
    }
    writer.finish();
    return file;
  }

  private OrcFileWriter create(Path file, Map<String, String> properties) throws IOException {
    Map<String, String> all = new HashMap<>(properties);
    all.put("orc.row.index.stride", Integer.toString(ROWS_PER_GROUP));
    String home = directory.toUri().toString();
    WriteSpec write =
        WriteSpec.ofUnpartitioned(new TableName("db", "t"), home, home, ORC, COLUMNS, all);
    return OrcFileWriter.create(
        FileSystem.getLocal(hadoop()).getRaw(),
        hadoop(),
        config(),
        write,
        new org.apache.hadoop.fs.Path(file.toUri()));
  }

  private static void append(
      OrcFileWriter writer, List<List<Object>> rows, boolean usesDictionaries) throws IOException {
    writer.write(
        toViews(rows, usesDictionaries), IntStream.range(0, rows.size()).toArray(), rows.size());
  }

  private static ColumnView[] toViews(List<List<Object>> rows, boolean usesDictionaries) {
    ColumnView[] views = new ColumnView[COLUMNS.size()];
    for (int i = 0; i < views.length; i++) {
      int column = i;
      List<List<Object>> values =
          rows.stream().map(row -> row.subList(column, column + 1)).toList();
      Map<List<Object>, Integer> entries = new LinkedHashMap<>();
      int[] ids =
          values.stream()
              .mapToInt(value -> entries.computeIfAbsent(value, key -> entries.size()))
              .toArray();
      ColumnView flat =
          ColumnView.of(
              Rows.batch(
                      List.of(COLUMNS.get(i).type()),
                      usesDictionaries ? List.copyOf(entries.keySet()) : values)
                  .column(0));
      views[i] = usesDictionaries ? new ColumnView(flat.values(), ids) : flat;
    }
    return views;
  }

  private static List<List<Object>> randomRows(Random random) {
    long[] wide = patternedNumbers(random, Long.SIZE);
    long[] narrow = patternedNumbers(random, Integer.SIZE);
    long[] days = patternedNumbers(random, 18);
    long[] prices = patternedNumbers(random, 60);
    long[] few = patternedNumbers(random, 5);
    List<List<Object>> rows = new ArrayList<>();
    for (int row = 0; row < ROWS; row++) {
      boolean isInGap = row > 3_000 && row < 6_000;
      rows.add(
          Arrays.asList(
              (long) row,
              wide[row],
              random.nextInt(7) == 0 ? null : narrow[row],
              isInGap ? null : days[row],
              row % 500 == 0 || row > 22_000 ? null : BigDecimal.valueOf(prices[row], 3),
              row % 9 == 0 ? null : List.of(few[row]),
              isInGap ? null : (few[row] < 0 ? "é" : "z").repeat((int) Math.abs(few[row])),
              isInGap || row % 97 == 0
                  ? null
                  : row % 50 == 0 ? "" : row + "x".repeat(row % 1001 == 0 ? 5_000 : row % 9),
              row < 21_000 ? null : "v" + wide[row],
              row < 700 ? few[row] : null,
              row % 11 == 0 ? null : narrow[row] / 8.0 + row,
              isInGap ? null : (double) (days[row] / 7f + row),
              "aé手".substring(0, row % 4),
              row % 13 == 0
                  ? null
                  : isInGap
                      ? Map.of()
                      : Map.of(
                          "k" + few[row],
                          row < 1_200
                              ? List.of()
                              : Arrays.asList("v" + days[row], null, "").subList(0, row % 4)),
              isInGap || row % 5 == 0
                  ? null
                  : Arrays.asList(row % 3 == 0 ? null : row / 2.0, "n" + row),
              List.of(row % 3 == 0)));
    }
    return rows;
  }

  /**
   * Returns signed numbers in stretches of all lengths: random, constant, with a fixed step,
   * ascending, descending and extreme.
   */
  private static long[] patternedNumbers(Random random, int bits) {
    long[] numbers = new long[ROWS];
    int unusedBits = Long.SIZE - bits;
    int row = 0;
    while (row < ROWS) {
      int kind = random.nextInt(7);
      int shift = unusedBits + random.nextInt(bits);
      long value = random.nextLong() >> shift;
      int stepShift = random.nextInt(shift, Long.SIZE);
      long step = random.nextLong() >> stepShift;
      for (int end = Math.min(ROWS, row + 1 + random.nextInt(1 << random.nextInt(12)));
          row < end;
          row++) {
        value =
            switch (kind) {
              case 0 -> random.nextLong() >> shift;
              case 1 -> value;
              case 2 -> value + step;
              case 3 -> value + (random.nextLong() >>> stepShift);
              case 4 -> value - random.nextInt(2) * (random.nextLong() >>> stepShift);
              case 5 -> random.nextInt(8) == 0 ? random.nextLong() >> shift : value;
              default -> (random.nextBoolean() ? Long.MIN_VALUE : Long.MAX_VALUE) >> unusedBits;
            };
        numbers[row] = value << unusedBits >> unusedBits;
      }
    }
    return numbers;
  }
}
