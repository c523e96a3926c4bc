package io.nyala.storage.text;

/**
 * Thrown if a line is not a valid row. The message does not contain any text of the line, because
 * the user might lack permission to see that data.
 */
final class MalformedLineException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int position;

  /**
   * Creates an exception.
   *
   * @param position position in the line buffer at which the problem was found
   */
  MalformedLineException(int position, String message) {
    super(message);
    this.position = position;
  }

  int position() {
    return position;
  }
}
