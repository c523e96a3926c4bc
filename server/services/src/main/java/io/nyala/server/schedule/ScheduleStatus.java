package io.nyala.server.schedule;

import java.util.Optional;

/**
 * A scheduled query and its latest run, reduced to what one viewer may see.
 *
 * @param statement empty unless the viewer owns the query or has SERVICEADMIN
 * @param nextRunMillis 0 if the query is disabled
 * @param landing present if the statement is a LAND whose tables the viewer may know
 */
public record ScheduleStatus(
    String name,
    String user,
    boolean isEnabled,
    String cron,
    String statement,
    long nextRunMillis,
    Optional<LatestRun> latestRun,
    Optional<LandingTables> landing) {
  /**
   * A run.
   *
   * @param error the message for a viewer who sees the statement; otherwise at most the error's
   *     code
   */
  public record LatestRun(String state, long startedAtMillis, String queryId, String error) {}
}
