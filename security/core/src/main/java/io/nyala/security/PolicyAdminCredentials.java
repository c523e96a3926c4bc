package io.nyala.security;

import io.nyala.spi.config.ConfigKey;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.UnrecoverableKeyException;
import java.util.Objects;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;

/**
 * Reads the TLS key and the database password of the policy admin. The policy admin and the command
 * {@code nyala check} both use this class, so they accept the same files. No message contains a
 * password.
 */
public final class PolicyAdminCredentials {
  private PolicyAdminCredentials() {}

  /**
   * Returns the password for the policy database; empty if no password file is configured.
   *
   * @throws NyalaException INVALID_CONFIGURATION if the file cannot be read
   */
  public static String readDatabasePassword(SiteConfiguration configuration) {
    return readPassword(configuration, PolicyAdminKeys.JDBC_PASSWORD_FILE);
  }

  /**
   * Loads the key and the certificate from the configured key store.
   *
   * @throws NyalaException INVALID_CONFIGURATION if the key store cannot be read or opened
   */
  public static KeyManager[] loadTlsKeys(SiteConfiguration configuration) {
    Path store = Path.of(configuration.get(PolicyAdminKeys.TLS_KEY_STORE));
    if (!Files.isReadable(store)) {
      throw invalid(
          PolicyAdminKeys.TLS_KEY_STORE,
          "the key store " + store + " cannot be read. Check the path and the file's permissions.");
    }
    char[] password =
        readPassword(configuration, PolicyAdminKeys.TLS_KEY_STORE_PASSWORD_FILE).toCharArray();
    try (InputStream in = Files.newInputStream(store)) {
      KeyStore keys = KeyStore.getInstance("PKCS12");
      keys.load(in, password);
      KeyManagerFactory managers =
          KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      managers.init(keys, password);
      return managers.getKeyManagers();
    } catch (IOException | GeneralSecurityException e) {
      // KeyStore.load reports a wrong password as an IOException with this cause.
      if (e.getCause() instanceof UnrecoverableKeyException) {
        throw invalid(
            PolicyAdminKeys.TLS_KEY_STORE_PASSWORD_FILE,
            "the password does not open the key store "
                + store
                + ". Set this key to a file whose first line is the password.");
      }
      String reason = Objects.requireNonNullElse(e.getMessage(), "it is not a valid PKCS12 file");
      throw invalid(
          PolicyAdminKeys.TLS_KEY_STORE, "the key store " + store + " cannot be used: " + reason);
    }
  }

  /** Returns the first line of the file that a setting names; empty if the setting is empty. */
  private static String readPassword(SiteConfiguration configuration, ConfigKey<String> key) {
    String file = configuration.get(key);
    try {
      return file.isEmpty() ? "" : Files.readString(Path.of(file)).lines().findFirst().orElse("");
    } catch (IOException e) {
      throw invalid(
          key,
          "the password file '"
              + file
              + "' cannot be read. Check the path and the file's permissions.");
    }
  }

  private static NyalaException invalid(ConfigKey<String> key, String problem) {
    return new NyalaException(ErrorCode.INVALID_CONFIGURATION, key.name() + ": " + problem);
  }
}
