package io.nyala.server.ddl.inspect;

import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.storage.metastore.statistics.AccurateStatistics;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Sums the basic statistics of a table's partitions, such as the row count. DESCRIBE FORMATTED
 * shows the sums as table parameters.
 */
public final class PartitionTotals {
  private static final List<String> SUMMED_PARAMETERS =
      List.of("numFiles", "numRows", "rawDataSize", "totalSize");

  private PartitionTotals() {}

  /**
   * Returns a map from the name of each statistic, such as numRows, to its sum over all partitions.
   * The names are those that an unpartitioned table uses for its parameters. A statistic is left
   * out if no partition has a value for it.
   */
  public static Map<String, String> of(List<PartitionSnapshot> partitions) {
    Map<String, String> totals = new TreeMap<>();
    totals.put("numPartitions", Integer.toString(partitions.size()));
    for (String name : SUMMED_PARAMETERS) {
      List<Long> values =
          partitions.stream()
              .map(partition -> partition.parameters().getOrDefault(name, ""))
              .filter(value -> value.matches("[0-9]{1,18}"))
              .map(Long::valueOf)
              .toList();
      if (!values.isEmpty()) {
        totals.put(name, Long.toString(values.stream().mapToLong(Long::longValue).sum()));
      }
    }
    if (!partitions.isEmpty()
        && partitions.stream()
            .allMatch(one -> AccurateStatistics.of(one.parameters()).isRowCountAccurate())) {
      totals.put("COLUMN_STATS_ACCURATE", "{\"BASIC_STATS\":\"true\"}");
    }
    return totals;
  }
}
