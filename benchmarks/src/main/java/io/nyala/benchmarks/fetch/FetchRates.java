package io.nyala.benchmarks.fetch;

import io.nyala.benchmarks.figures.FigureStore;
import io.nyala.benchmarks.figures.PerformanceTarget;
import io.nyala.benchmarks.figures.TargetFigure;
import io.nyala.benchmarks.machine.Machine;
import io.nyala.benchmarks.sidebyside.BenchmarkSettings;
import io.nyala.benchmarks.sidebyside.Connector;
import io.nyala.benchmarks.sidebyside.GeneratedSection;
import io.nyala.benchmarks.sidebyside.NyalaPeer;
import io.nyala.benchmarks.sidebyside.NyalaSetup;
import io.nyala.benchmarks.sidebyside.OrcExport;
import io.nyala.benchmarks.sidebyside.PathOptions;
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
import java.util.LinkedHashMap;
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
 * Measures the CPU time of fetching a whole table from Nyala, Hive and Trino, through their JDBC
 * drivers, or from Nyala into pandas.
 */
@Command(
    name = "fetch",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = "Measures the CPU time of fetching a whole table from a local test cluster.")
public final class FetchRates implements Callable<Integer> {
  private static final String FETCH_QUERY = "SELECT * FROM lineitem";
  private static final String NYALA_WITH_HIVE_JDBC = "nyala, hive-jdbc";
  private static final String HIVE = "hive, hive-jdbc";

  /** Trino delivers only this many rows, because the whole table would take minutes. */
  private static final long TRINO_FETCH_ROWS = 500_000;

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
      names = "--seconds",
      defaultValue = "10",
      description = "Duration of each measurement in seconds (default: ${DEFAULT-VALUE}).")
  private int measurementSeconds;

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

  @Option(
      names = "--pandas",
      split = ",",
      paramLabel = "<python>",
      description =
          "Compares Flight SQL with impyla, instead of the JDBC drivers. Takes two Python programs with pandas: the first with pyarrow.flight, the second with impyla and pykerberos.")
  private List<Path> pythons = new ArrayList<>();

  @Mixin private PathOptions paths = new PathOptions();

  private final Map<String, RowFetchMeasurement.Result> fetchResults = new LinkedHashMap<>();
  private final List<String> failures = new ArrayList<>();
  private boolean hasFailed;

  private FetchRates() {}

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new FetchRates()).execute(arguments));
  }

  private void validateOptions() {
    for (String engine : engineNames) {
      if (!engine.equals("nyala") && !engine.equals("trino")) {
        throw new ParameterException(
            new CommandLine(this),
            "Unknown engine '" + engine + "' in --peers; use nyala or trino");
      }
    }
    if (scale <= 0 || measurementSeconds < 1) {
      throw new ParameterException(
          new CommandLine(this), "--scale and --seconds must be greater than 0");
    }
    if (!pythons.isEmpty() && (pythons.size() != 2 || hiveUrl != null)) {
      throw new ParameterException(
          new CommandLine(this),
          "--pandas takes two Python programs, separated by a comma, and no --hive-url");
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
    if (!pythons.isEmpty()) {
      comparePythonClients(settings, commit);
      return 0;
    }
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
        paths.reportFile(), GeneratedSection.nameAtScale("fetching", scale), report);
    System.out.println(report);
    return hasFailed ? 1 : 0;
  }

  private void comparePythonClients(BenchmarkSettings settings, String commit) throws Exception {
    try (NyalaPeer engine = newNyala(settings)) {
      engine.start();
      String comparison =
          new PandasMeasurement(
                  engine.sandbox(), engine.processIds(), Duration.ofSeconds(measurementSeconds))
              .compare(pythons.get(0), pythons.get(1));
      String report =
          "## %s\n\n%s- commit %s\n\n%s"
              .formatted(
                  GeneratedSection.nameAtScale("Fetching into pandas", scale),
                  GeneratedSection.listItem(Machine.describe()),
                  commit,
                  comparison);
      GeneratedSection.write(
          paths.reportFile(), GeneratedSection.nameAtScale("pandas", scale), report);
      System.out.println(report);
    }
  }

  private static NyalaPeer newNyala(BenchmarkSettings settings) {
    return new NyalaPeer(
        settings, NyalaSetup.DEFAULT, (what, took) -> System.err.println("  " + what));
  }

  private String toMarkdown(String commit) throws IOException {
    StringBuilder text =
        new StringBuilder("## " + GeneratedSection.nameAtScale("Fetching", scale) + "\n\n");
    failures.forEach(line -> text.append(GeneratedSection.listItem(line)));
    text.append(GeneratedSection.listItem(Machine.describe()))
        .append("- commit " + commit + "\n\n")
        .append("The 16 columns of `lineitem`, fetched over one connection with `getObject`,")
        .append(" after a warm-up of " + measurementSeconds + " s:\n\n")
        .append(RowFetchMeasurement.TABLE_HEADER);
    fetchResults.forEach((label, result) -> text.append(result.toTableRow(label)));
    return text.toString();
  }

  private void storeFigures(String commit) throws IOException {
    FigureStore store = new FigureStore(paths.workDirectory(), scale);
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

  private void measureNyala(BenchmarkSettings settings, RowFetchMeasurement fetch)
      throws Exception {
    try (NyalaPeer engine = newNyala(settings)) {
      engine.start();
      OrcExport.exportIfMissing(settings, engine);
      KerberosUser user = KerberosUser.login(engine.sandbox(), SandboxPrincipals.ADMINISTRATOR);
      Connector connector = () -> user.connect("tpch");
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

      Connector connector = engine.connector();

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
}
