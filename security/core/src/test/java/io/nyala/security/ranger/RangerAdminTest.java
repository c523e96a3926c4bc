package io.nyala.security.ranger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.nyala.security.TestKdc;
import io.nyala.security.kerberos.KerberosLogin;
import io.nyala.security.kerberos.SpnegoAcceptor;
import io.nyala.security.ranger.client.PolicyAdminClient;
import io.nyala.security.ranger.policy.PolicyJson;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.security.AccessContext;
import io.nyala.spi.security.AccessRequest;
import io.nyala.spi.security.SecurableObject.TableObject;
import io.nyala.spi.security.TablePolicy;
import io.nyala.spi.security.UserIdentity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.ietf.jgss.GSSException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A Ranger Admin in place of the policy admin. It answers as the published REST of Ranger 2 does: a
 * session after SPNEGO, 304 for what is known, policies with all the members that Ranger writes.
 */
class RangerAdminTest {
  private static final String COOKIE = "RANGERADMINSESSIONID=";
  private static final AccessContext ALICE =
      new AccessContext(
          new UserIdentity("alice", "alice@NYALA.TEST", Set.of("staff"), "127.0.0.1"), "q", "s");

  /** What every policy has. */
  private static final String REST =
      """
      "guid":"0e6b4f54-0000-4000-8000-00000000000%1$d","isEnabled":true,"createdBy":"Admin",
      "updatedBy":"Admin","createTime":1716900000000,"updateTime":1716900000000,"version":1,
      "service":"cm_hive","policyPriority":0,"description":"","resourceSignature":"%1$d",
      "isAuditEnabled":true,"additionalResources":[],"conditions":[],"serviceType":"hive",
      "options":{},"validitySchedules":[],"policyLabels":[],"zoneName":"","isDenyAllElse":false""";

  /** Those that Ranger makes for a new service, and one of each other kind. */
  private static final String POLICIES =
      """
      {"serviceName":"cm_hive","serviceId":4,"policyVersion":%d,"policyUpdateTime":1716900000000,
      "policies":[{"id":1,"name":"all - database, table, column","policyType":0,
      "resources":{"database":{"values":["*"],"isExcludes":false,"isRecursive":false},
      "column":{"values":["*"],"isExcludes":false,"isRecursive":false},
      "table":{"values":["*"],"isExcludes":false,"isRecursive":false}},
      "policyItems":[{"accesses":[{"type":"select","isAllowed":true},{"type":"all",
      "isAllowed":true}],"users":["hive","%s"],"groups":[],"roles":[],"conditions":[],
      "delegateAdmin":true},{"accesses":[{"type":"all","isAllowed":true}],"users":["{OWNER}"],
      "groups":[],"roles":[],"conditions":[],"delegateAdmin":true}],"denyPolicyItems":[],
      "allowExceptions":[],"denyExceptions":[],"dataMaskPolicyItems":[],
      "rowFilterPolicyItems":[],%s},
      {"id":2,"name":"rows","policyType":2,"resources":{"database":{"values":["sales"],
      "isExcludes":false,"isRecursive":false},"table":{"values":["orders"],"isExcludes":false,
      "isRecursive":false}},"policyItems":[],"denyPolicyItems":[],"allowExceptions":[],
      "denyExceptions":[],"dataMaskPolicyItems":[],"rowFilterPolicyItems":[{"accesses":[{
      "type":"select","isAllowed":true}],"users":[],"groups":["staff"],"roles":[],"conditions":[],
      "delegateAdmin":false,"rowFilterInfo":{"filterExpr":"region = 7"}}],%s}],
      "serviceDef":%s,"auditMode":"audit-default","securityZones":{},
      "serviceConfig":{"ranger.plugin.audit.filters":"[]"},"memberOfALaterRelease":{}}""";

  private static final String ROLES =
      """
      {"serviceName":"cm_hive","roleVersion":2,"roleUpdateTime":1716900000000,"rangerRoles":[]}""";

  @TempDir private Path directory;
  private final AtomicInteger version = new AtomicInteger(12);
  private final AtomicInteger session = new AtomicInteger();
  private volatile String reader = "alice";
  private SpnegoAcceptor acceptor;

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      if (!isKnown(exchange)) {
        exchange.getResponseHeaders().add("WWW-Authenticate", "Negotiate");
        exchange.sendResponseHeaders(401, -1);
        return;
      }
      String path = exchange.getRequestURI().getPath();
      boolean policies = path.equals("/service/plugins/secure/policies/download/cm_hive");
      if (!policies && !path.equals("/service/roles/secure/download/cm_hive")) {
        exchange.sendResponseHeaders(404, -1);
        return;
      }
      String known = policies ? "lastKnownVersion=" + version.get() : "lastKnownRoleVersion=2";
      if (List.of(exchange.getRequestURI().getQuery().split("&", -1)).contains(known)) {
        exchange.sendResponseHeaders(304, -1);
        return;
      }
      byte[] body = (policies ? policies() : ROLES).getBytes(StandardCharsets.UTF_8);
      exchange.getResponseHeaders().add("Content-Type", "application/json");
      exchange.sendResponseHeaders(200, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private String policies() {
    return POLICIES.formatted(
        version.get(),
        reader,
        REST.formatted(1),
        REST.formatted(2),
        PolicyJson.write(PolicyJson.hiveServiceDef()));
  }

  private boolean isKnown(HttpExchange exchange) {
    String cookie = exchange.getRequestHeaders().getFirst("Cookie");
    if (cookie != null) {
      return cookie.equals(COOKIE + session.get());
    }
    String header = String.valueOf(exchange.getRequestHeaders().getFirst("Authorization"));
    try {
      byte[] token = Base64.getDecoder().decode(header.replaceFirst("Negotiate ", ""));
      if (!acceptor.accept(token).principal().equals("nyala/localhost@" + TestKdc.REALM)) {
        return false;
      }
    } catch (GSSException | IllegalArgumentException e) {
      return false;
    }
    exchange
        .getResponseHeaders()
        .add("Set-Cookie", COOKIE + session.incrementAndGet() + "; Path=/; HttpOnly");
    return true;
  }

  @Test
  void itsPoliciesAreEnforcedAndOutliveIt() throws Exception {
    HttpServer ranger =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    ranger.createContext("/", this::answer);
    Path key = directory.resolve("decision.key");
    DecisionSigningKey.generate(key);
    SiteConfiguration coordinator =
        new SiteConfiguration(
            Map.of(
                "nyala.work.dir",
                directory.resolve("work").toString(),
                "nyala.policy.service",
                "cm_hive",
                "nyala.policy.poll.interval",
                "100",
                "nyala.policy.admin.url",
                "http://localhost:" + ranger.getAddress().getPort(),
                "nyala.security.decision.key.file",
                key.toString()));
    try (TestKdc kdc = new TestKdc(directory);
        KerberosLogin http =
            KerberosLogin.logInAsAcceptor(
                "HTTP/localhost@" + TestKdc.REALM, kdc.keytab("HTTP/localhost"));
        KerberosLogin nyala =
            KerberosLogin.logInAsInitiator(
                "nyala/localhost@" + TestKdc.REALM, kdc.keytab("nyala/localhost"))) {
      acceptor = new SpnegoAcceptor(http);
      ranger.start();
      try (PolicyEnforcement enforcement =
          PolicyEnforcement.open(coordinator, nyala, user -> Set.of())) {
        enforcement.whenPoliciesAvailable().get(2, TimeUnit.MINUTES);
        assertThat(enforcement.policyVersion()).isPositive();
        assertThat(mayRead(enforcement)).isTrue();
        TablePolicy policy =
            enforcement.accessControl().tablePolicy(ALICE, "sales", "orders", List.of("amount"));
        assertThat(policy.rowFilter()).contains("region = 7");
        assertThat(policy.editors()).as("names that people choose").isEmpty();

        int sessions = session.getAndAdd(100); // it was restarted and knows nobody
        reader = "bob";
        version.incrementAndGet();
        await(() -> !mayRead(enforcement));
        assertThat(sessions).isOne();
        reader = "alice";
        version.incrementAndGet();
        await(() -> mayRead(enforcement));
      } finally {
        ranger.stop(0);
      }
      try (PolicyEnforcement restarted =
          PolicyEnforcement.open(coordinator, nyala, user -> Set.of())) {
        restarted.whenPoliciesAvailable().get(2, TimeUnit.MINUTES);
        assertThat(mayRead(restarted)).isTrue();
      }
    }
  }

  @Test
  void theErrorOfAnUnansweredCallSaysWhetherItWasAReadOrAChange() throws Exception {
    HttpServer silent =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    silent.createContext("/", HttpExchange::close);
    silent.start();
    try (TestKdc kdc = new TestKdc(directory);
        KerberosLogin nyala =
            KerberosLogin.logInAsInitiator(
                "nyala/localhost@" + TestKdc.REALM, kdc.keytab("nyala/localhost"))) {
      assertThat(kdc.keytab("HTTP/localhost")).exists();
      String url = "http://localhost:" + silent.getAddress().getPort();
      PolicyAdminClient client = new PolicyAdminClient(url, nyala, Optional.empty());
      assertThatThrownBy(() -> client.call("GET", "/roles", null))
          .hasMessageContaining("cannot be read");
      assertThatThrownBy(() -> client.call("POST", "/roles", Map.of()))
          .hasMessageContaining("may or may not have taken effect");
    } finally {
      silent.stop(0);
    }
  }

  private static boolean mayRead(PolicyEnforcement enforcement) {
    try {
      enforcement
          .accessControl()
          .require(
              ALICE,
              List.of(new AccessRequest(AccessAction.SELECT, new TableObject("sales", "orders"))));
      return true;
    } catch (NyalaException e) {
      return false;
    }
  }

  private static void await(BooleanSupplier condition) {
    long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
    while (!condition.getAsBoolean()) {
      assertThat(System.nanoTime()).isLessThan(deadline);
      LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
    }
  }
}
