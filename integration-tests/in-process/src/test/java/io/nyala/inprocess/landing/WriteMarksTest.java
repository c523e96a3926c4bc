package io.nyala.inprocess.landing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.inprocess.secrecy.StatementOutcome;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.CancellationToken;
import io.nyala.storage.CoordinatorStorage;
import io.nyala.storage.marks.WriteMarks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Marks change if and only if the rows of their write are committed. */
final class WriteMarksTest {
  enum Kind {
    PLAIN("create external table %s (a int) stored as textfile"),
    TRANSACTIONAL("create transactional table %s (a int) stored as orc"),
    ICEBERG("create table %s (a int) stored by iceberg");

    final String create;

    Kind(String create) {
      this.create = create;
    }
  }

  private static final WriteMarks FIRST = WriteMarks.set("m", Optional.empty(), "1");

  @TempDir private static Path directory;
  private static LocalServer server;
  private static LocalServer.Client admin;
  private static int tables;

  @BeforeAll
  static void start() throws Exception {
    server = LocalServer.withLocks(directory);
    admin = session();
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static LocalServer.Client session() {
    return server.client(TestAccessControl.ADMIN, new TestAccessControl());
  }

  private static String run(String sql) {
    StatementOutcome outcome = admin.ask(sql);
    assertThat(outcome.error()).as(sql).isEmpty();
    return outcome.text();
  }

  private static String create(Kind kind) {
    String table = "t" + tables++;
    run(kind.create.formatted(table));
    return table;
  }

  private static String insert(String table, int value, WriteMarks marks) {
    return session()
        .askWithMarks("insert into " + table + " values (" + value + ")", marks)
        .error();
  }

  private static String rows(String table) {
    return run("select a from " + table + " order by a");
  }

  private static void fail() {
    throw new NyalaException(ErrorCode.STORAGE_ERROR, "injected");
  }

  @ParameterizedTest
  @EnumSource
  void marksAreComparedAndSetWithOrWithoutRows(Kind kind) {
    String table = create(kind);
    assertThat(insert(table, 1, FIRST)).isEmpty();
    assertThat(insert(table, 2, FIRST)).startsWith("MARK_CONFLICT");
    WriteMarks second = WriteMarks.set("n", Optional.empty(), "é\"").andRemove("m", "1");
    assertThat(admin.askWithMarks("insert into " + table + " select 3 where false", second).error())
        .isEmpty();
    // The test's metastore cannot move the directory of a managed table.
    String renamed = kind == Kind.TRANSACTIONAL ? table : "renamed_" + table;
    if (!renamed.equals(table)) {
      run("alter table " + table + " rename to " + renamed);
    }

    assertThat(admin.marks(renamed)).isEqualTo(Map.of("n", "é\""));
    assertThat(rows(renamed)).isEqualTo("[[1]]");
  }

  @ParameterizedTest
  @EnumSource
  void newTablesHaveNoMarks(Kind kind) {
    String table = create(kind);
    assertThat(insert(table, 1, FIRST)).isEmpty();
    run(
        "create table like_"
            + table
            + " like "
            + table
            + (kind == Kind.ICEBERG ? " stored by iceberg" : ""));
    run("drop table " + table);
    run(kind.create.formatted(table));

    assertThat(admin.marks("like_" + table)).isEmpty();
    assertThat(admin.marks(table)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"TRANSACTIONAL, _meta.nyala.claim", "ICEBERG, nyala.marks"})
  void usersCannotChangeThePropertiesOfMarks(Kind kind, String property) {
    String table = create(kind);
    for (String change : List.of("set tblproperties ('%s'='x')", "unset tblproperties ('%s')")) {
      assertThat(admin.ask("alter table " + table + " " + change.formatted(property)).error())
          .startsWith("NOT_SUPPORTED");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "PLAIN, storage.marks.after-claim, false",
    "PLAIN, storage.commit.after-decision, true",
    "PLAIN, storage.commit.before-applied, true",
    "PLAIN, storage.marks.before-confirm, true",
    "TRANSACTIONAL, storage.transaction.before-commit, false",
    "TRANSACTIONAL, storage.marks.before-confirm, true"
  })
  void repeatedWriteAfterAFailureAddsItsRowsOnce(Kind kind, String point, boolean isCommitted) {
    for (boolean isLater : List.of(false, true)) {
      String table = create(kind);
      server.atFaultPoint(point, WriteMarksTest::fail);
      String unused = insert(table, 1, FIRST);
      if (isLater) {
        server.recover();
        server.metastore().forgetEndedTransactions();
      }

      assertThat(admin.marks(table).containsKey("m")).isEqualTo(isCommitted);
      assertThat(insert(table, 2, FIRST).startsWith("MARK_CONFLICT")).isEqualTo(isCommitted);
      assertThat(rows(table)).isEqualTo(isCommitted ? "[[1]]" : "[[2]]");
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"PLAIN", "TRANSACTIONAL"})
  void writerThatPausesBeforeItsClaimLoses(Kind kind) {
    String table = create(kind);
    server.atFaultPoint(
        "storage.marks.before-claim", () -> assertThat(insert(table, 2, FIRST)).isEmpty());

    assertThat(insert(table, 1, FIRST)).startsWith("MARK_CONFLICT");
    assertThat(rows(table)).isEqualTo("[[2]]");
  }

  @ParameterizedTest
  @CsvSource({
    "PLAIN, storage.commit.before-decision, false",
    "PLAIN, storage.commit.before-moves, true",
    "TRANSACTIONAL, storage.transaction.before-commit, false"
  })
  void writeThatHasLostItsLockIsEndedByAnotherCoordinator(
      Kind kind, String point, boolean isCommitted) {
    String table = create(kind);
    server.atFaultPoint(
        point,
        () -> {
          try (CoordinatorStorage second = server.openSecondCoordinator()) {
            server.abortWriters();
            second
                .commits()
                .locks()
                .list(Optional.empty(), Optional.empty())
                .forEach(lock -> second.commits().locks().release(lock.getLockid()));
            TableName name = new TableName("default", table);
            assertThat(
                    second
                        .commits()
                        .tableMarks()
                        .readMarksFromLog(name, new CancellationToken())
                        .containsKey("m"))
                .isEqualTo(isCommitted);
          }
        });

    assertThat(insert(table, 1, FIRST).isEmpty()).isEqualTo(isCommitted);
    assertThat(insert(table, 2, FIRST).isEmpty()).isEqualTo(!isCommitted);
    assertThat(rows(table)).isEqualTo(isCommitted ? "[[1]]" : "[[2]]");
  }

  @Test
  void icebergCommitThatIsRetriedChecksItsMarksAgain() {
    String table = create(Kind.ICEBERG);
    server.metastore().beforeCall("lock", () -> assertThat(insert(table, 2, FIRST)).isEmpty());

    assertThat(insert(table, 1, FIRST)).startsWith("MARK_CONFLICT");
    assertThat(rows(table)).isEqualTo("[[2]]");
  }

  @Test
  void convertedTableKeepsItsMarks() {
    run("create external table converted (a int) stored as orc");
    assertThat(insert("converted", 1, FIRST)).isEmpty();
    run("alter table converted convert to iceberg");

    assertThat(insert("converted", 2, FIRST)).startsWith("MARK_CONFLICT");
    assertThat(insert("converted", 3, WriteMarks.set("n", Optional.empty(), "2"))).isEmpty();
    assertThat(admin.marks("converted")).isEqualTo(Map.of("m", "1", "n", "2"));
  }

  @Test
  void loadThatLosesLeavesItsFileInPlace() throws IOException {
    String table = create(Kind.PLAIN);
    Path file = Files.createDirectories(directory.resolve("in")).resolve("rows");
    String load = "load data inpath '" + file + "' into table " + table;
    Files.writeString(file, "1\n");
    assertThat(admin.askWithMarks(load, FIRST).error()).isEmpty();
    Files.writeString(file, "2\n");

    assertThat(admin.askWithMarks(load, FIRST).error()).startsWith("MARK_CONFLICT");
    assertThat(file).exists();
    assertThat(rows(table)).isEqualTo("[[1]]");
  }

  @Test
  void otherStatementsLargeMarksAndOtherUsersAreRefused() {
    String table = create(Kind.PLAIN);
    String large = "x".repeat(WriteMarks.MAX_BYTES_PER_TABLE);

    assertThat(admin.askWithMarks("select 1", FIRST).error()).startsWith("NOT_SUPPORTED");
    assertThat(insert(table, 1, WriteMarks.set("m", Optional.empty(), large)))
        .startsWith("STATEMENT_TOO_LARGE");
    assertThatThrownBy(() -> server.client("mallory", new TestAccessControl()).marks(table))
        .hasMessageContaining("Permission denied");
  }

  @Test
  void marksFollowRenamesInAMetastoreWithoutTableIds() throws Exception {
    String table = create(Kind.PLAIN);
    server.metastore().table("default", table).unsetId();
    assertThat(insert(table, 1, FIRST)).isEmpty();

    run("alter table " + table + " rename to without_id");
    assertThat(insert("without_id", 2, WriteMarks.set("m", Optional.of("1"), "2"))).isEmpty();
    run("alter table without_id rename to " + table);

    assertThat(admin.marks(table)).isEqualTo(Map.of("m", "2"));
  }

  @Test
  void aRenameInAnotherEngineStopsWritesInAMetastoreWithoutTableIds() throws Exception {
    String table = create(Kind.PLAIN);
    server.metastore().table("default", table).unsetId();
    assertThat(insert(table, 1, FIRST)).isEmpty();

    server
        .storage()
        .editors()
        .tableEditor()
        .rename(new TableName("default", table), new TableName("default", "by_spark"), "");

    assertThat(insert("by_spark", 1, FIRST)).contains("give it its former name");
    run("alter table by_spark rename to " + table);
    assertThat(admin.marks(table)).isEqualTo(Map.of("m", "1"));
  }
}
