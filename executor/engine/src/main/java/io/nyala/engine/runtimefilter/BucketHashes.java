package io.nyala.engine.runtimefilter;

import io.nyala.engine.column.ColumnStore;
import io.nyala.engine.column.DecodedColumn;
import io.nyala.engine.column.RowStore;
import io.nyala.engine.expression.ColumnEvaluator;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.VectorBatch;
import java.util.Arrays;
import java.util.function.IntPredicate;

/**
 * The hashes of a join's build-side keys, computed with Hive's hash function for bucketed tables.
 * The hashes are computed only for a small build side. A scan of a bucketed table uses these hashes
 * to skip the buckets that cannot contain a matching row. Immutable.
 */
final class BucketHashes {
  /**
   * Largest number of build rows for which the hashes are useful. With more keys, every bucket of a
   * table is likely to contain at least one key, so no bucket could be skipped.
   */
  private static final int MAX_ROWS = 1 << 16;

  private static final int ROWS_PER_BATCH = 4096;

  private final int[] hashes;

  private BucketHashes(int[] hashes) {
    this.hashes = hashes;
  }

  static boolean areUsefulForRowCount(int rows) {
    return rows <= MAX_ROWS;
  }

  static long heapBytesForRowCount(int rows) {
    return (long) Integer.BYTES * rows;
  }

  /**
   * Computes the bucket hashes of a column's non-NULL values.
   *
   * @param hash evaluates Hive's bucket hash for a batch with a single column
   */
  static BucketHashes of(
      RowStore rows, int column, ColumnEvaluator hash, CancellationToken cancellation) {
    ColumnStore store = rows.column(column);
    int[] hashes = new int[rows.size()];
    int found = 0;
    for (int from = 0; from < rows.size(); from += ROWS_PER_BATCH) {
      cancellation.check();
      int[] rowNumbers = new int[Math.min(ROWS_PER_BATCH, rows.size() - from)];
      for (int i = 0; i < rowNumbers.length; i++) {
        rowNumbers[i] = from + i;
      }
      VectorBatch batch =
          new VectorBatch(rowNumbers.length, store.gather(rowNumbers, rowNumbers.length));
      DecodedColumn values = DecodedColumn.of(hash.evaluate(batch));
      long[] longs = ((LongVector) values.base()).values();
      for (int i = 0; i < rowNumbers.length; i++) {
        if (!store.isNull(from + i)) { // NULL never matches
          hashes[found++] = (int) longs[values.basePosition(i)];
        }
      }
    }
    return new BucketHashes(Arrays.copyOf(hashes, found));
  }

  /**
   * Returns the buckets to which at least one of the keys hashes, in a table with {@code count}
   * buckets.
   */
  IntPredicate matchingBuckets(int count) {
    int[] buckets = Arrays.stream(hashes).map(hash -> (hash & Integer.MAX_VALUE) % count).toArray();
    Arrays.sort(buckets);
    return bucket -> Arrays.binarySearch(buckets, bucket) >= 0;
  }
}
