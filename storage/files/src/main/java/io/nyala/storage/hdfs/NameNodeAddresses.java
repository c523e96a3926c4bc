package io.nyala.storage.hdfs;

import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.jspecify.annotations.Nullable;

/**
 * Maps the NameNode addresses in Hadoop's configuration to the names of their file systems. A URI
 * can identify a file system by its name or by the address of any of its NameNodes, for example
 * {@code hdfs://nn1.example.com:8020} instead of {@code hdfs://cluster}. Policies refer only to the
 * name of the file system, so addresses must be translated. Immutable.
 */
final class NameNodeAddresses {
  private static final int DEFAULT_PORT = 8020;
  private static final List<String> ADDRESS_KEY_PREFIXES =
      List.of("dfs.namenode.rpc-address.", "dfs.namenode.servicerpc-address.");

  /** Maps the address of each NameNode to the name of its file system. */
  private final Map<String, String> fileSystemNamesByAddress;

  /**
   * Maps each nameservice id, with and without the default port, to the name of its file system.
   */
  private final Map<String, String> fileSystemNamesByNameservice;

  private NameNodeAddresses(
      Map<String, String> fileSystemNamesByAddress,
      Map<String, String> fileSystemNamesByNameservice) {
    this.fileSystemNamesByAddress = Map.copyOf(fileSystemNamesByAddress);
    this.fileSystemNamesByNameservice = Map.copyOf(fileSystemNamesByNameservice);
  }

  static NameNodeAddresses of(Configuration site) {
    Map<String, String> fileSystems = new HashMap<>();
    Map<String, String> fileSystemNamesByNameservice = new HashMap<>();
    Collection<String> services = site.getTrimmedStringCollection("dfs.nameservices");
    URI defaultUri = FileSystem.getDefaultUri(site);
    String defaultAuthority = defaultUri.getAuthority();
    boolean isDefaultAnAddress =
        defaultAuthority != null
            && !services.contains(defaultAuthority)
            && "hdfs".equalsIgnoreCase(defaultUri.getScheme());
    for (String service : services) {
      List<String> addresses = addressesOf(service, site);
      // HDFS accepts the default port after a nameservice, and ignores it.
      String withPort = service + ":" + DEFAULT_PORT;
      boolean isDefault =
          isDefaultAnAddress
              && (withPort.equalsIgnoreCase(defaultAuthority)
                  || addresses.stream().anyMatch(one -> isSameAddress(one, defaultAuthority)));
      String name = isDefault ? defaultAuthority : service;
      addresses.forEach(address -> putIfNotNull(address, name, fileSystems));
      putIfNotNull(service.toLowerCase(Locale.ROOT), name, fileSystemNamesByNameservice);
      putIfNotNull(withPort.toLowerCase(Locale.ROOT), name, fileSystemNamesByNameservice);
    }
    if (isDefaultAnAddress) {
      // A cluster with a single NameNode uses the NameNode's address as the name of its file
      // system.
      putIfNotNull(defaultAuthority, defaultAuthority, fileSystems);
    }
    return new NameNodeAddresses(fileSystems, fileSystemNamesByNameservice);
  }

  private static List<String> addressesOf(String service, Configuration site) {
    List<String> keys = new ArrayList<>();
    for (String prefix : ADDRESS_KEY_PREFIXES) {
      keys.add(prefix + service);
      for (String node : site.getTrimmedStringCollection("dfs.ha.namenodes." + service)) {
        keys.add(prefix + service + "." + node);
      }
    }
    return keys.stream().map(site::getTrimmed).filter(Objects::nonNull).toList();
  }

  private static void putIfNotNull(
      @Nullable String address, @Nullable String fileSystem, Map<String, String> fileSystems) {
    if (address != null && fileSystem != null) {
      fileSystems.put(address, fileSystem.toLowerCase(Locale.ROOT));
    }
  }

  /**
   * Returns the name of the file system to which an authority refers, or the authority itself if it
   * is not the address of a NameNode. The authority's host is looked up in DNS only if the
   * authority's port matches the port of a configured NameNode.
   *
   * @param authority authority of a URI, in lower case
   */
  String fileSystemName(String authority) {
    if (fileSystemNamesByAddress.containsValue(authority)) {
      return authority;
    }
    if (fileSystemNamesByNameservice.containsKey(authority)) {
      return fileSystemNamesByNameservice.get(authority);
    }
    return fileSystemNamesByAddress.entrySet().stream()
        .filter(entry -> isSameAddress(entry.getKey(), authority))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse(authority);
  }

  /**
   * Returns whether two addresses resolve to the same IP address and port, even if their host names
   * differ.
   */
  private static boolean isSameAddress(String address, String other) {
    URI first = URI.create("hdfs://" + address);
    URI second = URI.create("hdfs://" + other);
    return first.getHost() != null
        && second.getHost() != null
        && port(first) == port(second)
        && new InetSocketAddress(first.getHost(), port(first))
            .equals(new InetSocketAddress(second.getHost(), port(second)));
  }

  private static int port(URI uri) {
    return uri.getPort() < 0 ? DEFAULT_PORT : uri.getPort();
  }
}
