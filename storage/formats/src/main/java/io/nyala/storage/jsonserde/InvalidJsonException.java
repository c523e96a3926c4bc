package io.nyala.storage.jsonserde;

/**
 * Thrown if a line is not a valid row. The message has no text of the line, which a policy may
 * hide. There is no stack trace, because a table can ignore millions of such lines.
 */
public final class InvalidJsonException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  InvalidJsonException(String message) {
    super(message, null, false, false);
  }
}
