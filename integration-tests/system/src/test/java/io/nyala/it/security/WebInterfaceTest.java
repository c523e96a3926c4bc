package io.nyala.it.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nyala.it.TestClient;
import io.nyala.it.TestSandbox;
import io.nyala.sandbox.control.data.KerberosUser;
import io.nyala.security.admin.Browser;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the web interface under the sandbox's sample policies. For the user alice, these policies
 * hide the table airports and the column flights.origin, filter the rows of flights, and mask
 * columns of strikes.
 */
@ExtendWith(TestSandbox.class)
final class WebInterfaceTest {
  private static final HttpClient CLIENT = HttpClient.newHttpClient();
  private static final String FLIGHTS = "?database=travel&table=flights";

  private final Map<String, KerberosUser> logins = new HashMap<>();

  private HttpResponse<String> send(String user, String method, String path) throws Exception {
    if (!logins.containsKey(user)) {
      logins.put(user, KerberosUser.login(TestSandbox.get(), user));
    }
    return CLIENT.send(
        HttpRequest.newBuilder(URI.create(TestSandbox.get().endpoints().get("http") + path))
            .header("Authorization", logins.get(user).spnegoAuthorizationHeader())
            .header("X-XSRF-HEADER", "1")
            .method(method, HttpRequest.BodyPublishers.noBody())
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private JsonNode get(String user, String path) throws Exception {
    HttpResponse<String> response = send(user, "GET", path);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return new ObjectMapper().readTree(response.body());
  }

  /** Repeats a request until its answer fulfils a condition, and returns that answer. */
  private JsonNode await(String user, String path, Predicate<JsonNode> condition) throws Exception {
    long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
    JsonNode answer = get(user, path);
    while (!condition.test(answer)) {
      assertThat(System.nanoTime()).as("the last answer was %s", answer).isLessThan(deadline);
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
      answer = get(user, path);
    }
    return answer;
  }

  @Test
  void aHiddenTableLooksLikeAMissingTable() throws Exception {
    assertThat(get("admin", "/api/ui/tables?database=travel").toString()).contains("airports");
    assertThat(get("alice", "/api/ui/tables?database=travel").findValuesAsText("name"))
        .contains("flights")
        .doesNotContain("airports");
    assertThat(get("alice", "/api/ui/tables?database=travel&text=airp").get("count").asInt())
        .isZero();
    for (String route : List.of("GET table", "GET table/users", "POST table/health")) {
      String method = route.split(" ", -1)[0];
      String path = "/api/ui/" + route.split(" ", -1)[1] + "?database=travel&table=";
      HttpResponse<String> hidden = send("alice", method, path + "AirPorts");
      assertThat(hidden.statusCode()).as(route).isEqualTo(403);
      assertThat(send("alice", method, path + "absent").body())
          .isEqualTo(hidden.body().replace("airports", "absent"));
    }
    assertThat(send("alice", "GET", "/api/ui/tables?database=absent").statusCode()).isEqualTo(403);
    assertThat(send("admin", "GET", "/api/ui/table?database=travel&table=absent").statusCode())
        .isEqualTo(404);
  }

  @Test
  void aRowFilterOrMaskHidesAllFiguresAboutTheRows() throws Exception {
    JsonNode forAdmin = get("admin", "/api/ui/table" + FLIGHTS);
    assertThat(forAdmin.at("/size/rows").asLong()).isEqualTo(20_000);
    assertThat(forAdmin.toString()).contains("origin", "month=1", "distinctValues");

    for (String table : List.of(FLIGHTS, "?database=travel&table=strikes")) {
      JsonNode forAlice = get("alice", "/api/ui/table" + table);
      assertThat(forAlice.get("columns")).isNotEmpty();
      assertThat(forAlice.toString())
          .doesNotContain("\"origin\"", "month=", "distinctValues", "numRows", "\"rows\"");
      assertThat(send("alice", "POST", "/api/ui/table/health" + table).body())
          .contains("\"files\":null", "not_checked");
    }
  }

  @Test
  void aNameCannotChangeTheStatementBehindAButton() throws Exception {
    String path = "/api/ui/table/health?database=travel&table=";
    for (String name : List.of("flights%60--", "%24%7Bx%7D", "flights%0A", "a.b", "")) {
      assertThat(send("admin", "POST", path + name).statusCode()).as(name).isIn(400, 404);
    }
  }

  @Test
  void onlyAdministratorsSeeWhoElseUsesATable() throws Exception {
    try (TestClient admin = TestClient.of("admin")) {
      admin.number("select count(*) from travel.flights");
    }
    String path = "/api/ui/table/users" + FLIGHTS;
    await("admin", path, answer -> answer.findValuesAsText("user").contains("admin"));
    assertThat(get("alice", path).findValuesAsText("user")).isSubsetOf("alice");
  }

  @Test
  void aRowFilterOnTheHistoryClosesThePagesAndTheStatusApi() throws Exception {
    String policy = "web filter on queries";
    List<String> paths =
        List.of(
            "/api/ui/queries",
            "/api/v1/queries",
            "/api/v1/queries/q/profile",
            "/api/ui/table/users?database=tpch&table=nation");
    PolicyLab.policies()
        .apply(PolicyText.rowFilter(policy, "sys", "queries", "alice", "state = 'FAILED'"));
    try {
      awaitStatus("alice", paths.get(0), 403);
      for (String path : paths) {
        HttpResponse<String> response = send("alice", "GET", path);
        assertThat(response.statusCode()).as(path).isEqualTo(403);
        assertThat(response.body()).contains("sys.queries");
      }
      assertThat(get("admin", "/api/v1/queries").isArray()).isTrue();
    } finally {
      PolicyLab.policies().delete(policy);
      awaitStatus("alice", paths.get(0), 200);
    }
  }

  private void awaitStatus(String user, String path, int status) throws Exception {
    long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
    while (send(user, "GET", path).statusCode() != status) {
      assertThat(System.nanoTime()).as("waiting for status %d", status).isLessThan(deadline);
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
    }
  }

  @Test
  void onlyTheOwnerOrAnAdministratorCanCancelAQuery() throws Exception {
    try (Connection alice = TestSandbox.connect("alice");
        Statement statement = alice.createStatement()) {
      // The result is too large for the server's buffers, so the query runs until it is cancelled.
      ResultSet rows =
          statement.executeQuery(
              "select a.l_comment as web_test from tpch.lineitem a cross join tpch.orders b");
      String search = "/api/ui/queries?state=RUNNING&text=web_test";
      String queryId = get("alice", search).at("/queries/0/queryId").asText();
      String cancel = "/api/ui/queries/" + queryId + "/cancel";
      assertThat(get("etl", search).get("queries")).isEmpty();
      assertThat(send("etl", "POST", cancel).statusCode()).isEqualTo(403);
      assertThat(get("admin", search).findValuesAsText("queryId")).containsExactly(queryId);

      assertThat(send("admin", "POST", cancel).statusCode()).isEqualTo(200);
      assertThatThrownBy(
              () -> {
                while (rows.next()) {
                  assertThat(rows.getString(1)).isNotNull();
                }
              })
          .hasMessageContaining("killed by admin");
    }
  }

  @Test
  void onlyAdministratorsSeeTheNodesOfHdfs() throws Exception {
    JsonNode cluster =
        await(
            "admin",
            "/api/ui/cluster",
            answer ->
                answer.hasNonNull("hdfs")
                    && !answer
                        .at("/hdfs/value/journalNodes")
                        .findValuesAsText("state")
                        .contains("unknown"));
    JsonNode hdfs = cluster.at("/hdfs/value");
    assertThat(hdfs.get("gaps")).isEmpty();
    assertThat(hdfs.findValuesAsText("role")).containsExactlyInAnyOrder("active", "standby");
    assertThat(hdfs.get("journalNodes")).hasSize(3);
    assertThat(hdfs.get("dataNodes").findValuesAsText("rack")).contains("/rack1", "/rack2");
    assertThat(get("alice", "/api/ui/cluster").toString()).contains("dn1").doesNotContain("Bytes");
  }

  @Test
  @Tag("ci")
  void theLinkFromTheCommandLineLeadsABrowserToTheTables(@TempDir Path directory) throws Exception {
    assumeTrue(Browser.program().isPresent(), "Chromium is not installed");
    String dataDirectory = TestSandbox.get().layout().root().toString();
    Process command =
        new ProcessBuilder(TestSandbox.launcher().toString(), "web", "--data-dir", dataDirectory)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    try (Browser browser = new Browser(directory.resolve("profile"), Map.of())) {
      browser.open(new String(command.getInputStream().readAllBytes(), UTF_8).strip());
      browser.await("document.body.dataset.page === 'overview'");
      assertThat(browser.text()).contains("alice", "Your unfinished queries");

      browser.value("location.hash = '#tables?database=tpch&text=natio'");
      browser.await("document.body.dataset.page === 'tables'");
      browser.tabTo("a[href='#table/tpch/nation']");
      browser.press("Enter");
      browser.await("document.body.dataset.page === 'table'");
      assertThat(browser.text()).contains("n_regionkey", "ORC");
      browser.tabTo("#check-health");
      browser.press("Enter");
      browser.await("document.body.innerText.includes('Size without replicas')");

      browser.value("location.hash = '#pools'");
      browser.await("document.body.dataset.page === 'pools'");
      assertThat(browser.text()).contains("Your waiting queries");

      browser.value("location.hash = '#table/travel/airports'");
      browser.await("document.body.dataset.page === 'error'");
      assertThat(browser.text()).contains("Access denied");
      assertThat(browser.complaints()).isEmpty();
    }
  }

  @Test
  @Tag("ci")
  void thePolicyPageOpensAsTheSameUserAndCompletesOnlyVisibleNames() throws Exception {
    List<String> command = new ArrayList<>(TestSandbox.launcherCommand());
    command.addAll(
        List.of(
            "web",
            "--policies",
            "--principal",
            "alice",
            "--data-dir",
            TestSandbox.get().layout().root().toString()));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    assertThat(new String(builder.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8))
        .containsPattern("/#login/[\\w-]+/policies\n");

    String answer = send("alice", "POST", "/api/ui/policy-link").body();
    String[] link = new ObjectMapper().readTree(answer).get("url").asText().split("/#login/", -1);
    HttpRequest logIn =
        HttpRequest.newBuilder(URI.create(link[0] + "/nyala/v1/login"))
            .headers("X-XSRF-HEADER", "1", "X-Nyala-Login-Code", link[1])
            .POST(HttpRequest.BodyPublishers.noBody())
            .build();
    String cookie =
        CLIENT
            .send(logIn, HttpResponse.BodyHandlers.ofString())
            .headers()
            .firstValue("Set-Cookie")
            .orElseThrow()
            .split(";", -1)[0];
    Map<String, String> names = new HashMap<>();
    for (String table : List.of("", "flights", "airports")) {
      URI uri =
          URI.create(link[0] + "/nyala/v1/names?service=nyala_hive&database=travel&table=" + table);
      names.put(
          table,
          CLIENT
              .send(
                  HttpRequest.newBuilder(uri).header("Cookie", cookie).build(),
                  HttpResponse.BodyHandlers.ofString())
              .body());
    }
    assertThat(names.get("")).contains("flights").doesNotContain("airports");
    assertThat(names.get("flights")).contains("month").doesNotContain("\"origin\"");
    assertThat(names.get("airports")).isEqualTo("{\"names\":[],\"complete\":true}");
  }
}
