package io.nyala.planner.analyzer.table;

import io.nyala.planner.analyzer.expression.CallBuilder;
import io.nyala.planner.analyzer.expression.ExpressionAnalyzer;
import io.nyala.planner.analyzer.scope.AnalysisContext;
import io.nyala.planner.analyzer.scope.Scope;
import io.nyala.planner.analyzer.scope.SemanticErrors;
import io.nyala.planner.authorization.TableUse;
import io.nyala.planner.logical.RawTableScan;
import io.nyala.planner.parser.Location;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.security.TablePolicy;
import io.nyala.spi.security.TablePolicy.Editor;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TypeKind;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A row filter or mask that is not saved yet. Unlike {@link PolicyExpressions}, it reports its
 * errors to the user, who is its author.
 *
 * @param column the masked column; empty for a row filter
 * @param location where the SQL begins in the author's statement
 */
public record PolicyDraft(
    TableSnapshot table, Optional<Column> column, String sql, Location location) {
  /** Checks the SQL as a part of the author's own statement, with the author's privileges. */
  public void checkAsStatement(AnalysisContext context) {
    List<Column> columns = table.allColumns();
    List<Integer> positions =
        IntStream.range(0, columns.size())
            .filter(i -> columns.get(i).type().kind() != TypeKind.UNSUPPORTED)
            .boxed()
            .toList();
    Scope scope =
        new Scope(
            RawTableScan.create(context.cluster(), table, positions),
            SecureScanBuilder.unmaskedFields(
                table, columns, positions, TableUse.forPolicyReads(table.name())),
            null);
    // Blanks make the lines and columns in errors refer to the author's statement.
    String padded = "\n".repeat(location.line() - 1) + " ".repeat(location.column()) + sql;
    DataType type =
        CallBuilder.typeOf(
            new ExpressionAnalyzer(context, scope)
                .analyze(context.parser().parseExpression(padded)));
    if (column.isPresent() && !scope.correlationVariables().isEmpty()) {
      throw SemanticErrors.notSupported(location, "a correlated subquery in a mask");
    }
    if (!fits(type, column.map(Column::type).orElse(DataType.BOOLEAN))) {
      throw SemanticErrors.at(ErrorCode.SEMANTIC_ERROR, location, describeMismatch(type));
    }
  }

  /**
   * Checks the SQL as readers will evaluate it.
   *
   * @param editor the user whose rights the subqueries have
   */
  public void checkAsPolicy(AnalysisContext context, Editor editor) {
    String part = column.map(Column::name).orElse(TablePolicy.ROW_FILTER_KEY);
    checkAsStatement(context.forPolicy(table.name(), "draft", part, editor));
  }

  /** Accepts the conversions that keep the meaning of a value. Others would return NULL. */
  private static boolean fits(DataType actual, DataType wanted) {
    if (actual.kind() == TypeKind.VOID || actual.isNested() || wanted.isNested()) {
      return actual.kind() == TypeKind.VOID;
    }
    return wanted.isCharacter()
        || actual.kind() == wanted.kind()
        || (actual.isNumeric() && wanted.isNumeric())
        || (isDateOrTime(actual) && isDateOrTime(wanted));
  }

  private static boolean isDateOrTime(DataType type) {
    return type.kind() == TypeKind.DATE || type.kind().name().startsWith("TIMESTAMP");
  }

  private String describeMismatch(DataType actual) {
    return column
        .map(
            masked ->
                "The mask has type %s, but the column %s has type %s. Use MASK_NULL%s"
                    .formatted(
                        actual.hiveName(),
                        masked.name(),
                        masked.type().hiveName(),
                        masked.type().isNested() ? "" : ", or an expression of the column's type"))
        .orElse("A row filter must be boolean, but this expression has type " + actual.hiveName());
  }
}
