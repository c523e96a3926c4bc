package io.nyala.server.operation;

import static java.util.Comparator.comparingLong;

import io.nyala.server.workload.pool.ResourcePool;
import io.nyala.spi.config.ConfigKey;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.function.ToIntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Frees the query slots, threads and result memory that clients hold by not fetching their rows. A
 * query slot is the permission to run one of a limited number of concurrent queries.
 *
 * <p>Resources are freed only while other statements need them. Buffered rows are moved to disk
 * first. A result is discarded with an error if the disk has no room for its rows, or if its query
 * goes on writing to disk for a client that has stopped fetching. One thread runs this task
 * periodically, and may block on the disk.
 */
public final class SlowClientMonitor implements Runnable {
  public static final ConfigKey<Long> STALL_TIMEOUT =
      ConfigKey.longInteger(
          "nyala.result.stall.timeout",
          30_000,
          0,
          365L * 24 * 3_600_000,
          "ms",
          "Time for which a client that does not fetch may keep a query slot or result memory that"
              + " other statements need. The time counts while the query is still running and its"
              + " buffer in memory is full. The result then ends with an error. 0 means no limit.");

  private static final Logger LOG = LoggerFactory.getLogger(SlowClientMonitor.class);

  private final OperationService operations;
  private final ResultMemory resultMemory;
  private final IntSupplier waitingQueries;
  private final ToIntFunction<String> waitingQueriesOfPool;
  private final Duration stallTimeout;

  private record OpenResult(Operation operation, ResultSpool spool, ResultBacklog backlog) {}

  /**
   * Creates a task that also frees query slots of a resource pool when other queries wait in that
   * pool's queue.
   *
   * @param waitingQueries returns how many queries wait for a slot
   * @param waitingQueriesOfPool returns how many queries wait in a pool's queue, on all
   *     coordinators
   * @param stallTimeout see {@link #STALL_TIMEOUT}
   */
  public SlowClientMonitor(
      OperationService operations,
      ResultMemory resultMemory,
      IntSupplier waitingQueries,
      ToIntFunction<String> waitingQueriesOfPool,
      Duration stallTimeout) {
    this.waitingQueriesOfPool = waitingQueriesOfPool;
    this.operations = operations;
    this.resultMemory = resultMemory;
    this.waitingQueries = waitingQueries;
    this.stallTimeout = stallTimeout;
  }

  @Override
  public void run() {
    try {
      int waiting = waitingQueries.getAsInt() + operations.scheduler().waitingCount();
      if (waiting > 0) {
        freeSlots(openResults(), waiting);
      }
      freeSlotsInResourcePools();
      if (isMemoryShort()) {
        freeMemory();
      }
    } catch (RuntimeException e) { // an uncaught failure would cancel the periodic runs
      LOG.warn("Cannot check the results of slow clients", e);
    }
  }

  private List<OpenResult> openResults() {
    List<OpenResult> results = new ArrayList<>();
    for (Operation operation : operations.unclosedOperations()) {
      operation
          .resultSpool()
          .ifPresent(spool -> results.add(new OpenResult(operation, spool, spool.backlog())));
    }
    return results;
  }

  /**
   * Frees the query slots that slow clients hold in a resource pool, if other queries are waiting
   * for that pool. Without this step, a client could deadlock: its second query would wait for the
   * slot that its first, unfetched query still holds.
   */
  private void freeSlotsInResourcePools() {
    for (ResourcePool pool : operations.scheduler().pools().definitions().pools()) {
      int waiting = waitingQueriesOfPool.applyAsInt(pool.name());
      if (waiting > 0) {
        freeSlots(
            openResults().stream()
                .filter(result -> result.operation().workload().poolName().equals(pool.name()))
                .toList(),
            waiting);
      }
    }
  }

  private void freeSlots(List<OpenResult> results, int slotsNeeded) {
    results.forEach(result -> result.spool().stopWaitingIfClientIsSlow());
    results.stream()
        .filter(result -> exceedsStallTimeout(result.backlog().stalledNanos()))
        .sorted(comparingLong(result -> -result.backlog().stalledNanos()))
        // Look again: the query may have ended meanwhile, or its client may have fetched.
        .filter(result -> exceedsStallTimeout(result.spool().backlog().stalledNanos()))
        .limit(slotsNeeded)
        .forEach(result -> discardResult(result, "other queries waited for its slot"));
  }

  private void freeMemory() {
    List<OpenResult> largestFirst =
        openResults().stream()
            .filter(result -> result.backlog().bytesInMemory() > 0)
            .filter(
                result ->
                    result.backlog().idleNanos() >= resultMemory.slowClientTimeout().toNanos())
            .sorted(comparingLong(result -> -result.backlog().bytesInMemory()))
            .toList();
    for (OpenResult result : largestFirst) {
      if (isMemoryShort()) {
        result.spool().moveToDisk();
      }
    }
    for (OpenResult result : largestFirst) {
      if (!isMemoryShort()) {
        return;
      }
      // Try the disk again: the loop above skipped this result if memory was not short at that
      // moment.
      result.spool().moveToDisk();
      ResultBacklog backlog = result.spool().backlog();
      if (isMemoryShort()
          && backlog.bytesInMemory() > 0
          && exceedsStallTimeout(backlog.idleNanos())) {
        discardResult(result, "other queries needed its memory");
      }
    }
  }

  private boolean isMemoryShort() {
    return resultMemory.memory().isNearLimit();
  }

  private boolean exceedsStallTimeout(long nanos) {
    return !stallTimeout.isZero() && nanos >= stallTimeout.toNanos();
  }

  private void discardResult(OpenResult result, String competingDemand) {
    Operation operation = result.operation();
    LOG.info(
        "ending query {} of {}: its client is not fetching rows, and {}",
        operation.queryId(),
        operation.session().identity().user(),
        competingDemand);
    NyalaException reason =
        new NyalaException(
            ErrorCode.TIMED_OUT,
            ("The rest of the result was discarded: the client fetched too few rows for %d ms (%s)"
                    + " while %s. Run the query again, and fetch"
                    + " without long pauses or select fewer rows.")
                .formatted(stallTimeout.toMillis(), STALL_TIMEOUT.name(), competingDemand));
    if (operation.cancellation().cancel(reason)) {
      operation.stateMachine().fail(reason);
    }
    result.spool().discard(reason);
  }
}
