package io.nyala.server.metrics;

import io.nyala.server.workload.pool.ActivePools;
import io.nyala.spi.workload.FairSlotQueue.PoolLoad;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToIntFunction;

/**
 * Maps resource pools to values of the Prometheus label "pool". A resource pool is a group of users
 * that gets a weighted share of the cluster. A user without a configured pool has a personal pool.
 * All personal pools share the label value {@code default}, so that no label contains a user name.
 */
record PoolLabels(ActivePools pools) {
  private static final String DEFAULT = "default";

  Set<String> allLabels() {
    Set<String> labels = new TreeSet<>();
    pools.namedPools().forEach(pool -> labels.add(pool.name()));
    labels.add(DEFAULT);
    return labels;
  }

  String labelOf(String pool) {
    return pools.isNamedPool(pool) ? pool : DEFAULT;
  }

  /** Adds up counts by label. The result has all labels, so that no time series has gaps. */
  Map<String, Integer> sumByLabel(Map<String, PoolLoad> loads, ToIntFunction<PoolLoad> count) {
    Map<String, Integer> sums = new TreeMap<>();
    allLabels().forEach(label -> sums.put(label, 0));
    loads.forEach((pool, load) -> sums.merge(labelOf(pool), count.applyAsInt(load), Integer::sum));
    return sums;
  }
}
