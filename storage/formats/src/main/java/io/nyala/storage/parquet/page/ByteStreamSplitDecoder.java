package io.nyala.storage.parquet.page;

/**
 * Decodes BYTE_STREAM_SPLIT: the first bytes of all values, then the second bytes of all values,
 * and so on.
 */
final class ByteStreamSplitDecoder extends PageValueDecoder {
  private final PageCursor in;
  private final int bytesPerValue;
  private final int valueCount;
  private int nextValueIndex;

  ByteStreamSplitDecoder(PageCursor in, int bytesPerValue) {
    this.in = in;
    this.bytesPerValue = bytesPerValue;
    if (bytesPerValue <= 0 || in.remainingBytes() % bytesPerValue != 0) {
      throw new CorruptPageException(
          "the values of a BYTE_STREAM_SPLIT page have a total size of "
              + in.remainingBytes()
              + " bytes, which is not a multiple of the value width of "
              + bytesPerValue
              + " bytes");
    }
    this.valueCount = in.remainingBytes() / bytesPerValue;
  }

  private void requireRemainingValues(int count) {
    if (count > valueCount - nextValueIndex) {
      throw new CorruptPageException("the page ends too early");
    }
  }

  @Override
  void readLongs(long[] target, int count) {
    requireRemainingValues(count);
    java.util.Arrays.fill(target, 0, count, 0);
    for (int stream = 0; stream < bytesPerValue; stream++) {
      int from = in.position + stream * valueCount + nextValueIndex;
      for (int i = 0; i < count; i++) {
        target[i] |= (in.data[from + i] & 0xffL) << (8 * stream);
      }
    }
    if (bytesPerValue == Integer.BYTES) {
      for (int i = 0; i < count; i++) {
        target[i] = (int) target[i];
      }
    }
    nextValueIndex += count;
  }

  @Override
  void readDoubles(double[] target, int count) {
    long[] bits = new long[count];
    readLongs(bits, count);
    for (int i = 0; i < count; i++) {
      target[i] =
          bytesPerValue == Float.BYTES
              ? Float.intBitsToFloat((int) bits[i])
              : Double.longBitsToDouble(bits[i]);
    }
  }

  @Override
  void readBytes(ByteValues target, int count) {
    requireRemainingValues(count);
    target.ensureCapacityFor((long) count * bytesPerValue);
    for (int i = 0; i < count; i++) {
      for (int stream = 0; stream < bytesPerValue; stream++) {
        target.data[target.usedBytes + stream] =
            in.data[in.position + stream * valueCount + nextValueIndex + i];
      }
      target.add(target.usedBytes, bytesPerValue);
      target.usedBytes += bytesPerValue;
    }
    nextValueIndex += count;
  }

  @Override
  void skip(int count) {
    requireRemainingValues(count);
    nextValueIndex += count;
  }
}
