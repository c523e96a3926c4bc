package io.nyala.server.cluster;

import static io.nyala.server.takeover.MovingClient.assertSuccess;
import static io.nyala.server.takeover.MovingClient.awaitThat;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.server.cluster.CoordinatorDrain.BackgroundWork;
import io.nyala.server.operation.StatementRequest;
import io.nyala.server.session.Session;
import io.nyala.server.takeover.MovingClient;
import io.nyala.server.takeover.TwoCoordinators;
import io.nyala.server.thrift.TestEndpoint;
import java.io.IOException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.apache.hive.service.rpc.thrift.TCancelOperationReq;
import org.apache.hive.service.rpc.thrift.TCloseOperationReq;
import org.apache.hive.service.rpc.thrift.TExecuteStatementReq;
import org.apache.hive.service.rpc.thrift.TExecuteStatementResp;
import org.apache.hive.service.rpc.thrift.TOpenSessionReq;
import org.apache.hive.service.rpc.thrift.TOperationHandle;
import org.apache.hive.service.rpc.thrift.TStatus;
import org.apache.thrift.TException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The first of two coordinators drains. */
final class CoordinatorDrainTest {
  private final TwoCoordinators pair = new TwoCoordinators();
  private final TestEndpoint first = pair.first;
  private final AtomicInteger compactions = new AtomicInteger();
  private final AtomicBoolean isStopped = new AtomicBoolean();

  CoordinatorDrainTest() throws IOException {}

  @AfterEach
  void stop() {
    pair.close();
  }

  private CoordinatorDrain begin(Duration notice) {
    BackgroundWork work =
        new BackgroundWork(
            "compaction", "compactions", () -> isStopped.set(true), compactions::get);
    CoordinatorDrain drain =
        new CoordinatorDrain(
            first.sessions, first.operations, List.of(work), notice, first.takeover::handOver);
    drain.stopAcceptingWork();
    return drain;
  }

  private MovingClient open() throws TException {
    return MovingClient.open(first, "alice", Map.of());
  }

  private TStatus tryToOpen() throws TException {
    return first.httpClient("bob", "127.0.0.1").OpenSession(new TOpenSessionReq()).getStatus();
  }

  /** Sends a statement as Nyala's driver does. */
  private static TExecuteStatementResp executeRepeatably(MovingClient client, String statement)
      throws TException {
    TExecuteStatementReq request = new TExecuteStatementReq(client.session, statement);
    request.setConfOverlay(Map.of(StatementRequest.OPERATION_ID_KEY, UUID.randomUUID().toString()));
    return client.thrift.ExecuteStatement(request);
  }

  @Test
  void duringTheNoticeAllCallsAreServed() throws Exception {
    CoordinatorDrain drain = begin(Duration.ofHours(1));
    assertThat(isStopped).isTrue();
    assertThat(drain.advanceAndListRemaining())
        .containsExactly("load balancers to notice the drain");
    assertThat(open().run("SELECT 1")).hasSize(1);
    assertThat(drain.advanceAndListRemaining()).contains("1 active session");
  }

  @Test
  void aRefusedStatementHasNotRunAndTheSessionContinuesElsewhere() throws Exception {
    MovingClient client = open();
    client.run("use sales");
    compactions.set(2);
    CoordinatorDrain drain = begin(Duration.ZERO);
    assertThat(drain.advanceAndListRemaining()).contains("2 compactions");

    assertThat(tryToOpen().getSqlState()).isEqualTo("08S02");
    assertThat(executeRepeatably(client, "use other").getStatus().getSqlState()).isEqualTo("08S02");
    assertThat(client.run("select current_database()")).containsExactly("sales"); // Hive's driver

    compactions.set(0);
    awaitThat(() -> drain.advanceAndListRemaining().isEmpty());
    assertThat(first.sessions.openSessions()).isEmpty();
    first.close();
    assertThat(client.at(pair.second).run("select current_database()")).containsExactly("sales");
  }

  @Test
  void runningStatementsAndUnfetchedResultsAreAwaited() throws Exception {
    MovingClient client = open();
    TExecuteStatementReq slow = new TExecuteStatementReq(client.session, "slow");
    slow.setRunAsync(true);
    TOperationHandle running = client.thrift.ExecuteStatement(slow).getOperationHandle();
    TOperationHandle finished = client.execute("SELECT 1").getOperationHandle();
    CoordinatorDrain drain = begin(Duration.ZERO);
    awaitThat(
        () ->
            drain
                .advanceAndListRemaining()
                .containsAll(List.of("1 running statement", "1 unfetched result")));

    assertSuccess(executeRepeatably(client, "use sales").getStatus());
    assertSuccess(client.fetch(finished).getStatus());
    assertSuccess(client.thrift.CloseOperation(new TCloseOperationReq(finished)).getStatus());
    assertThat(drain.advanceAndListRemaining()).contains("1 running statement");
    assertSuccess(client.thrift.CancelOperation(new TCancelOperationReq(running)).getStatus());
    awaitThat(() -> drain.advanceAndListRemaining().isEmpty());
  }

  @Test
  void aSessionThatCannotMoveIsAwaited() {
    Session bound =
        first.sessions.open(TestEndpoint.identities().identify("bob@NYALA.TEST", "127.0.0.1"), 7);
    CoordinatorDrain drain = begin(Duration.ZERO);
    assertThat(drain.advanceAndListRemaining()).containsExactly("1 session that cannot move");
    first.sessions.close(bound);
    assertThat(drain.advanceAndListRemaining()).isEmpty();
  }

  @Test
  void aStatementThatStartsDuringTheHandoverIsAwaited() throws Exception {
    MovingClient client = open();
    TExecuteStatementReq slow = new TExecuteStatementReq(client.session, "slow");
    slow.setRunAsync(true);
    Predicate<Session> startStatement =
        session -> {
          try {
            assertSuccess(client.thrift.ExecuteStatement(slow).getStatus());
            return true;
          } catch (TException e) {
            throw new AssertionError(e);
          }
        };
    CoordinatorDrain drain =
        new CoordinatorDrain(
            first.sessions, first.operations, List.of(), Duration.ZERO, startStatement);
    drain.stopAcceptingWork();
    awaitThat(() -> first.sessions.openSessions().get(0).isIdleFor(Duration.ZERO));
    assertThat(drain.advanceAndListRemaining()).containsExactly("1 running statement");
  }

  @Test
  void theClientOfASessionThatIsTooLargeToMoveIsNotSentAway() throws Exception {
    MovingClient client = open();
    Random random = new Random(1);
    for (int i = 0; i < 4; i++) {
      byte[] noise = new byte[30_000];
      random.nextBytes(noise);
      client.run("set big" + i + "=" + HexFormat.of().formatHex(noise));
    }
    assertThat(begin(Duration.ZERO).advanceAndListRemaining()).isNotEmpty();
    assertSuccess(executeRepeatably(client, "use sales").getStatus());
  }
}
