package io.nyala.server.system;

import io.nyala.semantics.EvaluationContext;
import io.nyala.semantics.interpret.ConstantFolder;
import io.nyala.semantics.pruning.PartitionPruner;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.ColumnReference;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.source.ScanColumn;
import io.nyala.storage.snapshot.ScanRequest;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Evaluates the conditions of a scan when only some STRING columns of a row are known. The answer
 * is false only if no such row can fulfil them. The conditions need not be leakproof, so callers
 * pass only values that the user may see. Used by one thread.
 */
final class NameConditions implements Predicate<Map<String, String>> {
  private final List<Expression> conditions;
  private final List<String> columns;
  private final EvaluationContext context;

  NameConditions(ScanRequest request) {
    this.columns = request.table().scannableColumns().stream().map(Column::name).toList();
    List<ScanColumn> read = request.spec().outputColumns();
    this.conditions =
        Stream.concat(
                request.spec().pushedConditions().stream()
                    .map(
                        pushed ->
                            PartitionPruner.replaceColumns(
                                pushed,
                                column ->
                                    new ColumnReference(
                                        columns.indexOf(read.get(column.index()).name()),
                                        column.type()))),
                request.partitionConditions().stream())
            .toList();
    this.context =
        EvaluationContext.of(request.constants(), CancellationToken.checkingThreadInterrupt());
  }

  @Override
  public boolean test(Map<String, String> values) {
    return conditions.stream().allMatch(condition -> mayHold(condition, values));
  }

  private boolean mayHold(Expression condition, Map<String, String> values) {
    if (condition instanceof Expression.Special special && special.form() == Expression.Form.AND) {
      return special.arguments().stream().allMatch(part -> mayHold(part, values));
    }
    if (condition instanceof Expression.Special special && special.form() == Expression.Form.OR) {
      return special.arguments().stream().anyMatch(part -> mayHold(part, values));
    }
    Expression folded = ConstantFolder.forQuery(context).apply(withValues(condition, values));
    return !(folded instanceof Expression.Literal literal) || Boolean.TRUE.equals(literal.value());
  }

  private Expression withValues(Expression condition, Map<String, String> values) {
    return PartitionPruner.replaceColumns(
        condition,
        column -> {
          String value =
              column.index() < columns.size() ? values.get(columns.get(column.index())) : null;
          return value == null ? column : new Expression.Literal(column.type(), value);
        });
  }
}
