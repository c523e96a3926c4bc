package io.nyala.storage.metastore.client;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.TrustStores;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.apache.hadoop.conf.Configuration;

/**
 * Addresses and authentication of the metastore, read from Hive's own keys in {@code
 * hive-site.xml}. Both the key names of Hive 3 and those of Hive 4 are accepted.
 *
 * @param servers the metastore servers; the client tries them in this order
 * @param usesKerberos true for Kerberos (GSSAPI) with the process's ticket, false for a connection
 *     without authentication
 * @param servicePrincipal {@code service/host@REALM}; the host may be {@code _HOST}
 * @param tls the trusted certificates, if the servers use TLS
 */
public record MetastoreAddress(
    List<Server> servers, boolean usesKerberos, String servicePrincipal, Optional<SSLContext> tls) {
  private static final int MAX_PORT = 65_535;

  public MetastoreAddress {
    servers = List.copyOf(servers);
  }

  /** One metastore process. */
  public record Server(String host, int port) {
    @Override
    public String toString() {
      return host + ":" + port;
    }
  }

  /**
   * Reads the address from the cluster's configuration.
   *
   * @throws NyalaException INVALID_CONFIGURATION if no server is configured or an address is
   *     malformed
   */
  public static MetastoreAddress from(Configuration hadoopConfig) {
    String uris = firstConfigured(hadoopConfig, "hive.metastore.uris", "metastore.thrift.uris");
    List<Server> servers = new ArrayList<>();
    for (String text : uris.split(",")) {
      if (!text.isBlank()) {
        servers.add(parseServer(text.trim()));
      }
    }
    if (servers.isEmpty()) {
      throw new NyalaException(
          ErrorCode.INVALID_CONFIGURATION,
          "hive.metastore.uris is not set. Set it to thrift://host:port in hive-site.xml in the configuration directory");
    }
    boolean sasl =
        Boolean.parseBoolean(
            firstConfigured(hadoopConfig, "hive.metastore.sasl.enabled", "metastore.sasl.enabled"));
    String principal =
        firstConfigured(
            hadoopConfig, "hive.metastore.kerberos.principal", "metastore.kerberos.principal");
    if (sasl && principal.isEmpty()) {
      throw new NyalaException(
          ErrorCode.INVALID_CONFIGURATION,
          "hive.metastore.kerberos.principal is not set, but is required because hive.metastore.sasl.enabled is true. Set it to service/host@REALM in hive-site.xml");
    }
    return new MetastoreAddress(servers, sasl, principal, readTls(hadoopConfig));
  }

  /** Loads the configured truststore, or else the JDK's. */
  private static Optional<SSLContext> readTls(Configuration config) {
    if (!Boolean.parseBoolean(
        firstConfigured(config, "hive.metastore.use.SSL", "metastore.use.SSL"))) {
      return Optional.empty();
    }
    String path =
        firstConfigured(config, "hive.metastore.truststore.path", "metastore.truststore.path");
    try {
      if (path.isEmpty()) {
        return Optional.of(SSLContext.getDefault());
      }
      char[] password = config.getPassword("hive.metastore.truststore.password");
      if (password == null) {
        password = config.getPassword("metastore.truststore.password");
      }
      return Optional.of(TrustStores.clientContext(KeyStore.getInstance(new File(path), password)));
    } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
      throw new NyalaException(
          ErrorCode.INVALID_CONFIGURATION,
          "Cannot read the metastore's truststore '%s': %s. Correct hive.metastore.truststore.path and hive.metastore.truststore.password in hive-site.xml"
              .formatted(path, e.getMessage()),
          e);
    }
  }

  private static Server parseServer(String text) {
    try {
      URI uri = new URI(text);
      if ("thrift".equals(uri.getScheme())
          && uri.getHost() != null
          && uri.getPort() > 0
          && uri.getPort() <= MAX_PORT) {
        return new Server(uri.getHost(), uri.getPort());
      }
    } catch (URISyntaxException e) {
      // The error below applies.
    }
    throw new NyalaException(
        ErrorCode.INVALID_CONFIGURATION,
        "hive.metastore.uris contains '%s'; each entry must have the form thrift://host:port"
            .formatted(text));
  }

  private static String firstConfigured(Configuration hadoopConfig, String key, String otherKey) {
    String value = hadoopConfig.getTrimmed(key, "");
    return value.isEmpty() ? hadoopConfig.getTrimmed(otherKey, "") : value;
  }
}
