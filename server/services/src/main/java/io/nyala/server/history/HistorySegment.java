package io.nyala.server.history;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Identifies a segment of the query history. A segment is a group of files to which one coordinator
 * appends statements, for at most {@link #MAX_WRITE_TIME} and within one day in UTC. The files have
 * the same name and differ in their suffix. A segment is closed once its index file exists.
 *
 * <p>A file's path is {@code day=<date>/<time>_<process>[-excess]<suffix>}. {@link FileKind}
 * describes the suffixes and their formats.
 *
 * @param writerId identifies the coordinator process that writes the segment, and ends with a
 *     suffix if the segment is of the kind {@link Kind#EXCESS}
 */
record HistorySegment(long createdAtMillis, String writerId) {
  static final Duration MAX_WRITE_TIME = Duration.ofHours(1);
  static final String DAY_PREFIX = "day=";

  private static final Pattern FILE_NAME = Pattern.compile("(\\d{1,18})_([\\w-]+)\\.[a-z]+");

  private static final String EXCESS_SUFFIX = "-excess";

  /** The two kinds of segments. Each kind has its own part of the history's maximum size. */
  enum Kind {
    /**
     * Holds the statements that fit into the {@linkplain HistoryConfig#dailyShareBytes daily share}
     * of bytes of their user.
     */
    REGULAR,
    /** Holds the further statements of users who have used up their daily share. */
    EXCESS
  }

  /** The files of a segment. */
  enum FileKind {
    /** One line of JSON for each statement. */
    QUERIES(".queries"),
    /** One line of JSON for each plan operator of the statements that have a profile. */
    OPERATORS(".operators"),
    /** The profiles as JSON, each compressed separately with gzip. */
    PROFILES(".profiles"),
    /** The {@link SegmentIndex}. */
    INDEX(".index");

    private final String suffix;

    FileKind(String suffix) {
      this.suffix = suffix;
    }

    boolean matches(String fileName) {
      return fileName.endsWith(suffix);
    }
  }

  /** Returns the segment to which a file belongs; empty if the name is not that of a segment. */
  static Optional<HistorySegment> ofFile(String fileName) {
    Matcher name = FILE_NAME.matcher(fileName);
    return name.matches()
        ? Optional.of(new HistorySegment(Long.parseLong(name.group(1)), name.group(2)))
        : Optional.empty();
  }

  static HistorySegment of(long createdAtMillis, String processId, Kind kind) {
    return new HistorySegment(
        createdAtMillis, kind == Kind.EXCESS ? processId + EXCESS_SUFFIX : processId);
  }

  Kind kind() {
    return writerId.endsWith(EXCESS_SUFFIX) ? Kind.EXCESS : Kind.REGULAR;
  }

  static LocalDate dayOf(long epochMillis) {
    return LocalDate.ofInstant(Instant.ofEpochMilli(epochMillis), ZoneOffset.UTC);
  }

  LocalDate day() {
    return dayOf(createdAtMillis);
  }

  /** Returns the path of a file, relative to the history directory. */
  String path(FileKind part) {
    return DAY_PREFIX + day() + "/" + createdAtMillis + "_" + writerId + part.suffix;
  }

  boolean acceptsWritesAt(long nowMillis) {
    return nowMillis - createdAtMillis < MAX_WRITE_TIME.toMillis()
        && !dayOf(nowMillis).isAfter(day());
  }
}
