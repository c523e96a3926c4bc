package io.nyala.security.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.security.TestKdc;
import io.nyala.security.kerberos.KerberosLogin;
import io.nyala.security.kerberos.SpnegoToken;
import io.nyala.security.ranger.client.RestPolicySource;
import io.nyala.security.ranger.policy.PolicyJson;
import io.nyala.security.ranger.policy.PolicySet;
import io.nyala.spi.config.SiteConfiguration;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A policy database is restored from a backup, and reaches a known version by other changes. */
@Tag("ci")
class RestoredDatabaseTest {
  private static final String API = "/service/public/v2/api";

  @TempDir Path directory;
  private Path httpKeytab;
  private int port;

  @Test
  @SuppressWarnings("try") // the servers are used only through their port
  void sameVersionsWithOtherContentAreDownloaded() throws Exception {
    Path database = directory.resolve("admin/policies.mv.db");
    Path backup = directory.resolve("backup");
    try (TestKdc kdc = new TestKdc(directory);
        KerberosLogin admin =
            KerberosLogin.logInAsInitiator("admin@" + TestKdc.REALM, kdc.keytab("admin"))) {
      httpKeytab = kdc.keytab("HTTP/localhost");
      start().close();
      Files.copy(database, backup);
      RestPolicySource source =
          new RestPolicySource(
              "http://localhost:" + port, "nyala_hive", admin, "test", Optional.empty(), () -> {});
      PolicySet before;
      try (PolicyAdminServer unused = start()) {
        makeChanges(admin, "lost");
        before = source.fetch(-1, -1).orElseThrow();
        assertThat(source.fetch(before.policyVersion(), before.roleVersion())).isEmpty();
      }

      Files.copy(backup, database, StandardCopyOption.REPLACE_EXISTING);
      try (PolicyAdminServer unused = start()) {
        makeChanges(admin, "newer");
        PolicySet after = source.fetch(before.policyVersion(), before.roleVersion()).orElseThrow();

        assertThat(after.version()).isEqualTo(before.version());
        assertThat(after.fingerprint()).isNotEqualTo(before.fingerprint());
        assertThat(PolicyJson.write(after))
            .contains("newer_policy", "newer_role", "newer_database")
            .doesNotContain("lost_");
        assertThat(source.fetch(after.policyVersion(), after.roleVersion())).isEmpty();
      }
    }
  }

  /** Starts the policy admin, from the second time on at the port of the first. */
  private PolicyAdminServer start() throws Exception {
    PolicyAdminServer server =
        PolicyAdminServer.start(
            new SiteConfiguration(
                Map.of(
                    "nyala.work.dir",
                    directory.resolve("admin").toString(),
                    "nyala.http.kerberos.principal",
                    "HTTP/localhost@" + TestKdc.REALM,
                    "nyala.http.kerberos.keytab",
                    httpKeytab.toString(),
                    "nyala.bind.host",
                    "localhost",
                    "nyala.policy.admin.port",
                    Integer.toString(port),
                    "nyala.policy.admin.administrators",
                    "admin")));
    port = server.port();
    return server;
  }

  private void makeChanges(KerberosLogin admin, String prefix) throws Exception {
    send(admin, "POST", API + "/roles", "{\"name\":\"" + prefix + "_role\"}");
    send(
        admin,
        "POST",
        API + "/policy",
        """
        {"service":"nyala_hive_tags","name":"%s_policy","resources":{"tag":{"values":["PII"]}},
        "denyPolicyItems":[{"users":["alice"],"accesses":[{"type":"hive:select"}]}]}"""
            .formatted(prefix));
    send(
        admin,
        "PUT",
        API + "/service/nyala_hive/tags",
        """
        {"tags":{"0":{"type":"PII"}},"resourceToTagIds":{"0":[0]},"serviceResources":
        [{"id":0,"resourceElements":{"database":{"values":["%s_database"]}}}]}"""
            .formatted(prefix));
  }

  private void send(KerberosLogin login, String method, String path, String body) throws Exception {
    HttpResponse<String> response =
        HttpClient.newHttpClient()
            .send(
                HttpRequest.newBuilder(URI.create("http://localhost:" + port + path))
                    .header("Content-Type", "application/json")
                    .header("Authorization", SpnegoToken.authorizationHeader(login, "localhost"))
                    .method(method, HttpRequest.BodyPublishers.ofString(body))
                    .build(),
                HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode()).as(response.body()).isBetween(200, 204);
  }
}
