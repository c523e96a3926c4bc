package io.nyala.planner.analyzer;

import io.nyala.planner.analyzer.scope.SemanticErrors;
import io.nyala.planner.parser.Identifier;
import io.nyala.planner.parser.RowChange;
import io.nyala.planner.parser.RowChange.MatchedClause;
import io.nyala.planner.parser.RowChange.NotMatchedClause;
import io.nyala.planner.parser.SqlExpression;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.TableCapability;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.VirtualColumn;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.type.TypeKind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Checks which tables and columns UPDATE, DELETE and MERGE can change. Each error has the code and
 * the first sentence of the corresponding error in Hive 4.0.1 (see Hive's class ErrorMsg).
 */
final class RowChangeRules {
  private RowChangeRules() {}

  /** Checks that the rows of a table can be changed, and that all its columns can be written. */
  static void requireUpdatable(TableSnapshot table, RowChange change) {
    if (table.isView() || table.isMaterializedView()) {
      throw SemanticErrors.withoutLocation(
          ErrorCode.UPDATE_OF_VIEW, "You cannot update or delete records in a view");
    }
    if (!table.has(TableCapability.ROW_CHANGES)) {
      throw noRowChangesError(table, change);
    }
    for (Column column : table.allColumns()) {
      if (column.type().kind() == TypeKind.UNSUPPORTED
          || column.name().equals(VirtualColumn.ROW__ID.column().name())) {
        throw SemanticErrors.notSupported(
            change.location(),
            "UPDATE, DELETE or MERGE on the table "
                + change.target().name()
                + ", because one of its columns has an unsupported type or the reserved name"
                + " ROW__ID");
      }
    }
  }

  private static NyalaException noRowChangesError(TableSnapshot table, RowChange change) {
    if (table.has(TableCapability.FILES) && !table.has(TableCapability.HIVE_PARTITIONS)) {
      return table.unsupported("UPDATE, DELETE or MERGE"); // Hive has no error for such a format
    }
    boolean isInsertOnly = table.has(TableCapability.METASTORE_TRANSACTIONS);
    return SemanticErrors.withoutLocation(
        isInsertOnly ? ErrorCode.TABLE_INSERT_ONLY : ErrorCode.TABLE_NOT_TRANSACTIONAL,
        "Attempt to do update or delete on table "
            + change.target().name()
            + (isInsertOnly ? " that is insert-only transactional" : " that is not transactional")
            + ". Use INSERT OVERWRITE to replace its rows");
  }

  /**
   * Checks the WHEN MATCHED clauses of a MERGE: there may be at most one UPDATE and at most one
   * DELETE. If both are present, the first clause needs a condition. Otherwise the second clause
   * could never apply.
   */
  static void validateMatchedClauses(List<MatchedClause> clauses) {
    long deletes = clauses.stream().filter(MatchedClause::isDelete).count();
    if (deletes > 1) {
      throw SemanticErrors.withoutLocation(
          ErrorCode.MERGE_DELETES_TWICE,
          "MERGE statement can have at most 1 WHEN MATCHED ... DELETE clause");
    }
    if (clauses.size() - deletes > 1) {
      throw SemanticErrors.withoutLocation(
          ErrorCode.MERGE_UPDATES_TWICE,
          "MERGE statement can have at most 1 WHEN MATCHED ... UPDATE clause");
    }
    if (clauses.size() > 1 && clauses.get(0).condition().isEmpty()) {
      throw SemanticErrors.withoutLocation(
          ErrorCode.MERGE_CONDITION_MISSING,
          "MERGE statement with both UPDATE and DELETE clauses requires \"AND <boolean>\" on the"
              + " 1st WHEN MATCHED clause");
    }
  }

  /**
   * Returns the values that a SET clause assigns, by column name. As in Hive, the last assignment
   * to a column wins.
   */
  static Map<String, SqlExpression> validateAndCollectAssignments(
      TableSnapshot table, MatchedClause clause) {
    Set<String> storedColumns = columnNames(table.columns());
    Map<String, SqlExpression> values = new HashMap<>();
    for (RowChange.Assignment assignment : clause.assignments()) {
      String name = assignment.column().name();
      if (columnNames(table.partitionColumns()).contains(name)) {
        throw SemanticErrors.withoutLocation(
            ErrorCode.UPDATE_OF_PARTITION_COLUMN,
            "Updating values of partition columns is not supported. Delete the rows and insert"
                + " them with the new value of "
                + name);
      }
      if (table.buckets().filter(buckets -> buckets.columns().contains(name)).isPresent()) {
        throw SemanticErrors.withoutLocation(
            ErrorCode.UPDATE_OF_BUCKET_COLUMN,
            "Updating values of bucketing columns is not supported.  Column "
                + name
                + ". Delete the rows and insert them with the new value");
      }
      if (!storedColumns.contains(name)) {
        throw SemanticErrors.withoutLocation(
            ErrorCode.UPDATE_OF_UNKNOWN_COLUMN,
            "Target column \""
                + name
                + "\" of set clause is not found in table \""
                + table.name()
                + "\".");
      }
      values.put(name, assignment.value());
    }
    return values;
  }

  /** Returns the values that the WHEN NOT MATCHED clause of a MERGE inserts, by column name. */
  static Map<String, SqlExpression> validateAndCollectInsertValues(
      TableSnapshot table, NotMatchedClause clause) {
    List<String> columns =
        clause.columns().isEmpty()
            ? table.allColumns().stream().map(Column::name).toList()
            : clause.columns().stream().map(Identifier::name).toList();
    if (columns.size() != clause.values().size()) {
      throw SemanticErrors.at(
          ErrorCode.INSERT_COLUMN_MISMATCH,
          clause.location(),
          "Cannot insert into target table because column number/types are different '"
              + table.name().table()
              + "': the INSERT in WHEN NOT MATCHED has "
              + columns.size()
              + " columns, but "
              + clause.values().size()
              + " values."
              + " Give one value for each column.");
    }
    Set<String> columnNames = columnNames(table.allColumns());
    Map<String, SqlExpression> values = new HashMap<>();
    for (int i = 0; i < columns.size(); i++) {
      String name = columns.get(i);
      if (!columnNames.contains(name)) {
        throw SemanticErrors.at(
            ErrorCode.INVALID_COLUMN_REFERENCE,
            clause.columns().get(i).location(),
            "Invalid column reference '"
                + name
                + "'. The target table of the MERGE has no column with this name");
      }
      if (values.put(name, clause.values().get(i)) != null) {
        throw SemanticErrors.at(
            ErrorCode.DUPLICATE_COLUMN,
            clause.columns().get(i).location(),
            "Duplicate column name: " + name);
      }
    }
    return values;
  }

  private static Set<String> columnNames(List<Column> columns) {
    return columns.stream().map(Column::name).collect(Collectors.toSet());
  }
}
