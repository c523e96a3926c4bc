package io.nyala.storage.acid.table;

import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TransactionalType;
import io.nyala.spi.catalog.VirtualColumn;
import io.nyala.spi.source.KindDetails;
import io.nyala.storage.acid.TransactionalDataFile;
import io.nyala.storage.acid.TransactionalFileFinder;
import io.nyala.storage.metastore.model.StorageFormats;
import io.nyala.storage.partition.BucketFileNames;
import io.nyala.storage.partition.BucketVerification;
import io.nyala.storage.partition.DataFile;
import io.nyala.storage.plain.PinnedPlainTables;
import io.nyala.storage.snapshot.QuerySnapshot;
import io.nyala.storage.snapshot.ScanRequest;
import io.nyala.storage.snapshot.TableDigest;
import io.nyala.storage.split.SplitPlanner;
import io.nyala.storage.split.SplitPlanner.PlannedSplits;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;

/** Reads transactional tables under the query's read transaction. */
final class PinnedAcidTables extends PinnedPlainTables {
  PinnedAcidTables(QuerySnapshot query, SplitPlanner splitPlanner) {
    super(query, splitPlanner);
  }

  @Override
  public List<List<DataFile>> files(TableSnapshot table, List<PartitionSnapshot> partitions) {
    return query.listVersionedFiles(table, partitions, false).stream()
        .map(found -> found.stream().map(TransactionalDataFile::file).toList())
        .toList();
  }

  @Override
  protected void addFiles(
      TableSnapshot table, List<PartitionSnapshot> partitions, TableDigest digest) {
    // Include the ids of the visible writes. A DELETE adds only delete deltas, so it does not
    // change the list of data files.
    digest.add("writes", query.visibleWrites(table).serializedWriteIds());
    super.addFiles(table, partitions, digest);
  }

  /** Each data file carries the delete files of its bucket, so a pruned bucket needs neither. */
  @Override
  protected PlannedSplits planSplits(ScanRequest scan, List<PartitionSnapshot> partitions) {
    TableSnapshot table = scan.table();
    boolean readsRowIds =
        scan.spec().outputColumns().stream()
            .anyMatch(column -> column.isVirtualColumn(VirtualColumn.ROW__ID));
    List<List<TransactionalDataFile>> files = query.versionedFiles(table, partitions, readsRowIds);
    SplitPlanner.Collector splits = splitPlanner.newScan(table);
    int prunedFileCount = 0;
    for (int i = 0; i < partitions.size(); i++) {
      PartitionSnapshot stored = partitions.get(i);
      PartitionSnapshot partition =
          withTableProperties(
              table, stored.withStorage(StorageFormats.withRealFileKind(stored.storage())));
      List<TransactionalDataFile> all = files.get(i);
      if (!all.isEmpty()) {
        requireReadable(table, StorageFormats.withRealFileKind(stored.storage()));
      }
      List<TransactionalDataFile> selected =
          scan.buckets().map(buckets -> inBuckets(table, partition, all, buckets)).orElse(all);
      prunedFileCount += all.size() - selected.size();
      for (TransactionalDataFile file : selected) {
        if (file.file().length() > 0) {
          splits.addFile(
              partition,
              file.file(),
              OptionalInt.empty(),
              file.rowVisibility().isPresent() ? file.rowVisibility().get() : KindDetails.PLAIN);
        }
      }
    }
    return splits.finish(partitions.size(), prunedFileCount);
  }

  /**
   * Returns the files of some buckets, or all files if the partition's file names are unreliable.
   * In a full ACID table, only files with row keys are reliable. Other files were loaded or
   * converted, and an update keeps a row in its bucket even if that bucket is wrong.
   */
  private static List<TransactionalDataFile> inBuckets(
      TableSnapshot table,
      PartitionSnapshot partition,
      List<TransactionalDataFile> files,
      Set<Integer> buckets) {
    Function<DataFile, OptionalInt> bucketOf =
        table.transactionalType() == TransactionalType.FULL
            ? TransactionalFileFinder::bucketOfFileWithRowKeys
            : file -> BucketFileNames.bucketOf(file.name());
    List<DataFile> dataFiles = files.stream().map(TransactionalDataFile::file).toList();
    if (!BucketFileNames.hasReliableBucketing(table)
        || BucketVerification.isInDoubt(table, partition)
        || !BucketFileNames.hasReliableBucketNumbers(table, partition, dataFiles, bucketOf)) {
      return files;
    }
    return files.stream()
        .filter(file -> buckets.contains(bucketOf.apply(file.file()).orElseThrow()))
        .toList();
  }
}
