package io.nyala.spi.source;

import io.nyala.spi.catalog.BucketSpec;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableName;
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
 *     invisible to readers
 * @param columns the columns that are stored in the data files
 * @param staticPartition the leading partition columns that have fixed values, as a directory path
 *     of {@code key=value} parts; empty if there are no such columns
 * @param dynamicPartitionColumns the remaining partition columns
 * @param maxPartitionsPerTask maximum number of partitions that one task may write, from the
 *     setting {@code hive.exec.max.dynamic.partitions.pernode}
 * @param decision signed access decision with the HDFS user that writes the files; if it is absent,
 *     the server's own account writes them
 * @param acidWrite the write id and related details; present only if the table is a full ACID table
 * @param icebergWrite present if the table is an Iceberg table. Iceberg files are not staged:
 *     {@code stagingLocation} is then the table's data directory, and the files are written
 *     directly below it
 * @param remoteWrite present if the table is a remote table. {@code stagingLocation} is then not a
 *     directory, but a placeholder that the signed {@code decision} refers to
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
    Optional<AcidWrite> acidWrite,
    Optional<IcebergWrite> icebergWrite,
    Optional<RemoteWork> remoteWrite) {
  public WriteSpec {
    columns = List.copyOf(columns);
    dynamicPartitionColumns = List.copyOf(dynamicPartitionColumns);
    tableParameters = Map.copyOf(tableParameters);
  }

  /** Creates a write to a table whose rows are stored in files. */
  public WriteSpec(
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
      Optional<AcidWrite> acidWrite,
      Optional<IcebergWrite> icebergWrite) {
    this(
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
        acidWrite,
        icebergWrite,
        Optional.empty());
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
        Optional.empty(),
        Optional.empty(),
        Optional.of(work));
  }

  /** Creates a write to a table that is neither a full ACID table nor an Iceberg table. */
  public WriteSpec(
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
      Optional<AccessDecision> decision) {
    this(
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
        Optional.empty(),
        Optional.empty());
  }

  /** Creates a write that runs under the server's own account and gathers no column statistics. */
  public WriteSpec(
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
      boolean overwrite) {
    this(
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
        StatisticsSpec.NONE,
        Optional.empty());
  }

  /**
   * Returns whether this is an UPDATE, DELETE or MERGE on a full ACID table, see {@link AcidWrite}.
   * For Iceberg tables, see {@link IcebergWrite#isUpdateDeleteOrMerge}.
   */
  public boolean isAcidUpdateDeleteOrMerge() {
    return acidWrite.filter(AcidWrite::isUpdateDeleteOrMerge).isPresent();
  }

  /**
   * Returns a copy for one task of the write, with {@link AcidWrite#taskIndex} set to the given
   * index.
   */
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
        acidWrite.map(
            write ->
                new AcidWrite(
                    write.writeId(),
                    write.statementId(),
                    write.isUpdateDeleteOrMerge(),
                    taskIndex)),
        icebergWrite,
        remoteWrite);
  }
}
