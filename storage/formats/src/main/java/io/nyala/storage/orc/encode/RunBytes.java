package io.nyala.storage.orc.encode;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import org.apache.orc.impl.OutStream;

/**
 * A buffer for the encoded form of a limited number of integers. Bits and bytes are in big-endian
 * order.
 */
final class RunBytes {
  private static final VarHandle BIG_ENDIAN_LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  /** The longest varint has ten bytes, and so has a run of a single 64-bit value. */
  private static final int MAX_BYTES_PER_VALUE = 10;

  private final byte[] bytes;
  private int size;

  RunBytes(int maxValues) {
    // Each store writes eight bytes, even if fewer of them count.
    bytes = new byte[MAX_BYTES_PER_VALUE * maxValues + Long.BYTES];
  }

  /** Maps numbers near zero to small unsigned numbers. */
  static long zigzag(long value) {
    return (value << 1) ^ (value >> 63);
  }

  /** Appends the lowest 1 to 8 bytes of a number. */
  void putBytes(long value, int count) {
    BIG_ENDIAN_LONGS.set(bytes, size, value << (Long.SIZE - Byte.SIZE * count));
    size += count;
  }

  /** Appends an unsigned number with seven bits per byte, the lowest bits first. */
  void putVarint(long value) {
    int at = size;
    long rest = value;
    for (; rest >>> 7 != 0; rest >>>= 7) {
      bytes[at++] = (byte) (rest | 0x80);
    }
    bytes[at] = (byte) rest;
    size = at + 1;
  }

  /**
   * Appends unsigned numbers of 1, 2 or 4 bits, or of whole bytes. Pads the last byte with zeros.
   */
  void putPacked(long[] numbers, int from, int end, int bitWidth) {
    if (bitWidth >= Byte.SIZE) {
      int at = size;
      for (int i = from; i < end; i++, at += bitWidth / Byte.SIZE) {
        BIG_ENDIAN_LONGS.set(bytes, at, numbers[i] << (Long.SIZE - bitWidth));
      }
      size = at;
      return;
    }
    int perWord = Long.SIZE / bitWidth;
    for (int first = from; first < end; first += perWord) {
      int count = Math.min(perWord, end - first);
      long word = 0;
      for (int i = 0; i < count; i++) {
        word = word << bitWidth | numbers[first + i];
      }
      BIG_ENDIAN_LONGS.set(bytes, size, word << (Long.SIZE - count * bitWidth));
      size += (count * bitWidth + 7) / Byte.SIZE;
    }
  }

  /** Writes the collected bytes to a stream, and forgets them. */
  void moveTo(OutStream stream) throws IOException {
    stream.write(bytes, 0, size);
    size = 0;
  }
}
