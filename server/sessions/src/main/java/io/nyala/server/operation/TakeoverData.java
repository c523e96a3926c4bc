package io.nyala.server.operation;

import java.util.Arrays;

/**
 * Carries the data that another coordinator needs to take over (continue) an operation. The data
 * travels encrypted at the end of the operation handle's secret, so the client can neither read nor
 * change the data. {@link #NONE} represents a handle without such data.
 */
@SuppressWarnings("ArrayRecordComponent") // equals() is never called on this record
public record TakeoverData(Kind kind, byte[] payload) {
  public static final int MAX_PAYLOAD_BYTES = 64 << 10;

  /** The value for a handle that carries no takeover data. */
  public static final TakeoverData NONE = new TakeoverData(Kind.UNKNOWN, new byte[0]);

  /**
   * The kind of operation. A READ has no side effects and may run again. A CHANGE has effects that
   * must not happen twice. UNKNOWN means that there is no usable takeover data.
   */
  public enum Kind {
    UNKNOWN('U'),
    READ('R'),
    CHANGE('C');

    private final byte code;

    Kind(char code) {
      this.code = (byte) code;
    }
  }

  public TakeoverData {
    if (payload.length > MAX_PAYLOAD_BYTES) {
      throw new IllegalArgumentException(
          "A handle cannot carry " + payload.length + " bytes; the limit is " + MAX_PAYLOAD_BYTES);
    }
  }

  byte[] encode() {
    byte[] bytes = new byte[1 + payload.length];
    bytes[0] = kind.code;
    System.arraycopy(payload, 0, bytes, 1, payload.length);
    return bytes;
  }

  /**
   * Decodes takeover data. Returns {@link #NONE} for an unknown kind, which a later version of
   * Nyala may have written.
   */
  static TakeoverData decode(byte[] bytes) {
    for (Kind kind : Kind.values()) {
      if (bytes.length > 0 && bytes[0] == kind.code) {
        return new TakeoverData(kind, Arrays.copyOfRange(bytes, 1, bytes.length));
      }
    }
    return NONE;
  }
}
