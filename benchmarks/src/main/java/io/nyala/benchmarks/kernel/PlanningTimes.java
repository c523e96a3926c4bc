package io.nyala.benchmarks.kernel;

import io.nyala.benchmarks.figures.FigureStore;
import io.nyala.benchmarks.figures.PerformanceTarget;
import io.nyala.benchmarks.figures.TargetFigure;
import io.nyala.benchmarks.machine.Machine;
import io.nyala.planner.testing.TpcdsQueries;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;

/**
 * Measures the cost of planning in a JVM that has just started, and after a warm-up. The cost is
 * the CPU time of the whole process, including JIT compiler and garbage collector. CPU time is less
 * sensitive than elapsed time to other load on the machine.
 *
 * <p>Prints one Markdown table row: the workload, the CPU milliseconds of the first run, and the
 * median CPU milliseconds after the warm-up. The first argument selects one workload of {@link
 * PlanningBenchmark}. Start a new process for each workload, so that each measurement begins in a
 * cold JVM. The second argument is the work directory, which receives the figure for TPC-DS.
 */
public final class PlanningTimes {
  private static final int WARM_UP_RUNS = 20;
  private static final int MEASURED_RUNS = 5;

  private PlanningTimes() {}

  public static void main(String[] arguments) throws IOException {
    String commit = Machine.describeCommit(Path.of(System.getProperty("nyala.source", ".")));
    PlanningBenchmark benchmark = new PlanningBenchmark();
    benchmark.statements = arguments[0];
    benchmark.setUp();
    double cold = measureCpuMillis(benchmark);
    for (int i = 0; i < WARM_UP_RUNS; i++) {
      benchmark.plan();
    }
    double[] hot = new double[MEASURED_RUNS];
    for (int i = 0; i < MEASURED_RUNS; i++) {
      hot[i] = measureCpuMillis(benchmark);
    }
    Arrays.sort(hot);
    System.out.printf(
        Locale.ROOT, "| %s | %.0f | %.0f |%n", arguments[0], cold, hot[MEASURED_RUNS / 2]);
    if (arguments[0].equals("tpcds")) {
      double millisPerQuery = hot[MEASURED_RUNS / 2] / TpcdsQueries.COUNT;
      String rounds = (1 + WARM_UP_RUNS) + "+" + MEASURED_RUNS;
      new FigureStore(Path.of(arguments[1]), 1)
          .write(PerformanceTarget.PLANNING, new TargetFigure(millisPerQuery, rounds, ""), commit);
    }
  }

  private static double measureCpuMillis(PlanningBenchmark benchmark) {
    long before = cpuNanos();
    benchmark.plan();
    return (cpuNanos() - before) / 1e6;
  }

  private static long cpuNanos() {
    return ((com.sun.management.OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean())
        .getProcessCpuTime();
  }
}
