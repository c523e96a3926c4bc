package io.nyala.security.authentication;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.Sha256;
import io.nyala.spi.security.UserIdentity;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.OptionalLong;
import javax.crypto.SecretKey;
import org.apache.hadoop.io.Text;
import org.apache.hadoop.io.WritableUtils;
import org.apache.hadoop.security.token.Token;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Issues and checks delegation tokens in Hadoop's format. A job uses a token to log in on behalf of
 * the user who obtained it. A token consists of an identifier (owner, renewer and dates) and a
 * secret, which is a message authentication code (MAC) of the identifier. All coordinators share
 * the MAC key. Each coordinator can therefore recompute a secret, and secrets need not be stored. A
 * shared {@link TokenStore} records the valid tokens and their expiry times. Thread-safe.
 */
public final class DelegationTokens {
  private static final Logger LOG = LoggerFactory.getLogger(DelegationTokens.class);

  /** The service name under which Hive's drivers look for the token among a job's credentials. */
  private static final Text TOKEN_SERVICE_NAME = new Text("hiveserver2ClientToken");

  private final SecretKey macKey;
  private final TokenStore tokenStore;
  private final Duration lifetime;
  private final Duration renewalPeriod;
  private final int maxTokensPerOwner;
  private final InstantSource clock;
  private final SecureRandom randomness = new SecureRandom();

  /**
   * Stores the id and the expiry time of each valid token. All coordinators share this store, and
   * its content survives restarts of the coordinators. Thread-safe. Methods throw {@link
   * NyalaException} on failure. A token id has the form {@code ownerId/hash}. {@code ownerId} is a
   * hash of the owner's name, and {@code hash} is a hash of the token's serialized identifier, both
   * in hexadecimal digits.
   */
  public interface TokenStore {
    /** Returns the number of tokens of an owner. Expired tokens may be included. */
    int countTokensOf(String ownerId);

    /** Stores the expiry time of a new or renewed token. */
    void put(String id, long expiresAtMillis);

    /**
     * Returns the expiry time of a token in epoch milliseconds; empty if the token was cancelled or
     * never existed.
     */
    OptionalLong expiryMillis(String id);

    /** Removes a token. Idempotent. */
    void remove(String id);
  }

  /**
   * @param macKey the MAC key; it must be the same on all coordinators and must be used for nothing
   *     else
   * @param lifetime maximum age of a token; renewals cannot extend its validity beyond this age
   * @param renewalPeriod time for which a token is valid after its issue and after each renewal
   * @param maxTokensPerOwner maximum number of stored tokens per owner
   */
  public DelegationTokens(
      SecretKey macKey,
      TokenStore tokenStore,
      Duration lifetime,
      Duration renewalPeriod,
      int maxTokensPerOwner,
      InstantSource clock) {
    this.macKey = macKey;
    this.tokenStore = tokenStore;
    this.lifetime = lifetime;
    this.renewalPeriod = renewalPeriod;
    this.maxTokensPerOwner = maxTokensPerOwner;
    this.clock = clock;
  }

  /**
   * Issues a new token.
   *
   * @param owner the user whose identity the token grants to its holder
   * @param renewer short name of the only user who may renew the token
   * @return the token in its text form
   * @throws NyalaException QUEUE_FULL if the owner has too many tokens
   */
  public String issue(UserIdentity owner, String renewer) {
    if (tokenStore.countTokensOf(ownerId(owner.user())) >= maxTokensPerOwner) {
      throw new NyalaException(
          ErrorCode.QUEUE_FULL,
          "User "
              + owner.user()
              + " has "
              + maxTokensPerOwner
              + " delegation tokens, which is the limit ("
              + DelegationTokenConfigKeys.MAX_TOKENS_PER_USER.name()
              + "). Cancel unused tokens, or wait until they expire.");
    }
    TokenIdentifier identifier = new TokenIdentifier(owner.user(), renewer, owner.realUser());
    long now = clock.millis();
    identifier.setIssueDate(now);
    identifier.setMaxDate(now + lifetime.toMillis());
    identifier.setSequenceNumber(randomness.nextInt(Integer.MAX_VALUE));
    identifier.setMasterKeyId(1);
    byte[] bytes = identifier.getBytes();
    tokenStore.put(
        tokenId(identifier, bytes),
        Math.min(now + renewalPeriod.toMillis(), identifier.getMaxDate()));
    LOG.info(
        "Issued a delegation token to {} for user {}, renewer {}",
        owner.realUser(),
        owner.user(),
        renewer);
    try {
      return new Token<>(
              bytes, Sha256.hmac(macKey, bytes), TokenIdentifier.KIND, TOKEN_SERVICE_NAME)
          .encodeToUrlString();
    } catch (IOException e) {
      throw new NyalaException(
          ErrorCode.INTERNAL_ERROR, "The delegation token cannot be encoded.", e);
    }
  }

  /**
   * Extends the validity of a token, at most until the end of its lifetime.
   *
   * @throws NyalaException ACCESS_DENIED unless the caller is the renewer; AUTHENTICATION_FAILED if
   *     the token is not valid
   */
  public void renew(String token, UserIdentity caller) {
    byte[] bytes = verifyAndGetIdentifier(token);
    TokenIdentifier identifier = parseAndRequireUnexpired(bytes);
    if (!identifier.renewer().equals(caller.user())) {
      throw new NyalaException(
          ErrorCode.ACCESS_DENIED,
          caller.user()
              + " tries to renew a token with renewer "
              + identifier.renewer()
              + ". Only the renewer may renew a delegation token.");
    }
    tokenStore.put(
        tokenId(identifier, bytes),
        Math.min(clock.millis() + renewalPeriod.toMillis(), identifier.getMaxDate()));
  }

  /**
   * Cancels a token.
   *
   * @throws NyalaException ACCESS_DENIED unless the caller is the owner or the renewer;
   *     AUTHENTICATION_FAILED if the token is not valid
   */
  public void cancel(String token, UserIdentity caller) {
    byte[] bytes = verifyAndGetIdentifier(token);
    TokenIdentifier identifier = parseAndRequireUnexpired(bytes);
    if (!identifier.renewer().equals(caller.user()) && !identifier.owner().equals(caller.user())) {
      throw new NyalaException(
          ErrorCode.ACCESS_DENIED,
          caller.user()
              + " is not authorized to cancel the token."
              + " Only its owner or its renewer may cancel it.");
    }
    tokenStore.remove(tokenId(identifier, bytes));
  }

  /**
   * Verifies a token, including its secret, and returns the name of its owner, such as {@code
   * alice}. If the user oozie obtained the token by impersonating alice, the result is {@code alice
   * via oozie}.
   *
   * @throws NyalaException AUTHENTICATION_FAILED if the token is forged or not valid
   */
  public String ownerOf(String token) {
    return parseAndRequireUnexpired(verifyAndGetIdentifier(token)).ownerAndRealUser().toString();
  }

  /**
   * Returns the owner of the token with this identifier, in the same form as {@link
   * #ownerOf(String)}. The caller must check that the client knows the token's secret.
   *
   * @throws NyalaException AUTHENTICATION_FAILED if the token is not valid
   */
  public String ownerOf(byte[] identifier) {
    return parseAndRequireUnexpired(identifier).ownerAndRealUser().toString();
  }

  /**
   * Computes the secret of a token, so that the caller can check that a client knows this secret.
   *
   * @throws NyalaException AUTHENTICATION_FAILED if the token is not valid
   */
  public byte[] secretOf(byte[] identifier) {
    parseAndRequireUnexpired(identifier);
    return Sha256.hmac(macKey, identifier);
  }

  /**
   * Decodes a token and returns the token's identifier. Verifies the token's secret, which proves
   * that this service issued the token.
   */
  private byte[] verifyAndGetIdentifier(String text) {
    byte[] identifier;
    byte[] secret;
    // Hadoop's decoder allocates each field with the length that the client claims.
    try {
      // Like Hadoop, accept both alphabets of Base64, and line breaks.
      byte[] bytes = Base64.getMimeDecoder().decode(text.replace('-', '+').replace('_', '/'));
      DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
      identifier = readField(in);
      secret = readField(in);
      var unusedKind = readField(in);
      var unusedService = readField(in);
    } catch (IOException | RuntimeException e) {
      throw invalidTokenError();
    }
    if (!MessageDigest.isEqual(secret, Sha256.hmac(macKey, identifier))) {
      throw invalidTokenError();
    }
    return identifier;
  }

  private static byte[] readField(DataInputStream in) throws IOException {
    byte[] field = new byte[WritableUtils.readVIntInRange(in, 0, in.available())];
    in.readFully(field);
    return field;
  }

  private TokenIdentifier parseAndRequireUnexpired(byte[] bytes) {
    TokenIdentifier identifier;
    try {
      identifier = TokenIdentifier.read(bytes);
    } catch (IOException | RuntimeException e) {
      throw invalidTokenError();
    }
    long now = clock.millis();
    OptionalLong expiry = tokenStore.expiryMillis(tokenId(identifier, bytes));
    // Executors have write access to the token store, so a compromised executor could extend the
    // stored expiry. The identifier contains the end of the token's lifetime, and an executor
    // cannot forge an identifier, because it does not have the MAC key. The end of the lifetime is
    // therefore checked as well.
    if (expiry.isEmpty() || expiry.getAsLong() <= now || identifier.getMaxDate() <= now) {
      throw invalidTokenError();
    }
    return identifier;
  }

  private static NyalaException invalidTokenError() {
    return new NyalaException(
        ErrorCode.AUTHENTICATION_FAILED,
        "The delegation token has expired, was cancelled, or belongs to another service."
            + " Request a new token.");
  }

  private static String tokenId(TokenIdentifier identifier, byte[] bytes) {
    return ownerId(identifier.owner()) + "/" + Sha256.hex(bytes);
  }

  private static String ownerId(String user) {
    return Sha256.hex(user.getBytes(StandardCharsets.UTF_8)).substring(0, 16);
  }
}
