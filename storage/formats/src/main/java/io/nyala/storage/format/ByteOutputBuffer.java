package io.nyala.storage.format;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.io.OutputStream;
import java.util.Arrays;

/** Collects bytes for a file in a growing array. Numbers are big-endian. Not thread-safe. */
public final class ByteOutputBuffer extends OutputStream {
  private static final int MAX_BYTES = 1 << 30;

  private byte[] bytes = new byte[64];
  private int size;

  /** Returns the array that holds the bytes. A later write may replace it. */
  public byte[] array() {
    return bytes;
  }

  public int size() {
    return size;
  }

  /** Removes all bytes and keeps the array. */
  public void reset() {
    size = 0;
  }

  /** Removes all bytes and frees the array. */
  public void release() {
    bytes = new byte[64];
    size = 0;
  }

  /**
   * Ensures capacity for {@code additionalBytes} further bytes and returns the array. The caller
   * stores the bytes in the array from index {@link #size()} on, and then calls {@link #advance}.
   */
  public byte[] reserve(int additionalBytes) {
    if (additionalBytes > bytes.length - size) {
      if (additionalBytes > MAX_BYTES - size) {
        throw new NyalaException(
            ErrorCode.BATCH_TOO_LARGE,
            "Cannot write the file: one row or block would have more than " + MAX_BYTES + " bytes");
      }
      long doubled = Math.min(MAX_BYTES, 2L * bytes.length);
      bytes = Arrays.copyOf(bytes, (int) Math.max(doubled, size + additionalBytes));
    }
    return bytes;
  }

  /**
   * Increases the size by {@code count} bytes that the caller has stored in the array returned by
   * {@link #reserve}.
   */
  public void advance(int count) {
    size += count;
  }

  @Override
  public void write(int value) {
    reserve(1)[size++] = (byte) value;
  }

  @Override
  public void write(byte[] source, int start, int length) {
    System.arraycopy(source, start, reserve(length), size, length);
    size += length;
  }

  public void write(ByteOutputBuffer source) {
    write(source.bytes, 0, source.size);
  }

  /** Writes the lowest {@code count} bytes of a number. */
  public void writeBigEndian(long value, int count) {
    for (int i = count - 1; i >= 0; i--) {
      write((int) (value >> (8 * i)));
    }
  }

  /** Overwrites four bytes that were written before. */
  public void setInt(int position, int value) {
    for (int i = 0; i < Integer.BYTES; i++) {
      bytes[position + i] = (byte) (value >> (24 - 8 * i));
    }
  }

  /**
   * Writes a number in the variable-length encoding of Hadoop's {@code WritableUtils.writeVLong}.
   */
  public void writeVLong(long value) {
    if (value >= -112 && value <= 127) {
      write((int) value);
      return;
    }
    long magnitude = value < 0 ? ~value : value;
    int count = (Long.SIZE - Long.numberOfLeadingZeros(magnitude) + 7) / 8;
    write((value < 0 ? -120 : -112) - count);
    writeBigEndian(magnitude, count);
  }

  /** Returns the smallest number of bytes that can hold a 128-bit number in two's complement. */
  public static int twosComplementLength(long high, long low) {
    long sign = high >> 63;
    int bits =
        high == sign
            ? Long.SIZE - Long.numberOfLeadingZeros(low ^ sign)
            : 2 * Long.SIZE - Long.numberOfLeadingZeros(high ^ sign);
    return bits / 8 + 1;
  }

  /** Writes the lowest {@code count} bytes of a 128-bit number. */
  public void writeBigEndian(long high, long low, int count) {
    writeBigEndian(high, count - Long.BYTES);
    writeBigEndian(low, Math.min(count, Long.BYTES));
  }
}
