package io.nyala.storage.commit;

import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.TableCapability;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.fault.FaultPoints;
import io.nyala.spi.process.SteadyClock;
import io.nyala.storage.commit.log.CommitLog;
import io.nyala.storage.commit.log.CommitRecord;
import io.nyala.storage.commit.log.CommitRecord.Move;
import io.nyala.storage.commit.log.CommitRecord.PartitionChange;
import io.nyala.storage.commit.log.CommitRecord.TableChange;
import io.nyala.storage.commit.log.CommitState;
import io.nyala.storage.commit.log.PendingCommits;
import io.nyala.storage.commit.log.ReplacedFile;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.hdfs.HdfsPermissionCheck;
import io.nyala.storage.hdfs.ParallelCalls;
import io.nyala.storage.hdfs.StagingBranches;
import io.nyala.storage.marks.MarkLog;
import io.nyala.storage.metastore.source.TemporaryMetastore;
import io.nyala.storage.metastore.statistics.StatisticsDelta;
import io.nyala.storage.snapshot.QuerySnapshot;
import io.nyala.storage.snapshot.UnfilledTable;
import java.nio.file.NoSuchFileException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.ConcurrentModificationException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Performs the steps of a commit that follow the commit decision. The decision is the moment at
 * which the write's commit record is stored in HDFS. The steps are idempotent, so any coordinator
 * may repeat any step at any time. Table files are moved and deleted as the HDFS user stored in the
 * commit record.
 *
 * <p>The diagram shows the states of the record ({@link CommitState}) and the steps between them.
 *
 * <pre>
 * intent ─decide─▶ commit ─move files, update metastore─▶ replacing ─hide old files─▶ applied ─clean up─▶ finished
 *                    │ refused                                │ refused
 * withdrawn ◀──── rollback ◀───── unhide old files ────── restoring
 * </pre>
 */
public final class CommitSteps {
  /** The number of calls to other servers that one commit makes at the same time. */
  public static final int CONCURRENT_CALLS = 8;

  private static final Logger LOG = LoggerFactory.getLogger(CommitSteps.class);

  /**
   * How long finished commit records are kept. Coordinators learn from these records that a cached
   * file listing is outdated. This time must therefore exceed the time for which a coordinator
   * trusts a cached listing without asking the NameNode.
   */
  private static final long FINISHED_RECORD_RETENTION_MILLIS = TimeUnit.MINUTES.toMillis(10);

  /**
   * The operations on the catalog that a commit needs. Coordinators use {@code
   * MetastoreCommitCatalog}.
   */
  public interface CommitCatalog {
    /**
     * Returns a fresh snapshot of the table that bypasses all caches.
     *
     * @param hdfsUser the user as whom files are listed
     */
    QuerySnapshot openSnapshot(TableSnapshot table, String hdfsUser);

    /** Adds missing partitions, and changes the formats of partitions. Idempotent. */
    void applyMetastoreChanges(CommitRecord record, TableChange change);

    /**
     * Stores the basic statistics of an applied write. Idempotent.
     *
     * @param changes the write's changes of one table
     * @return the {@link RowCountCheck} that must follow the write's last statistics
     */
    Runnable storeStatistics(CommitRecord record, List<TableChange> changes);

    /**
     * Ensures that the new partitions of a planned write get no rows of dropped partitions.
     *
     * @return whether files may have been removed, so that the write must be planned again
     */
    boolean removeDroppedRows(TableChange change, String hdfsUser);

    /**
     * Precedes the decision, and records the write of a temporary table. Throws if the metastore
     * refuses a call that both the change and its rollback need.
     */
    void prepare(TableChange change);

    /**
     * Precedes the decision, and removes what would give Hive wrong answers about the new rows: the
     * accurate row counts and the skewed locations of existing partitions.
     */
    void removeShortcuts(TableName table, Collection<PartitionSnapshot> changed);

    /** Returns a table without using the cache; empty for a directory or a dropped table. */
    Optional<TableSnapshot> currentTable(TableName name);

    /** Returns the locations of those of the named partitions that exist, by name. */
    Map<String, String> currentLocations(TableSnapshot table, List<String> partitions);

    /** Updates column statistics after rows were added. */
    void updateColumnStatistics(TableSnapshot table, List<StatisticsDelta> changes);

    /**
     * Undoes {@link #applyMetastoreChanges}, whether that method ran completely, partly or not at
     * all. An added partition is kept if other writers have created files in its directory.
     * Idempotent.
     */
    void revertMetastoreChanges(CommitRecord record, TableChange change, HdfsAccess userHdfs);

    /** Returns whether the metastore may have a partition, format or row count from a change. */
    boolean mayShowChange(TableChange change);

    /** Tells other engines which files the write has added. May be repeated. */
    void sendEvents(CommitRecord record);

    /** Removes the changed table or directory from all caches. */
    void invalidate(TableChange change);

    /** Removes the cached listings at and below a location. */
    void invalidateListings(String location);
  }

  /**
   * The clock that decides when old commit records are deleted. This clock does not follow jumps of
   * the system clock, because such a jump could cause records to be purged while they are still
   * needed.
   */
  private final Clock purgeClock = SteadyClock.create();

  private final HdfsAccess hdfs;
  private final CommitLog commitLog;
  private final MarkLog markLog;
  private final CommitCatalog catalog;
  private final FaultPoints faults;
  private final ParallelCalls parallelCalls;

  /**
   * Creates the steps.
   *
   * @param parallelCalls runs renames and deletes
   */
  public CommitSteps(
      HdfsAccess hdfs,
      CommitLog commitLog,
      CommitCatalog catalog,
      FaultPoints faults,
      ParallelCalls parallelCalls) {
    this.parallelCalls = parallelCalls;
    this.hdfs = hdfs;
    this.commitLog = commitLog;
    this.markLog = new MarkLog(hdfs, commitLog.directory());
    this.catalog = catalog;
    this.faults = faults;
  }

  MarkLog markLog() {
    return markLog;
  }

  QuerySnapshot openSnapshot(TableSnapshot table, String hdfsUser) {
    return catalog.openSnapshot(table, hdfsUser);
  }

  /**
   * Checks that HDFS lets the writing user perform the steps that follow the commit decision. This
   * check runs before the decision, so that other engines do not see files that a rollback removes
   * again.
   *
   * @throws NyalaException ACCESS_DENIED
   */
  void requireHdfsPermissions(CommitRecord record) {
    HdfsPermissionCheck permissions = new HdfsPermissionCheck(hdfs.asUser(record.hdfsUser()));
    Set<Path> directoriesToFill = new LinkedHashSet<>();
    Map<Path, List<String>> deletionsByDirectory = new LinkedHashMap<>();
    for (TableChange change : record.tables()) {
      if (!record.hdfsUser().isEmpty()) {
        change
            .partitions()
            .forEach(partition -> directoriesToFill.add(new Path(partition.location())));
      }
      for (ReplacedFile deleted : change.deletes()) {
        Path file = new Path(deleted.path());
        deletionsByDirectory
            .computeIfAbsent(file.getParent(), directory -> new ArrayList<>())
            .add(file.getName());
      }
      if (!record.hdfsUser().isEmpty()
          && change.partitions().stream().anyMatch(partition -> !partition.name().isEmpty())) {
        requireServiceUserCanAccessTable(change);
      }
    }
    permissions.requireCanChange(directoriesToFill, deletionsByDirectory, parallelCalls);
  }

  /**
   * Checks that a table was not renamed or dropped before a write got its lock. Staging would
   * create the old directory again, which would block a later rename to the old name.
   */
  void requireNotMoved(TableSnapshot table, String hdfsUser) {
    if (!DirectoryTarget.isDirectoryTarget(table.name())
        && !UnfilledTable.isMarked(table)
        && hdfs.asUser(hdfsUser).statusOrNull(hdfs.qualify(table.location())) == null
        && !catalog
            .currentTable(table.name())
            .orElseThrow(() -> HiveErrors.tableNotFound(table.name()))
            .location()
            .equals(table.location())) {
      throw new NyalaException(
          ErrorCode.STALE_SNAPSHOT, "The location of " + table.name() + " has changed; try again");
    }
  }

  void prepareCatalog(CommitRecord record) {
    record.tables().forEach(catalog::prepare);
  }

  void removeShortcuts(TableName table, Collection<PartitionSnapshot> changed) {
    catalog.removeShortcuts(table, changed);
  }

  boolean removeDroppedRows(List<TableChange> changes, String hdfsUser) {
    return changes.stream().anyMatch(change -> catalog.removeDroppedRows(change, hdfsUser));
  }

  /** Under impersonation, checks that HDFS lets a user add files to a directory. */
  void requireCanCreateFiles(String location, String hdfsUser) {
    if (!hdfsUser.isEmpty()) {
      new HdfsPermissionCheck(hdfs.asUser(hdfsUser)).requireCanCreateFiles(new Path(location));
    }
  }

  /**
   * Checks that the service user, the account that Nyala itself runs as, can access the table's
   * directory. When partitions are added, the metastore looks up their directories as that user.
   */
  private void requireServiceUserCanAccessTable(TableChange change) {
    if (TemporaryMetastore.isTemporary(change.table())) {
      return; // temporary tables are not stored in the metastore
    }
    try {
      FileStatus unused = hdfs.statusOrNull(new Path(change.stagingLocation()));
    } catch (NyalaException e) {
      throw new NyalaException(
          ErrorCode.STORAGE_ERROR,
          "Cannot add partitions to "
              + change.table()
              + ": the metastore looks up the partition directories as the service user, who cannot"
              + " access the table's directory. Give the service user execute permission on that"
              + " directory.",
          e);
    }
  }

  /**
   * Undoes the metastore changes of a write whose commit decision was withdrawn. Call this method
   * after the write's new files were removed.
   */
  void revertMetastoreChanges(CommitRecord record) {
    for (TableChange change : record.tables()) {
      catalog.revertMetastoreChanges(record, change, hdfs.asUser(record.hdfsUser()));
    }
  }

  void updateColumnStatistics(TableSnapshot table, List<StatisticsDelta> changes) {
    catalog.updateColumnStatistics(table, changes);
  }

  boolean mayShowInMetastore(CommitRecord record) {
    return record.tables().stream().anyMatch(catalog::mayShowChange);
  }

  /** Writes the commit decision durably. */
  void storeCommitDecision(CommitRecord record) {
    faults.reach("storage.commit.before-decision");
    commitLog.storeCommitDecision(record);
    faults.reach("storage.commit.after-decision");
  }

  /**
   * Prevents the write from committing, and records its rollback. No rollback is recorded if the
   * decision to commit has already been stored.
   */
  void preventCommitAndRecordRollback(CommitRecord intent) {
    if (commitLog.beginRollback(intent) && commitLog.hasState(intent, CommitState.ROLLBACK)) {
      commitLog.outcomeNotes().recordRollback(intent.queryId());
    }
  }

  /** Returns true if a write has no commit decision, and certainly cannot get one any more. */
  boolean tryToPreventCommit(CommitRecord intent) {
    try {
      return !commitLog.isDecided(intent) && commitLog.beginRollback(intent);
    } catch (NyalaException e) {
      return false;
    }
  }

  /**
   * Performs the steps that follow the commit decision.
   *
   * @param state the record's present state: COMMIT, REPLACING or APPLIED
   * @param log see {@link FileReplacement#remove}
   */
  void rollForward(CommitRecord record, CommitState state, Consumer<String> log) {
    rollForward(record, state, log, () -> storeStatistics(record, () -> {}), _ -> false);
  }

  /**
   * Like {@link #rollForward(CommitRecord, CommitState, Consumer)}.
   *
   * @param statistics calls {@link #storeStatistics}. It runs once the write cannot be undone, so a
   *     failure only leaves the remaining steps to recovery
   * @param givesUp says after which failures the write ends without its events
   */
  void rollForward(
      CommitRecord record,
      CommitState state,
      Consumer<String> log,
      Runnable statistics,
      Predicate<NyalaException> givesUp) {
    if (state == CommitState.COMMIT) {
      publish(record);
      advance(
          record,
          CommitState.COMMIT,
          record.replacesFiles() ? CommitState.REPLACING : CommitState.APPLIED);
      invalidateCaches(record);
    }
    faults.reach("storage.commit.before-deletes");
    if (state != CommitState.APPLIED && record.replacesFiles()) {
      applyReplacement(record);
    }
    if (!record.replacement().isMerge()) {
      statistics.run();
    }
    finish(record, log, givesUp);
  }

  /** Stores the row counts and sizes of an applied write, and then further statistics. */
  void storeStatistics(CommitRecord record, Runnable columnStatistics) {
    List<Runnable> checks =
        record.tables().stream()
            .filter(change -> !change.partitions().isEmpty())
            .collect(
                Collectors.groupingBy(TableChange::table, LinkedHashMap::new, Collectors.toList()))
            .values()
            .stream()
            .map(changes -> catalog.storeStatistics(record, changes))
            .toList();
    columnStatistics.run();
    checks.forEach(Runnable::run);
  }

  /**
   * Returns whether the tables of a record still have the directories that the write has filled.
   */
  boolean hasSameTargets(CommitRecord record) {
    return record.tables().stream()
        .allMatch(change ->
            catalog.currentTable(change.table()).stream()
                .allMatch(table -> isTargetOf(change, table)));
  }

  void applyReplacement(CommitRecord record) {
    replacement(record).hide();
    advance(record, CommitState.REPLACING, CommitState.APPLIED);
  }

  FileReplacement replacement(CommitRecord record) {
    return new FileReplacement(record, hdfs.asUser(record.hdfsUser()), parallelCalls, faults);
  }

  /** Changes the record's state, unless another coordinator has applied the write already. */
  private void advance(CommitRecord record, CommitState from, CommitState to) {
    if (!commitLog.changeState(record, from, to)
        && commitLog.stateOfDecision(record).filter(CommitState::isApplied).isEmpty()) {
      throw new NyalaException(
          ErrorCode.STORAGE_ERROR,
          "Another coordinator or an administrator has ended the write of query "
              + record.queryId(),
          new NoSuchFileException(record.queryId()));
    }
  }

  /** Moves the new files into their tables, and updates the metastore. */
  private void publish(CommitRecord record) {
    try {
      commitLog.remove(record, CommitState.INTENT);
    } catch (NyalaException e) {
      if (!ServiceFailures.isRefusal(e)) {
        throw e;
      }
      LOG.warn("Recovery must remove an intent record: {}", e.getMessage());
    }
    faults.reach("storage.commit.before-moves");
    boolean isMerge = record.replacement().isMerge();
    if (isMerge) {
      requireReplacedFilesUnchanged(record);
    }
    HdfsAccess files = hdfs.asUser(record.hdfsUser());
    List<TableChange> changes =
        record.tables().stream()
            .filter(change ->
                !StagingPlan.holdsFiles(change) && !isTargetDropped(record, change, files))
            .toList();
    NewPartitionMoves directories = new NewPartitionMoves(files, parallelCalls, faults);
    List<TableChange> remaining = changes.stream().map(directories::moveDirectories).toList();
    // A merge creates no directory: Spark may have deleted it to rename its own there.
    parallelCalls.forEach(
        isMerge
            ? List.<String>of()
            : remaining.stream().flatMap(CommitSteps::directoriesToCreate).distinct().toList(),
        location -> files.createDirectory(new Path(location)));
    parallelCalls.forEach(
        remaining.stream().flatMap(change -> change.moves().stream()).toList(),
        move -> {
          faults.reach("storage.commit.move");
          move(move, files, !isMerge);
        });
    faults.reach("storage.commit.before-metastore");
    if (!isMerge) {
      changes.forEach(change -> catalog.applyMetastoreChanges(record, change));
    }
    faults.reach("storage.commit.before-applied");
    if (isMerge) {
      requireReplacedFilesUnchanged(record);
    }
    requireNoForeignWriter(record);
  }

  /** For a merge, checks that there are no {@link ForeignWriters}. */
  void requireNoForeignWriter(CommitRecord record) {
    if (record.replacement().isMerge()) {
      List<String> locations =
          record.tables().get(0).partitions().stream().map(PartitionChange::location).toList();
      ForeignWriters writers = new ForeignWriters(hdfs.asUser(record.hdfsUser()));
      catalog
          .currentTable(record.firstTable())
          .ifPresent(table -> writers.requireNone(table, locations));
    }
  }

  /**
   * Checks that the names in a record still stand for the directories that the user was allowed to
   * write. Otherwise a late completion could add partitions to somebody else's table of that name.
   */
  void requireSameTargets(CommitRecord record) {
    for (TableChange change : record.tables()) {
      if (catalog
              .currentTable(change.table())
              .map(table -> !isTargetOf(change, table))
              .orElseGet(() -> StagingPlan.isStagedBesideTable(change))
          && !isTargetDropped(record, change, hdfs.asUser(record.hdfsUser()))) {
        throw new NyalaException(
            ErrorCode.STORAGE_ERROR,
            "The write of query "
                + record.queryId()
                + " can only be aborted, because table "
                + change.table()
                + " was dropped, replaced or relocated meanwhile",
            new ConcurrentModificationException());
      }
    }
  }

  private boolean isTargetOf(TableChange change, TableSnapshot table) {
    if (!table.has(TableCapability.PLAIN_DIRECTORIES) || table.location().isEmpty()) {
      return false;
    }
    Map<String, String> locations =
        catalog.currentLocations(
            table, change.partitions().stream().map(PartitionChange::name).toList());
    return change.partitions().stream()
        .allMatch(partition ->
            partition.values().size() == table.partitionColumns().size()
                && hdfs.fileSystems()
                    .resolveToSamePath(
                        new Path(partition.location()),
                        hdfs.qualify(
                            locations.getOrDefault(
                                partition.name(), table.location() + "/" + partition.name()))));
  }

  /** Leaves out existing partitions that get files, because a move creates a missing directory. */
  private static Stream<String> directoriesToCreate(TableChange change) {
    Set<Path> filled =
        change.moves().stream()
            .map(move -> new Path(move.target()).getParent())
            .collect(Collectors.toSet());
    return change.partitions().stream()
        .filter(partition ->
            partition.isNewPartition() || !filled.contains(new Path(partition.location())))
        .map(PartitionChange::location);
  }

  /**
   * Returns whether a target's directory was removed after the commit decision, together with all
   * files in it. This happens if somebody drops a table whose writer has died. The write's other
   * targets are then still completed.
   *
   * <p>Returns false if the new files are missing but the target's directory still exists. In that
   * case the write must fail, so that the old files are kept. It must also fail if only a partition
   * is gone, or if source files wait for their deletion.
   */
  private static boolean isTargetDropped(
      CommitRecord record, TableChange change, HdfsAccess files) {
    Path staging = new Path(change.stagingLocation());
    Path stagingParent = staging.getParent();
    Path directory =
        stagingParent.getName().equals(WriteTransactionService.STAGING_DIRECTORY_NAME)
            ? stagingParent.getParent()
            : stagingParent;
    boolean isDropped =
        !change.moves().isEmpty()
            && record.tables().stream().noneMatch(StagingPlan::holdsFiles)
            && !StagingPlan.mayBePartOfPartition(directory, change)
            && files.statusOrNull(staging) == null
            && files.statusOrNull(directory) == null
            && Stream.concat(
                    change.moves().stream().map(Move::target),
                    change.deletes().stream().map(ReplacedFile::path))
                .allMatch(file -> files.statusOrNull(new Path(file)) == null);
    if (isDropped) {
      LOG.warn(
          "{} new files of table {} are missing from {}: the table was probably dropped",
          change.moves().size(),
          change.table(),
          change.stagingLocation());
    }
    return isDropped;
  }

  /**
   * Returns whether a write can be undone after its commit decision. Without impersonation, older
   * versions did not record the paths to which the files of a LOAD DATA would have to return.
   */
  static boolean isUndoable(CommitRecord record) {
    return record.tables().stream()
        .flatMap(change -> change.moves().stream())
        .noneMatch(
            move -> WriteTransactionService.isLoadedFile(move) && move.originalPath().isEmpty());
  }

  /**
   * Checks that the files to be replaced still exist and are unchanged. A write may be completed
   * long after its commit decision. Another statement may have replaced these files meanwhile.
   * Completing the overwrite would then add its rows to the other statement's rows instead of
   * replacing them.
   *
   * @throws NyalaException if a file is missing or has changed
   */
  void requireReplacedFilesUnchanged(CommitRecord record) {
    if (!isUndoable(record)) {
      return;
    }
    HdfsAccess files = hdfs.asUser(record.hdfsUser());
    PendingCommits otherCommits = commitLog.pendingCommitsExcept(record);
    for (TableChange change : record.tables()) {
      if (isTargetDropped(record, change, files)) {
        continue;
      }
      for (ReplacedFile replaced : change.deletes()) {
        FileStatus currentStatus = files.statusOrNull(new Path(replaced.path()));
        if (!replacement(record).isUnchanged(replaced, currentStatus)
            || otherCommits.isHidden(currentStatus)) {
          throw FileReplacement.replacedMeanwhileError(change.table(), replaced);
        }
      }
    }
  }

  void invalidateListings(String location) {
    catalog.invalidateListings(location);
  }

  void invalidateCaches(CommitRecord record) {
    record.tables().forEach(catalog::invalidate);
  }

  private static void move(Move move, HdfsAccess files, boolean createsDirectory) {
    Path from = new Path(move.source());
    Path to = new Path(move.target());
    if (files.userFiles().move(from, to) || files.statusOrNull(to) != null) {
      return;
    }
    if (createsDirectory && files.statusOrNull(from) != null) {
      // The target directory is missing: it was empty, and the rollback of another write removed
      // it.
      files.createDirectory(to.getParent());
    }
    if (!files.userFiles().move(from, to) && files.statusOrNull(to) == null) {
      throw new NyalaException(
          ErrorCode.STORAGE_ERROR,
          "Cannot move file " + from + " to " + to + ": the file exists at neither path",
          new NoSuchFileException(from.toString()));
    }
  }

  /**
   * Confirms the write marks (named values that are committed with the rows), removes the replaced
   * files and the staging directories, sends the events, and marks the record as finished. Call
   * this method after the write's new files have become visible to readers.
   */
  private void finish(
      CommitRecord record, Consumer<String> log, Predicate<NyalaException> givesUp) {
    if (!record.marksKey().isEmpty()) {
      faults.reach("storage.marks.before-confirm");
      markLog.confirmCommit(record.marksKey(), record.queryId());
    }
    // While the events are retried, replaced files stay hidden: a repeated removal could hit a new
    // file of the same name. An object store hides no files, so there the events come last.
    boolean hidesFiles =
        record.tables().stream()
            .flatMap(change -> change.deletes().stream())
            .noneMatch(file -> hdfs.isObjectStore(new Path(file.path())));
    if (hidesFiles) {
      sendEvents(record, givesUp);
    }
    replacement(record).remove(log);
    removeStagingDirectories(record);
    faults.reach("storage.commit.before-finished");
    if (!hidesFiles) {
      sendEvents(record, givesUp);
    }
    commitLog.changeState(record, CommitState.APPLIED, CommitState.FINISHED);
    invalidateCaches(record);
  }

  /**
   * Only estimates depend on the sizes, so a merge stores them last, while it still has its lock.
   */
  void storeMergedSizes(CommitRecord record) {
    try {
      Runnable unused = catalog.storeStatistics(record, record.tables()); // It counts no rows.
    } catch (NyalaException e) {
      LOG.warn("Cannot store the sizes after the merge {}: {}", record.queryId(), e.getMessage());
    }
  }

  /** Tells other engines about an applied write whose clean-up is left to recovery. */
  void announce(CommitRecord record) {
    sendEvents(record, _ -> true);
    invalidateCaches(record);
  }

  /** Throws only in an outage. A listener that refuses an event may do so for ever. */
  private void sendEvents(CommitRecord record, Predicate<NyalaException> givesUp) {
    try {
      catalog.sendEvents(record);
    } catch (NyalaException e) {
      if (ServiceFailures.isFailedCall(e) && !ServiceFailures.isRefusal(e) && !givesUp.test(e)) {
        throw e;
      }
      LOG.warn(
          "Cannot send the insert events of query {}; run REFRESH {} in Impala: {}",
          record.queryId(),
          record.tableNames(),
          e.getMessage());
    }
  }

  void removeStagingDirectories(CommitRecord record) {
    HdfsAccess files = hdfs.asUser(record.hdfsUser());
    for (TableChange change : record.tables()) {
      Path staging = new Path(change.stagingLocation());
      try {
        // HDFS checks a user's permission even if there is nothing to delete.
        if (files.user().isEmpty() || files.statusOrNull(staging) != null) {
          if (change.partitions().stream().noneMatch(partition -> partition.name().isEmpty())) {
            StagingBranches branches = new StagingBranches(files, staging);
            parallelCalls.forEach(branches.list(), branches::delete);
          }
          files.userFiles().deleteListed(staging);
        }
      } catch (NyalaException e) {
        if (!ServiceFailures.isDenial(e)) {
          throw e;
        }
        LOG.warn(
            "Cannot delete the staging directory {}; it may remain but is hidden from readers: {}",
            staging,
            e.getMessage());
      }
      if (record.hdfsUser().isEmpty()
          && staging.getParent().getName().equals(WriteTransactionService.STAGING_DIRECTORY_NAME)) {
        hdfs.userFiles().deleteIfEmpty(staging.getParent());
      }
    }
  }

  /**
   * Removes the records of ended writes that are older than {@link
   * #FINISHED_RECORD_RETENTION_MILLIS}. Coordinators no longer need these records to detect
   * outdated cached listings.
   */
  void purgeOldRecords() {
    commitLog
        .endedWrites()
        .purge(
            purgeClock.millis() - FINISHED_RECORD_RETENTION_MILLIS, this::removeStagingDirectories);
  }
}
