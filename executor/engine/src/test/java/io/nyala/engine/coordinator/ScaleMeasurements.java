package io.nyala.engine.coordinator;

import io.nyala.engine.cluster.ExecutorNode;
import io.nyala.engine.config.EngineConfig;
import io.nyala.engine.operator.filter.InterpretedExpressions;
import io.nyala.engine.scheduler.QuerySchedule;
import io.nyala.engine.task.TaskProtocol;
import io.nyala.engine.testing.TestCluster;
import io.nyala.engine.testing.TestPlans;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.fault.FaultPoints;
import io.nyala.spi.plan.DistributedPlan;
import io.nyala.spi.plan.Distribution;
import io.nyala.spi.plan.JoinKind;
import io.nyala.spi.plan.OutputRouting;
import io.nyala.spi.plan.PlanFragment;
import io.nyala.spi.source.BatchSource;
import io.nyala.spi.source.BatchSourceFactory;
import io.nyala.spi.source.KindDetails;
import io.nyala.spi.source.SourceStatistics;
import io.nyala.spi.source.Split;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.VectorBatch;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Counts the calls and bytes that queries need on a {@link TestCluster} of any size. */
final class ScaleMeasurements {
  static final long MEMORY = 256 << 20;
  static final int ROWS = 1_000;
  static final List<DataType> TYPES = List.of(DataType.BIGINT);

  private static final StorageFormat ORC =
      new StorageFormat(
          StorageFormat.Kind.ORC,
          "org.apache.hadoop.hive.ql.io.orc.OrcInputFormat",
          "org.apache.hadoop.hive.ql.io.orc.OrcOutputFormat",
          "org.apache.hadoop.hive.ql.io.orc.OrcSerde",
          Map.of("serialization.format", "1"));

  private ScaleMeasurements() {}

  /** Starts a cluster whose long polls never time out, so that counts do not depend on speed. */
  static TestCluster startCluster(int executors) {
    return new TestCluster(
        executors,
        patientConfig(),
        FaultPoints.NONE,
        new InterpretedExpressions(),
        TestCluster.refusingSinks());
  }

  private static EngineConfig patientConfig() {
    return TestCluster.config(1024, MEMORY, EngineConfig.LONG_POLL_TIMEOUT.name(), "60000");
  }

  static void putTable(TestCluster cluster, String name, int splits) {
    List<List<@Nullable Object>> rows = new ArrayList<>();
    LongStream.range(0, ROWS).forEach(key -> rows.add(List.of(key)));
    cluster.tables().put(name, TYPES, rows, splits);
  }

  /** Joins db.a (scan 1) and db.b (scan 2) by hash, in fragment 2. */
  static DistributedPlan partitionedJoin(TestCluster cluster) {
    OutputRouting byKey = TestPlans.byColumn(0, DataType.BIGINT);
    PlanFragment join =
        new PlanFragment(
            2,
            TestPlans.join(
                5,
                JoinKind.INNER,
                TestPlans.exchange(3, 0, TYPES),
                TestPlans.exchange(4, 1, TYPES),
                0),
            Distribution.HASH,
            OutputRouting.GATHER);
    return TestPlans.of(
        new PlanFragment(0, cluster.tables().scan(1, "db.a"), Distribution.SOURCE, byKey),
        new PlanFragment(1, cluster.tables().scan(2, "db.b"), Distribution.SOURCE, byKey),
        join,
        TestPlans.gathered(3, 6, join));
  }

  /**
   * Joins two tables of 1,000 rows, and returns the number of remote calls by method.
   *
   * @param files the number of tiny files of each table
   */
  static Map<String, Integer> callsOfJoin(TestCluster cluster, int files) throws Exception {
    putTable(cluster, "db.a", files);
    putTable(cluster, "db.b", files);
    Map<String, Integer> calls = new ConcurrentSkipListMap<>();
    cluster.listen((method, request) -> calls.merge(method, 1, Integer::sum));
    int rows =
        cluster.run(partitionedJoin(cluster), splitsOfJoin(cluster)).stream()
            .mapToInt(VectorBatch::size)
            .sum();
    if (rows != ROWS || cluster.openQueries() != 0) {
      throw new AssertionError("the join has returned " + rows + " rows, or is not released");
    }
    return new TreeMap<>(calls);
  }

  static Map<Integer, List<Split>> splitsOfJoin(TestCluster cluster) {
    return Map.of(1, cluster.tables().splits("db.a"), 2, cluster.tables().splits("db.b"));
  }

  /** Like {@link #callsOfJoin}, but the tables have so many files that each executor reads some. */
  static Map<String, Integer> callsOfJoinOnEveryExecutor(TestCluster cluster) throws Exception {
    return callsOfJoin(cluster, 64 * cluster.nodes().size());
  }

  static DistributedPlan scanOf(TestCluster cluster, String table) {
    return TestPlans.of(
        new PlanFragment(
            0, cluster.tables().scan(1, table), Distribution.SOURCE, OutputRouting.GATHER));
  }

  /**
   * Returns splits of 64 MiB, each in a file of its own with three replicas. The hosts are those of
   * {@code executors}.
   */
  static List<Split> largeSplits(int count, List<ExecutorNode> executors) {
    Random random = new Random(1);
    List<Split> splits = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      List<ExecutorNode> replicas =
          random.ints(3, 0, executors.size()).mapToObj(executors::get).toList();
      splits.add(
          new Split(
              i,
              "hdfs://warehouse/apps/hive/sales.db/line_items/day="
                  + i / 1000
                  + "/part-"
                  + i
                  + "_0.orc",
              i,
              64 << 20,
              1_700_000_000_000L,
              0,
              64 << 20,
              ORC,
              replicas.stream().map(ExecutorNode::host).toList(),
              replicas.stream().map(ExecutorNode::rack).toList(),
              List.of(new Literal(DataType.STRING, "day " + i / 1000)),
              OptionalInt.empty(),
              KindDetails.PLAIN));
    }
    return splits;
  }

  /**
   * @param schedulingCpuNanos the CPU time to assign the splits to executors
   * @param splitBytes the size of all requests that carry tasks or splits
   */
  record LargeScan(long schedulingCpuNanos, long largestRequestBytes, long splitBytes) {}

  /** Runs a scan of many empty splits, and checks that each is opened exactly once. */
  static LargeScan runLargeScan(int executors, int splitCount) throws Exception {
    AtomicIntegerArray openings = new AtomicIntegerArray(splitCount);
    BatchSourceFactory sources =
        (scan, split, context) -> {
          openings.incrementAndGet(split.ordinal());
          return new EmptySource();
        };
    try (TestCluster cluster =
        new TestCluster(executors, patientConfig(), sources, TestCluster.refusingSinks())) {
      putTable(cluster, "db.a", 1);
      DistributedPlan plan = scanOf(cluster, "db.a");
      Map<Integer, List<Split>> splits = Map.of(1, largeSplits(splitCount, cluster.nodes()));
      long cpuBefore = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
      var unused = QuerySchedule.of(plan, splits, cluster.nodes(), 0, true, Set.of());
      long cpuNanos = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - cpuBefore;
      AtomicLong largest = new AtomicLong();
      AtomicLong total = new AtomicLong();
      cluster.listen(
          (method, request) -> {
            largest.accumulateAndGet(request.length, Math::max);
            if (List.of(TaskProtocol.CREATE, TaskProtocol.RUN, TaskProtocol.ADD_SPLITS)
                .contains(method)) {
              total.addAndGet(request.length);
            }
          });
      cluster.run(plan, splits);
      if (!IntStream.range(0, splitCount).allMatch(split -> openings.get(split) == 1)) {
        throw new AssertionError("a split was not opened exactly once");
      }
      return new LargeScan(cpuNanos, largest.get(), total.get());
    }
  }

  static int sum(Map<String, Integer> calls) {
    return calls.values().stream().mapToInt(Integer::intValue).sum();
  }

  private static final class EmptySource implements BatchSource {
    @Override
    public @Nullable VectorBatch poll() {
      return null;
    }

    @Override
    public CompletableFuture<Void> blocked() {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public boolean isFinished() {
      return true;
    }

    @Override
    public SourceStatistics statistics() {
      return new SourceStatistics(0, 0, 0, 0, 0, 0);
    }

    @Override
    public void close() {}
  }
}
