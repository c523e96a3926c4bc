package io.nyala.engine.pipeline;

import io.nyala.spi.workload.PoolShare;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The time that the worker threads of this process have spent on one query. This time and the
 * query's resource pool determine the query's priority in the {@link FairQueue}. Thread-safe.
 */
public final class QueryWorkerTime {
  /** A query whose result exceeds this size is a bulk query. */
  static final long BULK_RESULT_BYTES = 1 << 20;

  private final PoolShare pool;
  private final AtomicLong resultBytes = new AtomicLong();
  private final AtomicLong usedNanos = new AtomicLong();

  public QueryWorkerTime(PoolShare pool) {
    this.pool = pool;
  }

  PoolShare pool() {
    return pool;
  }

  void add(long elapsedNanos) {
    usedNanos.addAndGet(elapsedNanos);
  }

  /** Records that the query has produced result rows of this size. */
  public void addResultBytes(long bytes) {
    resultBytes.addAndGet(bytes);
  }

  /**
   * Returns whether the query produces a large result. Buffers of many megabytes lie between such a
   * query and its client, so a short delay of the query rarely delays the client.
   */
  boolean isBulk() {
    return resultBytes.get() > BULK_RESULT_BYTES;
  }

  public long usedNanos() {
    return usedNanos.get();
  }
}
