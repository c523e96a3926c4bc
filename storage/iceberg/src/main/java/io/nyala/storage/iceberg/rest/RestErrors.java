package io.nyala.storage.iceberg.rest;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.io.IOException;
import org.apache.iceberg.exceptions.CommitStateUnknownException;
import org.apache.iceberg.exceptions.ForbiddenException;
import org.apache.iceberg.exceptions.NotAuthorizedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the user-facing errors for one REST catalog. The catalog's own error messages go only to
 * the log, because they can name objects that the user is not allowed to see.
 */
record RestErrors(String catalogName) {
  private static final Logger LOG = LoggerFactory.getLogger(RestErrors.class);

  /**
   * Returns an error whose message names the catalog and continues with {@code restOfSentence}. An
   * example is "The Iceberg REST catalog lake did not answer".
   */
  NyalaException error(ErrorCode code, String restOfSentence) {
    return new NyalaException(
        code, "The Iceberg REST catalog " + catalogName + " " + restOfSentence);
  }

  NyalaException unreachableError(IOException failure) {
    LOG.warn("The Iceberg REST catalog {} did not answer: {}", catalogName, failure.toString());
    return error(
        ErrorCode.METASTORE_ERROR,
        "did not answer; the server's log has the reason. Try again later");
  }

  /** Returns the error for an interrupted wait, and sets the thread's interrupt flag again. */
  NyalaException interruptedError() {
    Thread.currentThread().interrupt();
    return new NyalaException(
        ErrorCode.CANCELED, "Cancelled while waiting for the Iceberg REST catalog " + catalogName);
  }

  NyalaException credentialsRejectedError() {
    return error(
        ErrorCode.METASTORE_ERROR,
        "did not accept the server's credentials. Ask an administrator to renew them");
  }

  /**
   * Converts an exception of Iceberg's REST client into the error that the user sees.
   *
   * @param request describes the call, in words that can follow "the request to", for example "load
   *     lake__sales.orders"
   */
  NyalaException toClientError(String request, RuntimeException failure) {
    if (failure instanceof NyalaException error) {
      return error;
    }
    LOG.warn(
        "The request to {} failed in the Iceberg REST catalog {}: {}",
        request,
        catalogName,
        failure.toString());
    if (failure instanceof NotAuthorizedException) {
      return credentialsRejectedError();
    }
    if (failure instanceof ForbiddenException) {
      return error(
          ErrorCode.ACCESS_DENIED,
          "does not allow this server to " + request + ". Ask the catalog's administrator");
    }
    if (failure instanceof UnsupportedOperationException) {
      return error(ErrorCode.NOT_SUPPORTED, "does not support the request to " + request);
    }
    if (failure instanceof CommitStateUnknownException) {
      return error(
          ErrorCode.OUTCOME_UNKNOWN,
          "did not confirm the request to "
              + request
              + ", so it is not known whether the change was made. Check whether it took effect"
              + " before you run the statement again");
    }
    return error(
        ErrorCode.METASTORE_ERROR, "failed to " + request + "; the server's log has the reason");
  }
}
