package io.nyala.security.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nyala.security.TestKdc;
import io.nyala.security.audit.TestAudit;
import io.nyala.security.kerberos.KerberosLogin;
import io.nyala.security.kerberos.SpnegoToken;
import io.nyala.security.ranger.DecisionSigningKey;
import io.nyala.security.ranger.PolicyEnforcement;
import io.nyala.security.ranger.policy.PolicyJson;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.security.AccessContext;
import io.nyala.spi.security.AccessControl;
import io.nyala.spi.security.AccessRequest;
import io.nyala.spi.security.SecurableObject.TableObject;
import io.nyala.spi.security.UserIdentity;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.ranger.plugin.model.RangerPolicy;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The REST interface over real SPNEGO, and enforcement that follows it. */
class PolicyAdminServerTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String API = "/service/public/v2/api";

  /** Within this time a change takes effect. */
  private static final Duration EFFECTIVE = Duration.ofSeconds(2);

  private static final int ROUNDS = 5;
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final AccessContext ALICE =
      new AccessContext(
          new UserIdentity("alice", "alice@NYALA.TEST", Set.of(), "127.0.0.1"), "q1", "s1");

  @TempDir static Path directory;

  private static TestKdc kdc;
  private static PolicyAdminServer server;
  private static SiteConfiguration configuration;
  private static KerberosLogin admin;
  private static KerberosLogin alice;
  private static KerberosLogin nyala;

  @BeforeAll
  static void start() throws Exception {
    kdc = new TestKdc(directory);
    Path http = kdc.keytab("HTTP/localhost");
    admin = KerberosLogin.logInAsInitiator("admin@" + TestKdc.REALM, kdc.keytab("admin"));
    alice = KerberosLogin.logInAsInitiator("alice@" + TestKdc.REALM, kdc.keytab("alice"));
    nyala =
        KerberosLogin.logInAsInitiator(
            "nyala/localhost@" + TestKdc.REALM, kdc.keytab("nyala/localhost"));
    configuration =
        configuration(
            Map.of(
                "nyala.work.dir", directory.resolve("admin").toString(),
                "nyala.http.kerberos.principal", "HTTP/localhost@" + TestKdc.REALM,
                "nyala.http.kerberos.keytab", http.toString()));
    server = PolicyAdminServer.start(configuration);
  }

  private static SiteConfiguration configuration(Map<String, String> more) {
    Map<String, String> values = new HashMap<>(more);
    values.put("nyala.bind.host", "localhost");
    values.put("nyala.policy.admin.port", "0");
    values.put("nyala.policy.admin.administrators", "admin");
    return new SiteConfiguration(values);
  }

  @AfterAll
  static void stop() throws Exception {
    server.close();
    admin.close();
    alice.close();
    nyala.close();
    kdc.close();
  }

  @Test
  void nobodyComesInWithoutATicket() throws Exception {
    assertThat(send(null, "GET", API + "/policy", null).statusCode()).isEqualTo(401);
    for (String header : List.of("Negotiate", "Negotiate !!!", "Negotiate YWJj", "Basic YTpi")) {
      HttpResponse<String> response = raw("GET", API + "/policy", null, "Authorization", header);
      assertThat(response.statusCode()).isEqualTo(401);
      assertThat(response.headers().firstValue("WWW-Authenticate")).contains("Negotiate");
    }
    assertThat(
            raw("GET", API + "/policy", null, "Cookie", "RANGERADMINSESSIONID=eHg.eHg")
                .statusCode())
        .isEqualTo(401);
  }

  @Test
  void onlyAdministratorsReadOrChange() throws Exception {
    assertThat(send(alice, "GET", API + "/policy", null).statusCode()).isEqualTo(403);
    assertThat(send(alice, "POST", API + "/policy", policy("x", "x", "alice")).statusCode())
        .isEqualTo(403);
    assertThat(send(alice, "DELETE", API + "/policy/1", null).statusCode()).isEqualTo(403);
    assertThat(send(nyala, "POST", API + "/policy", policy("x", "x", "alice")).statusCode())
        .isEqualTo(403);
    assertThat(download(alice, -1).statusCode()).isEqualTo(403);
    assertThat(download(nyala, -1).statusCode()).isEqualTo(200);
  }

  @Test
  void theCookieReadsButDoesNotChange() throws Exception {
    HttpResponse<String> first = send(admin, "GET", API + "/service", null);
    String cookie = first.headers().firstValue("Set-Cookie").orElseThrow().split(";")[0];
    assertThat(raw("GET", API + "/service", null, "Cookie", cookie).statusCode()).isEqualTo(200);
    assertThat(raw("DELETE", API + "/policy/1", null, "Cookie", cookie).statusCode())
        .isEqualTo(401);
  }

  @Test
  void aPolicyIsCreatedReadChangedAndDeleted() throws Exception {
    ObjectNode created =
        (ObjectNode) ok(send(admin, "POST", API + "/policy", policy("crud", "crud", "alice")));
    created.remove("options"); // Holds the warning that no coordinator has checked the names.
    long id = created.get("id").asLong();
    assertThat(created.get("guid").asText()).isNotEmpty();
    assertThat(created.get("createdBy").asText()).isEqualTo("admin");
    assertThat(ok(send(admin, "GET", API + "/policy/" + id, null))).isEqualTo(created);
    assertThat(ok(send(admin, "GET", API + "/service/nyala_hive/policy/crud", null)))
        .isEqualTo(created);
    assertThat(ok(send(admin, "GET", API + "/policy?serviceName=nyala_hive&policyName=crud", null)))
        .hasSize(1);
    long before = version();
    String changed = policy("crud", "crud", "bob");
    JsonNode updated = ok(send(admin, "PUT", API + "/policy/" + id, changed));
    assertThat(updated.get("version").asLong()).isEqualTo(2);
    assertThat(updated.get("guid")).isEqualTo(created.get("guid"));
    assertThat(version()).isEqualTo(before + 1);
    assertThat(ok(send(admin, "POST", API + "/policy/apply", changed)).get("id").asLong())
        .isEqualTo(id);
    assertThat(send(admin, "DELETE", API + "/policy/" + id, null).statusCode()).isEqualTo(204);
    assertThat(send(admin, "GET", API + "/policy/" + id, null).statusCode()).isEqualTo(404);
  }

  @Test
  void aMistakeIsRefusedAndNamed() throws Exception {
    assertRefused(policy("", "m1", "alice"), "name");
    assertRefused(policy("m", "m1", "alice").replace("nyala_hive", "nowhere"), "nowhere");
    assertRefused(policy("m", "m1", "alice").replace("\"select\"", "\"peek\""), "peek");
    assertRefused(policy("m", "m1", "alice").replace("\"users\"", "\"user\""), "user");
    assertRefused(
        policy("m", "m1", "alice").replace("policyItems", "denyPolicyItem"), "denyPolicyItem");
    assertRefused(policy("m", "m1", "alice").replace("\"column\"", "\"udf\""), "resource sets");
    assertRefused(policy("m", "m1", "alice").replace("\"database\"", "\"data\""), "resource sets");
    assertRefused("{\"name\":", "cannot be read");
    String tags = "{\"tagDefinitions\":{\"0\":{\"name\":\"%s\"}}}".formatted("x".repeat(5_000));
    assertThat(send(admin, "PUT", API + "/service/nyala_hive/tags", tags).body())
        .contains("too long");
    String zone =
        """
        {"name":"nothing","adminUsers":["admin"],"auditUsers":["admin"],"services":{"nyala_hive":
        {"resources":[{}]}}}""";
    assertThat(send(admin, "POST", API + "/zones", zone).body()).contains("has no names");
    assertRefused("{\"resources\":[]}", "resources has a value of the wrong type");
    assertRefused("{\"policyItems\":[{\"usr\":1}]}", "unknown field policyItems[0].usr");
    assertRefused("null", "empty");
    assertRefused(
        policy("m", "m1", "alice")
            .replace(
                "\"users\"",
                "\"conditions\":[{\"type\":\"_expression\",\"values\":" + "[\"true\"]}],\"users\""),
        "script engine");
    assertRefused(policy("m", "${{USER.dept}}", "alice"), "macros");
    assertRefused(
        """
        {"service":"nyala_hive","name":"w","policyType":2,"resources":{"database":{"values":["s"]},
        "table":{"values":["t"]}},"rowFilterPolicyItems":[{"users":["alice"],
        "accesses":[{"type":"select"}],"rowFilterInfo":{"filterExpr":"a='${{TAG.x}}'"}}]}""",
        "macro");
    assertRefused(
        """
        {"service":"nyala_hive","name":"w","policyType":2,"resources":{"database":{"values":["s"]},
        "table":{"values":["fl*"]}},"rowFilterPolicyItems":[{"users":["alice"],
        "accesses":[{"type":"select"}],"rowFilterInfo":{"filterExpr":"1=1"}}]}\
        """,
        "wildcards");
    JsonNode created = ok(send(admin, "POST", API + "/policy", policy("dup", "dup", "alice")));
    assertRefused(policy("DUP", "dup2", "alice"), "already exists for this name");
    assertRefused(policy("dup2", "dup", "alice"), "already exists for matching resource");
    long id = created.get("id").asLong();
    HttpResponse<String> mismatch =
        send(
            admin,
            "PUT",
            API + "/policy/" + id,
            "{\"id\":9999," + policy("d", "d", "a").substring(1));
    assertThat(mismatch.statusCode()).isEqualTo(400);
    send(admin, "DELETE", API + "/policy/" + id, null);
  }

  @Test
  void rangersOwnModelIsUnderstood() throws Exception {
    RangerPolicy policy =
        PolicyJson.mapper().readValue(policy("model", "model", "x"), RangerPolicy.class);
    String body = PolicyJson.mapper().writeValueAsString(policy);
    JsonNode created = ok(send(admin, "POST", API + "/policy", body));
    ok(send(admin, "PUT", API + "/policy/" + created.get("id").asLong(), created.toString()));
    send(admin, "DELETE", API + "/policy/" + created.get("id").asLong(), null);
  }

  @Test
  void rolesAreKeptWhileTheyAreNamed() throws Exception {
    JsonNode role =
        ok(
            send(
                admin,
                "POST",
                API + "/roles",
                "{\"name\":\"readers\",\"users\":[{\"name\":\"bob\",\"isAdmin\":false}]}"));
    String body =
        policy("role policy", "roles", "x").replace("\"users\":[\"x\"]", "\"roles\":[\"readers\"]");
    JsonNode policy = ok(send(admin, "POST", API + "/policy", body));
    String nobody = "{\"name\":\"r\",\"users\":[null]}";
    assertThat(send(admin, "POST", API + "/roles", nobody).statusCode())
        .as("engines cannot load roles with such a member")
        .isEqualTo(400);
    String path = API + "/roles/" + role.get("id").asLong();
    assertThat(send(admin, "DELETE", path, null).statusCode()).isEqualTo(400);
    JsonNode roles =
        ok(
            send(
                nyala,
                "GET",
                "/service/roles/secure/download/nyala_hive?lastKnownRoleVersion=-1",
                null));
    assertThat(roles.get("rangerRoles")).hasSize(1);
    send(admin, "DELETE", API + "/policy/" + policy.get("id").asLong(), null);
    assertThat(send(admin, "DELETE", path, null).statusCode()).isEqualTo(204);
  }

  @Test
  void aPolicyIsFoundByItsGuidAndByWhatItIsOn() throws Exception {
    JsonNode made = ok(send(admin, "POST", API + "/policy", policy("guided", "guided", "alice")));
    String path = API + "/policy/guid/" + made.get("guid").asText();
    assertThat(ok(send(admin, "GET", path, null)).get("id")).isEqualTo(made.get("id"));
    ok(send(admin, "PUT", path, policy("guided", "guided", "bob")));
    String on = API + "/policies/hive/for-resource?serviceName=nyala_hive&database=guided&table=t";
    String filter =
        """
        {"service":"nyala_hive","name":"filtered","policyType":2,"resources":{"database":
        {"values":["guided"]},"table":{"values":["t"]}},"rowFilterPolicyItems":[{"users":["alice"],
        "accesses":[{"type":"select"}],"rowFilterInfo":{"filterExpr":"a = 1"}}]}""";
    long filtered = ok(send(admin, "POST", API + "/policy", filter)).get("id").asLong();
    assertThat(ok(send(admin, "GET", on, null)).findValuesAsText("name"))
        .contains("guided", "filtered");
    assertThat(send(admin, "DELETE", API + "/policy/" + filtered, null).statusCode())
        .isEqualTo(204);
    assertThat(ok(send(admin, "GET", on.replace("guided", "other"), null)).findValuesAsText("name"))
        .doesNotContain("guided");
    assertThat(send(admin, "DELETE", path, null).statusCode()).isEqualTo(204);
    assertThat(send(admin, "GET", path, null).statusCode()).isEqualTo(404);
  }

  @Test
  void policiesOfAServiceAreDeletedTogether() throws Exception {
    ok(send(admin, "POST", API + "/policy", policy("bulk1", "bulk1", "alice")));
    ok(send(admin, "POST", API + "/policy", policy("bulk2", "bulk2", "alice")));
    String path = API + "/policies/bulk?serviceName=nyala_hive&policyNamePartial=bulk";
    assertThat(ok(send(admin, "DELETE", path, null))).hasSize(2);
    assertThat(ok(send(admin, "GET", API + "/policy?policyNamePartial=bulk", null))).isEmpty();
    assertThat(send(admin, "DELETE", API + "/policies/bulk", null).statusCode()).isEqualTo(400);
  }

  @Test
  void anImportCanReplaceAllOfAService() throws Exception {
    String service = "{\"name\":\"loaded\",\"type\":\"hive\"}";
    ok(send(admin, "POST", API + "/service", service));
    String old = policy("old", "old", "alice").replace("nyala_hive", "loaded");
    ok(send(admin, "POST", API + "/policy", old));
    String path = "/service/plugins/policies/importPoliciesFromFile";
    String file = "{\"policies\":[" + old.replace("old", "new") + "]}";
    ok(send(admin, "POST", path, file));
    String all = API + "/service/loaded/policy";
    assertThat(ok(send(admin, "GET", all, null)).findValuesAsText("name")).contains("old", "new");
    ok(send(admin, "POST", path + "?isOverride=true", file));
    assertThat(ok(send(admin, "GET", all, null)).findValuesAsText("name")).containsExactly("new");
    assertThat(ok(send(admin, "GET", API + "/service/nyala_hive/policy", null))).isNotEmpty();
  }

  @Test
  void membersOfRolesAndServicesOfZones() throws Exception {
    String role = "{\"name\":\"members\",\"users\":[{\"name\":\"bob\"}]}";
    long id = ok(send(admin, "POST", API + "/roles", role)).get("id").asLong();
    String path = API + "/roles/" + id;
    String more = "{\"users\":[\"carl\"],\"groups\":[\"staff\"]}";
    JsonNode changed = ok(send(admin, "PUT", path + "/addUsersAndGroups", more));
    assertThat(changed.get("users").findValuesAsText("name")).contains("bob", "carl");
    assertThat(changed.get("groups").findValuesAsText("name")).containsExactly("staff");
    changed = ok(send(admin, "PUT", path + "/removeUsersAndGroups", more));
    assertThat(changed.get("users").findValuesAsText("name")).containsExactly("bob");
    assertThat(send(admin, "DELETE", path, null).statusCode()).isEqualTo(204);

    String zone =
        """
        {"name":"parts","adminUsers":["admin"],"auditUsers":["admin"],"services":{"nyala_hive":
        {"resources":[{"database":["parts"]}]}}}""";
    long made = ok(send(admin, "POST", API + "/zones", zone)).get("id").asLong();
    String headers = API + "/zones/" + made + "/service-headers";
    assertThat(ok(send(admin, "GET", headers, null)).findValuesAsText("name"))
        .containsExactly("nyala_hive");
    assertThat(send(admin, "DELETE", API + "/zones/" + made, null).statusCode()).isEqualTo(204);
  }

  @Test
  void downloadsTellWhenNothingChanged() throws Exception {
    long version = version();
    assertThat(download(nyala, version).statusCode()).isEqualTo(304);
    assertThat(download(nyala, version - 1).statusCode()).isEqualTo(200);
    assertThat(
            send(nyala, "GET", "/service/plugins/secure/policies/download/nowhere", null)
                .statusCode())
        .isEqualTo(404);
    JsonNode all = ok(download(nyala, -1));
    assertThat(all.get("serviceDef").get("name").asText()).isEqualTo("hive");
  }

  @Test
  void aChangeTakesEffectWithinTwoSeconds() throws Exception {
    Path key = directory.resolve("decision.key");
    DecisionSigningKey.generate(key);
    Path work = directory.resolve("coordinator");
    SiteConfiguration coordinator =
        configuration(
            Map.of(
                "nyala.work.dir", work.toString(),
                "nyala.policy.admin.url", "http://localhost:" + server.port(),
                "nyala.security.decision.key.file", key.toString()));
    List<AccessRequest> select =
        List.of(new AccessRequest(AccessAction.SELECT, new TableObject("live", "t")));
    try (PolicyEnforcement enforcement =
        PolicyEnforcement.open(coordinator, nyala, user -> Set.of())) {
      enforcement.whenPoliciesAvailable().get(120, TimeUnit.SECONDS);
      AccessControl control = enforcement.accessControl();
      assertDenied(() -> control.require(ALICE, select));
      JsonNode created = ok(send(admin, "POST", API + "/policy", policy("live", "live", "bob")));
      String path = API + "/policy/" + created.get("id").asLong();
      // a busy machine may stop the process for longer than that: one of some rounds has to keep it
      List<Duration> took = new ArrayList<>();
      do {
        assertThat(took).hasSizeLessThan(ROUNDS);
        ok(send(admin, "PUT", path, policy("live", "live", "alice")));
        Duration allowed = eventually(() -> control.require(ALICE, select));
        ok(send(admin, "PUT", path, policy("live", "live", "bob")));
        Duration denied = eventually(() -> assertDenied(() -> control.require(ALICE, select)));
        took.add(allowed.compareTo(denied) > 0 ? allowed : denied);
      } while (took.get(took.size() - 1).compareTo(EFFECTIVE) > 0);
      send(admin, "DELETE", path, null);
    }
    assertThat(Files.getPosixFilePermissions(work.resolve("policies.json"))).hasSize(2);
    assertThat(
            TestAudit.archive(work.resolve("audit"))
                .findNewest(Instant.EPOCH, entry -> true, 10_000))
        .filteredOn(entry -> entry.get("user").asText().equals("alice"))
        .extracting(entry -> entry.get("allowed").asBoolean())
        .contains(true, false);
  }

  @Test
  void theStatusNamesPoliciesThatCannotBeEvaluated() throws Exception {
    Path key = directory.resolve("status.key");
    DecisionSigningKey.generate(key);
    String policy =
        """
        {"service":"nyala_hive_tags","name":"old","resources":{"tag":{"values":["OLD"]}},
        "denyPolicyItems":[{"users":["alice"],"accesses":[{"type":"hive:select"}],
        "conditions":[{"type":"expression","values":["new Date().getDay() > 5"]}]}]}""";
    long id = ok(send(admin, "POST", API + "/policy", policy)).get("id").asLong();
    SiteConfiguration coordinator =
        configuration(
            Map.of(
                "nyala.work.dir", directory.resolve("status").toString(),
                "nyala.policy.admin.url", "http://localhost:" + server.port(),
                "nyala.security.decision.key.file", key.toString()));
    try (PolicyEnforcement enforcement =
        PolicyEnforcement.open(coordinator, nyala, user -> Set.of())) {
      enforcement.whenPoliciesAvailable().get(120, TimeUnit.SECONDS);
      assertThat(enforcement.status())
          .containsEntry("policiesWithheld", List.of(id))
          .containsEntry("policyVersion", enforcement.policyVersion());
    }
    send(admin, "DELETE", API + "/policy/" + id, null);
  }

  @Test
  void concurrentChangesEachRaiseTheVersion() throws Exception {
    long before = version();
    List<CompletableFuture<Integer>> changes = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      String name = "concurrent" + i;
      changes.add(
          CompletableFuture.supplyAsync(
              () -> {
                try {
                  return send(admin, "POST", API + "/policy", policy(name, name, "alice"))
                      .statusCode();
                } catch (Exception e) {
                  throw new IllegalStateException(e);
                }
              }));
    }
    for (CompletableFuture<Integer> change : changes) {
      assertThat(change.get(120, TimeUnit.SECONDS)).isEqualTo(200);
    }
    assertThat(version()).isEqualTo(before + 12);
  }

  private static void assertDenied(ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            NyalaException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.ACCESS_DENIED));
  }

  /** Waits until the check passes; how long that took. */
  private static Duration eventually(Runnable check) {
    long start = System.nanoTime();
    while (true) {
      try {
        check.run();
        return Duration.ofNanos(System.nanoTime() - start);
      } catch (NyalaException | AssertionError e) {
        if (System.nanoTime() - start > LIMIT.toNanos()) {
          throw e;
        }
        LockSupport.parkNanos(Duration.ofMillis(5).toNanos());
      }
    }
  }

  private static long version() throws Exception {
    return ok(send(admin, "GET", API + "/service/name/nyala_hive", null))
        .get("policyVersion")
        .asLong();
  }

  private static HttpResponse<String> download(KerberosLogin login, long version) throws Exception {
    return send(
        login,
        "GET",
        "/service/plugins/secure/policies/download/nyala_hive?lastKnownVersion=" + version,
        null);
  }

  private static void assertRefused(String body, String mention) throws Exception {
    HttpResponse<String> response = send(admin, "POST", API + "/policy", body);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(400);
    JsonNode error = JSON.readTree(response.body());
    assertThat(error.get("statusCode").asInt()).isEqualTo(1);
    assertThat(error.get("msgDesc").asText()).contains(mention);
  }

  private static JsonNode ok(HttpResponse<String> response) throws IOException {
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return JSON.readTree(response.body());
  }

  private static HttpResponse<String> send(
      @Nullable KerberosLogin login, String method, String path, @Nullable String body)
      throws Exception {
    return login == null
        ? raw(method, path, body)
        : raw(
            method,
            path,
            body,
            "Authorization",
            SpnegoToken.authorizationHeader(login, "localhost"));
  }

  private static HttpResponse<String> raw(
      String method, String path, @Nullable String body, String... headers)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://localhost:" + server.port() + path))
            .header("Content-Type", "application/json")
            .method(
                method,
                body == null
                    ? HttpRequest.BodyPublishers.noBody()
                    : HttpRequest.BodyPublishers.ofString(body));
    if (headers.length > 0) {
      request.headers(headers);
    }
    return HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  private static String policy(String name, String database, String user) {
    return """
    {"service":"nyala_hive","name":"%s","policyType":0,"resources":{"database":{"values":["%s"]},
    "table":{"values":["*"]},"column":{"values":["*"]}},
    "policyItems":[{"users":["%s"],"accesses":[{"type":"select","isAllowed":true}]}]}\
    """
        .formatted(name, database, user);
  }
}
