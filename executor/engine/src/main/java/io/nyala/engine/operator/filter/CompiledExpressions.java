package io.nyala.engine.operator.filter;

import io.nyala.engine.expression.ColumnEvaluator;
import io.nyala.engine.runtimefilter.RuntimeRowFilter;
import io.nyala.semantics.EvaluationContext;
import io.nyala.semantics.compile.BatchProcessor;
import io.nyala.semantics.pruning.PartitionPruner;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.process.DaemonThreads;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.session.QueryConstants;
import io.nyala.spi.vector.Selection;
import io.nyala.spi.vector.VectorBatch;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates expressions with generated code. The {@code semantics} module generates that code. The
 * generated code is cached for the whole process. Expressions with the same structure share their
 * code.
 */
public final class CompiledExpressions implements ProcessorFactory {
  /**
   * The threshold for selective decoding. With selective decoding, the columns that the filter does
   * not read are decoded only for the rows that pass the filter. Selective decoding is used if at
   * most {@code 1 / SELECTIVE_FILTER_DIVISOR} of the rows pass.
   */
  private static final int SELECTIVE_FILTER_DIVISOR = 4;

  private final io.nyala.semantics.compile.ExpressionCompiler compiler;

  /** Creates a factory that compiles every expression before its first use. */
  public CompiledExpressions() {
    this(0);
  }

  /**
   * Creates a factory that interprets an expression at first and compiles it later.
   *
   * @param rowsBeforeCompiling code for an expression is generated after the interpreter has
   *     evaluated the expression for this many rows, in all queries together
   */
  public CompiledExpressions(int rowsBeforeCompiling) {
    compiler = io.nyala.semantics.compile.ExpressionCompiler.compilingAfter(rowsBeforeCompiling);
  }

  /**
   * Creates a factory as {@link #CompiledExpressions(int)} does. Also compiles sample expressions
   * on a background thread, so that the compiler's classes are loaded before the first query.
   */
  public static CompiledExpressions createAndWarmUp(int rowsBeforeCompiling) {
    Thread thread =
        DaemonThreads.create(
            () -> io.nyala.semantics.compile.ExpressionCompiler.compiling().warmUp(),
            "expression-warm-up");
    thread.start();
    return new CompiledExpressions(rowsBeforeCompiling);
  }

  @Override
  public FilterProjectProcessor createProcessor(
      @Nullable Expression filter,
      List<Expression> projections,
      QueryConstants constants,
      CancellationToken cancellation) {
    BatchProcessor processor =
        compile(Optional.ofNullable(filter), projections, constants, cancellation);
    // Selective decoding builds a new batch from the passing rows (see below). Projecting that
    // batch may evaluate parts of the filter again, which is only safe if the filter is
    // deterministic.
    boolean canDecodeSelectively = filter == null || PartitionPruner.isDeterministic(filter);
    return new CompiledFilterProject(processor, canDecodeSelectively);
  }

  private static final class CompiledFilterProject implements FilterProjectProcessor {
    private final BatchProcessor processor;
    private final boolean canDecodeSelectively;

    /** The positions of the rows that pass. All batches use this array. */
    private int[] selected = {};

    CompiledFilterProject(BatchProcessor processor, boolean canDecodeSelectively) {
      this.processor = processor;
      this.canDecodeSelectively = canDecodeSelectively;
    }

    @Override
    public VectorBatch process(VectorBatch batch, RuntimeRowFilter runtimeRowFilter) {
      if (selected.length < batch.size()) {
        selected = new int[batch.size()];
      }
      int fewRows = canDecodeSelectively ? batch.size() / SELECTIVE_FILTER_DIVISOR : 0;
      int count =
          runtimeRowFilter.retainMatching(
              batch, selected, processor.filter(batch, selected), fewRows);
      if (count == 0) {
        return new VectorBatch(0);
      }
      if (count > fewRows) {
        return Selection.loadAllColumns(processor.project(batch, selected, count));
      }
      VectorBatch selectedRows = Selection.selectRowsWithPartialDecoding(batch, selected, count);
      Selection.selectAll(selected, count);
      return Selection.loadAllColumns(processor.project(selectedRows, selected, count));
    }
  }

  @Override
  public ColumnEvaluator createEvaluator(
      Expression expression, QueryConstants constants, CancellationToken cancellation) {
    BatchProcessor processor =
        compile(Optional.empty(), List.of(expression), constants, cancellation);
    return batch -> {
      int[] selected = new int[batch.size()];
      int count = processor.filter(batch, selected);
      return Selection.loadAllColumns(processor.project(batch, selected, count)).column(0);
    };
  }

  private BatchProcessor compile(
      Optional<Expression> filter,
      List<Expression> projections,
      QueryConstants constants,
      CancellationToken cancellation) {
    EvaluationContext context = EvaluationContext.of(constants, cancellation);
    return new LazyProcessor(() -> compiler.createProcessor(filter, projections, context));
  }

  /**
   * Prepares the expressions when the first batch arrives, and thus on a worker thread. Operators
   * are created while a coordinator waits for the answer to a call. If that call took long, the
   * coordinator would consider the executor lost.
   */
  private static final class LazyProcessor implements BatchProcessor {
    private final Supplier<BatchProcessor> factory;
    private @Nullable BatchProcessor processor;

    LazyProcessor(Supplier<BatchProcessor> factory) {
      this.factory = factory;
    }

    private BatchProcessor processor() {
      if (processor == null) {
        processor = factory.get();
      }
      return processor;
    }

    @Override
    public int filter(VectorBatch batch, int[] selected) {
      return processor().filter(batch, selected);
    }

    @Override
    public VectorBatch project(VectorBatch batch, int[] selected, int count) {
      return processor().project(batch, selected, count);
    }
  }
}
