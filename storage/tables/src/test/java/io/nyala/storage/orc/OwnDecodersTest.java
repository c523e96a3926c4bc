package io.nyala.storage.orc;

import static io.nyala.storage.format.testing.StorageFixture.columns;
import static io.nyala.storage.format.testing.StorageFixture.config;
import static io.nyala.storage.format.testing.StorageFixture.hadoop;
import static io.nyala.storage.format.testing.StorageFixture.numbered;
import static io.nyala.storage.format.testing.StorageFixture.read;
import static io.nyala.storage.format.testing.StorageFixture.scan;
import static io.nyala.storage.format.testing.StorageFixture.split;
import static io.nyala.storage.format.testing.StorageFixture.whole;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.Call;
import io.nyala.spi.expression.Expression.ColumnReference;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.source.ScanColumn;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.source.Split;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TypeKind;
import io.nyala.storage.config.StorageConfig;
import io.nyala.storage.format.FileFormat;
import io.nyala.storage.hdfs.testing.TestMemory;
import io.nyala.storage.source.HdfsBatchSourceFactory;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TimeZone;
import java.util.stream.Stream;
import org.apache.hadoop.hive.common.type.HiveDecimal;
import org.apache.hadoop.hive.ql.exec.vector.BytesColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.ColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.DateColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.DecimalColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.DoubleColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.LongColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.TimestampColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.VectorizedRowBatch;
import org.apache.orc.CompressionKind;
import org.apache.orc.OrcFile;
import org.apache.orc.TypeDescription;
import org.apache.orc.Writer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Our decoders against orc-core's, over files that orc-core wrote: every type, shapes of data that
 * lead to every encoding of runs, patterns of NULLs, compressions, splits, chosen row groups.
 */
@Tag("slow")
class OwnDecodersTest {
  private static final StorageFormat ORC = FileFormat.ORC.toStorageFormat(Map.of());
  private static final StorageConfig OWN = config("nyala.storage.orc.decoders", "true");
  private static final StorageConfig LIBRARY = config("nyala.storage.orc.decoders", "false");
  private static final int ROWS = 6_000;

  private static final List<Column> COLUMNS =
      columns(
          "id", DataType.BIGINT,
          "t", DataType.TINYINT,
          "s", DataType.SMALLINT,
          "i", DataType.INT,
          "l", DataType.BIGINT,
          "b", DataType.BOOLEAN,
          "f", DataType.FLOAT,
          "d", DataType.DOUBLE,
          "n", new DataType.DecimalType(15, 4),
          "w", new DataType.DecimalType(38, 10),
          "str", DataType.STRING,
          "words", DataType.STRING,
          "v", new DataType.VarcharType(20),
          "c", new DataType.CharType(8),
          "bin", DataType.BINARY,
          "day", DataType.DATE,
          "ts", DataType.TIMESTAMP,
          "at", DataType.TIMESTAMPLOCALTZ);

  @TempDir Path directory;

  /** How the values of a file are spread. */
  private enum Shape {
    RANDOM,
    REPEATED,
    ASCENDING,
    OUTLIERS,
    SMALL,
    EXTREME
  }

  private static long number(Shape shape, Random random, int row) {
    return switch (shape) {
      case RANDOM -> random.nextLong() >> random.nextInt(64);
      case REPEATED -> row / 5_000 * 7L - 3;
      case ASCENDING -> row * 3L + (row / 700 % 2 == 0 ? 0 : random.nextInt(3)) - 9_000;
      case OUTLIERS ->
          random.nextInt(100) == 0 ? 1L << (20 + random.nextInt(40)) : random.nextInt(50) - 7;
      case SMALL -> random.nextInt(3);
      case EXTREME ->
          switch (random.nextInt(4)) {
            case 0 -> Long.MIN_VALUE;
            case 1 -> Long.MAX_VALUE;
            case 2 -> -1;
            default -> 0;
          };
    };
  }

  private static boolean isNull(int pattern, Random random, int row, int column) {
    return switch (pattern) {
      case 0 -> false;
      case 1 -> random.nextInt(3) == 0;
      case 2 -> row / 1_500 % 2 == column % 2; // whole row groups
      default -> random.nextInt(500) != 0; // nearly all
    };
  }

  private Path file(
      Shape shape, int nulls, CompressionKind compression, OrcFile.Version version, long seed)
      throws IOException {
    return file(shape, nulls, compression, version, seed, null);
  }

  /**
   * @param zone that the writer's process is in and that its timestamps mean; null for UTC
   */
  private Path file(
      Shape shape,
      int nulls,
      CompressionKind compression,
      OrcFile.Version version,
      long seed,
      @Nullable TimeZone zone)
      throws IOException {
    TimeZone before = TimeZone.getDefault();
    if (zone == null) {
      return write(shape, nulls, compression, version, seed, true);
    }
    TimeZone.setDefault(zone);
    try {
      return write(shape, nulls, compression, version, seed, false);
    } finally {
      TimeZone.setDefault(before);
    }
  }

  private Path write(
      Shape shape,
      int nulls,
      CompressionKind compression,
      OrcFile.Version version,
      long seed,
      boolean utc)
      throws IOException {
    Path path = directory.resolve("f.orc");
    TypeDescription schema = OrcSchemas.tableSchema(COLUMNS);
    OrcFile.WriterOptions options =
        OrcFile.writerOptions(hadoop())
            .setSchema(schema)
            .rowIndexStride(1000)
            .stripeSize(400_000)
            .bufferSize(4096)
            .enforceBufferSize()
            .compress(compression)
            .version(version)
            .useUTCTimestamp(utc)
            .overwrite(true);
    Random random = new Random(seed);
    try (Writer writer =
        OrcFile.createWriter(new org.apache.hadoop.fs.Path(path.toUri()), options)) {
      VectorizedRowBatch batch = schema.createRowBatch(1000);
      for (int row = 0; row < ROWS; row++) {
        int at = batch.size++;
        ((LongColumnVector) batch.cols[0]).vector[at] = row;
        for (int i = 1; i < batch.cols.length; i++) {
          if (isNull(nulls, random, row, i)) {
            batch.cols[i].noNulls = false;
            batch.cols[i].isNull[at] = true;
          } else {
            set(batch.cols[i], at, COLUMNS.get(i).type(), number(shape, random, row), random);
          }
        }
        if (batch.size == batch.getMaxSize()) {
          writer.addRowBatch(batch);
          batch.reset();
        }
      }
      writer.addRowBatch(batch);
    }
    return path;
  }

  private static void set(ColumnVector column, int at, DataType type, long number, Random random) {
    switch (type.kind()) {
      case TINYINT -> ((LongColumnVector) column).vector[at] = (byte) number;
      case SMALLINT -> ((LongColumnVector) column).vector[at] = (short) number;
      case INT -> ((LongColumnVector) column).vector[at] = (int) number;
      case BIGINT -> ((LongColumnVector) column).vector[at] = number;
      case BOOLEAN -> ((LongColumnVector) column).vector[at] = number & 1;
      case FLOAT -> ((DoubleColumnVector) column).vector[at] = Float.intBitsToFloat((int) number);
      case DOUBLE -> ((DoubleColumnVector) column).vector[at] = Double.longBitsToDouble(number);
      case DATE -> {
        ((DateColumnVector) column).changeCalendar(true, false);
        ((LongColumnVector) column).vector[at] = (int) (number % 1_000_000);
      }
      case TIMESTAMP, TIMESTAMPLOCALTZ -> {
        TimestampColumnVector times = (TimestampColumnVector) column;
        times.setIsUTC(true);
        times.changeCalendar(true, false);
        int nanos = random.nextBoolean() ? 0 : random.nextInt(1000) * 1_000_000;
        nanos += random.nextInt(3) == 0 ? random.nextInt(1_000_000) : 0;
        times.time[at] = number % 100_000_000_000L * 1_000 + nanos / 1_000_000;
        times.nanos[at] = nanos;
      }
      case DECIMAL -> {
        DataType.DecimalType decimal = (DataType.DecimalType) type;
        BigInteger unscaled =
            decimal.precision() > 18
                ? BigInteger.valueOf(number).multiply(BigInteger.valueOf(random.nextLong()))
                : BigInteger.valueOf(number);
        BigInteger bounded = unscaled.remainder(BigInteger.TEN.pow(decimal.precision()));
        ((DecimalColumnVector) column).set(at, HiveDecimal.create(bounded, decimal.scale()));
      }
      case STRING -> bytes(column, at, "text " + number, random.nextInt(9) == 0 ? 40 : 1);
      case VARCHAR -> bytes(column, at, Long.toHexString(number & 0xffff), 1);
      case CHAR -> bytes(column, at, (number & 0xfff) + " ", 1);
      case BINARY -> bytes(column, at, "\0" + number, 1);
      default -> throw new IllegalStateException(type.hiveName());
    }
  }

  private static void bytes(ColumnVector column, int at, String text, int times) {
    ((BytesColumnVector) column).setVal(at, text.repeat(times).getBytes(StandardCharsets.UTF_8));
  }

  @ParameterizedTest
  @CsvSource({
    "RANDOM, 0, NONE",
    "RANDOM, 1, ZSTD",
    "RANDOM, 2, ZLIB",
    "RANDOM, 3, SNAPPY",
    "REPEATED, 0, ZSTD",
    "REPEATED, 1, NONE",
    "REPEATED, 2, LZ4",
    "ASCENDING, 0, ZLIB",
    "ASCENDING, 1, LZ4",
    "ASCENDING, 2, ZSTD",
    "ASCENDING, 3, NONE",
    "OUTLIERS, 0, SNAPPY",
    "OUTLIERS, 1, ZSTD",
    "OUTLIERS, 2, NONE",
    "SMALL, 0, LZ4",
    "SMALL, 1, ZLIB",
    "SMALL, 2, SNAPPY",
    "SMALL, 3, ZSTD",
    "EXTREME, 0, ZSTD",
    "EXTREME, 1, SNAPPY"
  })
  void readsWhatTheLibraryReads(Shape shape, int nulls, CompressionKind compression)
      throws IOException {
    // One case of each shape is also written with the encodings of Hive 0.11.
    List<OrcFile.Version> versions =
        nulls == 1
            ? List.of(OrcFile.Version.V_0_11, OrcFile.Version.V_0_12)
            : List.of(OrcFile.Version.V_0_12);
    for (OrcFile.Version version : versions) {
      long seed = 31L * shape.name().hashCode() + nulls;
      Path file = file(shape, nulls, compression, version, seed);
      ScanSpec scan = scan(COLUMNS, Map.of());
      List<List<Object>> expected = read(LIBRARY, scan, whole(file, ORC), 1024);
      assertThat(expected).hasSize(ROWS);
      for (int batchSize : new int[] {7, 1024, 4096}) {
        assertSame(read(OWN, scan, whole(file, ORC), batchSize), expected, seed);
      }
      assertSomeRows(file, scan, expected, seed);
      if (version == OrcFile.Version.V_0_12) {
        assertKept(file, scan, expected, seed);
      }
      assertRowGroups(file);
      assertSplits(file, scan, expected, seed);
    }
  }

  /** A query that may hold little reads some row groups at a time, and the same rows. */
  @Test
  void readsLargeStripesInSections() throws IOException {
    ScanSpec all = scan(COLUMNS, Map.of());
    ScanSpec some = scan(COLUMNS, Map.of(), idBetween(2_500, 9_000));
    for (CompressionKind compression : List.of(CompressionKind.ZSTD, CompressionKind.NONE)) {
      Path file = file(Shape.RANDOM, 1, compression, OrcFile.Version.V_0_12, 5);
      for (ScanSpec scan : List.of(all, some)) {
        TestMemory plenty = new TestMemory(Long.MAX_VALUE);
        List<List<Object>> expected = read(OWN, scan, whole(file, ORC), 1024, 1, plenty);
        TestMemory little = new TestMemory(Long.MAX_VALUE, 1);
        assertSame(read(OWN, scan, whole(file, ORC), 1000, 1, little), expected, 5);
        if (compression == CompressionKind.NONE) { // else a chunk holds many row groups here
          assertThat(little.peak()).isLessThan(plenty.peak());
        }
      }
    }
  }

  /** Files of writers elsewhere: their stripes name the zone that their timestamps are of. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "America/New_York",
        "Europe/Berlin",
        "Asia/Kolkata",
        "Australia/Lord_Howe",
        "Pacific/Apia",
        "Etc/UTC"
      })
  void readsTimestampsOfOtherZones(String zone) throws IOException {
    for (Shape shape : List.of(Shape.RANDOM, Shape.ASCENDING, Shape.SMALL, Shape.EXTREME)) {
      long seed = 13L * shape.name().hashCode() + zone.hashCode();
      Path file =
          file(
              shape,
              1,
              CompressionKind.ZSTD,
              OrcFile.Version.V_0_12,
              seed,
              TimeZone.getTimeZone(zone));
      ScanSpec scan = scan(COLUMNS, Map.of());
      List<List<Object>> expected = read(LIBRARY, scan, whole(file, ORC), 1024);
      assertThat(expected).hasSize(ROWS);
      assertSame(read(OWN, scan, whole(file, ORC), 1024), expected, seed);
      if (shape == Shape.RANDOM) {
        assertRowGroups(file);
      }
    }
  }

  /** One row of so many is decoded. */
  private static void assertSomeRows(
      Path file, ScanSpec scan, List<List<Object>> expected, long seed) {
    for (int distance : new int[] {2, 9, 500}) {
      List<List<Object>> rows = read(OWN, scan, whole(file, ORC), 1024, distance);
      assertThat(rows).hasSizeGreaterThanOrEqualTo(ROWS / distance);
      for (List<Object> row : rows) {
        int id = ((Long) row.get(0)).intValue();
        assertThat(row).as("row %d, seed %d", id, seed).isEqualTo(expected.get(id));
      }
    }
  }

  /** Columns that are read again and again come out of memory. */
  private static void assertKept(Path file, ScanSpec scan, List<List<Object>> expected, long seed) {
    HdfsBatchSourceFactory factory = new HdfsBatchSourceFactory(hadoop(), OWN, Runnable::run);
    Split split = numbered(whole(file, ORC));
    for (int batchSize : new int[] {4096, 4096, 1024}) {
      assertSame(read(factory, scan, split, batchSize, 1), expected, seed);
    }
    for (List<Object> row : read(factory, scan, split, 1024, 9)) {
      int id = ((Long) row.get(0)).intValue();
      assertThat(row).as("row %d, seed %d", id, seed).isEqualTo(expected.get(id));
    }
    ScanSpec few = scan(COLUMNS, Map.of(), idBetween(2_500, 2_600));
    assertSame(read(factory, few, split, 512, 1), read(LIBRARY, few, whole(file, ORC), 512), seed);
  }

  /** Conditions on the first column, a BIGINT. */
  static Expression[] idBetween(long from, long to) {
    Expression id = new ColumnReference(0, DataType.BIGINT);
    return new Expression[] {
      new Call(">=", DataType.BOOLEAN, List.of(id, new Literal(DataType.BIGINT, from))),
      new Call("<", DataType.BOOLEAN, List.of(id, new Literal(DataType.BIGINT, to)))
    };
  }

  /** Ranges of the ascending id choose row groups: the rows of those, no others, and no fewer. */
  private static void assertRowGroups(Path file) {
    for (long[] range : new long[][] {{2_500, 2_600}, {3_999, 5_001}, {0, 1}, {20_000, 30_000}}) {
      ScanSpec scan = scan(COLUMNS, Map.of(), idBetween(range[0], range[1]));
      List<List<Object>> expected = read(LIBRARY, scan, whole(file, ORC), 512);
      assertThat(expected).hasSizeLessThanOrEqualTo(ROWS / 2);
      assertSame(read(OWN, scan, whole(file, ORC), 512), expected, range[0]);
    }
  }

  private static void assertSplits(
      Path file, ScanSpec scan, List<List<Object>> expected, long seed) {
    long length = file.toFile().length();
    List<List<Object>> rows = new java.util.ArrayList<>();
    for (int i = 0; i < 3; i++) {
      long from = length * i / 3;
      rows.addAll(read(OWN, scan, split(file, ORC, from, length * (i + 1) / 3 - from), 4096));
    }
    assertSame(rows, expected, seed);
  }

  static void assertSame(List<List<Object>> rows, List<List<Object>> expected, long seed) {
    assertThat(rows.size()).as("rows, seed %d", seed).isEqualTo(expected.size());
    for (int row = 0; row < rows.size(); row++) {
      if (!rows.get(row).equals(expected.get(row))) {
        assertThat(rows.get(row)).as("row %d, seed %d", row, seed).isEqualTo(expected.get(row));
      }
    }
  }

  /** Whatever statistics say, no row that a condition selects may be missing. */
  @ParameterizedTest
  @EnumSource(Shape.class)
  void statisticsHideNoRow(Shape shape) throws IOException {
    Path file = file(shape, 1, CompressionKind.ZSTD, OrcFile.Version.V_0_12, 77);
    List<List<Object>> all = read(LIBRARY, scan(COLUMNS, Map.of()), whole(file, ORC), 4096);
    Random random = new Random(shape.name().hashCode());
    for (int column = 0; column < COLUMNS.size(); column++) {
      DataType type = COLUMNS.get(column).type();
      for (String operator : List.of("=", "<", "<=", ">", ">=")) {
        Object value = all.get(random.nextInt(all.size())).get(column);
        if (value == null || type.kind() == TypeKind.BINARY) {
          continue;
        }
        Expression condition =
            new Call(
                operator,
                DataType.BOOLEAN,
                List.of(new ColumnReference(column == 0 ? 0 : 1, type), new Literal(type, value)));
        for (StorageConfig reader : List.of(OWN, LIBRARY)) {
          Set<Object> found = new HashSet<>();
          read(reader, scanIdAnd(column, condition), whole(file, ORC), 4096)
              .forEach(row -> found.add(row.get(0)));
          Set<Object> missing = new HashSet<>();
          for (List<Object> row : all) {
            if (selects(row.get(column), operator, value) && !found.contains(row.get(0))) {
              missing.add(row.get(0));
            }
          }
          assertThat(missing).as("%s %s %s", type, operator, value).isEmpty();
        }
      }
    }
  }

  /** Returns a scan of the first column and of the given one. */
  private static ScanSpec scanIdAnd(int column, Expression condition) {
    List<ScanColumn> all = scan(COLUMNS, Map.of()).outputColumns();
    List<ScanColumn> output = Stream.of(0, column).distinct().map(all::get).toList();
    return new ScanSpec(COLUMNS, output, List.of(condition), Map.of(), Optional.empty());
  }

  @SuppressWarnings({"unchecked", "rawtypes"})
  private static boolean selects(Object value, String operator, Object literal) {
    if (value == null) {
      return false;
    }
    Object left = value instanceof Double number ? (Double) (number + 0.0) : value;
    Object right = literal instanceof Double number ? (Double) (number + 0.0) : literal;
    int order =
        left instanceof String text
            ? Arrays.compareUnsigned(
                text.getBytes(StandardCharsets.UTF_8),
                ((String) right).getBytes(StandardCharsets.UTF_8))
            : ((Comparable) left).compareTo(right);
    return switch (operator) {
      case "=" -> order == 0;
      case "<" -> order < 0;
      case "<=" -> order <= 0;
      case ">" -> order > 0;
      default -> order >= 0;
    };
  }

  @ParameterizedTest
  @EnumSource(
      value = CompressionKind.class,
      names = {"NONE", "ZLIB", "ZSTD"})
  void damagedFilesEndInAnError(CompressionKind compression) throws IOException {
    Path file = file(Shape.RANDOM, 1, compression, OrcFile.Version.V_0_12, 5);
    byte[] good = Files.readAllBytes(file);
    Random random = new Random(11);
    ScanSpec scan = scan(COLUMNS, Map.of());
    int failed = 0;
    for (int round = 0; round < 60; round++) {
      byte[] bad = good.clone();
      for (int i = 0; i <= round % 4; i++) {
        // not the tail, which orc-core reads
        bad[3 + random.nextInt(good.length * 3 / 4)] ^= (byte) (1 << random.nextInt(8));
      }
      Files.write(file, bad);
      try {
        read(OWN, scan, whole(file, ORC), 4096);
      } catch (NyalaException e) {
        assertThat(e.code()).isIn(ErrorCode.CORRUPT_FILE, ErrorCode.STORAGE_ERROR);
        assertThat(e.getMessage()).contains("f.orc");
        failed++;
      } catch (RuntimeException e) {
        fail("round " + round, e);
      }
    }
    assertThat(failed).isPositive();
  }
}
