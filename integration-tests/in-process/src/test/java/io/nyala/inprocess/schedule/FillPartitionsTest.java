package io.nyala.inprocess.schedule;

import static io.nyala.planner.testing.TestAccessControl.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.inprocess.secrecy.LocalServer.Client;
import io.nyala.inprocess.secrecy.StatementOutcome;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.server.query.QueryDriver;
import io.nyala.server.schedule.fill.FillStatement;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.security.UserIdentity;
import io.nyala.spi.session.CancellationToken;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.thrift.TException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** FILL PARTITIONS on the morning of 4 January 2026. */
final class FillPartitionsTest {
  enum TargetKind {
    PLAIN("create external table %s (n int) partitioned by (d string)"),
    TRANSACTIONAL("create transactional table %s (n int) partitioned by (d string) stored as orc"),
    ICEBERG("create table %s (n int) partitioned by (d string) stored by iceberg");

    final String create;

    TargetKind(String create) {
      this.create = create;
    }
  }

  private static final InstantSource NOW =
      InstantSource.fixed(Instant.parse("2026-01-04T06:00:00Z"));

  @TempDir private static Path directory;
  private static LocalServer server;
  private static Client admin;
  private static int tables;

  @BeforeAll
  static void start() throws TException {
    server = LocalServer.withLocks(directory);
    admin = client(ADMIN, new TestAccessControl());
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static Client client(String user, TestAccessControl policies) {
    QueryDriver driver = server.driver(policies);
    FillStatement.addTo(driver, server.storage().catalog(), server.storage().hdfs(), NOW);
    Client client = server.client(new UserIdentity(user, user, Set.of(), "127.0.0.1"), driver);
    run(client, "set hive.local.time.zone=UTC");
    return client;
  }

  private static String run(Client client, String sql) {
    StatementOutcome outcome = client.ask(sql);
    assertThat(outcome.error()).as(sql).isEmpty();
    return outcome.text();
  }

  private static String create(TargetKind kind) {
    String table = "t" + tables++;
    run(admin, kind.create.formatted(table));
    return table;
  }

  /** Returns a statement that writes one row with the given value for each day. */
  private static String fill(String clauses, String table, String value) {
    return "fill partitions %s as insert overwrite table %s partition (d = '${period}') select %s"
        .formatted(clauses, table, value);
  }

  private static String rows(String table) {
    return run(admin, "select substr(d, 9), n from " + table + " order by 1");
  }

  private static String filled(String... days) {
    return List.of(days).stream().map(day -> "[2026-01-" + day + ", FILLED, ]").toList().toString();
  }

  private static void fail() {
    throw new NyalaException(ErrorCode.STORAGE_ERROR, "injected");
  }

  @Test
  void aCancellationDuringACommitStopsAfterThatPeriod() {
    String table = create(TargetKind.PLAIN);
    CancellationToken cancellation = new CancellationToken();
    server.atFaultPoint(
        "storage.commit.after-decision",
        () -> cancellation.cancel(new NyalaException(ErrorCode.CANCELED, "killed")));
    CompiledStatement statement = admin.compile(fill("every day from '2026-01-01'", table, "1"));

    assertThatThrownBy(() -> statement.run(batch -> {}, cancellation))
        .hasMessageContainingAll("killed", "committed a part");
    assertThat(rows(table)).isEqualTo("[[01, 1]]");
  }

  @ParameterizedTest
  @EnumSource
  void missingDaysAreFilledOnceAndInOrderEvenIfTheyHaveNoRows(TargetKind kind) {
    String table = create(kind);
    String second = "every day from '2026-01-02' to '2026-01-02'";
    assertThat(run(admin, fill(second, table, "1 where false"))).isEqualTo(filled("02"));
    assertThat(run(admin, fill("every day from '2026-01-01'", table, "2")))
        .isEqualTo(filled("01", "03"));
    assertThat(run(admin, fill("every day from '2026-01-01' to '2026-02-01'", table, "3")))
        .isEqualTo("[]");
    assertThat(rows(table)).isEqualTo("[[01, 2], [03, 2]]");

    assertThat(run(admin, fill("again every day from '2026-01-02'", table, "4")))
        .isEqualTo(filled("02", "03"));
    assertThat(rows(table)).isEqualTo("[[01, 2], [02, 4], [03, 4]]");
    // The name and the value of the mark are a stored format.
    assertThat(admin.marks(table)).isEqualTo(Map.of("fill/DAY/{d=2001-02-03}", "20454..20456"));
  }

  @Test
  void aFailedDayStopsTheLaterDays() {
    String table = create(TargetKind.PLAIN);
    String failing = "1 where assert_true('${period}' <> '2026-01-02') is null";
    assertThat(admin.ask(fill("every day from '2026-01-01'", table, failing)).error())
        .contains("while filling period 2026-01-02");

    assertThat(rows(table)).isEqualTo("[[01, 1]]");
    assertThat(run(admin, fill("every day from '2026-01-01'", table, "2")))
        .isEqualTo(filled("02", "03"));
  }

  @ParameterizedTest
  @CsvSource({
    "PLAIN, storage.marks.after-claim, 2",
    "PLAIN, storage.commit.before-metastore, 1",
    "TRANSACTIONAL, storage.transaction.before-commit, 2"
  })
  void anInterruptedDayIsRepeatedOnlyIfItWasNotCommitted(TargetKind kind, String point, int n) {
    String table = create(kind);
    String clauses = "every day from '2026-01-03'";
    server.atFaultPoint(point, FillPartitionsTest::fail);
    StatementOutcome unused = admin.ask(fill(clauses, table, "1"));
    run(admin, fill(clauses, table, "2"));

    assertThat(rows(table)).isEqualTo("[[03, " + n + "]]");
  }

  @ParameterizedTest
  @EnumSource
  void aDayThatAConcurrentRunHasFilledIsNotFilledAgain(TargetKind kind) {
    String table = create(kind);
    Client other = client(ADMIN, new TestAccessControl());
    StatementOutcome outcome =
        admin.askDuring(
            fill("every day from '2026-01-02'", table, "1"),
            () -> run(other, fill("every day from '2026-01-02' to '2026-01-02'", table, "2")));

    assertThat(outcome.error()).isEmpty();
    assertThat(outcome.text()).isEqualTo(filled("03"));
    assertThat(rows(table)).isEqualTo("[[02, 2], [03, 1]]");
  }

  @Test
  void aDayWaitsUntilThePartitionsOfItsInputsAreCommitted() {
    String table = create(TargetKind.PLAIN);
    String acid = create(TargetKind.TRANSACTIONAL);
    run(admin, "create table hours (n int) partitioned by (d int, h int, site string)");
    String sql =
        fill(
            "every day from '2026-01-02' after default.hours partition (d = ${period+1:yyyyMMdd}, h = 0), "
                + acid
                + " partition (d = '${period}')",
            table,
            "1");
    run(admin, "alter table hours add partition (d = 20260104, h = 0, site = 'a')");
    assertThat(run(admin, sql))
        .isEqualTo("[[2026-01-02, WAITING, default.hours partition (d = 20260103, h = 0)]]");

    run(admin, "alter table hours add partition (d = 20260103, h = 0, site = 'a')");
    String insert = "insert overwrite table " + acid + " partition (d = '2026-01-02') select 1";
    server.atFaultPoint("storage.transaction.before-commit", FillPartitionsTest::fail);
    assertThat(admin.ask(insert).error()).contains("injected");
    assertThat(run(admin, sql)).startsWith("[[2026-01-02, WAITING, " + acid);

    run(admin, insert + " where false");
    assertThat(run(admin, sql)).startsWith("[[2026-01-02, FILLED, ], [2026-01-03, WAITING, ");
  }

  @Test
  void periodsFollowTheClockOfTheSession() {
    Client berlin = client(ADMIN, new TestAccessControl());
    run(berlin, "set hive.local.time.zone=Europe/Berlin");
    run(berlin, "create table hourly (earlier string) partitioned by (d date, h int)");
    String insert =
        " as insert overwrite table hourly partition (d = '${period:yyyy-MM-dd}', h = ${period:HH})"
            + " select '${period-1:HH}'";

    run(berlin, "fill partitions every hour from '2025-03-30 01' to '2025-03-30 03'" + insert);
    run(berlin, "fill partitions every hour from '2026-01-04 06'" + insert);
    assertThat(run(berlin, "select h, earlier from hourly order by d, h"))
        .isEqualTo("[[1, 00], [3, 01], [6, 05]]");
    assertThat(run(berlin, fill("every month from '2025-12'", create(TargetKind.PLAIN), "1")))
        .isEqualTo("[[2025-12, FILLED, ]]");
  }

  @Test
  void targetsAndInputsNeedTheirRights() {
    String table = create(TargetKind.PLAIN);
    String input = create(TargetKind.PLAIN);
    TestAccessControl policies = new TestAccessControl();
    Client ann = client("ann", policies);
    String sql = fill("every day from '2026-01-03' after INPUT partition (d = 'x')", table, "1");

    assertThat(ann.ask(fill("every day from '2030-01-01'", table, "1")).error())
        .startsWith("ACCESS_DENIED");
    policies.allow("ann", AccessAction.UPDATE, "default/" + table);
    assertThat(ann.ask(sql.replace("INPUT", input)).error())
        .startsWith("ACCESS_DENIED")
        .isEqualTo(ann.ask(sql.replace("INPUT", "missing")).error().replace("missing", input));
    policies.allow("ann", "default/" + input);
    assertThat(run(ann, sql.replace("INPUT", input))).contains("WAITING");
    policies.rowFilter("ann", "default." + input, "d <> 'x'");
    assertThat(ann.ask(sql.replace("INPUT", input)).error())
        .contains("may not list the partitions");
  }

  @Test
  void statementsThatCouldLoseOrMisplaceRowsAreRefused() {
    String table = create(TargetKind.PLAIN);
    String sql = fill("every day from '2026-01-01'", table, "1");
    String iceberg = create(TargetKind.ICEBERG);
    Map.ofEntries(
            Map.entry(sql.replace("overwrite", "into"), "needs one INSERT OVERWRITE"),
            Map.entry(sql.replace("${period}", "x"), "a different partition"),
            Map.entry(sql.replace("${period}", "${period:MM-dd}"), "a different partition"),
            Map.entry(sql.replace("select 1", "if not exists select 1"), "IF NOT EXISTS"),
            Map.entry(sql + " where '${period - 1}' > ''", "reference to the period is not valid"),
            Map.entry(sql.replace("${period}", "${period:yyyymmdd}"), "reference to the period"),
            Map.entry(sql.replace("01-01", "02-30"), "is not a valid day"),
            Map.entry(sql.replace("2026", "2016"), "more than 1000 periods"),
            Map.entry(sql.replace(" as ", " to '2025-01-01' as "), "Swap them"),
            Map.entry(sql.replace("day", "week"), "expected HOUR, DAY or MONTH near 'week'"),
            Map.entry(sql.replace(" as ", " after t partition (d = 1 as "), "expected"),
            Map.entry(
                sql.replace(" as ", " after " + iceberg + " partition (d = 'x') as "),
                "AFTER cannot wait"))
        .forEach((text, error) -> assertThat(admin.ask(text).error()).as(text).contains(error));
    assertThat(rows(table)).isEqualTo("[]");
  }

  @ParameterizedTest
  @CsvSource({"varchar(7), false", "char(9), false", "varchar(10), true", "timestamp, true"})
  void theTypeOfThePartitionColumnMustKeepThePeriodsApart(String type, boolean isAccepted) {
    String table = "t" + tables++;
    run(admin, "create external table %s (n int) partitioned by (d %s)".formatted(table, type));
    String sql = fill("every day from '2026-01-02'", table, "1");
    if (isAccepted) {
      assertThat(run(admin, sql)).isEqualTo(filled("02", "03"));
    } else {
      assertThat(admin.ask(sql).error()).contains("a different partition");
    }
  }
}
