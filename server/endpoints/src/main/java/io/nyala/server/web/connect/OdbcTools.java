package io.nyala.server.web.connect;

import static java.util.stream.Collectors.joining;

import io.nyala.transport.sasl.ServicePrincipal;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Builds the connection settings that the web page "Connect" shows for the client tools that use
 * Cloudera's ODBC driver for Hive. The keys follow the sample odbc.ini of that driver. The labels
 * follow the page "ODBC" of Microsoft's documentation of Power Query, and the page "Cloudera
 * Hadoop" of Tableau's help.
 */
final class OdbcTools {
  private static final String DRIVER = "Cloudera ODBC Driver for Apache Hive";

  private OdbcTools() {}

  /**
   * Returns the settings of Power BI and Excel, which both connect through Power Query.
   *
   * @param menuPath the menu entries that open the dialog for ODBC
   */
  static ToolSettings powerQuery(ConnectionChoice choice, String menuPath) {
    String title = "With an ODBC driver for Hive";
    if (choice.usesKerberos() && choice.principalForNativeClients().isEmpty()) {
      return ToolSettings.withoutHttpPrincipal(title);
    }
    ToolSettings.Builder settings = new ToolSettings.Builder(title);
    settings.addStep("Install the " + DRIVER + ". This tool cannot use a JDBC driver.");
    settings.addStep(
        "Choose "
            + menuPath
            + ". Set the data source name to (None), and paste the connection string under"
            + " Advanced options.");
    settings.addStep(
        choice.usesKerberos()
            ? "Get a Kerberos ticket. When the tool asks for credentials, choose Default or Custom."
            : "When the tool asks for credentials, choose Database, and enter your user name and"
                + " password.");
    if (choice.listener().usesTls()) {
      settings.addStep(
          "If the driver does not trust the server's certificate, append ;TrustedCerts=<PEM file>.");
    }
    settings.addField("Connection string", connectionString(choice));
    return settings.build();
  }

  private static String connectionString(ConnectionChoice choice) {
    ClientListener listener = choice.listener();
    Map<String, String> keys = new LinkedHashMap<>();
    if (choice.usesZooKeeper()) {
      keys.put("ServiceDiscoveryMode", "1");
      keys.put("Host", choice.zooKeeperQuorum());
      keys.put("ZKNamespace", listener.namespace().orElseThrow());
    } else {
      keys.put("Host", choice.firstServer().host());
      keys.put("Port", Integer.toString(choice.firstServer().port()));
    }
    keys.put("Schema", "default");
    keys.put("HiveServerType", "2");
    // Transport 1 is SASL, and 2 is HTTP. The driver's transport "Binary" (0) has no
    // authentication.
    keys.put("ThriftTransport", listener.usesHttp() ? "2" : "1");
    listener.httpPath().ifPresent(path -> keys.put("HTTPPath", "/" + path));
    keys.put("SSL", listener.usesTls() ? "1" : "0");
    keys.put("AuthMech", choice.usesKerberos() ? "1" : "3");
    if (choice.usesKerberos()) {
      ServicePrincipal principal = choice.principalForNativeClients().orElseThrow();
      keys.put("KrbServiceName", principal.primary());
      keys.put("KrbHostFQDN", choice.usesZooKeeper() ? "_HOST" : principal.host());
      keys.put("KrbRealm", principal.realm());
    }
    return keys.entrySet().stream()
        .map(key -> key.getKey() + "=" + key.getValue())
        .collect(joining(";", "Driver={" + DRIVER + "};", ""));
  }

  static ToolSettings tableau(ConnectionChoice choice) {
    String title = "With Tableau's connector for Hive";
    if (choice.usesZooKeeper()) {
      return ToolSettings.unavailable(
          title, "This connector has no fields for ZooKeeper. Choose another connection.");
    }
    if (choice.usesKerberos() && choice.principalForNativeClients().isEmpty()) {
      return ToolSettings.withoutHttpPrincipal(title);
    }
    ClientListener listener = choice.listener();
    ToolSettings.Builder settings = new ToolSettings.Builder(title);
    settings.addStep("Install the " + DRIVER + ", and choose the connector Cloudera Hadoop.");
    settings.addField("Server", choice.firstServer().host());
    settings.addField("Port", Integer.toString(choice.firstServer().port()));
    settings.addField("Type", "Hive Server 2");
    settings.addField(
        "Authentication", choice.usesKerberos() ? "Kerberos" : "User Name and Password");
    settings.addField("Transport", listener.usesHttp() ? "HTTP" : "SASL");
    if (choice.usesKerberos()) {
      ServicePrincipal principal = choice.principalForNativeClients().orElseThrow();
      settings.addField("Realm", principal.realm());
      settings.addField("Host FQDN", principal.host());
      settings.addField("Service Name", principal.primary());
      settings.addCaution("Tableau does not support MIT Kerberos with this connector.");
    }
    listener.httpPath().ifPresent(path -> settings.addField("HTTP Path", "/" + path));
    settings.addStep(listener.usesTls() ? "Select Require SSL." : "Do not select Require SSL.");
    return settings.build();
  }
}
