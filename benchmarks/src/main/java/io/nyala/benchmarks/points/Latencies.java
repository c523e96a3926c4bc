package io.nyala.benchmarks.points;

import java.util.List;

/** The median and the 99th percentile of measured latencies, in milliseconds. */
record Latencies(double medianMillis, double p99Millis) {
  /** Computes both percentiles from latencies in nanoseconds. The list must not be empty. */
  static Latencies ofNanos(List<Long> latencyNanos) {
    long[] sorted = latencyNanos.stream().mapToLong(Long::longValue).sorted().toArray();
    return new Latencies(quantileMillis(sorted, 0.5), quantileMillis(sorted, 0.99));
  }

  private static double quantileMillis(long[] sorted, double quantile) {
    return sorted[(int) Math.min(sorted.length - 1, Math.round(quantile * sorted.length))] / 1e6;
  }
}
