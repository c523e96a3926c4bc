package io.nyala.storage.commit;

import static io.nyala.storage.commit.WriteTransactionService.writeKey;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.fault.FaultPoints;
import io.nyala.spi.session.CancellationToken;
import io.nyala.storage.commit.log.CommitLog;
import io.nyala.storage.commit.log.CommitRecord;
import io.nyala.storage.commit.log.CommitRecord.PartitionChange;
import io.nyala.storage.commit.log.CommitRecord.TableChange;
import io.nyala.storage.commit.log.CommitState;
import io.nyala.storage.commit.log.NeededWrites;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.metastore.lock.MetastoreLocks;
import io.nyala.storage.metastore.lock.TableLock;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes or undoes writes that were interrupted by a failure or by the death of their
 * coordinator. Thread-safe; blocks on the metastore and the NameNode.
 */
final class WriteRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(WriteRecovery.class);

  /**
   * Longest time that recovery waits for the lock of a table. If the wait times out, recovery tries
   * again in its next run.
   */
  private static final long RECOVERY_LOCK_WAIT_MILLIS = 1_000;

  private final HdfsAccess hdfs;
  private final CommitLog commitLog;
  private final CommitSteps steps;
  private final MetastoreLocks locks;
  private final RunningWorkTracker workInProgress;
  private final HdfsDenialTracker refusals;
  private final FaultPoints faults;
  private final FollowUps followUps;

  /** Why the last run of {@link #recover} could not end a write, by the write's key. */
  private volatile Map<String, String> lastFailures = Map.of();

  WriteRecovery(
      HdfsAccess hdfs,
      CommitLog commitLog,
      CommitSteps steps,
      MetastoreLocks locks,
      RunningWorkTracker workInProgress,
      HdfsDenialTracker refusals,
      FaultPoints faults) {
    this.hdfs = hdfs;
    this.commitLog = commitLog;
    this.steps = steps;
    this.locks = locks;
    this.workInProgress = workInProgress;
    this.refusals = refusals;
    this.faults = faults;
    this.followUps = new FollowUps(hdfs, commitLog, locks, workInProgress);
  }

  FollowUps followUps() {
    return followUps;
  }

  /**
   * Finishes or undoes the writes of coordinators that died, including those of this coordinator
   * before its restart. The coordinator calls this method at start and then periodically. A write
   * that can be neither finished nor undone is logged and retried by the next call.
   *
   * @return number of writes that were finished or undone
   */
  int recover() {
    int recoveredCount = 0;
    Map<String, String> failures = new HashMap<>();
    List<CommitLog.Entry> entries =
        commitLog.recoverableEntries((name, failure) -> {
          failures.put(name, String.valueOf(failure.getMessage()));
          LOG.warn("Cannot recover a write: {}", failure.getMessage());
        });
    for (CommitLog.Entry entry : entries) {
      CommitRecord record = entry.record();
      if (isRunning(record)) {
        continue;
      }
      try {
        recoverWrite(record, entry.state(), failure -> hasLasted(record, failure));
        recoveredCount++;
        LOG.info(
            "Recovered the write to {} by query {} from state {}",
            record.tableNames(),
            record.queryId(),
            entry.state());
      } catch (RuntimeException e) {
        failures.put(writeKey(record), String.valueOf(e.getMessage()));
        LOG.warn(
            "Cannot recover the write to {} by query {} yet: {}",
            record.tableNames(),
            record.queryId(),
            e.getMessage());
      }
    }
    lastFailures = failures;
    followUps.purge();
    steps.purgeOldRecords();
    return recoveredCount;
  }

  Map<String, String> lastFailures() {
    return lastFailures;
  }

  boolean isRunning(CommitRecord record) {
    return workInProgress.isStillRunning(record.owner(), writeKey(record), record.lockId());
  }

  /** Such a write counts as running even if its coordinator has died. */
  boolean isForeignWithoutLock(CommitRecord record) {
    return record.lockId() == 0 && !record.owner().equals(workInProgress.coordinatorName());
  }

  private boolean hasLasted(CommitRecord record, NyalaException failure) {
    return ServiceFailures.isCertainToLast(failure)
        || (ServiceFailures.isRefusal(failure)
            && refusals.recordAndCheckPermanent(writeKey(record)));
  }

  /**
   * Takes a write from the state in which it was listed to its end.
   *
   * @param givesUp says after which failures a decided write is undone
   */
  void recoverWrite(CommitRecord record, CommitState state, Predicate<NyalaException> givesUp) {
    if (!commitLog.hasState(record, state)) {
      return; // The record's state changed after the records were listed.
    }
    switch (state) {
      case INTENT, ROLLBACK -> {
        steps.preventCommitAndRecordRollback(record);
        rollBack(record);
      }
      case COMMIT, REPLACING, RESTORING -> {
        runWithLocks(record, locksNeededToFinish(record), () -> settle(record, givesUp));
        if (commitLog.hasState(record, CommitState.ROLLBACK)) {
          rollBack(record);
        }
      }
      case APPLIED ->
          steps.rollForward(
              record, state, serverLog(record), () -> storeStatistics(record, givesUp), givesUp);
      case FINISHED, WITHDRAWN -> {}
    }
    refusals.forget(writeKey(record));
    locks.release(record.lockId());
  }

  /** Gives the statistics up after a lasting refusal, because an unfinished write blocks DROP. */
  private void storeStatistics(CommitRecord record, Predicate<NyalaException> givesUp) {
    try {
      if (steps.hasSameTargets(record)) {
        steps.storeStatistics(record, () -> {});
      }
    } catch (NyalaException e) {
      if (!givesUp.test(e)) {
        throw e;
      }
      LOG.warn(
          "The statistics of {} lack the rows of query {}; run ANALYZE TABLE: {}",
          record.tableNames(),
          record.queryId(),
          e.getMessage());
    }
  }

  /**
   * Finishes or undoes earlier writes to the tables that this write overwrites. An overwrite must
   * know all rows that it replaces. Otherwise recovery could later complete an earlier write, whose
   * rows would then survive the overwrite.
   *
   * @param heldLocks the locks that this write has on its tables
   * @param metastoreLockId the id of this write's lock; 0 if locks are turned off. If locks are on,
   *     this write holds an exclusive lock on each table that it overwrites. Any other unfinished
   *     write to such a table has then lost its own lock, and may be rolled back
   */
  void recoverEarlierWrites(
      Map<TableName, TableLock> heldLocks, NeededWrites needed, long metastoreLockId) {
    if (!heldLocks.containsValue(TableLock.EXCLUSIVE_WRITE)) {
      return;
    }
    for (CommitLog.Entry entry : commitLog.unfinishedEntries(needed)) {
      Optional<TableName> overwritten =
          entry.record().tables().stream()
              .map(TableChange::table)
              .filter(table -> heldLocks.get(table) == TableLock.EXCLUSIVE_WRITE)
              .findFirst();
      if (overwritten.isPresent() && !tryRecover(entry, heldLocks.keySet(), metastoreLockId)) {
        throw CommitLog.writeInProgressError(overwritten.get());
      }
    }
  }

  /**
   * Ends the rollbacks of failed writes to a table whose exclusive lock the caller holds. A failed
   * write exchanges its shared lock for an exclusive one, and the caller can come in between.
   */
  void endRollbacks(TableName table) {
    for (CommitLog.Entry entry : commitLog.unfinishedEntries(NeededWrites.NONE)) {
      if (entry.state() == CommitState.ROLLBACK
          && entry.record().tables().stream().anyMatch(change -> change.table().equals(table))) {
        boolean unused = tryRecover(entry, Set.of(table), 0);
      }
    }
  }

  /**
   * Finishes the applied writes to a table that is about to be moved. Events that fail once more
   * are given up, because they could not name the table's files after the move.
   */
  void finishAppliedWrites(TableName table, String location) {
    for (CommitLog.Entry entry : commitLog.unfinishedEntries(NeededWrites.NONE)) {
      CommitRecord record = entry.record();
      if (entry.state() == CommitState.APPLIED
          && record.affects(table, location)
          && !isRunning(record)) {
        try {
          steps.rollForward(
              record,
              CommitState.APPLIED,
              serverLog(record),
              () -> storeStatistics(record, failure -> hasLasted(record, failure)),
              _ -> true);
          refusals.forget(writeKey(record));
          locks.release(record.lockId());
        } catch (NyalaException e) {
          LOG.warn("Cannot clean up after query {} yet: {}", record.queryId(), e.getMessage());
        }
      }
    }
  }

  /**
   * Recovers an interrupted write from its commit log entry, by completing it or rolling it back.
   * Returns false if the write cannot be recovered yet.
   */
  private boolean tryRecover(
      CommitLog.Entry entry, Set<TableName> heldLocks, long metastoreLockId) {
    CommitRecord record = entry.record();
    if (entry.state().isUnsettled()
        || (entry.state() == CommitState.ROLLBACK && record.isCommitDecision())) {
      try {
        if (entry.state().isUnsettled()) {
          completeOrUndoDecidedWrite(record, heldLocks);
        }
        if (commitLog.hasState(record, CommitState.ROLLBACK)) {
          restoreRows(record, heldLocks);
        }
      } catch (NyalaException e) {
        LOG.warn(
            "Cannot complete the write to {} by query {}; this unfinished write blocks"
                + " another write: {}",
            record.tableNames(),
            record.queryId(),
            e.getMessage());
        return false;
      }
    } else if (metastoreLockId != 0
        && entry.state() == CommitState.INTENT
        && commitLog.hasState(record, CommitState.INTENT)
        && !commitLog.beginRollback(record)) {
      // The write's commit decision was stored just now.
      commitLog.remove(record, CommitState.ROLLBACK);
      return false;
    }
    return true;
  }

  /**
   * Finishes a write whose commit decision is stored, or undoes the write if finishing is not
   * possible now. Undoing is permitted because the client of an unfinished write has not been told
   * that the write succeeded.
   */
  void completeOrUndoDecidedWrite(CommitRecord record, Set<TableName> heldLocks) {
    Map<TableName, TableLock> missingLocks = locksNeededToFinish(record);
    missingLocks.keySet().removeAll(heldLocks);
    try {
      runWithLocks(record, missingLocks, () -> settle(record, failure -> true));

    } catch (NyalaException e) {
      if (commitLog.stateOfDecision(record).filter(CommitState::isUnsettled).isPresent()) {
        throw e;
      }
    }
    refusals.forget(writeKey(record));
  }

  /** Finishes a decided write, or withdraws its decision. The caller holds the write's locks. */
  private void settle(CommitRecord record, Predicate<NyalaException> givesUp) {
    CommitState state = commitLog.stateOfDecision(record).orElse(CommitState.FINISHED);
    if (state == CommitState.RESTORING) {
      withdraw(record);
    } else if (state.isUnsettled()) {
      try {
        if (state == CommitState.COMMIT) {
          steps.requireSameTargets(record);
          steps.requireReplacedFilesUnchanged(record);
        }
        steps.rollForward(record, state, serverLog(record));
        if (record.replacement().isMerge()) {
          steps.storeMergedSizes(record);
        }
      } catch (NyalaException e) {
        if (!givesUp.test(e) || !withdraw(record)) {
          throw e;
        }
        LOG.warn(
            "The write to {} by query {} was undone: {}",
            record.tableNames(),
            record.queryId(),
            e.getMessage());
      }
    }
  }

  /** Like {@link #withdraw}, under the write's locks. */
  void lockAndWithdraw(CommitRecord record) {
    runWithLocks(record, locksNeededToFinish(record), () -> withdraw(record));
  }

  /**
   * Withdraws a commit decision, and restores the replaced files. Nobody can complete the write
   * afterwards. Nyala's readers skip its new files until {@link #rollBack} removes them.
   *
   * @return false if the write cannot be undone any more
   */
  boolean withdraw(CommitRecord record) {
    if (!CommitSteps.isUndoable(record)) {
      return false;
    }
    // Recovery must roll back from the commit record, because only that record lists the files that
    // were moved into the table.
    commitLog.remove(record, CommitState.INTENT);
    FileReplacement replacement = steps.replacement(record);
    commitLog.changeState(record, CommitState.COMMIT, CommitState.ROLLBACK);
    if (commitLog.hasState(record, CommitState.REPLACING) && replacement.canRestore()) {
      commitLog.changeState(record, CommitState.REPLACING, CommitState.RESTORING);
    }
    if (commitLog.hasState(record, CommitState.RESTORING)) {
      // An overwrite that has listed the directory would miss the files that come back.
      steps.requireNoForeignWriter(record);
      replacement.restore(serverLog(record));
      commitLog.changeState(record, CommitState.RESTORING, CommitState.ROLLBACK);
    }
    steps.invalidateCaches(record);
    return commitLog.stateOfDecision(record).filter(CommitState::isUndone).isPresent();
  }

  /**
   * Removes the files of a write that has no commit decision, or whose decision was withdrawn. Does
   * nothing for other writes.
   */
  void rollBack(CommitRecord record) {
    rollBack(record, Set.of());
  }

  private void rollBack(CommitRecord record, Set<TableName> heldLocks) {
    if (commitLog.beginRollback(record)) {
      undoMoves(record);
      if (record.isCommitDecision()) {
        Map<TableName, TableLock> missingLocks = locksNeededToUndo(record);
        missingLocks.keySet().removeAll(heldLocks);
        runWithLocks(record, missingLocks, () -> steps.revertMetastoreChanges(record));
        FileRollback.removeBlockedStaging(record, hdfs.asUser(record.hdfsUser()));
      }
      steps.removeStagingDirectories(record);
      faults.reach("storage.commit.after-rollback");
    }
    if (record.isCommitDecision()) {
      commitLog.changeState(record, CommitState.ROLLBACK, CommitState.WITHDRAWN);
    } else {
      followUps.complete(record);
      commitLog.endedWrites().discard(record);
    }
  }

  /**
   * Rolls back a write in the state ROLLBACK. Throws only if some engine may still see other
   * partitions or rows than before the write, or if a loaded file is not back. Recovery repeats any
   * other failed step.
   */
  void restoreRows(CommitRecord record, Set<TableName> heldLocks) {
    try {
      rollBack(record, heldLocks);
    } catch (NyalaException e) {
      if (steps.mayShowInMetastore(record)) {
        throw e;
      }
      undoMoves(record);
      LOG.warn("Cannot clean up after query {} yet: {}", record.queryId(), e.getMessage());
    }
  }

  /** Takes the new files out of their tables, and returns loaded files to their sources. */
  private void undoMoves(CommitRecord record) {
    faults.reach("storage.commit.before-rollback");
    HdfsAccess userHdfs = hdfs.asUser(record.hdfsUser());
    steps.replacement(record).restoreLateFiles();
    for (TableChange change : record.tables()) {
      if (record.isCommitDecision()) {
        FileRollback.removeNewFiles(change, userHdfs);
      } else {
        FileRollback.restoreLoadedFiles(change, userHdfs, hdfs);
      }
    }
  }

  private static Consumer<String> serverLog(CommitRecord record) {
    Set<String> logged = ConcurrentHashMap.newKeySet();
    return line -> {
      if (logged.add(line)) {
        LOG.info("Query {}: {}", record.queryId(), line);
      }
    };
  }

  /**
   * Runs a recovery step for a write while this process holds locks on the given tables.
   *
   * @throws NyalaException TIMED_OUT if other statements keep the tables locked
   */
  private void runWithLocks(CommitRecord record, Map<TableName, TableLock> tables, Runnable step) {
    if (tables.isEmpty()) {
      step.run();
      return;
    }
    // Release the write's original lock first, or the new lock request would wait for that lock.
    locks.release(record.lockId());
    long metastoreLockId =
        locks.acquire(tables, record.queryId(), new CancellationToken(), RECOVERY_LOCK_WAIT_MILLIS);
    try {
      step.run();
    } finally {
      locks.release(metastoreLockId);
    }
  }

  /**
   * Returns the locks that are needed to undo a write. Each table to which the write added
   * partitions needs an exclusive lock, because other statements may be writing to these
   * partitions.
   */
  private static Map<TableName, TableLock> locksNeededToUndo(CommitRecord record) {
    Map<TableName, TableLock> tables = new LinkedHashMap<>();
    for (TableChange change : record.tables()) {
      if (change.partitions().stream().anyMatch(PartitionChange::isNewPartition)) {
        tables.put(change.table(), TableLock.EXCLUSIVE_WRITE);
      }
    }
    return tables;
  }

  /**
   * Returns the locks that are needed to finish a write. These are the locks that the write
   * originally held. The lock is exclusive for a table whose files the write replaces, and shared
   * for other tables.
   */
  private static Map<TableName, TableLock> locksNeededToFinish(CommitRecord record) {
    Map<TableName, TableLock> tables = new LinkedHashMap<>();
    for (TableChange change : record.tables()) {
      tables.merge(
          change.table(),
          change.deletes().isEmpty() ? TableLock.SHARED_WRITE : TableLock.EXCLUSIVE_WRITE,
          WriteTransactionService::strongerLock);
    }
    return tables;
  }
}
