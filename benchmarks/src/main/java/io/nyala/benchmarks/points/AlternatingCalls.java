package io.nyala.benchmarks.points;

import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Compares the latencies of short calls. The calls alternate, so that changes in the machine's
 * speed affect all of them equally.
 */
final class AlternatingCalls {
  @FunctionalInterface
  interface Call {
    void run() throws IOException, SQLException;
  }

  private record Series(String label, Call call, List<Long> latencyNanos) {}

  private final List<Series> allSeries = new ArrayList<>();

  /**
   * Runs a call {@code warmUpCount} times without timing it, and registers it for {@link #measure}.
   */
  void add(String label, int warmUpCount, Call call) throws IOException, SQLException {
    for (int i = 0; i < warmUpCount; i++) {
      call.run();
    }
    allSeries.add(new Series(label, call, new ArrayList<>()));
  }

  /**
   * Runs the registered calls in turn for the given time, and at least once each. Returns a
   * Markdown table of their latencies.
   */
  String measure(Duration duration) throws IOException, SQLException {
    long deadlineNanos = System.nanoTime() + duration.toNanos();
    do {
      for (Series series : allSeries) {
        long begin = System.nanoTime();
        series.call().run();
        series.latencyNanos().add(System.nanoTime() - begin);
      }
    } while (System.nanoTime() < deadlineNanos);
    StringBuilder table = new StringBuilder("| call | p50 ms | p99 ms |\n|---|---:|---:|\n");
    for (Series series : allSeries) {
      Latencies latencies = Latencies.ofNanos(series.latencyNanos());
      table.append(
          String.format(
              Locale.ROOT,
              "| %s | %.1f | %.1f |\n",
              series.label(),
              latencies.medianMillis(),
              latencies.p99Millis()));
    }
    return table.toString();
  }
}
