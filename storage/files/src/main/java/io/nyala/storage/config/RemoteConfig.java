package io.nyala.storage.config;

import io.nyala.spi.config.ConfigKey;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Settings for tables whose rows are stored in other servers.
 *
 * @param allowedServers the servers that table definitions may refer to, as {@code
 *     scheme://host:port} in lower case
 */
public record RemoteConfig(Set<String> allowedServers, List<KafkaClusterConfig> kafkaClusters) {
  /** The name of the configuration key that lists the allowed servers. */
  public static final String SERVERS_KEY_NAME = "nyala.remote.servers";

  private static final Pattern SERVER_ADDRESS_PATTERN =
      Pattern.compile("[a-z][a-z0-9]*://([a-z0-9._-]+|\\[[0-9a-f:.]+]):[1-9][0-9]{0,4}");

  private static final ConfigKey<String> SERVERS =
      ConfigKey.string(
          SERVERS_KEY_NAME,
          "",
          "Servers that Kafka and JDBC tables may name, separated by commas. Each has the form"
              + " scheme://host:port, such as kafka://broker1:9092, https://registry:8081 or"
              + " postgresql://db1:5432. If the list is empty, no such table can be used.");

  static final List<ConfigKey<?>> KEYS =
      Stream.<ConfigKey<?>>concat(Stream.of(SERVERS), KafkaClusterConfig.KEYS.stream()).toList();

  public RemoteConfig {
    allowedServers = Set.copyOf(allowedServers);
    kafkaClusters = List.copyOf(kafkaClusters);
  }

  static RemoteConfig from(SiteConfiguration site) {
    Set<String> servers = new HashSet<>();
    for (String entry : site.get(SERVERS).split(",", -1)) {
      String server = entry.strip().toLowerCase(Locale.ROOT);
      if (SERVER_ADDRESS_PATTERN.matcher(server).matches()) {
        servers.add(server);
      } else if (!server.isEmpty()) {
        throw new NyalaException(
            ErrorCode.INVALID_CONFIGURATION,
            "Configuration key "
                + SERVERS_KEY_NAME
                + " has the entry '"
                + server
                + "'. Write each server as scheme://host:port");
      }
    }
    return new RemoteConfig(servers, KafkaClusterConfig.allFrom(site));
  }
}
