package io.nyala.transport.wire;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;

/**
 * Splits the byte stream of a connection into SASL frames. Checks a frame's announced length
 * against the limit as soon as the length is read, and allocates the frame only when all its bytes
 * have arrived. A client therefore cannot exhaust memory just by announcing a huge length. Used on
 * the connection's event loop only.
 */
public final class SaslFrameDecoder extends ByteToMessageDecoder {
  private static final int STATUS_BYTES = 1;
  private static final int LENGTH_BYTES = 4;

  private int maxFrameBytes;
  private boolean negotiating = true;
  private boolean skipsOversizedMessages;
  private long bytesToSkip;

  public SaslFrameDecoder(int maxHandshakeFrameBytes) {
    this.maxFrameBytes = maxHandshakeFrameBytes;
  }

  /** Ends the negotiation: from here on, frames have no status byte. Called on the event loop. */
  public void onAuthenticated(int maxMessageBytes) {
    negotiating = false;
    maxFrameBytes = maxMessageBytes;
  }

  /**
   * Reports a message over the limit as {@link SaslFrame.Oversized} instead of an error. A client
   * reads no explanation until it has sent its whole message. Call after {@link #onAuthenticated}.
   */
  public void skipOversizedMessages() {
    skipsOversizedMessages = true;
  }

  /** Returns the number of received bytes that do not form a whole frame yet. */
  public int incompleteFrameBytes() {
    return actualReadableBytes();
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out)
      throws MalformedFrameException {
    if (bytesToSkip > 0) {
      int count = (int) Math.min(bytesToSkip, in.readableBytes());
      in.skipBytes(count);
      bytesToSkip -= count;
      if (bytesToSkip == 0) {
        out.add(new SaslFrame.Oversized());
      }
      return;
    }
    int statusBytes = negotiating ? STATUS_BYTES : 0;
    SaslFrame.Status status =
        negotiating
            ? SaslFrame.Status.of(in.getUnsignedByte(in.readerIndex()))
            : SaslFrame.Status.OK;
    if (in.readableBytes() < statusBytes + LENGTH_BYTES) {
      return;
    }
    int length = in.getInt(in.readerIndex() + statusBytes);
    if (length > maxFrameBytes && skipsOversizedMessages) {
      in.skipBytes(LENGTH_BYTES);
      bytesToSkip = length;
      return;
    }
    if (length < 0 || length > maxFrameBytes) {
      throw new MalformedFrameException(
          "a frame of "
              + Integer.toUnsignedLong(length)
              + " bytes exceeds the limit of "
              + maxFrameBytes
              + " bytes");
    }
    if (in.readableBytes() < statusBytes + LENGTH_BYTES + length) {
      return;
    }
    in.skipBytes(statusBytes + LENGTH_BYTES);
    byte[] payload = new byte[length];
    in.readBytes(payload);
    out.add(
        negotiating ? new SaslFrame.Negotiation(status, payload) : new SaslFrame.Message(payload));
  }
}
