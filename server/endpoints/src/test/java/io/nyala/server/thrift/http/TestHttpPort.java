package io.nyala.server.thrift.http;

import io.nyala.security.authentication.NegotiateScheme;
import io.nyala.security.kerberos.KerberosLogin;
import io.nyala.security.kerberos.SpnegoAcceptor;
import io.nyala.server.thrift.TestEndpoint;
import io.nyala.spi.config.SiteConfiguration;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Starts an HTTP port with Kerberos login for a test endpoint, on a free port of loopback. */
public final class TestHttpPort {
  private TestHttpPort() {}

  public static ThriftHttpServer start(TestEndpoint endpoint, KerberosLogin login)
      throws IOException {
    return ThriftHttpServer.start(
        new SiteConfiguration(
            Map.of("nyala.bind.host", "localhost", "nyala.thrift.http.port", "0")),
        new ThriftHttpServer.Limits(64 * 1024, 8, 100),
        List.of(new NegotiateScheme(List.of(SpnegoAcceptor.forSaslPrincipal(login)))),
        Optional.empty(),
        TestEndpoint.identities(),
        endpoint.calls,
        Optional.empty());
  }
}
