package io.nyala.benchmarks.local;

import io.nyala.benchmarks.local.LocalQueries.PlanWithSplits;
import io.nyala.engine.operator.filter.CompiledExpressions;
import io.nyala.planner.testing.PlannerFixture;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures the latency of a point query (a small query that reads one row), first alone and then
 * while a large TPC-H query runs repeatedly.
 */
@Command(
    name = "beside",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description =
        "Runs a point query repeatedly, first alone and then while a TPC-H query runs in a loop,"
            + " and prints latencies. Both queries share one executor in this process.")
public final class BesideRun implements Callable<Integer> {
  @Option(names = "--scale", defaultValue = "1", description = "TPC-H's scale factor.")
  private double scale;

  @Option(
      names = "--query",
      defaultValue = "9",
      description = "Number of the TPC-H query that runs in a loop, 1 to 22.")
  private int largeQueryNumber;

  @Option(
      names = "--count",
      defaultValue = "500",
      description = "How often the point query runs in each measurement (alone and under load).")
  private int pointQueryRunCount;

  @Option(
      names = "--threads",
      defaultValue = "2",
      description = "Number of worker threads of the executor.")
  private int threads;

  @Option(
      names = "--dir",
      defaultValue = "${sys:user.home}/.nyala/benchmarks/local",
      description =
          "Directory of the tables, which are generated once (default: ${DEFAULT-VALUE}).")
  private Path directory = Path.of("");

  BesideRun() {}

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new BesideRun()).execute(arguments));
  }

  @Override
  public Integer call() throws Exception {
    LocalTables tables = new LocalTables(directory.resolve("scale-" + scale), scale);
    LocalQueries queries = new LocalQueries(tables);
    PlanWithSplits pointQuery =
        queries.plan("select n_name, n_comment from nation where n_nationkey = 7", "small");
    PlanWithSplits largeQuery = queries.plan(PlannerFixture.tpchQuery(largeQueryNumber), "large");
    try (InProcessCluster executor =
        new InProcessCluster(
            threads,
            tables.uncachedSourceFactory(),
            new CompiledExpressions(),
            directory.resolve("spill"))) {
      run(executor, largeQuery);
      measureLatencies(executor, pointQuery); // warm-up
      System.out.println("| | p50 ms | p99 ms | slowest ms | large queries finished meanwhile |");
      System.out.println("|---|---:|---:|---:|---:|");
      printLatencyRow("alone", measureLatencies(executor, pointQuery), 0);
      AtomicInteger finishedLargeQueries = new AtomicInteger();
      Thread largeQueryLoop =
          new Thread(
              () -> {
                while (!Thread.currentThread().isInterrupted()) {
                  run(executor, largeQuery);
                  finishedLargeQueries.incrementAndGet();
                }
              });
      largeQueryLoop.start();
      double[] latenciesUnderLoad = measureLatencies(executor, pointQuery);
      largeQueryLoop.interrupt();
      printLatencyRow(
          "beside q" + largeQueryNumber, latenciesUnderLoad, finishedLargeQueries.get());
      largeQueryLoop.join();
    }
    return 0;
  }

  private static void run(InProcessCluster executor, PlanWithSplits planned) {
    var unused = executor.run(planned.query().plan(), planned.splits(), 0, batch -> {});
  }

  /** Runs the query repeatedly. Returns the latencies in milliseconds, sorted. */
  private double[] measureLatencies(InProcessCluster executor, PlanWithSplits pointQuery) {
    double[] millis = new double[pointQueryRunCount];
    for (int i = 0; i < pointQueryRunCount; i++) {
      long begin = System.nanoTime();
      run(executor, pointQuery);
      millis[i] = (System.nanoTime() - begin) / 1e6;
    }
    Arrays.sort(millis);
    return millis;
  }

  private static void printLatencyRow(String label, double[] millis, int finishedLargeQueryCount) {
    System.out.printf(
        Locale.ROOT,
        "| %s | %.2f | %.2f | %.2f | %d |%n",
        label,
        millis[millis.length / 2],
        millis[millis.length * 99 / 100],
        millis[millis.length - 1],
        finishedLargeQueryCount);
  }
}
