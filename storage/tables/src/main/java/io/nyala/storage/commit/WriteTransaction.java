package io.nyala.storage.commit;

import io.nyala.spi.catalog.TableKind;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.session.ChangeGate;
import io.nyala.spi.session.ChangeStep;
import io.nyala.spi.source.SinkReport;
import io.nyala.spi.source.WrittenFile;
import io.nyala.storage.commit.log.CommitRecord;
import io.nyala.storage.commit.log.CommitRecord.TableChange;
import io.nyala.storage.commit.log.CommitState;
import io.nyala.storage.metastore.lock.MetastoreLocks;
import io.nyala.storage.metastore.source.TemporaryMetastore;
import io.nyala.storage.metastore.statistics.StatisticsDelta;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The writes of one statement to non-transactional tables. The new files are written to staging
 * directories, and the writes are then committed or rolled back together. Only one thread at a time
 * may use an instance.
 *
 * <p>The commit decision is the moment at which the write's commit record is stored in HDFS. If the
 * coordinator dies, recovery ({@link WriteTransactionService#recover}) completes the write if that
 * record exists, and otherwise rolls the write back.
 */
public final class WriteTransaction implements StagedWrite {
  private static final Logger LOG = LoggerFactory.getLogger(WriteTransaction.class);

  private final WriteTransactionService writeTransactions;
  private final List<WriteTransactionService.Target> targets;

  /** The record that was stored when the write began. It names the staging directories. */
  private final CommitRecord intentRecord;

  private final CancellationToken cancellation;
  private final Set<String> logLines = new ConcurrentSkipListSet<>();
  private boolean isCommittedOrAborted;

  /**
   * Whether this write was reported to the statement's ChangeGate. The gate records each change
   * before it happens, so that other coordinators can look up the outcome. If the write was
   * reported, its rollback must be recorded too.
   */
  private boolean isReportedToChangeGate;

  /**
   * The change of the table's write marks, which are named values that are committed together with
   * the rows.
   */
  private Optional<TableMarks.Update> writeMarksUpdate = Optional.empty();

  /** The id of the lock that {@link #lockDirectories} took; 0 for none. */
  private long directoryLockId;

  WriteTransaction(
      WriteTransactionService writeTransactions,
      List<WriteTransactionService.Target> targets,
      CommitRecord intentRecord,
      CancellationToken cancellation) {
    this.writeTransactions = writeTransactions;
    this.targets = List.copyOf(targets);
    this.intentRecord = intentRecord;
    this.cancellation = cancellation;
  }

  /** Returns the staging directory of the first or only target. */
  public String stagingLocation() {
    return stagingLocation(0);
  }

  @Override
  public String stagingLocation(int targetIndex) {
    return intentRecord.tables().get(targetIndex).stagingLocation();
  }

  @Override
  public void attachMarkUpdate(TableMarks.Update update) {
    writeMarksUpdate = Optional.of(update);
  }

  /**
   * What the statement has written to one target.
   *
   * @param report the files and statistics that the tasks produced; failed and duplicate task
   *     attempts are excluded
   * @param staticPartition name of the partition in the statement's PARTITION clause, which INSERT
   *     OVERWRITE replaces even without new rows; empty if there is none or the table is
   *     unpartitioned
   * @param overwritesWholeTable whether an overwrite also empties the partitions that got no rows
   */
  public record TargetOutput(
      SinkReport report, String staticPartition, boolean overwritesWholeTable) {
    ForcedPartitions forcedPartitions(boolean overwrite) {
      return (table, existing) ->
          overwrite && overwritesWholeTable
              ? List.copyOf(existing)
              : partitionsChangedWithoutRows(table, existing, staticPartition, overwrite);
    }
  }

  /**
   * The numbers of rows that a commit has made visible in one target.
   *
   * @param rows -1 if the number is unknown
   */
  public record Result(long rows, Map<String, Long> rowsByPartition) {
    public Result {
      rowsByPartition = Map.copyOf(rowsByPartition);
    }
  }

  /**
   * Makes the new files of all targets visible, or none of them. When this method returns, readers
   * of every coordinator see the new state.
   *
   * <p>After a failure before the commit decision, the write is rolled back and the old state
   * stays. {@link FailedCommit} handles a failure that follows the decision. A cancellation takes
   * effect only before the decision.
   *
   * @param outputs what the tasks have written: one entry for each target, in the order of the
   *     targets
   */
  @Override
  public void commit(List<TargetOutput> outputs) {
    List<ForcedPartitions> forcedPartitionsByTarget = new ArrayList<>();
    for (int i = 0; i < outputs.size(); i++) {
      forcedPartitionsByTarget.add(outputs.get(i).forcedPartitions(targets.get(i).overwrite()));
    }
    commit(outputs.stream().map(TargetOutput::report).toList(), forcedPartitionsByTarget);
  }

  @Override
  public void truncate(Collection<String> partitions) {
    commit(List.of(new SinkReport(List.of(), List.of())), List.of(truncatedPartitions(partitions)));
  }

  static ForcedPartitions truncatedPartitions(Collection<String> partitions) {
    return (table, existing) ->
        table.isPartitioned()
            ? partitions.stream().filter(existing::contains).toList()
            : List.of("");
  }

  /**
   * Moves the source files of LOAD DATA into the staging directory of the statement's only target,
   * where other statements cannot find the files. If the write fails, the files are moved back.
   *
   * @return the paths of the files in the staging directory, in the order of {@link
   *     WriteTransactionService.Target#loadedFiles}
   * @throws NyalaException STORAGE_ERROR if one of the files does not exist any more, or if the
   *     write was rolled back
   */
  public List<String> stageLoadDataFiles() {
    writeTransactions.requireNotRolledBack(intentRecord);
    String user = intentRecord.hdfsUser();
    for (TableChange change : intentRecord.tables()) {
      change.moves().forEach(move -> writeTransactions.stageLoadedFile(move, user));
    }
    Map<String, String> staged =
        StagingPlan.copyHeldFiles(
            intentRecord, writeTransactions.hdfs().asUser(user), cancellation);
    return targets.get(0).loadedFiles().stream().map(staged::get).toList();
  }

  /** Selects the partitions that a write must create or empty even if it has no rows for them. */
  @FunctionalInterface
  interface ForcedPartitions {
    List<String> names(TableSnapshot current, Set<String> existing);
  }

  /**
   * Locks the given directories until this write ends, so that writes to other tables cannot
   * replace files in them (see {@link DirectoryLocks}). Call this method at most once. List the
   * files for {@link #replaceFiles} only after this call.
   *
   * @throws NyalaException TIMED_OUT; STALE_SNAPSHOT if an unfinished write replaces files in one
   *     of the directories
   */
  public void lockDirectories(Collection<String> directories, long timeoutMillis) {
    directoryLockId =
        DirectoryLocks.acquire(
            writeTransactions.locks(), intentRecord, directories, cancellation, timeoutMillis);
    writeTransactions.requireNoPendingReplacement(intentRecord.firstTable(), directories);
  }

  private void releaseLocks() {
    writeTransactions.locks().release(directoryLockId);
    writeTransactions.releaseWrite(intentRecord);
  }

  /**
   * Commits a change that replaces files of the only target by other files with the same rows. The
   * statement can still be cancelled after this commit, because the client sees the same rows with
   * or without the commit.
   */
  public void replaceFiles(TableChange change) {
    commit(() -> List.of(change), true, () -> {}, () -> {});
  }

  private void commit(List<SinkReport> reports, List<ForcedPartitions> forcedPartitionsByTarget) {
    List<ChangePlanner> planners = new ArrayList<>();
    commit(
        () -> planChangesUnderLock(reports, forcedPartitionsByTarget, planners),
        false,
        () -> planners.forEach(ChangePlanner::removeShortcuts),
        () -> updateColumnStatistics(planners, reports));
  }

  private void reportCommitToChangeGate() {
    cancellation.preventCancellation();
    // Other coordinators cannot look up a write to a temporary table, because only this process
    // knows the table's partitions.
    isReportedToChangeGate =
        targets.stream().noneMatch(target -> TemporaryMetastore.isTemporary(target.table().name()));
    ChangeGate.current()
        .recordAndAuthorize(
            isReportedToChangeGate
                ? ChangeStep.of(
                    ChangeStep.Kind.COMMIT_RECORD,
                    intentRecord.firstTable(),
                    intentRecord.queryId())
                : ChangeStep.UNTRACEABLE);
  }

  /**
   * Plans the changes. If the changes overwrite partitions outside of their table's directory, this
   * method locks the directories of those partitions and plans again. Another table may share these
   * directories, and a merge of that table's small files may have replaced files before the lock
   * was granted.
   */
  private List<TableChange> planChangesUnderLock(
      List<SinkReport> reports,
      List<ForcedPartitions> forcedPartitionsByTarget,
      List<ChangePlanner> planners) {
    List<TableChange> changes = planChanges(reports, forcedPartitionsByTarget, planners);
    while (writeTransactions.steps().removeDroppedRows(changes, intentRecord.hdfsUser())) {
      planners.clear();
      changes = planChanges(reports, forcedPartitionsByTarget, planners);
    }
    List<String> outside = new ArrayList<>();
    for (int i = 0; i < targets.size(); i++) {
      if (targets.get(i).overwrite()) {
        String root = writeTransactions.hdfs().qualify(targets.get(i).table().location()) + "/";
        changes.get(i).partitions().stream()
            .filter(partition -> !partition.name().isEmpty())
            .map(CommitRecord.PartitionChange::location)
            .filter(location -> !location.startsWith(root))
            .forEach(outside::add);
      } else if (!changes.get(i).deletes().isEmpty()) {
        logLines.add(
            "The write replaces the files that DROP PARTITION has kept in "
                + changes.get(i).table());
      }
    }
    if (outside.isEmpty()) {
      return changes;
    }
    lockDirectories(outside, MetastoreLocks.LOCK_TIMEOUT_MILLIS);
    outside.forEach(writeTransactions.steps()::invalidateListings);
    planners.clear();
    return planChanges(reports, forcedPartitionsByTarget, planners);
  }

  private List<TableChange> planChanges(
      List<SinkReport> reports,
      List<ForcedPartitions> forcedPartitionsByTarget,
      List<ChangePlanner> planners) {
    List<TableChange> changes = new ArrayList<>();
    for (int i = 0; i < targets.size(); i++) {
      planners.add(
          new ChangePlanner(
              writeTransactions,
              targets.get(i),
              intentRecord.tables().get(i),
              intentRecord.hdfsUser()));
      TableName table = targets.get(i).table().name();
      TableChange change =
          planners
              .get(i)
              .plan(
                  reports.get(i).files(),
                  forcedPartitionsByTarget.get(i),
                  changes.stream().filter(before -> before.table().equals(table)).toList());
      if (targets.get(i).overwrite()) {
        changes.replaceAll(before -> before.withoutMovesOverwrittenBy(change));
        ChangePlanner.requireNoNewFilesInside(change, changes);
      }
      changes.add(change);
    }
    return changes;
  }

  private void commit(
      Supplier<List<TableChange>> plan,
      boolean isMerge,
      Runnable beforeDecision,
      Runnable columnStatistics) {
    CommitRecord record;
    try {
      writeMarksUpdate.ifPresent(update -> update.claim(intentRecord, 0, cancellation));
      record =
          new CommitRecord(
              intentRecord.queryId(),
              intentRecord.owner(),
              intentRecord.lockId(),
              intentRecord.hdfsUser(),
              StagingPlan.withHeldFiles(plan.get(), intentRecord),
              writeMarksUpdate.map(TableMarks.Update::tableKey).orElse(""),
              replacement(isMerge));
      writeTransactions.steps().requireHdfsPermissions(record);
      writeTransactions.steps().prepareCatalog(record);
      beforeDecision.run();
      writeTransactions.locks().requireThreadStillHoldsLocks();
      if (isMerge) {
        cancellation.check();
      } else {
        reportCommitToChangeGate();
      }
    } catch (RuntimeException e) {
      abort();
      throw e;
    }
    isCommittedOrAborted = true;
    try {
      decideAndComplete(record, columnStatistics);
      if (isMerge) {
        writeTransactions.steps().storeMergedSizes(record);
      }
    } finally {
      releaseLocks();
    }
  }

  private void decideAndComplete(CommitRecord record, Runnable columnStatistics) {
    CommitSteps steps = writeTransactions.steps();
    boolean isDecided = false;
    try {
      steps.storeCommitDecision(record);
      isDecided = true;
      steps.rollForward(
          record,
          CommitState.COMMIT,
          logLines::add,
          () -> steps.storeStatistics(record, columnStatistics),
          _ -> false);
    } catch (NyalaException e) {
      if (!isDecided && steps.tryToPreventCommit(intentRecord)) {
        rollBack();
        throw e;
      }
      // With a shared lock among its locks, the rollback exchanges all of them for exclusive ones.
      Set<TableName> exclusiveLocks =
          targets.stream().allMatch(WriteTransactionService.Target::overwrite)
              ? targets.stream().map(target -> target.table().name()).collect(Collectors.toSet())
              : Set.of();
      new FailedCommit(writeTransactions, record, exclusiveLocks, e).completeOrUndo(logLines::add);
    }
  }

  /** Replaced files skip the trash after a merge, in temporary tables, and on request. */
  private CommitRecord.Replacement replacement(boolean isMerge) {
    Set<TableName> purged = new HashSet<>();
    for (WriteTransactionService.Target target : targets) {
      TableSnapshot table = target.table();
      if (isMerge || skipsTrash(table)) {
        purged.add(table.name());
      }
    }
    return new CommitRecord.Replacement(isMerge, purged);
  }

  static boolean skipsTrash(TableSnapshot table) {
    return (TemporaryMetastore.isTemporary(table.name()) && table.kind() == TableKind.MANAGED_TABLE)
        || Boolean.parseBoolean(table.parameters().get("auto.purge"))
        || Boolean.parseBoolean(table.parameters().get("skip.trash"));
  }

  @Override
  public List<String> logLines() {
    return List.copyOf(logLines);
  }

  /**
   * Updates column statistics. Never fails the statement, because the rows are committed already. A
   * failure only makes the optimizer's estimates for later queries less accurate.
   */
  private void updateColumnStatistics(List<ChangePlanner> planners, List<SinkReport> reports) {
    for (int i = 0; i < planners.size(); i++) {
      TableSnapshot table = targets.get(i).table();
      boolean isWrittenOnce =
          targets.stream().filter(t -> t.table().name().equals(table.name())).count() == 1;
      try {
        List<StatisticsDelta> changes =
            isWrittenOnce ? planners.get(i).columnStatisticsChanges(reports.get(i)) : List.of();
        if (!changes.isEmpty()) {
          writeTransactions.steps().updateColumnStatistics(table, changes);
        }
      } catch (NyalaException e) {
        LOG.warn(
            "Cannot update the column statistics of {} after query {}: {}",
            table.name(),
            intentRecord.queryId(),
            e.getMessage());
      }
    }
  }

  /** Adds up the rows that were written. */
  static Result summarize(List<WrittenFile> files) {
    Map<String, Long> byPartition = new HashMap<>();
    for (WrittenFile file : files) {
      byPartition.merge(file.partitionName(), file.rows(), WriteTransaction::addRowCounts);
    }
    long rows = byPartition.values().stream().reduce(0L, WriteTransaction::addRowCounts);
    return new Result(rows, byPartition);
  }

  /** Adds two row counts. Returns -1 (unknown) if either count is negative. */
  static long addRowCounts(long a, long b) {
    return a < 0 || b < 0 ? -1 : a + b;
  }

  /**
   * Returns the partitions that a write changes even without new rows. A static partition (one for
   * which the statement gives all values) is created if it does not exist, and is emptied by an
   * overwrite. An overwrite also empties an unpartitioned table.
   */
  private static List<String> partitionsChangedWithoutRows(
      TableSnapshot current, Set<String> existing, String staticPartition, boolean overwrite) {
    if (!current.isPartitioned()) {
      return overwrite ? List.of("") : List.of();
    }
    boolean isFullPartitionSpec =
        !staticPartition.isEmpty()
            && staticPartition.split("/", -1).length == current.partitionColumns().size();
    return isFullPartitionSpec && (overwrite || !existing.contains(staticPartition))
        ? List.of(staticPartition)
        : List.of();
  }

  @Override
  public void abort() {
    if (isCommittedOrAborted) {
      return;
    }
    isCommittedOrAborted = true;
    try {
      rollBack();
    } finally {
      releaseLocks();
    }
  }

  private void rollBack() {
    try {
      if (isReportedToChangeGate) {
        writeTransactions.steps().preventCommitAndRecordRollback(intentRecord);
      }
      writeTransactions.recovery().rollBack(intentRecord);
    } catch (NyalaException e) {
      LOG.warn(
          "Cannot roll back the write to {} by query {} yet; recovery will do it: {}",
          intentRecord.tableNames(),
          intentRecord.queryId(),
          e.getMessage());
    }
  }
}
