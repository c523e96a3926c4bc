package io.nyala.benchmarks.kernel;

import io.nyala.engine.memory.MemoryPool;
import io.nyala.engine.operator.Operator;
import io.nyala.engine.operator.OperatorContext;
import io.nyala.engine.profile.OperatorStatistics;
import io.nyala.spi.fault.FaultPoints;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.session.QueryConstants;
import io.nyala.spi.source.SourceContext;
import io.nyala.spi.vector.VectorBatch;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Set;
import org.openjdk.jmh.infra.Blackhole;

/**
 * Runs operators in micro-benchmarks, and creates the contexts that operators and file readers
 * need. In a real query, the task supplies these contexts.
 */
final class OperatorHarness {
  static final QueryConstants QUERY_CONSTANTS =
      new QueryConstants("benchmark", Instant.EPOCH, ZoneOffset.UTC, "benchmark", Set.of(), 42);

  private OperatorHarness() {}

  static MemoryPool createMemoryPool() {
    return MemoryPool.root("benchmark", Long.MAX_VALUE);
  }

  static OperatorContext createOperatorContext(MemoryPool memory) {
    return new OperatorContext(
        QUERY_CONSTANTS,
        "benchmark.0.0",
        memory.createChild("operator"),
        new CancellationToken(),
        FaultPoints.NONE,
        new OperatorStatistics(1, "benchmark"),
        null,
        VectorBatch.DEFAULT_SIZE);
  }

  static SourceContext createSourceContext(MemoryPool memory) {
    return new SourceContext(
        QUERY_CONSTANTS,
        VectorBatch.DEFAULT_SIZE,
        memory.createChild("source"),
        new CancellationToken(),
        FaultPoints.NONE);
  }

  /**
   * Sends all batches through an operator and consumes its output. Returns the number of output
   * rows.
   */
  static long runOperator(Operator operator, List<VectorBatch> input, Blackhole sink) {
    long rows = 0;
    for (VectorBatch batch : input) {
      while (!operator.needsInput()) {
        rows += consumeOneBatch(operator, sink);
      }
      operator.addInput(batch);
    }
    operator.finish();
    while (!operator.isFinished()) {
      rows += consumeOneBatch(operator, sink);
    }
    return rows;
  }

  private static long consumeOneBatch(Operator operator, Blackhole sink) {
    VectorBatch output = operator.getOutput();
    sink.consume(output);
    return output == null ? 0 : output.size();
  }
}
