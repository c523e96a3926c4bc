package io.nyala.storage.metastore.cache;

import io.nyala.spi.catalog.TableName;
import io.nyala.storage.metastore.model.DatabaseInfo;
import io.nyala.storage.metastore.model.TableSummary;
import io.nyala.storage.metastore.source.CatalogOverlay;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.apache.hadoop.hive.metastore.api.PrincipalType;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the user who owns a database or table. Ownership by a role or a group is ignored.
 * Objects of external catalogs have no owner. Thread-safe; blocks on the metastore.
 */
public final class OwnerLookup {
  private final MetastoreCatalog catalog;
  private final MetadataFreshness freshness;
  private final Map<String, CachedOwner> ownersByDatabase = new ConcurrentHashMap<>();
  private final AtomicLong invalidationCount = new AtomicLong();

  private record CachedOwner(String owner, long loadedNanos) {}

  /** Creates the cache of owners, which is filled on demand. */
  OwnerLookup(MetastoreCatalog catalog, MetadataFreshness freshness) {
    this.catalog = catalog;
    this.freshness = freshness;
  }

  /**
   * Returns the owner's name, unchanged, if the owner is a user. Returns an empty string for a
   * role, a group or a missing owner.
   */
  static String owningUser(@Nullable String name, @Nullable PrincipalType type) {
    return name == null || (type != null && type != PrincipalType.USER) ? "" : name;
  }

  /** Returns whether a user owns a database. False also if the database does not exist. */
  public boolean ownsDatabase(String user, String database) {
    if (catalog.externalCatalogs().containsDatabase(database)) {
      return false;
    }
    if (CatalogOverlay.isActive()) {
      return catalog
          .database(database)
          .filter(info -> info.ownerType().equals("USER") && info.owner().equals(user))
          .isPresent();
    }
    CachedOwner entry = ownersByDatabase.get(database);
    if (entry == null || !freshness.isCurrent(entry.loadedNanos())) {
      long invalidationCountBefore = invalidationCount.get();
      long loadStartNanos = System.nanoTime();
      Optional<DatabaseInfo> info = catalog.database(database);
      if (info.isEmpty()) {
        // Missing databases are not cached, because clients could fill the cache by asking for
        // arbitrary names.
        ownersByDatabase.remove(database);
        return false;
      }
      entry =
          new CachedOwner(
              info.get().ownerType().equals("USER") ? info.get().owner() : "", loadStartNanos);
      ownersByDatabase.put(database, entry);
      if (invalidationCount.get() != invalidationCountBefore) {
        // An invalidation occurred during the lookup, so the result may be outdated and must not
        // stay cached.
        ownersByDatabase.remove(database);
      }
    }
    return entry.owner().equals(user);
  }

  /** Returns whether a user owns a table or view. False also if it does not exist. */
  public boolean ownsTable(String user, TableName table) {
    if (catalog.router().sourceOf(table.database()).isOnOtherServer()) {
      // The owner of a remote database owns all its tables. Looking the table up would contact the
      // remote server for a user who may have no privilege at all.
      return ownsDatabase(user, table.database());
    }
    return catalog
        .cachedTable(table)
        .map(CachedTable::metastoreTable)
        .filter(stored -> owningUser(stored.getOwner(), stored.getOwnerType()).equals(user))
        .isPresent();
  }

  /** Returns all tables and views of a database that a user owns. */
  public Set<TableName> tablesOwnedBy(String user, String database) {

    boolean isOnOtherServer = catalog.router().sourceOf(database).isOnOtherServer();
    if (isOnOtherServer && !ownsDatabase(user, database)) {
      return Set.of();
    }
    return catalog.tableSummaries(database).stream()
        .filter(table -> isOnOtherServer || table.owner().equals(user))
        .map(TableSummary::name)
        .collect(Collectors.toSet());
  }

  public void invalidate(String database) {
    invalidationCount.incrementAndGet();
    ownersByDatabase.remove(database);
  }

  void invalidateAll() {
    invalidationCount.incrementAndGet();
    ownersByDatabase.clear();
  }
}
