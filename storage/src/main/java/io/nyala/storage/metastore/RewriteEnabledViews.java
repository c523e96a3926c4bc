package io.nyala.storage.metastore;

import io.nyala.spi.catalog.Materialization;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.metastore.client.MetastoreClient;
import io.nyala.storage.metastore.model.MetastoreObjects;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.hadoop.hive.metastore.api.Table;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Caches the materialized views that are enabled for query rewriting. The optimizer may read such a
 * view instead of its source tables. One metastore call loads the views of all databases. Creating,
 * altering or dropping a table that may be a materialized view clears the cache. If the metastore
 * cannot list the views, queries are planned without materialized views. Thread-safe.
 */
public final class RewriteEnabledViews {
  private static final Logger LOG = LoggerFactory.getLogger(RewriteEnabledViews.class);

  private final MetastoreClient client;
  private final MetadataFreshness freshness;

  /**
   * The cached views.
   *
   * @param loadSucceeded false if the metastore did not answer. The empty result then expires by
   *     age, even while the metastore's notification log keeps other cache entries valid
   */
  private record CachedViews(
      Map<TableName, Set<TableName>> sourceTablesByView, long loadedNanos, boolean loadSucceeded) {}

  private final AtomicLong invalidationCount = new AtomicLong();
  private volatile @Nullable CachedViews cached;

  /** Creates the cache, which is filled at the first request. */
  RewriteEnabledViews(MetastoreClient client, MetadataFreshness freshness) {
    this.client = client;
    this.freshness = freshness;
  }

  public synchronized void invalidate() {
    invalidationCount.incrementAndGet();
    cached = null;
  }

  /** Clears the cache if the changed table is one of the cached views. */
  void onTableChanged(TableName table) {
    CachedViews before = cached;
    if (before == null || before.sourceTablesByView().containsKey(table)) {
      invalidate();
    }
  }

  /** Returns each view with its source tables. */
  Map<TableName, Set<TableName>> sourceTablesByView() {
    CachedViews before = cached;
    if (before != null
        && (freshness.isWithinMaxAge(before.loadedNanos())
            || (before.loadSucceeded() && freshness.isFollowingEvents()))) {
      return before.sourceTablesByView();
    }
    long loadStartNanos = System.nanoTime();
    long invalidationCountBefore = invalidationCount.get();
    CachedViews loaded;
    try {
      loaded = new CachedViews(load(), loadStartNanos, true);
    } catch (NyalaException e) {
      LOG.info("Cannot list materialized views; queries run without them: {}", e.getMessage());
      loaded = new CachedViews(Map.of(), loadStartNanos, false);
    }
    synchronized (this) {
      if (invalidationCount.get() == invalidationCountBefore) {
        cached = loaded;
      }
    }
    return loaded.sourceTablesByView();
  }

  private Map<TableName, Set<TableName>> load() {
    Map<TableName, Set<TableName>> views = new HashMap<>();
    for (Table table :
        client.callIdempotent(
            "list materialized views", c -> c.get_all_materialized_view_objects_for_rewriting())) {
      MetastoreObjects.materializationOf(table)
          .map(Materialization::sources)
          .ifPresent(
              sources ->
                  views.put(
                      new TableName(table.getDbName(), table.getTableName()),
                      Set.copyOf(new HashSet<>(sources))));
    }
    return Map.copyOf(views);
  }
}
