package io.nyala.storage.config;

import io.nyala.spi.config.ConfigKey;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * The administrator's settings for the connections to one Kafka cluster.
 *
 * @param servers the bootstrap servers to which the settings apply, as {@code host:port}
 * @param clientFile the properties file with the settings of Kafka's clients
 * @param keytab the path of this process's Kerberos keytab; empty if the process has none
 */
public record KafkaClusterConfig(Set<String> servers, String clientFile, String keytab) {
  private static final String PREFIX = "nyala.kafka." + ConfigKey.INSTANCE_PLACEHOLDER + ".";

  private static final ConfigKey<String> SERVERS =
      ConfigKey.string(
          PREFIX + "servers",
          "",
          "Bootstrap servers of one Kafka cluster as host:port, separated by commas. Tables that name them are"
              + " used with the settings in client.file. The servers must also be in "
              + RemoteConfig.SERVERS_KEY_NAME
              + ". Replace NAME in these keys with a name of lower-case letters and digits.");
  private static final ConfigKey<String> CLIENT_FILE =
      ConfigKey.string(
          PREFIX + "client.file",
          "",
          "Properties file with the settings of Kafka's clients for this cluster, such as security.protocol,"
              + " sasl.jaas.config and ssl.truststore.location. It is read for each connection.");

  static final List<ConfigKey<?>> KEYS = List.of(SERVERS, CLIENT_FILE);

  public KafkaClusterConfig {
    servers = Set.copyOf(servers);
  }

  static List<KafkaClusterConfig> allFrom(SiteConfiguration site) {
    List<KafkaClusterConfig> clusters = new ArrayList<>();
    Set<String> seen = new HashSet<>();
    for (String name : site.instanceNames(KEYS)) {
      Set<String> servers = new HashSet<>();
      for (String entry : site.get(SERVERS.forInstance(name)).split(",", -1)) {
        String server = entry.strip().toLowerCase(Locale.ROOT);
        if (!server.matches("[^/]+:[0-9]+") || !seen.add(server)) {
          throw invalidKeyError(
              SERVERS.forInstance(name),
              "must list servers as host:port, and each server may occur only once");
        }
        servers.add(server);
      }
      String file = site.get(CLIENT_FILE.forInstance(name));
      if (file.isBlank()) {
        throw invalidKeyError(CLIENT_FILE.forInstance(name), "must name a file");
      }
      clusters.add(
          new KafkaClusterConfig(
              servers, file, site.asMap().getOrDefault("nyala.kerberos.keytab", "")));
    }
    return clusters;
  }

  private static NyalaException invalidKeyError(ConfigKey<?> key, String reason) {
    return new NyalaException(
        ErrorCode.INVALID_CONFIGURATION, "Configuration key " + key.name() + " " + reason);
  }
}
