package io.nyala.server.operation;

/**
 * The life cycle of an operation:
 *
 * <pre>
 * COMPILING → RUNNING → ROWS_READY → FINISHED → CLOSED
 *     |          |           |
 *     +----------+-----------+→ FAILED | CANCELED | TIMED_OUT → CLOSED
 * </pre>
 *
 * An operation goes from RUNNING directly to FINISHED if all of its rows fit into its result buffer
 * ({@link ResultSpool}).
 */
public enum OperationState {
  /** The statement is being compiled. */
  COMPILING(false),
  /** The operation runs, and no rows can be fetched yet. */
  RUNNING(false),
  /** Rows can be fetched while the operation produces more. */
  ROWS_READY(false),
  /** The operation has done its work; all rows can be fetched. */
  FINISHED(true),
  FAILED(true),
  CANCELED(true),
  TIMED_OUT(true),
  /** The client or the server has closed the operation. */
  CLOSED(true);

  private final boolean terminal;

  OperationState(boolean terminal) {
    this.terminal = terminal;
  }

  /** Returns whether the operation has ended; only CLOSED can follow. */
  public boolean isTerminal() {
    return terminal;
  }

  /** Returns whether rows can be fetched. */
  public boolean isFetchable() {
    return this == ROWS_READY || this == FINISHED;
  }
}
