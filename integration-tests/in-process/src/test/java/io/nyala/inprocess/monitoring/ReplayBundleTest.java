package io.nyala.inprocess.monitoring;

import static io.nyala.planner.testing.TestAccessControl.ADMIN;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.secrecy.StatementOutcome;
import io.nyala.server.replay.BundledTable;
import io.nyala.server.replay.ReplayBundle;
import io.nyala.server.replay.ReplayMain;
import io.nyala.spi.security.AccessAction;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.thrift.TException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replay bundle is enough to plan its query again, and holds nothing that must stay behind. */
final class ReplayBundleTest {
  private static final String JOIN =
      "select max(o.amount), max(region) from orders o join named n on o.id = n.id"
          + " where region > 'a'";

  @TempDir private static Path directory;
  private static HistoryServer server;

  @BeforeAll
  static void start() throws TException {
    server = new HistoryServer(directory);
    for (String sql :
        List.of(
            "create table people (id int, name string, salary int) tblproperties ('k'='Sesame')",
            "insert into people values (1, 'Aaronson', 10), (2, 'Zimmer', 20), (3, 'Zimmer', 30)",
            "create table orders (id int, amount bigint) partitioned by (region string)",
            "insert into orders partition (region) values (1, 7654321987, 'tundra'), (2, 1, 'taiga')",
            "analyze table people compute statistics for columns",
            "analyze table orders compute statistics for columns",
            "create view named as select id, name from people",
            "create table ice (id bigint) stored by iceberg",
            "insert into ice values (7654321987)")) {
      server.rows(ADMIN, sql);
    }
    for (String table : List.of("people", "orders", "named", "ice")) {
      allow("ann", table);
    }
    allow("bob", "people");
    allow("carl", "named");
    server
        .policies
        .denyColumn("bob", "default/people/salary")
        .rowFilter("bob", "default.people", "name = 'Zimmer'");
  }

  private static void allow(String user, String table) {
    server
        .policies
        .allow(user, "default/" + table)
        .allow(user, AccessAction.ANY, "default/" + table);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static StatementOutcome ask(String user, String queryId) {
    return server.ask(user, "show replay bundle for '" + queryId + "'");
  }

  private static String bundleOf(String user, String queryId) {
    StatementOutcome outcome = ask(user, queryId);
    assertThat(outcome.error()).isEmpty();
    return outcome.rows().stream().map(row -> (String) row.get(0)).collect(joining("\n"));
  }

  private static String command(String... arguments) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text);
    assertThat(ReplayMain.run(out, out, arguments)).as(text.toString()).isZero();
    return text.toString();
  }

  @Test
  void aBundleHasStatisticsButNoDataAndGivesTheSamePlanElsewhere() throws IOException {
    String json =
        bundleOf("ann", server.record("ann", JOIN, "hive.exec.max.dynamic.partitions", "7"));

    assertThat(json)
        .doesNotContain("Aaronson", "Zimmer", "7654321987", "tundra", "taiga", "Sesame")
        .doesNotContain(directory.toString());
    ReplayBundle bundle = ReplayBundle.fromJson(json);
    assertThat(bundle.notes()).isEmpty();
    assertThat(bundle.tables())
        .map(BundledTable::name)
        .containsExactlyInAnyOrder("orders", "named", "people");
    String file = Files.writeString(directory.resolve("join.json"), json).toString();
    assertThat(command("show", file))
        .contains(JOIN, "hive.exec.max.dynamic.partitions = 7", "partitions 2 of 2")
        .contains(
            "name string  [distinct 2; nulls 0]", "region string  [partition key; distinct 2]");
    assertThat(command("plan", file)).contains("Join", "is the same as the plan in the bundle");
    assertThat(command("plan", file, "--sql", "select 1 from people")).contains("differs from");
  }

  @Test
  void theStatisticsOfAnIcebergTableComeWithoutTheirBounds() {
    String json = bundleOf("ann", server.record("ann", "select max(id) from ice"));

    assertThat(json).doesNotContain("7654321987");
    assertThat(ReplayBundle.fromJson(json).tables().get(0).rows()).isEqualTo(1);
  }

  @Test
  void aFailedStatementHasItsErrorCodeButNotTheMessage() {
    String json = bundleOf("ann", server.record("ann", "select raise_error(name) from people"));

    assertThat(ReplayBundle.fromJson(json).run().errorCode()).isNotEmpty();
    assertThat(json).doesNotContain("Aaronson", "Zimmer");
  }

  @Test
  void aRestrictedUserGetsNeitherStatisticsNorHiddenColumnsNorTheFilter() {
    String json = bundleOf("bob", server.record("bob", "select id from people"));

    assertThat(json).doesNotContain("salary", "Zimmer", "distinctValues");
    ReplayBundle bundle = ReplayBundle.fromJson(json);
    assertThat(bundle.tables().get(0).rows()).isNull();
    assertThat(bundle.tables().get(0).bytes()).isNull();
    assertThat(bundle.plan()).isNotEmpty();
  }

  @Test
  void theTableBehindAViewStaysHidden() {
    String json = bundleOf("carl", server.record("carl", "select * from named"));

    assertThat(json).doesNotContain("people").contains("may not read the definition");
  }

  @Test
  void theTextOfAViewNeedsSelectOnTheView() {
    server.rows(ADMIN, "create view suspects as select id from people where name = 'Moriarty'");
    allow("eve", "people");
    server.policies.allow("eve", AccessAction.ANY, "default/suspects");
    assertThat(server.ask("eve", "describe suspects").error()).isEmpty();
    assertThat(server.ask("eve", "describe formatted suspects").error()).contains("denied");

    String json = bundleOf("eve", server.record("eve", "select * from suspects"));

    assertThat(json).doesNotContain("Moriarty").contains("Permission denied");
  }

  @Test
  void aTableThatTheUserMayNoLongerSeeIsLeftOut() {
    server.policies.allow("dora", "default/people");
    String queryId = server.record("dora", "select id from people");
    server.policies.revoke("dora", "default/people");

    assertThat(ReplayBundle.fromJson(bundleOf("dora", queryId)).tables()).isEmpty();
  }

  @Test
  void theQueryOfAnotherUserIsUnknownToUsersAndRedactedForAdministrators() {
    String queryId = server.record("ann", "select id from people where name = 'Miller'");

    assertThat(ask("bob", queryId).error().replace(queryId, "unknown"))
        .contains("has no query")
        .isEqualTo(ask("bob", "unknown").error());
    assertThat(bundleOf(ADMIN, queryId)).contains("name = '?'").doesNotContain("Miller");
  }

  @Test
  void onlyTheBundleOfAnotherUsersQueryIsAudited() {
    String queryId = server.record("ann", "select 1");
    server.audited.clear();

    assertThat(bundleOf("ann", queryId)).contains(queryId);
    assertThat(bundleOf(ADMIN, queryId)).contains(queryId);

    assertThat(server.audited)
        .extracting(entry -> entry.requester().user() + " " + entry.access().resource())
        .containsExactly(ADMIN + " " + queryId);
  }

  @Test
  void aPolicyOnTheHistoryTablesRefusesTheBundle() {
    String filtered = server.record("fred", "select 1");
    String masked = server.record("mia", "select 1");
    server.policies.rowFilter("fred", "sys.queries", "state = 'FAILED'");
    server.policies.mask("mia", "sys.query_operators", "operator", "NULL");

    assertThat(ask("fred", filtered).error()).contains("A policy restricts", "sys.queries");
    assertThat(ask("mia", masked).error()).contains("A policy restricts", "sys.query_operators");
  }
}
