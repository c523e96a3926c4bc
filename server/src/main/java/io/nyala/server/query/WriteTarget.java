package io.nyala.server.query;

import io.nyala.server.statement.SessionSetting;
import io.nyala.server.statement.SessionSettings;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TransactionalType;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.security.AccessDecision;
import io.nyala.spi.source.AcidWrite;
import io.nyala.spi.source.KindDetails;
import io.nyala.spi.source.StatisticsSpec;
import io.nyala.spi.source.WriteSpec;
import io.nyala.storage.commit.AcidWriter;
import io.nyala.storage.format.OutputCompression;
import io.nyala.storage.metastore.WriterTransactions.WriteOperation;
import io.nyala.storage.metastore.model.StorageFormats;
import io.nyala.storage.partition.PartitionNames;
import io.nyala.storage.partition.PartitionValues;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The table or partition that a statement writes, and how the write affects existing rows.
 *
 * @param staticPartition the constant values that the statement gives for the leading partition
 *     columns
 * @param dynamicPartitionColumns the remaining partition columns, whose values come from the rows
 */
record WriteTarget(
    TableSnapshot table,
    Mode mode,
    List<Literal> staticPartition,
    List<Column> dynamicPartitionColumns) {
  /** The effect of the write on the table's existing rows. */
  enum Mode {
    /** Existing rows are kept. */
    APPEND,
    /**
     * Existing rows are replaced in the partitions that the statement names or that receive new
     * rows.
     */
    OVERWRITE,
    /** Existing rows are replaced in all partitions. */
    OVERWRITE_ALL,
    /** Some existing rows are updated or deleted. */
    CHANGE,
    /** Some existing rows are updated or deleted, and new rows are added. */
    CHANGE_AND_APPEND;

    static Mode ofInsert(boolean overwrite) {
      return overwrite ? OVERWRITE : APPEND;
    }
  }

  /**
   * Creates a target in which all partition columns are dynamic: their values come from the rows.
   */
  WriteTarget(TableSnapshot table, Mode mode) {
    this(table, mode, List.of(), table.partitionColumns());
  }

  boolean overwrites() {
    return mode == Mode.OVERWRITE || mode == Mode.OVERWRITE_ALL;
  }

  boolean changesRows() {
    return mode == Mode.CHANGE || mode == Mode.CHANGE_AND_APPEND;
  }

  boolean isTransactional() {
    return table.transactionalType() != TransactionalType.NONE;
  }

  /** Returns the static partition columns with their values, in the form {@code key=value/…}. */
  String staticPartitionName() {
    List<String> keys = new ArrayList<>();
    List<@Nullable String> values = new ArrayList<>();
    for (int i = 0; i < staticPartition.size(); i++) {
      keys.add(table.partitionColumns().get(i).name());
      values.add(PartitionValues.format(staticPartition.get(i)));
    }
    return PartitionNames.buildName(keys, values);
  }

  WriteOperation writeOperation() {
    return changesRows()
        ? WriteOperation.CHANGE
        : overwrites() ? WriteOperation.OVERWRITE : WriteOperation.INSERT;
  }

  AcidWriter.Destination toAcidDestination(String queryId) {
    return new AcidWriter.Destination(
        table,
        queryId,
        writeOperation(),
        dynamicPartitionColumns.isEmpty() ? staticPartitionName() : "");
  }

  /**
   * Describes the write for the planner and the executors.
   *
   * @param decision the signed permission for the write, which executors verify
   * @param keys settings for writing ACID row ids; present only for a full ACID table
   * @param exemptPartitions the number by which the session's limit on dynamic partitions is raised
   *     for this write
   */
  WriteSpec toWriteSpec(
      String stagingLocation,
      SessionSettings settings,
      Optional<AccessDecision> decision,
      Optional<AcidWrite> keys,
      int exemptPartitions) {
    boolean gathersColumnStatistics =
        !changesRows()
            && settings.booleanValue(SessionSetting.GATHER_STATISTICS)
            && settings.booleanValue(SessionSetting.GATHER_COLUMN_STATISTICS);
    long maxPartitions =
        (long) exemptPartitions + settings.intValue(SessionSetting.MAX_DYNAMIC_PARTITIONS_PER_NODE);
    Map<String, String> parameters = settings.writeParameters(table.storage(), table.parameters());
    return new WriteSpec(
        table.name(),
        table.location(),
        stagingLocation,
        isTransactional() ? StorageFormats.withRealFileKind(table.storage()) : table.storage(),
        table.columns(),
        staticPartitionName(),
        dynamicPartitionColumns,
        mode == Mode.CHANGE ? Optional.empty() : table.buckets(), // changed rows keep their bucket
        settings.booleanValue(SessionSetting.COMPRESS_OUTPUT)
            ? OutputCompression.withSessionCompression(parameters, settings::get)
            : parameters,
        (int) Math.min(maxPartitions, Integer.MAX_VALUE),
        overwrites(),
        new StatisticsSpec(
            gathersColumnStatistics, InsertRunner.histogramSketchAccuracy(settings), false),
        decision,
        keys.isPresent() ? keys.get() : KindDetails.PLAIN);
  }
}
