package io.nyala.server.query;

import io.nyala.planner.Planner;
import io.nyala.planner.analyzer.Analysis;
import io.nyala.planner.analyzer.Analysis.InsertInto;
import io.nyala.planner.context.PlannerContext;
import io.nyala.planner.parser.RowChange;
import io.nyala.planner.parser.Statement;
import io.nyala.server.ddl.table.TableClauses;
import io.nyala.server.localfile.LocalTarget;
import io.nyala.server.query.InsertRunner.PlannedWrite;
import io.nyala.server.query.InsertRunner.WriteSource;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.ResultConsumer;
import io.nyala.server.statement.StatementScope;
import io.nyala.server.write.CommitPoint;
import io.nyala.server.write.NewFileSettings;
import io.nyala.server.write.NewTableWrite;
import io.nyala.server.write.OpenTarget;
import io.nyala.server.write.WriteRunner;
import io.nyala.server.write.WriteRunner.Attempt;
import io.nyala.server.write.WriteRunner.TargetFill;
import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.PartitionTransform;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableCapability;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.source.KindDetails;
import io.nyala.spi.source.WriteSpec;
import io.nyala.storage.avro.schema.AvroWriteSchema;
import io.nyala.storage.commit.DirectoryTarget;
import io.nyala.storage.commit.log.CommitLog;
import io.nyala.storage.commit.log.NeededWrites;
import io.nyala.storage.format.SerdeClasses;
import io.nyala.storage.metastore.edit.CatalogEditor;
import io.nyala.storage.metastore.model.NewTable;
import io.nyala.storage.metastore.source.TemporaryMetastore;
import io.nyala.storage.partition.PartitionValues;
import io.nyala.storage.snapshot.Catalog;
import io.nyala.storage.snapshot.QuerySnapshot;
import io.nyala.storage.snapshot.TemporaryNames;
import io.nyala.storage.write.TableWrite;
import io.nyala.storage.write.WriteProtocol;
import io.nyala.storage.write.WriteTarget;
import io.nyala.storage.write.WriteTarget.Mode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Creates the executable statements that write the rows of queries. */
record WriteStatements(
    Planner planner,
    Catalog catalog,
    CatalogEditor editor,
    WriteRunner writeRunner,
    InsertRunner runner) {

  /** The work of a statement that writes. {@code run} returns the number of rows written. */
  interface WriteAction {
    long run(CancellationToken cancellation, CommitPoint commitPoint);
  }

  /** Compiles the INSERTs of a statement, which write to existing tables or to directories. */
  CompiledStatement compileInserts(List<WriteSource> sources) {
    return compile(
        sources.stream().map(source -> new PlannedWrite(targetOfInsert(source), source)).toList(),
        () -> {});
  }

  /**
   * Compiles INSERTs of which some write to the coordinator's disk.
   *
   * @param localTargets the local directories, by the position of their INSERT
   */
  CompiledStatement compileInserts(
      List<WriteSource> sources, Map<Integer, LocalTarget> localTargets) {
    CompiledStatement checked = compileInserts(sources);
    if (localTargets.isEmpty()) {
      return checked;
    }
    return LocalTarget.stage(
        checked,
        localTargets,
        position -> {
          WriteSource source = sources.get(position);
          return NewFileSettings.of(source.scope().context(), targetOfInsert(source).table())
              .extension();
        },
        locations -> {
          List<PlannedWrite> writes = new ArrayList<>();
          for (WriteSource source : sources) {
            Analysis.WriteDestination write = source.analysis().destination().orElseThrow();
            if (localTargets.containsKey(writes.size())
                && write instanceof Analysis.InsertDirectory local) {
              write =
                  new Analysis.InsertDirectory(
                      locations.apply(writes.size()), local.storage(), local.columns());
            }
            writes.add(new PlannedWrite(targetOfInsert(write, source.queryId()), source));
          }
          return compile(writes, () -> {});
        });
  }

  /** Compiles the INSERT that replaces a LOAD DATA. */
  CompiledStatement compileLoad(LoadStatement load, WriteSource source) {
    Runnable privilegeCheck = load.privilegeCheck();
    PlannedWrite write =
        new PlannedWrite(
            targetOfInsert(source),
            source,
            Optional.empty(),
            open -> {
              open.addPrivilegeCheck(privilegeCheck);
              load.attachSources(open, source.listener());
            });
    return compile(List.of(write), load::invalidateSourceListings);
  }

  /** Describes the write of a statement for EXPLAIN. Takes no lock and creates nothing. */
  WriteSpec describe(Statement statement, Analysis analysis, StatementScope scope) {
    Analysis.WriteDestination write = analysis.destination().orElseThrow();
    if (write instanceof Analysis.CreateTable create) {
      return WriteSpec.forExplain(
          create.name(),
          create.columns(),
          create.partitionColumns(),
          Optional.empty(),
          false,
          KindDetails.PLAIN);
    }
    WriteTarget target =
        statement instanceof RowChange change
            ? targetOfChange(change, write, "")
            : targetOfInsert(write, "");
    NewFileSettings.check(scope.context(), target.table(), scope.listener()::warn);
    return writeRunner.protocolOf(target.table()).describe(target, scope.snapshot());
  }

  private static WriteTarget targetOfInsert(WriteSource source) {
    return targetOfInsert(source.analysis().destination().orElseThrow(), source.queryId());
  }

  private static WriteTarget targetOfInsert(Analysis.WriteDestination write, String queryId) {
    if (write instanceof InsertInto insert) {
      Mode mode = Mode.ofInsert(insert.overwrite());
      return new WriteTarget(insert.table(), queryId, mode, insert.staticPartition(), Map::of);
    }
    Analysis.InsertDirectory insert = (Analysis.InsertDirectory) write;
    TableSnapshot directory =
        DirectoryTarget.asTableSnapshot(
            insert.location(), TableClauses.toStorageFormat(insert.storage()), insert.columns());
    return new WriteTarget(directory, queryId, Mode.OVERWRITE);
  }

  private static WriteTarget targetOfChange(
      RowChange statement, Analysis.WriteDestination write, String queryId) {
    var change = (Analysis.ChangeRows) write;
    Mode mode = statement instanceof RowChange.Update ? Mode.UPDATE : Mode.DELETE;
    if (statement instanceof RowChange.Merge) {
      mode = change.canInsert() ? Mode.MERGE_AND_APPEND : Mode.MERGE;
    }
    return new WriteTarget(change.table(), queryId, mode);
  }

  /**
   * Compiles UPDATE, DELETE or MERGE.
   *
   * @param copyContext creates the planner context for a second query, which copies unchanged rows
   */
  CompiledStatement compileRowChange(
      RowChange statement, WriteSource source, Supplier<PlannerContext> copyContext) {
    WriteTarget target =
        targetOfChange(statement, source.analysis().destination().orElseThrow(), source.queryId());
    Optional<WriteSource> copy = analyzeCopyQuery(target, copyContext, source.scope());
    PlannedWrite write = new PlannedWrite(target, source, copy, _ -> {});
    return compile(List.of(write), () -> {});
  }

  private CompiledStatement compile(List<PlannedWrite> writes, Runnable afterCommit) {
    for (PlannedWrite write : writes) {
      WriteSource source = write.source();
      NewFileSettings.check(
          source.scope().context(), write.target().table(), source.listener()::warn);
    }
    return retryableStatement(
            runner.privilegeCheck(writes.stream().flatMap(PlannedWrite::sources).toList()),
            writeRunner.maxAttempts(writes.get(0).target().table()),
            (cancellation, commitPoint) -> {
              List<PlannedWrite> needed =
                  writes.stream().filter(write -> !isSkipped(write)).toList();
              needed.forEach(this::requireEmptyIfImmutable);
              if (needed.stream().filter(this::moveToZoneOfSources).count() > 0) {
                throw new NyalaException(
                    ErrorCode.STALE_SNAPSHOT,
                    "A temporary table was moved into an encryption zone. Run the statement again");
              }
              long rows = needed.isEmpty() ? 0 : runner.write(needed, cancellation, commitPoint);
              afterCommit.run();
              return rows;
            })
        .rehearsedAs(() -> rehearse(writes));
  }

  private void rehearse(List<PlannedWrite> writes) {
    List<WriteTarget> targets = writes.stream().map(PlannedWrite::target).toList();
    writeRunner.requireWritableTogether(targets, writeRunner.protocolOf(targets.get(0).table()));
    writes.forEach(write -> runner.rehearse(write.target(), write.source()));
    for (WriteTarget target : targets) {
      TableSnapshot table = target.table();
      if (table.has(TableCapability.HIVE_PARTITIONS)
          && table.isPartitioned()
          && target.staticPartition().size() == table.partitionColumns().size()) {
        var partition =
            new CatalogEditor.NewPartition(
                target.staticPartition().stream().map(PartitionValues::format).toList(),
                Optional.empty());
        editor.addPartitions(table, List.of(partition), true);
      }
    }
  }

  private TemporaryTableEncryption encryptionOf(TableName target, WriteSource source) {
    return new TemporaryTableEncryption(catalog, target, source.snapshot().hdfsUser(target));
  }

  /** Returns whether the target is a temporary table that has got a new, encrypted directory. */
  private boolean moveToZoneOfSources(PlannedWrite write) {
    TableSnapshot table = write.target().table();
    QuerySnapshot snapshot = write.source().snapshot();
    return TemporaryMetastore.isTemporary(table.name())
        && encryptionOf(table.name(), write.source())
            .moveToZoneOf(
                snapshot,
                () ->
                    table.isPartitioned()
                        ? snapshot.partitionIds(table).isEmpty()
                        : !hasFiles(table, snapshot.hdfsUser(table.name())));
  }

  /** Returns whether an INSERT says IF NOT EXISTS, and its partition exists. */
  private boolean isSkipped(PlannedWrite write) {
    if (!(write.source().analysis().destination().orElseThrow() instanceof InsertInto insert)
        || !insert.ifNotExists()) {
      return false;
    }
    List<String> found =
        write.source().snapshot().partitionIds(insert.table()).stream()
            .filter(partition -> partition.values().equals(insert.staticPartition()))
            .map(partition -> partition.name())
            .toList();
    found.forEach(partition -> requireLasting(write, partition));
    return !found.isEmpty();
  }

  /** Checks that a partition does not merely stem from a write that can still be undone. */
  private void requireLasting(PlannedWrite write, String partition) {
    TableSnapshot table = write.target().table();
    // The record of a transactional write does not list its partitions.
    boolean hasNoProof =
        table.has(TableCapability.METASTORE_TRANSACTIONS)
            && !writeRunner.protocolOf(table).hasRows(write.target(), write.source().snapshot());
    if (catalog.commitLog().unfinishedEntries(NeededWrites.of(table, List.of())).stream()
            .filter(entry -> !entry.state().isApplied())
            .flatMap(entry -> entry.record().tables().stream())
            .filter(change -> change.table().equals(table.name()))
            .anyMatch(change ->
                hasNoProof
                    || change.partitions().stream()
                        .anyMatch(each -> each.isNewPartition() && each.name().equals(partition)))
        || catalog.metastore().partitionsByNames(table.name(), List.of(partition)).isEmpty()) {
      catalog.invalidate(table.name());
      throw CommitLog.writeInProgressError(table.name());
    }
  }

  /**
   * Enforces the table property {@code immutable}: INSERT INTO is rejected if the target table or
   * partition already has rows.
   */
  private void requireEmptyIfImmutable(PlannedWrite write) {
    TableSnapshot table = write.target().table();
    if (write.target().mode() == Mode.APPEND
        && "true".equalsIgnoreCase(table.parameters().get("immutable"))
        && writeRunner.protocolOf(table).hasRows(write.target(), write.source().snapshot())) {
      throw HiveErrors.semanticError(
          ErrorCode.INSERT_INTO_IMMUTABLE,
          "Inserting into a non-empty immutable table is not allowed " + table.name().table());
    }
  }

  /** Compiles OPTIMIZE TABLE, ALTER TABLE … COMPACT and CONCATENATE as a query that copies rows. */
  CompiledStatement compileFileRewrite(
      TableSnapshot table,
      Optional<WriteProtocol.SmallFileLimits> smallFiles,
      PlannerContext context,
      StatementScope scope) {
    WriteTarget target = new WriteTarget(table, context.constants().queryId(), Mode.REWRITE);
    WriteSource source =
        analyzeCopyQuery(target, () -> context, scope)
            .orElseThrow(() -> table.unsupported("Rewriting files"));
    PrivilegeCheck privilegeCheck = runner.privilegeCheck(List.of(source));
    WriteProtocol protocol = writeRunner.protocolOf(table);
    return retryableStatement(
        privilegeCheck,
        writeRunner.maxAttempts(table),
        (cancellation, commitPoint) -> {
          TargetFill fill =
              new TargetFill(
                  target,
                  open -> {
                    open.beforeQuery(privilegeCheck);
                    open.write()
                        .rowCopy()
                        .ifPresent(copy -> runner.copyRows(open, copy, source, cancellation));
                    return 0;
                  });
          OpenTarget committed =
              writeRunner.run(
                  fill,
                  () -> protocol.beginRewrite(target, smallFiles, scope.snapshot(), cancellation),
                  new Attempt(scope, cancellation, commitPoint));
          int files = committed.write().rowCopy().map(TableWrite.RowCopy::fileCount).orElse(0);
          scope.listener().log(table.name() + ": " + files + " data files rewritten");
          return -1;
        });
  }

  /** Analyses and authorizes the query that copies rows into new files, if the write needs one. */
  private Optional<WriteSource> analyzeCopyQuery(
      WriteTarget target, Supplier<PlannerContext> contexts, StatementScope scope) {
    Optional<String> query =
        writeRunner.protocolOf(target.table()).copyQuery(target, scope.snapshot());
    if (query.isEmpty()) {
      return Optional.empty();
    }
    PlannerContext context = contexts.get();
    Analysis analysis = planner.analyze(planner.parse(query.get()), context.forGeneratedQuery());
    if (analysis.grantedAccess().hasAnyRestrictions()) {
      // Copying with this user's privileges would store masked values, or lose the rows that the
      // row filter hides.
      throw new NyalaException(
          ErrorCode.ACCESS_DENIED,
          "The files of "
              + target.table().name()
              + " cannot be rewritten, because a row filter or mask applies to the current user."
              + " Run the statement as a user who can read all rows and values of the table");
    }
    return Optional.of(new WriteSource(analysis.withoutCandidateViews(), context, scope));
  }

  /**
   * Compiles a CREATE TABLE AS whose table becomes visible only after all its rows are written.
   *
   * @param draft the table as the catalog will describe it, which selects the format
   */
  CompiledStatement compileAtomicCreation(
      TableSnapshot draft,
      NewTable table,
      List<PartitionTransform> partitioning,
      boolean ifNotExists,
      WriteSource source) {
    WriteTarget target = new WriteTarget(draft, source.queryId(), Mode.APPEND);
    WriteProtocol protocol = writeRunner.protocolOf(draft);
    return retryableStatement(
            runner.privilegeCheck(List.of(source)),
            (cancellation, commitPoint) -> {
              TargetFill fill =
                  new TargetFill(
                      target,
                      open -> {
                        long rows =
                            runner.fill(open, new PlannedWrite(target, source), 0, cancellation);
                        commitPoint.markPassed(); // a failed creation is never repeated
                        return rows;
                      });
              try {
                return writeRunner
                    .run(
                        fill,
                        () ->
                            protocol.beginCreation(
                                target, table, partitioning, source.snapshot(), cancellation),
                        new Attempt(source.scope(), cancellation, commitPoint))
                    .rows()
                    .count();
              } catch (NyalaException e) {
                if (ifNotExists && e.code() == ErrorCode.TABLE_EXISTS) {
                  return 0;
                }
                throw e;
              }
            })
        .rehearsedAs(
            () -> catalog.metastore().router().overlay().orElseThrow().createStandIn(table));
  }

  /** Checks that a new Hive table can be filled, and returns it with its inherited tags. */
  static NewTable prepareToFill(NewTable table, WriteSource source, CatalogEditor editor) {
    requireWritableFormat(table, source);
    EmptyDirectoryCheck.requireUnusedDirectory(source.scope().context(), editor, table);
    return InheritedTags.withInheritedTags(table, source);
  }

  /**
   * Checks that rows can be written in the format of a new table. Called before the table is
   * created and before the query runs.
   *
   * @throws NyalaException NOT_SUPPORTED if the format cannot be written
   */
  private static void requireWritableFormat(NewTable newTable, WriteSource source) {
    NewFileSettings settings =
        NewFileSettings.of(
            source.scope().context(), newTable.name(), newTable.storage(), newTable.parameters());
    StorageFormat.Kind format = newTable.storage().kind();
    if (format == StorageFormat.Kind.AVRO) {
      AvroWriteSchema.requireColumnsMatchSchema(
          newTable.name(),
          newTable.columns(),
          newTable.partitionColumns(),
          newTable.storage().withTableParameters(settings.parameters()).serdeProperties());
    }
    if (format == StorageFormat.Kind.UNSUPPORTED || SerdeClasses.isRegex(newTable.storage())) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "Table "
              + newTable.name()
              + " cannot be written: its format is "
              + newTable.storage().serdeLibrary()
              + "; choose another format with STORED AS");
    }
    settings.check(newTable.columns(), source.listener()::warn);
  }

  /**
   * Returns a statement that creates a table with its rows. If the commit fails, the statement
   * drops the table.
   *
   * @param afterWrite runs after the rows were written
   */
  CompiledStatement createAndFill(
      TableName name,
      Supplier<NewTableWrite> creations,
      boolean ifNotExists,
      Consumer<CancellationToken> afterWrite,
      WriteSource source) {
    return retryableStatement(
        runner.privilegeCheck(List.of(source)),
        (cancellation, commitPoint) -> {
          NewTableWrite creation = creations.get();
          boolean succeeded = false;
          try {
            PlannedWrite write =
                TemporaryMetastore.isTemporary(name)
                    ? planTemporaryFill(creation.create(cancellation).name(), source)
                    : planFill(creation, source, cancellation);
            long rows = runner.write(List.of(write), cancellation, commitPoint);
            afterWrite.accept(cancellation);
            creation.publish();
            succeeded = true;
            return rows;
          } catch (NyalaException e) {
            if (ifNotExists && e.code() == ErrorCode.TABLE_EXISTS && !creation.isCreated()) {
              return 0;
            }
            throw e;
          } finally {
            if (!succeeded && !creation.undo()) {
              // The table could not be dropped. Mark the commit point as passed, which prevents a
              // retry of the statement. A retry would mistake the leftover table for another user's
              // table.
              commitPoint.markPassed();
            }
          }
        });
  }

  private static PlannedWrite planFill(
      NewTableWrite creation, WriteSource source, CancellationToken cancellation) {
    TableSnapshot draft = creation.draft();
    return new PlannedWrite(
        new WriteTarget(draft, source.queryId(), Mode.ofInsert(creation.findsFiles())),
        source,
        Optional.empty(),
        open -> open.beforeCommit(() -> creation.createDrafted(draft, cancellation)));
  }

  /** A temporary table exists before its query runs, because the query decides on its directory. */
  private PlannedWrite planTemporaryFill(TableName name, WriteSource source) {
    boolean _ = encryptionOf(name, source).moveToZoneOf(source.snapshot(), () -> true);
    TableSnapshot table = NewTableWrite.load(catalog, name);
    boolean overwrite = hasFiles(table, source.snapshot().hdfsUser(name));
    return new PlannedWrite(
        new WriteTarget(table, source.queryId(), Mode.ofInsert(overwrite)), source);
  }

  /**
   * Returns whether the directory of a new table contains files. A dropped external table may have
   * left files there.
   */
  private boolean hasFiles(TableSnapshot table, String hdfsUser) {
    PartitionSnapshot directory =
        new PartitionSnapshot("", List.of(), table.location(), table.storage(), Map.of());
    QuerySnapshot snapshot = catalog.openSnapshot(TemporaryNames.INTERNAL, hdfsUser);
    try {
      return !snapshot.files(table, List.of(directory)).get(0).isEmpty();
    } finally {
      snapshot.endReadTransaction();
    }
  }

  static CompiledStatement retryableStatement(PrivilegeCheck privilegeCheck, WriteAction action) {
    return retryableStatement(privilegeCheck, CompiledStatement.DEFAULT_ATTEMPTS, action);
  }

  /**
   * Wraps an action in a statement that has no result set. The statement can be retried until the
   * action marks its {@link CommitPoint} as passed. From that point on, other users can see the
   * action's changes.
   *
   * @param maxAttempts see {@link CompiledStatement#maxAttempts}
   */
  static CompiledStatement retryableStatement(
      PrivilegeCheck privilegeCheck, int maxAttempts, WriteAction action) {
    CommitPoint commitPoint = new CommitPoint();
    return new CompiledStatement() {
      @Override
      public long run(ResultConsumer consumer, CancellationToken cancellation) {
        cancellation.check();
        return action.run(cancellation, commitPoint);
      }

      @Override
      public boolean mayRunAgain() {
        return !commitPoint.isPassed();
      }

      @Override
      public int maxAttempts() {
        return maxAttempts;
      }

      @Override
      public Runnable privilegeCheck() {
        return privilegeCheck;
      }
    };
  }

  /** Adds a table to the overlay of a rehearsal, and plans the query that would fill it. */
  void rehearseCreation(NewTable newTable, Runnable create, WriteSource source) {
    create.run();
    try {
      TableSnapshot table = NewTableWrite.load(catalog, newTable.name());
      runner.rehearse(new WriteTarget(table, source.queryId(), Mode.APPEND), source);
    } catch (NyalaException e) {
      editor.dropKeepingFiles(newTable.name());
      throw e;
    }
  }
}
