package io.nyala.storage.parquet;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.SiteHive;
import io.nyala.spi.session.SiteHive.Readers;
import io.nyala.spi.source.WriteSpec;
import io.nyala.storage.config.StorageConfig;
import io.nyala.storage.format.ZstdChunkCompressor;
import java.util.Locale;
import java.util.Map;
import org.apache.parquet.column.ParquetProperties;
import org.apache.parquet.hadoop.metadata.CompressionCodecName;

/**
 * The settings for writing a Parquet file. They come from the table's properties ({@code
 * parquet.compression} and its level, {@code parquet.block.size}, {@code parquet.page.size}, {@code
 * parquet.enable.dictionary}, {@code parquet.bloom.filter.enabled}) or, if these are not set, from
 * the server's configuration.
 */
record ParquetWriteSettings(
    CompressionCodecName codec,
    int zstdLevel,
    long rowGroupBytes,
    ParquetProperties writerProperties) {
  private static final String COMPRESSION_PROPERTY = "parquet.compression";
  private static final String ZSTD_LEVEL_PROPERTY = "parquet.compression.codec.zstd.level";
  private static final String ROW_GROUP_SIZE_PROPERTY = "parquet.block.size";
  private static final String PAGE_SIZE_PROPERTY = "parquet.page.size";
  private static final String DICTIONARY_PROPERTY = "parquet.enable.dictionary";

  /**
   * The table property that enables Bloom filters for all columns. If {@code #} and a column name
   * are appended to the key, the property applies only to that column.
   */
  private static final String BLOOM_FILTER_PROPERTY = "parquet.bloom.filter.enabled";

  /** The library tries so many sizes, each half of the previous one, and keeps the best. */
  private static final int BLOOM_FILTER_SIZES = 10;

  private static final String BLOOM_FILTER_DISTINCT_VALUES_PREFIX =
      "parquet.bloom.filter.expected.ndv#";

  /** The library's first buffers of each column grow with the page size. */
  private static final int MAX_PAGE_BYTES = 64 << 20;

  /** The library allocates the Bloom filters of all columns before it has any rows. */
  private static final int MAX_BLOOM_FILTER_BYTES_PER_FILE = 32 << 20;

  /**
   * Reads the settings.
   *
   * @throws NyalaException NOT_SUPPORTED if a table property has an invalid value
   */
  static ParquetWriteSettings of(StorageConfig config, WriteSpec write) {
    return of(
        write, config.hive(), config.parquetCompression(), config.write().parquetRowGroupBytes());
  }

  static ParquetWriteSettings of(
      WriteSpec write, SiteHive hive, String defaultCodec, long defaultRowGroupBytes) {
    Map<String, String> properties =
        write.storage().withTableParameters(write.tableParameters()).serdeProperties();
    long pageBytes =
        positiveNumberProperty(properties, PAGE_SIZE_PROPERTY, ParquetProperties.DEFAULT_PAGE_SIZE);
    ParquetProperties.Builder propertiesBuilder =
        ParquetProperties.builder()
            .withPageSize((int) Math.min(pageBytes, MAX_PAGE_BYTES))
            .withMaxBloomFilterBytes(maxBloomFilterBytes(write, properties))
            // By default the Parquet library first checks the page size after 100 rows, which makes
            // pages of wide rows too large.
            .withMinRowCountForPageSizeCheck(1)
            .withDictionaryEncoding(!"false".equalsIgnoreCase(properties.get(DICTIONARY_PROPERTY)))
            // Without this, a filter whose number of values is not given takes 1 MiB per row group.
            .withAdaptiveBloomFilterEnabled(true)
            .withBloomFilterEnabled("true".equalsIgnoreCase(properties.get(BLOOM_FILTER_PROPERTY)));
    for (Column column : write.columns()) {
      String name = column.name();
      propertiesBuilder.withBloomFilterCandidatesNumber(name, BLOOM_FILTER_SIZES);
      String bloomFilterSetting = properties.get(BLOOM_FILTER_PROPERTY + "#" + name);
      if (bloomFilterSetting != null) {
        propertiesBuilder.withBloomFilterEnabled(name, "true".equalsIgnoreCase(bloomFilterSetting));
      }
      if (properties.containsKey(BLOOM_FILTER_DISTINCT_VALUES_PREFIX + name)) {
        propertiesBuilder.withBloomFilterNDV(
            name,
            positiveNumberProperty(properties, BLOOM_FILTER_DISTINCT_VALUES_PREFIX + name, 1));
      }
    }
    return new ParquetWriteSettings(
        codec(properties.getOrDefault(COMPRESSION_PROPERTY, defaultCodec), hive),
        zstdLevel(properties),
        positiveNumberProperty(properties, ROW_GROUP_SIZE_PROPERTY, defaultRowGroupBytes),
        propertiesBuilder.build());
  }

  private static int maxBloomFilterBytes(WriteSpec write, Map<String, String> properties) {
    long filterCount =
        "true".equalsIgnoreCase(properties.get(BLOOM_FILTER_PROPERTY))
            ? write.columns().size()
            : properties.keySet().stream()
                .filter(key -> key.startsWith("parquet.bloom.filter."))
                .map(key -> key.substring(key.indexOf('#') + 1))
                .distinct()
                .count();
    return Integer.highestOneBit(
        Math.clamp(
            MAX_BLOOM_FILTER_BYTES_PER_FILE / Math.max(1, filterCount),
            1 << 10,
            ParquetProperties.DEFAULT_MAX_BLOOM_FILTER_BYTES));
  }

  private static int zstdLevel(Map<String, String> properties) {
    String text = properties.get(ZSTD_LEVEL_PROPERTY);
    if (text != null && !text.trim().matches("-?\\d{1,2}")) {
      throw invalidPropertyError(ZSTD_LEVEL_PROPERTY, text, "a level such as 3");
    }
    return text == null ? ZstdChunkCompressor.DEFAULT_LEVEL : Integer.parseInt(text.trim());
  }

  private static CompressionCodecName codec(String name, SiteHive hive) {
    return switch (name.trim().toUpperCase(Locale.ROOT)) {
      case "NONE", "UNCOMPRESSED" -> CompressionCodecName.UNCOMPRESSED;
      case "SNAPPY" -> CompressionCodecName.SNAPPY;
      case "GZIP" -> CompressionCodecName.GZIP;
      case "LZO" -> CompressionCodecName.LZO;
      case "ZSTD" -> CompressionCodecName.ZSTD;
      case "LZ4" ->
          hive.isOlderThan(Readers.HIVE_4)
              ? CompressionCodecName.LZ4
              : CompressionCodecName.LZ4_RAW;
      case "LZ4_RAW" -> CompressionCodecName.LZ4_RAW;
      default ->
          throw invalidPropertyError(
              COMPRESSION_PROPERTY, name, "ZSTD, SNAPPY, GZIP, LZ4, LZO or UNCOMPRESSED");
    };
  }

  private static long positiveNumberProperty(
      Map<String, String> properties, String key, long defaultValue) {
    String text = properties.get(key);
    if (text == null) {
      return defaultValue;
    }
    try {
      long value = Long.parseLong(text.trim());
      if (value > 0) {
        return value;
      }
    } catch (NumberFormatException e) {
      // The error is thrown below, as for any other invalid value.
    }
    String unit = key.startsWith(BLOOM_FILTER_DISTINCT_VALUES_PREFIX) ? "distinct values" : "bytes";
    throw invalidPropertyError(key, text, "a positive number of " + unit);
  }

  private static NyalaException invalidPropertyError(String key, String value, String expected) {
    return new NyalaException(
        ErrorCode.NOT_SUPPORTED,
        "Table property "
            + key
            + " is '"
            + value
            + "', but must be "
            + expected
            + ". Change the table property, or use SET if the value comes from the session");
  }
}
