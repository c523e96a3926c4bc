package io.nyala.server.ddl.alter;

import io.nyala.planner.context.MaterializedViewStaleness;
import io.nyala.planner.context.MaterializedViewTrust;
import io.nyala.planner.parser.AlterStatement.SetProperties;
import io.nyala.planner.parser.AlterStatement.UnsetProperties;
import io.nyala.planner.parser.Statement.PartitionKey;
import io.nyala.server.ddl.table.AvroSchemaColumns;
import io.nyala.server.ddl.table.TransactionalTypeChooser;
import io.nyala.server.ddl.task.TableChangeCompiler;
import io.nyala.server.iceberg.IcebergChangeCompiler;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.StatementContext;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.Materialization;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TableTags;
import io.nyala.spi.catalog.TransactionalType;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.type.DataType;
import io.nyala.storage.iceberg.IcebergProperties;
import io.nyala.storage.metastore.edit.TableEditor;
import io.nyala.storage.metastore.model.ReadAffectingParameters;
import io.nyala.storage.metastore.statistics.StatisticsParameters;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Compiles SET TBLPROPERTIES and UNSET TBLPROPERTIES of ALTER TABLE and ALTER VIEW. */
final class PropertyChanges {
  private final TableEditor editor;
  private final TableChangeCompiler changeCompiler;
  private final IcebergChangeCompiler icebergChangeCompiler;
  private final TransactionalConversion transactionalConversion;

  PropertyChanges(
      TableEditor editor,
      TableChangeCompiler changeCompiler,
      IcebergChangeCompiler icebergChangeCompiler,
      TransactionalConversion transactionalConversion) {
    this.icebergChangeCompiler = icebergChangeCompiler;
    this.transactionalConversion = transactionalConversion;
    this.editor = editor;
    this.changeCompiler = changeCompiler;
  }

  /**
   * Returns whether any of these properties decides who may read a column, or how the values of a
   * column are read from the files. Only a user who may read every column is allowed to change such
   * properties. Any other user could use the change to gain access to a hidden column.
   */
  private static boolean affectsColumnAccess(Collection<String> keys) {
    return keys.stream()
        .anyMatch(
            key ->
                TableTags.isTagParameter(key)
                    || ReadAffectingParameters.affectsReadingOfFiles(key));
  }

  /**
   * Requires SELECT on all columns if the properties affect column access. Some properties hold the
   * tags (security classifications) of a column. In an Iceberg table, changing a column's tags
   * requires SELECT on that column even if the column has been dropped, because old snapshots still
   * contain it.
   */
  private static void requireColumnAccess(
      StatementContext context, TableSnapshot table, Collection<String> keys) {
    if (!affectsColumnAccess(keys)) {
      return;
    }
    context.requireOnAllColumns(AccessAction.SELECT, table);
    if (table.isIceberg()) {
      List<Column> taggedColumns =
          keys.stream()
              .filter(
                  key ->
                      TableTags.isTagParameter(key)
                          && key.length() > TableTags.TABLE_TAGS_PARAMETER.length() + 1)
              .map(
                  key ->
                      key.substring(TableTags.TABLE_TAGS_PARAMETER.length() + 1)
                          .toLowerCase(Locale.ROOT))
              .map(name -> new Column(name, DataType.STRING, ""))
              .toList();
      if (!taggedColumns.isEmpty()) {
        TableSnapshot tableWithTaggedColumns = table.withSchema(taggedColumns, table.snapshotId());
        context.requireOnAllColumns(AccessAction.SELECT, tableWithTaggedColumns);
        context.requireNoRowFilterOrMask(AccessAction.ALTER, tableWithTaggedColumns);
      }
    }
  }

  CompiledStatement compileSet(
      StatementContext context,
      TableSnapshot table,
      List<PartitionKey> partition,
      SetProperties set) {
    requireColumnAccess(context, table, set.properties().keySet());
    Map<String, String> properties =
        TransactionalTypeChooser.normalizeKeys(
            AvroSchemaColumns.authorizeSchemaUrl(context, set.properties()));
    TablePropertyChecks.requireChangeable(table, properties.keySet(), properties);
    requireNoFileMove(context, table, properties.keySet(), properties);
    Map<String, @Nullable String> changedProperties = new HashMap<>(properties);
    if (properties.keySet().stream().anyMatch(StatisticsParameters::revealsTableData)) {
      changedProperties.put(
          "COLUMN_STATS_ACCURATE", null); // manually set statistics are not marked as accurate
    }
    String window = properties.get(MaterializedViewStaleness.REWRITING_WINDOW_PROPERTY);
    if (window != null) {
      new MaterializedViewTrust(context.accessControl(), context.access(), context.snapshot())
          .withWindow(table, window)
          .ifPresent(
              build -> changedProperties.put(Materialization.BUILD_PARAMETER, build.encode()));
    }
    TransactionalType requestedTransactionalType =
        TransactionalTypeChooser.requestedType(table.name(), properties);
    if (requestedTransactionalType != TransactionalType.NONE
        && table.transactionalType() == TransactionalType.NONE) {
      return transactionalConversion.compile(
          context, table, requestedTransactionalType, changedProperties);
    }
    return changeCompiler.compileMetadataChange(
        context,
        table,
        () ->
            editor
                .withAuthorizedSnapshot(table)
                .alterParameters(table.name(), context.user(), changedProperties));
  }

  /**
   * If HDFS is accessed as the user who runs the statement (impersonation), refuses property
   * changes that would cause the metastore to move the table's files. The metastore moves files as
   * its service user, which would bypass the user's HDFS permissions.
   */
  private static void requireNoFileMove(
      StatementContext context,
      TableSnapshot table,
      Collection<String> keys,
      Map<String, String> values) {
    if (!context.hdfsUser(table.name()).isEmpty()) {
      TablePropertyChecks.requireNoFileMove(table, keys, values);
    }
  }

  CompiledStatement compileUnset(
      StatementContext context,
      TableSnapshot table,
      List<PartitionKey> partition,
      UnsetProperties unset) {
    requireColumnAccess(context, table, unset.keys());
    TablePropertyChecks.requireChangeable(table, unset.keys(), Map.of());
    requireNoFileMove(context, table, unset.keys(), Map.of());
    Map<String, @Nullable String> removedProperties = propertyRemovals(table, unset);
    return changeCompiler.compileMetadataChange(
        context,
        table,
        () ->
            editor
                .withAuthorizedSnapshot(table)
                .alterParameters(table.name(), context.user(), removedProperties));
  }

  CompiledStatement compileSetForIceberg(
      StatementContext context, TableSnapshot table, SetProperties set) {
    requireColumnAccess(context, table, set.properties().keySet());
    IcebergProperties.requireValid(table.name(), set.properties());
    TablePropertyChecks.requireChangeable(table, set.properties().keySet(), set.properties());
    return compileChangeForIceberg(context, table, set.properties());
  }

  CompiledStatement compileUnsetForIceberg(
      StatementContext context, TableSnapshot table, UnsetProperties unset) {
    requireColumnAccess(context, table, unset.keys());
    IcebergProperties.requireSettable(table.name(), unset.keys());
    return compileChangeForIceberg(context, table, propertyRemovals(table, unset));
  }

  private CompiledStatement compileChangeForIceberg(
      StatementContext context,
      TableSnapshot table,
      Map<String, ? extends @Nullable String> changedProperties) {
    return icebergChangeCompiler.compile(
        context, table, edit -> edit.definitionEdits().changeProperties(changedProperties));
  }

  /**
   * Returns the property changes for UNSET TBLPROPERTIES. Each key maps to null, which means that
   * the property is removed.
   */
  private static Map<String, @Nullable String> propertyRemovals(
      TableSnapshot table, UnsetProperties unset) {
    Map<String, @Nullable String> removedProperties = new HashMap<>();
    for (String key : unset.keys()) {
      if (!unset.ifExists() && !table.parameters().containsKey(key)) {
        throw HiveErrors.semanticError(
            ErrorCode.PROPERTY_NOT_FOUND,
            "Please use the following syntax if not sure whether the property existed or"
                + " not:\nALTER TABLE tableName UNSET TBLPROPERTIES IF EXISTS (key1, key2, ...)\n"
                + " The"
                + " following property "
                + key
                + " does not exist in "
                + table.name().table());
      }
      removedProperties.put(key, null);
    }
    return removedProperties;
  }
}
