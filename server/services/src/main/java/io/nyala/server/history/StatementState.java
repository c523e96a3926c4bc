package io.nyala.server.history;

/**
 * The state of a statement in the query history. The constants' names are stored in the history
 * files, so they must not be renamed.
 */
public enum StatementState {
  COMPILING(false),
  /** The statement waits in a queue until it is allowed to start. */
  QUEUED(false),
  RUNNING(false),
  FINISHED(true),
  FAILED(true),
  CANCELED(true),
  TIMED_OUT(true),
  /** The statement's coordinator died or lost contact before it recorded an outcome. */
  LOST(true);

  private final boolean isEnded;

  StatementState(boolean isEnded) {
    this.isEnded = isEnded;
  }

  public boolean isEnded() {
    return isEnded;
  }
}
