package io.nyala.storage.job;

import io.nyala.semantics.vector.Literals;
import io.nyala.spi.cost.CostMeter;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.expression.ByteString;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.process.DaemonThreads;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.source.BatchSource;
import io.nyala.spi.source.SourceStatistics;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.VectorBatch;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Runs a job in time slices, and returns the job's report as one row.
 *
 * <p>The libraries that a job uses mix computation and I/O in blocking calls, so the job has a
 * thread of its own. That thread works in steps, and begins a step only when a worker thread calls
 * {@link #poll}. The worker thread stays idle during the step, which makes the step count as worker
 * time of the query. Weights, CPU shares and caps of pools therefore apply to jobs. If a step takes
 * too long, for example because it waits for HDFS, the worker thread leaves within its time slice.
 */
final class FileJobSource implements BatchSource {
  /** A step ends at the first checkpoint after this time. */
  private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /** The longest time that a worker thread stays idle for one step. */
  private static final long MAX_WORKER_NANOS = TimeUnit.MILLISECONDS.toNanos(15);

  /** The blocking work of a job. */
  @FunctionalInterface
  interface Work {
    /**
     * Returns the job's report.
     *
     * @param pause blocks until the next step if the current step is over
     */
    byte[] run(CancellationToken cancellation, Runnable pause);
  }

  private final long inputBytes;
  private final Work work;
  private final CancellationToken cancellation = new CancellationToken();
  private final Semaphore stepPermits = new Semaphore(0);
  private final CompletableFuture<byte[]> report = new CompletableFuture<>();

  /** Completes when the job's thread has ended its current step, or the whole job. */
  private volatile CompletableFuture<Void> stepEnded = CompletableFuture.completedFuture(null);

  /** Used only by the job's thread. */
  private long stepStartNanos;

  private boolean isStarted;
  private boolean hasReturnedReport;

  FileJobSource(long inputBytes, Work work) {
    this.inputBytes = inputBytes;
    this.work = work;
  }

  @Override
  public @Nullable VectorBatch poll() {
    if (isFinished()) {
      return null;
    }
    if (stepEnded.isDone() && !report.isDone()) {
      runStep();
    }
    if (!report.isDone()) {
      return null;
    }
    byte[] row = reportOrThrow();
    hasReturnedReport = true;
    return new VectorBatch(
        1, Literals.toVector(new Literal(DataType.BINARY, new ByteString(row)), 1));
  }

  private void runStep() {
    stepEnded = new CompletableFuture<>();
    if (isStarted) {
      stepPermits.release();
    } else {
      isStarted = true;
      CostMeter meter = CostMeter.current();
      DaemonThreads.create(() -> runJob(meter), "file-job").start();
    }
    try {
      stepEnded.get(MAX_WORKER_NANOS, TimeUnit.NANOSECONDS);
    } catch (TimeoutException | ExecutionException e) {
      // The step continues without a worker thread, and blocked() reports its end.
    } catch (InterruptedException e) {
      throw NyalaException.interrupted("Interrupted while rewriting files", e);
    }
  }

  private void runJob(CostMeter meter) {
    try {
      stepStartNanos = System.nanoTime();
      report.complete(
          meter.call(
              () -> {
                CostMeter.markScheduled();
                return work.run(cancellation, this::pauseIfStepIsOver);
              }));
    } catch (RuntimeException | Error e) {
      report.completeExceptionally(e);
    } finally {
      stepEnded.complete(null);
    }
  }

  private void pauseIfStepIsOver() {
    if (System.nanoTime() - stepStartNanos < STEP_NANOS) {
      return;
    }
    CostMeter meter = CostMeter.current();
    meter.chargeCallingThread();
    CompletableFuture<Void> step = stepEnded;
    // While the pool is over its budget of NameNode calls, the next step cannot begin.
    meter.startWithinBudget(
        onDone -> {
          onDone.run();
          step.complete(null);
        });
    try {
      stepPermits.acquire();
    } catch (InterruptedException e) {
      throw NyalaException.interrupted("Interrupted while rewriting files", e);
    }
    stepStartNanos = System.nanoTime();
  }

  private byte[] reportOrThrow() {
    try {
      return report.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof NyalaException cause
          ? new NyalaException(cause.code(), String.valueOf(cause.getMessage()), cause)
          : new NyalaException(
              ErrorCode.INTERNAL_ERROR,
              "Rewriting files failed with an internal error. See the executor's log",
              e);
    }
  }

  @Override
  public CompletableFuture<Void> blocked() {
    return stepEnded;
  }

  @Override
  public boolean isFinished() {
    return hasReturnedReport || cancellation.isCancelled();
  }

  @Override
  public SourceStatistics statistics() {
    return hasReturnedReport
        ? new SourceStatistics(inputBytes, 1, 1, 0, 0, 0)
        : SourceStatistics.NONE;
  }

  /** Stops the job, whose thread then deletes the job's unreported files. */
  @Override
  public void close() {
    cancellation.cancel(new NyalaException(ErrorCode.CANCELED, "The job was cancelled"));
    stepPermits.release();
    stepEnded.complete(null);
  }
}
