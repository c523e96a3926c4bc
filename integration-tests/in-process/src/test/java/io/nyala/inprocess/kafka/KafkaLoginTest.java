package io.nyala.inprocess.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.transport.testing.KerberosRealm;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A broker that requires TLS and a password, or Kerberos. Only the administrator's files have the
 * logins.
 */
@Tag("ci")
class KafkaLoginTest {
  private static final String PLAIN =
      "org.apache.kafka.common.security.plain.PlainLoginModule required ";

  private static String kerberosLogin(String name) {
    String principal = name + "@" + KerberosRealm.REALM;
    return "com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true refreshKrb5Config=true keyTab=\"%s\" principal=\"%s\";"
        .formatted(KerberosRealm.shared().keytab(name), principal);
  }

  @Test
  void theAdministratorsFileSuppliesTlsAndLogin(@TempDir Path directory) throws Exception {
    Path store = directory.resolve("broker.p12");
    Process keytool =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-J-XX:TieredStopAtLevel=1",
                "-genkeypair",
                "-keyalg",
                "EC",
                "-dname",
                "CN=localhost",
                "-ext",
                "SAN=dns:localhost",
                "-keystore",
                store.toString(),
                "-storepass",
                "changeit")
            .start();
    assertThat(keytool.waitFor()).isZero();
    String secure = "localhost:" + TestBroker.freePort();
    String kerberos = "localhost:" + TestBroker.freePort();
    Path kerberosFile = directory.resolve("kerberos.properties");
    Files.writeString(
        kerberosFile,
        "security.protocol=SASL_PLAINTEXT\nsasl.kerberos.service.name=kafka\nsasl.jaas.config="
            + kerberosLogin("reader"));
    Map<String, String> brokerSettings =
        Map.of(
            "listener.security.protocol.map",
            "CLIENT:PLAINTEXT,CONTROLLER:PLAINTEXT,SECURE:SASL_SSL,KERBEROS:SASL_PLAINTEXT",
            "listener.name.kerberos.sasl.enabled.mechanisms",
            "GSSAPI",
            "sasl.kerberos.service.name",
            "kafka",
            "listener.name.kerberos.gssapi.sasl.jaas.config",
            kerberosLogin("kafka/localhost"),
            "sasl.enabled.mechanisms",
            "PLAIN",
            "listener.name.secure.plain.sasl.jaas.config",
            PLAIN + "user_nyala=\"hunter2\";",
            "ssl.keystore.location",
            store.toString(),
            "ssl.keystore.password",
            "changeit");
    Path file = directory.resolve("client.properties");
    String client =
        "security.protocol=SASL_SSL\nsasl.mechanism=PLAIN\nssl.truststore.password=changeit\nssl.truststore.location="
            + store
            + "\nsasl.jaas.config="
            + PLAIN
            + "username=\"nyala\" password=\"hunter2\";";
    Files.writeString(file, client);
    try (TestBroker broker =
            TestBroker.inThisJvm(
                directory.resolve("kafka"),
                brokerSettings,
                ",SECURE://" + secure + ",KERBEROS://" + kerberos);
        LocalServer server =
            LocalServer.withSettings(
                directory,
                Map.of(
                    "nyala.remote.servers",
                    "kafka://" + secure + ",kafka://" + kerberos + "," + broker.url(),
                    "nyala.kafka.other.servers",
                    kerberos,
                    "nyala.kafka.other.client.file",
                    kerberosFile.toString(),
                    "nyala.kafka.main.servers",
                    secure,
                    "nyala.kafka.main.client.file",
                    file.toString()))) {
      broker.createTopic("t", 1);
      LocalServer.Client admin = server.client(TestAccessControl.ADMIN, new TestAccessControl());
      assertThat(
              admin
                  .ask(
                      "create external table t (n int) stored by kafka tblproperties ('kafka.topic'='t', 'kafka.bootstrap.servers'='"
                          + secure
                          + "')")
                  .error())
          .isEmpty();
      assertThat(admin.ask("insert into t (n) values (7)").error()).isEmpty();
      assertThat(admin.ask("select n from t").text()).isEqualTo("[[7]]");

      Files.writeString(file, client.replace("hunter2", "hunter3"));
      assertThat(admin.ask("select n from t").error())
          .contains("was refused")
          .doesNotContain("hunter");
      Files.writeString(file, client.replace("password=\"hunter2\"", "hunter2"));
      assertThat(admin.ask("select n from t").error())
          .contains("client.file")
          .doesNotContain("hunter");

      server.alter("t", Map.of("kafka.bootstrap.servers", kerberos));
      assertThat(admin.ask("insert into t (n) values (8)").error()).isEmpty();
      assertThat(admin.ask("select n from t order by n").text()).isEqualTo("[[7], [8]]");

      server.alter("t", Map.of("kafka.bootstrap.servers", secure + "," + broker.address()));
      assertThat(admin.ask("select n from t").error()).contains("servers of different clusters");
    }
  }
}
