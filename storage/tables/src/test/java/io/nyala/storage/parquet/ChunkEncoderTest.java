package io.nyala.storage.parquet;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.type.DataType;
import io.nyala.storage.format.testing.StorageFixture;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.parquet.ParquetReadOptions;
import org.apache.parquet.column.ColumnReader;
import org.apache.parquet.column.EncodingStats;
import org.apache.parquet.column.impl.ColumnReadStoreImpl;
import org.apache.parquet.column.statistics.Statistics;
import org.apache.parquet.conf.PlainParquetConfiguration;
import org.apache.parquet.example.DummyRecordConverter;
import org.apache.parquet.hadoop.ParquetFileReader;
import org.apache.parquet.hadoop.metadata.ColumnChunkMetaData;
import org.apache.parquet.internal.column.columnindex.ColumnIndex;
import org.apache.parquet.internal.column.columnindex.OffsetIndex;
import org.apache.parquet.io.LocalInputFile;
import org.apache.parquet.io.api.Binary;
import org.apache.parquet.schema.MessageType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the chunks of {@code ChunkEncoder} with chunks that the Parquet library encodes. */
class ChunkEncoderTest {
  private static final int ROWS = 21_001;
  private static final List<Column> COLUMNS =
      StorageFixture.columns(
          "runs", DataType.INT,
          "ids", DataType.BIGINT,
          "price", new DataType.DecimalType(7, 2),
          "growing", DataType.STRING,
          "late", DataType.STRING,
          "absent", DataType.INT,
          "unique", DataType.STRING,
          "real", DataType.DOUBLE,
          "single", DataType.FLOAT,
          "lists", new DataType.ArrayType(new DataType.ArrayType(DataType.STRING)),
          "attributes", new DataType.MapType(DataType.STRING, DataType.BIGINT));

  @TempDir Path directory;

  /** A column as the library reads it. */
  private record Chunk(
      ColumnChunkMetaData metadata, List<Object> values, List<List<Integer>> levels) {}

  @ParameterizedTest
  @CsvSource({"UNCOMPRESSED,2000,true,false", "ZSTD,1000000,true,true", "SNAPPY,9000,false,false"})
  @Tag("ci")
  void chunksMeanTheSameAsThoseOfTheLibrary(
      String codec, String pageBytes, boolean hasDictionaries, boolean isMixed) throws IOException {
    List<List<Object>> rows = rows(new Random(codec.hashCode()));
    Map<String, String> properties = new HashMap<>();
    properties.put("parquet.compression", codec);
    properties.put("parquet.page.size", pageBytes);
    properties.put("parquet.enable.dictionary", String.valueOf(hasDictionaries));
    // The library encodes the columns that have a Bloom filter.
    properties.put("parquet.bloom.filter.enabled#ids", String.valueOf(isMixed));
    List<Chunk> actual = writeAndRead("own", rows, properties);
    properties.remove("parquet.bloom.filter.enabled#ids");
    properties.put("parquet.bloom.filter.enabled", "true");
    List<Chunk> expected = writeAndRead("library", rows, properties);

    for (int i = 0; i < expected.size(); i++) {
      ColumnChunkMetaData own = actual.get(i).metadata();
      ColumnChunkMetaData library = expected.get(i).metadata();
      assertThat(actual.get(i).values())
          .hasSizeGreaterThanOrEqualTo(ROWS)
          .isEqualTo(expected.get(i).values());
      assertThat(actual.get(i).levels()).isEqualTo(expected.get(i).levels());
      assertThat(own.getSizeStatistics().getRepetitionLevelHistogram())
          .isEqualTo(library.getSizeStatistics().getRepetitionLevelHistogram());
      assertThat(own.getSizeStatistics().getDefinitionLevelHistogram())
          .isEqualTo(library.getSizeStatistics().getDefinitionLevelHistogram());
      if (actual.get(i).values().contains(Double.NaN)) {
        assertThat(own.getStatistics().hasNonNullValue()).isFalse();
      } else {
        assertThat(own.getStatistics()).isEqualTo(library.getStatistics());
      }
      assertThat(own.getSizeStatistics().getUnencodedByteArrayDataBytes())
          .isEqualTo(library.getSizeStatistics().getUnencodedByteArrayDataBytes());
      assertThat(own.hasDictionaryPage()).isEqualTo(library.hasDictionaryPage());
    }
    assertThat(actual.get(1).metadata().getBloomFilterOffset() > 0).isEqualTo(isMixed);
    // Readers skip a chunk by its dictionary, unless the footer says that it has plain pages too.
    EncodingStats growing = actual.get(3).metadata().getEncodingStats();
    assertThat(growing.hasDictionaryEncodedPages()).isEqualTo(hasDictionaries);
    assertThat(growing.hasNonDictionaryEncodedPages()).isTrue();
  }

  private static List<List<Object>> rows(Random random) {
    List<List<Object>> rows = new ArrayList<>();
    Long run = 7L;
    for (int row = 0; row < ROWS; row++) {
      if (random.nextInt(25) == 0) {
        run = random.nextInt(4) == 0 ? null : Long.valueOf(random.nextInt());
      }
      String growing =
          (row % 3 == 0 ? "é" : "z") + (row < 6_000 ? row % 300 : row) + "x".repeat(150);
      rows.add(
          Arrays.asList(
              row < 15_000 ? run : null,
              random.nextLong(),
              random.nextInt(9) == 0
                  ? null
                  : BigDecimal.valueOf(random.nextInt(-9_999_999, 10_000_000), 2),
              growing,
              row < 20_500 ? null : "aé".repeat(random.nextInt(8)),
              null,
              "u" + random.nextLong(),
              row % 7 == 0
                  ? null
                  : row == 20_900 ? Double.valueOf(Double.NaN) : Double.valueOf(row % 50 * -0.5),
              (double) random.nextFloat(),
              row % 9 == 0
                  ? null
                  : Arrays.asList(
                          Arrays.asList("a", null, "b" + row % 70, "", "é"),
                          null,
                          List.of(),
                          List.of("c"))
                      .subList(0, row % 5),
              row % 11 == 0
                  ? null
                  : row < 3_000 ? Map.of() : Collections.singletonMap("k" + row % 4, run)));
    }
    return rows;
  }

  @Test
  void bloomFiltersFitTheNumberOfValues() throws IOException {
    Path file = directory.resolve("filtered");
    ParquetFixture.write(
        file,
        List.of(new Column("id", DataType.BIGINT, "")),
        new Random(1).longs(9_000).mapToObj(id -> List.<Object>of(id)).toList(),
        Map.of("parquet.bloom.filter.enabled", "true"));
    assertThat(file.toFile().length()).isBetween(80_000L, 110_000L);
  }

  @Test
  void stringsThatRepeatInALongCycleGetADictionary() throws IOException {
    Random random = new Random(1);
    List<String> names = random.longs(5_000).mapToObj(Long::toString).toList();
    Path file = directory.resolve("cycle");
    ParquetFixture.write(
        file,
        List.of(new Column("name", DataType.STRING, "")),
        IntStream.range(0, 30_000)
            .mapToObj(row -> List.<Object>of(names.get(row % names.size())))
            .toList(),
        Map.of("parquet.compression", "NONE"));
    assertThat(file.toFile().length()).isLessThan(200_000);
  }

  private List<Chunk> writeAndRead(
      String name, List<List<Object>> rows, Map<String, String> properties) throws IOException {
    Path file = directory.resolve(name);
    ParquetFixture.write(file, COLUMNS, rows, properties);
    ParquetReadOptions options =
        ParquetReadOptions.builder(new PlainParquetConfiguration())
            .withCodecFactory(new ParquetCodecs())
            .usePageChecksumVerification()
            .build();
    try (ParquetFileReader reader = ParquetFileReader.open(new LocalInputFile(file), options)) {
      MessageType schema = reader.getFileMetaData().getSchema();
      ColumnReadStoreImpl store =
          new ColumnReadStoreImpl(
              reader.readNextRowGroup(),
              new DummyRecordConverter(schema).getRootConverter(),
              schema,
              reader.getFileMetaData().getCreatedBy());
      List<Chunk> chunks = new ArrayList<>();
      for (ColumnChunkMetaData metadata : reader.getRowGroups().get(0).getColumns()) {
        ColumnReader column = store.getColumnReader(schema.getColumns().get(chunks.size()));
        Chunk chunk = readChunk(metadata, column);
        ColumnIndex index = reader.readColumnIndex(metadata);
        // The library writes no index for a column with NaN.
        if (!chunk.values().contains(Double.NaN)) {
          assertIndexesDescribePages(chunk, index, reader.readOffsetIndex(metadata));
        }
        chunks.add(chunk);
      }
      return chunks;
    }
  }

  private static Chunk readChunk(ColumnChunkMetaData metadata, ColumnReader column) {
    List<List<Integer>> levels = new ArrayList<>();
    List<Object> values = new ArrayList<>();
    for (long i = 0; i < metadata.getValueCount(); i++) {
      levels.add(List.of(column.getCurrentRepetitionLevel(), column.getCurrentDefinitionLevel()));
      if (column.getCurrentDefinitionLevel() < column.getDescriptor().getMaxDefinitionLevel()) {
        values.add(null);
      } else {
        switch (column.getDescriptor().getPrimitiveType().getPrimitiveTypeName()) {
          case INT32 -> values.add(column.getInteger());
          case INT64 -> values.add(column.getLong());
          case FLOAT -> values.add(column.getFloat());
          case DOUBLE -> values.add(column.getDouble());
          default -> values.add(Binary.fromConstantByteArray(column.getBinary().getBytes()));
        }
      }
      column.consume();
    }
    return new Chunk(metadata, values, levels);
  }

  private static void assertIndexesDescribePages(
      Chunk chunk, ColumnIndex index, OffsetIndex offsets) {
    int[] rowStarts =
        IntStream.rangeClosed(0, chunk.levels().size())
            .filter(i -> i == chunk.levels().size() || chunk.levels().get(i).get(0) == 0)
            .toArray();
    assertThat(rowStarts).hasSize(ROWS + 1);
    for (int page = 0; page < offsets.getPageCount(); page++) {
      Statistics<?> expected = Statistics.createStats(chunk.metadata().getPrimitiveType());
      int end = rowStarts[(int) offsets.getLastRowIndex(page, ROWS) + 1];
      for (Object value :
          chunk.values().subList(rowStarts[(int) offsets.getFirstRowIndex(page)], end)) {
        if (value instanceof Integer number) {
          expected.updateStats(number.intValue());
        } else if (value instanceof Long number) {
          expected.updateStats(number.longValue());
        } else if (value instanceof Float number) {
          expected.updateStats(number.floatValue());
        } else if (value instanceof Double number) {
          expected.updateStats(number.doubleValue());
        } else if (value instanceof Binary bytes) {
          expected.updateStats(bytes);
        } else {
          expected.incrementNumNulls();
        }
      }
      assertThat(index.getNullCounts().get(page)).isEqualTo(expected.getNumNulls());
      assertThat(index.getNullPages().get(page)).isEqualTo(!expected.hasNonNullValue());
      // An index widens a bound of zero to both signs.
      if (expected.hasNonNullValue() && !(expected.genericGetMax() instanceof Double)) {
        assertThat(prefix(index.getMinValues().get(page)))
            .isEqualTo(prefix(ByteBuffer.wrap(expected.getMinBytes())));
        assertThat(prefix(index.getMaxValues().get(page)))
            .isEqualTo(prefix(ByteBuffer.wrap(expected.getMaxBytes())));
      }
    }
  }

  /** Returns the first bytes of a bound. A column index shortens long bounds. */
  private static ByteBuffer prefix(ByteBuffer bound) {
    return bound.slice(bound.position(), Math.min(32, bound.remaining()));
  }
}
