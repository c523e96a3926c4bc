package io.nyala.benchmarks.kernel;

import io.nyala.engine.memory.MemoryPool;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.source.BatchSink;
import io.nyala.spi.source.BatchSource;
import io.nyala.spi.source.ScanColumn;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.source.Split;
import io.nyala.spi.source.WriteSpec;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.ArrayType;
import io.nyala.spi.type.DataType.MapType;
import io.nyala.spi.type.DataType.StructType;
import io.nyala.spi.vector.ArrayVector;
import io.nyala.spi.vector.MapVector;
import io.nyala.spi.vector.Selection;
import io.nyala.spi.vector.StructVector;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import io.nyala.storage.config.StorageConfig;
import io.nyala.storage.metastore.model.StorageFormats;
import io.nyala.storage.sink.HdfsBatchSinkFactory;
import io.nyala.storage.source.HdfsBatchSourceFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;
import org.openjdk.jmh.infra.Blackhole;

/**
 * Measures reading a local ORC or Parquet (zstd) file. The file contains TPC-H's table lineitem,
 * plus nested columns built from lineitem's values. Nyala's own writer creates the file. Decoding
 * runs on the caller's thread.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.Throughput)
@Warmup(iterations = 5, time = 2)
@Measurement(iterations = 5, time = 2)
@Fork(1)
public class ScanBenchmark {
  private static final double SCALE = 0.05;
  private static final int ROWS = 299_814;

  private static final DataType PAIR_TYPE =
      new StructType(
          List.of(
              new StructType.Field("line", DataType.INT),
              new StructType.Field("text", DataType.STRING)));

  private static final List<Column> COLUMNS =
      Stream.concat(
              LineitemRows.COLUMNS.stream(),
              Stream.of(
                  new Column("list", new ArrayType(DataType.INT), ""),
                  new Column("pair", PAIR_TYPE, ""),
                  new Column("map", new MapType(DataType.STRING, DataType.INT), "")))
          .toList();

  /**
   * The sets of columns that the benchmark can read. Q1 and Q6 are the columns that the TPC-H
   * queries 1 and 6 read. LIST, PAIR and MAP are each one nested column: an array, a struct of two
   * fields and a map.
   */
  public enum Columns {
    Q1(
        "l_quantity",
        "l_extendedprice",
        "l_discount",
        "l_tax",
        "l_returnflag",
        "l_linestatus",
        "l_shipdate"),
    Q6("l_quantity", "l_extendedprice", "l_discount", "l_shipdate"),
    ALL(LineitemRows.COLUMNS.stream().map(column -> column.name()).toArray(String[]::new)),
    LIST("list"),
    PAIR("pair"),
    MAP("map");

    @SuppressWarnings("ImmutableEnumChecker") // the list is immutable
    private final List<String> names;

    Columns(String... names) {
      this.names = List.of(names);
    }
  }

  /** The format of the file. */
  public enum Format {
    ORC,
    PARQUET
  }

  @Param public Columns columns;

  @Param public Format format;

  /** Whether decoded columns are kept in the cache, so that repeated scans read them from there. */
  @Param({"false", "true"})
  public boolean kept;

  private Path directory;
  private MemoryPool memory;
  private HdfsBatchSourceFactory sourceFactory;
  private ScanSpec scan;
  private Split split;

  @Setup(Level.Trial)
  public void prepare() throws IOException {
    directory = Files.createTempDirectory("nyala-scan");
    memory = OperatorHarness.createMemoryPool();
    var hadoop = new org.apache.hadoop.conf.Configuration(false);
    hadoop.set("fs.defaultFS", "file:///");
    hadoop.set("fs.file.impl", "org.apache.hadoop.fs.LocalFileSystem");
    StorageConfig config = StorageConfig.from(new SiteConfiguration(Map.of()));
    StorageFormat storage =
        format == Format.ORC ? StorageFormats.orc(Map.of()) : StorageFormats.parquet(Map.of());
    writeFile(new HdfsBatchSinkFactory(hadoop, config, Runnable::run), storage);
    sourceFactory = new HdfsBatchSourceFactory(hadoop, config, Runnable::run);
    List<ScanColumn> output = new ArrayList<>();
    for (String name : columns.names) {
      int ordinal = COLUMNS.stream().map(Column::name).toList().indexOf(name);
      output.add(new ScanColumn(name, COLUMNS.get(ordinal).type(), false, ordinal));
    }
    scan = new ScanSpec(COLUMNS, output, List.of(), Map.of(), Optional.empty());
    split = createSplitOfWrittenFile(storage);
  }

  private void writeFile(HdfsBatchSinkFactory sinks, StorageFormat storage) {
    WriteSpec write =
        WriteSpec.ofUnpartitioned(
            new TableName("tpch", "lineitem"),
            directory.toUri().toString(),
            directory.resolve("staging").toUri().toString(),
            storage,
            COLUMNS,
            Map.of());
    BatchSink sink = sinks.open(write, "1", OperatorHarness.createSourceContext(memory));
    List<String> all = Columns.ALL.names;
    for (VectorBatch batch : LineitemRows.generateBatches(SCALE, all)) {
      sink.append(withNestedColumns(batch)).join();
    }
    sink.finish().join();
  }

  /**
   * Adds nested columns: an array of 0 to 4 part keys, a struct of line number and comment, and a
   * map from comment to line number with 0 to 4 entries.
   */
  private static VectorBatch withNestedColumns(VectorBatch lineitems) {
    int size = lineitems.size();
    int[] starts = IntStream.range(0, size).toArray();
    int[] lengths = IntStream.range(0, size).map(i -> Math.min(i % 5, size - i)).toArray();
    Vector number = lineitems.column(LineitemRows.columnIndex("l_linenumber"));
    Vector text = lineitems.column(LineitemRows.columnIndex("l_comment"));
    Vector part = lineitems.column(LineitemRows.columnIndex("l_partkey"));
    Vector[] columns = Arrays.copyOf(lineitems.columns().toArray(new Vector[0]), COLUMNS.size());
    columns[COLUMNS.size() - 3] = new ArrayVector(size, null, starts, lengths, part);
    columns[COLUMNS.size() - 2] = new StructVector(size, null, List.of(number, text));
    columns[COLUMNS.size() - 1] = new MapVector(size, null, starts, lengths, text, number);
    return new VectorBatch(size, columns);
  }

  private Split createSplitOfWrittenFile(StorageFormat storage) throws IOException {
    Path file;
    try (Stream<Path> files = Files.walk(directory)) {
      file =
          files
              .filter(Files::isRegularFile)
              .filter(path -> !path.getFileName().toString().endsWith(".crc"))
              .findFirst()
              .orElseThrow();
    }
    long length = Files.size(file);
    // A file with id 0 is never cached.
    return Split.ofWholeFile(
        file.toUri().toString(),
        /* fileId= */ kept ? 1 : 0,
        length,
        Files.getLastModifiedTime(file).toMillis(),
        storage);
  }

  @Benchmark
  @OperationsPerInvocation(ROWS)
  public long scan(Blackhole sink) {
    long rows = 0;
    try (BatchSource source =
        sourceFactory.open(scan, split, OperatorHarness.createSourceContext(memory))) {
      while (!source.isFinished()) {
        VectorBatch batch = source.poll();
        if (batch == null) {
          source.blocked().join();
        } else {
          rows += batch.size();
          sink.consume(Selection.loadAllColumns(batch));
        }
      }
    }
    if (rows != ROWS) {
      throw new IllegalStateException("Read " + rows + " rows instead of " + ROWS);
    }
    return rows;
  }

  @TearDown(Level.Trial)
  public void deleteFiles() throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
