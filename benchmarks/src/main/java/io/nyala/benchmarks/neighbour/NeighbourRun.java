package io.nyala.benchmarks.neighbour;

import io.nyala.benchmarks.machine.ExitHook;
import io.nyala.sandbox.control.Installation;
import io.nyala.sandbox.control.Sandbox;
import io.nyala.sandbox.control.SandboxLayout;
import io.nyala.sandbox.control.SandboxOptions;
import io.nyala.sandbox.control.SandboxPrincipals;
import io.nyala.sandbox.control.StartupProgress;
import io.nyala.sandbox.control.data.KerberosUser;
import io.nyala.sandbox.control.data.SampleData;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Repeats a short query under a row filter, alone and beside each {@link Load} of another user. The
 * times alone are taken before and after each load, because the processes still get faster.
 */
@Command(
    name = "benchmarks/neighbour",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    showDefaultValues = true,
    description =
        "Measures the short queries of one user alone and beside the load of another, and prints a"
            + " Markdown table. A sandbox that runs in the directory is used and left running.")
public final class NeighbourRun implements Callable<Integer> {
  private static final String SHORT_QUERY =
      "SELECT destination, count(*), avg(delay) FROM travel.flights GROUP BY destination"
          + " ORDER BY 2 DESC, 1 LIMIT 10";

  @Option(names = "--loads", split = ",", description = "Some of: ${COMPLETION-CANDIDATES}.")
  private List<Load> loads = List.of(Load.values());

  @Option(names = "--pauses", split = ",", description = "Milliseconds between short queries.")
  private List<Integer> pauses = List.of(100, 500);

  @Option(names = "--seconds", description = "Duration of each measurement.")
  private int seconds = 30;

  @Option(names = "--warm-up", description = "Seconds of short queries and loads before.")
  private int warmUpSeconds = 60;

  @Option(names = "--sessions", description = "Sessions of the neighbour.")
  private int sessions = 6;

  @Option(names = "--scale", description = "TPC-H scale factor, at least 0.01.")
  private double scale = 0.1;

  @Option(names = "--data-dir", description = "Data directory of the sandbox.")
  private Path directory = Path.of(System.getProperty("user.home"), ".nyala/benchmarks/neighbour");

  private NeighbourRun() {}

  public static void main(String[] arguments) {
    System.exit(
        new CommandLine(new NeighbourRun())
            .setCaseInsensitiveEnumValuesAllowed(true)
            .execute(arguments));
  }

  @Override
  public Integer call() throws Exception {
    Sandbox sandbox =
        new Sandbox(new SandboxLayout(directory.toAbsolutePath()), Installation.current());
    if (!sandbox.isRunning()) {
      new ExitHook(sandbox::stopPermanently).register();
      sandbox.start(SandboxOptions.ofDefaultServices(), StartupProgress.SILENT);
    }
    boolean unused = new SampleData(sandbox).load(scale, StartupProgress.SILENT);
    KerberosUser other = KerberosUser.login(sandbox, SandboxPrincipals.ETL);
    try (Connection analyst =
        KerberosUser.login(sandbox, SandboxPrincipals.ANALYST).connect("default")) {
      warmUp(analyst, other);
      System.out.println(
          "| load | pause | queries | p50 alone | p50 beside | p95 alone | p95 beside"
              + " | p95 ratio | statements/s |\n|---|"
              + "---:|".repeat(8));
      for (int pause : pauses) {
        List<Double> alone = measure(analyst, pause, seconds / 2.0);
        for (Load load : loads) {
          alone = compare(analyst, other, load, pause, alone);
        }
      }
    }
    return 0;
  }

  private void warmUp(Connection analyst, KerberosUser other) throws Exception {
    if (warmUpSeconds == 0) {
      return;
    }
    for (Load load : loads) {
      Neighbour neighbour = new Neighbour(other, load, 1);
      List<Double> unused = measure(analyst, 0, warmUpSeconds / 2.0 / loads.size());
      neighbour.stop();
    }
    List<Double> unused = measure(analyst, 0, warmUpSeconds / 2.0);
  }

  /** Prints one row of the table, and returns the times alone after the load. */
  private List<Double> compare(
      Connection analyst, KerberosUser other, Load load, int pause, List<Double> before)
      throws Exception {
    Neighbour neighbour = new Neighbour(other, load, sessions);
    List<Double> beside = measure(analyst, pause, seconds);
    long statements = neighbour.finishedStatements();
    neighbour.stop();
    List<Double> after = measure(analyst, pause, seconds / 2.0);
    List<Double> alone = new ArrayList<>(before);
    alone.addAll(after);
    System.out.printf(
        Locale.ROOT,
        "| %s | %d | %d | %.0f | %.0f | %.0f | %.0f | %.2f | %.1f |%n",
        load.name().toLowerCase(Locale.ROOT),
        pause,
        beside.size(),
        percentile(alone, 50),
        percentile(beside, 50),
        percentile(alone, 95),
        percentile(beside, 95),
        percentile(beside, 95) / percentile(alone, 95),
        (double) statements / seconds);
    return after;
  }

  /** Returns the milliseconds of each run of the short query. */
  private static List<Double> measure(Connection analyst, int pauseMillis, double seconds)
      throws SQLException, InterruptedException {
    List<Double> millis = new ArrayList<>();
    long end = System.nanoTime() + (long) (seconds * 1e9);
    while (System.nanoTime() - end < 0) {
      TimeUnit.MILLISECONDS.sleep(pauseMillis);
      long begin = System.nanoTime();
      Neighbour.run(analyst, SHORT_QUERY);
      millis.add((System.nanoTime() - begin) / 1e6);
    }
    return millis;
  }

  private static double percentile(List<Double> values, int percent) {
    List<Double> sorted = new ArrayList<>(values);
    Collections.sort(sorted);
    return sorted.get((sorted.size() * percent + 99) / 100 - 1);
  }
}
