package io.nyala.benchmarks.points;

import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.function.ToDoubleFunction;

/**
 * The latency, throughput and CPU time of one engine for a series of point queries. A point query
 * reads only a few rows.
 *
 * @param engine name of the engine
 * @param connectionCount number of concurrent connections
 * @param sameSql whether all queries had the same SQL text
 * @param medianMillis median latency in milliseconds
 * @param p99Millis 99th percentile of the latency in milliseconds
 * @param queriesPerSecond queries per second over all connections
 * @param cpuMillisPerQuery CPU milliseconds per query, over all processes of the engine
 */
record PointQueryResult(
    String engine,
    int connectionCount,
    boolean sameSql,
    double medianMillis,
    double p99Millis,
    double queriesPerSecond,
    double cpuMillisPerQuery) {
  /** The number of concurrent connections to which the throughput target applies. */
  private static final int THROUGHPUT_TARGET_CONNECTIONS = 16;

  static String formatTable(List<PointQueryResult> results) {
    StringBuilder text =
        new StringBuilder(
            "| | connections | SQL | p50 ms | p99 ms | queries per second | CPU ms per query |\n"
                + "|---|---:|---|---:|---:|---:|---:|\n");
    for (PointQueryResult result : results) {
      text.append(
          String.format(
              Locale.ROOT,
              "| %s | %d | %s | %.1f | %.1f | %.0f | %.1f |%n",
              result.engine,
              result.connectionCount,
              result.sameSql ? "same" : "distinct",
              result.medianMillis,
              result.p99Millis,
              result.queriesPerSecond,
              result.cpuMillisPerQuery));
    }
    return text.toString();
  }

  /**
   * Returns a table that compares Nyala's measurements with their targets; empty if Nyala was not
   * measured.
   */
  static String formatTargets(List<PointQueryResult> results) {
    String rows =
        formatTargetRow(
                "p50 ms, one connection",
                "at most 15",
                "5",
                results,
                PointQueryResult::medianMillis,
                1,
                false)
            + formatTargetRow(
                "p99 ms, one connection",
                "at most 60",
                "15",
                results,
                PointQueryResult::p99Millis,
                1,
                false)
            + formatTargetRow(
                "queries per second with 16 connections, Nyala ÷ Trino",
                "at least 5",
                "20",
                results,
                PointQueryResult::queriesPerSecond,
                THROUGHPUT_TARGET_CONNECTIONS,
                true);
    return rows.isEmpty()
        ? ""
        : "| Nyala | required | goal | same SQL | distinct SQL |\n|---|---:|---:|---:|---:|\n"
            + rows
            + "\n";
  }

  private static String formatTargetRow(
      String label,
      String requirement,
      String goal,
      List<PointQueryResult> results,
      ToDoubleFunction<PointQueryResult> metric,
      int clients,
      boolean relativeToTrino) {
    StringBuilder row = new StringBuilder("| " + label + " | " + requirement + " | " + goal + " |");
    for (boolean sameSql : new boolean[] {true, false}) {
      OptionalDouble nyalaValue = findMetric(results, "nyala", clients, sameSql, metric);
      OptionalDouble divisor =
          relativeToTrino
              ? findMetric(results, "trino", clients, sameSql, metric)
              : OptionalDouble.of(1);
      if (nyalaValue.isEmpty() || divisor.isEmpty()) {
        return "";
      }
      row.append(
          String.format(Locale.ROOT, " %.1f |", nyalaValue.getAsDouble() / divisor.getAsDouble()));
    }
    return row.append('\n').toString();
  }

  private static OptionalDouble findMetric(
      List<PointQueryResult> results,
      String engine,
      int clients,
      boolean sameSql,
      ToDoubleFunction<PointQueryResult> metric) {
    return results.stream()
        .filter(
            result ->
                result.engine.equals(engine)
                    && result.connectionCount == clients
                    && result.sameSql == sameSql)
        .mapToDouble(metric)
        .findFirst();
  }
}
