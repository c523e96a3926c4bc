package io.nyala.server.testing;

import io.nyala.engine.cluster.zookeeper.ZooKeeperConfig;
import io.nyala.engine.cluster.zookeeper.ZooKeeperConnection;
import io.nyala.transport.testing.KerberosRealm;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import javax.security.auth.login.Configuration;
import org.apache.zookeeper.server.NIOServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;

/** A real ZooKeeper with Kerberos, for two coordinators and the executor {@code nyala-exec}. */
public final class KerberosZooKeeper implements AutoCloseable {
  public static final List<String> COORDINATORS =
      List.of("nyala/localhost@NYALA.TEST", "nyala-b@NYALA.TEST");

  private static final KerberosRealm REALM = KerberosRealm.shared();
  private static final String PROVIDER = "zookeeper.authProvider.1";

  private final Path directory;
  private ZooKeeperServer server;
  private NIOServerCnxnFactory connections;

  public KerberosZooKeeper(Path directory) throws IOException, InterruptedException {
    this.directory = directory;
    System.setProperty(PROVIDER, "org.apache.zookeeper.server.auth.SASLAuthenticationProvider");
    Configuration.setConfiguration(new ServerLogin());
    start(0);
  }

  /** Starts the server with the data that it had when it stopped. */
  public void start(int port) throws IOException, InterruptedException {
    server = new ZooKeeperServer(directory.toFile(), directory.toFile(), 500);
    connections = new NIOServerCnxnFactory();
    connections.configure(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 100);
    connections.startup(server);
  }

  public void stop() {
    connections.shutdown();
    server.shutdown(true);
  }

  public ZooKeeperServer server() {
    return server;
  }

  public int port() {
    return connections.getLocalPort();
  }

  /** Connects as the principal with the given name, which has no realm. */
  public ZooKeeperConnection connect(String name) {
    return connect(name, port());
  }

  /** Connects through a proxy's port. */
  public ZooKeeperConnection connect(String name, int port) {
    return connect(name, "localhost:" + port);
  }

  /** Connects with this value of {@code nyala.zookeeper.quorum}. */
  public ZooKeeperConnection connect(String name, String quorum) {
    return ZooKeeperConnection.connectWithKerberos(
        new ZooKeeperConfig(
            quorum,
            "/nyala",
            "zookeeper/localhost",
            Duration.ofSeconds(30),
            List.of(COORDINATORS.get(0), COORDINATORS.get(1), "nyala-exec@NYALA.TEST"),
            COORDINATORS),
        name + "@NYALA.TEST",
        REALM.keytab(name),
        Duration.ofMinutes(2));
  }

  @Override
  public void close() {
    stop();
    Configuration.setConfiguration(null);
    System.clearProperty(PROVIDER);
  }

  private static final class ServerLogin extends Configuration {
    @Override
    public AppConfigurationEntry[] getAppConfigurationEntry(String name) {
      return new AppConfigurationEntry[] {
        new AppConfigurationEntry(
            "com.sun.security.auth.module.Krb5LoginModule",
            LoginModuleControlFlag.REQUIRED,
            Map.of(
                "useKeyTab", "true",
                "keyTab", REALM.keytab("zookeeper/localhost").toString(),
                "principal", "zookeeper/localhost@NYALA.TEST",
                "storeKey", "true",
                "isInitiator", "false"))
      };
    }
  }
}
