package io.nyala.storage.merge;

import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.source.FileReference;
import io.nyala.storage.commit.log.CommitRecord.Move;
import io.nyala.storage.commit.log.CommitRecord.PartitionChange;
import io.nyala.storage.commit.log.ReplacedFile;
import io.nyala.storage.metastore.edit.StatisticsWriter.PartitionStatistics;
import io.nyala.storage.metastore.statistics.StatisticsStore;
import io.nyala.storage.partition.DataFile;
import io.nyala.storage.partition.PartitionNames;
import io.nyala.storage.text.TextFiles;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.hadoop.fs.Path;

/** A partition and its files at one moment. A table without partitions counts as one partition. */
record PartitionState(TableSnapshot table, PartitionSnapshot partition, List<DataFile> files) {
  /** A merged file in the staging directory. The commit replaces the input files with this file. */
  record MergedFile(List<DataFile> inputs, Path stagedPath, long bytes) {}

  Set<FileReference> fileReferences() {
    return files.stream().map(DataFile::reference).collect(Collectors.toSet());
  }

  /**
   * Returns the table and partition settings that a merge relies on. The settings must not change
   * until the merge commits.
   */
  List<Object> settingsUsedByMerge() {
    return List.of(
        table.location(),
        table.buckets(),
        partition.location(),
        table.formatOf(partition),
        TextFiles.headerLineCount(table.fileParameters()),
        TextFiles.footerLineCount(table.fileParameters()),
        table.parameters().getOrDefault("textinputformat.record.delimiter", ""));
  }

  /**
   * Adds the moves of the merged files into the partition, and the deletions of their inputs, to
   * the lists of a commit. Returns the change of the partition's statistics.
   */
  PartitionChange addReplacement(
      String qualifiedLocation,
      List<MergedFile> merged,
      List<Move> moves,
      List<ReplacedFile> deletes) {
    long fileCount = files.size();
    long oldBytes = files.stream().mapToLong(DataFile::length).sum();
    long bytes = oldBytes;
    for (MergedFile file : merged) {
      Path directory = new Path(file.inputs().get(0).path()).getParent();
      moves.add(
          new Move(
              file.stagedPath().toString(),
              new Path(directory, file.stagedPath().getName()).toString()));
      fileCount += 1 - file.inputs().size();
      file.inputs().forEach(input -> deletes.add(ReplacedFile.of(input)));
      bytes += file.bytes() - file.inputs().stream().mapToLong(DataFile::length).sum();
    }
    // A merge keeps the row count in the metastore only if that count is up to date. The count is
    // considered outdated if the total size in the metastore differs from the actual size of the
    // files.
    boolean areStatisticsCurrent =
        Long.toString(oldBytes)
            .equals(partition.parameters().get(StatisticsStore.TOTAL_SIZE_PARAMETER));
    String name = partition.name();
    return new PartitionChange(
        name,
        name.isEmpty() ? List.of() : PartitionNames.parseValues(name),
        qualifiedLocation,
        fileCount,
        bytes,
        areStatisticsCurrent ? PartitionStatistics.KEEP_ROW_COUNT : -1,
        false);
  }
}
