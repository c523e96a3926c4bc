package io.nyala.spi.source;

import io.nyala.spi.catalog.BucketSpec;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.AccessDecision;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Describes a write to one table. The input rows of the table writer ({@link BatchSink}) have the
 * stored columns in order, followed by the dynamic partition columns.
 *
 * @param tableLocation base directory of the table
 * @param stagingLocation directory of this query's staging files, beside the table's data and
 *     invisible to readers. A kind that does not stage its files names its data directory here, and
 *     a kind without files a placeholder. The signed {@code decision} refers to this location
 * @param columns the columns that are stored in the data files
 * @param staticPartition the leading partition columns that have fixed values, as a directory path
 *     of {@code key=value} parts; empty if there are no such columns
 * @param dynamicPartitionColumns the remaining partition columns
 * @param maxPartitionsPerTask maximum number of partitions that one task may write
 * @param decision signed access decision with the HDFS user that writes the files; if it is absent,
 *     the server's own account writes them
 * @param partitionLocations the locations of the existing partitions that dynamic partition columns
 *     can select, by name; without those at their default location
 */
public record WriteSpec(
    TableName table,
    String tableLocation,
    String stagingLocation,
    StorageFormat storage,
    List<Column> columns,
    String staticPartition,
    List<Column> dynamicPartitionColumns,
    Optional<BucketSpec> buckets,
    Map<String, String> tableParameters,
    int maxPartitionsPerTask,
    boolean overwrite,
    StatisticsSpec statistics,
    Optional<AccessDecision> decision,
    WriteDetails details,
    Map<String, String> partitionLocations) {
  public WriteSpec {
    columns = List.copyOf(columns);
    dynamicPartitionColumns = List.copyOf(dynamicPartitionColumns);
    tableParameters = Map.copyOf(tableParameters);
    partitionLocations = Map.copyOf(partitionLocations);
  }

  /**
   * Creates a write of plain files without partitions or buckets. It runs under the server's own
   * account and gathers no column statistics.
   */
  public static WriteSpec ofUnpartitioned(
      TableName table,
      String tableLocation,
      String stagingLocation,
      StorageFormat storage,
      List<Column> columns,
      Map<String, String> tableParameters) {
    return new WriteSpec(
        table,
        tableLocation,
        stagingLocation,
        storage,
        columns,
        "",
        List.of(),
        Optional.empty(),
        tableParameters,
        1,
        false,
        StatisticsSpec.NONE,
        Optional.empty(),
        KindDetails.PLAIN,
        Map.of());
  }

  /** Describes a write that is only planned. It has no location and cannot be run. */
  public static WriteSpec forExplain(
      TableName table,
      List<Column> columns,
      List<Column> dynamicPartitionColumns,
      Optional<BucketSpec> buckets,
      boolean overwrite,
      WriteDetails details) {
    StorageFormat none = new StorageFormat(StorageFormat.Kind.UNSUPPORTED, "", "", "", Map.of());
    return new WriteSpec(
        table,
        "",
        "",
        none,
        columns,
        "",
        dynamicPartitionColumns,
        buckets,
        Map.of(),
        1,
        overwrite,
        StatisticsSpec.NONE,
        Optional.empty(),
        details,
        Map.of());
  }

  /**
   * Returns the placeholder location that the signed access decision names for a write to a remote
   * table, which has no directory.
   */
  public static String remoteLocation(TableName table) {
    return "remote:" + table;
  }

  /** Creates a write to a remote table. */
  public static WriteSpec ofRemote(RemoteWork work, AccessDecision decision) {
    TableName name = work.table().name();
    StorageFormat none = new StorageFormat(StorageFormat.Kind.UNSUPPORTED, "", "", "", Map.of());
    return new WriteSpec(
        name,
        "",
        remoteLocation(name),
        none,
        work.table().columns(),
        "",
        List.of(),
        Optional.empty(),
        Map.of(),
        1,
        false,
        StatisticsSpec.NONE,
        Optional.of(decision),
        work,
        Map.of());
  }

  /** Returns the error for a task that has received rows of too many partitions. */
  public static NyalaException tooManyPartitionsError(int limit) {
    return new NyalaException(
        ErrorCode.TOO_MANY_PARTITIONS,
        "[Fatal Error] Number of dynamic partitions exceeded"
            + " hive.exec.max.dynamic.partitions.pernode: the statement writes more than "
            + limit
            + " partitions. Raise this setting and hive.exec.max.dynamic.partitions to the number"
            + " of partitions");
  }

  /** Returns a copy for the task with the given index among the tasks of the write. */
  public WriteSpec forTask(int taskIndex) {
    return new WriteSpec(
        table,
        tableLocation,
        stagingLocation,
        storage,
        columns,
        staticPartition,
        dynamicPartitionColumns,
        buckets,
        tableParameters,
        maxPartitionsPerTask,
        overwrite,
        statistics,
        decision,
        details.forTask(taskIndex),
        partitionLocations);
  }
}
