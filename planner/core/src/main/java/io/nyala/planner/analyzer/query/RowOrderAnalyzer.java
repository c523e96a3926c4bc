package io.nyala.planner.analyzer.query;

import io.nyala.planner.analyzer.expression.ExpressionAnalyzer;
import io.nyala.planner.analyzer.scope.AnalysisContext;
import io.nyala.planner.analyzer.scope.AnalyzedQuery;
import io.nyala.planner.analyzer.scope.Field;
import io.nyala.planner.analyzer.scope.Scope;
import io.nyala.planner.analyzer.scope.SemanticErrors;
import io.nyala.planner.authorization.ColumnUse;
import io.nyala.planner.logical.DistributeAndSort;
import io.nyala.planner.logical.IndexedList;
import io.nyala.planner.logical.Projection;
import io.nyala.planner.parser.Location;
import io.nyala.planner.parser.Query;
import io.nyala.planner.parser.SqlExpression;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.session.SqlDialect;
import io.nyala.spi.type.DataType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.calcite.rel.RelCollations;
import org.apache.calcite.rel.RelFieldCollation;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.logical.LogicalSort;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;

/**
 * Analyses ORDER BY, SORT BY, DISTRIBUTE BY and LIMIT. By default, NULLs come last in ascending
 * order and first in descending order.
 */
final class RowOrderAnalyzer {
  private final AnalysisContext analysisContext;

  RowOrderAnalyzer(AnalysisContext analysisContext) {
    this.analysisContext = analysisContext;
  }

  /**
   * Applies ORDER BY, SORT BY, DISTRIBUTE BY and LIMIT to the rows of a set operation or of VALUES.
   * A sort or distribution key is the position of an output column, the name of an output column,
   * or an expression over output columns.
   */
  AnalyzedQuery applyToQueryResult(AnalyzedQuery rows, ResultOrder resultOrder) {
    List<SqlExpression> expressions = resultOrder.sortAndDistributionKeys();
    if (expressions.isEmpty()) {
      return new AnalyzedQuery(
          sortAndLimit(rows.rel(), List.of(), resultOrder.limit()), rows.fields());
    }
    List<Field> unqualifiedFields =
        rows.fields().stream().map(RowOrderAnalyzer::withoutTableQualifier).toList();
    Scope scope = new Scope(rows.rel(), unqualifiedFields, null);
    List<RexNode> keys = new ArrayList<>();
    for (int i = 0; i < expressions.size(); i++) {
      OptionalInt ordinal = resolveSortOrdinal(resultOrder, i, rows.fields().size());
      if (ordinal.isPresent()) {
        rows.fields()
            .get(ordinal.getAsInt())
            .sourceTableColumns()
            .forEach(ColumnUse::markAffectsResult);
        keys.add(RexInputRef.of(ordinal.getAsInt(), rows.rel().getRowType()));
      } else {
        ExpressionAnalyzer analyzer = new ExpressionAnalyzer(analysisContext, scope);
        keys.add(analyzer.analyze(expressions.get(i)));
        analyzer.markColumnsAffectResult();
      }
    }
    List<RexNode> columns = Projection.firstFields(rows.rel(), rows.fields().size());
    RelNode sorted = applyOrdering(rows.rel(), columns, keys, resultOrder, scope);
    return new AnalyzedQuery(sorted, rows.fields());
  }

  /**
   * Resolves a column position in ORDER BY or SORT BY, as in {@code ORDER BY 2}. Returns the
   * zero-based index of the output column, or empty if the key is not a column position. A number
   * in DISTRIBUTE BY is a constant, not a column position.
   *
   * @param keyIndex the index of the key in {@link ResultOrder#sortAndDistributionKeys}
   * @param columns the number of output columns
   */
  OptionalInt resolveSortOrdinal(ResultOrder resultOrder, int keyIndex, int columns) {
    return keyIndex < resultOrder.sortBy().size() && readsPositions("hive.orderby.position.alias")
        ? resolveOrdinal(
            resultOrder.sortBy().get(keyIndex).expression(),
            columns,
            resultOrder.sortsPerTask() ? "SORT BY" : "ORDER BY")
        : OptionalInt.empty();
  }

  /** Returns whether a number is a column position in the clause that a setting of Hive governs. */
  boolean readsPositions(String setting) {
    return analysisContext.dialect() == SqlDialect.IMPALA
        || Boolean.parseBoolean(analysisContext.sqlSemanticsSetting(setting, "true"));
  }

  private static Field withoutTableQualifier(Field field) {
    return new Field(
        "",
        Optional.empty(),
        field.name(),
        field.type(),
        field.position(),
        null,
        field.sourceTableColumns());
  }

  /**
   * Applies the ordering clauses and LIMIT in three steps. A projection computes the keys that are
   * not output columns. The rows are then sorted or distributed. A second projection drops the
   * computed keys.
   *
   * @param columns the output columns, as expressions over {@code input}
   * @param keys the keys in the order of {@link ResultOrder#sortAndDistributionKeys}, as
   *     expressions over {@code input}
   */
  RelNode applyOrdering(
      RelNode input,
      List<RexNode> columns,
      List<RexNode> keys,
      ResultOrder resultOrder,
      Scope scope) {
    IndexedList<RexNode> columnsAndKeys = new IndexedList<>();
    columns.forEach(columnsAndKeys::append);
    List<Integer> positions = keys.stream().map(columnsAndKeys::addIfAbsent).toList();
    List<RelFieldCollation> collations = new ArrayList<>();
    for (int i = 0; i < resultOrder.sortBy().size(); i++) {
      collations.add(toCollation(positions.get(i), resultOrder.sortBy().get(i)));
    }
    RelNode projected = Projection.of(input, columnsAndKeys.values(), scope.correlationVariables());
    RelNode sorted =
        resultOrder.sortsPerTask()
            ? DistributeAndSort.create(
                projected,
                positions.subList(collations.size(), positions.size()),
                RelCollations.of(collations))
            : sortAndLimit(projected, collations, resultOrder.limit());
    if (columnsAndKeys.size() == columns.size()) {
      return sorted;
    }
    List<RexNode> outputColumns = Projection.firstFields(sorted, columns.size());
    return Projection.of(sorted, outputColumns);
  }

  private static RelFieldCollation toCollation(int position, Query.SortItem item) {
    return new RelFieldCollation(
        position,
        item.descending()
            ? RelFieldCollation.Direction.DESCENDING
            : RelFieldCollation.Direction.ASCENDING,
        item.nullsFirst()
            ? RelFieldCollation.NullDirection.FIRST
            : RelFieldCollation.NullDirection.LAST);
  }

  private RelNode sortAndLimit(
      RelNode input, List<RelFieldCollation> collations, Optional<Query.Limit> limit) {
    if (collations.isEmpty() && limit.isEmpty()) {
      return input;
    }
    RexNode offset =
        limit
            .flatMap(Query.Limit::offset)
            .map(value -> rowCount(value, "OFFSET"))
            .filter(count -> count > 0)
            .map(this::rowCountLiteral)
            .orElse(null);
    RexNode fetch =
        limit
            .flatMap(Query.Limit::count)
            .map(value -> rowCountLiteral(rowCount(value, "LIMIT")))
            .orElse(null);
    return LogicalSort.create(input, RelCollations.of(collations), offset, fetch);
  }

  private long rowCount(SqlExpression expression, String clause) {
    Optional<Literal> constant = ConstantExpressions.evaluate(analysisContext, expression);
    if (constant.isPresent()
        && constant.get().type().isInteger()
        && constant.get().value() instanceof Long count
        && count >= 0) {
      return count;
    }
    throw SemanticErrors.notSupported(
        expression.location(),
        "this value after "
            + clause
            + ". "
            + clause
            + " needs a whole number that is constant and not negative");
  }

  private RexNode rowCountLiteral(long value) {
    return analysisContext.rexBuilder().literal(value, DataType.BIGINT);
  }

  /**
   * Resolves a column position in ORDER BY, SORT BY or GROUP BY. Returns the zero-based index of
   * the output column, or empty if the expression is not an integer literal.
   */
  static OptionalInt resolveOrdinal(SqlExpression expression, int columns, String clause) {
    if (!(expression instanceof SqlExpression.NumberLiteral number)
        || !number.text().chars().allMatch(c -> c >= '0' && c <= '9')) {
      return OptionalInt.empty();
    }
    Location location = number.location();
    int position = number.text().length() > 9 ? 0 : Integer.parseInt(number.text());
    if (position < 1 || position > columns) {
      throw SemanticErrors.at(
          clause.equals("GROUP BY")
              ? ErrorCode.POSITION_IN_GROUP_BY
              : ErrorCode.POSITION_IN_ORDER_BY,
          location,
          "Invalid position alias in "
              + (clause.equals("GROUP BY") ? "Group By" : "Order By")
              + ": Position alias: "
              + number.text()
              + " does not exist. The Select List is indexed from 1 to "
              + columns);
    }
    return OptionalInt.of(position - 1);
  }
}
