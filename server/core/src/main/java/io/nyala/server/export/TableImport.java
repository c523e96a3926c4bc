package io.nyala.server.export;

import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.ResultConsumer;
import io.nyala.server.statement.StatementContext;
import io.nyala.server.statement.StatementScope;
import io.nyala.server.write.CommitPoint;
import io.nyala.server.write.NewTableWrite;
import io.nyala.server.write.OpenTarget;
import io.nyala.server.write.WriteRunner;
import io.nyala.server.write.WriteRunner.Attempt;
import io.nyala.server.write.WriteRunner.TargetFill;
import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.TableCapability;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TableTags;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.session.ChangeGate;
import io.nyala.spi.session.ChangeStep;
import io.nyala.spi.source.SinkReport;
import io.nyala.spi.source.WrittenFile;
import io.nyala.storage.commit.PartitionDestinations;
import io.nyala.storage.commit.TableCreationRollback;
import io.nyala.storage.export.StagingFileCopier;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.metastore.edit.CatalogEditor;
import io.nyala.storage.metastore.edit.CatalogEditor.NewPartition;
import io.nyala.storage.metastore.lock.MetastoreLocks;
import io.nyala.storage.metastore.lock.TableLock;
import io.nyala.storage.metastore.model.NewTable;
import io.nyala.storage.metastore.source.TemporaryMetastore;
import io.nyala.storage.partition.DataFile;
import io.nyala.storage.partition.PartitionNames;
import io.nyala.storage.sink.PartitionStaging;
import io.nyala.storage.snapshot.Catalog;
import io.nyala.storage.snapshot.QuerySnapshot;
import io.nyala.storage.snapshot.TemporaryNames;
import io.nyala.storage.snapshot.UnfilledTable;
import io.nyala.storage.write.WriteTarget;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Runs one authorized IMPORT. All rows become visible in one commit. */
final class TableImport {
  /**
   * The import lock makes imports into one table run one at a time. The lock's name begins with at
   * most this many characters of the table name. The metastore stores only 128 characters of a
   * lock's name.
   */
  private static final int MAX_LOCK_PREFIX_LENGTH = 100;

  private final Catalog catalog;
  private final TableCreationRollback.Factory rollbacks;
  private final HdfsAccess hdfs;
  private final CatalogEditor catalogEditor;
  private final MetastoreLocks locks;
  private final WriteRunner runner;
  private final StatementScope scope;
  private final StatementContext context;
  private final ImportSource source;
  private final Optional<RowRewriter.AnalyzedRewriteQuery> rewriteQuery;

  /** Whether the import may have left a permanent change. If so, it must not be retried. */
  private boolean mayHaveLeftChanges;

  /**
   * Whether the target is a transactional table that contains rows written by another statement. A
   * failed import normally drops the table that it has created. If this flag is set, the table is
   * kept, so that the other statement's rows are not lost. A non-transactional table needs no such
   * flag, because its rollback never deletes the files of other writers.
   */
  private boolean hasRowsOfOtherWriters;

  /**
   * Prepares one IMPORT for execution.
   *
   * @param rewriteQuery the query that reads the export; empty if its files are used unchanged
   */
  TableImport(
      Catalog catalog,
      CatalogEditor catalogEditor,
      MetastoreLocks locks,
      TableCreationRollback.Factory rollbacks,
      HdfsAccess hdfs,
      WriteRunner runner,
      StatementScope scope,
      ImportSource source,
      Optional<RowRewriter.AnalyzedRewriteQuery> rewriteQuery) {
    this.catalog = catalog;
    this.rollbacks = rollbacks;
    this.hdfs = hdfs;
    this.catalogEditor = catalogEditor;
    this.locks = locks;
    this.runner = runner;
    this.scope = scope;
    this.context = scope.context();
    this.source = source;
    this.rewriteQuery = rewriteQuery;
  }

  /**
   * Returns a statement that waits for the import that fills a table, and is then planned again.
   */
  CompiledStatement compileWaitForCreator(TableSnapshot unfilled) {
    return statementWithImportLock(unfilled.name(), _ -> UnfilledTable.requireFilled(unfilled));
  }

  CompiledStatement compileIntoExistingTable(TableSnapshot table) {
    return statementWithImportLock(
        table.name(),
        cancellation -> {
          catalog.invalidate(table.name());
          if (!TemporaryMetastore.isTemporary(table.name())
              && catalog.metastore().table(table.name()).isEmpty()) {
            // The table was dropped, for example by the rollback of another import. This error
            // makes the server plan the statement again, and the new plan creates the table.
            throw new NyalaException(
                ErrorCode.STALE_SNAPSHOT,
                "The table "
                    + table.name()
                    + " was dropped during the import. Run the statement again");
          }
          // The commit is no proof of success, because empty partitions are added afterwards.
          ChangeGate.current().recordAndAuthorize(ChangeStep.UNTRACEABLE);
          loadRowsInto(
              table,
              current -> current.authorizedLoadTarget(table.name()),
              _ -> requireEmptyTargetPartitions(table),
              cancellation);
        });
  }

  /**
   * Returns a statement that creates and fills a table, and drops the table if filling it fails.
   *
   * @param isInPlace whether the table uses the export directory as its location, so that no file
   *     is copied
   */
  CompiledStatement compileIntoNewTable(NewTable definition, boolean isInPlace) {
    TableName name = definition.name();
    return statementWithImportLock(
        name,
        cancellation -> {
          catalog.invalidate(name);
          if (catalog.metastore().table(name).isPresent()) {
            // The new plan loads into the table of the import for which this one has waited.
            throw new NyalaException(
                ErrorCode.STALE_SNAPSHOT,
                "The table " + name + " was created during the import. Run the statement again");
          }
          NewTableWrite creation =
              new NewTableWrite(
                  catalog,
                  scope,
                  rollbacks.create(context.hdfsUser(name), context.access().queryId()),
                  definition,
                  /* isView= */ false,
                  marked -> editorFor(name).createTable(marked, false));
          boolean succeeded = false;
          try {
            if (isInPlace || creation.findsFiles() || TemporaryMetastore.isTemporary(name)) {
              createAndLoad(creation, definition, isInPlace, cancellation);
            } else {
              loadAndCreate(creation, cancellation);
            }
            creation.publish();
            succeeded = true;
          } finally {
            if (hasRowsOfOtherWriters) {
              creation.publish();
            }
            mayHaveLeftChanges = succeeded || hasRowsOfOtherWriters || !creation.undo();
          }
        });
  }

  /** Creates the table first, so that the files in its directory can be adopted or checked. */
  private void createAndLoad(
      NewTableWrite creation,
      NewTable definition,
      boolean isInPlace,
      CancellationToken cancellation) {
    TableName name = definition.name();
    runner
        .limits()
        .adopt(
            context,
            name,
            () -> definition.location().stream().toList(),
            () -> creation.create(cancellation));
    TableSnapshot table = NewTableWrite.load(catalog, name);
    if (!isInPlace) {
      addPartitionsWithoutFiles(table);
      loadRowsInto(
          table,
          current -> current.require(AccessAction.CREATE, name),
          _ -> requireEmptyTargetPartitions(table),
          cancellation);
    } else if (table.isPartitioned()) {
      editorFor(name).addPartitionsAtomically(table, toNewPartitions(source.partitions()), false);
    }
  }

  private void loadAndCreate(NewTableWrite creation, CancellationToken cancellation) {
    TableSnapshot draft = creation.draft();
    loadRowsInto(
        draft,
        current -> current.require(AccessAction.CREATE, draft.name()),
        open ->
            open.beforeCommit(() -> {
              creation.createDrafted(draft, cancellation);
              addPartitionsWithoutFiles(draft);
            }),
        cancellation);
  }

  /** Completes a new table before the commit, which then decides the outcome of the statement. */
  private void addPartitionsWithoutFiles(TableSnapshot table) {
    List<NewPartition> empty =
        IntStream.range(0, source.partitions().size())
            .filter(i -> table.isPartitioned() && source.files(i).isEmpty())
            .mapToObj(i -> PartitionNames.canonicalName(table, source.partitions().get(i)))
            .map(name -> new NewPartition(PartitionNames.parseValues(name), Optional.empty()))
            .toList();
    if (!empty.isEmpty()) {
      editorFor(table.name()).addPartitions(table, empty, true);
    }
  }

  /**
   * Writes and commits the rows. The write locks the table against all other writers. The target
   * partitions therefore stay empty until the import commits.
   */
  private void loadRowsInto(
      TableSnapshot table,
      Consumer<StatementContext> authorizeTarget,
      Consumer<OpenTarget> preparation,
      CancellationToken cancellation) {
    WriteTarget target =
        new WriteTarget(table, context.access().queryId(), WriteTarget.Mode.FILL)
            .withMissingTags(
                () -> source.missingTags(table.name(), new TableTags(table.parameters())));
    List<PartitionSnapshot> partitions = List.copyOf(targetPartitions(table).values());
    TargetFill fill =
        new TargetFill(
            target,
            open -> {
              open.addPrivilegeCheck(source.privilegeCheck(authorizeTarget));
              preparation.accept(open);
              rewriteQuery.ifPresentOrElse(
                  query -> query.fill(open, partitions.size(), cancellation),
                  () -> open.add(copyFiles(table, open, cancellation), List.of()));
              return 0;
            });
    CommitPoint commitPoint = new CommitPoint();
    try {
      List<WrittenFile> files =
          runner
              .run(List.of(fill), new Attempt(scope, cancellation, commitPoint))
              .get(0)
              .rows()
              .files();
      addEmptyPartitions(table, files, partitions);
      scope.listener().log("Imported " + files.size() + " files");
    } finally {
      mayHaveLeftChanges = commitPoint.isPassed();
    }
  }

  /**
   * Checks that the partitions to fill have no files. Also checks the directories of partitions
   * that do not exist, because dropping a partition of an external table keeps its files.
   */
  private void requireEmptyTargetPartitions(TableSnapshot table) {
    catalog.invalidate(table);
    QuerySnapshot current =
        catalog.openSnapshot(TemporaryNames.INTERNAL, context.hdfsUser(table.name()));
    try {
      Map<String, PartitionSnapshot> targets = targetPartitions(table);
      List<PartitionSnapshot> checked = new ArrayList<>(targets.values());
      checked.addAll(
          current.partitionsWhere(
              table,
              existing -> targets.containsKey(PartitionNames.canonicalName(table, existing))));
      List<List<DataFile>> files = current.files(table, checked);
      for (int i = 0; i < checked.size(); i++) {
        if (!files.get(i).isEmpty()) {
          hasRowsOfOtherWriters = table.has(TableCapability.METASTORE_TRANSACTIONS);
          throw notEmptyError(table, checked.get(i));
        }
      }
    } finally {
      current.endReadTransaction();
    }
  }

  /** Returns the partitions to fill by their names, whether they exist or not. */
  private Map<String, PartitionSnapshot> targetPartitions(TableSnapshot table) {
    Map<String, PartitionSnapshot> targets = new LinkedHashMap<>();
    for (PartitionSnapshot partition : source.partitions()) {
      String name = PartitionNames.canonicalName(table, partition);
      String location = table.location() + (name.isEmpty() ? "" : "/" + name);
      targets.put(
          name,
          new PartitionSnapshot(name, partition.values(), location, table.storage(), Map.of()));
    }
    return targets;
  }

  private NyalaException notEmptyError(TableSnapshot table, PartitionSnapshot partition) {
    return table.isPartitioned()
        ? HiveErrors.semanticError(
            ErrorCode.PARTITION_EXISTS,
            "Partition already exists and has data files: "
                + partition.name()
                + " of "
                + table.name()
                + ". Empty the partition, or select other partitions with a PARTITION clause")
        : HiveErrors.semanticError(
            ErrorCode.TABLE_HAS_DATA,
            "Cannot import into "
                + table.name()
                + ": its directory contains data files. Empty the table, or choose another name"
                + " or LOCATION");
  }

  private SinkReport copyFiles(
      TableSnapshot table, OpenTarget open, CancellationToken cancellation) {
    HdfsAccess files = hdfs.asUser(context.hdfsUser(table.name()));
    PartitionStaging staging =
        new PartitionStaging(
            files,
            open.location(),
            table.location(),
            new PartitionDestinations(catalog.metastore(), table).customLocations("", false));
    StagingFileCopier copies =
        new StagingFileCopier(files, staging::directoryForFileOf, context.access().queryId());
    for (int i = 0; i < source.partitions().size(); i++) {
      String name = PartitionNames.canonicalName(table, source.partitions().get(i));
      source.files(i).forEach(file -> copies.add(file, name, source.rowCountOf(file)));
    }
    open.checkRoomFor(copies.totals());
    return new SinkReport(copies.copyAll(cancellation), List.of());
  }

  /** Adds the partitions without files, which the commit has left out. */
  private void addEmptyPartitions(
      TableSnapshot table, List<WrittenFile> files, List<PartitionSnapshot> targets) {
    Set<String> filled = Set.copyOf(files.stream().map(WrittenFile::partitionName).toList());
    List<PartitionSnapshot> empty =
        targets.stream().filter(target -> !filled.contains(target.name())).toList();
    if (table.isPartitioned() && !empty.isEmpty()) {
      try {
        editorFor(table.name()).addPartitions(table, toNewPartitions(empty), true);
      } catch (NyalaException e) {
        // The rows are committed, so a failure of the statement would mislead the client.
        scope
            .listener()
            .log(
                "All rows were imported, but "
                    + empty.size()
                    + " partitions without rows were not added: "
                    + e.getMessage());
      }
    }
  }

  private static List<NewPartition> toNewPartitions(List<PartitionSnapshot> partitions) {
    return partitions.stream()
        .map(partition ->
            new NewPartition(
                PartitionNames.parseValues(partition.name()), Optional.of(partition.location())))
        .toList();
  }

  private CatalogEditor editorFor(TableName table) {
    return catalogEditor.asUser(context.hdfsUser(table));
  }

  /**
   * Waits until no other import into the table runs. Then takes the import lock and returns its id.
   * A failed import drops the table that it has created. Without this lock, a second import could
   * fill that table just before the drop. The table's own lock cannot serve this purpose, because
   * creating and dropping the table acquire that lock themselves.
   */
  private long acquireImportLock(TableName table, CancellationToken cancellation) {
    String prefix =
        table.table().substring(0, Math.min(table.table().length(), MAX_LOCK_PREFIX_LENGTH));
    return locks.acquire(
        Map.of(new TableName(table.database(), prefix + "__import__"), TableLock.EXCLUSIVE),
        context.access().queryId(),
        cancellation,
        MetastoreLocks.LOCK_TIMEOUT_MILLIS);
  }

  private CompiledStatement statementWithImportLock(
      TableName table, Consumer<CancellationToken> action) {
    return new CompiledStatement() {
      @Override
      public long run(ResultConsumer consumer, CancellationToken cancellation) {
        cancellation.check();
        if (TemporaryMetastore.isTemporary(table)) {
          action.accept(cancellation);
          return 0;
        }
        long lock = acquireImportLock(table, cancellation);
        try {
          action.accept(cancellation);
        } finally {
          locks.release(lock);
        }
        return 0;
      }

      @Override
      public boolean mayRunAgain() {
        return !mayHaveLeftChanges;
      }
    };
  }
}
