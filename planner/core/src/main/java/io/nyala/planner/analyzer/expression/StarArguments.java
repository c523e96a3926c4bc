package io.nyala.planner.analyzer.expression;

import io.nyala.planner.analyzer.scope.AnalysisContext;
import io.nyala.planner.analyzer.scope.Field;
import io.nyala.planner.analyzer.scope.Scope;
import io.nyala.planner.analyzer.scope.SemanticErrors;
import io.nyala.planner.parser.Location;
import io.nyala.planner.parser.SqlExpression;
import io.nyala.planner.parser.SqlExpression.ColumnName;
import io.nyala.spi.catalog.Identifiers;
import io.nyala.spi.error.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Expands a star among the arguments of a call, as in {@code concat_ws(',', t.*)}. */
final class StarArguments {
  private StarArguments() {}

  /** Returns the arguments with columns in place of each star. */
  static List<SqlExpression> expand(
      List<SqlExpression> arguments, Scope scope, AnalysisContext context) {
    if (arguments.stream().noneMatch(SqlExpression.Star.class::isInstance)) {
      return arguments;
    }
    List<SqlExpression> expanded = new ArrayList<>();
    for (SqlExpression argument : arguments) {
      if (argument instanceof SqlExpression.Star star) {
        List<ColumnName> columns = columns(scope, star.table());
        if (columns.isEmpty()) {
          throw SemanticErrors.at(
              ErrorCode.INVALID_COLUMN,
              star.location(),
              "The star stands for no column. Name a table or alias of the FROM clause");
        }
        context.replaceInViewText(star.location(), quote(columns));
        expanded.addAll(columns);
      } else {
        expanded.add(argument);
      }
    }
    return expanded;
  }

  /** Returns the columns of one table, or of all tables. */
  static List<ColumnName> columns(Scope scope, Optional<String> table) {
    List<ColumnName> columns = new ArrayList<>();
    for (Field field : scope.fields()) {
      boolean isSelected =
          table.isEmpty()
              ? field.isIncludedInStar()
              : field.visibility() != Field.Visibility.BY_NAME_ONLY
                  && field.qualifier().equals(table.get());
      if (isSelected) {
        field.markReferenced();
        columns.add(
            new ColumnName(
                Location.NONE,
                field.qualifier().isEmpty()
                    ? List.of(field.name())
                    : List.of(field.qualifier(), field.name())));
      }
    }
    return columns;
  }

  /** Returns the columns as a list for the stored text of a view. */
  static String quote(List<ColumnName> columns) {
    List<String> names = new ArrayList<>();
    for (ColumnName column : columns) {
      names.add(String.join(".", column.parts().stream().map(Identifiers::quoteName).toList()));
    }
    return String.join(", ", names);
  }
}
