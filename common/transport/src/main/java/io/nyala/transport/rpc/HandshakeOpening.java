package io.nyala.transport.rpc;

import io.nyala.spi.error.NyalaException;
import io.nyala.transport.sasl.GssapiInitiator;
import io.nyala.transport.sasl.ServicePrincipal;
import java.io.IOException;
import javax.security.sasl.SaslException;
import org.jspecify.annotations.Nullable;

/**
 * The client's first token of a Kerberos handshake, or the reason why there is none. A client
 * creates the token before it connects. The time that it waits for the KDC therefore does not count
 * against the timeouts of the handshake, and occupies nothing on the server.
 */
final class HandshakeOpening {
  private GssapiInitiator.@Nullable Handshake handshake;
  private byte[] token = {};
  private @Nullable Exception failure;

  private HandshakeOpening() {}

  /** Creates the token. Waits for the KDC unless the process has a ticket for the server. */
  static HandshakeOpening create(GssapiInitiator initiator, ServicePrincipal server) {
    HandshakeOpening opening = new HandshakeOpening();
    try {
      GssapiInitiator.Handshake begun = initiator.begin(server);
      opening.handshake = begun;
      opening.token = begun.evaluate(new byte[0]);
    } catch (SaslException | RuntimeException e) {
      opening.failure = e;
    }
    return opening;
  }

  /** Returns the handshake that the token opens; null if it could not begin. */
  GssapiInitiator.@Nullable Handshake handshake() {
    return handshake;
  }

  byte[] token() {
    return token;
  }

  /** Returns why there is no token; null if there is one. */
  @Nullable Exception failure() {
    return failure;
  }

  /** Returns whether there is no token because the KDC has not answered. */
  boolean lacksAnswerOfKdc() {
    return NyalaException.causalChain(failure)
        .anyMatch(cause -> cause instanceof IOException && !(cause instanceof SaslException));
  }

  /** Frees the handshake. Idempotent. */
  void dispose() {
    if (handshake != null) {
      handshake.dispose();
    }
  }
}
