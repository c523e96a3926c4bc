package io.nyala.server.web.route;

import io.nyala.server.history.QueryHistory;
import io.nyala.server.history.QueryPage;
import io.nyala.server.history.QueryRecord;
import io.nyala.server.history.QuerySearch;
import io.nyala.server.schedule.LandingTables;
import io.nyala.server.schedule.ScheduleStatus;
import io.nyala.server.schedule.ScheduleStatus.LatestRun;
import io.nyala.server.web.WebException;
import io.nyala.server.web.WebRequest;
import io.nyala.server.web.WebRoutes;
import io.nyala.spi.catalog.Identifiers;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.security.UserIdentity;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Serves the page about work that runs without a client: schedules, landings and compactions. The
 * statements of this class run as the requesting user.
 *
 * @param schedules returns the scheduled queries that a user may see
 */
public record JobRoutes(
    Function<UserIdentity, List<ScheduleStatus>> schedules,
    QueryHistory history,
    WebStatements statements,
    InstantSource clock) {
  private static final Duration LANDING_PERIOD = Duration.ofDays(1);
  private static final int MAX_SEARCHED_LANDING_RUNS = 2_000;

  /** The latest LAND statement of a landing, whether a schedule or a client has sent it. */
  private record RecentLanding(LandingTables landing, String user, LatestRun latestRun) {}

  private record LandingAnswer(
      List<RecentLanding> landings, boolean isPartial, Optional<String> warning) {}

  public void addTo(WebRoutes routes) {
    routes.addGet("/api/ui/schedules", request -> schedules.apply(request.identity()));
    routes.addGet("/api/ui/landings", this::findRecentLandings);
    routes.addGet(
        "/api/ui/compactions",
        request ->
            statements.run(
                request.identity(), "SHOW COMPACTIONS ORDER BY `compactionid` DESC LIMIT 200"));
    // POST, because another site must not be able to cause calls to Kafka.
    routes.addPost(
        "/api/ui/landings/lag",
        request ->
            statements.run(
                request.identity(),
                "SHOW LANDING FROM %s INTO %s"
                    .formatted(quotedTable(request, "source"), quotedTable(request, "target"))));
  }

  /** Searches the history, because only a landing's target records that the landing exists. */
  private LandingAnswer findRecentLandings(WebRequest request) {
    QueryPage page =
        history
            .viewFor(request.identity())
            .search(
                QuerySearch.latest(MAX_SEARCHED_LANDING_RUNS)
                    .withText("land from")
                    .withStartFrom(clock.millis() - LANDING_PERIOD.toMillis()));
    Map<LandingTables, RecentLanding> latest = new LinkedHashMap<>();
    for (QueryRecord query : page.queries()) {
      if (query.errorCode().equals("ACCESS_DENIED") || query.errorCode().equals("PARSE_ERROR")) {
        continue; // no run of a landing
      }
      String error = query.errorMessage().isEmpty() ? query.errorCode() : query.errorMessage();
      LatestRun run =
          new LatestRun(query.state().name(), query.startedAtMillis(), query.queryId(), error);
      LandingTables.find(query.statement(), query.database())
          .ifPresent(
              tables -> latest.putIfAbsent(tables, new RecentLanding(tables, query.user(), run)));
    }
    return new LandingAnswer(List.copyOf(latest.values()), page.hasMore(), page.warning());
  }

  private static String quotedTable(WebRequest request, String parameter) {
    String[] parts =
        request
            .queryParameter(parameter)
            .filter(name -> name.matches("\\w{1,256}\\.\\w{1,256}"))
            .orElseThrow(
                () ->
                    WebException.badRequest(
                        "The parameter " + parameter + " must have the form database.table."))
            .split("\\.");
    return Identifiers.quoteName(new TableName(parts[0], parts[1]));
  }
}
