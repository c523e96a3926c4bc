package io.nyala.server.workload.pool;

import static io.nyala.server.workload.pool.LimitAction.CANCEL;
import static io.nyala.server.workload.pool.LimitAction.REFUSE;
import static io.nyala.server.workload.pool.LimitAction.WAIT;
import static io.nyala.server.workload.pool.LimitAction.WARN;
import static io.nyala.server.workload.pool.LimitUnit.BYTES;
import static io.nyala.server.workload.pool.LimitUnit.COUNT;
import static io.nyala.server.workload.pool.LimitUnit.MILLISECONDS;

import java.util.List;

/** The limits that a resource pool can have, each with its unit and its possible actions. */
public enum PoolLimit {
  /** The number of the pool's queries that run at the same time, on all coordinators together. */
  RUNNING_QUERIES("runningQueries", COUNT, 1, WAIT, REFUSE),
  /** The number of queries that wait in the pool's queue, on all coordinators together. */
  QUEUED_QUERIES("queuedQueries", COUNT, 0, REFUSE),
  /** The time for which a query waits in the pool's queue. */
  QUEUE_TIME("queueTime", MILLISECONDS, 1, WARN, REFUSE),
  /** The memory on each executor that all running queries of the pool may reserve together. */
  MEMORY("memory", BYTES, 1 << 20, WAIT, REFUSE),
  /** The memory on each executor that one query may reserve. */
  QUERY_MEMORY("queryMemory", BYTES, 1 << 20, LimitAction.SPILL),
  /** The time from the arrival of a statement to its end, without its waits in queues. */
  RUN_TIME("runTime", MILLISECONDS, 1, WARN, CANCEL),
  /** The number of rows that a query returns to its client. */
  ROWS_RETURNED("rowsReturned", COUNT, 0, WARN, CANCEL),
  /**
   * The bytes that the scans of a query read. REFUSE is checked before the query starts, against
   * the total size of its input files. WARN and CANCEL are checked against the bytes that the query
   * really reads.
   */
  BYTES_SCANNED("bytesScanned", BYTES, 0, WARN, REFUSE, CANCEL),
  /** The number of partitions from which the scans of a query read files. */
  PARTITIONS("partitions", COUNT, 0, WARN, REFUSE),
  /** The bytes that a query spills to the disks of all executors together. */
  SPILL("spill", BYTES, 0, WARN, CANCEL);

  private final String jsonName;
  private final LimitUnit unit;
  private final long minimumThreshold;

  @SuppressWarnings("ImmutableEnumChecker") // the list is immutable
  private final List<LimitAction> actions;

  PoolLimit(String jsonName, LimitUnit unit, long minimumThreshold, LimitAction... actions) {
    this.jsonName = jsonName;
    this.unit = unit;
    this.minimumThreshold = minimumThreshold;
    this.actions = List.of(actions);
  }

  /** Returns the name of the limit in a pool definition. */
  public String jsonName() {
    return jsonName;
  }

  public LimitUnit unit() {
    return unit;
  }

  /** Returns the lowest threshold that a definition may set. */
  long minimumThreshold() {
    return minimumThreshold;
  }

  List<LimitAction> actions() {
    return actions;
  }
}
