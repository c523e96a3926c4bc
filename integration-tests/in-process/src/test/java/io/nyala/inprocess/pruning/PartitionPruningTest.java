package io.nyala.inprocess.pruning;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.pruning.PruningLab.Observed;
import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.inprocess.secrecy.StatementOutcome;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Conditions select partitions in each kind of table. The server's date is 2026-01-02. */
final class PartitionPruningTest {
  private static final List<String> TABLES = List.of("plain", "acid", "ice");
  private static final List<String> DAYS =
      List.of("2025-12-31", "2026-01-01", "2026-01-02", "2026-02-01", "junk");

  @TempDir private static Path directory;
  private static PruningLab lab;

  @BeforeAll
  static void createTables() throws Exception {
    lab = new PruningLab(directory);
    lab.run("set hive.stats.autogather=false", "set hive.resultset.use.unique.column.names=false");
    String rows =
        DAYS.stream()
            .map(day -> "(1, 'a', '%1$s', 0), (2, 'b', '%1$s', 1)".formatted(day))
            .collect(Collectors.joining(", "));
    lab.run(
        "create table copy (x int, team string, dt string, h int) stored as orc",
        "insert into copy values " + rows);
    TABLES.forEach(kind -> create(kind, kind));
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

  private static void assertSameAsWithoutPartitions(Observed observed, String sql) {
    StatementOutcome expected = lab.observe(sql.replace("$t", "copy")).outcome();
    assertThat(observed.outcome().answerDifference(expected)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '"',
      value = {
        "dt = date_sub(current_date, 1); 1",
        "dt = date_sub('2026-01-03', 1); 2",
        "dt >= DATE '2026-01-02'; 23",
        "dt < current_timestamp; 012",
        "substr(dt, 1, 7) = '2026-02'; 3",
        "regexp_replace(dt, '-', '') = '20260101'; 1",
        "month(dt) = 1; 12",
        "datediff(current_date, dt) between 1 and 7; 01",
        "unix_timestamp(dt, 'yyyy-MM-dd') > unix_timestamp(); 3",
        "concat(dt, '/', h) = '2026-01-01/1'; 1",
        "(dt, x) in (('2026-01-01', 1), ('junk', 2)); 14",
        "(upper(dt) = 'JUNK' and x = 1) or (year(dt) = 2025 and team = 'b'); 04",
        "not (length(dt) > 4 or x = 2); 4",
        "if(dt rlike '-02-', x > 0, false); 3",
        "case when dt like '2026%' then false else x > 0 end; 04",
        "(length(dt) = 4 and x = 1) is true; 4",
        "cast(dt as date) is null; 4",
        "rand() < 2 and lower(dt) = 'junk'; 4",
        "upper(dt) = 'JUNK' or lower(team) = 'a'; 01234",
        "(dt = 'junk' and rand() < 2) or month(dt) = 2; 34",
        "(dt = 'junk' and x in (select h from copy)) or month(dt) = 2; 34",
        "reverse(dt) = 'none'; \"\""
      })
  @Tag("ci")
  void conditionsPrune(String condition, String days) {
    String sql = "select * from $t where " + condition;
    for (String table : TABLES) {
      Observed observed = lab.observe(sql.replace("$t", table));
      assertReads(observed, table, days);
      assertSameAsWithoutPartitions(observed, sql);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select * from (select x, to_date(dt) d from $t) v where d = date_sub(current_date, 1)",
        "select * from (select x, dt from $t union all select x + 1, dt from $t) u where day(dt) = 1 and month(dt) = 1",
        "select b.x from copy a join $t b on a.dt = b.dt where a.dt = date_sub(current_date, 1)",
        "select b.x from copy a left join $t b on a.x = b.x and b.dt = date_sub(current_date, 1)",
        "select b.x from copy a left join $t b on a.x = b.x where rand() < 2 and b.dt = date '2026-01-01'",
        "select b.x from copy a left join $t b on a.x = b.x where regexp_replace(b.dt, '-', '') = '20260101'",
        "select b.x from $t b full join copy a on a.x = b.x where nvl(b.dt, '') = '2026-01-01'",
        "select dt from $t group by dt having dt = '2026-01-01' and sum(x) > 0 or dt = 'none'",
        "select * from (select dt, sum(x) s from $t group by dt) g where dt = date '2026-01-01'",
        "select * from (select dt, sum(x) over (partition by dt) s from $t) w where dt = date '2026-01-01'",
        "select x, e from $t lateral view explode(array(1, 2)) v as e where dt = date '2026-01-01'",
        "select x from copy where x in (select x from $t where dt = date '2026-01-01')"
      })
  void conditionsReachTheScan(String sql) {
    for (String table : TABLES) {
      Observed observed = lab.observe(sql.replace("$t", table));
      assertReads(observed, table, "1");
      assertSameAsWithoutPartitions(observed, sql);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select * from (select * from $t order by dt, x limit 3) l where dt = date '2026-01-01'",
        "select * from (select dt, sum(x) over () s from $t) w where dt = date '2026-01-01'",
        "select * from (select dt, sum(x) s from $t group by dt with rollup) r where upper(dt) is null",
        "select a.x from copy a left join $t b on a.dt = b.dt where rand() < 2 and upper(b.dt) is null",
        "select a.x, b.x from copy a left join $t b on a.dt = b.dt where nvl(b.dt, 'junk') = 'junk'",
        "select a.x, b.x from $t a full join $t b on a.dt = b.dt and a.x < b.x where nvl(a.dt, 'junk') = 'junk'",
        "select a.x, b.x from (select * from copy where dt = 'junk') a right join $t b on a.dt = b.dt",
        "select x from $t b where not exists (select 1 from copy a where a.dt = b.dt and a.dt = 'junk')",
        "select x, dt in (select dt from copy where dt = 'junk') from $t",
        "select b.x from (select dt from copy where dt = 'junk' union all select dt from copy) a join $t b on a.dt = b.dt",
        "select a.x, b.x from $t a left join copy b on a.x = b.x and upper(a.dt) = 'JUNK'"
      })
  void conditionsLeaveRowsThatOtherRowsDependOn(String sql) {
    assertSameAsWithoutPartitions(lab.observe(sql.replace("$t", "plain")), sql);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select b.x from (select * from copy where dt = 'junk' and h = 0) a left join plain b on a.dt = b.dt and a.h = b.h",
        "select b.x from copy a join plain b on a.dt = b.dt and a.h = b.h where concat(a.dt, a.h) = 'junk0'",
        "select b.x from plain b join (select dt, h from copy where dt = 'junk' and h = 0 or dt = 'none' group by dt, h) a on a.dt = b.dt and a.h = b.h"
      })
  void conditionsOnJoinKeysPruneBeforeExecution(String sql) {
    assertThat(lab.observe("explain " + sql).outcome().text()).contains("partitions 1/10");
    assertThat(lab.observe(sql).outcome().text()).isEqualTo("[[1]]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"acid", "ice"})
  void changesReadOnlyTheirPartitions(String kind) {
    String table = "changed_" + kind;
    create(table, kind);
    assertReads(
        lab.observe("update " + table + " set x = 7 where dt = date_sub(current_date, 1)"),
        table,
        "1");
    assertReads(
        lab.observe("delete from " + table + " where month(dt) = 12 and x = 1"), table, "0");
    String merge =
        "merge into %s t using (select 2 as x) s on t.x = s.x and substr(t.dt, 6, 2) = '02'"
            + " when matched then update set team = 'c'"
            + " when not matched then insert values (s.x, 'd', 'new', 0)";
    assertReads(lab.observe(merge.formatted(table)), table, "3");
    assertThat(lab.observe("select count(*), sum(x), max(team) from " + table).outcome().text())
        .isEqualTo("[[9, 25, c]]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"plain", "acid", "ice"})
  void rowFiltersPruneAndLetTheUserPrune(String table) {
    String path = "default." + table;
    lab.policies
        .allow("team", "default/" + table)
        .rowFilter("team", path, "team = 'a'")
        .allow("recent", "default/" + table)
        .rowFilter("recent", path, "dt >= date_sub(current_date, 1)")
        .allow("mapped", "default/" + table)
        .rowFilter("mapped", path, "year(dt) = 2026 and x in (select h from default.copy)")
        .changed();
    String yesterday = "select x from " + table + " where dt = date_sub(current_date, 1)";
    Observed observed = lab.observe(lab.client("team"), yesterday);
    assertReads(observed, table, "1");
    assertThat(observed.outcome().text()).isEqualTo("[[1]]");
    assertThat(observed.outcome().log()).noneMatch(line -> line.contains("partitions"));
    assertReads(lab.observe(lab.client("recent"), "select x from " + table), table, "123");
    assertReads(
        lab.observe(lab.client("mapped"), "select x from " + table + " where day(dt) <> 2"),
        table,
        "13");
  }

  @Test
  void conditionsEnterAViewWithARowFilter() {
    lab.run("create view guarded as select x, team, to_date(dt) as d from plain");
    lab.policies
        .allow("viewer", "default/guarded")
        .rowFilter("viewer", "default.guarded", "team = 'a'")
        .changed();
    Observed observed =
        lab.observe(
            lab.client("viewer"), "select x from guarded where d = date_sub(current_date, 1)");
    assertReads(observed, "plain", "1");
    assertThat(observed.outcome().text()).isEqualTo("[[1]]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"plain", "acid", "ice"})
  void conditionsSeeTheMaskedValue(String table) {
    lab.policies
        .allow("masked", "default/" + table)
        .mask("masked", "default." + table, "dt", "substr(dt, 1, 7)")
        .changed();
    LocalServer.Client masked = lab.client("masked");
    Observed month = lab.observe(masked, "select sum(x) from " + table + " where dt = '2026-01'");
    assertReads(month, table, "12");
    assertThat(month.outcome().text()).isEqualTo("[[6]]");
    assertReads(
        lab.observe(masked, "select x from " + table + " where dt = '2026-01-01'"), table, "");
  }

  @ParameterizedTest
  @ValueSource(strings = {"plain", "acid", "ice"})
  void errorsComeOnlyFromVisibleRows(String table) {
    String path = "default." + table;
    lab.policies
        .allow("careful", "default/" + table)
        .rowFilter("careful", path, "dt <> 'junk' or x > 5")
        .changed();
    String sql = "select sum(x) from " + table + " where assert_true(dt <> 'junk') is null";
    assertThat(lab.observe(lab.client("careful"), sql).outcome().text()).isEqualTo("[[12]]");
    assertThat(lab.observe(sql).outcome().error()).contains("ASSERT_TRUE");
  }

  @Test
  void plansOfProtectedScansDoNotTellWhetherAPartitionMatches() {
    lab.run("create view sealed as select * from plain");
    lab.policies
        .allow("filtered", "default/plain")
        .rowFilter("filtered", "default.plain", "x > 5")
        .allow("joined", "default/plain")
        .rowFilter("joined", "default.plain", "team in (select team from default.copy)")
        .allow("behind_view", "default/sealed")
        .allow("behind_view", "default/plain")
        .rowFilter("behind_view", "default.sealed", "x > 5")
        .allow("half_masked", "default/plain")
        .mask("half_masked", "default.plain", "dt", "if(x > 5, dt, null)")
        .changed();
    for (String user : List.of("filtered", "joined", "behind_view", "half_masked")) {
      for (String condition : List.of("dt = '%s'", "lower(dt) = '%s'")) {
        String sql =
            "explain select team, count(*) from %s where %s group by team"
                .formatted(user.equals("behind_view") ? "sealed" : "plain", condition);
        StatementOutcome stored = lab.client(user).ask(sql.formatted("junk"));
        assertThat(stored.error()).isEmpty();
        assertThat(stored.text().replace("junk", "none"))
            .as(user)
            .isEqualTo(lab.client(user).ask(sql.formatted("none")).text());
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '"',
      value = {
        "by_hour; timestamp; hour; to_date(t) = date_sub(current_date, 1); 2",
        "by_day; timestamp; day; dayofweek(t) = 5; 1",
        "by_date; date; day; date_format(t, 'yyyyMM') = '202512'; 1",
        "by_month; timestamp; month; month(t) = 1 and day(t) = 2; 1",
        "by_year; date; year; year(t) < 2026; 1"
      })
  void timeTransformsOfIcebergPrune(
      String table, String type, String unit, String condition, int partitions) {
    String times =
        "('2025-12-31 23:59:59'), ('2026-01-01 00:00:00'), ('2026-01-01 23:00:00'), ('2026-01-02 01:00:00'), ('2026-02-28 12:00:00'), (null)";
    lab.run(
        "create table %s (t %s) partitioned by spec (%s(t)) stored by iceberg"
            .formatted(table, type, unit),
        "create table %s_copy (t %s)".formatted(table, type),
        "insert into %s_copy values %s".formatted(table, times),
        "insert into %1$s select * from %1$s_copy".formatted(table));
    String sql = "select * from %s where " + condition;
    Observed observed = lab.observe(sql.formatted(table));
    assertThat(observed.openedValues(table, "t_" + unit)).hasSize(partitions);
    assertThat(observed.outcome().rows()).isNotEmpty();
    assertThat(
            observed
                .outcome()
                .answerDifference(lab.observe(sql.formatted(table + "_copy")).outcome()))
        .isEmpty();
  }

  @Test
  void eachSpecOfAnIcebergTablePrunesItsOwnFiles() {
    lab.run(
        "create table evolved (x int, dt string, k int) partitioned by spec (dt) stored by iceberg",
        "insert into evolved values (1, 'a', 1), (2, 'b', 1), (4, 'a', 2)",
        "alter table evolved set partition spec (k)",
        "alter table evolved change column k k bigint",
        "insert into evolved values (8, 'a', 1), (16, 'b', 1), (32, 'a', 2)");
    Observed observed =
        lab.observe("select sum(x) from evolved where upper(dt) = 'A' and abs(k) = 1");
    assertThat(observed.outcome().text()).isEqualTo("[[9]]");
    assertThat(observed.openedValues("evolved", "dt")).containsExactly("a");
    assertThat(observed.openedValues("evolved", "k")).containsExactly("1");
  }

  @Test
  void datesOfInstantsAreThoseOfTheSessionZone() {
    lab.run(
        "create table instants (t timestamp with local time zone) partitioned by spec (day(t)) stored by iceberg",
        "insert into instants values ('2026-01-01 23:00:00 UTC'), ('2026-01-09 23:00:00 UTC')");
    LocalServer.Client client = lab.client("admin");
    String sql = "select count(*) from instants where cast(t as date) = date '2026-01-02'";
    assertThat(client.ask(sql).text()).isEqualTo("[[0]]");
    assertThat(client.ask("set time zone 'Asia/Tokyo'").error()).isEmpty();
    Observed observed = lab.observe(client, sql);
    assertThat(observed.outcome().text()).isEqualTo("[[1]]");
    assertThat(observed.openedValues("instants", "t_day")).containsExactly("2026-01-01");
  }

  @Test
  void reusedPlansOfIcebergTablesPruneByTheirOwnConstants() {
    for (int day = 0; day < DAYS.size(); day++) {
      String sql = "select x from ice where dt = '" + DAYS.get(day) + "' and hex(h) = '1'";
      Observed observed = lab.observe(sql);
      assertReads(observed, "ice", Integer.toString(day));
      assertThat(observed.outcome().text()).isEqualTo("[[2]]");
    }
  }
}
