package io.nyala.storage.orc.stream;

/**
 * Thrown if the content of a stream violates the ORC format. The message does not name the file or
 * the column; the code that catches the exception adds these names.
 */
public final class CorruptStreamException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public CorruptStreamException(String message) {
    super(message);
  }

  public CorruptStreamException(String message, Throwable cause) {
    super(message, cause);
  }
}
