package io.nyala.security.authentication;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nyala.security.authentication.HttpScheme.RefusedException;
import io.nyala.security.identity.AuthenticatedName;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.security.Sha256;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HexFormat;

/**
 * Issues and verifies the short-lived bearer tokens that prove an earlier login by Kerberos or
 * password. Nothing is stored, so a token holds on every coordinator that has the same key, and it
 * cannot be revoked. The key is used for nothing else. Thread-safe.
 */
public final class LoginTokens {
  private static final String PREFIX = "nyala_";

  /**
   * Begins the login id of a token that answers a login. Other ids have only hexadecimal digits.
   */
  private static final String DIRECT_MARK = "L";

  /**
   * A valid token.
   *
   * @param loginId identifies the login; it is not secret
   * @param text the secret that the client sends
   */
  public record LoginToken(AuthenticatedName name, String loginId, Instant expiresAt, String text) {
    /** Returns whether the holder was given the token, and has shown no ticket or password. */
    public boolean isHandedOver() {
      return !loginId.startsWith(DIRECT_MARK);
    }

    @Override
    public String toString() {
      return "token of " + name.name() + " until " + expiresAt;
    }
  }

  private final SessionCookieSigner signer;
  private final Duration maxLifetime;
  private final InstantSource clock;
  private final SecureRandom random = new SecureRandom();

  private LoginTokens(SessionCookieSigner signer, Duration maxLifetime, InstantSource clock) {
    this.signer = signer;
    this.maxLifetime = maxLifetime;
    this.clock = clock;
  }

  /**
   * Derives the key from the key of delegation tokens, which only coordinators have. If no such key
   * is configured, the key is random, and tokens hold only in this process.
   *
   * @throws io.nyala.spi.error.NyalaException INVALID_CONFIGURATION if the key file is not usable
   */
  public static LoginTokens of(
      SiteConfiguration configuration, Duration maxLifetime, InstantSource clock) {
    if (configuration.get(DelegationTokenConfigKeys.SIGNING_KEY_FILE).isEmpty()) {
      return new LoginTokens(new SessionCookieSigner(maxLifetime, clock), maxLifetime, clock);
    }
    byte[] key =
        Sha256.hmac(
            DelegationTokenSigningKey.read(configuration), "nyala login tokens".getBytes(UTF_8));
    return new LoginTokens(new SessionCookieSigner(key, maxLifetime, clock), maxLifetime, clock);
  }

  /** Returns whether a text claims to be such a token. */
  public static boolean hasTokenForm(String text) {
    return text.startsWith(PREFIX);
  }

  public Duration maxLifetime() {
    return maxLifetime;
  }

  /** Issues a token for a user whose credentials were checked. The lifetime is capped. */
  public LoginToken issue(AuthenticatedName name, Duration lifetime) {
    Duration capped = lifetime.compareTo(maxLifetime) < 0 ? lifetime : maxLifetime;
    return sign(name, "", Instant.ofEpochMilli(clock.millis()).plus(capped));
  }

  /** Issues the token with which a client continues after it has sent a ticket or password. */
  public LoginToken answerLogin(AuthenticatedName name) {
    return sign(name, DIRECT_MARK, Instant.ofEpochMilli(clock.millis()).plus(maxLifetime));
  }

  /** Returns a token with a new login id, which expires with the given token. */
  public LoginToken exchange(LoginToken token) {
    return sign(token.name(), token.isHandedOver() ? "" : DIRECT_MARK, token.expiresAt());
  }

  private LoginToken sign(AuthenticatedName name, String mark, Instant expiresAt) {
    String loginId = mark + HexFormat.of().toHexDigits(random.nextLong());
    String text = PREFIX + signer.issue(loginId + " " + name.encode(), expiresAt);
    return new LoginToken(name, loginId, expiresAt, text);
  }

  /**
   * Checks a token without blocking.
   *
   * @throws RefusedException if the token is forged, has another key, or has expired
   */
  public LoginToken verify(String text) throws RefusedException {
    SessionCookieSigner.SignedText signed =
        signer
            .readSigned(hasTokenForm(text) ? text.substring(PREFIX.length()) : "")
            .orElseThrow(
                () ->
                    new RefusedException(
                        "the token is not signed with the key of this coordinator",
                        "the token is damaged, or was issued by another cluster or with another"
                            + " key; get a new one with nyala token, or log in again"));
    int space = signed.text().indexOf(' ');
    AuthenticatedName name = AuthenticatedName.parse(signed.text().substring(space + 1));
    if (!clock.instant().isBefore(signed.expiresAt())) {
      throw new RefusedException(
          "the token of " + name.name() + " has expired",
          "the token expired at "
              + signed.expiresAt()
              + "; get a new one with nyala token, or log in again");
    }
    return new LoginToken(name, signed.text().substring(0, space), signed.expiresAt(), text);
  }
}
