package io.nyala.inprocess.writers;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.testing.TestCluster;
import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.inprocess.secrecy.StatementOutcome;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.server.query.execution.DistributedQueryRunner;
import io.nyala.spi.fault.FaultPoints;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.security.UserIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Writes on three executors with two threads each. The source has 60,000 rows in the partition
 * {@code large}, and 100 rows in each of 20 other partitions.
 */
@Tag("ci")
final class ScaledWritersTest {
  private static final int THREADS = 6;
  private static final String ACID = "stored as orc tblproperties ('transactional'='true')";
  private static final String SUMS = "select count(*), sum(id), sum(hash(id, note, p)) from ";

  @TempDir private static Path directory;
  private static LocalServer server;
  private static TestCluster cluster;
  private static LocalServer.Client admin;

  @BeforeAll
  static void start() throws Exception {
    server = LocalServer.withSettings(directory, Map.of());
    cluster = server.newCluster(3, FaultPoints.NONE);
    admin = client(TestAccessControl.ADMIN, new TestAccessControl());
    run("create table source (id int, note string, p string) stored as orc");
    for (int file = 0; file < 4; file++) {
      run(
          "insert into source select id, concat('note ', id), if(id < 60000, 'large', cast(id % 20 as string))"
              + " from (select 4 * pos + "
              + file
              + " as id from (select posexplode(split(space(15499), ' '))) a) b");
    }
  }

  private static LocalServer.Client client(String user, TestAccessControl policies) {
    return server.client(
        new UserIdentity(user, user + "@TEST", Set.of(), "127.0.0.1"),
        server.driver(
            policies, new DistributedQueryRunner(cluster.coordinator(), cluster.members())));
  }

  @AfterAll
  static void stop() {
    cluster.close();
    server.close();
  }

  @BeforeEach
  void lowerTheThreshold() {
    // Whole batches go to a writer, so each writer needs many of them.
    run("set nyala.query.batch.size = 512");
    run("set hive.exec.reducers.bytes.per.reducer = 50000", "drop table if exists t");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "stored as orc",
        "stored as textfile",
        ACID,
        "stored as parquet tblproperties ('transactional'='true', 'transactional_properties'='insert_only')",
        "stored by iceberg"
      })
  void aLargePartitionGetsAllThreadsAndASmallOneGetsOneFile(String kind) throws IOException {
    run(
        "create table t (id int, note string) partitioned by (p string) " + kind,
        "insert into t select * from source");
    assertThat(rows(SUMS + "t")).isEqualTo(rows(SUMS + "source"));
    assertThat(files("p=large/")).hasSize(THREADS);
    assertThat(files("")).hasSize(THREADS + 20);
    if (kind.equals(ACID)) {
      assertThat(files("p=7/")).singleElement().asString().endsWith("bucket_00000");
      assertThat(rows("select count(distinct p, row__id.bucketid, row__id.rowid) from t"))
          .isEqualTo("[[62000]]");
    }
  }

  /** Trino writes all deleted keys of a table without buckets into the file of bucket 0. */
  @Test
  void allWritersOfATransactionalTableUseBucketZero() throws IOException {
    run("create table t (id int, note string) partitioned by (p string) " + ACID);
    for (String write :
        List.of(
            "from source insert into t select * where id % 2 = 0 insert into t select * where id % 2 = 1",
            "update t set note = note",
            "insert overwrite table t select * from source",
            "insert overwrite table t select * from source distribute by id sort by id")) {
      assertThat(admin.ask(write).written()).as(write).isEqualTo(62_000);
      assertThat(files("")).as(write).allMatch(file -> file.endsWith("bucket_00000"));
      assertThat(rows(SUMS + "t")).isEqualTo(rows(SUMS + "source"));
      assertThat(
              rows(
                  "select count(distinct p, row__id.bucketid, row__id.rowid), max(shiftright(row__id.bucketid, 16) & 4095) from t"))
          .isEqualTo("[[62000, 0]]");
    }
    assertThat(
            rows(
                "select count(*) from (select id, lag(id) over (partition by p order by row__id.rowid) previous from t) q where previous > id"))
        .isEqualTo("[[0]]");
  }

  /** The manual's repair for Trino. The property gives the layout of earlier releases. */
  @Test
  void anUpdateMovesTheRowsOfOtherBucketsToBucketZero() {
    String misplaced = " where shiftright(row__id.bucketid, 16) & 4095 <> 0";
    run(
        "create table t (id int, note string) partitioned by (p string) stored as orc tblproperties ('transactional'='true', 'writer.buckets'='true')",
        "insert overwrite table t select * from source",
        "alter table t unset tblproperties ('writer.buckets')");
    String inOtherFiles = "select count(*) from t where input__file__name not like '%bucket_00000'";
    assertThat(rows("select count(*) from t" + misplaced))
        .isNotEqualTo("[[0]]")
        .isEqualTo(rows(inOtherFiles));
    run("update t set id = id" + misplaced);
    assertThat(rows("select count(*) from t" + misplaced))
        .isEqualTo("[[0]]")
        .isEqualTo(rows(inOtherFiles));
    assertThat(rows(SUMS + "t")).isEqualTo(rows(SUMS + "source"));
  }

  @Test
  void theBytesDecideAndNotTheExecutors() throws IOException {
    run("create table t stored as orc as select * from source");
    assertThat(files("")).hasSize(THREADS);
    run(
        "set hive.exec.reducers.bytes.per.reducer = 256000000",
        "insert overwrite table t select * from source");
    assertThat(files("")).hasSize(1);
    assertThat(rows(SUMS + "t")).isEqualTo(rows(SUMS + "source"));
  }

  @Test
  void statisticsOfAllWritersAreMerged() {
    run("create table t stored as orc as select * from source");
    assertThat(rows("show tblproperties t ('numRows')")).contains("62000");
    assertThat(rows("describe formatted t id"))
        .containsPattern("min\\W+0\\b")
        .containsPattern("max\\W+61999\\b");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        ACID + " | delta_0000002_0000002_0017 | 1",
        "stored as orc tblproperties ('transactional'='true', 'writer.buckets'='true') | delta_0000002_0000002_0001 | 6",
        "clustered by (id) into 5 buckets " + ACID + " | delta_0000002_0000002_0002 | 5",
        "stored by iceberg | data | 7"
      })
  void mergeOfATableWithOneFileUsesManyWriters(String kind, String subdirectory, int minFiles)
      throws IOException {
    run(
        "create table t (id int, note string, p string) " + kind,
        "insert into t select id, 'old', p from source where id % 2 = 0 order by id");
    StatementOutcome merge =
        admin.ask(
            "merge into t using source s on t.id = s.id when matched and s.id < 100 then delete"
                + " when matched then update set note = s.note when not matched then insert values (s.id, s.note, s.p)");
    assertThat(merge.error()).isEmpty();
    assertThat(merge.written()).isEqualTo(62_000);
    assertThat(rows(SUMS + "t")).isEqualTo(rows(SUMS + "source where id >= 100 or id % 2 = 1"));
    assertThat(files("/" + subdirectory + "/")).hasSizeGreaterThanOrEqualTo(minFiles);
    assertThat(rows("select count(*) from t where id = 4001")).isEqualTo("[[1]]");

    String twice = "(select id from source union all select 4001) s";
    assertThat(
            admin
                .ask(
                    "merge into t using "
                        + twice
                        + " on t.id = s.id when matched then update set note = 'x'")
                .error())
        .contains("MERGE_CARDINALITY");
    run("delete from t where id % 3 = 0");
    assertThat(rows(SUMS + "t"))
        .isEqualTo(rows(SUMS + "source where (id >= 100 or id % 2 = 1) and id % 3 <> 0"));
  }

  @Test
  void bucketsAndOrderingClausesKeepTheirFiles() throws IOException {
    run(
        "create table t (id int, note string) partitioned by (p string) clustered by (id) sorted by (id desc) into 4 buckets",
        "insert into t select * from source");
    assertThat(files("p=large/")).hasSize(4);
    for (Path file : files("")) {
      assertThat(ids(file).stream().map(id -> -id).toList()).isSorted();
    }
    run("drop table t", "create table t as select * from source order by id");
    assertThat(files("")).hasSize(1);
    assertThat(ids(files("").get(0))).hasSize(62_000).isSorted();
    run(
        "drop table t",
        "create table t (id int, note string) partitioned by (p string)",
        "insert into t select * from source distribute by p sort by id");
    assertThat(files("")).hasSize(21);
    for (Path file : files("")) {
      assertThat(ids(file)).isSorted();
    }
  }

  @Test
  void theLimitOfEachExecutorDoesNotDependOnWhereTheRowsGo() {
    run("create table t (id int, note string) partitioned by (p string)");
    run("set hive.exec.max.dynamic.partitions.pernode = 6");
    assertThat(admin.ask("insert into t select * from source").error())
        .contains("hive.exec.max.dynamic.partitions.pernode", "more than 18 partitions");
    run("set hive.exec.max.dynamic.partitions.pernode = 7", "insert into t select * from source");
    run("set hive.exec.max.dynamic.partitions.pernode = 100");
  }

  @Test
  void explainShowsTheWritersAndWritesNothing() {
    run("create table t (id int, note string) partitioned by (p string) " + ACID);
    for (String write :
        List.of(
            "insert into t select * from source",
            "update t set note = 'x'",
            "create table u as select * from source",
            "insert overwrite directory '" + directory.resolve("out") + "' select * from source")) {
      assertThat(rows("explain fragments " + write))
          .contains(
              "writers: one per 50000 bytes of a partition", "Exchange from fragment 0 by scaled");
    }
    assertThat(rows("explain insert into t values (1, 'a', 'b')")).contains("writers: one  ");
    assertThat(server.metastore().openWriters()).isZero();
    assertThat(server.location("t")).doesNotExist();
  }

  @Test
  void rowsThatAPolicyHidesAddNoWriters() throws IOException {
    run("create table t (id int, note string, p string) stored as orc");
    LocalServer.Client ann =
        client(
            "ann",
            new TestAccessControl()
                .allow("ann", "default/source")
                .allow("ann", AccessAction.UPDATE, "default/t")
                .rowFilter("ann", "default.source", "id < 50"));
    assertThat(ann.ask("set hive.exec.reducers.bytes.per.reducer = 50000").error()).isEmpty();
    assertThat(ann.ask("insert into t select * from source").error()).isEmpty();
    assertThat(files("")).hasSize(1);
    assertThat(ann.ask("explain insert into t select * from source").text())
        .contains("writers:")
        .doesNotContain("id < 50");
    assertThat(
            client("bob", new TestAccessControl().allow("bob", "default/source"))
                .ask("explain insert into t select * from source")
                .error())
        .startsWith("ACCESS_DENIED");
  }

  @Test
  void hiddenRowsBetweenVisibleRowsAddNoFiles() throws IOException {
    run("create table t (id int, note string, p string) stored as orc");
    LocalServer.Client ann =
        client(
            "ann",
            new TestAccessControl()
                .allow("ann", "default/source")
                .allow("ann", AccessAction.UPDATE, "default/t")
                .rowFilter("ann", "default.source", "id in (0, 8000, 16000, 24000)"));
    assertThat(ann.ask("set hive.exec.reducers.bytes.per.reducer = 1").error()).isEmpty();
    assertThat(ann.ask("set nyala.query.batch.size = 512").error()).isEmpty();
    assertThat(ann.ask("insert into t select * from source").error()).isEmpty();
    assertThat(files("")).hasSize(1);
    assertThat(rows("select count(*) from t")).isEqualTo("[[4]]");
  }

  private static List<Integer> ids(Path file) throws IOException {
    return Files.readAllLines(file).stream()
        .map(line -> Integer.valueOf(line.substring(0, line.indexOf('\u0001'))))
        .toList();
  }

  /** Returns the data files of the table {@code t} whose paths contain a text. */
  private static List<Path> files(String part) throws IOException {
    try (Stream<Path> all = Files.walk(server.location("t"))) {
      return all.filter(Files::isRegularFile)
          .filter(file -> file.toString().contains(part) && !file.toString().contains("/metadata/"))
          .filter(file -> !file.getFileName().toString().matches("[._].*"))
          .toList();
    }
  }

  private static void run(String... statements) {
    for (String sql : statements) {
      assertThat(admin.ask(sql).error()).as(sql).isEmpty();
    }
  }

  private static String rows(String sql) {
    StatementOutcome outcome = admin.ask(sql);
    assertThat(outcome.error()).as(sql).isEmpty();
    return outcome.text();
  }
}
