package io.nyala.storage.config;

import io.nyala.spi.config.ConfigKey;
import io.nyala.spi.config.SiteConfiguration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Settings for writing the files of tables.
 *
 * @param orcStripeBytes stripe size of written ORC files
 * @param orcCompression compression of written ORC files if the table does not specify one; see
 *     {@link StorageConfig#orcCompression}
 * @param parquetRowGroupBytes row group size of written Parquet files
 * @param parquetCompression compression of written Parquet files if the table does not specify one;
 *     see {@link StorageConfig#parquetCompression}
 * @param maxOpenFiles maximum number of files that one writer keeps open while it writes dynamic
 *     partitions
 * @param maxWriterBufferBytes heap that the open files of one writer may hold together; above this
 *     limit, stripes are flushed before they are full
 * @param writerBuckets the default of the table property {@link #WRITER_BUCKETS_PROPERTY}
 */
public record WriteConfig(
    long orcStripeBytes,
    String orcCompression,
    long parquetRowGroupBytes,
    String parquetCompression,
    int maxOpenFiles,
    long maxWriterBufferBytes,
    boolean writerBuckets) {
  /** Gives each writer of a full ACID table without buckets its own bucket number. */
  public static final String WRITER_BUCKETS_PROPERTY = "writer.buckets";

  /** Lets the version of the site's Hive choose the compression. */
  static final String AUTO = "AUTO";

  private static final ConfigKey<Long> ORC_STRIPE_BYTES =
      ConfigKey.longInteger(
          "nyala.storage.orc.stripe.size",
          64L << 20,
          1 << 10,
          1L << 30,
          "bytes",
          "Stripe size of written ORC files.");
  private static final ConfigKey<String> ORC_COMPRESSION =
      ConfigKey.choice(
          "nyala.storage.orc.compression",
          AUTO,
          List.of(AUTO, "ZSTD", "ZLIB", "SNAPPY", "LZ4", "NONE"),
          "Compression of written ORC files, unless the table has the property orc.compress. AUTO means ZSTD with a metastore of Hive 4, and ZLIB with an older one.");
  private static final ConfigKey<Long> PARQUET_ROW_GROUP_BYTES =
      ConfigKey.longInteger(
          "nyala.storage.parquet.row.group.size",
          64L << 20,
          1 << 10,
          1L << 30,
          "bytes",
          "Row group size of written Parquet files, unless the table has the property"
              + " parquet.block.size.");
  private static final ConfigKey<String> PARQUET_COMPRESSION =
      ConfigKey.choice(
          "nyala.storage.parquet.compression",
          AUTO,
          List.of(AUTO, "ZSTD", "SNAPPY", "GZIP", "LZ4", "NONE"),
          "Compression of written Parquet files, unless the table has the property"
              + " parquet.compression. AUTO means ZSTD with a metastore of Hive 4, and SNAPPY with an older one.");
  private static final ConfigKey<Integer> MAX_OPEN_FILES =
      ConfigKey.integer(
          "nyala.storage.sink.open.files.max",
          100,
          1,
          10_000,
          "files",
          "Maximum number of files that one writer (a thread of a write) keeps open.");
  private static final ConfigKey<Long> MAX_WRITER_BUFFER_BYTES =
      ConfigKey.longInteger(
          "nyala.storage.sink.buffers.max",
          128L << 20,
          1 << 20,
          1L << 40,
          "bytes",
          "Maximum heap that one writer uses for the buffers of all its open files."
              + " At this limit, the writer flushes stripes before they are full.");
  private static final ConfigKey<Boolean> WRITER_BUCKETS =
      ConfigKey.bool(
          "nyala.storage.writer.buckets",
          false,
          "Default of the table property writer.buckets. If true, several threads for each partition write the overwrites, deleted keys and compactions of full ACID tables without buckets. Trino's UPDATE, DELETE and MERGE miss rows in such tables.");

  static final List<ConfigKey<?>> KEYS =
      List.of(
          ORC_STRIPE_BYTES,
          ORC_COMPRESSION,
          PARQUET_ROW_GROUP_BYTES,
          PARQUET_COMPRESSION,
          MAX_OPEN_FILES,
          MAX_WRITER_BUFFER_BYTES,
          WRITER_BUCKETS);

  static WriteConfig from(SiteConfiguration site) {
    return new WriteConfig(
        site.get(ORC_STRIPE_BYTES),
        site.get(ORC_COMPRESSION),
        site.get(PARQUET_ROW_GROUP_BYTES),
        site.get(PARQUET_COMPRESSION),
        site.get(MAX_OPEN_FILES),
        site.get(MAX_WRITER_BUFFER_BYTES),
        site.get(WRITER_BUCKETS));
  }

  /**
   * Returns whether each writer of a table gets its own bucket number.
   *
   * @param property the table's {@link #WRITER_BUCKETS_PROPERTY}; null if the table has none
   */
  public boolean usesWriterBuckets(@Nullable String property) {
    return property == null ? writerBuckets : Boolean.parseBoolean(property);
  }
}
