package io.nyala.engine.skew;

import static io.nyala.engine.testing.RowLists.row;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.column.ColumnHash;
import io.nyala.engine.column.DecodedColumn;
import io.nyala.engine.coordinator.QueryExecution;
import io.nyala.engine.plan.QueryLayout;
import io.nyala.engine.plan.TaskId;
import io.nyala.engine.plan.TaskSpec;
import io.nyala.engine.plan.WorkStealingSpec;
import io.nyala.engine.profile.Counter;
import io.nyala.engine.testing.TestCluster;
import io.nyala.engine.testing.TestPlans;
import io.nyala.spi.fault.FaultPoints;
import io.nyala.spi.plan.DistributedPlan;
import io.nyala.spi.plan.Distribution;
import io.nyala.spi.plan.JoinKind;
import io.nyala.spi.plan.OutputRouting;
import io.nyala.spi.plan.PlanFragment;
import io.nyala.spi.plan.PlanNode.Join;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.VectorBatch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Most probe rows of a join that is spread over executors have one key. */
class JoinSkewHandlerTest {
  private static final List<DataType> TYPES = List.of(DataType.BIGINT, DataType.BIGINT);
  private static final int BATCHES = 100;
  private static final int BATCH_ROWS = 1024;
  private static final int TRIES = 5;

  /** Three of four rows have the frequent key, or NULL if that is negative. */
  private static List<VectorBatch> rows(long frequent) {
    List<VectorBatch> batches = new ArrayList<>();
    for (int b = 0; b < BATCHES; b++) {
      long[] keys = new long[BATCH_ROWS];
      long[] values = new long[BATCH_ROWS];
      boolean[] nulls = new boolean[BATCH_ROWS];
      for (int i = 0; i < BATCH_ROWS; i++) {
        boolean common = i % 4 != 0;
        keys[i] = common ? frequent : (i / 4) % 120;
        nulls[i] = common && frequent < 0;
        values[i] = (long) b * BATCH_ROWS + i;
      }
      batches.add(
          new VectorBatch(
              BATCH_ROWS,
              new LongVector(BATCH_ROWS, frequent < 0 ? nulls : null, keys),
              new LongVector(BATCH_ROWS, null, values)));
    }
    return batches;
  }

  private static DistributedPlan plan(TestCluster cluster, JoinKind kind, long frequent) {
    OutputRouting byKey = TestPlans.byColumn(0, DataType.BIGINT);
    Join join =
        TestPlans.join(
            5, kind, TestPlans.exchange(3, 0, TYPES), TestPlans.exchange(4, 1, TYPES), 0);
    if (kind == JoinKind.LEFT_MARK) { // is partitioned only by null-safe keys
      // The second form also compares the probe column with a build column that contains a NULL.
      boolean hasOneKey = frequent < 0;
      join =
          new Join(
              5,
              kind,
              join.left(),
              join.right(),
              hasOneKey ? List.of(0) : List.of(0, 0),
              hasOneKey ? List.of(0) : List.of(1, 0),
              hasOneKey ? List.of(true) : List.of(false, true),
              Optional.empty());
    }
    PlanFragment joined = new PlanFragment(2, join, Distribution.HASH, OutputRouting.GATHER);
    return TestPlans.of(
        new PlanFragment(0, cluster.tables().scan(1, "db.large"), Distribution.SOURCE, byKey),
        new PlanFragment(1, cluster.tables().scan(2, "db.small"), Distribution.SOURCE, byKey),
        joined,
        TestPlans.gathered(3, 6, joined));
  }

  /**
   * @param sum of the hashes of all rows, which their order does not change
   */
  private record Answer(long rows, long sum, long spread) {}

  private static Answer run(JoinKind kind, long frequent, int executors) throws Exception {
    try (TestCluster cluster = new TestCluster(executors, BATCH_ROWS, 1 << 28, FaultPoints.NONE)) {
      List<VectorBatch> large = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        large.addAll(rows(frequent));
      }
      cluster.tables().putBatches("db.large", TYPES, large, 4);
      List<List<@Nullable Object>> small = new ArrayList<>();
      for (long key = 0; key < 100; key++) {
        small.add(row(key, key * 3));
      }
      small.add(row(7L, null)); // two rows of one key
      cluster.tables().put("db.small", TYPES, small, 2);
      QueryExecution execution =
          cluster.start(
              plan(cluster, kind, frequent),
              Map.of(
                  1, cluster.tables().splits("db.large"),
                  2, cluster.tables().splits("db.small")));
      long rows = 0;
      long sum = 0;
      for (VectorBatch batch : TestCluster.drain(execution)) {
        long[] hashes = new long[batch.size()];
        int[] all = IntStream.range(0, batch.columnCount()).toArray();
        ColumnHash.hashRows(DecodedColumn.of(batch, all), batch.size(), hashes);
        for (long hash : hashes) {
          sum += hash;
        }
        rows += batch.size();
      }
      execution.whenReleased().get(TestCluster.LIMIT_SECONDS, TimeUnit.SECONDS);
      assertThat(cluster.awaitIdle()).isTrue();
      return new Answer(rows, sum, execution.profile().sumOverOperators(Counter.SPREAD_ROWS));
    }
  }

  /**
   * When the others can take the key depends on how quick they are: one of some tries has to do.
   */
  @ParameterizedTest
  @CsvSource({
    "INNER, 7",
    "LEFT, 7",
    "LEFT, 110",
    "LEFT, -1",
    "LEFT_SEMI, 7",
    "LEFT_ANTI, 110",
    "LEFT_MARK, -1",
    "LEFT_MARK, 7"
  })
  @Tag("ci")
  void allExecutorsJoinTheRowsOfAFrequentKey(JoinKind kind, long frequent) throws Exception {
    Answer alone = run(kind, frequent, 1);
    assertThat(alone.rows()).isPositive();
    assertThat(alone.spread()).isZero();
    int tries = 0;
    Answer spread;
    do {
      assertThat(tries++).as("tries").isLessThan(TRIES);
      spread = run(kind, frequent, 2);
      assertThat(spread.rows()).isEqualTo(alone.rows());
      assertThat(spread.sum()).isEqualTo(alone.sum());
    } while (spread.spread() == 0);
  }

  @Test
  void aProducerAsksOnlyTheOwnerOfAKey() {
    int executors = 200;
    PlanFragment probe =
        new PlanFragment(
            0,
            TestPlans.exchange(1, 9, TYPES),
            Distribution.HASH,
            TestPlans.byColumn(0, DataType.BIGINT));
    Join join =
        TestPlans.join(
            5, JoinKind.INNER, TestPlans.exchange(3, 0, TYPES), TestPlans.exchange(4, 1, TYPES), 0);
    TaskSpec producer =
        new TaskSpec(
            new TaskId("q", 0, 0, 0),
            probe,
            Map.of(),
            Map.of(),
            executors,
            List.of(),
            WorkStealingSpec.NONE,
            false);
    // The join runs on the executors 1 to 200, and the producer on executor 0.
    QueryLayout layout =
        new QueryLayout(
            List.of(),
            0,
            Map.of(2, IntStream.rangeClosed(1, executors).boxed().toList()),
            List.of(new PlanFragment(2, join, Distribution.HASH, OutputRouting.GATHER)));
    List<Integer> asked = new ArrayList<>();
    JoinSkewHandler handler =
        new JoinSkewHandler(
            List.of(producer),
            layout,
            Runnable::run,
            (targets, message) -> {
              asked.addAll(targets);
              return List.of();
            });
    long[] hashes = new long[1 << 14];
    Arrays.fill(hashes, ColumnHash.hashLong(7));

    int[] consumers =
        handler
            .createRouterFor(producer)
            .newSamplingRouter()
            .chooseConsumers(hashes, hashes.length);

    assertThat(asked).containsExactly(consumers[0] + 1);
  }
}
