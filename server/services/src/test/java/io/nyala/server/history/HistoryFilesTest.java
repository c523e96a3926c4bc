package io.nyala.server.history;

import static io.nyala.planner.testing.TestAccessControl.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.nyala.security.audit.StatementRecording;
import io.nyala.server.history.HistoryCluster.Member;
import io.nyala.server.store.SharedStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files of the query history: their format, permissions, damage and retention. */
final class HistoryFilesTest {
  @TempDir private Path directory;
  private HistoryCluster cluster;

  @BeforeEach
  void start() {
    cluster = new HistoryCluster(directory);
  }

  private List<Path> files(String suffix) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files
          .filter(file -> Files.isRegularFile(file) && file.toString().endsWith(suffix))
          .toList();
    }
  }

  private List<String> statements() {
    return cluster.start("reader").as(ADMIN).search(QuerySearch.latest(100)).queries().stream()
        .map(QueryRecord::statement)
        .toList();
  }

  /** The fixture must never change, because clusters keep such files after an upgrade. */
  @Test
  void readsVersionOneOfTheFilesAndOfTheReportInZooKeeper() throws Exception {
    Path fixture = Path.of(getClass().getResource("version1").toURI());
    HistoryCluster old = new HistoryCluster(fixture);
    old.start("c2");
    new SharedStore(old.zooKeeper.connect(), new byte[32], "c2")
        .create("history/c2", Gzip.compress(Files.readString(fixture.resolve("report.jsonl"))));
    Member reader = old.start("reader");
    String queryId = "nyala_20260309080000_8f14e45f-ceea-467f-a0e6-5b1d3c7e2a90";

    assertThat(reader.as("ann").countByState(0).byState()).containsEntry(StatementState.FAILED, 1L);
    assertThat(old.files.openedCount(".queries")).as("the index suffices").isZero();
    assertThat(
            reader
                .as("ann")
                .search(
                    QuerySearch.latest(9).withOrder(QuerySearch.Order.CPU).withMinElapsed(1_500))
                .queries())
        .as("an index without maxima excludes nothing")
        .extracting(QueryRecord::queryId)
        .contains(queryId);
    assertThat(reader.as("ann").find(queryId))
        .contains(
            QueryRecord.builder(queryId, "ann", 1773043200250L)
                .realUser("hue")
                .pool("analysts")
                .application("Hue")
                .sessionId("s1")
                .coordinator("c1:10000")
                .database("sales")
                .state(StatementState.FAILED)
                .endedAtMillis(1773043201750L)
                .queuedMillis(200)
                .progress(0.5)
                .statement("insert into totals select * from orders where region = 'north'")
                .fingerprint("0123456789abcdef")
                .settings(Map.of("hive.stats.autogather", "false"))
                .errorCode("STORAGE_ERROR")
                .errorMessage("The disk is full")
                .usage(new QueryUsage(1, 2, 3, 4, 5, 6, 7, 8, 0, 0, 0))
                .tablesRead(List.of("sales.orders"))
                .tablesWritten(List.of("sales.totals"))
                .hasProfile(true)
                .build());
    assertThat(reader.as("ann").profile(queryId).toString()).contains("north");
    assertThat(reader.as(ADMIN).profile(queryId).toString())
        .contains("sales.orders")
        .doesNotContain("north");
    assertThat(reader.as("bob").find("waiting").flatMap(QueryRecord::waiting))
        .contains(new QueryWait("The pool is full.", 2, 1773144060000L));
  }

  @Test
  void onlyTheServiceUserCanReadTheFiles() throws IOException {
    Member member = cluster.start("first");
    member.run("ann", "select a");
    member.storage().close();

    assertThat(files("")).hasSize(3);
    for (Path file : files("")) {
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
          .isEqualTo("rw-------");
    }
  }

  @Test
  void damagedNewerAndIncompleteLinesDoNotHideTheOtherLines() throws IOException {
    Member member = cluster.start("first");
    member.run("ann", "select a");
    member.tick();
    Path file = files(".queries").get(0);
    String line = Files.readString(file);
    Files.writeString(
        file,
        "{\"version\":1,\"query\n"
            + line.replace("\"version\":1", "\"version\":2").replace("nyala_", "newer_")
            + line.replace("select a", "select b").replace("nyala_", "second_")
            + line.replace("nyala_", "incomplete_").strip(),
        StandardOpenOption.APPEND);

    assertThat(statements()).containsExactlyInAnyOrder("select a", "select b");
  }

  @Test
  void aDamagedIndexIsReplacedByReadingTheStatements() throws IOException {
    Member member = cluster.start("first");
    member.run("ann", "select a");
    member.storage().close();
    Files.writeString(files(".index").get(0), "{\"version\":1,\"coun");

    assertThat(statements()).containsExactly("select a");
  }

  @Test
  void theOpenFilesOfAKilledCoordinatorGetAnIndex() throws IOException {
    Member killed = cluster.start("killed");
    killed.run("ann", "select a");
    killed.tick();
    killed.kill();
    Member survivor = cluster.start("first");
    survivor.storage().runMaintenanceIfLeader();
    assertThat(files(".index")).isEmpty();

    cluster.advance(HistoryRetention.ABANDONED_SEGMENT_AGE);
    survivor.storage().runMaintenanceIfLeader();
    assertThat(files(".index")).hasSize(1);
    assertThat(statements()).containsExactly("select a");
  }

  private Member storeOneStatementEach(Duration interval) throws IOException {
    Member member = cluster.start("first");
    for (String column : List.of("a", "b", "c", "d")) {
      cluster.advance(interval);
      member.run("user-" + column, "select " + column + "x".repeat(5_000));
      member.tick();
    }
    return member;
  }

  @Test
  void daysBeforeTheRetentionPeriodAreDeleted() throws IOException {
    cluster.config = new HistoryConfig(Duration.ofDays(2), 1 << 30);
    storeOneStatementEach(Duration.ofDays(1)).storage().runMaintenanceIfLeader();

    assertThat(statements()).map(text -> text.charAt(7)).containsExactly('d', 'c', 'b');
  }

  @Test
  void theOldestFilesAreDeletedAboveTheSizeLimit() throws IOException {
    cluster.config = new HistoryConfig(Duration.ofDays(30), 28_000);
    storeOneStatementEach(Duration.ofHours(1)).storage().runMaintenanceIfLeader();

    assertThat(statements()).map(text -> text.charAt(7)).containsExactly('d', 'c');
  }

  @Test
  void aCoordinatorDoesNotReadTheFileThatItIsWriting() throws IOException {
    Member writer = cluster.start("writer");
    for (long count = 1; count <= 3; count++) {
      writer.run("alice", "SELECT 1");
      writer.tick();

      assertThat(writer.as("alice").countByState(0).byState())
          .containsEntry(StatementState.FINISHED, count);
    }
    assertThat(cluster.files.openedCount(".queries")).isZero();
  }

  @Test
  void onlyALargeSegmentThatBeginsShortlyBeforeTheLimitIsCountedWhole() {
    List<StoredQuery> statements =
        Stream.of(0L, 100_000L)
            .map(start -> new StoredQuery(QueryRecord.builder("id", "ann", start).build(), 0, 0, 0))
            .toList();
    SegmentIndex large = SegmentIndex.of(statements, 4 << 20);

    assertThat(large.isCountedWhole(60_000)).isTrue();
    assertThat(large.isCountedWhole(60_001)).isFalse();
    assertThat(SegmentIndex.of(statements.subList(0, 1), 4 << 20).isCountedWhole(1)).isFalse();
    assertThat(SegmentIndex.of(statements, 1000).isCountedWhole(1)).isFalse();
  }

  @Test
  void aUserWhoFillsTheHistoryLosesOnlyOwnStatements() throws IOException {
    cluster.config = new HistoryConfig(Duration.ofDays(1), 100_000);
    Member member = cluster.start("first");
    String ofBob = member.run("bob", "select b");
    List<String> flood = new ArrayList<>();
    for (int hour = 0; hour < 6; hour++) {
      for (int i = 0; i < 4; i++) {
        flood.add(member.run("ann", "select a" + "x".repeat(5_000)));
      }
      member.tick();
      cluster.advance(Duration.ofHours(1));
    }
    member.tick();
    member.storage().runMaintenanceIfLeader();

    HistoryView view = cluster.start("reader").as(ADMIN);
    assertThat(view.find(ofBob)).isPresent();
    assertThat(view.find(flood.get(0))).as("within the daily share").isPresent();
    assertThat(view.find(flood.get(1))).isEmpty();
    assertThat(view.find(flood.get(flood.size() - 1))).isPresent();
    assertThat(files("").stream().mapToLong(file -> file.toFile().length()).sum())
        .isLessThanOrEqualTo(100_000);
  }

  @Test
  void aFailedBatchIsStoredOnceInBothKindsOfFiles() throws IOException {
    cluster.config = new HistoryConfig(Duration.ofDays(30), 1_000);
    Member member = cluster.start("first");
    List.of("a", "b", "c").forEach(column -> member.run("ann", "select " + column));
    cluster.files.losesAcknowledgements = true;
    assertThatThrownBy(member::tick).isInstanceOf(IOException.class);
    cluster.files.losesAcknowledgements = false;
    member.tick();

    assertThat(files("-excess.queries")).isNotEmpty();
    assertThat(member.as("ann").countByState(0).byState())
        .containsEntry(StatementState.FINISHED, 3L);
  }

  @Test
  void secretsInOldRecordsAreHiddenWhenTheyAreRead() {
    QueryRecord old =
        QueryRecord.builder("q", "ann", 1)
            .statement("alter table t set tblproperties ('password' = hunter2)")
            .errorMessage("cannot recognize hunter2")
            .build();
    var line =
        new ObjectMapper().valueToTree(QueryRecordJson.toJsonMembers(old, StatementRecording.NONE));
    assertThat(StoredQuery.read(line).toString())
        .contains("alter table t")
        .doesNotContain("hunter2");
  }
}
