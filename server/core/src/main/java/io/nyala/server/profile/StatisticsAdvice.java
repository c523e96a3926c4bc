package io.nyala.server.profile;

import static io.nyala.server.profile.AdviceNumberFormat.count;
import static io.nyala.spi.catalog.Identifiers.quoteName;
import static io.nyala.spi.memory.ByteCounts.formatBytes;

import io.nyala.planner.plan.PlannedScan;
import io.nyala.planner.plan.PlannedScan.KnownStatistics;
import io.nyala.server.profile.ProfileDocument.Advice;
import io.nyala.server.profile.ProfileDocument.Node;
import io.nyala.server.profile.ProfileDocument.Scan;
import io.nyala.spi.catalog.TableCapability;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.plan.PlanNode;
import java.util.Optional;

/**
 * Gives advice on statistics that are missing or out of date. Statistics decide the order and the
 * distribution of joins, so only the tables that feed a join are reported.
 */
final class StatisticsAdvice {
  /** Missing or outdated statistics are reported only if at least this many rows are involved. */
  private static final long MIN_ROWS = 100_000;

  /** Statistics are out of date if the table's size has changed by this factor. */
  private static final long STALE_FACTOR = 2;

  /** Missing column statistics are reported if a join's estimate is wrong by this factor. */
  private static final long WRONG_ESTIMATE_FACTOR = 10;

  private static final String STATISTICS_EXPLANATION =
      " The planner needs statistics to choose the order of joins, and to decide which input of a"
          + " join is kept in memory.";

  private StatisticsAdvice() {}

  static Optional<Advice> checkScanStatistics(MeasuredPlan plan, Node node) {
    Scan scan = node.scan();
    PlannedScan planned = plan.plannedScanOf(node).orElse(null);
    if (scan == null || planned == null || node.rows() == null || !isAnalyzable(planned.table())) {
      return Optional.empty();
    }
    Node join =
        plan.ancestorsOf(node).stream()
            .filter(ancestor -> plan.outlineOf(ancestor).node() instanceof PlanNode.Join)
            .findFirst()
            .orElse(null);
    if (join == null) {
      return Optional.empty();
    }
    KnownStatistics known = planned.statistics();
    long rows = node.rows();
    String analyze =
        "ANALYZE TABLE " + quoteName(planned.table().name()) + " COMPUTE STATISTICS FOR COLUMNS";
    String title;
    String finding;
    String kind = "MISSING_STATISTICS";
    if (known.rows().isEmpty() && rows >= MIN_ROWS) {
      title = "The statistics of " + scan.table() + " are missing.";
      finding =
          "The planner had to guess the number of rows. The scan returned " + count(rows) + ".";
    } else if (known.rows().isPresent() && isStale(planned, scan, rows)) {
      kind = "STALE_STATISTICS";
      title = "The statistics of " + scan.table() + " are out of date.";
      finding =
          "The statistics record %s rows, but the scan returned %s rows from files of %s."
              .formatted(count(known.rows().getAsLong()), count(rows), formatBytes(scan.bytes()));
    } else if (known.lacksColumnStatistics() && rows >= MIN_ROWS && isMisestimated(join)) {
      title = "The column statistics of " + scan.table() + " are missing.";
      finding =
          "The planner expected %s rows from a join of this table, but the join returned %s."
              .formatted(count(join.estimatedRows()), count(join.rows()));
    } else {
      return Optional.empty();
    }
    return Optional.of(
        new Advice(kind, title, finding + STATISTICS_EXPLANATION, analyze, node.id()));
  }

  private static boolean isAnalyzable(TableSnapshot table) {
    return table.has(TableCapability.MAINTENANCE) && !table.isTimeTravelOrMetadataTable();
  }

  /**
   * Returns whether the table has grown or shrunk since its rows were counted. Either of two signs
   * indicates such a change. The first sign is a scan that returns far more rows than the
   * statistics record; fewer rows prove nothing, because a scan may skip rows. The second sign is a
   * total file size far above or below the recorded size. The file size is not used if the scan may
   * skip files, or if the table keeps deleted rows in its files.
   */
  private static boolean isStale(PlannedScan planned, Scan scan, long scannedRows) {
    long recordedRows = planned.statistics().rows().orElseThrow();
    if (scannedRows >= MIN_ROWS && scannedRows / STALE_FACTOR >= recordedRows) {
      return true;
    }
    long recordedBytes = planned.statistics().bytes().orElse(scan.bytes());
    return Math.max(scannedRows, recordedRows) >= MIN_ROWS
        && planned.buckets().isEmpty()
        && planned.table().has(TableCapability.PLAIN_DIRECTORIES)
        && differByFactor(recordedBytes, scan.bytes(), STALE_FACTOR);
  }

  private static boolean isMisestimated(Node join) {
    // Report only estimates that are too low. A runtime filter or a LIMIT can make a join return
    // fewer rows than estimated, even if the estimate was correct.
    return join.rows() != null
        && join.estimatedRows() != null
        && join.rows() >= MIN_ROWS
        && join.rows() / WRONG_ESTIMATE_FACTOR >= join.estimatedRows();
  }

  private static boolean differByFactor(long one, long other, long factor) {
    return one != other && Math.max(one, other) / factor >= Math.min(one, other);
  }
}
