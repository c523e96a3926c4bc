package io.nyala.benchmarks.neighbour;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/**
 * Holds the latencies of the measured query (the victim), either without background load or under
 * one kind of load. The latencies are kept in blocks of consecutive queries, because slow queries
 * tend to follow each other.
 */
final class LatencySample {
  private static final int RESAMPLINGS = 2000;

  /** A change in percent, with the limits of its 90 % confidence interval. */
  record Change(double percent, double lowPercent, double highPercent) {}

  private final List<long[]> blocks = new ArrayList<>();

  void addBlock(long[] latencyNanos) {
    blocks.add(latencyNanos);
  }

  int queryCount() {
    return blocks.stream().mapToInt(block -> block.length).sum();
  }

  /** Returns a percentile by the nearest-rank method, or NaN if the sample is empty. */
  double millisAt(int percentile) {
    long[] sorted = blocks.stream().flatMapToLong(Arrays::stream).sorted().toArray();
    return sorted.length == 0
        ? Double.NaN
        : sorted[(sorted.length * percentile + 99) / 100 - 1] / 1e6;
  }

  /** Returns the change of p95 against a baseline. The interval comes from a block bootstrap. */
  Change changeOfP95From(LatencySample baseline) {
    Random random = new Random(1);
    double[] changes = new double[RESAMPLINGS];
    Arrays.setAll(changes, i -> resample(random).percentAbove(baseline.resample(random)));
    Arrays.sort(changes);
    return new Change(
        percentAbove(baseline),
        changes[RESAMPLINGS / 20],
        changes[RESAMPLINGS - 1 - RESAMPLINGS / 20]);
  }

  private double percentAbove(LatencySample baseline) {
    return 100 * (millisAt(95) / baseline.millisAt(95) - 1);
  }

  private LatencySample resample(Random random) {
    LatencySample drawn = new LatencySample();
    for (int i = 0; i < blocks.size(); i++) {
      drawn.addBlock(blocks.get(random.nextInt(blocks.size())));
    }
    return drawn;
  }
}
