package io.nyala.server.history;

import io.nyala.spi.config.ConfigKey;
import io.nyala.spi.config.SiteConfiguration;
import java.time.Duration;
import java.util.List;

/**
 * The configuration of the query history.
 *
 * @param retention how long ended statements are kept
 * @param maxBytes the limit for the size of all history files, without HDFS replication
 */
public record HistoryConfig(Duration retention, long maxBytes) {
  public static final ConfigKey<String> DIRECTORY =
      ConfigKey.string(
          "nyala.history.directory",
          ".nyala/history",
          "Directory in HDFS for the query history. It must be the same on all coordinators. A"
              + " relative path is below the home directory of the service user. If the value is"
              + " empty, no history is stored or shared: each coordinator shows only its own recent"
              + " statements.");

  static final ConfigKey<Integer> RETENTION =
      ConfigKey.integer(
          "nyala.history.retention",
          30,
          1,
          3_660,
          "days",
          "How long the query history keeps a statement after the day on which the statement"
              + " ended.");

  static final ConfigKey<Long> MAX_SIZE =
      ConfigKey.longInteger(
          "nyala.history.max.size",
          4L << 30,
          64L << 20,
          1L << 40,
          "bytes",
          "Maximum size of the query history of all coordinators, without HDFS replication. When"
              + " the history is larger, old files are deleted, first those of the users with the most statements.");

  public static final List<ConfigKey<?>> KEYS = List.of(DIRECTORY, RETENTION, MAX_SIZE);

  /**
   * Returns a user's daily share: how many bytes of the user's statements a coordinator stores per
   * day in regular history files. Further statements go into {@linkplain HistorySegment.Kind#EXCESS
   * excess segments}. Over the whole retention period, the daily shares of one user add up to a
   * sixteenth of the maximum size.
   */
  long dailyShareBytes() {
    return maxBytes / 16 / retention.toDays();
  }

  public static HistoryConfig from(SiteConfiguration configuration) {
    return new HistoryConfig(
        Duration.ofDays(configuration.get(RETENTION)), configuration.get(MAX_SIZE));
  }
}
