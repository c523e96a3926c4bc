package io.nyala.server.ledger;

import io.nyala.spi.config.ConfigKey;
import io.nyala.spi.config.SiteConfiguration;
import java.time.Duration;
import java.util.List;

/**
 * The settings of the cost ledger, which records the cluster's resource usage by day, resource pool
 * and user. The configuration keys below describe each setting.
 */
public record LedgerConfig(String directory, Duration interval, int retentionDays) {
  private static final ConfigKey<String> DIRECTORY =
      ConfigKey.string(
          "nyala.costs.directory",
          ".nyala/costs",
          "Directory in HDFS for the cost ledger (sys.costs). A relative path starts at the service"
              + " user's home directory. All coordinators of a cluster must use the same"
              + " directory.");

  private static final ConfigKey<Long> INTERVAL =
      ConfigKey.longInteger(
          "nyala.costs.interval",
          60_000,
          100,
          3_600_000,
          "ms",
          "How often a coordinator stores its part of the cost ledger. Other coordinators see a"
              + " cost"
              + " after this time. A coordinator that crashes loses the costs of one interval.");

  private static final ConfigKey<Integer> RETENTION_DAYS =
      ConfigKey.integer(
          "nyala.costs.retention.days",
          100,
          1,
          3660,
          "days",
          "How many days of the cost ledger are kept, including today.");

  public static final List<ConfigKey<?>> KEYS = List.of(DIRECTORY, INTERVAL, RETENTION_DAYS);

  public static LedgerConfig from(SiteConfiguration configuration) {
    return new LedgerConfig(
        configuration.get(DIRECTORY),
        Duration.ofMillis(configuration.get(INTERVAL)),
        configuration.get(RETENTION_DAYS));
  }
}
