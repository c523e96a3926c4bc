package io.nyala.storage.sequence;

/**
 * Reads numbers from a range of a byte array, in the encodings of Hadoop's {@code Writable}
 * classes. Every method throws {@link DamagedRecordException} instead of reading beyond the range.
 * Not thread-safe.
 */
public final class WritableCursor {
  private byte[] data = new byte[0];
  private int position;
  private int end;

  public void reset(byte[] bytes, int start, int newEnd) {
    data = bytes;
    position = start;
    end = newEnd;
  }

  public byte[] data() {
    return data;
  }

  public int position() {
    return position;
  }

  public int remaining() {
    return end - position;
  }

  /** Skips {@code count} bytes and returns the position of the first one. */
  public int skip(long count) {
    if (count < 0 || count > end - position) {
      throw new DamagedRecordException("a value extends beyond the end of the enclosing data");
    }
    int start = position;
    position += (int) count;
    return start;
  }

  /** Reads a signed big-endian number of 1 to 8 bytes. */
  public long readBigEndian(int count) {
    int start = skip(count);
    long value = data[start];
    for (int i = 1; i < count; i++) {
      value = value << 8 | data[start + i] & 0xff;
    }
    return value;
  }

  /**
   * Returns the size in bytes of a variable-length number, given its first byte. A first byte of
   * -112 or more is the value itself. A first byte from -113 to -120 is followed by 1 to 8 bytes of
   * a positive value. A first byte from -121 to -128 is followed by 1 to 8 bytes of a negative
   * value.
   */
  static int vLongSizeFromFirstByte(byte first) {
    return first >= -112 ? 1 : first < -120 ? -119 - first : -111 - first;
  }

  /** Reads a number of variable length, as Hadoop's {@code WritableUtils.readVLong} defines it. */
  public long readVLong() {
    byte first = data[skip(1)];
    if (first >= -112) {
      return first;
    }
    long value = 0;
    for (int i = skip(vLongSizeFromFirstByte(first) - 1); i < position; i++) {
      value = value << 8 | data[i] & 0xff;
    }
    return first < -120 ? ~value : value;
  }

  /** Reads a variable-length number that must not be negative, such as a length or a count. */
  public int readCount() {
    long count = readVLong();
    if (count < 0 || count > Integer.MAX_VALUE) {
      throw new DamagedRecordException("a length or count is out of range");
    }
    return (int) count;
  }
}
