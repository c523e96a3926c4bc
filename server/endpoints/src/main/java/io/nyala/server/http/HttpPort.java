package io.nyala.server.http;

import io.nyala.security.authentication.Loopback;
import io.nyala.spi.config.ConfigKey;
import io.nyala.spi.config.ProcessKeys;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.transport.tls.ServerTls;
import io.nyala.transport.tls.TlsConfigKeys;
import java.util.Optional;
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

/** Adds HTTP/1.1 ports, with or without TLS, to a Jetty server. */
public final class HttpPort {
  private static final int MAX_HEADER_BYTES = 80 * 1024;

  /**
   * The idle timeout while a port is at its connection limit. Closing idle connections early makes
   * room for new clients.
   */
  private static final long IDLE_TIMEOUT_AT_LIMIT_MILLIS = 5_000;

  private static final int ACCEPT_QUEUE_SIZE = 1_024;

  private HttpPort() {}

  /**
   * Returns the TLS settings of a port; empty if the port does not use TLS. A port without TLS must
   * be bound to a loopback address, unless the setting {@code cleartextKey} allows any address.
   *
   * @param listener the port's name in {@link TlsConfigKeys#LISTENERS}
   * @param portKey configuration key of the port, for error messages
   * @param cleartextKey configuration key that defines where clear text is allowed, {@code
   *     loopback} or {@code any}
   * @throws NyalaException INVALID_CONFIGURATION if other hosts could connect without TLS, or if
   *     the key store cannot be used
   */
  public static Optional<ServerTls> tlsSettings(
      SiteConfiguration configuration,
      String listener,
      ConfigKey<Integer> portKey,
      ConfigKey<String> cleartextKey) {
    String host = configuration.get(ProcessKeys.BIND_HOST);
    Optional<ServerTls> tls = ServerTls.of(configuration, listener);
    if (tls.isEmpty()
        && configuration.get(cleartextKey).equals("loopback")
        && !Loopback.isLoopbackHost(host)) {
      throw new NyalaException(
          ErrorCode.INVALID_CONFIGURATION,
          portKey.name()
              + " would accept connections without TLS on "
              + host
              + ", which is not a loopback address; set "
              + TlsConfigKeys.KEY_STORE.name()
              + " and list the port in "
              + TlsConfigKeys.LISTENERS.name()
              + ", or set "
              + cleartextKey.name()
              + " to 'any' to allow unencrypted connections.");
    }
    return tls;
  }

  /**
   * Adds the port to a server that has not started.
   *
   * @param tls empty for clear text
   * @param maxConnections maximum number of open connections; further clients wait until a
   *     connection is closed or reaches its idle timeout
   */
  public static ServerConnector addConnector(
      Server server, String host, int port, Optional<ServerTls> tls, int maxConnections) {
    HttpConfiguration http = new HttpConfiguration();
    http.setSendServerVersion(false);
    http.setRequestHeaderSize(MAX_HEADER_BYTES);
    http.setHeaderCacheSize(0); // otherwise each idle connection would keep a header cache
    ServerConnector connector;
    if (tls.isPresent()) {
      // The argument false turns off Jetty's check of the requested host name (SNI). Clients verify
      // the host name against the certificate themselves.
      http.addCustomizer(new SecureRequestCustomizer(false));
      connector =
          new ServerConnector(
              server,
              1,
              1,
              new SslConnectionFactory(
                  new RenewingSslContextFactory(tls.get()), HttpVersion.HTTP_1_1.asString()),
              new HttpConnectionFactory(http));
    } else {
      connector = new ServerConnector(server, 1, 1, new HttpConnectionFactory(http));
    }
    connector.setHost(host);
    connector.setPort(port);
    connector.setAcceptQueueSize(ACCEPT_QUEUE_SIZE);
    server.addConnector(connector);
    // Jetty 12.1 can fail a connection's next request while it completes an error page of its own.
    ErrorHandler errorPages = new ErrorHandler();
    server.setErrorHandler(
        (request, response, callback) -> {
          response.getHeaders().put(HttpHeader.CONNECTION, "close");
          return errorPages.handle(request, response, callback);
        });
    NetworkConnectionLimit limit = new NetworkConnectionLimit(maxConnections, connector);
    limit.setEndPointIdleTimeout(IDLE_TIMEOUT_AT_LIMIT_MILLIS);
    server.addBean(limit);
    return connector;
  }

  /**
   * A TLS configuration for Jetty that gets the current SSLContext for each new connection. A
   * renewed certificate therefore takes effect without a restart.
   */
  private static final class RenewingSslContextFactory extends SslContextFactory.Server {
    private final ServerTls tls;

    RenewingSslContextFactory(ServerTls tls) {
      this.tls = tls;
      setSslContext(tls.context());
      setIncludeProtocols(ServerTls.protocols());
      setIncludeCipherSuites(ServerTls.cipherSuites());
      setExcludeCipherSuites();
      setRenegotiationAllowed(false);
    }

    @Override
    public SSLContext getSslContext() {
      return tls.context();
    }
  }
}
