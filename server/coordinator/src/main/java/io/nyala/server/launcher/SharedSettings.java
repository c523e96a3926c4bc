package io.nyala.server.launcher;

import io.nyala.security.KeyFingerprint;
import io.nyala.security.authentication.DelegationTokenConfigKeys;
import io.nyala.server.flight.FlightKeys;
import io.nyala.server.thrift.http.ThriftHttpKeys;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.storage.config.StorageConfig;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Collects the settings that all coordinators of a cluster must have in common, so that a starting
 * coordinator can compare its settings with those of the running coordinators. Some of the settings
 * are published in discovery nodes, the ZooKeeper nodes through which JDBC drivers find a
 * coordinator.
 */
final class SharedSettings {
  /**
   * Published settings that must be equal on all coordinators. When Hive's JDBC driver fails over
   * to a second server, it keeps the first server's values of these settings
   * (ZooKeeperHiveClientHelper.applyConfs). The driver also keeps the HTTP port number. The port
   * number is nevertheless not in this set, because coordinators on the same host need different
   * ports.
   */
  private static final Set<String> SETTINGS_KEPT_ON_FAILOVER =
      Set.of(
          "hive.server2.transport.mode",
          "hive.server2.thrift.sasl.qop",
          "hive.server2.thrift.http.path",
          "hive.server2.authentication.kerberos.principal",
          "hive.server2.use.SSL");

  private SharedSettings() {}

  /**
   * Returns the ZooKeeper nodes through which clients will find this coordinator. Uses the
   * configured port numbers, because the ports are not bound yet.
   */
  static List<ServerDiscovery.DiscoveryNode> plannedDiscoveryNodes(
      SiteConfiguration configuration, ServerDiscovery discovery) {
    Map<String, Integer> ports = new HashMap<>();
    ports.put("thrift", configuration.get(CoordinatorKeys.THRIFT_PORT));
    if (configuration.get(ThriftHttpKeys.PORT) >= 0) {
      ports.put("thrift-http", configuration.get(ThriftHttpKeys.PORT));
    }
    return discovery.discoveryNodes(ports);
  }

  /**
   * Returns the shared settings by name. If a setting is published in a discovery node, its name
   * has that node's namespace (parent node) as a prefix.
   */
  static Map<String, String> of(
      SiteConfiguration configuration, List<ServerDiscovery.DiscoveryNode> nodes) {
    Map<String, String> settings = new TreeMap<>();
    settings.put(
        "nyala.storage.commit.directory",
        StorageConfig.from(configuration).commitDirectory().replaceAll("(?<=.)/+$", ""));
    String tokenKeyFile = configuration.get(DelegationTokenConfigKeys.SIGNING_KEY_FILE);
    boolean usesTokens =
        configuration.get(DelegationTokenConfigKeys.LIFETIME) > 0
            || configuration.get(FlightKeys.PORT) >= 0;
    if (usesTokens && !tokenKeyFile.isEmpty()) {
      settings.put(
          DelegationTokenConfigKeys.SIGNING_KEY_FILE.name(),
          "a key with the fingerprint "
              + KeyFingerprint.of(
                  DelegationTokenConfigKeys.SIGNING_KEY_FILE, Path.of(tokenKeyFile)));
    }
    for (ServerDiscovery.DiscoveryNode node : nodes) {
      for (String setting : node.content().split(";", -1)) {
        String[] nameAndValue = setting.split("=", 2);
        if (SETTINGS_KEPT_ON_FAILOVER.contains(nameAndValue[0])) {
          settings.put(node.namespace() + "/" + nameAndValue[0], nameAndValue[1]);
        }
      }
    }
    return settings;
  }
}
