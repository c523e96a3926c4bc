package io.nyala.server.operation;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.error.RedactedFailure;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Converts exceptions into the errors that clients receive. The errors use HiveServer2's wording,
 * because clients parse the message text.
 */
public final class ClientErrors {
  private static final Logger LOG = LoggerFactory.getLogger(ClientErrors.class);

  private ClientErrors() {}

  /** Returns the error for a failed compilation. */
  public static NyalaException compilationError(String queryId, Throwable failure) {
    return withPrefix(HiveErrors.WHILE_COMPILING, queryId, failure);
  }

  /**
   * Returns the error for a failed execution. As in Hive, a DDL statement that fails while it runs
   * gets the message prefix of a compilation error.
   */
  public static NyalaException executionError(String queryId, Throwable failure) {
    boolean isDdlFailure =
        failure instanceof NyalaException nyalaError
            && HiveErrors.isFromDdlTask(String.valueOf(nyalaError.getMessage()));
    return withPrefix(
        isDdlFailure ? HiveErrors.WHILE_COMPILING : HiveErrors.WHILE_PROCESSING, queryId, failure);
  }

  private static NyalaException withPrefix(String prefix, String queryId, Throwable failure) {
    if (!(failure instanceof NyalaException nyalaError)) {
      LOG.error("query {} failed unexpectedly", queryId, RedactedFailure.of(failure));
      return new NyalaException(
          ErrorCode.INTERNAL_ERROR,
          prefix
              + HiveErrors.FAILED
              + "internal error. Details are in the server's log under query "
              + queryId,
          failure);
    }
    String message = String.valueOf(nyalaError.getMessage());
    boolean needsNoPrefix =
        HiveErrors.hasPhasePrefix(message)
            || nyalaError.code() == ErrorCode.CANCELED
            || nyalaError.code() == ErrorCode.TIMED_OUT;
    if (needsNoPrefix) {
      return nyalaError;
    }
    String failureText =
        message.startsWith(HiveErrors.FAILED) ? message : HiveErrors.FAILED + message;
    return new NyalaException(nyalaError.code(), prefix + failureText, nyalaError);
  }

  /** Returns the error for a failed Thrift call that was not compiling or running a statement. */
  public static NyalaException callError(Throwable failure) {
    if (failure instanceof NyalaException nyalaError) {
      return nyalaError;
    }
    LOG.error("a Thrift call failed unexpectedly", RedactedFailure.of(failure));
    return new NyalaException(
        ErrorCode.INTERNAL_ERROR, "Internal error. Details are in the server's log", failure);
  }
}
