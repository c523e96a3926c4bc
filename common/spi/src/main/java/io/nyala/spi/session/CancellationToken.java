package io.nyala.spi.session;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Signals the cancellation of a query (statement) to all code that executes the query in one
 * process. A query can be cancelled once and stays cancelled. After {@link #preventCancellation},
 * cancelling has no effect until {@link #allowCancellation}. Code that blocks uses {@link
 * #onCancel} to register an action (an interrupter) that ends its wait. Thread-safe.
 */
public final class CancellationToken {
  /**
   * The action that {@link #beforeExternalChange} runs on this thread. The action throws if the
   * query was cancelled. Otherwise it makes sure that a later cancellation does not interrupt the
   * running work.
   *
   * <p>The metastore and HDFS clients call {@link #beforeExternalChange}, but have no reference to
   * the statement. These clients always run on the statement's own thread, so they can find the
   * action in a thread-local. The clients do not need the token to notice a cancellation, because a
   * cancellation interrupts that thread.
   */
  private static final ThreadLocal<Runnable> BEFORE_CHANGE_ACTION = new ThreadLocal<>();

  private final boolean checksThreadInterrupt;
  private final Object lock = new Object();
  private final List<Runnable> interrupters = new ArrayList<>();

  /** The error that was passed to {@link #cancel}; null while the query is not cancelled. */
  private volatile @Nullable NyalaException reason;

  /** The first error that was passed to {@link #cancel} while cancellation was prevented. */
  private @Nullable NyalaException deferredReason;

  private boolean cancellationPrevented;

  private boolean hasCommittedStep;
  private volatile boolean externalChangeStarted;

  public CancellationToken() {
    this(false);
  }

  private CancellationToken(boolean checksThreadInterrupt) {
    this.checksThreadInterrupt = checksThreadInterrupt;
  }

  /**
   * Creates a token whose {@link #check} also throws if the calling thread was interrupted. Such a
   * token is intended for code inside {@link #runInterruptibly} that has no access to the query's
   * token.
   */
  public static CancellationToken checkingThreadInterrupt() {
    return new CancellationToken(true);
  }

  /**
   * Throws if the calling thread was interrupted. Long loops that have no access to the query's
   * token call this method regularly.
   *
   * @throws NyalaException CANCELED
   */
  public static void checkThreadInterrupt() {
    if (Thread.currentThread().isInterrupted()) {
      throw new NyalaException(ErrorCode.CANCELED, "The statement was cancelled");
    }
  }

  /**
   * Cancels the query. If this method is called several times, the first reason is kept. Runs the
   * interrupters on the caller's thread.
   *
   * @return false if the query can no longer be cancelled, see {@link #preventCancellation}
   */
  public boolean cancel(NyalaException cancelReason) {
    List<Runnable> toRun;
    synchronized (lock) {
      if (cancellationPrevented) {
        if (deferredReason == null) {
          deferredReason = cancelReason;
        }
        return false;
      }
      if (reason != null) {
        return true;
      }
      reason = hasCommittedStep ? partlyDone(cancelReason) : cancelReason;
      toRun = List.copyOf(interrupters);
      interrupters.clear();
    }
    toRun.forEach(Runnable::run);
    return true;
  }

  /**
   * Makes the query ignore later cancellations. Call it before a step that cannot be undone, such
   * as the commit of a write. A statement whose changes took effect is then never reported as
   * cancelled.
   *
   * @throws NyalaException if the query was already cancelled, see {@link #check}
   */
  public void preventCancellation() {
    synchronized (lock) {
      check();
      cancellationPrevented = true;
    }
  }

  /**
   * Like {@link #allowCancellation}, after a commit of a statement that has several. From now on, a
   * cancellation has the reason OUTCOME_UNKNOWN, because the statement is not without effect.
   */
  public void finishCommittedStep() {
    synchronized (lock) {
      hasCommittedStep = true;
    }
    allowCancellation();
  }

  /** Returns whether a cancellation has arrived during a step that cannot be cancelled. */
  public boolean hasDeferredCancellation() {
    synchronized (lock) {
      return deferredReason != null;
    }
  }

  private static NyalaException partlyDone(NyalaException cause) {
    return new NyalaException(
        ErrorCode.OUTCOME_UNKNOWN,
        cause.getMessage()
            + ", but the statement had committed a part of its work, which stays. Run it again to continue",
        cause);
  }

  /**
   * Undoes {@link #preventCancellation}. Call this method after a commit has failed without
   * changing anything. A cancellation that arrived in the meantime takes effect now.
   */
  public void allowCancellation() {
    NyalaException deferred;
    synchronized (lock) {
      cancellationPrevented = false;
      deferred = deferredReason;
    }
    if (deferred != null) {
      cancel(deferred);
    }
  }

  /** Like {@link #allowCancellation}, for a statement that has changed nothing and starts anew. */
  public void beginNewAttempt() {
    externalChangeStarted = false;
    allowCancellation();
  }

  /** Returns whether the query is in a step that cannot be cancelled, such as a commit. */
  public boolean isCancellationPrevented() {
    synchronized (lock) {
      return cancellationPrevented;
    }
  }

  public boolean isCancelled() {
    return reason != null;
  }

  public Optional<NyalaException> reason() {
    return Optional.ofNullable(reason);
  }

  /**
   * Throws if the query was cancelled.
   *
   * @throws NyalaException with the code and message given to {@link #cancel}
   */
  public void check() {
    if (checksThreadInterrupt) {
      checkThreadInterrupt();
    }
    NyalaException cancelReason = reason;
    if (cancelReason != null) {
      throw new NyalaException(
          cancelReason.code(), String.valueOf(cancelReason.getMessage()), cancelReason);
    }
  }

  /**
   * Registers an action that runs when the query is cancelled, or immediately if it already was.
   * Close the registration when the wait is over.
   */
  public Registration onCancel(Runnable interrupter) {
    synchronized (lock) {
      if (reason == null) {
        interrupters.add(interrupter);
        return () -> {
          synchronized (lock) {
            interrupters.remove(interrupter);
          }
        };
      }
    }
    interrupter.run();
    return () -> {};
  }

  /**
   * Runs work on the caller's thread and interrupts the thread if the query is cancelled. The
   * interrupt ends blocking calls, and also ends loops that call {@link #checkThreadInterrupt}. The
   * work must be safe to stop at any point, so it may only read or compute.
   *
   * @throws NyalaException the cancellation error if the query was cancelled, regardless of how the
   *     work reacted to the interrupt
   */
  public <T> T runInterruptibly(Supplier<T> work) {
    T result = runWithInterrupter(new ThreadInterrupter(Thread.currentThread()), work);
    check();
    return result;
  }

  private <T> T runWithInterrupter(ThreadInterrupter interrupter, Supplier<T> work) {
    check();
    Registration registration = onCancel(interrupter);
    try {
      return work.get();
    } catch (RuntimeException e) {
      check();
      throw e;
    } finally {
      registration.close();
      interrupter.markWorkEnded();
    }
  }

  /**
   * Runs work that modifies an external system, such as the metastore or HDFS, on the caller's
   * thread. A cancellation interrupts the work only until the work first calls {@link
   * #beforeExternalChange}, that is, while nothing has been changed. After that the work runs to
   * its end and {@link #cancel} returns false.
   *
   * @throws NyalaException the cancellation error if the query was cancelled before the first
   *     change
   */
  public void runExternalChange(Runnable work) {
    boolean unused =
        runExternalChange(
            new ThreadInterrupter(Thread.currentThread()),
            () -> {
              preventCancellation();
              externalChangeStarted = true;
            },
            () -> {
              work.run();
              return true;
            });
  }

  /**
   * Works as {@link #runExternalChange(Runnable)}, but for changes that the caller undoes if the
   * statement is cancelled. After its first call of {@link #beforeExternalChange}, the work is no
   * longer interrupted. Unlike in {@code runExternalChange}, {@link #cancel} still marks the query
   * as cancelled.
   */
  public <T> T runUndoableChange(Supplier<T> work) {
    ThreadInterrupter interrupter = new ThreadInterrupter(Thread.currentThread());
    return runExternalChange(
        interrupter,
        () -> {
          if (!interrupter.hasEnded()) {
            check();
            interrupter.markWorkEnded();
          }
        },
        work);
  }

  private <T> T runExternalChange(
      ThreadInterrupter interrupter, Runnable beginChangeAction, Supplier<T> work) {
    Runnable outerAction = BEFORE_CHANGE_ACTION.get();
    BEFORE_CHANGE_ACTION.set(beginChangeAction);
    try {
      return runWithInterrupter(interrupter, work);
    } finally {
      if (outerAction == null) {
        BEFORE_CHANGE_ACTION.remove();
      } else {
        BEFORE_CHANGE_ACTION.set(outerAction);
      }
    }
  }

  /**
   * Announces that the calling thread is about to modify an external system, such as the metastore
   * or HDFS. Call this method before each such modification. The method does nothing unless the
   * current thread is inside {@link #runExternalChange(Runnable)} or {@link #runUndoableChange}.
   *
   * @throws NyalaException the cancellation error if the query was cancelled before the first
   *     change
   */
  public static void beforeExternalChange() {
    Runnable beginChangeAction = BEFORE_CHANGE_ACTION.get();
    if (beginChangeAction != null) {
      beginChangeAction.run();
    }
  }

  /**
   * Returns whether the statement has started to modify an external system and can no longer be
   * cancelled. The statement may still run for a long time, until that system has completed the
   * change.
   */
  public boolean hasStartedExternalChange() {
    return externalChangeStarted;
  }

  /**
   * Interrupts a thread when the query is cancelled, but only until the thread's work for the query
   * ends. Clears the thread's interrupt flag when the work ends.
   */
  private static final class ThreadInterrupter implements Runnable {
    private final Thread thread;
    private boolean workEnded;
    private boolean interrupted;

    ThreadInterrupter(Thread thread) {
      this.thread = thread;
    }

    @Override
    public synchronized void run() {
      if (!workEnded) {
        interrupted = true;
        thread.interrupt();
      }
    }

    synchronized void markWorkEnded() {
      workEnded = true;
      if (interrupted) {
        interrupted = false;
        Thread.interrupted();
      }
    }

    synchronized boolean hasEnded() {
      return workEnded;
    }
  }

  /**
   * The handle of an action that was registered with {@link #onCancel}. Closing the handle
   * unregisters the action.
   */
  @FunctionalInterface
  public interface Registration extends AutoCloseable {
    @Override
    void close();
  }
}
