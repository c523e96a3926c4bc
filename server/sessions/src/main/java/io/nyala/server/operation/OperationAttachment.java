package io.nyala.server.operation;

/**
 * State that another component attaches to an operation (a client's statement or metadata call),
 * and that is kept until the operation is closed.
 */
public interface OperationAttachment {
  /**
   * Releases the state when the operation is closed. Must not block.
   *
   * @param isFinal true if the client is done with the operation; false if the client may still
   *     continue the operation at another coordinator
   */
  void close(boolean isFinal);
}
