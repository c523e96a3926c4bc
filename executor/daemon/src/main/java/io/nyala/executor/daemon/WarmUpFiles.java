package io.nyala.executor.daemon;

import io.nyala.engine.memory.MemoryPool;
import io.nyala.engine.warmup.WarmUpColumn;
import io.nyala.engine.warmup.WarmUpTable;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.fault.FaultPoints;
import io.nyala.spi.plan.DistributedPlan;
import io.nyala.spi.plan.PlanNode;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.session.QueryConstants;
import io.nyala.spi.source.BatchSink;
import io.nyala.spi.source.BatchSourceFactory;
import io.nyala.spi.source.KindDetails;
import io.nyala.spi.source.SourceContext;
import io.nyala.spi.source.Split;
import io.nyala.spi.source.WriteSpec;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import io.nyala.storage.config.StorageConfig;
import io.nyala.storage.metastore.model.StorageFormats;
import io.nyala.storage.sink.HdfsBatchSinkFactory;
import io.nyala.storage.source.HdfsBatchSourceFactory;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileUtil;
import org.apache.hadoop.fs.RawLocalFileSystem;

/**
 * Writes the {@link WarmUpTable}s to a local directory, reads them, and deletes them at the end.
 * Not thread-safe.
 */
final class WarmUpFiles implements AutoCloseable {
  private static final int ROWS_PER_FILE = 150_000;

  /** Decides before each step whether the warm-up goes on. May wait. */
  interface Pacer {
    boolean awaitNextStep() throws InterruptedException;
  }

  /**
   * The local file system, with its own byte counters. The cost ledger reads Hadoop's shared
   * counters.
   */
  static final class UncountedFileSystem extends RawLocalFileSystem {
    @Override
    public void initialize(URI uri, Configuration configuration) throws IOException {
      super.initialize(uri, configuration);
      statistics = new Statistics(uri.getScheme());
    }
  }

  private final Path directory;
  private final Configuration hadoop = new Configuration(false);
  private final Map<WarmUpTable, List<Split>> splitsByTable = new EnumMap<>(WarmUpTable.class);
  private final Random random = new Random(1);

  /** Deletes whatever a killed process has left in {@code directory}. */
  WarmUpFiles(Path directory) {
    this.directory = directory.toAbsolutePath();
    hadoop.set("fs.defaultFS", "file:///");
    hadoop.set("fs.file.impl", UncountedFileSystem.class.getName());
    // Hadoop would otherwise share this file system with the rest of the process.
    hadoop.setBoolean("fs.file.impl.disable.cache", true);
    close();
  }

  /** Writes all tables. Returns false if the pacer has ended the warm-up meanwhile. */
  boolean writeTables(Pacer pacer) throws IOException, InterruptedException {
    for (WarmUpTable table : WarmUpTable.values()) {
      List<Split> splits = new ArrayList<>();
      for (int firstRow = 0; firstRow < table.rows(); firstRow += ROWS_PER_FILE) {
        Path target =
            Files.createDirectories(directory.resolve(table.tableName().table() + firstRow));
        if (!writeFile(table, firstRow, target, pacer)) {
          return false;
        }
        splits.add(splitOf(splits.size(), target, formatOf(table)));
      }
      splitsByTable.put(table, splits);
    }
    return true;
  }

  private boolean writeFile(WarmUpTable table, int firstRow, Path target, Pacer pacer)
      throws InterruptedException {
    List<WarmUpColumn> columns = table.columns();
    int endRow = Math.min(table.rows(), firstRow + ROWS_PER_FILE);
    BatchSink sink = openSink(table, locationOf(target));
    boolean isComplete = false;
    try {
      for (int row = firstRow; row < endRow; row += VectorBatch.DEFAULT_SIZE) {
        if (!pacer.awaitNextStep()) {
          return false;
        }
        int count = Math.min(VectorBatch.DEFAULT_SIZE, endRow - row);
        Vector[] vectors = new Vector[columns.size()];
        for (int i = 0; i < vectors.length; i++) {
          vectors[i] = columns.get(i).generate(row, count, random);
        }
        sink.append(new VectorBatch(count, vectors)).join();
      }
      sink.finish().join();
      isComplete = true;
      return true;
    } finally {
      if (!isComplete) {
        sink.abort();
      }
    }
  }

  private BatchSink openSink(WarmUpTable table, String location) {
    WriteSpec write =
        WriteSpec.ofUnpartitioned(
            table.tableName(),
            location,
            location,
            formatOf(table),
            table.columns().stream().map(WarmUpColumn::column).toList(),
            Map.of());
    SourceContext context =
        new SourceContext(
            new QueryConstants("warm-up", Instant.EPOCH, ZoneOffset.UTC, "warm-up", Set.of(), 1),
            VectorBatch.DEFAULT_SIZE,
            MemoryPool.root("warm-up", Long.MAX_VALUE),
            new CancellationToken(),
            FaultPoints.NONE);
    return new HdfsBatchSinkFactory(hadoop, storageConfig(1), Runnable::run)
        .open(write, "1", context);
  }

  private static StorageFormat formatOf(WarmUpTable table) {
    return table.format() == StorageFormat.Kind.PARQUET
        ? StorageFormats.parquet(Map.of())
        : StorageFormats.orc(Map.of());
  }

  /** Returns a path as Hadoop writes it, which is without escapes. */
  private static String locationOf(Path path) {
    return "file:" + path;
  }

  /** Returns the split for the only file below a directory. */
  private static Split splitOf(int ordinal, Path parent, StorageFormat format) throws IOException {
    try (Stream<Path> paths = Files.walk(parent)) {
      Path file = paths.filter(Files::isRegularFile).findAny().orElseThrow();
      long length = Files.size(file);
      long fileId = 1; // files without an id are not cached
      return new Split(
          ordinal,
          locationOf(file),
          fileId,
          length,
          Files.getLastModifiedTime(file).toMillis(),
          0,
          length,
          format,
          List.of("localhost"),
          List.of("/rack"),
          List.of(),
          OptionalInt.empty(),
          KindDetails.PLAIN);
    }
  }

  /** Returns readers with a new file cache. A size of one byte turns the cache off. */
  BatchSourceFactory createReaders(long cacheBytes, Executor ioThreads) {
    return new HdfsBatchSourceFactory(hadoop, storageConfig(cacheBytes), ioThreads);
  }

  private static StorageConfig storageConfig(long cacheBytes) {
    return StorageConfig.from(
        new SiteConfiguration(Map.of("nyala.storage.cache.bytes", Long.toString(cacheBytes))));
  }

  /**
   * Returns the splits of each scan by its node id.
   *
   * @throws IllegalArgumentException if the plan reads any table besides the made-up ones
   */
  Map<Integer, List<Split>> splitsFor(DistributedPlan plan) {
    Map<Integer, List<Split>> splits = new HashMap<>();
    plan.fragments().forEach(fragment -> collectSplits(fragment.root(), splits));
    return splits;
  }

  private void collectSplits(PlanNode node, Map<Integer, List<Split>> splits) {
    if (node instanceof PlanNode.TableScan scan) {
      splits.put(
          scan.id(),
          WarmUpTable.find(scan.table())
              .map(splitsByTable::get)
              .orElseThrow(
                  () -> new IllegalArgumentException("The warm-up has no table " + scan.table())));
    }
    node.inputs().forEach(input -> collectSplits(input, splits));
  }

  @Override
  public void close() {
    FileUtil.fullyDelete(directory.toFile());
  }
}
