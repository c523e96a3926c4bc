package io.nyala.transport.framed;

import java.time.Duration;

/**
 * The listening address, limits and timeouts of a {@link SaslFrameServer}.
 *
 * @param host address to bind
 * @param port port to bind; 0 to let the system choose a free port
 * @param maxHandshakeFrameBytes maximum size of a frame that a client may send before it has
 *     authenticated
 * @param maxMessageBytes maximum size of a message that an authenticated client may send
 * @param handshakeTimeout maximum time from accepting a connection to the end of its handshake
 * @param idleTimeout a connection is closed when it has had no traffic and no running request for
 *     this long; zero disables this timeout
 * @param writeTimeout maximum time to send one reply; a client that does not read in time is
 *     disconnected
 * @param maxConnections maximum number of authenticated connections; any further client gets a
 *     {@linkplain MessageHandler#refuseOverLimit refusal} in reply to its first message, and is
 *     then disconnected
 * @param workerThreads maximum number of requests that run concurrently
 * @param handshakeThreads maximum number of handshake steps that run concurrently
 */
public record SaslFrameServerOptions(
    String host,
    int port,
    int maxHandshakeFrameBytes,
    int maxMessageBytes,
    Duration handshakeTimeout,
    Duration idleTimeout,
    Duration writeTimeout,
    int maxConnections,
    int workerThreads,
    int handshakeThreads) {
  public SaslFrameServerOptions {
    if (port < 0 || port > 65_535) {
      throw new IllegalArgumentException("the port must be between 0 and 65535, but is " + port);
    }
    if (maxHandshakeFrameBytes < 1024 || maxMessageBytes < 1024) {
      throw new IllegalArgumentException(
          "the frame size limits must be at least 1024 bytes, but are "
              + maxHandshakeFrameBytes
              + " for handshakes and "
              + maxMessageBytes
              + " for messages");
    }
    if (maxConnections < 1 || workerThreads < 1 || handshakeThreads < 1) {
      throw new IllegalArgumentException(
          "maxConnections, workerThreads and handshakeThreads must be at least 1");
    }
  }

  /**
   * Returns the default limits: frames of 64 KiB before and 64 MiB after authentication, 20 s to
   * authenticate, 10,000 connections, 200 requests at a time.
   */
  public static SaslFrameServerOptions defaults(String host, int port) {
    return new SaslFrameServerOptions(
        host,
        port,
        64 * 1024,
        64 * 1024 * 1024,
        Duration.ofSeconds(20),
        Duration.ofHours(24),
        Duration.ofMinutes(5),
        10_000,
        200,
        4);
  }
}
