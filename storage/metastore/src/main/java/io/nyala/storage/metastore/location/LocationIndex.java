package io.nyala.storage.metastore.location;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.process.DaemonThreads;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.hadoop.hive.metastore.api.Table;
import org.jspecify.annotations.Nullable;

/**
 * Holds the directory of every table. A lookup sees all changes that were committed before it
 * began.
 *
 * <p>With the metastore's notification log, the index is loaded once, and each event then updates
 * one entry without a metastore call. Without the log, a lookup needs a new load. All waiting
 * lookups share one load, which runs on its own thread so that it outlives a cancelled statement.
 * Thread-safe.
 */
public final class LocationIndex implements AutoCloseable {
  /** An older index is loaded again in the background, because Hive's metatool writes no events. */
  private static final long RELOAD_AGE_NANOS = TimeUnit.HOURS.toNanos(1);

  private final Supplier<Map<TableName, TableLocation>> loader;
  private final BooleanSupplier awaitEvents;
  private final ExecutorService loadThread =
      Executors.newSingleThreadExecutor(DaemonThreads.namedFactory("table-locations"));

  // All further fields are guarded by this. Loads are numbered from 1, and run in that order.
  private Map<TableName, TableLocation> locations = new HashMap<>();
  private @Nullable List<Consumer<Map<TableName, TableLocation>>> changesDuringLoad;
  private Future<?> newestLoad = CompletableFuture.completedFuture(null);
  private long newestLoadNanos;
  private long lastScheduledLoad;
  private long lastStartedLoad;
  private long lastSuccessfulLoad;
  private long firstLoadWithAllEvents = 1;

  /**
   * Creates the index, which is filled at the first lookup.
   *
   * @param loader returns the directories of all tables in a modifiable map
   * @param awaitEvents waits until the index has received the events of all committed changes;
   *     returns false if the notification log cannot provide them
   */
  public LocationIndex(
      Supplier<Map<TableName, TableLocation>> loader, BooleanSupplier awaitEvents) {
    this.loader = loader;
    this.awaitEvents = awaitEvents;
  }

  /** Returns the tables whose directories meet a condition. Blocks on the metastore. */
  public Map<TableName, TableLocation> find(Predicate<TableLocation> condition) {
    refresh();
    return findWithoutRefresh(condition);
  }

  /** Like {@link #find}, for the tables of some databases. */
  public Map<TableName, TableLocation> findIn(Set<String> databases) {
    refresh();
    return select((name, location) -> databases.contains(name.database()));
  }

  /** Waits until the index has all committed changes. Blocks on the metastore. */
  public void refresh() {
    boolean hasEvents = awaitEvents.getAsBoolean();
    Optional<Future<?>> load = requiredLoad(hasEvents);
    load.ifPresent(LocationIndex::await);
    if (load.isPresent() && hasEvents) {
      // A load of several calls can miss a table that is renamed meanwhile.
      boolean unused = awaitEvents.getAsBoolean();
    }
  }

  /** Like {@link #find}, but may miss changes since the caller's last {@link #refresh}. */
  public Map<TableName, TableLocation> findWithoutRefresh(Predicate<TableLocation> condition) {
    return select((name, location) -> condition.test(location));
  }

  private Map<TableName, TableLocation> select(BiPredicate<TableName, TableLocation> condition) {
    Map<TableName, TableLocation> found = new HashMap<>();
    synchronized (this) {
      locations.forEach(
          (name, location) -> {
            if (condition.test(name, location)) {
              found.put(name, location);
            }
          });
    }
    return found;
  }

  /** Records that a table was created, altered or renamed. */
  public void put(TableName formerName, Table table) {
    TableName name = new TableName(table.getDbName(), table.getTableName());
    Optional<TableLocation> location = TableLocation.ofTable(table);
    apply(
        entries -> {
          entries.remove(formerName);
          location.ifPresent(directory -> entries.put(name, directory));
        });
  }

  public void remove(TableName name) {
    apply(entries -> entries.remove(name));
  }

  public void removeDatabase(String database) {
    apply(entries -> entries.keySet().removeIf(name -> name.database().equalsIgnoreCase(database)));
  }

  /** Records that events were missed, so that the next lookup needs a new load. */
  public synchronized void invalidate() {
    firstLoadWithAllEvents = lastStartedLoad + 1;
  }

  private synchronized void apply(Consumer<Map<TableName, TableLocation>> change) {
    change.accept(locations);
    if (changesDuringLoad != null) {
      changesDuringLoad.add(change);
    }
  }

  /** Returns the load for which a lookup must wait, and schedules that load if necessary. */
  private synchronized Optional<Future<?>> requiredLoad(boolean hasEvents) {
    long required = hasEvents ? firstLoadWithAllEvents : lastStartedLoad + 1;
    boolean mustWait = lastSuccessfulLoad < required;
    boolean isOld = System.nanoTime() - newestLoadNanos > RELOAD_AGE_NANOS;
    if (lastScheduledLoad < required || (newestLoad.isDone() && (mustWait || isOld))) {
      newestLoad = loadThread.submit(this::load);
      newestLoadNanos = System.nanoTime();
      lastScheduledLoad++;
    }
    return mustWait ? Optional.of(newestLoad) : Optional.empty();
  }

  private void load() {
    List<Consumer<Map<TableName, TableLocation>>> changes = new ArrayList<>();
    synchronized (this) {
      lastStartedLoad++;
      changesDuringLoad = changes;
    }
    try {
      Map<TableName, TableLocation> loaded = loader.get();
      synchronized (this) {
        changes.forEach(change -> change.accept(loaded));
        locations = loaded;
        lastSuccessfulLoad = lastStartedLoad;
      }
    } finally {
      synchronized (this) {
        changesDuringLoad = null;
      }
    }
  }

  private static void await(Future<?> load) {
    try {
      load.get();
    } catch (InterruptedException e) {
      throw NyalaException.interrupted("Interrupted while waiting for the metastore", e);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof NyalaException failure) {
        throw failure;
      }
      throw new IllegalStateException("Cannot load the locations of tables", e);
    }
  }

  @Override
  public synchronized void close() {
    loadThread.shutdownNow();
    newestLoad.cancel(true);
  }
}
