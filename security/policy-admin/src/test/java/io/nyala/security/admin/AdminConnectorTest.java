package io.nyala.security.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.security.TestCertificates;
import io.nyala.spi.config.SiteConfiguration;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AdminConnectorTest {
  private static final String PASSWORD = "only-for-tests";

  @TempDir private Path directory;
  private int stores;

  @Test
  void theAnnouncedUrlSaysWhetherTlsIsUsed() {
    SiteConfiguration plain = new SiteConfiguration(Map.of("nyala.bind.host", "localhost"));
    SiteConfiguration tls =
        new SiteConfiguration(
            Map.of("nyala.bind.host", "localhost", "nyala.policy.admin.tls.keystore", "admin.p12"));
    assertThat(PolicyAdminMain.url(plain, 6080)).isEqualTo("http://localhost:6080");
    assertThat(PolicyAdminMain.url(tls, 6080)).isEqualTo("https://localhost:6080");
  }

  @Test
  @Tag("ci")
  void aRenewedCertificateNeedsNoRestart() throws Exception {
    Path used = directory.resolve("used.p12");
    Path first = store();
    Path second = store();
    put(first, used);
    Files.writeString(directory.resolve("password"), PASSWORD);
    Server server = new Server();
    ServerConnector connector =
        AdminConnector.createAndAdd(
            server,
            new SiteConfiguration(
                Map.of(
                    "nyala.bind.host",
                    "localhost",
                    "nyala.policy.admin.port",
                    "0",
                    "nyala.policy.admin.tls.keystore",
                    used.toString(),
                    "nyala.policy.admin.tls.keystore.password.file",
                    directory.resolve("password").toString())));
    server.start();
    try {
      assertThat(shown(connector, first)).isEqualTo(certificate(first));
      put(second, used);
      assertThat(shown(connector, second)).isEqualTo(certificate(second));
      put(Files.writeString(directory.resolve("garbage"), "no key store"), used);
      assertThat(shown(connector, second)).as("the old one stays").isEqualTo(certificate(second));
    } finally {
      server.stop();
    }
  }

  @Test
  void theErrorNamesTheFileThatIsWrong() throws Exception {
    Path valid = store();
    Path garbage = Files.writeString(directory.resolve("garbage"), "no key store");
    Path wrongPassword = Files.writeString(directory.resolve("password"), "wrong");
    assertThatThrownBy(() -> createConnector(garbage, wrongPassword))
        .hasMessageContaining(garbage + " cannot be used");
    assertThatThrownBy(() -> createConnector(valid, wrongPassword))
        .hasMessageContaining("the password does not open the key store");
    assertThatThrownBy(() -> createConnector(valid, directory.resolve("missing")))
        .hasMessageContaining("missing' cannot be read");
  }

  private static void createConnector(Path store, Path passwordFile) {
    AdminConnector.createAndAdd(
        new Server(),
        new SiteConfiguration(
            Map.of(
                "nyala.policy.admin.tls.keystore", store.toString(),
                "nyala.policy.admin.tls.keystore.password.file", passwordFile.toString())));
  }

  private void put(Path store, Path used) throws Exception {
    Path copy = Files.copy(store, directory.resolve("next"), StandardCopyOption.REPLACE_EXISTING);
    Files.setLastModifiedTime(copy, FileTime.fromMillis(1_000_000L * ++stores));
    Files.move(copy, used, StandardCopyOption.REPLACE_EXISTING);
  }

  private Path store() throws Exception {
    Path file = directory.resolve("store" + ++stores);
    String arguments = "-genkeypair -alias a -keyalg EC -dname CN=localhost -keystore " + file;
    TestCertificates.runKeytool(PASSWORD, List.of(arguments.split(" ")));
    return file;
  }

  private static KeyStore open(Path store) throws Exception {
    return KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray());
  }

  private static Certificate certificate(Path store) throws Exception {
    return open(store).getCertificate("a");
  }

  /** The certificate that the port shows to who trusts a store's. */
  private static Certificate shown(ServerConnector connector, Path trusted) throws Exception {
    KeyStore known = KeyStore.getInstance("PKCS12");
    known.load(null, null);
    known.setCertificateEntry("a", certificate(trusted));
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(known);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    try (SSLSocket socket =
        (SSLSocket)
            context.getSocketFactory().createSocket("localhost", connector.getLocalPort())) {
      socket.startHandshake();
      return socket.getSession().getPeerCertificates()[0];
    }
  }
}
