package io.nyala.server.history;

import io.nyala.server.history.HistoryReader.SegmentState;
import io.nyala.server.profile.ProfileDocument;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.io.IOException;
import java.time.LocalDate;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A snapshot of the statements of all coordinators, taken for one search of the query history. Each
 * statement is either in a segment (a group of history files) or in {@link #unstoredStatements},
 * but never in both. Files are read on demand. Statements that cannot be read are left out, and
 * {@link #warning} then returns a message for the user. Not thread-safe.
 */
final class HistorySnapshot {
  private static final Logger LOG = LoggerFactory.getLogger(HistorySnapshot.class);

  /**
   * The lists of running statements that coordinators publish can be out of date. A statement that
   * is listed as unfinished may in fact have ended, at most this many milliseconds before the
   * snapshot.
   */
  private static final long MAX_STALENESS_MILLIS = 60_000;

  /**
   * The maximum number of bytes that one search reads from history files, enough for about 150,000
   * statements.
   */
  private static final long MAX_SEARCHED_BYTES = 128 << 20;

  private final @Nullable HistoryReader reader;
  private final long generation;
  private final boolean mustExcludeDeletedFiles;
  private final Map<String, UnstoredStatement> unstoredByKey = new LinkedHashMap<>();
  private final Map<LocalDate, List<SegmentState>> segmentsByDay = new HashMap<>();
  private @Nullable List<LocalDate> days;
  private long searchedBytes;
  private Optional<String> warning = Optional.empty();

  /**
   * A statement that is not in a history file yet.
   *
   * @param toRecord the statement's state when the snapshot was taken; does not change while the
   *     statement keeps running
   * @param statement the live statement, which supplies the profile
   */
  private record UnstoredStatement(QueryRecord toRecord, InMemoryQuery statement)
      implements InMemoryQuery {
    @Override
    public Optional<ProfileDocument> profileDocument() {
      return statement.profileDocument();
    }
  }

  private HistorySnapshot(
      List<InMemoryQuery> statements,
      @Nullable HistoryReader reader,
      long generation,
      boolean mustExcludeDeletedFiles) {
    this.reader = reader;
    this.generation = generation;
    this.mustExcludeDeletedFiles = mustExcludeDeletedFiles;
    for (InMemoryQuery statement : statements) {
      QueryRecord query = statement.toRecord();
      unstoredByKey.put(query.key(), new UnstoredStatement(query, statement));
    }
  }

  /** Returns a snapshot of a history that has no files. */
  static HistorySnapshot ofMemory(List<InMemoryQuery> statements) {
    return new HistorySnapshot(statements, null, 0, false);
  }

  /**
   * Creates a snapshot.
   *
   * @param statements the statements from memory and from ZooKeeper; some of them may meanwhile
   *     have been written to the history files
   * @param hasAllCoordinators false if the statements of other coordinators could not be read
   * @param generation the counter that tells {@link HistoryReader} when to refresh its cached
   *     listings
   * @param mustExcludeDeletedFiles true to bypass cached listings of past days, which may still
   *     contain files that were deleted a short time ago
   */
  static HistorySnapshot of(
      List<InMemoryQuery> statements,
      boolean hasAllCoordinators,
      HistoryReader reader,
      long generation,
      boolean mustExcludeDeletedFiles,
      long nowMillis) {
    HistorySnapshot snapshot =
        new HistorySnapshot(statements, reader, generation, mustExcludeDeletedFiles);
    if (!hasAllCoordinators) {
      snapshot.recordWarning(
          "The unfinished statements of other coordinators are missing, because they cannot be"
              + " read from ZooKeeper. Try again later.");
    }
    snapshot.removeStoredStatements(nowMillis);
    return snapshot;
  }

  private void removeStoredStatements(long nowMillis) {
    Set<String> candidateIds = new HashSet<>();
    long earliestEnd = nowMillis;
    for (UnstoredStatement candidate : unstoredByKey.values()) {
      QueryRecord query = candidate.toRecord();
      candidateIds.add(query.queryId());
      earliestEnd =
          Math.min(earliestEnd, query.state().isEnded() ? query.endedAtMillis() : nowMillis);
    }
    earliestEnd -= MAX_STALENESS_MILLIS;
    for (LocalDate day : candidateIds.isEmpty() ? List.<LocalDate>of() : daysSince(earliestEnd)) {
      for (SegmentState segment : segments(day)) {
        if (segment.index().lastEndMillis() >= earliestEnd
            && mayContainAnyUnstoredStatement(segment.index())) {
          for (StoredQuery stored : read(segment)) {
            if (candidateIds.contains(stored.query().queryId())) {
              unstoredByKey.remove(stored.query().key());
            }
          }
        }
      }
    }
  }

  private boolean mayContainAnyUnstoredStatement(SegmentIndex index) {
    return unstoredByKey.values().stream()
        .map(UnstoredStatement::toRecord)
        .anyMatch(
            query ->
                query.startedAtMillis() >= index.firstStartMillis()
                    && query.startedAtMillis() <= index.lastStartMillis()
                    && index.counts().containsKey(query.user()));
  }

  /** Returns the statements that have not been written to a history file yet. */
  List<InMemoryQuery> unstoredStatements() {
    return List.copyOf(unstoredByKey.values());
  }

  /**
   * Returns the days whose files can hold statements that ended at or after a time, newest first.
   */
  List<LocalDate> daysSince(long millis) {
    if (days == null) {
      try {
        days = reader == null ? List.of() : reader.days(generation);
      } catch (IOException e) {
        days = List.of();
        warnAboutFiles(e);
      }
    }
    LocalDate first = HistorySegment.dayOf(millis);
    return days.stream().filter(day -> !day.isBefore(first)).toList();
  }

  /** Returns the segments of a day, newest first. */
  List<SegmentState> segments(LocalDate day) {
    return segmentsByDay.computeIfAbsent(day, this::listSegments);
  }

  private List<SegmentState> listSegments(LocalDate day) {
    try {
      List<SegmentState> segments =
          reader == null ? List.of() : reader.segments(day, generation, !mustExcludeDeletedFiles);
      if (!segments.stream().allMatch(SegmentState::isReadable)) {
        warnAboutFiles(null);
      }
      return segments;
    } catch (IOException e) {
      warnAboutFiles(e);
      return List.of();
    }
  }

  /**
   * Returns the statements of a segment, or an empty list if reading them would exceed {@link
   * #MAX_SEARCHED_BYTES}.
   */
  List<StoredQuery> readWithinSearchLimit(SegmentState segment) {
    searchedBytes += segment.index().queryBytes();
    if (searchedBytes > MAX_SEARCHED_BYTES) {
      return List.of();
    }
    return read(segment);
  }

  private List<StoredQuery> read(SegmentState segment) {
    try {
      return reader == null ? List.of() : reader.queries(segment);
    } catch (IOException e) {
      warnAboutFiles(e);
      return List.of();
    }
  }

  private void warnAboutFiles(@Nullable IOException cause) {
    LOG.debug("Cannot read the query history", cause);
    recordWarning(
        "Statements that have ended may be missing, because the query history cannot be read from"
            + " HDFS. Try"
            + " again later.");
  }

  private void recordWarning(String sentence) {
    warning = warning.or(() -> Optional.of(sentence));
  }

  /** Returns a warning for the user if the search had to leave out a part of the history. */
  Optional<String> warning() {
    return warning(
        "Older statements were not searched, because there are too many. Choose a shorter time range or a user, or query the table sys.queries.");
  }

  /** Like {@link #warning()}, with another text for a search that stopped at its limit. */
  Optional<String> warning(String limitMessage) {
    return searchedBytes <= MAX_SEARCHED_BYTES
        ? warning
        : warning.or(() -> Optional.of(limitMessage));
  }

  /**
   * Throws if an earlier read from HDFS or ZooKeeper has failed for this snapshot.
   *
   * @throws NyalaException STORAGE_ERROR with the text of {@link #warning}
   */
  void requireReadable() {
    if (warning.isPresent()) {
      throw new NyalaException(ErrorCode.STORAGE_ERROR, warning.get());
    }
  }
}
