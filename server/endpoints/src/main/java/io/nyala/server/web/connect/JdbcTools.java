package io.nyala.server.web.connect;

import static java.util.stream.Collectors.joining;

import io.nyala.server.web.connect.ConnectionChoice.Route;
import io.nyala.transport.sasl.QualityOfProtection;
import io.nyala.transport.sasl.ServicePrincipal;
import java.util.Collections;

/**
 * Builds the connection settings that the web page "Connect" shows for the client tools that use a
 * JDBC driver. The labels follow the page "Driver manager" of DBeaver's manual and the page "Other
 * Databases (JDBC)" of Tableau's help.
 */
final class JdbcTools {
  private static final String DRIVER_CLASS = "io.nyala.jdbc.NyalaDriver";

  /**
   * URL settings for a tool that generates standard SQL: names can be quoted with {@code "}, and
   * the names of result columns have no table prefix.
   */
  private static final String STANDARD_SQL_SETTINGS =
      ";set.hive.support.quoted.identifiers=standard"
          + ";set.hive.resultset.use.unique.column.names=false";

  private JdbcTools() {}

  static ToolSettings java(ConnectionChoice choice) {
    ToolSettings.Builder settings = new ToolSettings.Builder("Any program with JDBC");
    settings.addStep("Put the driver on the class path. It needs Java 11 or newer.");
    settings.addField("URL", nyalaUrl(choice));
    settings.addField("Driver class", DRIVER_CLASS);
    addLoginSteps(choice, settings);
    return settings.build();
  }

  static ToolSettings dbeaver(ConnectionChoice choice) {
    ToolSettings.Builder settings = new ToolSettings.Builder("With Nyala's driver");
    settings.addStep(
        "In the Driver Manager, choose New. Enter these fields, and add the downloaded jar under"
            + " Libraries. Then create a connection with the new driver.");
    settings.addField("Driver Name", "Nyala");
    settings.addField("Class Name", DRIVER_CLASS);
    settings.addField("URL Template", nyalaUrl(choice));
    addLoginSteps(choice, settings);
    return settings.build();
  }

  static ToolSettings tableau(ConnectionChoice choice) {
    ToolSettings.Builder settings = new ToolSettings.Builder("With Nyala's driver");
    settings.addStep(
        "Copy the downloaded jar to C:\\Program Files\\Tableau\\Drivers (Windows),"
            + " ~/Library/Tableau/Drivers (macOS) or /opt/tableau/tableau_driver/jdbc (Linux)."
            + " Then choose the connector Other Databases (JDBC).");
    settings.addField("URL", nyalaUrl(choice) + STANDARD_SQL_SETTINGS);
    settings.addField("Dialect", "SQL92");
    addLoginSteps(choice, settings);
    return settings.build();
  }

  private static void addLoginSteps(ConnectionChoice choice, ToolSettings.Builder settings) {
    settings.addStep(
        choice.usesKerberos()
            ? "Get a Kerberos ticket with kinit. The driver needs no user name and no password."
            : "Enter your user name and password in the tool, not in the URL.");
    if (needsOwnTrustStore(choice)) {
      settings.addStep(
          "Replace ca.pem with the path of a PEM file that trusts only the coordinators.");
    } else if (choice.listener().usesTls()) {
      settings.addStep(
          "If Java does not trust the server's certificate, append ;trustStore=<PEM file>.");
    }
  }

  /**
   * Returns whether the URL must name a trust store. Nyala's driver demands one before it sends
   * reusable credentials to a server that it has found through ZooKeeper.
   */
  private static boolean needsOwnTrustStore(ConnectionChoice choice) {
    return choice.usesZooKeeper() && choice.listener().usesHttp() && choice.listener().usesTls();
  }

  private static String nyalaUrl(ConnectionChoice choice) {
    ClientListener listener = choice.listener();
    StringBuilder url = new StringBuilder("jdbc:nyala://");
    url.append(
        choice.usesZooKeeper()
            ? zooKeeperAddress(choice)
            : choice.servers().stream().map(HostPort::toString).collect(joining(",")) + "/default");
    listener.httpPath().ifPresent(path -> url.append(";transport=http;httpPath=").append(path));
    url.append(listener.usesTls() ? ";ssl=true" : "");
    url.append(needsOwnTrustStore(choice) ? ";trustStore=ca.pem" : "");
    url.append(choice.route() == Route.BALANCER ? ";failover=true" : "");
    if (!choice.usesKerberos()) {
      return url + ";auth=password";
    }
    ServicePrincipal principal = choice.principal();
    boolean hasSeveralHosts =
        choice.usesZooKeeper()
            || choice.servers().stream().map(HostPort::host).distinct().count() > 1;
    url.append(";principal=")
        .append(
            hasSeveralHosts
                ? new ServicePrincipal(principal.primary(), "_HOST", principal.realm())
                : principal);
    QualityOfProtection protection = strongestProtection(listener);
    return url
        + (protection == QualityOfProtection.PRIVACY ? "" : ";saslQop=" + protection.saslName());
  }

  /**
   * Returns the SASL protection level for the JDBC URL. By default, Nyala's driver accepts only
   * encrypted connections.
   */
  private static QualityOfProtection strongestProtection(ClientListener listener) {
    if (listener.usesHttp()) {
      return listener.usesTls() ? QualityOfProtection.PRIVACY : QualityOfProtection.AUTHENTICATION;
    }
    return Collections.max(listener.protections());
  }

  private static String zooKeeperAddress(ConnectionChoice choice) {
    return "%s/default;serviceDiscoveryMode=zooKeeper;zooKeeperNamespace=%s"
        .formatted(choice.zooKeeperQuorum(), choice.listener().namespace().orElseThrow());
  }

  static ToolSettings beeline(ConnectionChoice choice, String user) {
    ToolSettings.Builder settings = new ToolSettings.Builder("With Hive's driver");
    String url = hiveUrl(choice);
    settings.addField(
        "Command",
        "beeline -u "
            + quoteForShell(url)
            + (choice.usesKerberos() ? "" : " -n " + quoteForShell(user) + " -p"));
    settings.addField("URL", url);
    settings.addStep(
        choice.usesKerberos()
            ? "Get a Kerberos ticket with kinit."
            : "Beeline asks for your password.");
    settings.addStep("Nyala's distribution includes Beeline as the command nyala beeline.");
    if (choice.listener().usesTls()) {
      settings.addStep(
          "If Java does not trust the server's certificate, append"
              + " ;sslTrustStore=<file>;trustStorePassword=<password> to the URL.");
    }
    return settings.build();
  }

  /**
   * Returns the URL for Hive's driver. Without ZooKeeper, the URL names only one server, because
   * Hive's driver 3.1 accepts a list of hosts only for ZooKeeper.
   */
  private static String hiveUrl(ConnectionChoice choice) {
    if (choice.usesZooKeeper()) {
      return "jdbc:hive2://" + zooKeeperAddress(choice);
    }
    return "jdbc:hive2://"
        + choice.firstServer()
        + "/default"
        + choice
            .listener()
            .httpPath()
            .map(path -> ";transportMode=http;httpPath=" + path)
            .orElse("")
        + (choice.listener().usesTls() ? ";ssl=true" : "")
        + (choice.usesKerberos() ? ";principal=" + choice.principal() : "");
  }

  static String quoteForShell(String text) {
    return "'" + text.replace("'", "'\\''") + "'";
  }
}
