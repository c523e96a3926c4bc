package io.nyala.jdbc.protocol;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.apache.thrift.TConfiguration;
import org.apache.thrift.transport.TTransport;
import org.apache.thrift.transport.TTransportException;

/**
 * Buffers both directions of a connection, so that reading single values is cheap and several calls
 * can be sent together. Thrift is not given direct access to the read buffer. With such access,
 * Thrift would return binary values that point into the buffer, and the next read would overwrite
 * those values. Not thread-safe.
 */
@SuppressWarnings("StatementSwitchToExpressionSwitch") // the driver supports Java 11
final class BufferedTransport extends TTransport {
  private static final int READ_BUFFER_BYTES = 64 << 10;

  private static final VarHandle SHORT_VIEW =
      MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.BIG_ENDIAN);
  private static final VarHandle INT_VIEW =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
  private static final VarHandle LONG_VIEW =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private final TTransport delegate;

  /** Temporary space for a number whose bytes are only partly in the read buffer. */
  private final byte[] numberScratchBytes = new byte[8];

  private byte[] writeBuffer = new byte[1024];
  private int writeLength;
  private boolean areFlushesDeferred;
  private final byte[] readBuffer = new byte[READ_BUFFER_BYTES];
  private int readPosition;
  private int readLimit;

  BufferedTransport(TTransport delegate) {
    this.delegate = delegate;
  }

  /**
   * Makes {@link #flush} do nothing until {@link #stopDeferringAndFlush} is called, so that several
   * calls are sent in one write.
   */
  void deferFlushes() {
    areFlushesDeferred = true;
  }

  void stopDeferringAndFlush() throws TTransportException {
    areFlushesDeferred = false;
    flush();
  }

  @Override
  public void write(byte[] source, int offset, int length) {
    if (writeBuffer.length - writeLength < length) {
      writeBuffer =
          Arrays.copyOf(writeBuffer, Math.max(2 * writeBuffer.length, writeLength + length));
    }
    System.arraycopy(source, offset, writeBuffer, writeLength, length);
    writeLength += length;
  }

  @Override
  public void flush() throws TTransportException {
    if (!areFlushesDeferred) {
      int length = writeLength;
      writeLength = 0;
      delegate.write(writeBuffer, 0, length);
      delegate.flush();
    }
  }

  @Override
  public int read(byte[] target, int offset, int length) throws TTransportException {
    if (readPosition == readLimit) {
      if (length >= readBuffer.length) {
        return delegate.read(target, offset, length);
      }
      readPosition = 0;
      readLimit = 0;
      readLimit = Math.max(0, delegate.read(readBuffer, 0, readBuffer.length));
    }
    int count = Math.min(length, readLimit - readPosition);
    System.arraycopy(readBuffer, readPosition, target, offset, count);
    readPosition += count;
    return count;
  }

  int readInt() throws TTransportException {
    return (int) readNumber(4);
  }

  /**
   * Reads a signed big-endian integer.
   *
   * @param width number of bytes: 1, 2, 4 or 8
   */
  long readNumber(int width) throws TTransportException {
    if (readLimit - readPosition < width) {
      readAll(numberScratchBytes, 0, width);
      return decodeNumber(numberScratchBytes, 0, width);
    }
    int position = readPosition;
    readPosition += width;
    return decodeNumber(readBuffer, position, width);
  }

  private static long decodeNumber(byte[] bytes, int position, int width) {
    switch (width) {
      case 1:
        return bytes[position];
      case 2:
        return (short) SHORT_VIEW.get(bytes, position);
      case 4:
        return (int) INT_VIEW.get(bytes, position);
      default:
        return (long) LONG_VIEW.get(bytes, position);
    }
  }

  byte[] readBytes(int length) throws TTransportException {
    if (length < 0) {
      throw new TTransportException(
          TTransportException.CORRUPTED_DATA,
          "the reply contains a byte array with the negative length " + length);
    }
    checkReadBytesAvailable(length);
    byte[] bytes = new byte[length];
    readAll(bytes, 0, length);
    return bytes;
  }

  @Override
  public boolean isOpen() {
    return delegate.isOpen();
  }

  @Override
  public void open() throws TTransportException {
    delegate.open();
  }

  @Override
  public void close() {
    delegate.close();
  }

  @Override
  public TConfiguration getConfiguration() {
    return delegate.getConfiguration();
  }

  @Override
  public void updateKnownMessageSize(long size) throws TTransportException {
    delegate.updateKnownMessageSize(size);
  }

  @Override
  public void checkReadBytesAvailable(long count) throws TTransportException {
    delegate.checkReadBytesAvailable(count);
  }

  @Override
  public void resetMessageSizeAndConsumedBytes(long size) throws TTransportException {
    delegate.resetMessageSizeAndConsumedBytes(size);
  }
}
