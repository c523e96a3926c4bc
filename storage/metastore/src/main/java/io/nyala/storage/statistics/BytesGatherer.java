package io.nyala.storage.statistics;

import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.FlatVector;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Gathers statistics of string and BINARY columns. String lengths are measured in characters, and
 * BINARY lengths in bytes. Distinct values are not counted for BINARY.
 */
final class BytesGatherer extends ColumnGatherer {
  /** Reads eight bytes of a byte array as one little-endian long. */
  private static final VarHandle LONG_VIEW =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private static final long MURMUR_SEED = 104_729;
  private static final long HIGH_BIT_OF_EACH_BYTE = 0x8080808080808080L;

  /** A string of at most this many bytes fits into one long, together with its length. */
  private static final int MAX_PACKED_BYTES = 7;

  private final boolean isText;
  private long totalLength;
  private int maxLength;

  BytesGatherer(boolean isText) {
    super(0);
    this.isText = isText;
  }

  @Override
  void gather(FlatVector vector, int[] positions, int count) {
    BytesVector bytes = (BytesVector) vector;
    if (bytes.size() <= count / 2) {
      // The vector is a dictionary, so each value that occurs is examined once.
      int[] occurrences = new int[bytes.size()];
      for (int i = 0; i < count; i++) {
        occurrences[positions[i]]++;
      }
      for (int position = 0; position < occurrences.length; position++) {
        if (occurrences[position] > 0) {
          totalLength += (long) occurrences[position] * addValue(bytes, position);
        }
      }
      return;
    }
    int length = 0;
    for (int i = 0; i < count; i++) {
      if (i == 0 || positions[i] != positions[i - 1]) {
        length = addValue(bytes, positions[i]);
      }
      totalLength += length;
    }
  }

  /** Adds a value to the distinct values and to the maximum length. Returns its length. */
  private int addValue(BytesVector bytes, int position) {
    byte[] data = bytes.data();
    int start = bytes.starts()[position];
    int size = bytes.lengths()[position];
    int length = size;
    if (isText) {
      if (size > MAX_PACKED_BYTES || addToRecentValuesIfAbsent(packIntoLong(data, start, size))) {
        distinctSketch.addHash(hash(data, start, size));
      }
      length -= countContinuationBytes(data, start, size);
    }
    maxLength = Math.max(maxLength, length);
    return length;
  }

  /** Computes the same hash as Hive's {@code Murmur3.hash64}, but reads eight bytes at a time. */
  static long hash(byte[] data, int start, int size) {
    long hash = MURMUR_SEED;
    int end = start + size;
    int at = start;
    for (; at + Long.BYTES <= end; at += Long.BYTES) {
      hash = Long.rotateLeft(hash ^ mixBlock((long) LONG_VIEW.get(data, at)), 27) * 5 + 0x52dce729;
    }
    if (at < end) {
      long rest = 0;
      for (int i = end - 1; i >= at; i--) {
        rest = (rest << 8) | (data[i] & 0xff);
      }
      hash ^= mixBlock(rest);
    }
    hash ^= size;
    hash = (hash ^ (hash >>> 33)) * 0xff51afd7ed558ccdL;
    hash = (hash ^ (hash >>> 33)) * 0xc4ceb9fe1a85ec53L;
    return hash ^ (hash >>> 33);
  }

  private static long mixBlock(long bytes) {
    return Long.rotateLeft(bytes * 0x87c37b91114253d5L, 31) * 0x4cf5ad432745937fL;
  }

  /**
   * Combines at most {@link #MAX_PACKED_BYTES} bytes and the byte count into one long. Different
   * values give different results.
   */
  private static long packIntoLong(byte[] data, int start, int size) {
    long packed = size + 1L;
    for (int i = start; i < start + size; i++) {
      packed = (packed << 8) | (data[i] & 0xff);
    }
    return packed;
  }

  /**
   * Returns the number of UTF-8 continuation bytes, which are the bytes that do not start a
   * character. Processes eight bytes at a time.
   */
  private static int countContinuationBytes(byte[] data, int start, int size) {
    int continuations = 0;
    int at = start;
    for (; at + Long.BYTES <= start + size; at += Long.BYTES) {
      long word = (long) LONG_VIEW.get(data, at);
      if ((word & HIGH_BIT_OF_EACH_BYTE) != 0) {
        continuations += Long.bitCount(word & ~(word << 1) & HIGH_BIT_OF_EACH_BYTE);
      }
    }
    for (int i = at; i < start + size; i++) {
      continuations += data[i] < -64 ? 1 : 0; // 0x80 to 0xbf as signed bytes
    }
    return continuations;
  }

  @Override
  ColumnSummary summary(long rows) {
    long distinct = isText ? distinctSketch.estimate() : -1;
    double average = rows == 0 ? 0 : (double) totalLength / rows;
    return ColumnSummary.ofBytes(
        rows, rows - nonNullCount(), distinct, isText ? distinctSketch : null, average, maxLength);
  }
}
