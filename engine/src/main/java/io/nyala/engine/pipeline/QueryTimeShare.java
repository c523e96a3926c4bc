package io.nyala.engine.pipeline;

import io.nyala.engine.config.Pools.Pool;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The worker time that one query has used in this process. Together with the pool it determines the
 * query's position in the queue. Thread-safe.
 */
public final class QueryTimeShare {
  private final Pool pool;
  private final AtomicLong nanos = new AtomicLong();

  public QueryTimeShare(Pool pool) {
    this.pool = pool;
  }

  Pool pool() {
    return pool;
  }

  void add(long elapsedNanos) {
    nanos.addAndGet(elapsedNanos);
  }

  public long nanos() {
    return nanos.get();
  }
}
