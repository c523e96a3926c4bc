package io.nyala.server.history;

import io.nyala.security.audit.StatementRecording;
import io.nyala.server.history.HistoryDirectory.ReadQueries;
import io.nyala.server.profile.ProfileDocument;
import io.nyala.spi.error.RedactedFailure;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the ended statements of one coordinator to the history directory. Starts a new {@link
 * HistorySegment} (a group of files) when the current segment is full or old, and after a write has
 * failed. Not thread-safe, except where a method says so.
 */
final class HistoryWriter {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryWriter.class);

  /** A batch that has taken this long makes no more pauses, so that the history keeps up. */
  private static final Duration MAX_PAUSED_TIME = Duration.ofMillis(500);

  private record FlushedSegment(HistorySegment segment, ReadQueries queries) {}

  private final HistoryDirectory directory;
  private final String writerId;
  private final StatementRecording textRedaction;
  private final Clock clock;
  private @Nullable SegmentWriter currentSegmentWriter;
  private long lastCreationMillis;
  private volatile @Nullable FlushedSegment lastFlushed;
  private volatile Consumer<String> pause = pool -> {};

  /** The segment in which the last write failed. It may hold a part of the failed batch. */
  private @Nullable HistorySegment failedSegment;

  /**
   * The keys of the statements of the current batch that are already in a file. If the batch fails,
   * its retry skips these statements.
   */
  private final Set<String> storedKeys = new HashSet<>();

  HistoryWriter(
      HistoryDirectory directory, String writerId, StatementRecording textRedaction, Clock clock) {
    this.directory = directory;
    this.writerId = writerId;
    this.textRedaction = textRedaction;
    this.clock = clock;
  }

  /** Sets the action that runs before each statement, and receives its pool. Thread-safe. */
  void pauseWith(Consumer<String> action) {
    pause = action;
  }

  /**
   * Returns the statements in the file of a segment, if this writer is appending to that segment.
   * Thread-safe.
   */
  Optional<ReadQueries> flushedQueriesOf(HistorySegment segment) {
    return Optional.ofNullable(lastFlushed)
        .filter(flushed -> flushed.segment().equals(segment))
        .map(FlushedSegment::queries);
  }

  /**
   * Stores a batch of statements. After a failure, the caller passes the same statements again.
   * Statements that the failed call has already stored are not stored twice.
   */
  void append(List<? extends LocalQuery> batch) throws IOException {
    findStatementsStoredBeforeFailure();
    try {
      if (currentSegmentWriter != null
          && !currentSegmentWriter.segment().acceptsWritesAt(clock.millis())) {
        closeSegment();
      }
      long beginNanos = System.nanoTime();
      for (LocalQuery statement : batch) {
        QueryRecord query = statement.toRecord();
        if (System.nanoTime() - beginNanos < MAX_PAUSED_TIME.toNanos()) {
          pause.accept(query.pool());
        }
        if (!storedKeys.contains(query.key())) {
          openSegment().add(query, profileOf(statement, query));
        }
      }
      if (currentSegmentWriter != null) {
        currentSegmentWriter.flush();
        lastFlushed =
            new FlushedSegment(
                currentSegmentWriter.segment(), currentSegmentWriter.flushedQueries());
      }
      storedKeys.clear();
    } catch (IOException | RuntimeException e) {
      if (currentSegmentWriter != null) {
        lastFlushed = null;
        currentSegmentWriter.abandon();
        failedSegment = currentSegmentWriter.segment();
        currentSegmentWriter = null;
      }
      throw e;
    }
  }

  private void findStatementsStoredBeforeFailure() throws IOException {
    HistorySegment segment = failedSegment;
    if (segment == null) {
      return;
    }
    // The listing tests whether the NameNode is up. If it is down, this method throws and tries
    // again with the next batch. Otherwise the segment's file is read only once, because a file
    // that has lost a block stays unreadable.
    directory.listDays();
    failedSegment = null;
    for (StoredQuery stored : directory.readQueries(segment, 0).queries()) {
      storedKeys.add(stored.query().key());
    }
  }

  private static Optional<ProfileDocument> profileOf(LocalQuery statement, QueryRecord query) {
    try {
      return statement.profileDocument();
    } catch (RuntimeException e) {
      LOG.warn("Cannot build the profile of query {}", query.queryId(), RedactedFailure.of(e));
      return Optional.empty();
    }
  }

  private SegmentWriter openSegment() throws IOException {
    if (currentSegmentWriter != null && currentSegmentWriter.isFull()) {
      SegmentWriter full = currentSegmentWriter;
      closeSegment();
      // If the rest of the batch fails, the retry must skip the statements of the closed segment.
      storedKeys.addAll(full.keys());
    }
    if (currentSegmentWriter == null) {
      lastCreationMillis = Math.max(clock.millis(), lastCreationMillis + 1);
      currentSegmentWriter =
          new SegmentWriter(
              directory, new HistorySegment(lastCreationMillis, writerId), textRedaction);
    }
    return currentSegmentWriter;
  }

  void closeSegment() throws IOException {
    if (currentSegmentWriter != null) {
      lastFlushed = null;
      currentSegmentWriter.close();
      currentSegmentWriter = null;
    }
  }
}
