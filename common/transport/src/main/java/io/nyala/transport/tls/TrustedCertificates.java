package io.nyala.transport.tls;

import io.nyala.spi.config.ConfigKey;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.TrustStores;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.InstantSource;
import java.util.Collections;
import java.util.function.Supplier;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * The certificates that a process trusts when it calls other daemons. The certificates come from a
 * file, which is read again when it has changed. If a daemon renews its self-signed certificate, it
 * is enough to update this file. The processes that call the daemon need no restart. Thread-safe.
 */
public final class TrustedCertificates {
  /** First byte of every PKCS12 file. PEM files are text and never begin with it. */
  private static final byte PKCS12_FIRST_BYTE = 0x30;

  private final Supplier<TrustManager[]> trustManagerSupplier;

  private TrustedCertificates(Supplier<TrustManager[]> managers) {
    this.trustManagerSupplier = managers;
  }

  /**
   * Reads the trusted certificates.
   *
   * @param key configuration key of the file, for error messages
   * @param file PEM file, or PKCS12 file without password; empty for the default trust store of the
   *     Java runtime
   * @throws NyalaException INVALID_CONFIGURATION if the file cannot be read or holds no certificate
   */
  public static TrustedCertificates of(ConfigKey<String> key, String file, InstantSource clock) {
    try {
      if (file.isEmpty()) {
        TrustManager[] defaultManagers = trustManagers(null);
        return new TrustedCertificates(() -> defaultManagers);
      }
      ReloadingFile<TrustManager[]> reloadingFile =
          new ReloadingFile<>(Path.of(file), clock, path -> trustManagers(read(path)));
      return new TrustedCertificates(reloadingFile::content);
    } catch (IOException | GeneralSecurityException e) {
      throw new NyalaException(
          ErrorCode.INVALID_CONFIGURATION,
          key.name() + ": " + file + " cannot be used: " + e.getMessage(),
          e);
    }
  }

  /** Returns trust managers for the current certificates. */
  public TrustManager[] trustManagers() {
    return trustManagerSupplier.get().clone();
  }

  /**
   * Creates trust managers for the certificates in a trust store.
   *
   * @param store the trust store; null for the default trust store of the Java runtime
   */
  private static TrustManager[] trustManagers(@Nullable KeyStore store)
      throws GeneralSecurityException {
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(store);
    return trust.getTrustManagers();
  }

  private static KeyStore read(Path file) throws IOException, GeneralSecurityException {
    byte[] bytes = Files.readAllBytes(file);
    boolean isPkcs12 = bytes.length > 0 && bytes[0] == PKCS12_FIRST_BYTE;
    ByteArrayInputStream in = new ByteArrayInputStream(bytes);
    KeyStore store = isPkcs12 ? TrustStores.readPkcs12(in) : TrustStores.readPem(in);
    for (String alias : Collections.list(store.aliases())) {
      if (store.getCertificate(alias) != null) {
        return store;
      }
    }
    throw new GeneralSecurityException(
        "the trust store contains no certificate that can be read without a password");
  }
}
