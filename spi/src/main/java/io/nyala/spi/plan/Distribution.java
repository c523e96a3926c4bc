package io.nyala.spi.plan;

/** Determines how many tasks a plan fragment has, and on which executors they run. */
public enum Distribution {
  /**
   * One task on every executor that was assigned splits. All table scans of the fragment share
   * these tasks.
   */
  SOURCE,
  /**
   * One task on every executor. The inputs arrive by hash, bucket, round robin or broadcast
   * exchange.
   */
  HASH,
  /** One task. */
  SINGLE,
  /**
   * Colocated execution: one task on each executor that was assigned buckets. All splits of a
   * bucket are read by the same task. If the tables of the fragment have different numbers of
   * buckets, their bucket numbers are matched modulo the greatest common divisor of the bucket
   * counts. Rows of an {@link OutputRouting.Kind#BUCKET} exchange go to the task that has their
   * bucket.
   */
  BUCKETS
}
