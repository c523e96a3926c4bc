package io.nyala.benchmarks.neighbour;

import io.nyala.benchmarks.machine.Machine;
import io.nyala.benchmarks.sidebyside.BenchmarkSettings;
import io.nyala.benchmarks.sidebyside.GeneratedSection;
import io.nyala.benchmarks.sidebyside.NyalaPeer;
import io.nyala.benchmarks.sidebyside.NyalaSetup;
import io.nyala.benchmarks.sidebyside.PathOptions;
import io.nyala.benchmarks.suite.Suite;
import io.nyala.sandbox.control.SandboxPrincipals;
import io.nyala.sandbox.control.data.KerberosUser;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Measures the latency of one user's query, the victim, with and without the background load of
 * another user, the noisy neighbour. Each user has a personal resource pool of weight 1. The
 * command fails if an answer is wrong.
 */
@Command(
    name = "neighbours",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    showDefaultValues = true,
    description =
        "Measures how much the load of one pool slows down the queries of another pool, on a local"
            + " test cluster with sample data.")
public final class NoisyNeighbours implements Callable<Integer> {
  @Option(
      names = "--neighbours",
      split = ",",
      paramLabel = "<name>",
      defaultValue = "scans,joins,slow_clients,small_queries,metadata",
      description = "Kinds of load to measure.")
  private List<BackgroundLoadKind> neighbours = List.of();

  @Option(
      names = "--rounds",
      defaultValue = "14",
      description = "Rounds, each with all neighbours.")
  private int rounds;

  @Option(
      names = "--seconds",
      defaultValue = "8",
      description =
          "How long the measured queries (the victim) and the load (the neighbour) run together"
              + " in each round.")
  private int secondsUnderLoad;

  @Option(names = "--warm-up", defaultValue = "540", description = "Seconds of warm-up.")
  private int warmUpSeconds;

  @Option(names = "--scale", defaultValue = "0.1", description = "TPC-H scale factor.")
  private double scale;

  @Option(
      names = "--keep-sandbox",
      description =
          "Leave the sandbox running. The next run uses it again, and then needs little warm-up.")
  private boolean keepsSandbox;

  @Option(
      names = "--samples",
      paramLabel = "<file>",
      description = "Also write the time and latency of each query to this file.")
  private @Nullable Path samplesFile;

  @Mixin private PathOptions paths = new PathOptions();

  private NoisyNeighbours() {}

  public static void main(String[] arguments) {
    System.exit(
        new CommandLine(new NoisyNeighbours())
            .setCaseInsensitiveEnumValuesAllowed(true)
            .execute(arguments));
  }

  @Override
  public Integer call() throws Exception {
    Path source = paths.sourceRoot();
    BenchmarkSettings settings =
        new BenchmarkSettings(
            source,
            paths.workDirectory(),
            Suite.TPCH,
            scale,
            Runtime.getRuntime().availableProcessors(),
            "4g",
            Map.of(),
            Map.of(),
            BenchmarkSettings.readVersions());
    Path answers = NeighbourQueries.computeAnswers(settings);
    NyalaPeer cluster =
        new NyalaPeer(
            settings, NyalaSetup.FIXED_HEAPS, (what, took) -> System.err.println("  " + what));
    String tables;
    try {
      cluster.start();
      tables = measure(cluster, answers);
    } finally {
      if (keepsSandbox) {
        cluster.keepRunningAfterExit();
      } else {
        cluster.close();
      }
    }
    String report =
        GeneratedSection.listItem(Machine.describe())
            + GeneratedSection.listItem(
                "commit %s, scale %s, %d rounds of %d s"
                    .formatted(Machine.describeCommit(source), scale, rounds, secondsUnderLoad))
            + "\n"
            + tables;
    GeneratedSection.write(paths.reportFile(), "noisy neighbours", report);
    System.out.println(report);
    return 0;
  }

  private String measure(NyalaPeer cluster, Path answers) throws Exception {
    KerberosUser victimUser = KerberosUser.login(cluster.sandbox(), SandboxPrincipals.AUDITOR);
    try (Connection victim = victimUser.connect("tpch");
        NeighbourProcess clients =
            new NeighbourProcess(cluster.sandbox().layout().root(), answers)) {
      NeighbourRounds runner =
          new NeighbourRounds(victim, clients, new NeighbourQueries(answers), cluster.processIds());
      runner.warmUp(neighbours, Duration.ofSeconds(warmUpSeconds));
      String tables = runner.measure(neighbours, rounds, Duration.ofSeconds(secondsUnderLoad));
      if (samplesFile != null) {
        Files.writeString(samplesFile, runner.samples());
      }
      return tables;
    }
  }
}
