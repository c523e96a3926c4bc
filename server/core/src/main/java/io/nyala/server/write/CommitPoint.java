package io.nyala.server.write;

/**
 * Records whether a statement has begun to make changes that other sessions can see. That moment is
 * the commit point. A statement that fails before its commit point may be retried. Thread-safe.
 */
public final class CommitPoint {
  private volatile boolean passed;

  public void markPassed() {
    passed = true;
  }

  public boolean isPassed() {
    return passed;
  }
}
