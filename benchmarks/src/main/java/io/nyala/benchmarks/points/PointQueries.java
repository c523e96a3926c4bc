package io.nyala.benchmarks.points;

import io.nyala.benchmarks.sidebyside.BenchmarkSettings;
import io.nyala.benchmarks.sidebyside.Connector;
import io.nyala.benchmarks.sidebyside.GeneratedSection;
import io.nyala.benchmarks.sidebyside.Machine;
import io.nyala.benchmarks.sidebyside.NyalaPeer;
import io.nyala.benchmarks.sidebyside.NyalaSetup;
import io.nyala.benchmarks.sidebyside.OrcExport;
import io.nyala.benchmarks.sidebyside.PathOptions;
import io.nyala.benchmarks.sidebyside.PeerEngine;
import io.nyala.benchmarks.sidebyside.ProcessCpu;
import io.nyala.benchmarks.sidebyside.TrinoPeer;
import io.nyala.benchmarks.suite.Suite;
import io.nyala.sandbox.control.SandboxPrincipals;
import io.nyala.sandbox.control.data.KerberosUser;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/**
 * Measures the latency of point queries on Nyala and Trino, through their JDBC drivers. Each query
 * reads a few rows of one partition. Half of the measurements repeat the same SQL, so that the
 * engine can reuse a cached plan; the other half use a new constant in each query. Before the point
 * queries, the command also measures the cost of fetching a whole table.
 */
@Command(
    name = "points",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description =
        "Measures latency and CPU time of point queries on a local test cluster with sample data,"
            + " and the CPU time of fetching a whole table.")
public final class PointQueries implements Callable<Integer> {
  /** Whether all queries have the same SQL text, or each query has a different constant. */
  private enum SqlVariation {
    SAME,
    DISTINCT;

    String query(String table, int number) {
      return "SELECT flight_time, delay FROM "
          + table
          + " WHERE month = 1 AND origin = 'SAN' AND distance = "
          + (this == SAME ? 447 : number);
    }
  }

  @Option(
      names = "--peers",
      paramLabel = "<peers>",
      split = ",",
      defaultValue = "nyala,trino",
      description =
          "Engines to measure: nyala, trino (default: ${DEFAULT-VALUE}). Unavailable engines are"
              + " skipped.")
  private List<String> engineNames = List.of();

  @Option(
      names = "--connections",
      split = ",",
      defaultValue = "1,16",
      description = "Numbers of concurrent connections to measure (default: ${DEFAULT-VALUE}).")
  private List<Integer> connectionCounts = List.of();

  @Option(
      names = "--seconds",
      defaultValue = "10",
      description = "Duration of each measurement in seconds (default: ${DEFAULT-VALUE}).")
  private int measurementSeconds;

  @Option(
      names = "--warm-up",
      defaultValue = "1000",
      description =
          "Minimum number of warm-up queries (default: ${DEFAULT-VALUE}). The warm-up also lasts at"
              + " least as long as one measurement; see --seconds.")
  private int minWarmUpQueryCount;

  @Option(
      names = "--scale",
      defaultValue = "0.01",
      description = "TPC-H scale factor of the sample data (default: ${DEFAULT-VALUE}).")
  private double scale;

  @Mixin private PathOptions paths = new PathOptions();

  private final List<PointQueryResult> results = new ArrayList<>();
  private final StringBuilder fetchReport = new StringBuilder();

  private PointQueries() {}

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new PointQueries()).execute(arguments));
  }

  @Override
  public Integer call() throws Exception {
    for (String engine : engineNames) {
      if (!engine.equals("nyala") && !engine.equals("trino")) {
        throw new ParameterException(
            new CommandLine(this),
            "Unknown engine '" + engine + "' in --peers; use nyala or trino");
      }
    }
    Path source = paths.sourceRoot();
    BenchmarkSettings settings =
        new BenchmarkSettings(
            source,
            paths.workDirectory(),
            Suite.TPCH,
            scale,
            2,
            "2g",
            Map.of(),
            Map.of(),
            BenchmarkSettings.readVersions());
    StringBuilder text = new StringBuilder("## Point queries\n\n");
    text.append(
            "Each query reads a few rows of one partition through JDBC. The warm-up takes at"
                + " least ")
        .append(minWarmUpQueryCount)
        .append(" queries and at least ")
        .append(measurementSeconds)
        .append(" s.\n\n");
    for (String engine : engineNames) {
      try {
        if (engine.equals("trino")) {
          measureTrino(settings);
        } else {
          measureNyala(settings);
        }
      } catch (InterruptedException e) {
        throw e;
      } catch (Exception e) { // Continue with the other engine after any failure.
        text.append("- ")
            .append(engine)
            .append(" was skipped: ")
            .append(e.getMessage())
            .append('\n');
      }
    }
    text.append("- ").append(Machine.describe()).append('\n');
    text.append("- commit ").append(Machine.describeCommit(source)).append("\n\n");
    text.append(PointQueryResult.formatTargets(results))
        .append(PointQueryResult.formatTable(results));
    text.append(
            "\nAll of `lineitem` with its 16 columns, fetched over one connection with"
                + " `getObject`:\n\n")
        .append(RowFetchMeasurement.TABLE_HEADER)
        .append(fetchReport);
    GeneratedSection.write(paths.reportFile(), "point queries", text.toString());
    System.out.println(text);
    return 0;
  }

  /** Returns how often the whole table is fetched as a warm-up before fetching is measured. */
  private int warmUpFetchCount() {
    return Math.min(10, minWarmUpQueryCount / 100);
  }

  private void measureNyala(BenchmarkSettings settings) throws Exception {
    try (NyalaPeer engine =
        new NyalaPeer(
            settings, NyalaSetup.DEFAULT, (what, took) -> System.err.println("  " + what))) {
      engine.start();
      OrcExport.exportIfMissing(settings, engine);
      KerberosUser user = KerberosUser.login(engine.sandbox(), SandboxPrincipals.ADMINISTRATOR);
      Connector connector = () -> user.connect("default");
      fetchReport.append(
          RowFetchMeasurement.measure(
              engine, connector, "tpch.lineitem", warmUpFetchCount(), measurementSeconds));
      measure(engine, connector, "travel.flights");
    }
  }

  private void measureTrino(BenchmarkSettings settings) throws Exception {
    try (TrinoPeer engine = new TrinoPeer(settings)) {
      engine.start();
      engine.createFlightsTable();
      fetchReport.append(
          RowFetchMeasurement.measure(
              engine, engine.connector(), "lineitem", warmUpFetchCount(), measurementSeconds));
      measure(engine, engine.connector(), "flights");
    }
  }

  /**
   * Measures one engine for each number of connections, once with repeated SQL and once with
   * distinct SQL.
   */
  private void measure(PeerEngine engine, Connector connector, String table) throws Exception {
    try (Connection connection = connector.connect()) {
      long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(measurementSeconds);
      for (int i = 0; i < minWarmUpQueryCount || System.nanoTime() < deadlineNanos; i++) {
        runQuery(
            connection, (i % 2 == 0 ? SqlVariation.SAME : SqlVariation.DISTINCT).query(table, i));
      }
    }
    for (int clients : connectionCounts) {
      for (SqlVariation variation : SqlVariation.values()) {
        IntFunction<String> queries = number -> variation.query(table, number);
        results.add(measure(engine, connector, clients, variation == SqlVariation.SAME, queries));
      }
    }
  }

  private PointQueryResult measure(
      PeerEngine engine,
      Connector connector,
      int clients,
      boolean sameSql,
      IntFunction<String> queries)
      throws Exception {
    List<Connection> connections = new ArrayList<>();
    ExecutorService threads = Executors.newFixedThreadPool(clients);
    try {
      for (int i = 0; i < clients; i++) {
        connections.add(connector.connect());
      }
      long startCpuNanos = ProcessCpu.nanos(engine.processIds());
      long begin = System.nanoTime();
      long deadlineNanos = begin + TimeUnit.SECONDS.toNanos(measurementSeconds);
      List<Future<List<Long>>> running = new ArrayList<>();
      for (int i = 0; i < clients; i++) {
        int client = i;
        running.add(
            threads.submit(
                () -> runQueriesUntil(deadlineNanos, connections.get(client), client, queries)));
      }
      List<Long> latencyNanos = new ArrayList<>();
      for (Future<List<Long>> client : running) {
        latencyNanos.addAll(client.get());
      }
      double took = (System.nanoTime() - begin) / 1e9;
      long usedCpuNanos = ProcessCpu.nanos(engine.processIds()) - startCpuNanos;
      long[] sorted = latencyNanos.stream().mapToLong(Long::longValue).sorted().toArray();
      return new PointQueryResult(
          engine.name(),
          clients,
          sameSql,
          quantileMillis(sorted, 0.5),
          quantileMillis(sorted, 0.99),
          sorted.length / took,
          usedCpuNanos / 1e6 / sorted.length);
    } finally {
      threads.shutdownNow();
      for (Connection connection : connections) {
        connection.close();
      }
    }
  }

  private static double quantileMillis(long[] sorted, double quantile) {
    return sorted[(int) Math.min(sorted.length - 1, Math.round(quantile * sorted.length))] / 1e6;
  }

  private static List<Long> runQueriesUntil(
      long deadlineNanos, Connection connection, int client, IntFunction<String> queries)
      throws SQLException {
    List<Long> latencyNanos = new ArrayList<>();
    int number = client * 1_000_000;
    do {
      long begin = System.nanoTime();
      runQuery(connection, queries.apply(number++));
      latencyNanos.add(System.nanoTime() - begin);
    } while (System.nanoTime() < deadlineNanos);
    return latencyNanos;
  }

  private static void runQuery(Connection connection, String query) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(query)) {
      while (rows.next()) {
        rows.getString(1);
      }
    }
  }
}
