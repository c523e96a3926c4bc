package io.nyala.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.it.ClientProtocol;
import io.nyala.it.TestSandbox;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A user for whom rows are filtered and values masked gets, from whatever he asks, what he would
 * get from a table in which the hidden is not there; and what would tell more is refused.
 */
@ExtendWith(TestSandbox.class)
class PolicyEquivalenceTest {
  private static final String DENIED = "HiveAccessControlException Permission denied";

  private static Connection alice;

  /**
   * Alice's connection over each protocol. Refusals and revocations are tested over all of them.
   */
  private static final Map<ClientProtocol, Connection> CONNECTIONS =
      new EnumMap<>(ClientProtocol.class);

  @BeforeAll
  static void connect() throws Exception {
    PolicyLab.create();
    for (ClientProtocol protocol : ClientProtocol.values()) {
      CONNECTIONS.put(protocol, protocol.connect("alice"));
    }
    alice = CONNECTIONS.get(ClientProtocol.THRIFT);
  }

  @AfterAll
  static void disconnect() throws Exception {
    for (Connection connection : CONNECTIONS.values()) {
      connection.close();
    }
    PolicyLab.drop();
  }

  /** {@code {t}} stands for the protected table, the view with a policy of its own, the copy. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "select * from {t}",
        "select count(*), count(salary), min(salary), max(salary), sum(salary) from {t}",
        "select max(id), min(name), count(distinct dept) from {t}",
        "select id from {t} where salary > 0 or salary is null",
        "select id from {t} where salary = 300",
        "select id from {t} where phone like '%555%'",
        "select phone, count(*) from {t} group by phone",
        "select substr(phone, 1, 3) p, count(*) from {t} group by substr(phone, 1, 3) having count(*) > 1",
        "select id from {t} order by salary desc, id",
        "select id, phone from {t} order by 2, 1",
        "select a.id, b.id from {t} a join {t} b on a.phone = b.phone",
        "select a.id, b.id from {t} a join {t} b on a.salary = b.salary",
        "select a.id, b.id from {t} a left join {t} b on a.id = b.salary",
        "select a.id from lab.people_seen a left join {t} b on a.id = b.id where b.id is null",
        "select b.id from lab.people_seen a right join {t} b on a.id = b.id",
        "select coalesce(a.id, -1), coalesce(b.id, -1) from lab.people_seen a full join {t} b on a.id = b.id + 1",
        "select id from lab.people_seen where id in (select id from {t} where dept <> 'a')",
        "select id from lab.people_seen where id not in (select id from {t})",
        "select id from lab.people_seen s where exists (select 1 from {t} p where p.salary > s.id)",
        "select id from lab.people_seen s where not exists (select 1 from {t} p where p.id = s.id)",
        "select (select max(salary) from {t}), (select count(*) from {t} where dept = 'b')",
        "select id, (select count(*) from {t} p where p.id <= s.id) from lab.people_seen s",
        "with c as (select * from {t}) select x.id, y.phone from c x join c y on x.id = y.id",
        "select id from {t} union select salary from {t}",
        "select id from {t} union all select id from {t} where dept = 'b'",
        "select id from {t} intersect select id from lab.people_seen",
        "select id from {t} except select id from lab.people_seen",
        "select case when dept = 'b' then name else 'none' end from {t}",
        "select if(salary = 300, name, 'no') from {t}",
        "select id from {t} where case when dept = 'b' then 1/0 = 1 else true end",
        "select id from {t} where 1/(id-3) > -100",
        "select id, 1/(id-3) from {t}",
        "select id from {t} where cast(name as int) is null",
        "select id from {t} where regexp_replace('x', if(name = 'cy', '[', 'x'), 'y') = 'y'",
        "select id from {t} where name rlike if(dept is null, '(', name)",
        "select id from {t} where name rlike if(dept = 'b', '(', name)",
        "select id from {t} where phone rlike if(phone like '555%', '(', 'xxx')",
        "select id from {t} where id > (select count(*) from {t} where salary = 300)",
        "select id from {t} where id = (select p.id from {t} p where p.id = 3 or p.id = 1)",
        "select id from {t} where length(repeat(name, if(dept = 'b', 2000000000, 1))) > 0",
        "select id from {t} where hash(salary) = hash(300)",
        "select mask_hash(phone), sha2(phone, 256), md5(cast(salary as string)) from {t}",
        "select distinct salary is null, dept from {t}",
        "select dept, count(*) c from {t} group by dept order by c desc",
        "select count(*) from {t} where dept <> 'a' or dept is null",
        "select id from {t} limit 0",
        "select count(*) from (select id from {t} limit 100) q",
        "select q.id from (select id, salary from {t} where salary is not null) q",
        "select q.s from (select salary s, dept d from {t}) q where q.d = 'b'",
        "select salary + id, concat(phone, name) from {t}",
        "select `SALARY`, `Phone` from {t} where `Dept` = 'a'",
        "select v.* from (select * from {t}) v where v.phone = '555-0001'",
        "select no_such_column from {t}",
        "select id from {t} where id in (3, 5, 6)",
        "select id from {t} where id between 3 and 3 and name = 'cy'",
        "select stddev(salary), avg(id) from {t}",
        "select id from {t} where (dept, salary) is null"
      })
  void answersAsIfTheHiddenWereNotThere(String template) {
    String expected = PolicyLab.outcome(alice, template.replace("{t}", "lab.people_seen"));
    for (String table : new String[] {"lab.people", "lab.v_people"}) {
      String actual = PolicyLab.outcome(alice, template.replace("{t}", table));
      assertThat(withoutNames(actual))
          .as("%s from %s", template, table)
          .isEqualTo(withoutNames(expected));
    }
  }

  /** Names of tables, positions and query ids differ by nature. */
  private static String withoutNames(String outcome) {
    return outcome
        .replaceAll("lab[./](v_people|people_seen|people)", "T")
        .replaceAll("\\b(v_people|people_seen|people)\\b", "T")
        .replaceAll("Line \\d+:\\d+", "Line")
        .replaceAll("nyala_[0-9]+_[0-9a-f-]+", "Q");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select * from lab.secrets",
        "select * from `LAB`.`Secrets`",
        "select * from lab.`secrets`",
        "select word from lab.secrets limit 0",
        "explain select * from lab.secrets",
        "explain dependency select * from lab.secrets",
        "explain logical select * from lab.secrets",
        "explain formatted select * from lab.secrets",
        "explain authorization select * from lab.secrets",
        "explain analyze select * from lab.secrets",
        "select 1 from lab.people where exists (select 1 from lab.secrets)",
        "select (select max(word) from lab.secrets)",
        "select id from lab.people union all select id from lab.secrets",
        "create view mine.v as select * from lab.secrets",
        "create table mine.c as select * from lab.secrets",
        "create table mine.c as select * from lab.people_seen union all select id, word, word, id, word from lab.secrets",
        "insert into lab.secrets values (2, 'x')",
        "insert overwrite table lab.secrets select id, name from lab.people_seen",
        "insert into lab.people values (9,'x','a',1,'x')",
        "insert overwrite table lab.people select * from lab.people_seen",
        "create view mine.w as select * from lab.people",
        "create view mine.w as select id from lab.v_people",
        "create view mine.w as select p.id from lab.people_seen s join lab.people p on s.id = p.id",
        "analyze table lab.people compute statistics",
        "analyze table lab.secrets compute statistics for columns",
        "describe lab.secrets",
        "describe formatted lab.secrets",
        "describe lab.secrets word",
        "describe formatted lab.secrets word",
        "describe formatted lab.parts partition (day='tue') id",
        "show create table lab.secrets",
        "show tblproperties lab.secrets",
        "show columns in lab.secrets",
        "show partitions lab.secrets",
        "show partitions lab.parts",
        "show partitions lab.parts partition (day='tue')",
        "describe formatted lab.parts partition (day='tue')",
        "describe lab.parts partition (day='no')",
        "alter table lab.parts add partition (day='wed')",
        "alter table lab.parts drop if exists partition (day='tue')",
        "drop table lab.secrets",
        "drop table lab.nothing_there",
        "drop view lab.v_people",
        "drop database lab cascade",
        "create external table mine.x (a string) location '/warehouse/lab.db/secrets'",
        "create external table mine.x (a string) location 'hdfs://sandbox/warehouse/lab.db/../lab.db/secrets'",
        "create external table mine.x (a string) location 'hdfs://sandbox/etc'",
        "create database mine2 location '/tmp/x'",
        "load data inpath '/tmp/x' into table mine.own",
        "insert overwrite directory '/tmp/x' select * from lab.people",
        "refresh table lab.secrets"
      })
  void refuses(String sql) {
    CONNECTIONS.forEach(
        (protocol, connection) ->
            assertThat(PolicyLab.outcome(connection, sql))
                .as("%s over %s", sql, protocol)
                .contains("HiveAccessControlException Permission denied: user [alice]")
                .doesNotContain("xyzzy"));
  }

  @Test
  void refusesALocationOnAnUnknownNameNode() {
    String sql = "create external table mine.x (a string) location 'hdfs://other/warehouse/lab.db'";
    assertThat(PolicyLab.outcome(alice, sql))
        .contains("the file system hdfs://other is not permitted");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "export table lab.people to '/tmp/x'",
        "import from '/tmp/x'",
        "insert overwrite local directory '/tmp/x' select * from lab.people",
        "dfs -ls /",
        "add jar /tmp/x.jar",
        "add file /etc/passwd",
        "!ls",
        "compile `import x`",
        "create function mine.f as 'java.lang.System'",
        "create temporary function f as 'java.lang.System'",
        "select java_method('java.lang.System', 'exit', 1)",
        "select reflect('java.lang.System', 'getenv', 'HOME')",
        "select reflect2(id, 'getClass') from lab.people",
        "select in_file('root', '/etc/passwd')",
        "select transform(name) using '/bin/cat' as x from lab.people",
        "select input__file__name from lab.people",
        "select block__offset__inside__file from lab.people",
        "grant select on table lab.secrets to user alice",
        "create role r",
        "set role admin",
        "show grant user admin on all",
        "set hive.security.authorization.enabled=false",
        "set hive.server2.proxy.user=admin",
        "set hive.metastore.uris=thrift://elsewhere:1",
        "set dfs.block.access.token.enable=false",
        "set hadoop.security.authentication=simple",
        "set nyala.security.decision.key.file=/tmp/x",
        "set nyala.no.such.key=1",
        "kill query 'x'",
        "truncate table lab.people",
        "alter table lab.people rename to mine.people",
        "alter table mine.own set location '/warehouse/lab.db/secrets'",
        "alter table mine.own exchange partition (day='mon') with table lab.parts",
        "alter view lab.v_people as select 1",
        "describe function extended reflect; select 1"
      })
  void isRefusedOrDoesNothing(String sql) {
    CONNECTIONS.forEach(
        (protocol, connection) ->
            assertThat(PolicyLab.outcome(connection, sql))
                .as("%s over %s", sql, protocol)
                .doesNotStartWith("[")
                .isNotEqualTo("done")
                .doesNotContain("internal error")
                .doesNotContain("java."));
  }

  /** Of a table: a sample of a view is refused. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "select count(*) from {t} tablesample (1000 rows) s",
        "select id from {t} tablesample (bucket 1 out of 2 on id) s",
        "select id from {t} tablesample (bucket 1 out of 2 on salary) s"
      })
  void samplesWhatMayBeSeen(String template) {
    assertThat(PolicyLab.outcome(alice, template.replace("{t}", "lab.people")))
        .startsWith("[")
        .isEqualTo(PolicyLab.outcome(alice, template.replace("{t}", "lab.people_seen")));
  }

  @Test
  void listsOnlyWhatMayBeSeen() throws SQLException {
    assertThat(PolicyLab.outcome(alice, "show tables in lab"))
        .doesNotContain("secrets")
        .contains("people");
    assertThat(PolicyLab.outcome(alice, "show partitions lab.masked_parts")).isEqualTo("[day=mon]");
    assertThat(PolicyLab.outcome(alice, "describe formatted lab.people"))
        .doesNotContain("numRows")
        .doesNotContain("totalSize");
    assertThat(PolicyLab.outcome(alice, "describe formatted lab.people salary"))
        .contains("distinct_count")
        .doesNotContain("COLUMN_STATS")
        .doesNotContainPattern("[0-9]");
    assertThat(PolicyLab.outcome(alice, "show create table lab.people")).doesNotContain("numRows");
    try (var tables = alice.getMetaData().getTables(null, "lab", "%", null)) {
      while (tables.next()) {
        assertThat(tables.getString("TABLE_NAME")).isNotEqualTo("secrets");
      }
    }
    try (var columns = alice.getMetaData().getColumns(null, "l%", "sec%", "%")) {
      assertThat(columns.next()).isFalse();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "explain",
        "explain logical",
        "explain extended",
        "explain dependency",
        "explain formatted",
        "explain authorization",
        "explain analyze"
      })
  void explainTellsNothingOfThePolicy(String explain) {
    for (String table : new String[] {"lab.people", "lab.v_people"}) {
      assertThat(PolicyLab.outcome(alice, explain + " select name from " + table + " where id > 1"))
          .doesNotContain("dept")
          .doesNotContain("'a'")
          .doesNotContain("rows=6")
          .doesNotContain("mask_show");
    }
    assertThat(PolicyLab.outcome(alice, explain + " select name from lab.v_people"))
        .doesNotContain("lab.people")
        .doesNotContain("lab@people");
  }

  @Test
  void copiesHoldWhatIsSeenOnly() throws SQLException {
    assertThat(PolicyLab.outcome(alice, "create table mine.copied as select * from lab.people"))
        .isEqualTo("done");
    assertThat(PolicyLab.outcome(alice, "select * from mine.copied"))
        .isEqualTo(PolicyLab.outcome(alice, "select * from lab.people_seen"));
    assertThat(PolicyLab.outcome("admin", "select * from mine.copied"))
        .isEqualTo(PolicyLab.outcome(alice, "select * from lab.people_seen"));
    assertThat(PolicyLab.outcome(alice, "create table mine.own (a int) partitioned by (p string)"))
        .isEqualTo("done");
    assertThat(
            PolicyLab.outcome(
                alice, "insert into mine.own partition (p) select id, phone from lab.v_people"))
        .isEqualTo("done");
    assertThat(PolicyLab.outcome("admin", "show partitions mine.own"))
        .contains("xxx-0001")
        .doesNotContain("555");
  }

  @Test
  void aRevokedRightEndsAFetchUnderWay() throws Exception {
    PolicyLab.execute("admin", "create table lab.big as select l_orderkey id from tpch.lineitem");
    PolicyLab.policies().apply(PolicyLab.access("lab reads big", "lab", "big"));
    PolicyLab.await(
        () -> !PolicyLab.outcome(alice, "select max(id) from lab.big").contains(DENIED));
    List<ResultSet> results = beginFetches("lab.big");
    PolicyLab.policies().delete("lab reads big");
    PolicyLab.await(() -> PolicyLab.outcome(alice, "select max(id) from lab.big").contains(DENIED));
    assertFetchesFail(results, DENIED);
  }

  @Test
  void anotherMaskEndsAFetchUnderWay() throws Exception {
    PolicyLab.execute("admin", "create table lab.wide as select l_orderkey id from tpch.lineitem");
    PolicyLab.policies().apply(PolicyLab.access("lab reads wide", "lab", "wide"));
    PolicyLab.await(
        () -> !PolicyLab.outcome(alice, "select max(id) from lab.wide").contains(DENIED));
    List<ResultSet> results = beginFetches("lab.wide");
    PolicyLab.policies().apply(PolicyLab.mask("lab mask wide", "wide", "id", "MASK_NULL"));
    PolicyLab.await(
        () -> PolicyLab.outcome(alice, "select max(id) from lab.wide").equals("[null]"));
    assertFetchesFail(results, "column masks of lab.wide have changed");
  }

  /**
   * Reads one row over each protocol. The rows are too wide for the buffers of Flight's streams.
   */
  private static List<ResultSet> beginFetches(String table) throws SQLException {
    List<ResultSet> results = new ArrayList<>();
    for (Connection connection : CONNECTIONS.values()) {
      Statement statement = connection.createStatement();
      statement.setFetchSize(50);
      ResultSet rows = statement.executeQuery("select id, space(1000) from " + table);
      assertThat(rows.next()).isTrue();
      results.add(rows);
    }
    return results;
  }

  private static void assertFetchesFail(List<ResultSet> results, String message)
      throws SQLException {
    for (ResultSet rows : results) {
      assertThatThrownBy(
              () -> {
                while (rows.next()) {
                  // reads on until it is refused
                }
              })
          .isInstanceOf(SQLException.class)
          .hasMessageContaining(message);
      rows.getStatement().close();
    }
  }
}
