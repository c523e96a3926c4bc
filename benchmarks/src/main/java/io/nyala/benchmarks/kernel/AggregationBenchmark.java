package io.nyala.benchmarks.kernel;

import io.nyala.engine.memory.MemoryPool;
import io.nyala.engine.operator.Operator;
import io.nyala.engine.operator.aggregate.AggregationOperator;
import io.nyala.spi.plan.AggregateCall;
import io.nyala.spi.plan.PlanNode.AggregateStep;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.vector.VectorBatch;
import java.util.List;
import java.util.OptionalInt;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;
import org.openjdk.jmh.infra.Blackhole;

/**
 * Measures hash aggregation over batches in memory, from the first input row to the last output
 * group.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.Throughput)
@Warmup(iterations = 5, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class AggregationBenchmark {
  private static final int ROWS = 299_814;
  private static final long PARTIAL_AGGREGATION_BYTES = 16L << 20;

  private List<VectorBatch> batches;

  @Setup(Level.Trial)
  public void prepare() {
    batches =
        LineitemRows.generateBatches(
            0.05,
            List.of(
                "l_returnflag",
                "l_linestatus",
                "l_quantity",
                "l_extendedprice",
                "l_discount",
                "l_orderkey",
                "l_comment"));
    if (LineitemRows.countRows(batches) != ROWS) {
      throw new IllegalStateException(
          "Generated " + LineitemRows.countRows(batches) + " rows instead of " + ROWS);
    }
  }

  private static AggregateCall decimalAggregate(String function, int column, DecimalType result) {
    return new AggregateCall(
        function, List.of(column), List.of(LineitemRows.MONEY), false, OptionalInt.empty(), result);
  }

  private static AggregateCall countAggregate() {
    return new AggregateCall(
        "count", List.of(), List.of(), false, OptionalInt.empty(), DataType.BIGINT);
  }

  /**
   * Models TPC-H Q1: groups by two short string keys into four groups, and computes sums and
   * averages of decimals.
   */
  @Benchmark
  @OperationsPerInvocation(ROWS)
  public long fewGroups(Blackhole sink) {
    DecimalType sum = new DecimalType(25, 2);
    DecimalType average = new DecimalType(19, 6);
    return run(
        List.of(0, 1),
        List.of(DataType.STRING, DataType.STRING),
        List.of(
            decimalAggregate("sum", 2, sum),
            decimalAggregate("sum", 3, sum),
            decimalAggregate("avg", 2, average),
            decimalAggregate("avg", 4, average),
            countAggregate()),
        sink);
  }

  /** Models TPC-H Q18: groups by a BIGINT key, with about four rows per group. */
  @Benchmark
  @OperationsPerInvocation(ROWS)
  public long manyGroupsByLong(Blackhole sink) {
    return run(
        List.of(5),
        List.of(DataType.BIGINT),
        List.of(decimalAggregate("sum", 2, new DecimalType(25, 2))),
        sink);
  }

  /** Groups by a string key that is different in nearly every row. */
  @Benchmark
  @OperationsPerInvocation(ROWS)
  public long manyGroupsByText(Blackhole sink) {
    return run(List.of(6), List.of(DataType.STRING), List.of(countAggregate()), sink);
  }

  private long run(
      List<Integer> keys, List<DataType> types, List<AggregateCall> calls, Blackhole sink) {
    MemoryPool memory = OperatorHarness.createMemoryPool();
    try (Operator operator =
        new AggregationOperator(
            OperatorHarness.createOperatorContext(memory),
            AggregateStep.SINGLE,
            keys,
            types,
            calls,
            PARTIAL_AGGREGATION_BYTES)) {
      return OperatorHarness.runOperator(operator, batches, sink);
    }
  }
}
