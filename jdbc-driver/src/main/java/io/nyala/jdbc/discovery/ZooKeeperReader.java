package io.nyala.jdbc.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the children of one node from one ZooKeeper server, in a short anonymous session.
 *
 * <p>ZooKeeper's own client would add 1.6 MB of jars and two threads to the driver, and would log
 * in with the application's JAAS configuration. The driver needs only four requests to discover
 * servers, so this class encodes them itself. Their fields follow {@code zookeeper.jute} in
 * ZooKeeper's source: numbers are big-endian, and each message, string and byte array starts with
 * its length.
 */
final class ZooKeeperReader {
  // Request types and error codes, from ZooDefs.OpCode and KeeperException.Code.
  private static final int GET_DATA_REQUEST = 4;
  private static final int GET_CHILDREN_REQUEST = 8;
  private static final int CLOSE_SESSION_REQUEST = -11;
  private static final int NO_NODE_ERROR = -101;
  private static final int NO_AUTH_ERROR = -102;
  private static final int SASL_REQUIRED_ERROR = -124;

  private static final String NOT_ZOOKEEPER_MESSAGE =
      "the answer does not follow ZooKeeper's protocol. Check that the URL names the client port of"
          + " a ZooKeeper server";

  private static final int SESSION_TIMEOUT_MILLIS = 10_000;
  private static final int PASSWORD_BYTES = 16;

  /**
   * The largest reply that is accepted. This is ZooKeeper's default limit for a message (its
   * setting {@code jute.maxbuffer}).
   */
  private static final int MAX_REPLY_BYTES = 1 << 20;

  private final Socket socket;
  private final DataInputStream in;
  private int requestNumber;

  private ZooKeeperReader(Socket socket) throws IOException {
    this.socket = socket;
    this.in = new DataInputStream(socket.getInputStream());
  }

  /**
   * Returns the content of each child of a node. The list is empty if the node does not exist.
   *
   * @param timeoutMillis how long to wait for the connection and for each reply; 0 waits forever
   */
  static List<String> readChildren(ServerAddress server, String path, int timeoutMillis)
      throws IOException {
    try (Socket socket = new Socket()) {
      socket.setTcpNoDelay(true);
      socket.connect(new InetSocketAddress(server.host(), server.port()), timeoutMillis);
      socket.setSoTimeout(timeoutMillis);
      ZooKeeperReader reader = new ZooKeeperReader(socket);
      reader.openSession();
      List<String> contents = reader.readChildContents(path);
      reader.send(reader.newRequest(CLOSE_SESSION_REQUEST, 0));
      // Wait for the reply; otherwise ZooKeeper would log a lost connection.
      reader.receive();
      return contents;
    } catch (BufferUnderflowException e) {
      throw new IOException(NOT_ZOOKEEPER_MESSAGE, e);
    }
  }

  private void openSession() throws IOException {
    ByteBuffer request = ByteBuffer.allocate(64).putInt(0);
    request.putInt(0); // protocol version
    request.putLong(0); // the id of the last transaction that this client has seen: none
    request.putInt(SESSION_TIMEOUT_MILLIS);
    request.putLong(0); // session id: a new session
    request.putInt(PASSWORD_BYTES).put(new byte[PASSWORD_BYTES]);
    request.put((byte) 0); // refuse a read-only server, which may have outdated nodes
    send(request);
    receive();
  }

  private List<String> readChildContents(String path) throws IOException {
    List<String> contents = new ArrayList<>();
    ByteBuffer children = sendReadRequest(GET_CHILDREN_REQUEST, path);
    int count = children == null ? 0 : children.getInt();
    for (int i = 0; i < count; i++) {
      ByteBuffer child = sendReadRequest(GET_DATA_REQUEST, path + "/" + readString(children));
      // The child is gone if its coordinator has stopped since the children were listed.
      if (child != null) {
        contents.add(readString(child));
      }
    }
    return contents;
  }

  /**
   * Sends a request of the given type for a node, and returns the body of the reply; null if the
   * node does not exist.
   */
  private ByteBuffer sendReadRequest(int type, String path) throws IOException {
    byte[] pathBytes = path.getBytes(UTF_8);
    send(
        newRequest(type, Integer.BYTES + pathBytes.length + 1)
            .putInt(pathBytes.length)
            .put(pathBytes)
            .put((byte) 0)); // set no watch on the node
    ByteBuffer reply = receive();
    if (reply.getInt() != requestNumber) {
      throw new IOException(NOT_ZOOKEEPER_MESSAGE);
    }
    reply.getLong(); // skip the id of the last transaction
    int error = reply.getInt();
    if (error == NO_AUTH_ERROR || error == SASL_REQUIRED_ERROR) {
      throw new IOException(
          "ZooKeeper does not let clients without a login read "
              + path
              + ". List the coordinators in the URL instead");
    }
    if (error != 0 && error != NO_NODE_ERROR) {
      throw new IOException("ZooKeeper answered with the error code " + error + " for " + path);
    }
    return error == NO_NODE_ERROR ? null : reply;
  }

  private ByteBuffer newRequest(int type, int bodyBytes) {
    return ByteBuffer.allocate(3 * Integer.BYTES + bodyBytes)
        .putInt(0)
        .putInt(++requestNumber)
        .putInt(type);
  }

  /** Sends a request whose first four bytes are reserved for its length. */
  private void send(ByteBuffer request) throws IOException {
    request.putInt(0, request.position() - Integer.BYTES);
    byte[] bytes = new byte[request.position()];
    request.flip().get(bytes);
    socket.getOutputStream().write(bytes);
  }

  private ByteBuffer receive() throws IOException {
    byte[] header = in.readNBytes(Integer.BYTES);
    if (header.length < Integer.BYTES) {
      throw new IOException(
          "the server closed the connection. Check that the server is a ZooKeeper server with a"
              + " quorum, and that it accepts clients without TLS and without a login");
    }
    int length = ByteBuffer.wrap(header).getInt();
    if (length < 0 || length > MAX_REPLY_BYTES) {
      throw new IOException(NOT_ZOOKEEPER_MESSAGE);
    }
    return ByteBuffer.wrap(in.readNBytes(length));
  }

  private static String readString(ByteBuffer reply) {
    int length = reply.getInt();
    if (length > reply.remaining()) {
      throw new BufferUnderflowException();
    }
    byte[] bytes = new byte[Math.max(0, length)];
    reply.get(bytes);
    return new String(bytes, UTF_8);
  }
}
