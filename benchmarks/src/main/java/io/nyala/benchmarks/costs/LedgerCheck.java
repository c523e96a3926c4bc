package io.nyala.benchmarks.costs;

import io.nyala.benchmarks.costs.ThreadCpuSampler.ThreadRole;
import io.nyala.benchmarks.machine.ExitHook;
import io.nyala.benchmarks.machine.ProcessCpu;
import io.nyala.sandbox.control.Installation;
import io.nyala.sandbox.control.Sandbox;
import io.nyala.sandbox.control.SandboxLayout;
import io.nyala.sandbox.control.SandboxOptions;
import io.nyala.sandbox.control.StartupProgress;
import io.nyala.sandbox.control.data.SampleData;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Checks the cost ledger, the table {@code sys.costs} in which Nyala records resource usage. Runs a
 * mix of statements in a sandbox (Nyala's local test cluster), and compares the growth of the
 * ledger with the growth of counters that Linux, the NameNodes, the DataNodes and the metastore
 * keep.
 */
@Command(
    name = "benchmarks/costs",
    mixinStandardHelpOptions = true,
    description =
        "Compares the cost ledger with independent figures, and prints a Markdown report.")
public final class LedgerCheck implements Callable<Integer> {
  private static final List<String> LEDGER_COLUMNS =
      List.of("cpu_seconds", "read_bytes", "written_bytes", "namenode_calls", "metastore_calls");

  private static final int SMALL_QUERY_ROUNDS = 10;
  private static final int SAVE_INTERVAL_MILLIS = 2000;

  /**
   * The HDFS replication factor of the sandbox. Each DataNode counts its own copy of a written
   * block.
   */
  private static final int REPLICAS = 2;

  @Option(
      names = "--rounds",
      defaultValue = "20",
      description = "Measured rounds of about 110 statements (default: ${DEFAULT-VALUE}).")
  private int measuredRounds;

  @Option(
      names = "--warm-up",
      defaultValue = "5",
      description = "Rounds before the measurement (default: ${DEFAULT-VALUE}).")
  private int warmUpRounds;

  @Option(
      names = "--scale",
      defaultValue = "0.1",
      description = "TPC-H scale factor, at least 0.01 (default: ${DEFAULT-VALUE}).")
  private double scale;

  @Option(
      names = "--data-dir",
      defaultValue = "${sys:user.home}/.nyala/benchmarks/costs",
      description = "Data directory of the command's own sandbox (default: ${DEFAULT-VALUE}).")
  private Path directory = Path.of("");

  @Option(names = "--keep-running", description = "Do not stop the sandbox at the end.")
  private boolean keepsSandboxRunning;

  private LedgerCheck() {}

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new LedgerCheck()).execute(arguments));
  }

  @Override
  public Integer call() throws Exception {
    Sandbox sandbox =
        new Sandbox(new SandboxLayout(directory.toAbsolutePath()), Installation.current());
    ExitHook exitHook = new ExitHook(sandbox::stopPermanently);
    if (!keepsSandboxRunning) {
      exitHook.register();
    }
    if (!sandbox.isRunning()) {
      Files.createDirectories(directory);
      Files.writeString(
          directory.resolve("site.properties"), "nyala.costs.interval=" + SAVE_INTERVAL_MILLIS);
      sandbox.start(SandboxOptions.ofDefaultServices(), StartupProgress.SILENT);
    }
    ScheduledExecutorService sampling = Executors.newSingleThreadScheduledExecutor();
    try {
      boolean unused = new SampleData(sandbox).load(scale, StartupProgress.SILENT);
      System.out.print(formatReport(measure(sandbox, sampling)));
      return 0;
    } finally {
      sampling.shutdownNow();
      if (!keepsSandboxRunning) {
        List<String> unused = sandbox.stop();
        exitHook.remove();
      }
    }
  }

  private static long processId(Sandbox sandbox, String name) {
    return sandbox.process(name).handle().orElseThrow().pid();
  }

  /** Returns by how much each figure has grown during the measured rounds. */
  private Map<String, Double> measure(Sandbox sandbox, ScheduledExecutorService sampling)
      throws Exception {
    List<Long> processes =
        Stream.of("coordinator", "executor1", "executor2")
            .flatMap(name -> sandbox.process(name).handle().stream())
            .map(ProcessHandle::pid)
            .toList();
    ThreadCpuSampler threads = new ThreadCpuSampler(processes);
    var unused = sampling.scheduleWithFixedDelay(threads::sample, 1, 1, TimeUnit.SECONDS);
    try (MixedStatements work = new MixedStatements(sandbox);
        ServerCounters hdfs = new ServerCounters(processId(sandbox, "hdfs"));
        ServerCounters metastore = new ServerCounters(processId(sandbox, "metastore"))) {
      Callable<Map<String, Double>> readFigures =
          () -> {
            // Costs that belong to no user (overhead) appear only after the coordinator has saved
            // the ledger.
            TimeUnit.MILLISECONDS.sleep(3L * SAVE_INTERVAL_MILLIS);
            Map<String, Double> figures = ledgerSums(work.administrator());
            threads.sample().forEach((role, seconds) -> figures.put(role.name(), seconds));
            figures.put("processes", ProcessCpu.nanos(processes) / 1e9);
            figures.put("metastore", (double) metastore.metastoreCalls());
            figures.put("NameNodes", (double) hdfs.nameNodeCalls());
            figures.put("sent", (double) hdfs.sumDataNodeCounter("BytesRead"));
            figures.put("received", (double) hdfs.sumDataNodeCounter("BytesWritten") / REPLICAS);
            return figures;
          };
      for (int i = 0; i < warmUpRounds; i++) {
        work.runRound();
      }
      Map<String, Double> before = readFigures.call();
      for (int i = 0; i < measuredRounds; i++) {
        work.runRound();
      }
      Map<String, Double> growth = readFigures.call();
      // A fixed measuring error per statement is lost in the cost of long queries, so small queries
      // are also measured separately.
      for (int i = 0; i < SMALL_QUERY_ROUNDS; i++) {
        work.runSmallQueries();
      }
      Map<String, Double> small = readFigures.call();
      small.replaceAll((name, after) -> after - growth.getOrDefault(name, 0.0));
      growth.replaceAll((name, after) -> after - before.getOrDefault(name, 0.0));
      small.forEach((name, value) -> growth.put("small " + name, value));
      return growth;
    }
  }

  /**
   * Sums each ledger column, separately for the costs of users and for all other costs. The keys of
   * the result are "user COLUMN" and "overhead COLUMN".
   */
  private static Map<String, Double> ledgerSums(Connection administrator) throws SQLException {
    Map<String, Double> sums = new HashMap<>();
    try (Statement statement = administrator.createStatement();
        ResultSet rows =
            statement.executeQuery(
                "SELECT category, " + String.join(", ", LEDGER_COLUMNS) + " FROM sys.costs")) {
      while (rows.next()) {
        String prefix = rows.getString("category").equals("user") ? "user " : "overhead ";
        for (String column : LEDGER_COLUMNS) {
          sums.merge(prefix + column, rows.getDouble(column), Double::sum);
        }
      }
    }
    return sums;
  }

  private static String formatReport(Map<String, Double> growth) {
    StringBuilder text =
        new StringBuilder(
            "| figure | users | overhead | counted by | its count | difference |\n"
                + "|---|---:|---:|---|---:|---:|\n");
    double usersCpu = growthOf(growth, "user cpu_seconds");
    double statementThreads = growthOf(growth, ThreadRole.STATEMENTS.name());
    text.append(
        formatRow("CPU seconds", usersCpu, 0, "Linux, statement threads", statementThreads));
    text.append(
        formatRow(
            "CPU seconds, 1,000 small queries",
            growthOf(growth, "small user cpu_seconds"),
            0,
            "Linux, statement threads",
            growthOf(growth, "small " + ThreadRole.STATEMENTS.name())));
    text.append(
        formatRow(growth, "CPU seconds", "cpu_seconds", "Linux, whole processes", "processes", 1));
    text.append(formatRow(growth, "MB read", "read_bytes", "DataNodes", "sent", 1e6));
    text.append(formatRow(growth, "MB written", "written_bytes", "DataNodes", "received", 1e6));
    text.append(formatRow(growth, "NameNode calls", "namenode_calls", "NameNodes", "NameNodes", 1));
    text.append(
        formatRow(growth, "metastore calls", "metastore_calls", "metastore", "metastore", 1));
    text.append("\n| CPU time according to Linux | seconds | share |\n|---|---:|---:|\n");
    for (ThreadRole role : ThreadRole.values()) {
      double seconds = growthOf(growth, role.name());
      double percent = 100 * seconds / growthOf(growth, "processes");
      text.append(
          String.format(
              Locale.ROOT, "| %s | %.1f | %.1f %% |\n", role.description, seconds, percent));
    }
    return text.toString();
  }

  private static double growthOf(Map<String, Double> growth, String name) {
    return growth.getOrDefault(name, 0.0);
  }

  private static String formatRow(
      Map<String, Double> growth,
      String title,
      String column,
      String source,
      String counter,
      double unit) {
    return formatRow(
        title,
        growthOf(growth, "user " + column) / unit,
        growthOf(growth, "overhead " + column) / unit,
        source,
        growthOf(growth, counter) / unit);
  }

  private static String formatRow(
      String title, double users, double overhead, String source, double independent) {
    return String.format(
        Locale.ROOT,
        "| %s | %,.1f | %,.1f | %s | %,.1f | %+.1f %% |\n",
        title,
        users,
        overhead,
        source,
        independent,
        100 * (users + overhead - independent) / independent);
  }
}
