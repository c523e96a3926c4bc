package io.nyala.storage.merge;

import io.nyala.spi.catalog.OwnSerdeProperties;
import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.avro.schema.AvroTableSchema;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.job.FileJobBatch;
import io.nyala.storage.partition.BucketFileNames;
import io.nyala.storage.partition.DataFile;
import io.nyala.storage.text.SerdeLineCounts;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.ipc.RemoteException;
import org.apache.hadoop.security.AccessControlException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Divides the small files of a partition into groups of compatible files, and describes the jobs
 * that merge these groups.
 */
final class PartitionFileMerger {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionFileMerger.class);

  /**
   * Maximum number of inputs of one merged file. The table is locked while the merged file is
   * written, so this limit keeps the lock short.
   */
  private static final int MAX_FILES_PER_GROUP = 1_000;

  private final MergeContext context;
  private final TableSnapshot table;
  private final String location;
  private final StorageFormat storageFormat;
  private final boolean isBucketed;

  PartitionFileMerger(MergeContext context, TableSnapshot table, PartitionSnapshot partition) {
    this.context = context;
    this.table = table;
    this.location = partition.location();
    String avroSchema = table.parameters().get(AvroTableSchema.SCHEMA_LITERAL_KEY);
    this.storageFormat =
        avroSchema == null
            ? table.formatOf(partition)
            : table
                .formatOf(partition)
                .withTableParameters(Map.of(AvroTableSchema.SCHEMA_LITERAL_KEY, avroSchema));
    this.isBucketed =
        table.buckets().isPresent()
            || partition.parameters().containsKey(BucketFileNames.BUCKETS_ALTERED_PARAMETER);
  }

  /**
   * Selects at most {@code maxFiles} small files and groups them. Each group can be merged into one
   * file.
   */
  List<List<DataFile>> planGroups(List<DataFile> files, MergeRequest request, int maxFiles) {
    return planGroups(files, request, maxFiles, false);
  }

  /** Groups the new files of one partition, which lie in the directories of several tasks. */
  List<List<DataFile>> planStagedGroups(List<DataFile> files, MergeRequest request, int maxFiles) {
    return planGroups(files, request, maxFiles, true);
  }

  private List<List<DataFile>> planGroups(
      List<DataFile> files, MergeRequest request, int maxFiles, boolean areStaged) {
    if (files.size() < request.minCompatibleFiles() || OwnSerdeProperties.hasMarks(storageFormat)) {
      return List.of();
    }
    Map<String, String> parameters = table.fileParameters();
    List<DataFile> small =
        files.stream()
            .filter(file -> file.length() > 0 && file.length() <= request.targetBytes() / 2)
            .filter(request.fileFilter())
            .filter(file -> !SerdeLineCounts.isInDoubt(storageFormat, file.name(), parameters))
            .filter(
                areStaged
                    ? file -> true
                    : SharedDirectories.ownFiles(table.name(), location, context.hdfs()))
            .limit(maxFiles)
            .toList();
    // If a file name in a bucketed partition lacks a bucket number, Hive derives the bucket numbers
    // from the order of the files. A merge would change that order, so such a partition is not
    // merged.
    if (small.size() < request.minCompatibleFiles()
        || (isBucketed && files.stream().anyMatch(file -> bucketOf(file).isEmpty()))) {
      return List.of();
    }
    FileConcatenator concatenator = concatenator();
    Map<List<Object>, List<DataFile>> compatible = new LinkedHashMap<>();
    for (DataFile file : small) {
      context.checkpoint().run();
      groupingKey(concatenator, file, areStaged)
          .ifPresent(key -> compatible.computeIfAbsent(key, k -> new ArrayList<>()).add(file));
    }
    List<List<DataFile>> groups = new ArrayList<>();
    compatible.values().stream()
        .filter(compatibleFiles -> compatibleFiles.size() >= request.minCompatibleFiles())
        .forEach(compatibleFiles ->
            groups.addAll(splitIntoGroups(compatibleFiles, request.targetBytes())));
    return groups;
  }

  private static List<List<DataFile>> splitIntoGroups(List<DataFile> files, long targetBytes) {
    List<List<DataFile>> groups = new ArrayList<>();
    List<DataFile> group = new ArrayList<>();
    long bytes = 0;
    for (DataFile file : files) {
      if (bytes + file.length() > targetBytes || group.size() == MAX_FILES_PER_GROUP) {
        groups.add(group);
        group = new ArrayList<>();
        bytes = 0;
      }
      group.add(file);
      bytes += file.length();
    }
    if (group.size() > 1) {
      groups.add(group);
    }
    return groups;
  }

  private OptionalInt bucketOf(DataFile file) {
    return isBucketed ? BucketFileNames.bucketOf(file.name()) : OptionalInt.of(0);
  }

  /**
   * Returns a key that is equal for files that may be merged: the {@link
   * FileConcatenator#compatibilityKey} plus the file's directory, bucket, permissions and ACL. The
   * directory matters because a SKEWED BY table may keep the rows of each skewed value in a
   * separate directory. Returns empty if the file is still being written, is damaged, or has just
   * been removed.
   */
  private Optional<List<Object>> groupingKey(
      FileConcatenator concatenator, DataFile file, boolean isStaged) {
    Path path = new Path(file.path());
    FileStatus status = context.hdfs().statusOrNull(path);
    try {
      if (status == null || !context.isCompletelyWritten(file)) {
        return Optional.empty();
      }
      List<Object> locationKey =
          List.of(
              isStaged ? location : path.getParent(),
              bucketOf(file),
              status.getPermission(),
              status.getGroup(),
              GroupMerge.aclOf(context.hdfs().fileSystem(path), status));
      return concatenator.compatibilityKey(file).map(format -> List.of(locationKey, format));
    } catch (NyalaException e) {
      throw e;
    } catch (AccessControlException
        | RemoteException
        | SocketException
        | InterruptedIOException e) {
      throw HdfsAccess.storageError("read", path, e); // These say nothing about the file's format.
    } catch (IOException | RuntimeException e) {
      LOG.info("Cannot merge file {}; skipping it: {}", path, HdfsAccess.firstLineOfMessage(e));
      return Optional.empty();
    }
  }

  /** Adds the job that merges a group. The name of the merged file contains {@code uniquePart}. */
  void addJob(FileJobBatch batch, List<DataFile> group, String uniquePart) {
    DataFile first = group.get(0);
    String mark = SerdeLineCounts.markOfNewFiles(storageFormat, table.fileParameters());
    String name =
        BucketFileNames.fileName(
            bucketOf(first).orElseThrow(),
            uniquePart + mark + concatenator().outputExtension(first));
    batch.add(GroupMerge.job(group, name), storageFormat);
  }

  private FileConcatenator concatenator() {
    return FileConcatenator.of(context, table.name(), storageFormat, table.fileParameters());
  }
}
