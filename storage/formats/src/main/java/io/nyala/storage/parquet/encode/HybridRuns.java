package io.nyala.storage.parquet.encode;

import io.nyala.storage.format.ByteOutputBuffer;

/** Writes small numbers in Parquet's mix of repeated runs and bit-packed groups of eight. */
final class HybridRuns {
  private static final int GROUP = 8;

  /** The longest bit-packed run that the Parquet library writes. Its header takes one byte. */
  private static final int MAX_PACKED_VALUES = 63 * GROUP;

  /** Shorter repeats save little, and slow readers down. */
  private static final int MIN_REPEATS = 4 * GROUP;

  private HybridRuns() {}

  /** Writes the first {@code count} values, which must fit into {@code bitWidth} bits. */
  static void write(int[] values, int count, int bitWidth, ByteOutputBuffer out) {
    int packedFrom = 0;
    int at = 0;
    while (at < count) {
      int repeats =
          count - at < MIN_REPEATS || values[at] != values[at + MIN_REPEATS - 1]
              ? 0
              : countRepeats(values, at, count);
      if (repeats >= MIN_REPEATS) {
        writePacked(values, packedFrom, at, bitWidth, out);
        writeRepeated(values[at], repeats, bitWidth, out);
        at += repeats;
        packedFrom = at;
      } else {
        at += GROUP;
      }
    }
    writePacked(values, packedFrom, count, bitWidth, out);
  }

  private static int countRepeats(int[] values, int from, int end) {
    int at = from + 1;
    while (at < end && values[at] == values[from]) {
      at++;
    }
    return at - from;
  }

  static void writeRepeated(int value, int count, int bitWidth, ByteOutputBuffer out) {
    int header = count << 1;
    for (; header >= 0x80; header >>>= 7) {
      out.write(header | 0x80);
    }
    out.write(header);
    for (int bit = 0; bit < bitWidth; bit += Byte.SIZE) {
      out.write(value >>> bit);
    }
  }

  /** Bit-packs values in groups of eight. Zero padding is allowed only at the end of a page. */
  private static void writePacked(
      int[] values, int from, int end, int bitWidth, ByteOutputBuffer out) {
    for (int start = from; start < end; start += MAX_PACKED_VALUES) {
      int groups = (Math.min(MAX_PACKED_VALUES, end - start) + GROUP - 1) / GROUP;
      out.write(groups << 1 | 1);
      byte[] bytes = out.reserve(groups * bitWidth + Long.BYTES);
      int at = out.size();
      long pending = 0;
      int pendingBits = 0;
      for (int i = start; i < start + groups * GROUP; i++) {
        pending |= (long) (i < end ? values[i] : 0) << pendingBits;
        pendingBits += bitWidth;
        ValueEncoding.LITTLE_ENDIAN_LONGS.set(bytes, at, pending);
        at += pendingBits >>> 3;
        pending >>>= pendingBits & ~7;
        pendingBits &= 7;
      }
      out.advance(groups * bitWidth);
    }
  }
}
