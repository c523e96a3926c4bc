package io.nyala.it.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.it.TestClient;
import io.nyala.it.TestSandbox;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The server's own tables: what they tell, to whom, and that nobody changes them. */
@ExtendWith(TestSandbox.class)
class SystemTablesTest {
  @Test
  void aDenialIsInTheAuditAtOnce() throws SQLException {
    try (TestClient admin = TestClient.of("admin");
        TestClient alice = TestClient.of("alice")) {
      String object = "nowhere" + System.nanoTime();
      alice.failure("select 'secret' from tpch." + object + ".x");
      alice.failure("select 'secret' from " + object + ".t where n = 4711");
      assertThat(
              admin.rows(
                  "select requser, access, result, reqdata from sys.audit"
                      + " where day >= date_sub(current_date, 1) and resource like '"
                      + object
                      + "%'"))
          .containsExactly("alice|SELECT|0|select '?' from " + object + ".t where n = ?");
      // a query records itself while it reads: the files grow under it
      long before = admin.number("select count(*) from sys.audit");
      assertThat(admin.number("select count(*) from sys.audit a join sys.audit b on a.id = b.id"))
          .isGreaterThan(before);
    }
  }

  /** It copies them every ten seconds. */
  @Test
  void changesOfPoliciesAreInTheAudit() throws SQLException {
    try (TestClient admin = TestClient.of("admin")) {
      long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
      while (admin.number(
              "select count(*) from sys.audit where restype = '@policyadmin'"
                  + " and access = 'POLICY-CREATE' and requser = 'admin' and result = 1")
          == 0) {
        assertThat(System.nanoTime()).isLessThan(deadline);
      }
    }
  }

  @Test
  void sessionsAndPoliciesAreRows() throws SQLException {
    try (TestClient admin = TestClient.of("admin");
        TestClient alice = TestClient.of("alice")) {
      alice.execute("use tpch");
      assertThat(
              admin.rows(
                  "select distinct user_name, current_database from sys.sessions"
                      + " where user_name = 'alice' and current_database = 'tpch'"))
          .containsExactly("alice|tpch");
      assertThat(
              admin.number(
                  "select count(*) from sys.audit a join sys.sessions s on a.sess = s.id"
                      + " where a.access = 'LOGIN' and s.user_name = 'alice'"
                      + " and a.day >= date_sub(current_date, 1)"))
          .isPositive();
      assertThat(
              admin.rows(
                  "select distinct effect from sys.policies"
                      + " where array_contains(users, 'alice')"
                      + " and array_contains(resources['database'], 'travel') order by 1"))
          .containsExactly("allow", "deny", "filter", "mask");
      // each of two scans in one task, and a join with a table in files
      assertThat(
              admin.number(
                  "select count(*) from (select id from sys.policies union all"
                      + " select id from sys.policies union all select n_nationkey from tpch.nation) t"))
          .isEqualTo(2 * admin.number("select count(*) from sys.policies") + 25);
    }
  }

  @Test
  void theQueryIdLeadsFromTheHistoryToTheAudit() throws SQLException {
    String marker = "m" + System.nanoTime();
    String find =
        "select query_id from sys.queries where statement like 'select count(*) " + marker + "%'";
    try (TestClient admin = TestClient.of("admin");
        TestClient alice = TestClient.of("alice");
        TestClient etl = TestClient.of("etl")) {
      alice.number("select count(*) " + marker + " from tpch.nation");

      assertThat(alice.rows(find)).hasSize(1);
      assertThat(etl.rows(find)).isEmpty();
      assertThat(
              admin.rows(
                  "select distinct requser from sys.audit where day >= date_sub(current_date, 1)"
                      + " and queryid in ("
                      + find
                      + ")"))
          .containsExactly("alice");
      assertThat(admin.number("select count(*) from sys.executors where memory_limit_bytes > 0"))
          .isPositive();
    }
  }

  @Test
  void toolsFindThem() throws SQLException {
    assertThat(tables("admin"))
        .contains(
            "audit",
            "executors",
            "policies",
            "pools",
            "queries",
            "query_operators",
            "sessions",
            "tables");
    assertThat(tables("alice")).isEmpty();
    try (TestClient admin = TestClient.of("admin");
        ResultSet columns =
            admin.connection().getMetaData().getColumns(null, "sys", "sessions", "user_name")) {
      assertThat(columns.next()).isTrue();
      assertThat(admin.rows("describe database sys")).hasSize(1);
      assertThat(admin.rows("describe formatted sys.audit")).isNotEmpty();
      assertThat(admin.rows("show create table sys.policies")).isNotEmpty();
      assertThat(admin.rows("show partitions sys.audit")).isNotEmpty();
      assertThat(admin.rows("explain select * from sys.sessions")).isNotEmpty();
    }
    try (TestClient audrey = TestClient.of("audrey")) {
      assertThat(audrey.rows("show databases")).doesNotContain("sys").contains("travel");
    }
  }

  private static List<String> tables(String user) throws SQLException {
    List<String> names = new ArrayList<>();
    try (TestClient client = TestClient.of(user);
        ResultSet tables = client.connection().getMetaData().getTables(null, "sys", "%", null)) {
      while (tables.next()) {
        names.add(tables.getString("TABLE_NAME"));
      }
    }
    return names;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "alice  | select * from sys.audit",
        "alice  | select count(*) from sys.sessions",
        "alice  | select * from sys.executors",
        "alice  | explain select 1 from sys.policies",
        "alice  | describe sys.audit",
        "alice  | show tables in sys",
        "alice  | show partitions sys.audit",
        "alice  | show create table sys.policies",
        "alice  | use sys",
        "alice  | create view default.v as select * from sys.audit",
        "alice  | grant select on table sys.audit to user alice",
        // allowed everything, but by patterns, which were not written for these
        "audrey | select * from sys.audit",
        "etl    | select * from sys.policies",
        "etl    | create table default.copy as select * from sys.audit",
        "admin  | insert into sys.audit partition (day = '2020-01-01') select * from sys.audit",
        "admin  | insert into sys.sessions select * from sys.sessions",
        "admin  | drop table sys.audit",
        "admin  | truncate table sys.audit",
        "admin  | alter table sys.audit drop partition (day = '2020-01-01')",
        "admin  | alter table sys.audit set location '/tmp/x'",
        "admin  | alter table sys.sessions rename to default.sessions",
        "admin  | analyze table sys.audit compute statistics",
        "admin  | create table sys.mine (a int)",
        "admin  | create database sys",
        "admin  | drop database sys cascade",
        "admin  | load data inpath '/data' into table sys.audit partition (day = '2020-01-01')"
      })
  void isDenied(String user, String statement) throws SQLException {
    try (TestClient client = TestClient.of(user)) {
      assertThat((Throwable) client.failure(statement))
          .hasMessageContaining("Permission denied")
          .hasMessageContaining("sys");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"sys.audit", "sys.queries"})
  void theFilesOfASystemTableAreNoPlaceForTables(String table) throws SQLException {
    try (TestClient admin = TestClient.of("admin")) {
      String place =
          admin.rows("describe formatted " + table).stream()
              .filter(line -> line.startsWith("Location:"))
              .findFirst()
              .orElseThrow()
              .split("\\|", -1)[1]
              .strip();
      assertThat(
              (Throwable)
                  admin.failure(
                      "create external table default.forged (a string) location '" + place + "'"))
          .hasMessageContaining("the server keeps its own files there");
      assertThat(
              (Throwable)
                  admin.failure(
                      "insert overwrite directory '" + place + "/day=2020-01-01' select 1"))
          .hasMessageContaining("the server keeps its own files there");
    }
  }
}
