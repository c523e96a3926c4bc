package io.nyala.sandbox.control;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes the settings of the Kafka broker in the sandbox (Nyala's local test cluster), and of the
 * broker's clients. The broker's client port and controller port both require Kerberos. Only
 * Nyala's processes, the administrator and the ETL account may use the broker, so other users
 * cannot bypass the access policies of Kafka tables by connecting to the broker directly.
 */
final class BrokerConfiguration {
  private final SandboxLayout layout;
  private final SandboxPorts ports;

  BrokerConfiguration(SandboxLayout layout, SandboxPorts ports) {
    this.layout = layout;
    this.ports = ports;
  }

  /** Returns the file with the settings for Nyala's connections to the broker. */
  Path clientSettingsFile() {
    return layout.configurationDirectory("kafka").resolve("nyala-client.properties");
  }

  void write() throws IOException {
    String client = "CLIENT://" + ports.address("kafka");
    Properties broker = new Properties();
    broker.put("log.dirs", layout.workDirectory("kafka").toString());
    broker.put("listeners", client + ",CONTROLLER://" + ports.address("kafka.controller"));
    broker.put("advertised.listeners", client);
    broker.put("controller.quorum.voters", "1@" + ports.address("kafka.controller"));
    broker.put("listener.security.protocol.map", "CLIENT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT");
    broker.put("sasl.kerberos.service.name", "kafka");
    broker.put("listener.name.client.gssapi.sasl.jaas.config", jaasLoginSetting("kafka"));
    broker.put("listener.name.controller.gssapi.sasl.jaas.config", jaasLoginSetting("kafka"));
    broker.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    broker.put(
        "super.users",
        Stream.of(
                "kafka",
                "nyala",
                "nyala-exec1",
                "nyala-exec2",
                SandboxPrincipals.ADMINISTRATOR,
                SandboxPrincipals.ETL)
            .map(name -> "User:" + name)
            .collect(Collectors.joining(";")));
    // The first INSERT into a Kafka table creates its topic, so users need no Kafka tools.
    broker.put("auto.create.topics.enable", "true");
    broker.put("num.partitions", "3");
    store(broker, clientSettingsFile().resolveSibling("server.properties"));

    Properties clients = new Properties();
    clients.put("security.protocol", "SASL_PLAINTEXT");
    store(clients, clientSettingsFile());
    clients.put("sasl.kerberos.service.name", "kafka");
    clients.put("sasl.jaas.config", jaasLoginSetting(SandboxPrincipals.ETL));
    store(clients, layout.clientConfigurationDirectory().resolve("kafka-etl.properties"));
  }

  private String jaasLoginSetting(String name) {
    return "com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true "
        + "keyTab=\"%s\" principal=\"%s\";"
            .formatted(layout.keytab(name), SandboxPrincipals.of(name));
  }

  static void store(Properties settings, Path file) throws IOException {
    try (OutputStream out = Files.newOutputStream(file)) {
      settings.store(out, "Written by the sandbox at each start; changes here are lost");
    }
  }
}
