package io.nyala.server.workload.pool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.engine.config.Pools;
import io.nyala.server.testing.TestServices;
import io.nyala.server.workload.StatementWorkload;
import io.nyala.spi.security.UserIdentity;
import io.nyala.spi.session.SqlDialect;
import io.nyala.spi.tenant.Tenant;
import io.nyala.spi.tenant.Tenants;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TenantPoolsTest {
  private static final Map<String, Set<String>> ROLES =
      Map.of(
          "ann", Set.of("sales_administrators", "sales_writers", "sales_readers", "hr_readers"),
          "bob", Set.of("hr_readers"),
          "cy", Set.of("auditors"));

  private final ActivePools pools = new ActivePools(new Pools(Map.of("sales", 3), Set.of()));
  private final Tenants tenants =
      new Tenants(
          user -> user.hasAllRolesActive() ? ROLES.getOrDefault(user.user(), Set.of()) : Set.of());

  @BeforeEach
  void define() {
    pools.replaceDefinitions(
        TestPools.definitions(
            "{'name':'general'},{'name':'urgent'},{'name':'audit'}",
            """
            {'pool':'audit','roles':['auditors']},
            {'pool':'general','users':['ann','bob']},
            {'pool':'urgent','roles':['sales_administrators'],'onRequest':true}
            """));
    pools.follow(tenants);
    declare("{'weight':5,'executorLabels':['big'],'limits':{'runTime':{'cancel':'1s'}}}");
  }

  private void declare(String poolOfSales) {
    OptionalLong none = OptionalLong.empty();
    Optional<String> pool = Optional.of(poolOfSales.replace('\'', '"'));
    tenants.replace(
        List.of(
            new Tenant(
                "sales",
                List.of("orders"),
                none,
                none,
                pool,
                List.of(),
                List.of(),
                Instant.EPOCH,
                SqlDialect.HIVE),
            TestServices.tenant("hr", "staff")));
  }

  /** Returns a statement of a session that has run SET ROLE NONE. */
  private StatementWorkload statement(
      String user, String database, String requested, Map<String, String> clientInfo) {
    UserIdentity identity =
        new UserIdentity(user, user, Set.of("sales"), "", user, Set.of(), false);
    PoolRequest request =
        PoolRequest.of(
            identity,
            key -> Optional.of(requested).filter(name -> key.equals("REQUEST_POOL")),
            clientInfo);
    return new StatementWorkload(pools, request.inDatabase(database), "select 1", warning -> {});
  }

  private String poolOf(String user, String database, String requested) {
    return statement(user, database, requested, Map.of()).poolName();
  }

  @ParameterizedTest
  @CsvSource({
    "ann, default, '',      sales",
    "ann, staff,   '',      hr",
    "ann, orders,  root.HR, hr",
    "ann, orders,  urgent,  urgent",
    "ann, orders,  general, sales",
    "bob, orders,  '',      hr",
    "bob, orders,  sales,   hr",
    "bob, staff,   urgent,  hr",
    "cy,  orders,  sales,   audit",
    "dee, orders,  sales,   user dee",
  })
  void membersRunInThePoolOfTheirTenant(
      String user, String database, String requested, String pool) {
    assertThat(poolOf(user, database, requested)).isEqualTo(pool);
  }

  @Test
  void thePoolFollowsTheDeclaration() {
    ResourcePool pool = statement("ann", "orders", "", Map.of()).pool();
    assertThat(pool.share().weight()).isEqualTo(5);
    assertThat(pool.share().executorLabels()).containsExactly("big");
    assertThat(pool.threshold(PoolLimit.RUN_TIME, LimitAction.CANCEL)).isEqualTo(1000);
    declare("{'fieldOfALaterVersion':1}");
    assertThat(pools.definitions().find("sales").orElseThrow().limits()).isEmpty();
    tenants.replace(List.of());
    assertThat(poolOf("bob", "staff", "hr")).isEqualTo("general");
    assertThat(pools.isNamedPool("hr")).isFalse();
    assertThatThrownBy(() -> PoolDocumentReader.readTenantPool("hr", "{\"weight\":0}"))
        .hasMessageContaining("pool.weight must be");
  }

  @Test
  void aScheduleRunsInThePoolOfTheDatabaseThatItWrites() {
    Map<String, String> scheduled = Map.of(PoolRequest.SCHEDULE_CLIENT_INFO, "nightly");
    assertThat(poolAfterPlanning(statement("ann", "orders", "", scheduled), "staff"))
        .isEqualTo("hr");
    assertThat(poolAfterPlanning(statement("ann", "staff", "", scheduled), "default"))
        .isEqualTo("hr");
    assertThat(poolAfterPlanning(statement("bob", "staff", "", scheduled), "orders"))
        .isEqualTo("hr");
    assertThat(poolAfterPlanning(statement("ann", "orders", "", Map.of()), "staff"))
        .isEqualTo("sales");
  }

  private static String poolAfterPlanning(StatementWorkload statement, String writtenDatabase) {
    statement.confirmKind(StatementKind.WRITE, writtenDatabase);
    return statement.poolName();
  }

  @Test
  void aWarningDoesNotRevealThatAnotherTenantExists() {
    StatementWorkload existing = statement("bob", "staff", "sales", Map.of());
    StatementWorkload missing = statement("bob", "staff", "nothing", Map.of());
    existing.confirmKind(StatementKind.QUERY);
    missing.confirmKind(StatementKind.QUERY);
    assertThat(existing.warnings()).hasSize(1).isEqualTo(missing.warnings());
  }

  @Test
  void noRuleOfTheSiteLeadsIntoThePoolOfATenant() {
    pools.replaceDefinitions(TestPools.definitions("{'name':'hr'}", "{'pool':'hr'}"));
    assertThat(poolOf("dee", "staff", "")).isEqualTo("user dee");
    assertThat(pools.isMember("hr", "dee", Set.of())).isFalse();
    assertThat(pools.isMember("sales", "dee", Set.of("sales"))).isFalse();
    assertThat(pools.isSitePool("HR")).isTrue();
  }

  @Test
  void rolesOfRulesAreStored() {
    PoolDocument document =
        PoolDocumentReader.read(TestPools.document("{'name':'a'}", "{'pool':'a','roles':['r']}"));
    assertThat(document.toJson().get("rules"))
        .isEqualTo(List.of(Map.of("pool", "a", "roles", List.of("r"))));
  }
}
