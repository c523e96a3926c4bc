package io.nyala.server.workload.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.server.workload.admission.MemoryEstimates.RunSize;
import io.nyala.server.workload.admission.MemoryEstimates.StatementKey;
import org.junit.jupiter.api.Test;

final class MemoryEstimatesTest {
  private static final long MB = 1 << 20;
  private static final StatementKey KEY = new StatementKey("ann", 1, 2);

  /** A run with two threads (32 MB), whose operators the planner expects to hold 500 MB. */
  private static final RunSize SIZE = new RunSize(1_000, 1, 500 * MB);

  private final MemoryEstimates estimates = new MemoryEstimates();

  private long grantInMb(StatementKey key, RunSize size) {
    return estimates.memoryGrantFor(key, size, 2_000 * MB) / MB;
  }

  @Test
  void aMeasuredPeakReplacesThePlannersEstimateForTheSameUserOnly() {
    assertThat(grantInMb(KEY, SIZE)).isEqualTo(1_032);
    estimates.recordPeak(KEY, SIZE, 10 * MB);
    assertThat(grantInMb(KEY, SIZE)).isEqualTo(52);
    assertThat(grantInMb(new StatementKey("bob", 1, 2), SIZE)).isEqualTo(1_032);
  }

  @Test
  void theGrantGrowsWithTheInputButNeverExceedsTheMaximum() {
    estimates.recordPeak(KEY, SIZE, 10 * MB);
    assertThat(grantInMb(KEY, new RunSize(3_000, 1, 0))).isEqualTo(92);
    assertThat(grantInMb(KEY, new RunSize(10, 1, 0))).isEqualTo(52);
    assertThat(grantInMb(KEY, new RunSize(Long.MAX_VALUE, 1, 0))).isEqualTo(2_000);
  }

  @Test
  void theGrantRisesQuicklyAfterAShortageAndFallsSlowly() {
    estimates.recordShortage(KEY, SIZE, 100 * MB);
    assertThat(grantInMb(KEY, SIZE)).isEqualTo(232);
    estimates.recordPeak(KEY, new RunSize(1, 1, 0), MB);
    assertThat(grantInMb(KEY, SIZE)).isEqualTo(182);
  }
}
