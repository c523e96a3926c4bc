package io.nyala.sandbox.hdfs;

import io.nyala.spi.config.PropertyFiles;
import java.io.IOException;
import java.io.Reader;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;

/**
 * Reads {@code sandbox.properties} in the configuration directory. The launcher of the sandbox
 * (Nyala's local test cluster) writes this file. It holds those settings of the KDC, ZooKeeper and
 * the HDFS daemons that are not in Hadoop's site files. Keys: {@code realm}, {@code data.dir},
 * {@code keytab.dir}, {@code port.<role>[.<service>]}, {@code principals} (comma-separated {@code
 * principal=keytab file name}), {@code nameservice}, {@code control.token.file}, {@code datanodes}
 * (the number of DataNodes), {@code hdfs.principal}, {@code zookeeper.principals} (the
 * comma-separated principals of Nyala's services).
 */
final class SandboxProperties {
  static final String FILE_NAME = "sandbox.properties";

  private final Path directory;
  private final Properties properties = new Properties();

  SandboxProperties(Path directory) throws IOException {
    this.directory = directory;
    try (Reader reader =
        Files.newBufferedReader(directory.resolve(FILE_NAME), StandardCharsets.UTF_8)) {
      properties.load(reader);
    }
  }

  String get(String key) {
    String value = properties.getProperty(key);
    if (value == null || value.isBlank()) {
      throw new IllegalArgumentException(
          "Key '"
              + key
              + "' is missing from "
              + directory.resolve(FILE_NAME)
              + ". Start this process with bin/nyala");
    }
    return value.trim();
  }

  Path path(String key) {
    return Path.of(get(key));
  }

  /**
   * Returns the port with the given name. For example, {@code namenode1.rpc} reads the key {@code
   * port.namenode1.rpc}.
   */
  int port(String name) {
    return Integer.parseInt(get("port." + name));
  }

  /**
   * Returns the host that serves a port. This is the value of the key {@code host.<port name>}, or
   * localhost if the key is not set.
   */
  String host(String portName) {
    return properties.getProperty("host." + portName, "localhost");
  }

  /** Returns {@code <host>:<port>}. */
  String address(String portName) {
    return host(portName) + ":" + port(portName);
  }

  InetSocketAddress socketAddress(String portName) {
    return new InetSocketAddress(host(portName), port(portName));
  }

  String realm() {
    return get("realm");
  }

  String nameservice() {
    return get("nameservice");
  }

  Path dataDirectory(String name) {
    return path("data.dir").resolve(name);
  }

  /** A principal of the KDC, and the keytab file that receives the key of this principal. */
  record KdcPrincipal(String name, Path keytab) {}

  /**
   * Returns the first group of each user in {@code users.properties}, which {@code nyala sandbox
   * add-user} writes. Reads the file at each call.
   */
  Map<String, String> addedUsers() throws IOException {
    Path file = path("data.dir").resolve("users.properties");
    Properties groups = PropertyFiles.readIfExists(file);
    Map<String, String> users = new TreeMap<>();
    groups
        .stringPropertyNames()
        .forEach(user -> users.put(user, groups.getProperty(user).split(",", 2)[0]));
    return users;
  }

  List<KdcPrincipal> principals() throws IOException {
    List<KdcPrincipal> served = new ArrayList<>();
    for (String item : get("principals").split(",")) {
      int equals = item.indexOf('=');
      served.add(
          new KdcPrincipal(
              item.substring(0, equals).trim(),
              path("keytab.dir").resolve(item.substring(equals + 1).trim())));
    }
    for (String user : addedUsers().keySet()) {
      served.add(
          new KdcPrincipal(user + "@" + realm(), path("keytab.dir").resolve(user + ".keytab")));
    }
    return served;
  }
}
