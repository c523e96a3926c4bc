package io.nyala.benchmarks.local;

import io.nyala.benchmarks.local.LocalQueries.PlanWithSplits;
import io.nyala.engine.operator.filter.CompiledExpressions;
import io.nyala.engine.operator.filter.ProcessorFactory;
import io.nyala.planner.testing.PlannerFixture;
import io.nyala.spi.source.BatchSourceFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures the cost of distributing the TPC-H queries over executors. Compares the CPU time of two
 * configurations: one executor with n threads, and n executors with one thread each. The two
 * configurations run alternately in this process, so that other load on the machine affects them
 * equally.
 */
@Command(
    name = "spread",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description =
        "Runs TPC-H in this process, alternately on one executor and on several executors, and"
            + " prints the CPU time of both configurations. Both have the same total number of"
            + " threads.")
public final class SpreadRun implements Callable<Integer> {
  @Option(names = "--scale", defaultValue = "1", description = "TPC-H's scale factor.")
  private double scale;

  @Option(
      names = "--queries",
      split = ",",
      paramLabel = "<number>",
      description = "Run only these queries, 1 to 22.")
  private List<Integer> queryNumbers = List.of();

  @Option(
      names = "--executors",
      defaultValue = "2",
      description = "Number of executors in the distributed configuration; each has one thread.")
  private int executorCount;

  @Option(names = "--warm-up", defaultValue = "3", description = "Number of warm-up runs.")
  private int warmUpRuns;

  @Option(
      names = "--runs",
      defaultValue = "3",
      description = "Number of measured runs; the fastest is reported.")
  private int measuredRunCount;

  @Option(
      names = "--dir",
      defaultValue = "${sys:user.home}/.nyala/benchmarks/local",
      description =
          "Directory of the tables, which are generated once (default: ${DEFAULT-VALUE}).")
  private Path directory = Path.of("");

  SpreadRun() {}

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new SpreadRun()).execute(arguments));
  }

  /** The lowest measured CPU times of a query, on one executor and on several executors. */
  private static final class QueryTimes {
    private final String name;
    private final PlanWithSplits singleExecutorPlan;
    private final PlanWithSplits distributedPlan;
    private double singleExecutorMillis = Double.MAX_VALUE;
    private double distributedMillis = Double.MAX_VALUE;

    QueryTimes(String name, PlanWithSplits singleExecutorPlan, PlanWithSplits distributedPlan) {
      this.name = name;
      this.singleExecutorPlan = singleExecutorPlan;
      this.distributedPlan = distributedPlan;
    }
  }

  @Override
  public Integer call() throws Exception {
    LocalTables tables = new LocalTables(directory.resolve("scale-" + scale), scale);
    LocalQueries queries = new LocalQueries(tables);
    List<QueryTimes> times = new ArrayList<>();
    for (int number :
        queryNumbers.isEmpty() ? IntStream.rangeClosed(1, 22).boxed().toList() : queryNumbers) {
      String name = String.format(Locale.ROOT, "q%02d", number);
      String sql = PlannerFixture.tpchQuery(number);
      times.add(
          new QueryTimes(
              name, queries.plan(sql, name), queries.plan(sql, name + "-spread", executorCount)));
    }
    ProcessorFactory expressions = new CompiledExpressions();
    List<BatchSourceFactory> sources = new ArrayList<>();
    IntStream.range(0, executorCount).forEach(i -> sources.add(tables.cachingSourceFactory()));
    try (InProcessCluster singleExecutor =
            new InProcessCluster(
                executorCount,
                tables.cachingSourceFactory(),
                expressions,
                directory.resolve("spill"));
        InProcessCluster multipleExecutors =
            new InProcessCluster(1, sources, expressions, directory.resolve("spill-spread"))) {
      for (int run = 0; run < warmUpRuns + measuredRunCount; run++) {
        for (QueryTimes query : times) {
          double singleMillis = measureCpuMillis(singleExecutor, query.singleExecutorPlan);
          double spreadMillis = measureCpuMillis(multipleExecutors, query.distributedPlan);
          if (run >= warmUpRuns) {
            query.singleExecutorMillis = Math.min(query.singleExecutorMillis, singleMillis);
            query.distributedMillis = Math.min(query.distributedMillis, spreadMillis);
          }
        }
      }
    }
    print(times);
    return 0;
  }

  private static double measureCpuMillis(InProcessCluster cluster, PlanWithSplits planned)
      throws IOException {
    long begin = cpuNanos();
    var unused = cluster.run(planned.query().plan(), planned.splits(), 0, batch -> {});
    return (cpuNanos() - begin) / 1e6;
  }

  /**
   * Returns the CPU time of all threads except those of the JIT compilers, whose work cannot be
   * attributed to either configuration.
   */
  private static long cpuNanos() throws IOException {
    long nanos = 0;
    try (Stream<Path> threads = Files.list(Path.of("/proc/self/task"))) {
      for (Path thread : (Iterable<Path>) threads::iterator) {
        nanos += threadCpuNanos(thread);
      }
    }
    return nanos;
  }

  /**
   * Reads a thread's CPU time in nanoseconds from the thread's directory in /proc. Returns 0 for a
   * JIT compiler thread.
   */
  private static long threadCpuNanos(Path thread) {
    try {
      return Files.readString(thread.resolve("comm")).contains(" Compiler")
          ? 0
          : Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ")[0]);
    } catch (IOException e) {
      return 0; // The thread has ended.
    }
  }

  private void print(List<QueryTimes> times) {
    System.out.printf("| CPU ms | one executor | %d executors | ratio |%n", executorCount);
    System.out.println("|---|---:|---:|---:|");
    double sumOfLogarithms = 0;
    for (QueryTimes query : times) {
      double ratio = query.distributedMillis / query.singleExecutorMillis;
      sumOfLogarithms += Math.log(ratio);
      print(query.name, query.singleExecutorMillis, query.distributedMillis, ratio);
    }
    print(
        "all queries (sum of the times, geometric mean of the ratios)",
        times.stream().mapToDouble(query -> query.singleExecutorMillis).sum(),
        times.stream().mapToDouble(query -> query.distributedMillis).sum(),
        Math.exp(sumOfLogarithms / times.size()));
  }

  private static void print(String name, double singleMillis, double spreadMillis, double ratio) {
    System.out.printf(
        Locale.ROOT, "| %s | %.1f | %.1f | %.2f |%n", name, singleMillis, spreadMillis, ratio);
  }
}
