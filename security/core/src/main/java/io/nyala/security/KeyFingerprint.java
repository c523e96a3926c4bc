package io.nyala.security;

import io.nyala.spi.config.ConfigKey;
import io.nyala.spi.security.Sha256;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.Key;
import java.util.HexFormat;
import javax.crypto.spec.SecretKeySpec;

/**
 * Computes the fingerprint of a secret key, so that processes can check that they have the same
 * key. The fingerprint is the first 48 bits of the HMAC of a fixed text, computed with that key.
 * The fingerprint does not reveal the key and is not a valid signature, so it may appear in logs
 * and messages.
 */
public final class KeyFingerprint {
  private static final String ALGORITHM = "HmacSHA256";
  private static final int LENGTH_BYTES = 6;

  private KeyFingerprint() {}

  /** Returns the fingerprint of the key in a file; see {@link KeyFile#read} for the errors. */
  public static String of(ConfigKey<String> setting, Path file) {
    Key key = new SecretKeySpec(KeyFile.read(setting, file), ALGORITHM);
    byte[] digest = Sha256.hmac(key, "Nyala key fingerprint".getBytes(StandardCharsets.US_ASCII));
    return HexFormat.of().formatHex(digest, 0, LENGTH_BYTES);
  }
}
