package io.nyala.server.session.takeover;

import static io.nyala.server.takeover.MovingClient.assertSuccess;
import static io.nyala.server.takeover.MovingClient.awaitThat;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.server.session.Session;
import io.nyala.server.takeover.MovingClient;
import io.nyala.server.thrift.TestEndpoint;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.apache.hive.service.rpc.thrift.TStatus;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Calls that arrive late are refused, and calls that meet a short outage wait. */
final class DelayedCallsTest {
  private CoordinatorPair pair;
  private MovingClient client;

  @BeforeEach
  void start() throws Exception {
    pair = new CoordinatorPair(TestEndpoint.identities(), Duration.ofMinutes(1));
    client = MovingClient.open(pair.first, "alice", Map.of("use:database", "default"));
  }

  @AfterEach
  void stop() {
    pair.close();
  }

  @Test
  void aLateCallLeavesTheSessionAndItsOperationsAlone() throws Exception {
    assertSuccess(client.at(pair.second).ping());
    var operation = client.execute("rows 10").getOperationHandle();
    Session session = CoordinatorPair.onlySession(pair.second);
    for (TestEndpoint coordinator : List.of(pair.first, pair.second)) {
      assertThat(client.copyAtCall(2).at(coordinator).close().getErrorMessage())
          .contains("Call number 2 was ignored");
    }
    assertSuccess(client.fetch(operation).getStatus());
    assertThat(CoordinatorPair.onlySession(pair.second)).isSameAs(session);
    assertThat(session.callSequence().canIdentifyRetries()).isTrue();
  }

  @Test
  void aProgramMayContinueWithANewThriftClient() throws Exception {
    client.run("use sales");
    assertThat(client.copyAtCall(1).at(pair.second).run("use default")).isEmpty();
  }

  @Test
  void concurrentCallsThatOvertakeEachOtherAreNotRefused() throws Exception {
    assertSuccess(client.copyAtCall(21).ping());
    assertSuccess(client.copyAtCall(20).ping());
    pair.both.killFirst();
    assertSuccess(client.copyAtCall(19).at(pair.second).ping());
  }

  @Test
  void aLateCopyIsRefusedAlthoughAnotherNumberWasSkipped() throws Exception {
    assertSuccess(client.copyAtCall(20).ping());
    assertSuccess(client.copyAtCall(21).ping());
    assertThat(client.copyAtCall(20).ping().getErrorMessage()).contains("was ignored");
  }

  @Test
  void aSessionThatWasOpenedDuringAShortOutageCanBeTakenOverAfterwards() throws Exception {
    pair.both.firstConnection.expire();
    pair.skip(Duration.ofSeconds(6));
    MovingClient opened = pair.open();
    opened.run("use sales");
    pair.firstHdfs.setReachable(false);
    assertSuccess(pair.open().ping());
    pair.firstHdfs.setReachable(true);

    pair.both.firstConnection.restore();
    awaitThat(() -> pair.markers.stream().noneMatch(marker -> marker.contains("alone")));
    pair.both.killFirst();
    assertThat(opened.at(pair.second).run("select current_database()")).containsExactly("sales");
  }

  @Test
  void aNewThriftClientIsNotRefusedAfterAMove() throws Exception {
    client.run("rows 10");
    client.run("use sales");
    MovingClient newClient = client.copyAtCall(1);
    assertSuccess(newClient.ping());
    pair.both.killFirst();
    assertSuccess(newClient.at(pair.second).ping());
  }

  @Test
  void aCallWaitsForZooKeeper() throws Exception {
    pair.both.secondConnection.cut();
    FutureTask<TStatus> call = startAndAwaitSuspension(client.at(pair.second)::ping);
    pair.both.secondConnection.restore();
    assertSuccess(call.get());
  }

  @Test
  void aChangeHasAnUnknownOutcomeInALongOutage() throws Exception {
    pair.both.secondConnection.cut();
    awaitThat(
        () -> {
          pair.skip(Duration.ofMinutes(1));
          return !pair.second.takeover.shouldRepeatCall(Duration.ZERO);
        });
    TStatus status = client.at(pair.second).execute("insert into t values (1)").getStatus();
    assertThat(status.getSqlState()).isEqualTo("40003");
    assertThat(status.getErrorMessage()).doesNotContain("no effect");
    assertThat(client.execute("select 1").getStatus().getSqlState()).isEqualTo("08S02");
  }

  @Test
  void aTakeoverWaitsUntilTheOwnerHasCaughtUp() throws Exception {
    FutureTask<TStatus> call = moveFromOfflineOwner();
    pair.both.firstConnection.restore();
    assertSuccess(call.get());
    assertThat(CoordinatorPair.onlySession(pair.second).currentDatabase()).isEqualTo("sales");
  }

  @Test
  void aTakeoverFailsIfTheOwnerNeverCatchesUp() throws Exception {
    FutureTask<TStatus> call = moveFromOfflineOwner();
    pair.skip(Duration.ofSeconds(31));
    assertThat(call.get().getErrorMessage()).contains("out of date");
  }

  private FutureTask<TStatus> moveFromOfflineOwner() throws Exception {
    pair.both.firstConnection.expire();
    client.run("use sales");
    return startAndAwaitSuspension(client.at(pair.second)::ping);
  }

  private static FutureTask<TStatus> startAndAwaitSuspension(Callable<TStatus> call)
      throws Exception {
    FutureTask<TStatus> task = new FutureTask<>(call);
    Thread thread = new Thread(task);
    thread.start();
    awaitThat(() -> task.isDone() || thread.getState() == Thread.State.WAITING);
    assertThat(task.isDone()).isFalse();
    return task;
  }
}
