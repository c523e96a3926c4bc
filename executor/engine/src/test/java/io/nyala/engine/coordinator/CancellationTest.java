package io.nyala.engine.coordinator;

import static io.nyala.engine.testing.RowLists.row;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.engine.testing.Contexts;
import io.nyala.engine.testing.TestCluster;
import io.nyala.semantics.builtin.BuiltInFunctions;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.fault.FaultPoints;
import io.nyala.spi.plan.AggregateCall;
import io.nyala.spi.plan.DistributedPlan;
import io.nyala.spi.plan.Distribution;
import io.nyala.spi.plan.JoinKind;
import io.nyala.spi.plan.OutputRouting;
import io.nyala.spi.plan.PlanFragment;
import io.nyala.spi.plan.PlanNode;
import io.nyala.spi.plan.PlanNode.Aggregate;
import io.nyala.spi.plan.PlanNode.AggregateStep;
import io.nyala.spi.plan.PlanNode.ExchangeSource;
import io.nyala.spi.plan.PlanNode.Join;
import io.nyala.spi.plan.PlanNode.Sort;
import io.nyala.spi.plan.PlanNode.Window;
import io.nyala.spi.plan.SortKey;
import io.nyala.spi.plan.WindowCall;
import io.nyala.spi.plan.WindowFrame;
import io.nyala.spi.plan.WindowFrame.Bound;
import io.nyala.spi.plan.WindowFrame.BoundKind;
import io.nyala.spi.source.Split;
import io.nyala.spi.type.DataType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A cancelled query holds nothing half a second later, whatever it was about to do. */
final class CancellationTest {
  private static final long PLENTY = 1L << 30;
  private static final int TRIES = 5;
  private static final List<DataType> TYPES = List.of(DataType.BIGINT, DataType.STRING);

  private static DistributedPlan single(PlanNode root) {
    return new DistributedPlan(
        Contexts.CONSTANTS,
        List.of(new PlanFragment(0, root, Distribution.SOURCE, OutputRouting.GATHER)));
  }

  /** Makes a query, cancels it and gives the nanoseconds until it held nothing. */
  private interface Cancellation {
    long nanos() throws Exception;
  }

  /**
   * The half second is what is asked for. A machine that is busy with something else may stop this
   * process for longer, which says nothing about the engine: one of some tries has to keep it.
   */
  private static void withinHalfASecond(Cancellation cancellation) throws Exception {
    List<Long> took = new ArrayList<>();
    do {
      assertThat(took).as("nanoseconds").hasSizeLessThan(TRIES);
      took.add(cancellation.nanos());
    } while (took.get(took.size() - 1) > TimeUnit.MILLISECONDS.toNanos(500));
  }

  private static long cancelled(TestCluster cluster, QueryExecution execution) throws Exception {
    CompletableFuture<Void> waiting = execution.results().whenReadable();
    long start = System.nanoTime();
    execution.cancel(new NyalaException(ErrorCode.CANCELED, "Ctrl-C"));
    execution.whenReleased().get(TestCluster.LIMIT_SECONDS, TimeUnit.SECONDS);
    long took = System.nanoTime() - start;
    assertThat(waiting).isDone();
    assertThatThrownBy(() -> execution.results().poll()).hasMessage("Ctrl-C");
    assertThat(cluster.reservedBytes()).isZero();
    assertThat(cluster.openQueries()).isZero();
    assertThat(cluster.tables().openSources()).isZero();
    return took;
  }

  @Test
  void whileStorageDoesNotAnswerAndTheCoordinatorWaits() throws Exception {
    withinHalfASecond(CancellationTest::cancelReading);
  }

  private static long cancelReading() throws Exception {
    try (TestCluster cluster = new TestCluster(2, 64, PLENTY, FaultPoints.NONE)) {
      cluster.tables().put("db.t", TYPES, DistributedQueryTest.rows(1000), 4);
      cluster.tables().stuck();
      QueryExecution execution =
          cluster.start(
              DistributedQueryTest.aggregation(cluster), DistributedQueryTest.splits(cluster));
      assertThat(cluster.tables().awaitReading()).isTrue();
      return cancelled(cluster, execution);
    }
  }

  @Test
  void whileAnExchangeIsFullAndNobodyFetches() throws Exception {
    withinHalfASecond(CancellationTest::cancelUnfetched);
  }

  private static long cancelUnfetched() throws Exception {
    try (TestCluster cluster = new TestCluster(2, 64, PLENTY, FaultPoints.NONE)) {
      cluster.tables().put("db.t", TYPES, DistributedQueryTest.rows(1000), 4);
      cluster.tables().endless();
      QueryExecution execution =
          cluster.start(
              single(cluster.tables().scan(1, "db.t")), DistributedQueryTest.splits(cluster));
      assertThat(cluster.tables().awaitReading()).isTrue();
      while (execution.results().poll() == null) {
        execution.results().whenReadable().get(TestCluster.LIMIT_SECONDS, TimeUnit.SECONDS);
      }
      return cancelled(cluster, execution);
    }
  }

  @Test
  void whileItIsQueued() throws Exception {
    withinHalfASecond(CancellationTest::cancelQueued);
  }

  private static long cancelQueued() throws Exception {
    try (TestCluster cluster = new TestCluster(1, 64, PLENTY, FaultPoints.NONE)) {
      cluster.tables().put("db.t", TYPES, DistributedQueryTest.rows(1000), 4);
      cluster.tables().stuck();
      List<QueryExecution> executions = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        executions.add(
            cluster.start(
                new DistributedPlan(
                    Contexts.constants("query-" + i),
                    single(cluster.tables().scan(1, "db.t", "query-" + i)).fragments()),
                DistributedQueryTest.splits(cluster)));
      }
      assertThat(executions.get(2).state()).isEqualTo(QueryState.QUEUED);
      long start = System.nanoTime();
      for (int i = 2; i >= 0; i--) {
        QueryExecution execution = executions.get(i);
        execution.cancel(new NyalaException(ErrorCode.CANCELED, "Ctrl-C"));
        execution.whenReleased().get(TestCluster.LIMIT_SECONDS, TimeUnit.SECONDS);
      }
      long took = System.nanoTime() - start;
      assertThat(cluster.reservedBytes()).isZero();
      assertThat(cluster.coordinator().runningQueryCount()).isZero();
      return took;
    }
  }

  /** Rows that come fast: a batch over and over. */
  private static QueryExecution overMillions(TestCluster cluster, PlanNode root) {
    Map<Integer, List<Split>> splits =
        Map.of(1, cluster.tables().splits("db.t"), 2, cluster.tables().splits("db.t"));
    return cluster.start(single(root), splits);
  }

  @Test
  void inTheMiddleOfALargeSort() throws Exception {
    withinHalfASecond(CancellationTest::cancelSort);
  }

  private static long cancelSort() throws Exception {
    try (TestCluster cluster = new TestCluster(1, 4096, PLENTY, FaultPoints.NONE)) {
      cluster.tables().put("db.t", TYPES, shuffled(), 2);
      cluster.tables().repeat(1_500);
      QueryExecution execution =
          overMillions(
              cluster,
              new Sort(
                  3,
                  cluster.tables().scan(1, "db.t"),
                  List.of(new SortKey(1, true, true), new SortKey(0, true, true))));
      assertThat(cluster.tables().awaitRead()).isTrue();
      return cancelled(cluster, execution);
    }
  }

  @Test
  void inTheMiddleOfALargeHashBuild() throws Exception {
    withinHalfASecond(CancellationTest::cancelHashBuild);
  }

  private static long cancelHashBuild() throws Exception {
    try (TestCluster cluster = new TestCluster(1, 4096, PLENTY, FaultPoints.NONE)) {
      cluster.tables().put("db.t", TYPES, shuffled(), 2);
      cluster.tables().repeat(1_500);
      QueryExecution execution =
          overMillions(
              cluster,
              new Join(
                  3,
                  JoinKind.INNER,
                  cluster.tables().scan(1, "db.t"),
                  cluster.tables().scan(2, "db.t"),
                  List.of(0),
                  List.of(0),
                  List.of(false),
                  Optional.empty()));
      assertThat(cluster.tables().awaitRead()).isTrue();
      return cancelled(cluster, execution);
    }
  }

  @Test
  void inTheMiddleOfALargeWindow() throws Exception {
    withinHalfASecond(
        () ->
            cancelOverMillions(
                1_500,
                scan ->
                    new Window(
                        3,
                        scan,
                        List.of(),
                        List.of(new SortKey(0, true, true)),
                        List.of(
                            new WindowCall(
                                "max",
                                List.of(1),
                                List.of(DataType.STRING),
                                0,
                                false,
                                false,
                                new WindowFrame(
                                    false,
                                    new Bound(BoundKind.UNBOUNDED_PRECEDING, Optional.empty()),
                                    new Bound(BoundKind.CURRENT_ROW, Optional.empty())),
                                DataType.STRING,
                                "")))));
  }

  @Test
  void inTheMiddleOfAnAggregationThatKeepsAllValues() throws Exception {
    withinHalfASecond(
        () ->
            cancelOverMillions(
                1_500,
                scan ->
                    new Aggregate(
                        3,
                        scan,
                        AggregateStep.SINGLE,
                        List.of(0),
                        List.of(
                            new AggregateCall(
                                "collect_list",
                                List.of(1),
                                List.of(DataType.STRING),
                                false,
                                OptionalInt.empty(),
                                new DataType.ArrayType(DataType.STRING),
                                "")),
                        List.of(DataType.BIGINT, new DataType.ArrayType(DataType.STRING)))));
  }

  /** Nine billion pairs, of which none is given out. */
  @Test
  void inTheMiddleOfAllPairs() throws Exception {
    withinHalfASecond(
        () -> {
          try (TestCluster cluster = new TestCluster(1, 4096, PLENTY, FaultPoints.NONE)) {
            cluster.tables().put("db.t", TYPES, shuffled(), 2);
            cluster.tables().repeat(50);
            Expression never =
                BuiltInFunctions.registry()
                    .resolve("<", List.of(DataType.BIGINT, DataType.BIGINT))
                    .createCall(
                        List.of(
                            new Expression.ColumnReference(0, DataType.BIGINT),
                            new Expression.Literal(DataType.BIGINT, -1L)));
            QueryExecution execution =
                overMillions(
                    cluster,
                    new Join(
                        3,
                        JoinKind.INNER,
                        cluster.tables().scan(1, "db.t"),
                        cluster.tables().scan(2, "db.t"),
                        List.of(),
                        List.of(),
                        List.of(),
                        Optional.of(never)));
            assertThat(cluster.tables().awaitRead()).isTrue();
            return cancelled(cluster, execution);
          }
        });
  }

  @Test
  void whileRowsGoToDisk() throws Exception {
    withinHalfASecond(
        () -> {
          try (TestCluster cluster = new TestCluster(1, 4096, 32 << 20, FaultPoints.NONE)) {
            cluster.tables().put("db.t", TYPES, shuffled(), 2);
            cluster.tables().endless();
            QueryExecution execution =
                overMillions(
                    cluster,
                    new Sort(
                        3,
                        cluster.tables().scan(1, "db.t"),
                        List.of(new SortKey(1, true, true), new SortKey(0, true, true))));
            assertThat(cluster.awaitSpilling()).isTrue();
            long took = cancelled(cluster, execution);
            assertThat(cluster.spillFiles()).isZero();
            return took;
          }
        });
  }

  private static long cancelOverMillions(int repeats, UnaryOperator<PlanNode> plan)
      throws Exception {
    try (TestCluster cluster = new TestCluster(1, 4096, PLENTY, FaultPoints.NONE)) {
      cluster.tables().put("db.t", TYPES, shuffled(), 2);
      cluster.tables().repeat(repeats);
      QueryExecution execution =
          overMillions(cluster, plan.apply(cluster.tables().scan(1, "db.t")));
      assertThat(cluster.tables().awaitRead()).isTrue();
      return cancelled(cluster, execution);
    }
  }

  @Test
  void whileItStarts() throws Exception {
    for (int i = 0; i < 50; i++) {
      withinHalfASecond(CancellationTest::cancelStarting);
    }
  }

  private static long cancelStarting() throws Exception {
    try (TestCluster cluster = new TestCluster(2, 64, PLENTY, FaultPoints.NONE)) {
      cluster.tables().put("db.t", TYPES, DistributedQueryTest.rows(100), 4);
      cluster.tables().endless();
      QueryExecution execution =
          cluster.start(
              DistributedQueryTest.aggregation(cluster), DistributedQueryTest.splits(cluster));
      return cancelled(cluster, execution);
    }
  }

  private static List<List<@Nullable Object>> shuffled() {
    List<List<@Nullable Object>> rows = new ArrayList<>();
    for (int i = 0; i < 2000; i++) {
      rows.add(row((long) (i * 7919 % 2000), "value " + i * 104729 % 2000));
    }
    return rows;
  }

  @Test
  void exchangeSourceThatWaits() throws Exception {
    withinHalfASecond(CancellationTest::cancelExchange);
  }

  private static long cancelExchange() throws Exception {
    try (TestCluster cluster = new TestCluster(2, 64, PLENTY, FaultPoints.NONE)) {
      cluster.tables().put("db.t", TYPES, DistributedQueryTest.rows(1000), 4);
      cluster.tables().stuck();
      DistributedPlan plan =
          new DistributedPlan(
              Contexts.CONSTANTS,
              List.of(
                  new PlanFragment(
                      0,
                      cluster.tables().scan(1, "db.t"),
                      Distribution.SOURCE,
                      OutputRouting.GATHER),
                  new PlanFragment(
                      1,
                      new ExchangeSource(3, List.of(0), TYPES, List.of(new SortKey(0, true, true))),
                      Distribution.SINGLE,
                      OutputRouting.GATHER)));
      QueryExecution execution = cluster.start(plan, DistributedQueryTest.splits(cluster));
      assertThat(cluster.tables().awaitReading()).isTrue();
      return cancelled(cluster, execution);
    }
  }
}
