package io.nyala.spi.session;

import java.util.concurrent.Callable;
import java.util.function.Supplier;

/**
 * The check that a statement must pass just before each change in another service, such as the
 * metastore. The gate stores a description of the change, so that any coordinator can later look up
 * whether the change took effect. The gate also stops a statement on this coordinator if another
 * coordinator has taken the statement over after a failover.
 *
 * <p>The metastore client and the commit code call the gate, but have no reference to the
 * statement. They run on the statement's own thread, so they find the gate in a thread-local.
 */
public abstract class ChangeGate {
  /** The gate for background work, such as recovery. It allows every change. */
  public static final ChangeGate ALLOW_ALL =
      new ChangeGate() {
        @Override
        public void recordAndAuthorize(ChangeStep step) {}
      };

  private static final ThreadLocal<ChangeGate> CURRENT = ThreadLocal.withInitial(() -> ALLOW_ALL);

  /** Returns the gate of the statement that runs on this thread. */
  public static ChangeGate current() {
    return CURRENT.get();
  }

  /** Runs work on this thread, with this object as the {@link #current} gate. */
  public final <T> T runAsCurrentGate(Supplier<T> work) {
    ChangeGate outer = CURRENT.get();
    CURRENT.set(this);
    try {
      return work.get();
    } finally {
      CURRENT.set(outer);
    }
  }

  /** Like {@link #runAsCurrentGate}, for work that another thread does for the statement. */
  public final <T> T callAsCurrentGate(Callable<T> work) throws Exception {
    ChangeGate outer = CURRENT.get();
    CURRENT.set(this);
    try {
      return work.call();
    } finally {
      CURRENT.set(outer);
    }
  }

  /**
   * Records a change and asks for permission to make it. The caller must send the change to the
   * external system at once, because the permission is valid for only a short time. Call this
   * method again before each retry.
   *
   * @throws io.nyala.spi.error.NyalaException if the statement must not make the change
   */
  public abstract void recordAndAuthorize(ChangeStep step);

  /**
   * Asks again, just before an authorized change that has taken long becomes visible.
   *
   * @throws io.nyala.spi.error.NyalaException if the statement must not complete the change
   */
  public void requireStillAuthorized() {}

  /**
   * Tells the gate which parsed statement is running. The kind of statement determines how another
   * coordinator can continue the statement after a failover.
   */
  public void setRunningStatement(Object statement) {}

  /** Sets the row count that the client receives if the next commit takes effect. */
  public void setRowCountOfNextCommit(long rows) {}

  /**
   * Announces that the statement has failed and is about to undo its changes of the catalog.
   * Neither those changes nor the steps that undo them can then turn the statement's error into a
   * success.
   */
  public void beginRollback() {}

  /**
   * Reports that a commit was refused and is known to have had no effect, so that the statement's
   * error needs no lookup.
   *
   * @param evidence the first evidence of the commit's step
   */
  public void forgetRefusedCommit(String evidence) {}
}
