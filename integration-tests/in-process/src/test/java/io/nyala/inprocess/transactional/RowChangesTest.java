package io.nyala.inprocess.transactional;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.inprocess.secrecy.StatementOutcome;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.spi.security.AccessAction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writes to transactional tables: their files, their rights, and writers that meet each other. */
final class RowChangesTest {
  @TempDir private Path directory;
  private LocalServer server;
  private LocalServer.Client admin;

  @BeforeEach
  void start() throws Exception {
    server = LocalServer.withLocks(directory);
    admin = session();
    run("create transactional table t (id int, v int, secret string) stored as orc");
    run("insert into t values (1, 10, 'a'), (2, 20, 'b'), (3, 30, 'c')");
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private LocalServer.Client session() {
    return server.client(TestAccessControl.ADMIN, new TestAccessControl());
  }

  private StatementOutcome run(String sql) {
    StatementOutcome outcome = admin.ask(sql);
    assertThat(outcome.error()).as(sql).isEmpty();
    return outcome;
  }

  private String rows(String sql) {
    return run(sql).text();
  }

  private String values() {
    return rows("select id, v from t order by id");
  }

  private List<String> files(String table) throws IOException {
    Path root = server.location(table);
    try (Stream<Path> all = Files.walk(root)) {
      return all.filter(Files::isRegularFile)
          .map(file -> root.relativize(file).toString())
          .filter(name -> !name.endsWith(".crc") && !name.endsWith("_orc_acid_version"))
          .toList();
    }
  }

  @Test
  void filesAndKeysAreThoseOfHive() throws IOException {
    assertThat(run("update t set v = v + 1 where id = 2").written()).isEqualTo(1);
    assertThat(
            run("merge into t using (select 3 id union all select 4) s on t.id = s.id"
                    + " when matched then delete when not matched then insert (id) values (s.id)")
                .written())
        .isEqualTo(2);
    assertThat(
            rows("select id, row__id.writeid, row__id.bucketid, row__id.rowid from t order by id"))
        .isEqualTo("[[1, 1, 536870912, 0], [2, 2, 536870913, 0], [4, 3, 536870914, 0]]");
    run("truncate table t");
    assertThat(values()).isEqualTo("[]");
    run("insert overwrite table t select 5, 50, 'e'");
    assertThat(values()).isEqualTo("[[5, 50]]");
    assertThat(files("t"))
        .containsExactlyInAnyOrder(
            "delta_0000001_0000001_0000/bucket_00000",
            "delete_delta_0000002_0000002_0000/bucket_00000",
            "delta_0000002_0000002_0001/bucket_00000",
            "delete_delta_0000003_0000003_0000/bucket_00000",
            "delta_0000003_0000003_0002/bucket_00000",
            "base_0000004/_metadata_acid",
            "base_0000005/bucket_00000");
  }

  @Test
  void statisticsFollowTheRowsAndAreNeverMarkedAccurate() {
    run("delete from t where id = 1");
    run("insert into t values (7, 70, 'g'), (8, 80, 'h')");
    assertThat(rows("show tblproperties t")).contains("numRows, 4").doesNotContain("ACCURATE");
    run("analyze table t compute statistics for columns");
    assertThat(rows("show tblproperties t")).contains("numRows, 4").doesNotContain("ACCURATE");
  }

  @Test
  void allSpellingsOfTheDefaultPartitionShareItsFile() throws IOException {
    run("create transactional table p (id int) partitioned by (a string, b int) stored as orc");
    run(
        "insert into p values (1, '', 1), (2, null, 2), (3, '__HIVE_DEFAULT_PARTITION__', 1),"
            + " (4, null, 1), (5, 'A', 1)");
    assertThat(files("p")).hasSize(3);
    assertThat(run("delete from p where id in (1, 4)").written()).isEqualTo(2);
    assertThat(rows("select id from p order by id")).isEqualTo("[[2], [3], [5]]");
  }

  @Test
  void aMergeWithoutClausesIsASyntaxError() {
    assertThat(admin.ask("merge into t using t s on true").error())
        .startsWith("PARSE_ERROR")
        .contains("lacks a required part");
  }

  @Test
  void aRandomConditionIsDecidedOncePerRow() {
    run("insert into t select pos + 10, 0, 'x' from (select posexplode(split(space(999), ' '))) q");
    long changed = run("update t set v = -1 where rand() < 0.5").written();
    assertThat(rows("select count(*), count(distinct id), count(if(v = -1, 1, null)) from t"))
        .isEqualTo("[[1003, 1003, " + changed + "]]");
    run(
        "merge into t using t s on t.id = s.id when matched and rand() < 0.5 then update set v = -2"
            + " when matched then delete");
    assertThat(rows("select count(*) = count(distinct id), min(v), max(v) from t"))
        .isEqualTo("[[true, -2, -2]]");
  }

  @Test
  void aFailedWriteLeavesNoRowNoFileAndNoLock() throws IOException {
    assertThat(admin.ask("update t set v = if(assert_true(id < 3) is null, 0, 1)").error())
        .isNotEmpty();
    assertThat(admin.askDuring("delete from t", server::abortWriters).error())
        .startsWith("TRANSACTION_ABORTED")
        .contains("default.t");
    assertThat(files("t")).containsExactly("delta_0000001_0000001_0000/bucket_00000");
    assertThat(rows("show locks")).doesNotContain("ACQUIRED");
    assertThat(values()).isEqualTo("[[1, 10], [2, 20], [3, 30]]");
  }

  @Test
  void aWriterThatHasWaitedSeesWhatItWaitedFor() {
    AtomicReference<CompletableFuture<StatementOutcome>> second = new AtomicReference<>();
    LocalServer.Client other = session();
    StatementOutcome first =
        admin.askDuring(
            "update t set v = v + 1",
            () -> {
              second.set(CompletableFuture.supplyAsync(() -> other.ask("update t set v = v * 2")));
              while (!server.isWaiting() && !second.get().isDone()) {
                Thread.onSpinWait();
              }
            });
    assertThat(first.error()).isEmpty();
    assertThat(second.get().join().error()).isEmpty();
    assertThat(values()).isEqualTo("[[1, 22], [2, 42], [3, 62]]");
  }

  @Test
  void insertsAndQueriesGoOnBesideAnUpdate() {
    LocalServer.Client other = session();
    StatementOutcome update =
        admin.askDuring(
            "update t set v = 0",
            () -> {
              assertThat(other.ask("insert into t values (4, 40, 'd')").error()).isEmpty();
              assertThat(other.ask("select sum(v) from t").text()).isEqualTo("[[100]]");
            });
    assertThat(update.written()).isEqualTo(3);
    assertThat(values()).isEqualTo("[[1, 0], [2, 0], [3, 0], [4, 40]]");
  }

  @Test
  void aQueryKeepsItsRowsBesideAnOverwrite() {
    LocalServer.Client other = session();
    assertThat(
            admin
                .askDuring(
                    "select sum(v) from t",
                    () ->
                        assertThat(other.ask("insert overwrite table t select 1, 1, ''").error())
                            .isEmpty())
                .text())
        .isEqualTo("[[60]]");
    assertThat(values()).isEqualTo("[[1, 1]]");
  }

  @Test
  void aWriteToSeveralPartitionsIsSeenInAllOfThem() {
    run("create transactional table p (id int) partitioned by (d int) stored as orc");
    run("insert into p values (1, 1)");
    LocalServer.Client other = session();
    String sql = "select count(*) from p";
    run(sql);
    assertThat(admin.ask(sql, () -> other.ask("insert into p values (2, 1), (3, 2)")).text())
        .isEqualTo("[[3]]");
  }

  @Test
  void aChangeOfATableThatWasReplacedMeanwhileIsAuthorizedAgain() {
    LocalServer.Client ann =
        server.client(
            "ann",
            new TestAccessControl()
                .allow("ann", "default/t")
                .allow("ann", AccessAction.UPDATE, "default/t")
                .denyTag("ann", "SSN"));
    StatementOutcome outcome =
        ann.ask(
            "delete from t where secret = 'a'",
            () -> run("alter table t set tblproperties ('nyala.tags.secret' = 'SSN')"));
    assertThat(outcome.error()).startsWith("ACCESS_DENIED");
    assertThat(values()).isEqualTo("[[1, 10], [2, 20], [3, 30]]");
  }

  @Test
  void rowsThatBringNewTagsAreNotSeenByStatementsThatWereAuthorizedWithoutThem() {
    run("create table people (ssn string) tblproperties ('nyala.tags.ssn' = 'SSN')");
    run("create transactional table s (id int, text string) stored as orc");
    run("create transactional table other (id int, text string) stored as orc");
    LocalServer.Client ann =
        server.client("ann", writer().allow("ann", "default/other").denyTag("ann", "SSN"));
    run("insert into people values ('123-45')");
    // with statistics the planner lists no files, so the rows are chosen when the query runs
    run("insert into other values (0, 'open')");
    assertThat(
            ann.ask(
                    "select text from other",
                    () -> run("insert into other select 1, ssn from people"))
                .error())
        .startsWith("ACCESS_DENIED");
    assertThat(
            ann.ask(
                    "merge into t using s on t.id = s.id when matched then update set secret = s.text",
                    () -> run("insert into s select 1, ssn from people"))
                .error())
        .startsWith("ACCESS_DENIED");
  }

  @Test
  void truncateEmptiesThePartitionsThatExistWhenItHasItsLock() {
    run("create transactional table p (id int) partitioned by (d int) stored as orc");
    run("insert into p values (1, 1)");
    LocalServer.Client other = session();
    assertThat(
            other.ask("truncate table p", () -> run("insert into p values (2, 1), (3, 2)")).error())
        .isEmpty();
    assertThat(rows("select * from p")).isEqualTo("[]");
  }

  @Test
  void loadedFilesAreReadByThePropertiesOfTheTable() throws IOException {
    Path file = Files.writeString(directory.resolve("in.csv"), "id,name\n1,one\n");
    run(
        "create transactional table h (id int, name string) row format delimited fields terminated by ','"
            + " tblproperties ('skip.header.line.count' = '1')");
    run("load data inpath 'file:" + file + "' into table h");
    assertThat(rows("select * from h")).isEqualTo("[[1, one]]");
    assertThat(file).doesNotExist();
  }

  @Test
  void changesNeedTheRightToUpdateAndAViewOfTheWholeTable() {
    run("create table s (id int)");
    List<TestAccessControl> insufficient =
        List.of(
            new TestAccessControl(),
            new TestAccessControl().allow("ann", "default/t").allow("ann", "default/s"),
            new TestAccessControl()
                .allow("ann", AccessAction.UPDATE, "default/t")
                .allow("ann", "default/s"),
            writer().rowFilter("ann", "default.t", "id = 1"),
            writer().mask("ann", "default.t", "secret", "'-'"),
            writer().denyColumn("ann", "default/t/secret"));
    for (TestAccessControl rights : insufficient) {
      LocalServer.Client ann = server.client("ann", rights);
      for (String statement :
          List.of(
              "update t set v = 1",
              "update t set nothing = 1",
              "delete from t where secret = 'a'",
              "explain delete from t where secret = 'a'",
              "merge into t using s on t.id = s.id when matched then update set v = 1",
              "merge into t using s on t.id = s.id when matched and secret = 'a' then delete",
              "merge into t using s on t.id = s.id when not matched then insert (v) values (length(secret))")) {
        assertThat(ann.ask(statement).error()).as(statement).startsWith("ACCESS_DENIED");
      }
    }
    assertThat(values()).isEqualTo("[[1, 10], [2, 20], [3, 30]]");
    LocalServer.Client ann = server.client("ann", writer().denyColumn("ann", "default/t/secret"));
    assertThat(ann.ask("delete from t where id = 1").written()).isEqualTo(1);
  }

  private static TestAccessControl writer() {
    return new TestAccessControl()
        .allow("ann", "default/t")
        .allow("ann", "default/s")
        .allow("ann", AccessAction.UPDATE, "default/t");
  }

  @Test
  void policiesOfTheSourceHold() {
    run("create table s (id int, text string)");
    run("insert into s values (1, 'one'), (2, 'two')");
    run("create table hidden (id int)");
    LocalServer.Client ann =
        server.client(
            "ann",
            writer()
                .rowFilter("ann", "default.s", "id = 1")
                .mask("ann", "default.s", "text", "'-'"));
    assertThat(
            ann.ask(
                    "merge into t using s on t.id = s.id when matched then update set secret = s.text")
                .written())
        .isEqualTo(1);
    assertThat(rows("select secret from t order by id")).isEqualTo("[[-], [b], [c]]");
    assertThat(ann.ask("delete from t where id in (select id from hidden)").error())
        .startsWith("ACCESS_DENIED");
    assertThat(ann.ask("update t set v = (select max(id) from hidden)").error())
        .startsWith("ACCESS_DENIED");
  }

  @Test
  void onlyTheColumnsThatGetTaggedValuesInheritTags() {
    run("create table people (id int, ssn string) tblproperties ('nyala.tags.ssn' = 'SSN')");
    run(
        "merge into t using people p on t.id = p.id when matched then update set secret = p.ssn, v = 1"
            + " when not matched then insert (id) values (p.id)");
    run("update t set v = (select max(id) from people)");
    assertThat(rows("show tblproperties t"))
        .contains("nyala.tags.secret, SSN")
        .doesNotContain("nyala.tags.v", "nyala.tags.id");
    run("update t set v = length(secret)");
    assertThat(rows("show tblproperties t")).contains("nyala.tags.v, SSN");
  }
}
