package io.nyala.planner.analyzer.query;

import io.nyala.planner.analyzer.expression.CallBuilder;
import io.nyala.planner.analyzer.expression.ExpressionAnalyzer;
import io.nyala.planner.analyzer.scope.AnalysisContext;
import io.nyala.planner.analyzer.scope.Field;
import io.nyala.planner.analyzer.scope.NameResolver;
import io.nyala.planner.analyzer.scope.Scope;
import io.nyala.planner.analyzer.scope.SemanticErrors;
import io.nyala.planner.parser.Location;
import io.nyala.planner.parser.QualifiedName;
import io.nyala.planner.parser.Query.SelectItem;
import io.nyala.planner.parser.SqlExpression.ColumnName;
import io.nyala.spi.catalog.Identifiers;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.SqlDialect;
import io.nyala.spi.type.DataType;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** Decides which columns or fields a star in the SELECT list stands for. */
final class StarExpansion {
  private static final String EXPAND_COMPLEX_TYPES = "expand_complex_types";

  private final AnalysisContext context;
  private final Scope scope;

  StarExpansion(AnalysisContext context, Scope scope) {
    this.context = context;
    this.scope = scope;
  }

  boolean selects(SelectItem.AllColumns star, Field field) {
    return isOfNamedTable(star, field) && !omits(field.type());
  }

  private static boolean isOfNamedTable(SelectItem.AllColumns star, Field field) {
    if (star.qualifier().isEmpty()) {
      return field.isIncludedInStar();
    }
    QualifiedName name = star.qualifier().get();
    return field.visibility() != Field.Visibility.BY_NAME_ONLY
        && field.qualifier().equals(name.table())
        && (name.database().isEmpty() || name.database().equals(field.database()));
  }

  /** Impala's star leaves out arrays, maps and structs, unless a query option asks for them. */
  private boolean omits(DataType type) {
    return type.isNested()
        && context.dialect() == SqlDialect.IMPALA
        && !context.sqlSemanticsSetting(EXPAND_COMPLEX_TYPES, "false").matches("(?i)true|1");
  }

  NyalaException noColumnsError(SelectItem.AllColumns star) {
    String problem =
        scope.fields().stream().anyMatch(field -> isOfNamedTable(star, field))
            ? "The star stands for no column, because it omits arrays, maps and structs in the dialect impala. Name the columns, or SET "
                + EXPAND_COMPLEX_TYPES
                + "=true"
            : star.qualifier()
                .map(
                    name ->
                        "Invalid table alias '"
                            + name
                            + "'. No table in the FROM clause has this name or alias")
                .orElse("Cannot expand '*' without a FROM clause");
    return SemanticErrors.at(ErrorCode.INVALID_COLUMN, star.location(), problem);
  }

  /** Replaces each item {@code struct.*} by the fields of the struct. */
  List<SelectItem> expandStructs(List<SelectItem> items) {
    List<SelectItem> expanded = new ArrayList<>();
    for (SelectItem item : items) {
      List<List<String>> paths =
          item instanceof SelectItem.AllColumns star ? fieldPaths(star) : List.of();
      if (paths.isEmpty()) {
        expanded.add(item);
        continue;
      }
      for (List<String> path : paths) {
        expanded.add(
            new SelectItem.Expression(new ColumnName(Location.NONE, path), Optional.empty()));
      }
      context.replaceInViewText(
          ((SelectItem.AllColumns) item).location(),
          paths.stream().map(StarExpansion::quote).collect(Collectors.joining(", ")));
    }
    return expanded;
  }

  private static String quote(List<String> path) {
    return path.stream().map(Identifiers::quoteName).collect(Collectors.joining("."));
  }

  /** Returns the dotted names of the fields; empty unless the star follows the name of a struct. */
  private List<List<String>> fieldPaths(SelectItem.AllColumns star) {
    if (star.qualifier().isEmpty()
        || scope.fields().stream().anyMatch(field -> isOfNamedTable(star, field))) {
      return List.of();
    }
    List<String> parts = new ArrayList<>();
    star.qualifier().get().database().ifPresent(parts::add);
    parts.add(star.qualifier().get().table());
    ColumnName name = new ColumnName(Location.NONE, parts);
    NameResolver names = new NameResolver(context.accessTracker());
    if ((names.find(name, scope) == null && names.find(name.prefix(1), scope) == null)
        || !(CallBuilder.typeOf(new ExpressionAnalyzer(context, scope).analyze(name))
            instanceof DataType.StructType struct)) {
      return List.of();
    }
    List<List<String>> paths = new ArrayList<>();
    for (DataType.StructType.Field field : struct.fields()) {
      if (!omits(field.type())) {
        List<String> path = new ArrayList<>(parts);
        path.add(field.name().toLowerCase(Locale.ROOT));
        paths.add(path);
      }
    }
    return paths;
  }
}
