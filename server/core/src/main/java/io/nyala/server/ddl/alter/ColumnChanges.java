package io.nyala.server.ddl.alter;

import io.nyala.planner.parser.AlterStatement.AddColumns;
import io.nyala.planner.parser.AlterStatement.ChangeColumn;
import io.nyala.planner.parser.AlterStatement.ReplaceColumns;
import io.nyala.planner.parser.AlterStatement.UpdateColumns;
import io.nyala.planner.parser.DefinitionStatement.ColumnDefinition;
import io.nyala.planner.parser.DefinitionStatement.TableConstraint;
import io.nyala.planner.parser.Statement.PartitionKey;
import io.nyala.server.access.RenameAwareAccess;
import io.nyala.server.ddl.partition.PartitionSpecs;
import io.nyala.server.ddl.table.AvroSchemaColumns;
import io.nyala.server.ddl.table.ConstraintStatements;
import io.nyala.server.ddl.table.PolicyPreservation;
import io.nyala.server.ddl.table.TableClauses;
import io.nyala.server.ddl.task.DdlErrors;
import io.nyala.server.ddl.task.TableChangeCompiler;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.StatementContext;
import io.nyala.spi.catalog.CatalogSnapshot;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.RemoteTable;
import io.nyala.spi.catalog.RemoteTableKind;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TableTags;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.SecurableObject.ColumnObject;
import io.nyala.spi.security.TagPolicies;
import io.nyala.storage.format.SerdeClasses;
import io.nyala.storage.metastore.cache.MetastoreCatalog;
import io.nyala.storage.metastore.constraint.ConstraintTransfer;
import io.nyala.storage.metastore.edit.TableEditor;
import io.nyala.storage.metastore.model.Constraint;
import io.nyala.storage.metastore.model.KafkaColumns;
import io.nyala.storage.metastore.model.MetastoreObjects;
import io.nyala.storage.metastore.model.StorageDescriptorEditor;
import io.nyala.storage.metastore.model.StorageFormats;
import io.nyala.storage.rcfile.RcFileTypeChanges;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Compiles ALTER TABLE … ADD COLUMNS, REPLACE COLUMNS and CHANGE COLUMN. The columns in existing
 * files are matched to the table's columns by position. For that reason, the columns of an ORC
 * table cannot be moved or dropped. Hive has the same restriction. The metastore decides which
 * changes of a column's type are allowed, according to its setting {@code
 * metastore.disallow.incompatible.col.type.changes}.
 */
public final class ColumnChanges {
  private static final int PARTITIONS_PER_CALL = 1_000;

  private final TableEditor editor;
  private final TableChangeCompiler changeCompiler;
  private final MetastoreCatalog catalog;

  ColumnChanges(TableEditor editor, TableChangeCompiler changeCompiler, MetastoreCatalog catalog) {
    this.editor = editor;
    this.changeCompiler = changeCompiler;
    this.catalog = catalog;
  }

  CompiledStatement compileAddColumns(
      StatementContext context, TableSnapshot table, List<PartitionKey> partition, AddColumns add) {
    return compileColumnEdit(
        context,
        table,
        partition,
        currentColumns -> appendColumns(table, currentColumns, add.columns()),
        add.cascade(),
        Optional.empty());
  }

  CompiledStatement compileReplaceColumns(
      StatementContext context,
      TableSnapshot table,
      List<PartitionKey> partition,
      ReplaceColumns replace) {
    if (replace.isDropColumn()) {
      return compileDropColumn(context, table, replace);
    }
    return compileColumnEdit(
        context,
        table,
        partition,
        currentColumns -> replaceColumns(table, currentColumns, replace.columns()),
        replace.cascade(),
        Optional.empty());
  }

  /** The remaining columns keep their values, and therefore their tags and policies. */
  private CompiledStatement compileDropColumn(
      StatementContext context, TableSnapshot table, ReplaceColumns replace) {
    AvroSchemaColumns.requireNoSchemaProperty(table);
    requireSameColumns(table);
    List<Column> columns = TableClauses.toColumns(replace.columns());
    for (Column old : table.columns()) {
      if (TableClauses.findColumn(columns, old.name()).isEmpty()) {
        requireNoTags(context.accessControl().tagPolicies(), table, old.name());
        new PolicyPreservation(context, table).checkColumnDrop(old.name());
      }
    }
    Map<String, String> dropped =
        DroppedColumns.propertiesForDrop(context.snapshot(), table, columns.size());
    return changeCompiler.compileDefinitionChange(
        context,
        table,
        () -> {
          editor.prepareParameters(table.name(), context.user(), dropped);
          setColumns(
              editor.withoutTypeComparison(),
              context,
              table,
              new NewColumns(columns, replace.cascade(), Optional.empty(), true));
        });
  }

  private record NewColumns(
      List<Column> columns,
      boolean cascade,
      Optional<Constraint> constraint,
      boolean isSingleColumn) {}

  private void setColumns(
      TableEditor writer, StatementContext context, TableSnapshot table, NewColumns change) {
    String user = context.user();
    boolean records =
        RenameAwareAccess.in(context.accessControl())
            .filter(renames ->
                renames.confirmsChange(table.name(), change.columns(), change.isSingleColumn()))
            .isPresent();
    TableName name = table.name();
    AtomicReference<List<Column>> seen = new AtomicReference<>();
    catalog.runWithTableUpdateLock(
        name,
        () -> {
          ConstraintTransfer transfer = new ConstraintTransfer(catalog.constraints(), name);
          if (change.isSingleColumn()) {
            transfer.expectSingleColumn();
          }
          transfer.plan(MetastoreObjects.toFieldSchemas(change.columns()), change.cascade());
          change.constraint().ifPresent(transfer::add);
          Runnable revertPartitions =
              savePartitionColumns(
                  name,
                  user,
                  change.cascade() && !transfer.isEmpty()
                      ? catalog.partitionNames(name)
                      : List.of());
          transfer.apply(
              () ->
                  writer.setColumns(
                      name,
                      user,
                      change.columns(),
                      change.cascade(),
                      records,
                      stored -> {
                        // The stored columns of an Avro table may differ from those of its schema.
                        if (seen.compareAndSet(null, stored) && !stored.equals(table.columns())) {
                          requireSameColumns(table);
                        } else if (!stored.equals(seen.get())) {
                          throw columnsChangedError(table);
                        }
                      }),
              () -> {
                revertPartitions.run();
                editor
                    .withoutTypeComparison()
                    .setColumns(name, user, table.columns(), false, records, stored -> {});
              });
        });
  }

  /**
   * The new list of columns is derived from the snapshot, and would lack a column that somebody has
   * added since. The error makes the statement compile again.
   */
  private void requireSameColumns(TableSnapshot table) {
    if (!comparableColumns(TableChangeCompiler.reloadTable(catalog, table.name()))
        .equals(comparableColumns(table))) {
      throw columnsChangedError(table);
    }
  }

  private static NyalaException columnsChangedError(TableSnapshot table) {
    return new NyalaException(
        ErrorCode.STALE_SNAPSHOT,
        "The columns of table " + table.name() + " have changed; run this statement again");
  }

  /** The metastore has neither the metadata columns of a Kafka table nor its derived types. */
  private static List<Column> comparableColumns(TableSnapshot table) {
    return RemoteTableKind.ofParameters(table.parameters())
        .filter(kind -> kind == RemoteTableKind.KAFKA)
        .map(kind ->
            KafkaColumns.deriveOrKeepStored(
                kind.withoutMetadataColumns(table.columns()), RemoteTable.of(table).properties()))
        .orElse(table.columns());
  }

  /** Returns the action that gives partitions their present columns back. */
  private Runnable savePartitionColumns(TableName table, String user, List<String> names) {
    Map<String, List<Column>> byLocation = new HashMap<>();
    for (int from = 0; from < names.size(); from += PARTITIONS_PER_CALL) {
      catalog
          .partitionsByNames(
              table, names.subList(from, Math.min(names.size(), from + PARTITIONS_PER_CALL)))
          .forEach(each ->
              byLocation.put(
                  each.getSd().getLocation(), new StorageDescriptorEditor(each.getSd()).columns()));
    }
    return names.isEmpty()
        ? () -> {}
        : () ->
            editor.alterStorage(
                table,
                user,
                names,
                stored ->
                    Optional.ofNullable(byLocation.get(stored.getLocation()))
                        .ifPresent(new StorageDescriptorEditor(stored)::setColumns));
  }

  CompiledStatement compileChangeColumn(
      StatementContext context,
      TableSnapshot table,
      List<PartitionKey> partition,
      ChangeColumn change) {
    return compileColumnEdit(
        context,
        table,
        partition,
        currentColumns -> changeColumn(table, currentColumns, change),
        change.cascade(),
        Optional.of(change));
  }

  /**
   * Changes the columns of a table, or of some of its partitions.
   *
   * @param edit computes the new columns from the old ones
   * @param single the statement, if it is CHANGE COLUMN
   */
  private CompiledStatement compileColumnEdit(
      StatementContext context,
      TableSnapshot table,
      List<PartitionKey> partition,
      UnaryOperator<List<Column>> edit,
      boolean cascade,
      Optional<ChangeColumn> single) {
    Optional<TableConstraint> newConstraint = single.flatMap(ChangeColumn::constraint);
    AvroSchemaColumns.requireNoSchemaProperty(table);
    if (!partition.isEmpty()) {
      if (newConstraint.isPresent()) {
        var unused = ConstraintStatements.toColumnConstraint(context, table, newConstraint.get());
        throw new NyalaException(
            ErrorCode.NOT_SUPPORTED,
            "A constraint cannot be added to a partition, because a constraint applies to the"
                + " whole table. Remove the PARTITION clause");
      }
      return compilePartitionColumnEdit(context, table, partition, edit);
    }
    List<Column> columns = edit.apply(table.columns());
    DroppedColumns.requireNoOldValues(context.snapshot(), table, columns);
    CompiledStatement compiled = compileSetColumns(context, table, columns, cascade, single);
    RenamedColumns.requireValuesKept(context, table, columns, cascade);
    return compiled;
  }

  /**
   * Changes the columns that the metastore stores for partitions. Hive reads a partition's files
   * with these columns, but Nyala always uses the table's columns. If the two lists disagreed, Hive
   * and Nyala would return different values. Each changed column must therefore get the name and
   * type of the table's column at the same position.
   */
  private CompiledStatement compilePartitionColumnEdit(
      StatementContext context,
      TableSnapshot table,
      List<PartitionKey> partition,
      UnaryOperator<List<Column>> edit) {
    List<PartitionSnapshot> partitions =
        PartitionSpecs.requireMatchingPartitions(context, table, partition);
    Set<String> usedNames =
        RenamedColumns.formerNamesInFiles(context.snapshot(), table, partitions);
    return compileForPartitions(
        context,
        table,
        partitions.stream().map(PartitionSnapshot::name).toList(),
        edits -> {
          List<Column> columns = edit.apply(edits.columns());
          requireSameColumnsAsTable(table, edits.columns(), columns);
          for (Column old : edits.columns()) {
            if (usedNames.contains(old.name())
                && TableClauses.findColumn(columns, old.name()).isEmpty()) {
              throw RenamedColumns.formerNameError(table);
            }
          }
          edits.setColumns(columns);
        });
  }

  private CompiledStatement compileForPartitions(
      StatementContext context,
      TableSnapshot table,
      List<String> names,
      Consumer<StorageDescriptorEditor> edit) {
    return changeCompiler.compileDefinitionChange(
        context,
        table,
        () ->
            catalog.runWithTableUpdateLock(
                table.name(), () -> editPartitions(table.name(), context.user(), names, edit)));
  }

  private void editPartitions(
      TableName table, String user, List<String> names, Consumer<StorageDescriptorEditor> edit) {
    ConstraintTransfer transfer = new ConstraintTransfer(catalog.constraints(), table);
    transfer.plan(transfer.storedColumns(), true);
    transfer.apply(
        () ->
            editor.alterStorage(
                table,
                user,
                names,
                descriptor -> edit.accept(new StorageDescriptorEditor(descriptor))),
        savePartitionColumns(table, user, transfer.isEmpty() ? List.of() : names));
  }

  private static void requireSameColumnsAsTable(
      TableSnapshot table, List<Column> before, List<Column> columns) {
    for (int i = 0; i < columns.size(); i++) {
      Column column = columns.get(i);
      if (!hasAt(table.columns(), i, column) && !hasAt(before, i, column)) {
        throw new NyalaException(
            ErrorCode.NOT_SUPPORTED,
            "A partition cannot have the column "
                + column.name()
                + " "
                + column.type().hiveName()
                + " at position "
                + (i + 1)
                + " because the table has no such column at this position. Change the columns of"
                + " the table instead, and add CASCADE to change all partitions too");
      }
    }
  }

  private static boolean hasAt(List<Column> columns, int position, Column column) {
    return position < columns.size()
        && columns.get(position).name().equals(column.name())
        && columns.get(position).type().equals(column.type());
  }

  /**
   * Compiles UPDATE COLUMNS, which replaces the columns in the metastore with the columns in the
   * schema of an Avro table. For JSON tables nothing changes, because Nyala reads their columns
   * only from the metastore.
   */
  CompiledStatement compileUpdateColumns(
      StatementContext context,
      TableSnapshot table,
      List<PartitionKey> partition,
      UpdateColumns update) {
    List<String> names =
        partition.isEmpty()
            ? List.of()
            : List.of(PartitionSpecs.requirePartition(context, table, partition).name());
    StorageFormat storage = table.storage();
    List<Column> columns =
        switch (SerdeClasses.rowKindOf(storage)) {
          case AVRO -> AvroSchemaColumns.columnsFromSchema(table);
          case JSON -> table.columns();
          default ->
              throw DdlErrors.failed(
                  table.name().table()
                      + " has serde "
                      + storage.serdeLibrary()
                      + " for which schema is already handled by HMS."
                      + " UPDATE COLUMNS does not apply, because only the Hive metastore (HMS)"
                      + " defines the columns of this table. Use ADD COLUMNS or CHANGE COLUMN");
        };
    requireNoClashWithPartitionColumns(table, columns);
    if (names.isEmpty()) {
      return compileSetColumns(context, table, columns, update.cascade(), Optional.empty());
    }
    RenamedColumns.requireFormerNamesKept(
        context.snapshot(),
        table,
        List.of(PartitionSpecs.requirePartition(context, table, partition)),
        columns);
    return compileForPartitions(context, table, names, edits -> edits.setColumns(columns));
  }

  private CompiledStatement compileSetColumns(
      StatementContext context,
      TableSnapshot table,
      List<Column> columns,
      boolean cascade,
      Optional<ChangeColumn> single) {
    requireSameColumns(table);
    Optional<Constraint> constraint =
        single
            .flatMap(ChangeColumn::constraint)
            .map(added -> ConstraintStatements.toColumnConstraint(context, table, added));
    columns.stream()
        .filter(column -> !table.columns().contains(column))
        .forEach(column -> TableClauses.requireStorable(column, table.storage()));
    RcFileTypeChanges.requireReadableWithNewTypes(
        table.name(), table.storage(), table.columns(), columns);
    if (cascade && !table.isPartitioned()) {
      throw HiveErrors.semanticError(
          ErrorCode.CASCADE_UNPARTITIONED,
          "Alter table with non-partitioned table does not support cascade"
              + ". Remove CASCADE: table "
              + table.name()
              + " has no partitions");
    }
    if (cascade) {
      CatalogSnapshot snapshot = context.snapshot();
      RenamedColumns.requireFormerNamesKept(snapshot, table, snapshot.partitions(table), columns);
    }
    Map<String, Set<String>> tags =
        inheritedTags(context.accessControl().tagPolicies(), table, columns);
    new PolicyPreservation(context, table).checkColumnsByPosition(columns, tags);
    Map<String, String> dropped =
        DroppedColumns.propertiesForDrop(context.snapshot(), table, columns.size());
    return changeCompiler.compileDefinitionChange(
        context,
        table,
        () -> {
          editor.prepareParameters(table.name(), context.user(), dropped);
          editor.addColumnTags(table.name(), context.user(), tags);
          setColumns(
              editor,
              context,
              table,
              new NewColumns(columns, cascade, constraint, single.isPresent()));
        });
  }

  /**
   * Returns the tags (security classifications) that each new column must inherit from the old
   * column at the same position. Columns in files are matched by position, so the new column shows
   * the values of the old column and needs the same protection.
   *
   * <p>A shorter column list drops columns from the end. This method throws if such a column has
   * tags. The column's values stay in the files, so they would appear without protection in the
   * next column that is added.
   */
  static Map<String, Set<String>> inheritedTags(
      TagPolicies policies, TableSnapshot table, List<Column> columns) {
    Map<String, Set<String>> tagsByColumn = new HashMap<>();
    TableTags storedTags = new TableTags(table.parameters());
    for (int i = columns.size(); i < table.columns().size(); i++) {
      requireNoTags(policies, table, table.columns().get(i).name());
    }
    for (int i = 0; i < Math.min(columns.size(), table.columns().size()); i++) {
      String oldName = table.columns().get(i).name();
      String newName = columns.get(i).name();
      ColumnObject newColumn =
          new ColumnObject(table.name().database(), table.name().table(), newName);
      Set<String> tags =
          policies.missingTags(policies.tagsOfColumn(table, oldName), newColumn, storedTags);
      if (!tags.isEmpty()) {
        tagsByColumn.put(newName, tags);
      }
    }
    return tagsByColumn;
  }

  private static void requireNoTags(TagPolicies policies, TableSnapshot table, String dropped) {
    if (!policies.tagsOfColumn(table, dropped).isEmpty()) {
      throw DdlErrors.failed(
          "Cannot drop column "
              + dropped
              + " because it has policy tags. Its values would stay in the data files, and the"
              + " next column added to the table would expose them");
    }
  }

  /** Returns the columns after ADD COLUMNS. Throws if a new column's name is taken. */
  public static List<Column> appendColumns(
      TableSnapshot table, List<Column> currentColumns, List<ColumnDefinition> definitions) {
    List<Column> columns = new ArrayList<>(currentColumns);
    for (ColumnDefinition definition : definitions) {
      String name = definition.name().name();
      if (columns.stream().anyMatch(column -> column.name().equals(name))) {
        throw duplicateColumnError(name);
      }
      columns.add(TableClauses.toColumn(definition));
    }
    requireNoClashWithPartitionColumns(table, columns);
    return columns;
  }

  private static List<Column> replaceColumns(
      TableSnapshot table, List<Column> currentColumns, List<ColumnDefinition> definitions) {
    if (isOrc(table) && definitions.size() < currentColumns.size()) {
      throw HiveErrors.ddlTaskError(
          ErrorCode.COLUMNS_DROPPED,
          "Replacing columns cannot drop columns for table "
              + table.name()
              + ". SerDe may be incompatible"
              + ". The columns of ORC files are matched by position, so list at least as many"
              + " columns as the table has");
    }
    List<Column> columns = TableClauses.toColumns(definitions);
    Set<String> names = new HashSet<>();
    for (Column column : columns) {
      if (!names.add(column.name())) {
        throw DdlErrors.failed(
            "Duplicate column name " + column.name() + " in the table definition.");
      }
    }
    requireNoClashWithPartitionColumns(table, columns);
    return columns;
  }

  private static List<Column> changeColumn(
      TableSnapshot table, List<Column> oldColumns, ChangeColumn change) {
    if (isOrc(table) && (change.movesToFirst() || change.afterColumn().isPresent())) {
      throw HiveErrors.ddlTaskError(
          ErrorCode.COLUMNS_REORDERED,
          "Reordering columns is not supported for table "
              + table.name()
              + ". SerDe may be incompatible"
              + ". The columns of ORC files are matched by position, so remove FIRST or AFTER");
    }
    String oldName = change.column().name();
    String newName = change.definition().name().name();
    List<Column> columns = new ArrayList<>();
    Optional<Column> found = Optional.empty();
    int position = 0;
    for (Column column : oldColumns) {
      if (column.name().equals(oldName)) {
        found = Optional.of(column);
        position = columns.size();
      } else if (column.name().equals(newName)) {
        throw duplicateColumnError(newName);
      } else {
        columns.add(column);
      }
    }
    Column oldColumn = found.orElseThrow(() -> unknownColumnError(oldName));
    if (change.movesToFirst()) {
      position = 0;
    } else if (change.afterColumn().isPresent()) {
      position = positionAfter(columns, change.afterColumn().get().name());
    }
    String comment = change.definition().comment().orElse(oldColumn.comment());
    columns.add(position, new Column(newName, change.definition().type(), comment));
    requireNoClashWithPartitionColumns(table, columns);
    return columns;
  }

  private static int positionAfter(List<Column> columns, String name) {
    for (int i = 0; i < columns.size(); i++) {
      if (columns.get(i).name().equals(name)) {
        return i + 1;
      }
    }
    throw unknownColumnError(name);
  }

  private static void requireNoClashWithPartitionColumns(
      TableSnapshot table, List<Column> columns) {
    for (Column key : table.partitionColumns()) {
      if (columns.stream().anyMatch(column -> column.name().equals(key.name()))) {
        throw DdlErrors.failed(
            "Partition column name " + key.name() + " conflicts with table columns.");
      }
    }
  }

  private static boolean isOrc(TableSnapshot table) {
    return StorageFormats.kindOfFiles(table.storage()) == StorageFormat.Kind.ORC;
  }

  public static NyalaException duplicateColumnError(String name) {
    return HiveErrors.ddlTaskError(ErrorCode.DUPLICATE_COLUMN, "Duplicate column name: " + name);
  }

  public static NyalaException unknownColumnError(String name) {
    return HiveErrors.ddlTaskError(
        ErrorCode.INVALID_COLUMN_REFERENCE, "Invalid column reference " + name);
  }
}
