package io.nyala.engine.coordinator;

import static io.nyala.engine.testing.RowLists.row;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.profile.Counter;
import io.nyala.engine.profile.TaskProfile;
import io.nyala.engine.testing.Contexts;
import io.nyala.engine.testing.RowLists;
import io.nyala.engine.testing.TestCluster;
import io.nyala.spi.fault.FaultPoints;
import io.nyala.spi.plan.DistributedPlan;
import io.nyala.spi.plan.Distribution;
import io.nyala.spi.plan.OutputRouting;
import io.nyala.spi.plan.PlanFragment;
import io.nyala.spi.source.KindDetails;
import io.nyala.spi.source.Split;
import io.nyala.spi.type.DataType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** An executor that is busy with something else does not hold a query up. */
class SplitTakeoverTest {
  private static final List<DataType> TYPES = List.of(DataType.BIGINT);
  private static final int ROWS = 60;
  private static final int SPLITS = 12;

  /**
   * All threads of the first executor stop at their first batch until the other has read the rest.
   */
  private static final class FirstStandsStill implements FaultPoints {
    private final CountDownLatch others = new CountDownLatch(SPLITS - 2);

    @Override
    public void reach(String name) {
      if (!name.equals("task.batch")) {
        return;
      }
      if (Thread.currentThread().getName().startsWith("worker-1-")) {
        others.countDown();
        return;
      }
      try {
        assertThat(others.await(TestCluster.LIMIT_SECONDS, TimeUnit.SECONDS)).isTrue();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private static Split large(Split split) {
    return new Split(
        split.ordinal(),
        split.path(),
        split.fileId(),
        1 << 22,
        split.modificationTime(),
        0,
        1 << 22,
        split.storage(),
        split.hosts(),
        split.racks(),
        split.partitionValues(),
        split.bucket(),
        KindDetails.PLAIN);
  }

  @Test
  void idleExecutorsTakeSplitsOfABusyOne() throws Exception {
    try (TestCluster cluster = new TestCluster(2, 64, 1 << 28, new FirstStandsStill())) {
      List<List<@Nullable Object>> rows = new ArrayList<>();
      LongStream.range(0, ROWS).forEach(i -> rows.add(row(i)));
      cluster.tables().put("db.t", TYPES, rows, SPLITS);
      DistributedPlan plan =
          new DistributedPlan(
              Contexts.CONSTANTS,
              List.of(
                  new PlanFragment(
                      0,
                      cluster.tables().scan(1, "db.t"),
                      Distribution.SOURCE,
                      OutputRouting.GATHER)));
      List<Split> splits =
          cluster.tables().splits("db.t").stream().map(SplitTakeoverTest::large).toList();
      QueryExecution execution = cluster.start(plan, Map.of(1, splits));
      assertThat(RowLists.of(TYPES, TestCluster.drain(execution)))
          .containsExactlyInAnyOrderElementsOf(rows);
      execution.whenReleased().get(TestCluster.LIMIT_SECONDS, TimeUnit.SECONDS);
      assertThat(execution.profile().sumOverOperators(Counter.SPLITS_TAKEN_OVER))
          .isBetween(SPLITS / 2L - 2, SPLITS / 2L); // more if the first is late to begin
      assertThat(
              execution.profile().tasksByExecutor().values().stream()
                  .flatMap(List::stream)
                  .mapToInt(TaskProfile::splitsDone)
                  .sum())
          .isEqualTo(SPLITS);
      assertThat(cluster.awaitIdle()).isTrue();
    }
  }
}
