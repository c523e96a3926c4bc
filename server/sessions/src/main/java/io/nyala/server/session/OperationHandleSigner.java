package io.nyala.server.session;

import io.nyala.server.store.MessageCipher;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Optional;
import java.util.UUID;

/**
 * Signs and verifies the operation handles of one session that can move to another coordinator.
 * Every coordinator that has the session's ZooKeeper record can verify the handles, although the
 * record does not list the session's operations.
 *
 * <p>A handle has the layout below. In it, the session key is not a cryptographic key, but the
 * first half of the session's public id. Takeover data is the information that another coordinator
 * needs to continue the operation.
 *
 * <pre>
 * public id:  session key (8 bytes), random (8 bytes)
 * secret:     signature of the public id (16 bytes), encrypted takeover data (optional)
 * </pre>
 *
 * <p>The signing key depends on the cluster's key and on the session's secret. Executors know only
 * the cluster's key, and the client knows only the session's secret, so neither can forge a handle.
 * Immutable.
 */
public final class OperationHandleSigner {
  private final HandleId sessionId;
  private final MessageCipher cipher;

  public OperationHandleSigner(MessageCipher clusterCipher, HandleId sessionId) {
    this.sessionId = sessionId;
    this.cipher = clusterCipher.derive(sessionId.secretBytes());
  }

  HandleId newId(SecureRandom randomness) {
    return signedHandleOf(
        new UUID(sessionId.guid().getMostSignificantBits(), randomness.nextLong()));
  }

  /**
   * Returns the handle that has this public id. The first 8 bytes of the id must equal those of the
   * session's public id.
   */
  public HandleId signedHandleOf(UUID guid) {
    return HandleId.of(
        guid, Arrays.copyOf(cipher.sign(HandleId.toBytes(guid)), HandleId.PART_BYTES));
  }

  /**
   * Checks an operation handle that a client has sent. Returns the handle if its secret proves that
   * it was created for this session; empty otherwise.
   */
  public Optional<HandleId> verify(UUID guid, byte[] secret) {
    return Optional.of(signedHandleOf(guid)).filter(id -> id.secretMatches(secret));
  }

  public byte[] encryptTakeoverData(HandleId id, byte[] data) {
    return cipher.encrypt(data, id.toString());
  }

  /**
   * Decrypts the takeover data of a handle; empty if the data was altered or belongs to another
   * handle.
   */
  public Optional<byte[]> decryptTakeoverData(HandleId id, byte[] encryptedTakeoverData) {
    return cipher.decrypt(encryptedTakeoverData, id.toString());
  }
}
