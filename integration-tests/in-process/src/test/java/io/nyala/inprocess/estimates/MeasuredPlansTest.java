package io.nyala.inprocess.estimates;

import static io.nyala.planner.testing.TestAccessControl.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.config.EngineConfig;
import io.nyala.engine.testing.TestCluster;
import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.inprocess.secrecy.LocalServer.Client;
import io.nyala.inprocess.secrecy.StatementOutcome;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.server.query.QueryDriver;
import io.nyala.server.query.execution.DistributedQueryRunner;
import io.nyala.server.query.execution.QueryRunner;
import io.nyala.server.statement.ExecutionListener;
import io.nyala.server.statement.ResultConsumer;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.plan.DistributedPlan;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.source.Split;
import io.nyala.spi.workload.PoolShare;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("ci")
class MeasuredPlansTest {
  private static final int SALES = 60_000;
  private static final Map<String, Integer> ROWS =
      Map.of("sales", SALES, "items", 2_000, "stores", 20);
  private static final String STAR =
      "select t.kind, count(*) from stores t, items i, sales s"
          + " where s.item = i.id and s.store = t.id and i.kind = 3 group by t.kind";

  @TempDir private static Path directory;
  private static LocalServer server;

  /** The paths of the splits of each preliminary query. */
  private final List<List<String>> measured = new ArrayList<>();

  private boolean failsMeasurements;

  @BeforeAll
  static void createTables() throws Exception {
    List<String> databases = List.of("default", "unanalyzed", "wrong", "padded");
    server = LocalServer.withSettings(directory, databases, Map.of(LocalServer.EXECUTORS_KEY, "3"));
    Random random = new Random(45);
    for (String database : databases) {
      Client admin = admin(database);
      run(admin, "set hive.stats.autogather=" + !database.equals("unanalyzed"));
      for (String table : ROWS.keySet()) {
        run(
            admin,
            "create table "
                + table
                + " (id int, item int, store int, kind int, pad string) stored as orc");
        if (database.equals("padded")) {
          // The hidden rows of sales are too large to be read for details at once.
          insert(
              admin,
              table,
              30_000 + random.nextInt(10_000),
              "-1 - i",
              table.equals("sales") ? 6 : 0);
        }
        insert(admin, table, ROWS.get(table), "i", database.equals("padded") ? 0 : 1);
      }
    }
    Map.of("sales", SALES / 1_000, "items", 2_000_000, "stores", 20_000)
        .forEach(
            (table, rows) ->
                run(
                    admin("wrong"),
                    "alter table %s update statistics set ('numRows'='%d')"
                        .formatted(table, rows)));
  }

  private static void insert(Client client, String table, int rows, String id, int hashes) {
    String pad = "concat(''" + ", sha2(cast(rand() as string), 256)".repeat(hashes) + ")";
    run(
        client,
        "insert into %s select %s, i %% 2000, i %% 20, i %% 50, %s from %s"
            .formatted(table, id, pad, numbers(rows)));
  }

  /** Creates a table whose file another program has written, so that no row count is stored. */
  private static void createTextTable(String table, int rows, int noteLength) throws IOException {
    Path location = Files.createDirectory(directory.resolve(table));
    Files.write(
        location.resolve("part-0"),
        IntStream.range(10_000, 10_000 + rows)
            .mapToObj(id -> id + "\1" + "x".repeat(noteLength))
            .toList());
    run(
        admin("unanalyzed"),
        "create external table %s (id int, note string) stored as textfile location 'file:%s'"
            .formatted(table, location));
  }

  private static String numbers(int count) {
    return "(select posexplode(split(space(" + (count - 1) + "), ' ')) as (i, e)) n";
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static Client admin(String database) {
    return server.unregisteredClient(ADMIN, database, server.driver(new TestAccessControl()));
  }

  private static StatementOutcome run(Client client, String sql) {
    StatementOutcome outcome = client.ask(sql);
    assertThat(outcome.error()).as(sql).isEmpty();
    return outcome;
  }

  private static String explain(Client client, String sql) {
    return run(client, "explain " + sql).rows().stream()
        .map(row -> String.valueOf(row.get(0)))
        .collect(Collectors.joining("\n"));
  }

  /** Returns the joins with their distributions and the tables, in the order of the plan. */
  private static List<String> shape(String plan) {
    return plan.lines()
        .takeWhile(line -> !line.equals("FRAGMENTS"))
        .filter(line -> line.contains("Join ") || line.contains("Scan "))
        .map(
            line ->
                line.strip()
                    .replaceAll("^\\w+Scan \\w+\\.(\\w+).*", "$1")
                    .replaceAll(" +rows≈.*", ""))
        .toList();
  }

  private static TestAccessControl filters(String database, String condition, String... users) {
    TestAccessControl policies = new TestAccessControl();
    for (String user : users) {
      for (String table : ROWS.keySet()) {
        policies
            .allow(user, database + "/" + table)
            .rowFilter(user, database + "." + table, condition);
      }
    }
    return policies;
  }

  private QueryDriver recordingDriver(TestAccessControl policies) {
    QueryRunner real = server.runner();
    return server.driver(
        policies,
        new QueryRunner() {
          @Override
          public int executorCount(PoolShare pool) {
            return real.executorCount(pool);
          }

          @Override
          public RunReport run(
              DistributedPlan plan,
              Map<Integer, List<Split>> splits,
              RunOptions options,
              ResultConsumer consumer,
              ExecutionListener listener,
              CancellationToken cancellation) {
            if (options.preliminaryAdmission().isPresent()) {
              measured.add(
                  splits.values().stream().flatMap(List::stream).map(Split::path).toList());
              if (failsMeasurements) {
                throw new NyalaException(ErrorCode.STORAGE_ERROR, "unreadable");
              }
            }
            return real.run(plan, splits, options, consumer, listener, cancellation);
          }
        });
  }

  private Client client(String user, String database, TestAccessControl policies) {
    return server.unregisteredClient(user, database, recordingDriver(policies));
  }

  @ParameterizedTest
  @ValueSource(strings = {"default", "unanalyzed", "wrong"})
  void aStarIsJoinedAsWithStatistics(String database) {
    Client client =
        client(
            database.equals("default") ? "ann" : ADMIN,
            database,
            filters(database, "id >= 0", "ann"));

    String plan = explain(client, STAR);

    assertThat(shape(plan)).hasSize(5).isEqualTo(shape(explain(admin("default"), STAR)));
    assertThat(plan).contains("rows=" + SALES);
    assertThat(run(client, STAR).answerDifference(run(admin("default"), STAR))).isEmpty();
  }

  @Test
  void nothingIsMeasuredWithStatisticsOrWithoutAJoin() {
    run(client(ADMIN, "default", new TestAccessControl()), STAR);
    Client ann = client("ann", "default", filters("default", "id >= 0", "ann"));
    run(
        ann,
        "select kind, count(*) from sales where id < (select max(id) from stores) group by kind");
    run(ann, "explain dependency " + STAR);

    assertThat(measured).isEmpty();
  }

  @Test
  void hiddenRowsChangeNeitherPlansNorProfilesNorLogs() {
    Client plain = client("ann", "default", filters("default", "id >= 0", "ann"));
    Client padded = client("ann", "padded", filters("padded", "id >= 0", "ann"));
    Random random = new Random(7);
    for (int i = 0; i < 3; i++) {
      String sql =
          STAR.replace(
              "i.kind = 3",
              "i.kind < %d and s.id > %d".formatted(random.nextInt(50), random.nextInt(SALES)));
      for (String prefix : List.of("explain logical ", "explain formatted ", "explain analyze ")) {
        StatementOutcome expected = run(plain, prefix + sql);
        StatementOutcome actual = run(padded, prefix + sql);

        assertThat(actual.text().replace("padded", "default")).isEqualTo(expected.text());
        assertThat(actual.log()).isEqualTo(expected.log());
      }
    }
  }

  @Test
  void aUserLearnsNothingFromTheCountsOfAnother() {
    TestAccessControl policies =
        filters("default", "current_user() = 'ann' and id >= 0 or id < 7", "ann", "bob");
    String alone = explain(client("bob", "default", policies), STAR);
    int queries = measured.size();
    QueryDriver shared = recordingDriver(policies);

    assertThat(explain(server.unregisteredClient("ann", "default", shared), STAR))
        .contains("rows=" + SALES);
    measured.clear();
    Client bob = server.unregisteredClient("bob", "default", shared);

    assertThat(explain(bob, STAR)).isEqualTo(alone).doesNotContain("rows=" + SALES);
    assertThat(measured).hasSize(queries).isNotEmpty();
    assertThat(explain(bob, STAR)).isEqualTo(alone);
    assertThat(measured).as("the second statement measures nothing").hasSize(queries);
  }

  /** Returns all that a user sees of a query's plan, without the name of the database. */
  private String visiblePlans(String database, TestAccessControl policies, String sql) {
    Client ann = client("ann", database, policies);
    return Stream.of("", "formatted ", "analyze ")
        .map(kind -> run(ann, "explain " + kind + sql).text().replace(database, "db"))
        .collect(Collectors.joining("\n"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"id in", "id not in"})
  void theSizeOfAPolicysSubqueryChangesNoPlan(String test) {
    List<String> plans = new ArrayList<>();
    run(admin("default"), "create table if not exists members as select id from items");
    for (long rows : List.of(2_000L, 50_000_000_000L)) {
      run(admin("default"), "alter table members update statistics set ('numRows'='" + rows + "')");
      String subquery = " (select id from default.members)";
      TestAccessControl filter =
          new TestAccessControl()
              .allow("ann", "default/stores")
              .rowFilter("ann", "default.stores", test + subquery);
      TestAccessControl mask =
          new TestAccessControl()
              .allow("ann", "default/stores")
              .mask("ann", "default.stores", "kind", "if(" + test + subquery + ", kind, 0)");
      String sql = "select id, max(kind) from stores group by id";
      plans.add(visiblePlans("default", filter, sql) + visiblePlans("default", mask, sql));
    }

    assertThat(plans.get(1)).isEqualTo(plans.get(0)).contains("[source]");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select s.id, s.item from sales s join items i on s.item = i.id",
        "select id, item from sales where item in (select id from items)",
        "select id, item from sales"
      })
  void theTablesOfAFilteredViewChangeNoPlan(String query) {
    List<String> plans = new ArrayList<>();
    String view = "view" + query.length();
    for (String database : List.of("default", "wrong")) {
      run(admin(database), "create view " + view + " as " + query);
      TestAccessControl policies =
          new TestAccessControl()
              .allow("ann", database + "/" + view)
              .allow("ann", database + "/sales")
              .allow("ann", database + "/items")
              .rowFilter(
                  "ann", database + "." + view, "id in (select id from " + database + ".stores)");
      plans.add(
          visiblePlans(
              database, policies, "select item, count(*) from " + view + " group by item"));
    }

    assertThat(plans.get(1)).isEqualTo(plans.get(0));
  }

  @Test
  void theFileSizeOfATableWithAHiddenColumnChangesNoPlan() throws IOException {
    List<String> plans = new ArrayList<>();
    for (int length : List.of(100, 900)) {
      String table = "notes" + length;
      createTextTable(table, 50, length);
      TestAccessControl mask =
          new TestAccessControl()
              .allow("ann", "unanalyzed/" + table)
              .mask("ann", "unanalyzed." + table, "note", "'x'");
      TestAccessControl denial =
          new TestAccessControl().allow("ann", "unanalyzed/" + table + "/id");
      plans.add(
          (visiblePlans("unanalyzed", mask, "select max(note) from " + table)
                  + visiblePlans("unanalyzed", mask, "select max(id) from " + table)
                  + visiblePlans("unanalyzed", denial, "select max(id) from " + table))
              .replace(table, "notes"));
    }

    assertThat(plans.get(1)).isEqualTo(plans.get(0));
  }

  @Test
  void aHiddenTableThatWasNotCountedIsLarge() {
    Client ann = client("ann", "default", filters("default", "id >= 0", "ann"));
    failsMeasurements = true;
    String afterFailures = explain(ann, STAR);
    run(ann, "set nyala.optimizer.disabled.phases=table-measurement");

    assertThat(List.of(afterFailures, explain(ann, STAR)))
        .allMatch(plan -> plan.contains("partitioned") && !plan.contains("broadcast"));
  }

  @Test
  void explainNeedsNoExecutor() throws Exception {
    try (TestCluster empty =
        server.startCluster(0, EngineConfig.from(new SiteConfiguration(Map.of())))) {
      QueryRunner runner = new DistributedQueryRunner(empty.coordinator(), empty.members());
      Client ann =
          server.unregisteredClient(
              "ann", "default", server.driver(filters("default", "id >= 0", "ann"), runner));

      assertThat(run(ann, "explain " + STAR).log()).anyMatch(line -> line.contains("not measured"));
    }
  }

  @Test
  void countsOnlySelectedPartitionsAndFollowsChanges() {
    Client admin = admin("default");
    run(admin, "create table events (id int) partitioned by (day string) stored as orc");
    run(
        admin,
        "insert into events partition (day) select i, concat('d', i % 3) from " + numbers(333));
    TestAccessControl policies =
        new TestAccessControl().allow("ann", "default/events").allow("ann", "default/stores");
    Client ann = client("ann", "default", policies.rowFilter("ann", "default.events", "id >= 0"));
    String sql =
        "select count(*) from events e join stores t on e.id = t.id where upper(day) = 'D1'";

    assertThat(explain(ann, sql)).contains("rows=111");
    run(admin, "insert into events partition (day = 'd1') values (5), (-5)");
    assertThat(explain(ann, sql)).contains("rows=112");
    assertThat(measured)
        .isNotEmpty()
        .allMatch(paths -> paths.stream().allMatch(path -> path.contains("day=d1")));
  }

  @Test
  void noEstimateIsShownForRowsOutsideAView() {
    run(admin("unanalyzed"), "create view few as select * from items where abs(id) < 10");
    TestAccessControl policies =
        new TestAccessControl().allow("ann", "unanalyzed/few").allow("ann", "unanalyzed/stores");
    // Any privilege on the table lets a user see its name.
    policies.allow("ann", AccessAction.UPDATE, "unanalyzed/items");
    Client ann = client("ann", "unanalyzed", policies);
    String sql = "select count(*) from few f join stores t on f.store = t.id where f.id > ";

    assertThat(ann.ask("explain " + sql + 1111).error()).contains("may not see this plan");
    assertThat(ann.ask(sql + 1111).difference(ann.ask(sql + 9999))).isEmpty();
  }

  @Test
  void aLargeTextFileIsJudgedByASample() throws IOException {
    createTextTable("lines", 30_000, 193);

    assertThat(
            explain(
                admin("unanalyzed"), "select count(*) from lines l join stores t on l.id = t.id"))
        .containsPattern("unanalyzed.lines.*rows≈(299|300)\\d\\d\\b");
  }
}
