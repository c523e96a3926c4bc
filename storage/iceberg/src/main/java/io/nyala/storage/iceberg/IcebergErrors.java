package io.nyala.storage.iceberg;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the client-visible errors for Iceberg tables. */
final class IcebergErrors {
  private static final Logger LOG = LoggerFactory.getLogger(IcebergErrors.class);

  private IcebergErrors() {}

  /**
   * Returns the NOT_SUPPORTED error for a table that uses an unsupported feature or exceeds a
   * limit.
   */
  static NyalaException unsupportedTableError(TableName table, String reason) {
    return new NyalaException(
        ErrorCode.NOT_SUPPORTED, "The Iceberg table " + table + " cannot be read: " + reason);
  }

  /**
   * Converts an exception of the Iceberg library into an error for the client. The original message
   * goes to the log only, because it may quote names and values of the metadata.
   *
   * @param filesDescription describes the files that could not be read, such as "the manifests"
   */
  static NyalaException readError(TableName table, String filesDescription, Exception failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof NyalaException nyalaError) {
        return nyalaError;
      }
      if (cause instanceof InterruptedException) {
        Thread.currentThread().interrupt();
      }
    }
    if (Thread.currentThread().isInterrupted()) {
      return new NyalaException(
          ErrorCode.CANCELED,
          "The statement was cancelled while the files of an Iceberg table were being listed",
          failure);
    }
    LOG.warn("Cannot read {} of the Iceberg table {}", filesDescription, table, failure);
    return new NyalaException(
        ErrorCode.CORRUPT_FILE,
        "Cannot read "
            + filesDescription
            + " of the Iceberg table "
            + table
            + "; the server's log has the reason",
        failure);
  }
}
