package io.nyala.storage.kafka;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A range of offsets for each partition of a topic.
 *
 * @param topicId Kafka's id of the topic. It changes if the topic is deleted and created again
 * @param ranges the ranges by partition number
 * @param leaderEpochs the epoch of each partition's leader when it reported the end of the range.
 *     Old brokers report none
 */
public record TopicOffsets(
    String topicId, Map<Integer, Range> ranges, Map<Integer, Integer> leaderEpochs) {
  private static final String TOPIC_ID_KEY = "topic.id";
  private static final String PINNED_KEY = "pinned";
  private static final String RANGE_KEY_PREFIX = "partition.";

  /** The offsets from {@code start} to just before {@code end}. Some of them may have no record. */
  public record Range(long start, long end) {
    public boolean isEmpty() {
      return start >= end;
    }
  }

  public TopicOffsets {
    ranges = Collections.unmodifiableMap(new TreeMap<>(ranges));
    leaderEpochs = Map.copyOf(leaderEpochs);
  }

  public TopicOffsets(String topicId, Map<Integer, Range> ranges) {
    this(topicId, ranges, Map.of());
  }

  /**
   * Makes a query read exactly the committed records in these ranges. Partitions without a range
   * are not read. The query fails with RECORDS_REMOVED if the topic lacks any part of a range.
   *
   * @param queryState the map that all scans of the table in one query share; see {@code
   *     QuerySnapshot.remoteState}
   */
  public void pin(Map<String, String> queryState) {
    storeIn(queryState);
    queryState.put(PINNED_KEY, "true");
  }

  static boolean isPinned(Map<String, String> queryState) {
    return queryState.containsKey(PINNED_KEY);
  }

  void storeIn(Map<String, String> queryState) {
    queryState.clear();
    queryState.put(TOPIC_ID_KEY, topicId);
    ranges.forEach(
        (partition, range) ->
            queryState.put(RANGE_KEY_PREFIX + partition, range.start() + " " + range.end()));
  }

  static Optional<TopicOffsets> loadFrom(Map<String, String> queryState) {
    Map<Integer, Range> ranges = new HashMap<>();
    queryState.forEach(
        (key, value) -> {
          if (key.startsWith(RANGE_KEY_PREFIX)) {
            String[] bounds = value.split(" ", -1);
            ranges.put(
                Integer.parseInt(key.substring(RANGE_KEY_PREFIX.length())),
                new Range(Long.parseLong(bounds[0]), Long.parseLong(bounds[1])));
          }
        });
    return Optional.ofNullable(queryState.get(TOPIC_ID_KEY))
        .map(id -> new TopicOffsets(id, ranges));
  }
}
