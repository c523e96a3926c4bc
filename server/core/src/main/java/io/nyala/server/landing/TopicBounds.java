package io.nyala.server.landing;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The earliest and end offsets of a Kafka topic's partitions at one moment. Both maps are keyed and
 * sorted by partition number, and contain every partition.
 *
 * @param earliest the lowest offset that Kafka has not deleted yet
 * @param end the offset after the last record that can be read
 * @param leaderEpochs the epoch of the leader that reported the end; empty with old brokers
 */
record TopicBounds(
    String topicName,
    String topicId,
    Map<Integer, Long> earliest,
    Map<Integer, Long> end,
    Map<Integer, Integer> leaderEpochs) {
  /** The id that Kafka's client reports for the topics of brokers before version 2.8. */
  private static final String NO_ID = "AAAAAAAAAAAAAAAAAAAAAA";

  TopicBounds {
    leaderEpochs = Map.copyOf(leaderEpochs);
    earliest = Collections.unmodifiableMap(new TreeMap<>(earliest));
    end = Collections.unmodifiableMap(new TreeMap<>(end));
  }

  /**
   * Returns a text that identifies the topic. The text includes the topic's name, because old
   * brokers report no topic ids.
   */
  String topicNameAndId() {
    return topicName + "@" + topicId;
  }

  /**
   * Returns whether a result of {@link #topicNameAndId} means this topic. A topic gets its id when
   * its brokers are upgraded, so the name decides if one of the ids is missing.
   */
  boolean isTopic(String nameAndId) {
    return topicId.equals(NO_ID)
        ? nameAndId.startsWith(topicName + "@")
        : nameAndId.equals(topicNameAndId()) || nameAndId.equals(topicName + "@" + NO_ID);
  }
}
