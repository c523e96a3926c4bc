package io.nyala.benchmarks.throughput;

import io.nyala.benchmarks.figures.FigureStore;
import io.nyala.benchmarks.figures.PerformanceTarget;
import io.nyala.benchmarks.figures.TargetFigure;
import io.nyala.benchmarks.machine.Machine;
import io.nyala.benchmarks.sidebyside.BenchmarkQuery;
import io.nyala.benchmarks.sidebyside.BenchmarkSettings;
import io.nyala.benchmarks.sidebyside.Connector;
import io.nyala.benchmarks.sidebyside.DuckDbPeer;
import io.nyala.benchmarks.sidebyside.GeneratedSection;
import io.nyala.benchmarks.sidebyside.NyalaPeer;
import io.nyala.benchmarks.sidebyside.NyalaSetup;
import io.nyala.benchmarks.sidebyside.OrcExport;
import io.nyala.benchmarks.sidebyside.PathOptions;
import io.nyala.benchmarks.sidebyside.PeerEngine;
import io.nyala.benchmarks.sidebyside.TrinoPeer;
import io.nyala.benchmarks.sidebyside.UnavailablePeerException;
import io.nyala.benchmarks.suite.Suite;
import io.nyala.sandbox.control.SandboxPrincipals;
import io.nyala.sandbox.control.data.KerberosUser;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The command that measures writing and concurrent sessions on one engine after the other. */
@Command(
    name = "throughput",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description =
        "Measures how fast Nyala, Trino and DuckDB write lineitem, and how many queries of TPC-H"
            + " Nyala and Trino answer for many sessions at once. Checks all answers.")
public final class Throughput implements Callable<Integer> {
  private static final int WORKER_THREADS = 2;
  private static final String HEAP_SIZE = "6g";

  /** The number of sessions to which the performance targets apply. */
  private static final int TARGET_SESSIONS = 16;

  @Option(
      names = "--scale",
      defaultValue = "1",
      description = "TPC-H scale factor (default: ${DEFAULT-VALUE}).")
  private double scale;

  @Option(
      names = "--sessions",
      defaultValue = "" + TARGET_SESSIONS,
      description = "Concurrent sessions (default: ${DEFAULT-VALUE}).")
  private int sessionCount;

  @Option(
      names = "--runs",
      defaultValue = "3",
      description = "Measured runs of each write (default: ${DEFAULT-VALUE}).")
  private int runCount;

  @Option(
      names = "--seconds",
      defaultValue = "15",
      description =
          "Time in which the measured sessions begin new rounds (default: ${DEFAULT-VALUE}).")
  private int seconds;

  @Option(
      names = "--warm-up-seconds",
      paramLabel = "<seconds>",
      defaultValue = "45",
      description = "Time in which the warm-up begins new rounds (default: ${DEFAULT-VALUE}).")
  private int warmUpSeconds;

  @Option(names = "--skip-trino", description = "Measure only Nyala and DuckDB.")
  private boolean skipsTrino;

  @Mixin private PathOptions paths = new PathOptions();

  private final List<WriteMeasurement.Result> writeResults = new ArrayList<>();
  private final List<SessionMeasurement.Result> sessionResults = new ArrayList<>();
  private final List<String> conditions = new ArrayList<>();
  private boolean hasFailed;

  private Throughput() {}

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new Throughput()).execute(arguments));
  }

  @Override
  public Integer call() throws Exception {
    if (scale <= 0 || sessionCount < 1 || runCount < 1 || seconds < 1 || warmUpSeconds < 1) {
      throw new ParameterException(
          new CommandLine(this),
          "--scale, --sessions, --runs, --seconds and --warm-up-seconds must be greater than 0");
    }
    String commit = Machine.describeCommit(paths.sourceRoot());
    // Replaces the figures of earlier runs, which must not remain if this run fails.
    storeFigures(commit);
    BenchmarkSettings settings =
        new BenchmarkSettings(
            paths.sourceRoot(),
            paths.workDirectory(),
            Suite.TPCH,
            scale,
            WORKER_THREADS,
            HEAP_SIZE,
            Map.of(),
            Map.of(),
            BenchmarkSettings.readVersions());
    Path directory = settings.dataDirectory("throughput");
    List<CheckedQuery> queries = new ArrayList<>();
    WriteMeasurement writes;
    try (DuckDbPeer duckDb = new DuckDbPeer(settings, false)) {
      List<BenchmarkQuery> texts = BenchmarkQuery.loadTpchQueries(directory, List.of());
      start(duckDb);
      for (BenchmarkQuery query : texts) {
        queries.add(CheckedQuery.answeredBy(duckDb, query));
      }
      writes = new WriteMeasurement(duckDb, directory, runCount);
      writeResults.addAll(writes.measure(duckDb));
    }
    // The timeout grows with the number of sessions, because their queries share the processors.
    int timeoutSeconds = settings.queryTimeoutSeconds() * sessionCount;
    measureServers(settings, new SessionMeasurement(queries, timeoutSeconds), writes);
    storeFigures(commit);
    String report = toMarkdown(commit);
    GeneratedSection.write(
        paths.reportFile(), GeneratedSection.nameAtScale("throughput", scale), report);
    System.out.println(report);
    return hasFailed ? 1 : 0;
  }

  private void measureServers(
      BenchmarkSettings settings, SessionMeasurement sessions, WriteMeasurement writes)
      throws InterruptedException {
    try (NyalaPeer nyala =
        new NyalaPeer(
            settings, NyalaSetup.DEFAULT, (step, took) -> System.out.println("  " + step))) {
      start(nyala);
      OrcExport.exportIfMissing(settings, nyala);
      KerberosUser user = KerberosUser.login(nyala.sandbox(), SandboxPrincipals.ADMINISTRATOR);
      measureSessions(sessions, nyala, () -> user.connect("tpch"));
      writeResults.addAll(writes.measure(nyala));
    } catch (Exception e) {
      reportFailure("nyala", e);
    }
    if (!skipsTrino) {
      try (TrinoPeer trino = new TrinoPeer(settings)) {
        start(trino);
        measureSessions(sessions, trino, trino.connector());
        writeResults.addAll(writes.measure(trino));
      } catch (Exception e) {
        reportFailure("trino", e);
      }
    }
  }

  /** Adds a failure to the report, so that the other measurements can continue. */
  private void reportFailure(String subject, Exception failure) throws InterruptedException {
    if (failure instanceof InterruptedException interruption) {
      throw interruption;
    }
    hasFailed |= !(failure instanceof UnavailablePeerException);
    System.err.println(subject + " failed: " + failure);
    conditions.add(
        subject
            + " failed: "
            + String.valueOf(failure.getMessage()).lines().findFirst().orElse(""));
  }

  private void storeFigures(String commit) throws IOException {
    FigureStore store = new FigureStore(paths.workDirectory(), scale);
    store.write(PerformanceTarget.WRITE_TO_DUCKDB, worstWriteRatio("duckdb"), commit);
    if (!skipsTrino) {
      store.write(PerformanceTarget.WRITE_TO_TRINO, worstWriteRatio("trino"), commit);
    }
    if (sessionCount == TARGET_SESSIONS) {
      store.write(PerformanceTarget.SESSIONS_TO_ONE, sessionRatio("nyala", 1), commit);
      if (!skipsTrino) {
        store.write(
            PerformanceTarget.SESSIONS_TO_TRINO, sessionRatio("trino", sessionCount), commit);
      }
    }
  }

  /**
   * Compares each of Nyala's writes with the same statement on Trino, or with DuckDB's only one.
   */
  private TargetFigure worstWriteRatio(String baseline) {
    List<Double> ratios = new ArrayList<>();
    for (WriteMeasurement.Result write : writesOf("nyala")) {
      for (WriteMeasurement.Result other : writesOf(baseline)) {
        if (baseline.equals("duckdb") || other.statement().equals(write.statement())) {
          ratios.add(write.cpu() / other.cpu());
        }
      }
    }
    return TargetFigure.of(ratios.stream().max(Double::compare).orElse(Double.NaN));
  }

  private List<WriteMeasurement.Result> writesOf(String engine) {
    return writeResults.stream().filter(write -> write.engine().equals(engine)).toList();
  }

  private TargetFigure sessionRatio(String baseline, int baselineSessions) {
    return TargetFigure.of(
        queriesPerHour("nyala", sessionCount) / queriesPerHour(baseline, baselineSessions));
  }

  /** Returns NaN if the measurement is missing. */
  private double queriesPerHour(String engine, int sessions) {
    return sessionResults.stream()
        .filter(result -> result.engine().equals(engine) && result.sessions() == sessions)
        .mapToDouble(SessionMeasurement.Result::queriesPerHour)
        .findFirst()
        .orElse(Double.NaN);
  }

  private void start(PeerEngine engine) throws Exception {
    System.out.println(engine.name() + ": starting");
    engine.start();
    conditions.add("**" + engine.name() + "**: " + engine.description());
  }

  private void measureSessions(SessionMeasurement sessions, PeerEngine engine, Connector connector)
      throws InterruptedException {
    try {
      // The warm-up begins with one session, which leaves more CPU time for the JIT compiler.
      checkAnswers(sessions.measure(engine, connector, 1, warmUpSeconds / 2));
      checkAnswers(sessions.measure(engine, connector, sessionCount, (warmUpSeconds + 1) / 2));
      // The engine gets faster while the JIT compiler works. The order many, one, one, many
      // gives both session counts the same average warm-up.
      List<SessionMeasurement.Result> runs = new ArrayList<>();
      for (int count : List.of(sessionCount, 1, 1, sessionCount)) {
        SessionMeasurement.Result result = sessions.measure(engine, connector, count, seconds);
        checkAnswers(result);
        runs.add(result);
      }
      sessionResults.add(runs.get(0).averageWith(runs.get(3)));
      sessionResults.add(runs.get(1).averageWith(runs.get(2)));
    } catch (Exception e) {
      reportFailure("The sessions of " + engine.name(), e);
    }
  }

  /** Fails for a wrong answer of Nyala. Differing answers of other engines are only reported. */
  private void checkAnswers(SessionMeasurement.Result result) throws IOException {
    if (result.differingQueries().isEmpty()) {
      return;
    }
    String line =
        result.engine() + " differs from DuckDB in " + String.join(", ", result.differingQueries());
    if (result.engine().equals("nyala")) {
      throw new IOException(line);
    }
    if (!conditions.contains(line)) {
      conditions.add(line);
    }
  }

  private String toMarkdown(String commit) throws IOException {
    String title = GeneratedSection.nameAtScale("Writing, and many sessions", scale);
    StringBuilder text = new StringBuilder("## " + title + "\n\n");
    text.append(
        GeneratedSection.listItem(
            "`benchmarks/throughput` at scale " + scale + ", commit " + commit));
    text.append(GeneratedSection.listItem(Machine.describe()));
    conditions.forEach(line -> text.append(GeneratedSection.listItem(line)));
    text.append(
            "\nThe table shows the median seconds to copy `lineitem` into files with zstd compression.\nEach format is written once to warm up. Measured runs per statement: ")
        .append(runCount)
        .append(".\n\n")
        .append("| engine | statement | CPU | of which HDFS | wall | CPU ÷ DuckDB's |\n")
        .append("|---|---|---:|---:|---:|---:|\n");
    double duckDbCpu = writeResults.get(0).cpu();
    for (WriteMeasurement.Result write : writeResults) {
      text.append(
          String.format(
              Locale.ROOT,
              "| %s | %s | %.1f | %.1f | %.1f | %.2f |%n",
              write.engine(),
              write.statement(),
              write.cpu(),
              write.storageCpu(),
              write.wall(),
              write.cpu() / duckDbCpu));
    }
    text.append(
            "\nA round is the 22 queries of TPC-H in random order. All sessions take queries from one queue of rounds.\n")
        .append("The warm-up lasts at least " + warmUpSeconds + " s,")
        .append(
            " and each measurement at least " + seconds + " s; the last round always finishes.\n")
        .append("Each row is the mean of two measurements:\n\n")
        .append("| engine | sessions | queries per hour | CPU seconds per query |\n")
        .append("|---|---:|---:|---:|\n");
    for (SessionMeasurement.Result result : sessionResults) {
      text.append(
          String.format(
              Locale.ROOT,
              "| %s | %d | %,.0f | %.2f |%n",
              result.engine(),
              result.sessions(),
              result.queriesPerHour(),
              result.cpuSecondsPerQuery()));
    }
    return text.toString();
  }
}
