package io.nyala.server.flight;

import io.nyala.security.authentication.LoginTokens;
import io.nyala.security.authentication.LoginTokens.LoginToken;
import io.nyala.security.identity.AuthenticatedName;
import java.time.Instant;

/**
 * The result of checking the credentials of a call.
 *
 * @param token the bearer token with which the port answers
 * @param isHandedOver whether the token lends the rights of its user for a limited time
 */
record FlightLogin(
    AuthenticatedName name,
    String id,
    Instant expiresAt,
    String token,
    boolean isHandedOver,
    boolean isReadOnly) {
  /**
   * Ends the tokens with which the port answers the call Handshake. A coordinator can thus tell a
   * client that has logged in elsewhere from a new one. The mark grants nothing, and is not signed.
   */
  static final String HANDSHAKE_MARK = "~";

  static FlightLogin of(LoginToken token) {
    return new FlightLogin(
        token.name(),
        token.loginId(),
        token.expiresAt(),
        token.text(),
        token.isHandedOver(),
        token.isReadOnly());
  }

  /** Marks Nyala's own token. The port has not created any other kind of token. */
  FlightLogin withHandshakeMark() {
    return LoginTokens.hasTokenForm(token) && !hasHandshakeMark()
        ? new FlightLogin(name, id, expiresAt, token + HANDSHAKE_MARK, isHandedOver, isReadOnly)
        : this;
  }

  boolean hasHandshakeMark() {
    return token.endsWith(HANDSHAKE_MARK);
  }

  @Override
  public String toString() {
    return "login " + id + " of " + name.name();
  }
}
