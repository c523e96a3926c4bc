package io.nyala.storage.snapshot;

import io.nyala.spi.catalog.TableName;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Records when this process has invalidated the listings of tables and directories. Readers check
 * each cached listing, so an invalidation also covers listings that are being loaded at that
 * moment. Times are {@link System#nanoTime} values. Thread-safe; readers take no lock.
 */
final class ListingInvalidations {
  /** How long after the freshness period an invalidation is kept. Then revalidation suffices. */
  private static final long MEMORY_NANOS = TimeUnit.MINUTES.toNanos(10);

  private final long retentionNanos;
  private final Map<TableName, Long> tables = new ConcurrentHashMap<>();
  private final Map<String, Long> directories = new ConcurrentHashMap<>();
  private volatile long latestNanos = System.nanoTime();
  private long purgedNanos = latestNanos;

  ListingInvalidations(long freshnessPeriodNanos) {
    this.retentionNanos = freshnessPeriodNanos + MEMORY_NANOS;
  }

  synchronized void addTable(TableName table) {
    long now = System.nanoTime();
    purgeIfDue(now);
    tables.put(table, now);
    latestNanos = now;
  }

  /** Invalidates the listings at and below directories, whose paths do not end with a slash. */
  synchronized void addDirectories(Collection<String> paths) {
    long now = System.nanoTime();
    purgeIfDue(now);
    paths.forEach(path -> directories.put(path, now));
    latestNanos = now;
  }

  private void purgeIfDue(long now) {
    if (now - purgedNanos > MEMORY_NANOS) {
      purgedNanos = now;
      tables.values().removeIf(nanos -> now - nanos > retentionNanos);
      directories.values().removeIf(nanos -> now - nanos > retentionNanos);
    }
  }

  /** Returns whether a listing was invalidated after it began. */
  boolean covers(TableName table, String location, long startNanos) {
    if (startNanos - latestNanos > 0) {
      return false;
    }
    Long nanos = tables.get(table);
    for (int end = location.length();
        (nanos == null || startNanos - nanos > 0) && end >= 0;
        end = location.lastIndexOf('/', end - 1)) {
      nanos = directories.get(location.substring(0, end));
    }
    return nanos != null && startNanos - nanos <= 0;
  }
}
