package io.nyala.server.workload;

import static io.nyala.server.workload.WaitReason.STATEMENT_THREAD;

import io.nyala.planner.parser.reader.StatementOutline;
import io.nyala.server.workload.pool.ActivePools;
import io.nyala.spi.cost.CostMeter;
import io.nyala.spi.process.DaemonThreads;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.workload.Claimant;
import io.nyala.spi.workload.SlotLimits;
import io.nyala.transport.thread.FairThreadPool;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;

/**
 * Accepts or refuses statements before any work is spent on them, and gives the accepted ones
 * threads for their compilation and their execution. The threads are shared fairly among resource
 * pools, users and sessions. A few additional threads are reserved for administrators. KILL QUERY
 * has threads of its own, so that it never waits for the statements that it should end.
 * Thread-safe.
 */
public final class StatementScheduler implements AutoCloseable {

  /**
   * The number of threads that are reserved for administrators. It is also the minimum number of
   * spare compilation threads for users who have no running compilation.
   */
  private static final int EXTRA_THREADS_BEYOND_LIMIT = 4;

  private static final SlotLimits CONTROL_THREAD_LIMITS = new SlotLimits(4, 4, 2);
  private static final int MAX_KILL_STATEMENT_LENGTH = 4_096;

  /**
   * Long SQL texts that wait for compilation may total one character per this many bytes of heap.
   */
  private static final int HEAP_BYTES_PER_WAITING_CHARACTER = 32;

  /**
   * Once this many compilations are running, a further thread goes only to a user who has no
   * running compilation. Compilation is CPU-bound, and the operating system gives each thread an
   * equal share of the CPU. Without this limit, one user with many threads would slow down all
   * other users.
   */
  private static final int MAX_SHARED_COMPILATIONS =
      Math.max(16, 2 * Runtime.getRuntime().availableProcessors());

  private final ActivePools pools;
  private final StatementCountLimiter statementCountLimiter;
  private final StatementTextLimiter longTextMemoryLimiter =
      new StatementTextLimiter(Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_WAITING_CHARACTER);
  private final FairThreadPool compilationThreads;
  private final FairThreadPool statementThreads;

  /** Runs KILL QUERY, and ends the statements that were cancelled while they waited. */
  private final FairThreadPool controlThreads =
      new FairThreadPool(CONTROL_THREAD_LIMITS, DaemonThreads.numberedFactory("nyala-control-", 1));

  /**
   * A statement that the scheduler has accepted. It counts against the scheduler's limits until
   * {@link #end} is called.
   */
  public final class AcceptedStatement {
    private final StatementWorkload workload;
    private final Claimant claimant;
    private final boolean isKill;
    private final CancellationToken cancellation;
    private final Runnable releaseStatementCount;
    private final Runnable releaseTextReservation;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private AcceptedStatement(
        StatementWorkload workload, String sessionId, String text, CancellationToken cancellation) {
      this.workload = workload;
      this.claimant = workload.claimant(sessionId);
      this.isKill =
          text.length() <= MAX_KILL_STATEMENT_LENGTH && StatementOutline.isKillQuery(text);
      this.cancellation = cancellation;
      this.releaseTextReservation = longTextMemoryLimiter.reserve(text.length());
      try {
        this.releaseStatementCount =
            statementCountLimiter.takePlace(claimant.user(), isKill || claimant.isAdministrator());
      } catch (RuntimeException e) {
        releaseTextReservation.run();
        throw e;
      }
    }

    /**
     * Returns a future that completes when the statement's pool may call the NameNode again, or
     * when the statement is cancelled. KILL QUERY never waits.
     */
    public CompletableFuture<Void> whenWithinNameNodeBudget(CostMeter meter) {
      if (isKill || meter.isWithinBudget()) {
        return CompletableFuture.completedFuture(null);
      }
      WaitStatus status = new WaitStatus(WaitReason.NAMENODE_BUDGET, 0, Optional.empty());
      workload.beginWait(status.reason(), () -> Optional.of(status));
      CompletableFuture<Void> permitted = new CompletableFuture<>();
      meter.startWithinBudget(
          onDone -> {
            workload.endWait();
            var unused = ended.thenRun(onDone);
            permitted.complete(null);
          });
      return permitted;
    }

    /**
     * Runs the compilation on a thread of the scheduler. If the statement is cancelled while it
     * waits, the task runs without waiting any longer, and must notice the cancellation at once.
     *
     * @throws RejectedExecutionException if the scheduler is closed
     */
    public void submitCompilation(Runnable task) {
      submit(compilationThreads, task);
    }

    /**
     * Executes the compiled statement on a thread of the scheduler. Handles cancellation like
     * {@link #submitCompilation}.
     */
    public void submitExecution(Runnable task) {
      releaseTextReservation.run();
      // The task calls endWait() under this lock. Holding the lock here makes beginWait() come
      // first.
      synchronized (this) {
        FairThreadPool.Submission submission = submit(statementThreads, () -> endWaitAndRun(task));
        workload.setThreadSlotRelease(submission::releaseSlot);
        if (submission.queuePlace().isPresent()) {
          workload.beginWait(
              STATEMENT_THREAD,
              () -> submission.queuePlace().map(place -> WaitStatus.of(STATEMENT_THREAD, place)));
        }
      }
    }

    private void endWaitAndRun(Runnable task) {
      synchronized (this) {
        workload.endWait();
      }
      task.run();
    }

    private FairThreadPool.Submission submit(FairThreadPool threads, Runnable task) {
      WithdrawableTask withdrawable = new WithdrawableTask(task);
      FairThreadPool.Submission submission =
          (isKill ? controlThreads : threads).submit(claimant, withdrawable);
      withdrawable.onCancelBeforeStart(
          cancellation,
          () -> {
            if (submission.withdraw()) {
              runCancelledTask(withdrawable);
            }
          });
      return submission;
    }

    private void runCancelledTask(Runnable task) {
      try {
        controlThreads.submit(claimant, task);
      } catch (RejectedExecutionException e) {
        task.run();
      }
    }

    /** Stops counting the statement against the limits of the scheduler. Call this method once. */
    public void end() {
      workload.endWait();
      workload.setThreadSlotRelease(() -> {}); // frees the plan, which the old callback references
      releaseTextReservation.run();
      releaseStatementCount.run();
      ended.complete(null);
    }
  }

  /**
   * A task with a cancellation callback. The callback is unregistered when the task starts, so that
   * the cancellation token does not keep the task in memory.
   */
  private static final class WithdrawableTask implements Runnable {
    private final Runnable task;
    private final CompletableFuture<Void> started = new CompletableFuture<>();

    WithdrawableTask(Runnable task) {
      this.task = task;
    }

    void onCancelBeforeStart(CancellationToken cancellation, Runnable onCancel) {
      var unused = started.thenRun(cancellation.onCancel(onCancel)::close);
    }

    @Override
    public void run() {
      started.complete(null);
      task.run();
    }
  }

  public StatementScheduler(int maxRunning, int maxWaiting, ActivePools pools) {
    this.pools = pools;
    this.statementCountLimiter = new StatementCountLimiter(maxRunning, maxWaiting);
    int sharedCompilations = Math.min(maxRunning, MAX_SHARED_COMPILATIONS);
    this.compilationThreads =
        new FairThreadPool(
            new SlotLimits(
                sharedCompilations,
                Math.max(EXTRA_THREADS_BEYOND_LIMIT, maxRunning - sharedCompilations),
                EXTRA_THREADS_BEYOND_LIMIT),
            DaemonThreads.numberedFactory("nyala-compilation-", 1));
    this.statementThreads =
        new FairThreadPool(
            SlotLimits.withSpare(maxRunning, EXTRA_THREADS_BEYOND_LIMIT),
            DaemonThreads.numberedFactory("nyala-statement-", 1));
  }

  /**
   * Accepts a statement.
   *
   * @throws io.nyala.spi.error.NyalaException QUEUE_FULL if there is no room for the statement
   */
  public AcceptedStatement accept(
      StatementWorkload workload, String sessionId, String text, CancellationToken cancellation) {
    return new AcceptedStatement(workload, sessionId, text, cancellation);
  }

  /** Returns the resource pools among which the threads are shared. */
  public ActivePools pools() {
    return pools;
  }

  /** Returns the number of compiled statements that wait for a thread. */
  public int waitingCount() {
    return statementThreads.waitingCount();
  }

  /** Returns how many statements have been refused since the coordinator started. */
  public long refusedCount() {
    return statementCountLimiter.refusedCount();
  }

  @Override
  public void close() {

    compilationThreads.stop(Duration.ZERO);
    statementThreads.stop(Duration.ZERO);
    controlThreads.stop(Duration.ZERO);
  }
}
