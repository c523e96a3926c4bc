package io.nyala.inprocess.pruning;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.inprocess.secrecy.StatementOutcome;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.server.query.execution.QueryRunner;
import io.nyala.server.statement.ExecutionListener;
import io.nyala.server.statement.ResultConsumer;
import io.nyala.server.testing.LocalMetastore;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.plan.DistributedPlan;
import io.nyala.spi.security.UserIdentity;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.source.Split;
import io.nyala.spi.workload.PoolShare;
import io.nyala.storage.snapshot.Catalog;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Counts the partitions that statements fetch, and the directories and files that they list. The
 * table {@code events} has 200 days of 3 regions, and each partition has 2 files of one row.
 */
@Tag("ci")
final class LargeCatalogTest {
  private static final String ADMIN = TestAccessControl.ADMIN;
  private static final int CACHE_BYTES = 2_000_000;
  private static final TestAccessControl POLICIES = new TestAccessControl();

  @TempDir private static Path directory;
  private static LocalMetastore metastore;
  private static CountingMetastore counts;
  private static LocalServer server;

  @BeforeAll
  static void createTables() throws Exception {
    metastore = new LocalMetastore("file:" + directory.resolve("warehouse"), List.of("default"));
    counts = new CountingMetastore(metastore.uri());
    server =
        LocalServer.withSettings(
            directory,
            Map.of(
                "hive.metastore.uris",
                counts.uri(),
                "fs.file.impl",
                GeneratedFiles.class.getName(),
                "fs.file.impl.disable.cache",
                "true",
                "nyala.catalog.cache.bytes",
                "" + CACHE_BYTES));
    String columns = " (x int) partitioned by (dt string, region string)";
    run(
        "create external table events%s location '%s'"
            .formatted(columns, GeneratedFiles.directory(directory, 2).resolve("events").toUri()),
        addDays("events", 200),
        "create external table flat (x int) location '%s'"
            .formatted(GeneratedFiles.directory(directory, 20_000).resolve("flat").toUri()),
        "create table plain" + columns,
        addDays("plain", 30),
        "create table acid" + columns + " stored as orc tblproperties ('transactional' = 'true')",
        addDays("acid", 30),
        "create view recent as select x + 1 as y, dt from events where dt > '2026-03'",
        "create table days (dt string, region string)",
        "insert into days values ('2026-02-02', 'r1')");
    POLICIES
        .allow("ann", "default/events")
        .rowFilter("ann", "default.events", "region = 'r1'")
        .allow("bob", "default/events")
        .rowFilter("bob", "default.events", "region in (select region from default.days)")
        .allow("max", "default/events")
        .mask("max", "default.events", "dt", "substr(dt, 1, 10)");
  }

  private static String addDays(String table, int days) {
    return IntStream.range(0, 3 * days)
        .mapToObj(
            i ->
                "partition (dt = '%s', region = 'r%d')"
                    .formatted(LocalDate.of(2026, 1, 1).plusDays(i / 3), i % 3))
        .collect(joining(" ", "alter table " + table + " add ", ""));
  }

  @AfterAll
  static void stop() {
    server.close();
    counts.close();
    metastore.close();
  }

  private static StatementOutcome ask(String user, String sql) {
    return server.unregisteredClient(user, "default", server.driver(POLICIES)).ask(sql);
  }

  private static void run(String... statements) {
    for (String sql : statements) {
      assertThat(ask(ADMIN, sql).error()).as(sql).isEmpty();
    }
  }

  private static StatementOutcome askWithEmptyCaches(String user, String sql) {
    server.storage().catalog().metastore().invalidateAll();
    server.storage().catalog().listings().invalidateAll();
    counts.partitions.set(0);
    counts.locations.set(0);
    GeneratedFiles.LISTED_DIRECTORIES.set(0);
    GeneratedFiles.LISTED_FILES.set(0);
    StatementOutcome outcome = ask(user, sql);
    assertThat(outcome.error()).as(sql).isEmpty();
    return outcome;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          admin | dt = '2026-02-02'                                  | 6 | 3  | 3
          admin | datediff(dt, '2026-02-01') = 1                     | 6 | 3  | 3
          ann   | dt = date_add('2026-02-01', 1)                     | 2 | 1  | 1
          bob   | dt = '2026-02-02'                                  | 2 | 3  | 1
          max   | dt = '2026-02-02'                                  | 6 | 3  | 3
          admin | dt = '2026-02-02' and x in (select length(region) - 1 from days) | 6 | 3 | 3
          admin | dt in (select dt from days)                        | 6 | 19 | 3
          admin | dt = (select max(dt) from events)                  | 6 | 19 | 3
          """)
  void queryForOneDayFetchesAndListsThatDay(
      String user, String condition, int rows, int maxFetched, int listed) {
    assertThat(askWithEmptyCaches(user, "select count(*) from events where " + condition).text())
        .isEqualTo("[[" + rows + "]]");
    assertThat(counts.partitions).hasValueLessThanOrEqualTo(maxFetched);
    assertThat(GeneratedFiles.LISTED_DIRECTORIES).hasValue(listed);
  }

  @ParameterizedTest
  @ValueSource(strings = {"plain", "acid"})
  void statementsAboutOneDayFetchNoOtherDay(String table) {
    String day = "partition (dt = '2026-01-05', region = 'r1')";
    for (String sql :
        List.of(
            "insert into $t " + day + " values (1)",
            "insert overwrite table $t partition (dt, region) values (2, '2026-01-05', 'r1')",
            "select * from $t where dt = '2026-01-05'",
            "explain select * from $t a join $t b using (x, dt) where a.dt = '2026-01-05'",
            table.equals("acid") ? "delete from $t where dt = '2026-01-05'" : "show partitions $t",
            "describe formatted $t " + day,
            "analyze table $t " + day + " compute statistics",
            "truncate table $t " + day,
            "alter table $t drop " + day,
            "alter table $t add " + day)) {
      askWithEmptyCaches(ADMIN, sql.replace("$t", table));
      assertThat(counts.partitions).as(sql).hasValueLessThanOrEqualTo(8);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          admin | select * from events limit 0                                | 0  | 0
          admin | select * from events limit 1                                | 1  | 1
          admin | select * from events limit 10                               | 10 | 16
          admin | select * from events limit 4 offset 3                       | 4  | 4
          admin | select * from recent limit 2                                | 2  | 1
          admin | select * from events where x = day(dt) - 1 limit 3          | 3  | 16
          admin | select x from events union all select y from recent limit 2 | 2  | 2
          admin | select * from events left join days using (dt) limit 2      | 2  | 1
          ann   | select * from events limit 3                                | 3  | 4
          bob   | select * from events limit 3                                | 3  | 4
          max   | select * from events limit 3                                | 3  | 4
          """)
  void limitFetchesAndListsFewPartitions(String user, String sql, int rows, int maxListed) {
    assertThat(askWithEmptyCaches(user, sql).rows()).hasSize(rows);
    assertThat(GeneratedFiles.LISTED_DIRECTORIES).hasValueLessThanOrEqualTo(maxListed);
    assertThat(counts.partitions).hasValueLessThanOrEqualTo(sql.contains("join") ? 600 : 50);
  }

  /** Without the notification log, a write needs the location of each partition it could fill. */
  @ParameterizedTest
  @ValueSource(strings = {"plain", "acid"})
  void writeFetchesOnlyLocationsThatMatchItsStaticValues(String table) {
    Map.of(
            "(dt = '2026-01-06', region = 'r1') values (1)", 0,
            "(dt = '2026-01-06', region) values (1, 'r1')", 3,
            "(dt, region) values (1, '2026-01-06', 'r1')", 90)
        .forEach(
            (clause, locations) -> {
              askWithEmptyCaches(ADMIN, "insert into " + table + " partition " + clause);
              assertThat(counts.locations).as(clause).hasValue(locations);
            });
  }

  @Test
  void limitListsOnlyTheFirstFilesOfADirectory() {
    assertThat(askWithEmptyCaches(ADMIN, "select * from flat limit 10").rows()).hasSize(10);
    assertThat(GeneratedFiles.LISTED_FILES).hasValue(1_001);
  }

  @Test
  void limitPlansOnlySomeFilesOfAnIcebergTable() {
    run(
        "create table ice (x int) partitioned by (p int) stored by iceberg stored as avro",
        "insert into ice select 1, pos from (select posexplode(split(space(599), ' '))) t",
        "insert into ice select 2, pos from (select posexplode(split(space(499), ' '))) t");
    StatementOutcome some = askWithEmptyCaches(ADMIN, "select * from ice limit 10");
    assertThat(some.rows()).hasSize(10);
    assertThat(some.log()).anyMatch(line -> line.contains("files 1000 "));
    assertThat(askWithEmptyCaches(ADMIN, "select * from ice limit 1050").rows()).hasSize(1_050);
  }

  @ParameterizedTest
  @CsvSource({"admin, 6", "ann, 2"})
  void limitFindsAllRowsIfThereAreTooFew(String user, int rowsOfADay) {
    String twoDays = "concat(x, dt) in ('12026-01-02', '12026-02-25') and dt < '2026-03'";
    assertThat(
            askWithEmptyCaches(user, "select * from events where " + twoDays + " limit 50").rows())
        .hasSize(2 * rowsOfADay);
  }

  /** The third round has twelve partitions with rows, and the first of them suffices. */
  @Test
  void rowsOfAFilteredTableDoNotShowWhereARoundEnds() {
    StatementOutcome outcome =
        askWithEmptyCaches("ann", "select dt from events where x < day(dt) - 3 limit 2");
    assertThat(outcome.text()).isEqualTo("[[2026-01-05], [2026-01-05]]");
    assertThat(outcome.log())
        .isEqualTo(
            askWithEmptyCaches("ann", "select dt from events where x < day(dt) limit 2").log());
  }

  @Test
  void limitSkipsEmptyPartitionsAndDeletedRows() {
    run(
        "insert into acid values (7, '2026-01-01', 'r0'), (8, '2026-01-03', 'r2')",
        "delete from acid where x = 7");
    assertThat(askWithEmptyCaches(ADMIN, "select x from acid where x > 5 limit 1").text())
        .isEqualTo("[[8]]");
  }

  /** The first server has cached the names of the partitions, but has fetched only one of them. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      dropped | drop partition (p = 2)                         | [[4, 4]]
      renamed | partition (p = 2) rename to partition (p = 12) | [[6, 16]]
      """)
  void querySeesAChangeOfAnUnfetchedPartitionAsAWhole(String table, String change, String sums)
      throws Exception {
    run(
        "create table " + table + " (x int) partitioned by (p int)",
        "insert into " + table + " values (1, 1), (2, 2), (3, 3)");
    askWithEmptyCaches(ADMIN, "select * from " + table + " where p = 1");
    try (LocalServer other = server.startSecondServer(metastore.uri())) {
      assertThat(other.client(ADMIN, POLICIES).ask("alter table " + table + " " + change).error())
          .isEmpty();
    }
    assertThat(server.client(ADMIN, POLICIES).ask("select sum(x), sum(p) from " + table).text())
        .isEqualTo(sums);
  }

  /** The write commits after the first partition was counted, and before the statement lists it. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      emptied | insert overwrite table emptied partition (p = 10) select 0 | x > 0 limit 1 | [[2]]
      filled  | insert into filled values (3, 10), (4, 29)                 | x > 2 limit 5 | [[3], [4]]
      """)
  void limitSeesAllOfAWriteDuringItsSearch(String table, String write, String rest, String rows) {
    run(
        "create table " + table + " (x int) partitioned by (p int)",
        IntStream.range(10, 30)
            .mapToObj(p -> "partition (p = " + p + ")")
            .collect(joining(" ", "alter table " + table + " add ", "")),
        "insert into " + table + " values (1, 10), (2, 28)");
    AtomicBoolean isFirstRun = new AtomicBoolean(true);
    String sql = "select x from (select x from %s where %s) t order by x".formatted(table, rest);
    StatementOutcome outcome =
        askAndObserveRuns(
            ADMIN,
            sql,
            splits -> {
              if (isFirstRun.getAndSet(false)) {
                run(write);
              }
            });
    assertThat(outcome.text()).isEqualTo(rows);
  }

  /** Passes the number of splits to {@code afterRun} at the end of each query of the statement. */
  private static StatementOutcome askAndObserveRuns(String user, String sql, IntConsumer afterRun) {
    QueryRunner observed =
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
            try {
              return server.runner().run(plan, splits, options, consumer, listener, cancellation);
            } finally {
              afterRun.accept(splits.values().stream().mapToInt(List::size).sum());
            }
          }
        };
    UserIdentity identity = new UserIdentity(user, user + "@TEST", Set.of(), "127.0.0.1");
    return server.client(identity, server.driver(POLICIES, observed)).ask(sql);
  }

  private static List<Integer> splitsOfEachRun(String user, String sql, int rows) {
    List<Integer> runs = new ArrayList<>();
    assertThat(askAndObserveRuns(user, sql, runs::add).rows()).hasSize(rows);
    return runs;
  }

  @Test
  void limitOnASmallTableRunsOneQuery() {
    run(
        "create table small (x int) partitioned by (p int)",
        "insert into small select 1, pos from (select posexplode(split(space(29), ' '))) t");
    assertThat(splitsOfEachRun(ADMIN, "select * from small limit 100", 30)).containsExactly(30);
  }

  /** The rounds have 1, 3 and 12 partitions, and the last partition completes the rows. */
  @Test
  void limitUnderAPolicyCountsOneHalfOfEachRange() {
    assertThat(splitsOfEachRun("ann", "select * from events limit 32", 32))
        .containsExactly(2, 6, 24, 12, 6, 2, 2, 2, 32);
  }

  @Test
  void limitReadsTheFirstFilesOnceIfTheyHaveNoRows() throws Exception {
    run(
        "create external table needle (x int) location '%s'"
            .formatted(GeneratedFiles.directory(directory, 1_005).resolve("flat").toUri()));
    assertThat(splitsOfEachRun(ADMIN, "select * from needle where x = 2 limit 100", 0))
        .containsExactly(1_000, 5);
  }

  /** The file has no matching row in partition 10, but has one in partition 29. */
  @ParameterizedTest
  @ValueSource(strings = {ADMIN, "sue"})
  void limitTellsApartPartitionsThatShareADirectory(String user) throws Exception {
    String table = "aliased_" + user;
    Path shared = Files.createDirectory(directory.resolve(table));
    Files.writeString(shared.resolve("rows"), "29\n");
    run(
        "create external table " + table + " (x int) partitioned by (p int)",
        IntStream.range(10, 30)
            .mapToObj(p -> "partition (p = %d) location '%s'".formatted(p, shared.toUri()))
            .collect(joining(" ", "alter table " + table + " add ", "")));
    POLICIES.allow("sue", "default/" + table).rowFilter("sue", "default." + table, "x > 0");
    assertThat(askWithEmptyCaches(user, "select * from " + table + " where x = p limit 5").text())
        .isEqualTo("[[29, 29]]");
  }

  /** The first server has fetched only partition 1 of the table. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      swapped | alter table $t rename to $t_old; alter table $t_new rename to $t | [[60]]
      trimmed | alter table $t drop partition (p < 3)                            | [[3]]
      """)
  void queryDoesNotMixFetchedPartitionsWithALaterState(String table, String changes, String sum)
      throws Exception {
    String create = "create external table %s (x int) partitioned by (p int) location '%s'";
    run(
        create.formatted(table, directory.resolve(table).toUri()),
        "insert into " + table + " values (1, 1), (2, 2), (3, 3)",
        create.formatted(table + "_new", directory.resolve(table + "_new").toUri()),
        "insert into " + table + "_new values (10, 1), (20, 2), (30, 3)");
    askWithEmptyCaches(ADMIN, "select * from " + table + " where p = 1");
    try (LocalServer other = server.startSecondServer(metastore.uri())) {
      for (String change : changes.replace("$t", table).split(";")) {
        assertThat(other.client(ADMIN, POLICIES).ask(change).error()).isEmpty();
      }
    }
    assertThat(server.client(ADMIN, POLICIES).ask("select sum(x) from " + table).text())
        .isEqualTo(sum);
  }

  @Test
  void cachesStayWithinTheirBytes() {
    Catalog catalog = server.storage().catalog();
    askWithEmptyCaches(ADMIN, "select * from days");
    run("explain select * from flat", "select count(*) from events");
    assertThat(catalog.metastore().cachedBytes() + catalog.listings().cachedBytes())
        .isBetween(1L, (long) CACHE_BYTES);
    long calls = counts.calls.get();
    assertThat(catalog.metastore().table(new TableName("default", "days"))).isPresent();
    assertThat(counts.calls).as("the large entries have not displaced a small one").hasValue(calls);
  }
}
