package io.nyala.inprocess.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.planner.testing.TestAccessControl;
import io.nyala.server.takeover.MovingClient;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.hive.service.rpc.thrift.TExecuteStatementReq;
import org.apache.hive.service.rpc.thrift.TGetOperationStatusReq;
import org.apache.hive.service.rpc.thrift.TOperationHandle;
import org.apache.hive.service.rpc.thrift.TOperationState;
import org.apache.thrift.TException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The empty table of a dead coordinator's CREATE TABLE AS does not wait for the client. */
@Tag("ci")
final class OrphanedCreationTest {
  @Test
  void theTableIsDroppedAndAReturningClientGetsItAgain(@TempDir Path data, @TempDir Path policies)
      throws Exception {
    try (FreezableCoordinators pair = new FreezableCoordinators(data, policies)) {
      MovingClient client = pair.openSession();
      CompletableFuture<Boolean> frozen = pair.freezeAt("storage.commit.before-decision");
      TExecuteStatementReq request =
          new TExecuteStatementReq(client.session, "create table t as select 2 a");
      request.setRunAsync(true);
      TOperationHandle operation = client.thrift.ExecuteStatement(request).getOperationHandle();
      FreezableCoordinators.await(frozen);

      cleanUp(pair);
      assertThat(pair.run("show tables")).as("while the owner is live").isEqualTo("[[t]]");
      pair.first.zooKeeper.expire();
      cleanUp(pair);
      assertThat(pair.run("show tables")).isEqualTo("[]");

      client.at(pair.second.endpoint);
      TOperationState state;
      do {
        state =
            client.thrift.GetOperationStatus(new TGetOperationStatusReq(operation))
                .getOperationState();
      } while (state == TOperationState.PENDING_STATE || state == TOperationState.RUNNING_STATE);
      assertThat(state).isEqualTo(TOperationState.FINISHED_STATE);
      cleanUp(pair);
      pair.thaw(true);
      assertThat(pair.run("select a from t")).isEqualTo("[[2]]");
    }
  }

  private static void cleanUp(FreezableCoordinators pair) {
    for (int round = 0; round < 10; round++) {
      pair.second.housekeeping.cleanUpStorage();
      pair.second.housekeeping.cleanUpRecords();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "table t as select 2 a",
        "table t partitioned by (a) as select 1 b, 2 a",
        "transactional table t stored as orc as select 2 a",
        "materialized view t disable rewrite as select a from source"
      })
  void nobodyUsesTheTableBeforeItHasItsRows(
      String created, @TempDir Path data, @TempDir Path policies) throws Exception {
    try (FreezableCoordinators pair = new FreezableCoordinators(data, policies)) {
      pair.run("create table source as select 2 a");
      MovingClient client = pair.openSession();
      CompletableFuture<Boolean> frozen = pair.freezeAt("storage.commit.before-intent");
      TExecuteStatementReq request = new TExecuteStatementReq(client.session, "create " + created);
      CompletableFuture<Boolean> ended =
          CompletableFuture.supplyAsync(() -> {
            try {
              MovingClient.assertSuccess(client.thrift.ExecuteStatement(request).getStatus());
              return true;
            } catch (TException e) {
              throw new IllegalStateException(e);
            }
          });
      FreezableCoordinators.await(frozen);

      var other = pair.second.server.client(TestAccessControl.ADMIN, new TestAccessControl());
      pair.second.server.storage().catalog().catchUpWithChanges();
      for (String sql : List.of("select count(*) from t", "insert into source select a from t")) {
        assertThat(other.ask(sql).error()).contains("still being created");
      }
      assertThat(pair.run("show create table t")).doesNotContain("filled");

      pair.thaw(true);
      FreezableCoordinators.await(ended);
      assertThat(other.ask("select a from t").text()).isEqualTo("[[2]]");
    }
  }

  @Test
  void aSurvivorOpensTheTableIfItsRowsWereCommitted(@TempDir Path data, @TempDir Path policies)
      throws Exception {
    try (FreezableCoordinators pair = new FreezableCoordinators(data, policies)) {
      MovingClient client = pair.openSession();
      CompletableFuture<Boolean> frozen = pair.freezeAt("storage.commit.after-decision");
      TExecuteStatementReq request =
          new TExecuteStatementReq(client.session, "create table t as select 2 a");
      request.setRunAsync(true);
      MovingClient.assertSuccess(client.thrift.ExecuteStatement(request).getStatus());
      FreezableCoordinators.await(frozen);

      cleanUp(pair);
      pair.first.zooKeeper.expire();
      cleanUp(pair);

      assertThat(pair.run("select a from t")).isEqualTo("[[2]]");
      pair.thaw(true);
    }
  }
}
