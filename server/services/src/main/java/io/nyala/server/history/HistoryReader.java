package io.nyala.server.history;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.nyala.server.history.HistoryDirectory.ListedSegment;
import io.nyala.server.history.HistoryDirectory.QueryFileContent;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the HDFS directory of the query history through a cache. Files are read only when a caller
 * asks for them. If a coordinator still appends to a file, only the file's new lines are read.
 * Thread-safe.
 *
 * <p>Callers pass a counter, the <em>generation</em>, and increase it when they need a fresh
 * directory listing. A cached listing is reused only if the caller's generation has not increased
 * since the listing was made.
 */
final class HistoryReader {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryReader.class);

  /**
   * The maximum size of the statement cache, measured by the bytes that the statements take in
   * their files. This cache holds only closed segments, that is, groups of history files to which
   * no coordinator appends any more.
   */
  private static final long MAX_CACHED_BYTES = 16 << 20;

  /**
   * How long the listing of a past day is reused. Reuse is possible because the files of a past day
   * can only be deleted, not added or changed.
   */
  private static final Duration PAST_DAY_CACHE_TIME = Duration.ofMinutes(5);

  private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(10);

  /**
   * A segment (a group of history files) as it was at one moment.
   *
   * @param closedAtMillis empty if a coordinator may still append to the segment
   * @param openQueries all statements read from the segment while the segment is open, that is,
   *     while it may still grow; null if the segment is closed
   * @param isReadable false if the segment's newest statements could not be read
   */
  record SegmentState(
      HistorySegment segment,
      SegmentIndex index,
      OptionalLong closedAtMillis,
      @Nullable List<StoredQuery> openQueries,
      boolean isReadable) {}

  private record DayListing(List<SegmentState> segments, long generation, long listedAtMillis) {}

  private final HistoryDirectory directory;
  private final Function<HistorySegment, Optional<QueryFileContent>> queriesOfOwnSegment;
  private final Clock clock;
  private final ReentrantLock listingLock = new ReentrantLock();

  @GuardedBy("listingLock")
  private List<LocalDate> days = List.of();

  @GuardedBy("listingLock")
  private long generationWhenDaysWereListed = -1;

  @GuardedBy("listingLock")
  private final Map<LocalDate, DayListing> listings = new HashMap<>();

  private final Cache<HistorySegment, QueryFileContent> queriesOfClosedSegments =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .maximumWeight(MAX_CACHED_BYTES)
          .weigher(
              (HistorySegment segment, QueryFileContent content) ->
                  (int) Math.min(Integer.MAX_VALUE, content.endOffset()))
          .build();

  /**
   * @param queriesOfOwnSegment returns the statements of the segment that this coordinator is
   *     writing. They come from memory, because reading them from the file again would be the
   *     largest cost of serving an open web page
   */
  HistoryReader(
      HistoryDirectory directory,
      Function<HistorySegment, Optional<QueryFileContent>> queriesOfOwnSegment,
      Clock clock) {
    this.queriesOfOwnSegment = queriesOfOwnSegment;
    this.directory = directory;
    this.clock = clock;
  }

  HistoryDirectory directory() {
    return directory;
  }

  /** Returns the days that have history files, newest first. */
  List<LocalDate> days(long generation) throws IOException {
    lockListings();
    try {
      if (generation > generationWhenDaysWereListed) {
        days = directory.listDays();
        generationWhenDaysWereListed = generation;
        listings.keySet().retainAll(days);
      }
      return days;
    } finally {
      listingLock.unlock();
    }
  }

  /**
   * Acquires {@link #listingLock}, or fails after a timeout. If HDFS hangs, only the thread that
   * holds the lock stays blocked.
   */
  private void lockListings() throws IOException {
    try {
      if (!listingLock.tryLock(LOCK_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
        throw new IOException("An earlier read of the query history is still waiting for HDFS");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("The read of the query history was interrupted", e);
    }
  }

  /**
   * Returns the segments of a day, newest first.
   *
   * @param allowsDeleted whether the result may include segments that were deleted a short time ago
   */
  List<SegmentState> segments(LocalDate day, long generation, boolean allowsDeleted)
      throws IOException {
    lockListings();
    try {
      return listUnlessCached(day, generation, allowsDeleted);
    } finally {
      listingLock.unlock();
    }
  }

  @GuardedBy("listingLock")
  private List<SegmentState> listUnlessCached(LocalDate day, long generation, boolean allowsDeleted)
      throws IOException {
    DayListing cached = listings.get(day);
    if (cached != null
        && (cached.generation() >= generation
            || (allowsDeleted && isReusablePastListing(day, cached)))) {
      return cached.segments();
    }
    Map<HistorySegment, SegmentState> known = new HashMap<>();
    if (cached != null) {
      cached.segments().forEach(state -> known.put(state.segment(), state));
    }
    long listedAtMillis = clock.millis();
    List<SegmentState> segments = new ArrayList<>();
    for (ListedSegment listed : directory.listSegments(day)) {
      segments.add(refreshSegmentState(listed, Optional.ofNullable(known.get(listed.segment()))));
    }
    listings.put(day, new DayListing(List.copyOf(segments), generation, listedAtMillis));
    return segments;
  }

  private boolean isReusablePastListing(LocalDate day, DayListing listing) {
    long margin = HistoryRetention.ABANDONED_SEGMENT_AGE.toMillis();
    return HistorySegment.dayOf(listing.listedAtMillis() - margin).isAfter(day)
        && clock.millis() - listing.listedAtMillis() < PAST_DAY_CACHE_TIME.toMillis()
        && listing.segments().stream().allMatch(SegmentState::isReadable);
  }

  private SegmentState refreshSegmentState(ListedSegment listed, Optional<SegmentState> known) {
    HistorySegment segment = listed.segment();
    if (listed.closedAtMillis().isPresent()) {
      if (known.isPresent() && known.get().closedAtMillis().equals(listed.closedAtMillis())) {
        return known.get();
      }
      try {
        return new SegmentState(
            segment, directory.readIndex(segment), listed.closedAtMillis(), null, true);
      } catch (IOException e) {
        LOG.debug("Cannot read the index of {}; reading its statements instead", segment, e);
      }
    }
    SegmentState before =
        known
            .filter(state -> state.openQueries() != null)
            .orElseGet(() -> stateOfOpenSegment(segment, List.of(), 0));
    return readNewLines(before);
  }

  private SegmentState readNewLines(SegmentState before) {
    HistorySegment segment = before.segment();
    QueryFileContent own = queriesOfOwnSegment.apply(segment).orElse(null);
    if (own != null) {
      return own.endOffset() == before.index().queryBytes() && before.isReadable()
          ? before
          : stateOfOpenSegment(segment, own.queries(), own.endOffset());
    }
    try {
      QueryFileContent added = directory.readQueries(segment, before.index().queryBytes());
      if (added.endOffset() == before.index().queryBytes() && before.isReadable()) {
        return before;
      }
      List<StoredQuery> all = new ArrayList<>(queries(before));
      all.addAll(added.queries());
      return stateOfOpenSegment(segment, all, added.endOffset());
    } catch (IOException e) {
      LOG.debug("Cannot read the statements of {}", segment, e);
      return new SegmentState(
          segment, before.index(), OptionalLong.empty(), before.openQueries(), false);
    }
  }

  private static SegmentState stateOfOpenSegment(
      HistorySegment segment, List<StoredQuery> queries, long queryBytes) {
    return new SegmentState(
        segment, SegmentIndex.of(queries, queryBytes), OptionalLong.empty(), queries, true);
  }

  /** Returns the statements of a segment. The caller must not change the list. */
  List<StoredQuery> queries(SegmentState state) throws IOException {
    if (state.openQueries() != null) {
      return state.openQueries();
    }
    QueryFileContent content = queriesOfClosedSegments.getIfPresent(state.segment());
    if (content == null || content.endOffset() != state.index().queryBytes()) {
      content = directory.readQueries(state.segment(), 0);
      queriesOfClosedSegments.put(state.segment(), content);
    }
    return content.queries();
  }
}
