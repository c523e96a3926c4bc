package io.nyala.semantics.compile;

import io.nyala.semantics.EvaluationContext;
import io.nyala.semantics.builtin.BuiltInFunctions;
import io.nyala.semantics.function.ColumnKernel;
import io.nyala.semantics.interpret.ConstantFolder;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.type.DataType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Splits an expression into two stages if some of its subexpressions cannot be compiled. Such a
 * subexpression usually has an ARRAY, MAP or STRUCT value, which generated code cannot handle. The
 * first stage evaluates these subexpressions a whole column at a time, so they are called the
 * columnar parts. The second stage evaluates the remaining expression with compiled code. In {@code
 * size(tags) + 1}, the columnar part is {@code size(tags)}. See {@link StagedEvaluator}.
 */
final class ExpressionStager {
  private final EvaluationContext context;
  private final Function<Expression, ExpressionEvaluator> singleStageEvaluatorFactory;

  /** The calls in all expressions of this instance, which must be evaluated for the same rows. */
  private final SharedColumnCalls sharedCalls = new SharedColumnCalls();

  /**
   * @param singleStageEvaluatorFactory creates the evaluator of an expression that has no columnar
   *     parts
   */
  ExpressionStager(
      EvaluationContext context,
      Function<Expression, ExpressionEvaluator> singleStageEvaluatorFactory) {
    this.context = context;
    this.singleStageEvaluatorFactory = singleStageEvaluatorFactory;
  }

  /**
   * Returns whether a node must be evaluated a whole column at a time. A node must be evaluated
   * that way if an argument or the result has a nested type, or if the node's function is
   * implemented by a {@link ColumnKernel}.
   */
  private static boolean isColumnar(Expression node) {
    return node.type().isNested()
        || node.children().stream().anyMatch(child -> child.type().isNested())
        || node instanceof Expression.Call call && findColumnKernel(call).isPresent();
  }

  private static Optional<ColumnKernel> findColumnKernel(Expression.Call call) {
    List<DataType> types = call.arguments().stream().map(Expression::type).toList();
    return BuiltInFunctions.registry().get(call.name()).createColumnKernel(types);
  }

  /** Returns whether the expression must be split into stages. */
  static boolean needsStages(Expression expression) {
    return isColumnar(expression)
        || expression.children().stream().anyMatch(ExpressionStager::needsStages);
  }

  ExpressionEvaluator createEvaluator(Expression expression) {
    if (expression instanceof Expression.ColumnReference
        || expression instanceof Expression.Literal) {
      return new ColumnOrLiteralEvaluator(expression);
    }
    if (!needsStages(expression)) {
      return singleStageEvaluatorFactory.apply(expression);
    }
    if (isColumnar(expression)) {
      return createColumnarEvaluator(expression, Integer.MAX_VALUE);
    }
    var columns = ExpressionAnalysis.referencedColumns(expression);
    int inputColumnCount = columns.isEmpty() ? 0 : columns.last() + 1;
    List<ExpressionEvaluator> parts = new ArrayList<>();
    Expression remainingExpression = extractColumnarParts(expression, inputColumnCount, parts);
    return new StagedEvaluator(
        expression,
        context,
        inputColumnCount,
        parts,
        singleStageEvaluatorFactory.apply(remainingExpression));
  }

  private ExpressionEvaluator createColumnarEvaluator(Expression expression, int neededElements) {
    if (expression instanceof Expression.Call call) {
      Optional<ColumnKernel> kernel = findColumnKernel(call);
      if (kernel.isPresent()) {
        return sharedCalls.evaluatorFor(
            call,
            kernel.get(),
            neededElements,
            () ->
                new ColumnKernelEvaluator(
                    call, kernel.get(), createArgumentEvaluators(call), context));
      }
    }
    return new InterpretedEvaluator(expression, context);
  }

  /** In {@code split(text, '/')[2]}, the array needs only three elements. */
  private List<ExpressionEvaluator> createArgumentEvaluators(Expression.Call call) {
    List<Expression> arguments = call.arguments();
    if (call.name().equals("index")
        && arguments.get(0) instanceof Expression.Call array
        && array.type() instanceof DataType.ArrayType
        && arguments.get(1) instanceof Expression.Literal literal
        && literal.value() instanceof Long index
        && index >= 0
        && index < Integer.MAX_VALUE) {
      return List.of(
          createColumnarEvaluator(array, index.intValue() + 1), createEvaluator(literal));
    }
    return arguments.stream().map(this::createEvaluator).toList();
  }

  /**
   * Replaces each columnar part of the expression by a reference to the column that will hold the
   * part's result. These result columns follow the input columns in the batch. Adds an evaluator
   * for each replaced part to {@code parts}.
   */
  private Expression extractColumnarParts(
      Expression node, int inputColumnCount, List<ExpressionEvaluator> parts) {
    if (node instanceof Expression.ColumnReference || node instanceof Expression.Literal) {
      return node;
    }
    if (isColumnar(node)) {
      parts.add(createEvaluator(node));
      return new Expression.ColumnReference(inputColumnCount + parts.size() - 1, node.type());
    }
    return ConstantFolder.rewriteChildren(
        node, child -> extractColumnarParts(child, inputColumnCount, parts));
  }
}
