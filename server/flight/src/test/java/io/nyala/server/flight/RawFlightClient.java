package io.nyala.server.flight;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.nyala.transport.testing.TestCertificate;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Writes the frames of HTTP/2 by hand. It answers no ping and opens no flow control window. */
final class RawFlightClient implements AutoCloseable {
  private static final int DATA = 0;
  private static final int HEADERS = 1;
  private static final int RESET = 3;
  private static final int SETTINGS = 4;
  private static final int CONTINUATION = 9;
  private static final int END_STREAM = 1;
  private static final int END_HEADERS = 4;
  private static final int MAX_FRAME_BYTES = 16_384;
  private static @Nullable SSLContext trust;

  private final Socket socket;
  private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder(false);
  private int stream = -1;

  RawFlightClient(int port) throws IOException, GeneralSecurityException {
    socket = trust().getSocketFactory().createSocket("127.0.0.1", port);
    socket.setSoTimeout(60_000);
    socket.setTcpNoDelay(true);
    out().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII));
    frame(SETTINGS, 0, 0, new byte[0]);
  }

  private static synchronized SSLContext trust() throws IOException, GeneralSecurityException {
    if (trust == null) {
      trust = TestCertificate.trusting(TestFlightPort.keyStore());
    }
    return trust;
  }

  OutputStream out() throws IOException {
    return socket.getOutputStream();
  }

  void frame(int type, int flags, int streamId, byte[] payload) throws IOException {
    ByteBuffer frame = ByteBuffer.allocate(9 + payload.length);
    frame.putInt(payload.length << 8 | type).put((byte) flags).putInt(streamId).put(payload);
    out().write(frame.array());
  }

  /** Opens the next stream, with further headers as pairs of name and value. */
  RawFlightClient call(String method, String... headers) throws IOException {
    ByteArrayOutputStream block = new ByteArrayOutputStream();
    String path = "/arrow.flight.protocol.FlightService/" + method;
    writeHeaders(block, ":method", "POST", ":scheme", "https", ":path", path);
    writeHeaders(block, ":authority", "localhost", "content-type", "application/grpc");
    writeHeaders(block, "te", "trailers");
    writeHeaders(block, headers);
    stream += 2;
    writeSplit(HEADERS, CONTINUATION, END_HEADERS, block.toByteArray());
    return this;
  }

  private static void writeHeaders(ByteArrayOutputStream block, String... pairs) {
    for (int i = 0; i < pairs.length; i++) {
      if (i % 2 == 0) {
        block.write(0); // a literal with a new name
      }
      int length = pairs[i].length();
      block.write(Math.min(length, 127));
      for (int rest = length - 127; rest >= 0; rest = rest < 128 ? -1 : rest >> 7) {
        block.write(rest < 128 ? rest : rest | 128);
      }
      block.writeBytes(pairs[i].getBytes(US_ASCII));
    }
  }

  private void writeSplit(int firstType, int nextType, int lastFlags, byte[] bytes)
      throws IOException {
    for (int from = 0; from < bytes.length; from += MAX_FRAME_BYTES) {
      int to = Math.min(bytes.length, from + MAX_FRAME_BYTES);
      frame(
          from == 0 ? firstType : nextType,
          to == bytes.length ? lastFlags : 0,
          stream,
          Arrays.copyOfRange(bytes, from, to));
    }
  }

  RawFlightClient send(byte[] message) throws IOException {
    return send(message.length, message);
  }

  /** Sends the beginning of a message that claims the given length. */
  RawFlightClient send(int length, byte[] start) throws IOException {
    ByteBuffer framed = ByteBuffer.allocate(5 + start.length);
    writeSplit(DATA, DATA, 0, framed.put((byte) 0).putInt(length).put(start).array());
    return this;
  }

  RawFlightClient end() throws IOException {
    frame(DATA, END_STREAM, stream, new byte[0]);
    return this;
  }

  /** Returns gRPC's status code and message for the last call, or "reset". */
  String status() throws IOException, Http2Exception {
    DataInputStream in = new DataInputStream(socket.getInputStream());
    while (true) {
      int lengthAndType = in.readInt();
      in.readByte();
      int streamId = in.readInt();
      byte[] payload = in.readNBytes(lengthAndType >>> 8);
      int type = lengthAndType & 0xff;
      if (type == HEADERS) {
        Http2Headers headers = decoder.decodeHeaders(streamId, Unpooled.wrappedBuffer(payload));
        if (streamId == stream && headers.contains("grpc-status")) {
          return (headers.get("grpc-status") + " " + headers.get("grpc-message", "")).strip();
        }
      } else if (type == RESET && streamId == stream) {
        return "reset";
      }
    }
  }

  void awaitClose() throws IOException {
    awaitClose(socket);
  }

  /** Returns when the server has closed a connection; throws after a minute. */
  static void awaitClose(Socket socket) throws IOException {
    try {
      socket.setSoTimeout(60_000);
      socket.getInputStream().transferTo(OutputStream.nullOutputStream());
    } catch (SocketTimeoutException e) {
      throw e;
    } catch (IOException reset) {
      // The server has closed the connection without reading everything.
    }
  }

  @Override
  public void close() throws IOException {
    if (!socket.isClosed()) {
      socket.setSoTimeout(1); // TLS would wait that long for the answer
      socket.close();
    }
  }
}
