package io.nyala.security.ranger.client;

import io.nyala.security.SecurityKeys;
import io.nyala.security.authentication.Loopback;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.TrustStores;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * Enforces TLS between the policy admin (the server that stores policies) and its clients. SPNEGO
 * authenticates the client to the policy admin, but does not protect the downloaded content.
 * Without TLS, an attacker on the network could replace the policies. The policy admin and its
 * clients therefore require TLS for traffic that leaves the machine, unless {@code
 * nyala.policy.admin.cleartext} is {@code any}.
 */
public final class PolicyTls {
  private PolicyTls() {}

  /**
   * Throws unless the configuration allows an endpoint to work without TLS.
   *
   * @param host host name or address of the endpoint: a server's bind address, or a client's target
   * @param endpointDescription names the endpoint in the error message, for example by its
   *     configuration key
   * @throws NyalaException INVALID_CONFIGURATION
   */
  public static void requireCleartextAllowed(
      SiteConfiguration configuration, String host, String endpointDescription) {
    String cleartextScope = configuration.get(SecurityKeys.POLICY_ADMIN_CLEARTEXT);
    if (!cleartextScope.equals("loopback") && !cleartextScope.equals("any")) {
      throw invalidConfigurationError(
          "nyala.policy.admin.cleartext is '" + cleartextScope + "'. Set it to loopback or any.");
    }
    if (cleartextScope.equals("loopback") && !Loopback.isLoopbackHost(host)) {
      throw invalidConfigurationError(
          endpointDescription
              + " has no TLS on "
              + host
              + ", which is not a loopback address. Configure a certificate and https, or set"
              + " nyala.policy.admin.cleartext to 'any' to allow unencrypted connections.");
    }
  }

  /**
   * Loads the certificates that are trusted for https connections to the policy admin. Returns
   * empty if no trust store is configured; the Java runtime's default certificates then apply. For
   * each URL without https, this method checks that an unencrypted connection is allowed.
   *
   * @throws NyalaException INVALID_CONFIGURATION
   */
  public static Optional<SSLContext> loadTrustedCertificates(SiteConfiguration configuration) {
    boolean usesTls = false;
    for (URI url :
        PolicyAdminUrls.parse(configuration.get(SecurityKeys.POLICY_ADMIN_URL)).inOrder()) {
      if ("https".equals(url.getScheme())) {
        usesTls = true;
      } else {
        requireCleartextAllowed(configuration, url.getHost(), "nyala.policy.admin.url");
      }
    }
    String file = configuration.get(SecurityKeys.POLICY_ADMIN_TRUST_STORE);
    if (!usesTls || file.isEmpty()) {
      return Optional.empty();
    }
    try (InputStream in = Files.newInputStream(Path.of(file))) {
      return Optional.of(TrustStores.clientContext(TrustStores.readPkcs12(in)));
    } catch (IOException | GeneralSecurityException e) {
      throw invalidConfigurationError(
          "nyala.policy.admin.tls.truststore: " + file + " cannot be read: " + e.getMessage());
    }
  }

  private static NyalaException invalidConfigurationError(String message) {
    return new NyalaException(ErrorCode.INVALID_CONFIGURATION, message);
  }
}
