package io.nyala.server.session;

import io.nyala.engine.config.Pools;
import io.nyala.spi.config.ConfigKey;
import io.nyala.spi.config.SiteConfiguration;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * Limits the number of open sessions and how long a session may stay idle.
 *
 * @param idleTimeout time after which a session without running operations is closed; zero disables
 *     the timeout
 * @param administrators users who may open a few sessions beyond {@code maxTotal}
 */
public record SessionLimits(
    int maxPerUser, int maxTotal, Duration idleTimeout, Set<String> administrators) {
  public static final ConfigKey<Integer> MAX_PER_USER =
      ConfigKey.integer(
          "nyala.session.limit.per.user",
          200,
          1,
          100_000,
          "sessions",
          "Maximum number of sessions that one user may have open at a time.");
  public static final ConfigKey<Integer> MAX_TOTAL =
      ConfigKey.integer(
          "nyala.session.limit",
          20_000,
          1,
          1_000_000,
          "sessions",
          "Maximum number of sessions that may be open at a time.");
  public static final ConfigKey<Long> IDLE_TIMEOUT =
      ConfigKey.longInteger(
          "nyala.session.idle.timeout",
          4 * 3_600_000L,
          0,
          365L * 24 * 3_600_000,
          "ms",
          "Time without a call after which a session without running operations is closed; 0 for"
              + " never.");

  public static final List<ConfigKey<?>> KEYS = List.of(MAX_PER_USER, MAX_TOTAL, IDLE_TIMEOUT);

  public static SessionLimits from(SiteConfiguration configuration) {
    return new SessionLimits(
        configuration.get(MAX_PER_USER),
        configuration.get(MAX_TOTAL),
        Duration.ofMillis(configuration.get(IDLE_TIMEOUT)),
        Pools.from(configuration).administrators());
  }
}
