package io.nyala.security.authentication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.unboundid.ldap.listener.InMemoryDirectoryServer;
import com.unboundid.ldap.listener.InMemoryDirectoryServerConfig;
import com.unboundid.ldap.listener.InMemoryListenerConfig;
import io.nyala.security.TestCertificates;
import io.nyala.security.authentication.HttpScheme.RefusedException;
import io.nyala.spi.config.SiteConfiguration;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Passwords go to no directory but the one that is meant. */
@Tag("ci")
final class DirectoryTlsTest {
  @TempDir private static Path directory;
  private static TestCertificates ours;
  private static TestCertificates others;

  @BeforeAll
  static void create() throws Exception {
    ours = new TestCertificates(directory, "localhost");
    others = new TestCertificates(directory, "elsewhere.test");
  }

  /** Asks a server with one certificate, trusting another or the same. */
  private static String check(TestCertificates shown, TestCertificates trusted) throws Exception {
    InMemoryDirectoryServerConfig config = new InMemoryDirectoryServerConfig("dc=test");
    config.setSchema(null);
    config.setListenerConfigs(
        InMemoryListenerConfig.createLDAPSConfig(
            "ldaps",
            InetAddress.getLoopbackAddress(),
            0,
            shown.context().getServerSocketFactory(),
            null));
    InMemoryDirectoryServer server = new InMemoryDirectoryServer(config);
    server.add("dn: dc=test", "objectClass: domain", "dc: test");
    server.add("dn: uid=alice,dc=test", "uid: alice", "userPassword: of-alice");
    server.startListening();
    try {
      return LdapDirectory.of(
              new SiteConfiguration(
                  Map.of(
                      "nyala.ldap.url",
                      "ldaps://localhost:" + server.getListenPort(),
                      "nyala.ldap.tls.truststore",
                      trusted.trustStore().toString(),
                      "nyala.ldap.user.base",
                      "dc=test")))
          .authenticate("alice", "of-alice");
    } finally {
      server.shutDown(true);
    }
  }

  @Test
  void theDirectoryThatIsTrustedIsAsked() throws Exception {
    assertThat(check(ours, ours)).isEqualTo("alice");
  }

  @Test
  void aStrangersCertificateIsRefused() {
    assertThatThrownBy(() -> check(ours, others)).isInstanceOf(RefusedException.class);
  }

  @Test
  void aTrustedCertificateOfAnotherHostIsRefused() {
    assertThatThrownBy(() -> check(others, others)).isInstanceOf(RefusedException.class);
  }
}
