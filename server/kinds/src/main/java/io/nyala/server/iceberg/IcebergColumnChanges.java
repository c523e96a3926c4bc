package io.nyala.server.iceberg;

import static io.nyala.server.ddl.table.TableClauses.findColumn;

import io.nyala.planner.parser.AlterStatement.AddColumns;
import io.nyala.planner.parser.AlterStatement.ChangeColumn;
import io.nyala.planner.parser.AlterStatement.ReplaceColumns;
import io.nyala.planner.parser.DefinitionStatement.ColumnDefinition;
import io.nyala.planner.parser.Identifier;
import io.nyala.server.ddl.alter.ColumnChanges;
import io.nyala.server.ddl.table.PolicyPreservation;
import io.nyala.server.ddl.table.TableClauses;
import io.nyala.server.ddl.task.DdlErrors;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.StatementContext;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TableTags;
import io.nyala.spi.security.SecurableObject.ColumnObject;
import io.nyala.spi.security.TagPolicies;
import io.nyala.storage.iceberg.DefinitionEdits.ColumnChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Compiles ADD COLUMNS, REPLACE COLUMNS and CHANGE COLUMN for Iceberg tables. Iceberg matches the
 * columns of data files by field id, so a column keeps its values when it is renamed or moved. The
 * CASCADE clause is accepted but has no effect.
 */
final class IcebergColumnChanges {
  private final IcebergChangeCompiler changeCompiler;

  IcebergColumnChanges(IcebergChangeCompiler changeCompiler) {
    this.changeCompiler = changeCompiler;
  }

  CompiledStatement compileAddColumns(
      StatementContext context, TableSnapshot table, AddColumns add) {
    List<Column> columns = ColumnChanges.appendColumns(table, table.columns(), add.columns());
    List<Column> addedColumns = columns.subList(table.columns().size(), columns.size());
    return changeCompiler.compile(
        context, table, edit -> edit.definitionEdits().addColumns(table.columns(), addedColumns));
  }

  /**
   * Compiles REPLACE COLUMNS. On an Iceberg table, this statement can only drop columns: it drops
   * those that it does not list. As in Hive, any other change to the columns is rejected.
   */
  CompiledStatement compileReplaceColumns(
      StatementContext context, TableSnapshot table, ReplaceColumns replace) {
    List<ColumnDefinition> remainingColumns = replace.columns();
    List<String> droppedNames = new ArrayList<>();
    int matchedCount = 0;
    for (Column column : table.columns()) {
      if (matchedCount < remainingColumns.size()
          && isUnchanged(column, remainingColumns.get(matchedCount))) {
        matchedCount++;
      } else {
        droppedNames.add(column.name());
      }
    }
    if (matchedCount < remainingColumns.size() || droppedNames.isEmpty()) {
      throw DdlErrors.failed(
          "REPLACE COLUMNS can only drop columns of the Iceberg table "
              + table.name()
              + ". List the remaining columns unchanged and in their current order, or use ADD"
              + " COLUMNS or"
              + " CHANGE COLUMN");
    }
    droppedNames.forEach(new PolicyPreservation(context, table)::checkColumnRemoval);
    return changeCompiler.compile(
        context, table, edit -> edit.definitionEdits().dropColumns(table.columns(), droppedNames));
  }

  private static boolean isUnchanged(Column column, ColumnDefinition definition) {
    return column.name().equals(definition.name().name())
        && column.type().equals(definition.type())
        && definition.comment().map(column.comment()::equals).orElse(true);
  }

  CompiledStatement compileChangeColumn(
      StatementContext context, TableSnapshot table, ChangeColumn change) {
    if (change.constraint().isPresent()) {
      throw table.unsupported("A constraint");
    }
    String oldName = change.column().name();
    String newName = change.definition().name().name();
    Column oldColumn =
        findColumn(table.columns(), oldName)
            .orElseThrow(() -> ColumnChanges.unknownColumnError(oldName));
    if (!newName.equals(oldName) && findColumn(table.columns(), newName).isPresent()) {
      throw ColumnChanges.duplicateColumnError(newName);
    }
    TagPolicies policies = context.accessControl().tagPolicies();
    Set<String> tags =
        policies.missingTags(
            policies.tagsOfColumn(table, oldName),
            new ColumnObject(table.name().database(), table.name().table(), newName),
            new TableTags(table.parameters()));
    new PolicyPreservation(context, table)
        .checkColumnChange(
            oldColumn, TableClauses.toColumn(change.definition()), Map.of(newName, tags));
    ColumnChange columnChange =
        new ColumnChange(
            oldName,
            new Column(
                newName,
                change.definition().type(),
                change.definition().comment().orElse(oldColumn.comment())),
            change.movesToFirst(),
            change.afterColumn().map(Identifier::name),
            tags.isEmpty() ? Map.of() : Map.of(newName, tags));
    return changeCompiler.compile(
        context, table, edit -> edit.definitionEdits().changeColumn(table.columns(), columnChange));
  }
}
