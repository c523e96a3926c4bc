package io.nyala.engine.exchange;

import static io.nyala.engine.exchange.ExchangeMeasurements.onAllExecutors;
import static io.nyala.engine.testing.RowLists.row;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.coordinator.QueryExecution;
import io.nyala.engine.profile.Counter;
import io.nyala.engine.task.TaskProtocol;
import io.nyala.engine.testing.RowLists;
import io.nyala.engine.testing.TestCluster;
import io.nyala.engine.testing.TestPlans;
import io.nyala.spi.plan.Distribution;
import io.nyala.spi.plan.JoinKind;
import io.nyala.spi.plan.OutputRouting;
import io.nyala.spi.plan.PlanFragment;
import io.nyala.spi.plan.PlanNode;
import io.nyala.spi.plan.SortKey;
import io.nyala.spi.type.DataType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Exchanges between 200 executors. */
final class WideExchangeTest {
  private static final int EXECUTORS = 200;
  private static final List<DataType> TYPES = List.of(DataType.BIGINT, DataType.STRING);

  private static List<List<@Nullable Object>> rows(int count, int step, int textLength) {
    List<List<@Nullable Object>> rows = new ArrayList<>();
    for (long i = 0; i < count; i++) {
      rows.add(row(i * step, i + "x".repeat(textLength)));
    }
    return rows;
  }

  @Test
  @Tag("ci")
  void aWaitingExchangeMakesNoCalls() throws Exception {
    assertThat(ExchangeMeasurements.callsWhileWaiting(EXECUTORS, Duration.ofMillis(1200)))
        .doesNotContainKeys(TaskProtocol.FETCH, TaskProtocol.ABANDON);
  }

  @Test
  @Tag("ci")
  void aRuntimeFilterTakesTwoMessagesForEachExecutor() throws Exception {
    try (TestCluster cluster = ExchangeMeasurements.startCluster(EXECUTORS)) {
      cluster.tables().put("db.large", TYPES, rows(2000, 1, 0), EXECUTORS);
      cluster.tables().put("db.small", TYPES, rows(40, 50, 0), 1);
      OutputRouting byKey = TestPlans.byColumn(0, DataType.BIGINT);
      PlanNode join =
          TestPlans.join(
              5,
              JoinKind.LEFT_SEMI,
              TestPlans.exchange(3, 0, TYPES),
              TestPlans.exchange(4, 1, TYPES),
              0);
      AtomicInteger messages = new AtomicInteger();
      cluster.listen(
          (method, request) ->
              messages.addAndGet(method.equals(TaskProtocol.SEND_JOIN_KEYS) ? 1 : 0));

      assertThat(
              RowLists.of(
                  TYPES,
                  cluster.run(
                      TestPlans.of(
                          onAllExecutors(
                              0, cluster.tables().scan(1, "db.large"), Distribution.SOURCE, byKey),
                          new PlanFragment(
                              1, cluster.tables().scan(2, "db.small"), Distribution.SOURCE, byKey),
                          onAllExecutors(2, join, Distribution.HASH, OutputRouting.GATHER)),
                      Map.of(
                          1,
                          cluster.tables().splits("db.large"),
                          2,
                          cluster.tables().splits("db.small")))))
          .hasSize(40);
      assertThat(messages.get()).isBetween(EXECUTORS - 1, 2 * (EXECUTORS - 1));
    }
  }

  /** The producers have 20 MB, and a batch of each would not be smaller. */
  @Test
  void aMergeOfWideRowsHoldsASmallPageOfEachProducer() throws Exception {
    try (TestCluster cluster = ExchangeMeasurements.startCluster(EXECUTORS)) {
      int count = 100 * EXECUTORS;
      cluster.tables().put("db.t", TYPES, rows(count, 1, 1000), EXECUTORS);
      List<SortKey> order = List.of(new SortKey(0, true, true));
      QueryExecution execution =
          cluster.start(
              TestPlans.of(
                  onAllExecutors(
                      0,
                      new PlanNode.Sort(2, cluster.tables().scan(1, "db.t"), order),
                      Distribution.SOURCE,
                      OutputRouting.GATHER),
                  new PlanFragment(
                      1,
                      new PlanNode.ExchangeSource(3, List.of(0), TYPES, order),
                      Distribution.SINGLE,
                      OutputRouting.GATHER)),
              Map.of(1, cluster.tables().splits("db.t")));

      assertThat(
              RowLists.of(TYPES, TestCluster.drain(execution)).stream()
                  .map(row -> row.get(0))
                  .toList())
          .isEqualTo(LongStream.range(0, count).boxed().toList());
      execution.whenReleased().get(TestCluster.LIMIT_SECONDS, TimeUnit.SECONDS);
      assertThat(execution.profile().operatorsByFragment().get(1))
          .filteredOn(operator -> operator.name().equals("MergeSource"))
          .singleElement()
          .satisfies(
              merge -> assertThat(merge.get(Counter.PEAK_MEMORY_BYTES)).isBetween(1L, 16L << 20));
    }
  }
}
