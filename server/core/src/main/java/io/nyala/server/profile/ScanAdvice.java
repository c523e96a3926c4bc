package io.nyala.server.profile;

import static io.nyala.server.profile.AdviceNumberFormat.count;
import static io.nyala.server.profile.AdviceNumberFormat.percent;
import static io.nyala.spi.catalog.Identifiers.quoteName;
import static io.nyala.spi.memory.ByteCounts.formatBytes;

import io.nyala.planner.plan.PlannedScan;
import io.nyala.server.profile.ProfileDocument.Advice;
import io.nyala.server.profile.ProfileDocument.Node;
import io.nyala.server.profile.ProfileDocument.Scan;
import io.nyala.server.profile.ProfileDocument.Usage;
import io.nyala.spi.catalog.BucketSpec;
import io.nyala.spi.catalog.TableCapability;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.storage.health.FileMergeAdvice;
import java.util.Optional;

/**
 * Finds two problems of table scans in a query profile, and suggests remedies: many small files,
 * and files that executors must read from other hosts.
 */
final class ScanAdvice {
  private static final int MIN_SCANNED_FILES = 100;

  /** Files are small if their average size is below this number of bytes. */
  private static final long SMALL_FILE_BYTES = 1 << 20;

  /**
   * Merging does not help if each partition has only a few small files. Such files are reported
   * only if the scan reads at least this many partitions.
   */
  private static final int MIN_SMALL_PARTITIONS = 1_000;

  private static final long MIN_REMOTE_BYTES = 256 << 20;

  private ScanAdvice() {}

  static Optional<Advice> checkSmallFiles(MeasuredPlan plan, Node node) {
    Scan scan = node.scan();
    PlannedScan planned = plan.plannedScanOf(node).orElse(null);
    if (scan == null
        || planned == null
        || scan.files() < MIN_SCANNED_FILES
        || scan.bytes() / scan.files() >= SMALL_FILE_BYTES
        || !planned.table().has(TableCapability.MAINTENANCE)) {
      return Optional.empty();
    }
    TableSnapshot table = planned.table();
    String title =
        "The scan of %s reads %s small files of %s on average."
            .formatted(scan.table(), count(scan.files()), formatBytes(scan.bytes() / scan.files()));
    String cost = "Opening these files takes longer than reading their bytes. ";
    long buckets = table.buckets().map(BucketSpec::count).orElse(1);
    // A merge combines only files of the same partition and bucket, so it helps only if a partition
    // has clearly more files than buckets.
    if (scan.files() / Math.max(1, scan.partitions()) >= FileMergeAdvice.MIN_FILES + buckets - 1) {
      boolean namesPartition =
          !planned.partitions().isEmpty()
              && table.isPartitioned()
              && (scan.partitions() == 1
                  || scan.totalPartitions() > FileMergeAdvice.MAX_PARTITIONS);
      FileMergeAdvice merge =
          FileMergeAdvice.of(
              table,
              namesPartition ? Optional.of(planned.partitions().get(0).name()) : Optional.empty());
      String remedy =
          merge.remedy()
              + (namesPartition && scan.partitions() > 1 ? " Repeat this for each partition." : "")
              + " To avoid new small files, write more rows with each statement.";
      return Optional.of(new Advice("SMALL_FILES", title, cost + remedy, merge.sql(), node.id()));
    }
    if (scan.partitions() < MIN_SMALL_PARTITIONS) {
      return Optional.empty();
    }
    return Optional.of(
        new Advice(
            "SMALL_PARTITIONS",
            title,
            cost
                + "The files cannot be merged, because they belong to "
                + count(scan.partitions())
                + " partitions. Copy the rows to a table with larger partitions, such as one for"
                + " each month, or filter on the partition columns.",
            "",
            node.id()));
  }

  /** Reports a scan that has read most of its HDFS blocks over the network. */
  static Optional<Advice> checkRemoteReads(MeasuredPlan plan, Node node) {
    Usage usage = node.usage();
    Scan scan = node.scan();
    TableSnapshot table = plan.plannedScanOf(node).map(PlannedScan::table).orElse(null);
    // Other file systems, such as S3, have no local replicas.
    if (usage == null || scan == null || table == null || !table.location().startsWith("hdfs:")) {
      return Optional.empty();
    }
    long distant = usage.rackLocalBytes() + usage.offSwitchBytes();
    long all = distant + usage.nodeLocalBytes();
    // The counters do not say whether a cache hit was for a local or a remote block. Assume that
    // every cache hit has saved a remote read.
    long remote = distant - usage.cachedBytes();
    if (remote < MIN_REMOTE_BYTES || remote * 2 < all) {
      return Optional.empty();
    }
    return Optional.of(
        new Advice(
            "REMOTE_READS",
            "The scan of %s read %s of its data (%s) from other hosts."
                .formatted(scan.table(), percent((double) remote / all), formatBytes(remote)),
            "Of these bytes, up to "
                + formatBytes(Math.min(remote, usage.offSwitchBytes()))
                + " came from another rack. An executor reads fastest from the DataNode on its own"
                + " host. Ask an administrator to check that each DataNode has an executor, and"
                + " that the table's blocks have all their replicas.",
            "SHOW HDFS HEALTH FOR " + quoteName(table.name()),
            node.id()));
  }
}
