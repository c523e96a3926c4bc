package io.nyala.benchmarks.throughput;

import io.nyala.benchmarks.sidebyside.BenchmarkQuery;
import io.nyala.benchmarks.sidebyside.BenchmarkSettings;
import io.nyala.benchmarks.sidebyside.Connector;
import io.nyala.benchmarks.sidebyside.DuckDbPeer;
import io.nyala.benchmarks.sidebyside.GeneratedSection;
import io.nyala.benchmarks.sidebyside.Machine;
import io.nyala.benchmarks.sidebyside.NyalaPeer;
import io.nyala.benchmarks.sidebyside.NyalaSetup;
import io.nyala.benchmarks.sidebyside.OrcExport;
import io.nyala.benchmarks.sidebyside.PathOptions;
import io.nyala.benchmarks.sidebyside.PeerEngine;
import io.nyala.benchmarks.sidebyside.TrinoPeer;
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
  private static final int WARM_UP_ROUNDS = 4;
  private static final int WARM_UP_WRITES = 1;

  @Option(
      names = "--scale",
      defaultValue = "1",
      description = "TPC-H scale factor (default: ${DEFAULT-VALUE}).")
  private double scale;

  @Option(
      names = "--sessions",
      defaultValue = "16",
      description = "Concurrent sessions (default: ${DEFAULT-VALUE}).")
  private int sessionCount;

  @Option(
      names = "--runs",
      defaultValue = "3",
      description =
          "Measured runs of each write, and rounds of the single session (default: ${DEFAULT-VALUE}).")
  private int runCount;

  @Option(names = "--skip-trino", description = "Measure only Nyala and DuckDB.")
  private boolean skipsTrino;

  @Mixin private PathOptions paths = new PathOptions();

  private final List<WriteMeasurement.Result> writeResults = new ArrayList<>();
  private final List<SessionMeasurement.Result> sessionResults = new ArrayList<>();
  private final List<String> conditions = new ArrayList<>();

  private Throughput() {}

  public static void main(String[] arguments) {
    // Stops the engines if the user interrupts the command.
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroy)));
    System.exit(new CommandLine(new Throughput()).execute(arguments));
  }

  @Override
  public Integer call() throws Exception {
    if (sessionCount < 1 || runCount < 1) {
      throw new ParameterException(
          new CommandLine(this), "--sessions and --runs must be at least 1");
    }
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
      writes = new WriteMeasurement(duckDb, directory, WARM_UP_WRITES, runCount);
      writeResults.addAll(writes.measure(duckDb));
    }
    SessionMeasurement sessions = new SessionMeasurement(queries);
    try (NyalaPeer nyala =
        new NyalaPeer(
            settings, NyalaSetup.DEFAULT, (step, took) -> System.out.println("  " + step))) {
      start(nyala);
      OrcExport.exportIfMissing(settings, nyala);
      KerberosUser user = KerberosUser.login(nyala.sandbox(), SandboxPrincipals.ADMINISTRATOR);
      measureSessions(sessions, nyala, () -> user.connect("tpch"));
      writeResults.addAll(writes.measure(nyala));
    }
    if (!skipsTrino) {
      try (TrinoPeer trino = new TrinoPeer(settings)) {
        start(trino);
        measureSessions(sessions, trino, trino.connector());
        writeResults.addAll(writes.measure(trino));
      }
    }
    String report = toMarkdown();
    GeneratedSection.write(paths.reportFile(), "throughput", report);
    System.out.println(report);
    return 0;
  }

  private void start(PeerEngine engine) throws Exception {
    System.out.println(engine.name() + ": starting");
    engine.start();
    conditions.add("**" + engine.name() + "**: " + engine.description());
  }

  private void measureSessions(SessionMeasurement sessions, PeerEngine engine, Connector connector)
      throws Exception {
    sessions.measure(engine, connector, 1, WARM_UP_ROUNDS);
    // The single session runs last, so that it has at least as much JIT warm-up as the others.
    sessionResults.add(sessions.measure(engine, connector, sessionCount, 1));
    sessionResults.add(sessions.measure(engine, connector, 1, runCount));
  }

  private String toMarkdown() throws IOException {
    StringBuilder text = new StringBuilder("## Writing, and many sessions\n\n");
    text.append(
        GeneratedSection.listItem(
            "`benchmarks/throughput` at scale "
                + scale
                + ", commit "
                + Machine.describeCommit(paths.sourceRoot())));
    text.append(GeneratedSection.listItem(Machine.describe()));
    conditions.forEach(line -> text.append(GeneratedSection.listItem(line)));
    text.append("\nSeconds to copy `lineitem` into files with zstd compression, median of ")
        .append(runCount)
        .append(" runs:\n\n")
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
    text.append("\nEach session runs the 22 queries of TPC-H in an order of its own:\n\n")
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
