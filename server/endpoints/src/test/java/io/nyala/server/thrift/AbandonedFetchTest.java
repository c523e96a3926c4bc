package io.nyala.server.thrift;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.config.Pools;
import io.nyala.security.identity.AuthenticatedName;
import io.nyala.server.operation.OperationLimits;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.ResultConsumer;
import io.nyala.server.statement.ResultSchema;
import io.nyala.server.takeover.TwoCoordinators;
import io.nyala.server.takeover.read.PositionCookie;
import io.nyala.spi.security.UserIdentity;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.VectorBatch;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.apache.hive.service.rpc.thrift.TCLIService;
import org.apache.hive.service.rpc.thrift.TExecuteStatementReq;
import org.apache.hive.service.rpc.thrift.TFetchOrientation;
import org.apache.hive.service.rpc.thrift.TFetchResultsReq;
import org.apache.hive.service.rpc.thrift.TFetchResultsResp;
import org.apache.hive.service.rpc.thrift.TGetInfoReq;
import org.apache.hive.service.rpc.thrift.TGetInfoType;
import org.apache.hive.service.rpc.thrift.TOpenSessionReq;
import org.apache.hive.service.rpc.thrift.TProtocolVersion;
import org.apache.hive.service.rpc.thrift.TSessionHandle;
import org.apache.hive.service.rpc.thrift.TStatusCode;
import org.apache.thrift.TException;
import org.apache.thrift.protocol.TBinaryProtocol;
import org.apache.thrift.protocol.TMessage;
import org.apache.thrift.protocol.TMessageType;
import org.apache.thrift.transport.TIOStreamTransport;
import org.apache.thrift.transport.TMemoryInputTransport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A fetch that waited for rows has no effect if its client has given it up in the meantime. */
final class AbandonedFetchTest {
  private static final int BATCH_ROWS = 100;
  private static final String ADDRESS = "127.0.0.1";

  /** The calls before this one open the session, start the query and fetch two batches. */
  private static final int WAITING_CALL = 5;

  private final CompletableFuture<Void> resumed = new CompletableFuture<>();
  private final TwoCoordinators both;
  private final TSessionHandle session;
  private final TFetchResultsReq nextRows;

  /** Returns two batches of numbers, and two more after a pause. */
  private record PausingNumbers(CompletableFuture<Void> resumed) implements CompiledStatement {
    @Override
    public Optional<ResultSchema> schema() {
      return Optional.of(
          new ResultSchema(List.of(new ResultSchema.ResultColumn("n", DataType.BIGINT, ""))));
    }

    @Override
    public long run(ResultConsumer consumer, CancellationToken cancellation) {
      for (long batch = 0; batch < 4; batch++) {
        if (batch == 2) {
          resumed.join();
        }
        long[] values = LongStream.range(batch * BATCH_ROWS, (batch + 1) * BATCH_ROWS).toArray();
        consumer.accept(new VectorBatch(BATCH_ROWS, new LongVector(BATCH_ROWS, null, values)));
      }
      return -1;
    }
  }

  /** A fetch at the first coordinator that continues only when the test asks for its answer. */
  private final class HeldFetch {
    private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
    private final CompletableFuture<@Nullable ByteBuffer> reply;

    HeldFetch(int callNumber) throws TException {
      ByteArrayOutputStream call = new ByteArrayOutputStream();
      TBinaryProtocol out = new TBinaryProtocol(new TIOStreamTransport(call));
      out.writeMessageBegin(new TMessage("FetchResults", TMessageType.CALL, callNumber));
      new TCLIService.FetchResults_args(nextRows).write(out);
      UserIdentity alice = TestEndpoint.identities().identify("alice@NYALA.TEST", ADDRESS);
      reply =
          both.first.calls.handleAsync(
              AuthenticatedName.Authority.KERBEROS,
              () -> alice,
              ByteBuffer.wrap(call.toByteArray()),
              new PositionCookie(Optional.empty()),
              /* hasHeaderOfHiveDriver= */ true,
              /* userAgent= */ "",
              tasks::add);
    }

    TFetchResultsResp answer() throws Exception {
      while (!reply.isDone()) {
        requireNonNull(tasks.poll(2, TimeUnit.MINUTES), "the fetch is woken").run();
      }
      ByteBuffer bytes = requireNonNull(reply.get());
      TBinaryProtocol in =
          new TBinaryProtocol(
              new TMemoryInputTransport(bytes.array(), bytes.arrayOffset(), bytes.limit()));
      in.readMessageBegin();
      TCLIService.FetchResults_result result = new TCLIService.FetchResults_result();
      result.read(in);
      return result.getSuccess();
    }
  }

  AbandonedFetchTest() throws IOException, TException {
    both =
        new TwoCoordinators(
            (index, store) ->
                new TestEndpoint(
                    (session, queryId, text, listener) -> new PausingNumbers(resumed),
                    new TestEndpoint.SmallCatalog(),
                    new OperationLimits(
                        1_000, 1 << 20, 10, 10, 1_000, Duration.ofDays(1), Pools.ONE_PER_USER),
                    store));
    TCLIService.Client client = both.first.httpClient("alice", ADDRESS);
    session =
        client.OpenSession(new TOpenSessionReq(TProtocolVersion.HIVE_CLI_SERVICE_PROTOCOL_V10))
            .getSessionHandle();
    nextRows =
        new TFetchResultsReq(
            client.ExecuteStatement(new TExecuteStatementReq(session, "n")).getOperationHandle(),
            TFetchOrientation.FETCH_NEXT,
            BATCH_ROWS);
    for (long batch = 0; batch < 2; batch++) {
      assertThat(firstValue(client.FetchResults(nextRows))).isEqualTo(batch * BATCH_ROWS);
    }
  }

  @AfterEach
  void stop() {
    resumed.complete(null);
    both.close();
  }

  private static long firstValue(TFetchResultsResp response) {
    assertThat(response.getStatus().getStatusCode()).isEqualTo(TStatusCode.SUCCESS_STATUS);
    return response.getResults().getColumns().get(0).getI64Val().getValues().get(0);
  }

  @Test
  void itTakesNoRowsAfterItsRetryWasAnswered() throws Exception {
    HeldFetch abandoned = new HeldFetch(WAITING_CALL);
    HeldFetch retry = new HeldFetch(WAITING_CALL);
    resumed.complete(null);
    assertThat(firstValue(retry.answer())).isEqualTo(2 * BATCH_ROWS);
    HeldFetch next = new HeldFetch(WAITING_CALL + 1);
    assertThat(abandoned.answer().getStatus().getErrorMessage()).contains("a newer fetch");
    assertThat(firstValue(next.answer())).isEqualTo(3 * BATCH_ROWS);
    assertThat(both.first.sessions.openSessions().get(0).callSequence().canIdentifyRetries())
        .isTrue();
  }

  @Test
  void itDoesNotTakeTheSessionBackFromAnotherCoordinator() throws Exception {
    HeldFetch abandoned = new HeldFetch(WAITING_CALL);
    TGetInfoReq info = new TGetInfoReq(session, TGetInfoType.CLI_SERVER_NAME);
    assertThat(both.second.httpClient("alice", ADDRESS).GetInfo(info).getStatus().getStatusCode())
        .isEqualTo(TStatusCode.SUCCESS_STATUS);
    assertThat(abandoned.answer().getStatus().getErrorMessage())
        .contains("has left this coordinator");
    assertThat(both.second.sessions.openSessions()).hasSize(1);
  }
}
