package io.nyala.storage.kafka;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/** Sends records to a table's topic, and reports the first failure. */
final class TopicProducer implements RecordTarget {
  private final KafkaTable table;
  private final KafkaProducer<byte[], byte[]> producer;
  private final AtomicReference<@Nullable Exception> firstFailure = new AtomicReference<>();
  private final Callback sendCallback =
      (metadata, failure) -> firstFailure.compareAndSet(null, failure);
  private int partitionCount;

  /** Takes ownership of the producer. */
  TopicProducer(KafkaTable table, KafkaProducer<byte[], byte[]> producer) {
    this.table = table;
    this.producer = producer;
  }

  @Override
  public void send(int partition, long timestamp, byte @Nullable [] key, byte[] value) {
    requireNoFailure();
    try {
      if (partitionCount == 0) {
        partitionCount = producer.partitionsFor(table.topic()).size();
      }
      if (partition >= partitionCount) {
        throw new NyalaException(
            ErrorCode.CONSTRAINT_VIOLATED,
            "Cannot write to table "
                + table.definition().name()
                + ": __partition must be less than "
                + partitionCount
                + ", the number of partitions of the topic. Use NULL to let Kafka choose the"
                + " partition");
      }
      var unused =
          producer.send(
              new ProducerRecord<>(
                  table.topic(),
                  partition == UNSPECIFIED ? null : partition,
                  timestamp == UNSPECIFIED ? null : timestamp,
                  key,
                  value),
              sendCallback);
    } catch (KafkaException e) {
      throw table.toUserError("write to", e);
    }
  }

  @Override
  public Map<String, String> finish() {
    try {
      producer.flush();
    } catch (KafkaException e) {
      throw table.toUserError("write to", e);
    }
    requireNoFailure();
    return Map.of();
  }

  private void requireNoFailure() {
    Exception failure = firstFailure.get();
    if (failure != null) {
      throw table.toUserError("write to", failure);
    }
  }

  @Override
  public void close() {
    try {
      producer.close(Duration.ZERO);
    } catch (KafkaException e) {
      // Closing was interrupted while it waited for the producer's thread. That is harmless,
      // because the thread stops by itself.
    }
  }
}
