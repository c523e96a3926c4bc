package io.nyala.storage.compaction;

import io.nyala.spi.config.ConfigKey;
import io.nyala.spi.config.SiteConfiguration;
import java.util.List;

/**
 * Settings of a coordinator's compaction workers.
 *
 * @param threads number of compactions that run at a time; 0 turns the workers off
 * @param pool the workers take only the requests of this compaction pool from the metastore's queue
 * @param pollMillis how long an idle worker waits before it checks the queue again
 */
public record CompactionConfig(int threads, String pool, long pollMillis) {
  private static final ConfigKey<Integer> THREADS =
      ConfigKey.integer(
          "nyala.compaction.threads",
          0,
          0,
          16,
          "threads",
          "Compactions of transactional tables that a coordinator runs at a time. They share a"
              + " quarter of its heap. With 0 it leaves all compactions to others.");
  private static final ConfigKey<String> POOL =
      ConfigKey.string(
          "nyala.compaction.pool",
          "nyala",
          "Pool of the metastore's queue whose requests the coordinator takes. With default"
              + " it takes the requests without a pool, as the default workers of Hive do.");
  private static final ConfigKey<Long> POLL =
      ConfigKey.longInteger(
          "nyala.compaction.poll.interval",
          5_000,
          10,
          3_600_000,
          "ms",
          "Pause of a compaction worker that has found no request in the metastore's queue.");

  public static final List<ConfigKey<?>> KEYS = List.of(THREADS, POOL, POLL);

  public static CompactionConfig from(SiteConfiguration site) {
    return new CompactionConfig(site.get(THREADS), site.get(POOL), site.get(POLL));
  }
}
