package io.nyala.jdbc.protocol;

import java.nio.ByteBuffer;
import org.apache.hive.service.rpc.thrift.TCLIService;
import org.apache.hive.service.rpc.thrift.TCloseOperationReq;
import org.apache.hive.service.rpc.thrift.TExecuteStatementReq;
import org.apache.hive.service.rpc.thrift.TExecuteStatementResp;
import org.apache.hive.service.rpc.thrift.TFetchOrientation;
import org.apache.hive.service.rpc.thrift.TFetchResultsReq;
import org.apache.hive.service.rpc.thrift.TGetOperationStatusReq;
import org.apache.hive.service.rpc.thrift.TGetOperationStatusResp;
import org.apache.hive.service.rpc.thrift.TGetResultSetMetadataReq;
import org.apache.hive.service.rpc.thrift.TGetResultSetMetadataResp;
import org.apache.hive.service.rpc.thrift.THandleIdentifier;
import org.apache.hive.service.rpc.thrift.TOperationHandle;
import org.apache.hive.service.rpc.thrift.TOperationType;
import org.apache.hive.service.rpc.thrift.TStatus;
import org.apache.thrift.TException;
import org.apache.thrift.protocol.TProtocol;

/**
 * Sends five Thrift calls together, without waiting for the answers in between: execute a
 * statement, get its status, get its columns, fetch rows, and close the statement. A fast statement
 * with a small result then needs only one network round trip.
 *
 * <p>The operation handle is not known when the calls are sent, so the calls after execute contain
 * an all-zero handle. Nyala's server interprets the all-zero handle as the most recent operation on
 * this connection. If the server cannot answer such a call yet, because the statement is still in
 * progress, it returns an error for the call instead of waiting. The server executes the close call
 * only if the earlier answers contained the whole result.
 *
 * <p>Each of the five calls is sent through its own Thrift client object, because a client accepts
 * only the answer to its most recent call.
 */
final class CombinedCalls {
  /**
   * A server that supports combined calls puts this key into the configuration map of its
   * OpenSession response.
   */
  static final String CAPABILITY_KEY = "nyala.calls.of.last.operation";

  private static final TOperationHandle LAST_OPERATION_HANDLE =
      new TOperationHandle(
          new THandleIdentifier(ByteBuffer.allocate(16), ByteBuffer.allocate(16)),
          TOperationType.EXECUTE_STATEMENT,
          false);

  private final BufferedTransport transport;
  private final TCLIService.Client executeClient;
  private final TCLIService.Client statusClient;
  private final TCLIService.Client columnsClient;
  private final FetchResultsClient rowsClient;
  private final TCLIService.Client closeClient;

  CombinedCalls(BufferedTransport transport, TProtocol protocol) {
    this.transport = transport;
    this.executeClient = new TCLIService.Client(protocol);
    this.statusClient = new TCLIService.Client(protocol);
    this.columnsClient = new TCLIService.Client(protocol);
    this.rowsClient = new FetchResultsClient(transport, protocol);
    this.closeClient = new TCLIService.Client(protocol);
  }

  /**
   * The answers to the calls. An error in the answer to the execute call is an error of the
   * statement. An error in another answer only means that the driver must repeat that call with the
   * real operation handle.
   */
  static final class CombinedAnswers {
    final TExecuteStatementResp execute;
    final TGetOperationStatusResp status;
    final TGetResultSetMetadataResp columns;
    final FetchResultsReply rows;
    final TStatus close;

    private CombinedAnswers(
        TExecuteStatementResp execute,
        TGetOperationStatusResp status,
        TGetResultSetMetadataResp columns,
        FetchResultsReply rows,
        TStatus close) {
      this.execute = execute;
      this.status = status;
      this.columns = columns;
      this.rows = rows;
      this.close = close;
    }
  }

  CombinedAnswers sendAndReceiveAll(TExecuteStatementReq request, int maxRows) throws TException {
    transport.deferFlushes();
    executeClient.send_ExecuteStatement(request);
    statusClient.send_GetOperationStatus(new TGetOperationStatusReq(LAST_OPERATION_HANDLE));
    columnsClient.send_GetResultSetMetadata(new TGetResultSetMetadataReq(LAST_OPERATION_HANDLE));
    rowsClient.send(
        new TFetchResultsReq(LAST_OPERATION_HANDLE, TFetchOrientation.FETCH_NEXT, maxRows));
    closeClient.send_CloseOperation(new TCloseOperationReq(LAST_OPERATION_HANDLE));
    transport.stopDeferringAndFlush();
    return new CombinedAnswers(
        executeClient.recv_ExecuteStatement(),
        statusClient.recv_GetOperationStatus(),
        columnsClient.recv_GetResultSetMetadata(),
        rowsClient.receive(),
        closeClient.recv_CloseOperation().getStatus());
  }
}
