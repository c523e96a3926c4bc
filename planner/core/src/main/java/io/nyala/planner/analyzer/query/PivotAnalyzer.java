package io.nyala.planner.analyzer.query;

import io.nyala.planner.analyzer.expression.TableFunctionAnalyzer;
import io.nyala.planner.analyzer.scope.AnalysisContext;
import io.nyala.planner.analyzer.scope.AnalyzedQuery;
import io.nyala.planner.analyzer.scope.Field;
import io.nyala.planner.analyzer.scope.Scope;
import io.nyala.planner.analyzer.scope.SemanticErrors;
import io.nyala.planner.parser.Identifier;
import io.nyala.planner.parser.Location;
import io.nyala.planner.parser.Query;
import io.nyala.planner.parser.Query.Relation;
import io.nyala.planner.parser.Query.SelectItem;
import io.nyala.planner.parser.SqlExpression;
import io.nyala.planner.parser.SqlExpression.Call;
import io.nyala.planner.parser.SqlExpression.ColumnName;
import io.nyala.semantics.function.FunctionKind;
import io.nyala.spi.error.ErrorCode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Analyses Impala's PIVOT and UNPIVOT as the queries that they abbreviate.
 *
 * <pre>
 *   t PIVOT (sum(x) FOR k IN (1 AS a, 2 AS b))
 *     → SELECT g, sum(CASE WHEN k &lt;=&gt; 1 THEN x END) a, … FROM t GROUP BY g
 *   t UNPIVOT (x FOR k IN (a, b AS 'other'))
 *     → t LATERAL VIEW stack(2, a, 'a', b, 'other') AS x, k    (without the columns a and b)
 * </pre>
 *
 * As in Impala, PIVOT groups by those columns of the table that the enclosing SELECT uses.
 */
final class PivotAnalyzer {
  /** These aggregates do not skip NULL, so CASE cannot hide rows from them. */
  private static final Set<String> AGGREGATES_OF_NULLS = Set.of("max_by", "min_by", "array_agg");

  private final AnalysisContext context;
  private final @Nullable Scope enclosingQueryScope;

  PivotAnalyzer(AnalysisContext context, @Nullable Scope enclosingQueryScope) {
    this.context = context;
    this.enclosingQueryScope = enclosingQueryScope;
  }

  AnalyzedQuery pivot(Relation.Pivot pivot, AnalyzedQuery table, Predicate<String> isUsed) {
    List<SqlExpression> keys = new ArrayList<>();
    List<SelectItem> items = new ArrayList<>();
    for (Field field : table.fields()) {
      if (field.isIncludedInStar()
          && !field.name().equals(pivot.column().name())
          && isUsed.test(field.name())) {
        ColumnName key = columnOf(table, new Identifier(pivot.location(), field.name()));
        keys.add(key);
        items.add(new SelectItem.Expression(key, Optional.empty()));
      }
    }
    ColumnName column = columnOf(table, pivot.column());
    for (SelectItem.Expression value : pivot.values()) {
      Location location = value.expression().location();
      SqlExpression matches = call(location, "<=>", List.of(column, value.expression()));
      for (SelectItem.Expression aggregate : pivot.aggregates()) {
        String suffix = pivot.aggregates().size() == 1 ? "" : "_" + requiredAlias(aggregate);
        items.add(
            new SelectItem.Expression(
                ofMatchingRows(aggregate.expression(), matches),
                Optional.of(new Identifier(location, columnName(value) + suffix))));
      }
    }
    Query.Select select =
        new Query.Select(
            pivot.location(),
            false,
            items,
            Optional.of(pivot.table()),
            Optional.empty(),
            keys,
            List.of(),
            List.of(),
            Optional.empty(),
            Optional.empty(),
            Map.of(),
            List.of());
    ResultOrder anyOrder = new ResultOrder(List.of(), List.of(), false, Optional.empty());
    return withDistinctNames(
        new SelectAnalyzer(context, enclosingQueryScope)
            .analyzeAfterWhere(
                select, anyOrder, new Scope(table.rel(), table.fields(), enclosingQueryScope)),
        pivot);
  }

  private static String requiredAlias(SelectItem.Expression item) {
    return item.alias()
        .map(Identifier::name)
        .orElseThrow(
            () ->
                SemanticErrors.at(
                    ErrorCode.SEMANTIC_ERROR,
                    item.expression().location(),
                    "PIVOT cannot derive the name of a column from this expression. Give it an alias"));
  }

  private static String columnName(SelectItem.Expression value) {
    if (value.alias().isEmpty() && value.expression() instanceof SqlExpression.StringLiteral text) {
      return text.value();
    }
    return value.alias().isEmpty()
            && value.expression() instanceof SqlExpression.NumberLiteral number
        ? number.text()
        : requiredAlias(value);
  }

  private SqlExpression ofMatchingRows(SqlExpression aggregate, SqlExpression matches) {
    Location location = aggregate.location();
    if (!(aggregate instanceof Call call)
        || context
            .functions()
            .find(call.name())
            .filter(function -> function.kind() == FunctionKind.SCALAR)
            .isPresent()
        || (call.arguments().isEmpty() && !call.star())
        || AGGREGATES_OF_NULLS.contains(call.name())) {
      throw SemanticErrors.at(
          ErrorCode.SEMANTIC_ERROR,
          location,
          "PIVOT needs the call of an aggregate function that skips NULL, such as sum(x)");
    }
    List<SqlExpression> arguments =
        new ArrayList<>(
            call.star()
                ? List.of(new SqlExpression.NumberLiteral(location, "1"))
                : call.arguments());
    arguments.set(
        0,
        new SqlExpression.SearchedCase(
            location,
            List.of(new SqlExpression.Branch(matches, arguments.get(0))),
            Optional.empty()));
    return new Call(location, call.name(), call.distinct(), false, arguments);
  }

  AnalyzedQuery unpivot(Relation.Unpivot unpivot, AnalyzedQuery table) {
    Location location = unpivot.location();
    List<SqlExpression> arguments = new ArrayList<>();
    arguments.add(new SqlExpression.NumberLiteral(location, "" + unpivot.columns().size()));
    Set<String> names = new HashSet<>();
    for (Relation.Unpivot.Column column : unpivot.columns()) {
      names.add(column.name().name());
      arguments.add(columnOf(table, column.name()));
      arguments.add(column.label());
    }
    AnalyzedQuery rows =
        new TableFunctionAnalyzer(context, enclosingQueryScope)
            .analyzeLateralView(
                table,
                new Relation.LateralView(
                    location,
                    unpivot.table(),
                    call(location, "stack", arguments),
                    false,
                    unpivot.alias(),
                    List.of(unpivot.valueColumn(), unpivot.labelColumn())));
    List<Field> fields = new ArrayList<>();
    for (int i = 0; i < rows.fields().size(); i++) {
      Field field = rows.fields().get(i);
      if (field.isIncludedInStar()
          && (i >= table.fields().size() || !names.contains(field.name()))) {
        fields.add(field);
      }
    }
    return withDistinctNames(new AnalyzedQuery(rows.rel(), fields), unpivot);
  }

  /** Returns a qualified name, which CREATE VIEW leaves as it is in the stored text. */
  private static ColumnName columnOf(AnalyzedQuery table, Identifier name) {
    return new ColumnName(name.location(), List.of(table.fields().get(0).qualifier(), name.name()));
  }

  private static Call call(Location location, String name, List<SqlExpression> arguments) {
    return new Call(location, name, false, false, arguments);
  }

  /** Qualifies the columns with the alias, and refuses a name that occurs twice. */
  private static AnalyzedQuery withDistinctNames(AnalyzedQuery rows, Relation.Reshaped relation) {
    Set<String> names = new HashSet<>();
    List<Field> fields = new ArrayList<>();
    for (Field field : rows.fields()) {
      if (!names.add(field.name())) {
        throw SemanticErrors.at(
            ErrorCode.DUPLICATE_COLUMN,
            relation.location(),
            "Duplicate column name: " + field.name());
      }
      fields.add(
          new Field(
              relation.alias().name(),
              Optional.empty(),
              field.name(),
              field.type(),
              field.position(),
              field.tableColumn(),
              field.sourceTableColumns()));
    }
    return new AnalyzedQuery(rows.rel(), fields);
  }
}
