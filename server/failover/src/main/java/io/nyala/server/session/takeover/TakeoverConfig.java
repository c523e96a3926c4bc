package io.nyala.server.session.takeover;

import io.nyala.server.session.SessionLimits;
import io.nyala.spi.config.ConfigKey;
import io.nyala.spi.config.SiteConfiguration;
import java.time.Duration;
import java.util.List;

/**
 * The settings for session takeover, in which a coordinator continues another coordinator's session
 * from the state stored in ZooKeeper.
 *
 * @param reconnectTimeout how long a session waits for its client to reconnect after a connection
 *     of the binary Thrift transport has ended
 * @param retention how long a session without a coordinator waits for its client
 * @param budgetBytes the space in ZooKeeper that one coordinator may use for sessions whose
 *     compressed state exceeds 4 KB
 * @param leaseDuration how long a coordinator serves its sessions after its last contact with
 *     ZooKeeper. All coordinators must have the same lease, so it is not configurable
 * @param outageWait how long a refused HTTP call is repeated, and how long into an outage of
 *     ZooKeeper new sessions are stored afterwards. A takeover waits half as long for an owner that
 *     has served the session without ZooKeeper
 */
public record TakeoverConfig(
    boolean isEnabled,
    Duration reconnectTimeout,
    Duration retention,
    long budgetBytes,
    Duration leaseDuration,
    Duration outageWait) {
  /**
   * The lease duration. Must not be longer than the shortest value of {@code
   * nyala.zookeeper.session.timeout}.
   */
  private static final Duration LEASE = Duration.ofSeconds(1);

  /**
   * The value of {@code outageWait}. It is long enough for ZooKeeper to elect a new leader after
   * the old leader's host has failed.
   */
  private static final Duration OUTAGE_WAIT = Duration.ofMinutes(1);

  private static final Duration MAX_RETENTION = Duration.ofDays(1);

  public static final ConfigKey<Boolean> ENABLED =
      ConfigKey.bool(
          "nyala.session.takeover.enabled",
          true,
          "Whether the sessions of HTTP clients, and of Nyala's driver with failover, are stored in"
              + " ZooKeeper, so that another coordinator can continue them.");
  public static final ConfigKey<Long> RECONNECT_TIMEOUT =
      ConfigKey.longInteger(
          "nyala.session.reconnect.timeout",
          120_000,
          1_000,
          24 * 3_600_000L,
          "ms",
          "Time for which a session of Nyala's driver with failover, and its running statements,"
              + " wait for the driver after the connection has ended.");
  public static final ConfigKey<Long> BUDGET_BYTES =
      ConfigKey.longInteger(
          "nyala.session.takeover.bytes",
          32L << 20,
          0,
          1L << 30,
          "bytes",
          "Space in ZooKeeper for those sessions of one coordinator whose compressed state is"
              + " larger"
              + " than 4 KB. A session that does not fit works, but cannot be taken over.");

  public static final List<ConfigKey<?>> KEYS = List.of(ENABLED, RECONNECT_TIMEOUT, BUDGET_BYTES);

  public static TakeoverConfig from(SiteConfiguration configuration) {
    Duration idleTimeout = SessionLimits.from(configuration).idleTimeout();
    return new TakeoverConfig(
        configuration.get(ENABLED),
        Duration.ofMillis(configuration.get(RECONNECT_TIMEOUT)),
        idleTimeout.isZero() || idleTimeout.compareTo(MAX_RETENTION) > 0
            ? MAX_RETENTION
            : idleTimeout,
        configuration.get(BUDGET_BYTES),
        LEASE,
        OUTAGE_WAIT);
  }
}
