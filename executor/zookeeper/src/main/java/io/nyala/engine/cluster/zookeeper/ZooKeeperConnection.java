package io.nyala.engine.cluster.zookeeper;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.ClientInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The process's session with ZooKeeper. Thread-safe. */
public final class ZooKeeperConnection implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ZooKeeperConnection.class);
  private static final int MAX_RETRIES = 10;

  private final CuratorFramework curator;
  private final ZooKeeperConfig config;
  private final ZooKeeperAccessControl accessControl;

  private ZooKeeperConnection(
      CuratorFramework curator, ZooKeeperConfig config, ZooKeeperAccessControl accessControl) {
    this.curator = curator;
    this.config = config;
    this.accessControl = accessControl;
  }

  /**
   * Connects to ZooKeeper with Kerberos authentication, and blocks until the connection is
   * established.
   *
   * @throws NyalaException STORAGE_ERROR if ZooKeeper cannot be reached within {@code
   *     connectTimeout}
   */
  public static ZooKeeperConnection connectWithKerberos(
      ZooKeeperConfig config, String principal, Path keytab, Duration connectTimeout) {
    ZooKeeperLogin.install(principal, keytab);
    ZKClientConfig client = new ZKClientConfig();
    client.setProperty(ZKClientConfig.ENABLE_CLIENT_SASL_KEY, "true");
    client.setProperty(ZKClientConfig.LOGIN_CONTEXT_NAME_KEY, ZooKeeperLogin.JAAS_SECTION_NAME);
    if (!config.serverPrincipal().isEmpty()) {
      client.setProperty(ZKClientConfig.ZOOKEEPER_SERVER_PRINCIPAL, config.serverPrincipal());
    }
    ZooKeeperAccessControl accessControl = new ZooKeeperAccessControl(config);
    CuratorFramework curator =
        CuratorFrameworkFactory.builder()
            .connectString(config.quorum())
            .sessionTimeoutMs((int) config.sessionTimeout().toMillis())
            .connectionTimeoutMs((int) Math.min(15_000, connectTimeout.toMillis()))
            .retryPolicy(new ExponentialBackoffRetry(200, MAX_RETRIES, 3_000))
            .zkClientConfig(client)
            .aclProvider(accessControl)
            .build();
    curator.start();
    boolean connected = false;
    try {
      connected =
          curator.blockUntilConnected((int) connectTimeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (!connected) {
      curator.close();
      throw new NyalaException(
          ErrorCode.STORAGE_ERROR,
          "Cannot connect to ZooKeeper at "
              + config.quorum()
              + " (nyala.zookeeper.quorum): no server answered in time. Check that the address"
              + " is correct and that ZooKeeper is running.");
    }
    try {
      reportedIdentity(curator).ifPresent(id -> accessControl.detectPrincipalFormat(principal, id));
    } catch (NyalaException e) {
      curator.close();
      throw e;
    }
    return new ZooKeeperConnection(curator, config, accessControl);
  }

  /**
   * Returns the identity that the ZooKeeper servers report for this process. Empty if the servers
   * are older than version 3.7 and do not report it.
   */
  private static Optional<String> reportedIdentity(CuratorFramework curator) {
    try {
      return curator.getZookeeperClient().getZooKeeper().whoAmI().stream()
          .filter(client -> client.getAuthScheme().equals("sasl"))
          .map(ClientInfo::getUser)
          .findFirst();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    } catch (Exception e) {
      log.info(
          "Cannot determine the identity that ZooKeeper uses for this process: {}", e.toString());
      return Optional.empty();
    }
  }

  /** Returns the ZooKeeper client of the Apache Curator library. */
  CuratorFramework curator() {
    return curator;
  }

  String root() {
    return config.root();
  }

  /** Returns the full path of the named node below the cluster's root. */
  String path(String name) {
    return config.root() + "/" + name;
  }

  /** Returns the path at the end of the configured quorum, or the empty string. */
  String chroot() {
    return config.quorum().replaceFirst("^[^/]*(/$)?", "");
  }

  /** Returns the access control list of a node. */
  List<ACL> aclOf(String path) {
    return accessControl.getAclForPath(path);
  }

  /**
   * Makes new nodes at or below {@code path} readable for every ZooKeeper client. This affects only
   * the nodes that this process creates after the call.
   */
  void makeWorldReadable(String path) {
    accessControl.makeWorldReadable(path);
  }

  /** Returns the path of the node below which the executors register themselves. */
  String executorsNodePath() {
    return path("executors");
  }

  @Override
  public void close() {
    curator.close();
  }
}
