package io.nyala.semantics.compile;

import io.nyala.semantics.function.ColumnKernel;
import io.nyala.semantics.value.BytesBuilder;
import io.nyala.semantics.vector.ValueSizeEstimates;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets equal calls of a function that processes whole columns share their result. For example,
 * {@code split(line, ',')[0]} and {@code split(line, ',')[1]} split each line once. A result is
 * kept until each occurrence of the call has read it. Not thread-safe.
 */
final class SharedColumnCalls {
  private final Map<Expression, SharedCall> calls = new HashMap<>();

  /** The size of all kept results. */
  private long keptBytes;

  /**
   * Returns the evaluator for one more occurrence of a call.
   *
   * @param kernel the kernel for the call; used only for the first occurrence
   * @param neededElements how many elements of a resulting array this occurrence reads at most
   */
  ExpressionEvaluator evaluatorFor(
      Expression.Call call,
      ColumnKernel kernel,
      int neededElements,
      Supplier<ExpressionEvaluator> factory) {
    if (!ExpressionAnalysis.isDeterministic(call)) {
      return factory.get();
    }
    SharedCall shared = calls.get(call);
    if (shared == null) {
      shared = new SharedCall(kernel, factory.get());
      calls.put(call, shared);
    }
    shared.occurrences++;
    shared.neededElements = Math.max(shared.neededElements, neededElements);
    shared.kernel.limitElements(shared.neededElements);
    return shared;
  }

  private final class SharedCall implements ExpressionEvaluator {
    private final ColumnKernel kernel;
    private final ExpressionEvaluator evaluator;
    private int occurrences;
    private int neededElements;

    private @Nullable Vector result;
    private @Nullable VectorBatch batchOfResult;
    private int[] rowsOfResult = {};
    private long resultBytes;
    private int remainingReads;

    SharedCall(ColumnKernel kernel, ExpressionEvaluator evaluator) {
      this.kernel = kernel;
      this.evaluator = evaluator;
    }

    @Override
    public Vector project(VectorBatch batch, int[] rows, int count) {
      Vector kept = result;
      if (kept != null
          && batch == batchOfResult
          && Arrays.equals(rows, 0, count, rowsOfResult, 0, rowsOfResult.length)) {
        if (--remainingReads == 0) {
          release();
        }
        return kept;
      }
      release();
      Vector computed = evaluator.project(batch, rows, count);
      if (occurrences > 1) {
        long bytes = ValueSizeEstimates.ownedBytes(computed);
        if (keptBytes + bytes <= BytesBuilder.MAX_BYTES) {
          result = computed;
          batchOfResult = batch;
          rowsOfResult = Arrays.copyOf(rows, count);
          resultBytes = bytes;
          keptBytes += bytes;
          remainingReads = occurrences - 1;
        }
      }
      return computed;
    }

    private void release() {
      keptBytes -= resultBytes;
      resultBytes = 0;
      result = null;
      batchOfResult = null;
    }
  }
}
