package io.nyala.storage.metastore.client;

import io.nyala.spi.catalog.SystemDatabase;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.metastore.model.DatabaseInfo;
import io.nyala.storage.metastore.model.MetastoreObjects;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.hadoop.hive.metastore.api.NoSuchObjectException;
import org.apache.hadoop.hive.metastore.api.Table;
import org.jspecify.annotations.Nullable;

/**
 * Caches which databases of the metastore are remote. A remote database shows the tables of another
 * database server, which Nyala reaches through a JDBC connector. Nyala must not ask the metastore
 * for these tables, because the metastore would connect to the other server itself, which needs a
 * driver on its class path and bypasses the list of allowed servers. Thread-safe; blocks.
 */
public final class RemoteDatabases {
  /** The table parameter that holds the name of the connector, for a table of a remote database. */
  public static final String CONNECTOR_PARAMETER = "nyala.connector";

  /** The table parameter that names the owner of the table's remote database. */
  public static final String DATABASE_OWNER_PARAMETER = "nyala.connector.database.owner";

  /**
   * How long the cache remembers that a database is not remote. The database might be replaced
   * within this time by a remote database of the same name. Its tables are then mistakenly
   * requested from the metastore. That is safe, because such tables have no owner, so nobody can
   * read them.
   */
  private static final long NON_REMOTE_CACHE_NANOS = TimeUnit.MINUTES.toNanos(10);

  /** Fetches table names and definitions from the server behind a remote database. */
  public interface TableSource {
    /** Returns the sorted lower-case names of the tables. */
    List<String> tableNames(DatabaseInfo database);

    Optional<Table> table(DatabaseInfo database, TableName name);
  }

  private record CachedDatabase(DatabaseInfo database, long loadedNanos) {}

  private final MetastoreClient client;
  private final long freshnessNanos;
  private final Map<String, CachedDatabase> cachedDatabases = new ConcurrentHashMap<>();
  private volatile @Nullable TableSource source;

  RemoteDatabases(MetastoreClient client, long freshnessMillis) {
    this.client = client;
    this.freshnessNanos = TimeUnit.MILLISECONDS.toNanos(freshnessMillis);
  }

  /**
   * Sets the source of tables. The Nyala server calls this method once its access policies are
   * available.
   */
  public void setTableSource(TableSource tableSource) {
    source = tableSource;
  }

  /**
   * Returns the source of tables.
   *
   * @throws NyalaException POLICY_UNAVAILABLE if none has been set
   */
  public TableSource tableSource() {
    TableSource current = source;
    if (current == null) {
      throw new NyalaException(
          ErrorCode.POLICY_UNAVAILABLE,
          "Remote databases cannot be used before the server has started; try again");
    }
    return current;
  }

  /** Loads a database, whether remote or not, from the metastore, and caches the result. */
  public Optional<DatabaseInfo> loadAnyDatabase(String name) {
    String key = name.toLowerCase(Locale.ROOT);
    long startNanos = System.nanoTime();
    Optional<DatabaseInfo> found =
        client.callIdempotent(
            "get database " + name,
            c -> {
              try {
                return Optional.of(MetastoreObjects.toDatabaseInfo(c.get_database(key)))
                    .filter(database -> database.name().equalsIgnoreCase(name));
              } catch (NoSuchObjectException e) {
                return Optional.empty();
              }
            });
    found.ifPresentOrElse(
        database -> cachedDatabases.put(key, new CachedDatabase(database, startNanos)),
        () -> cachedDatabases.remove(key));
    return found;
  }

  /** Returns a remote database; empty if the database is of another kind or does not exist. */
  public Optional<DatabaseInfo> findRemoteDatabase(String name) {
    if (SystemDatabase.isSystemDatabase(name)
        || TemporaryMetastore.isTemporary(new TableName(name, ""))
        || client.externalCatalogs().containsDatabase(name)) {
      return Optional.empty();
    }
    CachedDatabase entry = cachedDatabases.get(name.toLowerCase(Locale.ROOT));
    boolean isFresh =
        entry != null
            && System.nanoTime() - entry.loadedNanos()
                <= (entry.database().isRemote() ? freshnessNanos : NON_REMOTE_CACHE_NANOS);
    return (isFresh ? Optional.of(entry.database()) : loadAnyDatabase(name))
        .filter(DatabaseInfo::isRemote);
  }

  public boolean isRemoteDatabase(String name) {
    return findRemoteDatabase(name).isPresent();
  }

  /**
   * Throws if the database is remote, because the table definitions of a remote database cannot be
   * changed through Nyala.
   *
   * @param action the words that follow "Cannot" in the error message
   * @throws NyalaException NOT_SUPPORTED
   */
  public void requireNotRemote(String name, String action) {
    if (isRemoteDatabase(name)) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "Cannot "
              + action
              + ": "
              + name
              + " is a remote database, whose tables are defined on another server. Make the"
              + " change there, or use another database");
    }
  }

  public void invalidate(String name) {
    cachedDatabases.remove(name.toLowerCase(Locale.ROOT));
  }

  public void invalidateAll() {
    cachedDatabases.clear();
  }
}
