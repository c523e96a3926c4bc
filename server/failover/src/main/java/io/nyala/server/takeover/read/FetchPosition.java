package io.nyala.server.takeover.read;

import io.nyala.server.result.RowPosition;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.nio.ByteBuffer;
import java.util.Base64;

/**
 * A client's position in a query result. The server sends the position with each page, and the
 * client returns it with the next fetch. The position needs no signature: it grants no access, and
 * a client that changes it only damages its own result.
 *
 * <p>If the coordinator is lost, another coordinator uses this position to continue at the next
 * row.
 *
 * @param schemaDigest the digest of the columns that the client knows; 0 if it knows none
 * @param fileId identifies the {@link ResultFile} with the hashes of the received rows; 0 if there
 *     is none
 * @param isEnd whether the client has received the last row
 */
public record FetchPosition(RowPosition rows, long schemaDigest, long fileId, boolean isEnd) {
  /** The position of a client that has received nothing. */
  public static final FetchPosition START = new FetchPosition(RowPosition.START, 0, 0, false);

  private static final byte FORMAT_VERSION = 1;

  /** The length of an encoded position, before Base64 is applied. */
  private static final int ENCODED_BYTES = 2 + 5 * Long.BYTES;

  /**
   * Returns the position as text that needs no quotes in a cookie. {@link #START} is encoded as the
   * empty string.
   */
  public String encode() {
    if (equals(START)) {
      return "";
    }
    ByteBuffer bytes =
        ByteBuffer.allocate(ENCODED_BYTES)
            .put(FORMAT_VERSION)
            .put((byte) (isEnd ? 1 : 0))
            .putLong(rows.rows())
            .putLong(rows.sequenceChecksum())
            .putLong(rows.multisetChecksum())
            .putLong(schemaDigest)
            .putLong(fileId);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array());
  }

  /**
   * Reads the text that {@link #encode} has returned.
   *
   * @throws NyalaException PROTOCOL_ERROR for any other text
   */
  public static FetchPosition decode(String text) {
    if (text.isEmpty()) {
      return START;
    }
    try {
      ByteBuffer bytes = ByteBuffer.wrap(Base64.getUrlDecoder().decode(text));
      if (bytes.remaining() != ENCODED_BYTES || bytes.get() != FORMAT_VERSION) {
        throw new IllegalArgumentException(
            "The encoded position has an unexpected length or format version");
      }
      boolean isEnd = bytes.get() == 1;
      RowPosition rows = new RowPosition(bytes.getLong(), bytes.getLong(), bytes.getLong());
      return new FetchPosition(rows, bytes.getLong(), bytes.getLong(), isEnd);
    } catch (IllegalArgumentException e) {
      throw new NyalaException(
          ErrorCode.PROTOCOL_ERROR,
          "The client has sent a fetch position that this server cannot read. Run the query"
              + " again.",
          e);
    }
  }
}
