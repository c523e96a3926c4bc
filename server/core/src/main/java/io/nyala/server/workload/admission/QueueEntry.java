package io.nyala.server.workload.admission;

import java.util.Optional;

/**
 * A running or waiting query in the queue that all coordinators share.
 *
 * @param id the entry's id, which is unique in the cluster
 * @param memoryBytes the memory that is set aside for the query on each executor; 0 if its pool has
 *     no memory limit
 */
record QueueEntry(String id, String pool, long memoryBytes) {
  private static final String FORMAT_VERSION = "1";
  private static final String SEPARATOR = "~";

  String encode() {
    return String.join(SEPARATOR, FORMAT_VERSION, id, pool, Long.toString(memoryBytes));
  }

  /** Decodes an entry; empty if the text has another format. */
  static Optional<QueueEntry> decode(String text) {
    String[] parts = text.split(SEPARATOR, -1);
    if (parts.length != 4 || !parts[0].equals(FORMAT_VERSION)) {
      return Optional.empty();
    }
    try {
      return Optional.of(new QueueEntry(parts[1], parts[2], Long.parseLong(parts[3])));
    } catch (NumberFormatException e) {
      return Optional.empty();
    }
  }
}
