package io.nyala.server.health;

import static io.nyala.server.health.BlockAdvice.formatCount;
import static io.nyala.spi.catalog.TableCapability.HIVE_PARTITIONS;
import static io.nyala.spi.memory.ByteCounts.formatBytes;

import io.nyala.server.health.TableHealth.Finding;
import io.nyala.server.health.TableHealth.Kind;
import io.nyala.spi.catalog.BucketSpec;
import io.nyala.spi.catalog.ForeignObjects;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.storage.health.FileMergeAdvice;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Counts the small files of one table by partition, and recommends a statement that merges them. A
 * merge only combines files of the same partition and bucket. A partition is therefore reported
 * only if it has enough small files, compared with its number of buckets.
 */
final class SmallFiles {
  private static final class FileTotals {
    private long files;
    private long bytes;
  }

  private final TableSnapshot table;
  private final long smallFileBytes;
  private final Map<String, FileTotals> totalsByPartition = new LinkedHashMap<>();

  /**
   * @param smallFileBytes a file is small if it is shorter than this
   */
  SmallFiles(TableSnapshot table, long smallFileBytes) {
    this.table = table;
    this.smallFileBytes = smallFileBytes;
  }

  /** Counts a file if it is small. Ignores empty files, which a merge leaves as they are. */
  void add(String partition, long length) {
    if (length > 0 && length < smallFileBytes) {
      FileTotals totals = totalsByPartition.computeIfAbsent(partition, name -> new FileTotals());
      totals.files++;
      totals.bytes += length;
    }
  }

  /**
   * Returns the report about the table's small files; empty if no partition has enough small files.
   * Also empty for a foreign table, whose files only its own engine can merge.
   *
   * @param partitionCount the number of all partitions of the table
   */
  Optional<Finding> toFinding(int partitionCount) {
    int buckets = table.buckets().map(BucketSpec::count).orElse(1);
    List<Map.Entry<String, FileTotals>> partitionsToMerge =
        totalsByPartition.entrySet().stream()
            .filter(entry -> entry.getValue().files >= FileMergeAdvice.MIN_FILES + buckets - 1L)
            .sorted(Comparator.comparingLong(entry -> -entry.getValue().files))
            .toList();
    if (partitionsToMerge.isEmpty() || ForeignObjects.describe(table).isPresent()) {
      return Optional.empty();
    }
    long files = partitionsToMerge.stream().mapToLong(entry -> entry.getValue().files).sum();
    long bytes = partitionsToMerge.stream().mapToLong(entry -> entry.getValue().bytes).sum();
    String problem =
        formatCount(files, "file")
            + (table.isPartitioned()
                ? " in " + formatCount(partitionsToMerge.size(), "partition")
                : "")
            + " are smaller than "
            + formatBytes(smallFileBytes)
            + "; their average size is "
            + formatBytes(bytes / files)
            + ". Small files slow down queries and fill the NameNode's heap. ";
    boolean namesPartition =
        table.isPartitioned()
            && table.has(HIVE_PARTITIONS)
            && (partitionsToMerge.size() == 1 || partitionCount > FileMergeAdvice.MAX_PARTITIONS);
    FileMergeAdvice merge =
        FileMergeAdvice.of(
            table,
            namesPartition ? Optional.of(partitionsToMerge.get(0).getKey()) : Optional.empty());
    String remedy =
        merge.isConcatenate() && namesPartition && partitionsToMerge.size() > 1
            ? "Merge them, beginning with the partition that has the most."
            : merge.remedy();
    return Optional.of(new Finding(Kind.SMALL_FILES, files, problem + remedy, merge.sql()));
  }
}
