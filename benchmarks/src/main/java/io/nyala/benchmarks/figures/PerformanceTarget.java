package io.nyala.benchmarks.figures;

import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;

/** Declares Nyala's performance targets, in the order of the table in RESULTS.md. */
public enum PerformanceTarget {
  TPCH_CACHED_TO_DUCKDB("TPC-H, file cache ÷ DuckDB's native tables", Direction.AT_MOST, 1.0, 0.8),
  TPCH_TO_DUCKDB("TPC-H, no file cache ÷ DuckDB over Parquet", Direction.AT_MOST, 1.2, 1.0),
  TPCH_TO_TRINO("TPC-H, no file cache ÷ Trino", Direction.AT_MOST, 0.25, 0.2),
  TWO_EXECUTORS(
      "TPC-H, two executors with one thread ÷ one with two", Direction.AT_MOST, 1.15, 1.05),
  TPCDS_TO_TRINO("TPC-DS, no file cache ÷ Trino", Direction.AT_MOST, 0.4, 0.25),
  TPCDS_TO_DUCKDB("TPC-DS, no file cache ÷ DuckDB over Parquet", Direction.AT_MOST, 1.5, 1.0),
  FLIGHTS_TO_DUCKDB(
      "flights, file cache ÷ DuckDB over Parquet, wall time", Direction.AT_MOST, 1.2, 1.0),
  FETCH("fetching, Nyala's driver, million rows per CPU second", Direction.AT_LEAST, 1.0, 2.0),
  FETCH_TO_HIVE("fetching, hive-jdbc, rows per CPU second ÷ Hive's", Direction.AT_LEAST, 2.0, null),
  WRITE_TO_DUCKDB("writing ORC and Parquet ÷ DuckDB's COPY", Direction.AT_MOST, 1.5, 1.0),
  WRITE_TO_TRINO("writing ORC and Parquet ÷ Trino", Direction.AT_MOST, 0.5, null),
  SESSIONS_TO_TRINO("16 sessions, queries per hour ÷ Trino's", Direction.AT_LEAST, 3.0, 5.0),
  SESSIONS_TO_ONE("16 sessions, queries per hour ÷ one session's", Direction.AT_LEAST, 1.0, 1.2),
  PLANNING("planning TPC-DS, hot, CPU ms per query", Direction.AT_MOST, 15.0, 8.0),
  SCALE_RATIO("TPC-H, no file cache, scale 10 ÷ scale 1", Direction.AT_MOST, 10.0, 9.0);

  private enum Direction {
    AT_MOST,
    AT_LEAST
  }

  private final String description;
  private final Direction direction;
  private final double limit;
  private final @Nullable Double aim;

  PerformanceTarget(String description, Direction direction, double limit, @Nullable Double aim) {
    this.description = description;
    this.direction = direction;
    this.limit = limit;
    this.aim = aim;
  }

  public String description() {
    return description;
  }

  public boolean isMetBy(double value) {
    return direction == Direction.AT_MOST ? value <= limit : value >= limit;
  }

  /** Returns the limit that Nyala must keep, such as "≤ 1.2". */
  public String formatLimit() {
    return (direction == Direction.AT_MOST ? "≤ " : "≥ ") + format(limit);
  }

  /** Returns the long-term goal, or a dash if the target has none. */
  public String formatAim() {
    return aim == null ? "–" : format(aim);
  }

  private static String format(double value) {
    return BigDecimal.valueOf(value).stripTrailingZeros().toPlainString();
  }
}
