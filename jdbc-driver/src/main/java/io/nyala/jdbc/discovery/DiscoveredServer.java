package io.nyala.jdbc.discovery;

import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A SQL server that has published the address of one of its client ports in ZooKeeper. The server's
 * ZooKeeper node has HiveServer2's format: {@code name=value} pairs with the names of Hive's
 * settings, separated by semicolons. Immutable.
 */
public final class DiscoveredServer {
  private static final String HIVE_SETTING_PREFIX = "hive.server2.";

  private final Map<String, String> settings = new HashMap<>();
  private final ServerAddress address;

  /**
   * Parses the content of a ZooKeeper node.
   *
   * @throws SQLException if the content is not the description of a server
   */
  public DiscoveredServer(String content) throws SQLException {
    for (String pair : content.split(";", -1)) {
      int equalsIndex = pair.indexOf('=');
      if (pair.startsWith(HIVE_SETTING_PREFIX) && equalsIndex > 0) {
        settings.put(
            pair.substring(HIVE_SETTING_PREFIX.length(), equalsIndex),
            pair.substring(equalsIndex + 1));
      }
    }
    String host = settings.getOrDefault("thrift.bind.host", "");
    String port = settings.get(usesHttp() ? "thrift.http.port" : "thrift.port");
    address = ServerAddress.parse((host.contains(":") ? "[" + host + "]" : host) + ":" + port, 0);
  }

  /**
   * Returns the SQL servers that are published below the ZooKeeper path {@code namespace}. Reads
   * from the first ZooKeeper server that answers. Nodes that describe no server are skipped.
   *
   * @param timeoutMillis how long to wait for each ZooKeeper server; 0 waits forever
   * @throws SQLException with SQLSTATE 08001 if no ZooKeeper server answers or no SQL server is
   *     published
   */
  public static List<DiscoveredServer> readAll(
      List<ServerAddress> quorum, String namespace, int timeoutMillis) throws SQLException {
    String path = "/" + namespace.replaceAll("^/+|/+$", "");
    List<ServerAddress> candidates = new ArrayList<>(quorum);
    Collections.shuffle(candidates);
    List<String> failures = new ArrayList<>();
    for (ServerAddress candidate : candidates) {
      try {
        return parseAll(ZooKeeperReader.readChildren(candidate, path, timeoutMillis), path);
      } catch (IOException e) {
        failures.add(candidate + ": " + e.getMessage());
      }
    }
    throw new SQLException(
        "Cannot read the list of coordinators from ZooKeeper. " + String.join("; ", failures),
        "08001");
  }

  private static List<DiscoveredServer> parseAll(List<String> contents, String path)
      throws SQLException {
    List<DiscoveredServer> servers = new ArrayList<>();
    for (String content : contents) {
      try {
        servers.add(new DiscoveredServer(content));
      } catch (SQLException ignored) {
        // Other programs keep nodes in the same namespace, such as HiveServer2's leader election.
      }
    }
    if (servers.isEmpty()) {
      throw new SQLException(
          "No coordinator is published below "
              + path
              + " in ZooKeeper. Check that a coordinator runs, and that the property"
              + " zooKeeperNamespace equals the coordinator's nyala.thrift.zookeeper.namespace",
          "08001");
    }
    return servers;
  }

  public ServerAddress address() {
    return address;
  }

  public boolean usesHttp() {
    return "http".equalsIgnoreCase(settings.get("transport.mode"));
  }

  public boolean usesTls() {
    return "true".equalsIgnoreCase(settings.get("use.SSL"));
  }

  /** Returns the URL path of the Thrift service; null if the server has not published one. */
  public String httpPath() {
    return settings.get("thrift.http.path");
  }

  /**
   * Returns the Kerberos principal, possibly with {@code _HOST}; null if the server has not
   * published one.
   */
  public String principal() {
    return settings.get("authentication.kerberos.principal");
  }
}
