package io.nyala.server.ingest.rows;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nyala.spi.security.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Locale;
import org.eclipse.jetty.http.HttpStatus;
import org.jspecify.annotations.Nullable;

/**
 * Reads the body of an HTTP request that posts a batch of rows. Decompresses the body, decodes it
 * strictly, drops a byte order mark, computes a digest, and enforces the limits on size and time.
 * Every problem becomes a {@link BatchRefusal}. Used by one thread.
 */
public final class BatchBody extends Reader {
  /**
   * The maximum length of a row. It also bounds the memory of a request, because only one row is in
   * memory at a time.
   */
  static final int MAX_ROW_CHARACTERS = 4 << 20;

  private static final int BUFFER_BYTES = 32 << 10;

  private final InputStream rawBody;
  private final BodyCompression compression;
  private final BodyCharset charset;
  private final long maxBytes;
  private final long deadlineNanos;
  private final MessageDigest digest = Sha256.newDigest();
  private final CharsetDecoder decoder;
  private final ByteBuffer bytes = ByteBuffer.allocate(BUFFER_BYTES).flip();
  private final CharBuffer characters = CharBuffer.allocate(BUFFER_BYTES).flip();
  private @Nullable InputStream decompressedBody;
  private long decompressedByteCount;
  private long rowCharacters;
  private long lineEndCount;
  private char previous;
  private boolean isAtStart = true;
  private boolean isAtEnd;

  /**
   * Creates the reader without reading from the request.
   *
   * @param rawBody the raw body; this reader never closes it
   * @param maxBytes limits the body both before and after decompression
   */
  public BatchBody(
      InputStream rawBody,
      BodyCompression compression,
      BatchFormat format,
      long maxBytes,
      Duration timeout) {
    this.rawBody = rawBody;
    this.compression = compression;
    this.charset = new BodyCharset(format.charset());
    this.decoder = format.charset().newDecoder();
    this.maxBytes = maxBytes;
    this.deadlineNanos = System.nanoTime() + timeout.toNanos();
    digest.update(format.canonicalText().getBytes(UTF_8));
  }

  /** Returns the error for a body that is larger than {@code maxBytes}. */
  public static BatchRefusal tooLargeError(long maxBytes) {
    return new BatchRefusal(
        HttpStatus.PAYLOAD_TOO_LARGE_413,
        "The batch has more than "
            + maxBytes
            + " bytes (nyala.ingest.max.bytes). Send smaller batches");
  }

  /**
   * Marks the start of a new row, by resetting the count that is checked against {@link
   * #MAX_ROW_CHARACTERS}.
   */
  void beginRow() {
    rowCharacters = 0;
  }

  @Override
  public int read(char[] target, int offset, int length) {
    while (!characters.hasRemaining()) {
      if (isAtEnd) {
        return -1;
      }
      decodeMore();
    }
    int count = Math.min(length, characters.remaining());
    characters.get(target, offset, count);
    for (int i = offset; i < offset + count; i++) {
      lineEndCount += target[i] == '\r' || (target[i] == '\n' && previous != '\r') ? 1 : 0;
      previous = target[i];
    }
    rowCharacters += count;
    if (rowCharacters > MAX_ROW_CHARACTERS) {
      throw BatchRefusal.invalid(
          "the row has more than " + MAX_ROW_CHARACTERS + " characters, or a quote is not closed");
    }
    return count;
  }

  /**
   * Decodes the next bytes. Reports invalid bytes only after the caller has read all characters
   * before them, so that the error has the right line number.
   */
  private void decodeMore() {
    characters.clear();
    boolean isInvalid = decoder.decode(bytes, characters, false).isError();
    characters.flip();
    if (characters.hasRemaining()) {
      if (isAtStart && characters.get(0) == '\uFEFF') {
        characters.position(1);
      }
      isAtStart = false;
      return;
    }
    if (!isInvalid) {
      bytes.compact();
      int count = readDecompressedBytes(bytes.array(), bytes.position(), bytes.remaining());
      bytes.position(bytes.position() + Math.max(0, count)).flip();
      isAtEnd = count < 0;
    }
    if (isInvalid || (isAtEnd && bytes.hasRemaining())) {
      throw charset.invalidBytesError().atLine(lineEndCount + 1);
    }
    if (isAtEnd) {
      charset.requireDeclaredCharset();
    }
  }

  private int readDecompressedBytes(byte[] target, int offset, int length) {
    int count;
    try {
      if (decompressedBody == null) {
        decompressedBody = compression.decompress(new LimitedRawBodyStream());
      }
      count = decompressedBody.read(target, offset, length);
    } catch (IOException e) {
      throw new BatchRefusal(
          HttpStatus.BAD_REQUEST_400,
          "The body is incomplete or is not valid "
              + compression.name().toLowerCase(Locale.ROOT)
              + ": "
              + e.getMessage());
    }
    if (count > 0) {
      decompressedByteCount += count;
      digest.update(target, offset, count);
      charset.add(target, offset, count);
    }
    if (decompressedByteCount > maxBytes) {
      throw tooLargeError(maxBytes);
    }
    return count;
  }

  /**
   * Returns the error for a body that is truncated or took too long to arrive. The HTTP status is
   * 503 instead of 408 (Request Timeout), because clients such as NiFi and Fluentd do not retry
   * after a 408.
   */
  private static BatchRefusal incompleteBodyError() {
    return new BatchRefusal(
        HttpStatus.SERVICE_UNAVAILABLE_503,
        "The complete body did not arrive in time. Send the batch again");
  }

  /**
   * Reads the rest of the body, and returns a SHA-256 digest over the format options and the
   * decompressed body.
   */
  public byte[] readToEndAndDigest() {
    while (!isAtEnd) {
      isAtEnd = readDecompressedBytes(bytes.array(), 0, BUFFER_BYTES) < 0;
    }
    return digest.digest();
  }

  /** Frees the memory of the decompressor. */
  @Override
  public void close() throws IOException {
    if (decompressedBody != null) {
      decompressedBody.close();
    }
  }

  /** Reads the body before decompression, and enforces the limits on size and time. */
  private final class LimitedRawBodyStream extends InputStream {
    private long receivedBytes;

    @Override
    public int read() {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] target, int offset, int length) {
      int count;
      try {
        count = rawBody.read(target, offset, length);
      } catch (IOException e) {
        // Throw an unchecked exception, because GZIPInputStream ignores an IOException that occurs
        // between two gzip members.
        throw incompleteBodyError();
      }
      receivedBytes += Math.max(0, count);
      if (receivedBytes > maxBytes) {
        throw tooLargeError(maxBytes);
      }
      if (System.nanoTime() - deadlineNanos > 0) {
        throw incompleteBodyError();
      }
      return count;
    }
  }
}
