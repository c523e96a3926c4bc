package io.nyala.security.authentication;

import io.nyala.security.identity.AuthenticatedName;
import io.nyala.spi.security.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.crypto.spec.SecretKeySpec;

/**
 * Issues and verifies signed, short-lived cookies that prove a previous login. A cookie contains
 * the identity, the expiry and optionally the client's address, signed with an HMAC. Unless it is
 * given, the signing key is random and kept only in memory, so a restart invalidates all cookies.
 * Thread-safe.
 */
public final class SessionCookieSigner {
  private static final String ALGORITHM = "HmacSHA256";

  private final SecretKeySpec key;
  private final Duration lifetime;
  private final InstantSource clock;

  /** The signed content of revoked cookies that have not expired yet. */
  private final Set<String> revoked = ConcurrentHashMap.newKeySet();

  /** The content of a cookie with a valid signature. */
  record SignedText(String text, Instant expiresAt) {}

  public SessionCookieSigner(Duration lifetime, InstantSource clock) {
    this(randomKey(), lifetime, clock);
  }

  SessionCookieSigner(byte[] key, Duration lifetime, InstantSource clock) {
    this.key = new SecretKeySpec(key, ALGORITHM);
    this.lifetime = lifetime;
    this.clock = clock;
  }

  private static byte[] randomKey() {
    byte[] random = new byte[32];
    new SecureRandom().nextBytes(random);
    return random;
  }

  /**
   * Issues a cookie that is valid only for requests from {@code address}.
   *
   * @param credentialsExpiry when the credentials of the login expire; the cookie expires at that
   *     time at the latest
   */
  public String issue(AuthenticatedName name, String address, Instant credentialsExpiry) {
    return issue(address + " " + name.encode(), credentialsExpiry);
  }

  /**
   * Returns the authenticated name in the cookie; empty if the cookie is forged, expired, or used
   * from another address.
   */
  public Optional<AuthenticatedName> verify(String cookie, String address) {
    return verify(cookie)
        .filter(content -> content.startsWith(address + " "))
        .map(content -> AuthenticatedName.parse(content.substring(address.length() + 1)));
  }

  /** Issues a cookie for a principal. The cookie is valid from any address. */
  public String issue(String principal) {
    return issue(principal, Instant.MAX);
  }

  /** Like {@link #issue(String)}, for a cookie that expires with the given credentials. */
  public String issue(String principal, Instant credentialsExpiry) {
    Instant end = clock.instant().plus(lifetime);
    String content =
        (credentialsExpiry.isBefore(end) ? credentialsExpiry : end).toEpochMilli()
            + ":"
            + principal;
    return sign(content);
  }

  private String sign(String content) {
    return encode(content.getBytes(StandardCharsets.UTF_8)) + "." + encode(computeMac(content));
  }

  /**
   * Returns the signed text of a cookie without its expiry time; empty if the cookie is forged or
   * expired. If {@link #issue(String)} created the cookie, this text is the principal.
   */
  public Optional<String> verify(String cookie) {
    return readSigned(cookie)
        .filter(signed -> clock.instant().isBefore(signed.expiresAt()))
        .map(SignedText::text);
  }

  /** Returns the content of a cookie even if it has expired; empty if it is forged or revoked. */
  Optional<SignedText> readSigned(String cookie) {
    try {
      int dot = cookie.indexOf('.');
      if (dot < 0) {
        return Optional.empty();
      }
      String content = new String(decode(cookie.substring(0, dot)), StandardCharsets.UTF_8);
      if (!MessageDigest.isEqual(
              sign(content).getBytes(StandardCharsets.UTF_8),
              cookie.getBytes(StandardCharsets.UTF_8))
          || revoked.contains(content)) {
        return Optional.empty();
      }
      int colon = content.indexOf(':');
      return Optional.of(
          new SignedText(
              content.substring(colon + 1),
              Instant.ofEpochMilli(Long.parseLong(content.substring(0, colon)))));
    } catch (IllegalArgumentException malformed) {
      return Optional.empty();
    }
  }

  /** Invalidates a cookie and all copies of it. Ignores a cookie that is not valid. */
  public void revoke(String cookie) {
    if (verify(cookie).isPresent()) {
      revoked.removeIf(this::isExpired);
      revoked.add(
          new String(decode(cookie.substring(0, cookie.indexOf('.'))), StandardCharsets.UTF_8));
    }
  }

  private boolean isExpired(String content) {
    return clock.millis() >= Long.parseLong(content.substring(0, content.indexOf(':')));
  }

  /** Returns how long a cookie stays valid. The cookie must have been verified. */
  public Duration remainingLifetime(String cookie) {
    String content =
        new String(decode(cookie.substring(0, cookie.indexOf('.'))), StandardCharsets.UTF_8);
    return Duration.ofMillis(
        Long.parseLong(content.substring(0, content.indexOf(':'))) - clock.millis());
  }

  private byte[] computeMac(String content) {
    return Sha256.hmac(key, content.getBytes(StandardCharsets.UTF_8));
  }

  private static String encode(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  private static byte[] decode(String text) {
    return Base64.getUrlDecoder().decode(text);
  }
}
