package io.nyala.security.admin;

import io.nyala.security.PolicyAdminCredentials;
import io.nyala.security.PolicyAdminKeys;
import io.nyala.security.ranger.client.PolicyTls;
import io.nyala.spi.config.ProcessKeys;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.error.NyalaException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.GeneralSecurityException;
import javax.net.ssl.SSLContext;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.SecureRequestCustomizer;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.server.handler.ErrorHandler;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the Jetty connector for the REST interface of the policy admin, Nyala's policy server.
 * The connector uses TLS 1.2 or 1.3 with a key store. Without a key store, the connector uses
 * unencrypted HTTP, provided that the configuration allows unencrypted connections.
 */
final class AdminConnector {
  private static final Logger log = LoggerFactory.getLogger(AdminConnector.class);
  private static final int MAX_HEADER_BYTES = 64 << 10;
  private static final int IDLE_TIMEOUT_MILLIS = 30_000;
  private static final int MAX_CONNECTIONS = 1_000;

  /** Cipher suites with forward secrecy and authenticated encryption. */
  private static final String ALLOWED_CIPHER_SUITES =
      "TLS_(AES|CHACHA20|ECDHE)_(.*_)?(GCM|POLY1305)_.*";

  private AdminConnector() {}

  static boolean usesTls(SiteConfiguration configuration) {
    return !configuration.get(PolicyAdminKeys.TLS_KEY_STORE).isEmpty();
  }

  /**
   * Creates the connector and adds it to the server.
   *
   * @throws NyalaException INVALID_CONFIGURATION if TLS is missing on an address that other
   *     machines can reach, or if the key store cannot be read
   */
  static ServerConnector createAndAdd(Server server, SiteConfiguration configuration) {
    String host = configuration.get(ProcessKeys.BIND_HOST);
    HttpConfiguration http = new HttpConfiguration();
    http.setSendServerVersion(false);
    http.setRequestHeaderSize(MAX_HEADER_BYTES);
    ServerConnector connector;
    if (usesTls(configuration)) {
      // Passing false turns off Jetty's check of the requested host name (SNI). Clients verify the
      // host name against the certificate themselves.
      http.addCustomizer(new SecureRequestCustomizer(false));
      connector =
          new ServerConnector(
              server,
              1,
              1,
              new SslConnectionFactory(
                  new ReloadingSslContextFactory(configuration), HttpVersion.HTTP_1_1.asString()),
              new HttpConnectionFactory(http));
    } else {
      PolicyTls.requireCleartextAllowed(configuration, host, "The policy admin's port");
      connector = new ServerConnector(server, 1, 1, new HttpConnectionFactory(http));
    }
    connector.setHost(host);
    connector.setPort(configuration.get(PolicyAdminKeys.PORT));
    connector.setIdleTimeout(IDLE_TIMEOUT_MILLIS);
    server.addConnector(connector);
    // Jetty 12.1 can fail a connection's next request while it completes an error page of its own.
    ErrorHandler errorPages = new ErrorHandler();
    server.setErrorHandler(
        (request, response, callback) -> {
          response.getHeaders().put(HttpHeader.CONNECTION, "close");
          return errorPages.handle(request, response, callback);
        });
    server.addBean(new NetworkConnectionLimit(MAX_CONNECTIONS, connector));
    return connector;
  }

  private static SSLContext createSslContext(SiteConfiguration configuration) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(PolicyAdminCredentials.loadTlsKeys(configuration), null, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("This Java runtime does not support TLS", e);
    }
  }

  /**
   * Uses the current content of the key store for each new connection, so that a renewed
   * certificate needs no restart. If the new file cannot be used, the old certificate stays in use.
   */
  private static final class ReloadingSslContextFactory extends SslContextFactory.Server {
    private final SiteConfiguration configuration;
    private final Path keyStoreFile;

    // guarded by this
    private SSLContext currentContext;
    private FileTime lastModified;

    ReloadingSslContextFactory(SiteConfiguration configuration) {
      this.configuration = configuration;
      this.keyStoreFile = Path.of(configuration.get(PolicyAdminKeys.TLS_KEY_STORE));
      this.currentContext = createSslContext(configuration);
      this.lastModified = modificationTime(keyStoreFile);
      setSslContext(currentContext);
      setIncludeProtocols("TLSv1.3", "TLSv1.2");
      setIncludeCipherSuites(ALLOWED_CIPHER_SUITES);
      setRenegotiationAllowed(false);
    }

    private static FileTime modificationTime(Path store) {
      try {
        return Files.getLastModifiedTime(store);
      } catch (IOException e) {
        return FileTime.fromMillis(0); // The key store is being replaced by a new file.
      }
    }

    @Override
    public synchronized SSLContext getSslContext() {
      FileTime currentModifiedTime = modificationTime(keyStoreFile);
      if (!currentModifiedTime.equals(lastModified)) {
        lastModified = currentModifiedTime;
        try {
          currentContext = createSslContext(configuration);
          log.info("Loaded the new certificate from {}", keyStoreFile);
        } catch (NyalaException e) {
          log.error(
              "The new certificate cannot be loaded, so the old one stays in use: {}",
              e.getMessage());
        }
      }
      return currentContext;
    }
  }
}
