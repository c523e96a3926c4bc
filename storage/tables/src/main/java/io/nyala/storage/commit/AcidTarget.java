package io.nyala.storage.commit;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.PartitionId;
import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.TableCapability;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.source.AcidWrite;
import io.nyala.spi.source.SinkReport;
import io.nyala.spi.source.WrittenFile;
import io.nyala.storage.acid.AcidFileNames;
import io.nyala.storage.acid.WriteDirectory;
import io.nyala.storage.commit.AcidWriter.Destination;
import io.nyala.storage.commit.WriteTransaction.Result;
import io.nyala.storage.metastore.edit.AcidStatisticsWriter.SizeChange;
import io.nyala.storage.metastore.statistics.StatisticsDelta;
import io.nyala.storage.metastore.store.AlterOptions.TransactionalWrite;
import io.nyala.storage.metastore.transaction.WriterTransactions.WriteOperation;
import io.nyala.storage.partition.PartitionNames;
import io.nyala.storage.snapshot.QuerySnapshot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * One transactional table that a statement writes to. Determines the partition and the base or
 * delta directory into which each staged file is moved.
 */
final class AcidTarget {
  private final Destination destination;
  private final TableSnapshot table;

  /** The write id and statement id that go into directory names and row keys. */
  private final AcidWrite acidWrite;

  private final TransactionalWrite writeIdentity;

  /**
   * The partitions that existed when the locks were granted. The key is the partition name that the
   * writing tasks use for staged files. For UPDATE, DELETE and MERGE, that is the canonical name
   * (see {@link #canonicalPartitionName}). For other writes, it is the name in the metastore.
   */
  private final Map<String, PartitionId> allPartitions = new HashMap<>();

  /** Those of {@link #allPartitions} that {@link #assignToPartitions} has fetched. */
  private final Map<String, PartitionSnapshot> existingPartitions = new HashMap<>();

  private final QuerySnapshot snapshot;

  /**
   * The files that a write adds to one partition.
   *
   * @param isNew true if the partition must still be added to the metastore
   * @param filesByDirectory maps the name of each base or delta directory to its files; the list is
   *     empty if an overwrite writes no rows to the partition
   */
  record PartitionFiles(
      String name,
      String location,
      boolean isNew,
      Map<String, List<WrittenFile>> filesByDirectory) {}

  AcidTarget(Destination destination, AcidWrite acidWrite, QuerySnapshot snapshot) {
    this.destination = destination;
    this.table = destination.table();
    this.acidWrite = acidWrite;
    this.snapshot = snapshot;
    this.writeIdentity =
        new TransactionalWrite(
            acidWrite.writeId(), snapshot.visibleWrites(table).serializedWriteIds());
    for (PartitionId partition : snapshot.partitionIds(table)) {
      PartitionId other =
          allPartitions.put(
              acidWrite.isUpdateDeleteOrMerge()
                  ? canonicalPartitionName(partition)
                  : partition.name(),
              partition);
      if (other != null) {
        throw new NyalaException(
            ErrorCode.NOT_SUPPORTED,
            "Cannot change rows, because the partitions "
                + other.name()
                + " and "
                + partition.name()
                + " of "
                + table.name()
                + " have the same partition values, so their rows cannot be told apart. Move the"
                + " rows into one of the two partitions, and drop the other partition");
      }
    }
  }

  /**
   * Returns the canonical name of a partition, built from its typed values. Tasks stage changed
   * rows under the canonical name. For example, rows of the directory {@code month=01} are staged
   * as {@code month=1}. The commit needs this name to move the rows into their original partition.
   */
  private String canonicalPartitionName(PartitionId partition) {
    return PartitionNames.canonicalName(table, partition);
  }

  Destination destination() {
    return destination;
  }

  long writeId() {
    return acidWrite.writeId();
  }

  TransactionalWrite writeIdentity() {
    return writeIdentity;
  }

  boolean isOverwrite() {
    return destination.operation() == WriteOperation.OVERWRITE;
  }

  /**
   * Returns the write id and statement id for the row keys of a full ACID table; empty for an
   * insert-only table, whose rows have no keys.
   */
  Optional<AcidWrite> fullAcidWrite() {
    return table.has(TableCapability.ROW_CHANGES) ? Optional.of(acidWrite) : Optional.empty();
  }

  /**
   * Returns the names of the partitions that the write creates or empties even if they receive no
   * rows. Such partitions are called forced.
   */
  List<String> forcedPartitionNames(WriteTransaction.ForcedPartitions forcedPartitions) {
    return forcedPartitions.names(table, allPartitions.keySet());
  }

  /**
   * Assigns staged files to partitions and directories.
   *
   * @param forcedNames the partitions that the write creates or empties even without rows, see
   *     {@link #forcedPartitionNames}
   */
  List<PartitionFiles> assignToPartitions(List<WrittenFile> files, List<String> forcedNames) {
    String directory =
        isOverwrite()
            ? AcidFileNames.baseDirectoryName(writeId())
            : AcidFileNames.deltaDirectoryName(writeId(), acidWrite.statementId());
    Set<String> written = new HashSet<>(forcedNames);
    files.forEach(file -> written.add(file.partitionName()));
    if (isOverwrite()) {
      ChangePlanner.requireUnpadded(table, allPartitions.values(), written);
    }
    existingPartitions.putAll(ChangePlanner.fetchExisting(snapshot, table, allPartitions, written));
    ChangePlanner.requireUnprotected(table, existingPartitions.values());
    if (existingPartitions.values().stream().anyMatch(SkewedLocations::existIn)) {
      throw SkewedLocations.refusal(table.name(), "in a transactional table");
    }
    Map<String, PartitionFiles> partitions = new LinkedHashMap<>();

    for (WrittenFile file : files) {
      PartitionSnapshot existingPartition = existingPartitions.get(file.partitionName());
      if (existingPartition != null) {
        ChangePlanner.requireSameFormat(table, table, existingPartition);
      } else if (table.isPartitioned()) {
        PartitionFormats.requireUncontradicted(table, table.storage());
      }
      int slash = file.fileName().indexOf('/');
      partitions
          .computeIfAbsent(file.partitionName(), this::emptyPartitionFiles)
          .filesByDirectory()
          .computeIfAbsent(
              slash < 0 ? directory : file.fileName().substring(0, slash), key -> new ArrayList<>())
          .add(file);
    }
    for (String name : forcedNames) {
      PartitionFiles partition = partitions.computeIfAbsent(name, this::emptyPartitionFiles);
      // IMPORT fills an empty table with deltas, which a base with the same write id would hide.
      if (isOverwrite() && partition.filesByDirectory().isEmpty()) {
        partition.filesByDirectory().put(directory, new ArrayList<>());
      }
    }
    return List.copyOf(partitions.values());
  }

  /** Returns the entry for a partition to which no files have been assigned yet. */
  private PartitionFiles emptyPartitionFiles(String name) {
    PartitionSnapshot existingPartition = existingPartitions.get(name);
    return existingPartition == null
        ? new PartitionFiles(name, table.location() + "/" + name, true, new LinkedHashMap<>())
        : new PartitionFiles(
            existingPartition.name(), existingPartition.location(), false, new LinkedHashMap<>());
  }

  /** Returns how the write changes a partition's counts of rows, files and bytes. */
  SizeChange sizeChange(PartitionFiles partition) {
    long rows = 0;
    long files = 0;
    long bytes = 0;
    boolean areRowsCounted = true;
    for (List<WrittenFile> directory : partition.filesByDirectory().values()) {
      for (WrittenFile file : directory) {
        rows += isDeleteFile(file) ? -file.rows() : file.rows();
        areRowsCounted &= file.rows() >= 0;
        files++;
        bytes += file.bytes();
      }
    }
    boolean wasEmpty = partition.isNew() || writeId() == 1;
    return new SizeChange(
        isOverwrite() || wasEmpty,
        areRowsCounted ? Optional.of(rows) : Optional.empty(),
        files,
        bytes);
  }

  private boolean isDeleteFile(WrittenFile file) {
    return file.fileName()
        .startsWith(
            AcidFileNames.deleteDeltaDirectoryName(writeId(), acidWrite.statementId()) + "/");
  }

  /**
   * Returns the changes that the write makes to the column statistics. For every column, the
   * statistics of the new rows are merged into the stored statistics, even if the stored statistics
   * are inaccurate. This is acceptable because the statistics of transactional tables serve only as
   * estimates.
   */
  List<StatisticsDelta> columnStatisticsChanges(SinkReport report) {
    Set<String> columns = table.columns().stream().map(Column::name).collect(Collectors.toSet());
    return ChangePlanner.columnStatisticsChanges(
        report,
        name ->
            new ChangePlanner.ExistingRows(
                isOverwrite() || !existingPartitions.containsKey(name)
                    ? 0
                    : ChangePlanner.storedRowCount(existingPartitions.get(name)),
                columns));
  }

  /**
   * Returns the counts of the affected rows. An updated row is counted once, although it appears in
   * both a delete file and a data file.
   */
  Result countAffectedRows(List<WrittenFile> files) {
    return WriteTransaction.summarize(
        files.stream().filter(file -> !holdsUpdatedRows(file)).toList());
  }

  private boolean holdsUpdatedRows(WrittenFile file) {
    WriteDirectory directory =
        acidWrite.isUpdateDeleteOrMerge()
            ? WriteDirectory.parse(file.fileName().split("/", 2)[0])
            : null;
    return directory != null
        && (directory.statementNumber() - acidWrite.statementId())
                % AcidWrite.STATEMENT_IDS_PER_CHANGE
            == 1;
  }
}
