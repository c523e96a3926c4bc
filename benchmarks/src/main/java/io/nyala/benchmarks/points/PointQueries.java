package io.nyala.benchmarks.points;

import io.nyala.benchmarks.figures.FigureStore;
import io.nyala.benchmarks.figures.PerformanceTarget;
import io.nyala.benchmarks.figures.TargetFigure;
import io.nyala.benchmarks.machine.Machine;
import io.nyala.benchmarks.machine.ProcessCpu;
import io.nyala.benchmarks.sidebyside.BenchmarkSettings;
import io.nyala.benchmarks.sidebyside.Connector;
import io.nyala.benchmarks.sidebyside.GeneratedSection;
import io.nyala.benchmarks.sidebyside.NyalaPeer;
import io.nyala.benchmarks.sidebyside.NyalaSetup;
import io.nyala.benchmarks.sidebyside.OrcExport;
import io.nyala.benchmarks.sidebyside.PathOptions;
import io.nyala.benchmarks.sidebyside.PeerEngine;
import io.nyala.benchmarks.sidebyside.SandboxHdfs;
import io.nyala.benchmarks.sidebyside.TrinoPeer;
import io.nyala.benchmarks.sidebyside.UnavailablePeerException;
import io.nyala.benchmarks.suite.Suite;
import io.nyala.sandbox.control.SandboxPrincipals;
import io.nyala.sandbox.control.data.KerberosUser;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.ToDoubleFunction;
import org.apache.hadoop.fs.FileSystem;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/**
 * Measures the latency of point queries on Nyala and Trino, through their JDBC drivers. Each query
 * reads a few rows of one partition. Half of the measurements repeat the same SQL, so that the
 * engine can reuse a cached plan; the other half use a new constant in each query. After the point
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
  private static final String NYALA_TABLE = "travel.flights";
  private static final String FETCH_QUERY = "SELECT * FROM lineitem";
  private static final String NYALA_WITH_HIVE_JDBC = "nyala, hive-jdbc";
  private static final String HIVE = "hive, hive-jdbc";

  /** Trino delivers only this many rows, because the whole table would take minutes. */
  private static final long TRINO_FETCH_ROWS = 500_000;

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
      defaultValue = "1",
      description = "TPC-H scale factor of the sample data (default: ${DEFAULT-VALUE}).")
  private double scale;

  @Option(
      names = "--hive-url",
      paramLabel = "<url>",
      description =
          "JDBC URL of a HiveServer2 on this machine, for the comparison of fetching."
              + " Its database must have lineitem at the same scale.")
  private @Nullable String hiveUrl;

  @Option(
      names = "--hive-pid",
      split = ",",
      paramLabel = "<pid>",
      description = "Process ids of that HiveServer2, and of its HDFS and metastore.")
  private List<Long> hiveProcessIds = new ArrayList<>();

  @Mixin private PathOptions paths = new PathOptions();

  private final List<PointQueryResult> results = new ArrayList<>();
  private final Map<String, RowFetchMeasurement.Result> fetchResults = new LinkedHashMap<>();
  private final List<String> failures = new ArrayList<>();
  private String fixedCostReport = "";
  private boolean hasFailed;

  private PointQueries() {}

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new PointQueries()).execute(arguments));
  }

  private void validateOptions() {
    for (String engine : engineNames) {
      if (!engine.equals("nyala") && !engine.equals("trino")) {
        throw new ParameterException(
            new CommandLine(this),
            "Unknown engine '" + engine + "' in --peers; use nyala or trino");
      }
    }
    if (scale <= 0
        || measurementSeconds < 1
        || connectionCounts.stream().anyMatch(count -> count < 1)) {
      throw new ParameterException(
          new CommandLine(this), "--scale, --seconds and --connections must be greater than 0");
    }
    if ((hiveUrl == null) != hiveProcessIds.isEmpty()) {
      throw new ParameterException(new CommandLine(this), "Use --hive-url and --hive-pid together");
    }
    if (hiveUrl != null
        && !(hiveUrl.startsWith("jdbc:hive2://") && engineNames.contains("nyala"))) {
      throw new ParameterException(
          new CommandLine(this),
          "--hive-url must begin with jdbc:hive2://, and needs nyala in --peers");
    }
    for (long id : hiveProcessIds) {
      if (ProcessHandle.of(id).isEmpty()) {
        throw new ParameterException(
            new CommandLine(this), "Process " + id + " in --hive-pid does not run on this machine");
      }
    }
  }

  @Override
  public Integer call() throws Exception {
    validateOptions();
    Path source = paths.sourceRoot();
    String commit = Machine.describeCommit(source);
    BenchmarkSettings settings =
        new BenchmarkSettings(
            source,
            paths.workDirectory(),
            Suite.TPCH,
            scale,
            2,
            "4g",
            Map.of(),
            Map.of(),
            BenchmarkSettings.readVersions());
    // Fetching a whole table needs a longer timeout than a query with a small result.
    RowFetchMeasurement fetch =
        new RowFetchMeasurement(measurementSeconds, 5 * settings.queryTimeoutSeconds());
    for (String engine : engineNames) {
      try {
        if (engine.equals("trino")) {
          measureTrino(settings, fetch);
        } else {
          measureNyala(settings, fetch);
          measureHive(fetch);
        }
      } catch (InterruptedException e) {
        throw e;
      } catch (Exception e) { // Continue with the other engine after any failure.
        hasFailed |= !(e instanceof UnavailablePeerException);
        failures.add(
            engine + " failed: " + String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
      }
    }
    if (engineNames.contains("nyala")) {
      storeFigures(commit);
    }
    String report = toMarkdown(commit);
    GeneratedSection.write(
        paths.reportFile(), GeneratedSection.nameAtScale("point queries", scale), report);
    System.out.println(report);
    return hasFailed ? 1 : 0;
  }

  private String toMarkdown(String commit) throws IOException {
    StringBuilder text =
        new StringBuilder("## " + GeneratedSection.nameAtScale("Point queries", scale) + "\n\n");
    text.append("Each query reads a few rows of one partition through JDBC.\n")
        .append("The warm-up takes at least " + minWarmUpQueryCount + " queries")
        .append(" and at least " + measurementSeconds + " s.\n\n");
    failures.forEach(line -> text.append(GeneratedSection.listItem(line)));
    text.append(GeneratedSection.listItem(Machine.describe()))
        .append("- commit " + commit + "\n\n")
        .append(PointQueryResult.formatTable(results))
        .append(fixedCostReport)
        .append("\nThe 16 columns of `lineitem`, fetched over one connection with `getObject`,")
        .append(" after a warm-up of " + measurementSeconds + " s:\n\n")
        .append(RowFetchMeasurement.TABLE_HEADER);
    fetchResults.forEach((label, result) -> text.append(result.toTableRow(label)));
    return text.toString();
  }

  private void storeFigures(String commit) throws IOException {
    FigureStore store = new FigureStore(paths.workDirectory(), scale);
    if (connectionCounts.contains(1)) {
      store.write(
          PerformanceTarget.POINT_MEDIAN, worstLatency(PointQueryResult::medianMillis), commit);
      store.write(PerformanceTarget.POINT_P99, worstLatency(PointQueryResult::p99Millis), commit);
    }
    store.write(PerformanceTarget.FETCH, TargetFigure.of(fetchRate("nyala")), commit);
    double rate = fetchRate(NYALA_WITH_HIVE_JDBC);
    String remark =
        Double.isNaN(rate)
            ? ""
            : String.format(
                Locale.ROOT,
                "With hive-jdbc, Nyala delivers %.2f million rows per CPU second.",
                rate);
    if (hiveUrl == null) {
      remark = (remark + " The comparison needs `--hive-url`.").strip();
    }
    store.write(
        PerformanceTarget.FETCH_TO_HIVE,
        new TargetFigure(rate / fetchRate(HIVE), "", remark),
        commit);
  }

  /** Returns millions of rows per CPU second; NaN if the measurement is missing. */
  private double fetchRate(String label) {
    RowFetchMeasurement.Result result = fetchResults.get(label);
    return result == null ? Double.NaN : result.rowsPerCpuSecond() / 1e6;
  }

  private TargetFigure worstLatency(ToDoubleFunction<PointQueryResult> metric) {
    DoubleSummaryStatistics series =
        results.stream()
            .filter(result -> result.engine().equals("nyala") && result.connectionCount() == 1)
            .mapToDouble(metric)
            .summaryStatistics();
    return TargetFigure.of(
        series.getCount() < SqlVariation.values().length ? Double.NaN : series.getMax());
  }

  private void measureNyala(BenchmarkSettings settings, RowFetchMeasurement fetch)
      throws Exception {
    try (NyalaPeer engine =
        new NyalaPeer(
            settings, NyalaSetup.DEFAULT, (what, took) -> System.err.println("  " + what))) {
      engine.start();
      OrcExport.exportIfMissing(settings, engine);
      KerberosUser user = KerberosUser.login(engine.sandbox(), SandboxPrincipals.ADMINISTRATOR);
      Connector connector = () -> user.connect("tpch");
      measure(engine, connector, NYALA_TABLE);
      fixedCostReport = measureFixedCosts(engine, connector);
      long rows = countRows(connector);
      fetchResults.put("nyala", fetch.measure(engine.processIds(), connector, FETCH_QUERY, rows));
      HiveJdbcConnections hiveJdbc = new HiveJdbcConnections();
      String url = engine.sandbox().jdbcUrl("hive2", "tpch");
      fetchResults.put(
          NYALA_WITH_HIVE_JDBC,
          fetch.measure(
              engine.processIds(), () -> hiveJdbc.connectAs(user, url), FETCH_QUERY, rows));
    }
  }

  /**
   * Measures the latencies of a point query, of {@code SELECT 1} and of one NameNode call, and
   * returns them as Markdown. The last two estimate the part of the latency that does not depend on
   * the data.
   */
  private String measureFixedCosts(NyalaPeer engine, Connector connector) throws Exception {
    try (Connection connection = connector.connect();
        FileSystem hdfs = new SandboxHdfs(engine.sandbox()).open()) {
      var root = new org.apache.hadoop.fs.Path("/");
      AlternatingCalls calls = new AlternatingCalls();
      calls.add(
          "point query", 0, () -> runQuery(connection, SqlVariation.SAME.query(NYALA_TABLE, 0)));
      calls.add("`SELECT 1`", minWarmUpQueryCount, () -> runQuery(connection, "SELECT 1"));
      calls.add(
          "one NameNode call of Hadoop's client",
          minWarmUpQueryCount,
          () -> hdfs.getFileStatus(root));
      return "\nOne client makes these calls in turn. The last two show a query's fixed costs:\n\n"
          + calls.measure(Duration.ofSeconds(3L * measurementSeconds));
    }
  }

  /** Measures the user's HiveServer2, if there is one. It must return as many rows as Nyala did. */
  private void measureHive(RowFetchMeasurement fetch) throws ReflectiveOperationException {
    String url = hiveUrl;
    if (url == null) {
      return;
    }
    try {
      HiveJdbcConnections hiveJdbc = new HiveJdbcConnections();
      long rows = fetchResults.get("nyala").rows();
      fetchResults.put(
          HIVE, fetch.measure(hiveProcessIds, () -> hiveJdbc.connect(url), FETCH_QUERY, rows));
    } catch (SQLException | IOException e) {
      // The message stays out of the report, because it can contain the URL with a password.
      System.err.println("hive failed: " + e.getMessage());
      failures.add("hive failed");
      hasFailed = true;
    }
  }

  private void measureTrino(BenchmarkSettings settings, RowFetchMeasurement fetch)
      throws Exception {
    try (TrinoPeer engine = new TrinoPeer(settings)) {
      engine.start();
      engine.createFlightsTable();
      Connector connector = engine.connector();
      measure(engine, connector, "flights");
      long rows = Math.min(TRINO_FETCH_ROWS, countRows(connector));
      fetchResults.put(
          "trino",
          fetch.measure(engine.processIds(), connector, FETCH_QUERY + " LIMIT " + rows, rows));
    }
  }

  private static long countRows(Connector connector) throws SQLException, IOException {
    try (Connection connection = connector.connect();
        Statement statement = connection.createStatement();
        ResultSet result = statement.executeQuery("SELECT count(*) FROM lineitem")) {
      result.next();
      return result.getLong(1);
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
      Latencies latencies = Latencies.ofNanos(latencyNanos);
      return new PointQueryResult(
          engine.name(),
          clients,
          sameSql,
          latencies.medianMillis(),
          latencies.p99Millis(),
          latencyNanos.size() / took,
          usedCpuNanos / 1e6 / latencyNanos.size());
    } finally {
      threads.shutdownNow();
      for (Connection connection : connections) {
        connection.close();
      }
    }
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
