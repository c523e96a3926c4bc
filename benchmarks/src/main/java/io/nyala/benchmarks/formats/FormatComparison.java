package io.nyala.benchmarks.formats;

import io.nyala.benchmarks.machine.Machine;
import io.nyala.benchmarks.sidebyside.BenchmarkSettings;
import io.nyala.benchmarks.sidebyside.GeneratedSection;
import io.nyala.benchmarks.sidebyside.NyalaPeer;
import io.nyala.benchmarks.sidebyside.NyalaSetup;
import io.nyala.benchmarks.sidebyside.PathOptions;
import io.nyala.benchmarks.sidebyside.TrinoServer;
import io.nyala.benchmarks.sidebyside.UnavailablePeerException;
import io.nyala.benchmarks.suite.Suite;
import io.nyala.sandbox.control.Sandbox;
import io.nyala.sandbox.control.SandboxPrincipals;
import io.nyala.sandbox.control.data.KerberosUser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/**
 * Measures how much more time queries take on transactional and Iceberg tables than on plain ORC or
 * Parquet tables.
 */
@Command(
    name = "table-formats",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Runs the same queries on plain tables and on transactional or Iceberg tables with the same"
          + " rows, checks each answer against DuckDB's, and reports CPU and wall time in"
          + " Markdown.",
      "Test data and the installations of other engines stay in the work directory for later runs."
    })
public final class FormatComparison implements Callable<Integer> {
  private static final String NYALA_CACHED = "nyala";
  private static final String NYALA_UNCACHED = "nyala-uncached";
  private static final String TRINO = "trino";
  private static final int WORKER_THREADS = 2;
  private static final String HEAP_SIZE = "6g";

  /**
   * The size of Nyala's file cache. At TPC-H scale factor 1, the cache can hold the tables of one
   * workload in all compared formats.
   */
  private static final long CACHE_BYTES = 2L << 30;

  /**
   * The maximum number of warm-up rounds on Trino, and also of measured rounds. A round runs each
   * query of a workload on each table format, which takes a long time on Trino.
   */
  private static final int MAX_TRINO_ROUNDS = 2;

  @Option(
      names = "--engines",
      split = ",",
      defaultValue = NYALA_CACHED + "," + NYALA_UNCACHED + "," + TRINO,
      paramLabel = "<name>",
      description =
          "Engines to measure: nyala (with its file cache), nyala-uncached (without the cache) and"
              + " trino (default: ${DEFAULT-VALUE}).")
  private List<String> engines = List.of();

  @Option(
      names = "--workloads",
      split = ",",
      defaultValue = "acid,iceberg",
      paramLabel = "<name>",
      description =
          "Workloads to run: acid (scans of transactional tables) and iceberg (TPC-H on Iceberg"
              + " tables) (default: ${DEFAULT-VALUE}).")
  private List<String> workloadNames = List.of();

  @Option(
      names = "--scale",
      defaultValue = "1",
      description = "TPC-H scale factor (default: ${DEFAULT-VALUE}).")
  private double scale;

  @Option(
      names = "--runs",
      defaultValue = "6",
      description =
          "Number of measured rounds; Trino runs at most two (default: ${DEFAULT-VALUE}).")
  private int measuredRoundCount;

  @Option(
      names = "--warm-up",
      defaultValue = "4",
      description = "Number of warm-up rounds; Trino runs at most two (default: ${DEFAULT-VALUE}).")
  private int warmUpRoundCount;

  @Option(names = "--reload", description = "Load the test tables again even if they exist.")
  private boolean shouldReloadTables;

  @Mixin private PathOptions paths = new PathOptions();

  @Option(
      names = "--note",
      description = "A line to add to the report, such as what else ran on the machine.")
  private @Nullable String reportNote;

  private final FormatReport report = new FormatReport();
  private List<Workload> workloads = List.of();
  private boolean hasNyalaFailed;

  private FormatComparison() {}

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new FormatComparison()).execute(arguments));
  }

  @Override
  public Integer call() throws Exception {
    BenchmarkSettings settings = settings();
    List<Workload> all = Workload.all(settings.directory().resolve("queries"));
    requireKnown("workload", workloadNames, all.stream().map(Workload::name).toList());
    requireKnown("engine", engines, List.of(NYALA_CACHED, NYALA_UNCACHED, TRINO));
    if (measuredRoundCount < 1) {
      throw new ParameterException(new CommandLine(this), "--runs must be at least 1");
    }
    workloads = all.stream().filter(workload -> workloadNames.contains(workload.name())).toList();
    printProgress("duckdb: computing the expected answers");
    ExpectedAnswers expectedAnswers = new ExpectedAnswers(settings, workloads);
    if (shouldReloadTables
        || workloads.stream()
            .flatMap(workload -> workload.variants().stream())
            .anyMatch(variant -> Files.notExists(markerFile(settings, variant)))) {
      // The tables are loaded in a separate start of the sandbox (the local test cluster).
      // Otherwise, loading would warm up the JVMs and favor the engine that is measured first.
      withSandbox(settings, NyalaSetup.UNCACHED, nyala -> loadTables(settings, nyala.sandbox()));
    }
    if (engines.contains(NYALA_CACHED)) {
      withSandbox(settings, NyalaSetup.DEFAULT, nyala -> measureNyala(nyala, expectedAnswers));
    }
    if (engines.contains(NYALA_UNCACHED) || engines.contains(TRINO)) {
      withSandbox(
          settings,
          NyalaSetup.UNCACHED,
          nyala -> {
            if (engines.contains(NYALA_UNCACHED)) {
              measureNyala(nyala, expectedAnswers);
            }
            if (engines.contains(TRINO)) {
              measureTrino(settings, nyala.sandbox(), expectedAnswers);
            }
          });
    }
    Path file = paths.reportFile();
    String text = report.toMarkdown(describeConditions(settings));
    GeneratedSection.write(file, "table formats", text);
    System.out.println(text + "\nWritten to " + file);
    return hasNyalaFailed ? 1 : 0;
  }

  private void requireKnown(String kind, List<String> names, List<String> knownNames) {
    for (String name : names) {
      if (!knownNames.contains(name)) {
        throw new ParameterException(
            new CommandLine(this), "Unknown " + kind + " '" + name + "'. Use one of " + knownNames);
      }
    }
  }

  private BenchmarkSettings settings() throws IOException {
    return new BenchmarkSettings(
        paths.sourceRoot(),
        paths.workDirectory(),
        Suite.TPCH,
        scale,
        WORKER_THREADS,
        HEAP_SIZE,
        Map.of("nyala.storage.cache.bytes", Long.toString(CACHE_BYTES)),
        Map.of(),
        BenchmarkSettings.readVersions());
  }

  @FunctionalInterface
  private interface SandboxWork {
    void run(NyalaPeer nyala) throws Exception;
  }

  private static void withSandbox(BenchmarkSettings settings, NyalaSetup setup, SandboxWork work)
      throws Exception {
    printProgress("starting the sandbox");
    try (NyalaPeer nyala =
        new NyalaPeer(settings, setup, (step, took) -> printProgress("  " + step))) {
      nyala.start();
      work.run(nyala);
    }
  }

  /**
   * Returns the path of a variant's marker file. The file is created once all tables of the variant
   * are loaded.
   */
  private static Path markerFile(BenchmarkSettings settings, TableVariant variant) {
    return settings.dataDirectory("sandbox").resolve(variant.database() + ".loaded");
  }

  private void loadTables(BenchmarkSettings settings, Sandbox sandbox)
      throws IOException, SQLException {
    try (Connection connection =
            KerberosUser.login(sandbox, SandboxPrincipals.ADMINISTRATOR).connect("default");
        Statement statement = connection.createStatement()) {
      for (Workload workload : workloads) {
        for (TableVariant variant : workload.variants()) {
          Path marker = markerFile(settings, variant);
          if (shouldReloadTables || Files.notExists(marker)) {
            printProgress("loading " + variant.database());
            Files.deleteIfExists(marker);
            for (String sql : variant.loadStatements(workload.tables())) {
              statement.execute(sql);
            }
            Files.createFile(marker);
          }
        }
      }
    }
  }

  private void measureNyala(NyalaPeer nyala, ExpectedAnswers expectedAnswers) throws Exception {
    KerberosUser user = KerberosUser.login(nyala.sandbox(), SandboxPrincipals.ADMINISTRATOR);
    for (Workload workload : workloads) {
      try (AlternatingRuns rounds =
          new AlternatingRuns(workload, expectedAnswers, nyala.processIds())) {
        rounds.connect(variant -> user.connect(variant.database()));
        for (int round = 0; round < warmUpRoundCount + measuredRoundCount; round++) {
          printProgress(nyala.name() + ": " + workload.title() + ", round " + (round + 1));
          rounds.runRound(workload.repetitions(), round >= warmUpRoundCount);
        }
        report.add(nyala.name(), workload, rounds.results());
        hasNyalaFailed |=
            rounds.results().values().stream().anyMatch(result -> !result.failures().isEmpty());
      }
    }
  }

  private void measureTrino(
      BenchmarkSettings settings, Sandbox sandbox, ExpectedAnswers expectedAnswers)
      throws Exception {
    printProgress("trino: starting");
    try (TrinoServer trino = new TrinoServer(settings, "trino-on-sandbox")) {
      trino.start(
          SandboxCatalogs.properties(sandbox.layout()),
          SandboxCatalogs.jvmOptions(sandbox.layout()));
      List<Long> processIds = new ArrayList<>(trino.processIds());
      for (String service : List.of("hdfs", "metastore")) {
        sandbox.process(service).handle().ifPresent(process -> processIds.add(process.pid()));
      }
      int warmUpRounds = Math.min(warmUpRoundCount, MAX_TRINO_ROUNDS);
      for (Workload workload : workloads) {
        try (AlternatingRuns rounds = new AlternatingRuns(workload, expectedAnswers, processIds)) {
          rounds.connect(
              variant ->
                  trino
                      .connector(SandboxCatalogs.catalogOf(variant), variant.database())
                      .connect());
          for (int round = 0;
              round < warmUpRounds + Math.min(measuredRoundCount, MAX_TRINO_ROUNDS);
              round++) {
            printProgress("trino: " + workload.title() + ", round " + (round + 1));
            rounds.runRound(1, round >= warmUpRounds);
          }
          report.add(TRINO, workload, rounds.results());
        }
      }
    } catch (UnavailablePeerException | IOException | SQLException e) {
      report.recordSkippedEngine(
          TRINO, String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
    }
  }

  private List<String> describeConditions(BenchmarkSettings settings) throws IOException {
    List<String> lines = new ArrayList<>();
    lines.add(
        String.format(
            Locale.ROOT,
            "`benchmarks/table-formats` at scale %s: medians of %d rounds after %d warm-up"
                + " rounds; for Trino, of %d rounds after %d warm-up rounds",
            scale,
            measuredRoundCount,
            warmUpRoundCount,
            Math.min(measuredRoundCount, MAX_TRINO_ROUNDS),
            Math.min(warmUpRoundCount, MAX_TRINO_ROUNDS)));
    lines.add(
        String.format(
            Locale.ROOT,
            "Nyala and Trino %s read the same tables from Kerberized HDFS, each with %d worker"
                + " threads and %s of heap",
            settings.version("trino"),
            WORKER_THREADS,
            HEAP_SIZE));
    lines.add(
        "**nyala** has a file cache of "
            + (CACHE_BYTES >> 30)
            + " GiB; **nyala-uncached** and **trino** have none");
    lines.add(
        "CPU: user and system time, summed over the processes of the engine, HDFS and the"
            + " metastore");
    lines.add(Machine.describe());
    lines.add(
        "commit "
            + Machine.describeCommit(paths.sourceRoot())
            + ", "
            + Instant.now().truncatedTo(ChronoUnit.SECONDS));
    if (reportNote != null) {
      lines.add(reportNote);
    }
    return lines;
  }

  private static void printProgress(String line) {
    System.out.println(
        Instant.now().truncatedTo(ChronoUnit.SECONDS).toString().substring(11, 19) + " " + line);
  }
}
