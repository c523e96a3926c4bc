package io.nyala.storage.metastore.constraint;

import io.nyala.spi.catalog.InsertRules;
import io.nyala.spi.catalog.TableCapability;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.ChangeGate;
import io.nyala.storage.metastore.lock.MetastoreLocks;
import io.nyala.storage.metastore.model.Constraint;
import io.nyala.storage.metastore.model.Constraint.Kind;
import io.nyala.storage.metastore.model.MetastoreVersion;
import io.nyala.storage.metastore.source.CatalogOverlay;
import io.nyala.storage.metastore.source.CatalogRouter;
import io.nyala.storage.metastore.store.MetastoreErrors;
import io.nyala.storage.metastore.store.ReadableTables;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.hadoop.hive.metastore.api.Table;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores the constraints that the metastore deletes in a change of columns, see {@link
 * ConstraintTransfer}.
 *
 * <p>A note lists such constraints until the metastore has them again. Meanwhile, writes take their
 * rules from the note. One lock for all coordinators serializes these changes, so the holder of the
 * lock knows that every existing note is abandoned. Thread-safe; blocks.
 */
public final class ConstraintKeeper {
  private static final Logger LOG = LoggerFactory.getLogger(ConstraintKeeper.class);

  private static final long RECOVERY_WAIT_MILLIS = 1_000;

  final CatalogRouter router;
  private final Consumer<TableName> invalidate;
  private final ConstraintStore store;
  private final ReentrantLock localLock = new ReentrantLock();
  private volatile Optional<ConstraintJournal> journal = Optional.empty();

  /**
   * Creates a keeper that tells {@code invalidate} about each table whose constraints it changes.
   */
  public ConstraintKeeper(CatalogRouter router, Consumer<TableName> invalidate) {
    this.router = router;
    this.invalidate = invalidate;
    this.store = new ConstraintStore(router);
  }

  /** Sets the journal. A coordinator calls this method once, before its first statement. */
  public void useJournal(ConstraintJournal shared) {
    journal = Optional.of(shared);
  }

  private boolean isJournaled(TableName table) {
    return journal.isPresent() && !CatalogOverlay.isActive() && router.isInMetastore(table);
  }

  boolean isBeforeHive4(TableName table) {
    return !CatalogOverlay.isActive()
        && router.isInMetastore(table)
        && router.metastore().version().isBefore(MetastoreVersion.HIVE_4);
  }

  private List<ConstraintNote> notesOn(Collection<TableName> tables) {
    return tables.stream().noneMatch(this::isJournaled)
        ? List.of()
        : journal.orElseThrow().read().stream()
            .filter(note -> note.tables().stream().anyMatch(tables::contains))
            .toList();
  }

  /** Returns the rules for rows that are inserted into a table. */
  public InsertRules insertRules(TableSnapshot table) {
    return ConstraintStore.insertRules(
        table.has(TableCapability.FILES)
            ? inForce(table.name())
            : store.constraintsOf(table.name()));
  }

  /** Returns the constraints of a table, including those that the metastore lacks at the moment. */
  private List<Constraint> inForce(TableName table) {
    List<TableName> tables = List.of(table);
    // The notes are listed twice, because a change can end or begin while the metastore is read.
    List<ConstraintNote> notes = new ArrayList<>(notesOn(tables));
    List<DeclaredConstraint> found = new ArrayList<>(store.declaredBy(table));
    notes.addAll(notesOn(tables));
    for (ConstraintNote note :
        notes.stream().distinct().map(each -> withoutGone(each, tables)).toList()) {
      found.removeIf(each -> each.isNamedIn(note.affected()));
      found.addAll(wantedBy(note, table));
    }
    return found.stream()
        .filter(each -> each.table().equals(table))
        .map(DeclaredConstraint::constraint)
        .toList();
  }

  /** Leaves out those of the given tables that were dropped, even if the name exists again. */
  private ConstraintNote withoutGone(ConstraintNote note, Collection<TableName> tables) {
    return note.without(
        note.tables().stream()
            .filter(tables::contains)
            .filter(each ->
                !ConstraintNote.identityOf(load(each, note.table()))
                    .equals(note.identities().get(each)))
            .toList());
  }

  /**
   * Loads a table for work on the table {@code subject}. Returns null if the table is missing, or
   * is another table that cannot be read.
   */
  @Nullable Table load(TableName table, TableName subject) {
    return (table.equals(subject)
            ? router.table(table)
            : new ReadableTables(router.metastore().bulkReader())
                .ifReadable(table, () -> router.table(table)))
        .orElse(null);
  }

  /** Returns the constraints that fit the columns which the metastore has. */
  private List<DeclaredConstraint> wantedBy(ConstraintNote note, TableName subject) {
    if (note.before().equals(note.after())) {
      return note.before();
    }
    Table table = load(note.table(), subject);
    boolean isChanged =
        table == null
            // Another engine may have appended columns.
            || Collections.indexOfSubList(ConstraintNote.columnsOf(table), note.oldColumns()) != 0
            // A statement that has only replaced a constraint may have succeeded.
            || (!note.before().containsAll(note.after())
                && store.withAllKeys(note.table()).containsAll(note.after()));
    return isChanged ? note.after() : note.before();
  }

  /** Drops a constraint. Returns false if the table has no constraint of that name. */
  public boolean dropConstraint(TableName table, String name) {
    requireSettled(table);
    List<DeclaredConstraint> dropped =
        store.withOutgoingKeys(table).stream()
            .filter(each -> each.declaredName().equals(name))
            .toList();
    dropped.forEach(each -> store.drop(table, each.name()));
    return !dropped.isEmpty();
  }

  /** Stores a note, unless the metastore refuses to add constraints. The caller holds the lock. */
  ConstraintNote begin(
      TableName table,
      List<String> oldColumns,
      List<DeclaredConstraint> before,
      List<DeclaredConstraint> after) {
    Map<TableName, String> identities = new HashMap<>();
    Stream.concat(before.stream(), after.stream())
        .flatMap(DeclaredConstraint::tables)
        .distinct()
        .forEach(each -> identities.put(each, ConstraintNote.identityOf(load(each, table))));
    ConstraintNote note =
        new ConstraintNote(
            journal.map(ConstraintJournal::newId).orElse(""),
            table,
            oldColumns,
            before,
            after,
            identities);
    if (isJournaled(table)) {
      note.affected().stream()
          .map(each -> each.constraint().kind())
          .distinct()
          .forEach(router.metastore()::requireAddable);
      journal.orElseThrow().write(note);
    }
    return note;
  }

  /** Deletes a note whose constraints are stored. A failure does not change the outcome. */
  void end(ConstraintNote note) {
    try {
      if (isJournaled(note.table())) {
        journal.orElseThrow().delete(note);
      }
    } catch (NyalaException e) {
      LOG.warn("Recovery will delete the note {}: {}", note.id(), e.getMessage());
    }
  }

  /** Drops the remains of a note's constraints, and adds the wanted ones. */
  void replace(ConstraintNote note, List<DeclaredConstraint> wanted) {
    // The other table of a foreign key can be dropped at any time.
    replace(note, wanted, each -> each.isForeignKey() && isObsolete(each, note.table()));
  }

  private void replace(
      ConstraintNote note, List<DeclaredConstraint> wanted, Predicate<DeclaredConstraint> mayFail) {
    List<DeclaredConstraint> affected = note.affected();
    try {
      List<DeclaredConstraint> present =
          store.withIncomingKeys(List.copyOf(note.tables())).stream()
              .filter(each -> each.isNamedIn(affected))
              .toList();
      if (note.changesColumns()) {
        Set<String> names = new HashSet<>(); // One call drops all constraints of a name.
        for (DeclaredConstraint each : present) {
          if (names.add(each.name())) {
            store.drop(each.table(), each.name());
          }
        }
        if (isBeforeHive4(note.table())) {
          affected.stream().filter(each -> names.add(each.name())).forEach(this::dropUnlisted);
        }
      }
      for (DeclaredConstraint each :
          wanted.stream().sorted(Comparator.comparing(DeclaredConstraint::isForeignKey)).toList()) {
        if (note.changesColumns() || !each.isNamedIn(present)) {
          add(each, mayFail);
        }
      }
    } catch (NyalaException e) {
      throw affected.stream().allMatch(each -> each.table().equals(note.table()))
          ? e
          : withoutTableNames(e);
    } finally {
      note.tables().forEach(invalidate);
    }
  }

  /** Before Hive 4, a constraint that has lost its column list is hidden, but keeps its name. */
  private void dropUnlisted(DeclaredConstraint declared) {
    try {
      store.drop(declared.table(), declared.name());
    } catch (NyalaException e) {
      // These versions report a missing constraint as an internal error without details.
      if (!MetastoreErrors.isServerFailure(e)) {
        throw e;
      }
    }
  }

  private void add(DeclaredConstraint declared, Predicate<DeclaredConstraint> mayFail) {
    try {
      store.addWithStoredName(declared.table(), declared.constraint());
    } catch (NyalaException e) {
      if (!mayFail.test(declared)) {
        throw e;
      }
      LOG.warn("Giving up {}, which does not fit its table: {}", declared, e.getMessage());
    }
  }

  /**
   * Returns whether a constraint has lost its table, a column or its key, as after another engine's
   * change.
   */
  private boolean isObsolete(DeclaredConstraint declared, TableName subject) {
    Constraint constraint = declared.constraint();
    return !hasColumns(load(declared.table(), subject), constraint.columns())
        || (declared.isForeignKey()
            && !(hasColumns(
                    load(constraint.referencedTable().orElseThrow(), subject),
                    constraint.referencedColumns())
                && hasReferencedKey(constraint)))
        || (constraint.kind() == Kind.PRIMARY_KEY
            && store.constraintsOf(declared.table()).stream()
                .anyMatch(each -> each.kind() == Kind.PRIMARY_KEY));
  }

  private static boolean hasColumns(@Nullable Table table, List<String> columns) {
    return table != null
        && Stream.concat(table.getSd().getCols().stream(), table.getPartitionKeys().stream())
            .map(column -> column.getName())
            .toList()
            .containsAll(columns);
  }

  /** Returns false for a foreign key that has outlived the key that it referred to. */
  boolean hasReferencedKey(Constraint foreignKey) {
    return inForce(foreignKey.referencedTable().orElseThrow()).stream()
        .anyMatch(key ->
            (key.kind() == Kind.PRIMARY_KEY || key.kind() == Kind.UNIQUE)
                && key.columns().equals(foreignKey.referencedColumns()));
  }

  /**
   * Brings the metastore in line with a note. These calls are no steps of the running statement.
   */
  private boolean settle(ConstraintNote note) {
    try {
      return ChangeGate.ALLOW_ALL.runAsCurrentGate(() -> {
        ConstraintNote rest = withoutGone(note, note.tables());
        // The metastore has never accepted a foreign key that the interrupted statement
        // declared.
        replace(
            rest,
            wantedBy(rest, note.table()),
            each ->
                (each.isForeignKey() && !each.isNamedIn(note.before()))
                    || each.refersToOwnTable()
                    || isObsolete(each, note.table()));
        journal.ifPresent(files -> files.delete(note));
        return true;
      });
    } catch (NyalaException e) {
      LOG.warn(
          "Cannot restore the constraints of {} from the note {} yet: {}",
          note.tables(),
          note.id(),
          e.getMessage());
      return false;
    }
  }

  /** Tries twice to settle a note, and then leaves it to recovery. */
  void settleOrDefer(ConstraintNote note) {
    if (!settle(note)) {
      boolean unused = settle(note);
    }
  }

  /**
   * Ends the unfinished changes of a table's constraints.
   *
   * @throws NyalaException METASTORE_ERROR if that is not possible yet
   */
  public void requireSettled(TableName table) {
    if (!notesOn(Set.of(table)).isEmpty()) {
      runExclusively(Set.of(table), () -> {});
    }
  }

  /** Ends the changes that have failed, or whose coordinator has died. */
  public void recover() {
    for (ConstraintNote note : journal.orElseThrow().read()) {
      try {
        if (note.tables().isEmpty()) {
          journal.orElseThrow().delete(note); // It has nothing to restore.
        } else {
          runLocked(note.tables(), RECOVERY_WAIT_MILLIS, () -> {});
        }
      } catch (NyalaException e) {
        LOG.info("The note {} stays: {}", note.id(), e.getMessage());
      }
    }
  }

  /** Runs work under the lock, after the notes on its tables are settled. */
  void runExclusively(Set<TableName> tables, Runnable work) {
    if (tables.stream().anyMatch(this::isJournaled)) {
      runLocked(tables, MetastoreLocks.LOCK_TIMEOUT_MILLIS, work);
    } else {
      work.run();
    }
  }

  private void runLocked(Set<TableName> tables, long waitMillis, Runnable work) {
    try {
      if (!localLock.tryLock(waitMillis, TimeUnit.MILLISECONDS)) {
        throw new NyalaException(
            ErrorCode.TIMED_OUT, "Another statement is changing constraints; try again");
      }
    } catch (InterruptedException e) {
      throw NyalaException.interrupted("Interrupted while waiting to change constraints", e);
    }
    ConstraintJournal files = journal.orElseThrow();
    long lockId = 0;
    try {
      lockId = files.lock(waitMillis);
      boolean isSettled = true;
      for (ConstraintNote note : notesOn(tables)) {
        // Without locks, the work of another coordinator always counts as running.
        isSettled &= (lockId != 0 || files.isOwn(note)) && settle(note);
      }
      if (!isSettled) {
        throw new NyalaException(
            ErrorCode.METASTORE_ERROR,
            "The constraints of the table are still being restored after an earlier statement. Try again in a minute; the coordinator's log has the cause");
      }
      work.run();
    } finally {
      files.locks().release(lockId);
      localLock.unlock();
    }
  }

  /** The user may not be allowed to see the other tables. */
  private static NyalaException withoutTableNames(NyalaException failure) {
    LOG.warn("Cannot keep constraints: {}", failure.getMessage());
    return new NyalaException(
        failure.code(),
        "The metastore failed to read or keep the constraints of other tables. The coordinator's log has the cause");
  }
}
