package io.nyala.storage.orc.stream;

/**
 * Unpacks numbers that are stored without gaps, high bits first. Where several numbers end on a
 * byte border, they share one load.
 */
final class BitUnpacking {
  private BitUnpacking() {}

  /**
   * Unpacks {@code count} numbers into {@code target}, from index {@code from} on.
   *
   * @param data must have seven more bytes after the last number, as a {@link ByteWindow} has
   * @param width bits per number: 1 to 56, or 64
   */
  static void unpack(byte[] data, int start, int width, long[] target, int from, int count) {
    int done = 0;
    if (width <= 16 && width % 2 == 0) {
      done = count & ~3;
      unpackFours(data, start, width, target, from, from + done);
    } else if (width <= 32 && width % 4 == 0) {
      done = count & ~1;
      unpackPairs(data, start, width, target, from, from + done);
    }
    int bit = done * width;
    for (int i = from + done; i < from + count; i++) {
      target[i] = (wordAt(data, start + (bit >>> 3)) << (bit & 7)) >>> (Long.SIZE - width);
      bit += width;
    }
  }

  private static void unpackFours(
      byte[] data, int start, int width, long[] target, int from, int end) {
    long mask = (1L << width) - 1;
    int position = start;
    for (int i = from; i < end; i += 4) {
      long numbers = wordAt(data, position) >>> (Long.SIZE - 4 * width);
      position += width >>> 1;
      target[i + 3] = numbers & mask;
      numbers >>>= width;
      target[i + 2] = numbers & mask;
      numbers >>>= width;
      target[i + 1] = numbers & mask;
      target[i] = numbers >>> width;
    }
  }

  private static void unpackPairs(
      byte[] data, int start, int width, long[] target, int from, int end) {
    long mask = (1L << width) - 1;
    int position = start;
    for (int i = from; i < end; i += 2) {
      long numbers = wordAt(data, position) >>> (Long.SIZE - 2 * width);
      position += width >>> 2;
      target[i] = numbers >>> width;
      target[i + 1] = numbers & mask;
    }
  }

  private static long wordAt(byte[] data, int position) {
    return (long) ByteWindow.BIG_ENDIAN_LONGS.get(data, position);
  }
}
