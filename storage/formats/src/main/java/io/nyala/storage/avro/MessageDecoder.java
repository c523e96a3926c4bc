package io.nyala.storage.avro;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.avro.io.Decoder;
import org.apache.avro.util.Utf8;
import org.jspecify.annotations.Nullable;

/**
 * Decodes Avro's binary encoding from one message. Nothing guarantees that a message matches its
 * schema, so the input can be arbitrary bytes. Unlike the library's decoder, this class checks each
 * length and each number of elements against the size of the message before it allocates or loops.
 */
final class MessageDecoder extends Decoder {
  /**
   * A message may have at most one array or map element per byte, plus this many. The allowance is
   * needed because elements such as NULL take no bytes.
   */
  private static final int EXTRA_ELEMENT_ALLOWANCE = 10_000;

  private byte[] data = new byte[0];
  private int position;
  private long remainingElementBudget;

  void reset(byte[] message, int start) {
    data = message;
    position = start;
    remainingElementBudget = (long) message.length + EXTRA_ELEMENT_ALLOWANCE;
  }

  /** Advances by a number of bytes, and returns the previous position. */
  private int advanceBy(long length) throws IOException {
    if (length < 0 || length > data.length - position) {
      throw new EOFException();
    }
    position += (int) length;
    return position - (int) length;
  }

  @Override
  public void readNull() {}

  @Override
  public boolean readBoolean() throws IOException {
    return data[advanceBy(1)] == 1;
  }

  @Override
  public int readInt() throws IOException {
    long value = readLong();
    if (value != (int) value) {
      throw new IOException("an int has more than 32 bits");
    }
    return (int) value;
  }

  @Override
  public long readLong() throws IOException {
    long zigZag = 0;
    for (int shift = 0; shift < Long.SIZE; shift += 7) {
      byte next = data[advanceBy(1)];
      zigZag |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return (zigZag >>> 1) ^ -(zigZag & 1);
      }
    }
    throw new IOException("a long has more than 64 bits");
  }

  private long readLittleEndian(int length) throws IOException {
    int start = advanceBy(length);
    long bits = 0;
    for (int i = length - 1; i >= 0; i--) {
      bits = bits << 8 | (data[start + i] & 0xff);
    }
    return bits;
  }

  @Override
  public float readFloat() throws IOException {
    return Float.intBitsToFloat((int) readLittleEndian(Float.BYTES));
  }

  @Override
  public double readDouble() throws IOException {
    return Double.longBitsToDouble(readLittleEndian(Double.BYTES));
  }

  @Override
  public Utf8 readString(@Nullable Utf8 reused) throws IOException {
    int start = advanceBy(readLong());
    Utf8 text = (reused == null ? new Utf8() : reused).setByteLength(position - start);
    System.arraycopy(data, start, text.getBytes(), 0, position - start);
    return text;
  }

  @Override
  public String readString() throws IOException {
    return readString(null).toString();
  }

  @Override
  public void skipString() throws IOException {
    advanceBy(readLong());
  }

  /**
   * Reads a bytes value into a new buffer. The buffer must not share the message's array, because
   * the caller may pass the buffer to another decoder, which overwrites it.
   */
  @Override
  public ByteBuffer readBytes(@Nullable ByteBuffer reused) throws IOException {
    int start = advanceBy(readLong());
    return ByteBuffer.wrap(Arrays.copyOfRange(data, start, position));
  }

  @Override
  public void skipBytes() throws IOException {
    advanceBy(readLong());
  }

  @Override
  public void readFixed(byte[] target, int start, int length) throws IOException {
    System.arraycopy(data, advanceBy(length), target, start, length);
  }

  @Override
  public void skipFixed(int length) throws IOException {
    advanceBy(length);
  }

  @Override
  public int readEnum() throws IOException {
    return readInt();
  }

  @Override
  public int readIndex() throws IOException {
    return readInt();
  }

  /** Reads the number of elements in the next block of an array or a map. */
  private long readBlockElementCount() throws IOException {
    long count = readLong();
    if (count < 0) {
      readLong(); // A negative count is followed by the size of the block.
      count = -count;
    }
    if (count < 0 || count > remainingElementBudget) {
      throw new EOFException();
    }
    remainingElementBudget -= count;
    return count;
  }

  @Override
  public long readArrayStart() throws IOException {
    return readBlockElementCount();
  }

  @Override
  public long arrayNext() throws IOException {
    return readBlockElementCount();
  }

  @Override
  public long skipArray() throws IOException {
    return readBlockElementCount();
  }

  @Override
  public long readMapStart() throws IOException {
    return readBlockElementCount();
  }

  @Override
  public long mapNext() throws IOException {
    return readBlockElementCount();
  }

  @Override
  public long skipMap() throws IOException {
    return readBlockElementCount();
  }
}
