package io.nyala.server.history;

import io.nyala.security.audit.StatementRecording;
import io.nyala.server.history.HistoryDirectory.QueryFileContent;
import io.nyala.server.history.HistorySegment.Kind;
import io.nyala.server.profile.ProfileDocument;
import io.nyala.spi.error.RedactedFailure;
import java.io.IOException;
import java.time.Clock;
import java.time.LocalDate;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the ended statements of one coordinator to the history directory. Starts a new {@link
 * HistorySegment} (a group of files) when the current segment is full or old, and after a write has
 * failed. Not thread-safe, except where a method says so.
 *
 * <p>Once a user has used up the {@linkplain HistoryConfig#dailyShareBytes daily share}, the user's
 * further statements of that day go into separate segments. {@link HistoryRetention} can thus
 * delete them and keep the statements of other users.
 */
final class HistoryWriter {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryWriter.class);

  private final HistoryDirectory directory;
  private final String writerId;
  private final StatementRecording textRedaction;
  private final Clock clock;
  private final long dailyShareBytes;
  private final Map<Kind, SegmentWriter> openSegments = new EnumMap<>(Kind.class);
  private long lastCreationMillis;
  private final Map<HistorySegment, QueryFileContent> flushedQueries = new ConcurrentHashMap<>();

  /** The bytes that were written for each user on {@link #countedDay}. */
  private final Map<String, Long> bytesByUser = new HashMap<>();

  private LocalDate countedDay = LocalDate.EPOCH;

  /**
   * The segments that were open when the last write failed. They may hold a part of the batch of
   * that write.
   */
  private final Deque<HistorySegment> failedSegments = new ArrayDeque<>();

  /**
   * The keys of the statements of the current batch that are already in a file. If the batch fails,
   * its retry skips these statements.
   */
  private final Set<String> storedKeys = new HashSet<>();

  HistoryWriter(QueryHistory.Stores stores, StatementRecording textRedaction, Clock clock) {
    this.directory = stores.directory();
    this.writerId = stores.shared().ownCoordinatorId();
    this.dailyShareBytes = stores.config().dailyShareBytes();
    this.textRedaction = textRedaction;
    this.clock = clock;
  }

  /**
   * Returns the statements in the file of a segment, if this writer is appending to that segment.
   * Thread-safe.
   */
  Optional<QueryFileContent> flushedQueriesOf(HistorySegment segment) {
    return Optional.ofNullable(flushedQueries.get(segment));
  }

  /**
   * Stores a batch of statements. After a failure, the caller passes the same statements again.
   * Statements that the failed call has already stored are not stored twice.
   */
  void append(List<? extends InMemoryQuery> batch) throws IOException {
    findStatementsStoredBeforeFailure();
    Map<String, Long> addedBytes = new HashMap<>();
    try {
      for (SegmentWriter open : List.copyOf(openSegments.values())) {
        if (!open.segment().acceptsWritesAt(clock.millis())) {
          close(open);
        }
      }
      for (InMemoryQuery statement : batch) {
        QueryRecord query = statement.toRecord();
        if (!storedKeys.contains(query.key())) {
          long bytes =
              writerForNextStatement(kindFor(query.user())).add(query, profileOf(statement, query));
          bytesByUser.merge(query.user(), bytes, Long::sum);
          addedBytes.merge(query.user(), bytes, Long::sum);
        }
      }
      for (SegmentWriter open : openSegments.values()) {
        open.flush();
        flushedQueries.put(open.segment(), open.flushedQueries());
      }
      storedKeys.clear();
    } catch (IOException | RuntimeException e) {
      // The caller repeats the batch, which must count only once toward the users' daily shares.
      addedBytes.forEach(
          (user, bytes) -> bytesByUser.computeIfPresent(user, (key, total) -> total - bytes));
      flushedQueries.clear();
      for (SegmentWriter open : openSegments.values()) {
        open.abandon();
        failedSegments.add(open.segment());
      }
      openSegments.clear();
      throw e;
    }
  }

  private Kind kindFor(String user) {
    LocalDate today = HistorySegment.dayOf(clock.millis());
    if (!today.equals(countedDay)) {
      countedDay = today;
      bytesByUser.clear();
    }
    return bytesByUser.getOrDefault(user, 0L) > dailyShareBytes ? Kind.EXCESS : Kind.REGULAR;
  }

  private void findStatementsStoredBeforeFailure() throws IOException {
    while (!failedSegments.isEmpty()) {
      // List the directory to test whether the NameNode is up. If the listing fails, the next batch
      // tries again. If the listing succeeds, there is only one attempt to read the segment's file,
      // because a file that has lost a block stays unreadable.
      directory.listDays();
      for (StoredQuery stored : directory.readQueries(failedSegments.remove(), 0).queries()) {
        storedKeys.add(stored.query().key());
      }
    }
  }

  private static Optional<ProfileDocument> profileOf(InMemoryQuery statement, QueryRecord query) {
    try {
      return statement.profileDocument();
    } catch (RuntimeException e) {
      LOG.warn("Cannot build the profile of query {}", query.queryId(), RedactedFailure.of(e));
      return Optional.empty();
    }
  }

  private SegmentWriter writerForNextStatement(Kind kind) throws IOException {
    SegmentWriter current = openSegments.get(kind);
    if (current != null && current.isFull()) {
      close(current);
      // If the rest of the batch fails, the retry must skip the statements of the closed segment.
      storedKeys.addAll(current.keys());
    }
    return openSegments.computeIfAbsent(kind, this::newSegment);
  }

  private SegmentWriter newSegment(Kind kind) {
    lastCreationMillis = Math.max(clock.millis(), lastCreationMillis + 1);
    return new SegmentWriter(
        directory, HistorySegment.of(lastCreationMillis, writerId, kind), textRedaction);
  }

  private void close(SegmentWriter open) throws IOException {
    flushedQueries.remove(open.segment());
    open.close();
    openSegments.remove(open.segment().kind());
  }

  void closeSegments() throws IOException {
    for (SegmentWriter open : List.copyOf(openSegments.values())) {
      close(open);
    }
  }
}
