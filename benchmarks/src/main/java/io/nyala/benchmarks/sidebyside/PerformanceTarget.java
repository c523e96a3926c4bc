package io.nyala.benchmarks.sidebyside;

import java.util.List;

/**
 * A performance target: an upper limit for the ratio of the CPU times of two benchmarked engines.
 * The ratio is the geometric mean of the CPU times of {@code engine}, divided by the geometric mean
 * of the CPU times of {@code baselineEngine}.
 *
 * @param description the label of the target in the report
 * @param engine name of the engine under test
 * @param baselineEngine name of the engine that serves as the baseline
 * @param maxRatio the highest acceptable ratio
 * @param longTermGoalRatio the long-term goal for the ratio; lower than {@code maxRatio}
 */
record PerformanceTarget(
    String description,
    String engine,
    String baselineEngine,
    double maxRatio,
    double longTermGoalRatio) {
  static final List<PerformanceTarget> ALL =
      List.of(
          new PerformanceTarget(
              "Nyala without the file cache ÷ Trino", "nyala-uncached", "trino", 0.5, 0.2),
          new PerformanceTarget(
              "Nyala without the file cache ÷ Spark", "nyala-uncached", "spark", 0.25, 0.1),
          new PerformanceTarget(
              "Nyala without the file cache ÷ DuckDB over Parquet",
              "nyala-uncached",
              "duckdb",
              2.5,
              1.5),
          new PerformanceTarget(
              "Nyala with the file cache ÷ DuckDB over Parquet", "nyala", "duckdb", 1.5, 1.0),
          new PerformanceTarget(
              "two executors with one thread each ÷ one executor with two threads",
              "nyala-two-executors",
              "nyala",
              1.25,
              1.1));
}
