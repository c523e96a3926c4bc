package io.nyala.server.thrift;

import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.apache.hive.service.rpc.thrift.TCLIService;
import org.apache.hive.service.rpc.thrift.TCloseOperationReq;
import org.apache.hive.service.rpc.thrift.TExecuteStatementReq;
import org.apache.hive.service.rpc.thrift.TFetchOrientation;
import org.apache.hive.service.rpc.thrift.TFetchResultsReq;
import org.apache.hive.service.rpc.thrift.TGetColumnsReq;
import org.apache.hive.service.rpc.thrift.TGetInfoReq;
import org.apache.hive.service.rpc.thrift.TGetInfoType;
import org.apache.hive.service.rpc.thrift.TGetOperationStatusReq;
import org.apache.hive.service.rpc.thrift.TGetTablesReq;
import org.apache.hive.service.rpc.thrift.THandleIdentifier;
import org.apache.hive.service.rpc.thrift.TOpenSessionReq;
import org.apache.hive.service.rpc.thrift.TOpenSessionResp;
import org.apache.hive.service.rpc.thrift.TOperationHandle;
import org.apache.hive.service.rpc.thrift.TOperationType;
import org.apache.hive.service.rpc.thrift.TSessionHandle;
import org.apache.thrift.TException;
import org.apache.thrift.protocol.TBinaryProtocol;
import org.apache.thrift.protocol.TMessage;
import org.apache.thrift.transport.TMemoryBuffer;
import org.apache.thrift.transport.TMemoryInputTransport;

/** What a client says after its login, with handles that are good. */
public final class RandomMessages {
  private static final List<String> STATEMENTS =
      List.of(
          "select 1", "rows 10", "types", "empty", "insert", "fail", "broken", "use sales", "?");

  private final Exchange exchange;
  private final Random random;
  private final TSessionHandle session;
  private TOperationHandle operation;

  /** Asks a message of the server and gives its answer. */
  @FunctionalInterface
  public interface Exchange {
    byte[] ask(byte[] message) throws TException;
  }

  private interface Call {
    void send(TCLIService.Client client) throws TException;
  }

  /** Opens a session. */
  public RandomMessages(Exchange exchange, Random random) throws TException {
    this.exchange = exchange;
    this.random = random;
    byte[] hello = message(client -> client.send_OpenSession(new TOpenSessionReq()));
    TOpenSessionResp opened = client(exchange.ask(hello)).recv_OpenSession();
    if (!opened.isSetSessionHandle()) {
      throw new TException(opened.getStatus().getErrorMessage());
    }
    session = opened.getSessionHandle();
    operation =
        new TOperationHandle(
            new THandleIdentifier(session.getSessionId()), TOperationType.EXECUTE_STATEMENT, true);
  }

  private static byte[] message(Call call) throws TException {
    TMemoryBuffer buffer = new TMemoryBuffer(256);
    call.send(new TCLIService.Client(new TBinaryProtocol(buffer)));
    return Arrays.copyOf(buffer.getArray(), buffer.length());
  }

  private static TCLIService.Client client(byte[] answer) throws TException {
    return new TCLIService.Client(
        new TBinaryProtocol(new TMemoryInputTransport(answer)) {
          @Override
          public TMessage readMessageBegin() throws TException {
            TMessage begun = super.readMessageBegin();
            return new TMessage(begun.name, begun.type, 0); // another client has asked
          }
        });
  }

  /** One that has not been sent, unless it begins a statement. */
  public byte[] next() throws TException {
    return switch (random.nextInt(9)) {
      case 0 -> message(c -> c.send_OpenSession(new TOpenSessionReq()));
      case 1 -> message(c -> c.send_GetInfo(new TGetInfoReq(session, TGetInfoType.CLI_DBMS_VER)));
      case 2 -> message(c -> c.send_GetTables(new TGetTablesReq(session)));
      case 3 -> message(c -> c.send_GetColumns(new TGetColumnsReq(session)));
      case 4 ->
          message(
              c ->
                  c.send_FetchResults(
                      new TFetchResultsReq(operation, TFetchOrientation.FETCH_NEXT, 100)));
      case 5 -> message(c -> c.send_GetOperationStatus(new TGetOperationStatusReq(operation)));
      case 6 -> message(c -> c.send_CloseOperation(new TCloseOperationReq(operation)));
      default -> {
        String text = STATEMENTS.get(random.nextInt(STATEMENTS.size()));
        byte[] execute =
            message(c -> c.send_ExecuteStatement(new TExecuteStatementReq(session, text)));
        TOperationHandle begun =
            client(exchange.ask(execute)).recv_ExecuteStatement().getOperationHandle();
        operation = begun == null ? operation : begun;
        yield execute;
      }
    };
  }
}
