package io.nyala.storage.parquet.encode;

import io.nyala.spi.vector.FlatVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.storage.format.ByteOutputBuffer;
import io.nyala.storage.format.PlainDictionary;
import org.apache.parquet.column.statistics.Statistics;
import org.apache.parquet.io.api.Binary;

/**
 * Encodes longs as INT32, INT64, or decimals of a fixed length.
 *
 * @param width bytes per value, at most 8
 * @param isFixedLength whether the type is FIXED_LEN_BYTE_ARRAY, whose values are big-endian
 */
record IntegerEncoding(int width, boolean isFixedLength) implements ValueEncoding {

  /** Returns the long whose lowest bytes are those of the value in the file. */
  private long inFileOrder(long value) {
    return isFixedLength ? Long.reverseBytes(value << (Long.SIZE - Byte.SIZE * width)) : value;
  }

  @Override
  public void writePlain(FlatVector values, int[] positions, int count, ByteOutputBuffer out) {
    long[] numbers = ((LongVector) values).values();
    byte[] bytes = out.reserve(count * width + Long.BYTES);
    int at = out.size();
    for (int i = 0; i < count; i++) {
      LITTLE_ENDIAN_LONGS.set(bytes, at + i * width, inFileOrder(numbers[positions[i]]));
    }
    out.advance(count * width);
  }

  @Override
  public long plainBytes(FlatVector values, int[] positions, int count) {
    return (long) count * width;
  }

  @Override
  public void updateStatistics(
      FlatVector values, int[] positions, int count, Statistics<?> statistics) {
    long[] numbers = ((LongVector) values).values();
    int unusedBits = Long.SIZE - Byte.SIZE * width;
    long min = Long.MAX_VALUE;
    long max = Long.MIN_VALUE;
    for (int i = 0; i < count; i++) {
      long stored = numbers[positions[i]] << unusedBits >> unusedBits;
      min = Math.min(min, stored);
      max = Math.max(max, stored);
    }
    update(statistics, min);
    update(statistics, max);
  }

  private void update(Statistics<?> statistics, long value) {
    if (isFixedLength) {
      byte[] bytes = new byte[Long.BYTES];
      LITTLE_ENDIAN_LONGS.set(bytes, 0, inFileOrder(value));
      statistics.updateStats(Binary.fromReusedByteArray(bytes, 0, width));
    } else if (width == Integer.BYTES) {
      statistics.updateStats((int) value);
    } else {
      statistics.updateStats(value);
    }
  }

  @Override
  public void findEntries(
      FlatVector values,
      int[] positions,
      int count,
      PlainDictionary dictionary,
      int[] ids,
      int at) {
    long[] numbers = ((LongVector) values).values();
    for (int i = 0; i < count; i++) {
      long number = numbers[positions[i]];
      ids[at + i] = dictionary.findOrAdd(number, inFileOrder(number), width);
    }
  }
}
