package io.nyala.server.web;

import io.nyala.spi.error.NyalaException;
import org.eclipse.jetty.http.HttpStatus;

/** Ends an HTTP request with an error status. The user sees the message. */
public final class WebException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int status;

  WebException(int status, String message) {
    super(message, null, false, false);
    this.status = status;
  }

  public static WebException badRequest(String message) {
    return new WebException(HttpStatus.BAD_REQUEST_400, message);
  }

  public static WebException forbidden(String message) {
    return new WebException(HttpStatus.FORBIDDEN_403, message);
  }

  /**
   * Returns the error for a missing object. Use the same error and message for an object that the
   * user may not see.
   */
  public static WebException notFound(String message) {
    return new WebException(HttpStatus.NOT_FOUND_404, message);
  }

  public static WebException gone(String message) {
    return new WebException(HttpStatus.GONE_410, message);
  }

  public static WebException conflict(String message) {
    return new WebException(HttpStatus.CONFLICT_409, message);
  }

  /**
   * Converts the error of a statement or a service, choosing the HTTP status from the error code.
   */
  static WebException of(NyalaException error) {
    int status =
        switch (error.code()) {
          case TABLE_NOT_FOUND, DATABASE_NOT_FOUND -> HttpStatus.NOT_FOUND_404;
          case STORAGE_LIMIT, FILE_SYSTEM_QUOTA -> HttpStatus.CONFLICT_409;
          case POLICY_UNAVAILABLE -> HttpStatus.SERVICE_UNAVAILABLE_503;
          default ->
              switch (error.code().kind()) {
                case USER -> HttpStatus.BAD_REQUEST_400;
                case ACCESS -> HttpStatus.FORBIDDEN_403;
                case RESOURCE, EXTERNAL -> HttpStatus.SERVICE_UNAVAILABLE_503;
                case INTERNAL -> HttpStatus.INTERNAL_SERVER_ERROR_500;
              };
        };
    return new WebException(status, String.valueOf(error.getMessage()));
  }

  /** Returns the HTTP status of the response. */
  public int status() {
    return status;
  }
}
