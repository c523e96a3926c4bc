package io.nyala.server.history;

import static io.nyala.planner.testing.TestAccessControl.ADMIN;
import static io.nyala.server.history.StatementState.FINISHED;
import static io.nyala.server.history.StatementState.LOST;
import static io.nyala.server.history.StatementState.RUNNING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.server.history.HistoryCluster.Begun;
import io.nyala.server.history.HistoryCluster.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each coordinator shows each statement of the cluster exactly once, also after failures. */
final class HistoryAcrossCoordinatorsTest {
  private HistoryCluster cluster;
  private Member first;
  private Member second;

  @BeforeEach
  void start(@TempDir Path directory) {
    cluster = new HistoryCluster(directory);
    first = cluster.start("first");
    second = cluster.start("second");
  }

  private static List<StatementState> states(Member member) {
    return page(member).queries().stream().map(QueryRecord::state).toList();
  }

  private static QueryPage page(Member member) {
    return member.as(ADMIN).search(QuerySearch.latest(QuerySearch.MAX_LIMIT));
  }

  @Test
  void aStatementIsShownOnceInEveryStepFromMemoryToTheFiles() throws IOException {
    Begun statement = second.begin("ann", "select 1");
    second.tick();
    assertThat(states(first)).containsExactly(RUNNING);

    second.finish(statement);
    second.storage().publishReport();
    cluster.advance(Duration.ofSeconds(1));
    assertThat(states(first)).containsExactly(FINISHED);

    second.storage().writeEndedStatements();
    cluster.advance(Duration.ofSeconds(1));
    assertThat(states(first)).containsExactly(FINISHED);
    assertThat(states(second)).containsExactly(FINISHED);

    second.tick();
    assertThat(states(first)).containsExactly(FINISHED);
    assertThat(first.as("ann").profile(statement.queryId())).isPresent();
  }

  @Test
  void quickStatementsAndAnIdleCoordinatorDoNotWriteToZooKeeper() throws IOException {
    first.run("ann", "select 1");
    first.storage().publishReport();
    first.tick();

    assertThat(cluster.zooKeeper.writeCount()).isZero();
  }

  @Test
  void theStatementOfAKilledCoordinatorIsLostAtOnceAndStoredLater() throws IOException {
    second.run("ann", "select 1");
    second.begin("ann", "select 2");
    second.tick();
    second.kill();
    assertThat(states(first)).containsExactly(LOST, FINISHED);

    first.storage().runMaintenanceIfLeader();
    assertThat(cluster.zooKeeper.namesBelow("history")).hasSize(1);
    cluster.advance(HistoryStorage.LOSS_CONFIRMATION_TIME);
    first.storage().runMaintenanceIfLeader();

    assertThat(cluster.zooKeeper.namesBelow("history")).isEmpty();
    assertThat(states(cluster.start("third"))).containsExactly(LOST, FINISHED);
  }

  @Test
  void aStatementThatWasStoredJustBeforeTheKillIsNotLost() throws IOException {
    Begun statement = second.begin("ann", "select 1");
    second.tick();
    second.finish(statement);
    second.storage().writeEndedStatements();
    second.kill();
    cluster.advance(Duration.ofDays(2));
    assertThat(states(first)).containsExactly(FINISHED);

    first.storage().runMaintenanceIfLeader();
    cluster.advance(HistoryStorage.LOSS_CONFIRMATION_TIME);
    first.storage().runMaintenanceIfLeader();
    assertThat(states(first)).containsExactly(FINISHED);
  }

  @Test
  void findReturnsTheRecordOfTheCoordinatorThatContinuedAStatement() throws IOException {
    String queryId = second.begin("ann", "select 1").queryId();
    second.tick();
    second.kill();
    cluster.advance(Duration.ofMinutes(1));
    first.finish(first.resume(queryId, "ann", "select 1"));
    first.tick();

    assertThat(states(first)).containsExactly(FINISHED, LOST);
    assertThat(first.as("ann").find(queryId).map(QueryRecord::coordinator)).contains("first");
  }

  @Test
  void aCoordinatorThatStopsStoresAllItsStatements() throws IOException {
    second.run("ann", "select 1");
    second.begin("ann", "select 2");
    second.storage().publishReport();
    second.storage().close();

    assertThat(cluster.zooKeeper.namesBelow("history")).isEmpty();
    assertThat(states(first)).containsExactly(LOST, FINISHED);
  }

  @Test
  void statementsWaitInMemoryAndInZooKeeperWhileHdfsIsDown() throws IOException {
    cluster.files.isDown = true;
    second.run("ann", "select 1");
    assertThatThrownBy(second.storage()::writeEndedStatements).isInstanceOf(IOException.class);
    cluster.advance(Duration.ofSeconds(10));
    second.storage().publishReport();
    assertThat(states(first)).containsExactly(FINISHED);
    assertThat(page(first).warning()).hasValueSatisfying(text -> assertThat(text).contains("HDFS"));

    cluster.files.isDown = false;
    second.tick();
    assertThat(states(first)).containsExactly(FINISHED);
    assertThat(page(first).warning()).isEmpty();
  }

  @Test
  void aBatchWhoseAcknowledgementWasLostIsNotStoredTwice() throws IOException {
    first.run("ann", "select 1");
    cluster.files.losesAcknowledgements = true;
    assertThatThrownBy(first.storage()::writeEndedStatements).isInstanceOf(IOException.class);
    cluster.files.losesAcknowledgements = false;
    first.run("ann", "select 2");
    first.tick();

    assertThat(second.as(ADMIN).countByState(0).byState()).containsEntry(FINISHED, 2L);
  }

  @Test
  void aSearchWarnsWhileZooKeeperIsDownAndStillReadsTheFiles() throws IOException {
    second.run("ann", "select 1");
    second.tick();
    first.connection.cut();

    assertThat(states(first)).containsExactly(FINISHED);
    assertThat(page(first).warning().orElseThrow()).contains("ZooKeeper");
    assertThatThrownBy(() -> first.as("ann").find("unknown")).hasMessageContaining("ZooKeeper");
  }

  @Test
  void longTextsAreCutSoThatTheReportFitsIntoZooKeeper() throws IOException {
    Random random = new Random(1);
    byte[] noise = new byte[8_000];
    for (int i = 0; i < 100; i++) {
      random.nextBytes(noise);
      second.begin("ann", "select x" + HexFormat.of().formatHex(noise));
    }
    second.tick();

    assertThat(first.as("ann").search(QuerySearch.latest(200)).queries())
        .hasSize(100)
        .allMatch(query -> query.statement().endsWith("..."));
  }
}
