package io.nyala.engine.codegen;

import static java.util.Objects.requireNonNull;

import io.nyala.engine.expression.ColumnEvaluator;
import io.nyala.engine.operator.filter.FilterProjectProcessor;
import io.nyala.engine.operator.filter.ProcessorFactory;
import io.nyala.semantics.EvaluationContext;
import io.nyala.semantics.compile.BatchProcessor;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.session.QueryConstants;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Creates the processors that evaluate filters and projections for operators. The processors use
 * the expression compiler or the interpreter of the {@code semantics} module, which implements the
 * SQL functions. Thread-safe; one instance per process.
 */
public final class ExpressionProcessorFactory implements ProcessorFactory {
  private final io.nyala.semantics.compile.ExpressionCompiler compiler;

  public ExpressionProcessorFactory(io.nyala.semantics.compile.ExpressionCompiler compiler) {
    this.compiler = requireNonNull(compiler);
  }

  /** Returns a factory that compiles expressions, and interprets those that cannot be compiled. */
  public static ExpressionProcessorFactory createCompiling() {
    return new ExpressionProcessorFactory(
        io.nyala.semantics.compile.ExpressionCompiler.compiling());
  }

  /** Returns a factory that interprets all expressions. */
  public static ExpressionProcessorFactory createInterpreting() {
    return new ExpressionProcessorFactory(
        io.nyala.semantics.compile.ExpressionCompiler.interpreting());
  }

  @Override
  public FilterProjectProcessor createProcessor(
      @Nullable Expression filter,
      List<Expression> projections,
      QueryConstants constants,
      CancellationToken cancellation) {
    RowPositions rows = new RowPositions();
    BatchProcessor processor =
        compiler.createProcessor(
            Optional.ofNullable(filter),
            projections,
            EvaluationContext.of(constants, cancellation));
    return (batch, runtimeRowFilter) -> {
      int[] selected = rows.ensureCapacity(batch.size());
      int count =
          runtimeRowFilter.retainMatching(batch, selected, processor.filter(batch, selected));
      return processor.project(batch, selected, count);
    };
  }

  @Override
  public ColumnEvaluator createEvaluator(
      Expression expression, QueryConstants constants, CancellationToken cancellation) {
    FilterProjectProcessor processor =
        createProcessor(null, List.of(expression), constants, cancellation);
    return batch -> processor.process(batch).column(0);
  }

  /** Holds an array of row positions that is reused for each batch. */
  private static final class RowPositions {
    private int[] positions = {};

    int[] ensureCapacity(int size) {
      if (positions.length < size) {
        positions = new int[size];
      }
      return positions;
    }
  }
}
