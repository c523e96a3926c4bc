package io.nyala.benchmarks.kernel;

import io.nyala.engine.memory.MemoryPool;
import io.nyala.engine.operator.Operator;
import io.nyala.engine.operator.join.JoinBridge;
import io.nyala.engine.operator.join.JoinBuildOperator;
import io.nyala.engine.operator.join.JoinProbeOperator;
import io.nyala.engine.operator.join.JoinProperties;
import io.nyala.engine.runtimefilter.RuntimeFilterPublisher;
import io.nyala.spi.plan.JoinKind;
import io.nyala.spi.plan.PlanNode.Join;
import io.nyala.spi.plan.PlanNode.Values;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.IntToLongFunction;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;
import org.openjdk.jmh.infra.Blackhole;

/**
 * Measures building and probing a hash join table in memory. Build keys are unique and in random
 * order, and half of the probe rows find a match. Three table sizes are measured: the smallest hash
 * table fits into the CPU's L2 cache, the medium one into the L3 cache, and the largest into
 * neither.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.Throughput)
@Warmup(iterations = 5, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class JoinBenchmark {
  private static final int PROBE_ROWS = 1 << 18;

  /** Number of rows on the build side. */
  @Param({"8192", "131072", "1048576"})
  public int buildRows;

  /** Type of the join key. */
  @Param({"BIGINT", "STRING"})
  public String key;

  private Join join;
  private List<VectorBatch> buildBatches;
  private List<VectorBatch> probeBatches;
  private MemoryPool memory;

  /** Holds the hash table that the probe benchmark reads. */
  private JoinBridge prebuiltTableBridge;

  @Setup(Level.Trial)
  public void prepare() {
    DataType type = key.equals("BIGINT") ? DataType.BIGINT : DataType.STRING;
    List<DataType> types = List.of(type, DataType.BIGINT);
    join =
        new Join(
            1,
            JoinKind.INNER,
            new Values(2, types, List.of()),
            new Values(3, types, List.of()),
            List.of(0),
            List.of(0),
            List.of(false),
            Optional.empty());
    Random random = new Random(7);
    int[] order = randomPermutation(buildRows, random);
    buildBatches = createBatches(buildRows, row -> 2L * order[row]);
    probeBatches = createBatches(PROBE_ROWS, row -> random.nextInt(2 * buildRows));
    memory = OperatorHarness.createMemoryPool();
    prebuiltTableBridge = buildTable(memory);
  }

  private static int[] randomPermutation(int size, Random random) {
    int[] numbers = new int[size];
    for (int i = 0; i < size; i++) {
      int j = random.nextInt(i + 1);
      numbers[i] = numbers[j];
      numbers[j] = i;
    }
    return numbers;
  }

  private List<VectorBatch> createBatches(int count, IntToLongFunction keys) {
    List<VectorBatch> batches = new ArrayList<>();
    for (int from = 0; from < count; from += VectorBatch.DEFAULT_SIZE) {
      int size = Math.min(VectorBatch.DEFAULT_SIZE, count - from);
      long[] values = new long[size];
      long[] payload = new long[size];
      for (int i = 0; i < size; i++) {
        values[i] = keys.applyAsLong(from + i);
        payload[i] = (long) from + i;
      }
      Vector column = key.equals("BIGINT") ? new LongVector(size, null, values) : toStrings(values);
      batches.add(new VectorBatch(size, column, new LongVector(size, null, payload)));
    }
    return batches;
  }

  /** Converts numbers to strings of 18 bytes, the length of customer names in TPC-H. */
  private static Vector toStrings(long[] values) {
    int[] starts = new int[values.length];
    int[] lengths = new int[values.length];
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < values.length; i++) {
      String digits = Long.toString(values[i]);
      starts[i] = text.length();
      text.append("Customer#").append("0".repeat(9 - digits.length())).append(digits);
      lengths[i] = text.length() - starts[i];
    }
    byte[] data = text.toString().getBytes(StandardCharsets.US_ASCII);
    return new BytesVector(values.length, null, data, starts, lengths);
  }

  private JoinBridge buildTable(MemoryPool pool) {
    JoinBridge bridge = new JoinBridge(pool.createChild("table"), 1);
    try (Operator operator =
        new JoinBuildOperator(
            OperatorHarness.createOperatorContext(pool),
            bridge,
            JoinProperties.of(join),
            RuntimeFilterPublisher.NONE)) {
      for (VectorBatch batch : buildBatches) {
        operator.addInput(batch);
      }
      operator.finish();
    }
    return bridge;
  }

  /**
   * Builds a table from all build rows. The score is in hash tables per second, not in rows per
   * second. Each table has {@link #buildRows} rows.
   */
  @Benchmark
  public Object build() {
    return buildTable(OperatorHarness.createMemoryPool());
  }

  /** Probes a table that was built before the measurement. */
  @Benchmark
  @OperationsPerInvocation(PROBE_ROWS)
  public long probe(Blackhole sink) {
    // The operator is not closed, because closing it would free the table that the next run needs.
    Operator operator =
        new JoinProbeOperator(
            OperatorHarness.createOperatorContext(memory),
            prebuiltTableBridge,
            JoinProperties.of(join),
            null);
    return OperatorHarness.runOperator(operator, probeBatches, sink);
  }
}
