package io.nyala.server.query;

import io.nyala.planner.analyzer.Analysis;
import io.nyala.planner.analyzer.Analysis.InsertInto;
import io.nyala.server.ddl.table.TableClauses;
import io.nyala.server.query.InsertRunner.WriteSource;
import io.nyala.server.query.WriteTarget.Mode;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.ResultConsumer;
import io.nyala.server.statement.ResultSchema;
import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.session.ChangeGate;
import io.nyala.spi.session.ChangeStep;
import io.nyala.storage.avro.schema.AvroWriteSchema;
import io.nyala.storage.commit.DirectoryTarget;
import io.nyala.storage.commit.TableCreationRollback;
import io.nyala.storage.format.SerdeClasses;
import io.nyala.storage.metastore.edit.CatalogEditor;
import io.nyala.storage.metastore.model.NewTable;
import io.nyala.storage.snapshot.Catalog;
import io.nyala.storage.snapshot.QuerySnapshot;
import io.nyala.storage.snapshot.TemporaryNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Creates the executable statements for INSERT, UPDATE, DELETE, MERGE and CREATE TABLE AS. */
final class TableWrites {
  private TableWrites() {}

  /** The work of a statement that writes. {@code run} returns the number of rows written. */
  interface WriteAction {
    long run(CancellationToken cancellation, CommitPoint commitPoint);
  }

  /**
   * Returns an INSERT, UPDATE, DELETE or MERGE statement that writes to existing tables or to
   * directories.
   *
   * @param sources the queries that produce the rows: one for each INSERT of the statement, or a
   *     single one for UPDATE, DELETE or MERGE
   * @param afterCommit runs after the commit
   */
  static CompiledStatement writeToExistingTargets(
      InsertRunner runner, List<WriteSource> sources, Runnable afterCommit) {
    return retryableStatement(
        runner.privilegeCheck(sources),
        (cancellation, commitPoint) -> {
          List<InsertRunner.PlannedWrite> writes = new ArrayList<>();
          for (WriteSource source : sources) {
            Analysis.WriteDestination write = source.analysis().destination().orElseThrow();
            if (write instanceof Analysis.InsertDirectory directory) {
              writes.add(new InsertRunner.PlannedWrite(toWriteTarget(directory), source));
            } else if (write instanceof Analysis.ChangeRows change) {
              Mode mode = change.canInsert() ? Mode.CHANGE_AND_APPEND : Mode.CHANGE;
              writes.add(
                  new InsertRunner.PlannedWrite(new WriteTarget(change.table(), mode), source));
            } else if (write instanceof InsertInto insert
                && (!insert.ifNotExists() || !partitionExists(insert, source))) {
              requireEmptyIfImmutable(insert, source);
              writes.add(new InsertRunner.PlannedWrite(toWriteTarget(insert), source));
            }
          }
          long rows = writes.isEmpty() ? 0 : runner.write(writes, cancellation, commitPoint);
          afterCommit.run();
          return rows;
        });
  }

  private static WriteTarget toWriteTarget(InsertInto insert) {
    return new WriteTarget(
        insert.table(),
        Mode.ofInsert(insert.overwrite()),
        insert.staticPartition(),
        insert.dynamicPartitionColumns());
  }

  private static WriteTarget toWriteTarget(Analysis.InsertDirectory insert) {
    TableSnapshot directory =
        DirectoryTarget.asTableSnapshot(
            insert.location(), TableClauses.toStorageFormat(insert.storage()), insert.columns());
    return new WriteTarget(directory, Mode.OVERWRITE);
  }

  /**
   * Enforces the table property {@code immutable}: INSERT INTO is rejected if the target table or
   * partition already has files.
   */
  private static void requireEmptyIfImmutable(InsertInto insert, WriteSource source) {
    TableSnapshot table = insert.table();
    if (insert.overwrite() || !"true".equalsIgnoreCase(table.parameters().get("immutable"))) {
      return;
    }
    List<Literal> fixedPartitionValues = insert.staticPartition();
    List<PartitionSnapshot> targets =
        source.snapshot().partitions(table).stream()
            .filter(
                partition ->
                    partition
                        .values()
                        .subList(0, fixedPartitionValues.size())
                        .equals(fixedPartitionValues))
            .toList();
    if (source.snapshot().files(table, targets).stream().anyMatch(files -> !files.isEmpty())) {
      throw immutableTableError(table);
    }
  }

  static NyalaException immutableTableError(TableSnapshot table) {
    return HiveErrors.semanticError(
        ErrorCode.INSERT_INTO_IMMUTABLE,
        "Inserting into a non-empty immutable table is not allowed " + table.name().table());
  }

  private static boolean partitionExists(InsertInto insert, WriteSource source) {
    List<Literal> staticValues = insert.staticPartition();
    return source.snapshot().partitions(insert.table()).stream()
        .map(PartitionSnapshot::values)
        .anyMatch(values -> values.size() == staticValues.size() && values.equals(staticValues));
  }

  /**
   * Creates the table that receives the rows of a query, and drops the table if the write fails.
   */
  interface TableCreator {
    TableName name();

    /**
     * Creates the table. Returns false if a table of this name exists and the statement says IF NOT
     * EXISTS.
     */
    boolean create();

    /**
     * Drops the table that {@link #create} created. Does not remove tables or files that this
     * statement did not create. Never throws.
     *
     * @return false if the table may still exist
     */
    boolean undoCreation();

    /**
     * Returns a record of the intent to create the table. The caller stores this record before it
     * creates the table. If this coordinator fails, another coordinator uses the record to drop the
     * table, as {@link #undoCreation} would.
     */
    ChangeStep creationIntent();

    /** Called after the rows were written. */
    default void onRowsWritten(CancellationToken cancellation) {}
  }

  /**
   * Compiles CREATE TABLE AS.
   *
   * @param rollback drops the new table if the write fails; accesses HDFS as the statement's user
   * @param afterWrite runs after the rows were written
   */
  static CompiledStatement compileCreateTableAs(
      InsertRunner runner,
      Catalog catalog,
      CatalogEditor editor,
      TableCreationRollback rollback,
      NewTable newTable,
      boolean ifNotExists,
      Runnable afterWrite,
      WriteSource source) {
    return createAndFill(
        runner,
        catalog,
        new TableCreator() {
          @Override
          public TableName name() {
            return newTable.name();
          }

          @Override
          public boolean create() {
            return editor.createTable(newTable, ifNotExists);
          }

          @Override
          public boolean undoCreation() {
            return rollback.undo(newTable.name(), newTable.location().isPresent());
          }

          @Override
          public ChangeStep creationIntent() {
            return rollback.describeProvisionalTable(newTable);
          }

          @Override
          public void onRowsWritten(CancellationToken cancellation) {
            afterWrite.run();
          }
        },
        source);
  }

  /**
   * Checks that rows can be written in the format of a new table. Called before the table is
   * created and before the query runs.
   *
   * @throws NyalaException NOT_SUPPORTED if the format cannot be written
   */
  static void requireWritableFormat(NewTable newTable) {
    StorageFormat.Kind format = newTable.storage().kind();
    if (format == StorageFormat.Kind.AVRO) {
      AvroWriteSchema.requireColumnsMatchSchema(
          newTable.name(),
          newTable.columns(),
          newTable.partitionColumns(),
          newTable.storage().withTableParameters(newTable.parameters()).serdeProperties());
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
  }

  /**
   * Returns a statement that creates a table and writes its rows. If the write fails, the statement
   * drops the table.
   */
  static CompiledStatement createAndFill(
      InsertRunner runner, Catalog catalog, TableCreator creator, WriteSource source) {
    return retryableStatement(
        runner.privilegeCheck(List.of(source)),
        (cancellation, commitPoint) -> {
          ChangeGate.current().recordAndAuthorize(creator.creationIntent());
          if (!cancellation.runUndoableChange(creator::create)) {
            return 0;
          }
          boolean succeeded = false;
          try {
            TableSnapshot table = loadCreatedTable(catalog, creator.name());
            boolean overwrite = hasFiles(catalog, table, source.snapshot().hdfsUser(table.name()));
            long rows =
                runner.write(
                    new WriteTarget(table, Mode.ofInsert(overwrite)),
                    source,
                    cancellation,
                    commitPoint);
            creator.onRowsWritten(cancellation);
            succeeded = true;
            return rows;
          } finally {
            if (!succeeded && !creator.undoCreation()) {
              // The table could not be dropped. Mark the commit point as passed, which prevents a
              // retry of the statement. A retry would mistake the leftover table for another user's
              // table.
              commitPoint.markPassed();
            }
          }
        });
  }

  /**
   * Returns whether the directory of a new table contains files. A dropped external table may have
   * left files there.
   */
  private static boolean hasFiles(Catalog catalog, TableSnapshot table, String hdfsUser) {
    PartitionSnapshot directory =
        new PartitionSnapshot("", List.of(), table.location(), table.storage(), Map.of());
    QuerySnapshot snapshot = catalog.openSnapshot(TemporaryNames.INTERNAL, hdfsUser);
    try {
      return !snapshot.files(table, List.of(directory)).get(0).isEmpty();
    } finally {
      snapshot.endReadTransaction();
    }
  }

  private static TableSnapshot loadCreatedTable(Catalog catalog, TableName name) {
    QuerySnapshot snapshot = catalog.openSnapshot();
    try {
      return snapshot.table(name).orElseThrow(() -> droppedAfterCreationError(name));
    } finally {
      snapshot.endReadTransaction();
    }
  }

  private static NyalaException droppedAfterCreationError(TableName name) {
    return new NyalaException(
        ErrorCode.METASTORE_ERROR,
        "Cannot write to the new table "
            + name
            + ": it was dropped right after this statement created it. Run the statement again");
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
      public Optional<ResultSchema> schema() {
        return Optional.empty();
      }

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
}
