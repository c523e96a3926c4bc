package io.nyala.server.workload.pool;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.config.Pools;
import io.nyala.server.workload.StatementWorkload;
import io.nyala.spi.security.UserIdentity;
import io.nyala.spi.workload.PoolShare;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PoolSelectionTest {
  private final ActivePools pools = new ActivePools(new Pools(Map.of("ops", 3), Set.of()));

  @BeforeEach
  void definePools() {
    pools.replaceDefinitions(
        TestPools.definitions(
            "{'name':'small'},{'name':'etl'},{'name':'bi'},{'name':'urgent'},{'name':'general'}",
            """
            {'pool':'small','groups':['interns']},
            {'pool':'etl','users':['ann'],'groups':['staff'],'statements':['write']},
            {'pool':'bi','groups':['staff'],'applications':['Tableau']},
            {'pool':'general','groups':['staff','interns']},
            {'pool':'urgent','users':['bob'],'onRequest':true}
            """));
  }

  private StatementWorkload statement(
      String user, String group, String sql, Map<String, String> settings) {
    UserIdentity identity = new UserIdentity(user, user + "@TEST", Set.of(group), "127.0.0.1");
    PoolRequest request =
        PoolRequest.of(identity, key -> Optional.ofNullable(settings.get(key)), Map.of());
    return new StatementWorkload(pools, request, sql, warning -> {});
  }

  @ParameterizedTest
  @CsvSource({
    "eve, interns, insert into t values (1), '',      small",
    "ann, none,    insert into t values (1), '',      etl",
    "bob, staff,   from s insert into t select 1, '', etl",
    "bob, staff,   select 1,                 tableau, bi",
    "bob, staff,   show tables,              '',      general",
    "ann, none,    select 1,                 tableau, user ann",
    "joe, ops,     select 1,                 '',      ops",
  })
  void theFirstMatchingRuleApplies(
      String user, String group, String sql, String application, String pool) {
    assertThat(statement(user, group, sql, Map.of("hivevar:wmapp", application)).poolName())
        .isEqualTo(pool);
  }

  @ParameterizedTest
  @CsvSource({
    "REQUEST_POOL, root.urgent",
    "request_pool, \"urgent\"",
    "hivevar:wmpool, urgent",
    "tez.queue.name, URGENT",
    "mapreduce.job.queuename, root.urgent",
    "mapred.job.queue.name, urgent"
  })
  void theSettingsOfHiveAndImpalaRequestAPool(String setting, String value) {
    StatementWorkload statement = statement("bob", "staff", "select 1", Map.of(setting, value));
    statement.confirmKind(StatementKind.QUERY);
    assertThat(statement.poolName()).isEqualTo("urgent");
    assertThat(statement.warnings()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"urgent", "general", "etl", "ops", "user eve", "missing"})
  void aRequestWithoutPermissionGetsTheSameAnswerWhetherOrNotThePoolExists(String pool) {
    StatementWorkload statement =
        statement("eve", "interns", "select 1", Map.of("REQUEST_POOL", pool));
    statement.confirmKind(StatementKind.QUERY);
    assertThat(statement.poolName()).isEqualTo("small");
    assertThat(statement.warnings())
        .containsExactly(
            "The query runs in pool small. The pool that the session has asked for does not exist,"
                + " or user eve may not request it. Ask an administrator for a rule that permits"
                + " the request.");
  }

  @Test
  void thePlanCorrectsAKindThatTheKeywordsDoNotShow() {
    StatementWorkload statement = statement("bob", "staff", "${hivevar:sql}", Map.of());
    assertThat(statement.poolName()).isEqualTo("general");
    statement.confirmKind(StatementKind.WRITE);
    statement.confirmKind(StatementKind.QUERY);
    assertThat(statement.poolName()).isEqualTo("etl");
  }

  @Test
  void withoutDefinitionsTheSiteFileAppliesAndQueueNamesAreIgnored() {
    pools.replaceDefinitions(PoolDefinitions.EMPTY);
    StatementWorkload statement =
        statement("joe", "ops", "select 1", Map.of("tez.queue.name", "x"));
    statement.confirmKind(StatementKind.QUERY);
    assertThat(statement.poolShare()).isEqualTo(PoolShare.withoutLimits("ops", 3));
    assertThat(statement.warnings()).isEmpty();
    pools.replaceDefinitions(TestPools.definitions("{'name':'ops','weight':9}", ""));
    assertThat(statement("joe", "ops", "select 1", Map.of()).poolShare().weight()).isEqualTo(9);
  }
}
