package io.nyala.inprocess.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.planner.testing.TestAccessControl;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Conditions on the partition of NULL keys. In the statements, # stands for its name. */
final class NullPartitionsTest {
  private static final String NAME = "'__HIVE_DEFAULT_PARTITION__'";

  @TempDir private static Path directory;
  private static LocalServer server;
  private static AdminSession admin;
  private static int tables;

  @BeforeAll
  static void start() throws Exception {
    server = LocalServer.withLocks(directory);
    admin = new AdminSession(server);
    admin.run(
        "create table t (id int) partitioned by (p string) stored as orc",
        "insert into t values (1, 'a'), (2, null)",
        "create view v as select id, p as q from t");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static String create(String kind, String type, String value) {
    String name = "t" + ++tables;
    admin.run(
        "create %s %s (id int, n int) partitioned by (p %s) stored as orc"
            .formatted(kind, name, type),
        "insert into %s values (1, 0, cast('%s' as %s)), (2, 0, null)"
            .formatted(name, value, type));
    return name;
  }

  /** Hive 4.0.1 gives these answers. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          select p from t where id = 2                                        | [[__HIVE_DEFAULT_PARTITION__]]
          select count(p) from t                                              | [[2]]
          select id from t where p is not null                                | [[1]]
          select id from t where p = #                                        | [[2]]
          select id from t where p <> #                                       | [[1]]
          select id from t where p <> 'a'                                     | [[2]]
          select p from t group by p having p is not null                     | [[a]]
          select count(*) from t group by rollup(p) having p is not null      | [[1], [1]]
          select a.id from t a, t b where a.p = b.p                           | [[1]]
          select a.id, b.id from t a left join t b on a.p = b.p order by 1    | [[1, 1], [2, null]]
          select a.id from t a left join t b on a.id = b.id where b.p is null | []
          select a.id from t a left join t b on a.id = b.id where b.p is not null | [[1]]
          select id from t where p in (select p from t x where id > 0)        | [[1]]
          select id from t where p not in (select p from t x where id = 2) order by 1 | [[1], [2]]
          select id from t a where exists (select 1 from t b where a.p = b.p) | [[1]]
          select id from t a where not exists (select 1 from t b where a.p = b.p) | [[2]]
          show partitions t where p is null                                   | [[p=__HIVE_DEFAULT_PARTITION__]]
          show partitions t where p is not null                               | [[p=a]]
          show partitions t order by p limit 1                                | [[p=a]]
          """)
  void textKeysGiveTheAnswersOfHive(String query, String rows) {
    assertWithAndWithoutPruning(query, rows);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          select id from t where p is null                                    | [[2]]
          select id from t where not (p is null)                              | [[1]]
          select id from t where p is not null or id = 7                      | [[1]]
          select p is null, isnotnull(p) from t where id = 2                  | [[true, false]]
          select id from v where q is null                                    | [[2]]
          select id from (select id, p from t union all select 3, 'b') u where p is not null order by 1 | [[1], [3]]
          with c as (select distinct p from t) select p from c where p is not null | [[a]]
          select id from t lateral view explode(array(1)) e as x where p is null | [[2]]
          select id from t a where exists (select 1 from v where v.id = a.id and a.p is null) | [[2]]
          select id from t where p = any (select p from t)                    | [[1]]
          select a.id from t a join t b using (p)                             | [[1]]
          select count(*) from t a full join t b on a.p = b.p                 | [[3]]
          select rank('b') within group (order by p desc) from t              | [[1]]
          """)
  void nullTestsDoNotDependOnTheirPlace(String query, String rows) {
    assertWithAndWithoutPruning(query, rows);
  }

  @Test
  void keysOfGroupingSetsMayTestForNull() {
    assertWithAndWithoutPruning(
        "select p is null, count(*) from t group by rollup(p is null) order by 1 nulls last",
        "[[false, 2], [null, 2]]");
    assertWithAndWithoutPruning(
        "select if(p is not null, 1, 0), count(*) from t"
            + " group by cube(if(p is not null, 1, 0), p) having grouping__id = 3",
        "[[null, 2]]");
  }

  private static void assertWithAndWithoutPruning(String query, String rows) {
    for (String disabled : List.of("all", "")) {
      admin.run("set nyala.optimizer.disabled.phases=" + disabled);
      assertThat(admin.rows(query.replace("#", NAME))).as(disabled).isEqualTo(rows);
    }
  }

  @Test
  void policiesSeeTheSameConditions() {
    TestAccessControl policies =
        new TestAccessControl()
            .allow("ann", "default/t")
            .rowFilter("ann", "default.t", "p is not null")
            .allow("bob", "default/t")
            .mask("bob", "default.t", "p", "'x'");
    assertThat(server.client("ann", policies).ask("select id from t").text()).isEqualTo("[[1]]");
    assertThat(server.client("bob", policies).ask("select id from t where p is null").text())
        .isEqualTo("[]");
  }

  @ParameterizedTest
  @CsvSource({
    "string, a",
    "varchar(30), a",
    "char(30), a",
    "varchar(5), a",
    "int, 1",
    "date, 2026-01-02",
    "boolean, true"
  })
  @Tag("ci")
  void changesOfRowsTellNullFromValues(String type, String value) {
    String name = create("transactional table", type, value);
    admin.run(
        "analyze table " + name + " compute statistics for columns",
        "update " + name + " set n = n + 1 where p is null",
        "merge into "
            + name
            + " using (select 1 x) s on p is not null when matched then update set n = n + 10");
    assertThat(admin.rows("select n from " + name + " order by id")).isEqualTo("[[10], [1]]");
    admin.run("delete from " + name + " where p is not null");
    assertThat(admin.rows("select id from " + name)).isEqualTo("[[2]]");
    assertThat(admin.rows("select count(*) from " + name + " where p is null")).isEqualTo("[[1]]");
  }

  @ParameterizedTest
  @CsvSource({"string, a", "varchar(30), a", "int, 1", "date, 2026-01-02"})
  void conversionToIcebergMakesOneNullPartition(String type, String value) {
    String name = create("table", type, value);
    admin.run(
        "alter table " + name + " convert to iceberg",
        "insert into " + name + " values (3, 0, null)");
    assertThat(admin.rows("select id from " + name + " where p is null order by 1"))
        .isEqualTo("[[2], [3]]");
    assertThat(admin.rows("select count(*) from default." + name + ".partitions"))
        .isEqualTo("[[2]]");
    admin.run("alter table " + name + " drop partition (p <> " + NAME + ")");
    assertThat(admin.rows("select count(*), count(p) from " + name)).isEqualTo("[[2, 0]]");
    admin.run("alter table " + name + " drop partition (p = " + NAME + ")");
    assertThat(admin.rows("select id from " + name)).isEqualTo("[]");
  }

  /** Hive 4.0.1 keeps these rows. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          string | p = #    | [[1]]
          string | p <> #   | [[2]]
          string | p <> '1' | [[1]]
          string | p <> '0', p <> # | [[2]]
          int    | p = #    | [[1]]
          int    | p <> #   | [[2]]
          int    | p <> 1   | [[1], [2]]
          int    | p < 5    | [[2]]
          """)
  void dropPartitionSelectsAsHiveDoes(String type, String condition, String remaining) {
    String name = create("table", type, "1");
    assertThat(admin.rows("show partitions " + name + " where p = " + NAME)).contains("DEFAULT");
    assertThat(admin.rows("show partitions " + name + " where p <> " + NAME)).isEqualTo("[[p=1]]");
    assertThat(admin.error("alter table " + name + " drop partition (p > " + NAME + ")"))
        .contains("only '=' and '!='");
    assertThat(admin.error("alter table " + name + " drop partition (p <> null)"))
        .contains("with NULL");
    admin.run("alter table " + name + " drop partition (" + condition.replace("#", NAME) + ")");
    assertThat(admin.rows("select id from " + name + " order by id")).isEqualTo(remaining);
  }

  @Test
  void partitionedMaterializedViewsDoNotChangeAnswers() {
    admin.run(
        "create transactional table source (id int, k string) stored as orc",
        "insert into source values (1, 'a'), (2, null), (3, '')",
        "create materialized view by_key partitioned on (k) as select sum(id) s, k from source group by k");
    assertThat(admin.rows("select sum(id), k from source group by k order by 1"))
        .isEqualTo("[[1, a], [2, null], [3, ]]");
  }
}
