package io.nyala.server.store;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Optional;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts and authenticates small messages with AES-GCM. Decrypting a message requires the key and
 * the context with which it was encrypted. The context is a string that names the place where the
 * message is stored or used, such as a file name. It serves as GCM's additional authenticated data.
 * Immutable.
 */
public final class MessageCipher {
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BYTES = 16;

  /**
   * Long messages are encrypted in slices of this size. The JVM uses the processor's AES-GCM
   * instructions only in methods that have been called often, and many small calls reach that
   * threshold sooner. Without these instructions, encryption is 25 times slower.
   */
  private static final int SLICE_BYTES = 1 << 10;

  private static final String HMAC = "HmacSHA256";

  /** The number of bytes by which an encrypted message is longer than its content. */
  public static final int OVERHEAD_BYTES = NONCE_BYTES + TAG_BYTES;

  private final byte[] key;
  private final SecureRandom randomness;

  private MessageCipher(byte[] key, SecureRandom randomness) {
    this.key = key;
    this.randomness = randomness;
  }

  /**
   * Derives a cipher from a master key. Each {@code purpose} gives an independent cipher, so the
   * same master key can be used for several purposes.
   */
  public static MessageCipher of(byte[] key, String purpose) {
    return new MessageCipher(key, new SecureRandom())
        .derive(purpose.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns a cipher whose key depends on this cipher's key and on {@code input}. */
  public MessageCipher derive(byte[] input) {
    return new MessageCipher(hmac((byte) 1, input), randomness);
  }

  /** Returns 32 bytes that only a holder of the key can compute from {@code input}. */
  public byte[] sign(byte[] input) {
    return hmac((byte) 2, input);
  }

  private byte[] hmac(byte usage, byte[] input) {
    try {
      Mac mac = Mac.getInstance(HMAC);
      mac.init(new SecretKeySpec(key, HMAC));
      mac.update(usage);
      return mac.doFinal(input);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("The Java runtime lacks " + HMAC, e);
    }
  }

  /**
   * Encrypts a message.
   *
   * @param context names the place where the message is stored or used; the context is
   *     authenticated, but not part of the result
   */
  public byte[] encrypt(byte[] content, String context) {
    byte[] nonce = new byte[NONCE_BYTES];
    randomness.nextBytes(nonce);
    byte[] encrypted = new byte[content.length + OVERHEAD_BYTES];
    System.arraycopy(nonce, 0, encrypted, 0, NONCE_BYTES);
    try {
      Cipher aesGcm = aesGcm(Cipher.ENCRYPT_MODE, encrypted, context);
      int end = NONCE_BYTES;
      for (int from = 0; from < content.length; from += SLICE_BYTES) {
        end +=
            aesGcm.update(
                content, from, Math.min(SLICE_BYTES, content.length - from), encrypted, end);
      }
      aesGcm.doFinal(encrypted, end);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("Cannot encrypt with AES-GCM", e);
    }
    return encrypted;
  }

  /**
   * Decrypts a message; returns empty if the message was altered, or was encrypted with another key
   * or context.
   */
  public Optional<byte[]> decrypt(byte[] encrypted, String context) {
    if (encrypted.length < OVERHEAD_BYTES) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          aesGcm(Cipher.DECRYPT_MODE, encrypted, context)
              .doFinal(encrypted, NONCE_BYTES, encrypted.length - NONCE_BYTES));
    } catch (AEADBadTagException e) {
      return Optional.empty();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("Cannot decrypt with AES-GCM", e);
    }
  }

  private Cipher aesGcm(int mode, byte[] encrypted, String context)
      throws GeneralSecurityException {
    Cipher aesGcm = Cipher.getInstance("AES/GCM/NoPadding");
    aesGcm.init(
        mode,
        new SecretKeySpec(hmac((byte) 3, new byte[0]), "AES"),
        new GCMParameterSpec(TAG_BYTES * Byte.SIZE, encrypted, 0, NONCE_BYTES));
    aesGcm.updateAAD(context.getBytes(StandardCharsets.UTF_8));
    return aesGcm;
  }
}
