package io.nyala.server.ddl.inspect;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The metadata of a table or view, reduced to what one user may see. A component that the user may
 * not see is empty.
 *
 * @param kind the metastore's table type, such as EXTERNAL_TABLE
 * @param columns only the columns that the user may see
 * @param definition empty unless the user has SELECT on the table
 * @param size empty unless the user may read all rows and columns without a mask
 * @param partitions empty if the table has no Hive partitions, or if the user may not list them
 * @param notes sentences that tell the user which parts are left out, and why
 */
public record VisibleTable(
    String database,
    String name,
    String kind,
    List<VisibleColumn> columns,
    Optional<TableDefinition> definition,
    Optional<StoredSize> size,
    Optional<PartitionList> partitions,
    List<String> notes) {

  /**
   * A column. {@code statistics} is empty if the column has no statistics, or if the user may not
   * see them.
   */
  public record VisibleColumn(
      String name,
      String type,
      String comment,
      boolean isPartitionColumn,
      boolean isMasked,
      Optional<ValueStatistics> statistics) {}

  /** The statistics of a column. {@code min} and {@code max} are empty strings if unknown. */
  public record ValueStatistics(long nulls, OptionalLong distinctValues, String min, String max) {}

  /**
   * How and where a table is stored.
   *
   * @param location a directory, a Kafka topic or a table of a database server; may be empty
   * @param query the text of a view; empty for a table, and if the user may not see the text
   */
  public record TableDefinition(
      String owner,
      String format,
      String location,
      Map<String, String> properties,
      Optional<String> query) {}

  /**
   * The size of a table or partition according to the metastore's statistics. A value is empty if
   * it is missing from the statistics of any partition.
   *
   * @param needsAnalyze whether the row count is missing or out of date, and ANALYZE can correct it
   */
  public record StoredSize(
      OptionalLong rows, OptionalLong files, OptionalLong bytes, boolean needsAnalyze) {}

  /**
   * A shortened list of a table's partitions. {@code count} is the total number of partitions.
   * {@code last} holds the partitions whose names sort last, in descending order.
   */
  public record PartitionList(int count, List<VisiblePartition> last) {}

  /** A partition. {@code size} is empty unless the user may read all data of the table. */
  public record VisiblePartition(String name, Optional<StoredSize> size) {}
}
