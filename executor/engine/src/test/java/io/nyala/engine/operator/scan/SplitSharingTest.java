package io.nyala.engine.operator.scan;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.memory.MemoryPool;
import io.nyala.engine.plan.SplitPortion;
import io.nyala.engine.runtimefilter.RuntimeFilterPushdown;
import io.nyala.engine.runtimefilter.RuntimeSplitFilter;
import io.nyala.engine.testing.Contexts;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.source.BatchSource;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.source.SourceStatistics;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.VectorBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class SplitSharingTest {
  private static final ScanSpec SCAN =
      new ScanSpec(List.of(), List.of(), List.of(), Map.of(), Optional.empty());
  private static final int ROWS_PER_SPLIT = 40;

  private final List<Long> rows = new ArrayList<>();
  private boolean areSourcesDivisible = true;

  /** Returns a range of numbers, one in each batch. */
  private final class Numbers implements BatchSource {
    private long next;
    private long end;

    Numbers(long next, long end) {
      this.next = next;
      this.end = end;
    }

    @Override
    public @Nullable VectorBatch poll() {
      return isFinished() ? null : new VectorBatch(1, new LongVector(1, null, new long[] {next++}));
    }

    @Override
    public boolean isDivisible() {
      return areSourcesDivisible && end - next >= 4;
    }

    @Override
    public Part divide() {
      Numbers half = new Numbers((next + end) / 2, end);
      end = half.next;
      return context -> half;
    }

    @Override
    public CompletableFuture<Void> blocked() {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public boolean isFinished() {
      return next == end;
    }

    @Override
    public SourceStatistics statistics() {
      return SourceStatistics.NONE;
    }

    @Override
    public void close() {}
  }

  private static SplitQueue queue(int splits, boolean sharesSplits) {
    return new SplitQueue(
        new SplitPortion(0, IntStream.range(0, splits).mapToObj(SplitQueueTest::split).toList(), 0),
        List.of(),
        sharesSplits);
  }

  private TableScanOperator driver(SplitQueue queue) {
    return new TableScanOperator(
        Contexts.context(MemoryPool.root("test", 1L << 30), new CancellationToken(), 100),
        SCAN,
        queue,
        RuntimeSplitFilter.NONE,
        RuntimeFilterPushdown.NONE,
        null,
        (scan, split, context) ->
            new Numbers(
                (long) ROWS_PER_SPLIT * split.ordinal(), ROWS_PER_SPLIT * (split.ordinal() + 1L)));
  }

  /** Asks for one batch, and returns whether there was one. */
  private boolean step(TableScanOperator driver) {
    VectorBatch batch = driver.getOutput();
    return batch != null && rows.add(((LongVector) batch.column(0)).values()[0]);
  }

  @Test
  void anIdleDriverGetsHalfOfTheRemainingRows() {
    SplitQueue queue = queue(1, true);
    TableScanOperator donor = driver(queue);
    TableScanOperator idle = driver(queue);
    step(donor);
    assertThat(step(idle)).isFalse();
    CompletableFuture<Void> wait = idle.blocked();
    assertThat(wait).isNotDone();
    step(donor);
    assertThat(wait).isDone();
    step(idle);
    assertThat(rows).containsExactly(0L, 1L, 21L);
  }

  @Test
  void theDonorReadsAPartWhoseReceiverHasEnded() {
    SplitQueue queue = queue(1, true);
    TableScanOperator donor = driver(queue);
    TableScanOperator idle = driver(queue);
    step(donor);
    step(idle);
    step(donor);
    idle.close();
    while (!donor.isFinished()) {
      step(donor);
    }
    assertThat(rows).isEqualTo(LongStream.range(0, ROWS_PER_SPLIT).boxed().toList());
    assertThat(queue.finishedSplitCount()).isOne();
  }

  @Test
  void anIdleDriverEndsWhenTheDonorIsClosed() {
    SplitQueue queue = queue(1, true);
    TableScanOperator donor = driver(queue);
    TableScanOperator idle = driver(queue);
    step(donor);
    step(idle);
    CompletableFuture<Void> wait = idle.blocked();
    donor.close();
    assertThat(wait).isDone();
    assertThat(step(idle)).isFalse();
    assertThat(idle.isFinished()).isTrue();
  }

  @Test
  void anIdleDriverDoesNotWaitForASourceThatIsNotDivisible() {
    areSourcesDivisible = false;
    assertThat(doesSecondDriverEndAtOnce(queue(1, true))).isTrue();
  }

  @Test
  void anIdleDriverDoesNotWaitIfSharingIsOff() {
    assertThat(doesSecondDriverEndAtOnce(queue(1, false))).isTrue();
  }

  private boolean doesSecondDriverEndAtOnce(SplitQueue queue) {
    TableScanOperator first = driver(queue);
    TableScanOperator second = driver(queue);
    step(first);
    return !step(second) && second.isFinished();
  }

  @Test
  void eachRowIsReadOnceInEveryScheduleOfTheDrivers() {
    for (int seed = 0; seed < 300; seed++) {
      Random random = new Random(seed);
      int splits = random.nextInt(8);
      SplitQueue queue = queue(splits, true);
      List<TableScanOperator> drivers = new ArrayList<>();
      List<CompletableFuture<Void>> waits = new ArrayList<>();
      for (int i = random.nextInt(5); i >= 0; i--) {
        drivers.add(driver(queue));
        waits.add(CompletableFuture.completedFuture(null));
      }
      rows.clear();
      while (!drivers.isEmpty()) {
        assertThat(waits).as("seed %s", seed).anyMatch(CompletableFuture::isDone);
        int i = random.nextInt(drivers.size());
        if (waits.get(i).isDone() && !step(drivers.get(i))) {
          var unused = waits.set(i, drivers.get(i).blocked());
        }
        if (drivers.get(i).isFinished()) {
          drivers.remove(i).close();
          var unused = waits.remove(i);
        }
      }
      assertThat(rows.stream().sorted().toList())
          .as("seed %s", seed)
          .isEqualTo(LongStream.range(0, (long) ROWS_PER_SPLIT * splits).boxed().toList());
      assertThat(queue.finishedSplitCount()).isEqualTo(splits);
    }
  }
}
