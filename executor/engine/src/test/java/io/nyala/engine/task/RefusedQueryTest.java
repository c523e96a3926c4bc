package io.nyala.engine.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.engine.cost.CostAccountingOptions;
import io.nyala.engine.operator.filter.InterpretedExpressions;
import io.nyala.engine.plan.QueryLayout;
import io.nyala.engine.plan.TaskSpec;
import io.nyala.engine.scheduler.QuerySchedule;
import io.nyala.engine.scheduler.ScheduledTask;
import io.nyala.engine.testing.Contexts;
import io.nyala.engine.testing.FakeSinks;
import io.nyala.engine.testing.RowLists;
import io.nyala.engine.testing.TestCluster;
import io.nyala.engine.testing.TestPlans;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.fault.FaultPoints;
import io.nyala.spi.plan.DistributedPlan;
import io.nyala.spi.plan.Distribution;
import io.nyala.spi.plan.JoinKind;
import io.nyala.spi.plan.OutputRouting;
import io.nyala.spi.plan.PlanFragment;
import io.nyala.spi.plan.PlanNode;
import io.nyala.spi.plan.PlanNode.TableScan;
import io.nyala.spi.plan.PlanNode.TableWrite;
import io.nyala.spi.plan.WriterLayout;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.type.DataType;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A query that no sane coordinator sends leaves nothing on the executor that refuses it. */
final class RefusedQueryTest {
  private final FakeSinks sinks = new FakeSinks();

  private TestCluster cluster() {
    TestCluster cluster =
        new TestCluster(1, 64, 1L << 28, FaultPoints.NONE, new InterpretedExpressions(), sinks);
    cluster.tables().put("db.t", List.of(DataType.BIGINT), List.of(RowLists.row(1L)), 1);
    return cluster;
  }

  private static List<TaskSpec> tasks(TestCluster cluster, PlanNode root) {
    DistributedPlan plan =
        TestPlans.of(new PlanFragment(0, root, Distribution.SOURCE, OutputRouting.GATHER));
    return QuerySchedule.of(
            plan, Map.of(1, cluster.tables().splits("db.t")), cluster.nodes(), 0, true, Set.of())
        .tasks()
        .stream()
        .map(ScheduledTask::spec)
        .toList();
  }

  private static CompletableFuture<?> run(TestCluster cluster, List<TaskSpec> tasks) {
    QueryRequest request =
        new QueryRequest(
            Contexts.CONSTANTS,
            0,
            0,
            0,
            false,
            false,
            QueryLayout.ONE_EXECUTOR,
            List.of(),
            tasks,
            new CostAccountingOptions(false, "", 1));
    return cluster.call(0, TaskProtocol.RUN, request.encodeForRun(1 << 20));
  }

  private static void requireRefused(CompletableFuture<?> call) {
    assertThatThrownBy(() -> call.get(TestCluster.LIMIT_SECONDS, TimeUnit.SECONDS))
        .hasCauseInstanceOf(NyalaException.class);
  }

  @Test
  void joinOfAColumnThatIsNotThere() {
    try (TestCluster cluster = cluster()) {
      TableScan scan = cluster.tables().scan(1, "db.t");
      requireRefused(
          run(cluster, tasks(cluster, TestPlans.join(2, JoinKind.INNER, scan, scan, 5))));
      assertThat(cluster.openAccounts()).isZero();
    }
  }

  @Test
  void sameTaskTwice() {
    try (TestCluster cluster = cluster()) {
      TableScan scan = cluster.tables().scan(1, "db.t");
      TaskSpec write =
          tasks(cluster, new TableWrite(2, scan, TestPlans.anyTable(), WriterLayout.ONE_PER_TASK))
              .get(0);
      requireRefused(run(cluster, List.of(write, write)));
      assertThat(cluster.awaitIdle()).isTrue();
      assertThat(sinks.open()).isZero();
    }
  }

  /** This one is found out only when it runs. */
  @Test
  void scanOfATableThatIsNotThere() throws Exception {
    try (TestCluster cluster = cluster()) {
      TableScan scan = cluster.tables().scan(1, "db.t");
      ScanSpec elsewhere =
          new ScanSpec(
              scan.scanSpec().fileColumns(),
              scan.scanSpec().outputColumns(),
              scan.scanSpec().pushedConditions(),
              Map.of("table", "db.gone"),
              scan.scanSpec().buckets());
      TableScan damaged = new TableScan(1, scan.table(), elsewhere, scan.decision());
      run(cluster, tasks(cluster, damaged)).get(TestCluster.LIMIT_SECONDS, TimeUnit.SECONDS);
      assertThat(cluster.tables().openSources()).isZero();
    }
  }
}
