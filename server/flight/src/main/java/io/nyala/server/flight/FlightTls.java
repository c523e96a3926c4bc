package io.nyala.server.flight;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.nyala.transport.tls.ServerTls;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Provides the TLS context for HTTP/2, with the keys, protocols and ciphers of {@link ServerTls}.
 * It uses BoringSSL if its native library loads, and else the JDK. Thread-safe.
 */
final class FlightTls {
  private final ServerTls tls;

  @GuardedBy("this")
  private @Nullable KeyManager keys;

  @GuardedBy("this")
  private @Nullable SslContext context;

  FlightTls(ServerTls tls) {
    this.tls = tls;
  }

  static SslProvider provider() {
    return OpenSsl.isAvailable() ? SslProvider.OPENSSL : SslProvider.JDK;
  }

  /** Returns the context for a new connection, with the current content of the key store. */
  synchronized SslContext context() throws SSLException {
    KeyManager current = tls.keyManagers()[0];
    if (context == null || !current.equals(keys)) {
      context =
          SslContextBuilder.forServer(current)
              .sslProvider(provider())
              .protocols(ServerTls.protocols())
              .ciphers(List.of(ServerTls.cipherSuites()))
              .applicationProtocolConfig(
                  new ApplicationProtocolConfig(
                      ApplicationProtocolConfig.Protocol.ALPN,
                      ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                      ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                      ApplicationProtocolNames.HTTP_2))
              .build();
      keys = current;
    }
    return context;
  }
}
