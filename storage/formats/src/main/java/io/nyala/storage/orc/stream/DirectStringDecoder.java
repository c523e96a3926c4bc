package io.nyala.storage.orc.stream;

import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.Vector;
import io.nyala.storage.column.BatchLimits;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the strings or binary values of an ORC column without a dictionary. The values are stored
 * one after the other, with their lengths in another stream.
 */
final class DirectStringDecoder implements ValueDecoder {
  /**
   * Maximum initial size of the array for string bytes. The limit keeps a corrupt length from
   * exhausting the memory. The array grows as bytes are read.
   */
  static final int MAX_INITIAL_ALLOCATION_BYTES = 1 << 20;

  private final ByteWindow window;
  private final IntegerRunDecoder lengths;
  private final boolean trimsPadding;
  private long[] lengthBuffer = new long[0];

  /**
   * Creates a decoder.
   *
   * @param trimsPadding whether trailing spaces are padding to be removed
   */
  DirectStringDecoder(ByteWindow window, IntegerRunDecoder lengths, boolean trimsPadding) {
    this.window = window;
    this.lengths = lengths;
    this.trimsPadding = trimsPadding;
  }

  @Override
  public Vector read(int count, int nonNullCount, boolean @Nullable [] nulls) {
    long total = readLengthsAndReturnSum(nonNullCount);
    if (total > BatchLimits.MAX_STRING_BYTES) {
      // Either the batch is too large, or a length is damaged. Skipping the bytes tells the two
      // cases apart. With a damaged length, the stream ends early and skip reports a corrupt file.
      // Otherwise the check below reports the oversized batch.
      window.skip(total);
    }
    BatchLimits.checkStringBytes(total);
    byte[] data = readBytes(window, (int) total);
    int[] starts = new int[count];
    int[] sizes = new int[count];
    int start = 0;
    int value = 0;
    for (int row = 0; row < count; row++) {
      if (nulls == null || !nulls[row]) {
        int length = (int) lengthBuffer[value++];
        starts[row] = start;
        sizes[row] = trimsPadding ? trimmedLength(data, start, length) : length;
        start += length;
      }
    }
    return new BytesVector(count, nulls, data, starts, sizes);
  }

  private long readLengthsAndReturnSum(int nonNullCount) {
    if (lengthBuffer.length < nonNullCount) {
      lengthBuffer = new long[nonNullCount];
    }
    lengths.read(lengthBuffer, 0, nonNullCount);
    long total = 0;
    for (int i = 0; i < nonNullCount; i++) {
      if (lengthBuffer[i] < 0 || lengthBuffer[i] > Integer.MAX_VALUE) {
        throw new CorruptStreamException("a string has the invalid length " + lengthBuffer[i]);
      }
      total += lengthBuffer[i];
    }
    return total;
  }

  /**
   * Reads {@code total} bytes. A damaged file may declare a huge total, so memory is allocated only
   * as bytes are read.
   */
  static byte[] readBytes(ByteWindow window, int total) {
    byte[] data = new byte[Math.min(total, MAX_INITIAL_ALLOCATION_BYTES)];
    int read = 0;
    while (true) {
      window.readInto(data, read, data.length - read);
      read = data.length;
      if (read == total) {
        return data;
      }
      data = Arrays.copyOf(data, (int) Math.min(total, 2L * read));
    }
  }

  /** Returns the length without trailing spaces. */
  static int trimmedLength(byte[] data, int start, int length) {
    int end = length;
    while (end > 0 && data[start + end - 1] == ' ') {
      end--;
    }
    return end;
  }

  @Override
  public void skip(int nonNullCount) {
    window.skip(readLengthsAndReturnSum(nonNullCount));
  }

  @Override
  public void seek(RowIndexPositions positions) {
    window.seek(positions);
    lengths.seek(positions);
  }
}
