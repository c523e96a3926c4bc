package io.nyala.server.launcher;

import io.nyala.server.http.JsonText;
import io.nyala.server.thrift.http.ThriftHttpKeys;
import io.nyala.spi.config.ConfigKey;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.transport.sasl.QualityOfProtection;
import io.nyala.transport.sasl.ServicePrincipal;
import io.nyala.transport.tls.ServerTls;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Builds the ZooKeeper nodes through which Hive's drivers find a server when they use {@code
 * serviceDiscoveryMode=zooKeeper} or {@code zooKeeperHA}. Each node holds the connection settings
 * of one server, in HiveServer2's format (ZooKeeperHiveHelper of Hive 4.0.1).
 *
 * <p>A node can describe only one port. Therefore the binary Thrift port and the HTTP port are
 * published under different parent nodes, which Hive calls namespaces. All coordinators must
 * publish the same settings, except for the host.
 */
record ServerDiscovery(SiteConfiguration configuration, ServicePrincipal principal) {
  /**
   * The Hive version that appears in the names of the nodes. Hive's command {@code hiveserver2
   * --deregister} uses this version to select the nodes that it removes.
   */
  private static final String HIVE_VERSION = "4.0.1";

  /**
   * A ZooKeeper node to create.
   *
   * @param namespace path of the parent node, without the leading slash
   * @param name the node's name, to which ZooKeeper appends a sequence number
   * @param content the node's content: the settings of the port
   */
  record DiscoveryNode(String namespace, String name, String content) {}

  /**
   * Returns the ZooKeeper nodes to create. Each open port gets a node in every namespace that is
   * configured for that port.
   *
   * @param ports port numbers by listener name, such as "thrift" and "thrift-http"
   */
  List<DiscoveryNode> discoveryNodes(Map<String, Integer> ports) {
    List<DiscoveryNode> entries = new ArrayList<>();
    Integer port = ports.get("thrift");
    if (port != null) {
      Map<String, String> settings = new LinkedHashMap<>();
      settings.put("hive.server2.transport.mode", "binary");
      settings.put("hive.server2.thrift.port", port.toString());
      settings.put(
          "hive.server2.thrift.sasl.qop",
          ClientPorts.allowedProtections(configuration).stream()
              .max(QualityOfProtection::compareTo)
              .orElseThrow()
              .saslName());
      entries.addAll(
          nodesOfPort(
              namespace(CoordinatorKeys.DISCOVERY_NAMESPACE),
              namespace(CoordinatorKeys.HA_DISCOVERY_NAMESPACE),
              port,
              withCommonSettings("thrift", port, settings)));
    }
    Integer httpPort = ports.get("thrift-http");
    if (httpPort != null) {
      Map<String, String> settings = new LinkedHashMap<>();
      settings.put("hive.server2.transport.mode", "http");
      settings.put("hive.server2.thrift.http.port", httpPort.toString());
      settings.put("hive.server2.thrift.http.path", configuration.get(ThriftHttpKeys.PATH));
      entries.addAll(
          nodesOfPort(
              namespace(ThriftHttpKeys.DISCOVERY_NAMESPACE),
              namespace(ThriftHttpKeys.HA_DISCOVERY_NAMESPACE),
              httpPort,
              withCommonSettings("thrift-http", httpPort, settings)));
    }
    return entries;
  }

  private String namespace(ConfigKey<String> key) {
    return withoutOuterSlashes(configuration.get(key));
  }

  static String withoutOuterSlashes(String path) {
    return path.strip().replaceAll("^/+|/+$", "");
  }

  private Map<String, String> withCommonSettings(
      String listener, int port, Map<String, String> portSettings) {
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put("hive.server2.thrift.bind.host", principal.host());
    settings.put("hive.server2.instance.uri", principal.host() + ":" + port);
    settings.putAll(portSettings);
    settings.put("hive.server2.authentication", "KERBEROS");
    settings.put(
        "hive.server2.authentication.kerberos.principal",
        principal.primary() + "/_HOST@" + principal.realm());
    settings.put(
        "hive.server2.use.SSL",
        Boolean.toString(ServerTls.of(configuration, listener).isPresent()));
    return settings;
  }

  private List<DiscoveryNode> nodesOfPort(
      String namespace, String haNamespace, int port, Map<String, String> settings) {
    List<DiscoveryNode> nodes = new ArrayList<>();
    if (!namespace.isEmpty()) {
      nodes.add(
          new DiscoveryNode(
              namespace,
              "serverUri=%s:%s;version=%s;sequence="
                  .formatted(principal.host(), port, HIVE_VERSION),
              settings.entrySet().stream()
                  .map(setting -> setting.getKey() + "=" + setting.getValue())
                  .collect(Collectors.joining(";"))));
    }
    if (!haNamespace.isEmpty()) {
      // A driver appends "-sasl" to the namespace if its own core-site.xml enables Kerberos, and
      // "-unsecure" otherwise. The node therefore is published under both suffixes.
      for (String ending : List.of("-sasl", "-unsecure")) {
        nodes.add(
            new DiscoveryNode(
                haNamespace + ending + "/instances", "instance-", serviceRecord(port, settings)));
      }
    }
    return nodes;
  }

  /**
   * Returns the content of a node for {@code zooKeeperHA}. The content is a JSON service record in
   * the format of Hadoop's service registry, which HiveServer2Instance of Hive 4.0.1 parses. A
   * driver takes the first record that has an active endpoint. Every coordinator declares its
   * endpoint active, because all coordinators serve clients.
   */
  private String serviceRecord(int port, Map<String, String> settings) {
    Map<String, Object> endpoint = new LinkedHashMap<>();
    endpoint.put("api", "activeEndpoint");
    endpoint.put("addressType", "host/port");
    endpoint.put("protocolType", "hadoop/IPC");
    endpoint.put(
        "addresses", List.of(Map.of("host", principal.host(), "port", Integer.toString(port))));
    Map<String, Object> record = new LinkedHashMap<>();
    record.put("type", "JSONServiceRecord");
    record.put("external", List.of());
    record.put("internal", List.of(endpoint));
    record.put("registry.unique.id", principal.host() + ":" + port);
    record.putAll(settings);
    return JsonText.of(record);
  }
}
