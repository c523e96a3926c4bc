package io.nyala.benchmarks.sidebyside;

import io.nyala.benchmarks.peer.AnswerFile;
import io.nyala.benchmarks.sidebyside.ProcessCpu.JvmThreadGroup;
import io.nyala.benchmarks.suite.QueryDialect;
import io.nyala.benchmarks.suite.Suite;
import io.nyala.sandbox.control.StartupProgress;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Runs a suite of queries on several engines, one at a time, and writes a table of the median
 * times. Each engine first runs all queries once, and its results are compared with DuckDB's.
 * Several warm-up runs follow, and then the measured runs. The CPU time covers all processes of an
 * engine. For Nyala and Trino, the JDBC client is not counted.
 */
@Command(
    name = "run",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Runs a suite of queries on Nyala and on other engines in turn, checks each answer against"
          + " DuckDB's, and reports wall and CPU time of the runs after the warm-up.",
      "Generated data and downloaded engines stay in the work directory for later runs."
    })
public final class SideBySide implements Callable<Integer> {
  @Spec private @Nullable CommandSpec spec;

  @Option(
      names = "--suite",
      defaultValue = "tpch",
      paramLabel = "<name>",
      description = "Tables and queries: tpch, tpcds or flights (default: ${DEFAULT-VALUE}).")
  private String suiteName = "";

  @Option(
      names = "--peers",
      split = ",",
      defaultValue = "duckdb,nyala,spark",
      paramLabel = "<name>",
      description =
          "Engines to run, in the given order, or 'all' (default: ${DEFAULT-VALUE}). The engines"
              + " are"
              + " duckdb (Parquet), duckdb-native, nyala, trino and spark. These variants of Nyala"
              + " change one setting: nyala-uncached, nyala-local-reads, nyala-two-executors,"
              + " nyala-new-texts, nyala-interpreted."
              + " Unavailable engines are skipped and listed in the report.")
  private List<String> engineNames = List.of();

  @Option(
      names = "--scale",
      defaultValue = "1",
      description = "Scale factor of TPC-H or TPC-DS (default: ${DEFAULT-VALUE}).")
  private double scale;

  @Option(
      names = "--runs",
      defaultValue = "3",
      description = "Measured runs of each query (default: ${DEFAULT-VALUE}).")
  private int measuredRunCount;

  @Option(
      names = "--warm-up",
      defaultValue = "2",
      description =
          "Warm-up runs of each query after its result is checked (default: ${DEFAULT-VALUE}).")
  private int warmUpRunCount;

  @Option(
      names = "--queries",
      split = ",",
      paramLabel = "<name>",
      description = "Run only these queries, such as q01,q06.")
  private List<String> queryNames = List.of();

  @Option(
      names = "--threads",
      defaultValue = "2",
      description = "Threads of each engine (default: ${DEFAULT-VALUE}).")
  private int threads;

  @Option(
      names = "--heap",
      defaultValue = "4g",
      description = "Heap of Nyala's executor, of Spark and of Trino (default: ${DEFAULT-VALUE}).")
  private String heapSize = "";

  @Option(
      names = "--executor-set",
      paramLabel = "<key>=<value>",
      description = "Setting of Nyala's executor; may be repeated.")
  private Map<String, String> executorSettings = new TreeMap<>();

  @Option(
      names = "--session-set",
      paramLabel = "<key>=<value>",
      description =
          "Setting of Nyala's session, such as nyala.query.memory.limit.mb=64; may be repeated.")
  private Map<String, String> sessionSettings = new TreeMap<>();

  @Mixin private PathOptions paths = new PathOptions();

  @Option(
      names = "--note",
      description = "A line to add to the report, such as what else ran on the machine.")
  private @Nullable String note;

  private final Map<String, String> skipReasonByEngine = new LinkedHashMap<>();
  private final List<PeerResult> results = new ArrayList<>();

  private SideBySide() {}

  public static void main(String[] arguments) {
    SideBySide command = new SideBySide();
    System.exit(new CommandLine(command).execute(arguments));
  }

  @Override
  public Integer call() throws Exception {
    Path source = paths.sourceRoot();
    BenchmarkSettings settings =
        new BenchmarkSettings(
            source,
            paths.workDirectory(),
            selectedSuite(),
            scale,
            threads,
            heapSize,
            executorSettings,
            sessionSettings,
            BenchmarkSettings.readVersions());
    List<String> names =
        loadQueries(settings, QueryDialect.HIVE).stream().map(BenchmarkQuery::name).toList();
    Files.createDirectories(settings.dataDirectory("answers"));
    Instant startTime = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    Path csvFile = settings.dataDirectory("runs-" + startTime.toString().replace(":", "") + ".csv");
    try (BufferedWriter csvWriter = Files.newBufferedWriter(csvFile)) {
      csvWriter.write("peer,query,run,wall seconds,cpu seconds\n");
      for (String name : engineNames.equals(List.of("all")) ? allEngineNames() : engineNames) {
        PeerEngine engine = createEngine(name, settings);
        measure(engine, loadQueries(settings, engine.dialect()), settings, csvWriter);
      }
    }
    Report report =
        new Report(
            settings.suite(),
            describeConditions(settings, startTime),
            names,
            results,
            skipReasonByEngine);
    Path reportFile = paths.reportFile();
    GeneratedSection.write(reportFile, report.sectionName(), report.toMarkdown());
    System.out.println(report.toMarkdown());
    System.out.println(
        "The report was written to "
            + reportFile
            + ". The times of the individual runs are in "
            + csvFile);
    return results.stream().allMatch(result -> result.failures().isEmpty()) ? 0 : 1;
  }

  private Suite selectedSuite() {
    return Suite.ALL.stream()
        .filter(suite -> suite.name().equals(suiteName))
        .findFirst()
        .orElseThrow(
            () ->
                new ParameterException(
                    new CommandLine(this),
                    "Unknown suite '" + suiteName + "' in --suite; see --help"));
  }

  private List<BenchmarkQuery> loadQueries(BenchmarkSettings settings, QueryDialect dialect)
      throws IOException {
    try {
      return BenchmarkQuery.load(
          settings.suite(), dialect, settings.dataDirectory("queries"), queryNames);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(new CommandLine(this), e.getMessage(), e);
    }
  }

  private static List<String> allEngineNames() {
    List<String> all = new ArrayList<>(List.of("duckdb", "duckdb-native"));
    for (NyalaSetup setup : NyalaSetup.values()) {
      all.add(setup.engineName());
    }
    all.addAll(List.of("trino", "spark"));
    return all;
  }

  private PeerEngine createEngine(String name, BenchmarkSettings settings) {
    StartupProgress progress =
        (what, took) ->
            printProgress(
                String.format(Locale.ROOT, "  %-60s %5.1f s", what, took.toMillis() / 1e3));
    return switch (name) {
      case "duckdb" -> new DuckDbPeer(settings, false);
      case "duckdb-native" -> new DuckDbPeer(settings, true);
      case "spark" -> new SparkPeer(settings);
      case "trino" -> new TrinoPeer(settings);
      default ->
          Arrays.stream(NyalaSetup.values())
              .filter(setup -> setup.engineName().equals(name))
              .findFirst()
              .map(setup -> new NyalaPeer(settings, setup, progress))
              .orElseThrow(
                  () ->
                      new ParameterException(
                          new CommandLine(this),
                          "Unknown engine '" + name + "' in --peers; see --help"));
    };
  }

  private void measure(
      PeerEngine engine,
      List<BenchmarkQuery> queries,
      BenchmarkSettings settings,
      BufferedWriter csvWriter)
      throws Exception {
    printProgress(engine.name() + ": starting");
    Thread shutdownHook = new Thread(() -> closeQuietly(engine));
    Runtime.getRuntime().addShutdownHook(shutdownHook);
    try (engine) {
      engine.start();
      printProgress(engine.name() + ": " + engine.description());
      if (engine instanceof NyalaPeer nyala) {
        OrcExport.exportIfMissing(settings, nyala);
      }
      PeerResult result = new PeerResult(engine.name(), engine.description());
      for (int run = 0; run <= warmUpRunCount; run++) {
        runAllQueries(engine, queries, settings, run, result, csvWriter);
      }
      List<Long> processes = engine.processIds();
      long all = ProcessCpu.nanos(processes);
      long compilerNanosBefore = ProcessCpu.nanos(processes, JvmThreadGroup.JIT_COMPILER);
      long collectorNanosBefore = ProcessCpu.nanos(processes, JvmThreadGroup.GARBAGE_COLLECTOR);
      long storageNanosBefore = ProcessCpu.nanos(engine.storageProcessIds());
      for (int run = warmUpRunCount + 1; run <= warmUpRunCount + measuredRunCount; run++) {
        runAllQueries(engine, queries, settings, run, result, csvWriter);
      }
      double spentCpuNanos = Math.max(1, ProcessCpu.nanos(processes) - all);
      result.setCpuShares(
          (ProcessCpu.nanos(processes, JvmThreadGroup.JIT_COMPILER) - compilerNanosBefore)
              / spentCpuNanos,
          (ProcessCpu.nanos(processes, JvmThreadGroup.GARBAGE_COLLECTOR) - collectorNanosBefore)
              / spentCpuNanos,
          (ProcessCpu.nanos(engine.storageProcessIds()) - storageNanosBefore) / spentCpuNanos);
      results.add(result);
    } catch (InterruptedException e) {
      throw e;
    } catch (Exception e) { // Continue with the other engines after any failure.
      printProgress(engine.name() + " is skipped: " + e.getMessage());
      skipReasonByEngine.put(
          engine.name(), String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
    } finally {
      Runtime.getRuntime().removeShutdownHook(shutdownHook);
    }
  }

  /**
   * Runs all queries once. In run number 0 the results are checked. Runs 1 to {@code
   * warmUpRunCount} are the warm-up, and later runs are measured.
   */
  private void runAllQueries(
      PeerEngine engine,
      List<BenchmarkQuery> queries,
      BenchmarkSettings settings,
      int run,
      PeerResult result,
      BufferedWriter csvWriter)
      throws IOException {
    double wall = 0;
    double cpu = 0;
    for (BenchmarkQuery query : queries) {
      if (result.failures().containsKey(query.name())) {
        continue;
      }
      Path answerFile =
          run == 0
              ? settings.dataDirectory("answers").resolve(query.name() + "." + engine.name())
              : null;
      try {
        Measurement measured = timeQuery(engine, query, answerFile);
        csvWriter.write(
            String.format(
                Locale.ROOT,
                "%s,%s,%d,%.3f,%.2f%n",
                engine.name(),
                query.name(),
                run,
                measured.wallNanos() / 1e9,
                measured.cpuNanos() / 1e9));
        csvWriter.flush();
        wall += measured.wallNanos() / 1e9;
        cpu += measured.cpuNanos() / 1e9;
        if (run > warmUpRunCount) {
          result.add(query.name(), measured);
        }
        if (answerFile != null) {
          checkAnswer(answerFile, query, settings, engine, result);
        }
      } catch (Exception e) {
        reportFailure(
            engine, query, String.valueOf(e.getMessage()).lines().findFirst().orElse(""), result);
      }
    }
    if (run == 0) {
      result.setFirstRunCpuSeconds(cpu);
    }
    String kind = run == 0 ? "result check" : run <= warmUpRunCount ? "warm-up" : "measured";
    printProgress(
        String.format(
            Locale.ROOT,
            "%s: run %d of %d (%s): wall %.1f s, CPU %.1f s",
            engine.name(),
            run,
            warmUpRunCount + measuredRunCount,
            kind,
            wall,
            cpu));
  }

  private static Measurement timeQuery(
      PeerEngine engine, BenchmarkQuery query, @Nullable Path answerFile) throws Exception {
    List<Long> processes = engine.processIds();
    long cpu = ProcessCpu.nanos(processes);
    long begin = System.nanoTime();
    engine.run(query, answerFile);
    long wall = System.nanoTime() - begin;
    return new Measurement(wall, ProcessCpu.nanos(processes) - cpu);
  }

  private static void checkAnswer(
      Path answerFile,
      BenchmarkQuery query,
      BenchmarkSettings settings,
      PeerEngine engine,
      PeerResult result)
      throws IOException {
    Path expected = settings.dataDirectory("answers").resolve(query.name() + ".duckdb");
    if (Files.notExists(expected)) {
      reportFailure(
          engine,
          query,
          "the result cannot be checked, because DuckDB's result is missing. Run the benchmark"
              + " once with"
              + " --peers duckdb",
          result);
      return;
    }
    Optional<String> difference =
        AnswerComparison.difference(AnswerFile.read(answerFile), AnswerFile.read(expected));
    if (difference.isPresent()) {
      reportFailure(engine, query, Report.WRONG_ANSWER + difference.get(), result);
    }
  }

  private static void reportFailure(
      PeerEngine engine, BenchmarkQuery query, String reason, PeerResult result) {
    printProgress(engine.name() + ": " + query.name() + ": " + reason);
    result.recordFailure(query.name(), reason);
  }

  private static void closeQuietly(PeerEngine engine) {
    try {
      engine.close();
    } catch (IOException e) {
      printProgress(engine.name() + " could not be stopped: " + e.getMessage());
    }
  }

  private List<String> describeConditions(BenchmarkSettings settings, Instant startTime)
      throws IOException {
    List<String> lines = new ArrayList<>();
    lines.add(
        String.format(
            Locale.ROOT,
            "scale %s, median of %d runs after %d warm-up runs; only one engine runs at a time",
            scale,
            measuredRunCount,
            warmUpRunCount + 1));
    lines.add(
        "CPU: user and system time of all processes of the engine, JIT compiler and garbage"
            + " collector included");
    lines.add(Machine.describe());
    lines.add("commit " + Machine.describeCommit(settings.sourceRoot()) + ", " + startTime);
    if (spec != null) {
      lines.add(
          "command: `benchmarks/run "
              + argumentsForReport(spec.commandLine().getParseResult().originalArgs())
              + "`");
    }
    if (note != null) {
      lines.add(note);
    }
    return lines;
  }

  private static void printProgress(String line) {
    System.out.println(
        Instant.now().truncatedTo(ChronoUnit.SECONDS).toString().substring(11, 19) + " " + line);
  }

  /** Returns the command-line arguments without --dir, --output and --note. */
  private static String argumentsForReport(List<String> arguments) {
    List<String> keptArguments = new ArrayList<>();
    for (int i = 0; i < arguments.size(); i++) {
      String argument = arguments.get(i);
      if (argument.matches("--(dir|output|note)")) {
        i++;
      } else if (!argument.matches("--(dir|output|note)=.*")) {
        keptArguments.add(argument);
      }
    }
    return String.join(" ", keptArguments);
  }
}
