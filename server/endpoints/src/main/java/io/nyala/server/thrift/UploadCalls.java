package io.nyala.server.thrift;

import static java.util.Objects.requireNonNullElse;

import io.nyala.server.operation.Operation;
import io.nyala.server.operation.OperationService;
import io.nyala.server.session.Session;
import io.nyala.server.upload.StatementUpload;
import io.nyala.server.upload.UploadChunk;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.time.Duration;
import java.util.function.Supplier;
import org.apache.hive.service.rpc.thrift.THandleIdentifier;
import org.apache.hive.service.rpc.thrift.TOperationHandle;
import org.apache.hive.service.rpc.thrift.TOperationType;
import org.apache.hive.service.rpc.thrift.TStatus;
import org.apache.hive.service.rpc.thrift.TStatusCode;
import org.apache.hive.service.rpc.thrift.TUploadDataReq;
import org.apache.hive.service.rpc.thrift.TUploadDataResp;

/**
 * Answers the Thrift call UploadData, with which a client sends one chunk of a file for LOAD DATA
 * LOCAL. {@link UploadChunk} describes the protocol.
 */
final class UploadCalls {
  /**
   * How long a call waits until the statement is ready for the chunk. The call occupies a worker
   * thread during the wait.
   */
  private static final Duration OFFER_TIMEOUT = Duration.ofMillis(500);

  private UploadCalls() {}

  /**
   * Hands the request's chunk to its statement.
   *
   * @param session returns the request's session after checking that it belongs to the caller
   */
  static TUploadDataResp answer(
      TUploadDataReq request, Supplier<Session> session, OperationService operations) {
    TStatus status;
    try {
      status = offer(request, session.get(), operations);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      status = new TStatus(TStatusCode.STILL_EXECUTING_STATUS);
    } catch (RuntimeException e) {
      status = Statuses.error(e);
    }
    // Thrift requires a handle in the response, but the call starts no operation.
    THandleIdentifier none = new THandleIdentifier();
    none.setGuid(new byte[0]);
    none.setSecret(new byte[0]);
    return new TUploadDataResp(status, new TOperationHandle(none, TOperationType.UNKNOWN, false));
  }

  private static TStatus offer(TUploadDataReq request, Session session, OperationService operations)
      throws InterruptedException {
    String path = requireNonNullElse(request.getPath(), "");
    if (path.equals(UploadChunk.PROBE_PATH)) {
      return Statuses.success();
    }
    UploadChunk chunk =
        UploadChunk.parse(path, requireNonNullElse(request.getValues(), new byte[0]));
    Operation operation = operations.requireOperation(chunk.operationId(), session);
    StatementUpload upload = operation.upload().orElseThrow(UploadCalls::noMoreFilesExpectedError);
    return switch (upload.offer(chunk, OFFER_TIMEOUT)) {
      case ACCEPTED -> Statuses.success();
      case BUSY -> new TStatus(TStatusCode.STILL_EXECUTING_STATUS);
      case CLOSED -> answerAfterClose(operation);
    };
  }

  /**
   * Answers an upload call for a statement that accepts no more chunks. Returns the statement's
   * error, or STILL_EXECUTING until that error is known, so that the client repeats the call.
   */
  private static TStatus answerAfterClose(Operation operation) throws InterruptedException {
    return operation.awaitRowsOrEnd(OFFER_TIMEOUT).isTerminal() || operation.hasResultSet()
        ? Statuses.error(operation.failure().orElseGet(UploadCalls::noMoreFilesExpectedError))
        : new TStatus(TStatusCode.STILL_EXECUTING_STATUS);
  }

  private static NyalaException noMoreFilesExpectedError() {
    return new NyalaException(
        ErrorCode.PROTOCOL_ERROR,
        "The client sent bytes for a statement that accepts no more files");
  }
}
