package io.nyala.server.ddl.alter;

import static io.nyala.spi.catalog.TableCapability.METASTORE_TRANSACTIONS;
import static io.nyala.spi.catalog.TableCapability.PLAIN_DIRECTORIES;

import io.nyala.planner.context.MaterializedViewStaleness;
import io.nyala.planner.context.MaterializedViewTrust;
import io.nyala.planner.parser.AlterStatement.SetProperties;
import io.nyala.planner.parser.AlterStatement.UnsetProperties;
import io.nyala.planner.parser.Statement.PartitionKey;
import io.nyala.server.ddl.table.AvroSchemaColumns;
import io.nyala.server.ddl.table.TransactionalTypeChooser;
import io.nyala.server.ddl.task.TableChangeCompiler;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.StatementContext;
import io.nyala.spi.catalog.ColumnHistory;
import io.nyala.spi.catalog.Materialization;
import io.nyala.spi.catalog.SparkProperties;
import io.nyala.spi.catalog.TableKind;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TableTags;
import io.nyala.spi.catalog.TransactionalType;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.security.AccessAction;
import io.nyala.storage.metastore.edit.TableEditor;
import io.nyala.storage.metastore.model.HiveProperty;
import io.nyala.storage.metastore.source.TemporaryMetastore;
import io.nyala.storage.metastore.statistics.StatisticsParameters;
import io.nyala.storage.partition.BucketVerification;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Compiles SET TBLPROPERTIES and UNSET TBLPROPERTIES of ALTER TABLE and ALTER VIEW. */
public final class PropertyChanges {
  private final TableEditor editor;
  private final TableChangeCompiler changeCompiler;
  private final ContradictingProperties contradictions;
  private final TransactionalConversion transactionalConversion;

  PropertyChanges(
      TableEditor editor,
      TableChangeCompiler changeCompiler,
      ContradictingProperties contradictions,
      TransactionalConversion transactionalConversion) {
    this.contradictions = contradictions;
    this.transactionalConversion = transactionalConversion;
    this.editor = editor;
    this.changeCompiler = changeCompiler;
  }

  /**
   * Requires SELECT on all columns if one of the properties decides who may read a column, or how
   * the values of a column are read from the files. Any other user could use the change to gain
   * access to a hidden column.
   */
  public static void requireColumnAccess(
      StatementContext context, TableSnapshot table, Collection<String> keys) {
    if (keys.stream()
        .anyMatch(key ->
            TableTags.isTagParameter(key)
                || key.equals(ColumnHistory.PROPERTY)
                || SparkProperties.definesTable(key)
                || HiveProperty.affectsReadingOfFiles(key))) {
      context.requireOnAllColumns(AccessAction.SELECT, table);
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
            AvroSchemaColumns.authorizeAndCheckSchemaUrl(context, table.name(), set.properties()));
    TablePropertyChecks.requireChangeable(table, properties.keySet(), properties);
    requireNoFileMove(context, table, properties.keySet(), properties);
    contradictions.checkTable(context, table, properties);
    Map<String, @Nullable String> changedProperties = new HashMap<>(properties);
    if (!Boolean.parseBoolean(properties.getOrDefault("external.table.purge", "true"))
        && table.kind() == TableKind.MANAGED_TABLE
        && table.has(PLAIN_DIRECTORIES)
        && !TemporaryMetastore.isTemporary(table.name())) {
      // Every engine deletes the files of a managed table, whatever the property says.
      changedProperties.putIfAbsent("EXTERNAL", "TRUE");
    }
    changedProperties.computeIfPresent(
        BucketVerification.PARAMETER,
        (key, value) -> BucketVerification.toStoredValue(table, value));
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
        && !table.has(METASTORE_TRANSACTIONS)) {
      return transactionalConversion.compile(
          context, table, requestedTransactionalType, changedProperties);
    }
    return compileChange(context, table, changedProperties);
  }

  private CompiledStatement compileChange(
      StatementContext context, TableSnapshot table, Map<String, @Nullable String> changes) {
    return changeCompiler.compileDefinitionChange(
        context,
        table,
        () ->
            editor
                .withAuthorizedSnapshot(table)
                .alterParameters(table.name(), context.user(), changes));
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
    return compileChange(context, table, propertyRemovals(table, unset));
  }

  /**
   * Returns the property changes for UNSET TBLPROPERTIES. Each key maps to null, which means that
   * the property is removed.
   */
  public static Map<String, @Nullable String> propertyRemovals(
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
