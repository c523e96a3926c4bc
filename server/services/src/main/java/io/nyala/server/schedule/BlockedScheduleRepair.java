package io.nyala.server.schedule;

import io.nyala.storage.metastore.store.ScheduledQueryStore.StoredSchedule;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Unblocks scheduled queries that wait for an orphaned run. Coordinators poll the metastore for due
 * runs, and the metastore starts no new run of a query until the previous run is reported as ended.
 * A run is orphaned if the answer to a poll is lost, or if a coordinator dies just after a poll. No
 * coordinator has the id of that run, so none can report its end. To unblock the scheduled query,
 * this class drops it in the metastore and creates it again.
 *
 * <p>A query is overdue if its next run time has passed, it has no active run, and a poll has just
 * returned no run. The query counts as blocked if two checks, one heartbeat timeout apart, find it
 * overdue with an unchanged next run time. The same check moves a run that summer time would skip.
 * Used by one thread.
 */
final class BlockedScheduleRepair {
  /** The maximum interval between two reads of a query's next run time from the metastore. */
  private static final Duration MAX_CHECK_DELAY = Duration.ofMinutes(10);

  private final Schedules schedules;
  private final String coordinator;
  private final Map<String, Instant> nextCheckTimes = new HashMap<>();

  /** The next run time of each query that was overdue at the previous check. */
  private Map<String, Instant> previousOverdueTimes = new HashMap<>();

  private long lastCheckNanos = System.nanoTime();

  BlockedScheduleRepair(Schedules schedules, String coordinator) {
    this.schedules = schedules;
    this.coordinator = coordinator;
  }

  /**
   * Looks for blocked queries and repairs them, at most once per heartbeat timeout. Call this
   * method after a poll has returned no run.
   */
  void checkAfterEmptyPoll() {
    if (System.nanoTime() - lastCheckNanos < schedules.config().heartbeatTimeout().toNanos()) {
      return;
    }
    Map<String, Instant> earlierOverdueTimes = previousOverdueTimes;
    previousOverdueTimes = new HashMap<>();
    try {
      Instant now = schedules.clock().instant();
      List<String> names = schedules.scheduleNames();
      nextCheckTimes.keySet().retainAll(Set.copyOf(names));
      Set<String> running =
          schedules.history().activeRuns().stream()
              .map(RunRecord::name)
              .collect(Collectors.toSet());
      for (String name : names) {
        if (!running.contains(name) && !now.isBefore(nextCheckTimes.getOrDefault(name, now))) {
          overdueTime(name, now)
              .ifPresent(
                  due -> claimOrRepair(name, due, due.equals(earlierOverdueTimes.get(name))));
        }
      }
    } finally {
      lastCheckNanos = System.nanoTime();
    }
  }

  private Optional<Instant> overdueTime(String name, Instant now) {
    Optional<Instant> next =
        schedules
            .metastore()
            .find(name)
            .filter(StoredSchedule::enabled)
            .flatMap(StoredSchedule::nextRun);
    next.filter(now::isBefore).ifPresent(time -> schedules.makeUpSkippedRun(name, now, time));
    Instant latestCheck = now.plus(MAX_CHECK_DELAY);
    nextCheckTimes.put(name, next.filter(latestCheck::isAfter).orElse(latestCheck));
    return next.filter(now::isAfter);
  }

  /**
   * Makes sure that only one coordinator repairs a query. Each coordinator that finds the query
   * overdue claims the repair by writing its name to the same ZooKeeper node. At the next check,
   * only the last writer finds its own name there, and repairs the query.
   */
  private void claimOrRepair(String name, Instant due, boolean wasOverdueAtLastCheck) {
    if (!wasOverdueAtLastCheck) {
      schedules.claimRepair(name, coordinator);
      previousOverdueTimes.put(name, due);
    } else if (schedules.hasRepairClaim(name, coordinator)) {
      schedules.recreateInMetastore(name, due);
    }
  }
}
