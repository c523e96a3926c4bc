package io.nyala.server.system;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.snapshot.QuerySnapshot;
import java.util.Map;
import java.util.WeakHashMap;

/**
 * Limits the heap that the computed rows of all running queries take in a coordinator. A query
 * keeps these rows in its splits until it ends. Thread-safe.
 */
final class ComputedRowMemory {
  private final long limitBytes;

  /**
   * Guarded by this. The keys are weak, so that a query that never ends holds no bytes for ever.
   */
  private final Map<QuerySnapshot, Long> bytesByQuery = new WeakHashMap<>();

  ComputedRowMemory(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  /**
   * Adds bytes to a query's reservation.
   *
   * @throws NyalaException MEMORY_LIMIT; the query's reservation is released at once, so that the
   *     other queries can continue
   */
  synchronized void reserve(QuerySnapshot query, TableName table, long bytes) {
    bytesByQuery.keySet().removeIf(QuerySnapshot::hasEnded);
    bytesByQuery.merge(query, bytes, Long::sum);
    if (bytesByQuery.values().stream().mapToLong(Long::longValue).sum() > limitBytes) {
      bytesByQuery.remove(query);
      throw new NyalaException(
          ErrorCode.MEMORY_LIMIT,
          "The rows of "
              + table
              + " do not fit in the memory that the coordinator has for all such queries. Try again later, select fewer columns, or add a condition on table_schema");
    }
  }
}
