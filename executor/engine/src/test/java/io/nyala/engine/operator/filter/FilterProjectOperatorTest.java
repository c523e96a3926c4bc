package io.nyala.engine.operator.filter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.engine.memory.MemoryPool;
import io.nyala.engine.operator.Operator;
import io.nyala.engine.runtimefilter.RuntimeRowFilter;
import io.nyala.engine.testing.Contexts;
import io.nyala.semantics.builtin.BuiltInFunctions;
import io.nyala.semantics.vector.Literals;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.ColumnReference;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.PhysicalKind;
import io.nyala.spi.vector.IntegerView;
import io.nyala.spi.vector.LazyVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class FilterProjectOperatorTest {
  private static final int ROWS = 256;
  private final MemoryPool memory = MemoryPool.root("test", 1L << 30);
  private final List<Long> output = new ArrayList<>();
  private int outputBatchCount;
  private boolean failsNextBatch;
  private final Operator operator = createOperator();

  /** Creates an operator that keeps positive numbers, and can fail after it has decoded them. */
  private Operator createOperator() {
    Expression column = new ColumnReference(0, DataType.BIGINT);
    Expression filter =
        BuiltInFunctions.registry()
            .createCall(">", List.of(column, new Literal(DataType.BIGINT, 0L)));
    CancellationToken cancellation = new CancellationToken();
    FilterProjectProcessor processor =
        new CompiledExpressions()
            .createProcessor(filter, List.of(column), Contexts.CONSTANTS, cancellation);
    return new FilterProjectOperator(
        Contexts.context(memory, cancellation, ROWS),
        (batch, runtimeFilter) -> {
          VectorBatch result = processor.process(batch, runtimeFilter);
          if (failsNextBatch) {
            failsNextBatch = false;
            throw new NyalaException(ErrorCode.BATCH_TOO_LARGE, "The strings are too long");
          }
          return result;
        },
        RuntimeRowFilter.NONE);
  }

  /** Operators are created by the threads that serve calls between processes. */
  @Test
  void expressionsAreNotReadBeforeTheFirstBatch() {
    Expression unknown = new Expression.Call("no_such_function", DataType.BIGINT, List.of());
    FilterProjectProcessor processor =
        new CompiledExpressions()
            .createProcessor(null, List.of(unknown), Contexts.CONSTANTS, new CancellationToken());
    assertThatThrownBy(() -> processor.process(new VectorBatch(1), RuntimeRowFilter.NONE))
        .hasMessageContaining("no_such_function");
  }

  @Test
  void retryRejectsTheRowsThatWereFilteredWithoutDecoding() {
    failsNextBatch = true;
    addCachedBatch(7, 2);
    finish();
    assertThat(output).containsExactly(7L, 8L);
  }

  @Test
  void emitsTheFirstRowAtOnceAndCombinesLaterRows() {
    addCachedBatch(1, 1);
    assertThat(output).containsExactly(1L);
    for (int value = 2; value <= 200; value++) {
      addCachedBatch(value, 1);
    }
    assertThat(memory.reservedBytes()).isPositive();
    for (int i = 0; i < 32; i++) {
      addCachedBatch(0, 0);
    }
    assertThat(output).hasSize(200);
    assertThat(outputBatchCount).isLessThan(15);
  }

  @Test
  void keepsTheOrderAcrossSmallLargeAndRetriedBatches() {
    Random random = new Random(1);
    int[] counts = {0, 1, 1, 5, 31, 31, 31, 32, ROWS};
    long next = 1;
    for (int i = 0; i < 300; i++) {
      int count = counts[random.nextInt(counts.length)];
      failsNextBatch = random.nextInt(10) == 0;
      addCachedBatch(next, count);
      next += count;
    }
    addCachedBatch(next, 1);
    finish();
    assertThat(output).isEqualTo(LongStream.rangeClosed(1, next).boxed().toList());
  }

  /** Adds a batch that has {@code count} ascending numbers, followed by zeros. */
  private void addCachedBatch(long first, int count) {
    long[] values = new long[ROWS];
    Arrays.setAll(values, i -> i < count ? first + i : 0);
    Vector all = new LongVector(ROWS, null, values);
    LazyVector.RowLoader loader =
        (rows, size) ->
            new LongVector(
                size, null, Arrays.stream(rows, 0, size).mapToLong(row -> values[row]).toArray());
    assertThat(operator.needsInput()).isTrue();
    operator.addInput(
        new VectorBatch(
            ROWS, new LazyVector(ROWS, PhysicalKind.LONG, () -> all, loader, IntegerView.of(all))));
    drain();
  }

  private void finish() {
    operator.finish();
    drain();
    assertThat(operator.isFinished()).isTrue();
    assertThat(memory.reservedBytes()).isZero();
  }

  private void drain() {
    for (VectorBatch batch = operator.getOutput(); batch != null; batch = operator.getOutput()) {
      outputBatchCount++;
      assertThat(batch.size()).isBetween(1, ROWS);
      for (int row = 0; row < batch.size(); row++) {
        output.add((Long) Literals.readValue(batch.column(0), row, DataType.BIGINT));
      }
    }
  }
}
