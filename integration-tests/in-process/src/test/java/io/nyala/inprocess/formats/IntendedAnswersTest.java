package io.nyala.inprocess.formats;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.secrecy.StatementOutcome;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Statements that are easily misread get the answer that their writer means, or an error. */
final class IntendedAnswersTest extends FormatFixture {
  private void createLongIds() {
    run(
        "create table users stored as orc as select explode(array(2012037927747854336L,"
            + " 2012037927747854337L, 2012037927747854338L)) as id",
        "create table events stored as orc as select explode(array('2012037927747854337', 'x',"
            + " '2012037927747854337.5')) as id");
  }

  @Test
  void longIdsMatchOnlyTheirOwnText() {
    createLongIds();
    for (String rest :
        List.of(
            "join events e on u.id = e.id",
            "join events e using (id)",
            "join events e on u.id <=> e.id",
            "join events e on cast(u.id as decimal(38,2)) = cast(e.id as varchar(30))",
            "where id in (select id from events)",
            "where not (id not in (select id from events))",
            "where exists (select 1 from events e where e.id = u.id)",
            "where id + 0 in ('2012037927747854337.0', '7.5')",
            "where cast(id as string) in (2012037927747854337, 7)",
            "where id between '2012037927747854336.5' and '2012037927747854337.5'",
            "where id > '2012037927747854336.1' and id < any (select id from events)",
            "where case cast(id as string) when id - id % 4 + 1 then true end")) {
      assertThat(run("select u.id from users u " + rest))
          .as(rest)
          .isEqualTo("[[2012037927747854337]]");
    }
    assertThat(run("select id from events where id not in (select id from users) order by id"))
        .isEqualTo("[[2012037927747854337.5], [x]]");
    assertThat(run("select 1 = '1.0000000000000000001', 1L = '1e0', 1L = 'x', 1L < 'NaN'"))
        .isEqualTo("[[false, true, null, true]]");
  }

  @Test
  void longIdsPruneAndChangeOnlyTheirOwnRows() {
    createLongIds();
    run(
        "create table parts (n int) partitioned by (id string)",
        "insert into parts select 1, cast(id as string) from users",
        "create table by_number (n int) partitioned by (id bigint)",
        "insert into by_number select 1, id from users",
        "create table target (id bigint, n int) stored by iceberg",
        "insert into target select id, 0 from users",
        "merge into target t using events e on t.id = e.id when matched then update set n = 1");
    for (String query :
        List.of(
            "select id from target where n = 1",
            "select id from parts where id = 2012037927747854337",
            "select b.id from by_number b join events e on b.id = e.id")) {
      assertThat(run(query)).as(query).isEqualTo("[[2012037927747854337]]");
    }
    assertThat(run("explain select n from parts where id = 2012037927747854337"))
        .contains("partitions 1/3");
    assertThat(run("explain select 1 from users u join events e on u.id = e.id"))
        .contains("Join inner on $key0 = $key0");
  }

  @Test
  void timeWithoutSecondsKeepsHourAndMinute() {
    for (String text :
        List.of(
            "2026-01-05 13:05",
            "2026-1-5 13:5",
            "2026-01-05T13:05Z",
            "2026-01-05 13:05 +02:00",
            "2026-01-05 1:05 PM",
            "2026-01-05 13:05 America/Lima")) {
      assertThat(
              run("select string(timestamp('%1$s')), hour('%1$s'), minute('%1$s')".formatted(text)))
          .as(text)
          .isEqualTo("[[2026-01-05 13:05:00, 13, 5]]");
    }
    String query =
        "select t >= '2026-01-05 10:00', cast(t as timestamp with local time zone) < '2026-01-05 10:00'"
            + " from (select timestamp '2026-01-05 09:00:00' t) x";
    assertThat(run(query)).isEqualTo("[[false, true]]");
    assertThat(run("set nyala.sql.dialect=impala", query)).isEqualTo("[[false, true]]");
  }

  @Test
  void lookUpFailsOnlyForRowWithTwoMatches() {
    run(
        "create table orders as select stack(3, 1, 10, 2, 20, 3, 30) as (id, store)",
        "create table stores as select stack(4, 10, 'north', 20, 'south', 9, 'old', 9, null) as (id, name)");
    String lookUp = "(select %s from stores s where s.id = o.store)";
    String name = lookUp.formatted("name");
    for (String phases : List.of("none", "subquery-to-join", "all")) {
      run("set nyala.optimizer.disabled.phases=" + phases);
      for (String value :
          List.of(
              name,
              lookUp.formatted("map(1, name)") + "[1]",
              lookUp.formatted("array(name)") + "[0]",
              lookUp.formatted("substr(name, o.id - o.id)"),
              "nvl(%s, %s)".formatted(lookUp.formatted("null"), name),
              "(select name from stores s where s.id between o.store and o.store + 5)")) {
        assertThat(run("select " + value + " from orders o order by id"))
            .as("%s without %s", value, phases)
            .isEqualTo("[[north], [south], [null]]");
      }
      assertThat(run("select id from orders o where " + name + " = 'south'")).isEqualTo("[[2]]");
      assertThat(admin.ask("select " + name + " from (select 9 store) o").error())
          .contains("more than one row");
    }
  }

  @Test
  void equalRandomSubqueriesAreIndependent() {
    run("create table t stored as orc as select posexplode(split(space(999), ' ')) as (id, blank)");
    for (String subquery :
        List.of(
            "(select uuid() from t order by rand() limit 1)",
            "(select max(uuid()) from t)",
            "(select uuid() from t where t.id = o.id)")) {
      assertThat(run("select %1$s = %1$s from t o where id = 1".formatted(subquery)))
          .as(subquery)
          .isEqualTo("[[false]]");
    }
  }

  private void assertWarns(String sql, String rows, String warning) {
    StatementOutcome outcome = admin.ask(sql);
    assertThat(outcome.error()).as(sql).isEmpty();
    assertThat(outcome.text()).as(sql).isEqualTo(rows);
    assertThat(outcome.log()).as(sql).anyMatch(line -> line.contains(warning));
  }

  @Test
  void spellingsOfOtherEnginesKeepHivesMeaningAndWarn() {
    run("create table t as select 'paid' status");
    assertWarns("select 1 from t where \"Status\" = 'paid'", "[]", "Write `Status` for the column");
    assertWarns("select 'O''Neil'", "[[ONeil]]", "write 'O\\'Neil'");
    assertWarns("select count(*) from t asof left join t u on true", "[[1]]", "QUALIFY");
    assertWarns(
        "select date_format('2026-01-05', '%Y-%m-%d')", "[[%2026-%0-%5]]", "write 'yyyy-MM-dd'");
    assertThat(admin.ask("select \"paid\", 'a' 'b', '' from t `asof` join t u on true").log())
        .noneMatch(line -> line.matches("(?s).*(is a string|Two quotes|ASOF).*"));
    assertWarns("insert into t values ('it''s')", "[]", "Two quotes");
  }

  @Test
  void fieldsInAnotherOrderAreNotSwapped() {
    String swapped = "select array(named_struct('y', 1, 'x', 2))";
    run(
        "create table t (a array<struct<x:bigint,y:bigint>>) stored as orc",
        "insert into t select array(struct(1, 2))");
    assertThat(admin.ask("insert into t " + swapped).error()).contains("different orders");
    assertThat(admin.ask("select a from t union all " + swapped).error())
        .contains("different orders");
  }
}
