package io.nyala.planner.analyzer;

import io.nyala.planner.analyzer.expression.CallBuilder;
import io.nyala.planner.analyzer.expression.ExpressionAnalyzer;
import io.nyala.planner.analyzer.scope.AnalysisContext;
import io.nyala.planner.analyzer.scope.Field;
import io.nyala.planner.analyzer.scope.Scope;
import io.nyala.planner.analyzer.scope.SemanticErrors;
import io.nyala.planner.logical.Projection;
import io.nyala.planner.logical.UserSqlFunction;
import io.nyala.planner.parser.DefinitionStatement.ConstraintKind;
import io.nyala.planner.parser.DefinitionStatement.TableConstraint;
import io.nyala.planner.parser.Location;
import io.nyala.planner.parser.SqlExpression;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.InsertRules;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TypeKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.logical.LogicalValues;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;

/**
 * Applies the constraints DEFAULT, CHECK and NOT NULL: validates their definitions, fills in
 * default values, and adds run-time checks to the plan of an INSERT.
 */
final class ConstraintAnalyzer {
  private static final int MAX_EXPRESSION_LENGTH = 255;

  private final AnalysisContext analysisContext;

  ConstraintAnalyzer(AnalysisContext analysisContext) {
    this.analysisContext = analysisContext.inHiveDialect();
  }

  /**
   * Checks the expressions of constraints that are about to be declared.
   *
   * @throws NyalaException INVALID_CONSTRAINT if an expression is too long or invalid
   */
  void validate(List<Column> columns, List<TableConstraint> constraints) {
    for (TableConstraint constraint : constraints) {
      String text = constraint.expression().orElse("");
      if (text.length() > MAX_EXPRESSION_LENGTH) {
        throw invalidConstraintError(
            "Constraint expression "
                + text
                + " is longer than "
                + MAX_EXPRESSION_LENGTH
                + " characters");
      }
      if (constraint.kind() == ConstraintKind.DEFAULT) {
        columns.stream()
            .filter(column -> column.name().equals(constraint.columns().get(0).name()))
            .forEach(column -> validateDefault(text, column));
      } else if (constraint.kind() == ConstraintKind.CHECK) {
        validateCheck(text, columns);
      }
    }
  }

  private void validateDefault(String text, Column column) {
    DataType type = CallBuilder.typeOf(analyzeDefault(text, singleRowInput()));
    if (!type.equals(column.type())) {
      throw invalidConstraintError(
          "Invalid type: "
              + (type.kind() == TypeKind.VOID ? "void" : type.hiveName())
              + " for default value: "
              + text
              + ". Please make sure that the type is compatible with column type: "
              + column.type().hiveName()
              + ". The two types must be equal, so add a CAST to the default value");
    }
  }

  private void validateCheck(String text, List<Column> columns) {
    String errorPrefix =
        "Invalid CHECK constraint expression: " + text + ". Invalid Constraint syntax ";
    List<RexNode> nulls = new ArrayList<>();
    columns.forEach(column -> nulls.add(analysisContext.rexBuilder().literal(null, column.type())));
    RelNode row = Projection.of(singleRowInput(), nulls);
    RexNode condition;
    try {
      condition =
          createExpressionAnalyzer(row, columns)
              .analyze(analysisContext.parser().parseExpression(text));
    } catch (NyalaException e) {
      NyalaException error =
          invalidConstraintError(
              errorPrefix
                  + "Invalid type for CHECK constraint: "
                  + text
                  + ". The expression cannot be compiled. Check its column names, functions and"
                  + " types");
      error.addSuppressed(e);
      throw error;
    }
    requireNoSubqueryOrUdf(condition, "Check Constraints", text);
    DataType type = CallBuilder.typeOf(condition);
    if (type.kind() != TypeKind.BOOLEAN) {
      throw invalidConstraintError(
          errorPrefix
              + "Only boolean type is supported for CHECK constraint: "
              + text
              + ". Found: "
              + type.hiveName());
    }
  }

  private RelNode singleRowInput() {
    return LogicalValues.createOneRow(analysisContext.cluster());
  }

  private ExpressionAnalyzer createExpressionAnalyzer(RelNode rows, List<Column> columns) {
    List<Field> fields = new ArrayList<>();
    for (int i = 0; i < columns.size(); i++) {
      Column column = columns.get(i);
      fields.add(new Field("", Optional.empty(), column.name(), column.type(), i, null, Set.of()));
    }
    return new ExpressionAnalyzer(analysisContext, new Scope(rows, fields, null))
        .withFixedBuiltIns();
  }

  private static NyalaException invalidConstraintError(String problem) {
    return SemanticErrors.withoutLocation(
        ErrorCode.INVALID_CONSTRAINT, "Invalid Constraint syntax " + problem);
  }

  /**
   * Returns the value expression for a column that is missing from an INSERT: the column's DEFAULT,
   * or NULL if it has none. The expression will be evaluated for each of {@code rows}.
   */
  RexNode buildDefaultValue(Column column, InsertRules rules, RelNode rows) {
    String text = rules.defaults().get(column.name());
    return text == null
        ? analysisContext.rexBuilder().literal(null, column.type())
        : new CallBuilder(analysisContext).convert(analyzeDefault(text, rows), column.type());
  }

  /**
   * Returns a column's DEFAULT as an expression that can be used in VALUES.
   *
   * @throws NyalaException INVALID_CONSTRAINT if the DEFAULT contains a subquery or calls a
   *     user-defined function
   */
  SqlExpression parseDefaultExpression(String text) {
    analyzeDefault(text, singleRowInput());
    return analysisContext.parser().parseExpression(text);
  }

  private RexNode analyzeDefault(String text, RelNode rows) {
    RexNode value =
        createExpressionAnalyzer(rows, List.of())
            .analyze(analysisContext.parser().parseExpression(text));
    requireNoSubqueryOrUdf(value, "Default Constraints", text);
    return value;
  }

  /**
   * Checks that a constraint has no subqueries and calls no user-defined functions.
   *
   * <p>One user declares a constraint, but the constraint is evaluated in the session of every user
   * who inserts. A subquery would read tables with the inserting user's privileges. The name of a
   * user-defined function could refer to a different function in the inserting user's session.
   *
   * <p>Other programs can store constraints in the metastore without this validation. The
   * validation is therefore repeated at every INSERT.
   */
  private static void requireNoSubqueryOrUdf(
      RexNode expression, String constraintKind, String text) {
    if (RexUtil.SubQueryFinder.find(expression) != null) {
      throw invalidConstraintError(
          "expression: " + text + ". Subqueries are not allowed in " + constraintKind);
    }
    if (UserSqlFunction.isCalledIn(expression)) {
      throw invalidConstraintError(
          "expression: " + text + ". User-defined functions are not allowed in " + constraintKind);
    }
  }

  /**
   * Adds a projection that raises an error for each row that violates a constraint. The check is
   * embedded in the expression of the first column, so it is evaluated only when a row's values are
   * computed for writing. Checking in a Filter node would not be safe: the optimizer could push
   * that filter below a WHERE or a join. The filter would then raise errors for rows that are never
   * inserted.
   *
   * <pre>
   * rows(a, b)  →  Project(IF(enforce_constraint(a IS NOT NULL AND b &gt; 0), a, NULL), b)
   * </pre>
   *
   * @param columns the columns of {@code rows}, in order
   */
  RelNode addConstraintChecks(RelNode rows, List<Column> columns, InsertRules rules) {
    return addConstraintChecks(rows, columns, rules, 0, List.of());
  }

  /**
   * Like {@link #addConstraintChecks(RelNode, List, InsertRules)}, for rows that have extra columns
   * after the table's columns.
   *
   * @param columns the table's columns, which come first in {@code rows}
   * @param wrappedColumnIndex position in {@code rows} of the column whose expression is wrapped in
   *     the constraint check
   * @param exemptions conditions on a row; if any of them is true, the constraints do not apply to
   *     the row
   */
  RelNode addConstraintChecks(
      RelNode rows,
      List<Column> columns,
      InsertRules rules,
      int wrappedColumnIndex,
      List<RexNode> exemptions) {
    if (rules.notNullColumns().isEmpty() && rules.checks().isEmpty()) {
      return rows;
    }
    ExpressionAnalyzer analyzer = createExpressionAnalyzer(rows, columns);
    List<RexNode> row =
        new ArrayList<>(analysisContext.rexBuilder().identityProjects(rows.getRowType()));
    List<RexNode> conditions = new ArrayList<>();
    for (int i = 0; i < columns.size(); i++) {
      if (rules.notNullColumns().contains(columns.get(i).name())) {
        conditions.add(
            analysisContext.rexBuilder().makeCall(SqlStdOperatorTable.IS_NOT_NULL, row.get(i)));
      }
    }
    for (String check : rules.checks()) {
      RexNode condition =
          analyzer.analyzeCondition(analysisContext.parser().parseExpression(check));
      requireNoSubqueryOrUdf(condition, "Check Constraints", check);
      conditions.add(condition);
    }
    CallBuilder calls = analyzer.callBuilder();
    List<RexNode> alternatives = new ArrayList<>(exemptions);
    alternatives.add(calls.andOr(true, conditions));
    RexNode enforced =
        calls.call("enforce_constraint", List.of(calls.andOr(false, alternatives)), Location.NONE);
    DataType type = CallBuilder.typeOf(row.get(wrappedColumnIndex));
    RexNode checked =
        calls.call(
            "if",
            List.of(
                enforced,
                row.get(wrappedColumnIndex),
                analysisContext.rexBuilder().literal(null, type)),
            Location.NONE);
    row.set(wrappedColumnIndex, calls.convert(checked, type));
    return Projection.of(rows, row);
  }
}
