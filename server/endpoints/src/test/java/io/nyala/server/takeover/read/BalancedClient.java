package io.nyala.server.takeover.read;

import io.nyala.security.identity.AuthenticatedName;
import io.nyala.server.thrift.InMemoryTransport;
import io.nyala.server.thrift.TestEndpoint;
import io.nyala.spi.security.UserIdentity;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import org.apache.hive.service.rpc.thrift.TCLIService;
import org.apache.hive.service.rpc.thrift.TCloseOperationReq;
import org.apache.hive.service.rpc.thrift.TCloseSessionReq;
import org.apache.hive.service.rpc.thrift.TColumn;
import org.apache.hive.service.rpc.thrift.TExecuteStatementReq;
import org.apache.hive.service.rpc.thrift.TExecuteStatementResp;
import org.apache.hive.service.rpc.thrift.TFetchOrientation;
import org.apache.hive.service.rpc.thrift.TFetchResultsReq;
import org.apache.hive.service.rpc.thrift.TFetchResultsResp;
import org.apache.hive.service.rpc.thrift.TGetOperationStatusReq;
import org.apache.hive.service.rpc.thrift.TGetOperationStatusResp;
import org.apache.hive.service.rpc.thrift.TGetResultSetMetadataReq;
import org.apache.hive.service.rpc.thrift.TOpenSessionReq;
import org.apache.hive.service.rpc.thrift.TOperationHandle;
import org.apache.hive.service.rpc.thrift.TOperationState;
import org.apache.hive.service.rpc.thrift.TProtocolVersion;
import org.apache.hive.service.rpc.thrift.TSessionHandle;
import org.apache.hive.service.rpc.thrift.TStatus;
import org.apache.hive.service.rpc.thrift.TStatusCode;
import org.apache.thrift.TBase;
import org.apache.thrift.TException;
import org.apache.thrift.TFieldIdEnum;
import org.apache.thrift.protocol.TBinaryProtocol;

/**
 * A session that makes the calls of Hive's JDBC driver over HTTP through a balancer, without a
 * socket. It numbers its calls, keeps the cookie, and sends a call again if the answer is lost.
 */
public final class BalancedClient implements AutoCloseable {
  /** What happens to the coordinator of the session at one call. */
  public enum Fault {
    NONE,
    /** It is lost before the call reaches it. */
    BEFORE_CALL,
    /** It is lost after it has served the call, and before the answer arrives. */
    BEFORE_ANSWER,
    /** Only the connection breaks; the repeated call reaches the same coordinator. */
    LOST_ANSWER
  }

  /** What the client does with the cookie of a response. */
  public enum Cookies {
    KEEPS_LATEST,
    KEEPS_FIRST,
    IGNORES
  }

  public final TCLIService.Client thrift;
  public final TSessionHandle session;
  public Cookies cookies = Cookies.KEEPS_LATEST;

  private final ReadingCoordinators coordinators;
  private final UserIdentity user;
  private IntFunction<Fault> faults = call -> Fault.NONE;
  private Optional<String> cookie = Optional.empty();
  private int coordinator;
  private int calls;

  public BalancedClient(ReadingCoordinators coordinators, String user) throws TException {
    this.coordinators = coordinators;
    this.user = TestEndpoint.identities().identify(user + "@NYALA.TEST", "127.0.0.1");
    this.thrift = new TCLIService.Client(new TBinaryProtocol(new Transport()));
    this.session =
        thrift.OpenSession(new TOpenSessionReq(TProtocolVersion.HIVE_CLI_SERVICE_PROTOCOL_V10))
            .getSessionHandle();
  }

  /** Sets the fault of each further call; these calls are numbered from 0. */
  public void setFaults(IntFunction<Fault> faultOfCall) {
    faults = faultOfCall;
    calls = 0;
  }

  /** Returns the number of calls since {@link #setFaults}. */
  public int calls() {
    return calls;
  }

  /** Lets the balancer send all further calls to the other coordinator. */
  public void move() {
    coordinator++;
  }

  public TestEndpoint coordinator() {
    return coordinators.endpoint(coordinator);
  }

  /** Throws the message of an error status as an IllegalStateException. */
  public static void check(TStatus status) {
    if (status.getStatusCode() != TStatusCode.SUCCESS_STATUS) {
      throw new IllegalStateException(status.getErrorCode() + " " + status.getErrorMessage());
    }
  }

  public TOperationHandle start(String sql, long timeoutSeconds) throws TException {
    TExecuteStatementReq request = new TExecuteStatementReq(session, sql);
    request.setRunAsync(true);
    request.setQueryTimeout(timeoutSeconds);
    TExecuteStatementResp response = thrift.ExecuteStatement(request);
    check(response.getStatus());
    return response.getOperationHandle();
  }

  public TGetOperationStatusResp awaitEnd(TOperationHandle handle) throws TException {
    while (true) {
      TGetOperationStatusResp status =
          thrift.GetOperationStatus(new TGetOperationStatusReq(handle));
      check(status.getStatus());
      if (status.getOperationState() != TOperationState.PENDING_STATE
          && status.getOperationState() != TOperationState.RUNNING_STATE) {
        return status;
      }
    }
  }

  /** Runs a statement until its rows can be fetched. */
  public TOperationHandle execute(String sql) throws TException {
    TOperationHandle handle = start(sql, 0);
    TGetOperationStatusResp status = awaitEnd(handle);
    if (status.getOperationState() != TOperationState.FINISHED_STATE) {
      throw new IllegalStateException(status.getErrorMessage());
    }
    if (status.isHasResultSet()) {
      check(thrift.GetResultSetMetadata(new TGetResultSetMetadataReq(handle)).getStatus());
    }
    return handle;
  }

  /** Returns the next rows, each with its values separated by a bar. */
  public List<String> fetch(TOperationHandle handle, int maxRows) throws TException {
    TFetchResultsResp response =
        thrift.FetchResults(new TFetchResultsReq(handle, TFetchOrientation.FETCH_NEXT, maxRows));
    check(response.getStatus());
    List<String> rows = new ArrayList<>();
    for (TColumn column : response.getResults().getColumns()) {
      TBase<?, ?> typed = (TBase<?, ?>) column.getFieldValue();
      List<?> values = (List<?>) field(typed, 1);
      BitSet nulls = BitSet.valueOf((byte[]) field(typed, 2));
      boolean isFirst = rows.isEmpty();
      for (int row = 0; row < values.size(); row++) {
        String value = nulls.get(row) ? "null" : values.get(row).toString();
        if (isFirst) {
          rows.add(value);
        } else {
          rows.set(row, rows.get(row) + "|" + value);
        }
      }
    }
    return rows;
  }

  private static <F extends TFieldIdEnum> Object field(TBase<?, F> struct, int id) {
    return struct.getFieldValue(struct.fieldForId(id));
  }

  /** Fetches all remaining rows, and closes the operation. */
  public List<String> fetchRest(TOperationHandle handle, int pageRows) throws TException {
    List<String> rows = new ArrayList<>();
    while (rows.addAll(fetch(handle, pageRows))) {
      // Like Hive's driver, the client asks until it gets an empty page.
    }
    TStatus unused = thrift.CloseOperation(new TCloseOperationReq(handle)).getStatus();
    return rows;
  }

  public List<String> query(String sql, int pageRows) throws TException {
    return fetchRest(execute(sql), pageRows);
  }

  @Override
  public void close() throws TException {
    setFaults(call -> Fault.NONE);
    check(thrift.CloseSession(new TCloseSessionReq(session)).getStatus());
  }

  private final class Transport extends InMemoryTransport {
    @Override
    protected ByteBuffer exchange(byte[] request) {
      Fault fault = faults.apply(calls++);
      if (fault == Fault.BEFORE_ANSWER || fault == Fault.LOST_ANSWER) {
        var unused = send(request, new PositionCookie(cookie));
      }
      if (fault == Fault.BEFORE_CALL || fault == Fault.BEFORE_ANSWER) {
        move();
      }
      PositionCookie positions = new PositionCookie(cookie);
      ByteBuffer reply = send(request, positions);
      Optional<String> value = positions.responseValue();
      if (value.isPresent()
          && (cookies == Cookies.KEEPS_LATEST
              || (cookies == Cookies.KEEPS_FIRST && cookie.isEmpty()))) {
        cookie = value.filter(text -> !text.isEmpty());
      }
      return reply;
    }

    private ByteBuffer send(byte[] request, PositionCookie positions) {
      return coordinator()
          .calls
          .handleAsync(
              AuthenticatedName.Authority.KERBEROS,
              () -> user,
              ByteBuffer.wrap(request),
              positions,
              /* hasHeaderOfHiveDriver= */ true,
              /* userAgent= */ "",
              task -> new Thread(task, "balanced-call").start())
          .join();
    }
  }
}
