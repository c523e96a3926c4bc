package io.nyala.server.query;

import static io.nyala.server.statement.StatementSection.INSPECTION;
import static io.nyala.server.statement.StatementSection.VIEWS;
import static io.nyala.spi.security.AccessAction.ALTER;
import static io.nyala.spi.security.AccessAction.ANY;
import static io.nyala.spi.security.AccessAction.CREATE;
import static io.nyala.spi.security.AccessAction.DROP;
import static io.nyala.spi.security.AccessAction.READ;
import static io.nyala.spi.security.AccessAction.SELECT;
import static io.nyala.spi.security.AccessAction.WRITE;

import io.nyala.planner.Planner;
import io.nyala.planner.analyzer.Analysis;
import io.nyala.planner.analyzer.MaterializedViewAnalysis;
import io.nyala.planner.context.PlannerContext;
import io.nyala.planner.parser.MaterializedViewStatement.CreateMaterializedView;
import io.nyala.planner.parser.MaterializedViewStatement.DropMaterializedView;
import io.nyala.planner.parser.MaterializedViewStatement.RebuildMaterializedView;
import io.nyala.planner.parser.MaterializedViewStatement.SetRewriteEnabled;
import io.nyala.planner.parser.MaterializedViewStatement.ShowMaterializedViews;
import io.nyala.server.ddl.CatalogStatements;
import io.nyala.server.ddl.view.MaterializedViewStatements;
import io.nyala.server.query.InsertRunner.WriteSource;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.StatementContext;
import io.nyala.server.statement.StatementRegistry;
import io.nyala.server.statement.StatementRegistry.Section;
import io.nyala.server.statement.StatementScope;
import io.nyala.spi.catalog.Materialization;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.security.SecurableObject.ColumnObject;
import io.nyala.spi.security.SecurableObject.DatabaseObject;
import io.nyala.spi.security.SecurableObject.TableObject;
import io.nyala.spi.security.SecurableObject.UrlObject;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.session.ChangeStep;
import io.nyala.storage.CoordinatorStorage;
import io.nyala.storage.metastore.MetastoreLocks;
import io.nyala.storage.metastore.TableLock;
import io.nyala.storage.metastore.edit.MaterializedViewStore;
import io.nyala.storage.metastore.edit.MaterializedViewStore.Definition;
import io.nyala.storage.metastore.model.NewTable;
import io.nyala.storage.partition.DataFile;
import io.nyala.storage.sink.HdfsBatchSinkFactory;
import io.nyala.storage.snapshot.Catalog;
import io.nyala.storage.snapshot.QuerySnapshot;
import io.nyala.storage.snapshot.TemporaryNames;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Compiles CREATE MATERIALIZED VIEW and REBUILD, which compute a view's rows. The rows are written
 * like the rows of a table. Then the catalog records a digest (a hash) that covers the view's files
 * and the files of all tables that the view's query reads. The view is up to date as long as the
 * files still match this digest. A view whose digest is missing or does not match can be queried,
 * but the optimizer does not rewrite other queries to use that view.
 */
final class MaterializedViews {

  private final Planner planner;
  private final PlannerContextFactory plannerContexts;
  private final CoordinatorStorage storage;
  private final Catalog catalog;
  private final MaterializedViewStore store;
  private final CatalogStatements catalogStatements;
  private final MaterializedViewStatements viewStatements;
  private final InsertRunner insertRunner;

  MaterializedViews(
      Planner planner,
      PlannerContextFactory plannerContexts,
      CoordinatorStorage storage,
      CatalogStatements catalogStatements,
      InsertRunner insertRunner) {
    this.planner = planner;
    this.plannerContexts = plannerContexts;
    this.storage = storage;
    this.catalog = storage.catalog();
    this.store = storage.materializedViews();
    this.catalogStatements = catalogStatements;
    this.viewStatements = catalogStatements.materializedViewStatements();
    this.insertRunner = insertRunner;
  }

  void registerStatements(StatementRegistry table) {
    Section section = table.section(VIEWS);
    section
        .on(
            CreateMaterializedView.class,
            "CREATE MATERIALIZED VIEW",
            "create materialized view x as select a from t")
        .allowUnderImpersonation()
        .handlerRequires(SELECT, ColumnObject.class)
        .handlerRequires(CREATE, TableObject.class)
        .handlerRequires(READ, UrlObject.class)
        .handlerRequires(WRITE, UrlObject.class)
        .handleInScope(this::compileCreate);
    section
        .on(
            RebuildMaterializedView.class,
            "ALTER MATERIALIZED VIEW … REBUILD",
            "alter materialized view mv rebuild")
        .allowUnderImpersonation()
        .handlerRequires(ALTER, TableObject.class)
        .handlerRequires(SELECT, ColumnObject.class)
        .handleInScope(this::compileRebuild);
    section
        .on(
            SetRewriteEnabled.class,
            "ALTER MATERIALIZED VIEW … ENABLE, DISABLE REWRITE",
            "alter materialized view mv disable rewrite")
        .allowUnderImpersonation()
        .handlerRequires(ALTER, TableObject.class)
        .handle(this::compileSetRewriteEnabled);
    section
        .on(DropMaterializedView.class, "DROP MATERIALIZED VIEW", "drop materialized view mv")
        .allowUnderImpersonation()
        .requiresOnTable(DROP, DropMaterializedView::name)
        .handle(viewStatements::compileDrop);
    table
        .section(INSPECTION)
        .on(ShowMaterializedViews.class, "SHOW MATERIALIZED VIEWS", "show materialized views")
        .allowUnderImpersonation()
        .handlerRequires(ANY, DatabaseObject.class)
        .handle(viewStatements::compileShow);
  }

  private CompiledStatement compileCreate(StatementScope scope, CreateMaterializedView create) {
    StatementContext context = scope.context();
    PlannerContext plannerContext = plannerContexts.createContext(context);
    MaterializedViewAnalysis analysis = planner.analyzeMaterializedView(create, plannerContext);
    Optional<NewTable> storageTable = viewStatements.prepareStorageTable(context, create, analysis);
    storageTable.ifPresent(TableWrites::requireWritableFormat);
    storageTable.ifPresent(
        view -> EmptyDirectoryCheck.requireUnusedDirectory(context, storage.catalogEditor(), view));
    return storageTable.isEmpty()
        ? catalogStatements.noOpStatement()
        : compileCreate(
            InheritedTags.withInheritedTags(
                storageTable.get(),
                analysis.fillQuery(),
                scope.snapshot(),
                context.accessControl().tagPolicies()),
            create,
            analysis,
            writeSource(analysis.fillQuery(), plannerContext, scope));
  }

  private static WriteSource writeSource(
      Analysis rows, PlannerContext plannerContext, StatementScope scope) {
    return new WriteSource(
        rows, plannerContext, scope.snapshot(), scope.context().session(), scope.listener());
  }

  private CompiledStatement compileRebuild(StatementScope scope, RebuildMaterializedView rebuild) {
    StatementContext context = scope.context();
    TableSnapshot view =
        viewStatements.requireAlterableView(context, context.resolve(rebuild.name()));
    PlannerContext plannerContext = plannerContexts.createContext(context);
    return compileRebuild(
        view,
        writeSource(
            planner.analyzeMaterializedViewRebuild(view, plannerContext), plannerContext, scope));
  }

  private CompiledStatement compileSetRewriteEnabled(
      StatementContext context, SetRewriteEnabled setStatement) {
    TableSnapshot view =
        viewStatements.requireAlterableView(context, context.resolve(setStatement.name()));
    if (setStatement.enabled()) {
      planner.requireUsableForQueryRewrite(view, plannerContexts.createContext(context));
    }
    return viewStatements.compileSetRewriteEnabled(context, setStatement, view);
  }

  private CompiledStatement compileCreate(
      NewTable storageTable,
      CreateMaterializedView create,
      MaterializedViewAnalysis analysis,
      WriteSource source) {
    Definition definition =
        new Definition(
            analysis.definition().originalText(),
            analysis.definition().expandedText(),
            create.isRewriteEnabled(),
            analysis.sourceTables());
    String hdfsUser = source.snapshot().hdfsUser(storageTable.name());
    return TableWrites.createAndFill(
        insertRunner,
        catalog,
        new TableWrites.TableCreator() {
          @Override
          public TableName name() {
            return storageTable.name();
          }

          @Override
          public boolean create() {
            return store.create(
                storageTable, definition, create.definition().ifNotExists(), hdfsUser);
          }

          @Override
          public boolean undoCreation() {
            return storage
                .creationRollback(hdfsUser, source.context().constants().queryId())
                .undo(storageTable.name(), storageTable.location().isPresent());
          }

          @Override
          public ChangeStep creationIntent() {
            return storage
                .creationRollback(hdfsUser, source.context().constants().queryId())
                .describeProvisionalTable(storageTable);
          }

          @Override
          public void onRowsWritten(CancellationToken cancellation) {
            recordFileDigest(storageTable.name(), analysis.sourceTables(), source, cancellation);
          }
        },
        source);
  }

  private CompiledStatement compileRebuild(TableSnapshot view, WriteSource source) {
    List<TableName> sourceTables =
        view.materialization().map(Materialization::sources).orElse(List.of());
    WriteTarget target = new WriteTarget(view, WriteTarget.Mode.OVERWRITE_ALL);
    return TableWrites.retryableStatement(
        insertRunner.privilegeCheck(List.of(source)),
        (cancellation, commitPoint) -> {
          long rows = insertRunner.write(target, source, cancellation, commitPoint);
          recordFileDigest(view.name(), sourceTables, source, cancellation);
          return rows;
        });
  }

  /**
   * Stores the digest that marks the view as up to date. The digest covers the view's new files and
   * the files that this statement read from the source tables. Stores nothing if another statement
   * wrote any of the view's files.
   */
  private void recordFileDigest(
      TableName view,
      List<TableName> sourceTables,
      WriteSource source,
      CancellationToken cancellation) {
    String queryId = source.context().constants().queryId();
    long lockId =
        storage
            .locks()
            .acquire(
                Map.of(view, TableLock.EXCLUSIVE_WRITE),
                queryId,
                cancellation,
                MetastoreLocks.LOCK_TIMEOUT_MILLIS);
    try {
      catalog.invalidate(view);
      QuerySnapshot snapshotAfterWrite =
          catalog.openSnapshot(TemporaryNames.INTERNAL, source.snapshot().hdfsUser(view));
      try {
        Optional<TableSnapshot> table = snapshotAfterWrite.table(view);
        if (table.isPresent() && isWrittenOnlyBy(table.get(), snapshotAfterWrite, queryId)) {
          source
              .snapshot()
              .computeRebuildDigest(sourceTables, snapshotAfterWrite, view)
              .ifPresent(digest -> store.recordRebuild(view, sourceTables, digest));
        }
      } finally {
        snapshotAfterWrite.endReadTransaction();
      }
    } finally {
      storage.locks().release(lockId);
      catalog.invalidate(view);
    }
  }

  private static boolean isWrittenOnlyBy(
      TableSnapshot view, QuerySnapshot snapshot, String queryId) {
    for (List<DataFile> files : snapshot.files(view, snapshot.partitions(view))) {
      if (!files.stream()
          .allMatch(file -> HdfsBatchSinkFactory.isWrittenByQuery(file.name(), queryId))) {
        return false;
      }
    }
    return true;
  }
}
