package io.nyala.transport.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/**
 * One length-prefixed unit of data on a SASL connection, as {@link SaslFrameDecoder} decodes it.
 */
@SuppressWarnings(
    "ArrayRecordComponent") // Arrays break equals(), but nothing calls equals() on these records.
public sealed interface SaslFrame {
  byte[] payload();

  /** A frame of the SASL negotiation. */
  record Negotiation(Status status, byte[] payload) implements SaslFrame {
    /** Encodes the frame for sending. */
    public ByteBuf encode() {
      return Unpooled.buffer(5 + payload.length)
          .writeByte(status.code())
          .writeInt(payload.length)
          .writeBytes(payload);
    }
  }

  /** A message that arrived after the negotiation. */
  record Message(byte[] payload) implements SaslFrame {}

  /** Stands for a message that exceeded the limit, and whose bytes were all skipped. */
  record Oversized() implements SaslFrame {
    @Override
    public byte[] payload() {
      return new byte[0];
    }
  }

  /** The status byte of a negotiation frame. */
  enum Status {
    /** The first frame of the client. */
    START(1),
    /** Carries a token; the negotiation continues. */
    OK(2),
    /** The sender understood the previous frame but refuses it. */
    BAD(3),
    /** The negotiation failed; the payload is the error message. */
    ERROR(4),
    /** The sender has finished its side of the authentication. */
    COMPLETE(5);

    /** First byte of a TLS handshake. */
    private static final int TLS_HANDSHAKE_RECORD_TYPE = 22;

    private final int code;

    Status(int code) {
      this.code = code;
    }

    public int code() {
      return code;
    }

    static Status of(int code) throws MalformedFrameException {
      for (Status status : values()) {
        if (status.code == code) {
          return status;
        }
      }
      if (code == TLS_HANDSHAKE_RECORD_TYPE) {
        throw new MalformedFrameException(
            "the other side uses TLS, but TLS is not enabled for this port. Check"
                + " nyala.tls.listeners");
      }
      throw new MalformedFrameException(
          "a received SASL frame has the invalid status byte " + code);
    }
  }
}
