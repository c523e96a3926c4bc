package io.nyala.server.workload.admission;

import static io.nyala.server.workload.pool.LimitAction.REFUSE;
import static io.nyala.server.workload.pool.LimitAction.WARN;
import static io.nyala.server.workload.pool.PoolLimit.QUEUED_QUERIES;
import static io.nyala.server.workload.pool.PoolLimit.QUEUE_TIME;

import io.nyala.server.workload.StatementWorkload;
import io.nyala.server.workload.WaitReason;
import io.nyala.server.workload.WaitStatus;
import io.nyala.server.workload.pool.PoolLimit;
import io.nyala.server.workload.pool.ResourcePool;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.CancellationToken;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Blocks the thread of one query until the query's resource pool admits it. Applies the pool's
 * limits on the length of the queue and on the time in the queue.
 */
public final class PoolQueueWait {
  private static final long CHECK_INTERVAL_MILLIS = 200;

  /** The minimum time between two messages that tell the client about the wait. */
  private static final long LOG_INTERVAL_MILLIS = 5_000;

  private final PoolQueues queues;
  private final StatementWorkload workload;
  private final ResourcePool pool;
  private final Consumer<String> clientLog;
  private final CancellationToken cancellation;

  /**
   * @param clientLog receives lines for the client, which say why and where the query waits
   */
  public PoolQueueWait(
      PoolQueues queues,
      StatementWorkload workload,
      Consumer<String> clientLog,
      CancellationToken cancellation) {
    this.queues = queues;
    this.workload = workload;
    this.pool = workload.pool();
    this.clientLog = clientLog;
    this.cancellation = cancellation;
  }

  /**
   * Waits until the query may run. The caller must close the returned ticket.
   *
   * @param memoryBytes the memory to set aside for the query on each executor
   * @param mayWait false to refuse the query if the pool is full
   * @throws NyalaException QUEUE_FULL if a limit refuses the query; after a cancellation, the
   *     cancellation's reason
   */
  public PoolQueues.Ticket awaitAdmission(long memoryBytes, boolean mayWait) {
    PoolQueues.Ticket ticket = queues.enqueue(pool.name(), memoryBytes);
    try {
      while (!awaitBriefly(ticket.whenPositionKnown())) {
        // The query still waits to be entered in the shared queue.
        workload.releaseThreadSlot();
      }
      if (!mayWait && ticket.status().isPresent()) {
        throw new NyalaException(
            ErrorCode.QUEUE_FULL,
            "The query was not started, because pool " + pool.name() + " is full");
      }
      ticket.status().ifPresent(status -> waitInQueue(ticket, status));
      return ticket;
    } catch (RuntimeException | Error e) {
      ticket.close();
      throw e;
    } finally {
      workload.endWait();
    }
  }

  private void waitInQueue(PoolQueues.Ticket ticket, WaitStatus firstStatus) {
    refuseIfPoolForbidsWaiting(firstStatus);
    workload.beginWait(firstStatus.reason(), ticket::status);
    workload.releaseThreadSlot();
    clientLog.accept(firstStatus.describe());
    long startNanos = System.nanoTime();
    long loggedAtMillis = 0;
    int loggedPosition = firstStatus.position();
    while (!awaitBriefly(ticket.whenAdmitted())) {
      queues.applyChangedDefinitions();
      long waitedMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
      checkQueueTime(waitedMillis);
      Optional<WaitStatus> status = ticket.status();
      if (status.isPresent()
          && status.get().position() != loggedPosition
          && waitedMillis - loggedAtMillis >= LOG_INTERVAL_MILLIS) {
        clientLog.accept(status.get().describe());
        loggedPosition = status.get().position();
        loggedAtMillis = waitedMillis;
      }
    }
  }

  private void refuseIfPoolForbidsWaiting(WaitStatus status) {
    PoolLimit reached =
        status.reason() == WaitReason.POOL_MEMORY ? PoolLimit.MEMORY : PoolLimit.RUNNING_QUERIES;
    if (pool.threshold(reached, REFUSE) != ResourcePool.UNLIMITED) {
      throw refusalError("other queries have reached ", reached);
    }
    if (status.position() > pool.threshold(QUEUED_QUERIES, REFUSE)) {
      throw refusalError("the waiting queries have reached ", QUEUED_QUERIES);
    }
  }

  private void checkQueueTime(long waitedMillis) {
    if (waitedMillis > pool.threshold(QUEUE_TIME, REFUSE)) {
      throw refusalError("it has waited longer than ", QUEUE_TIME);
    }
    if (waitedMillis > pool.threshold(QUEUE_TIME, WARN)) {
      workload.warn(
          "The query has waited longer than " + pool.describeThreshold(QUEUE_TIME, WARN) + ".");
    }
  }

  private NyalaException refusalError(String cause, PoolLimit limit) {
    return new NyalaException(
        ErrorCode.QUEUE_FULL,
        "The query was refused, because "
            + cause
            + pool.describeThreshold(limit, REFUSE)
            + ". Try again later, or ask an administrator to raise the limit.");
  }

  /** Waits a short time for an event, and returns whether the event has occurred. */
  private boolean awaitBriefly(CompletableFuture<Void> event) {
    cancellation.check();
    try {
      event.get(CHECK_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException e) {
      return false;
    } catch (InterruptedException e) {
      throw NyalaException.interrupted("The query was interrupted", e);
    } catch (ExecutionException e) {
      throw new IllegalStateException("The futures of a ticket never fail", e);
    }
  }
}
