package io.nyala.security.ranger;

import io.nyala.security.KeyFile;
import io.nyala.security.SecurityKeys;
import io.nyala.spi.error.NyalaException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.HexFormat;

/**
 * Holds the 256-bit key with which coordinators sign access decisions (the records of authorization
 * checks) and executors verify these decisions. The key never appears in a log or message.
 */
public final class DecisionSigningKey {
  private final byte[] bytes;

  public DecisionSigningKey(byte[] bytes) {
    if (bytes.length != KeyFile.KEY_BYTES) {
      throw new IllegalArgumentException(
          "The decision signing key must have "
              + KeyFile.KEY_BYTES
              + " bytes, but has "
              + bytes.length);
    }
    this.bytes = bytes.clone();
  }

  byte[] bytes() {
    return bytes.clone();
  }

  /**
   * @throws NyalaException INVALID_CONFIGURATION if the file is missing, holds no key, or is
   *     accessible to users other than its owner
   */
  public static DecisionSigningKey read(Path file) {
    return new DecisionSigningKey(KeyFile.read(SecurityKeys.DECISION_KEY_FILE, file));
  }

  /** Writes a new random key to a file that only its owner can read. Fails if the file exists. */
  public static void generate(Path file) throws IOException {
    byte[] random = new byte[KeyFile.KEY_BYTES];
    new SecureRandom().nextBytes(random);
    Files.createFile(
        file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    Files.writeString(
        file,
        HexFormat.of().formatHex(random) + "\n",
        StandardCharsets.US_ASCII,
        StandardOpenOption.WRITE);
  }
}
