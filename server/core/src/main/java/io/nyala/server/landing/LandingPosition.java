package io.nyala.server.landing;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The progress of a landing, which copies the records of a Kafka topic into a table. The position
 * is committed atomically with the copied rows, as text of the form {@code
 * 2;topic;commits;0=12,1=7;0=3,1=0}. Version 1 lacks the last field, the leader epochs.
 *
 * @param topic the topic's name and id. A topic that is deleted and created again has another id
 * @param commitCount the number of times that the position was committed. This count makes the
 *     stored text differ after every commit, even if the offsets return to earlier values
 * @param offsets the first offset that has not been copied, by partition
 * @param leaderEpochs the epoch of a leader that had all copied records, by partition; may lack
 *     partitions
 */
record LandingPosition(
    String topic,
    long commitCount,
    Map<Integer, Long> offsets,
    Map<Integer, Integer> leaderEpochs) {
  private static final String FORMAT_VERSION = "2";
  private static final String VERSION_WITHOUT_EPOCHS = "1";

  LandingPosition {
    offsets = Collections.unmodifiableMap(new TreeMap<>(offsets));
    leaderEpochs = Collections.unmodifiableMap(new TreeMap<>(leaderEpochs));
  }

  String encode() {
    return String.join(
        ";",
        FORMAT_VERSION,
        topic,
        Long.toString(commitCount),
        offsetsText(","),
        format(leaderEpochs, ","));
  }

  /** Returns the offsets as {@code partition=offset}, joined by a separator. */
  String offsetsText(String separator) {
    return format(offsets, separator);
  }

  private static String format(Map<Integer, ?> byPartition, String separator) {
    return byPartition.entrySet().stream()
        .map(entry -> entry.getKey() + "=" + entry.getValue())
        .collect(Collectors.joining(separator));
  }

  static LandingPosition decode(String mark) {
    String[] fields = mark.split(";", -1);
    boolean hasEpochs = fields.length == 5 && fields[0].equals(FORMAT_VERSION);
    if (!hasEpochs && !(fields.length == 4 && fields[0].equals(VERSION_WITHOUT_EPOCHS))) {
      throw unreadablePositionError();
    }
    try {
      return new LandingPosition(
          fields[1],
          Long.parseLong(fields[2]),
          parse(fields[3], Long::valueOf),
          hasEpochs && !fields[4].isEmpty() ? parse(fields[4], Integer::valueOf) : Map.of());
    } catch (NumberFormatException | IndexOutOfBoundsException e) {
      throw unreadablePositionError();
    }
  }

  private static <T> Map<Integer, T> parse(String text, Function<String, T> valueParser) {
    Map<Integer, T> byPartition = new TreeMap<>();
    for (String entry : text.split(",", -1)) {
      int equals = entry.indexOf('=');
      byPartition.put(
          Integer.parseInt(entry.substring(0, equals)),
          valueParser.apply(entry.substring(equals + 1)));
    }
    return byPartition;
  }

  private static NyalaException unreadablePositionError() {
    return new NyalaException(
        ErrorCode.CORRUPT_FILE,
        "Cannot read the position of a landing: the stored position is damaged, or a newer"
            + " version of Nyala has"
            + " stored it. Use that version, or run DROP LANDING");
  }
}
