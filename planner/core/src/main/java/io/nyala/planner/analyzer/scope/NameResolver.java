package io.nyala.planner.analyzer.scope;

import io.nyala.planner.authorization.AccessTracker;
import io.nyala.planner.authorization.ColumnUse;
import io.nyala.planner.authorization.TableUse;
import io.nyala.planner.parser.Location;
import io.nyala.planner.parser.SqlExpression.ColumnName;
import io.nyala.spi.catalog.VirtualColumn;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.type.TypeKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Resolves column names to fields, searching the innermost query block first. */
public final class NameResolver {
  /** Impala's names of the virtual columns of Iceberg tables. */
  private static final Map<String, String> VIRTUAL_COLUMNS_OF_IMPALA =
      Map.of(
          "file__position", VirtualColumn.ROW__POSITION.column().name(),
          "_row_id", VirtualColumn.ROW__LINEAGE__ID.column().name(),
          "_last_updated_sequence_number",
              VirtualColumn.LAST__UPDATED__SEQUENCE__NUMBER.column().name());

  private final AccessTracker accessTracker;

  public NameResolver(AccessTracker accessTracker) {
    this.accessTracker = accessTracker;
  }

  /** A field, with the scope of the query block that it belongs to. */
  public record ResolvedColumn(Field field, Scope scope) {}

  /**
   * Returns the field that a name refers to, and records the reference.
   *
   * @throws NyalaException INVALID_COLUMN or INVALID_COLUMN_REFERENCE if there is no such column,
   *     SEMANTIC_ERROR if several fields have the name, ACCESS_DENIED if the user is not permitted
   *     to learn whether the column exists, NOT_SUPPORTED if Nyala cannot read the column's type
   */
  public ResolvedColumn resolve(ColumnName name, Scope scope) {
    ResolvedColumn resolved = find(name, scope);
    if (resolved == null) {
      throw columnNotFoundError(name, scope);
    }
    Field field = resolved.field();
    field.markReferenced();
    if (field.type().kind() == TypeKind.UNSUPPORTED) {
      throw SemanticErrors.notSupported(
          name.location(),
          "column '"
              + field.name()
              + "' of type "
              + field.type().hiveName()
              + ". Remove this column from the query");
    }
    if (field.position() < 0) {
      throw SemanticErrors.withoutLocation(
          ErrorCode.INTERNAL_ERROR,
          "Column "
              + field.name()
              + " is missing from the table scan, because the first analysis pass did not record"
              + " the reference to it");
    }
    return resolved;
  }

  /**
   * Returns the field that a name refers to, or null if neither this query block nor an enclosing
   * block has such a field. Unlike {@link #resolve}, this method does not record the reference.
   */
  public @Nullable ResolvedColumn find(ColumnName name, Scope scope) {
    for (Scope current = scope; current != null; current = current.outerScope()) {
      List<Field> matches = matchingFields(name, current);
      if (matches.size() > 1) {
        throw SemanticErrors.at(
            ErrorCode.SEMANTIC_ERROR,
            name.location(),
            "Column "
                + name.lastPart()
                + " Found in more than One Tables/Subqueries. Qualify the name with a table alias,"
                + " or give the columns different aliases");
      }
      if (matches.size() == 1) {
        return new ResolvedColumn(matches.get(0), current);
      }
    }
    return null;
  }

  /** Returns whether several fields of one query block have a name. */
  public static boolean isAmbiguous(ColumnName name, Scope scope) {
    return matchingFields(name, scope).size() > 1;
  }

  private static List<Field> matchingFields(ColumnName name, Scope scope) {
    List<String> parts = name.parts();
    List<Field> matches = new ArrayList<>();
    for (Field field : fieldsNamed(parts.get(Math.min(parts.size(), 3) - 1), scope)) {
      boolean isMatch =
          switch (parts.size()) {
            case 1 -> field.visibility() != Field.Visibility.QUALIFIED_ONLY;
            case 2 -> field.qualifier().equals(parts.get(0));
            default ->
                field.database().isPresent()
                    && field.database().get().equals(parts.get(0))
                    && field.qualifier().equals(parts.get(1));
          };
      if (isMatch) {
        matches.add(field);
      }
    }
    return matches;
  }

  private static List<Field> fieldsNamed(String name, Scope scope) {
    List<Field> fields = scope.fields(name);
    String virtualColumn = fields.isEmpty() ? VIRTUAL_COLUMNS_OF_IMPALA.get(name) : null;
    return virtualColumn == null
        ? fields
        : scope.fields(virtualColumn).stream()
            .filter(field -> field.visibility() == Field.Visibility.BY_NAME_ONLY)
            .toList();
  }

  private NyalaException columnNotFoundError(ColumnName name, Scope scope) {
    List<String> parts = name.parts();
    if (parts.size() == 1) {
      requireColumnNameVisible(scope.fields(), name.lastPart());
      return SemanticErrors.at(
          ErrorCode.INVALID_COLUMN,
          name.location(),
          "Invalid table alias or column reference '"
              + name.lastPart()
              + "': (possible column names are: "
              + String.join(", ", columnNamesVisibleToUser(scope.fields()))
              + ")"
              + SemanticErrors.didYouMeanSuffix(name.lastPart(), columnNamesVisibleToUser(scope)));
    }
    String qualifier = parts.get(parts.size() - 2);
    for (Scope current = scope; current != null; current = current.outerScope()) {
      List<Field> relation =
          current.fields().stream().filter(field -> field.qualifier().equals(qualifier)).toList();
      if (!relation.isEmpty()) {
        requireColumnNameVisible(relation, name.lastPart());
        return SemanticErrors.at(
            ErrorCode.INVALID_COLUMN_REFERENCE,
            lastPartLocation(name),
            "Invalid column reference '"
                + name.lastPart()
                + "'"
                + SemanticErrors.didYouMeanSuffix(
                    name.lastPart(), columnNamesVisibleToUser(relation)));
      }
    }
    return SemanticErrors.at(
        ErrorCode.INVALID_COLUMN,
        name.location(),
        "Invalid table alias or column reference '"
            + parts.get(0)
            + "': (possible column names are: "
            + String.join(", ", columnNamesVisibleToUser(scope.fields()))
            + ")"
            + SemanticErrors.didYouMeanSuffix(qualifier, tableAliases(scope)));
  }

  private static Location lastPartLocation(ColumnName name) {
    Location location = name.location();
    int offset = location.end() - location.start() - name.lastPart().length();
    return location.start() < 0 || offset < 0
        ? location
        : new Location(
            location.line(), location.column() + offset, location.start() + offset, location.end());
  }

  /**
   * Checks that the user is permitted to learn whether {@code column} exists in the source tables
   * of {@code fields}. Otherwise throws an "access denied" error.
   */
  private void requireColumnNameVisible(List<Field> fields, String column) {
    List<TableUse> tables = new ArrayList<>();
    for (Field field : fields) {
      field.tableUse().filter(table -> !tables.contains(table)).ifPresent(tables::add);
    }
    tables.forEach(table -> accessTracker.requireVisibleColumn(table, column));
  }

  private List<String> columnNamesVisibleToUser(List<Field> fields) {
    List<String> names = new ArrayList<>();
    for (Field field : fields) {
      ColumnUse reference = field.tableColumn();
      boolean visible =
          reference == null
              || accessTracker.isColumnVisible(reference.tableUse(), reference.column());
      if (field.isIncludedInStar() && visible) {
        names.add(field.name());
      }
    }
    return names;
  }

  /**
   * Returns the column names to suggest for an unknown unqualified name. These are the names that
   * the user may see, in this query block and in the enclosing blocks.
   */
  private List<String> columnNamesVisibleToUser(Scope scope) {
    List<String> names = new ArrayList<>();
    for (Scope current = scope; current != null; current = current.outerScope()) {
      names.addAll(columnNamesVisibleToUser(current.fields()));
    }
    return names;
  }

  private static List<String> tableAliases(Scope scope) {
    List<String> names = new ArrayList<>();
    for (Scope current = scope; current != null; current = current.outerScope()) {
      current.fields().stream()
          .map(Field::qualifier)
          .filter(alias -> !alias.isEmpty())
          .forEach(names::add);
    }
    return names;
  }

  /** Returns whether a query block or an enclosing one has a column whose name the user may see. */
  public boolean isVisibleColumn(String name, Scope scope) {
    for (Scope current = scope; current != null; current = current.outerScope()) {
      if (!columnNamesVisibleToUser(current.fields(name)).isEmpty()) {
        return true;
      }
    }
    return false;
  }
}
