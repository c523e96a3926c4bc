package io.nyala.server.web.connect;

import io.nyala.transport.sasl.QualityOfProtection;
import io.nyala.transport.sasl.ServicePrincipal;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds the sample code that the web page "Connect" shows for Python clients. The arguments follow
 * {@code impala.dbapi.connect} of impyla 0.21 and {@code hive.Connection} of PyHive 0.7.
 */
final class PythonTools {
  private static final String IMPYLA = "impyla";

  private PythonTools() {}

  static List<ToolSettings> settings(ConnectionChoice choice, String user) {
    ClientListener listener = choice.listener();
    if (choice.usesZooKeeper()) {
      return List.of(
          ToolSettings.unavailable(
              IMPYLA, "impyla and PyHive cannot read ZooKeeper. Choose another connection."));
    }
    if (choice.usesKerberos() && choice.principalForNativeClients().isEmpty()) {
      return List.of(ToolSettings.withoutHttpPrincipal(IMPYLA));
    }
    boolean usesKerberosPort = choice.usesKerberos() && !listener.usesHttp();
    if (usesKerberosPort && !listener.protections().contains(QualityOfProtection.AUTHENTICATION)) {
      return List.of(
          ToolSettings.unavailable(
              IMPYLA,
              "This port requires Kerberos to protect each message, which impyla and PyHive cannot"
                  + " do. Choose another connection, or ask an administrator to enable TLS and to"
                  + " allow auth in nyala.thrift.sasl.qop."));
    }
    // PyHive has no TLS on this port, and always requests a ticket for the host that it calls.
    boolean allowsPyHive =
        usesKerberosPort
            && !listener.usesTls()
            && choice.principal().host().equals(choice.firstServer().host());
    return allowsPyHive
        ? List.of(impyla(choice, user), pyHive(choice))
        : List.of(impyla(choice, user));
  }

  private static ToolSettings impyla(ConnectionChoice choice, String user) {
    ClientListener listener = choice.listener();
    ToolSettings.Builder settings = new ToolSettings.Builder(IMPYLA);
    List<String> arguments = new ArrayList<>(List.of(addressArguments(choice)));
    listener
        .httpPath()
        .ifPresent(path -> arguments.add("use_http_transport=True, http_path=" + quote(path)));
    if (choice.usesKerberos()) {
      ServicePrincipal principal = choice.principalForNativeClients().orElseThrow();
      arguments.add(
          "auth_mechanism='GSSAPI', kerberos_service_name=%s, krb_host=%s"
              .formatted(quote(principal.primary()), quote(principal.host())));
      settings.addStep("Install impyla and pykerberos, and get a Kerberos ticket with kinit.");
    } else {
      arguments.add("auth_mechanism='LDAP', user=" + quote(user) + ", password=getpass()");
      settings.addStep("Install impyla. The code asks for your password.");
    }
    if (listener.usesTls() && listener.usesHttp()) {
      arguments.add("use_ssl=True");
      settings.addCaution(
          "impyla 0.21 does not check the server's certificate over HTTP, so a false server could"
              + " capture your login. Prefer a binary connection.");
    } else if (listener.usesTls()) {
      arguments.add("use_ssl=True, ca_cert='ca.pem'");
      settings.addStep(
          "Replace ca.pem with the path of your CA's certificate. Without ca_cert, impyla accepts"
              + " any server.");
    } else if (choice.usesKerberos() && !listener.usesHttp()) {
      settings.addCaution("impyla cannot encrypt with Kerberos, so rows travel in clear text.");
    }
    settings.addField(
        "Code",
        (choice.usesKerberos() ? "" : "from getpass import getpass\n")
            + "from impala.dbapi import connect\n"
            + assignment("connect", arguments));
    return settings.build();
  }

  private static ToolSettings pyHive(ConnectionChoice choice) {
    ToolSettings.Builder settings = new ToolSettings.Builder("PyHive");
    settings.addStep("Install pyhive and pykerberos, and get a Kerberos ticket with kinit.");
    settings.addCaution("PyHive cannot encrypt with Kerberos, so rows travel in clear text.");
    String login = "auth='KERBEROS', kerberos_service_name=" + quote(choice.principal().primary());
    settings.addField(
        "Code",
        "from pyhive import hive\n"
            + assignment("hive.connect", List.of(addressArguments(choice), login)));
    return settings.build();
  }

  private static String addressArguments(ConnectionChoice choice) {
    return "host=%s, port=%s, database='default'"
        .formatted(quote(choice.firstServer().host()), choice.firstServer().port());
  }

  private static String assignment(String function, List<String> argumentLines) {
    return "connection = " + function + "(\n    " + String.join(",\n    ", argumentLines) + ")";
  }

  /** Returns a string literal of Python. */
  static String quote(String text) {
    return "'" + text.replace("\\", "\\\\").replace("'", "\\'") + "'";
  }
}
