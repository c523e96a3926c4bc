package io.nyala.storage.commit;

import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.TableKind;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.fault.FaultPoints;
import io.nyala.spi.session.ChangeGate;
import io.nyala.spi.session.ChangeStep;
import io.nyala.storage.commit.log.CommitLog;
import io.nyala.storage.commit.log.DirectoryMove;
import io.nyala.storage.commit.log.PendingMove;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.metastore.cache.CachedTable;
import io.nyala.storage.metastore.cache.MetastoreCatalog;
import io.nyala.storage.metastore.edit.TableEditor;
import io.nyala.storage.metastore.edit.TwoStepRename;
import io.nyala.storage.metastore.lock.MetastoreLocks;
import io.nyala.storage.metastore.source.CatalogOverlay;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.hadoop.fs.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves directories of tables and partitions that are renamed. The directory is moved first, then
 * the metastore is changed. If either step fails, or the coordinator dies in between, the metastore
 * is authoritative: the directory is moved to whichever location the metastore has.
 *
 * <p>A small file (a "note") in the directory of the {@link CommitLog} records each unfinished
 * move. During a move, the directory may be missing from the location that the metastore records.
 * The note keeps queries from reading that missing directory as an empty one. Thread-safe; blocks
 * on metastore and NameNode.
 */
public record DirectoryMoves(
    HdfsAccess hdfs,
    CommitLog commitLog,
    MetastoreCatalog catalog,
    TableEditor tableEditor,
    MetastoreLocks locks,
    RunningWorkTracker workInProgress,
    DeferredDeletions deletions,
    WriteTransactionService writes,
    FaultPoints faults) {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryMoves.class);

  /**
   * Moves a directory. The caller must hold the table's lock, and must have checked that the new
   * location is free and that its parent directory exists.
   *
   * @param metastoreUpdate changes the location in the metastore
   * @return false if the directory to move does not exist; nothing is changed in that case
   * @throws NyalaException ACCESS_DENIED if HDFS does not let the user move the directory; the
   *     exception of {@code metastoreUpdate} if the update failed and changed nothing;
   *     OUTCOME_UNKNOWN if it is not known yet whether the metastore was changed
   */
  public boolean move(DirectoryMove move, Runnable metastoreUpdate) {
    workInProgress.begin(move.queryId());
    try {
      writeNote(move);
      faults.reach("storage.move.before-directory");
      if (!moveDirectory(move)) {
        deleteNote(move);
        return false;
      }
      faults.reach("storage.move.before-metastore");
      updateMetastore(move, metastoreUpdate);
      faults.reach("storage.move.before-end");
      deleteNote(move);
      return true;
    } finally {
      workInProgress.end(move.queryId());
    }
  }

  /**
   * Checks that no directory of a table or of its partitions is being moved. Without this check, a
   * new partition could be created at the old or new path of a move. The new partition would then
   * get the files of the renamed partition.
   *
   * @throws NyalaException STALE_SNAPSHOT
   */
  public void requireNoPendingMove(TableName table) {
    for (PendingMove move : commitLog.pendingMoves()) {
      if (move.involvesTable(table)) {
        throw move.moveInProgressError();
      }
    }
  }

  /**
   * Checks that a table has no unfinished directory move or write. This check is required before
   * the table is renamed or gets another location, because recovery would look for files at the old
   * location. Callers hold the table's lock.
   *
   * @throws NyalaException STALE_SNAPSHOT
   */
  public void requireNoPendingChange(TableSnapshot table) {
    requireNoPendingMove(table.name());
    if (!CatalogOverlay.isActive()) {
      writes.recovery().endRollbacks(table.name());
    }
    if (!table.location().isEmpty()) {
      String location = hdfs.qualify(table.location()).toString();
      if (!CatalogOverlay.isActive()) {
        writes.recovery().finishAppliedWrites(table.name(), location);
      }
      commitLog.requireNoUnfinishedWrite(table.name(), location);
    }
  }

  /**
   * Checks that Nyala or the metastore may move the directories of a table or of its partitions.
   * Callers hold the table's lock.
   *
   * @throws NyalaException see {@link #requireNoPendingChange}; ACCESS_DENIED if a directory
   *     overlaps the directories of an external catalog
   */
  public void requireMovable(TableSnapshot table) {
    requireNoPendingChange(table);
    deletions.settle(table.name(), directory -> true);
    catalog.tablesByLocation().requireOutsideExternalCatalogs(table);
  }

  /**
   * Checks that a table has no unfinished move or drop, and no interrupted write that still needs
   * its files. Callers hold the table's exclusive lock.
   *
   * @throws NyalaException STALE_SNAPSHOT
   */
  public void requireSettled(TableName table) {
    if (!CatalogOverlay.isActive()) {
      recover(
          move -> move.involvesTable(table)); // An undone move keeps its note for one more round.
      requireNoPendingMove(table);
      writes.recovery().endRollbacks(table);
      commitLog.requireNoUnsettledWrite(table);
      deletions.settle(table, directory -> true);
    }
  }

  /** Checks that no directory of a table has files of an unfinished move or drop. */
  public void requireNoMoveOrDrop(TableName table) {
    requireNoPendingMove(table);
    deletions.settle(table, directory -> true);
  }

  /**
   * Runs the check of a move that the metastore has reported as done. Tries twice.
   *
   * @throws NyalaException OUTCOME_UNKNOWN if the check fails; recovery then completes the move
   */
  public <T> T checkMetastoreMove(DirectoryMove move, Supplier<T> check) {
    try {
      return check.get();
    } catch (NyalaException e) {
      LOG.info("Checking the move of {} again: {}", move.oldLocation(), e.getMessage());
    }
    try {
      return check.get();
    } catch (NyalaException e) {
      commitLog.queueMove(new DirectoryMove.OwnedMove(workInProgress.coordinatorName(), move));
      // The change in the metastore is no proof of success.
      ChangeGate.current().recordAndAuthorize(ChangeStep.UNTRACEABLE);
      throw new NyalaException(
          ErrorCode.OUTCOME_UNKNOWN,
          "The metastore has changed "
              + move.table()
              + ", but it is not known yet whether the files were moved. The move is completed automatically within minutes, once the metastore and HDFS answer again. Cause: "
              + HdfsAccess.firstLineOfMessage(e),
          e);
    }
  }

  private void writeNote(DirectoryMove move) {
    try {
      commitLog.begin(new DirectoryMove.OwnedMove(workInProgress.coordinatorName(), move));
    } catch (NyalaException e) {
      deleteNote(move); // Only the reply may have been lost.
      throw e;
    }
  }

  /** Ends a move whose outcome is certain. A failure does not change that outcome. */
  private void deleteNote(DirectoryMove move) {
    try {
      commitLog.deleteMoveNote(move);
    } catch (NyalaException e) {
      LOG.warn("Recovery will end the move of {}: {}", move.oldLocation(), e.getMessage());
    }
  }

  private boolean moveDirectory(DirectoryMove move) {
    HdfsAccess userHdfs = hdfs.asUser(move.hdfsUser());
    Path from = new Path(move.oldLocation());
    try {
      return userHdfs.userFiles().move(from, new Path(move.newLocation()));
    } catch (NyalaException e) {
      if (e.code() == ErrorCode.ACCESS_DENIED
          || (ServiceFailures.isRefusal(e) && !userHdfs.isObjectStore(from))) {
        deleteNote(move);
      } else if (!userHdfs.isObjectStore(from) && userHdfs.statusOrNull(from) == null) {
        return true; // Only the reply was lost.
      } else if (userHdfs.isObjectStore(from)) {
        boolean unused = moveToRegisteredLocation(move);
      }
      throw e;
    }
  }

  /**
   * Gives a renamed table its old name again if the metastore refuses to relocate its partitions.
   */
  private void relocatePartitionsOrUndo(DirectoryMove move) {
    try {
      relocatePartitions(move);
    } catch (NyalaException e) {
      if (ServiceFailures.isRefusal(e)) {
        ChangeGate.current().beginRollback();
        relocatePartitions(move.newTableName(), move.newLocation(), move.oldLocation());
        new TwoStepRename(catalog, tableEditor)
            .renameBack(move.newTableName(), move.table(), move.hdfsUser(), move.oldLocation());
      }
      throw e;
    }
  }

  /**
   * Updates the metastore. If the call fails, checks whether the update was applied anyway: the
   * metastore may have made the change, and only its response was lost.
   */
  private void updateMetastore(DirectoryMove move, Runnable metastoreUpdate) {
    try {
      metastoreUpdate.run();
      if (!move.newTableName().equals(move.table())) {
        relocatePartitionsOrUndo(move);
      }
    } catch (RuntimeException e) {
      boolean isMoved;
      try {
        isMoved = moveToRegisteredLocation(move);
      } catch (NyalaException alignmentFailure) {
        LOG.warn(
            "The directory of table {} might not be at the location that the metastore"
                + " records; recovery will move the directory if needed",
            move.table(),
            alignmentFailure);
        throw new NyalaException(
            ErrorCode.OUTCOME_UNKNOWN,
            "It is not known yet whether "
                + move.table()
                + " was changed. The change is completed or undone automatically within minutes,"
                + " once the metastore and HDFS are reachable again. Cause: "
                + HdfsAccess.firstLineOfMessage(e),
            e);
      }
      if (!isMoved) {
        if (e instanceof NyalaException failure
            && (failure.code() == ErrorCode.NOT_SUPPORTED || ServiceFailures.isRefusal(failure))) {
          deleteNote(move); // No call is in flight that could still change the location.
        }
        throw e;
      }
      LOG.warn(
          "{} was moved to {}, although the metastore reported an error",
          move.oldLocation(),
          move.newLocation(),
          e);
    }
  }

  /**
   * Moves the directory to its old or new location, whichever the metastore has registered. A
   * metastore call that timed out may still take effect and change the location later. The move's
   * note therefore stays in the commit log whenever this method had to move the directory. The note
   * makes {@link #recover} check the location again.
   *
   * @return whether the metastore has the new location
   * @throws NyalaException if the directory cannot be moved yet
   */
  private boolean moveToRegisteredLocation(DirectoryMove move) {
    boolean isNewRegistered = isRegisteredAt(move.newTableName(), move.newLocation());
    boolean isOldRegistered = isRegisteredAt(move.table(), move.oldLocation());
    if (!move.newTableName().equals(move.table())
        && catalog
            .table(move.table())
            .filter(table ->
                table.isPartitioned()
                    && ((table.kind() != TableKind.EXTERNAL_TABLE
                            && isSameLocation(table.location(), move.newLocation()))
                        || (!isNewRegistered
                            && isSameLocation(table.location(), move.oldLocation()))))
            .isPresent()) {
      new TwoStepRename(catalog, tableEditor).undoFirstStep(move.table(), move.oldLocation());
      isOldRegistered = true;
    }
    if (!isNewRegistered
        && !isOldRegistered
        && catalog
            .table(move.newTableName())
            .filter(table ->
                table.kind() == TableKind.MANAGED_TABLE
                    && isSameLocation(table.location(), move.oldLocation()))
            .isPresent()) {
      // The rename was being undone, and only the first step of that was made.
      new TwoStepRename(catalog, tableEditor)
          .renameBack(move.newTableName(), move.table(), move.hdfsUser(), move.oldLocation());
      isOldRegistered = true;
    }
    if (!isNewRegistered && !isOldRegistered) {
      LOG.warn(
          "Table {} was dropped while its directory was moved; files may remain in {}",
          move.table(),
          move.newLocation());
      commitLog.deleteMoveNote(move);
      return false;
    }
    HdfsAccess userHdfs = hdfs.asUser(move.hdfsUser());
    Path from = new Path(move.oldLocation());
    Path to = new Path(move.newLocation());
    boolean oldDirectoryExists = userHdfs.statusOrNull(from) != null;
    boolean newDirectoryExists = userHdfs.statusOrNull(to) != null;
    // If both locations are registered in the metastore but only one directory exists, the
    // metastore did not apply this rename. The new location then belongs to a table that another
    // statement created.
    boolean isMoved =
        isNewRegistered && (!isOldRegistered || (oldDirectoryExists && newDirectoryExists));
    // EXCHANGE PARTITION also names two tables, but does not move the directory of a table.
    if (isMoved
        && !move.newTableName().equals(move.table())
        && catalog
            .table(move.newTableName())
            .filter(table -> isSameLocation(table.location(), move.newLocation()))
            .isPresent()) {
      relocatePartitions(move);
      tableEditor.enableDirectoryRename(move.newTableName(), move.hdfsUser());
    }
    Path path = isMoved ? to : from;
    Path unregisteredPath = isMoved ? from : to;
    if (isMoved && oldDirectoryExists && !newDirectoryExists) {
      userHdfs.createDirectory(
          to.getParent()); // Its absence may have stopped the metastore's move.
    }
    if (!(isMoved ? oldDirectoryExists : newDirectoryExists)
        || (oldDirectoryExists && newDirectoryExists && isOldRegistered && isNewRegistered)) {
      commitLog.deleteMoveNote(move);
    } else if (userHdfs.isObjectStore(from)) {
      // An interrupted rename has left some of the files at each of the two paths.
      userHdfs.userFiles().mergeDirectory(unregisteredPath, path);
    } else if ((oldDirectoryExists && newDirectoryExists)
        || !userHdfs.userFiles().move(unregisteredPath, path)) {
      throw new NyalaException(
          ErrorCode.STORAGE_ERROR,
          "Cannot move files from "
              + unregisteredPath
              + " to "
              + path
              + ": the target directory exists already");
    }
    return isMoved;
  }

  /**
   * Updates the locations of partitions whose directories were moved together with the table's
   * directory.
   */
  private void relocatePartitions(DirectoryMove move) {
    relocatePartitions(move.newTableName(), move.oldLocation(), move.newLocation());
  }

  private void relocatePartitions(TableName name, String from, String to) {
    catalog.invalidate(name);
    Optional<CachedTable> table = catalog.cachedTable(name);
    if (table.isEmpty() || !table.get().snapshot().isPartitioned()) {
      return;
    }
    Map<String, String> locations = new HashMap<>();
    for (PartitionSnapshot partition : table.get().partitions()) {
      String path = hdfs.qualify(partition.location()).toString();
      if ((path + "/").startsWith(from + "/")) {
        locations.put(partition.name(), to + path.substring(from.length()));
      }
    }
    tableEditor.relocatePartitions(table.get().snapshot(), locations);
  }

  /** Returns whether the metastore has the table at a location, or a partition at or below it. */
  private boolean isRegisteredAt(TableName table, String path) {
    catalog.invalidate(table);
    return catalog
        .cachedTable(table)
        .filter(found ->
            isSameLocation(found.snapshot().location(), path)
                || found.partitions().stream()
                    .anyMatch(partition ->
                        !partition.location().isEmpty()
                            && (hdfs.qualify(partition.location()) + "/").startsWith(path + "/")))
        .isPresent();
  }

  private boolean isSameLocation(String location, String path) {
    return !location.isEmpty() && hdfs.qualify(location).toString().equals(path);
  }

  /**
   * Completes or undoes the moves of coordinators that died, as {@link
   * WriteTransactionService#recover} does for writes.
   */
  public void recover() {
    recover(move -> true);
  }

  private void recover(Predicate<DirectoryMove> isChosen) {
    for (DirectoryMove.OwnedMove entry :
        commitLog.unfinishedMoves(e -> LOG.warn("Cannot recover a move: {}", e.getMessage()))) {
      DirectoryMove move = entry.move();
      if (!isChosen.test(move)
          || workInProgress.isStillRunning(entry.owner(), move.queryId(), move.lockId())) {
        continue;
      }
      try {
        if (!commitLog.hasMoveNote(move)) {
          continue; // the move ended after the notes were listed
        }
        boolean isMoved = moveToRegisteredLocation(move);
        LOG.info(
            "The move of {} to {} was {}",
            move.oldLocation(),
            move.newLocation(),
            isMoved ? "completed" : "undone");
        locks.release(move.lockId());
      } catch (NyalaException e) {
        LOG.warn(
            "Cannot complete the move of the directory of {} from {} to {} yet: {}",
            move.table(),
            move.oldLocation(),
            move.newLocation(),
            e.getMessage());
      }
    }
  }
}
