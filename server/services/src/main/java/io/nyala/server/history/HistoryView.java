package io.nyala.server.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nyala.security.audit.StatementRecording;
import io.nyala.server.history.HistoryReader.SegmentState;
import io.nyala.server.profile.ProfileDocument;
import io.nyala.server.profile.ProfileJson;
import io.nyala.server.watch.QueryIds;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.UserIdentity;
import java.io.IOException;
import java.time.Duration;
import java.time.LocalDate;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * The query history of all coordinators, as one user may see it. The methods may block on ZooKeeper
 * and HDFS. Use a view for one request only, because the user's privileges are checked once, when
 * the view is created.
 *
 * <p>Users see their own statements. Administrators also see the statements of other users, but
 * with three restrictions: literals are redacted as in the audit log, and error messages and
 * settings are removed. These parts could show data that a policy hides from the administrator.
 */
public final class HistoryView {
  /**
   * A query id contains a timestamp. The statement starts at most this long after that timestamp.
   */
  private static final long MAX_START_DELAY_MILLIS = 5_000;

  /**
   * Another coordinator may continue a statement after a failure. The history finds such a
   * continuation only if it started at most this long after the first attempt ended.
   */
  private static final long MAX_TAKEOVER_DELAY_MILLIS = Duration.ofMinutes(30).toMillis();

  private static final Comparator<Match> NEWEST_FIRST =
      Comparator.comparingLong((Match match) -> -match.query().startedAtMillis())
          .thenComparing(match -> match.query().key());

  private final QueryHistory history;
  private final UserIdentity viewer;
  private final String user;
  private final boolean isAdministrator;
  private final StatementRecording redactionForOtherUsers;

  /** A statement that a search has found, with a function that loads its profile. */
  private record Match(QueryRecord query, Supplier<Optional<ProfileDocument>> profile) {}

  HistoryView(QueryHistory history, UserIdentity viewer, boolean isAdministrator) {
    if (viewer.user().isEmpty()) {
      throw new IllegalArgumentException("A view of the query history needs a user name");
    }
    this.history = history;
    this.viewer = viewer;
    this.user = viewer.user();
    this.isAdministrator = isAdministrator;
    this.redactionForOtherUsers = history.redactionForOtherUsers();
  }

  public boolean isAdministrator() {
    return isAdministrator;
  }

  /** Returns whether this view shows the literals, settings and error message of a statement. */
  public boolean maySeeSensitiveValues(QueryRecord query) {
    return query.user().equals(user)
        || (isAdministrator && redactionForOtherUsers == StatementRecording.FULL);
  }

  private QueryRecord redact(QueryRecord query) {
    return maySeeSensitiveValues(query)
        ? query
        : query.toBuilder()
            .statement(redactionForOtherUsers.textToRecord(query.statement()))
            .settings(Map.of())
            .errorMessage("")
            .build();
  }

  /** Returns the newest statements that match a search and that the user may see. */
  public QueryPage search(QuerySearch search) {
    HistorySnapshot snapshot = history.snapshot(false);
    List<Match> matches = findNewest(snapshot, search);
    return new QueryPage(
        matches.stream().limit(search.limit()).map(match -> redact(match.query())).toList(),
        matches.size() > search.limit(),
        snapshot.warning());
  }

  /**
   * Returns at most {@code limit + 1} matches, newest first. The extra match tells the caller that
   * the search has more results than its limit allows.
   */
  private List<Match> findNewest(HistorySnapshot snapshot, QuerySearch requested) {
    if (!isAdministrator && !requested.user().isEmpty() && !requested.user().equals(user)) {
      return List.of();
    }
    QuerySearch search = isAdministrator ? requested : requested.withUser(user);
    NavigableSet<Match> newest = new TreeSet<>(NEWEST_FIRST);
    for (InMemoryQuery statement : snapshot.unstoredStatements()) {
      search =
          addIfMatching(
              new Match(statement.toRecord(), statement::profileDocument), search, newest);
    }
    for (LocalDate day : snapshot.daysSince(search.fromMillis())) {
      if (day.isBefore(HistorySegment.dayOf(search.fromMillis()))) {
        break;
      }
      for (SegmentState segment : snapshot.segments(day)) {
        if (segment.index().mayMatch(search)) {
          List<StoredQuery> statements = snapshot.readWithinSearchLimit(segment);
          for (int i = statements.size() - 1; i >= 0; i--) {
            StoredQuery stored = statements.get(i);
            search =
                addIfMatching(
                    new Match(stored.query(), () -> loadProfile(segment, stored)), search, newest);
          }
        }
      }
    }
    return List.copyOf(newest);
  }

  /**
   * Adds a statement to {@code newest} if the statement matches. Returns the search to use for the
   * remaining candidates. Once there are enough matches, the returned search excludes statements
   * that are older than all of these matches.
   */
  private QuerySearch addIfMatching(
      Match candidate, QuerySearch search, NavigableSet<Match> newest) {
    QueryRecord query = candidate.query();
    if (!search.matchesFields(query)
        || (!search.text().isEmpty() && !search.matchesText(redact(query)))) {
      return search;
    }
    newest.add(candidate);
    if (newest.size() > search.limit() + 1) {
      newest.pollLast();
    }
    return newest.size() > search.limit()
        ? search.withStartFrom(newest.last().query().startedAtMillis())
        : search;
  }

  /**
   * Counts the statements that the user may see, by state. Every state is a key of the result, even
   * if its count is 0.
   *
   * @param fromMillis ended statements that started before this time are not counted; unfinished
   *     statements are always counted. Under high load, the count can include statements that
   *     started up to a minute before this time
   */
  public Map<StatementState, Long> countByState(long fromMillis) {
    Map<StatementState, Long> counts = new EnumMap<>(StatementState.class);
    for (StatementState state : StatementState.values()) {
      counts.put(state, 0L);
    }
    QuerySearch all = QuerySearch.latest(1).withUser(isAdministrator ? "" : user);
    QuerySearch recent = all.withStartFrom(fromMillis);
    HistorySnapshot snapshot = history.snapshot(false);
    snapshot.unstoredStatements().stream()
        .map(InMemoryQuery::toRecord)
        .filter(query -> (query.state().isEnded() ? recent : all).matchesFields(query))
        .forEach(query -> counts.merge(query.state(), 1L, Long::sum));
    for (LocalDate day : snapshot.daysSince(fromMillis)) {
      for (SegmentState segment : snapshot.segments(day)) {
        if (segment.index().isCountedWhole(fromMillis)) {
          for (Map<StatementState, Long> ofUser : segment.index().countsOf(recent.user())) {
            ofUser.forEach((state, count) -> counts.merge(state, count, Long::sum));
          }
        } else if (segment.index().mayMatch(recent)) {
          snapshot.readWithinSearchLimit(segment).stream()
              .map(StoredQuery::query)
              .filter(recent::matchesFields)
              .forEach(query -> counts.merge(query.state(), 1L, Long::sum));
        }
      }
    }
    return counts;
  }

  /**
   * Returns the record of the statement with the given query id. If several coordinators have
   * worked on the statement, returns the latest record. Returns empty both for an unknown id and
   * for a statement that the user may not see.
   *
   * @throws NyalaException STORAGE_ERROR if the statement was not found and a part of the history
   *     cannot be read
   */
  public Optional<QueryRecord> find(String queryId) {
    return findLatest(queryId).map(match -> redact(match.query()));
  }

  /**
   * Returns the profile of the statement that {@link #find} returns. The profile of an unfinished
   * statement is only available on the statement's own coordinator.
   *
   * @throws NyalaException ACCESS_DENIED if a policy restricts {@code sys.query_operators} for the
   *     user
   */
  public Optional<ProfileDocument> profile(String queryId) {
    history.requireUnrestrictedProfiles(viewer);
    return findLatest(queryId)
        .flatMap(match -> match.profile().get().map(profile -> redact(profile, match.query())));
  }

  private ProfileDocument redact(ProfileDocument profile, QueryRecord query) {
    // The scans are hidden from the statement's user, perhaps by the policy of a view above them.
    boolean mayCount = isAdministrator && !query.user().equals(user);
    return (maySeeSensitiveValues(query) ? profile : profile.withoutValues())
        .withProtectedScans(scan -> mayCount && history.mayCountPartitions(viewer, scan));
  }

  private Optional<Match> findLatest(String queryId) {
    if (queryId.isEmpty()) {
      return Optional.empty();
    }
    HistorySnapshot snapshot = history.snapshot(false);
    QuerySearch byId = QuerySearch.latest(1).withQueryId(queryId);
    OptionalLong idMillis = QueryIds.creationTimeMillis(queryId);
    Optional<Match> found;
    if (idMillis.isEmpty()) {
      found = findNewest(snapshot, byId).stream().findFirst();
    } else {
      long from = idMillis.getAsLong();
      found =
          findNewest(
                  snapshot, byId.withStartFrom(from).withStartBefore(from + MAX_START_DELAY_MILLIS))
              .stream()
              .findFirst();
      if (found.isEmpty() || mayHaveBeenTakenOver(found.get().query())) {
        long lastSeen = found.map(match -> match.query().endedAtMillis()).orElse(from);
        QuerySearch later =
            byId.withUser(found.map(match -> match.query().user()).orElse(""))
                .withStartFrom(from)
                .withStartBefore(lastSeen + MAX_TAKEOVER_DELAY_MILLIS);
        Optional<Match> first = found;
        found = findNewest(snapshot, later).stream().findFirst().or(() -> first);
      }
    }
    if (found.isEmpty()) {
      snapshot.requireReadable();
    }
    return found;
  }

  /**
   * Returns whether another coordinator may have continued a statement. That is possible if the
   * statement was lost, cancelled, or ended by a shutdown.
   */
  private static boolean mayHaveBeenTakenOver(QueryRecord query) {
    return query.state() == StatementState.LOST
        || query.state() == StatementState.CANCELED
        || query.errorCode().equals(ErrorCode.SHUTTING_DOWN.name());
  }

  private Optional<ProfileDocument> loadProfile(SegmentState segment, StoredQuery stored) {
    if (stored.profileBytes() == 0) {
      return Optional.empty();
    }
    try {
      byte[] compressed =
          history.directory().orElseThrow().readCompressedProfile(segment.segment(), stored);
      return Optional.of(ProfileJson.read(new String(Gzip.decompress(compressed), UTF_8)));
    } catch (IOException e) {
      throw new NyalaException(
          ErrorCode.STORAGE_ERROR,
          "The profile of query "
              + stored.query().queryId()
              + " cannot be read from HDFS. The profile may have expired. If it has not, try"
              + " again later",
          e);
    }
  }
}
