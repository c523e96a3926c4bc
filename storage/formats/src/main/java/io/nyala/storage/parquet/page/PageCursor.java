package io.nyala.storage.parquet.page;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * A cursor over the bytes of a Parquet page. The page ends at the index {@code limit}. The array
 * has {@link #PADDING_BYTES} extra bytes after that index, so that decoders can load whole 8-byte
 * words near the end. Decoders must ignore these extra bytes. Not thread-safe.
 */
final class PageCursor {
  /** Number of padding bytes that an array must have after the last byte of a page. */
  static final int PADDING_BYTES = 16;

  static final VarHandle LITTLE_ENDIAN_LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  static final VarHandle LITTLE_ENDIAN_INTS =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

  private static final int MAX_VARINT_BYTES = 10;

  // Decoders access these fields directly in their inner loops.
  final byte[] data;
  final int limit;
  int position;

  PageCursor(byte[] data, int position, int limit) {
    if (position < 0 || position > limit || limit > data.length - PADDING_BYTES) {
      throw new IllegalArgumentException(
          "The page's byte range from "
              + position
              + " to "
              + limit
              + ", plus padding, does not fit into an array of "
              + data.length
              + " bytes");
    }
    this.data = data;
    this.position = position;
    this.limit = limit;
  }

  int remainingBytes() {
    return limit - position;
  }

  /** Checks that {@code count} bytes are left. */
  void requireAvailable(long count) {
    if (count < 0 || count > limit - position) {
      throw new CorruptPageException("the page ends too early");
    }
  }

  /** Returns a cursor over the next {@code count} bytes and moves this cursor past them. */
  PageCursor slice(int count) {
    requireAvailable(count);
    PageCursor slice = new PageCursor(data, position, position + count);
    position += count;
    return slice;
  }

  int readLittleEndianInt() {
    requireAvailable(Integer.BYTES);
    int value = (int) LITTLE_ENDIAN_INTS.get(data, position);
    position += Integer.BYTES;
    return value;
  }

  /** Reads an unsigned LEB128 number. */
  long readVarint() {
    long value = 0;
    for (int i = 0; i < MAX_VARINT_BYTES; i++) {
      requireAvailable(1);
      byte b = data[position++];
      value |= (long) (b & 0x7f) << (7 * i);
      if (b >= 0) {
        return value;
      }
    }
    throw new CorruptPageException(
        "a variable-length integer has more than " + MAX_VARINT_BYTES + " bytes");
  }

  /** Reads an unsigned LEB128 number that must not exceed {@code max}. */
  int readVarint(int max, String description) {
    long value = readVarint();
    if (value < 0 || value > max) {
      throw new CorruptPageException(
          "invalid value for " + description + ": " + Long.toUnsignedString(value));
    }
    return (int) value;
  }

  /** Reads a signed number in zigzag encoding. */
  long readZigzag() {
    long value = readVarint();
    return (value >>> 1) ^ -(value & 1);
  }
}
