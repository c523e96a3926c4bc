package io.nyala.benchmarks.startup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nyala.benchmarks.machine.ExitHook;
import io.nyala.benchmarks.machine.ProcessCpu;
import io.nyala.benchmarks.peer.JdbcRows;
import io.nyala.benchmarks.sidebyside.BenchmarkQuery;
import io.nyala.benchmarks.sidebyside.SandboxWarmUp;
import io.nyala.sandbox.control.Installation;
import io.nyala.sandbox.control.ManagedProcess;
import io.nyala.sandbox.control.Sandbox;
import io.nyala.sandbox.control.SandboxLayout;
import io.nyala.sandbox.control.SandboxOptions;
import io.nyala.sandbox.control.SandboxPrincipals;
import io.nyala.sandbox.control.StartupProgress;
import io.nyala.sandbox.control.data.KerberosUser;
import io.nyala.sandbox.control.data.SampleData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Starts the sandbox and a coordinator through {@code bin/nyala}, as a user does, and prints times,
 * CPU times and memory.
 */
@Command(
    name = "benchmarks/startup",
    mixinStandardHelpOptions = true,
    description =
        "Measures the start of the sandbox and of a coordinator, and the first run of TPC-H.")
public final class StartupTimes implements Callable<Integer> {
  private static final String COORDINATOR = "coordinator";
  private static final String EXECUTOR = "executor1";
  private static final int HOT_ROUNDS = 3;
  private static final String FIRST_QUERY =
      "SELECT n_regionkey, count(*) FROM nation GROUP BY n_regionkey";

  private enum Part {
    SANDBOX,
    COORDINATOR
  }

  @Option(
      names = "--parts",
      split = ",",
      defaultValue = "sandbox,coordinator",
      description = "What to measure (default: ${DEFAULT-VALUE}).")
  private List<Part> parts = List.of();

  @Option(
      names = "--scale",
      defaultValue = "1",
      description = "TPC-H scale factor (default: ${DEFAULT-VALUE}).")
  private double scale;

  @Option(
      names = "--rounds",
      defaultValue = "6",
      description =
          "Rounds of TPC-H. The last three count as hot; 0 leaves TPC-H out (default:"
              + " ${DEFAULT-VALUE}).")
  private int rounds;

  @Option(
      names = "--warm-up",
      defaultValue = "30",
      description =
          "nyala.coordinator.warmup.time in seconds; 0 turns all warm-ups off (default: ${DEFAULT-VALUE}).")
  private int warmUpSeconds;

  @Option(
      names = "--no-file-cache",
      description = "Let the hot rounds read from HDFS too, as the first round must.")
  private boolean disablesFileCache;

  @Option(
      names = "--dir",
      defaultValue = "${sys:user.home}/.nyala/benchmarks/startup",
      description = "Work directory (default: ${DEFAULT-VALUE}).")
  private Path directory = Path.of("");

  private StartupTimes() {}

  public static void main(String[] arguments) {
    System.exit(
        new CommandLine(new StartupTimes())
            .setCaseInsensitiveEnumValuesAllowed(true)
            .execute(arguments));
  }

  @Override
  public Integer call() throws Exception {
    Files.createDirectories(directory);
    for (Part part : parts) {
      Path root =
          part == Part.SANDBOX
              ? Files.createTempDirectory(directory, "new")
              : directory.resolve("scale-" + scale);
      Sandbox sandbox = new Sandbox(new SandboxLayout(root), Installation.current());
      ExitHook exitHook = new ExitHook(() -> stopLauncherAndSandbox(sandbox));
      exitHook.register();
      try {
        if (part == Part.SANDBOX) {
          measureSandbox(sandbox, "new sandbox");
          measureSandbox(sandbox, "second start");
          deleteRecursively(root);
        } else {
          measureCoordinator(sandbox);
        }
      } finally {
        List<String> unused = sandbox.stop();
        exitHook.remove();
      }
    }
    return 0;
  }

  private static void stopLauncherAndSandbox(Sandbox sandbox)
      throws IOException, InterruptedException {
    sandbox.stopPermanently();
    // stopPermanently ignores a sandbox that the launcher script has started or is still starting.
    ProcessHandle.current().children().forEach(ProcessHandle::destroy);
    List<String> unused = sandbox.stop();
  }

  private static void measureSandbox(Sandbox sandbox, String title)
      throws IOException, InterruptedException {
    long begin = System.nanoTime();
    start(sandbox);
    double seconds = secondsSince(begin);
    Map<String, String> cpuByProcess = new TreeMap<>();
    long bytes = 0;
    for (String name : SandboxOptions.DEFAULT_SERVICES) {
      cpuByProcess.put(
          name, String.format(Locale.ROOT, "%.1f", cpuSeconds(sandbox, Stream.of(name))));
      bytes += sandbox.process(name).residentBytes();
    }
    System.out.println(
        String.format(
            Locale.ROOT,
            "%s: ready after %.1f s, %d MB resident, %.1f CPU seconds %s",
            title,
            seconds,
            bytes / 1_000_000,
            cpuSeconds(sandbox),
            cpuByProcess));
    List<String> unused = sandbox.stop();
  }

  private void measureCoordinator(Sandbox sandbox) throws Exception {
    if (sandbox.loadedScaleFactor().isEmpty()) {
      start(sandbox);
      boolean unusedLoaded = new SampleData(sandbox).load(scale, StartupProgress.SILENT);
      List<String> unused = sandbox.stop();
    }
    SandboxWarmUp.configure(sandbox, Duration.ofSeconds(warmUpSeconds));
    SandboxOptions options =
        SandboxOptions.of("metastore", "policy-admin", COORDINATOR, EXECUTOR)
            .withExecutorSettings(
                "4g", disablesFileCache ? Map.of("nyala.storage.cache.bytes", "1") : Map.of());
    sandbox.start(options, StartupProgress.SILENT);
    awaitWarmUp(sandbox);
    // The goal is to measure new processes of Nyala in a running cluster. The queries therefore run
    // before the restart, to warm up the client, HDFS and the metastore.
    KerberosUser user = KerberosUser.login(sandbox, SandboxPrincipals.ADMINISTRATOR);
    try (Connection connection = user.connect("tpch")) {
      run(connection, FIRST_QUERY);
      for (BenchmarkQuery query : loadQueries()) {
        run(connection, query.text());
      }
    }
    sandbox.process(COORDINATOR).stop(Duration.ofSeconds(15));
    measureFirstAnswer(sandbox, user);
    if (rounds > 0) {
      restartAndWarmUp(sandbox, options);
      try (Connection connection = user.connect("tpch")) {
        measureQueries(sandbox, connection);
      }
    }
  }

  private List<BenchmarkQuery> loadQueries() throws IOException {
    return rounds == 0
        ? List.of()
        : BenchmarkQuery.loadTpchQueries(directory.resolve("queries"), List.of());
  }

  private static void measureFirstAnswer(Sandbox sandbox, KerberosUser user) throws Exception {
    long begin = System.nanoTime();
    startCoordinator(sandbox);
    double ready = secondsSince(begin);
    try (Connection connection = user.connect("tpch")) {
      run(connection, FIRST_QUERY);
      System.out.println(
          String.format(
              Locale.ROOT,
              "coordinator: ready after %.1f s, first answer after %.1f s and %.1f CPU seconds",
              ready,
              secondsSince(begin),
              cpuSeconds(sandbox, Stream.of(COORDINATOR))));
    }
  }

  private void restartAndWarmUp(Sandbox sandbox, SandboxOptions options)
      throws IOException, InterruptedException {
    sandbox.process(COORDINATOR).stop(Duration.ofSeconds(15));
    sandbox.process(EXECUTOR).stop(Duration.ofSeconds(15));
    long begin = System.nanoTime();
    sandbox.start(options, StartupProgress.SILENT);
    awaitWarmUp(sandbox);
    System.out.printf(
        Locale.ROOT,
        "start and warm-up: %.1f s; CPU seconds: coordinator %.1f, executor %.1f%n",
        secondsSince(begin),
        cpuSeconds(sandbox, Stream.of(COORDINATOR)),
        cpuSeconds(sandbox, Stream.of(EXECUTOR)));
  }

  private void awaitWarmUp(Sandbox sandbox) throws IOException, InterruptedException {
    if (warmUpSeconds > 0) {
      SandboxWarmUp.await(sandbox, EXECUTOR);
    }
  }

  private static void startCoordinator(Sandbox sandbox) throws IOException, InterruptedException {
    ManagedProcess coordinator = sandbox.process(COORDINATOR);
    Path conf = sandbox.layout().configurationDirectory(COORDINATOR);
    String options =
        "NYALA_JAVA_OPTIONS=-Xmx1g " + String.join(" ", coordinator.systemProperties(conf));
    coordinator.start(
        List.of(
            "env",
            options,
            sandbox.launcherScript().toString(),
            COORDINATOR,
            "--conf",
            conf.toString()));
    while (coordinator.readyFileContent().isEmpty()) {
      if (!coordinator.isRunning()) {
        throw new IOException(
            "The coordinator has exited. See the logs in " + sandbox.layout().root());
      }
      TimeUnit.MILLISECONDS.sleep(20);
    }
  }

  private void measureQueries(Sandbox sandbox, Connection connection)
      throws IOException, SQLException {
    List<BenchmarkQuery> queries = loadQueries();
    double[][] cpu = new double[rounds][queries.size()];
    for (int round = 0; round < rounds; round++) {
      double coordinatorBefore = cpuSeconds(sandbox, Stream.of(COORDINATOR));
      for (int i = 0; i < queries.size(); i++) {
        double before = cpuSeconds(sandbox);
        run(connection, queries.get(i).text());
        cpu[round][i] = cpuSeconds(sandbox) - before;
      }
      System.out.println(
          String.format(
              Locale.ROOT,
              "TPC-H, round %d: %.1f CPU seconds, %.1f of them in the coordinator",
              round + 1,
              Arrays.stream(cpu[round]).sum(),
              cpuSeconds(sandbox, Stream.of(COORDINATOR)) - coordinatorBefore));
    }
    double hotTotal = 0;
    for (int i = 0; i < queries.size(); i++) {
      int query = i;
      double hot =
          Stream.of(cpu)
              .skip(Math.max(0, rounds - HOT_ROUNDS))
              .mapToDouble(round -> round[query])
              .average()
              .orElseThrow();
      printRatio(queries.get(i).name(), cpu[0][i], hot);
      hotTotal += hot;
    }
    printRatio("all", Arrays.stream(cpu[0]).sum(), hotTotal);
  }

  private static void printRatio(String name, double first, double hot) {
    System.out.printf(
        Locale.ROOT,
        "%s: first %.2f, hot %.2f CPU seconds, ratio %.1f%n",
        name,
        first,
        hot,
        first / hot);
  }

  private static void run(Connection connection, String sql) throws SQLException, IOException {
    try (Statement statement = connection.createStatement()) {
      JdbcRows.run(statement, sql, row -> {});
    }
  }

  private static void start(Sandbox sandbox) throws IOException, InterruptedException {
    List<String> command =
        List.of(
            sandbox.launcherScript().toString(),
            "sandbox",
            "start",
            "--data-dir",
            sandbox.layout().root().toString());
    Process launcher = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(launcher.getInputStream().readAllBytes(), UTF_8);
    if (launcher.waitFor() != 0) {
      throw new IOException("The sandbox does not start:\n" + output);
    }
  }

  private static double cpuSeconds(Sandbox sandbox) throws IOException {
    return cpuSeconds(sandbox, SandboxOptions.DEFAULT_SERVICES.stream());
  }

  private static double cpuSeconds(Sandbox sandbox, Stream<String> processes) throws IOException {
    return ProcessCpu.nanos(
            processes
                .flatMap(name -> sandbox.process(name).handle().stream())
                .map(ProcessHandle::pid)
                .toList())
        / 1e9;
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }

  private static void deleteRecursively(Path root) throws IOException {
    try (Stream<Path> paths = Files.walk(root)) {
      for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
  }
}
