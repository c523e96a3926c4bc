package io.nyala.security;

import io.nyala.spi.config.ConfigKey;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.Set;

/**
 * Reads a file that holds a 256-bit key as 64 hex digits. This class never writes the key to a log
 * or an error message.
 */
public final class KeyFile {
  /** Length of a key in bytes. */
  public static final int KEY_BYTES = 32;

  private static final Set<PosixFilePermission> NON_OWNER_PERMISSIONS =
      EnumSet.of(
          PosixFilePermission.GROUP_READ,
          PosixFilePermission.GROUP_WRITE,
          PosixFilePermission.OTHERS_READ,
          PosixFilePermission.OTHERS_WRITE);

  private KeyFile() {}

  /**
   * Reads the key.
   *
   * @param setting the configuration setting that names the file; used only in error messages
   * @throws NyalaException INVALID_CONFIGURATION if the file is missing, holds no key, or is
   *     accessible to users other than its owner
   */
  public static byte[] read(ConfigKey<String> setting, Path file) {
    try {
      Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(file);
      permissions.retainAll(NON_OWNER_PERMISSIONS);
      if (!permissions.isEmpty()) {
        throw invalidKeyFileError(
            setting, file, "can be read or written by other users; run chmod 600 on it");
      }
      byte[] bytes = HexFormat.of().parseHex(Files.readString(file).strip());
      if (bytes.length != KEY_BYTES) {
        throw invalidKeyFileError(setting, file, "does not contain 64 hexadecimal digits");
      }
      return bytes;
    } catch (IllegalArgumentException notAKey) {
      throw invalidKeyFileError(setting, file, "does not contain 64 hexadecimal digits");
    } catch (IOException e) {
      throw invalidKeyFileError(
          setting,
          file,
          "cannot be read; check that it exists and that the server's user may read it");
    }
  }

  private static NyalaException invalidKeyFileError(
      ConfigKey<String> setting, Path file, String problem) {
    return new NyalaException(
        ErrorCode.INVALID_CONFIGURATION, setting.name() + ": " + file + " " + problem + ".");
  }
}
