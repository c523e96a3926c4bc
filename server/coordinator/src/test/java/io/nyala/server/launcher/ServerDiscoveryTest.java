package io.nyala.server.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.server.thrift.HiveDriverProcess;
import io.nyala.server.thrift.TestEndpoint;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.transport.sasl.ServicePrincipal;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.server.NIOServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ServerDiscoveryTest {
  private static final ServicePrincipal PRINCIPAL =
      ServicePrincipal.parse("nyala/localhost@NYALA.TEST");

  private static ServerDiscovery discovery(Map<String, String> settings) {
    return new ServerDiscovery(new SiteConfiguration(settings), PRINCIPAL);
  }

  @Test
  void eachPortHasItsNamespace() {
    Map<String, Integer> ports = Map.of("thrift", 10000, "thrift-http", 10001, "http", 8080);
    assertThat(discovery(Map.of()).discoveryNodes(ports)).isEmpty();
    Map<String, String> settings =
        Map.of(
            "nyala.bind.host", "localhost",
            "nyala.thrift.zookeeper.namespace", "/hiveserver2/",
            "nyala.thrift.http.zookeeper.namespace", "nyala/http",
            "nyala.thrift.sasl.qop", "auth,auth-int");
    List<ServerDiscovery.DiscoveryNode> entries = discovery(settings).discoveryNodes(ports);
    assertThat(entries)
        .extracting(ServerDiscovery.DiscoveryNode::namespace)
        .containsExactly("hiveserver2", "nyala/http");
    assertThat(entries.get(0).name())
        .isEqualTo("serverUri=localhost:10000;version=4.0.1;sequence=");
    assertThat(entries.get(0).content())
        .contains("sasl.qop=auth-int;", "principal=nyala/_HOST@NYALA.TEST;", "use.SSL=false");
    assertThat(entries.get(1).content())
        .contains("transport.mode=http;", "http.port=10001;", "http.path=cliservice;");
    assertThat(discovery(settings).discoveryNodes(Map.of("thrift", 10000))).hasSize(1);
  }

  /** The URL of clusters, which names no server. */
  @Test
  @Tag("ci")
  void driversFindTheServerInZooKeeper(@TempDir Path directory) throws Exception {
    ZooKeeperServer storage =
        new ZooKeeperServer(
            Files.createDirectory(directory.resolve("snapshots")).toFile(),
            Files.createDirectory(directory.resolve("log")).toFile(),
            2_000);
    NIOServerCnxnFactory port = new NIOServerCnxnFactory();
    port.configure(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 10);
    port.startup(storage);
    String quorum = "127.0.0.1:" + port.getLocalPort();
    ZooKeeper zooKeeper = new ZooKeeper(quorum, 60_000, event -> {});
    try (TestEndpoint endpoint = new TestEndpoint()) {
      Map<String, String> settings =
          Map.of("nyala.bind.host", "localhost", "nyala.thrift.zookeeper.namespace", "hiveserver2");
      ServerDiscovery.DiscoveryNode entry =
          discovery(settings).discoveryNodes(Map.of("thrift", endpoint.port())).get(0);
      zooKeeper.create(
          "/" + entry.namespace(), new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
      zooKeeper.create(
          "/" + entry.namespace() + "/" + entry.name(),
          entry.content().getBytes(StandardCharsets.UTF_8),
          ZooDefs.Ids.READ_ACL_UNSAFE,
          CreateMode.EPHEMERAL_SEQUENTIAL);
      HiveDriverProcess client = new HiveDriverProcess(directory);
      String output =
          client.run(
              "4.0.1",
              client.keytabLogin("alice"),
              "jdbc:hive2://"
                  + quorum
                  + "/default;serviceDiscoveryMode=zooKeeper;zooKeeperNamespace=hiveserver2",
              "user");
      assertThat(output).isEqualTo("> user\n_c0:string\nalice\n");
    } finally {
      zooKeeper.close();
      port.shutdown();
    }
  }
}
