package io.nyala.server.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.security.kerberos.KerberosLogin;
import io.nyala.security.kerberos.SpnegoAcceptor;
import io.nyala.server.thrift.OwnDriver;
import io.nyala.server.thrift.TestEndpoint;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.transport.testing.KerberosRealm;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import org.ietf.jgss.GSSContext;
import org.ietf.jgss.GSSManager;
import org.ietf.jgss.Oid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Everything else is tested against Kerby; here the server meets MIT's KDC. */
@EnabledIf("io.nyala.server.launcher.MitKdc#isInstalled")
class MitKerberosTest {
  private static final String SERVICE = "nyala/localhost";
  private static final String KRB5_CONF = "java.security.krb5.conf";

  @TempDir private Path directory;

  @Test
  void loginTicketsAndSpnego() throws Exception {
    KerberosRealm.shared(); // sets the property, once
    String others = System.getProperty(KRB5_CONF);
    try (MitKdc kdc = new MitKdc(directory);
        TestEndpoint endpoint = new TestEndpoint()) {
      Path alice = kdc.keytab("alice");
      System.setProperty(KRB5_CONF, kdc.krb5Conf().toString());
      try (KerberosLogin login = login(kdc, SERVICE);
          KerberosLogin http = login(kdc, "HTTP/localhost");
          KerberosLogin client = KerberosLogin.logInAsInitiator("alice@" + MitKdc.REALM, alice);
          ClientPorts ports = open(login, http, endpoint);
          OwnDriver driver = new OwnDriver()) {
        String thrift = url(ports, "thrift", SERVICE, alice);
        assertThat(driver.ask(thrift, "user")).containsExactly("alice");
        assertThat(driver.ask(thrift + ";saslQop=auth-int", "rows 10000")).hasSize(10_000);
        assertThat(driver.ask(url(ports, "thrift-http", SERVICE, alice), "user"))
            .containsExactly("alice");
        assertThatThrownBy(() -> driver.connect(url(ports, "thrift", "other/localhost", alice)))
            .isInstanceOfSatisfying(
                SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("28000"));

        SpnegoAcceptor.AcceptedClient accepted =
            new SpnegoAcceptor(http).accept(client.callAsPrincipal(MitKerberosTest::spnegoToken));
        assertThat(accepted.principal()).isEqualTo("alice@" + MitKdc.REALM);
      }
    } finally {
      System.setProperty(KRB5_CONF, others);
    }
  }

  private static KerberosLogin login(MitKdc kdc, String name) throws Exception {
    return KerberosLogin.logInAsInitiator(name + "@" + MitKdc.REALM, kdc.keytab(name));
  }

  private static ClientPorts open(KerberosLogin login, KerberosLogin http, TestEndpoint endpoint)
      throws Exception {
    return ClientPorts.open(
        new SiteConfiguration(
            Map.of(
                "nyala.bind.host", "127.0.0.1",
                "nyala.thrift.port", "0",
                "nyala.thrift.http.port", "0",
                "nyala.thrift.http.authentication", "kerberos")),
        login,
        http,
        TestEndpoint.identities(),
        Optional.empty(),
        endpoint.calls,
        Optional.empty());
  }

  private static String url(ClientPorts ports, String port, String server, Path keytab) {
    return "jdbc:nyala://localhost:%d/;principal=%s@%s;user.principal=alice@%3$s;keytab=%s%s"
        .formatted(
            ports.portNumbersByListener().get(port),
            server,
            MitKdc.REALM,
            keytab,
            port.equals("thrift-http") ? ";transport=http" : "");
  }

  private static byte[] spnegoToken() throws Exception {
    GSSManager manager = GSSManager.getInstance();
    GSSContext context =
        manager.createContext(
            manager.createName("HTTP/localhost@" + MitKdc.REALM, new Oid("1.2.840.113554.1.2.2.1")),
            new Oid("1.3.6.1.5.5.2"),
            null,
            GSSContext.DEFAULT_LIFETIME);
    try {
      return context.initSecContext(new byte[0], 0, 0);
    } finally {
      context.dispose();
    }
  }
}
