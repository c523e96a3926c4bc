package io.nyala.security.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.security.TestKdc;
import io.nyala.spi.config.SiteConfiguration;
import java.io.File;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The published RangerClient and the REST client of Ranger's plugins, in a process with a class
 * path of their own, against the policy admin.
 */
@Tag("ci")
class RangerClientsTest {
  private static final long MINUTES = 20;

  @TempDir private static Path directory;

  @Test
  void rangersOwnClientsWorkUnmodified() throws Exception {
    try (TestKdc kdc = new TestKdc(directory);
        PolicyAdminServer server = start(kdc)) {
      String url = "http://localhost:" + server.port();
      writeConfiguration(url);
      Path output = directory.resolve("clients.out");
      Process process =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-Xmx256m",
                  "-XX:TieredStopAtLevel=1",
                  "-Djava.security.krb5.conf=" + System.getProperty("java.security.krb5.conf"),
                  "-cp",
                  directory + File.pathSeparator + clients().resolve("*"),
                  source().toString(),
                  url,
                  "admin@" + TestKdc.REALM,
                  kdc.keytab("admin").toString())
              .redirectErrorStream(true)
              .redirectOutput(output.toFile())
              .start();
      boolean ended;
      try {
        ended = process.waitFor(MINUTES, TimeUnit.MINUTES);
      } finally {
        process.destroyForcibly();
      }
      String printed = Files.readString(output);
      assertThat(ended).as(printed).isTrue();
      assertThat(process.exitValue()).as(printed).isZero();
      assertThat(printed).contains("policies", "zones", "tags", "plugin with differences");
    }
  }

  private static PolicyAdminServer start(TestKdc kdc) throws Exception {
    return PolicyAdminServer.start(
        new SiteConfiguration(
            Map.of(
                "nyala.bind.host",
                "localhost",
                "nyala.policy.admin.port",
                "0",
                "nyala.policy.admin.administrators",
                "admin",
                "nyala.work.dir",
                directory.resolve("admin").toString(),
                "nyala.http.kerberos.principal",
                "HTTP/localhost@" + TestKdc.REALM,
                "nyala.http.kerberos.keytab",
                kdc.keytab("HTTP/localhost").toString())));
  }

  /** Copied by the build, see the pom. */
  private static Path clients() {
    Path module = Path.of("target", "clients");
    assertThat(module).isDirectory();
    return module.toAbsolutePath();
  }

  private static Path source() throws Exception {
    URL resource = RangerClientsTest.class.getResource("/clients/RangerClients.java");
    return Path.of(Objects.requireNonNull(resource).toURI());
  }

  private static void writeConfiguration(String url) throws Exception {
    write("core-site.xml", Map.of("hadoop.security.authentication", "kerberos"));
    String plugin = "ranger.plugin.hive.";
    write(
        "ranger-hive-security.xml",
        Map.of(
            plugin + "service.name", "nyala_hive",
            plugin + "policy.rest.url", url,
            plugin + "policy.cache.dir", directory.toString(),
            plugin + "policy.pollIntervalMs", "600000",
            plugin + "supports.policy.deltas", "true"));
    write("ranger-hive-audit.xml", Map.of("xasecure.audit.is.enabled", "false"));
  }

  private static void write(String name, Map<String, String> values) throws Exception {
    StringBuilder xml = new StringBuilder("<configuration>");
    values.forEach(
        (key, value) ->
            xml.append(
                "<property><name>%s</name><value>%s</value></property>".formatted(key, value)));
    Files.writeString(directory.resolve(name), xml.append("</configuration>"));
  }
}
