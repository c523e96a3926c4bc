package io.nyala.storage.config;

import io.nyala.spi.config.ConfigKey;
import io.nyala.spi.config.SiteConfiguration;
import java.util.List;

/**
 * Settings for calls to the metastore. The metastore's address is in {@code hive-site.xml}.
 *
 * @param maxConnections largest number of open connections to the metastore
 * @param timeoutMillis longest wait for one answer of the metastore
 * @param retryDurationMillis how long calls to an unreachable metastore are retried
 * @param takesLocks whether writers take locks in the metastore
 */
public record MetastoreClientConfig(
    int maxConnections, int timeoutMillis, long retryDurationMillis, boolean takesLocks) {
  private static final ConfigKey<Integer> METASTORE_CONNECTIONS =
      ConfigKey.integer(
          "nyala.metastore.connections",
          16,
          1,
          1_000,
          "connections",
          "Maximum number of open connections to the metastore.");
  private static final ConfigKey<Integer> METASTORE_TIMEOUT =
      ConfigKey.integer(
          "nyala.metastore.timeout",
          120_000,
          100,
          3_600_000,
          "ms",
          "Maximum time to wait for one response from the metastore.");
  private static final ConfigKey<Long> RETRY_DURATION =
      ConfigKey.longInteger(
          "nyala.metastore.retry.duration",
          20_000,
          0,
          3_600_000,
          "ms",
          "How long a call is retried while the metastore is unreachable.");
  private static final ConfigKey<Boolean> METASTORE_LOCKS =
      ConfigKey.bool(
          "nyala.metastore.locks",
          true,
          "Whether a statement takes metastore locks on the tables that it writes.");

  static final List<ConfigKey<?>> KEYS =
      List.of(METASTORE_CONNECTIONS, METASTORE_TIMEOUT, RETRY_DURATION, METASTORE_LOCKS);

  static MetastoreClientConfig from(SiteConfiguration site) {
    return new MetastoreClientConfig(
        site.get(METASTORE_CONNECTIONS),
        site.get(METASTORE_TIMEOUT),
        site.get(RETRY_DURATION),
        site.get(METASTORE_LOCKS));
  }
}
