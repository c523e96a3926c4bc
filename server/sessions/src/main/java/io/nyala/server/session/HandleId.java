package io.nyala.server.session;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.UUID;

/**
 * The two parts of a session or operation handle, as HiveServer2's Thrift protocol defines them.
 * The first part, the public id (GUID), may appear in logs. The second part, the secret, must never
 * be logged. Equality compares the public id only. {@link #secretMatches} checks the secret in
 * constant time.
 */
public final class HandleId {
  /** The length in bytes of the public id, and of the secret. */
  public static final int PART_BYTES = 16;

  private final UUID guid;
  private final byte[] secret;

  private HandleId(UUID guid, byte[] secret) {
    this.guid = guid;
    this.secret = secret;
  }

  public static HandleId random(SecureRandom randomness) {
    byte[] bytes = new byte[2 * PART_BYTES];
    randomness.nextBytes(bytes);
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    byte[] secret = new byte[PART_BYTES];
    UUID guid = new UUID(buffer.getLong(), buffer.getLong());
    buffer.get(secret);
    return new HandleId(guid, secret);
  }

  /** Recreates a handle from its stored parts. */
  public static HandleId of(UUID guid, byte[] secret) {
    return new HandleId(guid, secret.clone());
  }

  /**
   * Returns the session key: the first half of the public id, as 16 hexadecimal digits. If other
   * coordinators can continue the session, this key names the session's record in ZooKeeper. The
   * public ids of such a session's operations begin with the same key.
   */
  public String sessionKey() {
    return sessionKeyOf(guid);
  }

  public static String sessionKeyOf(UUID guid) {
    return HexFormat.of().toHexDigits(guid.getMostSignificantBits());
  }

  /** Returns the public id, which is also the handle's text in logs. */
  public UUID guid() {
    return guid;
  }

  public byte[] guidBytes() {
    return toBytes(guid);
  }

  static byte[] toBytes(UUID guid) {
    return ByteBuffer.allocate(PART_BYTES)
        .putLong(guid.getMostSignificantBits())
        .putLong(guid.getLeastSignificantBits())
        .array();
  }

  public byte[] secretBytes() {
    return secret.clone();
  }

  public boolean secretMatches(byte[] candidate) {
    return MessageDigest.isEqual(secret, candidate);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof HandleId that && guid.equals(that.guid);
  }

  @Override
  public int hashCode() {
    return guid.hashCode();
  }

  @Override
  public String toString() {
    return guid.toString();
  }
}
