package io.nyala.server.ingest.rows;

import org.eclipse.jetty.http.HttpStatus;

/**
 * The HTTP error for a request that posts a batch of rows. The message may quote the rows, so it
 * goes to the sender only and never to a log.
 */
public final class BatchRefusal extends RuntimeException {
  private static final long UNKNOWN_LINE = -1;

  private final int status;
  private final long line;

  /** Creates an error about the request as a whole, and not about one line of the body. */
  public BatchRefusal(int httpStatus, String message) {
    this(httpStatus, message, 0);
  }

  private BatchRefusal(int status, String message, long line) {
    super(message, null, false, false);
    this.status = status;
    this.line = line;
  }

  /**
   * Returns the error (HTTP 400) for a malformed request or value. The line number can be added
   * later with {@link #atLine}.
   */
  public static BatchRefusal invalid(String message) {
    return new BatchRefusal(HttpStatus.BAD_REQUEST_400, message, UNKNOWN_LINE);
  }

  /**
   * Returns a copy whose message begins with the given line number. Returns this refusal unchanged
   * if it already has a line number or needs none.
   */
  BatchRefusal atLine(long number) {
    return lacksPosition()
        ? new BatchRefusal(status, "Line " + number + ": " + getMessage(), number)
        : this;
  }

  /** Returns whether the message still lacks the column and line at which the problem occurred. */
  boolean lacksPosition() {
    return line == UNKNOWN_LINE;
  }

  /** Returns a client's text in quotes, shortened for a message. */
  public static String quote(String text) {
    int maxCodePoints = 60;
    return text.codePointCount(0, text.length()) <= maxCodePoints
        ? "'" + text + "'"
        : "'" + text.substring(0, text.offsetByCodePoints(0, maxCodePoints)) + "…'";
  }

  public int status() {
    return status;
  }

  /** Returns the line of the body, counted from 1; 0 if the refusal concerns no single line. */
  public long line() {
    return Math.max(0, line);
  }
}
