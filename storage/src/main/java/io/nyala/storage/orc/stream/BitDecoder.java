package io.nyala.storage.orc.stream;

import java.util.Arrays;

/**
 * Decodes the bits of an ORC stream of run-length encoded bytes, starting with the highest bit of
 * each byte. Not thread-safe.
 */
final class BitDecoder {
  private final ByteRunDecoder byteDecoder;
  private byte[] decodedBytes = new byte[0];
  private int currentByte;
  private int bitsLeft; // number of unread bits in currentByte

  BitDecoder(ByteWindow window) {
    this.byteDecoder = new ByteRunDecoder(window);
  }

  /**
   * Reads {@code count} bits into a boolean array.
   *
   * @param flagForOne the boolean to store for a 1 bit; a 0 bit is stored as the opposite
   * @return number of bits that are 1
   */
  int read(boolean[] target, int from, int count, boolean flagForOne) {
    int at = from;
    int end = from + count;
    int ones = 0;
    while (bitsLeft > 0 && at < end) {
      boolean isOne = (currentByte >> --bitsLeft & 1) != 0;
      target[at++] = isOne == flagForOne;
      ones += isOne ? 1 : 0;
    }
    int wholeBytes = (end - at) >>> 3;
    if (wholeBytes > 0) {
      decodeNextBytes(wholeBytes);
      for (int i = 0; i < wholeBytes; i++) {
        int eightBits = decodedBytes[i];
        ones += Integer.bitCount(eightBits & 0xff);
        if (eightBits == -1) {
          Arrays.fill(target, at, at + 8, flagForOne);
        } else {
          for (int bit = 0; bit < 8; bit++) {
            target[at + bit] = (eightBits >> (7 - bit) & 1) != 0 == flagForOne;
          }
        }
        at += 8;
      }
    }
    if (at < end) {
      decodeNextBytes(1);
      currentByte = decodedBytes[0];
      bitsLeft = 8;
      while (at < end) {
        boolean isOne = (currentByte >> --bitsLeft & 1) != 0;
        target[at++] = isOne == flagForOne;
        ones += isOne ? 1 : 0;
      }
    }
    return ones;
  }

  private void decodeNextBytes(int count) {
    if (decodedBytes.length < count) {
      decodedBytes = new byte[count];
    }
    byteDecoder.read(decodedBytes, 0, count);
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
      decodeNextBytes(1);
      currentByte = decodedBytes[0];
      bitsLeft = 8 - consumed;
    }
  }
}
