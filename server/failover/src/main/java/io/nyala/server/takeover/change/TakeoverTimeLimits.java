package io.nyala.server.takeover.change;

import java.time.Duration;

/**
 * The time limits of a takeover, in which a coordinator continues a statement of a failed
 * coordinator (the former owner). All coordinators must use the same limits.
 *
 * @param sendTimeLimit how long after writing its ZooKeeper record a statement may still send a
 *     change to the metastore or HDFS
 * @param inFlightCallWait how long a coordinator that takes a statement over waits for changes that
 *     the former owner may have sent; longer than {@code sendTimeLimit}
 * @param lookupTimeout how long a coordinator retries the lookup of whether a statement's changes
 *     took effect
 */
public record TakeoverTimeLimits(
    Duration sendTimeLimit, Duration inFlightCallWait, Duration lookupTimeout) {
  public static final TakeoverTimeLimits DEFAULT =
      new TakeoverTimeLimits(Duration.ofSeconds(2), Duration.ofSeconds(3), Duration.ofSeconds(60));

  /**
   * Returns how long a takeover waits for the outcome of a statement that ran without ZooKeeper.
   * The default covers several rounds of the former owner's {@link ChangeHousekeeping}.
   */
  Duration lateOutcomeWait() {
    return inFlightCallWait.multipliedBy(5);
  }
}
