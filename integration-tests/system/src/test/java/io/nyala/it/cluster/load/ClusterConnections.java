package io.nyala.it.cluster.load;

import io.nyala.it.cluster.ClusterTopology;
import io.nyala.it.cluster.DaemonKind;
import io.nyala.it.cluster.GatewayServices;
import io.nyala.it.cluster.NamespaceCluster;
import io.nyala.it.cluster.PlacedDaemon;
import io.nyala.sandbox.control.SandboxLayout;
import io.nyala.sandbox.control.SandboxPrincipals;
import io.nyala.sandbox.control.data.KerberosUser;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Opens Kerberos connections to the cluster. Thread-safe. */
public final class ClusterConnections {
  /**
   * The HTTP client in Hive's driver logs each repeated request. The reference keeps the logger and
   * its level alive.
   */
  private static final Logger HIVE_LOG = Logger.getLogger("org.apache.hive");

  private final NamespaceCluster cluster;
  private final Path hiveDriverJar;
  private @Nullable Driver hiveDriver;

  public ClusterConnections(NamespaceCluster cluster, Path hiveDriverJar) {
    this.cluster = cluster;
    this.hiveDriverJar = hiveDriverJar;
  }

  public List<PlacedDaemon> coordinators() {
    return cluster.topology().daemonsOf(DaemonKind.COORDINATOR);
  }

  /** Connects Nyala's driver with the list of all coordinators. */
  public Connection toAny(String user) throws SQLException, IOException {
    return to(coordinators(), user);
  }

  /** Connects Nyala's driver with a list of coordinators. */
  public Connection to(List<PlacedDaemon> coordinators, String user)
      throws SQLException, IOException {
    int port = cluster.sandbox().ports().get("coordinator.thrift");
    String addresses =
        coordinators.stream()
            .map(daemon -> daemon.host() + ":" + port)
            .collect(Collectors.joining(","));
    return DriverManager.getConnection(
        "jdbc:nyala://%s/default;principal=nyala/_HOST@%s;user.principal=%s;keytab=%s"
            .formatted(
                addresses,
                SandboxLayout.REALM,
                SandboxPrincipals.of(user),
                cluster.sandbox().layout().keytab(user)));
  }

  /**
   * Connects Hive's driver over HTTPS through the load balancer, with a ticket for the balancer's
   * name.
   */
  Connection throughBalancer(String user) throws Exception {
    Path tls = cluster.sandbox().layout().root().resolve("tls");
    String url =
        "jdbc:hive2://%1$s:%2$d/default;transportMode=http;httpPath=cliservice;principal=nyala/%1$s@%3$s;kerberosAuthType=fromSubject;ssl=true;sslTrustStore=%4$s;trustStorePassword=%5$s;retries=10"
            .formatted(
                ClusterTopology.GATEWAY,
                GatewayServices.BALANCER_PORT,
                SandboxLayout.REALM,
                tls.resolve("truststore.p12"),
                Files.readString(tls.resolve("password")));
    Driver driver = hiveDriver();
    // Hive's driver finds some of its classes through the thread.
    Thread.currentThread().setContextClassLoader(driver.getClass().getClassLoader());
    return KerberosUser.login(cluster.sandbox(), user)
        .runAsUser(() -> driver.connect(url, new Properties()));
  }

  private synchronized Driver hiveDriver() throws IOException, ReflectiveOperationException {
    if (hiveDriver == null) {
      HIVE_LOG.setLevel(Level.WARNING);
      ClassLoader loader =
          new URLClassLoader(
              new URL[] {hiveDriverJar.toUri().toURL()}, ClassLoader.getPlatformClassLoader());
      hiveDriver =
          loader
              .loadClass("org.apache.hive.jdbc.HiveDriver")
              .asSubclass(Driver.class)
              .getConstructor()
              .newInstance();
    }
    return hiveDriver;
  }

  /** Runs a statement, and returns its rows with the values separated by {@code |}. */
  public static List<String> rows(Connection connection, String sql) throws SQLException {
    List<String> rows = new ArrayList<>();
    try (Statement statement = connection.createStatement()) {
      if (statement.execute(sql)) {
        ResultSet result = statement.getResultSet();
        while (result.next()) {
          rows.add(currentRow(result));
        }
      }
    }
    return rows;
  }

  static String currentRow(ResultSet result) throws SQLException {
    List<String> values = new ArrayList<>();
    for (int column = 1; column <= result.getMetaData().getColumnCount(); column++) {
      values.add(String.valueOf(result.getString(column)));
    }
    return String.join("|", values);
  }
}
