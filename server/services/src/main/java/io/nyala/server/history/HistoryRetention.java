package io.nyala.server.history;

import io.nyala.server.history.HistoryDirectory.ListedSegment;
import io.nyala.server.history.HistoryDirectory.QueryFileContent;
import io.nyala.server.history.HistorySegment.Kind;
import java.io.IOException;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the oldest files of the query history when they exceed the configured age or size. Also
 * closes the segments that dead coordinators have left open. A segment is a group of history files,
 * and is closed by writing its index file.
 *
 * <p>Each user has a daily share of bytes. Regular segments hold the statements within that share,
 * and excess segments hold the statements beyond it. If the history is too large, regular segments
 * keep up to three quarters of the maximum size, and excess segments up to a quarter. Each kind may
 * use the room that the other kind leaves free. A flood of statements from one user therefore
 * displaces mainly excess segments.
 */
final class HistoryRetention {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryRetention.class);

  /**
   * A segment that is still open at this age counts as abandoned, because a live coordinator would
   * have closed it by then.
   */
  static final Duration ABANDONED_SEGMENT_AGE = HistorySegment.MAX_WRITE_TIME.multipliedBy(2);

  private HistoryRetention() {}

  static void deleteOldAndCloseAbandoned(
      HistoryDirectory directory, HistoryConfig config, long nowMillis) throws IOException {
    LocalDate oldestKeptDay = HistorySegment.dayOf(nowMillis - config.retention().toMillis());
    List<ListedSegment> segments = new ArrayList<>();
    for (LocalDate day : directory.listDays()) {
      if (day.isBefore(oldestKeptDay)) {
        directory.delete(day);
      } else {
        segments.addAll(directory.listSegments(day));
      }
    }
    for (ListedSegment listed : segments) {
      if (isAbandoned(listed, nowMillis)) {
        closeAbandonedSegment(directory, listed.segment());
      }
    }
    List<ListedSegment> regular = ofKind(Kind.REGULAR, segments);
    List<ListedSegment> excess = ofKind(Kind.EXCESS, segments);
    long excessBytes = excess.stream().mapToLong(ListedSegment::bytes).sum();
    long roomForRegular = config.maxBytes() - Math.min(excessBytes, config.maxBytes() / 4);
    long keptRegularBytes = deleteOldest(directory, regular, roomForRegular, nowMillis);
    deleteOldest(directory, excess, config.maxBytes() - keptRegularBytes, nowMillis);
  }

  private static List<ListedSegment> ofKind(Kind kind, List<ListedSegment> segments) {
    return segments.stream().filter(listed -> listed.segment().kind() == kind).toList();
  }

  /**
   * Deletes the oldest segments until the others fit into {@code maxBytes}, and returns the bytes
   * that remain. Keeps the segments to which a coordinator may still append.
   */
  private static long deleteOldest(
      HistoryDirectory directory, List<ListedSegment> newestFirst, long maxBytes, long nowMillis)
      throws IOException {
    long newerBytes = 0;
    long keptBytes = 0;
    for (ListedSegment listed : newestFirst) {
      newerBytes += listed.bytes();
      if (newerBytes > maxBytes
          && (listed.closedAtMillis().isPresent() || isAbandoned(listed, nowMillis))) {
        directory.delete(listed.segment());
      } else {
        keptBytes += listed.bytes();
      }
    }
    return keptBytes;
  }

  private static boolean isAbandoned(ListedSegment listed, long nowMillis) {
    return listed.closedAtMillis().isEmpty()
        && nowMillis - listed.segment().createdAtMillis() > ABANDONED_SEGMENT_AGE.toMillis();
  }

  private static void closeAbandonedSegment(HistoryDirectory directory, HistorySegment segment) {
    try {
      QueryFileContent content = directory.readQueries(segment, 0);
      directory.writeIndex(segment, SegmentIndex.of(content.queries(), content.endOffset()));
    } catch (IOException e) {
      LOG.warn(
          "Cannot index the query history file {}. If the file has lost an HDFS block, delete the"
              + " file: {}",
          directory.path(segment, HistorySegment.FileKind.QUERIES),
          e.toString());
    }
  }
}
