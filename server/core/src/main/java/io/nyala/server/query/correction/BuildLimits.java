package io.nyala.server.query.correction;

import io.nyala.engine.guard.BuildLimit;
import io.nyala.planner.physical.BroadcastSettings;
import io.nyala.planner.physical.OptimizerSettings;
import io.nyala.planner.plan.JoinSides;
import io.nyala.planner.plan.JoinSides.Spread;
import java.util.Set;

/**
 * Chooses the size at which the build side of a join counts as a mistake of the plan.
 *
 * <p>A broadcast has the broadcast limit. A side that is gathered into one task may have four times
 * its estimate, and at least that limit. A divided side may have four times the larger estimate of
 * both sides, and at least the broadcast limit times half the number of executors.
 */
record BuildLimits(OptimizerSettings settings, Set<Long> formerBuildSides) {
  /** A build side is far too large at this multiple of the estimates of both sides. */
  private static final double ERROR_FACTOR = 4;

  BuildLimit of(JoinSides join, boolean isHidden) {
    if (isHidden) {
      // With the session's limit, a user could search for the size of a policy's table.
      return new BuildLimit(join.joinId(), BroadcastSettings.DEFAULTS.limitBytes(), true);
    }
    long broadcastLimit = settings.broadcastLimitBytes();
    if (join.spread() == Spread.BROADCAST) {
      return new BuildLimit(join.joinId(), broadcastLimit, true);
    }
    if (formerBuildSides.contains(join.build().rowSet().key())) {
      // The join was turned twice. Both sides are large, and a third turn would gain little.
      return new BuildLimit(join.joinId(), Long.MAX_VALUE, false);
    }
    // Below this size, a hash table is built in less time than a restart takes.
    double small = broadcastLimit > 0 ? broadcastLimit : BroadcastSettings.DEFAULTS.limitBytes();
    double bytes =
        join.spread() == Spread.GATHERED
            ? Math.max(small, ERROR_FACTOR * join.build().bytes())
            : Math.max(
                small * Math.max(1, settings.executors() / 2.0),
                ERROR_FACTOR * Math.max(join.build().bytes(), join.probe().bytes()));
    return new BuildLimit(join.joinId(), (long) bytes, false);
  }
}
