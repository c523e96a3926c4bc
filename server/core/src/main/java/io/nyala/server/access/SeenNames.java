package io.nyala.server.access;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.nyala.engine.cluster.StoreUnavailableException;
import io.nyala.engine.cluster.VersionedRecords;
import io.nyala.planner.context.ViewAuthors;
import io.nyala.server.access.NameRecord.Baseline;
import io.nyala.server.access.NameRecord.Trail;
import io.nyala.server.access.NameStore.Copy;
import io.nyala.server.access.NameStore.RecordKey;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.ColumnHistory;
import io.nyala.spi.catalog.RemoteTableKind;
import io.nyala.spi.catalog.TableCapability;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.security.AccessControl;
import io.nyala.storage.metastore.cache.CachedTable;
import io.nyala.storage.metastore.cache.MetastoreCatalog;
import io.nyala.storage.metastore.event.IdentifiedTable;
import io.nyala.storage.metastore.source.CatalogOverlay;
import io.nyala.storage.snapshot.Catalog;
import io.nyala.storage.snapshot.QuerySnapshot;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers the names and columns of the tables on which policies depend, so that queries notice
 * the renames of other engines. A record follows a change only if all rules have followed it, or a
 * user confirms it. Never changes the metastore. Thread-safe; blocks on the shared store.
 */
public final class SeenNames implements IdentifiedTable.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(SeenNames.class);
  private static final int MAX_WRITE_ATTEMPTS = 5;

  /** Begins the origin of a table outside the metastore. */
  static final String FOREIGN_ORIGIN = "x";

  /**
   * How a table differs from its records.
   *
   * @param record the table's record; what it would be, if the table needs none
   * @param isSettled whether the policies are known to suit the present columns
   * @param formerTables the former names of the table, with the renames of columns since then
   * @param isStored false if the table needs a record that could not be read or written
   * @param isUnknown whether neither the store nor a complete copy could tell the former names
   */
  record Comparison(
      NameRecord record,
      ColumnHistory history,
      boolean isSettled,
      Map<TableName, ColumnHistory> formerTables,
      boolean isStored,
      boolean isUnknown) {}

  /**
   * A table to compare.
   *
   * @param ofFormat the history that the table's format keeps
   * @param isLookup whether a subquery of a rule reads the table
   */
  private record Sighting(
      RecordKey key, TableSnapshot table, ColumnHistory ofFormat, boolean isLookup) {
    ColumnHistory since(String columns) {
      return ColumnRenames.historySince(columns, table, ofFormat);
    }

    Sighting completedBy(NameRecord record) {
      return new Sighting(key, table, record.ids().complete(ofFormat), isLookup);
    }
  }

  private record Question(
      RecordKey key,
      long snapshotId,
      List<Column> columns,
      ColumnHistory ofFormat,
      boolean isLookup,
      long policyVersion) {}

  private final AccessControl policies;
  private final Catalog formats;
  private final MetastoreCatalog catalog;
  private final RemoteTableAccess remoteAccess;
  private final NameStore store = new NameStore();
  private final FormerOwners formerOwners;
  private final Cache<Long, TargetIndex> indexes = Caffeine.newBuilder().maximumSize(2).build();
  private final Cache<Question, Comparison> answers =
      Caffeine.newBuilder().maximumSize(10_000).expireAfterWrite(Duration.ofMinutes(1)).build();

  /** Keeps the records in memory, until {@link #share} is called. */
  public SeenNames(AccessControl policies, Catalog catalog, RemoteTableAccess remoteAccess) {
    this.policies = policies;
    this.formats = catalog;
    this.catalog = catalog.metastore();
    this.remoteAccess = remoteAccess;
    this.formerOwners = new FormerOwners(policies, this.catalog);
  }

  /**
   * Keeps the records in the coordinators' store, and learns from the metastore's events. Call this
   * method before the first statement.
   *
   * @return the task that records tables which nobody reads; run it every few seconds
   */
  public Runnable share(VersionedRecords records, Clock clock) {
    store.share(records);
    formerOwners.share(records);
    catalog.watch().setListener(this);
    return new NameSweep(this, store, policies, catalog, clock);
  }

  FormerOwners formerOwners() {
    return formerOwners;
  }

  MetastoreCatalog catalog() {
    return catalog;
  }

  /**
   * Returns the history that a table's format keeps. A database is asked only about the tables on
   * which rules can depend, with the rights of the table's owner.
   *
   * @return empty if a remote table cannot be used
   */
  Optional<ColumnHistory> historyOf(QuerySnapshot snapshot, TableSnapshot table, boolean isLookup) {
    if (table.remoteKind().isEmpty()) {
      return Optional.of(
          table.isView() ? ColumnHistory.unknown(table) : snapshot.columnHistory(table));
    }
    if (!isLookup && targets().of(table.name()).isEmpty() && !targets().concerns(table)) {
      return Optional.of(ColumnHistory.unknown(table));
    }
    try {
      if (table.remoteKind().get() == RemoteTableKind.JDBC) {
        remoteAccess.authorizeIfRemote(policies, "", table, AccessAction.READ);
      }
      return Optional.of(snapshot.columnHistory(table));
    } catch (NyalaException e) {
      if (e.code() == ErrorCode.CANCELED) {
        throw e;
      }
      LOG.warn("Cannot look for renamed columns of {}: {}", table.name(), e.getMessage());
      return Optional.empty();
    }
  }

  TargetIndex targets() {
    return indexes.get(policies.policyVersion(), version -> new TargetIndex(policies.targets()));
  }

  /** Returns the key that survives a rename. A REST catalog keeps a renamed table's location. */
  RecordKey keyOf(IdentifiedTable identified) {
    TableSnapshot table = identified.table();
    if (catalog.router().isInMetastore(table.name())) {
      return new RecordKey(
          Integer.toUnsignedString(identified.createTime()),
          Math.max(0, identified.id()),
          table.name());
    }
    String place = table.has(TableCapability.FILES) ? table.location() : table.name().toString();
    return new RecordKey(FOREIGN_ORIGIN + NameRecord.hash(place), 0, table.name());
  }

  /** Returns the key of a view's columns. Spark defines a view again by dropping it first. */
  static RecordKey keyOfView(TableName name) {
    return new RecordKey("v" + NameRecord.hash(name.toString()), 0, name);
  }

  /** Compares a table with its records, and brings them up to date. */
  Comparison compare(IdentifiedTable identified, ColumnHistory ofFormat, boolean isLookup) {
    TableSnapshot table = identified.table();
    Comparison own = cached(new Sighting(keyOf(identified), table, ofFormat, isLookup));
    if (!table.isView()) {
      return own;
    }
    Comparison named = cached(new Sighting(keyOfView(table.name()), table, ofFormat, isLookup));
    return new Comparison(
        named.record(),
        named.history(),
        named.isSettled(),
        own.formerTables(),
        own.isStored() && named.isStored(),
        own.isUnknown());
  }

  private Comparison cached(Sighting seen) {
    Question question =
        new Question(
            seen.key(),
            seen.table().snapshotId(),
            seen.table().columns(),
            seen.ofFormat(),
            seen.isLookup(),
            policies.policyVersion());
    Comparison answer = answers.getIfPresent(question);
    if (answer == null) {
      answer = compareWithStore(seen);
      if (answer.isStored() && question.snapshotId() > 0 && !CatalogOverlay.isActive()) {
        answers.put(question, answer);
      }
    }
    return answer;
  }

  private Comparison compareWithStore(Sighting seen) {
    boolean isKnown = store.isLoaded();
    try {
      for (int attempt = 0; attempt < MAX_WRITE_ATTEMPTS; attempt++) {
        store.refresh(seen.key());
        isKnown = true;
        Comparison result = compareWithCopies(seen, true);
        if (result.isStored()) {
          return result;
        }
      }
    } catch (StoreUnavailableException e) {
      LOG.warn("Cannot reach the record of {}: {}", seen.key().name(), e.getMessage());
    }
    Comparison copied = compareWithCopies(seen, false);
    return isKnown
        ? copied
        : new Comparison(
            copied.record(),
            copied.history(),
            copied.isSettled(),
            copied.formerTables(),
            false,
            true);
  }

  private Comparison compareWithCopies(Sighting found, boolean mayWrite) {
    TableSnapshot table = found.table();
    List<Copy> entries =
        store.copiesOf(found.key()).stream().filter(entry -> belongsTo(entry, found)).toList();
    Optional<Copy> own = ownEntry(entries, found.key());
    Optional<NameRecord> latest =
        entries.stream().map(Copy::content).max(Comparator.comparingLong(NameRecord::sequence));
    Sighting seen = latest.map(found::completedBy).orElse(found);
    Set<String> cleared =
        new HashSet<>(latest.map(each -> each.trail().clearedNames()).orElse(Set.of()));
    Map<TableName, ColumnHistory> formerTables = new HashMap<>();
    for (Copy entry : entries) {
      TableName former = entry.key().name();
      if (seen.ofFormat().confirmsName(table)) {
        cleared.add(former.toString());
      } else if (!former.equals(table.name()) && !cleared.contains(former.toString())) {
        formerTables.put(former, seen.since(entry.content().baseline().columns()));
      }
    }
    cleared.remove(table.name().toString());
    Trail trail =
        own.map(entry -> entry.content().trail())
            .map(old -> old.next(table, old.successor(), cleared))
            .orElseGet(() -> Trail.of(table, "", cleared));
    String columns = ColumnHistory.listOf(table.columns());
    NameRecord record =
        follow(
            latest.orElse(
                new NameRecord(
                    0,
                    new Baseline(columns, false, Map.of()),
                    List.of(),
                    "",
                    trail,
                    NamesById.NONE)),
            seen,
            trail);
    boolean isStored =
        own.map(entry -> entry.content().equals(record))
                .orElseGet(
                    () -> entries.isEmpty() && !seen.isLookup() && !targets().concerns(table))
            || CatalogOverlay.isActive()
            || (mayWrite && store.put(seen.key(), own, record.next(trail)));
    Baseline baseline = record.baseline();
    boolean isSettled =
        isConfirmed(record, seen)
            || (baseline.checked()
                && baseline.columns().equals(columns)
                && (table.isView() || ColumnRenames.readsByPosition(table)));
    return new Comparison(
        record, seen.since(baseline.columns()), isSettled, formerTables, isStored, false);
  }

  private static Optional<Copy> ownEntry(List<Copy> entries, RecordKey key) {
    return entries.stream()
        .filter(entry -> entry.key().name().equals(key.name()))
        .max(Comparator.comparingLong(entry -> entry.key().id()));
  }

  /** Without ids, a table takes over the records of similar tables that have left their names. */
  private boolean belongsTo(Copy entry, Sighting seen) {
    RecordKey key = entry.key();
    return key.name().equals(seen.key().name())
        || (key.id() != 0 && key.id() == seen.key().id())
        || entry.content().trail().successor().equals(seen.key().name().toString())
        || (entry.content().resembles(seen.table())
            && catalog
                .cachedTable(key.name())
                .map(CachedTable::identified)
                .filter(holder ->
                    keyOf(holder).mayBeSameTable(key)
                        && entry.content().resembles(holder.table())
                        && (!entry.content().trail().wasAt(seen.table())
                            || holder.table().location().equals(seen.table().location())))
                .isEmpty());
  }

  private static boolean isConfirmed(NameRecord record, Sighting seen) {
    ColumnHistory history = seen.since(record.baseline().columns());
    return history.confirms(seen.table())
        && !history.confirmedColumns().equals(record.spentConfirmation());
  }

  /** Returns a record with those changes of the table that the policies have followed. */
  private NameRecord follow(NameRecord record, Sighting seen, Trail trail) {
    TableSnapshot table = seen.table();
    String columns = ColumnHistory.listOf(table.columns());
    Baseline baseline = record.baseline();
    ColumnHistory history = seen.since(baseline.columns());
    boolean isUnchanged = baseline.columns().equals(columns);
    // The list of columns does not show an exchange in a database, or one that is moved back.
    boolean isRenamed = record.ids().differsFrom(seen.ofFormat());
    boolean isConfirmed = isConfirmed(record, seen) && !(isUnchanged && isRenamed);
    boolean hasHistory = !history.knownNames().isEmpty();
    // The author of a view of Nyala has passed the checks of ALTER VIEW.
    boolean isChecked =
        isConfirmed
            || (isUnchanged && baseline.checked())
            || (table.isView() && !ViewAuthors.of(table, policies).isEmpty())
            || (targets().of(table.name()).isEmpty() && !targets().concerns(table))
            || ((isUnchanged || (hasHistory && baseline.widenedNames(history).isEmpty()))
                && ColumnRenames.haveRulesFollowed(policies, table, history));
    List<String> lookupColumns = new ArrayList<>(isConfirmed ? List.of() : record.lookupColumns());
    if (!lookupColumns.contains(columns)
        && (seen.isLookup()
            || !record.lookupColumns().isEmpty()
            || targets().isLookup(table.name()))) {
      lookupColumns.removeIf(earlier -> columns.startsWith(earlier + ","));
      lookupColumns.add(columns);
    }
    boolean isSpent =
        !isConfirmed
            && (isRenamed
                || (isChecked && hasHistory)
                || history.confirmedColumns().equals(record.spentConfirmation()));
    return new NameRecord(
        record.sequence(),
        isChecked || isUnchanged
            ? new Baseline(columns, isChecked, targets().columnGrants(table.name()))
            : baseline,
        lookupColumns,
        isSpent ? history.confirmedColumns() : "",
        trail,
        record.ids().with(seen.ofFormat()));
  }

  /** Records a table that has no record yet. Its definition may be out of date. */
  void recordIfNew(IdentifiedTable identified, boolean isLookup) {
    TableSnapshot table = identified.table();
    if (isLookup || targets().concerns(table)) {
      RecordKey key = keyOf(identified);
      store.refresh(key);
      if (ownEntry(store.copiesOf(key), key).isEmpty()) {
        record(identified, ColumnHistory.unknown(table), isLookup);
        answers.invalidateAll();
      }
    }
  }

  /**
   * Records a table's present definition. Throws {@link StoreUnavailableException} in an outage.
   */
  void record(IdentifiedTable identified, boolean isLookup) {
    TableSnapshot stored = identified.table();
    if (stored.isView() || ColumnRenames.readsByPosition(stored)) {
      record(identified, ColumnHistory.unknown(stored), isLookup);
      return;
    }
    QuerySnapshot snapshot = formats.openSnapshot();
    snapshot
        .table(stored.name())
        .ifPresent(table ->
            record(
                pinnedIdentity(snapshot, table),
                historyOf(snapshot, table, isLookup).orElse(ColumnHistory.unknown(table)),
                isLookup));
  }

  private void record(IdentifiedTable identified, ColumnHistory history, boolean isLookup) {
    TableSnapshot table = identified.table();
    // Each start and each daily walk visits all protected tables, and few of them have changed.
    if (!table.isView()
        && compareWithCopies(new Sighting(keyOf(identified), table, history, isLookup), false)
            .isStored()) {
      return;
    }
    if (!compare(identified, history, isLookup).isStored()) {
      store.requireReachable(); // One damaged or oversized record must not hold up other tables.
    }
  }

  /** Returns a table with the columns of its format, which the metastore may lack. */
  static IdentifiedTable pinnedIdentity(QuerySnapshot snapshot, TableSnapshot table) {
    IdentifiedTable pinned = snapshot.pinnedTable(table).identified();
    return new IdentifiedTable(table, pinned.createTime(), pinned.id());
  }

  /** Drops the record of a table that has no properties to confirm its columns. */
  void forget(IdentifiedTable identified) {
    store.delete(keyOf(identified));
    answers.invalidateAll();
  }

  @Override
  public boolean watches(Optional<TableSnapshot> before, TableSnapshot after) {
    Optional<TableSnapshot> sameName = before.filter(old -> old.name().equals(after.name()));
    return (targets().concerns(after) && sameName.filter(targets()::concerns).isEmpty())
        || (sameName.filter(old -> old.owner().equals(after.owner())).isEmpty()
            && formerOwners.isGranted(after.name()));
  }

  @Override
  public void onWrite(IdentifiedTable stored) {
    formerOwners.recordOwner(stored);
    recordIfNew(stored, false);
  }

  @Override
  public void onChange(IdentifiedTable before, Optional<TableName> name) {
    if (!name.equals(Optional.of(before.table().name()))) {
      formerOwners.recordLastOwner(before);
    }
    RecordKey key = keyOf(before);
    if (name.isEmpty()) {
      store.copiesOf(key).stream()
          .filter(entry -> !mayServeAnotherTable(entry, key.name()))
          .map(Copy::key)
          .filter(
              each -> each.name().equals(key.name()) || (key.id() != 0 && each.id() == key.id()))
          .forEach(store::delete);
      return;
    }
    // The event of a checked rename must not bring the old name's record back.
    if (store.copiesOf(key).stream()
        .noneMatch(
            entry -> entry.content().trail().clearedNames().contains(key.name().toString()))) {
      recordIfNew(before, false);
    }
    Optional<Copy> own = ownEntry(store.copiesOf(key), key);
    if (key.id() == 0 && own.isPresent() && !name.get().equals(key.name())) {
      NameRecord old = own.get().content();
      Trail trail =
          old.trail().next(before.table(), name.get().toString(), old.trail().clearedNames());
      // The sequence stays, because the record of the new name can exist already.
      boolean unused =
          store.put(
              key,
              own,
              new NameRecord(
                  old.sequence(),
                  old.baseline(),
                  old.lookupColumns(),
                  old.spentConfirmation(),
                  trail,
                  old.ids()));
      answers.invalidateAll();
    }
  }

  /** Notes a rename that Nyala has checked, after which the old name's policies do not count. */
  void acceptRename(IdentifiedTable before, TableName target) {
    RecordKey from = keyOf(before);
    RecordKey to = new RecordKey(from.origin(), from.id(), target);
    try {
      for (int attempt = 0; attempt < MAX_WRITE_ATTEMPTS; attempt++) {
        Optional<Copy> old = ownEntry(store.copiesOf(from), from);
        if (old.isEmpty()) {
          return;
        }
        Set<String> cleared = new HashSet<>(old.get().content().trail().clearedNames());
        cleared.add(from.name().toString());
        cleared.remove(target.toString());
        if (store.put(
            to,
            ownEntry(store.copiesOf(to), to),
            old.get().content().next(Trail.of(before.table(), "", cleared)))) {
          if (!from.equals(to) && !mayServeAnotherTable(old.get(), target)) {
            store.delete(old.get().key());
          }
          answers.invalidateAll();
          return;
        }
        store.refresh(to);
      }
    } catch (StoreUnavailableException e) {
      LOG.warn("The rename of {} counts as another engine's: {}", from.name(), e.getMessage());
    }
  }

  /** Without ids, tables of one second that have had the same name share that name's record. */
  private static boolean mayServeAnotherTable(Copy entry, TableName name) {
    Trail trail = entry.content().trail();
    return entry.key().id() == 0
        && (trail.places().size() > 1
            || !(trail.successor().isEmpty() || trail.successor().equals(name.toString())));
  }
}
