package io.nyala.storage.parquet.page;

/**
 * Decodes integers in the Parquet encoding DELTA_BINARY_PACKED. The encoding stores deltas: the
 * difference between each value and the previous value. Within a block, the smallest delta is
 * subtracted from every delta. The results are bit-packed in miniblocks, each with its own bit
 * width.
 */
final class DeltaIntegerDecoder extends PageValueDecoder {
  private static final int MAX_BLOCK_SIZE = 1 << 16;

  private final PageCursor in;
  private final boolean isInt32;
  private final int[] miniblockBitWidths;
  private final long[] deltas;
  private final int valueCount;

  private int remainingValues;
  private boolean hasReadFirstValue;
  private long previousValue;
  private long minDelta;
  private int nextMiniblockIndex;
  private int nextDeltaIndex;

  /**
   * Creates a decoder.
   *
   * @param isInt32 whether the values are INT32. Adding a delta then wraps around at 32 bits
   */
  DeltaIntegerDecoder(PageCursor in, boolean isInt32) {
    this.in = in;
    this.isInt32 = isInt32;
    int blockSize = in.readVarint(MAX_BLOCK_SIZE, "the size of a DELTA_BINARY_PACKED block");
    int miniblockCount = in.readVarint(MAX_BLOCK_SIZE, "the number of miniblocks in a block");
    if (blockSize == 0
        || miniblockCount == 0
        || blockSize % miniblockCount != 0
        || blockSize / miniblockCount % 8 != 0) {
      throw new CorruptPageException(
          "a DELTA_BINARY_PACKED block of "
              + blockSize
              + " values cannot be divided into "
              + miniblockCount
              + " miniblocks");
    }
    this.valueCount = in.readVarint(Integer.MAX_VALUE, "the number of values");
    this.previousValue = in.readZigzag();
    this.remainingValues = valueCount;
    this.miniblockBitWidths = new int[miniblockCount];
    this.deltas = new long[blockSize / miniblockCount];
    this.nextMiniblockIndex = miniblockCount;
    this.nextDeltaIndex = deltas.length;
  }

  /** Returns the number of values in the page. */
  int valueCount() {
    return valueCount;
  }

  @Override
  void readLongs(long[] target, int count) {
    if (count > remainingValues) {
      throw new CorruptPageException("the page ends too early");
    }
    remainingValues -= count;
    int at = 0;
    if (!hasReadFirstValue && count > 0) {
      hasReadFirstValue = true;
      target[at++] = previousValue;
    }
    while (at < count) {
      if (nextDeltaIndex == deltas.length) {
        readMiniblock();
      }
      int stepCount = Math.min(count - at, deltas.length - nextDeltaIndex);
      long value = previousValue;
      for (int i = 0; i < stepCount; i++) {
        value += minDelta + deltas[nextDeltaIndex + i];
        value = isInt32 ? (int) value : value;
        target[at + i] = value;
      }
      previousValue = value;
      nextDeltaIndex += stepCount;
      at += stepCount;
    }
  }

  private void readMiniblock() {
    if (nextMiniblockIndex == miniblockBitWidths.length) {
      minDelta = in.readZigzag();
      in.requireAvailable(miniblockBitWidths.length);
      for (int i = 0; i < miniblockBitWidths.length; i++) {
        miniblockBitWidths[i] = in.data[in.position++] & 0xff;
      }
      nextMiniblockIndex = 0;
    }
    int width = miniblockBitWidths[nextMiniblockIndex++];
    if (width > Long.SIZE) {
      throw new CorruptPageException(
          "a DELTA_BINARY_PACKED miniblock has an invalid width of " + width + " bits");
    }
    int bytes = deltas.length / 8 * width;
    in.requireAvailable(bytes);
    unpack(width);
    in.position += bytes;
    nextDeltaIndex = 0;
  }

  private void unpack(int width) {
    byte[] data = in.data;
    int from = in.position;
    long mask = width == Long.SIZE ? -1 : (1L << width) - 1;
    long bit = 0;
    for (int i = 0; i < deltas.length; i++) {
      int at = from + (int) (bit >>> 3);
      int shift = (int) bit & 7;
      long word = (long) PageCursor.LITTLE_ENDIAN_LONGS.get(data, at) >>> shift;
      if (shift + width > Long.SIZE) {
        word |= (long) data[at + 8] << (Long.SIZE - shift);
      }
      deltas[i] = word & mask;
      bit += width;
    }
  }

  @Override
  void skip(int count) {
    long[] skipped = new long[Math.min(count, 1024)];
    for (int rest = count; rest > 0; rest -= skipped.length) {
      readLongs(skipped, Math.min(rest, skipped.length));
    }
  }
}
