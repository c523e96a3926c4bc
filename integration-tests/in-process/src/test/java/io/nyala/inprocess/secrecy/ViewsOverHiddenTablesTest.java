package io.nyala.inprocess.secrecy;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.planner.testing.TestAccessControl;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.type.DataType;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.Logger;
import org.apache.logging.log4j.core.appender.WriterAppender;
import org.apache.thrift.TException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Who may read a view, but not what is below it, does not learn what that is. */
final class ViewsOverHiddenTablesTest {
  private static final String QUERY =
      "select a, concealed as x from below_all where concealed <> 'constant7'";

  private static final String NOT_TOLD =
      " cannot be computed. The reason is shown only to users who may read all tables of the view";

  @TempDir private static Path directory;
  private static LocalServer server;
  private static LocalServer.Client admin;
  private static LocalServer.Client ann;

  @BeforeAll
  static void start() throws TException {
    server = new LocalServer(directory, List.of("default", "elsewhere"));
    admin = server.client(TestAccessControl.ADMIN, new TestAccessControl());
    create(
        "create table below_all (a int, concealed string)",
        "insert into below_all values (1, 'x'), (2, 'y')",
        "create view opened as " + QUERY,
        "create materialized view kept as " + QUERY,
        "create table gone (a int)",
        "create view on_gone as select a from gone",
        "drop table gone",
        "create table changing (a int, concealed string)",
        "create view on_renamed as select a, concealed as x from changing",
        "create view on_view as select x from on_renamed",
        "create view on_type as select a from changing where concealed like 'constant7%'",
        "alter table changing change concealed other string",
        "create table typed (concealed string)",
        "create view on_typed as select length(concealed) n from typed",
        "drop table typed",
        "create table typed (concealed array<int>)",
        "create table staff (name string, salary int, job string)",
        "insert into staff values ('x', 1, 'j'), ('y', 300000, 'k')",
        "create view rich as select name from staff where salary > 200007",
        "create view first_names as select name from staff where name < 'y'",
        "create view on_job as select job from staff where salary > 200007",
        "create view on_jobs as select job from staff where name < 'y'",
        "alter table staff change job jobs string",
        "create table patterns (a int, concealed string)",
        "insert into patterns values (1, 'x'), (2, 'constant7(')",
        "create view computed as select a, 'x' rlike concealed as found from patterns",
        "create view filtered as select a from patterns where 'x' rlike concealed",
        "create view on_computed as select a, found from computed",
        "create view over_patterns as select a, concealed from patterns",
        "create view constant as select a, 'x' rlike 'constant7(' as found from patterns",
        "create view quantiles as select percentile(a, a * 7) p from patterns",
        "create view places as select percentile(a, a * 7) over () p from patterns",
        "create view asserted as select assert_true(a > 1) x from patterns",
        "create view asserted_sum as select assert_true(sum(a) > 5) x from patterns",
        "create view asserted_join as select p.a from patterns p join patterns q"
            + " on p.a = q.a and assert_true(p.a + q.a > 3) is null",
        "create view exploded as select x from patterns"
            + " lateral view explode(split('a', concealed)) e as x",
        "create view scalars as select (select a from patterns) s from staff",
        "create view compared as select a from patterns"
            + " where concealed = (select concealed from patterns)",
        "create view correlated as select a, (select concealed from patterns p where p.a >= q.a) s"
            + " from patterns q");
    TestAccessControl rights = new TestAccessControl();
    for (String view :
        List.of("opened", "kept", "on_gone", "on_renamed", "on_view", "on_type", "on_typed")) {
      rights.allow("ann", "default/" + view);
    }
    ann = server.client("ann", rights);
  }

  private static void create(String... statements) {
    for (String statement : statements) {
      assertThat(admin.ask(statement).error()).as(statement).isEmpty();
    }
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static void assertNothingTold(String statement) {
    assertThat(ann.ask(statement).toString())
        .as(statement)
        .doesNotContain("below_all", "concealed", "constant7", "gone'", "changing", "typed'")
        .doesNotContain("internal error");
  }

  @ParameterizedTest
  @ValueSource(strings = {"opened", "kept"})
  void noStatementNamesWhatAViewReads(String view) {
    assertThat(ann.ask("select * from " + view).rows()).hasSize(2);
    for (String statement :
        List.of(
            "select * from $t",
            "explain select * from $t",
            "explain extended select * from $t",
            "explain formatted select * from $t",
            "explain logical select * from $t",
            "explain physical select * from $t",
            "explain fragments select * from $t",
            "explain analyze select * from $t",
            "explain vectorization select * from $t",
            "explain dependency select * from $t",
            "explain authorization select * from $t",
            "explain locks select * from $t",
            "explain ast select * from $t",
            "show create table $t",
            "describe $t",
            "describe extended $t",
            "describe formatted $t",
            "show tblproperties $t",
            "show table extended like '$t'",
            "select nope from $t",
            "select input__file__name from $t",
            "select assert_true(a > 5) from $t",
            "analyze table $t compute statistics",
            "create view own as select * from $t",
            "alter materialized view $t rebuild")) {
      assertNothingTold(statement.replace("$t", view));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"on_gone", "on_renamed", "on_view", "on_type", "on_typed"})
  void aBrokenViewIsNamedAndNothingBelowIt(String view) {
    String error = ann.ask("select * from " + view).error();
    assertThat(error).contains("VIEW ", " used as " + view + " at Line 1:14");
    assertNothingTold("select * from " + view);
    assertNothingTold("explain select * from " + view);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "computed",
        "constant",
        "filtered",
        "on_computed",
        "quantiles",
        "places",
        "asserted",
        "asserted_sum",
        "asserted_join",
        "exploded",
        "scalars",
        "compared",
        "correlated"
      })
  void aViewThatCannotBeComputedIsNamedAndNothingBelowIt(String view) {
    LocalServer.Client eve =
        server.client("eve", new TestAccessControl().allow("eve", "default/" + view));
    for (String statement :
        List.of(
            "select * from " + view,
            "select count(*), max(concat(v.c0, 'y')) from (select * from " + view + ") v(c0)",
            "create table own as select * from " + view)) {
      assertThat(eve.ask(statement).toString())
          .as(statement)
          .doesNotContain("concealed", "constant7", "patterns", "percentile", "internal error");
    }
    assertThat(eve.ask("select * from " + view).error())
        .endsWith("An expression in the definition of VIEW default." + view + NOT_TOLD);
    assertThat(admin.ask("select * from " + view).error())
        .endsWith(" in definition of VIEW default." + view);
  }

  @Test
  void theLogOfAFailedViewSaysNothingAboutItsRows() {
    StringWriter log = new StringWriter();
    WriterAppender appender = WriterAppender.newBuilder().setName("test").setTarget(log).build();
    appender.start();
    Logger logger = (Logger) LogManager.getLogger("io.nyala.planner.analyzer.table.ViewErrors");
    Level level = logger.getLevel();
    logger.addAppender(appender);
    logger.setLevel(Level.INFO);
    try {
      assertThat(admin.ask("select * from computed").error()).contains("near index 10");
    } finally {
      logger.removeAppender(appender);
      logger.setLevel(level);
    }
    assertThat(log.toString()).contains("computed", "SEMANTIC_ERROR").doesNotContain("near index");
  }

  @Test
  void partitionsThatCannotBeLoadedAreNotNamed() throws TException {
    create(
        "create table sliced (a int) partitioned by (p int)",
        "insert into sliced values (1, 1)",
        "create view cake as select a from sliced");
    server.beginToDropPartitions("sliced");
    LocalServer.Client eve =
        server.client("eve", new TestAccessControl().allow("eve", "default/cake"));
    assertThat(admin.ask("select * from cake").error()).contains("default.sliced");
    for (String statement :
        List.of("select * from cake", "create table own as select * from cake")) {
      assertThat(eve.ask(statement).error()).as(statement).isNotEmpty().doesNotContain("sliced");
    }
  }

  /** Errors of the statement's own expressions stay as they are, also over columns of views. */
  @Test
  void anErrorOfTheStatementItselfIsTold() {
    for (String own : List.of("assert_true(a > 5)", "assert_true(length(upper(x)) > 5)")) {
      assertThat(ann.ask("select " + own + " from opened").error())
          .endsWith("ASSERT_TRUE(): assertion failed.");
    }
  }

  @Test
  void aPolicyThatCannotBeComputedDeniesTheTable() {
    for (TestAccessControl policy :
        List.of(
            new TestAccessControl().rowFilter("fay", "default.patterns", "'x' rlike concealed"),
            new TestAccessControl()
                .mask("fay", "default.patterns", "concealed", "'x' rlike concealed"))) {
      LocalServer.Client fay = server.client("fay", policy.allow("fay", "default/patterns"));
      assertThat(fay.ask("select concealed from patterns").error())
          .startsWith("ACCESS_DENIED")
          .contains("[default/patterns]: the table's row filter or mask cannot be evaluated")
          .doesNotContain("constant7");
    }
  }

  /** Who may read all that the text of a view names need not know what is below that. */
  @Test
  void anErrorBelowAnOpenViewTellsNothing() {
    LocalServer.Client gil =
        server.client(
            "gil",
            new TestAccessControl()
                .allow("gil", "default/computed")
                .allow("gil", "default/on_computed"));
    assertThat(gil.ask("select * from on_computed").error()).endsWith(NOT_TOLD);
  }

  @Test
  void aPolicyBelowAViewTellsNothing() {
    for (TestAccessControl policy :
        List.of(
            new TestAccessControl().rowFilter("hal", "default.patterns", "'x' rlike concealed"),
            new TestAccessControl()
                .mask("hal", "default.patterns", "concealed", "'x' rlike concealed"))) {
      LocalServer.Client hal =
          server.client(
              "hal", policy.allow("hal", "default/patterns").allow("hal", "default/over_patterns"));
      assertThat(hal.ask("select concealed from over_patterns").error()).endsWith(NOT_TOLD);
    }
  }

  /** A column can be listed to who may not read its values. */
  @Test
  void anErrorTellsNothingOfAColumnThatIsOnlyListed() {
    LocalServer.Client ida =
        server.client(
            "ida",
            new TestAccessControl()
                .allow("ida", "default/patterns")
                .allow("ida", AccessAction.ANY, "default/patterns")
                .allow("ida", "default/computed")
                .denyColumn("ida", "default/patterns/concealed")
                .allow("ida", AccessAction.ALTER, "default/patterns/concealed"));
    assertThat(ida.ask("describe patterns").rows().toString()).contains("concealed");
    assertThat(ida.ask("select * from computed").error()).endsWith(NOT_TOLD);
  }

  /** That the statement names a table does not open the columns that only a view reads. */
  @Test
  void aNamedTableTellsNothingOfItsOtherColumns() {
    LocalServer.Client bob =
        server.client(
            "bob",
            new TestAccessControl()
                .allow("bob", "default/staff/name")
                .allow("bob", "default/rich")
                .allow("bob", "default/first_names"));
    String join = " select r.name from $v r join staff s on r.name = s.name";
    for (String kind :
        List.of("", "extended", "formatted", "logical", "fragments", "vectorization", "analyze")) {
      StatementOutcome hidden = bob.ask("explain " + kind + join.replace("$v", "rich"));
      assertThat(hidden.error()).as(kind).startsWith("ACCESS_DENIED");
      assertThat(hidden.toString()).as(kind).doesNotContain("salary", "200007");
      StatementOutcome open = bob.ask("explain " + kind + join.replace("$v", "staff"));
      assertThat(open.error()).as(kind).isEmpty();
    }
    assertThat(bob.ask("select r.name from rich r join staff s on r.name = s.name").rows())
        .hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select a, concealed c from patterns where concealed rlike '^x$'",
        "select a, concealed c from patterns join staff on a = salary",
        "select a, concealed c from patterns where a in (select salary from staff)",
        "select max(a) a, concealed c from patterns group by concealed having max(a) = 1",
        "select salary a, (select max(concealed) from patterns where a = salary) c from staff where salary = 1"
      })
  void expressionsOfTheReaderSeeNoRowThatAViewDrops(String query) {
    create(
        "create or replace view some_rows as " + query,
        "create or replace view probing as select a from some_rows where 'x' rlike c");
    LocalServer.Client eve =
        server.client(
            "eve",
            new TestAccessControl()
                .allow("eve", "default/some_rows")
                .allow("eve", "default/probing"));
    for (String statement :
        List.of(
            "select a from some_rows where 'x' rlike c",
            "select a from some_rows where assert_true(c = 'x') is null",
            "select a from probing",
            "select count(*) from some_rows where c >= 'a'",
            "select v.a from some_rows v join some_rows w on v.c = regexp_extract('x', w.c, 0)",
            "select a from some_rows v where exists (select 1 from some_rows w where w.a = v.a and 'x' rlike w.c)")) {
      StatementOutcome outcome = eve.ask(statement);
      assertThat(outcome.error() + outcome.text()).as(statement).isEqualTo("[[1]]");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select a from patterns where from_unixtime(a) > '1970-01-01 12'",
        "select a from patterns where current_timestamp > utc_timestamp()",
        "select a from patterns where current_database() <> 'default'",
        "select a from (select a, hour(from_unixtime(a)) h from patterns) t where h > 0",
        "select a from patterns join (select hour(from_unixtime(0)) h) t on a < h",
        "select a from patterns where a < (select max(hour(from_unixtime(salary))) from staff where salary = 1)",
        "select if(hour(from_unixtime(a)) > 0, a, null) a from patterns",
        "select to_date(from_unixtime(30000 + a)) a from patterns",
        "select from_unixtime(30000 + a, 'yyyy-MM-dd') a from patterns",
        "select cast(from_unixtime(30000 + a) as varchar(10)) a from patterns",
        "select substr(t, 1, 13) a from (select from_unixtime(a) t from patterns) p",
        "select datediff(from_unixtime(30000 + a), '1970-01-01') a from patterns",
        "select (a - unix_timestamp('1970-01-01 00:00:00')) div 3600 a from patterns",
        "select hour(from_unixtime((select max(a) from patterns))) a",
        "select max(from_unixtime(a)) a from patterns",
        "select cast(cast(concat('1970-01-01 10:00:0', a, ' UTC') as timestamp with local time zone) as date) a from patterns",
        "select count(*) a from patterns group by to_date(from_unixtime(21598 + a))",
        "select a from patterns order by hour(from_unixtime(21598 + a)), a limit 1"
      })
  void theSessionDoesNotChangeWhatAViewHides(String query) {
    create(
        "create or replace view shifting as " + query,
        "create or replace view on_shifting as select a from shifting");
    String sql = "select a from default.on_shifting order by a";
    String expected = admin.ask(sql).text();
    TestAccessControl rights =
        new TestAccessControl()
            .allow("eve", "default/on_shifting")
            .allow("eve", "default/shifting");
    assertThat(askElsewhere("eve", rights, sql)).isEqualTo(expected);
    assertThat(askElsewhere(TestAccessControl.ADMIN, rights, sql)).isNotEqualTo(expected);
  }

  @Test
  void aViewThatOnlyShowsTimesFollowsTheSession() {
    create(
        "create view shown as select from_unixtime(a) t, cast(null as string) n, rank() over (order by a) r from patterns where a in (1, 7) and current_user() <> ''");
    TestAccessControl rights = new TestAccessControl().allow("eve", "default/shown");
    assertThat(askElsewhere("eve", rights, "select t from default.shown"))
        .isEqualTo("[[1970-01-01 18:00:01]]");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "from_unixtime(a, 'dd.MM.yyyy HH:mm:ss')",
        "cast(from_unixtime(a) as timestamp)",
        "nvl(if(a > 0, from_unixtime(a), null), '')",
        "unix_timestamp(concealed, 'yyyyMMdd')",
        "date_format(concealed, 'yyyy-MM')",
        "datediff(current_date, concealed)",
        "date_sub(current_date, 1)"
      })
  void aColumnThatCoarsensNoLocalTimeLeavesTheViewInTheSessionsZone(String column) {
    create(
        "create or replace view whole as select from_unixtime(a) t, "
            + column
            + " c from patterns where a = 1");
    TestAccessControl rights = new TestAccessControl().allow("eve", "default/whole");
    assertThat(askElsewhere("eve", rights, "select t from default.whole"))
        .isEqualTo("[[1970-01-01 18:00:01]]");
  }

  @Test
  void aViewOfSparkKeepsItsOwnZone() {
    String text = "select a from default.patterns where from_unixtime(a) = '1970-01-01 18:00:01'";
    createSparkView("of_spark", text);
    TestAccessControl rights = new TestAccessControl().allow("eve", "default/of_spark");
    assertThat(askElsewhere("eve", rights, "select a from default.of_spark")).isEqualTo("[[1]]");

    rights.rowFilter("eve", "default.of_spark", "hour(from_unixtime(a)) = 0");
    assertInEveryZone(rights, "select a from of_spark", "[[1]]");
    rights.mask("eve", "default.of_spark", "a", "a + 5 + hour(from_unixtime(a))");
    assertInEveryZone(rights, "select a from of_spark", "[[6]]");
  }

  @Test
  void theZoneOfASparkViewDoesNotReachTheViewsAndRulesBelowIt() throws IOException {
    create(
        "create view hours as select hour(from_unixtime(a)) h from patterns where a = 1",
        "create table zoneless (z timestamp with local time zone)");
    Files.writeString(
        Files.createDirectories(server.location("zoneless")).resolve("rows"),
        "1970-01-01 00:00:00\n");
    create("refresh zoneless");
    createSparkView("on_hours", "select h + hour(from_unixtime(0)) a from hours, zoneless");
    TestAccessControl rights =
        new TestAccessControl()
            .allow("eve", "default/on_hours")
            .rowFilter("eve", "default.on_hours", "a >= 0")
            .rowFilter("eve", "default.zoneless", "unix_timestamp(z) = 0");
    assertInEveryZone(rights, "select a from on_hours", "[[18]]");
  }

  private static void assertInEveryZone(TestAccessControl rights, String sql, String expected) {
    LocalServer.Client eve = server.client("eve", rights.changed());
    for (String zone : List.of("UTC", "+18:00", "America/New_York")) {
      assertThat(eve.ask("set hive.local.time.zone=" + zone).error()).isEmpty();
      StatementOutcome outcome = eve.ask(sql);
      assertThat(outcome.error()).as(zone).isEmpty();
      assertThat(outcome.text()).as(zone).isEqualTo(expected);
    }
  }

  private static void createSparkView(String name, String text) {
    server
        .storage()
        .editors()
        .catalogEditor()
        .createView(
            new TableName("default", name),
            "admin",
            List.of(new Column("a", DataType.INT, "")),
            0,
            text,
            text,
            Map.of(
                "view.catalogAndNamespace.numParts",
                "2",
                "view.catalogAndNamespace.part.0",
                "spark_catalog",
                "view.catalogAndNamespace.part.1",
                "default",
                "view.sqlConfig.spark.sql.session.timeZone",
                "+18:00"),
            Optional.empty());
  }

  private static String askElsewhere(String user, TestAccessControl rights, String sql) {
    LocalServer.Client client =
        server.client(user, rights.allow(user, AccessAction.ANY, "elsewhere"));
    assertThat(client.ask("use elsewhere").error()).isEmpty();
    assertThat(client.ask("set hive.local.time.zone=+18:00").error()).isEmpty();
    StatementOutcome outcome = client.ask(sql);
    assertThat(outcome.error()).isEmpty();
    return outcome.text();
  }

  @Test
  void neitherProgressNorPlanTellsOfAPartitionThatAViewDrops() {
    create(
        "create table visits (a int) partitioned by (p string)",
        "insert into visits values (1, 'open'), (2, 'closed')",
        "create view open_visits as select p from visits where a = 1");
    LocalServer.Client eve =
        server.client(
            "eve",
            new TestAccessControl()
                .allow("eve", "default/open_visits")
                .allow("eve", AccessAction.UPDATE, "default/visits"));
    String query = "select count(*) from open_visits where p = ";
    assertThat(eve.ask(query + "'closed'").difference(eve.ask(query + "'absent'"))).isEmpty();
    assertThat(eve.ask("explain " + query + "'closed'").error()).startsWith("ACCESS_DENIED");
  }

  @Test
  void aRowFilterOpensNoPlan() {
    LocalServer.Client cat =
        server.client(
            "cat",
            new TestAccessControl()
                .allow("cat", "default/opened")
                .rowFilter("cat", "default.below_all", "a > 0"));
    assertThat(cat.ask("select * from opened").rows()).hasSize(2);
    assertThat(cat.ask("explain select * from opened").toString())
        .doesNotContain("below_all", "concealed", "constant7");
  }

  @Test
  void aBrokenViewTellsNothingOfADeniedColumn() {
    LocalServer.Client dan =
        server.client(
            "dan",
            new TestAccessControl()
                .allow("dan", "default/staff")
                .allow("dan", "default/on_job")
                .allow("dan", "default/on_jobs")
                .denyColumn("dan", "default/staff/salary")
                .denyColumn("dan", "default/staff/jobs"));
    assertThat(dan.ask("select * from on_job").toString())
        .contains("The reason is shown only to users who may read all tables of the view")
        .doesNotContain("salary", "200007");
    assertThat(dan.ask("select * from on_jobs").toString())
        .contains("Invalid column reference 'job'")
        .doesNotContain("jobs'", "salary");
  }

  @Test
  void whoSeesTheTablesGetsHivesWords() {
    assertThat(admin.ask("select x from on_renamed").error())
        .contains("Invalid column reference 'concealed' in definition of VIEW on_renamed [\n")
        .endsWith("\n] used as on_renamed at Line 1:14");
    assertThat(admin.ask("select * from on_gone g").error())
        .contains("Table not found 'gone' in definition of VIEW on_gone [\n")
        .endsWith("\n] used as g at Line 1:14");
    assertThat(admin.ask("select * from on_view").error())
        .contains("in definition of VIEW on_renamed [\n", "in definition of VIEW on_view [\n");
    assertThat(admin.ask("show create table opened").rows().toString()).contains("below_all");
    assertThat(admin.ask("explain select * from opened").rows().toString()).contains("below_all");
  }
}
