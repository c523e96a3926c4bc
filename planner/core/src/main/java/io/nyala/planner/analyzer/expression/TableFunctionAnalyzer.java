package io.nyala.planner.analyzer.expression;

import io.nyala.planner.analyzer.scope.AnalysisContext;
import io.nyala.planner.analyzer.scope.AnalyzedQuery;
import io.nyala.planner.analyzer.scope.Field;
import io.nyala.planner.analyzer.scope.Scope;
import io.nyala.planner.analyzer.scope.SemanticErrors;
import io.nyala.planner.authorization.ColumnUse;
import io.nyala.planner.logical.Projection;
import io.nyala.planner.logical.RelTypes;
import io.nyala.planner.logical.Unnest;
import io.nyala.planner.parser.Identifier;
import io.nyala.planner.parser.Location;
import io.nyala.planner.parser.Query;
import io.nyala.planner.parser.SqlExpression;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.type.DataType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.jspecify.annotations.Nullable;

/**
 * Analyses calls of table functions (UDTFs) such as {@code explode}, in LATERAL VIEW or as the only
 * item of a SELECT list. Most table functions are planned as an expression that returns an array,
 * which is then unnested into rows:
 *
 * <pre>
 *   Project(input's fields, the function's columns)
 *     Unnest(array)
 *       Project(input's fields, array)
 * </pre>
 */
public final class TableFunctionAnalyzer {
  private static final Set<String> BUILT_IN_TABLE_FUNCTIONS =
      Set.of(
          "explode",
          "posexplode",
          "inline",
          "stack",
          "json_tuple",
          "parse_url_tuple",
          "replicate_rows");

  private final AnalysisContext analysisContext;
  private final @Nullable Scope enclosingQueryScope;

  public TableFunctionAnalyzer(
      AnalysisContext analysisContext, @Nullable Scope enclosingQueryScope) {
    this.analysisContext = analysisContext;
    this.enclosingQueryScope = enclosingQueryScope;
  }

  private static boolean isBuiltInTableFunction(SqlExpression expression) {
    return expression instanceof SqlExpression.Call call
        && BUILT_IN_TABLE_FUNCTIONS.contains(call.name());
  }

  /**
   * Checks that the called function is not a built-in table function. Call this method where the
   * SQL syntax expects a single value.
   *
   * @throws NyalaException TABLE_FUNCTION_PLACE if the function is a built-in table function
   */
  static void requireNotTableFunction(SqlExpression.Call call) {
    if (isBuiltInTableFunction(call)) {
      throw misplacedOrMissingCallError(call);
    }
  }

  /** Returns the error for a table function that is called where a single value is expected. */
  static NyalaException callInExpressionError(SqlExpression function) {
    return SemanticErrors.at(
        ErrorCode.TABLE_FUNCTION_PLACE,
        function.location(),
        "UDTF's are not supported outside the SELECT clause, nor nested in"
            + " expressions. Use a table function only in LATERAL VIEW or as the only item"
            + " of a SELECT list");
  }

  /**
   * Returns the error for a misplaced or missing table function. If the expression calls a built-in
   * table function, the error says that the call is not allowed in this place. Otherwise the error
   * says that LATERAL VIEW and {@code AS (a, b)} require a table function.
   */
  public static NyalaException misplacedOrMissingCallError(SqlExpression expression) {
    return isBuiltInTableFunction(expression)
        ? callInExpressionError(expression)
        : SemanticErrors.at(
            ErrorCode.SEMANTIC_ERROR,
            expression.location(),
            "AS clause has an invalid number of aliases. LATERAL VIEW and a list of"
                + " aliases such as AS (a, b) need a table function, for example explode()");
  }

  /**
   * Returns whether an expression calls a table function. A user-defined function is a table
   * function if its class extends Hive's GenericUDTF.
   */
  private boolean isTableFunction(SqlExpression expression) {
    if (!(expression instanceof SqlExpression.Call call)
        || new MacroExpander(analysisContext).findCalledMacro(call).isPresent()) {
      return false;
    }
    UserFunctionAnalyzer functions = new UserFunctionAnalyzer(analysisContext);
    return functions.findFunction(call).isPresent()
        ? functions.findTableFunction(call).isPresent()
        : isBuiltInTableFunction(call);
  }

  /**
   * Returns whether the SELECT list consists of a table function. Throws an error if the table
   * function is followed by other items, or is combined with grouping, DISTINCT or QUALIFY.
   */
  public boolean selectsTableFunction(Query.Select select) {
    SqlExpression first =
        select.items().get(0) instanceof Query.SelectItem.Expression item
            ? item.expression()
            : select.items().get(0) instanceof Query.SelectItem.TableFunctionWithAliases columns
                ? columns.expression()
                : null;
    if (first == null || !isTableFunction(first)) {
      return false;
    }
    if (select.items().size() > 1) {
      throw SemanticErrors.at(
          ErrorCode.SEMANTIC_ERROR,
          first.location(),
          "Only a single expression in the SELECT clause is supported with UDTF's. To"
              + " select other columns together with a table function, use LATERAL VIEW");
    }
    boolean grouped = !select.groupBy().isEmpty() || select.having().isPresent();
    if (grouped || select.distinct() || select.qualify().isPresent()) {
      throw SemanticErrors.at(
          ErrorCode.TABLE_FUNCTION_GROUPED,
          first.location(),
          (grouped ? "GROUP BY" : select.distinct() ? "DISTINCT" : "QUALIFY")
              + " is not supported with a UDTF in the SELECT clause. Move the UDTF to a subquery in"
              + " the FROM clause");
    }
    return true;
  }

  /**
   * Analyses a SELECT list whose only item is a table function, and returns the function's rows.
   */
  public AnalyzedQuery analyzeSelectList(Query.Select select, Scope input) {
    Query.SelectItem item = select.items().get(0);
    List<Identifier> aliases =
        item instanceof Query.SelectItem.TableFunctionWithAliases columns
            ? columns.aliases()
            : ((Query.SelectItem.Expression) item).alias().stream().toList();
    SqlExpression function =
        item instanceof Query.SelectItem.TableFunctionWithAliases columns
            ? columns.expression()
            : ((Query.SelectItem.Expression) item).expression();
    return buildRows(input, (SqlExpression.Call) function, false, "", aliases, List.of());
  }

  /**
   * Analyses a LATERAL VIEW. The result has the input's columns, followed by the function's
   * columns.
   */
  public AnalyzedQuery analyzeLateralView(AnalyzedQuery input, Query.Relation.LateralView view) {
    if (!(view.function() instanceof SqlExpression.Call call) || !isTableFunction(call)) {
      throw misplacedOrMissingCallError(new SqlExpression.NullLiteral(view.alias().location()));
    }
    Scope scope = new Scope(input.rel(), input.fields(), enclosingQueryScope);
    return buildRows(
        scope, call, view.outer(), view.alias().name(), view.columns(), input.fields());
  }

  /**
   * Builds the relational tree that produces the rows of a table function.
   *
   * @param isOuter whether the call is in a LATERAL VIEW OUTER
   * @param alias the table alias of the LATERAL VIEW; empty for a call in a SELECT list
   * @param columnAliases the column aliases; empty if the query gives none
   * @param keptFields fields of the input to keep; they come before the function's columns
   */
  private AnalyzedQuery buildRows(
      Scope input,
      SqlExpression.Call call,
      boolean isOuter,
      String alias,
      List<Identifier> columnAliases,
      List<Field> keptFields) {
    ExpressionAnalyzer analyzer = new ExpressionAnalyzer(analysisContext, input);
    List<RexNode> values = analyzer.analyze(call.arguments());
    UserFunctionAnalyzer functions = new UserFunctionAnalyzer(analysisContext);
    TableFunctionPlan functionPlan =
        functions
            .findTableFunction(call)
            .map(function -> functions.planTableFunction(function, call, values))
            .orElseGet(() -> TableFunctionPlan.of(call, values, analyzer.callBuilder()));
    analyzer.markColumnsAffectResult();
    int width = keptFields.isEmpty() ? 0 : input.rel().getRowType().getFieldCount();
    List<RexNode> row = Projection.firstFields(input.rel(), width);
    row.addAll(functionPlan.inputExpressions());
    RelNode rel = Projection.of(input.rel(), row, input.correlationVariables());
    if (functionPlan.isUnnested()) {
      rel = Unnest.create(rel, width, isOuter, functionPlan.addsPosition());
    }
    List<RexNode> functionInputs = new ArrayList<>();
    for (int i = width; i < rel.getRowType().getFieldCount(); i++) {
      functionInputs.add(RexInputRef.of(i, rel.getRowType()));
    }
    List<RexNode> functionColumns =
        functionPlan.buildOutputColumns(functionInputs, analyzer.callBuilder());
    requireAliasCount(columnAliases, functionColumns.size(), call.location());
    List<RexNode> output = Projection.firstFields(rel, width);
    output.addAll(functionColumns);
    List<Field> fields = new ArrayList<>(keptFields);
    for (int i = 0; i < functionColumns.size(); i++) {
      String name =
          columnAliases.isEmpty()
              ? functionPlan.defaultColumnNames().get(i)
              : columnAliases.get(i).name();
      DataType type = RelTypes.toDataType(functionColumns.get(i).getType());
      Set<ColumnUse> uses = Set.copyOf(analyzer.readTableColumns());
      fields.add(new Field(alias, Optional.empty(), name, type, width + i, null, uses));
    }
    return new AnalyzedQuery(Projection.of(rel, output), fields);
  }

  private static void requireAliasCount(
      List<Identifier> columnAliases, int columns, Location location) {
    if (!columnAliases.isEmpty() && columnAliases.size() != columns) {
      throw SemanticErrors.at(
          ErrorCode.TABLE_FUNCTION_ALIASES,
          location,
          "The number of aliases supplied in the AS clause does not match the number of columns"
              + " output by the UDTF expected "
              + columns
              + " aliases but got "
              + columnAliases.size()
              + ". Give one alias for each column of the table function");
    }
  }
}
