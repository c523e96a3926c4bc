package io.nyala.jdbc.protocol;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.thrift.protocol.TProtocolException;

/**
 * Reads a column in the packed form that only Nyala's server sends. The server's class {@code
 * PackedColumnWriter} describes the form.
 */
@SuppressWarnings("StatementSwitchToExpressionSwitch") // the driver supports Java 11
final class PackedColumnReader {
  /** Thrift field id. It requests the packed format in FetchResults, and holds it in TColumn. */
  static final short FIELD_ID = 30_002;

  private static final int INTEGERS = 0;
  private static final int DECIMALS = 1;
  private static final int DATES = 2;
  private static final int TEXTS = 3;
  private static final int REPEATED_TEXTS = 4;

  private final ByteBuffer in;
  private int rowCount;

  PackedColumnReader(byte[] bytes) {
    this.in = ByteBuffer.wrap(bytes);
  }

  /** Returns the number of rows of the column that {@link #read} has returned. */
  int rowCount() {
    return rowCount;
  }

  ColumnData read() throws TProtocolException {
    try {
      int kind = in.get();
      int scale = in.get();
      rowCount = in.getInt();
      ColumnData column = readValues(kind, scale, readBytes(in.getInt()));
      require(!in.hasRemaining(), "it has bytes after its last value");
      return column;
    } catch (BufferUnderflowException e) {
      throw new TProtocolException(
          TProtocolException.INVALID_DATA, "a packed column of the reply ends too early", e);
    }
  }

  private ColumnData readValues(int kind, int scale, byte[] nulls) throws TProtocolException {
    switch (kind) {
      case INTEGERS:
        return new ColumnData.Longs(nulls, readNumbers(rowCount));
      case DECIMALS:
        require(scale >= 0 && scale <= ColumnData.Decimals.MAX_SCALE, "its scale is out of range");
        return new ColumnData.Decimals(nulls, readNumbers(rowCount), scale);
      case DATES:
        return new ColumnData.Dates(
            nulls, readInts(rowCount, Integer.MIN_VALUE, Integer.MAX_VALUE));
      case TEXTS:
        return readTexts(nulls, rowCount, false);
      default:
        require(kind == REPEATED_TEXTS, "its kind is unknown");
        return readTexts(nulls, in.getInt(), true);
    }
  }

  private ColumnData readTexts(byte[] nulls, int count, boolean areRepeated)
      throws TProtocolException {
    int[] ends = readInts(count, 0, Integer.MAX_VALUE);
    long end = 0;
    for (int i = 0; i < count; i++) {
      end += ends[i];
      ends[i] = (int) end;
    }
    byte[] bytes = readBytes(end);
    return new ColumnData.Texts(
        nulls, bytes, ends, areRepeated ? readInts(rowCount, 0, count - 1) : null);
  }

  private byte[] readBytes(long count) throws TProtocolException {
    requireRemaining(count);
    int start = in.position();
    in.position(start + (int) count);
    return Arrays.copyOfRange(in.array(), start, in.position());
  }

  private int[] readInts(int count, int min, int max) throws TProtocolException {
    long[] numbers = readNumbers(count);
    int[] ints = new int[count];
    for (int i = 0; i < count; i++) {
      require(numbers[i] >= min && numbers[i] <= max, "a number is out of range");
      ints[i] = (int) numbers[i];
    }
    return ints;
  }

  private long[] readNumbers(int count) throws TProtocolException {
    int width = in.get();
    long base = in.getLong();
    require(width >= 1 && width <= Long.BYTES, "the width of its numbers is out of range");
    requireRemaining((long) count * width);
    long[] numbers = new long[count];
    // Each read takes the eight bytes that end with a number. Those of the base precede the first.
    long mask = -1L >>> (Long.SIZE - Byte.SIZE * width);
    int at = in.position() - Long.BYTES;
    for (int i = 0; i < count; i++) {
      at += width;
      numbers[i] = base + (in.getLong(at) & mask);
    }
    in.position(at + Long.BYTES);
    return numbers;
  }

  private void requireRemaining(long bytes) throws TProtocolException {
    require(bytes >= 0 && bytes <= in.remaining(), "a length does not match its size");
  }

  private static void require(boolean condition, String problem) throws TProtocolException {
    if (!condition) {
      throw new TProtocolException(
          TProtocolException.INVALID_DATA, "a packed column of the reply is invalid: " + problem);
    }
  }
}
