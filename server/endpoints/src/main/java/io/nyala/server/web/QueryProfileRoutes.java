package io.nyala.server.web;

import io.nyala.server.history.HistoryView;
import io.nyala.server.history.QueryHistory;
import io.nyala.server.history.QueryRecord;
import io.nyala.server.history.QuerySearch;
import io.nyala.server.profile.ProfileDocument;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.AccessContext;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Serves the data for the web page of one query, and for the comparison of two runs of a statement.
 * The query history decides what the caller may see. A request for a query that the caller may not
 * see gets the same answer as a request for an unknown query.
 */
public record QueryProfileRoutes(QueryHistory history, Clock clock) {
  private static final int MAX_OTHER_RUNS = 10;

  /**
   * The search for other runs of a statement begins this long before the start of the displayed
   * query, and extends to the present. The limit keeps the search cheap.
   */
  private static final Duration OTHER_RUNS_LOOKBACK = Duration.ofDays(8);

  /**
   * @param profileError why the stored profile cannot be read; empty if there was no such error
   * @param isConcealed see {@link HistoryView#isConcealed}
   */
  public record ProfiledQuery(
      QueryRecord query,
      long elapsedMillis,
      boolean isEnded,
      Optional<ProfileDocument> profile,
      String profileError,
      boolean isConcealed) {}

  /** Another run of the same statement, possibly with other literals. */
  public record OtherRun(String queryId, String state, long startedAtMillis, long elapsedMillis) {}

  /**
   * @param startedAtMillis the start of the query for which the other runs were searched
   */
  public record OtherRuns(long startedAtMillis, List<OtherRun> runs) {}

  public void addTo(WebRoutes routes) {
    routes.addGet("/api/ui/queries/{id}", this::profiledQuery);
    routes.addGet("/api/ui/queries/{id}/runs", this::otherRuns);
  }

  private ProfiledQuery profiledQuery(WebRequest request) {
    HistoryView view = history.viewFor(request.identity());
    QueryRecord query = requireQuery(view, request);
    history.auditRead(new AccessContext(request.identity(), "", ""), query, "web page");
    Optional<ProfileDocument> profile = Optional.empty();
    String profileError = "";
    try {
      profile = view.profile(query.queryId());
    } catch (NyalaException e) {
      profileError = String.valueOf(e.getMessage());
    }
    return new ProfiledQuery(
        query,
        elapsedMillis(query),
        query.state().isEnded(),
        profile,
        profileError,
        view.isConcealed(query));
  }

  private OtherRuns otherRuns(WebRequest request) {
    HistoryView view = history.viewFor(request.identity());
    QueryRecord query = requireQuery(view, request);
    QuerySearch search =
        QuerySearch.latest(MAX_OTHER_RUNS + 1)
            .withUser(query.user())
            .withFingerprint(query.fingerprint())
            .withStartFrom(query.startedAtMillis() - OTHER_RUNS_LOOKBACK.toMillis());
    List<QueryRecord> found =
        query.fingerprint().isEmpty() ? List.of() : view.search(search).queries();
    return new OtherRuns(
        query.startedAtMillis(),
        found.stream()
            .filter(run -> !run.queryId().equals(query.queryId()))
            .limit(MAX_OTHER_RUNS)
            .map(
                run ->
                    new OtherRun(
                        run.queryId(),
                        run.state().name(),
                        run.startedAtMillis(),
                        elapsedMillis(run)))
            .toList());
  }

  private static QueryRecord requireQuery(HistoryView view, WebRequest request) {
    return view.find(request.pathParameter("id"))
        .orElseThrow(
            () ->
                WebException.notFound(
                    "No query with this id was found. The query may have expired from the history,"
                        + " or it may belong to another user."));
  }

  private long elapsedMillis(QueryRecord query) {
    return query.elapsedMillis(clock.millis());
  }
}
