package io.nyala.storage.format;

import io.nyala.spi.vector.Vector;
import java.util.List;

/**
 * Converts serialized messages (also called records) to columns. Each message holds one row. Only
 * one thread at a time may use a decoder.
 */
public interface RecordDecoder {
  /**
   * Decodes the messages. Returns one vector for each of the decoder's columns, with one row for
   * each message.
   *
   * @throws MalformedRecordException for the first message that is not a valid row
   */
  Vector[] decode(List<byte[]> messages);

  /**
   * Thrown for a record that cannot be decoded. The error text never quotes the record, because a
   * row filter or mask may hide its values from the user.
   */
  final class MalformedRecordException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int index;

    public MalformedRecordException(int index, String problem) {
      super(problem, null, false, false);
      this.index = index;
    }

    /** Returns the position of the message in the list. */
    public int index() {
      return index;
    }
  }
}
