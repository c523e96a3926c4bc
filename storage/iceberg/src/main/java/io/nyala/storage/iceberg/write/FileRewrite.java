package io.nyala.storage.iceberg.write;

import io.nyala.spi.source.ScanSpec;
import io.nyala.storage.iceberg.ScannedFile;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.RewriteFiles;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.util.PartitionMap;

/**
 * Compacts an Iceberg table by replacing data files with new files that contain the same rows. This
 * class selects the files and commits the replacement; the caller runs the query that copies the
 * rows. These files are rewritten:
 *
 * <ul>
 *   <li>files that have deleted rows
 *   <li>files of an earlier partition spec
 *   <li>small files (below three quarters of the target size), if the partition has at least one
 *       other file that is small or has deleted rows
 * </ul>
 */
final class FileRewrite {
  private final IcebergTableWrite tableWrite;
  private final List<FileScanTask> filesToRewrite = new ArrayList<>();

  /**
   * Chooses the data files to rewrite.
   *
   * @param minFiles the minimum number of small files that a partition must have for its files to
   *     be merged
   * @param isSmallFilesOnly whether to leave files with deleted rows or an earlier partition spec
   *     unchanged
   */
  FileRewrite(
      IcebergTableWrite tableWrite, long smallFileBytes, int minFiles, boolean isSmallFilesOnly) {
    this.tableWrite = tableWrite;
    PartitionMap<List<FileScanTask>> candidates = PartitionMap.create(tableWrite.table().specs());
    for (FileScanTask task :
        tableWrite
            .services()
            .tables()
            .planFileScanTasks(tableWrite.readSnapshot(), Expressions.alwaysTrue())) {
      if (hasDeletesOrOldSpec(task)
          ? !isSmallFilesOnly
          : task.file().fileSizeInBytes() < smallFileBytes) {
        candidates
            .computeIfAbsent(task.file().specId(), task.file().partition(), ArrayList::new)
            .add(task);
      }
    }
    for (List<FileScanTask> partition : candidates.values()) {
      if (partition.size() >= minFiles || hasDeletesOrOldSpec(partition.get(0))) {
        filesToRewrite.addAll(partition);
      }
    }
  }

  private boolean hasDeletesOrOldSpec(FileScanTask task) {
    return !task.deletes().isEmpty() || task.file().specId() != tableWrite.table().spec().specId();
  }

  int fileCount() {
    return filesToRewrite.size();
  }

  /**
   * Returns whether the total size of the files to rewrite is at most the target size of one file.
   */
  boolean fitsIntoOneFile() {
    return filesToRewrite.stream().mapToLong(task -> task.file().fileSizeInBytes()).sum()
        <= tableWrite.writeSpecs().targetFileBytes();
  }

  /** Returns the files to rewrite, as input for the scan that copies their rows. */
  List<ScannedFile> filesToCopy(ScanSpec scan) {
    return tableWrite
        .services()
        .tables()
        .toScannedFiles(tableWrite.readSnapshot(), scan, filesToRewrite);
  }

  /**
   * Commits the replacement. The delete files of the rewritten files are removed from the table. No
   * remaining data file needs these delete files, because a rewrite includes either all data files
   * with deleted rows or none of them.
   *
   * <p>The new files get the sequence number of the snapshot that was read. An equality delete
   * applies only to files whose sequence number is lower than its own. Equality deletes that other
   * writers have committed in the meantime have higher sequence numbers, so they also apply to the
   * new files.
   */
  void commit() {
    if (filesToRewrite.isEmpty()) {
      return;
    }
    Snapshot read = Objects.requireNonNull(tableWrite.readSnapshot().snapshot());
    tableWrite.commit(
        () -> {
          RewriteFiles rewrite =
              tableWrite.table().newRewrite().validateFromSnapshot(read.snapshotId());
          if (tableWrite.readSnapshot().metadata().formatVersion() > 1) {
            rewrite.dataSequenceNumber(read.sequenceNumber());
          }
          for (FileScanTask task : filesToRewrite) {
            rewrite.deleteFile(task.file());
            task.deletes().forEach(rewrite::deleteFile);
          }
          tableWrite.newDataFiles().forEach(rewrite::addFile);
          return rewrite;
        });
  }
}
