package io.nyala.storage.commit;

import io.nyala.spi.catalog.TableCapability;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.fault.FaultPoints;
import io.nyala.spi.session.CancellationToken;
import io.nyala.storage.commit.log.CommitLog;
import io.nyala.storage.commit.log.CommitRecord;
import io.nyala.storage.commit.log.CommitRecord.Move;
import io.nyala.storage.commit.log.CommitRecord.PartitionChange;
import io.nyala.storage.commit.log.CommitRecord.TableChange;
import io.nyala.storage.commit.log.CommitState;
import io.nyala.storage.filesystem.StagingPaths;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.metastore.MetastoreLocks;
import io.nyala.storage.metastore.TableLock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.hadoop.fs.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Begins writes to tables and recovers the writes of coordinators that died.
 *
 * <p>A write first stores an intent record, which names its staging directories, in the {@link
 * CommitLog}. To commit, the write stores a commit record, which lists all steps of the commit. The
 * write is then "decided", and any coordinator can complete it.
 *
 * <p>Each coordinator has one instance. The class is thread-safe. All methods block on calls to the
 * metastore and the NameNode.
 *
 * <p>Order of calls: {@link #begin}, then tasks write below {@link
 * WriteTransaction#stagingLocation}, then {@link WriteTransaction#commit} or {@link
 * WriteTransaction#abort}.
 */
public final class WriteTransactionService {
  private static final Logger LOG = LoggerFactory.getLogger(WriteTransactionService.class);
  static final String STAGING_DIRECTORY_NAME = StagingPaths.DIRECTORY_PREFIX;

  /** Name prefix of the LOAD DATA source files in a staging directory. */
  private static final String LOADED_FILE_PREFIX = "taken-";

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
  private final HdfsDenialTracker permissionDenials;
  private final FaultPoints faults;

  /**
   * Creates the service.
   *
   * @param workInProgress keeps the list of writes in progress
   * @param permissionDenials tracks how long HDFS has refused the steps of writes that are being
   *     recovered
   */
  public WriteTransactionService(
      HdfsAccess hdfs,
      CommitLog commitLog,
      CommitSteps steps,
      MetastoreLocks locks,
      RunningWorkTracker workInProgress,
      HdfsDenialTracker permissionDenials,
      FaultPoints faults) {
    this.hdfs = hdfs;
    this.commitLog = commitLog;
    this.steps = steps;
    this.locks = locks;
    this.workInProgress = workInProgress;
    this.permissionDenials = permissionDenials;
    this.faults = faults;
  }

  /**
   * A table that a statement writes to.
   *
   * @param queryId the id of the query that writes this table. A statement with several targets
   *     uses a different query id for each target
   * @param loadedFiles the existing files that LOAD DATA moves into the table, see {@link
   *     WriteTransaction#stageLoadDataFiles}
   */
  public record Target(
      TableSnapshot table, String queryId, boolean overwrite, List<String> loadedFiles) {
    public Target {
      loadedFiles = List.copyOf(loadedFiles);
    }

    public Target(TableSnapshot table, String queryId, boolean overwrite) {
      this(table, queryId, overwrite, List.of());
    }
  }

  /**
   * Begins a write as {@link #begin(List, String, CancellationToken, long)} does, for one target
   * whose files are written as the service user.
   */
  public WriteTransaction begin(
      TableSnapshot table,
      String queryId,
      boolean overwrite,
      CancellationToken cancellation,
      long lockTimeoutMillis) {
    return begin(
        List.of(new Target(table, queryId, overwrite)), "", cancellation, lockTimeoutMillis);
  }

  /**
   * Locks the tables that a statement writes, writes the intent record and creates the staging
   * directories.
   *
   * @param targets at least one; a table may occur several times
   * @param hdfsUser the user who writes and owns the files; empty for the service user
   * @param lockTimeoutMillis longest wait for other writers
   * @throws NyalaException ACCESS_DENIED if HDFS does not let the user create a staging directory
   */
  public WriteTransaction begin(
      List<Target> targets,
      String hdfsUser,
      CancellationToken cancellation,
      long lockTimeoutMillis) {
    return begin(targets, Set.of(), hdfsUser, cancellation, lockTimeoutMillis);
  }

  /**
   * Like {@link #begin(List, String, CancellationToken, long)}, but also locks additional tables
   * against writers.
   *
   * @param additionalTablesToLock tables that are locked as for an overwrite, although they are not
   *     written
   */
  public WriteTransaction begin(
      List<Target> targets,
      Set<TableName> additionalTablesToLock,
      String hdfsUser,
      CancellationToken cancellation,
      long lockTimeoutMillis) {
    Map<TableName, TableLock> tables = new LinkedHashMap<>();
    additionalTablesToLock.forEach(table -> tables.put(table, TableLock.EXCLUSIVE_WRITE));
    for (Target target : targets) {
      requireWritableLocation(target.table());
      requireNonTransactional(target.table());
      tables.merge(
          target.table().name(),
          target.overwrite() ? TableLock.EXCLUSIVE_WRITE : TableLock.SHARED_WRITE,
          WriteTransactionService::strongerLock);
    }
    long metastoreLockId =
        locks.acquire(tables, targets.get(0).queryId(), cancellation, lockTimeoutMillis);
    try {
      recoverEarlierWrites(tables, metastoreLockId);
      return new WriteTransaction(
          this, targets, beginStaging(targets, hdfsUser, metastoreLockId), cancellation);
    } catch (RuntimeException e) {
      locks.release(metastoreLockId);
      throw e;
    }
  }

  /**
   * Writes the intent record and creates the staging directories. If the coordinator dies, recovery
   * removes the record and the directories.
   *
   * @param metastoreLockId id of the metastore lock that the write holds while it runs
   */
  CommitRecord beginStaging(List<Target> targets, String hdfsUser, long metastoreLockId) {
    requireUserIfImpersonating(hdfsUser);
    List<TableChange> changes =
        targets.stream().map(target -> intendedChange(target, hdfsUser)).toList();
    CommitRecord intent =
        new CommitRecord(
            targets.get(0).queryId(),
            workInProgress.coordinatorName(),
            metastoreLockId,
            hdfsUser,
            changes);
    workInProgress.begin(writeKey(intent));
    try {
      faults.reach("storage.commit.before-intent");
      commitLog.begin(intent);
      faults.reach("storage.commit.before-staging");
      HdfsAccess userHdfs = hdfs.asUser(hdfsUser);
      intent
          .tables()
          .forEach(change -> userHdfs.createDirectory(new Path(change.stagingLocation())));
    } catch (RuntimeException e) {
      if (e instanceof NyalaException refusal && refusal.code() == ErrorCode.ACCESS_DENIED) {
        rollBackNowOrLater(intent, this::undoAfterStagingDenied);
      }
      workInProgress.end(writeKey(intent));
      throw e;
    }
    return intent;
  }

  /**
   * Removes the intent record and staging directories that {@link #beginStaging} created. This
   * method serves writes to transactional tables, which commit in the metastore and need no commit
   * record.
   */
  void endStaging(CommitRecord intent) {
    rollBackNowOrLater(intent, this::rollBack);
    workInProgress.end(writeKey(intent));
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
  private void recoverEarlierWrites(Map<TableName, TableLock> heldLocks, long metastoreLockId) {
    if (!heldLocks.containsValue(TableLock.EXCLUSIVE_WRITE)) {
      return;
    }
    for (CommitLog.Entry entry : commitLog.unfinishedEntries()) {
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
   * Recovers an interrupted write from its commit log entry, by completing it or rolling it back.
   * Returns false if the write cannot be recovered yet.
   */
  private boolean tryRecover(
      CommitLog.Entry entry, Set<TableName> heldLocks, long metastoreLockId) {
    CommitRecord record = entry.record();
    if (entry.state() == CommitState.COMMIT) {
      try {
        completeOrUndoDecidedWrite(record, heldLocks);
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
    runWithLocks(
        record,
        missingLocks,
        () -> {
          try {
            completeDecidedWrite(record);
          } catch (NyalaException e) {
            if (!commitLog.hasState(record, CommitState.COMMIT)) {
              // readers see the new state already, and recovery performs the remaining steps
              return;
            }
            if (!CommitSteps.isUndoable(record) || !withdrawCommitDecision(record)) {
              throw e;
            }
            LOG.warn(
                "The unfinished write to {} by query {} was undone, because another write replaces"
                    + " its rows: {}",
                record.tableNames(),
                record.queryId(),
                e.getMessage());
          }
        });
    permissionDenials.forget(writeKey(record));
  }

  /**
   * Checks that no decided write is about to replace files at or below the given directories.
   * Recovery completes such a write without {@link DirectoryLocks}. If the caller were to replace
   * the same files, the new files of both writes would remain, and overwritten rows would come
   * back.
   *
   * @param table the table to name in the error
   * @throws NyalaException STALE_SNAPSHOT
   */
  void requireNoPendingReplacement(TableName table, Collection<String> directories) {
    List<String> prefixes = directories.stream().map(this::toComparablePrefix).toList();
    if (commitLog.unfinishedEntries().stream()
        .filter(entry -> entry.state() == CommitState.COMMIT)
        .flatMap(entry -> entry.record().tables().stream())
        .flatMap(change -> change.deletes().stream())
        .map(file -> new Path(file.path()).getParent().toString())
        .distinct()
        .map(this::toComparablePrefix)
        .anyMatch(parent -> prefixes.stream().anyMatch(parent::startsWith))) {
      throw CommitLog.writeInProgressError(table);
    }
  }

  /**
   * Returns a directory's path with a final slash, preceded by its bucket in an object store. For
   * other file systems, the authority of the URI is left out, because one file system may have
   * several names.
   */
  private String toComparablePrefix(String location) {
    Path directory = new Path(location);
    String bucket = hdfs.isObjectStore(directory) ? directory.toUri().getAuthority() : "";
    return bucket + directory.toUri().getPath() + (directory.isRoot() ? "" : "/");
  }

  private void requireUserIfImpersonating(String hdfsUser) {
    if (hdfs.isImpersonating() && hdfsUser.isEmpty()) {
      throw new NyalaException(
          ErrorCode.INTERNAL_ERROR,
          "Impersonation is on ("
              + HdfsAccess.IMPERSONATION_KEY
              + "), but the statement has no user");
    }
  }

  /**
   * Undoes a write after HDFS denied the creation of its staging directory. Unlike {@link
   * #rollBack}, this method does not look for LOAD DATA files to move back. No such file has been
   * staged yet, and HDFS might deny the user the lookup too.
   */
  private void undoAfterStagingDenied(CommitRecord intent) {
    if (commitLog.beginRollback(intent)) {
      steps.removeStagingDirectories(intent);
    }
    commitLog.remove(intent, CommitState.ROLLBACK);
  }

  /** Rolls a write back now if possible. Otherwise recovery does it later. */
  private static void rollBackNowOrLater(CommitRecord record, Consumer<CommitRecord> rollBack) {
    try {
      rollBack.accept(record);
    } catch (NyalaException e) {
      LOG.warn(
          "Cannot delete the files of failed query {} yet; they stay hidden until recovery deletes"
              + " them: {}",
          record.queryId(),
          e.getMessage());
    }
  }

  /**
   * Returns the staging directory of a target. Without impersonation, all staging directories of a
   * table share one parent directory. With impersonation, such a parent would belong to one user,
   * and other users could not write to it. Each staging directory is then a direct child of the
   * table's directory instead.
   */
  private Path stagingDirectory(Target target, String hdfsUser) {
    Path table = hdfs.qualify(target.table().location());
    String name = toFileNamePart(target.queryId());
    return hdfsUser.isEmpty()
        ? new Path(new Path(table, STAGING_DIRECTORY_NAME), name)
        : new Path(table, STAGING_DIRECTORY_NAME + "-" + name);
  }

  private TableChange intendedChange(Target target, String hdfsUser) {
    Path staging = stagingDirectory(target, hdfsUser);
    List<Move> loadedFileMoves = new ArrayList<>();
    for (String file : target.loadedFiles()) {
      loadedFileMoves.add(
          new Move(
              file, new Path(staging, LOADED_FILE_PREFIX + loadedFileMoves.size()).toString()));
    }
    return new TableChange(
        target.table().name(), staging.toString(), loadedFileMoves, List.of(), List.of());
  }

  /**
   * Returns whether a staged file is a LOAD DATA source file (see {@link #stageLoadedFile}) rather
   * than a file that the statement wrote.
   */
  static boolean isLoadedFile(Move move) {
    return new Path(move.source()).getName().startsWith(LOADED_FILE_PREFIX);
  }

  /**
   * Checks that nobody has begun to roll the write back. A rollback that begins after this check
   * first renames the staging directory. Further calls of {@link #stageLoadedFile} then fail and
   * leave their files in place.
   */
  void requireNotRolledBack(CommitRecord intent) {
    commitLog.requireIntentRecordExists(intent);
  }

  /** Moves a source file of LOAD DATA into a staging directory. */
  void stageLoadedFile(Move move, String hdfsUser) {
    faults.reach("storage.commit.take");
    if (!hdfs.asUser(hdfsUser).rename(new Path(move.source()), new Path(move.target()))) {
      throw new NyalaException(
          ErrorCode.STORAGE_ERROR,
          "Cannot load file "
              + move.source()
              + ": it does not exist any more; another statement may have moved it");
    }
  }

  /**
   * Undoes a write of this process that has {@linkplain CommitSteps#isPermanentFailure failed
   * permanently} after its commit decision.
   *
   * @return false if readers see the new state already
   */
  boolean undoDecidedWrite(CommitRecord record) {
    if (!withdrawCommitDecision(record)) {
      return false;
    }
    rollBackNowOrLater(record, this::rollBack);
    return true;
  }

  /**
   * Withdraws a commit decision. Recovery will not complete the write afterwards, even if the user
   * regains the missing HDFS permission. The write's files stay hidden until the write is
   * {@linkplain #rollBack rolled back}.
   *
   * @return false if readers see the new state already
   */
  private boolean withdrawCommitDecision(CommitRecord record) {
    // Remove the intent record first. Recovery must roll back from the commit record, because only
    // that record lists the files that were moved into the table.
    commitLog.remove(record, CommitState.INTENT);
    return commitLog.changeState(record, CommitState.COMMIT, CommitState.ROLLBACK);
  }

  /**
   * Rejects transactional tables; {@link AcidWriter} is responsible for them. This class would put
   * plain files next to Hive's base and delta directories. Readers would either ignore these files
   * or see deleted rows again.
   */
  private static void requireNonTransactional(TableSnapshot table) {
    if (table.has(TableCapability.METASTORE_TRANSACTIONS)) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "This statement cannot write the transactional table "
              + table.name()
              + "; run it in Hive");
    }
  }

  private static void requireWritableLocation(TableSnapshot table) {
    table.require(TableCapability.HIVE_PARTITIONS, "Writing files");
    if (table.isView() || table.location().isEmpty()) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "Cannot write to " + table.name() + ": it has no location; its type is " + table.kind());
    }
  }

  private static String toFileNamePart(String queryId) {
    return queryId.replaceAll("[^A-Za-z0-9_.-]", "-");
  }

  CommitSteps steps() {
    return steps;
  }

  MetastoreLocks locks() {
    return locks;
  }

  HdfsAccess hdfs() {
    return hdfs;
  }

  /**
   * Releases a write's lock, and records that the write is no longer running here. Call this method
   * when this process stops working on the write, whether the write succeeded or not.
   */
  void releaseWrite(CommitRecord record) {
    workInProgress.end(writeKey(record));
    locks.release(record.lockId());
  }

  /**
   * Removes the files of a write that has no commit decision, or whose decision was withdrawn. Does
   * nothing for other writes.
   */
  void rollBack(CommitRecord intent) {
    if (commitLog.beginRollback(intent)) {
      faults.reach("storage.commit.before-rollback");
      HdfsAccess userHdfs = hdfs.asUser(intent.hdfsUser());
      boolean decided = intent.isCommitDecision();
      for (TableChange change : intent.tables()) {
        if (decided) {
          FileRollback.removeNewFiles(change, userHdfs);
        } else {
          FileRollback.restoreLoadedFiles(change, userHdfs, hdfs);
        }
      }
      steps.removeStagingDirectories(intent);
      if (decided) {
        runWithLocks(intent, locksNeededToUndo(intent), () -> steps.revertMetastoreChanges(intent));
      }
      faults.reach("storage.commit.after-rollback");
    }
    if (intent.isCommitDecision()) {
      commitLog.changeState(intent, CommitState.ROLLBACK, CommitState.WITHDRAWN);
    } else {
      commitLog.endedWrites().discard(intent);
    }
  }

  /** Returns a name that identifies a write: its first table and its query id. */
  static String writeKey(CommitRecord record) {
    return record.firstTable() + "@" + record.queryId();
  }

  /**
   * Finishes or undoes the writes of coordinators that died, including those of this coordinator
   * before its restart. The coordinator calls this method at start and then periodically. A write
   * that can be neither finished nor undone is logged and retried by the next call.
   *
   * @return number of writes that were finished or undone
   */
  public int recover() {
    int recoveredCount = 0;
    for (CommitLog.Entry entry : commitLog.unfinishedEntries()) {
      CommitRecord record = entry.record();
      if (workInProgress.isStillRunning(record.owner(), writeKey(record), record.lockId())) {
        continue;
      }
      try {
        recoverWrite(record, entry.state());
        recoveredCount++;
        LOG.info(
            "Recovered the write to {} by query {} from state {}",
            record.tableNames(),
            record.queryId(),
            entry.state());
      } catch (NyalaException e) {
        LOG.warn(
            "Cannot recover the write to {} by query {} yet: {}",
            record.tableNames(),
            record.queryId(),
            e.getMessage());
      }
    }
    steps.purgeOldRecords();
    return recoveredCount;
  }

  void recoverWrite(CommitRecord record, CommitState state) {
    if (!commitLog.hasState(record, state)) {
      return; // The record's state changed after the records were listed.
    }
    switch (state) {
      case INTENT, ROLLBACK -> {
        steps.preventCommitAndRecordRollback(record);
        rollBack(record);
      }
      case COMMIT -> {
        runWithLocks(record, locksNeededToFinish(record), () -> completeDecidedWrite(record));
        if (commitLog.hasState(record, CommitState.ROLLBACK)) {
          rollBack(record);
        }
      }
      case APPLIED -> steps.finish(record);
      case FINISHED, WITHDRAWN -> {}
    }
    permissionDenials.forget(writeKey(record));
    locks.release(record.lockId());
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

  private static TableLock strongerLock(TableLock one, TableLock other) {
    return one.compareTo(other) > 0 ? one : other;
  }

  /** Finishes a decided write. Withdraws its decision if the write can never be finished. */
  private void completeDecidedWrite(CommitRecord record) {
    if (!commitLog.hasState(record, CommitState.COMMIT)) {
      return; // another coordinator has finished or undone it
    }
    try {
      steps.requireReplacedFilesUnchanged(record);
      steps.rollForward(record);
    } catch (NyalaException e) {
      if (!shouldUndo(record, e) || !withdrawCommitDecision(record)) {
        throw e;
      }
      LOG.warn(
          "The write to {} by query {} was undone: {}",
          record.tableNames(),
          record.queryId(),
          e.getMessage());
    }
  }

  private boolean shouldUndo(CommitRecord record, NyalaException failure) {
    return CommitSteps.isPermanentFailure(record, failure)
        && (failure.code() != ErrorCode.ACCESS_DENIED
            || permissionDenials.recordAndCheckPermanent(writeKey(record)));
  }
}
