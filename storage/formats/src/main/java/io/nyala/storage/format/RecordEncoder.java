package io.nyala.storage.format;

import java.io.IOException;

/**
 * Serializes each row as one message, such as a Kafka record. Only one thread at a time may use an
 * encoder.
 */
@FunctionalInterface
public interface RecordEncoder {
  /** Returns the message for one row. */
  byte[] encode(ColumnView[] columns, int row) throws IOException;
}
