package io.nyala.storage.sink;

import io.nyala.spi.catalog.BucketSpec;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.source.WriteSpec;
import io.nyala.storage.format.ColumnView;
import java.util.Arrays;
import java.util.List;

/** Computes the bucket number of each row that is written to a table. Not thread-safe. */
public final class TableBuckets {
  private final int bucketCount;
  private final int[] bucketColumnIndexes;
  private final BucketNumbers bucketNumbers;

  public TableBuckets(WriteSpec write) {
    List<String> names = write.columns().stream().map(Column::name).toList();
    this.bucketCount = write.buckets().map(BucketSpec::count).orElse(1);
    this.bucketColumnIndexes =
        write.buckets().map(BucketSpec::columns).orElse(List.of()).stream()
            .mapToInt(names::indexOf)
            .toArray();
    this.bucketNumbers =
        new BucketNumbers(
            Arrays.stream(bucketColumnIndexes)
                .mapToObj(i -> write.columns().get(i).type())
                .toList(),
            bucketCount,
            write.buckets().map(BucketSpec::version).orElse(2));
  }

  /** Returns the number of buckets; 1 for a table without buckets. */
  public int count() {
    return bucketCount;
  }

  /**
   * Returns the bucket of each row.
   *
   * @param defaultBucket the bucket of all rows if the table has no buckets
   */
  public int[] bucketsOf(ColumnView[] columns, int size, int defaultBucket) {
    int[] buckets = new int[size];
    if (bucketColumnIndexes.length == 0) {
      Arrays.fill(buckets, defaultBucket);
    } else {
      ColumnView[] keys = new ColumnView[bucketColumnIndexes.length];
      Arrays.setAll(keys, i -> columns[bucketColumnIndexes[i]]);
      bucketNumbers.computeBuckets(keys, size, buckets);
    }
    return buckets;
  }
}
