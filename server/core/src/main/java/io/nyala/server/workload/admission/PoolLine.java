package io.nyala.server.workload.admission;

import io.nyala.server.workload.WaitReason;
import io.nyala.server.workload.pool.PoolLimit;
import io.nyala.server.workload.pool.ResourcePool;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The queue (the line) of one resource pool. Holds the queries of the pool in the order of their
 * arrival, divided into running and waiting queries. The oldest queries run, up to the first query
 * that does not fit. No query overtakes an older one, so small queries cannot starve a large query.
 * The oldest query always fits, even if the pool's memory limit was lowered after its arrival.
 *
 * <p>Any thread may call {@link #state}. The caller must synchronize the other methods.
 */
final class PoolLine {
  /**
   * @param firstWaitingIndex the index of the query that starts next, in the list from which the
   *     line was created
   */
  record State(PoolOccupancy occupancy, int firstWaitingIndex) {}

  private record WaitingQuery(QueueEntry entry, int index) {}

  private final long maxRunning;
  private final long maxMemoryBytes;
  private final Map<String, QueueEntry> runningById = new HashMap<>();
  private final Map<String, WaitingQuery> waitingById = new LinkedHashMap<>();
  private long memoryBytes;
  private volatile State state = new State(PoolOccupancy.EMPTY, 0);

  /**
   * Creates a line in which all queries wait until {@link #advance} is called.
   *
   * @param entries the queries of the pool, oldest first
   */
  PoolLine(ResourcePool pool, List<QueueEntry> entries) {
    this.maxRunning = pool.lowestThreshold(PoolLimit.RUNNING_QUERIES);
    this.maxMemoryBytes = pool.lowestThreshold(PoolLimit.MEMORY);
    for (QueueEntry entry : entries) {
      waitingById.put(entry.id(), new WaitingQuery(entry, waitingById.size()));
    }
  }

  State state() {
    return state;
  }

  /** Removes a query if the line has it. Call {@link #advance} afterwards. */
  void remove(String id) {
    waitingById.remove(id);
    QueueEntry ended = runningById.remove(id);
    if (ended != null) {
      memoryBytes -= ended.memoryBytes();
    }
  }

  /** Starts the queries that fit, and returns them. Stops at the first query that does not fit. */
  List<QueueEntry> advance() {
    List<QueueEntry> started = new ArrayList<>();
    int firstWaitingIndex = 0;
    for (Iterator<WaitingQuery> oldest = waitingById.values().iterator(); oldest.hasNext(); ) {
      WaitingQuery query = oldest.next();
      if (!fits(query.entry())) {
        firstWaitingIndex = query.index();
        break;
      }
      oldest.remove();
      runningById.put(query.entry().id(), query.entry());
      memoryBytes += query.entry().memoryBytes();
      started.add(query.entry());
    }
    WaitReason reason =
        runningById.size() >= maxRunning ? WaitReason.POOL_RUNNING_QUERIES : WaitReason.POOL_MEMORY;
    state =
        new State(
            new PoolOccupancy(runningById.size(), waitingById.size(), memoryBytes, reason),
            firstWaitingIndex);
    return started;
  }

  private boolean fits(QueueEntry entry) {
    return runningById.isEmpty()
        || (runningById.size() < maxRunning && entry.memoryBytes() <= maxMemoryBytes - memoryBytes);
  }
}
