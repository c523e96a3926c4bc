package io.nyala.benchmarks.neighbour;

import java.util.Locale;
import java.util.Map;

/**
 * Sums up the measurements of all rounds for one condition: the measured query (the victim) runs
 * either alone, or beside one kind of background load (a neighbour).
 */
final class NeighbourResult {
  private static final int GOAL_PERCENT = 10;

  private final LatencySample latencies = new LatencySample();
  private int discardedQueries;
  private long keptBlockWallNanos;
  private long clusterCpuNanos;
  private long loadNanos;
  private double neighbourUnits;

  void addBlock(long[] latencyNanos, long wallNanos, long cpuNanos) {
    latencies.addBlock(latencyNanos);
    keptBlockWallNanos += wallNanos;
    clusterCpuNanos += cpuNanos;
  }

  void addDiscardedQueries(int count) {
    discardedQueries += count;
  }

  void addNeighbourUnits(double units, long wallNanos) {
    neighbourUnits += units;
    loadNanos += wallNanos;
  }

  /** Formats one Markdown table for the victim, and one for the load. */
  static String formatTables(
      NeighbourResult alone, Map<BackgroundLoadKind, NeighbourResult> results) {
    StringBuilder text = new StringBuilder();
    text.append(
            "| neighbour | queries | discarded | p50 ms | p95 ms | change of p95 | 90 % interval"
                + " | goal |\n")
        .append("|---|---:|---:|---:|---:|---:|---:|---|\n")
        .append(alone.formatLatencies("none"))
        .append(" | | |\n");
    results.forEach(
        (neighbour, result) ->
            text.append(result.formatLatencies(neighbour.label()))
                .append(result.formatChangeFrom(alone)));
    text.append("\n| neighbour | sessions | per second | processors used by the cluster |\n")
        .append("|---|---:|---:|---:|\n")
        .append(String.format(Locale.ROOT, "| none | | | %.2f |\n", alone.clusterProcessors()));
    results.forEach((neighbour, result) -> text.append(result.formatLoad(neighbour)));
    return text.toString();
  }

  private String formatLatencies(String label) {
    return String.format(
        Locale.ROOT,
        "| %s | %d | %d | %.1f | %.1f |",
        label,
        latencies.queryCount(),
        discardedQueries,
        latencies.millisAt(50),
        latencies.millisAt(95));
  }

  private String formatChangeFrom(NeighbourResult alone) {
    LatencySample.Change change = latencies.changeOfP95From(alone.latencies);
    String verdict =
        change.highPercent() < GOAL_PERCENT
            ? "met"
            : change.lowPercent() >= GOAL_PERCENT ? "missed" : "undecided";
    return String.format(
        Locale.ROOT,
        " %+.0f %% | %+.0f to %+.0f %% | %s |\n",
        change.percent(),
        change.lowPercent(),
        change.highPercent(),
        verdict);
  }

  private String formatLoad(BackgroundLoadKind neighbour) {
    return String.format(
        Locale.ROOT,
        "| %s | %d | %.1f %s | %.2f |\n",
        neighbour.label(),
        neighbour.sessionCount(),
        neighbourUnits * 1e9 / loadNanos,
        neighbour.throughputUnit(),
        clusterProcessors());
  }

  private double clusterProcessors() {
    return (double) clusterCpuNanos / keptBlockWallNanos;
  }
}
