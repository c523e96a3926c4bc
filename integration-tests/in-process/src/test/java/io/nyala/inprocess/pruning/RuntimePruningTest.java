package io.nyala.inprocess.pruning;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.pruning.PruningLab.Observed;
import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.inprocess.secrecy.StatementOutcome;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.server.query.execution.QueryRunner;
import io.nyala.server.statement.ExecutionListener;
import io.nyala.server.statement.ResultConsumer;
import io.nyala.spi.plan.DistributedPlan;
import io.nyala.spi.security.UserIdentity;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.source.Split;
import io.nyala.spi.workload.PoolShare;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Joins and subqueries select partitions before they are listed. A copy without partitions gives
 * the right answer. In queries, {@code $t} stands for each kind of table.
 */
@Tag("ci")
final class RuntimePruningTest {
  private static final List<String> KINDS = List.of("plain", "acid", "ice");
  private static final List<String> DAYS =
      List.of("2025-12-30", "2025-12-31", "2026-01-01", "2026-01-02", "2026-02-01");

  private static final Map<String, String> ANSWERS_OF_COPY = new HashMap<>();

  @TempDir private static Path directory;
  private static PruningLab lab;

  @BeforeAll
  static void createTables() throws Exception {
    lab = new PruningLab(directory);
    // Team a has no rows on the last two days.
    String rows =
        DAYS.stream()
            .map(
                day ->
                    "(1, '%2$s', '%1$s', 0), (2, 'b', '%1$s', 1)"
                        .formatted(day, DAYS.indexOf(day) < 3 ? "a" : "b"))
            .collect(Collectors.joining(", "));
    lab.run(
        "create table copy (x int, team string, dt string, h int) stored as orc",
        "insert into copy values " + rows,
        "create table days (dt string, day date, month string, n int, h int, tag string)",
        "insert into days values ('2025-12-31', '2025-12-31', '2025-12', 20251231, 0, 'eve'),"
            + " ('2026-01-02', '2026-01-02', '2026-01', 20260102, 1, 'work'),"
            + " (null, null, null, null, null, 'none')");
    for (String kind : KINDS) {
      create(kind, kind);
      lab.run(
          "create view %1$s_twice as select * from %1$s where x = 1 union all select * from %1$s where x = 2"
              .formatted(kind));
    }
    lab.run("create view copy_twice as select * from copy");
  }

  private static void create(String table, String kind) {
    String format =
        switch (kind) {
          case "plain" -> "stored as orc";
          case "acid" -> "stored as orc tblproperties ('transactional'='true')";
          default -> "stored by iceberg";
        };
    lab.run(
        "create table %s (x int, team string) partitioned by (dt string, h int) %s"
            .formatted(table, format),
        "insert into %s select * from copy".formatted(table));
  }

  private static Observed observe(String sql) {
    touchPartitions();
    return lab.observe(sql);
  }

  private static Observed observe(LocalServer.Client client, String sql) {
    touchPartitions();
    return lab.observe(client, sql);
  }

  /** A directory that has just changed is listed again, even if its listing is in the cache. */
  private static void touchPartitions() {
    try (Stream<Path> paths = Files.walk(directory.resolve("warehouse"), 4)) {
      for (Path path :
          paths.filter(each -> each.getFileName().toString().startsWith("h=")).toList()) {
        Files.setLastModifiedTime(path, FileTime.from(Instant.now()));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @AfterAll
  static void stop() {
    lab.close();
  }

  /**
   * @param days the positions in {@link #DAYS} of the partitions, one digit for each
   */
  private static void assertReads(Observed observed, String table, String days) {
    List<String> expected = days.chars().mapToObj(digit -> DAYS.get(digit - '0')).toList();
    assertThat(observed.outcome().error()).isEmpty();
    assertThat(observed.openedValues(table, "dt"))
        .as("opened in " + table)
        .containsExactlyElementsOf(expected);
    assertThat(observed.listedValues(table, "dt")).as("listed in " + table).isSubsetOf(expected);
  }

  private static Observed observeRightAnswer(String query, String table) {
    Observed observed = observe(query.replace("$t", table));
    String expected =
        ANSWERS_OF_COPY.computeIfAbsent(
            query.replace("$t", "copy"), sql -> lab.observe(sql).outcome().text());
    assertThat(observed.outcome().error()).as(query).isEmpty();
    assertThat(observed.outcome().text()).as(query + " on " + table).isEqualTo(expected);
    return observed;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          4     | $t f where dt = (select max(dt) from $t)
          0     | $t f where dt = (select min(dt) from $t)
          2     | $t f where dt = (select max(dt) from $t where dt < '2026-01-02')
          4     | $t f where cast(dt as date) = (select max(cast(dt as date)) from $t)
          4     | $t_twice f where dt = (select max(dt) from $t_twice)
          34    | $t f where dt >= (select max(dt) from days)
          234   | $t f where dt > (select date_add(day, 0) from days where tag = 'eve')
          123   | $t f where dt between (select min(dt) from days) and (select max(dt) from days)
          3     | $t f where dt = (select dt from days order by dt desc nulls last limit 1)
          13    | $t f where dt in (select dt from days)
          3     | $t f where exists (select 1 from days d where d.dt = f.dt and tag = 'work')
          1     | $t f join days d on f.dt = d.dt where tag = 'eve'
          1     | $t f join days d on cast(f.dt as date) = d.day where tag = 'eve'
          1     | $t f join days d on f.dt = d.day where tag = 'eve'
          23    | $t f join days d on substr(f.dt, 1, 7) = d.month where tag = 'work'
          3     | $t f join days d on replace(f.dt, '-', '') = d.n where tag = 'work'
          13    | $t f join days d on f.dt <=> d.dt
          12    | $t f join days d on f.dt between d.day and date_add(d.day, 1) where tag = 'eve'
          13    | days d left join $t f on f.dt = d.day
          3     | $t_twice f join days d on f.dt = d.day where tag = 'work'
          3     | (select dt, sum(x) x from $t group by dt) f join days d on f.dt = d.day and d.h = 1
          3     | (select dt, rank() over (partition by dt order by x) x from $t) f join days d on f.dt = d.day and d.h = 1
          3     | $t f join $t g on f.dt = g.dt and f.x = g.x join days d on g.dt = d.dt and tag = 'work'
          ""    | $t f join days d on f.dt = d.day where tag = 'none'
          01234 | $t f left join days d on f.dt = d.dt
          13    | (select h x, day from days) f where not exists (select 1 from $t g where g.dt = f.day and g.x = 2)
          01234 | $t f where not exists (select 1 from days d where d.dt = f.dt)
          13    | (select dt, x from $t) f join (with d as (select dt, count(*) n from days group by dt) select a.dt from d a join d b on a.dt = b.dt) k on f.dt = k.dt
          01234 | $t f where dt not in (select dt from days where dt is not null)
          01234 | $t f join days d on f.dt = d.dt or f.x = d.h
          01234 | (select dt, rank() over (order by dt, x) x from $t) f join days d on f.dt = d.day
          01234 | $t f join days d on f.dt = d.day where rand() + d.h < 5 or f.x is null
          """)
  void readsOnlyThePartitionsThatCanMatch(String days, String from) {
    for (String table : KINDS) {
      Observed observed = observeRightAnswer("select count(*), sum(f.x) from " + from, table);
      if (days.length() < DAYS.size()) {
        assertReads(observed, table, days);
      }
    }
  }

  @ParameterizedTest
  @FieldSource("KINDS")
  void severalKeysSelectTheirCombinations(String table) {
    Observed observed =
        observeRightAnswer(
            "select sum(x) from $t f join days d on f.dt = d.day and f.h = d.h", table);

    assertThat(observed.opened())
        .filteredOn(path -> path.contains("/" + table + "/") && path.contains("dt="))
        .allMatch(path -> path.matches(".*/dt=(2025-12-31/h=0|2026-01-02/h=1)/.*"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select min(dt) from (select dt from $u group by dt having count(*) = 1) g",
        "select max(dt) from (select dt, count(*) over (partition by dt) n from $u) g where n < 3",
        "select hex(max(cast(unhex(if(dt < '2026', '80', '41')) as string))) from $t"
      })
  void extremeValuesOfGroupsAndOfInvalidTextAreRight(String query) {
    String union =
        "(select dt from $t union all select '2026-02-01' union all select '2025-12-30') u";

    var unused = observeRightAnswer(query.replace("$u", union), "plain");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "team = 'b'",
        "team in (select if(tag = 'eve', 'b', '') from days)",
        "exists (select 1 from days d where d.h = x - 1 and tag = 'work')"
      })
  void aUserWithARowFilterReadsOneDay(String filter) {
    String user = "u" + Integer.toHexString(filter.hashCode());
    Map<String, String> daysByQuery =
        Map.of(
            "select sum(x) from $t where dt = (select max(dt) from $t)", "4",
            "select count(*) from $t where dt = (select max(dt) from $t)", "4",
            "select * from $t where dt in (select max(dt) from $t)", "4",
            "with v as (select * from $t) select x from v where dt = (select max(dt) from v)", "4",
            "select x from $t f join days d on f.dt = d.dt where tag = 'eve'", "1",
            "select x from $t f join days d on replace(f.dt, '-', '') = d.n where d.h = 1", "3");
    for (String table : KINDS) {
      LocalServer.Client client = userOf(user, table);
      lab.policies.rowFilter(user, "default." + table, filter).changed();
      daysByQuery.forEach(
          (query, days) -> {
            Observed observed = observe(client, query.replace("$t", table));
            assertReads(observed, table, days);
          });
    }
  }

  @Test
  void tooManyKeysDoNotPrune() {
    var unused =
        observeRightAnswer(
            "select count(*) from $t f join (select 30000 - pos n from days"
                + " lateral view posexplode(split(space(30000), ' ')) e as pos, s) d on f.h = d.n",
            "plain");
  }

  @Test
  void keysThatDifferBetweenRunsDoNotPrune() {
    String query =
        "select count(*), sum(x) from plain f join (select if(rand() < 0.5, dt, '2026-02-01') k"
            + " from days where dt is not null) d on concat(f.dt, '') = d.k";
    Observed observed = observe(query);

    assertThat(observed.outcome().text()).isEqualTo("[[4, 6]]");
    assertReads(observed, "plain", "01234");
    assertThat(observed.listedValues("plain", "dt")).hasSize(DAYS.size());
  }

  @ParameterizedTest
  @FieldSource("KINDS")
  void partitionsWithoutRowsDoNotCount(String kind) {
    String table = kind + "_emptied";
    create(table, kind);
    lab.run(
        kind.equals("plain")
            ? "truncate table %s partition (dt = '2026-02-01')".formatted(table)
            : "delete from %s where dt = '2026-02-01' and x > 0".formatted(table));

    Observed newest =
        observe(
            "select distinct dt from $t where dt = (select max(dt) from $t) and x > 0"
                .replace("$t", table));

    assertThat(newest.outcome().text()).isEqualTo("[[2026-01-02]]");
    assertThat(newest.listedValues(table, "dt")).doesNotContain(DAYS.get(0));
    assertThat(observe("select count(distinct dt) from " + table).outcome().text())
        .isEqualTo("[[4]]");
  }

  @ParameterizedTest
  @FieldSource("KINDS")
  void hiddenRowsDoNotCountAndJoinsPruneUnderRowFilters(String table) {
    LocalServer.Client ann = userOf("ann", table);
    lab.policies.rowFilter("ann", "default." + table, "team = 'a'");
    lab.policies.rowFilter("ann", "default.days", "tag = 'eve'").changed();

    Observed newest =
        observe(
            ann, "select dt, x from $t where dt = (select max(dt) from $t)".replace("$t", table));
    Observed joined = observe(ann, "select x from " + table + " f join days d on f.dt = d.day");

    assertThat(newest.outcome().text()).isEqualTo("[[2026-01-01, 1]]");
    assertThat(String.join("\n", newest.outcome().log())).doesNotContain("partitions");
    assertThat(ann.ask("select distinct dt from " + table).rows()).hasSize(3);
    assertThat(joined.outcome().text()).isEqualTo("[[1]]");
    assertReads(joined, table, "1");
  }

  @ParameterizedTest
  @FieldSource("KINDS")
  void theSubqueryOfARowFilterPrunes(String table) {
    LocalServer.Client eve = userOf("eve", table);
    lab.policies
        .rowFilter(
            "eve", "default." + table, "dt in (select dt from days where tag = current_user())")
        .changed();

    Observed observed = observe(eve, "select sum(x) from " + table);

    assertThat(observed.outcome().text()).isEqualTo("[[3]]");
    assertReads(observed, table, "1");
  }

  @ParameterizedTest
  @FieldSource("KINDS")
  void aKeyThatFailsForAHiddenPartitionIsNoError(String table) {
    LocalServer.Client bob = userOf("bob", table);
    lab.policies.rowFilter("bob", "default." + table, "team = 'a'").changed();
    String key = "if(assert_true(f.dt < '2026-01-02') is null, f.dt, '')";

    assertThat(bob.ask("select x from %s f join days d on %s = d.dt".formatted(table, key)).text())
        .isEqualTo("[[1]]");
    assertThat(bob.ask("select max(%s) from %s f".formatted(key, table)).text())
        .isEqualTo("[[2026-01-01]]");
  }

  @ParameterizedTest
  @FieldSource("KINDS")
  void joinsAndMaximaSeeTheMaskedValue(String table) {
    LocalServer.Client mia = userOf("mia", table);
    lab.policies
        .mask("mia", "default." + table, "dt", "if(dt < '2026', '2026-01-02', '2000-01-01')")
        .changed();

    assertThat(mia.ask("select count(*) from " + table + " f join days d on f.dt = d.dt").text())
        .isEqualTo("[[4]]");
    assertThat(mia.ask("select max(dt), min(dt) from " + table).text())
        .isEqualTo("[[2026-01-02, 2000-01-01]]");
  }

  private static LocalServer.Client userOf(String user, String table) {
    lab.policies.allow(user, "default/" + table).allow(user, "default/days");
    return lab.client(user);
  }

  @ParameterizedTest
  @ValueSource(strings = {"acid", "ice"})
  void changesReadOnlyTheMatchingPartitions(String kind) {
    String table = kind + "_changed";
    create(table, kind);
    String update = "update $t set x = 7 where dt in (select day from days where tag = 'eve')";
    String delete = "delete from $t where dt = (select max(dt) from $t) and x = 1";
    String merge =
        "merge into $t f using days d on f.dt = d.day and d.tag = 'work' and f.h = d.h"
            + " when matched then update set x = 100"
            + " when not matched and d.tag = 'none' then insert values (1000, 'c', '2026-01-02', 5)";

    assertReads(observe(update.replace("$t", table)), table, "1");
    assertReads(observe(delete.replace("$t", table)), table, "4");
    Observed merged = observe(merge.replace("$t", table));

    assertThat(merged.outcome().error()).isEmpty();
    assertThat(merged.openedValues(table, "dt")).containsExactly(DAYS.get(3));
    assertThat(observe("select sum(x) from " + table).outcome().text()).isEqualTo("[[1123]]");
  }

  @Test
  void bucketedTablesAndIcebergTransformsArePruned() {
    lab.run(
        "create table bucketed (x int, team string) partitioned by (dt string, h int) clustered by (x) into 2 buckets stored as orc",
        "insert into bucketed select * from copy",
        "create table daily (x int, ts timestamp) partitioned by spec (day(ts)) stored by iceberg",
        "insert into daily select x, cast(concat(dt, ' 10:00:00') as timestamp) from copy");
    String join = "select sum(x) from %s f join days d on %s = d.day where tag = 'eve'";

    Observed bucketed = observe(join.formatted("bucketed", "f.dt"));
    Observed daily = observe(join.formatted("daily", "cast(f.ts as date)"));
    Observed recent = observe("select sum(x) from daily where ts > (select max(day) from days)");

    assertThat(bucketed.outcome().text()).isEqualTo("[[3]]");
    assertReads(bucketed, "bucketed", "1");
    assertThat(daily.outcome().text()).isEqualTo("[[3]]");
    assertThat(daily.openedValues("daily", "ts_day")).containsExactly(DAYS.get(1));
    assertThat(recent.outcome().text()).isEqualTo("[[6]]");
    assertThat(recent.openedValues("daily", "ts_day")).containsExactly(DAYS.get(3), DAYS.get(4));
  }

  @Test
  void distinctValuesOfManyFilesOpenFewFiles() {
    lab.run(
        "create table many (x int) partitioned by (dt string, h int) stored as textfile",
        "insert into many select pos, concat('d', pos div 40), pos from (select posexplode(split(space(79), ' '))) t");

    Observed observed = observe("select distinct dt from many where x <> 0 order by dt");

    assertThat(observed.outcome().text()).isEqualTo("[[d0], [d1]]");
    assertThat(observed.openedValues("many", "h")).hasSizeLessThan(40);
  }

  @Test
  void distinctPartitionValuesNeedFewRows() {
    lab.run(
        "create table long_days (x int) partitioned by (dt string) stored as textfile",
        "insert into long_days select pos, concat('d', pos % 2)"
            + " from (select posexplode(split(space(99999), ' '))) t");
    String query = "select count(distinct dt) from long_days where x > 10";

    assertThat(observe(query).outcome().text()).isEqualTo("[[2]]");
    assertThat(observe("explain analyze " + query).outcome().text())
        .containsPattern("TableScan default.long_days.*actual: rows=\\d+, batches=2,");
  }

  @Test
  void aScanThatIsListedInStepsSeesAllOfACommitOrNothing(@TempDir Path other) throws Exception {
    try (LocalServer server = LocalServer.withSettings(other, Map.of())) {
      TestAccessControl policies = new TestAccessControl();
      LocalServer.Client writer = server.client(TestAccessControl.ADMIN, policies);
      String insert = "insert into t values (1, 'a'), (1, 'b')";
      writer.ask("create table t (x int) partitioned by (dt string)");
      writer.ask(insert);
      AtomicBoolean isFirstRun = new AtomicBoolean(true);
      QueryRunner insertsOnce =
          new QueryRunner() {
            @Override
            public int executorCount(PoolShare pool) {
              return 1;
            }

            @Override
            public RunReport run(
                DistributedPlan plan,
                Map<Integer, List<Split>> splits,
                RunOptions options,
                ResultConsumer consumer,
                ExecutionListener listener,
                CancellationToken cancellation) {
              if (isFirstRun.getAndSet(false)) {
                writer.ask(insert);
              }
              return server.runner().run(plan, splits, options, consumer, listener, cancellation);
            }
          };
      UserIdentity admin =
          new UserIdentity(TestAccessControl.ADMIN, "admin@TEST", Set.of(), "127.0.0.1");

      StatementOutcome outcome =
          server
              .client(admin, server.driver(policies, insertsOnce))
              .ask("select sum(x) from t where dt <= (select max(dt) from t)");

      assertThat(outcome.text()).isEqualTo("[[4]]");
    }
  }

  @Test
  void theOptimizationCanBeSwitchedOff() {
    LocalServer.Client client = userOf("sam", "plain");
    assertThat(client.ask("set nyala.optimizer.disabled.phases = runtime-pruning").error())
        .isEmpty();

    Observed observed = observe(client, "select max(dt) from plain");

    assertReads(observed, "plain", "01234");
    assertThat(observed.listedValues("plain", "dt")).hasSize(DAYS.size());
  }

  @Test
  void randomJoinsGiveTheAnswersOfTheCopy() {
    Random random = new Random(Long.getLong("nyala.pruning.seed", 1));
    for (int i = 0; i < 30 * Integer.getInteger("nyala.pruning.rounds", 1); i++) {
      String facts =
          pick(random, "$t", "$t_twice", "(select dt, h, max(x) x from $t group by dt, h)") + " f";
      String keys =
          pick(
                  random,
                  "days",
                  "(select * from days where tag <> 'eve')",
                  "(select max(dt) dt, min(dt) day, max(h) h from $t where team = 'a')",
                  "(select distinct dt, dt day, h from $t where x = 1 and team = 'b')")
              + " d";
      String comparison = pick(random, " = ", " = ", " <=> ", " < ", " >= ", " <> ");
      String condition =
          pick(random, "f.dt", "to_date(f.dt)", "nullif(f.dt, '2026-01-02')")
              + comparison
              + pick(random, "d.dt", "d.day")
              + pick(
                  random, "", " and f.h = d.h", " and f.h > d.h", " and f.x = d.h", " or d.h = 1");
      String kind = pick(random, "", "left", "right", "full", "left semi");
      boolean startsWithFacts = random.nextBoolean();
      String query =
          "select count(*), sum(%s.h) from %s %s join %s on %s"
              .formatted(
                  startsWithFacts ? "f" : "d",
                  startsWithFacts ? facts : keys,
                  kind,
                  startsWithFacts ? keys : facts,
                  condition);
      var unused = observeRightAnswer(query, KINDS.get(i % KINDS.size()));
    }
  }

  private static String pick(Random random, String... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
