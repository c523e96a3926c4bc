package io.nyala.benchmarks.kernel;

import io.nyala.engine.memory.MemoryPool;
import io.nyala.engine.operator.Operator;
import io.nyala.engine.operator.basic.LimitOperator;
import io.nyala.engine.pipeline.Driver;
import io.nyala.engine.pipeline.DriverOperator;
import io.nyala.engine.pipeline.MemoryRevocationPolicy;
import io.nyala.engine.profile.OperatorStatistics;
import io.nyala.spi.fault.FaultPoints;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.VectorBatch;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures the overhead of a {@link Driver}, the loop that moves batches through a pipeline of
 * operators. The overhead includes memory accounting and the counters and timers of the query
 * profile. The pipeline has four operators that do no work of their own. The score is batches per
 * second.
 */
@State(Scope.Benchmark)
@Warmup(iterations = 5, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class PipelineBenchmark {
  static final int BATCHES = 100_000;

  private final VectorBatch batch =
      new VectorBatch(
          VectorBatch.DEFAULT_SIZE,
          new LongVector(VectorBatch.DEFAULT_SIZE, null, new long[VectorBatch.DEFAULT_SIZE]));

  /**
   * The source or the sink of the pipeline. The source returns the same batch repeatedly; the sink
   * discards its input.
   */
  private final class SourceOrSink implements Operator {
    private final boolean isSource;
    private int remainingBatches = BATCHES;

    SourceOrSink(boolean isSource) {
      this.isSource = isSource;
    }

    @Override
    public boolean needsInput() {
      return !isSource && remainingBatches > 0;
    }

    @Override
    public void addInput(VectorBatch input) {
      remainingBatches--;
    }

    @Override
    public @Nullable VectorBatch getOutput() {
      return isSource && remainingBatches-- > 0 ? batch : null;
    }

    @Override
    public void finish() {
      remainingBatches = 0;
    }

    @Override
    public boolean isFinished() {
      return remainingBatches <= 0;
    }

    @Override
    public void close() {}
  }

  /** Moves all batches from the source to the sink. */
  @Benchmark
  @OperationsPerInvocation(BATCHES)
  public boolean move() {
    MemoryPool memory = OperatorHarness.createMemoryPool();
    List<DriverOperator> operators = new ArrayList<>();
    List<Operator> chain =
        List.of(
            new SourceOrSink(true),
            new LimitOperator(0, Long.MAX_VALUE),
            new LimitOperator(0, Long.MAX_VALUE),
            new SourceOrSink(false));
    for (Operator operator : chain) {
      operators.add(
          new DriverOperator(
              operator,
              memory.createChild("operator"),
              new OperatorStatistics(operators.size(), "operator")));
    }
    CancellationToken cancellation = new CancellationToken();
    try (Driver driver =
        new Driver(
            operators,
            cancellation,
            FaultPoints.NONE,
            new MemoryRevocationPolicy(memory, false, () -> {}))) {
      while (!driver.isFinished()) {
        driver.process(20_000_000).join();
      }
      return driver.isFinished();
    }
  }
}
