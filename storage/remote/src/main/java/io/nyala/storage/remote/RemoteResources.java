package io.nyala.storage.remote;

import java.util.List;

/**
 * The servers, URLs and credential stores that a remote (Kafka or JDBC) table names.
 *
 * @param servers the servers to which Nyala connects, each as {@code scheme://host:port} in lower
 *     case. Each must be in the administrator's list of allowed servers
 * @param dataUrls the URLs that identify the table's data in access policies, such as {@code
 *     kafka://host:9092/topic}. Reading the table requires the READ privilege on each URL, and
 *     writing requires the WRITE privilege
 * @param credentialStores the URLs of the credential stores that hold the table's passwords, such
 *     as {@code jceks://hdfs/dir/file.jceks}. Any use of the table requires the READ privilege on
 *     the file of each store
 */
public record RemoteResources(
    List<String> servers, List<String> dataUrls, List<String> credentialStores) {
  public RemoteResources {
    servers = List.copyOf(servers);
    dataUrls = List.copyOf(dataUrls);
    credentialStores = List.copyOf(credentialStores);
    if (servers.isEmpty() || dataUrls.isEmpty()) {
      throw new IllegalArgumentException("a remote table needs at least one server and one URL");
    }
  }
}
