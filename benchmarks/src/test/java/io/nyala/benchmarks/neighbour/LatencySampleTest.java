package io.nyala.benchmarks.neighbour;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.Random;
import org.junit.jupiter.api.Test;

final class LatencySampleTest {
  private final Random random = new Random(7);

  /** Returns latencies that are spread evenly from 30 to 50 ms, times a factor. */
  private LatencySample sample(int blocks, double factor) {
    LatencySample sample = new LatencySample();
    for (int i = 0; i < blocks; i++) {
      sample.addBlock(
          random.doubles(8, 30e6, 50e6).mapToLong(nanos -> (long) (nanos * factor)).toArray());
    }
    return sample;
  }

  @Test
  void theIntervalTellsASlowdownFromNoise() {
    LatencySample baseline = sample(30, 1);

    LatencySample.Change none = sample(30, 1).changeOfP95From(baseline);
    LatencySample.Change slower = sample(30, 1.2).changeOfP95From(baseline);

    assertThat(baseline.millisAt(95)).isCloseTo(49, within(1.0));
    assertThat(none.lowPercent()).isBetween(-5.0, none.percent());
    assertThat(none.highPercent()).isBetween(none.percent(), 5.0);
    assertThat(slower.lowPercent()).isBetween(15.0, slower.highPercent());
  }

  @Test
  void oneSlowBlockAmongFewWidensTheInterval() {
    LatencySample disturbed = sample(24, 1);
    disturbed.addBlock(random.longs(8, 90_000_000, 100_000_000).toArray());

    LatencySample.Change change = disturbed.changeOfP95From(sample(30, 1));

    assertThat(change.percent()).isLessThan(10);
    assertThat(change.highPercent()).isGreaterThan(50);
  }
}
