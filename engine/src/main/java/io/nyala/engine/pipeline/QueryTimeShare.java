package io.nyala.engine.pipeline;

import io.nyala.engine.config.Pools.Pool;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The worker time that one query has used in this process. This time and the query's resource pool
 * determine the query's priority in the {@link FairQueue}. Thread-safe.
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
