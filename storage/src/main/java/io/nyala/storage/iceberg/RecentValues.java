package io.nyala.storage.iceberg;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A least-recently-used cache that is limited by the total weight of its values. Thread-safe. */
final class RecentValues<K, V> {
  private record Weighed<V>(V value, long weight) {}

  private final long limit;

  // guarded by this; ordered from the least to the most recently used
  private final Map<K, Weighed<V>> values = new LinkedHashMap<>(16, 0.75f, true);
  private long total;

  RecentValues(long limit) {
    this.limit = limit;
  }

  synchronized @Nullable V get(K key) {
    Weighed<V> entry = values.get(key);
    return entry == null ? null : entry.value();
  }

  /** Adds a value, unless it alone is heavier than the limit. */
  synchronized void put(K key, V value, long weight) {
    if (weight > limit) {
      return;
    }
    Weighed<V> before = values.put(key, new Weighed<>(value, weight));
    total += weight - (before == null ? 0 : before.weight());
    var eldest = values.values().iterator();
    while (total > limit) {
      total -= eldest.next().weight();
      eldest.remove();
    }
  }

  synchronized void clear() {
    values.clear();
    total = 0;
  }
}
