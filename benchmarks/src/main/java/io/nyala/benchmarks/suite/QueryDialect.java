package io.nyala.benchmarks.suite;

/** The SQL dialect in which an engine receives the queries of a suite. */
public enum QueryDialect {
  HIVE,
  DUCKDB
}
