package io.nyala.server.query.pruning;

import io.nyala.semantics.EvaluationContext;
import io.nyala.semantics.pruning.PartitionPruner;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.ColumnReference;
import io.nyala.spi.expression.Expression.Literal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Rewrites and evaluates the expressions by which partitions are pruned. A column reference with a
 * negative index stands for a column of a preliminary query's result; see {@link #keyColumn}.
 */
final class PartitionExpressions {
  static final int MAX_STRING_LENGTH = 1_000;

  private PartitionExpressions() {}

  /** Converts a position in a preliminary query's result to a column index, and back. */
  static int keyColumn(int position) {
    return -1 - position;
  }

  /** Replaces each reference to an input column. References to key columns stay. */
  static Expression substitute(
      Expression expression, Function<ColumnReference, Expression> replacement) {
    return PartitionPruner.replaceColumns(
        expression, column -> column.index() < 0 ? column : replacement.apply(column));
  }

  /** Returns the input columns that an expression reads, without the key columns. */
  static Set<Integer> columnsOf(Expression expression) {
    Set<Integer> columns = PartitionPruner.columnsOf(expression);
    columns.removeIf(column -> column < 0);
    return columns;
  }

  /**
   * Evaluates an expression for the given column values. Returns empty if a value is missing, the
   * result is not {@linkplain #isUsable usable} or the evaluation fails. The failure is not
   * reported, because a policy may hide the partition.
   */
  static Optional<Literal> evaluate(
      Expression expression, Map<Integer, Literal> values, EvaluationContext context) {
    List<Integer> columns = List.copyOf(PartitionPruner.columnsOf(expression));
    if (!values.keySet().containsAll(columns)) {
      return Optional.empty();
    }
    return new PartitionPruner(columns, context)
        .evaluate(expression, columns.stream().map(values::get).toList())
        .filter(PartitionExpressions::isUsable);
  }

  /**
   * Returns whether the coordinator can keep a value and compare it as the executors do. Java
   * replaces bytes that are not UTF-8, so such a string may compare differently.
   */
  static boolean isUsable(Literal literal) {
    return !(literal.value() instanceof String text)
        || (text.length() <= MAX_STRING_LENGTH && text.indexOf('\uFFFD') < 0);
  }
}
