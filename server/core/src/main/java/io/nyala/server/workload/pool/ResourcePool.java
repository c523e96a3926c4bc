package io.nyala.server.workload.pool;

import io.nyala.spi.workload.PoolShare;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * A resource pool: a class of statements that have a common share of the cluster and common limits.
 *
 * @param limits maps each limit to its actions, such as WARN or CANCEL, and each action to the
 *     amount above which it applies. The amounts are in the unit of the limit
 * @param countsHiddenData whether the limits on partitions, scanned bytes and spill also count the
 *     data that policies hide from the user. A refusal then reveals something about that data
 */
public record ResourcePool(
    PoolShare share, Map<PoolLimit, Map<LimitAction, Long>> limits, boolean countsHiddenData) {
  /** The threshold of an action that the pool does not define. No amount exceeds this value. */
  public static final long UNLIMITED = Long.MAX_VALUE;

  public ResourcePool {
    Map<PoolLimit, Map<LimitAction, Long>> sorted = new TreeMap<>();
    limits.forEach(
        (limit, thresholds) ->
            sorted.put(limit, Collections.unmodifiableMap(new TreeMap<>(thresholds))));
    limits = Collections.unmodifiableMap(sorted);
  }

  /** Returns a pool that has a share of the cluster, but no further limits. */
  public static ResourcePool withoutLimits(PoolShare share) {
    return new ResourcePool(share, Map.of(), false);
  }

  public String name() {
    return share.name();
  }

  public boolean hasLimit(PoolLimit limit) {
    return limits.containsKey(limit);
  }

  /** Returns whether the pool's queries pass through the queue that all coordinators share. */
  public boolean usesSharedQueue() {
    return hasLimit(PoolLimit.RUNNING_QUERIES) || hasLimit(PoolLimit.MEMORY);
  }

  /** Returns the amount above which an action applies, or {@link #UNLIMITED}. */
  public long threshold(PoolLimit limit, LimitAction action) {
    return limits.getOrDefault(limit, Map.of()).getOrDefault(action, UNLIMITED);
  }

  /** Returns the lowest threshold of a limit, whatever its action, or {@link #UNLIMITED}. */
  public long lowestThreshold(PoolLimit limit) {
    return hasLimit(limit) ? Collections.min(limits.get(limit).values()) : UNLIMITED;
  }

  /** Describes a threshold for use in a message, as in "the limit runTime of pool etl (10m)". */
  public String describeThreshold(PoolLimit limit, LimitAction action) {
    return "the limit %s of pool %s (%s)"
        .formatted(limit.jsonName(), name(), limit.unit().format(threshold(limit, action)));
  }
}
