package io.nyala.engine.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.guard.BuildWatch;
import io.nyala.engine.profile.Counter;
import io.nyala.engine.profile.QueryProfile;
import io.nyala.engine.task.TaskProtocol;
import io.nyala.engine.testing.TestCluster;
import io.nyala.engine.testing.TestPlans;
import io.nyala.spi.fault.FaultPoints;
import io.nyala.spi.plan.Distribution;
import io.nyala.spi.plan.OutputRouting;
import io.nyala.spi.plan.PlanFragment;
import io.nyala.spi.plan.PlanNode;
import io.nyala.spi.plan.StageWidth;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.VectorBatch;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The calls and bytes of a query follow its work, not the size of the cluster. */
final class WideClusterTest {
  @Test
  @Tag("ci")
  void smallJoinsNeedFewCallsOn200Executors() throws Exception {
    try (TestCluster cluster = ScaleMeasurements.startCluster(200)) {
      assertThat(ScaleMeasurements.sum(ScaleMeasurements.callsOfJoin(cluster, 1))).isLessThan(100);
      // Three stages on four executors each. The number of pages depends on the timing of the
      // files.
      assertThat(ScaleMeasurements.callsOfJoin(cluster, 200).get(TaskProtocol.CREATE))
          .isLessThanOrEqualTo(12);
      Map<String, Integer> calls = ScaleMeasurements.callsOfJoinOnEveryExecutor(cluster);
      assertThat(calls).containsEntry(TaskProtocol.CREATE, 200);
      assertThat(ScaleMeasurements.sum(calls)).as("%s", calls).isLessThan(50 * 200);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  @Tag("ci")
  void splitsArriveInPortionsAndAreReadOnce(int executors) throws Exception {
    ScaleMeasurements.LargeScan scan = ScaleMeasurements.runLargeScan(executors, 20_000);
    assertThat(scan.largestRequestBytes()).isLessThan(200_000);
    assertThat(scan.splitBytes()).isBetween(20_000L * 50, 20_000L * 150);
  }

  @Test
  @Tag("ci")
  void aLostAnswerLosesAndRepeatsNoRows() throws Exception {
    try (TestCluster cluster = ScaleMeasurements.startCluster(12)) {
      Set<String> methods = Set.of(TaskProtocol.FETCH, TaskProtocol.SEND_JOIN_KEYS);
      AtomicInteger count = new AtomicInteger();
      // One loss only, because a young query repeats a call just once.
      cluster.loseAnswers(method -> methods.contains(method) && count.incrementAndGet() == 20);
      ScaleMeasurements.putTable(cluster, "db.a", 200);
      ScaleMeasurements.putTable(cluster, "db.b", 200);
      assertThat(
              cluster
                  .run(
                      ScaleMeasurements.partitionedJoin(cluster),
                      ScaleMeasurements.splitsOfJoin(cluster))
                  .stream()
                  .mapToInt(VectorBatch::size)
                  .sum())
          .isEqualTo(ScaleMeasurements.ROWS);
      assertThat(count).hasValueGreaterThan(20);
    }
  }

  @Test
  void aScanThatEndsEarlyGetsNoMorePortions() throws Exception {
    try (TestCluster cluster = ScaleMeasurements.startCluster(2)) {
      ScaleMeasurements.putTable(cluster, "db.a", 20_000);
      cluster.tables().stuck();
      List<String> methods = new CopyOnWriteArrayList<>();
      cluster.listen((method, request) -> methods.add(method));
      QueryExecution execution =
          cluster.start(
              ScaleMeasurements.scanOf(cluster, "db.a"),
              Map.of(1, cluster.tables().splits("db.a")));
      assertThat(
              TestCluster.await(
                  () ->
                      execution
                          .progress()
                          .equals(List.of(new FragmentProgress(0, 0, 2, 0, 20_000)))))
          .isTrue();
      execution.results().close();
      assertThat(cluster.awaitIdle()).isTrue();
      assertThat(methods).filteredOn(TaskProtocol.ADD_SPLITS::equals).hasSizeLessThanOrEqualTo(4);
    }
  }

  @Test
  void aRunningQuerySendsCountersAndItsProfileOnDemand() throws Exception {
    try (TestCluster cluster = new TestCluster(2, 64, ScaleMeasurements.MEMORY, FaultPoints.NONE)) {
      ScaleMeasurements.putTable(cluster, "db.a", 4);
      ScaleMeasurements.putTable(cluster, "db.b", 4);
      cluster.tables().stuck();
      List<Integer> statusBytes = new CopyOnWriteArrayList<>();
      cluster.listenToAnswers(
          (method, bytes) -> {
            if (method.equals(TaskProtocol.STATUS)) {
              statusBytes.add(bytes);
            }
          });
      QueryExecution execution =
          cluster.start(
              ScaleMeasurements.partitionedJoin(cluster), ScaleMeasurements.splitsOfJoin(cluster));
      assertThat(
              TestCluster.await(
                  () -> statusBytes.size() >= 4 && execution.taskCounters().size() == 7))
          .isTrue();
      assertThat(statusBytes).allMatch(bytes -> bytes < 150);
      assertThat(execution.profile().operatorsByFragment()).isEmpty();

      execution.refreshProfile().get(TestCluster.LIMIT_SECONDS, TimeUnit.SECONDS);
      assertThat(execution.profile().operatorsByFragment()).containsOnlyKeys(0, 1, 2, 3);
      execution.results().close();
    }
  }

  /** The splits claim to be tiny, but never end until the query has started again. */
  @ParameterizedTest
  @CsvSource({"false, 1", "true, 0"})
  @Tag("ci")
  void aStageWithUnexpectedWorkStartsAgainOnAllExecutors(boolean hidesSizes, int events)
      throws Exception {
    try (TestCluster cluster =
        new TestCluster(12, 1024, ScaleMeasurements.MEMORY, FaultPoints.NONE)) {
      cluster.limitTimes(Duration.ofSeconds(TestCluster.LIMIT_SECONDS), Duration.ofMillis(1));
      ScaleMeasurements.putTable(cluster, "db.a", 12);
      cluster.tables().repeat(Integer.MAX_VALUE);
      PlanNode distinct =
          new PlanNode.Aggregate(
              3,
              TestPlans.exchange(2, 0, ScaleMeasurements.TYPES),
              PlanNode.AggregateStep.SINGLE,
              List.of(0),
              List.of(),
              ScaleMeasurements.TYPES);
      QueryExecution execution =
          cluster
              .coordinator()
              .execute(
                  TestPlans.of(
                      new PlanFragment(
                          0,
                          cluster.tables().scan(1, "db.a"),
                          Distribution.SOURCE,
                          TestPlans.byColumn(0, DataType.BIGINT),
                          new StageWidth(1, false, 10)),
                      new PlanFragment(1, distinct, Distribution.HASH, OutputRouting.GATHER)),
                  Map.of(1, cluster.tables().splits("db.a")),
                  new QueryOptions(
                      0,
                      0,
                      true,
                      false,
                      0,
                      0,
                      hidesSizes ? Set.of(1) : Set.of(),
                      new BuildWatch(List.of())));
      assertThat(
              TestCluster.await(
                  () ->
                      execution.progress().stream()
                          .anyMatch(stage -> stage.fragmentId() == 1 && stage.tasksTotal() == 12)))
          .isTrue();
      cluster.tables().repeat(1);

      assertThat(TestCluster.drain(execution).stream().mapToInt(VectorBatch::size).sum())
          .isEqualTo(ScaleMeasurements.ROWS);
      assertThat(execution.profile().events())
          .hasSize(events)
          .allMatch(event -> event.contains("more work than expected"));
    }
  }

  @Test
  void aRedactedProfileShowsNoTasks() throws Exception {
    try (TestCluster cluster = ScaleMeasurements.startCluster(3)) {
      ScaleMeasurements.putTable(cluster, "db.a", 6);
      ScaleMeasurements.putTable(cluster, "db.b", 6);
      QueryExecution execution =
          cluster.start(
              ScaleMeasurements.partitionedJoin(cluster), ScaleMeasurements.splitsOfJoin(cluster));
      TestCluster.drain(execution);
      execution.whenReleased().get(TestCluster.LIMIT_SECONDS, TimeUnit.SECONDS);

      QueryProfile redacted = execution.profile().redact(Set.of(1), Set.of());
      assertThat(redacted.render()).contains("task 2.0").doesNotContain("host", "task 2.1");
      assertThat(redacted.operatorsByFragment().get(2))
          .anyMatch(
              operator ->
                  operator.planNodeId() == 5
                      && operator.get(Counter.OUTPUT_ROWS) == ScaleMeasurements.ROWS);
    }
  }
}
