package io.nyala.it.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.it.TestSandbox;
import io.nyala.it.client.ClientProcess.Credentials;
import io.nyala.sandbox.control.data.KerberosUser;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Drivers find the sandbox's coordinators in ZooKeeper. {@code -Dnyala.test.discovery=all} tries
 * each version of Hive's driver with each mode and transport.
 */
@ExtendWith(TestSandbox.class)
class DiscoveryTest {
  @TempDir Path directory;

  static List<Arguments> hiveCases() {
    if (!"all".equals(System.getProperty("nyala.test.discovery"))) {
      return List.of(Arguments.of("3.1.3", ""));
    }
    List<Arguments> cases = new ArrayList<>();
    for (String version : List.of("3.1.3", "4.0.1", "4.1.0")) {
      cases.add(Arguments.of(version, ""));
      cases.add(Arguments.of(version, ";zooKeeperNamespace=hiveserver2-http"));
      if (version.startsWith("4.")) {
        cases.add(Arguments.of(version, "HA"));
        cases.add(Arguments.of(version, "HA;zooKeeperNamespace=hs2ActivePassiveHA-http"));
      }
    }
    return cases;
  }

  /**
   * @param ending follows {@code serviceDiscoveryMode=zooKeeper} in the URL
   */
  @ParameterizedTest
  @MethodSource("hiveCases")
  @Tag("ci")
  void hivesDriversFindACoordinator(String version, String ending) throws Exception {
    String classPath = HiveJdbcTest.driver(version) + ":" + Path.of("target", "test-classes");
    if (ending.startsWith("HA")) {
      classPath += ":" + jackson();
    }
    ClientProcess.Outcome outcome =
        ClientProcess.run(
            directory,
            classPath,
            "admin",
            Credentials.TICKET_CACHE,
            BiToolProbe.class.getName(),
            List.of(TestSandbox.get().discoveryUrl("hive2", "") + ending, "select 1"));
    assertThat(outcome.output()).contains("prepared 42 it's", "PROBE OK");
  }

  /** Hive's standalone jars lack the JSON library that reads the records of zooKeeperHA. */
  private static String jackson() {
    return String.join(
        ":",
        List.of(System.getProperty("java.class.path").split(":")).stream()
            .filter(jar -> jar.matches(".*/jackson-(core|databind|annotations)-2[^/]*"))
            .toList());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", ";zooKeeperNamespace=/hiveserver2-http/"})
  void ourDriverFindsACoordinator(String properties) throws Exception {
    try (Connection connection = connect(properties)) {
      assertThat(connection.getSchema()).isEqualTo("travel");
    }
  }

  @Test
  void ourDriverSaysWhyItFindsNoCoordinator() {
    assertThatThrownBy(() -> connect(";zooKeeperNamespace=absent"))
        .hasMessageContaining("No coordinator is published below /absent");
    assertThatThrownBy(() -> connect(";zooKeeperNamespace=nyala"))
        .hasMessageContaining("does not let clients without a login read /nyala");
    assertThatThrownBy(() -> connect(";transport=http"))
        .hasMessageContaining("lists ports for transport=binary");
  }

  private static Connection connect(String properties) throws IOException, SQLException {
    return KerberosUser.login(TestSandbox.get(), "admin")
        .connectTo(TestSandbox.get().discoveryUrl("nyala", "travel") + properties);
  }

  @Test
  @Tag("ci")
  void aSessionWithoutALoginReadsThePublishedNodesAndCannotChangeThem() throws Exception {
    List<String> refused = new ArrayList<>();
    for (String parent :
        List.of("", "/zookeeper", "/zookeeper/quota", "/hiveserver2", "/nyala", "/hadoop-ha")) {
      refused.add("create " + parent + "/added");
    }
    refused.add("create /hs2ActivePassiveHA-unsecure/instances/added");
    refused.add("set /hs2ActivePassiveHA-unsecure/instances changed");
    refused.add("delete /hs2ActivePassiveHA-unsecure/instances");
    refused.add("set /hiveserver2 changed");
    for (String path : List.of("/nyala", "/nyala/executors", "/hadoop-ha/sandbox")) {
      refused.add("ls " + path);
    }
    String output = runZooKeeperShell("ls /hiveserver2\n" + String.join("\n", refused));
    assertThat(output).contains("[serverUri=localhost:");
    assertThat(output.lines().filter(line -> line.contains("Insufficient permission")))
        .as(output)
        .hasSameSizeAs(refused);
  }

  private String runZooKeeperShell(String commands) throws IOException, InterruptedException {
    Process shell =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                TestSandbox.launcher().resolveSibling("../lib/hdfs") + "/*",
                "org.apache.zookeeper.ZooKeeperMain",
                "-server",
                TestSandbox.get().ports().address("zookeeper"))
            .redirectInput(
                Files.writeString(directory.resolve("in"), commands + "\nquit\n").toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    shell.waitFor();
    return output;
  }
}
