package io.nyala.benchmarks.sidebyside;

import io.nyala.benchmarks.suite.Suite;
import java.util.List;

/**
 * A performance target: an upper limit for the ratio of the times of two benchmarked engines. The
 * ratio is the geometric mean of the times of {@code engine}, divided by the geometric mean of the
 * times of {@code baselineEngine}.
 *
 * @param description the label of the target in the report
 * @param engine name of the engine under test
 * @param baselineEngine name of the engine that serves as the baseline
 * @param metric whether CPU time or wall time is compared
 * @param maxRatio the highest acceptable ratio
 * @param longTermGoalRatio the long-term goal for the ratio; lower than {@code maxRatio}
 */
record PerformanceTarget(
    String description,
    String engine,
    String baselineEngine,
    Metric metric,
    double maxRatio,
    double longTermGoalRatio) {
  /** Returns the targets for a suite. */
  static List<PerformanceTarget> of(Suite suite) {
    if (suite.equals(Suite.TPCH)) {
      return List.of(
          new PerformanceTarget(
              "Nyala with the file cache ÷ DuckDB's native tables",
              "nyala",
              "duckdb-native",
              Metric.CPU,
              1.0,
              0.8),
          uncachedAgainstDuckDb(1.2, 1.0),
          uncachedAgainstTrino(0.25, 0.2),
          new PerformanceTarget(
              "Nyala without the file cache ÷ Spark",
              "nyala-uncached",
              "spark",
              Metric.CPU,
              0.25,
              0.1),
          new PerformanceTarget(
              "two executors with one thread each ÷ one executor with two threads",
              "nyala-two-executors",
              "nyala",
              Metric.CPU,
              1.15,
              1.05));
    }
    if (suite.equals(Suite.TPCDS)) {
      return List.of(uncachedAgainstDuckDb(1.5, 1.0), uncachedAgainstTrino(0.4, 0.25));
    }
    return List.of(
        new PerformanceTarget(
            "Nyala with the file cache ÷ DuckDB over Parquet",
            "nyala",
            "duckdb",
            Metric.WALL,
            1.2,
            1.0));
  }

  private static PerformanceTarget uncachedAgainstDuckDb(double maxRatio, double goal) {
    return new PerformanceTarget(
        "Nyala without the file cache ÷ DuckDB over Parquet",
        "nyala-uncached",
        "duckdb",
        Metric.CPU,
        maxRatio,
        goal);
  }

  private static PerformanceTarget uncachedAgainstTrino(double maxRatio, double goal) {
    return new PerformanceTarget(
        "Nyala without the file cache ÷ Trino",
        "nyala-uncached",
        "trino",
        Metric.CPU,
        maxRatio,
        goal);
  }

  /** The time that a target compares. */
  enum Metric {
    CPU,
    WALL;

    long nanosOf(Measurement measurement) {
      return this == CPU ? measurement.cpuNanos() : measurement.wallNanos();
    }

    String label() {
      return this == CPU ? "CPU" : "wall";
    }
  }
}
