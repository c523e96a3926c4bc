package io.nyala.server.landing;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The progress of a landing, which copies the records of a Kafka topic into a table. The position
 * is committed atomically with the copied rows, as text of the form {@code
 * 1;topic;commits;0=12,1=7}.
 *
 * @param topic the topic's name and id. A topic that is deleted and created again has another id
 * @param commitCount the number of times that the position was committed. This count makes the
 *     stored text differ after every commit, even if the offsets return to earlier values
 * @param offsets the first offset that has not been copied, by partition
 */
record LandingPosition(String topic, long commitCount, Map<Integer, Long> offsets) {
  private static final String FORMAT_VERSION = "1";

  LandingPosition {
    offsets = Collections.unmodifiableMap(new TreeMap<>(offsets));
  }

  String encode() {
    return String.join(";", FORMAT_VERSION, topic, Long.toString(commitCount), offsetsText(","));
  }

  /** Returns the offsets as {@code partition=offset}, joined by a separator. */
  String offsetsText(String separator) {
    return offsets.entrySet().stream()
        .map(entry -> entry.getKey() + "=" + entry.getValue())
        .collect(Collectors.joining(separator));
  }

  static LandingPosition decode(String mark) {
    String[] fields = mark.split(";", -1);
    if (fields.length != 4 || !fields[0].equals(FORMAT_VERSION)) {
      throw unreadablePositionError();
    }
    try {
      Map<Integer, Long> offsets = new TreeMap<>();
      for (String entry : fields[3].split(",", -1)) {
        int equals = entry.indexOf('=');
        offsets.put(
            Integer.parseInt(entry.substring(0, equals)),
            Long.parseLong(entry.substring(equals + 1)));
      }
      return new LandingPosition(fields[1], Long.parseLong(fields[2]), offsets);
    } catch (NumberFormatException | IndexOutOfBoundsException e) {
      throw unreadablePositionError();
    }
  }

  private static NyalaException unreadablePositionError() {
    return new NyalaException(
        ErrorCode.CORRUPT_FILE,
        "Cannot read the position of a landing: the stored position is damaged, or a newer"
            + " version of Nyala has"
            + " stored it. Use that version, or run DROP LANDING");
  }
}
