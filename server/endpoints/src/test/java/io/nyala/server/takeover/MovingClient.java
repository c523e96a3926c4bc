package io.nyala.server.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.server.thrift.DirectTransport;
import io.nyala.server.thrift.TestEndpoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import org.apache.hive.service.rpc.thrift.TCLIService;
import org.apache.hive.service.rpc.thrift.TCloseOperationReq;
import org.apache.hive.service.rpc.thrift.TCloseSessionReq;
import org.apache.hive.service.rpc.thrift.TColumn;
import org.apache.hive.service.rpc.thrift.TExecuteStatementReq;
import org.apache.hive.service.rpc.thrift.TExecuteStatementResp;
import org.apache.hive.service.rpc.thrift.TFetchOrientation;
import org.apache.hive.service.rpc.thrift.TFetchResultsReq;
import org.apache.hive.service.rpc.thrift.TFetchResultsResp;
import org.apache.hive.service.rpc.thrift.TGetInfoReq;
import org.apache.hive.service.rpc.thrift.TGetInfoType;
import org.apache.hive.service.rpc.thrift.TOpenSessionReq;
import org.apache.hive.service.rpc.thrift.TOpenSessionResp;
import org.apache.hive.service.rpc.thrift.TOperationHandle;
import org.apache.hive.service.rpc.thrift.TProtocolVersion;
import org.apache.hive.service.rpc.thrift.TSessionHandle;
import org.apache.hive.service.rpc.thrift.TStatus;
import org.apache.hive.service.rpc.thrift.TStatusCode;
import org.apache.thrift.TException;
import org.apache.thrift.protocol.TBinaryProtocol;

/** An HTTP client with one session, behind a load balancer that the test controls. */
public final class MovingClient {
  public final TCLIService.Client thrift;
  public TSessionHandle session = new TSessionHandle();
  private TestEndpoint coordinator;
  private final String user;
  private final String address;

  public MovingClient(TestEndpoint coordinator, String user, String address) {
    this(coordinator, user, address, 1);
  }

  private MovingClient(TestEndpoint coordinator, String user, String address, int firstNumber) {
    this.user = user;
    this.address = address;
    this.coordinator = coordinator;
    this.thrift =
        new TCLIService.Client(
            new TBinaryProtocol(new DirectTransport(() -> this.coordinator, user, address))) {
          {
            seqid_ = firstNumber - 1;
          }
        };
  }

  /** Returns a client of the same session whose next call has the given sequence number. */
  public MovingClient copyAtCall(int number) {
    MovingClient copy = new MovingClient(coordinator, user, address, number);
    copy.session = session;
    return copy;
  }

  /** Opens a session from the loopback address. */
  public static MovingClient open(
      TestEndpoint coordinator, String user, Map<String, String> configuration) throws TException {
    MovingClient client = new MovingClient(coordinator, user, "127.0.0.1");
    TOpenSessionReq request = new TOpenSessionReq(TProtocolVersion.HIVE_CLI_SERVICE_PROTOCOL_V10);
    request.setConfiguration(configuration);
    TOpenSessionResp response = client.thrift.OpenSession(request);
    assertSuccess(response.getStatus());
    client.session = response.getSessionHandle();
    return client;
  }

  /** Sends the following calls to another coordinator. */
  public MovingClient at(TestEndpoint other) {
    coordinator = other;
    return this;
  }

  /** Runs a statement until it has rows or has ended. */
  public TExecuteStatementResp execute(String statement) throws TException {
    return thrift.ExecuteStatement(new TExecuteStatementReq(session, statement));
  }

  /** Runs a statement that must succeed, and returns the first column of its result as text. */
  public List<String> run(String statement) throws TException {
    TExecuteStatementResp response = execute(statement);
    assertSuccess(response.getStatus());
    TOperationHandle operation = response.getOperationHandle();
    List<String> values = new ArrayList<>();
    for (boolean hasMore = operation.isHasResultSet(); hasMore; ) {
      TFetchResultsResp page = fetch(operation);
      assertSuccess(page.getStatus());
      List<?> column = valuesOf(page.getResults().getColumns().get(0));
      column.forEach(value -> values.add(value.toString()));
      hasMore = !column.isEmpty();
    }
    assertSuccess(thrift.CloseOperation(new TCloseOperationReq(operation)).getStatus());
    return values;
  }

  private static List<?> valuesOf(TColumn column) {
    if (column.isSetStringVal()) {
      return column.getStringVal().getValues();
    }
    return column.isSetI32Val() ? column.getI32Val().getValues() : column.getI64Val().getValues();
  }

  public TFetchResultsResp fetch(TOperationHandle operation) throws TException {
    return thrift.FetchResults(new TFetchResultsReq(operation, TFetchOrientation.FETCH_NEXT, 1000));
  }

  /** Makes a call that needs the session and changes nothing. */
  public TStatus ping() throws TException {
    return thrift.GetInfo(new TGetInfoReq(session, TGetInfoType.CLI_DBMS_NAME)).getStatus();
  }

  public TStatus close() throws TException {
    return thrift.CloseSession(new TCloseSessionReq(session)).getStatus();
  }

  public static void assertSuccess(TStatus status) {
    assertThat(status.getStatusCode())
        .as(String.valueOf(status.getErrorMessage()))
        .isEqualTo(TStatusCode.SUCCESS_STATUS);
  }

  /** Waits for background work of a coordinator. */
  public static void awaitThat(Callable<Boolean> condition) throws Exception {
    long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
    while (!condition.call()) {
      assertThat(System.nanoTime() - deadline).as("the condition holds in time").isNegative();
      LockSupport.parkNanos(Duration.ofMillis(5).toNanos());
    }
  }
}
