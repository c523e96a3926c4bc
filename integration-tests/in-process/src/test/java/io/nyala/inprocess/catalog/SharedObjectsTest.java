package io.nyala.inprocess.catalog;

import static io.nyala.spi.security.AccessAction.ALL;
import static io.nyala.spi.security.AccessAction.ALTER;
import static io.nyala.spi.security.AccessAction.CREATE;
import static io.nyala.spi.security.AccessAction.SELECT;
import static io.nyala.spi.security.AccessAction.UPDATE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nyala.inprocess.secrecy.LocalServer.Client;
import io.nyala.inprocess.secrecy.StatementOutcome;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.spi.catalog.Materialization;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.cost.CostMeter;
import io.nyala.spi.cost.IoCounters;
import io.nyala.spi.security.AccessAction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.hadoop.hive.metastore.api.GetTableRequest;
import org.apache.hadoop.hive.metastore.api.Table;
import org.apache.thrift.TException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Alice may only read the table t, so no object of hers changes what Audrey gets from it. Both may
 * read the materialized view m, and Alice may create and alter it.
 */
@Tag("ci")
final class SharedObjectsTest {
  private static final TableName VIEW = new TableName("default", "m");
  private static final String SUM = "select sum(v) s from t";
  private static final String CREATE_VIEW = "create materialized view m as " + SUM;
  private static final String REBUILD = "alter materialized view m rebuild";
  private static final String SET_WINDOW =
      "alter table m set tblproperties ('rewriting.time.window'='1000d')";
  private static final String INSERT = "insert into t values (500)";

  @TempDir private static Path directory;
  private static CatalogServer site;

  private final TestAccessControl access = new TestAccessControl();
  private final Client admin = site.server.client(TestAccessControl.ADMIN, access);
  private final Client alice = site.server.client("alice", access);
  private final Client audrey = site.server.client("audrey", access);

  @BeforeAll
  static void start() throws TException {
    site = new CatalogServer(directory, Map.of("nyala.catalog.freshness", "600000"));
  }

  @AfterAll
  static void stop() {
    site.close();
  }

  @BeforeEach
  void createTable() {
    access.allow("alice", "default/t").allow("audrey", "default/t").allow("audrey", "default/m");
    for (AccessAction action : List.of(SELECT, CREATE, ALTER, ALL)) {
      access.allow("alice", action, "default/m").allow("alice", action, "default/own");
    }
    run(
        admin,
        "create table t (v int) stored as orc",
        "insert into t select 1 from (select explode(split(space(2999), ' '))) q");
  }

  @AfterEach
  void dropAll() {
    run(
        admin,
        "drop materialized view m",
        "drop view if exists small",
        "drop table if exists own",
        "drop table if exists t");
  }

  private static void run(Client user, String... statements) {
    for (String sql : statements) {
      assertThat(user.ask(sql).error()).as(sql).isEmpty();
    }
  }

  /** Asks twice, so that the second answer comes from a cached plan. */
  private static String answer(Client user, String sql) {
    StatementOutcome first = user.ask(sql);
    assertThat(first.error()).as(sql).isEmpty();
    assertThat(user.ask(sql).text()).isEqualTo(first.text());
    return first.text();
  }

  private static boolean usesView(Client user, String sql) {
    return answer(user, "explain logical " + sql).contains("default.m");
  }

  private static Table storedView() throws TException {
    return site.metastore.get_table_req(new GetTableRequest("default", "m")).getTable();
  }

  /** Changes the view as its owner can with Hive or Spark. */
  private static void alterInMetastore(Consumer<Table> change) throws TException {
    Table view = storedView();
    change.accept(view);
    site.metastore.alter_table("default", "m", view);
    site.catalog().invalidateAll();
  }

  private static Path onlyFile(String table) throws IOException {
    try (Stream<Path> files = Files.list(site.server.location(table))) {
      return files
          .filter(file -> !file.getFileName().toString().startsWith("."))
          .findFirst()
          .orElseThrow();
    }
  }

  @Test
  void aReadersViewAnswersOnlyHerOwnQueries() {
    assertThat(alice.ask(CREATE_VIEW).log()).anyMatch(line -> line.contains("other users do not"));
    run(alice, SET_WINDOW);
    run(admin, INSERT);
    assertThat(answer(alice, SUM)).isEqualTo("[[3000]]");
    assertThat(answer(audrey, SUM)).isEqualTo("[[3500]]");
    assertThat(answer(admin, SUM)).isEqualTo("[[3500]]");
    assertThat(answer(audrey, "select s from m")).isEqualTo("[[3000]]");
  }

  @Test
  void aReadersViewCostsOtherUsersNoCall() {
    run(alice, CREATE_VIEW);
    run(admin, "select max(v) from t");
    site.catalog().invalidate(VIEW);
    CostMeter meter = CostMeter.withoutBudget(IoCounters.NONE);
    meter.run(() -> run(admin, "select max(v) from t", "select min(v) from t"));
    assertThat(meter.cost().metastoreCalls()).isZero();
  }

  @Test
  void aFunctionThatPrintsAnInstantDependsOnTheTimeZone() {
    String query = "select max(printf('%s', i)) p from own";
    run(
        admin,
        "create table own stored as orc as select timestamplocaltz '2020-01-01 20:00:00 UTC' i from t",
        "set hive.local.time.zone=Asia/Tokyo",
        "create materialized view m as " + query);
    assertThat(usesView(admin, query)).isTrue();
    assertThat(answer(site.newSession(), query)).isEqualTo("[[2020-01-01 20:00:00.0 UTC]]");
  }

  @Test
  void neitherANewOwnerNorARebuildLendsTrust() {
    run(alice, CREATE_VIEW, "alter table m set owner user admin");
    run(admin, REBUILD);
    assertThat(usesView(alice, SUM)).isTrue();
    assertThat(usesView(audrey, SUM)).isFalse();
  }

  @Test
  void trustFollowsTheCreatorsRights() {
    run(alice, CREATE_VIEW);
    assertThat(usesView(audrey, SUM)).isFalse();
    access.allow("alice", UPDATE, "default/t");
    run(alice, SET_WINDOW);
    run(admin, INSERT);
    assertThat(answer(audrey, SUM)).isEqualTo("[[3000]]");
    access.rowFilter("alice", "default.t", "v > 0"); // in the same version of the policies
    assertThat(answer(audrey, SUM)).isEqualTo("[[3500]]");
  }

  @Test
  void onlyAWriterOrTheSessionAllowsOutdatedRows() throws TException {
    run(admin, CREATE_VIEW);
    run(alice, SET_WINDOW, REBUILD);
    run(admin, REBUILD);
    assertThat(usesView(audrey, SUM)).isTrue();
    run(admin, INSERT);
    assertThat(answer(audrey, SUM)).isEqualTo("[[3500]]");
    run(admin, SET_WINDOW);
    assertThat(answer(audrey, SUM)).isEqualTo("[[3000]]");
    alterInMetastore(view -> view.putToParameters("rewriting.time.window", "-1min"));
    assertThat(answer(audrey, SUM)).isEqualTo("[[3500]]");
    run(audrey, "set hive.materializedview.rewriting.time.window=1h");
    assertThat(answer(audrey, SUM)).isEqualTo("[[3000]]");
  }

  @Test
  void aFileThatIsReplacedWithoutATraceMisleadsOnlyTheCreator() throws IOException {
    run(alice, CREATE_VIEW, "create table own stored as orc as select sum(v) + 1 s from t");
    Path file = onlyFile("m");
    FileTime written = Files.getLastModifiedTime(file);
    Files.write(file, Files.readAllBytes(onlyFile("own")));
    Files.setLastModifiedTime(file, written);
    assertThat(answer(audrey, SUM)).isEqualTo("[[3000]]");
  }

  @Test
  void aForgedRecordIsIgnored() throws TException {
    run(alice, CREATE_VIEW);
    String record = storedView().getParameters().get(Materialization.BUILD_PARAMETER);
    assertThat(record).contains("alice");
    alterInMetastore(
        view ->
            view.putToParameters(
                Materialization.BUILD_PARAMETER, record.replace("alice", "admin")));
    assertThat(usesView(audrey, SUM)).isFalse();
    run(alice, "alter table m set owner user admin", REBUILD);
    assertThat(usesView(audrey, SUM)).isFalse();
  }

  @Test
  void aForgedQueryIsIgnored() throws TException {
    run(admin, "create materialized view m as " + SUM + " where v > 1");
    alterInMetastore(view -> view.setViewExpandedText(SUM));
    assertThat(answer(audrey, SUM)).isEqualTo("[[3000]]");
  }

  @Test
  void aChangedViewBelowEndsRewritingWithinAnyWindow() {
    run(
        admin,
        "create view small as select v from t where v > 1",
        "create materialized view m as select count(*) c from small",
        SET_WINDOW);
    assertThat(usesView(admin, "select count(*) from small")).isTrue();
    run(admin, "alter view small as select v from t");
    assertThat(answer(admin, "select count(*) from t")).isEqualTo("[[3000]]");
    assertThat(answer(admin, "describe formatted m"))
        .containsPattern("Outdated for Rewriting: *, Yes");
    run(admin, REBUILD);
    assertThat(usesView(admin, "select count(*) from t")).isTrue();
  }

  @Test
  void aRebuildRecordsTheNewTablesBelowAView() {
    String count = "select count(*) c from small";
    run(
        admin,
        "create table own (v int)",
        "create view small as select v from own",
        "create materialized view m as " + count,
        "alter view small as select v from t",
        REBUILD);
    assertThat(usesView(admin, count)).isTrue();
    run(admin, INSERT);
    assertThat(answer(admin, count)).isEqualTo("[[3001]]");
  }

  @Test
  void aRebuildRefusesValuesThatItsColumnsCannotHold() {
    run(
        admin,
        "create materialized view m as select max(v) top from t",
        "alter table t change v v bigint",
        "insert into t values (5000000000)");
    assertThat(admin.ask(REBUILD).error()).contains("column top as int", "returns bigint");
    assertThat(answer(admin, "select top from m")).isEqualTo("[[1]]");
    assertThat(answer(audrey, "select max(v) from t")).isEqualTo("[[5000000000]]");
  }

  @Test
  void aViewThatDependsOnTheTimeZoneServesOnlyItsZone() {
    String query =
        "select max(from_unixtime(v)) u, max(date_format(date_add(date '2025-03-04', v), 'yyyy-MM')) mon from t";
    run(admin, "set hive.local.time.zone=Asia/Tokyo", "create materialized view m as " + query);
    assertThat(answer(audrey, query)).isEqualTo("[[1970-01-01 00:00:01, 2025-03]]");
    run(audrey, "set hive.local.time.zone=Asia/Tokyo");
    assertThat(usesView(audrey, query)).isTrue();
    assertThat(answer(audrey, query)).isEqualTo("[[1970-01-01 09:00:01, 2025-03]]");
    assertThat(
            admin.ask("create materialized view n as select v + unix_timestamp() u from t").error())
        .contains("uses the function unix_timestamp");
  }

  /** Both released versions stored two digests, separated by a slash. */
  @Test
  void aViewOfAnEarlierVersionIsReadByNameAndRewritesAfterARebuild() throws TException {
    run(admin, CREATE_VIEW, SET_WINDOW);
    String earlier = "5f1c".repeat(16) + "/" + "a07e".repeat(16);
    alterInMetastore(view -> view.putToParameters(Materialization.BUILD_PARAMETER, earlier));
    assertThat(answer(audrey, "select s from m")).isEqualTo("[[3000]]");
    assertThat(usesView(audrey, SUM)).isFalse();
    run(admin, REBUILD, INSERT);
    assertThat(answer(audrey, SUM)).isEqualTo("[[3000]]");
  }

  @Test
  void aReadersViewDoesNotKeepATableFromBeingDropped() throws TException {
    run(alice, CREATE_VIEW, REBUILD);
    assertThat(storedView().getCreationMetadata().getTablesUsed()).isEmpty();
    assertThat(answer(alice, "describe formatted m")).contains("default.t");
    run(admin, "drop table t");
    assertThat(answer(alice, "select s from m")).isEqualTo("[[3000]]");
  }

  @Test
  void aCachedPlanGivesWayToANewView() {
    assertThat(audrey.ask(SUM).log().toString()).contains("default.t");
    run(admin, CREATE_VIEW);
    assertThat(audrey.ask(SUM).log().toString()).contains("default.m");
  }

  @Test
  void statisticsNeedAlterAndChangeNoAnswer() {
    List<String> changes =
        List.of(
            "analyze table t compute statistics for columns",
            "alter table t update statistics set ('numRows'='0', 'rawDataSize'='0')",
            "alter table t update statistics for column v set ('lowValue'='7', 'highValue'='7', 'numDVs'='1', 'numNulls'='0')");
    run(admin, "insert into t values (null), (500)");
    for (String change : changes) {
      assertThat(alice.ask(change).error()).as(change).startsWith("ACCESS_DENIED");
      run(admin, change);
    }
    assertThat(
            answer(audrey, "select count(*), count(v), min(v), max(v), count(distinct v) from t"))
        .isEqualTo("[[3002, 3001, 1, 500, 2]]");
    assertThat(answer(audrey, "select count(*) from t a join t b on a.v = b.v where a.v > 7"))
        .isEqualTo("[[1]]");
  }

  @Test
  void aChangeOfColumnsKeepsTheConstraints() throws TException {
    assumeTrue(CatalogServer.IS_REAL, "the metastore in memory stores no constraints");
    Table table = site.metastore.get_table_req(new GetTableRequest("default", "t")).getTable();
    table.getSd().getCols().get(0).setComment(""); // as other engines store a missing comment
    site.metastore.alter_table("default", "t", table);
    site.catalog().invalidateAll();
    TableName name = new TableName("default", "t");
    run(
        admin,
        "alter table t add constraint pk primary key (v) disable novalidate",
        "alter table t add columns (w int)",
        "alter table t change w w bigint");
    assertThat(site.server.storage().editors().constraints().constraintsOf(name)).hasSize(1);
    run(admin, "alter table t change v v bigint");
    assertThat(site.server.storage().editors().constraints().constraintsOf(name)).hasSize(1);
  }

  @Test
  void constraintsChangeNoAnswerAndBlockNoChange() {
    assumeTrue(CatalogServer.IS_REAL, "the metastore in memory stores no constraints");
    String key = "alter table t add constraint pk primary key (v) disable novalidate rely";
    assertThat(alice.ask(key).error()).startsWith("ACCESS_DENIED");
    run(admin, "insert into t values (null)", key);
    run(alice, "create table own (v int, foreign key (v) references t(v) disable novalidate rely)");
    assertThat(answer(audrey, "select count(distinct v), count(v), count(*) from t"))
        .isEqualTo("[[1, 3000, 3001]]");
    assertThat(answer(audrey, "select count(*) from (select v from t group by v) q"))
        .isEqualTo("[[2]]");
    run(
        admin,
        "alter table t drop constraint pk",
        "alter table t add columns (w int)",
        "alter table t change v v bigint",
        "drop table t");
    assertThat(site.catalog().table(new TableName("default", "own"))).isPresent();
  }
}
