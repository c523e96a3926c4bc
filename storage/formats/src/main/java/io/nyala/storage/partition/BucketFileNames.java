package io.nyala.storage.partition;

import io.nyala.spi.catalog.BucketSpec;
import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.TableSnapshot;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Determines the bucket number of a file from its name, and decides whether that number is
 * reliable. The reliability depends on the table's bucketing version, the program that wrote the
 * table, and the names of all files of the partition.
 */
public final class BucketFileNames {
  /**
   * A table or partition parameter that marks the bucket numbers in file names as unreliable. A
   * table has the parameter if its bucketing was altered after files had been written. A partition
   * has the parameter if its bucketing differs from the table's.
   */
  public static final String BUCKETS_ALTERED_PARAMETER = "nyala.buckets.altered";

  /**
   * Matches Hive's file names {@code 000003_0} and {@code 000003_0_copy_1}, optionally followed by
   * a dot and a suffix. Nyala adds such a suffix to the names of its own files.
   */
  private static final Pattern BUCKET_FILE_NAME =
      Pattern.compile("(\\d{6,9})_\\d{1,6}(?:_copy_\\d{1,6})?(?:\\..*)?");

  private BucketFileNames() {}

  /**
   * Returns the file name to use for a file that holds the rows of the given bucket. Hive, Trino
   * and Nyala read the bucket number from the beginning of the name.
   */
  public static String fileName(int bucket, String suffix) {
    return String.format(java.util.Locale.ROOT, "%06d_0.%s", bucket, suffix);
  }

  /**
   * Returns whether the table's metadata allows trusting the bucket numbers in file names. The
   * table must have Hive's bucketing version 2 and must not be written by Spark, which uses another
   * hash function. Also, the table's buckets must not have been altered after files were written.
   */
  public static boolean hasReliableBucketing(TableSnapshot table) {
    return table.buckets().isPresent()
        && table.buckets().get().version() == 2
        && !table.parameters().containsKey(BUCKETS_ALTERED_PARAMETER)
        && !table.parameters().containsKey("spark.sql.sources.provider");
  }

  /**
   * Returns whether the bucket numbers in a partition's file names are reliable. Every file name
   * must contain a valid bucket number, and the partition must not have the parameter {@link
   * #BUCKETS_ALTERED_PARAMETER}.
   *
   * @param table a table for which {@link #hasReliableBucketing} is true
   */
  public static boolean hasReliableBucketNumbers(
      TableSnapshot table, PartitionSnapshot partition, List<DataFile> files) {
    return hasReliableBucketNumbers(table, partition, files, file -> bucketOf(file.name()));
  }

  /** Returns whether a query may choose or pair a partition's files by their bucket numbers. */
  public static boolean mayRelyOnBuckets(
      TableSnapshot table, PartitionSnapshot partition, List<DataFile> files) {
    return hasReliableBucketNumbers(table, partition, files)
        && !BucketVerification.isInDoubt(table, partition);
  }

  /** Does the check of the bucket numbers for files whose names have another form. */
  public static boolean hasReliableBucketNumbers(
      TableSnapshot table,
      PartitionSnapshot partition,
      List<DataFile> files,
      Function<DataFile, OptionalInt> bucketOfFile) {
    if (partition.parameters().containsKey(BUCKETS_ALTERED_PARAMETER)) {
      return false;
    }
    BucketSpec buckets = table.buckets().orElseThrow();
    for (DataFile file : files) {
      OptionalInt bucket = bucketOfFile.apply(file);
      if (bucket.isEmpty() || bucket.getAsInt() >= buckets.count()) {
        return false;
      }
    }
    return true;
  }

  /** Returns the bucket number in a file name, or empty if there is none. */
  public static OptionalInt bucketOf(String fileName) {
    Matcher matcher = BUCKET_FILE_NAME.matcher(fileName);
    return matcher.matches()
        ? OptionalInt.of(Integer.parseInt(matcher.group(1)))
        : OptionalInt.empty();
  }
}
