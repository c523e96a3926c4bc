package io.nyala.storage.split;

import static java.util.stream.Collectors.toSet;

import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TransactionalType;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.source.KindDetails;
import io.nyala.spi.source.ScanColumn;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.source.Split;
import io.nyala.storage.acid.TransactionalDataFile;
import io.nyala.storage.acid.TransactionalFileFinder;
import io.nyala.storage.avro.schema.AvroTableSchema;
import io.nyala.storage.config.StorageConfig;
import io.nyala.storage.iceberg.MetadataTable;
import io.nyala.storage.iceberg.PartitionConditions;
import io.nyala.storage.iceberg.ScannedFile;
import io.nyala.storage.metastore.client.SystemTables.PartitionContent;
import io.nyala.storage.metastore.client.SystemTables.RowStorage;
import io.nyala.storage.metastore.model.StorageFormats;
import io.nyala.storage.partition.BucketFileNames;
import io.nyala.storage.partition.DataFile;
import io.nyala.storage.snapshot.QuerySnapshot;
import io.nyala.storage.text.TextFiles;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Divides the files that a query sees in a table into splits (byte ranges). For the same query
 * snapshot, the planner always returns the same splits in the same order. A line of text or an ORC
 * stripe belongs to the split in which it starts. A Parquet row group belongs to the split that
 * contains its midpoint. Stateless, thread-safe.
 */
public final class SplitPlanner {
  /**
   * The last split of a file may be up to this many times as large as the target size. Without that
   * allowance, a file could end with a tiny split.
   */
  private static final double MAX_LAST_SPLIT_FACTOR = 1.1;

  private final long targetSplitBytes;

  public SplitPlanner(StorageConfig config) {
    this.targetSplitBytes = config.read().splitTargetBytes();
  }

  /**
   * The splits of a scan, and the number of partitions, files and bytes that they cover.
   *
   * @param scannedFileCount number of files that the splits cover
   * @param bucketPrunedFileCount number of files that bucket pruning skipped
   */
  public record PlannedSplits(
      List<Split> splits,
      int partitionCount,
      int scannedFileCount,
      int bucketPrunedFileCount,
      long bytes) {
    public PlannedSplits {
      splits = List.copyOf(splits);
    }
  }

  /**
   * Plans the splits of a scan of a table whose rows are all in files.
   *
   * @param buckets the buckets that may contain matching rows; empty to read all buckets. A file is
   *     always read if its name does not reliably identify its bucket
   * @param needsRowIds whether the scan reads the virtual column ROW__ID
   * @throws NyalaException NOT_SUPPORTED for a format that has no reader
   */
  public PlannedSplits plan(
      QuerySnapshot snapshot,
      TableSnapshot table,
      List<PartitionSnapshot> partitions,
      Optional<BitSet> buckets,
      boolean needsRowIds) {
    if (table.transactionalType() != TransactionalType.NONE) {
      return planTransactional(snapshot, table, partitions, buckets, needsRowIds);
    }
    boolean filesMayGrow = snapshot.hasGrowingFiles(table);
    List<List<DataFile>> files = snapshot.files(table, partitions);
    boolean mayUseBucketNames = BucketFileNames.hasReliableBucketing(table);
    List<Split> splits = new ArrayList<>();
    int fileCount = 0;
    int prunedFileCount = 0;
    long bytes = 0;
    for (int i = 0; i < partitions.size(); i++) {
      PartitionSnapshot partition = withTableAvroSchema(table, partitions.get(i));
      List<DataFile> partitionFiles = files.get(i);
      if (!partitionFiles.isEmpty()) {
        requireReadable(table, partition.storage());
      }
      boolean hasReliableBuckets =
          mayUseBucketNames
              && BucketFileNames.hasReliableBucketNumbers(table, partition, partitionFiles);
      for (DataFile file : partitionFiles) {
        OptionalInt bucket =
            hasReliableBuckets ? BucketFileNames.bucketOf(file.name()) : OptionalInt.empty();
        if (bucket.isPresent() && buckets.isPresent() && !buckets.get().get(bucket.getAsInt())) {
          prunedFileCount++;
        } else if (file.length() > 0) {
          fileCount++;
          bytes += file.length();
          addSplits(table, partition, filesMayGrow ? file.asGrowing() : file, bucket, splits);
        }
      }
    }
    return new PlannedSplits(splits, partitions.size(), fileCount, prunedFileCount, bytes);
  }

  /**
   * Plans the splits of a system table. The rows of system tables are not pinned by the query's
   * snapshot, so two calls may return different rows.
   */
  public PlannedSplits planSystemTable(
      QuerySnapshot snapshot,
      TableSnapshot table,
      List<PartitionSnapshot> partitions,
      ScanSpec scan) {
    RowStorage rows = snapshot.systemTableRows(table).orElseThrow();
    List<String> lines;
    if (rows instanceof RowStorage.InMemory inMemory) {
      lines = inMemory.jsonLines().get();
    } else if (rows instanceof RowStorage.PerUser perUser) {
      Set<String> columns = scan.outputColumns().stream().map(ScanColumn::name).collect(toSet());
      lines = perUser.jsonLines().apply(snapshot.user(), columns);
    } else if (rows instanceof RowStorage.InFilesAndMemory mixed) {
      return planRowsInFilesAndMemory(table, partitions, mixed);
    } else {
      return plan(snapshot, table, partitions, Optional.empty(), false);
    }
    return new PlannedSplits(
        InlineRowSplits.createSplits(table.name(), table.storage(), lines),
        partitions.size(),
        0,
        0,
        0);
  }

  private PlannedSplits planRowsInFilesAndMemory(
      TableSnapshot table, List<PartitionSnapshot> partitions, RowStorage.InFilesAndMemory rows) {
    List<String> values =
        partitions.stream()
            .map(partition -> partition.name().substring(partition.name().indexOf('=') + 1))
            .toList();
    List<PartitionContent> contents = rows.contents().apply(values);
    List<Split> splits = new ArrayList<>();
    int fileCount = 0;
    long bytes = 0;
    for (int i = 0; i < partitions.size(); i++) {
      for (Map.Entry<String, Long> file : contents.get(i).fileLengths().entrySet()) {
        fileCount++;
        bytes += file.getValue();
        DataFile data =
            new DataFile(
                file.getKey(),
                0,
                file.getValue(),
                Split.GROWING_FILE_MODIFICATION_TIME,
                0,
                List.of());
        addSplits(table, partitions.get(i), data, OptionalInt.empty(), splits);
      }
      InlineRowSplits.addSplits(
          table.name(), partitions.get(i), contents.get(i).jsonLines(), splits);
    }
    return new PlannedSplits(splits, partitions.size(), fileCount, 0, bytes);
  }

  /**
   * Plans the splits of an Iceberg table. Iceberg's manifests determine which files the scan needs.
   */
  public PlannedSplits plan(
      QuerySnapshot snapshot, TableSnapshot table, ScanSpec scan, PartitionConditions conditions) {
    Optional<List<String>> lines =
        snapshot.icebergMetadataTable(table).map(rows -> rows.rowsAsText(scan));
    if (lines.isPresent()) {
      return new PlannedSplits(
          InlineRowSplits.createSplits(table.name(), MetadataTable.FORMAT, lines.get()),
          1,
          0,
          0,
          0);
    }
    return plan(table, scan, snapshot.icebergFiles(table, scan, conditions));
  }

  /** Plans the splits of the given files of an Iceberg table. */
  public PlannedSplits plan(TableSnapshot table, ScanSpec scan, List<ScannedFile> files) {
    List<Split> splits = new ArrayList<>();
    long bytes = 0;
    for (ScannedFile scanned : files) {
      DataFile file = scanned.file();
      StorageFormat format = new StorageFormat(scanned.format(), "", "", "", Map.of());
      PartitionSnapshot whole =
          new PartitionSnapshot("", List.of(), table.location(), format, Map.of());
      int first = splits.size();
      if (scanned.isSplittable(scan)) {
        addSplits(table, whole, file, OptionalInt.empty(), splits);
      } else {
        splits.add(createSplit(first, whole, file, 0, file.length(), OptionalInt.empty()));
      }
      splits.subList(first, splits.size()).replaceAll(split -> split.with(scanned.readSpec()));
      bytes += file.length();
    }
    return new PlannedSplits(splits, 1, files.size(), 0, bytes);
  }

  /**
   * Plans the splits of a transactional table. Each data file carries the delete files of its
   * bucket, so a pruned bucket needs neither.
   */
  private PlannedSplits planTransactional(
      QuerySnapshot snapshot,
      TableSnapshot table,
      List<PartitionSnapshot> partitions,
      Optional<BitSet> buckets,
      boolean needsRowIds) {
    List<List<TransactionalDataFile>> files =
        snapshot.versionedFiles(table, partitions, needsRowIds);
    int prunedFileCount = 0;
    List<Split> splits = new ArrayList<>();
    int fileCount = 0;
    long bytes = 0;
    for (int i = 0; i < partitions.size(); i++) {
      PartitionSnapshot partition =
          withTableAvroSchema(
              table, withStorage(partitions.get(i), StorageFormats::withRealFileKind));
      if (!files.get(i).isEmpty()) {
        requireReadable(table, partition.storage());
      }
      List<TransactionalDataFile> selected =
          buckets.isPresent()
              ? inBuckets(table, partition, files.get(i), buckets.get())
              : files.get(i);
      prunedFileCount += files.get(i).size() - selected.size();
      for (TransactionalDataFile file : selected) {
        if (file.file().length() > 0) {
          fileCount++;
          bytes += file.file().length();
          int first = splits.size();
          addSplits(table, partition, file.file(), OptionalInt.empty(), splits);
          file.rowVisibility()
              .ifPresent(
                  versions ->
                      splits
                          .subList(first, splits.size())
                          .replaceAll(split -> split.with(versions)));
        }
      }
    }
    return new PlannedSplits(splits, partitions.size(), fileCount, prunedFileCount, bytes);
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
      BitSet buckets) {
    Function<DataFile, OptionalInt> bucketOf =
        table.transactionalType() == TransactionalType.FULL
            ? TransactionalFileFinder::bucketOfFileWithRowKeys
            : file -> BucketFileNames.bucketOf(file.name());
    List<DataFile> dataFiles = files.stream().map(TransactionalDataFile::file).toList();
    if (!BucketFileNames.hasReliableBucketing(table)
        || !BucketFileNames.hasReliableBucketNumbers(table, partition, dataFiles, bucketOf)) {
      return files;
    }
    return files.stream()
        .filter(file -> buckets.get(bucketOf.apply(file.file()).orElseThrow()))
        .toList();
  }

  private static PartitionSnapshot withStorage(
      PartitionSnapshot partition, UnaryOperator<StorageFormat> change) {
    return new PartitionSnapshot(
        partition.name(),
        partition.values(),
        partition.location(),
        change.apply(partition.storage()),
        partition.parameters());
  }

  /**
   * Copies the Avro schema ({@code avro.schema.literal}) from the table properties into the
   * partition's SerDe properties. Returns the partition unchanged if there is nothing to copy.
   */
  private static PartitionSnapshot withTableAvroSchema(
      TableSnapshot table, PartitionSnapshot partition) {
    StorageFormat storage = partition.storage();
    String schema = table.parameters().get(AvroTableSchema.SCHEMA_LITERAL_KEY);
    if (storage.kind() != StorageFormat.Kind.AVRO
        || schema == null
        || schema.equals(storage.serdeProperties().get(AvroTableSchema.SCHEMA_LITERAL_KEY))) {
      return partition;
    }
    Map<String, String> properties = new HashMap<>(storage.serdeProperties());
    properties.put(AvroTableSchema.SCHEMA_LITERAL_KEY, schema);
    return withStorage(
        partition,
        format ->
            new StorageFormat(
                format.kind(),
                format.inputFormat(),
                format.outputFormat(),
                format.serdeLibrary(),
                properties));
  }

  private static void requireReadable(TableSnapshot table, StorageFormat storage) {
    if (storage.kind() == StorageFormat.Kind.UNSUPPORTED
        || table.transactionalType() == TransactionalType.FULL
            && storage.kind() != StorageFormat.Kind.ORC) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "Table "
              + table.name()
              + " cannot be read: it has the input format "
              + storage.inputFormat()
              + " and the SerDe "
              + storage.serdeLibrary()
              + ". Either Nyala does not support this format, or the table is a full ACID table"
              + " that is not stored as ORC. Use Hive to copy the rows to an ORC table");
    }
  }

  private void addSplits(
      TableSnapshot table,
      PartitionSnapshot partition,
      DataFile file,
      OptionalInt bucket,
      List<Split> splits) {
    long size =
        Math.max(
            1,
            Math.min(targetSplitBytes, file.blockSize() > 0 ? file.blockSize() : targetSplitBytes));
    boolean splittable =
        switch (partition.storage().kind()) {
          case ORC, PARQUET, AVRO, RCFILE -> true;
          case TEXT, CSV, JSON, SEQUENCE ->
              TextFiles.isSplittable(file.name(), partition.storage(), table.parameters());
          case UNSUPPORTED -> false;
        };
    long start = 0;
    while (splittable && file.length() - start > size * MAX_LAST_SPLIT_FACTOR) {
      splits.add(createSplit(splits.size(), partition, file, start, size, bucket));
      start += size;
    }
    splits.add(createSplit(splits.size(), partition, file, start, file.length() - start, bucket));
  }

  private static Split createSplit(
      int ordinal,
      PartitionSnapshot partition,
      DataFile file,
      long start,
      long length,
      OptionalInt bucket) {
    DataFile.Block block = blockAt(file, start);
    return new Split(
        ordinal,
        file.path(),
        file.fileId(),
        file.length(),
        file.modificationTime(),
        start,
        length,
        partition.storage(),
        block == null ? List.of() : block.hosts(),
        block == null ? List.of() : block.racks(),
        partition.values(),
        bucket,
        KindDetails.PLAIN);
  }

  private static DataFile.@org.jspecify.annotations.Nullable Block blockAt(
      DataFile file, long offset) {
    for (DataFile.Block block : file.blocks()) {
      if (offset >= block.offset() && offset < block.offset() + block.length()) {
        return block;
      }
    }
    return null;
  }
}
