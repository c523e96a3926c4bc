package io.nyala.server.web.connect;

import static io.nyala.server.web.connect.ConnectSample.addresses;
import static io.nyala.server.web.connect.ConnectSample.listeners;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.server.web.connect.ClientListener.LoginMethod;
import io.nyala.spi.error.NyalaException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The settings that the page "Connect" derives from different configurations. */
final class ToolSettingsTest {
  private static final List<ClientListener> TLS = listeners(true, "sql");

  private static ConnectionChoice choice(ClusterAddresses addresses, String id) {
    return addresses.choices().stream().filter(c -> c.id().equals(id)).findFirst().orElseThrow();
  }

  private static String firstValue(ToolSettings settings) {
    return settings.fields().get(0).value();
  }

  @Test
  void nyalasDriverGetsAllCoordinatorsAndOtherToolsGetThisOne() {
    ConnectionChoice direct = addresses(TLS, "").choices().get(0);
    assertThat(firstValue(JdbcTools.java(direct)))
        .isEqualTo(
            "jdbc:nyala://c1.example.com:10000,c2.example.com:10500,c3.example.com:10000/default"
                + ";ssl=true;principal=nyala/_HOST@EX");
    assertThat(firstValue(JdbcTools.beeline(direct, "alice")))
        .isEqualTo(
            "beeline -u 'jdbc:hive2://c1.example.com:10000/default;ssl=true"
                + ";principal=nyala/c1.example.com@EX'");
    assertThat(firstValue(OdbcTools.powerQuery(direct, "")))
        .endsWith(
            ";Host=c1.example.com;Port=10000;Schema=default;HiveServerType=2;ThriftTransport=1;SSL=1"
                + ";AuthMech=1;KrbServiceName=nyala;KrbHostFQDN=c1.example.com;KrbRealm=EX");
    assertThat(firstValue(PythonTools.settings(direct, "alice").get(0))).contains("ca_cert=");
  }

  @Test
  void aBalancersPrincipalsGiveItsHostAndComeFirst() {
    ClusterAddresses addresses = addresses(TLS, "", "HTTP/lb@EX", "nyala/lb@EX");
    assertThat(firstValue(JdbcTools.java(addresses.choices().get(0))))
        .isEqualTo("jdbc:nyala://lb:10000/default;ssl=true;failover=true;principal=nyala/lb@EX");
    assertThat(firstValue(OdbcTools.powerQuery(choice(addresses, "balancer-http-kerberos"), "")))
        .contains("Host=lb;Port=10001", "HTTPPath=/sql", "KrbServiceName=HTTP;KrbHostFQDN=lb;");
  }

  @Test
  void kerberosThroughABalancerNeedsAPrincipalOfAllCoordinators() {
    ClusterAddresses addresses = addresses(TLS, "thrift-http=lb:443");
    assertThat(addresses.choices().stream().map(ConnectionChoice::id))
        .filteredOn(id -> id.startsWith("balancer"))
        .containsExactly("balancer-http-password");
    assertThat(firstValue(JdbcTools.java(addresses.choices().get(0))))
        .isEqualTo(
            "jdbc:nyala://lb:443/default;transport=http;httpPath=sql;ssl=true;failover=true"
                + ";auth=password");

    ConnectionChoice withoutHttp =
        addresses(TLS, "thrift-http=lb:443", "nyala/lb@EX").choices().get(0);
    assertThat(firstValue(JdbcTools.java(withoutHttp))).endsWith(";principal=nyala/lb@EX");
    assertThat(OdbcTools.tableau(withoutHttp).fields()).isEmpty();
    assertThat(PythonTools.settings(withoutHttp, "alice").get(0).cautions().get(0))
        .contains("HTTP/<host>");
  }

  @Test
  void discoveryOverHttpNamesATrustStore() {
    assertThat(firstValue(JdbcTools.java(choice(addresses(TLS, ""), "zookeeper-http-kerberos"))))
        .isEqualTo(
            "jdbc:nyala://z1:2181,z2:2181/default;serviceDiscoveryMode=zooKeeper"
                + ";zooKeeperNamespace=nyala/http;transport=http;httpPath=sql;ssl=true"
                + ";trustStore=ca.pem;principal=nyala/_HOST@EX");
  }

  @Test
  void pythonGetsNoCodeForAPortThatDemandsEncryptionByKerberos() {
    ConnectionChoice direct = addresses(listeners(false, "sql"), "").choices().get(0);
    ToolSettings python = PythonTools.settings(direct, "alice").get(0);
    assertThat(python.fields()).isEmpty();
    assertThat(python.cautions().get(0)).contains("nyala.thrift.sasl.qop");
    assertThat(firstValue(JdbcTools.java(direct))).doesNotContain("saslQop", "ssl");
  }

  @Test
  void quotesInValuesStayInsideTheStringsOfShellAndPython() {
    ConnectionChoice choice = choice(addresses(listeners(true, "a'b"), ""), "direct-http-password");
    assertThat(firstValue(JdbcTools.beeline(choice, "o'x")))
        .endsWith("httpPath=a'\\''b;ssl=true' -n 'o'\\''x' -p");
    assertThat(firstValue(PythonTools.settings(choice, "o'\\").get(0)))
        .contains("http_path='a\\'b'", "user='o\\'\\\\'");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"lb:1", "thrift=lb", "thrift=lb:65536", "status=lb:1", "thrift=a:1,thrift=b:1"})
  void anInvalidAddressOfABalancerIsRefused(String text) {
    assertThatThrownBy(() -> addresses(TLS, text))
        .isInstanceOf(NyalaException.class)
        .hasMessageContaining("nyala.http.connect.balancer");
  }

  @Test
  void flightIsShownOnlyIfItsPortIsOpenAndIsNoChoiceOfThriftTools() {
    assertThat(addresses(TLS, "").flightTools()).isEmpty();
    ClusterAddresses open =
        addresses(ConnectSample.listenersWithFlight("sql", LoginMethod.KERBEROS), "");
    assertThat(open.choices()).hasSameSizeAs(addresses(TLS, "").choices());
    List<ToolSettings> tools = open.flightTools().orElseThrow().settings("alice");
    assertThat(tools.toString())
        .contains("'grpc+tls://c1.example.com:10003'", "--url 'http://c1.example.com:21051')")
        .doesNotContain("getpass");
    assertThat(firstValue(tools.get(1)))
        .isEqualTo("jdbc:arrow-flight-sql://c1.example.com:10003/?tlsRootCerts=ca.pem");
  }

  @Test
  void flightPrefersTheBalancerAndQuotesTheUser() {
    ClusterAddresses addresses =
        addresses(ConnectSample.listenersWithFlight("sql", LoginMethod.values()), "flight=lb:443");
    assertThat(addresses.flightTools().orElseThrow().settings("o'neil\\").toString())
        .contains("'grpc+tls://lb:443'", "authenticate_basic_token('o\\'neil\\\\', getpass())");
  }
}
