package io.nyala.storage.sink;

import io.nyala.semantics.hash.HashScratch;
import io.nyala.semantics.hash.HiveHashes;
import io.nyala.semantics.hash.NestedHash;
import io.nyala.semantics.vector.VectorView;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.Decimal128Vector;
import io.nyala.spi.vector.DoubleVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.TimestampVector;
import io.nyala.storage.format.ColumnView;
import java.util.Arrays;
import java.util.List;

/**
 * Computes the bucket number of each row with one of Hive's two hash functions. Not thread-safe.
 */
public final class BucketNumbers {
  private final List<DataType> bucketColumnTypes;
  private final int bucketCount;
  private final boolean usesJavaHash;
  private final NestedHash generalHash;
  private final HashScratch scratch = new HashScratch();

  /**
   * Creates an instance for the bucketing scheme of one table.
   *
   * @param types types of the bucket columns, in their order
   * @param bucketCount number of buckets
   * @param version the table's {@code bucketing_version}
   */
  public BucketNumbers(List<DataType> types, int bucketCount, int version) {
    this.usesJavaHash = version == 1;
    this.generalHash = new NestedHash(!usesJavaHash);
    this.bucketColumnTypes = List.copyOf(types);
    this.bucketCount = bucketCount;
  }

  /** Writes the bucket number of each row to {@code buckets}. Buckets are numbered from 0. */
  public void computeBuckets(ColumnView[] columns, int size, int[] buckets) {
    Arrays.fill(buckets, 0, size, 0);
    for (int i = 0; i < columns.length; i++) {
      addColumnHashes(bucketColumnTypes.get(i), columns[i], size, buckets);
    }
    for (int row = 0; row < size; row++) {
      buckets[row] = (buckets[row] & Integer.MAX_VALUE) % bucketCount;
    }
  }

  private void addColumnHashes(DataType type, ColumnView column, int size, int[] hashes) {
    VectorView view = usesJavaHash || type.isNested() ? VectorView.of(column.values()) : null;
    for (int row = 0; row < size; row++) {
      int position = column.position(row);
      int hash =
          view != null
              ? generalHash.computeHash(type, view, position)
              : column.values().isNull(position) ? 0 : hash(type, column, position);
      hashes[row] = 31 * hashes[row] + hash;
    }
  }

  private int hash(DataType type, ColumnView column, int position) {
    return switch (type.kind()) {
      case BOOLEAN, TINYINT, VOID ->
          HiveHashes.murmurHashOfBooleanOrTinyint(
              ((LongVector) column.values()).values()[position]);
      case SMALLINT ->
          (int) HiveHashes.murmurShort(((LongVector) column.values()).values()[position], false);
      case INT ->
          (int) HiveHashes.murmurInt(((LongVector) column.values()).values()[position], false);
      case DATE, INTERVAL_YEAR_MONTH ->
          (int) HiveHashes.murmurDate(((LongVector) column.values()).values()[position], false);
      case BIGINT ->
          (int) HiveHashes.murmurLong(((LongVector) column.values()).values()[position], false);
      case FLOAT ->
          HiveHashes.murmurHashOfFloat(((DoubleVector) column.values()).values()[position]);
      case DOUBLE ->
          HiveHashes.murmurHashOfDouble(((DoubleVector) column.values()).values()[position]);
      case STRING, VARCHAR, CHAR, BINARY -> {
        BytesVector bytes = (BytesVector) column.values();
        yield HiveHashes.murmurHashOfText(
            bytes.data(), bytes.starts()[position], bytes.lengths()[position]);
      }
      case DECIMAL -> hashDecimal((DecimalType) type, column, position);
      case TIMESTAMP, TIMESTAMPLOCALTZ, INTERVAL_DAY_TIME -> {
        TimestampVector times = (TimestampVector) column.values();
        yield HiveHashes.murmurHashOfTimestamp(
            times.seconds()[position], times.nanos()[position], scratch);
      }
      case ARRAY, MAP, STRUCT, UNION, UNSUPPORTED ->
          throw new IllegalStateException(
              "Cannot compute a bucket hash for the type " + type.hiveName());
    };
  }

  private int hashDecimal(DecimalType type, ColumnView column, int position) {
    long high = Decimal128Vector.highOf(column.values(), position);
    long low = Decimal128Vector.lowOf(column.values(), position);
    return HiveHashes.murmurHashOfDecimal(high, low, type.scale(), scratch);
  }
}
