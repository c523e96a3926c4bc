package io.nyala.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nyala.security.admin.PolicyAdminServer;
import io.nyala.security.kerberos.KerberosLogin;
import io.nyala.server.http.HostileClient.Tally;
import io.nyala.server.http.RawHttp.Answer;
import io.nyala.server.thrift.TestEndpoint;
import io.nyala.spi.config.SiteConfiguration;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every route of the policy admin, as its own description lists them, with bodies that lack
 * everything and with parameters at the ends of their ranges: no answer is an internal error.
 */
final class PolicyAdminRoutesTest {
  private static final List<String> BODIES =
      List.of("{}", "[]", "[null]", "null", "1", "{\"policies\":[null]}", "{\"name\":null}");

  private static final List<String> EXTREMES =
      List.of(
          "",
          "-999999999-01-01T00:00:00Z",
          "%2B999999999-12-31T23:59:59Z",
          "9223372036854775807",
          "-9223372036854775808",
          "2147483647",
          "-2147483648",
          "1e400",
          "*");

  private static final List<String> JSON = List.of("Content-Type: application/json");

  @TempDir private static Path directory;
  private static PolicyAdminServer server;
  private static KerberosLogin alice;
  private static KerberosLogin bob;

  @BeforeAll
  static void start() throws Exception {
    server =
        PolicyAdminServer.start(
            new SiteConfiguration(
                Map.of(
                    "nyala.bind.host", "localhost",
                    "nyala.work.dir", directory.toString(),
                    "nyala.policy.admin.port", "0",
                    "nyala.policy.admin.administrators", "alice",
                    "nyala.http.kerberos.principal", "HTTP/localhost@NYALA.TEST",
                    "nyala.http.kerberos.keytab",
                        TestEndpoint.REALM.keytab("HTTP/localhost").toString())));
    alice = login("alice");
    bob = login("bob");
  }

  private static KerberosLogin login(String name) {
    return KerberosLogin.logInAsInitiator(name + "@NYALA.TEST", TestEndpoint.REALM.keytab(name));
  }

  @AfterAll
  static void stop() {
    alice.close();
    bob.close();
    server.close();
  }

  private static HostileClient client(KerberosLogin user) {
    return new HostileClient(server.port(), user, 1, new Tally());
  }

  @Test
  @Tag("ci")
  void noneAnswersWithAnInternalError() throws Exception {
    HostileClient client = client(alice);
    List<String> faults = new ArrayList<>();
    String text = client.answer("GET /service/openapi.json", List.of(), new byte[0]).text();
    JsonNode paths = new ObjectMapper().readTree(text.substring(text.indexOf("{"))).get("paths");
    int asked = 0;
    for (Map.Entry<String, JsonNode> path : paths.properties()) {
      for (Map.Entry<String, JsonNode> verb : path.getValue().properties()) {
        String address = path.getKey().replaceAll("\\{\\w*[iI]d}", "1").replaceAll("\\{\\w+}", "x");
        String line = verb.getKey().toUpperCase(java.util.Locale.ROOT) + " " + address;
        boolean takesJson = verb.getValue().at("/requestBody/content").has("application/json");
        for (String body : takesJson ? BODIES : List.of("")) {
          asked += ask(client, line, body, faults);
        }
        for (JsonNode parameter : verb.getValue().path("parameters")) {
          if (parameter.path("in").asText().equals("query")) {
            for (String value : EXTREMES) {
              String query = "?service=nyala_hive&database=x&" + parameter.path("name").asText();
              asked += ask(client, line + query + "=" + value, takesJson ? "{}" : "", faults);
            }
          }
        }
      }
    }
    assertThat(faults).as("of %d requests", asked).isEmpty();
    assertThat(asked).isGreaterThan(200);
  }

  private static int ask(HostileClient client, String line, String body, List<String> faults)
      throws Exception {
    Answer answer = client.answer(line, JSON, body.getBytes(UTF_8));
    if (answer.status() == 500) {
      faults.add(line + " " + body);
    }
    return 1;
  }

  @Test
  void aRefusalIsOnRecordWhateverTheBodyLacks() throws Exception {
    Answer answer =
        client(bob).answer("POST /service/public/v2/api/servicedef", JSON, "{}".getBytes(UTF_8));
    assertThat(answer.status()).isEqualTo(403);
    try (var files = Files.walk(directory)) {
      StringBuilder audit = new StringBuilder();
      for (Path file : files.filter(each -> each.toString().contains("audit")).toList()) {
        audit.append(Files.isRegularFile(file) ? Files.readString(file) : "");
      }
      assertThat(audit.toString()).contains("\"servicedef-create\"");
    }
  }
}
