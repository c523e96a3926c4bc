package io.nyala.storage.remote;

import java.util.Map;

/**
 * A part of a remote (Kafka or JDBC) table. Each part becomes one split and is read by one reader.
 *
 * @param name identifies the part in messages. The name also determines which executor reads the
 *     part
 * @param estimatedBytes the approximate size of the part, which is used to balance the parts among
 *     executors
 * @param details settings that tell the reader which rows to read, such as a range of Kafka offsets
 */
public record RemotePart(String name, long estimatedBytes, Map<String, String> details) {
  public RemotePart {
    details = Map.copyOf(details);
  }
}
