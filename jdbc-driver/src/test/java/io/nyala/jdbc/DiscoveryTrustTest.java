package io.nyala.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.jdbc.discovery.DiscoveredServer;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;

/**
 * A node in ZooKeeper cannot by itself make the driver trust a server. These tests only build
 * options; nothing connects to the addresses, which are reserved for documentation.
 */
class DiscoveryTrustTest {
  private static final String QUORUM = "192.0.2.1";
  private static final String SERVER = "192.0.2.2";
  private static final String USUAL = "nyala/_HOST@R";
  private static final String PASSWORD = ";auth=password;user=a;password=b";

  private static DiscoveredServer node(String host, String mode, boolean tls, String principal)
      throws SQLException {
    return new DiscoveredServer(
        String.join(
            ";hive.server2.",
            "hive.server2.thrift.bind.host=" + host,
            "transport.mode=" + mode,
            "thrift.port=1",
            "thrift.http.port=1",
            "use.SSL=" + tls,
            "authentication.kerberos.principal=" + principal));
  }

  private static ConnectionUrl options(String quorum, String properties, DiscoveredServer node)
      throws SQLException {
    return ConnectionUrl.parse(
            "jdbc:nyala://" + quorum + "/;serviceDiscoveryMode=zooKeeper" + properties, null)
        .forDiscoveredServer(node);
  }

  @Test
  void credentialsThatTheirReceiverCanUseNeedTheUsersOwnTrustStore() throws SQLException {
    DiscoveredServer remote = node(SERVER, "http", true, USUAL);
    DiscoveredServer localWithoutTls = node("127.0.0.1", "http", false, USUAL);
    for (String login : new String[] {PASSWORD, ";auth=jwt;token=t", ""}) {
      assertThatThrownBy(() -> options(QUORUM, login, remote)).hasMessageContaining("trustStore");
      assertThatThrownBy(() -> options(QUORUM, login + ";trustStore=ca.pem", localWithoutTls))
          .hasMessageContaining("ssl=true");
      assertThat(options(QUORUM, login + ";trustStore=ca.pem", remote).usesTls()).isTrue();
      assertThat(options("127.0.0.1", login, localWithoutTls).usesHttp()).isTrue();
    }
  }

  @Test
  void aNodeCannotNameThePrincipalOfAnotherService() throws SQLException {
    DiscoveredServer other = node(SERVER, "binary", false, "host/_HOST@R");
    assertThatThrownBy(() -> options(QUORUM, "", other))
        .hasMessageContaining("Set the property principal");
    assertThat(options(QUORUM, ";principal=hive/c@R", other).serverPrincipal())
        .isEqualTo("hive/c@R");
    assertThat(options(QUORUM, "", node(SERVER, "binary", false, USUAL)).host()).isEqualTo(SERVER);
  }
}
