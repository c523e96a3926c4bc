package io.nyala.server.iceberg;

import io.nyala.server.ddl.task.CatalogStatementFactory;
import io.nyala.server.ddl.task.TableChangeCompiler;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.StatementContext;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TableVersion;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.session.CancellationToken;
import io.nyala.storage.iceberg.IcebergCaller;
import io.nyala.storage.iceberg.IcebergCatalog;
import io.nyala.storage.iceberg.IcebergDefinition;
import io.nyala.storage.iceberg.IcebergEdit;
import io.nyala.storage.iceberg.IcebergSnapshot;
import io.nyala.storage.iceberg.IcebergTables;
import io.nyala.storage.snapshot.Catalog;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Creates statements that change Iceberg tables, and reads table definitions from Iceberg's
 * metadata files. Unlike {@link TableChangeCompiler}, this class does not lock the table, because
 * each Iceberg commit acquires its own lock.
 */
record IcebergChangeCompiler(
    Catalog catalog, IcebergCatalog icebergCatalog, TableChangeCompiler tableChanges) {

  /**
   * Returns the context for a statement's access to an Iceberg table: the HDFS user, the query id
   * and the cancellation token.
   */
  static IcebergCaller createIcebergCaller(
      StatementContext context, TableName table, CancellationToken cancellation) {
    return new IcebergCaller(context.hdfsUser(table), context.access().queryId(), cancellation);
  }

  /**
   * Returns a statement that applies a change to a table. The caller must have authorized the
   * change.
   */
  CompiledStatement compile(
      StatementContext context, TableSnapshot table, Consumer<IcebergEdit> change) {
    return compile(context, table, Map.of(), change);
  }

  /**
   * Returns a statement whose new metadata file, with further properties, must fit the storage
   * limit.
   */
  CompiledStatement compile(
      StatementContext context,
      TableSnapshot table,
      Map<String, String> properties,
      Consumer<IcebergEdit> change) {
    String file = table.parameters().getOrDefault(IcebergTables.METADATA_LOCATION_PARAMETER, "");
    return compileRemoval(
        context,
        table,
        edit ->
            tableChanges
                .storageLimits()
                .addMetadataFile(
                    context,
                    table.name(),
                    file,
                    estimateAddedBytes(context, properties),
                    () -> change.accept(edit)));
  }

  /** The statement's text stands for its columns and comments. A long text is cut. */
  static long estimateAddedBytes(StatementContext context, Map<String, String> properties) {
    return Math.max(context.access().statement().length(), properties.toString().length());
  }

  /** Returns a statement that helps to free space, and therefore works over the storage limit. */
  CompiledStatement compileRemoval(
      StatementContext context, TableSnapshot table, Consumer<IcebergEdit> change) {
    return compileWithCaller(
        context,
        table,
        caller -> change.accept(new IcebergEdit(icebergCatalog, caller, table.name())));
  }

  CompiledStatement compileWithCaller(
      StatementContext context, TableSnapshot table, Consumer<IcebergCaller> change) {
    return CatalogStatementFactory.cancellableAction(
        cancellation -> {
          try {
            change.accept(createIcebergCaller(context, table.name(), cancellation));
          } finally {
            catalog.invalidate(table);
          }
        });
  }

  /** Reads the current snapshot of a table as the statement's user. Blocks on HDFS. */
  IcebergSnapshot readCurrentSnapshot(StatementContext context, TableSnapshot table) {
    return icebergCatalog
        .tables()
        .openSnapshot(context.hdfsUser(table.name()), table, TableVersion.CURRENT);
  }

  IcebergDefinition readDefinition(StatementContext context, TableSnapshot table) {
    return IcebergDefinition.of(readCurrentSnapshot(context, table));
  }

  /**
   * Requires that the user may read all current, renamed and dropped columns without a row filter
   * or mask. Renamed and dropped columns are included because old snapshots and partitions still
   * contain their values.
   *
   * @return the table with a schema of all current, renamed and dropped columns
   */
  TableSnapshot authorizeAllColumnVersions(StatementContext context, TableSnapshot table) {
    TableSnapshot allVersions =
        table.withSchema(readDefinition(context, table).columnsOfAllVersions(), table.snapshotId());
    context.requireOnAllColumns(AccessAction.SELECT, allVersions);
    context.requireNoRowFilterOrMask(AccessAction.SELECT, allVersions);
    return allVersions;
  }
}
