package io.nyala.server.profile;

import io.nyala.planner.plan.PlannedQuery;
import io.nyala.storage.split.SplitPlanner;
import java.util.HashMap;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * A query plan, together with the data for its query profile that is known before the plan runs.
 *
 * @param scannedFiles the files that each table scan covers, by plan node id
 * @param isVisible whether the user may see the plan. False if the plan would show tables or
 *     columns that a view hides from the user
 * @param restoreTableNames replaces the generated names of temporary tables in a text with the
 *     names that the user knows
 */
public record ProfiledPlan(
    PlannedQuery query,
    Map<Integer, ScannedFiles> scannedFiles,
    boolean isVisible,
    UnaryOperator<String> restoreTableNames) {

  /** The numbers of partitions, files, bytes and splits that one table scan covers. */
  public record ScannedFiles(int partitions, int files, long bytes, int splits) {}

  /**
   * Returns the numbers of partitions, files, bytes and splits of each scan, by plan node id. The
   * result holds no reference to the splits.
   */
  public static Map<Integer, ScannedFiles> countScannedFiles(
      Map<Integer, SplitPlanner.PlannedSplits> scans) {
    Map<Integer, ScannedFiles> counts = new HashMap<>();
    scans.forEach(
        (nodeId, scan) ->
            counts.put(
                nodeId,
                new ScannedFiles(
                    scan.partitionCount(),
                    scan.scannedFileCount(),
                    scan.bytes(),
                    scan.splits().size())));
    return counts;
  }

  /** Builds the profile document for one run of this plan. */
  public ProfileDocument buildDocument(RunMeasurements run, StatementFacts facts) {
    return ProfileBuilder.build(this, run, facts);
  }
}
