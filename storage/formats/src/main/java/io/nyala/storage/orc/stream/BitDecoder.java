package io.nyala.storage.orc.stream;

/**
 * Decodes the bits of an ORC stream of run-length encoded bytes, starting with the highest bit of
 * each byte. Not thread-safe.
 */
final class BitDecoder {
  private final ByteRunDecoder byteDecoder;
  private byte[] decodedBytes = new byte[0];
  private byte currentByte;
  private int bitsLeft; // number of unread bits in currentByte

  BitDecoder(ByteWindow window) {
    this.byteDecoder = new ByteRunDecoder(window);
  }

  /**
   * Reads bits. The first one is the highest bit of the first word. Unused bits of the last word
   * are 0.
   */
  long[] readWords(int count) {
    long[] words = new long[(int) ((count + 63L) >>> 6)];
    int newBytes = (int) ((Math.max(0, count - bitsLeft) + 7L) >>> 3);
    if (decodedBytes.length <= Long.BYTES * words.length) {
      decodedBytes = new byte[Long.BYTES * words.length + 1];
    }
    byte[] bytes = decodedBytes;
    bytes[0] = currentByte;
    byteDecoder.read(bytes, 1, newBytes);
    for (int i = 0; i < words.length; i++) {
      int at = Long.BYTES * i;
      words[i] =
          (long) ByteWindow.BIG_ENDIAN_LONGS.get(bytes, at) << (Byte.SIZE - bitsLeft)
              | (bytes[at + Long.BYTES] & 0xffL) >>> bitsLeft;
    }
    if (count % Long.SIZE != 0) {
      words[words.length - 1] &= ~(-1L >>> (count % Long.SIZE));
    }
    currentByte = bytes[newBytes];
    bitsLeft = (bitsLeft - count) & 7;
    return words;
  }

  static int countOnes(long[] words) {
    int ones = 0;
    for (long word : words) {
      ones += Long.bitCount(word);
    }
    return ones;
  }

  /** Returns one flag for each of the first {@code count} bits, which is true for a 0. */
  static boolean[] flagZeros(long[] words, int count) {
    boolean[] flags = new boolean[count];
    for (int i = 0; i < words.length; i++) {
      for (long zeros = ~words[i]; zeros != 0; zeros &= zeros - 1) {
        int bit = Long.SIZE * i + 63 - Long.numberOfTrailingZeros(zeros);
        if (bit < count) {
          flags[bit] = true;
        }
      }
    }
    return flags;
  }

  /** Moves to the start of the row group that a row index entry describes. */
  void seek(RowIndexPositions positions) {
    byteDecoder.seek(positions);
    int consumed = Math.toIntExact(positions.next());
    bitsLeft = 0;
    if (consumed > 8) {
      throw new CorruptStreamException("a row index entry has a bit offset greater than 8");
    }
    if (consumed > 0) {
      long[] unused = readWords(consumed);
    }
  }
}
