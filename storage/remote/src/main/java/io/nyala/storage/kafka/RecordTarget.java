package io.nyala.storage.kafka;

import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Receives the records that an INSERT produces. Used by one thread at a time. */
interface RecordTarget {
  /** The partition or timestamp to pass for a record if Kafka should choose that value. */
  int UNSPECIFIED = -1;

  void send(int partition, long timestamp, byte @Nullable [] key, byte[] value) throws IOException;

  /**
   * Waits until all records are stored, and returns the data that the coordinator needs for the
   * commit.
   */
  Map<String, String> finish() throws IOException;

  /** Discards unsent records. Never throws. */
  void close();
}
