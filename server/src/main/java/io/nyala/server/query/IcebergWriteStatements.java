package io.nyala.server.query;

import static io.nyala.spi.catalog.Identifiers.quoteName;

import io.nyala.engine.memory.MemoryPool;
import io.nyala.planner.Planner;
import io.nyala.planner.analyzer.Analysis;
import io.nyala.planner.context.PlannerContext;
import io.nyala.planner.plan.PlannedQuery;
import io.nyala.planner.plan.PlannedScan;
import io.nyala.server.query.InsertRunner.WriteSource;
import io.nyala.server.query.QueryPlans.ReadPlan;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.ExecutionListener;
import io.nyala.server.statement.StatementScope;
import io.nyala.server.statement.StatementSession;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.PartitionTransform;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.VirtualColumn;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.memory.MemoryContext;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.session.ChangeGate;
import io.nyala.spi.session.ChangeStep;
import io.nyala.spi.source.IcebergWrite;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.source.SinkReport;
import io.nyala.spi.source.WriteSpec;
import io.nyala.storage.CoordinatorStorage;
import io.nyala.storage.commit.TableMarks;
import io.nyala.storage.iceberg.IcebergCaller;
import io.nyala.storage.iceberg.ScannedFile;
import io.nyala.storage.iceberg.table.IcebergStates;
import io.nyala.storage.iceberg.write.FileRewrite;
import io.nyala.storage.iceberg.write.IcebergTableWrite;
import io.nyala.storage.iceberg.write.IcebergWriter;
import io.nyala.storage.iceberg.write.RowChangeKind;
import io.nyala.storage.iceberg.write.RowChanges;
import io.nyala.storage.metastore.model.NewTable;
import io.nyala.storage.snapshot.QuerySnapshot;
import io.nyala.storage.split.SplitPlanner;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Compiles and runs the statements that write rows to Iceberg tables: INSERT, UPDATE, DELETE,
 * MERGE, CREATE TABLE AS, and the rewrite of data files. Executors write the data files; the
 * coordinator then commits a new snapshot. Thread-safe.
 */
final class IcebergWriteStatements {
  /** Maximum number of times that a statement is run if its commit conflicts with other writers. */
  private static final int MAX_ATTEMPTS = 20;

  /**
   * The maximum heap size is divided by this number to get the limit of {@link
   * #deletedPositionsMemory}. Iceberg records the deleted rows of a data file in a bitmap, called a
   * deletion vector. To write a new deletion vector, a commit must load into memory the positions
   * of the rows that earlier statements have deleted.
   */
  private static final int DELETES_HEAP_DIVISOR = 8;

  private final Planner planner;
  private final IcebergWriter writer;
  private final TableMarks tableMarks;

  private final QueryPlans plans;
  private final InsertRunner insertRunner;

  /** Memory into which commits load the positions of deleted rows. */
  private final MemoryPool deletedPositionsMemory =
      MemoryPool.root(
          "deleted rows of Iceberg tables",
          Runtime.getRuntime().maxMemory() / DELETES_HEAP_DIVISOR,
          "Run OPTIMIZE TABLE first, or give the coordinator a larger heap");

  IcebergWriteStatements(
      Planner planner, CoordinatorStorage storage, QueryPlans plans, InsertRunner insertRunner) {
    this.planner = planner;
    this.writer = storage.icebergWriter();
    this.tableMarks = storage.tableMarks();

    this.plans = plans;
    this.insertRunner = insertRunner;
  }

  /**
   * Returns whether the writes of a statement go to Iceberg tables.
   *
   * @throws NyalaException NOT_SUPPORTED if the statement writes both Iceberg tables and other
   *     targets
   */
  static boolean writesIcebergTables(List<WriteSource> sources) {
    long icebergTargetCount =
        sources.stream()
            .filter(source -> targetTable(source).filter(TableSnapshot::isIceberg).isPresent())
            .count();
    if (icebergTargetCount > 0 && icebergTargetCount < sources.size()) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "One statement cannot write Iceberg tables together with other tables or directories. Use"
              + " two statements");
    }
    return icebergTargetCount > 0;
  }

  private static Optional<TableSnapshot> targetTable(WriteSource source) {
    Analysis.WriteDestination write = source.analysis().destination().orElseThrow();
    if (write instanceof Analysis.InsertInto insert) {
      return Optional.of(insert.table());
    }
    return write instanceof Analysis.ChangeRows change
        ? Optional.of(change.table())
        : Optional.empty();
  }

  /**
   * Compiles a statement with one or more INSERT clauses. All rows are written before the first
   * commit. Iceberg cannot commit several tables at once, so the INSERTs are committed one after
   * another, as in Hive.
   */
  CompiledStatement compileInsert(List<WriteSource> sources) {
    rejectOverlappingOverwrites(sources);
    return TableWrites.retryableStatement(
        insertRunner.privilegeCheck(sources),
        MAX_ATTEMPTS,
        (cancellation, commitPoint) -> {
          List<IcebergTableWrite> writes = new ArrayList<>();
          try {
            long rows = 0;
            for (WriteSource source : sources) {
              Analysis.InsertInto insert =
                  (Analysis.InsertInto) source.analysis().destination().orElseThrow();
              IcebergTableWrite write = beginWrite(source, insert.table(), cancellation);
              writes.add(write);
              if (!source.marks().isEmpty()) {
                write.attachWriteMarks(
                    source.marks(), tableMarks.readMarksFromLog(write.name(), cancellation));
              }
              if (insert.overwrite()) {
                write.requireOverwritable();
              } else {
                requireEmptyIfImmutable(source, insert.table());
              }
              rows +=
                  write.addFiles(
                      runWriteQuery(
                          write,
                          planWriteQuery(write, source, IcebergWrite.RowOrigin.NEW, cancellation),
                          cancellation));
            }
            insertRunner.privilegeCheck(sources).run();
            ChangeGate.current().setRowCountOfNextCommit(rows);
            if (writes.size() > 1) {
              ChangeGate.current().recordAndAuthorize(ChangeStep.UNTRACEABLE);
            }
            commitInserts(sources, writes, commitPoint);

            return rows;
          } finally {
            writes.forEach(IcebergTableWrite::close);
          }
        });
  }

  /**
   * Rejects a statement in which an INSERT OVERWRITE could replace the rows that another INSERT of
   * the same statement writes.
   */
  private static void rejectOverlappingOverwrites(List<WriteSource> sources) {
    List<Analysis.InsertInto> inserts =
        sources.stream()
            .map(source -> (Analysis.InsertInto) source.analysis().destination().orElseThrow())
            .toList();
    for (int i = 0; i < inserts.size(); i++) {
      Analysis.InsertInto later = inserts.get(i);
      for (Analysis.InsertInto earlier : inserts.subList(0, i)) {
        if (earlier.table().name().equals(later.table().name())
            && (earlier.overwrite() || later.overwrite())
            && (earlier.staticPartition().isEmpty() || later.staticPartition().isEmpty())) {
          throw new NyalaException(
              ErrorCode.NOT_SUPPORTED,
              "One statement cannot overwrite the Iceberg table "
                  + later.table().name()
                  + " and write to it with another INSERT, unless both INSERTs give a value"
                  + " for every partition column. Use two statements");
        }
      }
    }
  }

  /**
   * Rejects INSERT INTO if the target table has the property {@code immutable} and already contains
   * rows.
   */
  private static void requireEmptyIfImmutable(WriteSource source, TableSnapshot table) {
    if ("true".equalsIgnoreCase(table.parameters().get("immutable"))
        && IcebergStates.stateOf(source.snapshot(), table).statistics().rows().orElse(1) > 0) {
      throw TableWrites.immutableTableError(table);
    }
  }

  private void commitInserts(
      List<WriteSource> sources, List<IcebergTableWrite> writes, CommitPoint commitPoint) {
    for (int i = 0; i < sources.size(); i++) {
      Analysis.InsertInto insert =
          (Analysis.InsertInto) sources.get(i).analysis().destination().orElseThrow();
      try {

        if (insert.overwrite()) {
          writes.get(i).commitOverwrite(insert.staticPartition());
        } else {
          writes.get(i).commitAppend();
        }
      } catch (NyalaException e) {
        if (i == 0) {
          throw e;
        }
        // Do not reuse the error code of the cause. That code could make a client retry the
        // statement and repeat the INSERTs that are already committed.
        throw new NyalaException(
            ErrorCode.OUTCOME_UNKNOWN,
            "The statement was committed only in part. Its first "
                + i
                + " INSERTs are committed. The INSERT into "
                + insert.table().name()
                + " failed and may or may not be committed. Any later INSERTs are not committed."
                + " Do not repeat the whole statement. The cause: "
                + e.getMessage(),
            e);
      }
      commitPoint.markPassed();
    }
  }

  /**
   * Compiles UPDATE, DELETE or MERGE.
   *
   * @param copyContext planner context for a second query. In copy-on-write mode, each data file
   *     with a changed row is replaced, and the second query copies the file's unchanged rows to a
   *     new file.
   */
  CompiledStatement compileRowChange(
      WriteSource source, RowChangeKind kind, PlannerContext copyContext) {
    TableSnapshot table = targetTable(source).orElseThrow();
    Optional<WriteSource> copySource =
        kind.isCopyOnWrite(IcebergStates.stateOf(source.snapshot(), table))
            ? Optional.of(
                analyzeCopyQuery(
                    table, copyContext, source.snapshot(), source.session(), source.listener()))
            : Optional.empty();
    PrivilegeCheck privilegeCheck =
        insertRunner.privilegeCheck(Stream.concat(Stream.of(source), copySource.stream()).toList());
    return TableWrites.retryableStatement(
        privilegeCheck,
        MAX_ATTEMPTS,
        (cancellation, commitPoint) -> {
          try (IcebergTableWrite write = beginWrite(source, table, cancellation);
              MemoryContext memory =
                  deletedPositionsMemory.createChild(source.context().constants().queryId())) {
            PlannedWriteQuery query =
                planWriteQuery(
                    write,
                    source,
                    kind == RowChangeKind.DELETE
                        ? IcebergWrite.RowOrigin.DELETED
                        : IcebergWrite.RowOrigin.CHANGED,
                    cancellation);
            RowChanges changes =
                write.collectRowChanges(
                    runWriteQuery(write, query, cancellation),
                    QueryPlans.scanSpecsOf(query.planned(), table),
                    kind);
            long rows = changes.changedRowCount();
            if (changes.needsCopyOfRemainingRows()) {
              copyRows(
                  write,
                  planWriteQuery(
                      write, copySource.orElseThrow(), IcebergWrite.RowOrigin.COPIED, cancellation),
                  changes::filesToCopy,
                  cancellation);
            }
            ChangeGate.current().setRowCountOfNextCommit(rows);
            changes.commit(memory, privilegeCheck);
            commitPoint.markPassed();
            source.listener().log(table.name() + ": " + rows + " rows changed");
            return rows;
          }
        });
  }

  /** Compiles CREATE TABLE AS. The table becomes visible only after all its rows are written. */
  CompiledStatement compileCreateTableAs(
      WriteSource source,
      NewTable table,
      List<PartitionTransform> transforms,
      boolean ifNotExists) {
    PrivilegeCheck privilegeCheck = insertRunner.privilegeCheck(List.of(source));
    return TableWrites.retryableStatement(
        privilegeCheck,
        (cancellation, commitPoint) -> {
          try (IcebergTableWrite write =
              writer.beginCreation(
                  icebergCaller(source, table.name(), cancellation), table, transforms)) {
            long rows =
                write.addFiles(
                    runWriteQuery(
                        write,
                        planWriteQuery(write, source, IcebergWrite.RowOrigin.NEW, cancellation),
                        cancellation));
            privilegeCheck.run();
            commitPoint.markPassed();
            ChangeGate.current().setRowCountOfNextCommit(rows);
            write.commitAppend();
            return rows;
          } catch (NyalaException e) {
            if (ifNotExists && e.code() == ErrorCode.TABLE_EXISTS) {
              return 0;
            }
            throw e;
          }
        });
  }

  /**
   * Compiles OPTIMIZE TABLE, ALTER TABLE … COMPACT and CONCATENATE, which all rewrite data files.
   *
   * @param chooser selects the data files to rewrite
   */
  CompiledStatement compileFileRewrite(
      TableSnapshot table,
      PlannerContext context,
      StatementScope scope,
      Function<IcebergTableWrite, FileRewrite> chooser) {
    WriteSource copySource =
        analyzeCopyQuery(
            table, context, scope.snapshot(), scope.context().session(), scope.listener());
    PrivilegeCheck privilegeCheck = insertRunner.privilegeCheck(List.of(copySource));
    return TableWrites.retryableStatement(
        privilegeCheck,
        MAX_ATTEMPTS,
        (cancellation, commitPoint) -> {
          try (IcebergTableWrite write = beginWrite(copySource, table, cancellation)) {
            FileRewrite rewrite = chooser.apply(write);
            if (rewrite.fileCount() > 0) {
              IcebergWrite.RowOrigin rows =
                  rewrite.fitsIntoOneFile()
                      ? IcebergWrite.RowOrigin.COPIED_BY_ONE_TASK
                      : IcebergWrite.RowOrigin.COPIED;
              copyRows(
                  write,
                  planWriteQuery(write, copySource, rows, cancellation),
                  rewrite::filesToCopy,
                  cancellation);
              privilegeCheck.run();
              rewrite.commit();
              commitPoint.markPassed();
            }
            scope
                .listener()
                .log(table.name() + ": " + rewrite.fileCount() + " data files rewritten");
            return -1;
          }
        });
  }

  /**
   * Builds, analyses and authorizes a query that selects all columns of a table. The query is used
   * to copy rows into new data files.
   */
  private WriteSource analyzeCopyQuery(
      TableSnapshot table,
      PlannerContext context,
      QuerySnapshot snapshot,
      StatementSession session,
      ExecutionListener listener) {
    List<Column> columns = new ArrayList<>(table.columns());
    if (snapshot.icebergLayout(table).hasRowLineage()) {
      columns.add(VirtualColumn.ROW__LINEAGE__ID.column());
      columns.add(VirtualColumn.LAST__UPDATED__SEQUENCE__NUMBER.column());
    }
    table.requireVirtualColumnsNotHidden(columns.subList(table.columns().size(), columns.size()));
    String query = StatisticsStatements.queryText(table, columns);
    if (table.isTimeTravelOrMetadataTable()) {
      query +=
          "."
              + quoteName(
                  "branch_" + IcebergStates.stateOf(snapshot, table).requireWritableBranch());
    }
    Analysis analysis = planner.analyze(planner.parse(query), context);
    if (analysis.grantedAccess().hasAnyRestrictions()) {
      // Copying with this user's privileges would store masked values, or lose the rows that the
      // row filter hides.
      throw new NyalaException(
          ErrorCode.ACCESS_DENIED,
          "The files of "
              + table.name()
              + " cannot be rewritten, because a row filter or mask applies to the current user."
              + " Run"
              + " the statement as a user who can read all rows and values of the table");
    }
    return new WriteSource(analysis.withoutCandidateViews(), context, snapshot, session, listener);
  }

  private IcebergTableWrite beginWrite(
      WriteSource source, TableSnapshot table, CancellationToken cancellation) {
    IcebergCaller caller = icebergCaller(source, table.name(), cancellation);
    Map<String, Set<String>> tags =
        source.analysis().destination().isPresent()
            ? InsertRunner.missingTags(source, table, table.columns())
            : Map.of();
    return cancellation.runInterruptibly(
        () ->
            writer.begin(
                caller, table.name(), IcebergStates.stateOf(source.snapshot(), table), tags));
  }

  private static IcebergCaller icebergCaller(
      WriteSource source, TableName table, CancellationToken cancellation) {
    return new IcebergCaller(
        source.snapshot().hdfsUser(table), source.context().constants().queryId(), cancellation);
  }

  /**
   * A planned query that writes its rows to data files, together with the analysed statement from
   * which it was planned.
   */
  private record PlannedWriteQuery(WriteSource source, PlannedQuery planned) {}

  private PlannedWriteQuery planWriteQuery(
      IcebergTableWrite write,
      WriteSource source,
      IcebergWrite.RowOrigin rows,
      CancellationToken cancellation) {
    WriteSpec spec =
        write.writeSpec(
            rows, InsertRunner.signWriteDecision(source, write.name(), write.dataDirectory()));
    return new PlannedWriteQuery(
        source,
        plans.planWrite(
            source.analysis(), spec, source.context(), source.settings(), cancellation));
  }

  private SinkReport runWriteQuery(
      IcebergTableWrite write, PlannedWriteQuery query, CancellationToken cancellation) {
    WriteSource source = query.source();
    Set<Integer> hiddenNodes =
        ReadSummary.hiddenPlanNodeIds(query.planned(), source.analysis().grantedAccess());
    ReadPlan readPlan = plans.planSplits(query.planned(), source, hiddenNodes, cancellation);
    ReadSummary.logScans(query.planned(), hiddenNodes, readPlan, source.listener());
    SinkReport report =
        insertRunner.run(
            query.planned(), readPlan, source, cancellation, write::deleteUnlessCommitted);
    insertRunner.recheckPrivileges(
        source, QueryDriver.requiredAccess(source.analysis(), query.planned()));
    return report;
  }

  /**
   * Copies the rows of selected data files into new files. Runs the query from {@link
   * #analyzeCopyQuery} with its scan restricted to {@code files}.
   */
  private void copyRows(
      IcebergTableWrite write,
      PlannedWriteQuery query,
      Function<ScanSpec, List<ScannedFile>> files,
      CancellationToken cancellation) {
    PlannedScan scan = query.planned().scans().get(0);
    ScanSpec spec = QueryPlans.scanSpecsOf(query.planned(), scan.table()).get(0);
    SplitPlanner.PlannedSplits splits =
        cancellation.runInterruptibly(
            () ->
                IcebergStates.of(query.source().snapshot(), scan.table())
                    .planSplits(scan.table(), spec, files.apply(spec)));
    ReadPlan readPlan =
        new ReadPlan(Map.of(scan.nodeId(), splits.splits()), Map.of(scan.nodeId(), splits));
    ReadSummary.logScans(query.planned(), Set.of(), readPlan, query.source().listener());
    long unused =
        write.addFiles(
            insertRunner.run(
                query.planned(),
                readPlan,
                query.source(),
                cancellation,
                write::deleteUnlessCommitted));
  }
}
