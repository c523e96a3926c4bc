package io.nyala.storage.commit;

import io.nyala.spi.catalog.OwnSerdeProperties;
import io.nyala.spi.catalog.PartitionId;
import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.StorageFormat.Kind;
import io.nyala.spi.catalog.TableCapability;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.source.GatheredStatistics;
import io.nyala.spi.source.SinkReport;
import io.nyala.spi.source.WrittenFile;
import io.nyala.spi.type.TypeKind;
import io.nyala.storage.commit.log.CommitRecord.Move;
import io.nyala.storage.commit.log.CommitRecord.PartitionChange;
import io.nyala.storage.commit.log.CommitRecord.TableChange;
import io.nyala.storage.commit.log.FormatChange;
import io.nyala.storage.commit.log.ReplacedFile;
import io.nyala.storage.filesystem.StagingPaths;
import io.nyala.storage.hdfs.DirectoryOwner;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.hdfs.UserFiles;
import io.nyala.storage.metastore.edit.DroppedPartitionFiles;
import io.nyala.storage.metastore.model.StorageFormats;
import io.nyala.storage.metastore.statistics.AccurateStatistics;
import io.nyala.storage.metastore.statistics.StatisticsDelta;
import io.nyala.storage.metastore.statistics.StatisticsStore;
import io.nyala.storage.partition.DataFile;
import io.nyala.storage.partition.PartitionNames;
import io.nyala.storage.rcfile.RcFileTypeChanges;
import io.nyala.storage.snapshot.QuerySnapshot;
import io.nyala.storage.statistics.ColumnSummary;
import io.nyala.storage.statistics.HiveColumnStatistics;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.jspecify.annotations.Nullable;

/**
 * Plans the changes that a statement makes to one target table or directory: the files to move and
 * to delete, and the partitions to add or update. The plan becomes part of the write's commit
 * record, the file in HDFS that lists all steps of the commit. The plan is based on the state that
 * the target has right before the commit record is stored.
 */
final class ChangePlanner {
  private static final Set<Kind> SELF_DESCRIBING_FORMATS =
      EnumSet.of(Kind.ORC, Kind.PARQUET, Kind.AVRO);

  private final WriteTransactionService writeTransactions;
  private final WriteTransactionService.Target target;
  private final String stagingLocation;

  /** Maps the staging path of each LOAD DATA file to the path from which the file was moved. */
  private final Map<String, String> originalPathsOfLoadedFiles = new HashMap<>();

  private final String hdfsUser;

  /**
   * The rows that exist before an append, by partition name. The method {@link #plan} fills this
   * map.
   */
  private final Map<String, ExistingRows> existingRows = new HashMap<>();

  /** The existing partitions that {@link #plan} changes. */
  private final List<PartitionSnapshot> changedPartitions = new ArrayList<>();

  /**
   * Creates a planner for one target.
   *
   * @param intendedChange the target's entry in the record that was stored when the write began
   *     (the intent record). The intent record lists the write's staging directories
   * @param hdfsUser the user as whom existing files are listed
   */
  ChangePlanner(
      WriteTransactionService writeTransactions,
      WriteTransactionService.Target target,
      TableChange intendedChange,
      String hdfsUser) {
    this.writeTransactions = writeTransactions;
    this.target = target;
    this.stagingLocation = intendedChange.stagingLocation();
    intendedChange
        .moves()
        .forEach(loadedFileMove ->
            originalPathsOfLoadedFiles.put(loadedFileMove.target(), loadedFileMove.source()));
    this.hdfsUser = hdfsUser;
  }

  /**
   * Plans the changes of the target.
   *
   * @param files the new files in the staging directory
   * @param forcedPartitions selects the partitions that are created or emptied even if they get no
   *     new files
   * @param before the changes that were already planned for earlier targets of the statement that
   *     write the same table, in the order of those targets
   */
  TableChange plan(
      List<WrittenFile> files,
      WriteTransaction.ForcedPartitions forcedPartitions,
      List<TableChange> before) {
    Map<String, PartitionChange> earlier = new HashMap<>();
    before.forEach(
        change -> change.partitions().forEach(changed -> earlier.put(changed.name(), changed)));
    QuerySnapshot currentSnapshot =
        writeTransactions.steps().openSnapshot(target.table(), hdfsUser);
    boolean isDirectory = DirectoryTarget.isDirectoryTarget(target.table().name());
    TableSnapshot current =
        isDirectory
            ? target.table()
            : currentSnapshot.table(target.table().name()).orElse(target.table());
    requireSameTable(current);
    Map<String, PartitionId> allPartitions = new HashMap<>();
    (isDirectory ? List.of(asSinglePartition(current)) : currentSnapshot.partitionIds(current))
        .forEach(partition -> allPartitions.put(partition.name(), partition));
    Map<String, List<WrittenFile>> newFilesByPartition = new LinkedHashMap<>();
    files.forEach(file ->
        newFilesByPartition
            .computeIfAbsent(file.partitionName(), name -> new ArrayList<>())
            .add(file));
    forcedPartitions
        .names(current, allPartitions.keySet())
        .forEach(name -> newFilesByPartition.computeIfAbsent(name, key -> new ArrayList<>()));
    if (target.overwrite()) {
      requireUnpadded(current, allPartitions.values(), newFilesByPartition.keySet());
    }
    Map<String, PartitionSnapshot> existing =
        fetchExisting(currentSnapshot, current, allPartitions, newFilesByPartition.keySet());
    requireUnprotected(current, existing.values());
    changedPartitions.addAll(existing.values());
    Map<String, List<DataFile>> oldFiles =
        listExistingFiles(currentSnapshot, current, existing, newFilesByPartition);
    Map<String, List<DataFile>> replacedFiles = new HashMap<>();
    List<Move> moves = new ArrayList<>();
    List<ReplacedFile> deletes = new ArrayList<>();
    List<PartitionChange> changes = new ArrayList<>();
    newFilesByPartition.forEach((name, written) -> {
      PartitionSnapshot existingPartition = existing.get(name);
      List<DataFile> old = oldFiles.getOrDefault(name, List.of());
      Optional<FormatChange> formatChange =
          written.isEmpty()
              ? Optional.empty()
              : planFormat(current, existingPartition, old.isEmpty());
      String location =
          writeTransactions
              .hdfs()
              .qualify(
                  existingPartition == null
                      ? current.location() + "/" + name
                      : existingPartition.location())
              .toString();
      written.forEach(file ->
          moves.add(
              new Move(
                  file.stagingPath(),
                  location + "/" + file.fileName(),
                  originalPathsOfLoadedFiles.getOrDefault(file.stagingPath(), ""))));
      requireUniqueFileNames(written, old);
      List<DataFile> replaced = target.overwrite() ? old : List.of();
      if (!target.overwrite() && existingPartition == null && !earlier.containsKey(name)) {
        replaced = findDroppedFiles(name, location, old);
      }
      replacedFiles.put(name, replaced);
      replaced.forEach(file -> deletes.add(ReplacedFile.of(file)));
      List<DataFile> kept = without(old, replaced);
      PartitionChange change =
          planPartitionChange(name, location, written, existingPartition, kept)
              .withFormatChange(formatChange);
      changes.add(
          target.overwrite() || !earlier.containsKey(name)
              ? change
              : withAppendedFiles(earlier.get(name), name, written));
    });
    if (target.overwrite() || !deletes.isEmpty()) {
      requireOwnFiles(changes, replacedFiles);
    }
    // Partitions that share a directory list the same files.
    return new TableChange(
        target.table().name(),
        stagingLocation,
        moves,
        deletes.stream().distinct().toList(),
        changes);
  }

  /**
   * Returns the files that a dropped partition has left in the directory of a new one. As in Hive,
   * an append replaces them. The drop has promised to keep them, so they must get to the trash.
   */
  private List<DataFile> findDroppedFiles(String partition, String location, List<DataFile> old) {
    if (old.isEmpty()) {
      return old;
    }
    TableName table = target.table().name();
    HdfsAccess hdfs = writeTransactions.hdfs().asUser(hdfsUser);
    Path directory = new Path(location);
    List<DataFile> dropped =
        new DroppedPartitionFiles(hdfs, target.table()).selectDropped(directory, old);
    if (dropped.isEmpty()) {
      return dropped;
    }
    List<String> values = PartitionNames.parseValues(partition);
    Predicate<DirectoryOwner> isOwn =
        owner -> owner.belongsTo(table) && owner.partitionValues().equals(values);
    if (!hdfs.userFiles().otherOwners(List.of(directory), isOwn).isEmpty()) {
      throw droppedRowsError("another table or partition uses the directory");
    }
    String trashName = StagingPaths.toFileNamePart(target.queryId());
    if (!WriteTransaction.skipsTrash(target.table())
        && hdfs.userFiles().createTrashTree(directory, trashName).isEmpty()) {
      throw droppedRowsError("no trash is available for them");
    }
    return dropped;
  }

  private static List<DataFile> without(List<DataFile> files, List<DataFile> removed) {
    Set<String> paths = removed.stream().map(DataFile::path).collect(Collectors.toSet());
    return files.stream().filter(file -> !paths.contains(file.path())).toList();
  }

  /** Names no partition, because its values can come from rows that the user may not read. */
  private NyalaException droppedRowsError(String obstacle) {
    return new NyalaException(
        ErrorCode.DDL_FAILED,
        "Cannot add a partition to "
            + target.table().name()
            + ": the dropped rows would come back. DROP PARTITION has kept their files, and "
            + obstacle
            + ". To replace the rows, use OVERWRITE. To keep them, run ADD PARTITION first");
  }

  /** An engine without locks can replace the table for which the statement was authorized. */
  private void requireSameTable(TableSnapshot current) {
    if (current.has(TableCapability.METASTORE_TRANSACTIONS)) {
      throw new NyalaException(
          ErrorCode.WRONG_FILE_FORMAT,
          "Table "
              + current.name()
              + " became transactional while the statement ran; run the statement again");
    }
    if (!current.owner().equals(target.table().owner())
        || !current.location().equals(target.table().location())) {
      throw new NyalaException(
          ErrorCode.STALE_SNAPSHOT,
          "Table "
              + current.name()
              + " got another owner or location while the statement ran; run the statement again");
    }
  }

  /**
   * Refuses to replace the files of an owner inside the target. Sparing them would not do, because
   * the target reads its subdirectories, and would keep these rows.
   */
  private void requireOwnFiles(
      List<PartitionChange> changes, Map<String, List<DataFile>> oldFiles) {
    TableName table = target.table().name();
    Map<Path, List<Path>> files = new HashMap<>();
    Set<List<String>> replaced = new HashSet<>();
    for (PartitionChange change : changes) {
      replaced.add(change.values());
      files.put(
          new Path(change.location()),
          oldFiles.getOrDefault(change.name(), List.of()).stream()
              .map(file -> new Path(file.path()))
              .toList());
    }
    UserFiles userFiles = writeTransactions.hdfs().asUser(hdfsUser).userFiles();
    String action = "replace the files of " + table.table();
    if (DirectoryTarget.isDirectoryTarget(table)) {
      action = "replace the files in " + target.table().location();
      // A table at the directory itself does not count as another owner, but its partitions do.
      List<Path> likePartitions =
          files.entrySet().stream()
              .flatMap(entry ->
                  entry.getValue().stream()
                      .map(Path::getParent)
                      .filter(parent ->
                          parent.depth() > entry.getKey().depth()
                              && parent.getName().contains("=")))
              .distinct()
              .toList();
      userFiles.requireExclusive(likePartitions, owner -> false, action);
    }
    userFiles.requireReplaceable(
        files,
        owner ->
            owner.belongsTo(table)
                && owner.kind() != DirectoryOwner.Kind.SCHEMA_FILE
                && replaced.contains(owner.partitionValues()),
        action);
    files.values().removeIf(List::isEmpty);
    userFiles.requireSharedOnPurpose(
        Optional.of(table).filter(name -> !DirectoryTarget.isDirectoryTarget(name)),
        files.keySet(),
        action);
  }

  /** Hive pads a CHAR key with spaces, so an overwrite would miss the rows that Hive wrote. */
  static void requireUnpadded(
      TableSnapshot table, Collection<PartitionId> all, Set<String> overwritten) {
    if (table.partitionColumns().stream().noneMatch(key -> key.type().kind() == TypeKind.CHAR)) {
      return;
    }
    for (PartitionId partition : all) {
      if (!partition.name().isEmpty()
          && !overwritten.contains(partition.name())
          && overwritten.contains(PartitionNames.canonicalName(table, partition))) {
        throw new NyalaException(
            ErrorCode.NOT_SUPPORTED,
            "Cannot overwrite the partition '%s' of %s, whose CHAR key is padded with spaces. Drop the partition first"
                .formatted(partition.name(), table.name()));
      }
    }
  }

  /** Fetches those of the named partitions that exist. Both maps have the keys of {@code names}. */
  static Map<String, PartitionSnapshot> fetchExisting(
      QuerySnapshot snapshot,
      TableSnapshot table,
      Map<String, PartitionId> all,
      Set<String> names) {
    List<String> keys = names.stream().filter(all::containsKey).toList();
    Map<String, String> keysByStoredName = new HashMap<>();
    keys.forEach(key -> keysByStoredName.put(all.get(key).name(), key));
    Map<String, PartitionSnapshot> existing = new HashMap<>();
    snapshot
        .partitions(table, keys.stream().map(all::get).toList())
        .forEach(partition -> existing.put(keysByStoredName.get(partition.name()), partition));
    return existing;
  }

  /** Must precede the commit decision: see {@link CommitSteps.CommitCatalog#removeShortcuts}. */
  void removeShortcuts() {
    writeTransactions.steps().removeShortcuts(target.table().name(), changedPartitions);
  }

  /** Enforces OFFLINE and READ_ONLY in the property PROTECT_MODE of Hive 1. */
  static void requireUnprotected(TableSnapshot table, Collection<PartitionSnapshot> partitions) {
    if (Stream.concat(
            Stream.of(table.parameters()), partitions.stream().map(PartitionSnapshot::parameters))
        .map(parameters -> parameters.getOrDefault("PROTECT_MODE", ""))
        .anyMatch(flags -> flags.matches("(?i)(.*,)?(OFFLINE|READ_ONLY)(,.*)?"))) {
      throw new NyalaException(
          ErrorCode.DDL_FAILED,
          "Cannot write to "
              + table.name()
              + ": the table or a partition is protected by PROTECT_MODE. Run ALTER TABLE …"
              + " [PARTITION (…)] DISABLE READONLY or DISABLE OFFLINE first");
    }
  }

  /**
   * Returns the change that gives a partition the format of its new files, as in Hive. For an
   * append, it only stores the properties that the partition has inherited so far. Throws if the
   * partition keeps files of another format.
   *
   * @param partition null for a new one
   */
  private Optional<FormatChange> planFormat(
      TableSnapshot current, @Nullable PartitionSnapshot partition, boolean isEmpty) {
    StorageFormat declared = target.table().storage();
    StorageFormat written = PartitionFormats.asWritten(target.table(), declared);
    if (partition == null || partition.name().isEmpty()) {
      requireSameFormat(target.table(), current, asSinglePartition(current));
      return current.isPartitioned() && !written.equals(declared)
          ? Optional.of(new FormatChange(target.queryId(), declared, written))
          : Optional.empty();
    }
    StorageFormat own = partition.storage();
    boolean replacesFormat =
        target.overwrite() || (isEmpty && PartitionFormats.isContradicted(target.table(), own));
    boolean isChanged =
        !formatComparisonKey(own).equals(formatComparisonKey(written))
            // A rollback could not restore the column types that such files need.
            && !RcFileTypeChanges.hasChangedColumns(own)
            // The change would replace the column names by which the remaining files are read.
            && (replacesFormat || !OwnSerdeProperties.hasMarks(own));
    if (!isChanged || !replacesFormat) {
      requireSameFormat(target.table(), current, partition);
    }
    return isChanged
        ? Optional.of(new FormatChange(target.queryId(), own, written))
        : Optional.empty();
  }

  /** Represents a whole table as one partition with an empty name. */
  static PartitionSnapshot asSinglePartition(TableSnapshot table) {
    return new PartitionSnapshot("", List.of(), table.location(), table.storage(), Map.of());
  }

  /**
   * Lists the existing files of all partitions that the write touches, in one batch. The directory
   * of a new partition may already have files, because dropping a partition of an external table
   * does not delete its files.
   */
  private static Map<String, List<DataFile>> listExistingFiles(
      QuerySnapshot currentSnapshot,
      TableSnapshot current,
      Map<String, PartitionSnapshot> existing,
      Map<String, List<WrittenFile>> newFilesOfTouchedPartitions) {
    List<PartitionSnapshot> partitions = new ArrayList<>();
    for (String name : newFilesOfTouchedPartitions.keySet()) {
      PartitionSnapshot existingPartition = existing.get(name);
      partitions.add(existingPartition == null ? newPartition(current, name) : existingPartition);
    }
    Map<String, List<DataFile>> files = new HashMap<>();
    if (!partitions.isEmpty()) {
      List<List<DataFile>> listed = currentSnapshot.files(current, partitions);
      for (int i = 0; i < listed.size(); i++) {
        files.put(partitions.get(i).name(), listed.get(i));
      }
    }
    return files;
  }

  private static PartitionSnapshot newPartition(TableSnapshot table, String name) {
    return new PartitionSnapshot(
        name, List.of(), table.location() + "/" + name, table.storage(), Map.of());
  }

  /**
   * Checks that the partition's storage format is the one in which the new files were written.
   * Files are written in the format that the table had when the query was planned, but are read in
   * their partition's format. The two can differ, because altering a table's format does not alter
   * its partitions.
   *
   * @param partition the partition that receives the files. For a new partition or an unpartitioned
   *     table, the caller passes the current table, converted by {@link #asSinglePartition}
   */
  static void requireSameFormat(
      TableSnapshot tableAtPlanningTime, TableSnapshot current, PartitionSnapshot partition) {
    if (!partition.name().isEmpty()) {
      PartitionFormats.requireUncontradicted(tableAtPlanningTime, partition.storage());
    }
    if (formatComparisonKey(
            PartitionFormats.asWritten(tableAtPlanningTime, current.formatOf(partition)))
        .equals(
            formatComparisonKey(
                PartitionFormats.asWritten(tableAtPlanningTime, tableAtPlanningTime.storage())))) {
      return;
    }
    throw new NyalaException(
        ErrorCode.WRONG_FILE_FORMAT,
        partition.name().isEmpty()
            ? "The format of table "
                + tableAtPlanningTime.name()
                + " was changed while the statement ran; run the statement again"
            : "Cannot write to partition "
                + partition.name()
                + " of table "
                + tableAtPlanningTime.name()
                + ": its file format differs from the table's. Drop the partition, or change its"
                + " format with ALTER TABLE … PARTITION … SET FILEFORMAT or SET SERDE and overwrite its"
                + " rows");
  }

  /** Returns the parts of a storage format that decide how a file's bytes are read. */
  private static List<Object> formatComparisonKey(StorageFormat format) {
    Map<String, String> properties = new HashMap<>();
    if (!SELF_DESCRIBING_FORMATS.contains(StorageFormats.kindOfFiles(format))) {
      properties.putAll(format.serdeProperties());
      properties.keySet().removeIf(OwnSerdeProperties::isMark);
      // Hive uses serialization.format as the delimiter if field.delim is absent.
      String old = properties.remove("serialization.format");
      properties.putIfAbsent("field.delim", old == null ? "1" : old);
    }
    return List.of(format.kind(), format.serdeLibrary(), properties);
  }

  /**
   * Checks that no new file has the name of an existing file. Moving the new file into the table
   * would otherwise fail or replace the existing file. File names contain the query id, so names
   * collide only if a query id is used twice.
   */
  private void requireUniqueFileNames(List<WrittenFile> written, List<DataFile> old) {
    Set<String> fileNames = new HashSet<>();
    old.forEach(file -> fileNames.add(file.name()));
    for (WrittenFile file : written) {
      if (!fileNames.add(file.fileName())) {
        throw new NyalaException(
            ErrorCode.INTERNAL_ERROR,
            "Table "
                + target.table().name()
                + " already has a file "
                + file.fileName()
                + "; query ids must be unique");
      }
    }
  }

  /**
   * Returns the planned change of a partition with more files added. This method is needed when an
   * earlier target of the same statement writes to the same partition.
   */
  private static PartitionChange withAppendedFiles(
      PartitionChange earlier, String name, List<WrittenFile> written) {
    return new PartitionChange(
        name,
        earlier.values(),
        earlier.location(),
        earlier.files() + written.size(),
        earlier.bytes() + written.stream().mapToLong(WrittenFile::bytes).sum(),
        WriteTransaction.addRowCounts(
            earlier.rows(),
            written.stream().map(WrittenFile::rows).reduce(0L, WriteTransaction::addRowCounts)),
        earlier.isNewPartition());
  }

  private PartitionChange planPartitionChange(
      String name,
      String location,
      List<WrittenFile> written,
      @Nullable PartitionSnapshot existingPartition,
      List<DataFile> old) {
    long files = written.size();
    long bytes = written.stream().mapToLong(WrittenFile::bytes).sum();
    long rows = written.stream().map(WrittenFile::rows).reduce(0L, WriteTransaction::addRowCounts);
    if (!old.isEmpty()) {
      files += old.size();
      long oldBytes = old.stream().mapToLong(DataFile::length).sum();
      bytes += oldBytes;
      AccurateStatistics accurate =
          AccurateStatistics.of(
              existingPartition == null ? Map.of() : existingPartition.parameters());
      long before =
          existingPartition != null
                  && accurate.isRowCountAccurate()
                  && describesSize(existingPartition, oldBytes)
              ? storedRowCount(existingPartition)
              : -1;
      rows = WriteTransaction.addRowCounts(rows, before);
      existingRows.put(name, new ExistingRows(before, accurate.columns()));
    }
    List<String> values = name.isEmpty() ? List.of() : PartitionNames.parseValues(name);
    return new PartitionChange(
        name, values, location, files, bytes, rows, existingPartition == null);
  }

  /** Returns false if the stored statistics lack files, such as those of a concurrent write. */
  private static boolean describesSize(PartitionSnapshot partition, long bytes) {
    String size = partition.parameters().get(StatisticsStore.TOTAL_SIZE_PARAMETER);
    return size == null || size.equals(Long.toString(bytes));
  }

  /** Returns the row count in a partition's parameters, or -1 if there is none. */
  static long storedRowCount(PartitionSnapshot partition) {
    try {
      return Long.parseLong(
          partition.parameters().getOrDefault(StatisticsStore.ROW_COUNT_PARAMETER, "-1"));
    } catch (NumberFormatException e) {
      return -1;
    }
  }

  /**
   * Describes the rows that a partition contained before a write appended to it.
   *
   * @param rows number of rows, -1 if unknown
   * @param columnsWithStatistics names of the columns whose stored statistics cover all these rows
   */
  record ExistingRows(long rows, Set<String> columnsWithStatistics) {}

  /**
   * Returns the updates of column statistics that the new rows require. Call this method after
   * {@link #plan}. A partition gets no update if the number of its existing rows is unknown, or if
   * the tasks gathered no statistics for some of its new rows.
   */
  List<StatisticsDelta> columnStatisticsChanges(SinkReport report) {
    return columnStatisticsChanges(
        report, partition -> existingRows.getOrDefault(partition, new ExistingRows(0, Set.of())));
  }

  /**
   * Returns the changes of column statistics, like {@link #columnStatisticsChanges(SinkReport)}.
   *
   * @param existing maps a partition name to the existing rows that the write leaves in that
   *     partition
   */
  static List<StatisticsDelta> columnStatisticsChanges(
      SinkReport report, Function<String, ExistingRows> existing) {
    Map<String, Long> written = new HashMap<>();
    report.files().forEach(file -> written.merge(file.partitionName(), file.rows(), Long::sum));
    Map<String, Map<String, ColumnSummary>> summariesByPartition = new HashMap<>();
    for (GatheredStatistics part : report.statistics()) {
      written.merge(part.partitionName(), -part.rows(), Long::sum);
      Map<String, ColumnSummary> columns =
          summariesByPartition.computeIfAbsent(part.partitionName(), name -> new HashMap<>());
      HiveColumnStatistics.decode(part.columnStatistics(), part.rows())
          .forEach((column, summary) -> columns.merge(column, summary, ColumnSummary::merge));
    }
    List<StatisticsDelta> changes = new ArrayList<>();
    summariesByPartition.forEach((partition, columns) -> {
      ExistingRows before = existing.apply(partition);
      if (before.rows() >= 0 && written.getOrDefault(partition, -1L) == 0) {
        changes.add(
            new StatisticsDelta(partition, before.rows(), before.columnsWithStatistics(), columns));
      }
    });
    return changes;
  }

  /** Refuses an overwrite whose target would read the new files of earlier, nested targets. */
  static void requireNoNewFilesInside(TableChange overwrite, List<TableChange> earlier) {
    Set<Path> replaced = new HashSet<>();
    overwrite.partitions().forEach(partition -> replaced.add(new Path(partition.location())));
    for (Move move : earlier.stream().flatMap(change -> change.moves().stream()).toList()) {
      for (Path path = new Path(move.target());
          path != null && !DataFile.isHiddenName(path.getName());
          path = path.getParent()) {
        if (replaced.contains(path.getParent())) {
          throw UserFiles.otherOwnerError("overwrite a target that contains an earlier one");
        }
      }
    }
  }
}
