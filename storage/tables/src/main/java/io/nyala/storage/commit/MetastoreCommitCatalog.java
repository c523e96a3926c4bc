package io.nyala.storage.commit;

import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.TableCapability;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.Sha256;
import io.nyala.storage.commit.RowCountCheck.Counted;
import io.nyala.storage.commit.log.CommitRecord;
import io.nyala.storage.commit.log.CommitRecord.Move;
import io.nyala.storage.commit.log.CommitRecord.PartitionChange;
import io.nyala.storage.commit.log.CommitRecord.TableChange;
import io.nyala.storage.commit.log.NeededWrites;
import io.nyala.storage.commit.log.ReplacedFile;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.metastore.edit.CatalogEditor;
import io.nyala.storage.metastore.edit.CatalogEditor.NewPartition;
import io.nyala.storage.metastore.edit.StatisticsWriter;
import io.nyala.storage.metastore.edit.WriteEvents;
import io.nyala.storage.metastore.model.MetastoreObjects;
import io.nyala.storage.metastore.source.TemporaryMetastore;
import io.nyala.storage.metastore.statistics.StatisticsDelta;
import io.nyala.storage.metastore.statistics.StatisticsStore;
import io.nyala.storage.metastore.store.EventLog.PartitionWrite;
import io.nyala.storage.snapshot.Catalog;
import io.nyala.storage.snapshot.QuerySnapshot;
import io.nyala.storage.snapshot.TemporaryNames;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the partition and statistics changes of commits to the Hive Metastore. */
public record MetastoreCommitCatalog(
    Catalog catalog, CatalogEditor editor, StatisticsWriter statisticsWriter, WriteEvents events)
    implements CommitSteps.CommitCatalog {
  private static final Logger LOG = LoggerFactory.getLogger(MetastoreCommitCatalog.class);

  /**
   * Marks a partition that a write has added over existing files, such as those of a dropped
   * external partition. A rollback must drop it although its directory is not empty, or those rows
   * would appear.
   */
  private static final String ADOPTION_PARAMETER = "nyala.adopted.files";

  @Override
  public QuerySnapshot openSnapshot(TableSnapshot table, String hdfsUser) {
    if (DirectoryTarget.isDirectoryTarget(table.name())) {
      catalog.listings().invalidate(table.location());
    } else {
      catalog.invalidate(table.name());
    }
    return catalog.openSnapshot(TemporaryNames.INTERNAL, hdfsUser);
  }

  @Override
  public Optional<TableSnapshot> currentTable(TableName name) {
    if (DirectoryTarget.isDirectoryTarget(name)) {
      return Optional.empty();
    }
    catalog.metastore().invalidate(name);
    return catalog.metastore().table(name);
  }

  @Override
  public Map<String, String> currentLocations(TableSnapshot table, List<String> partitions) {
    Map<String, String> locations = new HashMap<>();
    if (table.isPartitioned() && !partitions.isEmpty()) {
      catalog.metastore().partitionsByNames(table.name(), partitions).stream()
          .map(stored -> MetastoreObjects.toPartitionSnapshot(table, stored))
          .forEach(partition -> locations.put(partition.name(), partition.location()));
    }
    return locations;
  }

  @Override
  public void prepare(TableChange change) {
    catalog.metastore().router().temporaryTables().recordWrite(change.table());
    if (change.partitions().stream().anyMatch(one -> one.formatChange().isPresent())) {
      editor.requireAlterable(change.table());
    }
  }

  @Override
  public void removeShortcuts(TableName table, Collection<PartitionSnapshot> changed) {
    if (TemporaryMetastore.isTemporary(table)) {
      return;
    }
    SkewedLocations.remove(catalog.metastore(), editor, table, changed);
    List<String> counted =
        changed.stream()
            .filter(one -> one.parameters().containsKey(StatisticsStore.ACCURACY_PARAMETER))
            .map(PartitionSnapshot::name)
            .toList();
    if (!counted.isEmpty()) {
      statisticsWriter.clearRowCounts(table, counted);
    }
  }

  @Override
  public void applyMetastoreChanges(CommitRecord record, TableChange change) {
    if (change.partitions().stream().allMatch(partition -> partition.name().isEmpty())) {
      return;
    }
    // A dropped table has nothing to update.
    currentTable(change.table())
        .filter(TableSnapshot::isPartitioned)
        .ifPresent(table -> {
          editor
              .asUser(record.hdfsUser())
              .addPartitions(table, partitionsToAdd(record, change), true);
          PartitionFormats.apply(editor, table, change.partitions());
        });
  }

  @Override
  public Runnable storeStatistics(CommitRecord record, List<TableChange> changes) {
    Optional<TableSnapshot> current =
        currentTable(changes.get(0).table())
            .filter(table -> table.has(TableCapability.PLAIN_DIRECTORIES));
    if (current.isEmpty()) {
      return () -> {};
    }
    TableSnapshot table = current.get();
    // A later change of a partition includes the counts of the earlier ones.
    Map<String, PartitionChange> partitions = new LinkedHashMap<>();
    changes.forEach(change -> change.partitions().forEach(one -> partitions.put(one.name(), one)));
    statisticsWriter.updateBasicStatistics(
        table.name(),
        partitions.values().stream().map(MetastoreCommitCatalog::toStatistics).toList(),
        partitions.values().stream()
            .filter(PartitionChange::isNewPartition)
            .map(PartitionChange::name)
            .collect(Collectors.toSet()));
    Map<Path, List<Path>> added =
        byDirectory(
            changes.stream().flatMap(change -> change.moves().stream()).map(Move::target),
            partitions.values().stream()
                .map(one -> new Path(one.location()))
                .collect(Collectors.toSet()));
    List<Counted> counted = new ArrayList<>();
    for (PartitionChange one : partitions.values()) {
      counted.add(
          new Counted(
              new PartitionSnapshot(
                  one.name(), List.of(), one.location(), table.storage(), Map.of()),
              one.bytes(),
              added.getOrDefault(new Path(one.location()), List.of()).stream()
                  .map(Path::getName)
                  .collect(Collectors.toSet())));
    }
    return () ->
        new RowCountCheck(catalog, statisticsWriter).verify(table, record.hdfsUser(), counted);
  }

  @Override
  public boolean removeDroppedRows(TableChange change, String hdfsUser) {
    List<String> added =
        change.partitions().stream()
            .filter(one -> one.isNewPartition() && !one.name().isEmpty())
            .map(PartitionChange::location)
            .toList();
    if (editor.settleDrops(change.table(), added)) {
      return true;
    }
    if (!added.isEmpty()) {
      Map<Path, List<Path>> newFiles =
          byDirectory(
              change.moves().stream().map(Move::target),
              added.stream().map(Path::new).collect(Collectors.toSet()));
      editor
          .asUser(hdfsUser)
          .requireNoKeptRows(
              change.table(),
              adoptingPartitions(change)
                  .filter(one -> keepsOldFiles(one, newFiles))
                  .collect(Collectors.toMap(PartitionChange::name, PartitionChange::location)));
    }
    return false;
  }

  private static StatisticsWriter.PartitionStatistics toStatistics(PartitionChange change) {
    return new StatisticsWriter.PartitionStatistics(
        change.name(), change.rows(), change.files(), change.bytes(), true);
  }

  private List<NewPartition> partitionsToAdd(CommitRecord record, TableChange change) {
    Set<String> adopting =
        adoptingPartitions(change).map(PartitionChange::name).collect(Collectors.toSet());
    List<NewPartition> added = new ArrayList<>();
    for (PartitionChange partition : change.partitions()) {
      Map<String, String> parameters =
          new HashMap<>(toStatistics(partition).parametersOfNewPartition());
      if (adopting.contains(partition.name())) {
        parameters.put(ADOPTION_PARAMETER, adoptionStamp(record, change.table(), partition));
      }
      added.add(
          new NewPartition(partition.values(), Optional.of(partition.location()), parameters));
    }
    return added;
  }

  @Override
  public boolean mayShowChange(TableChange change) {
    if (DirectoryTarget.isDirectoryTarget(change.table()) || change.partitions().isEmpty()) {
      return false;
    }
    if (adoptingPartitions(change).findAny().isPresent()) {
      return true;
    }
    Map<String, PartitionChange> changed = new HashMap<>();
    change.partitions().forEach(partition -> changed.put(partition.name(), partition));
    catalog.metastore().invalidate(change.table());
    QuerySnapshot snapshot = catalog.openSnapshot();
    return snapshot.table(change.table()).stream()
        .flatMap(
            table -> snapshot.partitionsWhere(table, id -> changed.containsKey(id.name())).stream())
        .anyMatch(stored -> {
          PartitionChange partition = changed.get(stored.name());
          if (partition.formatChange().isPresent() && !partition.isNewPartition()) {
            return !partition.formatChange().get().before().equals(stored.storage());
          }
          return ChangePlanner.storedRowCount(stored) == partition.rows()
              && (partition.isNewPartition()
                  || (partition.rows() >= 0 && !describesOldFiles(stored, change, partition)));
        });
  }

  /** A write can leave the number of rows as it was. The size then tells whose number is stored. */
  private static boolean describesOldFiles(
      PartitionSnapshot stored, TableChange change, PartitionChange partition) {
    String prefix = partition.location() + "/";
    List<ReplacedFile> old =
        change.deletes().stream().filter(file -> file.path().startsWith(prefix)).toList();
    return old.isEmpty()
        ? change.moves().stream().noneMatch(move -> move.target().startsWith(prefix))
        : Long.toString(old.stream().mapToLong(ReplacedFile::length).sum())
            .equals(stored.parameters().get(StatisticsStore.TOTAL_SIZE_PARAMETER));
  }

  /** Returns the new partitions whose directories had files before the write. */
  private static Stream<PartitionChange> adoptingPartitions(TableChange change) {
    Set<Path> directories =
        change.partitions().stream()
            .map(one -> new Path(one.location()))
            .collect(Collectors.toSet());
    Map<Path, List<Path>> added =
        byDirectory(change.moves().stream().map(Move::target), directories);
    Set<Path> emptied =
        byDirectory(change.deletes().stream().map(ReplacedFile::path), directories).keySet();
    return change.partitions().stream()
        .filter(one -> one.isNewPartition() && !one.name().isEmpty())
        .filter(one -> emptied.contains(new Path(one.location())) || keepsOldFiles(one, added));
  }

  private static boolean keepsOldFiles(PartitionChange partition, Map<Path, List<Path>> newFiles) {
    return partition.files()
        > newFiles.getOrDefault(new Path(partition.location()), List.of()).size();
  }

  /** Returns the partitions that unfinished writes add for directories that had files before. */
  public static List<String> unfinishedAdoptions(Catalog catalog, TableName table) {
    return catalog.commitLog().unfinishedEntries(NeededWrites.of(table)).stream()
        .flatMap(entry -> entry.record().tables().stream())
        .filter(change -> change.table().equals(table))
        .flatMap(MetastoreCommitCatalog::adoptingPartitions)
        .map(PartitionChange::name)
        .toList();
  }

  /** The stamp covers neither the write's new files nor its replaced files, which readers skip. */
  private String adoptionStamp(CommitRecord record, TableName table, PartitionChange partition) {
    return Sha256.hex(record.queryId() + currentFiles(table, partition, record.hdfsUser()));
  }

  /** Drops the adopting partitions that this write has added, and nobody has written since. */
  private void dropAdoptingPartitions(CommitRecord record, TableChange change) {
    for (PartitionChange partition : adoptingPartitions(change).toList()) {
      List<String> name = List.of(partition.name());
      String stamp = adoptionStamp(record, change.table(), partition);
      if (catalog.metastore().partitionsByNames(change.table(), name).stream()
              .anyMatch(stored ->
                  stored.isSetParameters()
                      && stamp.equals(stored.getParameters().get(ADOPTION_PARAMETER)))
          && !catalog
              .commitLog()
              .wantedPartitions()
              .protectedFrom(record, change.table())
              .contains(partition.name())) {
        editor.dropPartitionsKeepingFiles(change.table(), name);
      }
    }
  }

  private static List<NewPartition> toNewPartitions(Stream<PartitionChange> partitions) {
    return partitions
        .map(change -> new NewPartition(change.values(), Optional.of(change.location())))
        .toList();
  }

  @Override
  public void revertMetastoreChanges(CommitRecord record, TableChange change, HdfsAccess userHdfs) {
    TableName table = change.table();
    List<PartitionChange> partitions = change.partitions();
    if (partitions.isEmpty()) {
      return;
    }
    Optional<TableSnapshot> currentTable = currentTable(table);
    if (currentTable.isPresent()) {
      List<PartitionChange> added =
          partitions.stream().filter(PartitionChange::isNewPartition).toList();
      dropAdoptingPartitions(record, change);
      new PartitionRollback(
              catalog.metastore(), editor, userHdfs, catalog.commitLog().wantedPartitions())
          .drop(record, currentTable.get(), toNewPartitions(added.stream()));
      if (currentTable.get().isPartitioned() && !added.isEmpty()) {
        LOG.info(
            "Removed the new partitions of a failed write. If another engine was writing to them, run MSCK REPAIR TABLE {}",
            table);
      }
      PartitionFormats.revert(editor, table, partitions);
      statisticsWriter.clearRowCounts(
          table,
          partitions.stream()
              .filter(one -> one.formatChange().isEmpty())
              .filter(one -> one.rows() != StatisticsWriter.PartitionStatistics.KEEP_ROW_COUNT)
              .map(PartitionChange::name)
              .toList());
    }
  }

  @Override
  public void updateColumnStatistics(TableSnapshot table, List<StatisticsDelta> changes) {
    if (!DirectoryTarget.isDirectoryTarget(table.name())) {
      statisticsWriter.updateColumnStatistics(table, changes);
    }
  }

  /** A failure for one table does not keep the other tables from getting their events. */
  @Override
  public void sendEvents(CommitRecord record) {
    NyalaException failure = null;
    for (TableName table : record.tables().stream().map(TableChange::table).distinct().toList()) {
      if (DirectoryTarget.isDirectoryTarget(table) || !events.isEnabledFor(table)) {
        continue;
      }
      try {
        events.sendInserts(table, partitionWrites(record, table));
      } catch (NyalaException e) {
        failure = e;
      }
    }
    if (failure != null) {
      throw failure;
    }
  }

  /**
   * Returns what a write has changed in each partition of a table. Omits a new partition without
   * replaced files, because the event of its creation names its files.
   */
  private List<PartitionWrite> partitionWrites(CommitRecord record, TableName table) {
    Map<Path, PartitionChange> partitions = new LinkedHashMap<>();
    List<TableChange> changes =
        record.tables().stream().filter(change -> change.table().equals(table)).toList();
    changes.forEach(change ->
        change.partitions().forEach(one -> partitions.put(new Path(one.location()), one)));
    Map<Path, List<Path>> added =
        byDirectory(
            changes.stream().flatMap(change -> change.moves().stream()).map(Move::target),
            partitions.keySet());
    Map<Path, List<Path>> deleted =
        byDirectory(
            changes.stream().flatMap(change -> change.deletes().stream()).map(ReplacedFile::path),
            partitions.keySet());
    List<PartitionWrite> writes = new ArrayList<>();
    partitions.forEach((directory, partition) -> {
      List<Path> files = added.getOrDefault(directory, List.of());
      if (deleted.containsKey(directory)) {
        // An event cannot replace only some files, as a merge of small files does.
        boolean keepsFiles = partition.files() > files.size();
        writes.add(
            new PartitionWrite(
                partition.name(),
                keepsFiles ? currentFiles(table, partition, record.hdfsUser()) : files,
                true));
      } else if (!files.isEmpty() && !partition.isNewPartition()) {
        writes.add(new PartitionWrite(partition.name(), files, false));
      }
    });
    return writes;
  }

  /** Groups files by the nearest of the given directories above them. */
  private static Map<Path, List<Path>> byDirectory(Stream<String> files, Set<Path> directories) {
    Map<Path, List<Path>> groups = new HashMap<>();
    for (Path file : files.map(Path::new).toList()) {
      Path directory = file.getParent();
      while (directory != null && !directories.contains(directory)) {
        directory = directory.getParent();
      }
      groups.computeIfAbsent(directory, key -> new ArrayList<>()).add(file);
    }
    return groups;
  }

  private List<Path> currentFiles(TableName name, PartitionChange partition, String hdfsUser) {
    catalog.listings().invalidate(partition.location());
    QuerySnapshot snapshot = catalog.openSnapshot(TemporaryNames.INTERNAL, hdfsUser);
    TableSnapshot table =
        snapshot
            .table(name)
            .orElseThrow(() ->
                new NyalaException(ErrorCode.STALE_SNAPSHOT, "Table " + name + " was dropped"));
    PartitionSnapshot directory =
        new PartitionSnapshot(
            partition.name(), List.of(), partition.location(), table.storage(), Map.of());
    return snapshot.files(table, List.of(directory)).get(0).stream()
        .map(file -> new Path(file.path()))
        .toList();
  }

  @Override
  public void invalidateListings(String location) {
    catalog.listings().invalidate(location);
  }

  @Override
  public void invalidate(TableChange change) {
    if (DirectoryTarget.isDirectoryTarget(change.table())) {
      catalog
          .listings()
          .invalidate(change.partitions().stream().map(PartitionChange::location).toList());
    } else {
      catalog.invalidate(change.table());
    }
  }
}
