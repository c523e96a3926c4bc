package io.nyala.inprocess.oversight;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.engine.testing.TestCluster;
import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.inprocess.secrecy.PolicyServices;
import io.nyala.inprocess.secrecy.StatementOutcome;
import io.nyala.server.access.TenantAwareAccess;
import io.nyala.server.operation.Operation;
import io.nyala.server.statement.StatementContext;
import io.nyala.spi.catalog.CatalogSnapshot;
import io.nyala.spi.catalog.Materialization;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.security.AccessContext;
import io.nyala.spi.workload.PoolShare;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Ann administers the tenant a, and Bob the tenant b. Uma is in no tenant. In statements, # stands
 * for the number of the test.
 */
final class ViewsBetweenTenantsTest {
  private static final String SHARE = "grant select on table a.source# to role b_readers";
  private static final String LEND = SHARE + " with grant option";
  private static final String REVOKE = "revoke select on table a.source# from role b_readers";
  private static final String MASK =
      "create mask on table a.source# (s) to role b_readers using mask_null";

  @TempDir private static Path directory;
  private static TenantCluster cluster;
  private static int number;

  @BeforeAll
  static void start() throws Exception {
    cluster = new TenantCluster(directory);
    addTenant("a", "ann");
    addTenant("b", "bob");
    cluster.createPolicy(
        "admin",
        """
    {'service':'nyala_hive','name':'platform','policyType':0,'resources':{'hiveservice':{'values':['*']}},
     'policyItems':[{'users':['admin'],'accesses':[{'type':'serviceadmin','isAllowed':true}]}]}
    """);
    run(
        "admin",
        "grant all on database default to user bob",
        "grant select on database default to user uma",
        "grant select on database b to user uma");
  }

  @AfterAll
  static void stop() throws Exception {
    cluster.close();
  }

  @BeforeEach
  void createTable() {
    number++;
    run("ann", "create table a.source# as select 1 id, 'secret' s");
  }

  private static void addTenant(String name, String administrator) {
    cluster.apply(
        "{'name':'%s','databases':['%s'],'administrators':{'users':['%s']}}"
            .formatted(name, name, administrator));
  }

  private static String numbered(String text) {
    return text.replace("#", String.valueOf(number));
  }

  private static void run(String user, String... statements) {
    for (String sql : statements) {
      cluster.rows(user, numbered(sql));
    }
  }

  private static StatementOutcome ask(String user, String sql) {
    return cluster.ask(user, numbered(sql));
  }

  private static void assertReads(String user, String... views) {
    for (String view : views) {
      assertThat(cluster.rows(user, numbered("select s from " + view))).isEqualTo("[[secret]]");
    }
  }

  private static void assertDenied(String user, String... views) {
    for (String view : views) {
      assertThat(ask(user, "select s from " + view).error())
          .as(view)
          .startsWith("ACCESS_DENIED")
          .contains(": the view reads a table outside its tenant")
          .doesNotContain("source");
    }
  }

  private static String[] createViews() {
    run(
        "bob",
        "create view b.v# as select s from a.source#",
        "create view b.nested# as select s from b.v#",
        "create view default.v# as select s from a.source#",
        "create materialized view b.m# as select s from b.v#",
        "create view b.on_m# as select s from b.m#");
    return new String[] {"b.v#", "b.nested#", "default.v#", "b.m#", "b.on_m#"};
  }

  @Test
  void aShareIsNotPassedOnAndEndsWithRevoke() {
    run("ann", SHARE);
    String[] views = createViews();
    assertReads("bob", views);
    assertDenied("uma", views);
    assertThat(ask("bob", "show access on table b.nested# for user uma").text())
        .contains("[SELECT, *, denied: the view");
    assertThat(ask("bob", "show access on table b.nested# for user bob").text())
        .contains("[SELECT, *, allowed");

    run("ann", REVOKE);
    assertDenied("bob", views);
    assertThat(ask("bob", "analyze table b.m# compute statistics for columns").error())
        .startsWith("ACCESS_DENIED");
    assertThat(
            ask(
                    "bob",
                    "create mask on table b.v# (s) to user uma using ((select max(s) from b.m#))")
                .error())
        .startsWith("ACCESS_DENIED");
    run("bob", "alter view b.v# as select 'other' s");
    assertDenied("bob", "b.m#");
    run("ann", "drop table a.source#");
    assertDenied("bob", "default.v#");
    run("bob", "drop materialized view b.m#");
  }

  @Test
  void theGrantOptionLendsUntilItsHolderIsMaskedOrLosesIt() {
    run("ann", LEND);
    String[] views = createViews();
    assertReads("uma", views);

    run("ann", MASK);
    assertDenied("uma", views);
    assertDenied("bob", "b.m#");
    assertThat(ask("bob", "select s from b.v#").text()).isEqualTo("[[null]]");
    run("ann", "drop mask on table a.source# (s)");
    assertReads("uma", views);
    run("ann", REVOKE, SHARE);
    assertDenied("uma", views);
  }

  @Test
  void aMaskedTenantCannotPassOnTheViewOfAnUnmaskedAuthor() {
    run("admin", "create view b.v# as select s from a.source#");
    assertReads("uma", "b.v#");
    run("ann", MASK);
    assertDenied("uma", "b.v#");
    assertThat(ask("bob", "select s from b.v#").text()).isEqualTo("[[null]]");
  }

  @Test
  void aDenialBindsTheReaderOfALentTable() {
    run("ann", LEND);
    String[] views = createViews();
    cluster.createPolicy(
        "admin",
        numbered(
            """
     {'service':'nyala_hive','name':'denial','policyType':0,'resources':{
      'database':{'values':['a']},'table':{'values':['source#']},'column':{'values':['s']}},
      'denyPolicyItems':[{'users':['uma'],'accesses':[{'type':'select','isAllowed':true}]}]}
     """));
    assertDenied("uma", views);
  }

  @Test
  void aSharedViewNeedsNoRightOnItsTable() {
    run(
        "ann",
        "create view a.window# as select s from a.source# where id = 1",
        "grant select on table a.window# to user bob");
    run(
        "bob",
        "create view b.v# as select s from a.window#",
        "create materialized view b.m# as select s from b.v#");
    assertReads("bob", "a.window#", "b.v#", "b.m#");
    assertDenied("uma", "b.v#", "b.m#");
  }

  @Test
  void storedRowsDoNotOutlastTheirTable() {
    run("ann", SHARE);
    createViews();
    run("ann", MASK, "drop table a.source#");
    assertDenied("bob", "b.m#", "b.on_m#");
  }

  @Test
  void theSourcesOfAMaterializedViewAreResolvedOnceForAllColumns() {
    run("ann", SHARE);
    run("bob", "create materialized view b.m# as select id, s from a.source#");
    Function<TableName, Optional<TableSnapshot>> tables =
        cluster.server.storage().catalog().metastore()::table;
    List<Object> lookups = new ArrayList<>();
    CatalogSnapshot catalog =
        (CatalogSnapshot)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {CatalogSnapshot.class},
                (proxy, method, arguments) -> {
                  if (method.getName().equals("hasSourcesAsBuilt")) {
                    return true;
                  }
                  lookups.add(arguments[0]);
                  return tables.apply((TableName) arguments[0]);
                });
    Function<String, StatementContext> contextOf =
        user ->
            new StatementContext(
                null,
                new AccessContext(TenantCluster.identity(user), "q", "s"),
                new TenantAwareAccess(
                    cluster.policies.enforcement().accessControl(),
                    cluster.server.tenants(),
                    text -> text),
                catalog,
                null,
                null,
                null,
                PoolShare.NONE);
    TableSnapshot view = tables.apply(new TableName("b", numbered("m#"))).orElseThrow();

    assertThat(contextOf.apply("bob").mayReadAllData(view)).isTrue();
    assertThat(lookups).containsExactly(new TableName("a", numbered("source#")));
    assertThat(contextOf.apply("uma").selectable(view, view.allColumns())).isEmpty();
  }

  @Test
  void storedValuesFollowTheirRenamedColumn() {
    run("ann", SHARE);
    createViews();
    run("ann", "alter table a.source# change s pan string");
    assertReads("bob", "b.m#", "b.on_m#");
    run("ann", MASK.replace("(s)", "(pan)"));
    assertDenied("bob", "b.m#", "b.on_m#");
  }

  @Test
  void storedValuesOfADroppedColumnNeedTheWholeTable() {
    run(
        "ann",
        "grant select (id) on table a.source# to user bob",
        "grant select (s) on table a.source# to user bob");
    run("bob", "create materialized view b.m# as select id, s from a.source#");
    assertReads("bob", "b.m#");
    run(
        "ann",
        "revoke select (s) on table a.source# from user bob",
        "alter table a.source# replace columns (id int)");
    assertDenied("bob", "b.m#");
  }

  @Test
  void aViewThatMovesAwayAndBackHasNoAuthor() {
    run("admin", "create view b.v# as select s from a.source#");
    assertReads("uma", "b.v#");

    run("admin", "alter view b.v# rename to default.v#", "alter view default.v# rename to b.v#");

    assertDenied("uma", "b.v#");
    run("admin", "alter view b.v# as select s from a.source#");
    assertReads("uma", "b.v#");
  }

  @Test
  void theAuthorCannotBeForged() {
    run("ann", SHARE);
    run("admin", "create view b.old# as select s from a.source# where id = 1");
    run("bob", "alter view b.old# rename to b.v#");
    assertReads("uma", "b.v#");
    TableSnapshot view =
        cluster
            .server
            .storage()
            .catalog()
            .metastore()
            .table(new TableName("b", numbered("v#")))
            .orElseThrow();
    assertThat(ask("bob", "show tblproperties b.v#").text())
        .doesNotContain(Materialization.VIEW_AUTHOR_PARAMETER);
    assertThat(
            ask("bob", "alter view b.v# set tblproperties ('nyala.view.author' = 'x;ann')").error())
        .contains("cannot be changed");
    String text = numbered("select s from a.source#");
    run("bob", "alter view b.v# as " + text);
    assertDenied("uma", "b.v#");

    // Another engine keeps the record of the earlier text, and earlier releases stored none.
    for (Map<String, String> parameters : List.of(view.parameters(), Map.<String, String>of())) {
      var editor = cluster.server.storage().editors().catalogEditor();
      var current = cluster.server.storage().catalog().metastore().table(view.name());
      editor.createView(view.name(), "ann", view.columns(), 0, text, text, parameters, current);
      assertDenied("uma", "b.v#");
      assertReads("bob", "b.v#");
    }
  }

  @Test
  void aRehearsalWarnsOfViewsThatLendNothing() {
    run("ann", SHARE);
    run("bob", "create view b.v# as select s from a.source#");
    String sql = numbered("select * from b.v#");
    LocalServer.Client client =
        cluster.server.client(
            "admin",
            PolicyServices.withTestSignatures(cluster.policies.enforcement().accessControl()));
    assertThat(client.ask(sql).toString()).doesNotContain("outside its tenant");
    assertThat(client.rehearsing().ask(sql).toString()).contains("fails for users without SELECT");
    run("ann", LEND);
    assertThat(client.ask(sql).toString()).doesNotContain("outside its tenant");
  }

  @Test
  void aViewCannotMoveAwayFromItsCheck() {
    run(
        "admin",
        "create database common",
        "create table common.source as select 'secret' s",
        "grant select on table common.source to user bob");
    run(
        "bob",
        "create view b.v# as select s from common.source",
        "create view default.as_in_hive as select s from common.source");
    run("admin", "revoke select on table common.source from user bob");
    assertDenied("bob", "b.v#");
    assertReads("uma", "default.as_in_hive");
    assertThat(ask("bob", "alter view b.v# rename to default.v#").error())
        .contains("may not move the view");
    run("admin", "alter view b.v# rename to default.v#");
  }

  @Test
  void aViewCannotMoveWhileItsColumnHasAnotherName() {
    run(
        "admin",
        "create database plain",
        "create table plain.source as select 1 k, 'secret' s",
        "grant select on table plain.source to user bob");
    run("bob", "create view b.v# as select k, s from plain.source");
    run(
        "admin",
        "revoke select on table plain.source from user bob",
        "alter table plain.source change s pan string",
        "grant select (k) on table plain.source to user bob");
    String move = "alter view b.v# rename to default.v#";
    assertThat(ask("bob", move).error()).contains("may not move the view");
    run("admin", "alter table plain.source replace columns (k int)");
    assertThat(ask("bob", move).error()).contains("may not move the view");
    run(
        "admin",
        "alter table plain.source add columns (pan string)",
        "grant select on table plain.source to user bob",
        "create mask on table plain.source (pan) to user bob using mask_null");
    assertThat(ask("bob", move).error()).contains("may not move the view");
    run("admin", "drop mask on table plain.source (pan)");
    run("bob", move);
  }

  @Test
  void theRemovalOfTheOwnerEndsItsShares() {
    addTenant("c", "cat");
    run(
        "cat",
        "create table c.source as select 'secret' s",
        "grant select on table c.source to user bob with grant option");
    run(
        "bob",
        "create view b.v# as select s from c.source",
        "create view default.v# as select s from c.source");
    assertReads("uma", "b.v#", "default.v#");
    var unused = cluster.tenants.remove(TenantCluster.identity("admin"), "c", false, false);
    assertDenied("bob", "b.v#", "default.v#");
    addTenant("c", "cy");
    assertDenied("uma", "b.v#", "default.v#");
  }

  @Test
  void theOwnerSeesEachReadAndEndsAnOpenResult() {
    run("ann", LEND);
    run("bob", "create view b.v# as select s from a.source#");
    for (int i = 0; i < 3; i++) {
      String id = cluster.record("uma", "default", numbered("select s from b.v#"));
      assertThat(
              ask(
                      "ann",
                      "select distinct requser, reason from sys.audit where queryid = '" + id + "'")
                  .text())
          .isEqualTo(numbered("[[uma, allowed through the view b.v# of bob]]"));
    }
    Operation open = cluster.start("uma", "default", numbered("select s from b.v#"));
    assertThat(TestCluster.await(() -> open.state().isTerminal())).isTrue();
    run("ann", REVOKE);
    assertThatThrownBy(() -> open.fetch(true, 1, 1000)).hasMessageContaining("outside its tenant");
    cluster.operations.close(open);
  }
}
