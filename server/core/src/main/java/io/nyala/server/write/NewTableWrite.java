package io.nyala.server.write;

import io.nyala.server.homes.Occupant;
import io.nyala.server.homes.TableFinder;
import io.nyala.server.statement.StatementScope;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.session.ChangeGate;
import io.nyala.storage.commit.TableCreationRollback;
import io.nyala.storage.metastore.model.NewTable;
import io.nyala.storage.snapshot.Catalog;
import io.nyala.storage.snapshot.QuerySnapshot;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Creates the table that one run of a statement fills. The statement stages its files for {@link
 * #draft}, and calls {@link #createDrafted} just before the commit. Other engines would otherwise
 * read an empty table for as long as the statement runs.
 */
public final class NewTableWrite {
  private final Catalog catalog;
  private final StatementScope scope;
  private final TableCreationRollback rollback;
  private final NewTable declared;
  private final NewTable marked;
  private final Consumer<NewTable> store;
  private final boolean findsFiles;
  private final boolean findsOwner;
  private @Nullable TableSnapshot draft;
  private boolean isCreated;

  /** The function {@code store} creates the table in the metastore. */
  public NewTableWrite(
      Catalog catalog,
      StatementScope scope,
      TableCreationRollback rollback,
      NewTable table,
      boolean isView,
      Consumer<NewTable> store) {
    this.catalog = catalog;
    this.scope = scope;
    this.rollback = rollback;
    this.declared = table;
    this.marked = rollback.markUnfilled(table, isView);
    this.store = store;
    rollback.finishDrops(table.name());
    this.findsFiles = hasFiles();
    this.findsOwner = hasOtherOwner();
  }

  /** Returns whether the directory had files at the start, such as those of a dropped table. */
  public boolean findsFiles() {
    return findsFiles;
  }

  private boolean hasFiles() {
    return marked.location().filter(scope.context()::hasVisibleFiles).isPresent();
  }

  private boolean hasOtherOwner() {
    Predicate<Occupant> isOther =
        other -> !other.isEnclosing() && !other.name().equals(marked.name());
    TableFinder tables = scope.context().overlappingTables();
    return marked.location().stream()
        .anyMatch(location -> tables.isTaken(location, marked.name(), false, isOther));
  }

  /** Returns the table as it will be stored, and lets the statement's snapshot find it. */
  public TableSnapshot draft() {
    draft = scope.snapshot().addDraft(marked);
    return draft;
  }

  /** Creates the table, after its files have been staged for the draft. */
  public void createDrafted(TableSnapshot draft, CancellationToken cancellation) {
    if ((!findsFiles && hasFiles()) || (!findsOwner && hasOtherOwner())) {
      throw new NyalaException(
          ErrorCode.STALE_SNAPSHOT,
          "Another statement has begun to use the directory of %s. Run the statement again"
              .formatted(draft.name()));
    }
    if (!layoutOf(create(cancellation)).equals(layoutOf(draft))) {
      throw new NyalaException(
          ErrorCode.METASTORE_ERROR,
          "The metastore has changed the kind, location or buckets of the new table %s. Run CREATE TABLE, and then INSERT"
              .formatted(draft.name()));
    }
  }

  private static List<Object> layoutOf(TableSnapshot table) {
    return List.of(table.location(), table.buckets(), table.traits().format());
  }

  /**
   * Creates the table, and returns it. Records the intent first, so that another coordinator can
   * drop the table if this one fails.
   */
  public TableSnapshot create(CancellationToken cancellation) {
    ChangeGate.current().recordAndAuthorize(rollback.describeProvisionalTable(declared));
    isCreated =
        cancellation.runUndoableChange(() -> {
          store.accept(marked);
          return true;
        });
    return load(catalog, declared.name());
  }

  /** Returns a table that was just created. */
  public static TableSnapshot load(Catalog catalog, TableName name) {
    QuerySnapshot snapshot = catalog.openSnapshot();
    try {
      return snapshot
          .table(name)
          .orElseThrow(() ->
              new NyalaException(
                  ErrorCode.METASTORE_ERROR,
                  "Cannot write to the new table %s: it was dropped right after this statement created it. Run the statement again"
                      .formatted(name)));
    } finally {
      snapshot.endReadTransaction();
    }
  }

  public boolean isCreated() {
    return isCreated;
  }

  /** Opens the table to other statements. */
  public void publish() {
    rollback.publish(declared.name());
  }

  /** Drops the table if it was created. Returns false if it or some of its files may remain. */
  public boolean undo() {
    if (!isCreated && draft != null) {
      rollback.forgetWriteIds(draft);
    }
    return !isCreated || rollback.undo(declared.name(), declared.location().isPresent());
  }
}
