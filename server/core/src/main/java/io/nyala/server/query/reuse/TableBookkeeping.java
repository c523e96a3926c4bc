package io.nyala.server.query.reuse;

import io.nyala.spi.source.ScanSpec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Knows the table parameters that engines rewrite when they commit, and that no reader of files
 * uses. In a key, they would let each append end the reuse for all partitions.
 */
final class TableBookkeeping {
  private static final List<String> PREFIXES =
      List.of(
          "transient_lastDdlTime",
          "last_modified_",
          "COLUMN_STATS_ACCURATE",
          "numFiles",
          "numPartitions",
          "numRows",
          "rawDataSize",
          "totalSize",
          "metadata_location",
          "previous_metadata_location",
          "current-snapshot-",
          "snapshot-count",
          "nyala.buckets.verified",
          "nyala.commit",
          "nyala.marks",
          "spark.sql.statistics.",
          "impala.events.",
          "impala.lastComputeStatsTime");

  private TableBookkeeping() {}

  static ScanSpec removeFrom(ScanSpec scan) {
    Map<String, String> parameters = new HashMap<>(scan.tableParameters());
    parameters.keySet().removeIf(name -> PREFIXES.stream().anyMatch(name::startsWith));
    return new ScanSpec(
        scan.fileColumns(),
        scan.outputColumns(),
        scan.pushedConditions(),
        parameters,
        scan.buckets(),
        scan.remoteReads());
  }
}
