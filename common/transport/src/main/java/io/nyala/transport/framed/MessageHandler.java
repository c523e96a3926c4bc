package io.nyala.transport.framed;

import io.nyala.spi.workload.Claimant;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Handles the messages that a {@link SaslFrameServer} receives. The messages of one connection are
 * handled one at a time, in order. The handler runs on worker threads, so it may block.
 */
public interface MessageHandler {
  /**
   * Answers a message.
   *
   * @param message the received message in a heap buffer; the handler may keep the buffer after it
   *     returns
   * @return the reply as a heap buffer, or null if there is none
   * @throws Exception on any failure; the server then closes the connection
   */
  @Nullable ByteBuffer handle(Peer peer, ByteBuffer message) throws Exception;

  /**
   * Answers a message like {@link #handle}, but may release the worker thread until the answer is
   * ready. The server calls only this method.
   *
   * @param workers the executor on which the handler continues after it has waited
   */
  default CompletableFuture<@Nullable ByteBuffer> handleAsync(
      Peer peer, ByteBuffer message, Executor workers) throws Exception {
    return CompletableFuture.completedFuture(handle(peer, message));
  }

  /**
   * Runs the encryption of the reply to a connection's latest message, on the calling thread. A
   * handler can override this method to measure that work.
   */
  default void encryptReply(Peer peer, Runnable encryption) {
    encryption.run();
  }

  /**
   * Answers the first message of a connection that exceeds the port's connection limit. The server
   * then closes the connection, and does not call {@link #onClosed}.
   *
   * @param maxConnections the limit that was reached
   * @return the reply that explains the refusal, or null if there is none
   */
  default @Nullable ByteBuffer refuseOverLimit(Peer peer, ByteBuffer message, int maxConnections)
      throws Exception {
    return null;
  }

  /**
   * Returns the reply to any message that exceeds the size limit. The server closes the connection
   * after the reply, or at once if there is none. Must not block.
   */
  default @Nullable ByteBuffer replyToOversizedMessage(int maxMessageBytes) {
    return null;
  }

  /**
   * Returns the connection's claimant, which is the resource pool, user and session on whose behalf
   * the connection uses worker threads. The server shares its worker threads fairly among
   * claimants. Must not block.
   */
  default Claimant claimantOf(Peer peer) {
    return Claimant.ofUser(peer.principal(), "", false);
  }

  /**
   * Called when a client has failed the SASL handshake. Must not block.
   *
   * @param reason why the handshake failed; meant only for the server's log and audit, and not sent
   *     to the client
   */
  default void onAuthenticationFailed(InetSocketAddress address, String reason) {}

  /**
   * Called when a connection ends while one of its messages is being handled, so the reply cannot
   * be delivered. Runs before {@link #onClosed}, and not on the thread that runs {@link #handle}.
   * Must not block.
   */
  default void onClosedDuringRequest(Peer peer) {}

  /**
   * Reports that an authenticated connection has ended. Called once per connection, after its last
   * message, on a worker thread.
   */
  void onClosed(Peer peer);
}
