package io.nyala.inprocess.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.server.takeover.MovingClient;
import java.nio.file.Path;
import org.apache.hive.service.rpc.thrift.TExecuteStatementReq;
import org.apache.hive.service.rpc.thrift.TExecuteStatementResp;
import org.apache.hive.service.rpc.thrift.TGetOperationStatusReq;
import org.apache.hive.service.rpc.thrift.TOperationState;
import org.apache.thrift.TException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client that does not number its requests repeats one at the same coordinator. */
final class LostReplyTest {
  private MovingClient client;

  private TExecuteStatementResp insert() throws TException {
    var request = new TExecuteStatementReq(client.session, "insert into t values (2)");
    request.setRunAsync(true);
    return client.copyAtCall(0).thrift.ExecuteStatement(request);
  }

  private void awaitSuccess(TExecuteStatementResp reply) throws TException {
    var request = new TGetOperationStatusReq(reply.getOperationHandle());
    TOperationState state;
    do {
      state = client.thrift.GetOperationStatus(request).getOperationState();
    } while (state == TOperationState.PENDING_STATE || state == TOperationState.RUNNING_STATE);
    assertThat(state).isEqualTo(TOperationState.FINISHED_STATE);
  }

  @Test
  void onlyARepeatAfterAnUnusedHandleIsRefused(@TempDir Path directory, @TempDir Path policies)
      throws Exception {
    try (var pair = new FreezableCoordinators(directory, policies)) {
      pair.run("create table t (a int)");
      client = pair.openSession();
      TExecuteStatementResp lost = insert();
      assertThat(insert().getStatus().getSqlState()).isEqualTo("40003");
      awaitSuccess(lost);
      assertThat(pair.run("select count(*) from t")).isEqualTo("[[1]]");

      awaitSuccess(insert());
      awaitSuccess(insert());
      assertThat(pair.run("select count(*) from t")).isEqualTo("[[3]]");
    }
  }
}
