package io.nyala.engine.operator.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.coordinator.QueryExecution;
import io.nyala.engine.operator.filter.InterpretedExpressions;
import io.nyala.engine.task.TaskProtocol;
import io.nyala.engine.testing.FakeSinks;
import io.nyala.engine.testing.TestCluster;
import io.nyala.engine.testing.TestPlans;
import io.nyala.spi.fault.FaultPoints;
import io.nyala.spi.plan.DistributedPlan;
import io.nyala.spi.plan.Distribution;
import io.nyala.spi.plan.OutputRouting;
import io.nyala.spi.plan.PlanFragment;
import io.nyala.spi.plan.PlanNode.TableWrite;
import io.nyala.spi.plan.SinkReportCodec;
import io.nyala.spi.plan.StageWidth;
import io.nyala.spi.plan.WriterLayout;
import io.nyala.spi.source.WrittenFile;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.VectorBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the writers and calls of a scaled write. Each executor has two threads. */
final class ScaledWriteTest {
  private static final List<DataType> TYPES = List.of(DataType.BIGINT);
  private static final int BATCH_ROWS = 256;
  private static final long BYTES_PER_WRITER = 4 * 8 * BATCH_ROWS;

  private final Map<String, Integer> calls = new ConcurrentHashMap<>();

  private TestCluster cluster(int executors, int batches, int splits, FaultPoints faults) {
    TestCluster cluster =
        new TestCluster(
            executors,
            TestCluster.config(BATCH_ROWS, 1 << 28),
            faults,
            new InterpretedExpressions(),
            new FakeSinks());
    VectorBatch batch =
        new VectorBatch(BATCH_ROWS, new LongVector(BATCH_ROWS, null, new long[BATCH_ROWS]));
    cluster.tables().putBatches("db.t", TYPES, Collections.nCopies(batches, batch), splits);
    cluster.listen((method, request) -> calls.merge(method, 1, Integer::sum));
    return cluster;
  }

  private static QueryExecution insert(TestCluster cluster, StageWidth width) {
    WriterLayout writers = new WriterLayout(WriterLayout.Kind.SCALED, BYTES_PER_WRITER, -1, false);
    OutputRouting routing =
        new OutputRouting(OutputRouting.Kind.SCALED, List.of(), List.of(), 0, Optional.of(writers));
    TableWrite write =
        new TableWrite(3, TestPlans.exchange(2, 0, TYPES), TestPlans.anyTable(), writers);
    DistributedPlan plan =
        TestPlans.of(
            new PlanFragment(
                0, cluster.tables().scan(1, "db.t"), Distribution.SOURCE, routing, width),
            new PlanFragment(1, write, Distribution.HASH, OutputRouting.GATHER, width));
    return cluster.start(plan, Map.of(1, cluster.tables().splits("db.t")));
  }

  private static List<Long> rowsOfFiles(QueryExecution execution) throws Exception {
    List<ByteBuffer> rows = new ArrayList<>();
    for (VectorBatch batch : TestCluster.drain(execution)) {
      BytesVector bytes = (BytesVector) batch.column(0);
      for (int i = 0; i < batch.size(); i++) {
        rows.add(ByteBuffer.wrap(bytes.data(), bytes.starts()[i], bytes.lengths()[i]).slice());
      }
    }
    execution.whenReleased().get(TestCluster.LIMIT_SECONDS, TimeUnit.SECONDS);
    return SinkReportCodec.decode(rows).files().stream().map(WrittenFile::rows).toList();
  }

  private static long sum(List<Long> rows) {
    return rows.stream().mapToLong(Long::longValue).sum();
  }

  @Test
  void aSmallWriteOn200ExecutorsHasOneFileAndFewCalls() throws Exception {
    try (TestCluster cluster = cluster(200, 3, 200, FaultPoints.NONE)) {
      assertThat(rowsOfFiles(insert(cluster, StageWidth.ALL_EXECUTORS)))
          .containsExactly(3L * BATCH_ROWS);
      assertThat(calls.get(TaskProtocol.FETCH)).isLessThan(3 * 200);
      assertThat(calls.get(TaskProtocol.ASSIGN_WRITERS)).isLessThan(3 * 200);
      calls.clear();
      assertThat(rowsOfFiles(insert(cluster, StageWidth.BY_INPUT)))
          .containsExactly(3L * BATCH_ROWS);
      assertThat(calls.get(TaskProtocol.FETCH) + calls.getOrDefault(TaskProtocol.ASSIGN_WRITERS, 0))
          .isLessThan(100);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 16})
  @Tag("ci")
  void aLargeWriteUsesEveryThread(int splits) throws Exception {
    try (TestCluster cluster = cluster(16, 2000, splits, FaultPoints.NONE)) {
      List<Long> files = rowsOfFiles(insert(cluster, StageWidth.ALL_EXECUTORS));
      assertThat(files).hasSize(2 * 16);
      assertThat(sum(files)).isEqualTo(2000L * BATCH_ROWS);
    }
  }

  /** One of the executors has the directory. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  @Tag("ci")
  void theLossOfAnExecutorRepeatsNoRow(int lost) throws Exception {
    AtomicInteger batches = new AtomicInteger();
    CountDownLatch reached = new CountDownLatch(1);
    CountDownLatch killed = new CountDownLatch(1);
    FaultPoints gate =
        name -> {
          if (name.equals(TableWriteOperator.WRITE_FAULT_POINT)
              && batches.incrementAndGet() == 30) {
            reached.countDown();
            assertThat(TestCluster.await(() -> killed.getCount() == 0)).isTrue();
          }
        };
    try (TestCluster cluster = cluster(3, 1000, 6, gate)) {
      QueryExecution execution = insert(cluster, StageWidth.BY_INPUT);
      assertThat(reached.await(TestCluster.LIMIT_SECONDS, TimeUnit.SECONDS)).isTrue();
      cluster.kill(lost, true);
      killed.countDown();
      assertThat(sum(rowsOfFiles(execution))).isEqualTo(1000L * BATCH_ROWS);
    }
  }
}
