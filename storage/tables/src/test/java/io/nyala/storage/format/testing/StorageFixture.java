package io.nyala.storage.format.testing;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.fault.FaultPoints;
import io.nyala.spi.memory.MemoryContext;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.session.QueryConstants;
import io.nyala.spi.source.BatchSource;
import io.nyala.spi.source.BatchSourceFactory;
import io.nyala.spi.source.KindDetails;
import io.nyala.spi.source.ScanColumn;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.source.SourceContext;
import io.nyala.spi.source.Split;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.LazyVector;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import io.nyala.storage.config.StorageConfig;
import io.nyala.storage.hdfs.testing.PosixFiles;
import io.nyala.storage.hdfs.testing.TestMemory;
import io.nyala.storage.source.HdfsBatchSourceFactory;
import java.io.File;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.IntStream;

/** Readers and writers over local files, run to their end on the caller's thread. */
public final class StorageFixture {
  private StorageFixture() {}

  public static org.apache.hadoop.conf.Configuration hadoop() {
    org.apache.hadoop.conf.Configuration hadoop = new org.apache.hadoop.conf.Configuration(false);
    hadoop.set("fs.defaultFS", "file:///");
    PosixFiles.select(hadoop);
    return hadoop;
  }

  public static StorageConfig config(String... keysAndValues) {
    Map<String, String> values = new HashMap<>();
    for (int i = 0; i < keysAndValues.length; i += 2) {
      values.put(keysAndValues[i], keysAndValues[i + 1]);
    }
    return StorageConfig.from(new SiteConfiguration(values));
  }

  public static SourceContext context(int batchSize, TestMemory memory) {
    return context(batchSize, memory, FaultPoints.NONE);
  }

  public static SourceContext context(int batchSize, MemoryContext memory, FaultPoints faults) {
    return context("query_1", batchSize, memory, faults);
  }

  public static SourceContext context(
      String queryId, int batchSize, MemoryContext memory, FaultPoints faults) {
    return new SourceContext(
        new QueryConstants(queryId, Instant.EPOCH, ZoneOffset.UTC, "ann", Set.of(), 7),
        batchSize,
        memory,
        new CancellationToken(),
        faults);
  }

  public static List<Column> columns(Object... namesAndTypes) {
    List<Column> columns = new ArrayList<>();
    for (int i = 0; i < namesAndTypes.length; i += 2) {
      columns.add(new Column((String) namesAndTypes[i], (DataType) namesAndTypes[i + 1], ""));
    }
    return columns;
  }

  /** A scan of all stored columns. */
  public static ScanSpec scan(
      List<Column> columns, Map<String, String> parameters, Expression... pushed) {
    List<ScanColumn> output = new ArrayList<>();
    for (int i = 0; i < columns.size(); i++) {
      output.add(new ScanColumn(columns.get(i).name(), columns.get(i).type(), false, i));
    }
    return new ScanSpec(columns, output, List.of(pushed), parameters, Optional.empty());
  }

  public static Split split(Path file, StorageFormat storage, long start, long length) {
    File local = file.toFile();
    return new Split(
        0,
        file.toUri().toString(),
        0,
        local.length(),
        local.lastModified(),
        start,
        length,
        storage,
        List.of(),
        List.of(),
        List.of(),
        OptionalInt.empty(),
        KindDetails.PLAIN);
  }

  /** The same of a file that HDFS knows by a number, so that it may be cached. */
  public static Split numbered(Split split) {
    return new Split(
        split.ordinal(),
        split.path(),
        17,
        split.fileLength(),
        split.modificationTime(),
        split.start(),
        split.length(),
        split.storage(),
        split.hosts(),
        split.racks(),
        split.partitionValues(),
        split.bucket(),
        KindDetails.PLAIN);
  }

  public static Split whole(Path file, StorageFormat storage) {
    return split(file, storage, 0, file.toFile().length());
  }

  /** All rows of one split as Java values; the account must be empty afterwards. */
  public static List<List<Object>> read(
      StorageConfig config, ScanSpec scan, Split split, int batchSize) {
    return read(config, scan, split, batchSize, 1);
  }

  /**
   * @param distance of the rows of a batch that are decoded and given
   */
  public static List<List<Object>> read(
      StorageConfig config, ScanSpec scan, Split split, int batchSize, int distance) {
    return read(config, scan, split, batchSize, distance, new TestMemory(Long.MAX_VALUE));
  }

  /** The same with an account of the caller's. */
  public static List<List<Object>> read(
      StorageConfig config,
      ScanSpec scan,
      Split split,
      int batchSize,
      int distance,
      TestMemory memory) {
    BatchSourceFactory factory = new HdfsBatchSourceFactory(hadoop(), config, Runnable::run);
    return read(factory, scan, split, batchSize, distance, memory);
  }

  /** The same by a factory that may know the file from before. */
  public static List<List<Object>> read(
      BatchSourceFactory factory, ScanSpec scan, Split split, int batchSize, int distance) {
    return read(factory, scan, split, batchSize, distance, new TestMemory(Long.MAX_VALUE));
  }

  private static List<List<Object>> read(
      BatchSourceFactory factory,
      ScanSpec scan,
      Split split,
      int batchSize,
      int distance,
      TestMemory memory) {
    List<List<Object>> rows = new ArrayList<>();
    try (BatchSource source = factory.open(scan, split, context(batchSize, memory))) {
      for (VectorBatch batch : drain(source, distance)) {
        List<List<Object>> all =
            Rows.of(scan.outputColumns().stream().map(ScanColumn::type).toList(), batch);
        for (int row = 0; row < all.size(); row += distance) {
          rows.add(all.get(row));
        }
      }
    }
    if (memory.reservedBytes() != 0) {
      throw new AssertionError(memory.reservedBytes() + " bytes are still reserved");
    }
    return rows;
  }

  /** Lazy columns are valid until the next poll only. */
  private static VectorBatch loaded(VectorBatch batch, int distance) {
    Vector[] columns = new Vector[batch.columnCount()];
    int[] rows = IntStream.range(0, batch.size()).filter(row -> row % distance == 0).toArray();
    for (int i = 0; i < columns.length; i++) {
      if (distance > 1 && batch.column(i) instanceof LazyVector lazy) {
        var unused = lazy.loadSelectedRows(rows, rows.length);
      }
      columns[i] = batch.column(i) instanceof LazyVector lazy ? lazy.load() : batch.column(i);
    }
    return new VectorBatch(batch.size(), columns);
  }

  public static List<VectorBatch> drain(BatchSource source) {
    return drain(source, 1);
  }

  private static List<VectorBatch> drain(BatchSource source, int distance) {
    List<VectorBatch> batches = new ArrayList<>();
    while (!source.isFinished()) {
      VectorBatch batch = source.poll();
      if (batch == null) {
        source.blocked().join();
      } else {
        batches.add(loaded(batch, distance));
      }
    }
    return batches;
  }
}
