package io.nyala.storage.commit;

import io.nyala.spi.catalog.TableCapability;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.fault.FaultPoints;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.source.AcidWrite;
import io.nyala.storage.acid.AcidFileNames;
import io.nyala.storage.config.WriteConfig;
import io.nyala.storage.hdfs.ParallelCalls;
import io.nyala.storage.metastore.cache.MetastoreCatalog;
import io.nyala.storage.metastore.edit.AcidStatisticsWriter;
import io.nyala.storage.metastore.edit.CatalogEditor;
import io.nyala.storage.metastore.edit.WriteEvents;
import io.nyala.storage.metastore.lock.LockWait;
import io.nyala.storage.metastore.transaction.WriterTransactions;
import io.nyala.storage.metastore.transaction.WriterTransactions.LockTarget;
import io.nyala.storage.metastore.transaction.WriterTransactions.Transaction;
import io.nyala.storage.metastore.transaction.WriterTransactions.WriteOperation;
import io.nyala.storage.snapshot.QuerySnapshot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Begins writes to transactional tables. Each statement runs as one transaction of the metastore.
 * Thread-safe. Calls block while they wait for the metastore or the NameNode.
 *
 * <p>A statement first locks the tables that it writes, and only then reads them. The statement
 * thus sees the result of every writer that held the locks earlier. Write ids must increase in the
 * order in which writers get the locks, for two reasons:
 *
 * <ul>
 *   <li>If the delete of a row had a lower write id than the insert of that row, a compaction would
 *       discard the delete.
 *   <li>An overwrite replaces only the rows whose write id is lower than the overwrite's write id.
 * </ul>
 *
 * <p>To keep this order, a statement never sees a write whose id is higher than the statement's own
 * write id. If a write with a higher id has already committed, the statement restarts with a new
 * transaction. There is one exception: an update or overwrite continues if all committed writes
 * with higher ids are INSERTs. The statement then treats those INSERTs as later writes. Without
 * this exception, a steady stream of INSERTs would make the statement restart forever.
 */
public record AcidWriter(WriterTransactions transactions, Services services, WriteConfig config) {

  /**
   * The services that are needed to commit a write.
   *
   * @param staging creates and removes the staging directories of a write
   * @param parallel runs file system calls in parallel
   * @param faults the points at which tests inject failures
   */
  public record Services(
      WriteTransactionService staging,
      MetastoreCatalog catalog,
      CatalogEditor editor,
      AcidStatisticsWriter statisticsWriter,
      WriteEvents events,
      ParallelCalls parallel,
      FaultPoints faults) {}

  /**
   * A table that a statement writes to.
   *
   * @param queryId the id of the query that writes this table; each destination of a statement has
   *     a different id
   * @param partition name of the only partition that is written; empty if the statement may write
   *     several partitions, or if the table is not partitioned
   */
  public record Destination(
      TableSnapshot table, String queryId, WriteOperation operation, String partition) {
    boolean hasDynamicPartitions() {
      return table.isPartitioned() && partition.isEmpty();
    }
  }

  /** Returns the stride for a statement whose first writers need so many ids in the table. */
  public int strideFor(TableSnapshot table, int statementIds) {
    String property = table.parameters().get(WriteConfig.WRITER_BUCKETS_PROPERTY);
    return table.buckets().isPresent() || config.usesWriterBuckets(property) ? 0 : statementIds;
  }

  /** Lets recovery clean up after the interrupted writes of transactional tables. */
  public void registerRecovery() {
    FollowUps.of(services.staging())
        .register(
            AcidFollowUp.KIND, (intent, rows) -> new AcidFollowUp(this, intent).recover(rows));
  }

  /**
   * Opens a transaction, locks the tables and creates the staging directories.
   *
   * @param destinations at least one; a table may occur several times
   * @param snapshot the snapshot of the statement; the snapshot is refreshed once the locks are
   *     held
   * @param lockTimeoutMillis maximum time to wait for other writers of the same tables, including
   *     restarts
   * @throws NyalaException NOT_SUPPORTED if a destination is not a transactional table or is a
   *     materialized view
   */
  public StagedWrite begin(
      List<Destination> destinations,
      QuerySnapshot snapshot,
      CancellationToken cancellation,
      long lockTimeoutMillis) {
    Map<TableName, TableSnapshot> tables = new LinkedHashMap<>();
    for (Destination destination : destinations) {
      requireWritable(destination.table());
      tables.put(destination.table().name(), destination.table());
    }
    String names =
        tables.keySet().stream().map(TableName::toString).collect(Collectors.joining(", "));
    LockWait wait = LockWait.startingNow(lockTimeoutMillis);
    do {
      Transaction transaction = openTransaction(destinations.get(0).queryId(), names, cancellation);
      try {
        Map<TableName, Long> writeIds = new HashMap<>();
        long lockId =
            cancellation.runInterruptibly(() -> {
              tables
                  .keySet()
                  .forEach(table -> writeIds.put(table, transaction.allocateWriteId(table)));
              return transaction.lock(lockTargets(destinations), cancellation, wait);
            });
        if (cancellation.runInterruptibly(
            () ->
                tryRefreshSnapshotAndHideLaterWrites(
                    destinations, tables, writeIds, transaction, snapshot))) {
          return beginStagedWrite(
              destinations, writeIds, transaction, lockId, snapshot, cancellation);
        }
        transaction.abort();
      } catch (RuntimeException e) {
        transaction.abort();
        throw e;
      }
    } while (!wait.hasExpired());
    throw new NyalaException(
        ErrorCode.TIMED_OUT,
        "Cannot start writing to "
            + names
            + ", because other statements have been committing conflicting writes for more than "
            + lockTimeoutMillis
            + " ms; run the statement again");
  }

  /**
   * Opens a transaction. If the statement is cancelled while the metastore's response arrives, this
   * method aborts the new transaction, so that it does not stay open.
   */
  private Transaction openTransaction(
      String queryId, String tables, CancellationToken cancellation) {
    List<Transaction> opened = new ArrayList<>();
    try {
      boolean unused =
          cancellation.runInterruptibly(() -> opened.add(transactions.open(queryId, tables)));
      return opened.get(0);
    } catch (RuntimeException e) {
      opened.forEach(Transaction::abort);
      throw e;
    }
  }

  private static void requireWritable(TableSnapshot table) {
    table.require(TableCapability.METASTORE_TRANSACTIONS, "A write in a transaction");
    if (table.isMaterializedView()) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "Cannot write the materialized view "
              + table.name()
              + ", because it is stored as a transactional table; rebuild the view in Hive");
    }
  }

  private static List<LockTarget> lockTargets(List<Destination> destinations) {
    return destinations.stream()
        .map(target ->
            new LockTarget(
                target.table().name(),
                target.partition(),
                target.hasDynamicPartitions(),
                target.operation()))
        .distinct()
        .toList();
  }

  /**
   * Refreshes the snapshot, and hides the writes whose ids are higher than the statement's own
   * write id. Returns false if the statement must restart with new write ids.
   */
  private static boolean tryRefreshSnapshotAndHideLaterWrites(
      List<Destination> destinations,
      Map<TableName, TableSnapshot> tables,
      Map<TableName, Long> writeIds,
      Transaction transaction,
      QuerySnapshot snapshot) {
    snapshot.advanceToLatestCommit(tables.values());
    List<WriteOperation> operationsWithNewerCommits =
        destinations.stream()
            .filter(target ->
                snapshot
                    .visibleWrites(target.table())
                    .hasCommittedWriteAfter(writeIds.get(target.table().name())))
            .map(Destination::operation)
            .toList();
    // An INSERT always restarts if a write with a higher id has committed first. The metastore
    // reports no conflicts for INSERTs, and an overwrite with a higher write id would hide the
    // inserted rows.
    if (operationsWithNewerCommits.contains(WriteOperation.INSERT)
        || (!operationsWithNewerCommits.isEmpty() && transaction.hasConflict())) {
      return false;
    }
    tables.values().forEach(table -> snapshot.hideWritesAfter(table, writeIds.get(table.name())));
    return true;
  }

  private StagedWrite beginStagedWrite(
      List<Destination> destinations,
      Map<TableName, Long> writeIds,
      Transaction transaction,
      long lockId,
      QuerySnapshot snapshot,
      CancellationToken cancellation) {
    Map<TableName, Integer> statementIdCounts = new HashMap<>();
    List<AcidTarget> targets = new ArrayList<>();
    List<WriteTransactionService.Target> staged = new ArrayList<>();
    for (Destination destination : destinations) {
      TableName name = destination.table().name();
      boolean changesRows = destination.operation() == WriteOperation.CHANGE;
      int count = changesRows ? AcidWrite.STATEMENT_IDS_PER_CHANGE : 1;
      int end = statementIdCounts.merge(name, count, Integer::sum);
      if (end > AcidFileNames.MAX_BUCKET_OR_STATEMENT_NUMBER) {
        throw new NyalaException(
            ErrorCode.STATEMENT_TOO_LARGE,
            "The statement has more than "
                + AcidFileNames.MAX_BUCKET_OR_STATEMENT_NUMBER
                + " INSERTs into "
                + name
                + "; split the statement into several smaller ones");
      }
      long clauses = destinations.stream().filter(one -> one.table().name().equals(name)).count();
      AcidWrite acidWrite =
          new AcidWrite(
              writeIds.get(name),
              end - count,
              changesRows,
              destination.table().buckets().isPresent(),
              0,
              strideFor(destination.table(), count * (int) clauses));
      targets.add(
          cancellation.runInterruptibly(() -> new AcidTarget(destination, acidWrite, snapshot)));
      staged.add(
          new WriteTransactionService.Target(
              destination.table(),
              destination.queryId(),
              false,
              List.of(),
              new PartitionDestinations(services.catalog(), destination.table())
                  .locationOf(destination.partition())));
    }
    String hdfsUser = snapshot.hdfsUser(destinations.get(0).table().name());
    return new AcidCommit(
        this,
        transaction,
        targets,
        services.staging().beginStaging(staged, hdfsUser, lockId),
        cancellation);
  }
}
