package io.nyala.server.takeover.read;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.wire.WireReader;
import io.nyala.spi.wire.WireWriter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/**
 * The data inside the operation handle of a read (a query or a metadata call). The client sends the
 * handle with each call, so another coordinator can run the read again from this data after the
 * first coordinator is lost.
 *
 * @param sessionObjectId a random id of the in-memory session object that started the read. A
 *     session keeps its session id on every coordinator, but each coordinator has its own session
 *     object. If a call finds no open operation and reaches the session object with this id, the
 *     read was closed and must not run again. The exception is a read that was closed only because
 *     its session moved to another coordinator; such a read may run again if the session returns.
 * @param content the encoded {@link ReadRequest}, plain or compressed according to {@code form};
 *     empty if the request is in a file
 */
@SuppressWarnings("ArrayRecordComponent") // equals() is never called on this record
record QueryRerunData(
    long sessionObjectId, String queryId, long startedAtMillis, Form form, byte[] content) {
  private static final int FORMAT_VERSION = 1;

  /**
   * Requests up to this size are not compressed, because compressing them is not worth the time.
   */
  private static final int MAX_PLAIN_BYTES = 512;

  /**
   * The largest compressed request that is kept in the handle. A larger request goes to a file,
   * because the client sends the handle with each call.
   */
  private static final int MAX_COMPRESSED_BYTES = 16 << 10;

  /** Says how the request is stored: in {@code content}, possibly compressed, or in a file. */
  enum Form {
    PLAIN,
    COMPRESSED,
    IN_FILE
  }

  static QueryRerunData of(
      long sessionObjectId, String queryId, long startedAtMillis, byte[] request) {
    if (request.length <= MAX_PLAIN_BYTES) {
      return new QueryRerunData(sessionObjectId, queryId, startedAtMillis, Form.PLAIN, request);
    }
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    try (OutputStream out = new DeflaterOutputStream(compressed)) {
      for (int from = 0;
          from < request.length && compressed.size() <= MAX_COMPRESSED_BYTES;
          from += MAX_COMPRESSED_BYTES) {
        out.write(request, from, Math.min(MAX_COMPRESSED_BYTES, request.length - from));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return compressed.size() <= MAX_COMPRESSED_BYTES
        ? new QueryRerunData(
            sessionObjectId, queryId, startedAtMillis, Form.COMPRESSED, compressed.toByteArray())
        : new QueryRerunData(sessionObjectId, queryId, startedAtMillis, Form.IN_FILE, new byte[0]);
  }

  /** Returns the request. The form must not be IN_FILE. */
  ReadRequest request() {
    if (form == Form.PLAIN) {
      return ReadRequest.decode(content);
    }
    try (InputStream in = new InflaterInputStream(new ByteArrayInputStream(content))) {
      return ReadRequest.decode(in.readAllBytes());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  byte[] encode() {
    WireWriter out = new WireWriter();
    out.writeByte(FORMAT_VERSION);
    out.writeLong(sessionObjectId);
    out.writeString(queryId);
    out.writeLong(startedAtMillis);
    out.writeEnum(form);
    out.writeBytes(content);
    return out.toByteArray();
  }

  static QueryRerunData decode(byte[] payload) {
    WireReader in = new WireReader(payload);
    if (in.readByte() != FORMAT_VERSION) {
      throw new NyalaException(
          ErrorCode.TAKEOVER_FAILED,
          "The query cannot be taken over, because a coordinator of a later version started it. Run"
              + " the query again.");
    }
    return new QueryRerunData(
        in.readLong(), in.readString(), in.readLong(), in.readEnum(Form.values()), in.readBytes());
  }
}
