package io.nyala.server.thrift;

import io.nyala.server.operation.ClientErrors;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.util.List;
import org.apache.hive.service.rpc.thrift.TStatus;
import org.apache.hive.service.rpc.thrift.TStatusCode;

/** Builds the Thrift status of a call. */
final class Statuses {
  private static final String WARNING_PREFIX = "nyala.warning=";

  private Statuses() {}

  /**
   * Adds a warning to the status of a successful call, for {@code Statement.getWarnings} of Nyala's
   * driver. Each reply repeats all warnings of its operation, so a lost reply loses none. Do not
   * pass an error status: Hive's driver reads the info messages of an error as a stack trace.
   */
  static void addWarning(TStatus status, String warning) {
    status.addToInfoMessages(WARNING_PREFIX + warning);
  }

  static TStatus success() {
    return new TStatus(TStatusCode.SUCCESS_STATUS);
  }

  /**
   * Returns an error status in HiveServer2's format. Hive's JDBC driver rebuilds the server's
   * exception from the status's info messages. Each message has four parts: the exception class,
   * the error text, and two numbers that describe the stack trace. The first number is the length
   * of the trace. The second is the index of the last frame that is not shared with the wrapping
   * exception. Nyala sends no stack frames, so the numbers are 0 and -1.
   */
  static TStatus error(Throwable failure) {
    NyalaException clientError = ClientErrors.callError(failure);
    String message = String.valueOf(clientError.getMessage());
    TStatus status =
        new TStatus(
            clientError.code() == ErrorCode.INVALID_HANDLE
                ? TStatusCode.INVALID_HANDLE_STATUS
                : TStatusCode.ERROR_STATUS);
    status.setErrorMessage(message);
    status.setSqlState(clientError.code().sqlState());
    status.setErrorCode(clientError.code().vendorCode());
    status.setInfoMessages(
        List.of("*org.apache.hive.service.cli.HiveSQLException:" + message + ":0:-1"));
    return status;
  }
}
