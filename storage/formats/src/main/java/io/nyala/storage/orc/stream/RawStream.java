package io.nyala.storage.orc.stream;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The undecoded bytes of one ORC stream. The object need not hold the whole stream: it can hold
 * only the parts that contain selected row groups. Parts are added in ascending order of their
 * offsets. The object does not change after decoding has begun.
 */
public final class RawStream {
  private final List<Part> parts = new ArrayList<>();
  private final long length;

  /**
   * Creates a stream without parts.
   *
   * @param length length of the whole stream
   */
  public RawStream(long length) {
    this.length = length;
  }

  /** A contiguous range of the stream that begins at {@code offset}. */
  record Part(long offset, ByteBuffer bytes) {
    boolean contains(long position) {
      return position >= offset && position < offset + bytes.remaining();
    }
  }

  /**
   * Adds a part.
   *
   * @param bytes a heap buffer; the part consists of the bytes from its position to its limit
   */
  public void addPart(long offset, ByteBuffer bytes) {
    parts.add(new Part(offset, bytes));
  }

  long length() {
    return length;
  }

  /**
   * Returns the part that contains {@code position}, or else the first part that begins after that
   * position; null if there is no such part.
   */
  @org.jspecify.annotations.Nullable
  Part partAtOrAfter(long position) {
    for (Part part : parts) {
      if (part.contains(position) || part.offset() > position) {
        return part;
      }
    }
    return null;
  }
}
