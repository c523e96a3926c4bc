package io.nyala.server.ddl.alter;

import static io.nyala.server.statement.StatementSection.PARTITIONS;
import static io.nyala.server.statement.StatementSection.ROWS;
import static io.nyala.server.statement.StatementSection.TABLES;
import static io.nyala.spi.catalog.TableCapability.HIVE_PARTITIONS;
import static io.nyala.spi.catalog.TableCapability.PLAIN_DIRECTORIES;
import static io.nyala.spi.security.AccessAction.ALL;
import static io.nyala.spi.security.AccessAction.ALTER;
import static io.nyala.spi.security.AccessAction.CREATE;
import static io.nyala.spi.security.AccessAction.READ;
import static io.nyala.spi.security.AccessAction.SELECT;
import static io.nyala.spi.security.AccessAction.UPDATE;
import static io.nyala.spi.security.AccessAction.WRITE;

import io.nyala.planner.parser.AlterStatement.AddColumns;
import io.nyala.planner.parser.AlterStatement.AddConstraint;
import io.nyala.planner.parser.AlterStatement.AlterTable;
import io.nyala.planner.parser.AlterStatement.ChangeColumn;
import io.nyala.planner.parser.AlterStatement.ChangePartitionColumn;
import io.nyala.planner.parser.AlterStatement.Compact;
import io.nyala.planner.parser.AlterStatement.Concatenate;
import io.nyala.planner.parser.AlterStatement.DropConstraint;
import io.nyala.planner.parser.AlterStatement.ExchangePartition;
import io.nyala.planner.parser.AlterStatement.NotSkewed;
import io.nyala.planner.parser.AlterStatement.NotSorted;
import io.nyala.planner.parser.AlterStatement.NotStoredAsDirectories;
import io.nyala.planner.parser.AlterStatement.Rename;
import io.nyala.planner.parser.AlterStatement.RenamePartition;
import io.nyala.planner.parser.AlterStatement.ReplaceColumns;
import io.nyala.planner.parser.AlterStatement.SetBucketCount;
import io.nyala.planner.parser.AlterStatement.SetBuckets;
import io.nyala.planner.parser.AlterStatement.SetColumnStats;
import io.nyala.planner.parser.AlterStatement.SetFileFormat;
import io.nyala.planner.parser.AlterStatement.SetLocation;
import io.nyala.planner.parser.AlterStatement.SetOwner;
import io.nyala.planner.parser.AlterStatement.SetProperties;
import io.nyala.planner.parser.AlterStatement.SetSerde;
import io.nyala.planner.parser.AlterStatement.SetSerdeProperties;
import io.nyala.planner.parser.AlterStatement.SetSkew;
import io.nyala.planner.parser.AlterStatement.SetSkewedLocations;
import io.nyala.planner.parser.AlterStatement.SetStatistics;
import io.nyala.planner.parser.AlterStatement.Touch;
import io.nyala.planner.parser.AlterStatement.UnsetProperties;
import io.nyala.planner.parser.AlterStatement.UnsetSerdeProperties;
import io.nyala.planner.parser.AlterStatement.UpdateColumns;
import io.nyala.planner.parser.DefinitionStatement.TruncateTable;
import io.nyala.planner.parser.Statement.PartitionKey;
import io.nyala.server.ddl.partition.PartitionMoves;
import io.nyala.server.ddl.partition.PartitionSpecs;
import io.nyala.server.ddl.table.ConstraintStatements;
import io.nyala.server.ddl.table.PolicyPreservation;
import io.nyala.server.ddl.table.SharingMarks;
import io.nyala.server.ddl.task.DdlErrors;
import io.nyala.server.ddl.task.ExpressionChecks;
import io.nyala.server.ddl.task.TableChangeCompiler;
import io.nyala.server.ddl.view.ViewSettingChecks;
import io.nyala.server.merge.FileMerges;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.StatementContext;
import io.nyala.server.statement.StatementRegistry;
import io.nyala.server.statement.StatementRegistry.Section;
import io.nyala.server.statement.StatementScope;
import io.nyala.spi.catalog.TableCapability;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.security.SecurableObject.ColumnObject;
import io.nyala.spi.security.SecurableObject.TableObject;
import io.nyala.spi.security.SecurableObject.UrlObject;
import io.nyala.spi.source.SortProperty;
import io.nyala.storage.compaction.CompactionWorkers;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.metastore.edit.TableEditor;
import io.nyala.storage.metastore.model.SharingMark;
import io.nyala.storage.metastore.model.StorageDescriptorEditor;
import io.nyala.storage.metastore.source.ExternalCatalogs;
import io.nyala.storage.service.CatalogEditors;
import io.nyala.storage.snapshot.Catalog;
import io.nyala.storage.table.TableFormats;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Registers ALTER TABLE, ALTER VIEW and TRUNCATE TABLE in the {@link StatementRegistry}. Each form
 * of ALTER, such as RENAME TO or ADD COLUMNS, has its own entry in that registry.
 */
public final class AlterStatements {
  /**
   * The part of an error message that explains why a transactional table cannot change its
   * location.
   */
  private static final String LOCATION_REFUSAL_REASON =
      "the files in the new location were not written by this table's transactions. Add rows with"
          + " LOAD DATA or INSERT";

  /**
   * The part of an error message that explains why a transactional table cannot change its buckets.
   */
  private static final String BUCKET_REFUSAL_REASON =
      "the bucket number is part of each stored row id."
          + " Create a table with the new buckets and copy the rows";

  private final TableEditor editor;
  private final ExternalCatalogs externalCatalogs;
  private final TableChangeCompiler changeCompiler;
  private final TableRename tableRename;
  private final PropertyChanges propertyChanges;
  private final ColumnChanges columnChanges;
  private final PartitionColumnChange partitionColumnChange;
  private final StatisticsChanges statisticsChanges;
  private final StorageChanges storageChanges;
  private final PartitionMoves partitionMoves;
  private final ConstraintStatements constraintStatements;
  private final TruncateStatement truncateStatement;
  private final CompactionRequests compactionRequests;

  public AlterStatements(
      Catalog catalog,
      CatalogEditors editors,
      TableFormats formats,
      HdfsAccess hdfs,
      CompactionWorkers compactionWorkers,
      TableChangeCompiler changeCompiler) {
    this.editor = editors.tableEditor();
    this.externalCatalogs = catalog.metastore().externalCatalogs();
    this.changeCompiler = changeCompiler;
    this.tableRename = new TableRename(catalog.metastore(), editors, hdfs, changeCompiler);
    this.propertyChanges =
        new PropertyChanges(
            editor,
            changeCompiler,
            new ContradictingProperties(catalog),
            new TransactionalConversion(
                catalog, editors.tableEditor(), editors.directoryMoves(), hdfs, changeCompiler));
    this.constraintStatements = new ConstraintStatements(editors.constraints(), changeCompiler);
    this.columnChanges = new ColumnChanges(editor, changeCompiler, catalog.metastore());
    this.partitionColumnChange =
        new PartitionColumnChange(catalog, editors.tableEditor(), changeCompiler);
    this.statisticsChanges =
        new StatisticsChanges(
            editors.tableEditor(),
            catalog.statistics(),
            editors.statisticsWriter(),
            changeCompiler);
    this.storageChanges = new StorageChanges(catalog, editor, changeCompiler);
    this.partitionMoves =
        new PartitionMoves(
            catalog, editors.tableEditor(), editors.directoryMoves(), hdfs, changeCompiler);
    this.compactionRequests = new CompactionRequests(hdfs, compactionWorkers);
    this.truncateStatement =
        new TruncateStatement(catalog, formats, changeCompiler.storageLimits());
  }

  public void addTo(StatementRegistry table, ExpressionChecks expressions, FileMerges merges) {
    Section tables = table.section(TABLES);
    tables
        .alterTable()
        .requiresOnExistingTable(ALTER, AlterTable::table)
        .requiresNoRowFilterOrMask()
        .checks((context, target, statement) -> {
          DdlErrors.requireMatchingViewKeyword(target, statement.isAlterView());
          OtherEngineChanges.requireHarmless(target, statement);
        })
        .handleInScope(
            (scope, target, statement) -> compileChange(table, scope, target, statement));
    registerTableChanges(tables, expressions);
    registerStatisticsChanges(tables);
    registerColumnChanges(tables, expressions);
    registerFormatChanges(tables);
    registerCompactions(tables, merges);
    registerBucketAndSkewChanges(tables);
    registerPartitionChanges(table.section(PARTITIONS));
    new OldHiveStatements(editor, changeCompiler).addTo(table);
    table
        .section(ROWS)
        .on(TruncateTable.class, "TRUNCATE TABLE [FORCE]", "truncate table u force")
        // SELECT is needed only to truncate a partition of an Iceberg table.
        .handlerRequires(SELECT, ColumnObject.class)
        .allowUnderImpersonation()
        .requiresOnExistingTable(UPDATE, TruncateTable::table)
        .requiresNoRowFilterOrMask()
        .checks(TruncateStatement::requireTruncatable)
        .needs(HIVE_PARTITIONS, "TRUNCATE")
        .handleInScope(truncateStatement::compile);
  }

  /** Compiles the change of an authorized ALTER TABLE, and checks that it keeps the policies. */
  public static CompiledStatement compileChange(
      StatementRegistry registry, StatementScope scope, TableSnapshot table, AlterTable statement) {
    CompiledStatement compiled = registry.compileChange(scope, table, statement);
    if (statement.change() instanceof SetProperties set
        && set.properties().containsKey(SortProperty.COLUMNS)) {
      scope.context().requireOnAllColumns(SELECT, table);
      table.require(TableCapability.MAINTENANCE, "SORT BY");
      SortProperty.requireValid(set.properties(), table.columns());
    }
    PolicyPreservation.checkFormatChange(scope.context(), table, statement);
    return compiled;
  }

  private void registerTableChanges(Section tables, ExpressionChecks expressions) {
    tables
        .change(Rename.class, "ALTER TABLE … RENAME TO", "alter table u rename to n")
        .allowUnderImpersonation()
        .withoutSelectCheckOnAllColumns()
        .handlerRequires(SELECT, ColumnObject.class)
        .handlerRequires(CREATE, TableObject.class)
        .handle(tableRename::compile);
    tables
        .change(
            SetProperties.class,
            "ALTER TABLE … SET TBLPROPERTIES",
            "alter table u set tblproperties ('team' = 'sales')")
        .form("ALTER TABLE … SORT BY", "alter table u sort by (a)")
        .form("COMMENT ON TABLE, VIEW", "comment on table u is 'text'")
        .allowUnderImpersonation()
        .allowedOnMaterializedViews()
        .withoutSelectCheckOnAllColumns()
        .handlerRequires(SELECT, ColumnObject.class)
        .handlerRequires(READ, UrlObject.class)
        .handle((context, target, partition, set) -> {
          ViewSettingChecks.checkChange(
              context, expressions, target, set.properties().keySet(), set.properties());
          return propertyChanges.compileSet(context, target, partition, set);
        });
    tables
        .change(
            UnsetProperties.class,
            "ALTER TABLE … UNSET TBLPROPERTIES",
            "alter table u unset tblproperties if exists ('team')")
        .allowUnderImpersonation()
        .allowedOnMaterializedViews()
        .withoutSelectCheckOnAllColumns()
        .handlerRequires(SELECT, ColumnObject.class)
        .handle((context, target, partition, unset) -> {
          ViewSettingChecks.checkChange(context, expressions, target, unset.keys(), Map.of());
          return propertyChanges.compileUnset(context, target, partition, unset);
        });
    tables
        .change(
            SetLocation.class,
            "ALTER TABLE … SET LOCATION",
            "alter table u set location 'hdfs://nyala/data/u'")
        .allowUnderImpersonation()
        .withoutSelectCheckOnAllColumns()
        .handlerRequires(READ, UrlObject.class)
        .handlerRequires(WRITE, UrlObject.class)
        .handlerRequires(SELECT, ColumnObject.class)
        .needs(PLAIN_DIRECTORIES, LOCATION_REFUSAL_REASON)
        .handle(partitionMoves::compileSetLocation);
    tables
        .change(SetOwner.class, "ALTER TABLE … SET OWNER", "alter table u set owner user x")
        .allowUnderImpersonation()
        .allowedOnMaterializedViews()
        .withoutSelectCheckOnAllColumns()
        .handlerRequires(ALL, TableObject.class)
        .handle(this::setOwner);
    tables
        .change(Touch.class, "ALTER TABLE … TOUCH", "alter table u touch")
        .allowUnderImpersonation()
        .allowedOnMaterializedViews()
        .withoutSelectCheckOnAllColumns()
        .handle(this::compileTouch);
  }

  private void registerStatisticsChanges(Section tables) {
    tables
        .change(
            SetStatistics.class,
            "ALTER TABLE … UPDATE STATISTICS",
            "alter table u update statistics set ('numRows' = '1')")
        .form(
            "ALTER TABLE … UPDATE STATISTICS FOR COLUMN",
            "alter table u update statistics for column a set ('numNulls' = '0', 'numDVs' = '1')")
        .allowUnderImpersonation()
        .allowedOnMaterializedViews()
        .withoutSelectCheckOnAllColumns()
        .handlerRequires(SELECT, ColumnObject.class)
        .handle(statisticsChanges::compile);
    tables
        .change(
            SetColumnStats.class,
            "ALTER TABLE … SET COLUMN STATS",
            "alter table u set column stats a ('numDVs' = '1')")
        .allowUnderImpersonation()
        .allowedOnMaterializedViews()
        .handleInScope(scope ->
            (context, table, keys, change) ->
                statisticsChanges.compileImpalaForm(scope, table, keys, change));
  }

  private void registerColumnChanges(Section tables, ExpressionChecks expressions) {
    tables
        .change(AddColumns.class, "ALTER TABLE … ADD COLUMNS", "alter table u add columns (c int)")
        .allowUnderImpersonation()
        .handle(columnChanges::compileAddColumns);
    tables
        .change(
            ReplaceColumns.class,
            "ALTER TABLE … REPLACE COLUMNS",
            "alter table u replace columns (a int, b string)")
        .allowUnderImpersonation()
        .handle(columnChanges::compileReplaceColumns);
    tables
        .change(
            ChangeColumn.class,
            "ALTER TABLE … CHANGE COLUMN",
            "alter table u change column a amount bigint")
        .allowUnderImpersonation()
        .handlerRequires(SELECT, TableObject.class)
        .handle(columnChanges::compileChangeColumn);
    tables
        .change(
            UpdateColumns.class,
            "ALTER TABLE … UPDATE COLUMNS (of an Avro or JSON table)",
            "alter table docs update columns")
        .allowUnderImpersonation()
        .needs(
            PLAIN_DIRECTORIES,
            "UPDATE COLUMNS does not apply, because the table's columns are not defined by its"
                + " files. Use ADD COLUMNS or CHANGE COLUMN")
        .handle(columnChanges::compileUpdateColumns);
    tables
        .change(
            AddConstraint.class,
            "ALTER TABLE … ADD CONSTRAINT",
            "alter table u add constraint k primary key (a) disable novalidate")
        .allowUnderImpersonation()
        .withoutSelectCheckOnAllColumns()
        .handlerRequires(SELECT, TableObject.class)
        .handlerRequires(SELECT, ColumnObject.class)
        .handle((context, target, partition, add) -> {
          CompiledStatement compiled =
              constraintStatements.compileAdd(context, target, add.constraint());
          expressions.validateConstraints(context, target.columns(), List.of(add.constraint()));
          return compiled;
        });
    tables
        .change(
            DropConstraint.class,
            "ALTER TABLE … DROP CONSTRAINT",
            "alter table u drop constraint k")
        .allowUnderImpersonation()
        .withoutSelectCheckOnAllColumns()
        .handle((context, target, partition, drop) ->
            constraintStatements.compileDrop(context, target, drop.name().name()));
  }

  private void registerFormatChanges(Section tables) {
    tables
        .change(
            SetSerde.class,
            "ALTER TABLE … SET SERDE (not of an ORC table)",
            "alter table docs set serde 'org.apache.hadoop.hive.serde2.lazy.LazySimpleSerDe'")
        .allowUnderImpersonation()
        .handlerRequires(READ, UrlObject.class)
        .handle(storageChanges.handlerFor(StorageChanges::setSerde));
    tables
        .change(
            SetSerdeProperties.class,
            "ALTER TABLE … SET SERDEPROPERTIES",
            "alter table u set serdeproperties ('field.delim' = ',')")
        .form(
            "ALTER TABLE … SET ROW FORMAT",
            "alter table u set row format delimited fields terminated by ','")
        .allowUnderImpersonation()
        .handlerRequires(READ, UrlObject.class)
        .handle(storageChanges.handlerFor(StorageChanges::setSerdeProperties));
    tables
        .change(
            UnsetSerdeProperties.class,
            "ALTER TABLE … UNSET SERDEPROPERTIES",
            "alter table u unset serdeproperties ('field.delim')")
        .allowUnderImpersonation()
        .handle(storageChanges.handlerFor(StorageChanges::unsetSerdeProperties));
    tables
        .change(
            SetFileFormat.class, "ALTER TABLE … SET FILEFORMAT", "alter table u set fileformat orc")
        .allowUnderImpersonation()
        .handlerRequires(READ, UrlObject.class)
        .handle(storageChanges.handlerFor(StorageChanges::setFileFormat));
  }

  private void registerCompactions(Section tables, FileMerges merges) {
    tables
        .change(Compact.class, "ALTER TABLE … COMPACT", "alter table acid compact 'major'")
        .form("OPTIMIZE TABLE … REWRITE DATA", "optimize table acid rewrite data")
        .allowUnderImpersonation()
        .withoutSelectCheckOnAllColumns()
        .handle(compactionRequests::compileCompact);
    tables
        .change(Concatenate.class, "ALTER TABLE … CONCATENATE", "alter table acid concatenate")
        .allowUnderImpersonation()
        .withoutSelectCheckOnAllColumns()
        .handleInScope(scope ->
            (context, table, keys, change) ->
                compactionRequests.compileConcatenate(scope, table, keys, merges));
  }

  private void registerBucketAndSkewChanges(Section tables) {
    tables
        .change(
            SetBuckets.class,
            "ALTER TABLE … [NOT] CLUSTERED BY",
            "alter table u clustered by (a) into 4 buckets")
        .allowUnderImpersonation()
        .needs(PLAIN_DIRECTORIES, BUCKET_REFUSAL_REASON)
        .handle(storageChanges::setBuckets);
    tables
        .change(NotSorted.class, "ALTER TABLE … NOT SORTED", "alter table u not sorted")
        .allowUnderImpersonation()
        .handle(storageChanges.applying(StorageDescriptorEditor::clearSortColumns));
    tables
        .change(
            SetBucketCount.class,
            "ALTER TABLE … INTO n BUCKETS",
            "alter table bucketed into 4 buckets")
        .allowUnderImpersonation()
        .needs(PLAIN_DIRECTORIES, BUCKET_REFUSAL_REASON)
        .handle(storageChanges::setBucketCount);
    tables
        .change(SetSkew.class, "ALTER TABLE … SKEWED BY", "alter table u skewed by (a) on (1)")
        .allowUnderImpersonation()
        .handle(storageChanges.handlerFor(StorageChanges::setSkew));
    tables
        .change(NotSkewed.class, "ALTER TABLE … NOT SKEWED", "alter table u not skewed")
        .allowUnderImpersonation()
        .handle(storageChanges.applying(storage -> storage.setSkew(List.of(), List.of(), false)));
    tables
        .change(
            NotStoredAsDirectories.class,
            "ALTER TABLE … NOT STORED AS DIRECTORIES",
            "alter table u not stored as directories")
        .allowUnderImpersonation()
        .handle(storageChanges.applying(StorageDescriptorEditor::clearStoredAsDirectories));
    tables
        .change(
            SetSkewedLocations.class,
            "ALTER TABLE … SET SKEWED LOCATION",
            "alter table u set skewed location (1 = 'hdfs://nyala/x')")
        .allowUnderImpersonation()
        .handlerRequires(READ, UrlObject.class)
        .handlerRequires(WRITE, UrlObject.class)
        .needs(PLAIN_DIRECTORIES, LOCATION_REFUSAL_REASON)
        .handle(storageChanges.handlerFor(StorageChanges::setSkewedLocations));
  }

  private void registerPartitionChanges(Section partitions) {
    partitions
        .change(
            RenamePartition.class,
            "ALTER TABLE … PARTITION … RENAME TO PARTITION",
            "alter table t partition (p = 'x') rename to partition (p = 'y')")
        .allowUnderImpersonation()
        .handle(partitionMoves::compileRenamePartition);
    partitions
        .change(
            ExchangePartition.class,
            "ALTER TABLE … EXCHANGE PARTITION",
            "alter table t exchange partition (p = 'z') with table t2")
        .withoutSelectCheckOnAllColumns()
        // No allowUnderImpersonation(): the metastore moves the files as its service user, so HDFS
        // would not check the permissions of the user who runs the statement.
        .handlerRequires(UPDATE, TableObject.class)
        .handlerRequires(SELECT, ColumnObject.class)
        .handle(partitionMoves::compileExchangePartition);
    partitions
        .change(
            ChangePartitionColumn.class,
            "ALTER TABLE … PARTITION COLUMN",
            "alter table t partition column (p int)")
        .allowUnderImpersonation()
        .handle(partitionColumnChange::compile);
  }

  private CompiledStatement setOwner(
      StatementContext context, TableSnapshot table, List<PartitionKey> partition, SetOwner set) {
    context.authorizeOwnerChange(StatementContext.tableObject(table.name()));
    externalCatalogs.requireInMetastore(table.name().database(), "ALTER TABLE … SET OWNER");
    SharingMark mark = SharingMarks.afterTakeover(context, table);
    return changeCompiler.compileDefinitionChange(
        context,
        table,
        () ->
            editor
                .withAuthorizedSnapshot(table)
                .setOwner(
                    table.name(), context.user(), set.owner().kind(), set.owner().name(), mark));
  }

  private CompiledStatement compileTouch(
      StatementContext context, TableSnapshot table, List<PartitionKey> partition, Touch touch) {
    List<String> partitions = new ArrayList<>();
    for (var keys : touch.partitions()) {
      partitions.add(
          PartitionSpecs.findPartition(context, table, keys)
              .orElseThrow(() -> DdlErrors.failed("Specified partition does not exist"))
              .name());
    }
    return changeCompiler.compileMetadataChange(
        context,
        table,
        () -> editor.alterStorage(table.name(), context.user(), partitions, _ -> {}));
  }
}
