package io.nyala.storage.kafka;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.source.ScanSpec;
import io.nyala.storage.kafka.TopicOffsets.Range;
import io.nyala.storage.remote.RemotePart;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;

/**
 * Asks the brokers for the offsets of one topic, and divides scans into parts, each of which is a
 * range of offsets for one reader. Used by one thread.
 */
final class TopicScanPlanner implements AutoCloseable {
  /** A partition with more offsets than this is read in several parts. */
  private static final long OFFSETS_PER_PART = 1_000_000;

  private static final int MAX_PARTS_PER_PARTITION = 32;
  private static final int ASSUMED_RECORD_BYTES = 200;

  private final KafkaTable table;
  private final Admin admin;

  TopicScanPlanner(KafkaTable table, KafkaClients clients) {
    this.table = table;
    this.admin = clients.createAdminClient(table);
  }

  /**
   * Returns the current range of offsets of each partition. With READ_COMMITTED, each range ends
   * before the first open transaction of its partition.
   */
  TopicOffsets currentOffsets(IsolationLevel isolation) {
    TopicDescription topic =
        await(admin.describeTopics(List.of(table.topic())).allTopicNames()).get(table.topic());
    Map<Integer, OffsetSpec> earliest = new HashMap<>();
    Map<Integer, OffsetSpec> latest = new HashMap<>();
    topic
        .partitions()
        .forEach(
            partition -> {
              earliest.put(partition.partition(), OffsetSpec.earliest());
              latest.put(partition.partition(), OffsetSpec.latest());
            });
    Map<Integer, Long> starts = listOffsets(earliest, isolation);
    Map<Integer, Range> ranges = new HashMap<>();
    Map<Integer, Integer> epochs = new HashMap<>();
    requestOffsets(latest, isolation)
        .forEach(
            (partition, end) -> {
              ranges.put(partition, new Range(starts.get(partition), end.offset()));
              end.leaderEpoch().ifPresent(epoch -> epochs.put(partition, epoch));
            });
    return new TopicOffsets(topic.topicId().toString(), ranges, epochs);
  }

  /**
   * Returns the offset of each partition's first record at or after a time. See {@link
   * KafkaHandler#offsetsAt}.
   */
  Map<Integer, Long> offsetsAt(Set<Integer> partitions, Instant time) {
    // A time before 1970 becomes 0, because Kafka reads -1 as "latest" and -2 as "earliest".
    OffsetSpec first = OffsetSpec.forTimestamp(Math.max(0, time.toEpochMilli()));
    Map<Integer, OffsetSpec> specs = new HashMap<>();
    partitions.forEach(partition -> specs.put(partition, first));
    Map<Integer, Long> offsets = listOffsets(specs, IsolationLevel.READ_COMMITTED);
    offsets.values().removeIf(offset -> offset < 0);
    return offsets;
  }

  List<RemotePart> plan(ScanSpec scan, Map<String, String> queryState) {
    boolean isPinned = TopicOffsets.isPinned(queryState);
    Object requested =
        TableClientSettings.allowedSettings(table, TableClientSettings.CONSUMER_PREFIX)
            .get("isolation.level");
    IsolationLevel isolation =
        !isPinned && "read_uncommitted".equals(requested)
            ? IsolationLevel.READ_UNCOMMITTED
            : IsolationLevel.READ_COMMITTED;
    TopicOffsets offsets =
        TopicOffsets.loadFrom(queryState).orElseGet(() -> currentOffsets(isolation));
    if (isPinned) {
      requireOffsetsStillExist(offsets);
    } else {
      offsets.storeIn(queryState);
    }
    List<RemotePart> parts = new ArrayList<>();
    narrowRangesByScanConditions(offsets, scan, isolation)
        .forEach(
            (partition, range) -> {
              long size =
                  Math.max(
                      OFFSETS_PER_PART,
                      (range.end() - range.start()) / MAX_PARTS_PER_PARTITION + 1);
              for (long start = range.start(); start < range.end(); start += size) {
                OffsetSlice slice =
                    new OffsetSlice(
                        partition,
                        start,
                        Math.min(range.end(), start + size),
                        isPinned,
                        isolation.toString());
                parts.add(
                    new RemotePart(
                        "topic "
                            + table.topic()
                            + ", partition "
                            + partition
                            + ", from offset "
                            + start,
                        (slice.end() - start) * ASSUMED_RECORD_BYTES,
                        slice.toPartDetails()));
              }
            });
    return parts;
  }

  private void requireOffsetsStillExist(TopicOffsets pinned) {
    TopicOffsets current = currentOffsets(IsolationLevel.READ_UNCOMMITTED);
    if (!current.topicId().equals(pinned.topicId())) {
      throw new NyalaException(
          ErrorCode.RECORDS_REMOVED,
          "The Kafka topic "
              + table.topic()
              + " was deleted and created again, so its earlier offsets are meaningless."
              + " Start again from its earliest offsets");
    }
    pinned
        .ranges()
        .forEach(
            (partition, wanted) -> {
              Range available = current.ranges().getOrDefault(partition, new Range(0, 0));
              if (!wanted.isEmpty() && wanted.start() < available.start()) {
                throw PartitionReader.recordsRemovedError(table, partition, wanted.start());
              }
            });
  }

  private Map<Integer, Range> narrowRangesByScanConditions(
      TopicOffsets offsets, ScanSpec scan, IsolationLevel isolation) {
    Map<Integer, Range> ranges = new TreeMap<>();
    Map<Integer, OffsetSpec> times = new HashMap<>();
    offsets
        .ranges()
        .forEach(
            (partition, all) -> {
              OffsetPruning.Bounds bounds = OffsetPruning.boundsOf(scan, partition);
              Range range =
                  new Range(
                      Math.max(all.start(), bounds.firstOffset()),
                      Math.min(all.end() - 1, bounds.lastOffset()) + 1);
              if (!range.isEmpty()) {
                ranges.put(partition, range);
                // Never send a negative time: Kafka reads -1 as "latest" and -2 as "earliest".
                if (bounds.minTimestamp() > 0) {
                  times.put(partition, OffsetSpec.forTimestamp(bounds.minTimestamp()));
                }
              }
            });
    listOffsets(times, isolation)
        .forEach(
            (partition, first) -> {
              Range range = ranges.get(partition);
              // The offset is -1 if all records are older.
              ranges.put(
                  partition,
                  new Range(first < 0 ? range.end() : Math.max(range.start(), first), range.end()));
            });
    return ranges;
  }

  private Map<Integer, Long> listOffsets(Map<Integer, OffsetSpec> specs, IsolationLevel isolation) {
    Map<Integer, Long> offsets = new HashMap<>();
    requestOffsets(specs, isolation)
        .forEach((partition, answer) -> offsets.put(partition, answer.offset()));
    return offsets;
  }

  private Map<Integer, ListOffsetsResultInfo> requestOffsets(
      Map<Integer, OffsetSpec> specs, IsolationLevel isolation) {
    Map<TopicPartition, OffsetSpec> request = new HashMap<>();
    specs.forEach(
        (partition, spec) -> request.put(new TopicPartition(table.topic(), partition), spec));
    Map<Integer, ListOffsetsResultInfo> offsets = new HashMap<>();
    if (!request.isEmpty()) {
      await(admin.listOffsets(request, new ListOffsetsOptions(isolation)).all())
          .forEach((partition, answer) -> offsets.put(partition.partition(), answer));
    }
    return offsets;
  }

  private <T> T await(KafkaFuture<T> answer) {
    try {
      return answer.get();
    } catch (ExecutionException | InterruptedException | KafkaException e) {
      throw table.toUserError("read", e);
    }
  }

  @Override
  public void close() {
    admin.close(Duration.ZERO);
  }
}
