package io.nyala.server.thrift;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import org.apache.thrift.TConfiguration;
import org.apache.thrift.TException;
import org.apache.thrift.transport.TTransport;
import org.apache.thrift.transport.TTransportException;

/** A Thrift transport without a socket. It passes each whole request to {@link #exchange}. */
public abstract class InMemoryTransport extends TTransport {
  private final ByteArrayOutputStream request = new ByteArrayOutputStream();
  private ByteBuffer reply = ByteBuffer.allocate(0);

  /** Returns the reply to a request. */
  protected abstract ByteBuffer exchange(byte[] request) throws TException;

  @Override
  public void write(byte[] bytes, int offset, int length) {
    request.write(bytes, offset, length);
  }

  @Override
  public void flush() throws TTransportException {
    byte[] message = request.toByteArray();
    request.reset();
    try {
      reply = exchange(message);
    } catch (TException e) {
      throw new TTransportException(e);
    }
  }

  @Override
  public int read(byte[] bytes, int offset, int length) {
    int count = Math.min(length, reply.remaining());
    reply.get(bytes, offset, count);
    return count;
  }

  @Override
  public boolean isOpen() {
    return true;
  }

  @Override
  public void open() {}

  @Override
  public void close() {}

  @Override
  public TConfiguration getConfiguration() {
    return TConfiguration.DEFAULT;
  }

  @Override
  public void updateKnownMessageSize(long size) {}

  @Override
  public void checkReadBytesAvailable(long count) {}

  @Override
  public void resetMessageSizeAndConsumedBytes(long size) {}
}
