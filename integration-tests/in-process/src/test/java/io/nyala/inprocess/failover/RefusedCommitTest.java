package io.nyala.inprocess.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.inprocess.secrecy.LocalFiles;
import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.inprocess.secrecy.StatementOutcome;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.source.SinkReport;
import io.nyala.storage.commit.WriteTransaction.TargetOutput;
import io.nyala.storage.commit.WriteTransactionService.Target;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.apache.hadoop.security.AccessControlException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commits of plain tables whose renames the file system refuses, and the trash of overwrites. */
@Tag("ci")
final class RefusedCommitTest {
  private static final String OVERWRITE =
      "insert overwrite table t values (10, 1), (20, 2), (30, 3)";
  private static final TableName NAME = new TableName("default", "t");
  private static final String OLD_ROWS = "[[1], [2]]";
  private static final String NEW_ROWS = "[[10], [20], [30]]";

  private static volatile BiPredicate<String, String> isRefused = (source, target) -> false;
  private static Path directory;
  private static LocalServer server;
  private static LocalServer.Client admin;
  private static int caseNumber;

  private Path table;

  /** The local disk with a trash in the test's directory. Refuses chosen renames. */
  public static final class RenameRefusingFiles extends LocalFiles {
    @Override
    public boolean rename(org.apache.hadoop.fs.Path source, org.apache.hadoop.fs.Path target)
        throws IOException {
      if (isRefused.test(source.toString(), target.toString())) {
        throw new AccessControlException("Permission denied by the test");
      }
      return super.rename(source, target);
    }

    @Override
    public org.apache.hadoop.fs.Path getHomeDirectory() {
      return new org.apache.hadoop.fs.Path("file:" + directory);
    }
  }

  @BeforeAll
  static void start(@TempDir Path temporary) throws Exception {
    directory = temporary;
    server =
        LocalServer.withSettings(
            directory,
            Map.of(
                "fs.file.impl",
                RenameRefusingFiles.class.getName(),
                "fs.file.impl.disable.cache",
                "true",
                "fs.trash.interval",
                "60"));
  }

  @AfterAll
  static void stop() throws Exception {
    server.close();
  }

  @BeforeEach
  void createTable() {
    admin = server.client(TestAccessControl.ADMIN, new TestAccessControl());
    table = directory.resolve("t" + caseNumber++);
    run("create external table t (i int) partitioned by (p int) location '" + table + "'");
    run("insert into t values (1, 1), (2, 2)");
  }

  @AfterEach
  void leavesNoCommit() {
    allowAll();
    server.recover();
    String commits = run("show commits").text();
    run("drop table t");
    assertThat(commits).isEqualTo("[]");
  }

  private static void allowAll() {
    isRefused = (source, target) -> false;
  }

  private static StatementOutcome run(String sql) {
    StatementOutcome outcome = admin.ask(sql);
    assertThat(outcome.error()).as(sql).isEmpty();
    return outcome;
  }

  private static String rowsOfFiles(Path root) throws IOException {
    List<List<String>> rows = new ArrayList<>();
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
        if (!("/" + root.relativize(file)).contains("/.")) {
          rows.add(Files.readAllLines(file));
        }
      }
    }
    return rows.toString();
  }

  private void assertRowsForAllEngines(String rows) throws IOException {
    assertThat(run("select i from t order by i").text()).isEqualTo(rows);
    assertThat(rowsOfFiles(table)).isEqualTo(rows);
  }

  /** Stops a statement as a crash would, and returns its query id. */
  private static String interrupt(String sql, String point) {
    server.atFaultPoint(
        "storage.commit." + point,
        () -> {
          throw new NyalaException(ErrorCode.STORAGE_ERROR, "injected");
        });
    assertThat(admin.ask(sql).error()).startsWith("OUTCOME_UNKNOWN");
    return server.storage().commits().unfinished().list().get(0).record().queryId();
  }

  @ParameterizedTest
  @ValueSource(strings = {OVERWRITE, "truncate table t force"})
  void statementFailsIfAnOldFileCannotBeRemoved(String sql) throws IOException {
    isRefused = (source, target) -> source.startsWith("file:" + table + "/p=2/");
    assertThat(admin.ask(sql).error()).contains("No rows were written", "denied by the test");
    assertRowsForAllEngines(OLD_ROWS);
    assertThat(run("show partitions t").text()).isEqualTo("[[p=1], [p=2]]");
    assertThat(run("show commits").rows()).isEmpty();
  }

  @Test
  void refusedLoadReturnsItsFileEvenIfTheDirectoryIsGone() throws IOException {
    Path landing = Files.createDirectory(directory.resolve("landing"));
    Path source = Files.writeString(landing.resolve("f"), "5\n");
    server.atFaultPoint(
        "storage.commit.move", () -> assertThat(landing.toFile().delete()).isTrue());
    isRefused = (from, target) -> target.contains("/p=1/");
    assertThat(admin.ask("load data inpath '" + source + "' into table t partition (p=1)").error())
        .contains("No rows were written");
    assertThat(source).hasContent("5");
    assertRowsForAllEngines(OLD_ROWS);
  }

  @ParameterizedTest
  @ValueSource(strings = {"into", "overwrite"})
  void undoneWriteDoesNotBringBackADroppedPartition(String mode) {
    run("alter table t drop partition (p=2)");
    isRefused = (source, target) -> target.endsWith(".applied");
    assertThat(admin.ask("insert " + mode + " table t values (7, 2)").error()).contains("No rows");
    assertThat(run("select i from t").text()).isEqualTo("[[1]]");
  }

  @Test
  void repairFindsTheRowsOfAnotherEngineInAnUndonePartition() throws IOException {
    run("alter table t drop partition (p=2)");
    isRefused = (source, target) -> target.endsWith(".applied");
    assertThat(admin.ask("insert into t values (7, 2), (7, 3), (7, 4)").error())
        .contains("No rows");
    allowAll();

    Files.writeString(Files.createDirectories(table.resolve("p=3")).resolve("part-0"), "3\n");
    server.storage().recover();
    assertThat(run("show partitions t").text()).isEqualTo("[[p=1]]");
    run("msck repair table t");

    assertThat(run("select i from t where p <> 2 order by i").text()).isEqualTo("[[1], [3]]");
  }

  @Test
  void recoveryDeletesObsoleteNotesDespiteAnUnreadableOne() throws IOException {
    Path notes = Path.of(server.storage().catalog().commitLog().directory().toUri().getPath());
    Path obsolete = Files.writeString(notes.resolve("a.b.withdrawn-partitions"), "old");
    Path unreadable = Files.writeString(notes.resolve("damaged.move"), "?");

    server.storage().recover();

    assertThat(obsolete).doesNotExist();
    Files.delete(unreadable);
  }

  @Test
  void eachStatementHasItsOwnTreeInTheTrash() throws IOException {
    assertThat(run(OVERWRITE).log()).anyMatch(line -> line.contains("/.Trash/Current/"));
    assertThat(run("truncate table t force").log()).anyMatch(line -> line.contains("/.Trash/"));
    assertRowsForAllEngines("[]");
    assertThat(rowsInTrash()).containsExactlyInAnyOrder(OLD_ROWS, NEW_ROWS);
  }

  private List<String> rowsInTrash() throws IOException {
    List<String> rows = new ArrayList<>();
    try (Stream<Path> trees =
        Files.list(Files.createDirectories(directory.resolve(".Trash/Current")))) {
      for (Path tree :
          trees.map(each -> Path.of(each + table.toString())).filter(Files::exists).toList()) {
        rows.add(rowsOfFiles(tree));
      }
    }
    return rows;
  }

  @ParameterizedTest
  @ValueSource(strings = {"auto.purge", "skip.trash"})
  void aPropertySkipsTheTrash(String key) throws IOException {
    run("alter table t set tblproperties ('" + key + "'='true')");
    run(OVERWRITE);
    assertThat(rowsInTrash()).isEmpty();
    assertThat(table.resolve("p=1").toFile().list()).hasSize(1);
  }

  @Test
  void filesWaitForATrashThatRefusesThem() throws IOException {
    isRefused = (source, target) -> target.contains(".Trash");
    assertThat(run(OVERWRITE).log())
        .anyMatch(line -> line.contains("hidden files will follow later"));
    assertRowsForAllEngines(NEW_ROWS);
    String id = server.storage().commits().unfinished().list().get(0).record().queryId();
    assertThat(admin.ask("abort commit '" + id + "'").error()).contains("cannot be undone");
    allowAll();
    server.recover();
    assertThat(rowsInTrash()).containsExactly(OLD_ROWS);
  }

  @ParameterizedTest
  @ValueSource(strings = {"after-decision", "before-applied", "delete"})
  void administratorAbortsOrFinishesACommit(String point) throws IOException {
    run("abort commit '" + interrupt(OVERWRITE, point) + "'");
    assertRowsForAllEngines(OLD_ROWS);
    String id = interrupt(OVERWRITE, point);
    run("finish /* now */ commit '" + id + "'");
    assertRowsForAllEngines(NEW_ROWS);
    assertThat(admin.ask("abort commit '" + id + "'").error()).contains("has ended");
  }

  @Test
  void stuckCommitIsCountedAndCanBeForgotten() {
    isRefused = (source, target) -> target.contains(".Trash");
    run(OVERWRITE);
    server.recover();
    assertThat(server.storage().commits().unfinished().stuckCount()).isEqualTo(1);
    assertThat(run("show commits").text())
        .contains("default.t, APPLIED, false", "denied by the test");
    String id = server.storage().commits().unfinished().list().get(0).record().queryId();
    assertThat(run("abort commit '" + id + "' force").log())
        .anyMatch(line -> line.contains("stay"));
    assertThat(run("show commits").rows()).isEmpty();
  }

  @Test
  void laterOverwriteIsNotUndoneWithAnEarlierOne() throws IOException {
    isRefused = (source, target) -> source.startsWith("file:" + table + "/p=2/");
    String unused = interrupt(OVERWRITE, "before-deletes");
    run("insert overwrite table t values (0, 1)");
    allowAll();
    server.recover();
    assertRowsForAllEngines("[[0], [2]]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"show commits", "finish commit '%s'", "abort commit '%s' force"})
  void ordinaryUserIsDenied(String sql) {
    LocalServer.Client ann = server.client("ann", new TestAccessControl());
    assertThat(ann.ask("select 1").error()).isEmpty(); // A first statement runs recovery.

    String id = interrupt(OVERWRITE, "after-decision");
    assertThat(ann.ask(sql.replace("%s", id)).error()).startsWith("ACCESS_DENIED");
    assertThat(run("show commits").rows()).hasSize(1);
  }

  @Test
  void repeatedOverwriteReplacesTheFilesOfADroppedPartition() throws IOException {
    run("alter table t drop partition (p=2)");
    isRefused = (source, target) -> target.endsWith(".applied") || target.endsWith(".withdrawn");
    assertThat(admin.ask(OVERWRITE).error()).isNotEmpty();
    allowAll();
    run(OVERWRITE);
    assertRowsForAllEngines(NEW_ROWS);
  }

  @Test
  void truncateIsNotUndoneBelowTheRowsOfAnotherEngine() throws IOException {
    String id = interrupt("truncate table t force", "delete");
    Files.writeString(table.resolve("p=1/spark"), "9\n");
    assertThat(admin.ask("abort commit '" + id + "'").error()).contains("cannot be undone");
    run("finish commit '" + id + "'");
    assertRowsForAllEngines("[[9]]");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void queryWaitsForTheOutcomeOfAnOverwrite(boolean isUndone) throws Exception {
    LocalServer.Client other = server.client(TestAccessControl.ADMIN, new TestAccessControl());
    assertThat(other.ask("select 1").error()).isEmpty();
    FutureTask<String> query =
        new FutureTask<>(() -> other.ask("select i from t order by i").text());
    isRefused = (source, target) -> isUndone && source.startsWith("file:" + table + "/p=2/");
    server.atFaultPoint(
        "storage.commit.before-deletes",
        () -> {
          new Thread(query).start();
          while (!query.isDone() && !isAnyQueryWaiting()) {
            LockSupport.parkNanos(10_000_000);
          }
        });
    assertThat(admin.ask(OVERWRITE).error().isEmpty()).isEqualTo(!isUndone);
    assertThat(query.get()).isEqualTo(isUndone ? OLD_ROWS : NEW_ROWS);
  }

  private static boolean isAnyQueryWaiting() {
    return Thread.getAllStackTraces().values().stream()
        .flatMap(Stream::of)
        .anyMatch(frame -> frame.getMethodName().equals("awaitOverwrites"));
  }

  @Test
  void nobodyReadsRowsThatCanStillBeAborted() throws IOException {
    run("create external table whole (i int) location '" + table + "'");
    String id = interrupt("insert overwrite table t values (10, 1)", "before-deletes");
    isRefused = (source, target) -> target.contains(".nyala-replaced-");
    assertThat(admin.ask("select i from whole limit 1").error()).contains("commit is unfinished");
    assertThatThrownBy(
            () -> server.storage().files().sourceFiles().list(List.of("file:" + table + "/p=1")))
        .hasMessageContaining(id);
    assertThat(run("select i from t where p = 2").text()).isEqualTo("[[2]]");
    run("abort commit '" + id + "'");
    run("drop table whole");
    assertRowsForAllEngines(OLD_ROWS);
  }

  @Test
  void queryAppliesAnInterruptedOverwrite() throws IOException {
    String id = interrupt(OVERWRITE, "delete");
    assertRowsForAllEngines(NEW_ROWS);
    assertThat(admin.ask("abort commit '" + id + "'").error()).contains("cannot be undone");
  }

  @Test
  void appendAppliesAnInterruptedOverwrite() {
    String unused = interrupt(OVERWRITE, "delete");
    run("insert into t values (11, 1)");
    assertThat(run("select sum(i) from t").text()).isEqualTo("[[71]]");
  }

  @Test
  void commitIsNotFinishedInAnotherTableOfTheSameName() throws IOException {
    String id = interrupt(OVERWRITE, "after-decision");
    replaceTableWithoutLocks();
    assertThat(admin.ask("finish commit '" + id + "'").error()).contains("can only be aborted");
    server.recover();
    assertThat(run("show partitions t").rows()).isEmpty();
    assertThat(rowsOfFiles(table)).isEqualTo(OLD_ROWS);
  }

  @Test
  void runningWriteDoesNotCommitToAnotherTableOfTheSameName() {
    TableSnapshot authorized = server.storage().catalog().openSnapshot().table(NAME).orElseThrow();
    var write =
        server
            .storage()
            .writeTransactions()
            .begin(
                List.of(new Target(authorized, "q", true, List.of(), authorized.location())),
                Set.of(),
                "",
                new CancellationToken(),
                1_000);
    replaceTableWithoutLocks();
    TargetOutput nothing = new TargetOutput(new SinkReport(List.of(), List.of()), "p=1", false);
    assertThatThrownBy(() -> write.commit(List.of(nothing)))
        .hasMessageContaining("another owner or location");
    assertThat(run("show partitions t").rows()).isEmpty();
  }

  private void replaceTableWithoutLocks() {
    server.storage().editors().catalogEditor().dropTable(NAME, false);
    run("create external table t (i int) partitioned by (p int) location '" + table + "-other'");
  }

  /** Lets another engine replace a file at the moment at which Nyala renames it. */
  private static void replaceAtRename(Path file) {
    isRefused =
        (source, target) -> {
          if (source.endsWith(file.toString())) {
            try {
              Files.writeString(file, "999\n");
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          }
          return false;
        };
  }

  @Test
  void aMergeKeepsAFileThatIsReplacedAtTheLastMoment() throws IOException {
    run("set hive.concatenate.external.table = true");
    replaceAtRename(Files.writeString(table.resolve("p=1/000000_0"), "5\n"));

    assertThat(admin.ask("alter table t partition (p = 1) concatenate").error())
        .contains("has replaced rows");

    assertThat(admin.ask("select i from t order by i").text()).isEqualTo("[[1], [2], [999]]");
  }

  @Test
  void aLoadKeepsASourceThatIsReplacedAtTheLastMoment() throws IOException {
    run("create transactional table loaded (i int) stored as textfile");
    Path source = Files.writeString(directory.resolve("source.txt"), "5\n");
    replaceAtRename(source);

    run("load data inpath '" + source + "' into table loaded");

    assertThat(admin.ask("select i from loaded").text()).isEqualTo("[[5]]");
    assertThat(source).hasContent("999");
  }
}
