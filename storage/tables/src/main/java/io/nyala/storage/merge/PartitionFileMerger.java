package io.nyala.storage.merge;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.memory.MemoryContext;
import io.nyala.spi.source.ScanColumn;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.source.Split;
import io.nyala.spi.type.TypeKind;
import io.nyala.storage.avro.schema.AvroTableSchema;
import io.nyala.storage.compaction.RowChecksum;
import io.nyala.storage.compaction.WholeFileReader;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.partition.BucketFileNames;
import io.nyala.storage.partition.DataFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.FilterFileSystem;
import org.apache.hadoop.fs.LeaseRecoverable;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.viewfs.ViewFileSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Divides the small files of a partition into groups of compatible files, and merges each group
 * into one file.
 */
final class PartitionFileMerger {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionFileMerger.class);

  /**
   * Maximum number of inputs of one merged file. The table is locked while the merged file is
   * written, so this limit keeps the lock short.
   */
  private static final int MAX_FILES_PER_GROUP = 1_000;

  /**
   * Suffixes that {@code hdfs dfs -put}, Flume and other programs give to a file while they are
   * writing it.
   */
  private static final List<String> IN_PROGRESS_SUFFIXES = List.of("._COPYING_", ".tmp");

  private final MergeContext context;
  private final TableSnapshot table;
  private final StorageFormat storageFormat;
  private final boolean isBucketed;

  PartitionFileMerger(MergeContext context, TableSnapshot table, PartitionSnapshot partition) {
    this.context = context;
    this.table = table;
    String avroSchema = table.parameters().get(AvroTableSchema.SCHEMA_LITERAL_KEY);
    this.storageFormat =
        avroSchema == null
            ? partition.storage()
            : partition
                .storage()
                .withTableParameters(Map.of(AvroTableSchema.SCHEMA_LITERAL_KEY, avroSchema));
    this.isBucketed =
        table.buckets().isPresent()
            || partition.parameters().containsKey(BucketFileNames.BUCKETS_ALTERED_PARAMETER);
  }

  private FileConcatenator newConcatenator(MergeContext resources) {
    return switch (storageFormat.kind()) {
      case ORC ->
          new OrcConcatenator(
              resources, storageFormat.withTableParameters(table.parameters()).serdeProperties());
      case PARQUET -> new ParquetConcatenator(resources);
      case AVRO -> new AvroConcatenator(resources);
      case SEQUENCE -> new SequenceOrRcConcatenator(resources, false);
      case RCFILE -> new SequenceOrRcConcatenator(resources, true);
      case TEXT, CSV, JSON -> new TextConcatenator(resources, storageFormat, table.parameters());
      case UNSUPPORTED ->
          throw new NyalaException(
              ErrorCode.NOT_SUPPORTED,
              "The files of "
                  + table.name()
                  + " cannot be merged, because the format "
                  + storageFormat.serdeLibrary()
                  + " is not supported");
    };
  }

  /**
   * Selects at most {@code maxFiles} small files and groups them. Each group can be merged into one
   * file.
   */
  List<List<DataFile>> planGroups(List<DataFile> files, MergeRequest request, int maxFiles) {
    List<DataFile> small =
        files.stream()
            .filter(file -> file.length() > 0 && file.length() <= request.targetBytes() / 2)
            .filter(request.fileFilter())
            .limit(maxFiles)
            .toList();
    // If a file name in a bucketed partition lacks a bucket number, Hive derives the bucket numbers
    // from the order of the files. A merge would change that order, so such a partition is not
    // merged.
    if (small.size() < request.minCompatibleFiles()
        || (isBucketed && files.stream().anyMatch(file -> bucketOf(file).isEmpty()))) {
      return List.of();
    }
    FileConcatenator concatenator = newConcatenator(context);
    Map<List<Object>, List<DataFile>> compatible = new LinkedHashMap<>();
    for (DataFile file : small) {
      context.cancellation().check();
      groupingKey(concatenator, file)
          .ifPresent(key -> compatible.computeIfAbsent(key, k -> new ArrayList<>()).add(file));
    }
    List<List<DataFile>> groups = new ArrayList<>();
    compatible.values().stream()
        .filter(compatibleFiles -> compatibleFiles.size() >= request.minCompatibleFiles())
        .forEach(
            compatibleFiles ->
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
   * FileConcatenator#compatibilityKey} plus the file's directory, bucket and permissions. The
   * directory matters because a SKEWED BY table may keep the rows of each skewed value in a
   * separate directory. Returns empty if the file is still being written, is damaged, or has just
   * been removed.
   */
  private Optional<List<Object>> groupingKey(FileConcatenator concatenator, DataFile file) {
    Path path = new Path(file.path());
    FileStatus status = context.hdfs().statusOrNull(path);
    try {
      if (status == null || !isCompletelyWritten(file)) {
        return Optional.empty();
      }
      List<Object> locationKey =
          List.of(path.getParent(), bucketOf(file), status.getPermission(), status.getGroup());
      return concatenator.compatibilityKey(file).map(format -> List.of(locationKey, format));
    } catch (NyalaException e) {
      throw e;
    } catch (IOException | RuntimeException e) {
      LOG.info("Cannot merge file {}; skipping it: {}", path, HdfsAccess.firstLineOfMessage(e));
      return Optional.empty();
    }
  }

  /**
   * Returns whether the file is completely written, judging by its name and by whether the file
   * system reports it as closed.
   */
  private boolean isCompletelyWritten(DataFile file) throws IOException {
    Path path = new Path(file.path());
    FileSystem fileSystem = rawFileSystem(path);
    if (fileSystem instanceof ViewFileSystem mounts) {
      path = mounts.resolvePath(path);
      fileSystem = rawFileSystem(path);
    }
    return IN_PROGRESS_SUFFIXES.stream().noneMatch(file.name()::endsWith)
        && (!(fileSystem instanceof LeaseRecoverable leases) || leases.isFileClosed(path));
  }

  private FileSystem rawFileSystem(Path path) {
    FileSystem fileSystem = context.hdfs().fileSystem(path);
    while (fileSystem instanceof FilterFileSystem filter) {
      fileSystem = filter.getRawFileSystem();
    }
    return fileSystem;
  }

  /** Returns the name of a group's merged file. The name contains {@code uniquePart}. */
  String mergedFileName(List<DataFile> group, String uniquePart) {
    DataFile first = group.get(0);
    return BucketFileNames.fileName(
        bucketOf(first).orElseThrow(),
        uniquePart + newConcatenator(context).outputExtension(first));
  }

  /**
   * Writes the merged file of a group, reads the new file back, and compares its rows with the rows
   * of the input files. The inputs are first read with the same readers that queries use, which
   * detects a damaged input before it is copied.
   *
   * @return the length of the new file; empty if the rows differ or another process has begun to
   *     append to an input. If the result is empty, the caller must discard the new file
   */
  Optional<Long> writeAndVerify(List<DataFile> group, Path output) {
    try (MemoryContext memory = context.memory().createChild("merged file")) {
      FileConcatenator concatenator = newConcatenator(context.withMemory(memory));
      ScanSpec scan = verificationScan(concatenator.reencodedColumns(group.get(0)));
      WholeFileReader reader =
          new WholeFileReader(
              context.hdfs(), context.config(), context.pools(), memory, context.cancellation());
      RowChecksum before = new RowChecksum();
      for (DataFile file : group) {
        reader.read(
            scan,
            WholeFileReader.wholeFileSplit(
                file.path(), file.length(), file.modificationTime(), storageFormat),
            before::add);
      }
      concatenator.concatenate(group, output);
      long length = copyPermissions(new Path(group.get(0).path()), output).getLen();
      RowChecksum after = new RowChecksum();
      reader.read(
          scan,
          WholeFileReader.wholeFileSplit(
              output.toString(), length, Split.GROWING_FILE_MODIFICATION_TIME, storageFormat),
          after::add);
      if (!after.matches(before)) {
        LOG.warn(
            "Skipping the merge of {} with other small files, because the rows of the merged "
                + "file differ from the rows of the input files",
            group.get(0).path());
        return Optional.empty();
      }
      for (DataFile file : group) {
        if (!isCompletelyWritten(file)) {
          return Optional.empty(); // Somebody has begun to append to the file.
        }
      }
      return Optional.of(length);
    } catch (IOException e) {
      throw HdfsAccess.storageError(
          "merge the files of", new Path(group.get(0).path()).getParent(), e);
    }
  }

  /**
   * Copies the owning group and the permissions of an input to the output. Returns the status that
   * the output had before this change.
   */
  private FileStatus copyPermissions(Path input, Path output) throws IOException {
    FileSystem fileSystem = context.hdfs().fileSystem(output);
    FileStatus wanted = fileSystem.getFileStatus(input);
    FileStatus created = fileSystem.getFileStatus(output);
    if (!created.getGroup().equals(wanted.getGroup())) {
      fileSystem.setOwner(output, null, wanted.getGroup());
    }
    if (!created.getPermission().equals(wanted.getPermission())) {
      fileSystem.setPermission(output, wanted.getPermission());
    }
    return created;
  }

  /**
   * Returns the scan that reads the inputs and the output in order to compare their rows. The scan
   * reads {@code fileColumns} if present, and otherwise all readable columns of the table.
   */
  private ScanSpec verificationScan(Optional<List<Column>> fileColumns) {
    List<Column> columns = fileColumns.orElse(table.columns());
    List<ScanColumn> output = new ArrayList<>();
    for (int i = 0; i < columns.size(); i++) {
      Column column = columns.get(i);
      if (fileColumns.isPresent()
          || (column.type().kind() != TypeKind.UNSUPPORTED
              && storageFormat.kind().supports(column.type()))) {
        output.add(new ScanColumn(column.name(), column.type(), false, i));
      }
    }
    return new ScanSpec(columns, output, List.of(), table.parameters(), Optional.empty());
  }
}
