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
import io.nyala.planner.analyzer.MaterializedViewAnalysis;
import io.nyala.planner.context.MaterializedViewTrust;
import io.nyala.planner.context.PlannerContext;
import io.nyala.planner.parser.MaterializedViewStatement.CreateMaterializedView;
import io.nyala.planner.parser.MaterializedViewStatement.DropMaterializedView;
import io.nyala.planner.parser.MaterializedViewStatement.RebuildMaterializedView;
import io.nyala.planner.parser.MaterializedViewStatement.SetRewriteEnabled;
import io.nyala.planner.parser.MaterializedViewStatement.ShowMaterializedViews;
import io.nyala.server.ddl.CatalogStatements;
import io.nyala.server.ddl.task.CatalogStatementFactory;
import io.nyala.server.ddl.view.MaterializedViewStatements;
import io.nyala.server.query.InsertRunner.WriteSource;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.StatementContext;
import io.nyala.server.statement.StatementRegistry;
import io.nyala.server.statement.StatementRegistry.Section;
import io.nyala.server.statement.StatementScope;
import io.nyala.server.write.NewTableWrite;
import io.nyala.spi.catalog.Materialization;
import io.nyala.spi.catalog.Materialization.Authors;
import io.nyala.spi.catalog.Materialization.Build;
import io.nyala.spi.catalog.Materialization.Digests;
import io.nyala.spi.catalog.Materialization.Sources;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.SecurableObject.ColumnObject;
import io.nyala.spi.security.SecurableObject.DatabaseObject;
import io.nyala.spi.security.SecurableObject.TableObject;
import io.nyala.spi.security.SecurableObject.UrlObject;
import io.nyala.spi.session.CancellationToken;
import io.nyala.storage.commit.TableCreationRollback;
import io.nyala.storage.metastore.edit.CatalogEditor;
import io.nyala.storage.metastore.edit.MaterializedViewStore;
import io.nyala.storage.metastore.edit.MaterializedViewStore.Definition;
import io.nyala.storage.metastore.lock.MetastoreLocks;
import io.nyala.storage.metastore.lock.TableLock;
import io.nyala.storage.metastore.model.NewTable;
import io.nyala.storage.partition.DataFile;
import io.nyala.storage.sink.HdfsBatchSinkFactory;
import io.nyala.storage.snapshot.Catalog;
import io.nyala.storage.snapshot.QuerySnapshot;
import io.nyala.storage.snapshot.TemporaryNames;
import io.nyala.storage.snapshot.ViewDigests;
import io.nyala.storage.write.WriteTarget;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Compiles CREATE MATERIALIZED VIEW and REBUILD, which compute a view's rows. The rows are written
 * like the rows of a table. Then the catalog stores a signed record of the build, with the view's
 * authors and with digests of the view and its sources. A view whose record is missing or does not
 * match can be queried, but the optimizer does not rewrite other queries to use that view.
 */
final class MaterializedViews {

  private final Planner planner;
  private final PlannerContextFactory plannerContexts;
  private final CatalogEditor catalogEditor;
  private final TableCreationRollback.Factory rollbacks;
  private final MetastoreLocks locks;
  private final Catalog catalog;
  private final MaterializedViewStore store;
  private final MaterializedViewStatements viewStatements;
  private final InsertRunner insertRunner;
  private final WriteStatements writes;

  MaterializedViews(
      Planner planner,
      PlannerContextFactory plannerContexts,
      Catalog catalog,
      CatalogEditor catalogEditor,
      MaterializedViewStore materializedViews,
      MetastoreLocks locks,
      TableCreationRollback.Factory rollbacks,
      CatalogStatements catalogStatements,
      InsertRunner insertRunner,
      WriteStatements writes) {
    this.planner = planner;
    this.plannerContexts = plannerContexts;
    this.catalogEditor = catalogEditor;
    this.rollbacks = rollbacks;
    this.locks = locks;
    this.catalog = catalog;
    this.store = materializedViews;
    this.viewStatements = catalogStatements.materializedViewStatements();
    this.insertRunner = insertRunner;
    this.writes = writes;
  }

  void registerStatements(StatementRegistry table) {
    Section section = table.section(VIEWS);
    section
        .on(
            CreateMaterializedView.class,
            "CREATE MATERIALIZED VIEW",
            "create materialized view totals as select b, sum(a) total from t group by b")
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
        .handleInScope(viewStatements::compileDrop);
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
    WriteSource source = new WriteSource(analysis.fillQuery(), plannerContext, scope);
    return viewStatements
        .prepareStorageTable(context, create, analysis)
        .map(table -> WriteStatements.prepareToFill(table, source, catalogEditor))
        .map(table -> compileCreate(table, create, analysis, source))
        .orElseGet(CatalogStatementFactory::noOp);
  }

  private CompiledStatement compileRebuild(StatementScope scope, RebuildMaterializedView rebuild) {
    StatementContext context = scope.context();
    TableSnapshot view =
        viewStatements.requireAlterableView(context, context.resolve(rebuild.name()));
    PlannerContext plannerContext = plannerContexts.createContext(context);
    MaterializedViewAnalysis analysis =
        planner.analyzeMaterializedViewRebuild(view, plannerContext);
    return compileRebuild(
        view, analysis, new WriteSource(analysis.fillQuery(), plannerContext, scope));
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
    for (TableName read : analysis.sources().tables()) {
      // The metastore stores a reference to each source table.
      writes
          .catalog()
          .metastore()
          .externalCatalogs()
          .requireInMetastore(read.database(), "A materialized view over " + read);
    }
    boolean mayChangeSources =
        MaterializedViewTrust.of(source.context())
            .mayChange(storageTable.owner(), analysis.sources().tables());
    Definition definition =
        new Definition(
            analysis.definition().originalText(),
            analysis.definition().expandedText(),
            create.isRewriteEnabled(),
            analysis.sources().tables(),
            mayChangeSources);
    String hdfsUser = source.snapshot().hdfsUser(storageTable.name());
    return writes
        .createAndFill(
            storageTable.name(),
            () ->
                new NewTableWrite(
                    writes.catalog(),
                    source.scope(),
                    rollbacks.create(hdfsUser, source.queryId()),
                    storageTable,
                    /* isView= */ true,
                    marked -> store.create(marked, definition, hdfsUser)),
            create.definition().ifNotExists(),
            cancellation ->
                recordBuild(
                    storageTable.name(),
                    definition.expandedText(),
                    analysis.sources(),
                    source,
                    cancellation),
            source)
        .rehearsedAs(() ->
            writes.rehearseCreation(
                storageTable, () -> store.create(storageTable, definition, ""), source));
  }

  private CompiledStatement compileRebuild(
      TableSnapshot view, MaterializedViewAnalysis analysis, WriteSource source) {
    WriteTarget target = new WriteTarget(view, source.queryId(), WriteTarget.Mode.OVERWRITE_ALL);
    return WriteStatements.retryableStatement(
        insertRunner.privilegeCheck(List.of(source)),
        (cancellation, commitPoint) -> {
          long rows =
              insertRunner.write(
                  List.of(new InsertRunner.PlannedWrite(target, source)),
                  cancellation,
                  commitPoint);
          String text = view.viewText().orElse("");
          try {
            if (!view.parameters().containsKey(Materialization.BUILD_PARAMETER)
                && !analysis.definition().settings().isEmpty()) {
              // A view of Hive keeps the site's settings with which Nyala has first computed its
              // rows.
              store.rememberSettings(view.name(), text, analysis.definition().settings());
            }
            recordBuild(view.name(), text, analysis.sources(), source, cancellation);
          } catch (NyalaException e) {
            // The rows are committed. The earlier record does not match the view's new files.
            source
                .listener()
                .warn(
                    "The materialized view "
                        + view.name()
                        + " has its new rows, but may count as outdated until the next REBUILD: "
                        + e.getMessage());
          }
          return rows;
        });
  }

  /**
   * Stores the record that marks the view as up to date. If another statement wrote any of the
   * view's files, the record has no digests.
   *
   * @param text the query from which the rows were computed
   */
  private void recordBuild(
      TableName view,
      String text,
      Sources sources,
      WriteSource source,
      CancellationToken cancellation) {
    String queryId = source.queryId();
    long lockId =
        locks.acquire(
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
        if (table.isPresent() && table.get().viewText().equals(Optional.of(text))) {
          Digests digests =
              isWrittenOnlyBy(table.get(), snapshotAfterWrite, queryId)
                  ? ViewDigests.compute(view, sources, source.snapshot(), snapshotAfterWrite)
                  : Digests.NONE;
          storeBuild(table.get(), sources, digests, source);
        }
      } finally {
        snapshotAfterWrite.endReadTransaction();
      }
    } finally {
      locks.release(lockId);
      catalog.invalidate(view);
    }
  }

  private void storeBuild(
      TableSnapshot view, Sources sources, Digests digests, WriteSource source) {
    MaterializedViewTrust trust = MaterializedViewTrust.of(source.context());
    Authors authors = trust.authorsAfterBuild(view);
    Build build =
        new Build(
            authors, sources, digests, Instant.now(), source.context().constants().zone(), "");
    // A user who may only read a table must not keep its owner from dropping it.
    boolean protectsSources =
        authors.creators().stream().allMatch(user -> trust.mayChange(user, sources.tables()));
    store.recordBuild(view.name(), trust.sign(view, build), protectsSources);
    if (!protectsSources && view.materialization().orElseThrow().isRewriteEnabled()) {
      source
          .listener()
          .log(
              "The queries of other users do not use the materialized view "
                  + view.name()
                  + ", because its creator may not change all of its source tables");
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
