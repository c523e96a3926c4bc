package io.nyala.storage.metastore.client;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.ChangeGate;
import io.nyala.spi.session.ChangeStep;
import io.nyala.spi.session.RehearsalProtocol;
import java.lang.ref.SoftReference;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hive.metastore.api.Database;
import org.apache.hadoop.hive.metastore.api.Function;
import org.jspecify.annotations.Nullable;

/**
 * The databases, tables and functions that the statements of one rehearsal have created, changed or
 * dropped. The overlay applies while it is the {@link ChangeGate} of the thread:
 *
 * <ul>
 *   <li>Lookups see the overlay before the metastore, and bypass the shared cache of tables.
 *   <li>Changes of the metastore go to the overlay; see {@link OverlayMetastore}.
 *   <li>Every other change that passes the gate is refused.
 * </ul>
 *
 * Thread-safe. Other classes of the package access the fields under the lock of this object.
 */
public final class CatalogOverlay extends ChangeGate {
  /** Maximum total length of the definitions. A table of 30 columns takes about 3,000. */
  private static final long MAX_CHARACTERS = 32 << 20;

  private static final int ENTRY_CHARACTERS = 100;
  private static final int MAX_LOADED_TABLES = 16;

  // In these three maps, an empty value stands for a dropped object.
  final Map<String, Optional<Database>> databases = new HashMap<>();
  final Map<TableName, Optional<OverlayTable>> tables = new HashMap<>();
  final Map<TableName, Optional<Function>> functions = new HashMap<>();

  /** The databases that were created or dropped. Their stored contents are hidden. */
  final Set<String> replacedDatabases = new HashSet<>();

  private final Set<String> removedDirectories = new HashSet<>();
  private final Set<TableName> inexactTables = new HashSet<>();
  private final Map<TableName, SoftReference<Object>> loadedTables = new LinkedHashMap<>();
  private final Map<Object, Integer> sizes = new HashMap<>();
  private final LongConsumer reservation;
  private long characters;

  /**
   * Creates an empty overlay.
   *
   * @param reservation reserves characters, or releases them if their number is negative
   */
  public CatalogOverlay(LongConsumer reservation) {
    this.reservation = reservation;
  }

  /** Returns the overlay of the statement that runs on this thread; empty outside a rehearsal. */
  public static Optional<CatalogOverlay> ofThread() {
    return ChangeGate.current() instanceof CatalogOverlay overlay
        ? Optional.of(overlay)
        : Optional.empty();
  }

  /** Returns whether this thread rehearses a statement. */
  public static boolean isActive() {
    return ChangeGate.current() instanceof CatalogOverlay;
  }

  /** Returns the error for something that only a real session can find out. */
  public static NyalaException notJudgedError(String reason) {
    return new NyalaException(ErrorCode.NOT_SUPPORTED, RehearsalProtocol.NOT_JUDGED + reason);
  }

  @Override
  public void recordAndAuthorize(ChangeStep step) {
    throw notJudgedError("it would change something outside the session. Try it on a test table");
  }

  /** Returns whether the overlay, and not the metastore, knows if a table exists. */
  synchronized boolean covers(TableName name) {
    return tables.containsKey(name)
        || replacedDatabases.contains(name.database())
        || TemporaryMetastore.isTemporary(name);
  }

  /** Returns whether a table was dropped or has another name. */
  public synchronized boolean isDropped(TableName name) {
    return covers(name) && tables.getOrDefault(name, Optional.empty()).isEmpty();
  }

  /**
   * Returns whether a location is at or below a directory that a real session would have removed.
   */
  public synchronized boolean isRemoved(String location) {
    for (Path path = new Path(location); path != null; path = path.getParent()) {
      if (removedDirectories.contains(path.toUri().getPath())) {
        return true;
      }
    }
    return false;
  }

  synchronized void removeDirectory(@Nullable String location) {
    if (location != null && !location.isEmpty()) {
      String path = new Path(location).toUri().getPath();
      reserve(List.of("directory", path), path);
      removedDirectories.add(path);
    }
  }

  /** Records that the overlay does not show a table as a real session would have left it. */
  public synchronized void markInexact(TableName name) {
    reserve(List.of("inexact", name), name);
    inexactTables.add(name);
  }

  public synchronized boolean isInexact(TableName name) {
    return inexactTables.contains(name);
  }

  /** Returns a table from a small cache of this session, which every change empties. */
  public synchronized <T> Optional<T> loadedTable(
      TableName name, Class<T> type, Supplier<Optional<T>> loader) {
    SoftReference<Object> reference = loadedTables.remove(name);
    Optional<T> table =
        Optional.ofNullable(reference).map(SoftReference::get).map(type::cast).or(loader);
    table.ifPresent(found -> loadedTables.put(name, new SoftReference<>(found)));
    if (loadedTables.size() > MAX_LOADED_TABLES) {
      loadedTables.remove(loadedTables.keySet().iterator().next());
    }
    return table;
  }

  /** Returns a function of the overlay, or else the stored one. */
  public synchronized Optional<Function> function(
      TableName name, Supplier<Optional<Function>> stored) {
    if (functions.containsKey(name)) {
      return functions.get(name);
    }
    return replacedDatabases.contains(name.database()) ? Optional.empty() : stored.get();
  }

  /** Applies the overlay to the names of a database's stored functions. */
  public synchronized List<String> functionNames(String database, Supplier<List<String>> stored) {
    return names(database, functions, stored);
  }

  synchronized List<String> names(
      String database,
      Map<TableName, ? extends Optional<?>> objects,
      Supplier<List<String>> stored) {
    TreeSet<String> names =
        new TreeSet<>(replacedDatabases.contains(database) ? List.of() : stored.get());
    objects.forEach(
        (name, object) -> {
          if (name.database().equals(database) && object.isPresent()) {
            names.add(name.table());
          } else if (name.database().equals(database)) {
            names.remove(name.table());
          }
        });
    return List.copyOf(names);
  }

  synchronized void putTable(TableName name, Optional<OverlayTable> table) {
    reserve(name, table.map(found -> found.definition));
    tables.put(name, table);
    if (table.isEmpty()) {
      inexactTables.remove(name);
    }
  }

  synchronized void putFunction(TableName name, Optional<Function> function) {
    reserve(List.of("function", name), function);
    functions.put(name, function);
  }

  synchronized void putDatabase(String name, Optional<Database> database) {
    reserve(name, database);
    databases.put(name, database);
  }

  /** Hides all tables and functions of a database. */
  synchronized void replaceDatabase(String name) {
    replacedDatabases.add(name);
    tables.keySet().removeIf(table -> table.database().equals(name));
    functions.keySet().removeIf(function -> function.database().equals(name));
    inexactTables.removeIf(table -> table.database().equals(name));
  }

  /**
   * Reserves room for an object, in place of the earlier object with that key. Precedes each
   * change.
   */
  synchronized void reserve(Object key, Object value) {
    int size = ENTRY_CHARACTERS + key.toString().length() + value.toString().length();
    long added = (long) size - sizes.getOrDefault(key, 0);
    if (added > 0 && characters + added > MAX_CHARACTERS) {
      throw notJudgedError(
          "the definitions of this session exceed "
              + MAX_CHARACTERS
              + " characters. Assess fewer scripts at once");
    }
    reservation.accept(added);
    characters += added;
    sizes.put(key, size);
    loadedTables.clear();
  }
}
