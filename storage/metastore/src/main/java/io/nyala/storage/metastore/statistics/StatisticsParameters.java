package io.nyala.storage.metastore.statistics;

import java.util.List;
import java.util.Set;

/**
 * Recognizes table and partition parameters that reveal information about the table's data, such as
 * the row count, the size of the files, or the minimum and maximum of a column. Hive stores only
 * counts and sizes in parameters; Spark, Impala and Iceberg store more details.
 */
public final class StatisticsParameters {
  private static final Set<String> DATA_REVEALING_PARAMETERS =
      Set.of(
          AccurateStatistics.PARAMETER_NAME,
          StatisticsStore.FILE_COUNT_PARAMETER,
          StatisticsStore.ROW_COUNT_PARAMETER,
          StatisticsStore.TOTAL_SIZE_PARAMETER,
          "numFilesErasureCoded",
          "numPartitions",
          "rawDataSize",
          "snapshot-count",
          // The following parameters are Iceberg's. The two metadata locations reveal the number of
          // commits. The others contain column names or default values.
          "metadata_location",
          "previous_metadata_location",
          "current-schema",
          "default-partition-spec",
          "default-sort-order",
          "sort-order",
          "schema.name-mapping.default");

  private static final List<String> DATA_REVEALING_PREFIXES =
      List.of(
          "spark.sql.statistics.",
          "spark.sql.sources.schema", // has the names and default values of all columns
          "impala_intermediate_stats_",
          "current-snapshot-",
          "iceberg.mr.table.",
          "write.metadata.metrics.column.",
          "write.orc.bloom.",
          "write.parquet.bloom-filter-",
          "write.parquet.stats-enabled.",
          "write.parquet.dict-encoding-enabled.");

  private StatisticsParameters() {}

  /** Returns whether a parameter reveals information about the table's data. */
  public static boolean revealsTableData(String name) {
    return DATA_REVEALING_PARAMETERS.contains(name)
        || DATA_REVEALING_PREFIXES.stream().anyMatch(name::startsWith);
  }
}
