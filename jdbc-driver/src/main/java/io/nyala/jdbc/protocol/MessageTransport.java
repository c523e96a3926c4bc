package io.nyala.jdbc.protocol;

import java.net.SocketException;
import java.sql.SQLException;
import org.apache.thrift.transport.TTransport;

/** An authenticated connection to the server, over which Thrift messages are sent. */
interface MessageTransport {
  /**
   * Maximum size of a message in bytes. This limit replaces Thrift's default limit of 100 MB, which
   * a reply with many rows can exceed.
   */
  int MAX_MESSAGE_BYTES = 1 << 30;

  /**
   * Opens a connection.
   *
   * @throws SQLException with SQLSTATE 08001 if the server cannot be reached, 28000 if it refuses
   *     the login
   */
  static MessageTransport open(ConnectionOptions options) throws SQLException {
    return options.usesHttp()
        ? HttpMessageTransport.open(options)
        : SocketMessageTransport.open(options);
  }

  TTransport thriftTransport();

  /**
   * Makes a load balancer route this connection to the same server as {@code other}. Does nothing
   * by default.
   */
  default void routeToSameServerAs(MessageTransport other) {}

  /** Sets how long to wait for an answer, in milliseconds; 0 waits forever. */
  void setTimeout(int millis) throws SocketException;

  /** Returns whether several calls can be sent before the first answer is read. */
  boolean supportsPipelining();

  /**
   * Closes the connection immediately, even during a call. Idempotent. May be called by any thread.
   */
  void abort();
}
