package io.nyala.inprocess.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.inprocess.secrecy.LocalServer.Client;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.spi.catalog.Materialization;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.security.AccessAction;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which settings apply to statements, views and policies, on a site with its own formatter. */
final class MeaningOfTextsTest {
  /** Gives the day of the week with SIMPLE, and the year with DATETIME. */
  private static final String DAY = "date_format('2020-01-02', 'u')";

  @TempDir static Path directory;
  private static LocalServer server;

  @BeforeAll
  static void start() throws Exception {
    server =
        LocalServer.withSettings(
            directory,
            Map.of("nyala.hive.site.answers", "true", "hive.datetime.formatter", "simple"));
    admin(
        "create table p (a int, s string, b bigint) partitioned by (d string)",
        "create table u (a int, s string)",
        "insert into u values (1, '4'), (2, '2020')",
        "create view vp as select * from p",
        "create view vo as select a from u order by a");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static Client admin(String... statements) {
    return run(server.client(TestAccessControl.ADMIN, new TestAccessControl()), statements);
  }

  private static Client run(Client client, String... statements) {
    for (String statement : statements) {
      assertThat(client.ask(statement).error()).as(statement).isEmpty();
    }
    return client;
  }

  @Test
  void aViewRemembersItsFormatterOrFollowsTheSite() {
    Client client =
        admin(
            "set hive.datetime.formatter=DATETIME",
            "create view days as select " + DAY + " d",
            "set hive.datetime.formatter=SIMPLE");
    assertThat(client.ask("select * from days").text()).isEqualTo("[[2020]]");

    run(
        client,
        "set hive.datetime.formatter=DATETIME",
        "alter view days unset tblproperties ('hive.datetime.formatter')");
    assertThat(client.ask("select * from days").text())
        .as("like a view of Hive")
        .isEqualTo("[[4]]");
  }

  @Test
  void aPolicyFollowsTheSiteAndNotTheSession() {
    Client ann =
        server.client(
            "ann",
            new TestAccessControl()
                .allow("ann", "default/u")
                .rowFilter("ann", "default.u", "s = " + DAY + " and 1 / 0 is null"));
    run(ann, "set hive.datetime.formatter=DATETIME", "set nyala.sql.dialect=impala");
    assertThat(ann.ask("select a from u").text()).isEqualTo("[[1]]");
  }

  @Test
  void theZoneOfASessionDoesNotReachAPolicy() {
    admin(
        "create table times as select 1 a, 0L n, '1970-01-01 00:00:00.5' s, timestamplocaltz '1970-01-01 00:00:00 UTC' z");
    for (String zone : List.of("UTC", "+18:00", "America/New_York")) {
      for (String filter :
          List.of(
              "from_unixtime(n) = '1970-01-01 00:00:00' and from_unixtime(n, 'u HH') = '4 00'",
              "unix_timestamp(s) = 0 and to_unix_timestamp(s, 'yyyy-MM-dd') = 0",
              "unix_timestamp(cast(s as timestamp)) = 0 and unix_timestamp(to_date(s), 'x') = 0",
              "z = timestamplocaltz '1970-01-01 00:00:00 UTC'",
              "date_format(s, 'Z') = '+0000' and unix_timestamp(z) = 0",
              "a in (select 1 from u where from_unixtime(a, 'HH') = '00')")) {
        assertThat(filtered(filter, zone).ask("select a from times").text())
            .as(zone + " " + filter)
            .isEqualTo("[[1]]");
      }
    }
    String comparison = "z > '1970-01-01 01:00:00'";
    assertThat(filtered(comparison, "UTC").ask("select a from times").text()).isEqualTo("[]");
    assertThat(filtered(comparison, "+18:00").ask("select a from times").text()).isEqualTo("[]");
    assertThat(
            admin().ask("alter view vo set tblproperties ('hive.local.time.zone' = 'UTC')").error())
        .contains("time zone of the session");
  }

  private static Client filtered(String filter, String zone) {
    TestAccessControl policies =
        new TestAccessControl()
            .allow("ann", "default/times")
            .rowFilter("ann", "default.times", filter);
    return run(server.client("ann", policies), "set hive.local.time.zone=" + zone);
  }

  @Test
  void aMaterializedViewOfHiveKeepsTheFormatterOfItsFirstRebuild() {
    Client client =
        admin("create materialized view of_hive as select distinct " + DAY + " d from u");
    Map<String, String> removed = new HashMap<>();
    removed.put("hive.datetime.formatter", null);
    removed.put(Materialization.BUILD_PARAMETER, null);
    alterInMetastore("of_hive", removed);
    for (int rebuild = 0; rebuild < 2; rebuild++) {
      run(client, "alter materialized view of_hive rebuild");
      assertThat(client.ask("select * from of_hive").text()).isEqualTo("[[4]]");
    }
  }

  @Test
  void aMaterializedViewIsOutdatedWhenItsSettingsOrThoseOfItsSourcesChange() {
    String query = "select d, count(*) n from days_named group by d";
    Client client =
        admin(
            "create table days_read as select '2020-01-02' s",
            "create view days_named as select date_format(s, 'u') d from days_read",
            "create materialized view weekdays as " + query);
    String plan = "explain physical " + query;
    assertThat(client.ask(plan).text()).contains("weekdays");
    run(client, "alter view days_named set tblproperties ('hive.datetime.formatter' = 'DATETIME')");
    assertThat(client.ask(query).text()).isEqualTo("[[2020, 1]]");

    run(client, "alter materialized view weekdays rebuild");
    assertThat(client.ask(plan).text()).contains("weekdays");
    alterInMetastore("weekdays", Map.of("hive.datetime.formatter", "SIMPLE"));
    assertThat(client.ask(plan).text()).doesNotContain("weekdays");
  }

  private static void alterInMetastore(String view, Map<String, String> changes) {
    TableName name = new TableName("default", view);
    server
        .storage()
        .editors()
        .tableEditor()
        .alterParameters(name, TestAccessControl.ADMIN, changes);
    server.storage().catalog().invalidate(name);
  }

  @Test
  void reflectRefusesCallsThatTakeLong() {
    for (String call :
        List.of(
            "reflect2(repeat('ß', 1000000), 'toUpperCase')",
            "reflect('org.apache.commons.lang.StringUtils', 'lowerCase', repeat('Σ', 100000))",
            "reflect('java.net.URLEncoder', 'encode', repeat(' ', 5000000), 'UTF-8')")) {
      assertThat(admin().ask("select length(" + call + ")").error()).as(call).contains("too long");
    }
    assertThat(admin().ask("select length(reflect2(repeat('é', 100000), 'toUpperCase'))").text())
        .isEqualTo("[[100000]]");
  }

  @Test
  void aViewStoresItsDialectUntilItIsReplaced() {
    Client client =
        admin(
            "set nyala.sql.dialect='Impala'",
            "set UTF8_MODE=1",
            "create view marked as select a from u",
            "reset");
    String dialect = "show tblproperties marked ('nyala.sql.dialect')";
    assertThat(client.ask(dialect).text()).contains("impala");
    run(client, "alter view marked as select s from u");
    assertThat(client.ask(dialect).text()).doesNotContain("impala");
    run(
        client,
        "create or replace view marked tblproperties ('nyala.sql.dialect' = 'impala') as select a from u");
    assertThat(client.ask(dialect).text()).contains("impala");
  }

  @Test
  void changingTheMeaningOfAViewNeedsTheRightsOfItsAuthor() {
    Client client =
        admin(
            "create view secret as select a from u",
            "create materialized view stored as select a from u");
    String change = " set tblproperties ('nyala.sql.dialect' = 'impala')";
    TestAccessControl policies =
        new TestAccessControl()
            .allow("ann", "default/secret")
            .allow("ann", AccessAction.ALTER, "default/secret");
    Client ann =
        run(
            server.client("ann", policies),
            "alter view secret set tblproperties ('comment' = 'x')");

    assertThat(ann.ask("alter view secret" + change).error())
        .startsWith("ACCESS_DENIED")
        .doesNotContain("default/u");
    policies.allow("ann", "default/u");
    run(ann, "alter view secret" + change);
    assertThat(client.ask("alter view secret" + change.replace("impala", "x")).error())
        .contains("hive or impala");
    assertThat(client.ask("alter table stored" + change).error()).contains("Drop the view");
  }

  @Test
  void strictModeAnswersAsInHiveWhateverThePoliciesSay() {
    TestAccessControl policies =
        new TestAccessControl()
            .rowFilter("ann", "default.p", "d = 'x'")
            .rowFilter("ann", "default.vp", "d = 'x'")
            .mask("ann", "default.p", "d", "s")
            .rowFilter("ann", "default.u", "a in (select p.a from p, vo)");
    List.of("p", "u", "vp", "vo").forEach(table -> policies.allow("ann", "default/" + table));
    String cases =
        """
        select * from p limit 1 | without a partition filter
        select * from p where d = s | without a partition filter
        select * from vp | without a partition filter
        select p.a from p left join u on p.d = u.s | without a partition filter
        select a from u where a in (select a from p) | without a partition filter
        select a from u order by a | without limit
        select a from u limit 1, 2 | OFFSET
        select x.a from u x join u y on x.a < y.a | Cartesian
        select 1 from p where b = s and d = '1' | Unsafe compares
        select * from vp where substr(d, 1, 4) = '2020' |
        select n from (select d, count(*) n from p group by d) s where d > '1' |
        select p.a from p join u on p.d = u.s |
        select x.a from u x, u y, u z where x.a = z.a and y.s = z.s |
        select * from vo |
        select a from u order by a limit 1 |
        """;
    for (Client client : List.of(admin(), server.client("ann", policies))) {
      run(client, "set hive.mapred.mode=strict");
      cases
          .lines()
          .map(line -> line.split("\\| ?", -1))
          .forEach(
              cells -> {
                String error = client.ask("explain dependency " + cells[0]).error();
                assertThat(error).as(cells[0]).contains(cells[1]);
                assertThat(error.contains("safety reasons"))
                    .as(cells[0] + error)
                    .isEqualTo(!cells[1].isEmpty());
              });
    }
    admin(
        "set hive.mapred.mode=strict",
        "analyze table p compute statistics for columns",
        "set hive.mapred.mode=nonstrict",
        "set hive.strict.checks.no.partition.filter=true",
        "select * from p");
    assertThat(
            admin("set hive.strict.checks.no.partition.filter=true").ask("select * from p").error())
        .contains("partition column of default.p");
  }

  @Test
  void queryOptionsTakeEffectOrWarn() {
    Client client = admin("show conf 'hive.exec.parallel'");
    assertThat(client.ask("set TIMEZONE='Asia/Tokyo'").log().toString()).contains("unlike in Hive");
    String hour = "select from_unixtime(0, 'HH')";
    assertThat(client.ask(hour).text()).isEqualTo("[[09]]");
    assertThat(run(client, "set hive.local.time.zone=+02:00").ask(hour).text()).isEqualTo("[[02]]");
    assertThat(run(client, "set timezone=Europe/Paris").ask(hour).text()).isEqualTo("[[01]]");
    run(client, "reset");
    assertThat(client.ask("set default_file_format=orc").log().toString())
        .contains("no effect in Hive's dialect");
    assertThat(client.ask("set mt_dop=4").log().toString()).contains("MT_DOP has no effect");
    assertThat(client.ask("set mem_limit=much").log().toString()).contains("a size such as");
    run(client, "set nyala.sql.dialect=impala");
    assertThat(client.ask("set mem_limit=much").error()).contains("a size such as");
    assertThat(client.ask("set Mem_Limit='2gb'").log()).allMatch(String::isEmpty);
    assertThat(client.ask("set all").text()).contains("mem_limit='2gb'");
    run(client, "set all=''");
    assertThat(client.ask("set").text()).isEqualTo("[[nyala.sql.dialect=impala]]");
  }
}
