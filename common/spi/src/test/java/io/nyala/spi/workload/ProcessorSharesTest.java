package io.nyala.spi.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.spi.workload.ProcessorShares.PoolUsage;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the classification of pools with a fake clock. */
final class ProcessorSharesTest {
  private static final int UNLIMITED = Integer.MAX_VALUE;

  private long nanos = -1_000_000_000L; // System.nanoTime() may be negative
  private ProcessorShares shares = create(2, 2);

  private ProcessorShares create(int processors, int reserved) {
    return new ProcessorShares(processors, reserved, Duration.ofMillis(5), () -> nanos);
  }

  private void pass(int millis) {
    for (int i = 0; i < millis; i++) {
      nanos += 1_000_000;
      shares.refresh();
    }
  }

  private PoolUsage start(String pool, int weight) {
    PoolUsage account = shares.addTask(pool, weight);
    shares.startTask(account);
    return account;
  }

  private void startNoisyPool(int tasks) {
    for (int i = 0; i < tasks; i++) {
      start("noisy", 1);
    }
    pass(5000);
  }

  /** Runs a task every 200 ms, and returns in how many of 100 runs the noisy pool had to wait. */
  private int protectedRuns(int weight, int busyMillis) {
    int count = 0;
    for (int i = 0; i < 100; i++) {
      PoolUsage account = start("dashboards", weight);
      pass(busyMillis);
      count += shares.heavyTaskLimit() == 0 && shares.isHeavy("noisy") ? 1 : 0;
      shares.endTask(account);
      pass(200 - busyMillis);
    }
    return count;
  }

  @Test
  void aPoolThatIsAloneHasNoLimit() {
    startNoisyPool(6);
    assertThat(shares.heavyTaskLimit()).isEqualTo(UNLIMITED);
  }

  @Test
  void aHeavyPoolWaitsUntilTheGracePeriodOfALightPoolHasEnded() {
    startNoisyPool(2);
    PoolUsage account = start("dashboards", 1);
    assertThat(shares.heavyTaskLimit()).isZero();
    assertThat(shares.runningHeavyTasks()).isEqualTo(2);
    shares.endTask(account);
    pass(4);
    assertThat(shares.heavyTaskLimit()).isZero();
    assertThat(shares.nanosUntilRefresh()).isEqualTo(1_000_000);
    pass(1);
    assertThat(shares.heavyTaskLimit()).isEqualTo(UNLIMITED);
  }

  @Test
  void aYoungQueryKeepsItsProcessorsBetweenItsTasks() {
    startNoisyPool(2);
    Runnable endQuery = shares.startQuery("dashboards", 1);
    shares.endTask(start("dashboards", 1));
    pass(30);
    assertThat(shares.heavyTaskLimit()).isZero();
    endQuery.run();
    pass(4);
    assertThat(shares.heavyTaskLimit()).isZero();
    pass(1);
    assertThat(shares.heavyTaskLimit()).isEqualTo(UNLIMITED);
  }

  @Test
  void aLongQueryOfThePoolDoesNotProlongTheReservationOfAShortOne() {
    startNoisyPool(2);
    Runnable endLongQuery = shares.startQuery("dashboards", 1);
    pass(500);
    Runnable endFirst = shares.startQuery("dashboards", 1);
    Runnable endSecond = shares.startQuery("dashboards", 1);
    pass(10);
    endFirst.run();
    pass(10);
    assertThat(shares.heavyTaskLimit()).isZero();
    endSecond.run();
    pass(5);
    assertThat(shares.heavyTaskLimit()).isEqualTo(UNLIMITED);
    endLongQuery.run();
    assertThat(shares.heavyTaskLimit()).isEqualTo(UNLIMITED);
  }

  @Test
  void aQueryThatWaitsForLongReservesNothing() {
    startNoisyPool(2);
    Runnable endQuery = shares.startQuery("dashboards", 1);
    pass(100);
    assertThat(shares.heavyTaskLimit()).isEqualTo(UNLIMITED);
    pass(5000);
    endQuery.run();
    assertThat(shares.heavyTaskLimit()).isEqualTo(UNLIMITED);
  }

  @Test
  void frequentShortQueriesKeepTheirPriority() {
    startNoisyPool(2);
    assertThat(protectedWaits(60, 40)).isEqualTo(100);
  }

  @Test
  void queriesThatWaitWithoutPausesCannotStopAnotherPool() {
    startNoisyPool(2);
    assertThat(protectedWaits(60, 0)).isBetween(1, 75);
  }

  /** Returns how many of 100 queries without tasks have stopped the noisy pool. */
  private int protectedWaits(int waitMillis, int pauseMillis) {
    int count = 0;
    for (int i = 0; i < 100; i++) {
      Runnable endQuery = shares.startQuery("dashboards", 1);
      pass(waitMillis);
      count += shares.heavyTaskLimit() == 0 ? 1 : 0;
      endQuery.run();
      pass(pauseMillis);
    }
    return count;
  }

  @Test
  void aPoolBelowItsShareKeepsItsPriority() {
    startNoisyPool(6);
    assertThat(protectedRuns(1, 70)).isEqualTo(100);
  }

  @Test
  void aPoolAboveItsShareLosesItsPriorityAndRegainsItLater() {
    startNoisyPool(6);
    assertThat(protectedRuns(1, 160)).isLessThan(5);
    assertThat(protectedRuns(1, 50)).isGreaterThan(95);
  }

  @Test
  void aLargerWeightPermitsMoreWorkWithPriority() {
    startNoisyPool(6);
    assertThat(protectedRuns(9, 140)).isEqualTo(100);
  }

  @Test
  void aLongTaskBlocksOtherPoolsForLessThanASecond() {
    startNoisyPool(6);
    start("blocked", 1);
    pass(1000);
    for (int i = 0; i < 100; i++) {
      assertThat(shares.heavyTaskLimit()).isEqualTo(UNLIMITED);
      pass(100);
    }
  }

  @Test
  void aHeavyPoolKeepsMostProcessorsOfALargeHost() {
    shares = create(64, 2);
    startNoisyPool(100);
    start("dashboards", 1);
    pass(10_000);
    assertThat(shares.heavyTaskLimit()).isEqualTo(61);
  }

  @Test
  void manyPoolsWithLittleWorkDoNotEndThePriorityOfALightPool() {
    startNoisyPool(6);
    for (int i = 0; i < 20; i++) {
      shares.endTask(start("user " + i, 1));
    }
    assertThat(protectedRuns(1, 50)).isEqualTo(100);
  }

  @Test
  void noPoolIsHeavyWithoutReservedProcessors() {
    shares = create(2, 0);
    startNoisyPool(6);
    assertThat(shares.isHeavy("noisy")).isFalse();
  }

  @Test
  @Tag("ci")
  void idlePoolsAreForgotten() {
    for (int i = 0; i < 1000; i++) {
      shares.endTask(start("user " + i, 1));
      pass(100);
    }
    assertThat(shares.poolCount()).isLessThanOrEqualTo(31);
  }
}
