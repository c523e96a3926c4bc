package io.nyala.benchmarks.points;

import java.util.List;
import java.util.Locale;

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
}
