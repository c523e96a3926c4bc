package io.nyala.server.workload.control;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.engine.config.Pools;
import io.nyala.engine.testing.InMemoryRecords;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.security.audit.AuditRecord;
import io.nyala.server.access.MonitoringAccess;
import io.nyala.server.testing.TestServices;
import io.nyala.server.web.TestWebServer;
import io.nyala.server.web.route.PoolRoutes;
import io.nyala.server.workload.admission.InMemoryQueue;
import io.nyala.server.workload.admission.PoolQueues;
import io.nyala.server.workload.pool.ActivePools;
import io.nyala.server.workload.pool.ResourcePool;
import io.nyala.server.workload.pool.TestPools;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.security.SecurableObject.ServiceObject;
import io.nyala.spi.security.UserIdentity;
import io.nyala.spi.tenant.Tenants;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes the pools by REST and by file. The user hue is an administrator. */
final class PoolControlTest {
  private static final String DEFINITION = "/api/v1/pools/definition";
  private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
  private static final String TWO_POOLS =
      TestPools.document(
          "{'name':'mine','limits':{'memory':{'wait':'1GB'}}},{'name':'secret','countHiddenData':true}",
          "{'pool':'mine','users':['alice','colleague']},{'pool':'secret','users':['bob']}");

  private static final UserIdentity ALICE = new UserIdentity("alice", "alice", Set.of(), "");

  @TempDir private Path directory;
  private final List<AuditRecord> audited = new CopyOnWriteArrayList<>();
  private final TestAccessControl policies = new TestAccessControl();
  private volatile boolean isAuditDown;
  private final PoolAudit audit = new PoolAudit(this::record, InstantSource.fixed(NOW));
  private final InMemoryRecords zooKeeper = new InMemoryRecords();
  private final InMemoryRecords.Connection connection = zooKeeper.connect();
  private final ActivePools pools = new ActivePools(Pools.ONE_PER_USER);
  private final PoolStore store = new PoolStore(connection, pools, audit);
  private final PoolReport report =
      new PoolReport(pools, PoolQueues.open(new InMemoryQueue(), pools), Map::of);

  private void record(AuditRecord entry) {
    if (isAuditDown) {
      throw new NyalaException(ErrorCode.POLICY_UNAVAILABLE, "the audit log is full");
    }
    audited.add(entry);
  }

  private TestWebServer openWebServer() throws IOException {
    MonitoringAccess access = TestServices.monitoringAccess(policies, Set.of("hue"), entry -> {});
    return new TestWebServer(
        access,
        new PoolRoutes(store, report, access, audit, () -> Optional.of("wrong file"))::addTo);
  }

  private List<String> poolsOfAnotherCoordinator() {
    ActivePools other = new ActivePools(Pools.ONE_PER_USER);
    new PoolStore(zooKeeper.connect(), other, audit).refresh();
    assertThat(other.definitions()).isEqualTo(pools.definitions());
    return other.namedPools().stream().map(ResourcePool::name).toList();
  }

  @Test
  void onlyAdministratorsReadOrChangeTheDefinitionAndUsersSeeTheirOwnPools() throws Exception {
    try (TestWebServer web = openWebServer()) {
      assertThat(web.send("alice", "PUT", DEFINITION, TWO_POOLS).statusCode()).isEqualTo(403);
      assertThat(poolsOfAnotherCoordinator()).isEmpty();
      assertThat(web.send("hue", "PUT", DEFINITION, TWO_POOLS).statusCode()).isEqualTo(200);
      assertThat(poolsOfAnotherCoordinator()).containsExactly("mine", "secret");
      assertThat(web.get("alice", DEFINITION).statusCode()).isEqualTo(403);
      assertThat(audited)
          .extracting(
              entry ->
                  entry.requester().user()
                      + " "
                      + entry.access().action()
                      + " "
                      + entry.outcome().allowed())
          .containsExactly("alice alter false", "hue alter true", "alice read false");
      assertThat(audited.get(1).outcome().reason())
          .startsWith("revision 1 by hue: {")
          .contains("\"memory\":{\"wait\":\"1GB\"}");
      assertThat(web.get("alice", "/api/v1/pools").body())
          .contains("mine", "1GB")
          .doesNotContain("secret", "colleague", "memoryBytes", "wrong file");
      assertThat(web.get("hue", "/api/v1/pools").body())
          .contains("mine", "secret", "memoryBytes", "wrong file");
    }
  }

  @Test
  void serviceAdminSeesAllPoolsButNotTheDefinition() throws Exception {
    policies.allow("alice", AccessAction.SERVICEADMIN, new ServiceObject().path());
    try (TestWebServer web = openWebServer()) {
      assertThat(web.send("hue", "PUT", DEFINITION, TWO_POOLS).statusCode()).isEqualTo(200);
      assertThat(web.get("alice", "/api/v1/pools").body()).contains("secret", "memoryBytes");
      assertThat(web.get("alice", DEFINITION).statusCode()).isEqualTo(403);
      assertThat(web.send("alice", "PUT", DEFINITION, TWO_POOLS).statusCode()).isEqualTo(403);
    }
  }

  @Test
  void theOldDefinitionStaysIfAChangeIsWrongOutdatedOrCannotBeAuditedOrStored() throws Exception {
    String empty = TestPools.document("", "");
    try (TestWebServer web = openWebServer()) {
      String revision1 = web.send("hue", "PUT", DEFINITION, empty).body();
      assertThat(web.send("hue", "PUT", DEFINITION, revision1).statusCode()).isEqualTo(200);
      assertThat(web.send("hue", "PUT", DEFINITION, TWO_POOLS).statusCode()).isEqualTo(200);
      assertThat(web.send("hue", "PUT", DEFINITION, revision1).statusCode()).isEqualTo(409);
      HttpResponse<String> wrong =
          web.send("hue", "PUT", DEFINITION, TestPools.document("", "{'pool':'x'}"));
      assertThat(wrong.statusCode()).isEqualTo(400);
      assertThat(wrong.body()).contains("rules[0].pool must be the name of a pool");
      isAuditDown = true;
      assertThat(web.send("hue", "PUT", DEFINITION, empty).statusCode()).isEqualTo(503);
      isAuditDown = false;
      connection.cut();
      assertThat(web.send("hue", "PUT", DEFINITION, empty).statusCode()).isEqualTo(503);
    }
    assertThat(poolsOfAnotherCoordinator()).containsExactly("mine", "secret");
  }

  @Test
  void aChangedFileAppliesToTheClusterUnlessItIsWrong() throws IOException {
    Path path = Files.writeString(directory.resolve("pools.json"), TWO_POOLS);
    PoolFile file = new PoolFile(path, "c1", store);
    file.applyIfChanged();
    file.applyIfChanged();
    assertThat(audited).hasSize(1);
    Files.writeString(path, "{");
    file.applyIfChanged();
    assertThat(file.problem().orElseThrow()).contains("malformed", path.toString());
    Files.delete(path);
    file.applyIfChanged();
    assertThat(file.problem().orElseThrow()).contains("Cannot read the pool file");
    assertThat(poolsOfAnotherCoordinator()).containsExactly("mine", "secret");
    Files.writeString(path, TestPools.document("{'name':'new'}", ""));
    file.applyIfChanged();
    assertThat(file.problem()).isEmpty();
    assertThat(poolsOfAnotherCoordinator()).containsExactly("new");
  }

  @Test
  void aRestartAppliesTheFileOnlyIfItIsNewerThanTheStoredDefinition() throws IOException {
    Path path = Files.writeString(directory.resolve("pools.json"), TWO_POOLS);
    new PoolFile(path, "c1", store).applyIfChanged();
    Files.writeString(path, TestPools.document("{'name':'other'}", ""));
    Files.setLastModifiedTime(path, FileTime.from(NOW.minusSeconds(1)));
    new PoolFile(path, "c2", store).applyIfChanged();
    assertThat(poolsOfAnotherCoordinator()).containsExactly("mine", "secret");
    Files.setLastModifiedTime(path, FileTime.from(NOW.plusSeconds(1)));
    new PoolFile(path, "c2", store).applyIfChanged();
    assertThat(poolsOfAnotherCoordinator()).containsExactly("other");
  }

  @Test
  void aStoredDefinitionOfALaterVersionLeavesThePoolsUnchanged() {
    assertThat(connection.create("definition", TWO_POOLS.getBytes(UTF_8))).isTrue();
    store.refresh();
    assertThat(connection.replace("definition", 0, "{\"version\":2}".getBytes(UTF_8))).isTrue();
    assertThatThrownBy(store::refresh).hasMessageContaining("version must be 1");
    assertThat(report.tableRows(ALICE, false, true))
        .hasSize(2)
        .first()
        .asString()
        .contains("\"memory.wait\":\"1GB\"");
  }

  private Tenants addTenantsWithAliceInSales() {
    Tenants tenants =
        new Tenants(user -> user.user().equals("alice") ? Set.of("sales_readers") : Set.of());
    pools.follow(tenants);
    tenants.replace(
        List.of(TestServices.tenant("sales", "sales"), TestServices.tenant("hr", "hr")));
    return tenants;
  }

  @Test
  void onlyMembersAndAdministratorsSeeThePoolOfATenant() throws Exception {
    Tenants tenants = addTenantsWithAliceInSales();
    try (TestWebServer web = openWebServer()) {
      assertThat(web.send("hue", "PUT", DEFINITION, TWO_POOLS).body()).doesNotContain("sales");
      assertThat(web.send("alice", "GET", "/api/v1/pools", "").body())
          .contains("\"sales\"")
          .doesNotContain("\"hr\"");
      assertThat(web.send("bob", "GET", "/api/v1/pools", "").body())
          .contains("secret")
          .doesNotContain("sales");
    }
    assertThat(report.tableRows(ALICE, false, false).toString())
        .contains("mine", "sales")
        .doesNotContain("secret", "\"hr\"");
    assertThat(report.tableRows(ALICE, false, true).toString())
        .contains("secret", "sales")
        .doesNotContain("\"hr\"");
    assertThat(report.tableRows(ALICE, true, true)).hasSize(4);
    tenants.replace(List.of());
    assertThat(report.tableRows(ALICE, true, true)).hasSize(2);
  }

  @Test
  void aDefinitionWithTheNameOfATenantIsRefused() throws Exception {
    var unused = addTenantsWithAliceInSales();
    String document = TestPools.document("{'name':'Sales'}", "");
    try (TestWebServer web = openWebServer()) {
      var response = web.send("hue", "PUT", DEFINITION, document);
      assertThat(response.statusCode()).isEqualTo(400);
      assertThat(response.body()).contains("the pool Sales belongs to the tenant");
    }
    PoolFile file =
        new PoolFile(Files.writeString(directory.resolve("pools.json"), document), "c1", store);
    file.applyIfChanged();
    assertThat(file.problem().orElseThrow()).contains("belongs to the tenant");
    assertThat(store.current().revision()).isZero();
  }

  @Test
  void theRevisionGoesOnAfterTheRecordIsRestored() throws Exception {
    try (TestWebServer web = openWebServer()) {
      String first = web.send("hue", "PUT", DEFINITION, TWO_POOLS).body();
      String second = web.send("hue", "PUT", DEFINITION, first).body();
      var stored = connection.read("definition").orElseThrow();
      connection.delete("definition", stored.version());
      connection.create("definition", stored.content());
      assertThat(web.send("hue", "PUT", DEFINITION, first).statusCode()).isEqualTo(409);
      assertThat(web.send("hue", "PUT", DEFINITION, second).statusCode()).isEqualTo(200);
      assertThat(store.current().revision()).isEqualTo(3);
    }
  }
}
