package io.nyala.jdbc.protocol;

import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.sql.SQLException;
import java.util.regex.Pattern;
import org.apache.hive.service.rpc.thrift.TStatus;
import org.apache.hive.service.rpc.thrift.TStatusCode;

/**
 * Turns the error status of a Thrift call into an exception, and classifies such exceptions for
 * failover.
 */
public final class ServerErrors {
  private static final Pattern TEMPORARY_KERBEROS_FAILURE =
      Pattern.compile("[Cc]lock skew|Ticket not yet valid|ticket is not valid yet");

  /**
   * The SQLSTATE with which a coordinator says that the call had no effect, and that the client
   * should send the call to another coordinator.
   */
  private static final String TRY_OTHER_COORDINATOR_SQLSTATE = "08S02";

  /** Thrown if the server does not know the handle of the session or of the operation. */
  private static final class UnknownHandleException extends SQLException {
    private static final long serialVersionUID = 1L;

    UnknownHandleException(String message, String state, int code) {
      super(message, state, code);
    }
  }

  private ServerErrors() {}

  static void requireSuccess(TStatus status) throws SQLException {
    TStatusCode code = status.getStatusCode();
    if (code == TStatusCode.SUCCESS_STATUS
        || code == TStatusCode.SUCCESS_WITH_INFO_STATUS
        || code == TStatusCode.STILL_EXECUTING_STATUS) {
      return;
    }
    String message = String.valueOf(status.getErrorMessage());
    String state = status.getSqlState() == null ? "HY000" : status.getSqlState();
    throw code == TStatusCode.INVALID_HANDLE_STATUS
        ? new UnknownHandleException(message, state, status.getErrorCode())
        : new SQLException(message, state, status.getErrorCode());
  }

  /** Creates the error for a statement that may take effect, with the server's codes for that. */
  public static SQLException outcomeUnknown(String message) {
    return new SQLException(message, "40003", 50240);
  }

  static boolean asksForOtherCoordinator(SQLException error) {
    return TRY_OTHER_COORDINATOR_SQLSTATE.equals(error.getSQLState());
  }

  /**
   * Returns whether the server refused the call because it has reached a limit on connections,
   * sessions or waiting statements.
   */
  static boolean isOverload(SQLException error) {
    return "53300".equals(error.getSQLState());
  }

  static boolean isUnknownHandle(SQLException error) {
    return error instanceof UnknownHandleException;
  }

  static boolean isLoginRefusal(SQLException error) {
    return "28000".equals(error.getSQLState());
  }

  /**
   * Returns whether a Kerberos login may succeed later: no KDC has answered, or a clock is wrong.
   * The JDK has no public error codes for this, so the texts of sun.security.krb5.internal.Krb5 and
   * of the server's explanations are matched.
   */
  static boolean isTemporaryKerberosFailure(Exception error) {
    for (Throwable cause = error; cause != null; cause = cause.getCause()) {
      if (cause instanceof SocketException
          || cause instanceof SocketTimeoutException
          || TEMPORARY_KERBEROS_FAILURE.matcher(String.valueOf(cause.getMessage())).find()) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether the server could not be reached, so that a later attempt may succeed. */
  static boolean isUnreachable(SQLException error) {
    return "08001".equals(error.getSQLState());
  }
}
