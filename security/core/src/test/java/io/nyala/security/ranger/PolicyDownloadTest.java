package io.nyala.security.ranger;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.nyala.security.TestKdc;
import io.nyala.security.audit.FileAuditLog;
import io.nyala.security.kerberos.KerberosLogin;
import io.nyala.security.ranger.client.PolicyCacheFile;
import io.nyala.security.ranger.client.RestPolicySource;
import io.nyala.security.ranger.policy.PolicyJson;
import io.nyala.security.ranger.policy.PolicySet;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.security.AccessContext;
import io.nyala.spi.security.AccessRequest;
import io.nyala.spi.security.PolicySubqueryRules;
import io.nyala.spi.security.SecurableObject.TableObject;
import io.nyala.spi.security.UserIdentity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ranger.plugin.util.RangerRESTUtils;
import org.apache.ranger.plugin.util.RangerServiceNotFoundException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A download that fails in part never holds back a revocation. The server is a mock of Ranger's.
 */
final class PolicyDownloadTest {
  private static final AccessContext ALICE =
      new AccessContext(new UserIdentity("alice", "alice", Set.of(), "127.0.0.1"), "q", "s");
  private static final String DENIED = "denied";

  @TempDir private static Path keys;
  private static TestKdc kdc;
  private static KerberosLogin login;

  private record Reply(int status, String body) {}

  /** Replies that replace the normal ones, by the second segment of the path. */
  private final Map<String, Reply> faults = new ConcurrentHashMap<>();

  private final Map<String, String> lastQueries = new ConcurrentHashMap<>();
  private final AtomicInteger session = new AtomicInteger();
  private final AtomicInteger requestsUntilOutage = new AtomicInteger(Integer.MAX_VALUE);
  private volatile Reply expiredSessionReply = new Reply(401, "");
  private volatile PolicySet served;
  private HttpServer server;
  private Path cache;
  private PolicyRefresher refresher;
  private RangerAccessControl control;
  private long version;

  @BeforeAll
  static void logIn() throws Exception {
    kdc = new TestKdc(keys);
    kdc.keytab("HTTP/localhost");
    login = KerberosLogin.logInAsInitiator("nyala@" + TestKdc.REALM, kdc.keytab("nyala"));
  }

  @AfterAll
  static void logOut() throws Exception {
    login.close();
    kdc.close();
  }

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::answer);
    server.start();
    cache = directory.resolve("policies.json");
    InstantSource clock = InstantSource.system();
    String url = "http://localhost:" + server.getAddress().getPort();
    refresher =
        new PolicyRefresher(
            new RestPolicySource(url, "nyala_hive", login, "test", Optional.empty(), () -> {}),
            new PolicyCacheFile(cache, "nyala_hive"),
            Duration.ofHours(1),
            Duration.ZERO,
            clock);
    control =
        new RangerAccessControl(
            refresher,
            new DecisionSigner(new DecisionSigningKey(new byte[32]), clock),
            entry -> {},
            clock,
            PolicySubqueryRules.NONE);
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      Reply reply = replyTo(exchange);
      byte[] body = reply.body().getBytes(StandardCharsets.UTF_8);
      exchange.sendResponseHeaders(reply.status(), body.length == 0 ? -1 : body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private Reply replyTo(HttpExchange exchange) {
    if (requestsUntilOutage.getAndDecrement() <= 0) {
      return new Reply(503, "");
    }
    String cookie = exchange.getRequestHeaders().getFirst("Cookie");
    exchange.getResponseHeaders().add("Set-Cookie", "PROXY=1");
    if (cookie == null) {
      exchange
          .getResponseHeaders()
          .add("Set-Cookie", "RANGERADMINSESSIONID=" + session.incrementAndGet() + "; Path=/");
    } else if (!cookie.equals("RANGERADMINSESSIONID=" + session.get())) {
      return expiredSessionReply;
    }
    String part = exchange.getRequestURI().getPath().split("/", -1)[2];
    lastQueries.put(part, exchange.getRequestURI().getQuery());
    if (faults.containsKey(part)) {
      return faults.get(part);
    }
    PolicySet set = served;
    long current =
        switch (part) {
          case "plugins" -> set.policyVersion();
          case "roles" -> set.roleVersion();
          case "tags" -> set.tagVersion();
          default -> 1;
        };
    Object content =
        switch (part) {
          case "plugins" -> set.policies();
          case "roles" -> set.roles();
          case "tags" -> set.tags();
          default -> set.users();
        };
    return exchange.getRequestURI().getQuery().contains("Version=" + current + "&")
        ? new Reply(304, "")
        : new Reply(200, PolicyJson.write(content));
  }

  private void publish(TestPolicies policies) {
    served = policies.version(++version).build();
    refresher.refresh();
  }

  private static TestPolicies granting() {
    return new TestPolicies().allow("sales/*/*", "alice", "select");
  }

  /** Returns Alice's row filter on a table, or {@link #DENIED}. */
  private String read(String table) {
    try {
      control.require(
          ALICE, List.of(new AccessRequest(AccessAction.SELECT, new TableObject("sales", table))));
      return control.tablePolicy(ALICE, "sales", table, List.of()).rowFilter().orElse("all rows");
    } catch (NyalaException e) {
      return DENIED;
    }
  }

  @Test
  void withoutAttributesOnlyThePoliciesThatNeedThemAreWithheld() {
    TestPolicies policies =
        granting()
            .attribute("alice", "dept", "toys")
            .rowFilter("sales/own", "alice", "owner = '${{USER._name}}'")
            .rowFilter("sales/others", "alice", "dept <> ${{GET_USER_ATTR_Q('dept', 'none')}}");
    publish(policies);
    assertThat(read("others")).isEqualTo("dept <> 'toys'");
    long fingerprint = control.policyVersion();

    faults.put("xusers", new Reply(403, ""));
    refresher.refresh();
    assertThat(read("others")).isEqualTo(DENIED);
    assertThat(read("own")).isEqualTo("owner = 'alice'");
    assertThat(control.policyVersion()).isNotEqualTo(fingerprint);
    assertThat(refresher.current().orElseThrow().partlyEvaluablePolicyIds()).containsExactly(3L);
    assertThat(
            new PolicyCacheFile(cache, "nyala_hive")
                .read()
                .orElseThrow()
                .lacksAttributesFor("${{USER.dept}}"))
        .isTrue();

    publish(policies.deny("sales/revoked/*", "alice", "select"));
    assertThat(read("revoked")).isEqualTo(DENIED);
    assertThat(read("open")).isEqualTo("all rows");

    faults.clear();
    refresher.refresh();
    assertThat(read("others")).isEqualTo("dept <> 'toys'");
  }

  @Test
  void theNameOfTheUserNeedsNoAttributes() {
    assertThat(
            granting()
                .rowFilter("sales/a", "alice", "USER = '${{USER._name}}'")
                .rowFilter("sales/b", "alice", "owner = '${{USER['_name']}}'")
                .build()
                .usesUserAttributes())
        .isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"roles", "tags"})
  void withoutRolesOrTagsThatPoliciesUseAllAccessIsDenied(String part) {
    TestPolicies policies =
        granting().role("interns", "bob").deny("sales/*/*", "#interns", "select");
    policies.tag("sales/x", "PII").addDenyPolicyItem(TestPolicies.item("alice", "hive:select"));
    publish(policies);
    assertThat(read("t")).isEqualTo("all rows");
    faults.put(part, new Reply(500, ""));
    refresher.refresh();
    assertThat(read("t")).isEqualTo(DENIED);
    assertThat(cache).doesNotExist();
    faults.clear();
    refresher.refresh();
    assertThat(read("t")).isEqualTo("all rows");
  }

  @Test
  void rolesThatNoPolicyUsesHoldNothingBack() {
    faults.put("roles", new Reply(404, ""));
    publish(granting().deny("sales/revoked/*", "alice", "select"));
    assertThat(read("t")).isEqualTo("all rows");
    assertThat(read("revoked")).isEqualTo(DENIED);
  }

  @Test
  void aServerThatStopsDuringAPollLeavesThePoliciesInForce() {
    publish(new TestPolicies().role("readers", "alice").allow("sales/*/*", "#readers", "select"));
    requestsUntilOutage.set(1);
    refresher.refresh();
    assertThat(read("t")).isEqualTo("all rows");
  }

  @Test
  void aDeletedServiceGrantsNothing() {
    publish(granting());
    faults.put("plugins", new Reply(404, "<html>The proxy has no route</html>"));
    refresher.refresh();
    assertThat(read("t")).isEqualTo("all rows");
    faults.put(
        "plugins", new Reply(404, RangerServiceNotFoundException.buildExceptionMsg("nyala_hive")));
    refresher.refresh();
    assertThat(read("t")).isEqualTo(DENIED);
    assertThat(cache).doesNotExist();
  }

  @Test
  void aServiceThatRangerAdminHasDeletedGrantsNothing() {
    String body =
        "{\"msgDesc\":\"VXResponse={msgDesc={\\\"RANGER_ERROR_SERVICE_NOT_FOUND: ServiceName=%s\\\"}}\"}";
    publish(granting());
    faults.put("plugins", new Reply(404, body.replace("%s", "nyala_hive2")));
    refresher.refresh();
    assertThat(read("t")).isEqualTo("all rows");
    faults.put("plugins", new Reply(404, body.replace("%s", "nyala_hive")));
    refresher.refresh();
    assertThat(read("t")).isEqualTo(DENIED);
    assertThat(cache).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(ints = {200, 302, 401, 419})
  void anExpiredSessionIsReplacedWhateverTheProxyAnswers(int status) {
    expiredSessionReply = new Reply(status, "<html>Log in</html>");
    publish(granting());
    refresher.refresh();
    assertThat(session).hasValue(1);
    session.incrementAndGet();
    publish(granting().deny("sales/t/*", "alice", "select"));
    assertThat(read("t")).isEqualTo(DENIED);
    assertThat(read("open")).isEqualTo("all rows");
  }

  @ParameterizedTest
  @ValueSource(strings = {"plugins", "roles"})
  void eachDownloadIsReportedWithANewActivationTime(String part) {
    publish(granting());
    long first = activationTimeOfNextPoll(part);
    assertThat(activationTimeOfNextPoll(part)).isPositive().isEqualTo(first);
    publish(granting());
    assertThat(activationTimeOfNextPoll(part)).isGreaterThan(first);
  }

  private long activationTimeOfNextPoll(String part) {
    refresher.refresh();
    return Long.parseLong(lastQueries.get(part).replaceAll(".*lastActivationTime=(\\d+).*", "$1"));
  }

  @Test
  void rangerFindsTheHostInThePluginId() {
    assertThat(
            new RangerRESTUtils()
                .getHostnameFromPluginId(RestPolicySource.localPluginId("cm_hive"), "cm_hive"))
        .isEqualTo(FileAuditLog.localHostName());
  }
}
