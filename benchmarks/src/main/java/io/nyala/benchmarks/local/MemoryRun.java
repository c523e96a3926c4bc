package io.nyala.benchmarks.local;

import static java.util.Objects.requireNonNull;

import io.nyala.benchmarks.local.LocalQueries.PlanWithSplits;
import io.nyala.benchmarks.peer.AnswerFile;
import io.nyala.benchmarks.sidebyside.AnswerComparison;
import io.nyala.engine.column.DecodedColumn;
import io.nyala.engine.operator.filter.CompiledExpressions;
import io.nyala.engine.operator.filter.ProcessorFactory;
import io.nyala.engine.profile.Counter;
import io.nyala.engine.profile.QueryProfile;
import io.nyala.planner.plan.PlannedQuery;
import io.nyala.planner.testing.PlannerFixture;
import io.nyala.semantics.vector.Literals;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TypeKind;
import io.nyala.spi.vector.VectorBatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Runs the TPC-H queries without and with a memory limit and prints a table. The run fails in these
 * cases:
 *
 * <ul>
 *   <li>A query's result with the limit differs from its result without the limit.
 *   <li>A result differs from DuckDB's.
 *   <li>Memory or spill files leak.
 *   <li>The live heap (the reachable objects) of a query exceeds {@link #HEAP_TOLERANCE_FACTOR}
 *       times the limit.
 * </ul>
 *
 * <p>A query may stay within a small limit without spilling, because the engine gives a query fewer
 * threads when its limit is small, and fewer threads need less memory.
 */
@Command(
    name = "memory",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description =
        "Runs each TPC-H query in this process, first without and then with a memory limit. Prints"
            + " run times, spilled bytes, reserved bytes and the size of the live heap.")
public final class MemoryRun implements Callable<Integer> {
  private static final double MIB = 1 << 20;

  /**
   * Factor by which a query's heap may exceed the memory limit. Some excess is expected, because
   * the engine does not count small objects against the limit.
   */
  private static final double HEAP_TOLERANCE_FACTOR = 1.25;

  @Option(names = "--scale", defaultValue = "1", description = "TPC-H's scale factor.")
  private double scale;

  @Option(
      names = "--limit",
      defaultValue = "64",
      paramLabel = "<MiB>",
      description =
          "Memory limit of a query. With 0, each query runs once, limited only by the heap.")
  private double limitMebibytes;

  @Option(
      names = "--queries",
      split = ",",
      paramLabel = "<number>",
      description = "Run only these queries, 1 to 22.")
  private List<Integer> queryNumbers = List.of();

  @Option(names = "--threads", defaultValue = "2", description = "Number of worker threads.")
  private int threads;

  @Option(
      names = "--heap",
      negatable = true,
      defaultValue = "true",
      fallbackValue = "true",
      description = "Measure the live heap of each query in an additional, slow run.")
  private boolean measuresHeap;

  @Option(
      names = "--from",
      paramLabel = "<directory>",
      description =
          "The directory scale-<n> that was written by an earlier run of benchmarks/run at the"
              + " same scale factor."
              + " The table data is taken from this directory, and query results are compared with"
              + " DuckDB's results in it.")
  private @Nullable Path sideBySideDirectory;

  /** The format of the files that the queries read. */
  enum Format {
    ORC,
    PARQUET
  }

  @Option(
      names = "--format",
      defaultValue = "ORC",
      description =
          "File format of the tables: ORC (files that Nyala writes on first use) or PARQUET (the"
              + " files in the --from directory).")
  private Format format = Format.ORC;

  @Option(
      names = "--dir",
      defaultValue = "${sys:user.home}/.nyala/benchmarks/local",
      description =
          "Directory of the tables, which are generated once (default: ${DEFAULT-VALUE}).")
  private Path directory = Path.of("");

  private final ProcessorFactory processorFactory = new CompiledExpressions();

  MemoryRun() {}

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new MemoryRun()).execute(arguments));
  }

  /**
   * The result and the measurements of one run of a query.
   *
   * @param peakBytes peak of the memory that the engine reserved
   * @param allocatedBytes total bytes that all threads allocated on the heap during the run
   * @param leaks description of the memory and spill files that were not released; empty if none
   */
  private record Run(
      List<List<@Nullable Object>> rows,
      double seconds,
      long peakBytes,
      long allocatedBytes,
      long spilledBytes,
      String leaks) {}

  @Override
  public Integer call() throws Exception {
    Path dataDirectory = sideBySideDirectory;
    if (format == Format.PARQUET && dataDirectory == null) {
      System.err.println("--format PARQUET requires --from, the directory with the Parquet data");
      return 2;
    }
    LocalTables tables =
        new LocalTables(
            directory.resolve("scale-" + scale),
            scale,
            dataDirectory == null ? null : dataDirectory.resolve("parquet"),
            format == Format.ORC);
    System.out.println(
        "| query | seconds without limit | seconds with limit | reserved MiB without limit"
            + " | reserved MiB with limit"
            + " | live heap MiB | spilled MiB | allocated MiB | problems |\n"
            + "|---|---:|---:|---:|---:|---:|---:|---:|---|");
    LocalQueries queries = new LocalQueries(tables);
    boolean allPassed = true;
    for (int query = 1; query <= 22; query++) {
      if (queryNumbers.isEmpty() || queryNumbers.contains(query)) {
        allPassed &= measure(query, tables, queries);
      }
    }
    return allPassed ? 0 : 1;
  }

  private boolean measure(int query, LocalTables tables, LocalQueries queries) throws IOException {
    PlanWithSplits planned = queries.plan(PlannerFixture.tpchQuery(query), "q" + query);
    List<String> problems = new ArrayList<>();
    Run unlimitedRun = null;
    Run limitedRun = null;
    long liveHeapBytes = 0;
    try {
      unlimitedRun = run(planned, tables, 0);
      differenceFromDuckDb(query, unlimitedRun).ifPresent(problems::add);
      if (limitMebibytes > 0) {
        long limitBytes = (long) (limitMebibytes * MIB);
        limitedRun = run(planned, tables, limitBytes);
        liveHeapBytes = measuresHeap ? measurePeakLiveHeap(planned, tables, limitBytes) : 0;
        AnswerComparison.difference(limitedRun.rows(), unlimitedRun.rows())
            .ifPresent(
                difference -> problems.add("the memory limit changes the result: " + difference));
        if (liveHeapBytes > HEAP_TOLERANCE_FACTOR * limitBytes) {
          problems.add("the live heap exceeds the memory limit");
        }
      }
    } catch (NyalaException e) {
      problems.add(e.code() + ": " + e.getMessage());
    }
    Run lastRun = limitedRun == null ? unlimitedRun : limitedRun;
    if (lastRun != null && !lastRun.leaks().isEmpty()) {
      problems.add(lastRun.leaks());
    }
    System.out.printf(
        Locale.ROOT,
        "| q%02d | %s | %s | %s | %s | %s | %s | %s | %s |%n",
        query,
        unlimitedRun == null ? "" : formatNumber(unlimitedRun.seconds()),
        limitedRun == null ? "" : formatNumber(limitedRun.seconds()),
        unlimitedRun == null ? "" : formatNumber(unlimitedRun.peakBytes() / MIB),
        limitedRun == null ? "" : formatNumber(limitedRun.peakBytes() / MIB),
        liveHeapBytes == 0 ? "" : formatNumber(liveHeapBytes / MIB),
        lastRun == null ? "" : formatNumber(lastRun.spilledBytes() / MIB),
        unlimitedRun == null ? "" : formatNumber(unlimitedRun.allocatedBytes() / MIB),
        String.join("; ", problems));
    return problems.isEmpty();
  }

  private static String formatNumber(double value) {
    return String.format(Locale.ROOT, value < 10 ? "%.2f" : "%.1f", value);
  }

  /**
   * Returns how the result differs from DuckDB's; empty if the two results are equal, or if no
   * result of DuckDB is stored.
   */
  private Optional<String> differenceFromDuckDb(int query, Run run) throws IOException {
    Path dataDirectory = sideBySideDirectory;
    Path expected =
        dataDirectory == null
            ? null
            : dataDirectory
                .resolve("answers")
                .resolve(String.format(Locale.ROOT, "q%02d.duckdb", query));
    return expected == null || Files.notExists(expected)
        ? Optional.empty()
        : AnswerComparison.difference(run.rows(), AnswerFile.read(expected));
  }

  /**
   * Runs the query under the given memory limit and returns the peak growth of the live heap in
   * bytes.
   */
  private long measurePeakLiveHeap(PlanWithSplits planned, LocalTables tables, long limitBytes) {
    LiveHeapSampler liveHeap = LiveHeapSampler.start();
    try (liveHeap) {
      run(planned, tables, limitBytes);
    }
    return liveHeap.peakGrowthBytes();
  }

  private Run run(PlanWithSplits planned, LocalTables tables, long limitBytes) {
    List<List<@Nullable Object>> rows = new ArrayList<>();
    try (InProcessCluster cluster =
        new InProcessCluster(
            threads,
            tables.uncachedSourceFactory(),
            processorFactory,
            directory.resolve("spill"))) {
      long allocated = AllocatedBytes.ofAllThreads();
      long begin = System.nanoTime();
      QueryProfile profile =
          cluster.run(
              planned.query().plan(),
              planned.splits(),
              limitBytes,
              batch -> collectRows(batch, planned.query(), rows));
      double seconds = (System.nanoTime() - begin) / 1e9;
      return new Run(
          rows,
          seconds,
          cluster.peakReservedBytes(),
          AllocatedBytes.ofAllThreads() - allocated,
          profile.sumOverOperators(Counter.SPILLED_BYTES),
          cluster.describeLeaks());
    }
  }

  private static void collectRows(
      VectorBatch batch, PlannedQuery planned, List<List<@Nullable Object>> rows) {
    for (int row = 0; row < batch.size(); row++) {
      List<@Nullable Object> values = new ArrayList<>();
      for (int i = 0; i < batch.columnCount(); i++) {
        DecodedColumn column = DecodedColumn.of(batch.column(i));
        DataType type = planned.columns().get(i).type();
        Object value =
            column.isNull(row)
                ? null
                : Literals.readValue(column.base(), column.basePosition(row), type);
        boolean date = type.kind() == TypeKind.DATE && value != null;
        values.add(
            AnswerFile.normalizeValue(
                date ? LocalDate.ofEpochDay((Long) requireNonNull(value)) : value));
      }
      rows.add(values);
    }
  }
}
