package io.nyala.server.web.route;

import io.nyala.server.history.HistoryView;
import io.nyala.server.history.QueryHistory;
import io.nyala.server.history.QueryPage;
import io.nyala.server.history.QueryRecord;
import io.nyala.server.history.QuerySearch;
import io.nyala.server.history.QuerySearch.Order;
import io.nyala.server.history.QueryWait;
import io.nyala.server.history.StatementState;
import io.nyala.server.web.WebException;
import io.nyala.server.web.WebRequest;
import io.nyala.server.web.WebRoutes;
import io.nyala.spi.error.NyalaException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Serves the list of the queries of all coordinators, their counts by state, and the cancellation
 * of a query. The query history decides which queries and which parts of their text a user may see.
 */
public record QueryListRoutes(QueryHistory history, WebStatements statements, InstantSource clock) {
  private static final int DEFAULT_LIMIT = 50;
  private static final int MAX_LIMIT = 500;
  private static final long MAX_MINUTES = Duration.ofDays(3_650).toMinutes();

  /**
   * The list shows only this many characters of a statement. The page of one query shows the rest.
   */
  private static final int MAX_STATEMENT_LENGTH = 300;

  /** Matches a query id that can be put into an SQL string literal without escaping. */
  private static final Pattern QUERY_ID = Pattern.compile("[\\w-]{1,128}");

  private record QueryRow(
      String queryId,
      String user,
      String realUser,
      String pool,
      StatementState state,
      boolean isEnded,
      long startedAtMillis,
      long elapsedMillis,
      long queuedMillis,
      double progress,
      String statement,
      String errorCode,
      Optional<QueryWait> waiting,
      long cpuMillis,
      long peakMemoryBytes,
      boolean isConcealed) {}

  /**
   * One page of the list.
   *
   * @param nowMillis the server's time. The browser uses it instead of its own clock
   * @param showsAllUsers false if the user sees only their own queries
   */
  private record QueryListAnswer(
      List<QueryRow> queries,
      boolean hasMore,
      Optional<String> warning,
      long nowMillis,
      boolean showsAllUsers) {}

  public void addTo(WebRoutes routes) {
    routes.addGet("/api/ui/queries", this::search);
    routes.addGet("/api/ui/query-counts", this::countByState);
    routes.addPost("/api/ui/queries/{id}/cancel", this::cancel);
  }

  private QueryListAnswer search(WebRequest request) {
    HistoryView view = history.viewFor(request.identity());
    QueryPage page =
        view.search(
            QuerySearch.latest((int) request.longParameter("limit", DEFAULT_LIMIT, 1, MAX_LIMIT))
                .withUser(request.queryParameter("user").orElse("").strip())
                .withPool(request.queryParameter("pool").orElse("").strip())
                .withText(request.queryParameter("text").orElse("").strip())
                .withTable(request.queryParameter("table").orElse("").strip())
                .withStates(request.queryParameter("state").map(this::parseStates).orElse(Set.of()))
                .withOrder(
                    request
                        .queryParameter("sort")
                        .map(QueryListRoutes::parseOrder)
                        .orElse(Order.START))
                .withMinElapsed(
                    request
                        .queryParameter("minSeconds")
                        .map(QueryListRoutes::parseSeconds)
                        .orElse(0L))
                .withStartFrom(earliestStartMillis(request))
                .withStartBefore(
                    request.longParameter("until", Long.MAX_VALUE, 0, Long.MAX_VALUE)));
    long now = clock.millis();
    return new QueryListAnswer(
        page.queries().stream().map(query -> rowOf(query, view.isConcealed(query), now)).toList(),
        page.hasMore(),
        page.warning(),
        now,
        view.showsOtherUsers());
  }

  /**
   * Returns the earliest start time of the queries to list. The request parameter {@code from}
   * gives that time directly, and {@code minutes} gives it relative to now. If both are set, the
   * later time applies.
   */
  private long earliestStartMillis(WebRequest request) {
    long minutes = request.longParameter("minutes", 0, 1, MAX_MINUTES);
    return Math.max(
        request.longParameter("from", 0, 0, Long.MAX_VALUE),
        minutes == 0 ? 0 : clock.millis() - Duration.ofMinutes(minutes).toMillis());
  }

  private Set<StatementState> parseStates(String commaSeparatedNames) {
    Set<StatementState> states = EnumSet.noneOf(StatementState.class);
    for (String name : commaSeparatedNames.split(",", -1)) {
      try {
        states.add(StatementState.valueOf(name.strip().toUpperCase(Locale.ROOT)));
      } catch (IllegalArgumentException e) {
        throw WebException.badRequest(
            "The parameter state must list states from " + List.of(StatementState.values()) + ".");
      }
    }
    return states;
  }

  private static Order parseOrder(String name) {
    return Stream.of(Order.values())
        .filter(order -> order.name().equalsIgnoreCase(name))
        .findFirst()
        .orElseThrow(
            () ->
                WebException.badRequest(
                    "The parameter sort must be start, duration, cpu or memory."));
  }

  /** Returns milliseconds. */
  private static long parseSeconds(String text) {
    if (!text.matches("[0-9]{1,9}(\\.[0-9]{1,9})?")) {
      throw WebException.badRequest(
          "The parameter minSeconds must be a number, such as 30 or 0.5.");
    }
    return Math.round(Double.parseDouble(text) * 1_000);
  }

  private static QueryRow rowOf(QueryRecord query, boolean isConcealed, long nowMillis) {
    boolean isEnded = query.state().isEnded();
    return new QueryRow(
        query.queryId(),
        query.user(),
        query.realUser(),
        query.pool(),
        query.state(),
        isEnded,
        query.startedAtMillis(),
        query.elapsedMillis(nowMillis),
        query.queuedMillis(),
        query.progress(),
        shorten(query.statement().strip()),
        query.errorCode(),
        query.waiting(),
        query.usage().cpuMillis(),
        query.usage().peakMemoryBytes(),
        isConcealed);
  }

  private static String shorten(String statement) {
    if (statement.length() <= MAX_STATEMENT_LENGTH) {
      return statement;
    }
    boolean wouldSplitCharacter = Character.isLowSurrogate(statement.charAt(MAX_STATEMENT_LENGTH));
    return statement.substring(0, MAX_STATEMENT_LENGTH - (wouldSplitCharacter ? 1 : 0)) + "…";
  }

  private Map<String, Object> countByState(WebRequest request) {
    HistoryView.StateCounts counts =
        history.viewFor(request.identity()).countByState(earliestStartMillis(request));
    Map<String, Object> answer = new LinkedHashMap<>();
    counts.byState().forEach((state, count) -> answer.put(state.name(), count));
    counts.warning().ifPresent(warning -> answer.put("warning", warning));
    return answer;
  }

  /** Runs KILL QUERY, which checks the user's rights and finds the query on any coordinator. */
  private Map<String, String> cancel(WebRequest request) {
    String queryId = request.pathParameter("id");
    if (!QUERY_ID.matcher(queryId).matches()) {
      throw WebException.badRequest("A query id has only letters, digits, '_' and '-'.");
    }
    try {
      statements.run(request.identity(), "KILL QUERY '" + queryId + "'");
    } catch (NyalaException e) {
      // For a query that has just ended, KILL QUERY reports "permission denied" to
      // non-administrators. Replace that misleading error.
      if (isKnownToHaveEnded(request, queryId)) {
        throw WebException.conflict("Query " + queryId + " has already ended.");
      }
      throw e;
    }
    return Map.of("queryId", queryId);
  }

  /**
   * Returns whether the history shows that the query has ended. Returns false if the history cannot
   * be read, so that the error of KILL QUERY is reported.
   */
  private boolean isKnownToHaveEnded(WebRequest request, String queryId) {
    try {
      return history
          .viewFor(request.identity())
          .find(queryId)
          .filter(query -> query.state().isEnded())
          .isPresent();
    } catch (NyalaException e) {
      return false;
    }
  }
}
