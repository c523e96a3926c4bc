package io.nyala.storage.service;

import io.nyala.spi.session.ChangeStep;
import io.nyala.spi.session.ChangeStep.Effect;
import io.nyala.storage.commit.DirectoryMoves;
import io.nyala.storage.commit.InterruptedWrites;
import io.nyala.storage.commit.TableCreationRollback;
import io.nyala.storage.commit.log.OutcomeNotes;
import io.nyala.storage.metastore.lock.AbandonedLockSweeper;
import io.nyala.storage.metastore.store.Metastore;
import io.nyala.storage.metastore.transaction.WriterTransactions;
import io.nyala.storage.snapshot.Catalog;
import io.nyala.storage.snapshot.QuerySnapshot;
import io.nyala.storage.snapshot.TemporaryNames;
import java.util.Set;

/**
 * Determines whether the changes of a statement that failed or lost its coordinator took effect,
 * and removes what the statement has left behind. The class is thread-safe. Its methods block on
 * calls to the metastore and the NameNode.
 *
 * <p>A step describes one change, with the evidence that is needed to look the change up. A
 * provisional table is the table of a CREATE TABLE AS whose rows are not committed yet.
 */
public record InterruptedChanges(
    Catalog catalog,
    CommitServices commits,
    DirectoryMoves directoryMoves,
    Metastore metastore,
    WriterTransactions transactions,
    AbandonedLockSweeper abandonedLocks,
    InterruptedWrites interruptedWrites) {

  /**
   * Returns whether a change took effect. For a {@linkplain ChangeStep.Kind#isCommit commit} the
   * answer is final, because this method first completes the commit or makes it impossible. Any
   * other change may still be in flight, and take effect in the metastore later.
   *
   * @throws io.nyala.spi.error.NyalaException if the answer cannot be found at the moment
   */
  public Effect determineEffect(ChangeStep step) {
    return switch (step.kind()) {
      case COMMIT_RECORD ->
          interruptedWrites.completeOrRollBack(step.object(), step.evidence().get(0));
      case TRANSACTION ->
          transactions
              .abortUnlessCommitted(Long.parseLong(step.evidence().get(0)))
              .map(isCommitted -> isCommitted ? Effect.APPLIED : Effect.NOT_APPLIED)
              .orElse(Effect.UNKNOWN);
      case ICEBERG_METADATA ->
          commits.formats().all().stream()
              .flatMap(format -> format.determineEffect(step).stream())
              .findFirst()
              .orElse(Effect.UNKNOWN);
      case UNTRACEABLE -> Effect.UNKNOWN;
      default -> metastore.lookUpEffect(step);
    };
  }

  /**
   * Ends the writes and directory moves of a statement, aborts its transactions and releases its
   * locks. The caller must have made sure that the statement cannot begin another change.
   */
  public void cleanUpAfter(String queryId) {
    abandonedLocks.releaseLocksOfQuery(queryId);
    interruptedWrites.completeOrRollBackAll(queryId);
    // Each directory move is recorded in a note file. Recover twice: the first call undoes a move
    // but keeps its note, and the second call deletes the note.
    directoryMoves.recover();
    directoryMoves.recover();
  }

  /**
   * Returns whether a provisional table contains files that readers can see.
   *
   * @param creationIntent the {@link ChangeStep.Kind#PROVISIONAL_TABLE} step that names the table
   */
  public boolean hasVisibleFiles(ChangeStep creationIntent) {
    catalog.invalidate(creationIntent.object());
    QuerySnapshot snapshot =
        catalog.openSnapshot(TemporaryNames.INTERNAL, creationIntent.evidence().get(0));
    try {
      return snapshot.table(creationIntent.object()).stream()
          .flatMap(table -> snapshot.files(table, snapshot.partitions(table)).stream())
          .anyMatch(files -> !files.isEmpty());
    } finally {
      snapshot.endReadTransaction();
    }
  }

  /**
   * Drops the table that a {@link ChangeStep.Kind#PROVISIONAL_TABLE} step names. Returns false if
   * the table or some of its files may remain.
   */
  public boolean dropProvisionalTable(ChangeStep creationIntent) {
    return rollbackOf(creationIntent)
        .undo(creationIntent.object(), Boolean.parseBoolean(creationIntent.evidence().get(2)));
  }

  /** Opens the table of a {@link ChangeStep.Kind#PROVISIONAL_TABLE} step to other statements. */
  public void publishProvisionalTable(ChangeStep creationIntent) {
    rollbackOf(creationIntent).publish(creationIntent.object());
  }

  private TableCreationRollback rollbackOf(ChangeStep creationIntent) {
    return commits
        .rollbacks()
        .create(creationIntent.evidence().get(0), creationIntent.evidence().get(1));
  }

  /**
   * Releases the metastore locks and transactions that nobody uses, and returns whether there were
   * any. See {@link AbandonedLockSweeper#sweep}.
   */
  public boolean releaseAbandonedLocks(Set<String> departedCoordinators) {
    return abandonedLocks.sweep(departedCoordinators);
  }

  /** Returns whether a statement still holds or awaits a lock in the metastore. */
  public boolean hasLocks(String queryId) {
    return abandonedLocks.hasLocksOfQuery(queryId);
  }

  /**
   * Returns the small write-once files in HDFS through which coordinators agree on the outcome of
   * an interrupted statement.
   */
  public OutcomeNotes outcomeNoteFiles() {
    return catalog.commitLog().outcomeNotes();
  }
}
