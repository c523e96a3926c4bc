package io.nyala.benchmarks.local;

import io.nyala.benchmarks.suite.TpchText;
import io.nyala.engine.memory.MemoryPool;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.fault.FaultPoints;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.session.QueryConstants;
import io.nyala.spi.source.BatchSink;
import io.nyala.spi.source.BatchSource;
import io.nyala.spi.source.KindDetails;
import io.nyala.spi.source.ScanColumn;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.source.SourceContext;
import io.nyala.spi.source.Split;
import io.nyala.spi.source.WriteSpec;
import io.nyala.spi.vector.VectorBatch;
import io.nyala.storage.config.StorageConfig;
import io.nyala.storage.metastore.model.StorageFormats;
import io.nyala.storage.sink.HdfsBatchSinkFactory;
import io.nyala.storage.source.HdfsBatchSourceFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Provides the TPC-H tables on the local disk, as ORC or Parquet files. Nyala's writer creates the
 * ORC files on first use. The Parquet files come from DuckDB, which wrote them during an earlier
 * run of {@link io.nyala.benchmarks.sidebyside.SideBySide}.
 */
final class LocalTables {
  private static final StorageFormat ORC = StorageFormats.orc(Map.of());
  private static final StorageFormat PARQUET = StorageFormats.parquet(Map.of());
  private static final StorageFormat TEXT =
      StorageFormats.text(Map.of("field.delim", "|", "serialization.format", "|"));

  /**
   * Number of files per table at TPC-H scale factor 1. Tables that are not listed have one file.
   */
  private static final Map<String, Integer> FILES_PER_TABLE =
      Map.of("lineitem", 12, "orders", 3, "partsupp", 3);

  private final Path directory;
  private final double scale;
  private final org.apache.hadoop.conf.Configuration hadoopConfiguration;
  private final StorageConfig storageConfig;
  private final HdfsBatchSourceFactory uncachedSourceFactory;
  private final @Nullable Path parquetDirectory;
  private final boolean usesOrcCopies;

  LocalTables(Path directory, double scale) {
    this(directory, scale, null, true);
  }

  /**
   * Uses the tables in a directory. Missing files are written when a table is first read.
   *
   * @param parquetDirectory directory with one Parquet file per table; null to create the rows with
   *     the TPC-H generator
   * @param usesOrcCopies true to read ORC files that this class writes, false to read the Parquet
   *     files directly; must be true if {@code parquetDirectory} is null
   */
  LocalTables(
      Path directory, double scale, @Nullable Path parquetDirectory, boolean usesOrcCopies) {
    this.directory = directory;
    this.scale = scale;
    this.parquetDirectory = parquetDirectory;
    this.usesOrcCopies = usesOrcCopies;
    this.hadoopConfiguration = new org.apache.hadoop.conf.Configuration(false);
    hadoopConfiguration.set("fs.defaultFS", "file:///");
    hadoopConfiguration.set("fs.file.impl", "org.apache.hadoop.fs.RawLocalFileSystem");
    // A cache size of one byte turns the file cache off, so that only the memory of queries is
    // measured.
    this.storageConfig =
        StorageConfig.from(new SiteConfiguration(Map.of("nyala.storage.cache.bytes", "1")));
    this.uncachedSourceFactory =
        new HdfsBatchSourceFactory(hadoopConfiguration, storageConfig, Runnable::run);
  }

  HdfsBatchSourceFactory uncachedSourceFactory() {
    return uncachedSourceFactory;
  }

  /** Returns a reader factory that uses a file cache of the default size, like a real executor. */
  HdfsBatchSourceFactory cachingSourceFactory() {
    return new HdfsBatchSourceFactory(
        hadoopConfiguration, StorageConfig.from(new SiteConfiguration(Map.of())), Runnable::run);
  }

  /**
   * Returns the splits of a table, each at most as long as the configured split size. Writes the
   * table's ORC files if they are needed and missing.
   */
  List<Split> splits(String table, List<Column> columns) throws IOException {
    if (parquetDirectory != null && !usesOrcCopies) {
      return splits(List.of(parquetDirectory.resolve(table + ".parquet")), PARQUET);
    }
    Path tableDirectory = Files.createDirectories(directory.resolve(table));
    int parts =
        parquetDirectory == null
            ? (int) Math.max(1, Math.ceil(scale * FILES_PER_TABLE.getOrDefault(table, 0)))
            : 1;
    List<Path> files = new ArrayList<>();
    for (int part = 1; part <= parts; part++) {
      Path partDirectory = tableDirectory.resolve(part + "-of-" + parts);
      if (Files.notExists(partDirectory)) {
        write(table, columns, part, parts, partDirectory);
      }
      files.addAll(listDataFiles(partDirectory));
    }
    return splits(files, ORC);
  }

  private List<Split> splits(List<Path> files, StorageFormat format) throws IOException {
    List<Split> splits = new ArrayList<>();
    for (Path file : files) {
      long length = Files.size(file);
      for (long start = 0; start < length; start += storageConfig.read().splitTargetBytes()) {
        long end = Math.min(length, start + storageConfig.read().splitTargetBytes());
        splits.add(createSplit(splits.size(), file, start, end - start, format));
      }
    }
    return splits;
  }

  private static List<Path> listDataFiles(Path tableDirectory) throws IOException {
    try (Stream<Path> files = Files.walk(tableDirectory)) {
      return files
          .filter(Files::isRegularFile)
          .filter(file -> !file.getFileName().toString().startsWith(".")) // skips checksum files
          .sorted()
          .toList();
    }
  }

  private static Split createSplit(
      int ordinal, Path file, long start, long length, StorageFormat format) throws IOException {
    return new Split(
        ordinal,
        file.toUri().toString(),
        ((Number) Files.getAttribute(file, "unix:ino")).longValue(),
        Files.size(file),
        Files.getLastModifiedTime(file).toMillis(),
        start,
        length,
        format,
        List.of("localhost"),
        List.of("/rack"),
        List.of(),
        OptionalInt.empty(),
        KindDetails.PLAIN);
  }

  private void write(String table, List<Column> columns, int part, int parts, Path tableDirectory)
      throws IOException {
    if (parquetDirectory != null) {
      write(
          table,
          columns,
          splits(List.of(parquetDirectory.resolve(table + ".parquet")), PARQUET),
          tableDirectory);
      return;
    }
    Path text = directory.resolve(table + ".tbl");
    TpchText.write(table, scale, part, parts, text);
    write(table, columns, List.of(createSplit(0, text, 0, Files.size(text), TEXT)), tableDirectory);
    Files.delete(text);
  }

  private void write(
      String table, List<Column> columns, List<Split> sourceSplits, Path tableDirectory)
      throws IOException {
    // The staging directory is new, so it contains no files of an earlier attempt.
    Path staging = Files.createTempDirectory(directory, table + ".staging");
    SourceContext context =
        new SourceContext(
            new QueryConstants("load", Instant.EPOCH, ZoneOffset.UTC, "load", Set.of(), 1),
            VectorBatch.DEFAULT_SIZE,
            MemoryPool.root("load", Long.MAX_VALUE),
            new CancellationToken(),
            FaultPoints.NONE);
    WriteSpec write =
        WriteSpec.ofUnpartitioned(
            new TableName("default", table),
            tableDirectory.toUri().toString(),
            staging.toUri().toString(),
            ORC,
            columns,
            Map.of());
    List<ScanColumn> scanColumns = new ArrayList<>();
    for (int i = 0; i < columns.size(); i++) {
      scanColumns.add(new ScanColumn(columns.get(i).name(), columns.get(i).type(), false, i));
    }
    ScanSpec scan = new ScanSpec(columns, scanColumns, List.of(), Map.of(), Optional.empty());
    BatchSink sink =
        new HdfsBatchSinkFactory(hadoopConfiguration, storageConfig, Runnable::run)
            .open(write, "1", context);
    for (Split split : sourceSplits) {
      try (BatchSource source = uncachedSourceFactory.open(scan, split, context)) {
        while (!source.isFinished()) {
          VectorBatch batch = source.poll();
          if (batch == null) {
            source.blocked().join();
          } else {
            sink.append(batch).join();
          }
        }
      }
    }
    sink.finish().join();
    Files.move(staging, tableDirectory, StandardCopyOption.ATOMIC_MOVE);
  }
}
