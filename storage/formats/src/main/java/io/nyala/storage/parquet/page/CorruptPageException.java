package io.nyala.storage.parquet.page;

/**
 * Thrown if the content of a page violates the Parquet format. The message names neither the file
 * nor the column; the code that catches the exception adds these names.
 */
public final class CorruptPageException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public CorruptPageException(String message) {
    super(message);
  }

  public CorruptPageException(String message, Throwable cause) {
    super(message, cause);
  }
}
