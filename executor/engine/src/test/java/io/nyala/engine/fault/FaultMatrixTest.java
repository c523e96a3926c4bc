package io.nyala.engine.fault;

import static io.nyala.engine.testing.RowLists.row;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.engine.coordinator.QueryExecution;
import io.nyala.engine.operator.filter.InterpretedExpressions;
import io.nyala.engine.testing.FakeSinks;
import io.nyala.engine.testing.TestCluster;
import io.nyala.engine.testing.TestPlans;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.fault.InjectedFaults;
import io.nyala.spi.plan.DistributedPlan;
import io.nyala.spi.plan.Distribution;
import io.nyala.spi.plan.JoinKind;
import io.nyala.spi.plan.OutputRouting;
import io.nyala.spi.plan.PlanFragment;
import io.nyala.spi.plan.PlanNode.Join;
import io.nyala.spi.plan.PlanNode.Sort;
import io.nyala.spi.plan.PlanNode.TableWrite;
import io.nyala.spi.plan.SortKey;
import io.nyala.spi.plan.WriterLayout;
import io.nyala.spi.source.Split;
import io.nyala.spi.type.DataType;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Every fault point × every kind, early and late: afterwards nothing is held anywhere. */
@Tag("ci")
final class FaultMatrixTest {
  private static final List<DataType> TYPES = List.of(DataType.BIGINT, DataType.STRING);
  private static final List<String> POINTS =
      List.of("task.start", "task.batch", "task.exchange", "task.write");

  static Stream<Arguments> matrix() {
    List<Arguments> cases = new ArrayList<>();
    for (String point : POINTS) {
      for (InjectedFaults.Kind kind : InjectedFaults.Kind.values()) {
        cases.add(Arguments.of(point, kind, 1));
        cases.add(Arguments.of(point, kind, 3));
      }
    }
    return cases.stream();
  }

  /** INSERT INTO u SELECT … FROM t a JOIN t b ON a.c0 = b.c0 ORDER BY a.c0, over two executors. */
  private static DistributedPlan insert(TestCluster cluster) {
    OutputRouting byKey = TestPlans.byColumn(0, DataType.BIGINT);
    Join join =
        TestPlans.join(
            5, JoinKind.INNER, TestPlans.exchange(3, 0, TYPES), TestPlans.exchange(4, 1, TYPES), 0);
    return TestPlans.of(
        new PlanFragment(0, cluster.tables().scan(1, "db.t"), Distribution.SOURCE, byKey),
        new PlanFragment(1, cluster.tables().scan(2, "db.t"), Distribution.SOURCE, byKey),
        new PlanFragment(
            2,
            new TableWrite(
                7,
                new Sort(6, join, List.of(new SortKey(0, true, true))),
                TestPlans.anyTable(),
                WriterLayout.ONE_PER_TASK),
            Distribution.HASH,
            OutputRouting.GATHER));
  }

  @ParameterizedTest
  @MethodSource("matrix")
  void leavesNothing(String point, InjectedFaults.Kind kind, int time) throws Exception {
    InjectedFaults faults =
        InjectedFaults.parse(point + "=" + kind.name().toLowerCase(Locale.ROOT) + "@" + time);
    FakeSinks sinks = new FakeSinks();
    try (TestCluster cluster =
        new TestCluster(
            2, TestCluster.config(64, 1 << 28), faults, new InterpretedExpressions(), sinks)) {
      List<List<@Nullable Object>> rows = new ArrayList<>();
      for (int i = 0; i < 2000; i++) {
        rows.add(row((long) i, "value " + i));
      }
      cluster.tables().put("db.t", TYPES, rows, 4);
      List<Split> splits = cluster.tables().splits("db.t");
      QueryExecution execution = cluster.start(insert(cluster), Map.of(1, splits, 2, splits));
      switch (kind) {
        case FAIL -> fails(execution, ErrorCode.STORAGE_ERROR);
        case OOM -> fails(execution, ErrorCode.MEMORY_LIMIT);
        case SLOW -> {
          TestCluster.drain(execution);
          assertThat(sinks.rows()).isEqualTo(2000);
        }
        case HANG -> {
          assertThat(faults.awaitAnyFaultTriggered(TestCluster.LIMIT_SECONDS * 1000)).isTrue();
          execution.cancel(new NyalaException(ErrorCode.CANCELED, "Ctrl-C"));
          // CancellationTest says how soon; here nothing else may end it, such as a timeout
          execution.whenReleased().get(TestCluster.LIMIT_SECONDS / 2, TimeUnit.SECONDS);
        }
      }
      assertThat(faults.awaitAnyFaultTriggered(0)).isTrue();
      execution.whenReleased().get(TestCluster.LIMIT_SECONDS, TimeUnit.SECONDS);
      assertThat(cluster.awaitIdle()).isTrue();
      assertThat(sinks.open()).isZero();
    }
  }

  private static void fails(QueryExecution execution, ErrorCode code) {
    assertThatThrownBy(() -> TestCluster.drain(execution))
        .isInstanceOfSatisfying(NyalaException.class, e -> assertThat(e.code()).isEqualTo(code));
  }
}
